import { describe, expect, it } from "vitest";
import type { Job } from "../../../src/library/kube/index.ts";
import { CREATED, job } from "../../cluster/builders.ts";
import { condition, endedPod, findingAt, nodeNamed, podOf, type Scene, time, evaluationAt } from "../scene.ts";

const DAY = 86_400;
const HOUR = 3_600;
const terminating = podOf({ metadata: { deletionTimestamp: time(40) } });

const replacing = (spec: object): Scene => ({
  job: job({ spec, status: { startTime: CREATED, terminating: 1 } }),
  pods: [terminating],
});

const finishing = (type: string, more: object = {}): Job =>
  job({ status: { startTime: CREATED, conditions: [condition(type, 10, { reason: "DeadlineExceeded" })], ...more } });

const deleted = (...finalizers: string[]): Job => job({ metadata: { deletionTimestamp: time(20), finalizers } });

describe("pod-not-terminating", () => {
  it("waits for the end of a long grace period", () => {
    const scene = {
      job: job(),
      pods: [podOf({ metadata: { deletionTimestamp: time(2 * HOUR), deletionGracePeriodSeconds: 2 * HOUR } })],
    };
    expect(findingAt(scene, 2 * HOUR - 1)).toBeUndefined();
    expect(evaluationAt(scene, 10).dueAt).toBe(Date.parse(time(2 * HOUR)));
    expect(findingAt(scene, 2 * HOUR + 300)).toMatchObject({
      check: "pod-not-terminating",
      state: "stuck",
      since: time(2 * HOUR),
    });
  });

  it("reports a deleted node, and needs no information about nodes", () => {
    expect(findingAt({ job: job(), pods: [terminating], nodes: [] }, HOUR)).toMatchObject({ reason: "NodeLost" });
    expect(findingAt({ job: job(), pods: [terminating] }, HOUR)).toMatchObject({ reason: "GracePeriodExceeded" });
  });

  it("reports a pod on a lost node that was not deleted", () => {
    const unknown = podOf({
      status: { phase: "Unknown", conditions: [condition("Ready", 90, { status: "Unknown" })] },
    });
    expect(findingAt({ job: job(), pods: [unknown] }, 390)).toMatchObject({
      reason: "NodeLost",
      state: "stuck",
      since: time(90),
    });
  });

  it("reports nothing about a finished pod with finalizers", () => {
    const ended = endedPod(30, { metadata: { deletionTimestamp: time(40) } });
    const running = { job: job(), pods: [ended, podOf({ metadata: { name: "export-1-y", uid: "y" } })] };
    expect(findingAt(running, HOUR)).toBeUndefined();
  });
});

describe("unkillable-process", () => {
  it.each([
    ["Unknown", "pod-not-terminating"],
    ["True", "unkillable-process"],
  ])("depends on the node: Ready=%s is %s", (ready, check) => {
    expect(findingAt({ job: job(), pods: [terminating], nodes: [nodeNamed("worker-1", ready)] }, 7 * DAY)?.check).toBe(
      check,
    );
  });

  it("needs the node", () => {
    expect(findingAt({ job: job(), pods: [terminating] }, 7 * DAY)?.check).toBe("pod-not-terminating");
  });
});

describe("pod-replacement", () => {
  it.each([
    ["podReplacementPolicy Failed", { podReplacementPolicy: "Failed" }, "pod-replacement"],
    ["a podFailurePolicy", { podFailurePolicy: {} }, "pod-replacement"],
    ["neither", {}, "pod-not-terminating"],
  ])("depends on the Job's spec: %s", (_, spec, check) => {
    expect(findingAt(replacing(spec), HOUR)?.check).toBe(check);
  });

  it("reports nothing about a suspended Job", () => {
    expect(findingAt(replacing({ podReplacementPolicy: "Failed", suspend: true }), HOUR)?.check).toBe("suspended");
  });
});

