import { expect, test } from "vitest";
import { isSameData } from "../../../src/library/cache/same-data.ts";

test("ignores the order of keys", () => {
  expect(isSameData({ a: [1, { b: null }], c: "d" }, { c: "d", a: [1, { b: null }] })).toBe(true);
});

test.each([
  ["a value", { a: [1] }, { a: [2] }],
  ["a key", { a: undefined }, { b: undefined }],
  ["one more key", { a: 1 }, { a: 1, b: 2 }],
  ["being a list", [], { length: 0 }],
])("tells apart what differs in %s", (_, a, b) => {
  expect([isSameData(a, b), isSameData(b, a)]).toEqual([false, false]);
});

function cycle() {
  const views: unknown[] = [];
  const pod = { views };
  views.push({ pod }, { pod });
  return pod;
}

test("gives up on a cycle without an overflow of the stack", () => {
  expect(isSameData(cycle(), cycle())).toBe(false);
});

function withGetter() {
  return {
    get total() {
      throw new Error("called");
    },
  };
}

test("calls no getter", () => {
  expect(isSameData(withGetter(), withGetter())).toBe(false);
});
