import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatDuration, parseDuration, parseGoDuration, spacedDuration } from "../../../src/library/base/index.ts";

describe("parseDuration", () => {
  test.each([
    ["0", 0],
    ["-0", 0],
    ["30s", 30_000],
    ["10m", 600_000],
    ["1h30m", 5_400_000],
    ["1.5h", 5_400_000],
    ["300ms", 300],
    ["500\u00b5s", 0.5],
    ["500\u03bcs", 0.5],
    ["1ms500us", 1.5],
    ["500000ns", 0.5],
    ["1m0.5s", 60_500],
    ["-5s", -5_000],
    ["+5s", 5_000],
    [" 5s ", 5_000],
    ["0s", 0],
    ["1d", 86_400_000],
    ["2d3h", 183_600_000],
    ["1.5d", 129_600_000],
    ["5 min", 300_000],
    ["1 day", 86_400_000],
    ["24H", 86_400_000],
    ["20 Minutes", 1_200_000],
    ["20 MIN", 1_200_000],
    ["1H30M", 5_400_000],
    ["5M30S", 330_000],
    ["2\u00a0hrs,\t5 mins and 1 second", 7_501_000],
    ["1w", 604_800_000],
    [spacedDuration(10_980), 10_980_000],
  ])("parses %j as %d ms", (text, ms) => {
    expect(parseDuration(text) + 0).toBe(ms);
  });

  test.each([
    "",
    " ",
    "5",
    "1h30",
    "500\u00b5",
    "1 month",
    "1 day and",
    "1,5h",
    "1 constructor",
    "1D 5M",
    "5M",
    "- 5s",
    "s",
    "1h-30m",
    "--5s",
    ".5s",
    "1.s",
    "1e3s",
    "five seconds",
  ])("rejects %j", (text) => {
    expect(() => parseDuration(text)).toThrow(
      expect.objectContaining({
        code: "BAD_DURATION",
        message: `"${text}" is not a duration: write it as "30s", "10m" or "1h30m"`,
      }),
    );
  });
});

test("a duration that no number can hold is rejected", () => {
  expect(() => parseDuration(`${"9".repeat(400)}s`)).toThrow(expect.objectContaining({ code: "BAD_DURATION" }));
});

test.each(["1d", "5min", "1h 30m", "24H", "1 hour"])("parseGoDuration rejects %j, as Go does", (text) => {
  expect(() => parseGoDuration(text)).toThrow(expect.objectContaining({ code: "BAD_DURATION" }));
});

describe("formatDuration", () => {
  test.each([
    [0, "0ms"],
    [350, "350ms"],
    [999, "999ms"],
    [1_000, "1s"],
    [1_500, "1.5s"],
    [9_949, "9.9s"],
    [41_000, "41s"],
    [41_499, "41s"],
    [59_999, "1m"],
    [60_000, "1m"],
    [725_000, "12m5s"],
    [3_600_000, "1h"],
    [12_000_000, "3h20m"],
    [86_400_000, "1d"],
    [187_200_000, "2d4h"],
    [-41_000, "-41s"],
  ])("formats %d ms as %s", (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
  });
});

test("parsing a formatted duration returns the same seconds below an hour", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -3_599, max: 3_599 }), (seconds) => {
      expect(parseDuration(formatDuration(seconds * 1_000)) + 0).toBe(seconds * 1_000);
    }),
  );
});

test("a formatted duration is accurate to its last unit", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 10 * 86_400_000 }), (ms) => {
      const unit = ms < 1_000 ? 1 : ms < 10_000 ? 100 : ms < 3_600_000 ? 1_000 : ms < 86_400_000 ? 60_000 : 3_600_000;
      expect(Math.abs(parseDuration(formatDuration(ms)) - ms)).toBeLessThanOrEqual(unit);
    }),
  );
});
