import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { seededRandom } from "../../../src/library/base/index.ts";
import { DriftCheck, RunSchedule } from "../../../src/library/patterns/index.ts";

const DRIFT_MS = 30 * 60_000;
const UIDS = 10_000;
const schedule = new RunSchedule({ interval: DriftCheck });

function jitterMs(uid: string | undefined, intervalMs: number): number {
  return (schedule.due({ uid, last: 0, everyMs: intervalMs }, 0)?.at ?? Number.NaN) - intervalMs;
}

/** Random UIDs, as the API server assigns them. */
function randomUids(count: number): string[] {
  const random = seededRandom(7);
  const hex = (digits: number): string =>
    Array.from({ length: digits }, () => Math.floor(random() * 16).toString(16)).join("");
  return Array.from({ length: count }, () => `${hex(8)}-${hex(4)}-4${hex(3)}-a${hex(3)}-${hex(12)}`);
}

/** UIDs that differ only in their last digits. */
function serialUids(count: number): string[] {
  return Array.from({ length: count }, (_, nth) => `6f1c2f4e-0000-4000-a000-${String(nth).padStart(12, "0")}`);
}

/** Kolmogorov's statistic: the largest distance between the distribution of the shares and the uniform one. */
function distanceFromUniform(shares: readonly number[]): number {
  const sorted = shares.toSorted((a, b) => a - b);
  const gaps = sorted.map((share, nth) =>
    Math.max(Math.abs(share - nth / sorted.length), Math.abs((nth + 1) / sorted.length - share)),
  );
  return Math.max(...gaps);
}

/** With 100 bins, so 99 degrees of freedom. */
function chiSquare(shares: readonly number[]): number {
  const bins = Array.from({ length: 100 }, () => 0);
  for (const share of shares) bins[Math.floor(share * 100)] = (bins[Math.floor(share * 100)] ?? 0) + 1;
  const expected = shares.length / 100;
  return bins.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
}

describe("the jitter", () => {
  test.each([
    ["random", randomUids(UIDS)],
    ["consecutive", serialUids(UIDS)],
  ])("of %s UIDs is uniform in [0, 10 % of the interval)", (_, uids) => {
    const shares = uids.map((uid) => jitterMs(uid, DRIFT_MS) / (DRIFT_MS / 10));
    expect(Math.min(...shares)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...shares)).toBeLessThan(1);
    // 99.9 % of all uniform samples of this size are below 1.95 / sqrt(n), and below 148.2 for chi-square.
    expect(distanceFromUniform(shares)).toBeLessThan(1.95 / Math.sqrt(UIDS));
    expect(chiSquare(shares)).toBeLessThan(148.2);
  });

  test("of a slightly uneven function would fail that test", () => {
    const shares = randomUids(UIDS).map((uid) => (jitterMs(uid, DRIFT_MS) / (DRIFT_MS / 10)) ** 1.1);
    expect(distanceFromUniform(shares)).toBeGreaterThan(1.95 / Math.sqrt(UIDS));
  });

  test.each([
    ["9f2b6a1e-3c58-4d7f-8a41-0e5d7c2b9f10", 114_810],
    ["9f2b6a1e-3c58-4d7f-8a41-0e5d7c2b9f11", 166_970],
    ["a", 18_634],
  ])("of %s never changes", (uid, ms) => {
    expect(jitterMs(uid, DRIFT_MS)).toBe(ms);
  });

  test("is the same share of any interval", async () => {
    await fc.assert(
      fc.property(fc.uuid(), fc.integer({ min: 1_000, max: 86_400_000 }), (uid, ms) => {
        const share = jitterMs(uid, 1e13) / 1e12;
        expect(jitterMs(uid, ms) - share * (ms / 10)).toBeGreaterThan(-1.01);
        expect(jitterMs(uid, ms) - share * (ms / 10)).toBeLessThan(0.01);
      }),
    );
  });

  test.each([undefined, ""])("is 0 without a UID (%j)", (uid) => {
    expect(jitterMs(uid, DRIFT_MS)).toBe(0);
  });

  test("is 0 for a very short interval", () => {
    expect(jitterMs("a", 9)).toBe(0);
  });
});
