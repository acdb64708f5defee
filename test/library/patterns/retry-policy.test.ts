import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defineInterval, RetryBase, RetryMax } from "../../../src/library/controller/index.ts";
import { type PastRun, RetryPolicy, type RunOutcome } from "../../../src/library/patterns/index.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOW = Date.UTC(2026, 0, 1);

/** Runs of one operation, one minute apart. The last one ends now. */
function history(...outcomes: RunOutcome[]): PastRun[] {
  return outcomes.map((outcome, nth) => ({
    op: "apply",
    outcome,
    finishedAt: NOW - (outcomes.length - 1 - nth) * MINUTE,
  }));
}

describe("the delay after failures", () => {
  test("is 1, 2, then 10 minutes, because the history keeps three failures", () => {
    const retry = new RetryPolicy();
    expect([1, 2, 3, 4, 50].map((failures) => retry.delayMs(failures) / MINUTE)).toEqual([1, 2, 10, 10, 10]);
  });

  test("doubles up to 10 minutes if the history is longer", () => {
    const retry = new RetryPolicy({ failedLimit: 10 });
    expect([1, 2, 3, 4, 5, 9, 10].map((failures) => retry.delayMs(failures) / MINUTE)).toEqual([
      1, 2, 4, 8, 10, 10, 10,
    ]);
  });

  test("only doubles if the history has no limit", () => {
    expect(new RetryPolicy({ failedLimit: 0 }).delayMs(3) / MINUTE).toBe(4);
  });

  test("can be configured", () => {
    const base = defineInterval({ name: "Soon", type: "backoff", duration: "1s" });
    const max = defineInterval({ name: "Later", type: "backoff", duration: "3s" });
    const retry = new RetryPolicy({ base, max });
    expect(retry.delayMs(2)).toBe(2_000);
    expect(retry.backoff("apply", history("failed"), NOW)?.interval).toBe(base);
    expect(retry.backoff("apply", history("failed", "failed", "failed"), NOW)?.interval).toBe(max);
  });
});

describe("a backoff", () => {
  const retry = new RetryPolicy();

  test.each<[string, RunOutcome[], number]>([
    ["no run", [], 0],
    ["one failure", ["failed"], 1],
    ["two failures", ["failed", "failed"], 2],
    ["three failures", ["failed", "failed", "failed"], 3],
    ["a success resets the failures", ["failed", "failed", "succeeded"], 0],
    ["a failure after a success", ["failed", "succeeded", "failed"], 1],
    ["an interrupted run", ["failed", "interrupted"], 1],
    ["a blocked run", ["failed", "blocked"], 1],
    ["a run whose plan has changed", ["failed", "plan-changed"], 1],
    ["none of them resets the failures", ["failed", "interrupted", "blocked", "plan-changed", "failed"], 2],
    ["none of them counts as a failure", ["interrupted", "blocked", "plan-changed"], 0],
  ])("%s: %j", (_, outcomes, failures) => {
    const runs = history(...outcomes);
    const failedAt = runs.findLast(({ outcome }) => outcome === "failed")?.finishedAt ?? NOW;
    const backoff = retry.backoff("apply", runs, failedAt);
    expect(backoff?.failures ?? 0).toBe(failures);
    if (failures > 0) expect(backoff?.until).toBe(failedAt + retry.delayMs(failures));
  });

  test("ends on time", () => {
    expect(retry.backoff("apply", history("failed"), NOW + MINUTE - 1)?.until).toBe(NOW + MINUTE);
    expect(retry.backoff("apply", history("failed"), NOW + MINUTE)).toBeUndefined();
  });

  test("does not affect other operations", () => {
    const runs: PastRun[] = [...history("failed", "failed"), { op: "drift", outcome: "failed", finishedAt: NOW }];
    expect(retry.backoff("drift", runs, NOW)?.failures).toBe(1);
    expect(retry.backoff("refresh", runs, NOW)).toBeUndefined();
  });

  test("does not depend on the order of the runs", async () => {
    const runs = history("failed", "succeeded", "failed", "interrupted", "failed");
    const expected = retry.backoff("apply", runs, NOW);
    await fc.assert(
      fc.property(fc.shuffledSubarray(runs, { minLength: runs.length }), (shuffled) => {
        expect(retry.backoff("apply", shuffled, NOW)).toEqual(expected);
      }),
    );
  });
});

describe("after a clock was set back by one hour", () => {
  const retry = new RetryPolicy();
  const before: PastRun[] = [{ op: "apply", outcome: "failed", finishedAt: NOW + HOUR }];

  test("the operation is retried immediately", () => {
    expect(retry.backoff("apply", before, NOW)).toBeUndefined();
  });

  test("the next failure causes a backoff", () => {
    const next: PastRun = { op: "apply", outcome: "failed", finishedAt: NOW };
    expect(retry.backoff("apply", [...before, next], NOW)).toMatchObject({ failures: 2, until: NOW + 2 * MINUTE });
    const success: PastRun = { op: "apply", outcome: "succeeded", finishedAt: NOW + HOUR };
    expect(retry.backoff("apply", [success, next], NOW)).toMatchObject({ failures: 1, until: NOW + MINUTE });
  });

  test("by a few seconds, the backoff stays", () => {
    const skewed: PastRun[] = [{ op: "apply", outcome: "failed", finishedAt: NOW + 5_000 }];
    expect(retry.backoff("apply", skewed, NOW)).toMatchObject({ until: NOW + 5_000 + MINUTE });
  });
});

describe("invalid input", () => {
  test.each([
    [{ base: RetryMax, max: RetryBase }, "RetryMax is 600000 ms and RetryBase is 60000 ms"],
    [{ base: { ...RetryBase, ms: 0 } }, "RetryBase is 0 ms"],
    [{ base: { ...RetryBase, ms: Number.NaN } }, "RetryBase is NaN ms"],
    [{ failedLimit: -1 }, "failedLimit is -1"],
    [{ failedLimit: 1.5 }, "failedLimit is 1.5"],
  ])("%j", (options, message) => {
    expect(() => new RetryPolicy(options)).toThrow(
      expect.objectContaining({ code: "BAD_RETRY", message: expect.stringContaining(message) }),
    );
  });

  test("a run without a valid end", () => {
    const runs: PastRun[] = [{ op: "apply", outcome: "failed", finishedAt: Number.NaN }];
    expect(() => new RetryPolicy().backoff("apply", runs, NOW)).toThrow(/finishedAt of apply is NaN/);
  });
});
