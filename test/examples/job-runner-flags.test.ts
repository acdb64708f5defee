import { expect, test } from "vitest";
import { parseFlags } from "../../examples/job-runner/flags.ts";

test.each([
  [[], "10m"],
  [["--sync-period", "1h"], "1h"],
  [["--sync-period=0"], "0"],
])("%j sets the sync period to %s", (args, syncPeriod) => {
  expect(parseFlags(args)).toEqual({ syncPeriod });
});

test("--drift-default-interval sets the default drift interval", () => {
  expect(parseFlags(["--drift-default-interval=1h"])).toMatchObject({ driftDefaultInterval: "1h" });
});

test("a misspelled flag is an error", () => {
  expect(() => parseFlags(["--sync-periods", "1h"])).toThrow("--sync-periods");
});
