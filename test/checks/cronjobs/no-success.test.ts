import { describe, expect, it } from "vitest";
import { noopMeter } from "../../../src/library/base/index.ts";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import { Findings } from "../../../src/jobs/evaluation/open-findings.ts";
import { type CronJob, resources } from "../../../src/library/kube/index.ts";
import { active, cronJob, dueRun, evaluationOf, findingAt, iso, LAST_MS } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOW = LAST_MS + 30 * MINUTE;
const current = dueRun(LAST_MS, "running");
const isActive = active(current.metadata.name);

/** This number of runs has started since the last success. */
function after(runs: number, spec: CronJob["spec"], status: CronJob["status"] = {}): CronJob {
  return cronJob({ spec, status: { lastSuccessfulTime: iso(LAST_MS - runs * HOUR + 5 * MINUTE), ...status } });
}

function ttl(ttlSecondsAfterFinished: number): CronJob["spec"] {
  return { jobTemplate: { spec: { ttlSecondsAfterFinished } } };
}

describe("no-success", () => {
  it.each([
    [1, "failedJobsHistoryLimit 0 deletes the failed Jobs", { failedJobsHistoryLimit: 0 }],
    [1, "ttlSecondsAfterFinished 60 deletes the failed Jobs", ttl(60)],
    [2, "ttlSecondsAfterFinished 0 deletes the failed Jobs", ttl(0)],
    [2, "their Jobs were deleted", {}],
  ])("needs %i runs if %s", (runs, why, spec) => {
    expect(findingAt(after(runs - 1, spec), {}, NOW)).toBeUndefined();
    expect(findingAt(after(runs, spec), {}, NOW)).toMatchObject({
      check: "no-success",
      reason: "RunsDeleted",
      severity: "warning",
      since: iso(LAST_MS - (runs - 1) * HOUR),
      message: `Runs are starting, but none has succeeded since ${iso(LAST_MS - runs * HOUR + 5 * MINUTE)}: ${why}`,
    });
  });

  it("reports the second run that Replace deletes", () => {
    const around = { jobs: [current] };
    const at = (runs: number) => findingAt(after(runs, { concurrencyPolicy: "Replace" }, isActive), around, NOW);
    expect(at(2)).toBeUndefined();
    expect(at(3)).toMatchObject({ reason: "RunsReplaced", state: "stuck", since: iso(LAST_MS - 2 * HOUR) });
    expect(at(3)?.next[0]?.command).toContain(" logs job/");
    expect(at(3)?.next.at(-1)?.command).toContain("Forbid");
  });

  it("ends the states that other checks no longer observe, because all of them have run", () => {
    expect(evaluationOf([[after(2, {}), NOW]])).toMatchObject({ finding: { check: "no-success" }, isWhole: true });
  });

  it("reports a CronJob that has never succeeded, if a setting explains why no Job is left", () => {
    expect(findingAt(cronJob(), {}, NOW)).toBeUndefined();
    expect(findingAt(cronJob({ spec: ttl(60) }), {}, NOW)).toMatchObject({ since: "2026-01-01T01:00:00Z" });
  });

  it("reports it without such a setting after it has seen two runs", () => {
    const states = [0, 1, 2].map((hours): [CronJob, number] => {
      return [cronJob({ status: { lastScheduleTime: iso(LAST_MS + hours * HOUR) } }), NOW + hours * HOUR];
    });
    expect(evaluationOf(states.slice(0, 2)).finding).toBeUndefined();
    expect(evaluationOf(states).finding).toMatchObject({ check: "no-success", since: iso(LAST_MS + HOUR) });
  });

  it("stays while the next run is active, unless that may be the first after a suspension", () => {
    const spec = { failedJobsHistoryLimit: 0 };
    const object = after(9, spec, isActive);
    expect(findingAt(object, { jobs: [current] }, NOW)?.check).toBe("no-success");
    expect(findingAt(object, { jobs: [dueRun(LAST_MS, "running", 20 * MINUTE)] }, NOW)).toBeUndefined();
    const strict = after(9, { ...spec, startingDeadlineSeconds: 60 }, isActive);
    expect(findingAt(strict, { jobs: [current] }, NOW)).toBeUndefined();
    const unchanged = { ...strict, metadata: { ...strict.metadata, generation: 1 } };
    expect(findingAt(unchanged, { jobs: [current] }, NOW)?.check).toBe("no-success");
  });

  it("stays during the moment in which a failed Job exists although the history limit is 0", () => {
    const around = { jobs: [dueRun(LAST_MS, "Failed")] };
    expect(findingAt(after(3, { failedJobsHistoryLimit: 0 }), around, NOW)?.since).toBe(iso(LAST_MS - 2 * HOUR));
    expect(findingAt(after(3, { failedJobsHistoryLimit: 1 }), around, NOW)).toBeUndefined();
  });

  it.each([
    ["it is suspended", { suspend: true }, []],
    ["the failed Job exists", {}, [dueRun(LAST_MS, "Failed")]],
    ["the status does not show the success yet", {}, [dueRun(LAST_MS, "Complete")]],
    ["all runs since are still active", {}, [dueRun(LAST_MS - HOUR, "running"), current]],
  ])("reports nothing if %s", (_, spec, jobs) => {
    expect(findingAt(after(2, { ...ttl(60), ...spec }), { jobs }, NOW)).toBeUndefined();
  });

  it.each([
    ["job-failed", "failed", "job-failed"],
    ["image-pull", "stuck", "image-pull"],
    ["image-pull", "pending", undefined],
  ] as const)("with a run that has the finding %s and is %s, is caused by %s", (check, state, expected) => {
    const own = findingAt(after(2, {}), {}, NOW) as Finding;
    const findings = new Findings({ meter: noopMeter });
    findings.of(resources.cronJobs).set("shop/export", own);
    const object = { ...own.object, kind: "Job", name: "export-1" };
    findings.of(resources.jobs).set("shop/export-1", { ...own, check, state, object });
    const causes = findings.list(NOW).filter((finding) => finding.check === "no-success");
    expect(causes.map(({ causedBy }) => causedBy?.check)).toEqual([expected]);
  });
});
