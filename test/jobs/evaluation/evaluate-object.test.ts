import { describe, expect, it } from "vitest";
import { jobOrder } from "../../../src/checks/index.ts";
import { at, CREATED, job, evaluateJob, waitingPod } from "../../cluster/builders.ts";

const untouched = { status: {} };

describe("evaluateObject", () => {
  it("reports one finding for a Job with several problems", () => {
    const both = evaluateJob(
      job({ spec: { activeDeadlineSeconds: 30 } }),
      [waitingPod("ErrImagePull")],
      at(3_600),
    ).finding;
    expect(both?.check).toBe("image-pull");
  });

  it("prefers a stuck finding to a pending one of an earlier stage", () => {
    const counting = job({ status: { startTime: CREATED, active: 1, uncountedTerminatedPods: { succeeded: ["a"] } } });
    const alone = evaluateJob(counting, [waitingPod("ContainerCreating")], at(700));
    expect(alone.finding).toMatchObject({ check: "uncounted-pods", state: "pending" });
    const pulling = evaluateJob(counting, [waitingPod("ErrImagePull")], at(700));
    expect(pulling).toMatchObject({ finding: { check: "image-pull", state: "stuck" }, dueAt: at(820) });
  });

  it("has each check in only one stage, except in stages that exclude each other", () => {
    const ids = jobOrder.flatMap((stage) => stage.checks.map(({ id }) => id));
    const repeated = ids.filter((id, index) => ids.indexOf(id) !== index);
    // A Job has no pods or some, they are read or not, it is suspended or has gated pods, and it has earlier runs or none.
    expect(repeated).toEqual([
      "quota-exceeded",
      "service-account-missing",
      "admission-denied",
      "long-running",
      "kueue-suspended",
      "kueue-inadmissible",
      "queued",
      "long-running",
      "long-running",
    ]);
  });
});

it("reports the controller as owner, or the Job itself", () => {
  const owned = job({
    ...untouched,
    metadata: {
      ownerReferences: [
        { apiVersion: "v1", kind: "ConfigMap", name: "other", uid: "1" },
        { apiVersion: "batch/v1", kind: "CronJob", name: "export", uid: "2", controller: true },
      ],
    },
  });
  expect(evaluateJob(owned, [], at(61)).finding).toEqual({
    check: "job-ignored",
    reason: "StatusEmpty",
    severity: "critical",
    state: "stuck",
    headline: "Job export-1 is stuck: the Job controller has not started it",
    object: { apiVersion: "batch/v1", kind: "Job", namespace: "shop", name: "export-1", uid: "uid-of-export-1" },
    owner: { kind: "CronJob", name: "export" },
    since: CREATED,
    sinceSource: "Job metadata.creationTimestamp",
    timeline: [{ step: "created", at: "2026-01-02T03:04:05Z" }],
    ageSeconds: 61,
    message: "The Job controller has never updated the Job's status",
    evidence: ["Job shop/export-1: status {}, 0 pods"],
    next: expect.arrayContaining([
      { text: expect.any(String) as string, command: expect.stringMatching(/^kubectl /) as string },
    ]) as object[],
    cause: "Job controller",
  });
  expect(evaluateJob(job(untouched), [], at(61)).finding?.owner).toEqual({ kind: "Job", name: "export-1" });
});