describe("failure-not-recorded and success-not-recorded", () => {
  it("reports a failure while a pod ends, and keeps its age after the grace period", () => {
    const scene = { job: finishing("FailureTarget", { terminating: 1 }), pods: [terminating] };
    const { reason, since } = findingAt(scene, 39) ?? {};
    expect([reason, since]).toEqual(["PodsEnding", scene.job.status.conditions?.[0]?.lastTransitionTime]);
    expect(evaluationAt(scene, 12).dueAt).toBe(Date.parse(time(40)));
    expect(findingAt(scene, 340)).toMatchObject({
      check: "failure-not-recorded",
      reason: "PodsTerminating",
      since,
      state: "stuck",
      node: "worker-1",
    });
  });

  it.each([
    ["FailureTarget", "failure-not-recorded"],
    ["SuccessCriteriaMet", "success-not-recorded"],
  ])("reports uncounted pods of a Job with %s", (type, check) => {
    const subject = finishing(type, { uncountedTerminatedPods: { failed: ["a"] } });
    expect(findingAt({ job: subject }, 310)).toMatchObject({ check, reason: "UncountedPods" });
  });
});

describe("tracking-finalizer", () => {
  it("reports nothing until the pod is deleted", () => {
    const pod = endedPod(5, { metadata: { finalizers: ["batch.kubernetes.io/job-tracking"] } });
    expect(findingAt({ subject: "pod", pods: [pod] }, DAY)).toBeUndefined();
  });

  it("ignores pods of other controllers", () => {
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "r", uid: "r", controller: true }];
    const pod = podOf({ metadata: { ownerReferences, deletionTimestamp: time(40) } });
    expect(findingAt({ subject: "pod", pods: [pod] }, DAY)).toBeUndefined();
  });

  it("reports a pod without an owner reference", () => {
    const metadata = {
      ownerReferences: [],
      deletionTimestamp: time(40),
      finalizers: ["batch.kubernetes.io/job-tracking"],
    };
    expect(findingAt({ subject: "pod", pods: [podOf({ metadata })] }, HOUR)).toMatchObject({
      check: "tracking-finalizer",
      reason: "JobNotFound",
    });
  });
});

describe("job-deletion-blocked and orphan-finalizer", () => {
  it("lists the remaining pods with their finalizers", () => {
    const pods = [endedPod(10, { metadata: { finalizers: ["batch.kubernetes.io/job-tracking"] } })];
    const found = findingAt({ job: deleted("foregroundDeletion"), pods }, HOUR);
    expect(found).toMatchObject({ check: "job-deletion-blocked", reason: "ForegroundDeletion" });
    expect(found?.evidence.at(-1)).toBe(
      "Pod shop/export-1-x: phase Succeeded, finalizers batch.kubernetes.io/job-tracking",
    );
  });

  it("names the node of a pod that does not terminate", () => {
    expect(findingAt({ job: deleted("foregroundDeletion"), pods: [terminating] }, HOUR)).toMatchObject({
      since: time(40),
      node: "worker-1",
    });
  });

  it("prefers orphan-finalizer", () => {
    expect(findingAt({ job: deleted("foregroundDeletion", "orphan") }, HOUR)?.check).toBe("orphan-finalizer");
  });

  it("reports nothing about a deleted Job without finalizers", () => {
    expect(findingAt({ job: deleted() }, DAY)).toBeUndefined();
  });
});

describe("ttl-ignored", () => {
  it("is due when the TTL expires", () => {
    const subject = job({
      spec: { ttlSecondsAfterFinished: 60 },
      status: { conditions: [condition("Complete", 100)] },
    });
    expect(evaluationAt({ job: subject }, 110)).toEqual({
      finding: undefined,
      dueAt: Date.parse(time(160)),
      isWhole: true,
    });
    expect(findingAt({ job: subject }, 460)).toMatchObject({
      check: "ttl-ignored",
      sinceSource: "Job condition Complete + spec.ttlSecondsAfterFinished",
    });
  });

  it("comes before tracking-finalizer", () => {
    const subject = job({ spec: { ttlSecondsAfterFinished: 0 }, status: { conditions: [condition("Complete", 100)] } });
    const pods = [endedPod(90, { metadata: { finalizers: ["batch.kubernetes.io/job-tracking"] } })];
    expect(findingAt({ job: subject, pods }, HOUR)?.check).toBe("ttl-ignored");
  });
});
