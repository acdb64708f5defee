import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseTime } from "../../../src/library/base/index.ts";

const ms = Date.UTC(2026, 5, 1, 11);

test.each([
  "2026-06-01T11:00:00Z",
  "2026-06-01T11:00:00.000Z",
  "2026-06-01t11:00:00z",
  "2026-06-01T11:00Z",
  " 2026-06-01 11:00:00 UTC\n",
  "2026-06-01 11:00:00+00:00",
  "2026-06-01T13:00:00+0200",
  "2026-06-01 13:00:00+02",
  "2026-06-01 05:30 -05:30",
  "2026-06-01 13:00:00.000000001 +0200 CEST",
])("parses %j", (text) => {
  expect(parseTime(text)).toEqual({ ms, lacks: undefined });
});

test("says what a time lacks, and does not use the local zone", () => {
  expect(parseTime("2026-06-01 11:00")).toEqual({ ms, lacks: "zone" });
  expect(parseTime("2028-02-29")).toEqual({ ms: Date.UTC(2028, 1, 29), lacks: "time" });
});

test.each([
  "2026-06-31T11:00:00Z",
  "2026-02-29",
  "2026-13-01",
  "2026-06-00",
  "2026-06-01T25:00Z",
  "2026-06-01T11:60Z",
  "2026-06-01T11:00+25:00",
])("%j does not exist", (text) => {
  expect(parseTime(text)).toBe("impossible");
});

test.each(["", "2026", "11:00Z", "June 1", "2026-6-1", "2026-06-01T11Z", "2026-06-01 11:00 CST"])(
  "rejects %j",
  (text) => {
    expect(parseTime(text)).toBeUndefined();
  },
);

test("parses every time that Date prints", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: Date.UTC(9999, 0) }), (time) => {
      expect(parseTime(new Date(time).toISOString())).toEqual({ ms: time, lacks: undefined });
    }),
    { seed: 1 },
  );
});
