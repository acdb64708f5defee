import { describe, expect, it } from "vitest";
import { active, cronJob, finishedRun, iso, evaluationAt, LAST_MS, findingAt, run } from "../../jobs/cronjobs/scene.ts";

const HOUR = 3_600_000;
const due = LAST_MS + HOUR;

const blocked = cronJob({ spec: { concurrencyPolicy: "Forbid" }, status: active("export-1") });
const running = run("export-1", {
  metadata: { creationTimestamp: iso(LAST_MS) },
  status: { startTime: iso(LAST_MS), active: 1 },
});

function blockedAt(ms: number) {
  return findingAt(blocked, { jobs: [running] }, ms);
}

function blockedDueAt(ms: number) {
  return evaluationAt(blocked, { jobs: [running] }, ms).dueAt;
}

describe("run-blocked", () => {
  it("counts from the first run that was due, and stays a warning", () => {
    expect(blockedAt(due - 1_000)).toBeUndefined();
    expect(blockedAt(due + 9_000)).toMatchObject({ check: "run-blocked", state: "pending" });
    expect(blockedAt(due + 10_000)).toMatchObject({
      check: "run-blocked",
      reason: "JobAlreadyActive",
      severity: "warning",
      since: iso(due),
      sinceSource: "CronJob status.lastScheduleTime + spec.schedule",
    });
    expect(blockedAt(due + 2 * HOUR)).toMatchObject({ severity: "warning", since: iso(due) });
  });

  it("keeps its message", () => {
    const messages = [1, 5, 50].map((hours) => findingAt(blocked, { jobs: [running] }, due + hours * HOUR)?.message);
    expect(new Set(messages).size).toBe(1);
    expect(messages[0]).toContain("Job export-1");
  });

  it("is due at the next run and at its threshold", () => {
    expect(blockedDueAt(LAST_MS)).toBe(due);
    expect(blockedDueAt(due)).toBe(due + 10_000);
    expect(blockedDueAt(due + 10_000)).toBeUndefined();
  });

  it.each([
    ["concurrencyPolicy Allow", cronJob({ status: { ...active("export-1"), lastScheduleTime: iso(due) } })],
    ["no active run", cronJob({ spec: { concurrencyPolicy: "Forbid" }, status: { lastScheduleTime: iso(due) } })],
    ["a deleted CronJob", { ...blocked, metadata: { ...blocked.metadata, deletionTimestamp: iso(due) } }],
  ])("reports nothing for %s", (_, object) => {
    expect(findingAt(object, { jobs: [running] }, due + HOUR - 1)).toBeUndefined();
  });

  it("leaves a suspended CronJob to its own check", () => {
    const suspended = { ...blocked, spec: { ...blocked.spec, suspend: true } };
    expect(findingAt(suspended, { jobs: [running] }, due + HOUR - 1)?.check).toBe("cronjob-suspended");
  });

  it("waits a tenth longer than the longest earlier run", () => {
    const earlier = finishedRun("export-0", LAST_MS - 3 * HOUR, LAST_MS - HOUR);
    const at = (ms: number) => findingAt(blocked, { jobs: [running, earlier] }, ms);
    expect(at(LAST_MS + 2 * HOUR + 720_000 - 1_000)).toMatchObject({ check: "run-blocked", state: "pending" });
    expect(at(LAST_MS + 2 * HOUR + 720_000)).toMatchObject({
      check: "run-blocked",
      state: "stuck",
      severity: "warning",
      since: iso(due),
    });
    const failed = finishedRun("export-0", LAST_MS - 3 * HOUR, LAST_MS - HOUR, "Failed");
    expect(findingAt(blocked, { jobs: [running, failed] }, due + 10_000)?.state).toBe("stuck");
  });

  it("uses the time zone of the CronJob", () => {
    const last = Date.parse("2026-10-25T01:30:00+02:00");
    const daily = cronJob({
      spec: { concurrencyPolicy: "Forbid", schedule: "30 1 * * *", timeZone: "Europe/Berlin" },
      status: { ...active("export-1"), lastScheduleTime: iso(last) },
    });
    // 25 hours pass until the next run.
    expect(findingAt(daily, { jobs: [running] }, last + 25 * HOUR + 10_000)?.since).toBe(iso(last + 25 * HOUR));
  });

  it("uses thresholds of the user", () => {
    const thresholds = [{ check: "run-blocked", ages: { warningMs: 2 * HOUR, criticalMs: 4 * HOUR } }];
    expect(findingAt(blocked, { jobs: [running], thresholds }, due + HOUR)?.state).toBe("pending");
  });
});
