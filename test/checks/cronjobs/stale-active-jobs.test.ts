import { describe, expect, it } from "vitest";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import type { CronJob, Job } from "../../../src/library/kube/index.ts";
import { active, cronJob, findingAt, finishedRun, iso, LAST_MS, run } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const allow = cronJob({ status: active("export-1") });
const forbid = cronJob({ spec: { concurrencyPolicy: "Forbid" }, status: active("export-1") });

function at(jobs: readonly Job[], ms: number, status?: CronJob["status"]): Finding | undefined {
  return findingAt(cronJob({ spec: { concurrencyPolicy: "Forbid" }, ...(status ? { status } : {}) }), { jobs }, ms);
}

describe("stale-active-jobs", () => {
  it("counts from the end of a Job that has finished", () => {
    const end = LAST_MS + 10 * MINUTE;
    const jobs = [finishedRun("export-1", LAST_MS, end)];
    const at = (ms: number) => findingAt(allow, { jobs }, ms);
    expect(at(end + 2 * MINUTE - 1_000)).toMatchObject({ check: "stale-active-jobs", state: "pending" });
    expect(at(end + 2 * MINUTE)).toMatchObject({
      check: "stale-active-jobs",
      reason: "JobFinished",
      severity: "critical",
      since: iso(end),
      sinceSource: "Job condition Complete",
      cause: "CronJob controller",
    });
    expect(at(end + 10 * MINUTE - 1_000)?.severity).toBe("critical");
    expect(at(end + 10 * MINUTE)?.severity).toBe("critical");
  });

  it("counts from the first evaluation if the Job no longer exists", () => {
    const first = LAST_MS + MINUTE;
    expect(findingAt(allow, {}, first)).toMatchObject({
      reason: "JobNotFound",
      state: "pending",
      sinceSource: "observed",
    });
    expect(findingAt(allow, {}, first, first + 2 * MINUTE - 1_000)?.state).toBe("pending");
    expect(findingAt(allow, {}, first, first + 2 * MINUTE)).toMatchObject({ state: "stuck", since: iso(first) });
    expect(findingAt(allow, {}, first, first + 10 * MINUTE)?.severity).toBe("critical");
  });

  it("counts from the run that it blocks", () => {
    const weekly = { ...forbid, spec: { ...forbid.spec, schedule: "0 3 * * 5" } };
    const due = LAST_MS + 7 * 24 * HOUR;
    expect(findingAt(weekly, {}, due - 1_000)).toMatchObject({ state: "pending" });
    expect(findingAt(weekly, {}, due + 10 * MINUTE)).toMatchObject({
      check: "stale-active-jobs",
      reason: "JobNotFound",
      severity: "critical",
      since: iso(due),
    });
  });

  it("keeps its age when a run becomes due", () => {
    const weekly = { ...forbid, spec: { ...forbid.spec, schedule: "0 3 * * 5" } };
    const due = LAST_MS + 7 * 24 * HOUR;
    expect(findingAt(weekly, {}, LAST_MS + MINUTE, due + 1_000)).toMatchObject({
      severity: "critical",
      since: iso(LAST_MS + MINUTE),
      sinceSource: "observed",
    });
  });

  describe("for a run that is missing in the status", () => {
    const due = LAST_MS + HOUR;
    const runAt = (dueMs: number, made = due) =>
      run(`export-${dueMs / MINUTE}`, { metadata: { creationTimestamp: iso(made) } });

    it("counts from the creation of its Job", () => {
      expect(at([runAt(due)], due + 2 * MINUTE - 1_000)).toMatchObject({ reason: "JobNotInStatus", state: "pending" });
      expect(at([runAt(due)], due + 2 * MINUTE)).toMatchObject({
        check: "stale-active-jobs",
        reason: "JobNotInStatus",
        severity: "critical",
        since: iso(due),
        sinceSource: "Job metadata.creationTimestamp",
      });
      expect(at([runAt(due)], due + 10 * MINUTE)?.severity).toBe("critical");
    });

    it.each([
      [false, "JobNotInStatus"],
      [true, "CronJobSuspended"],
    ])("with suspend %s, reports %s", (suspend, reason) => {
      expect(findingAt(cronJob({ spec: { suspend } }), { jobs: [runAt(due)] }, due + 5 * MINUTE)?.reason).toBe(reason);
    });

    it("reports nothing about listed runs and Jobs that a user created", () => {
      const late = due + 5 * MINUTE;
      const listed = { ...active(`export-${due / MINUTE}`), lastScheduleTime: iso(due) };
      expect(at([runAt(due)], late, listed)).toBeUndefined();
      expect(at([runAt(LAST_MS)], late)?.check).not.toBe("stale-active-jobs");
      for (const name of ["export-1", "export-by-hand", "export-20260102", "export-999999999"]) {
        const byHand = run(name, { metadata: { creationTimestamp: iso(due) } });
        expect(at([byHand], late)?.check).not.toBe("stale-active-jobs");
      }
    });
  });

  it("reports nothing about a running Job or an empty list", () => {
    expect(findingAt(allow, { jobs: [run("export-1")] }, LAST_MS + 30 * MINUTE)).toBeUndefined();
    expect(findingAt(cronJob(), {}, LAST_MS + 30 * MINUTE)).toBeUndefined();
  });

  it("compares UIDs, not names", () => {
    const again = run("export-1", { metadata: { uid: "another" } });
    expect(findingAt(allow, { jobs: [again] }, LAST_MS + MINUTE)).toMatchObject({
      check: "stale-active-jobs",
      reason: "JobNotFound",
    });
  });

  it("reports a suspended CronJob", () => {
    const suspended = { ...allow, spec: { ...allow.spec, suspend: true } };
    const jobs = [finishedRun("export-1", LAST_MS, LAST_MS + MINUTE)];
    expect(findingAt(suspended, { jobs }, LAST_MS + HOUR)?.check).toBe("stale-active-jobs");
  });

  it("does not depend on the order of the list", () => {
    const jobs = [finishedRun("a", LAST_MS, LAST_MS + MINUTE), finishedRun("b", LAST_MS, LAST_MS + MINUTE)];
    const both = (...names: string[]) => findingAt(cronJob({ status: active(...names) }), { jobs }, LAST_MS + HOUR / 2);
    expect(both("a", "b")).toEqual(both("b", "a"));
  });
});
