import { expect, it } from "vitest";
import { type Finding, JOB_ALERTS } from "../../../src/cluster/findings/index.ts";
import { Problems } from "../../../src/problems/index.ts";
import { AlertDecider } from "../../../src/jobs/alerts/decide.ts";
import { WorkloadRecords } from "../../../src/jobs/evaluation/workloads.ts";
import { at, evaluateJob, job } from "../../cluster/builders.ts";

const NOW = at(3_600);
const stuck = evaluateJob(job({ status: {} }), [], NOW).finding as Finding;
const CRONJOB = { ...stuck.object, kind: "CronJob" };

it.each<[string, Partial<Finding>, object, boolean]>([
  ["a warning about a run", {}, { name: JOB_ALERTS.stuck, severity: "warning" }, true],
  ["a critical finding", { severity: "critical" }, { name: JOB_ALERTS.stuck, severity: "critical" }, false],
  ["a shared cause", { cause: "quota" }, { name: JOB_ALERTS.blocked, cause: "quota" }, false],
  ["a warning about an owner", { check: "run-overdue", object: CRONJOB }, { name: JOB_ALERTS.ownerStuck }, false],
])("%s has its alert, which the table remembers after its end only for runs", (_, fields, alert, isKept) => {
  const problems = new Problems();
  const decider = new AlertDecider({
    problems,
    workloads: new WorkloadRecords(),
    findJob: () => undefined,
    sinceMsOf: () => at(0),
    installedAt: () => 0,
  });
  const finding: Finding = { ...stuck, severity: "warning", cause: "", ...fields };
  expect(decider.decide([finding], NOW)).toMatchObject([alert]);
  expect(decider.decide([], NOW)).toEqual([]);
  expect(!problems.isEmpty).toBe(isKept);
});
