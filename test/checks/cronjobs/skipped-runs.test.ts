import { describe, expect, it } from "vitest";
import type { CronJob } from "../../../src/library/kube/index.ts";
import { active, cronJob, evaluationOf, findingAt, finishedRun, iso, LAST_MS, run } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const due = LAST_MS + DAY;

function daily(spec: CronJob["spec"] = {}, status: CronJob["status"] = {}): CronJob {
  return cronJob({ spec: { schedule: "0 3 * * *", startingDeadlineSeconds: 10, ...spec }, status });
}

describe("run-overdue for a run that has missed its starting deadline", () => {
  it("is a warning that names the deadline, not the controller", () => {
    const found = findingAt(daily(), { events: [] }, due + 9 * HOUR);
    expect(found).toMatchObject({
      reason: "RunSkipped",
      state: "stuck",
      severity: "warning",
      since: iso(due),
      message: `The run that was due at ${iso(due)} missed its starting deadline of 10s, and will not be run later`,
    });
    expect(found?.cause).toBeUndefined();
    expect(found?.next[1]?.command).toBe("kubectl -n shop create job export-manual --from=cronjob/export");
  });

  it("has another reason until the deadline", () => {
    const object = daily({ startingDeadlineSeconds: 600 });
    expect(findingAt(object, {}, due + 599_000)).toMatchObject({ reason: "RunNotStarted", state: "stuck" });
    expect(findingAt(object, {}, due + 600_000)).toMatchObject({ reason: "RunSkipped", state: "stuck" });
  });

  it("does not begin within an hour of the next run, and does not end then", () => {
    expect(findingAt(daily(), {}, due + 23 * HOUR - 1_000)?.reason).toBe("RunSkipped");
    expect(findingAt(daily(), {}, due + 23 * HOUR)).toBeUndefined();
    expect(findingAt(daily(), {}, due, due + 23 * HOUR)?.reason).toBe("RunSkipped");
  });

  it("ends when a user's run succeeds", () => {
    expect(findingAt(daily({}, { lastSuccessfulTime: iso(due + HOUR) }), {}, due + 9 * HOUR)).toBeUndefined();
  });

  it.each([
    ["resumed", { suspend: true }, undefined],
    ["given another schedule", { schedule: "0 3 1 * *" }, undefined],
    ["changed otherwise", { failedJobsHistoryLimit: 5 }, "RunSkipped"],
  ])("considers that the CronJob was %s since", (_, before, reason) => {
    const { finding } = evaluationOf([
      [daily(before), LAST_MS],
      [daily(), due + HOUR],
    ]);
    expect(finding?.reason).toBe(reason);
  });

  describe("while a long run was active", () => {
    const end = LAST_MS + 2 * HOUR + 30 * MINUTE;
    const spec = { concurrencyPolicy: "Forbid", startingDeadlineSeconds: 60 };

    it.each(["Complete", "Failed"] as const)("waits for the next run after that one is %s", (type) => {
      const at = (ms: number) =>
        findingAt(cronJob({ spec }), { jobs: [finishedRun("export-1", LAST_MS, end, type)] }, LAST_MS, ms);
      expect(at(end + 10 * MINUTE)).toBeUndefined();
      expect(at(end + 2 * HOUR)).toMatchObject({ state: "stuck", since: iso(LAST_MS + 3 * HOUR) });
    });

    it("blames a failed run only with Forbid", () => {
      const around = { jobs: [finishedRun("export-1", LAST_MS, end, "Failed")] };
      const allow = cronJob({ spec: { ...spec, concurrencyPolicy: "Allow" } });
      expect(findingAt(allow, around, LAST_MS, end + 10 * MINUTE)?.state).toBe("stuck");
    });

    it("waits for the next run after that one was deleted", () => {
      const blocked = cronJob({ spec, status: active("export-1") });
      const states = [[blocked, end - 1_000] as const, [cronJob({ spec }), end] as const];
      expect(evaluationOf([[blocked, LAST_MS], ...states]).finding).toBeUndefined();
    });

    it("reports the run that still blocks, also in a dump", () => {
      const blocked = cronJob({ spec, status: active("export-1") });
      expect(findingAt(blocked, { jobs: [run("export-1")] }, end)).toMatchObject({ check: "run-blocked" });
    });
  });
});
