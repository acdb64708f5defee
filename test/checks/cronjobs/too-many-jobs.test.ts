import { describe, expect, it } from "vitest";
import { cronJob, finishedRun, iso, LAST_MS, findingAt, run } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

/** Creates one Job per minute. */
function waiting(count: number, ready = 0) {
  return Array.from({ length: count }, (_, index) => {
    const created = iso(LAST_MS + index * MINUTE);
    return run(`export-${index}`, {
      metadata: { creationTimestamp: created },
      status: { startTime: created, active: 1, ready },
    });
  });
}

/** The history limits are 3 + 1, so the thirteenth Job exceeds three times their sum. */
const thirteenth = LAST_MS + 12 * MINUTE;
/** A template has no other finding. */
const suspended = { ...cronJob({ spec: { suspend: true } }), status: {} };

describe("too-many-jobs", () => {
  it("counts from the Job that exceeds the limit", () => {
    const jobs = waiting(20);
    const at = (age: number) => findingAt(suspended, { jobs }, thirteenth + age);
    expect(at(MINUTE - 1_000)).toMatchObject({ check: "too-many-jobs", state: "pending" });
    expect(at(MINUTE)).toMatchObject({
      check: "too-many-jobs",
      reason: "JobsNotStarting",
      severity: "warning",
      since: iso(thirteenth),
      sinceSource: "Job metadata.creationTimestamp",
      owner: { kind: "CronJob", name: "export" },
    });
    expect(at(DAY - 1_000)?.severity).toBe("warning");
    expect(at(DAY)?.severity).toBe("warning");
    expect(at(DAY)?.evidence).toHaveLength(6);
  });

  it("reports nothing if the pods are ready", () => {
    expect(findingAt(suspended, { jobs: waiting(20, 1) }, thirteenth + DAY)).toBeUndefined();
  });

  it("reports nothing at the limit", () => {
    expect(findingAt(suspended, { jobs: waiting(12) }, thirteenth + DAY)).toBeUndefined();
  });

  it("uses the history limits of the CronJob", () => {
    const more = { ...suspended, spec: { ...suspended.spec, successfulJobsHistoryLimit: 6 } };
    expect(findingAt(more, { jobs: waiting(20) }, thirteenth + DAY)).toBeUndefined();
    const none = cronJob({ spec: { suspend: true, successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 0 } });
    expect(findingAt(none, { jobs: waiting(4) }, thirteenth + DAY)?.since).toBe(iso(LAST_MS + 3 * MINUTE));
  });

  it("reports finished Jobs that are not deleted", () => {
    const jobs = Array.from({ length: 13 }, (_, n) => finishedRun(`export-${n}`, LAST_MS, LAST_MS + n * MINUTE));
    expect(findingAt(suspended, { jobs }, thirteenth + MINUTE)).toMatchObject({
      reason: "HistoryLimitExceeded",
      since: iso(thirteenth),
      sinceSource: "Job condition Complete",
    });
    expect(findingAt(suspended, { jobs: jobs.slice(1) }, thirteenth + MINUTE)).toBeUndefined();
  });

  it("comes before run-blocked", () => {
    const forbid = cronJob({
      spec: { concurrencyPolicy: "Forbid" },
      status: { active: [{ name: "export-0", uid: "uid-of-export-0" }] },
    });
    expect(findingAt(forbid, { jobs: waiting(20) }, thirteenth + DAY)?.check).toBe("too-many-jobs");
  });
});
