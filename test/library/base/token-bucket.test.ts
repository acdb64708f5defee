import { expect, test } from "vitest";
import { TokenBucket } from "../../../src/library/base/index.ts";

test("reserves tokens in order after the burst, and saves no more than the burst", () => {
  const bucket = new TokenBucket(100, 2);
  expect([0, 0, 0, 0, 50].map((now) => bucket.reserve(now))).toEqual([0, 0, 100, 200, 250]);
  expect([9_000, 9_000, 9_000].map((now) => bucket.reserve(now))).toEqual([0, 0, 100]);
});

test("a refused attempt costs no token", () => {
  const bucket = new TokenBucket(100, 2);
  expect([0, 0, 0, 99, 100, 100].map((now) => bucket.tryTake(now))).toEqual([true, true, false, false, true, false]);
});
