import { describe, expect, it } from "vitest";
import { type Job, type Pod, resources } from "../../../src/library/kube/index.ts";
import { at, CREATED, job, evaluateJob, meta, waitingPod } from "../../cluster/builders.ts";
import { condition, endedPod, findingAt, podOf, time, evaluationAt, clusterOf } from "../scene.ts";

const DAY = 86_400;
const hour = 3_600;

const failed = (type: string): Job["status"] => ({ startTime: CREATED, conditions: [condition(type, 3_500)] });

const restarted = (restartCount: number, startedAt?: number): Pod =>
  podOf({
    spec: { containers: [{ name: "main" }], restartPolicy: "OnFailure" },
    status: {
      phase: "Running",
      startTime: CREATED,
      containerStatuses: [
        {
          name: "main",
          restartCount,
          state:
            startedAt === undefined
              ? { waiting: { reason: "CrashLoopBackOff" } }
              : { running: { startedAt: time(startedAt) } },
          lastState: { terminated: { exitCode: 1 } },
        },
      ],
    },
  });

const listing = (...failed: string[]): Job =>
  job({ status: { startTime: CREATED, uncountedTerminatedPods: { failed } } });

const version = (resourceVersion: string): Job => job({ metadata: { resourceVersion } });

const many = (count: number, phase: string): Pod[] =>
  Array.from({ length: count }, (_, index) =>
    podOf({ metadata: { name: `p-${index}`, uid: `u-${index}` }, status: { phase } }),
  );

describe("deadline-ignored", () => {
  const withDeadline = { spec: { activeDeadlineSeconds: 30 } };

  it.each<[string, Job]>([
    ["is suspended", job({ spec: { activeDeadlineSeconds: 30, suspend: true } })],
    ["has failed", job({ ...withDeadline, status: failed("Failed") })],
    ["is failing", job({ ...withDeadline, status: failed("FailureTarget") })],
    ["has not started", job({ ...withDeadline, status: { ready: 0 } })],
  ])("reports nothing about a Job that %s", (_, subject) => {
    expect(findingAt({ job: subject, pods: [podOf()] }, hour)?.check).not.toBe("deadline-ignored");
  });

  it("waits for the end of the grace period", () => {
    const terminating = podOf({ metadata: { deletionTimestamp: time(hour) } });
    const scene = { job: job(withDeadline), pods: [terminating] };
    expect(findingAt(scene, hour - 1)).toBeUndefined();
    expect(evaluationAt(scene, hour - 1).dueAt).toBe(at(hour));
  });

  it("is due at the deadline", () => {
    expect(evaluationAt({ job: job(withDeadline), pods: [podOf()] }, 5)).toEqual({
      finding: undefined,
      dueAt: at(30),
      isWhole: true,
    });
    expect(evaluationAt({ job: job(), pods: [podOf()] }, 5).dueAt).toBeUndefined();
  });
});

describe("crash-loop", () => {
  it("keeps its age when the container restarts", () => {
    for (const pod of [restarted(6), restarted(7, 3_500), restarted(60)]) {
      expect(findingAt({ job: job(), pods: [pod] }, hour)).toMatchObject({
        check: "crash-loop",
        since: CREATED,
        state: "stuck",
      });
    }
  });

  it("needs no further evaluation once it is reported and the container waits", () => {
    const { finding, dueAt } = evaluationAt({ job: job(), pods: [restarted(7)] }, 40 * DAY);
    expect([finding?.severity, dueAt]).toEqual(["warning", undefined]);
  });

  it("ends when the container has run for ten minutes", () => {
    const scene = { job: job(), pods: [restarted(7, 3_000)] };
    expect(evaluationAt(scene, 3_100)).toMatchObject({ finding: { check: "crash-loop" }, dueAt: at(3_600) });
    expect(findingAt(scene, 3_600)).toBeUndefined();
  });

  it.each<[string, Job["spec"], Job["status"]]>([
    ["one has succeeded", {}, { succeeded: 1 }],
    ["each index has its own limit", { backoffLimitPerIndex: 3 }, {}],
    ["five have failed", {}, { failed: 5 }],
  ])("reports nothing about failing pods if %s", (_, spec, status) => {
    const subject = job({
      spec: { backoffLimit: 2_147_483_647, completions: 9, ...spec },
      status: { startTime: CREATED, active: 1, failed: 6, ...status },
    });
    expect(findingAt({ job: subject, pods: [podOf()] }, DAY)).toBeUndefined();
  });
});

describe("long-running", () => {
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "n", uid: "uid-of-n", controller: true }];
  const current = job({ metadata: { ownerReferences }, status: { startTime: CREATED, active: 1, ready: 1 } });
  const runs = (...seconds: number[]): Job[] =>
    seconds.map((long, index) => ({
      metadata: meta(`n-${index}`, { ownerReferences }),
      spec: {},
      status: {
        startTime: time(-DAY),
        completionTime: time(long - DAY),
        conditions: [condition("Complete", long - DAY)],
      },
    }));

  const due = (...seconds: number[]): number | undefined =>
    evaluationAt({ job: current, pods: [podOf()], jobs: runs(...seconds) }, 10).dueAt;

  it("starts at three times the 95th percentile, and at 15 minutes at the earliest", () => {
    expect(due(1, 2, 3)).toBe(at(900));
    expect(due(1, 2, 1_000)).toBe(at(3_000));
    expect(due(...Array.from({ length: 40 }, (_, index) => 100 * (index + 1)))).toBe(at(3 * 3_800));
  });

  it.each<[string, Job, Job[]]>([
    ["has a deadline", { ...current, spec: { activeDeadlineSeconds: 9 * DAY } }, runs(1, 2, 3)],
    ["has no ready pod", { ...current, status: { startTime: CREATED, active: 1, ready: 0 } }, runs(1, 2, 3)],
    [
      "has an owner whose runs failed",
      current,
      runs(1, 2, 3).map((one) => ({ ...one, status: { ...one.status, conditions: [condition("Failed", 1)] } })),
    ],
  ])("reports nothing about a Job that %s", (_, subject, jobs) => {
    expect(findingAt({ job: subject, pods: [podOf()], jobs }, DAY / 2 - 1)).toBeUndefined();
  });
});

describe("uncounted-pods", () => {
  it("stays pending while the list changes", () => {
    const cluster = clusterOf({ pods: [podOf()] });
    for (let second = 0; second < 300; second++) {
      const uids = [`uid-${second}`, `uid-${second + 1}`];
      const subject = job({ status: { startTime: CREATED, active: 1, uncountedTerminatedPods: { succeeded: uids } } });
      expect(evaluateJob(subject, cluster, at(second)).finding).toMatchObject({
        check: "uncounted-pods",
        state: "pending",
      });
    }
  });

  it("counts from when the list was first observed, in any order", () => {
    const cluster = clusterOf({ pods: [endedPod(5)] });
    evaluateJob(listing("a", "b"), cluster, at(40));
    expect(evaluateJob(listing("b", "a"), cluster, at(160)).finding).toMatchObject({
      check: "uncounted-pods",
      state: "stuck",
      since: time(40),
      sinceSource: "observed",
    });
  });
});

describe("stale-status", () => {
  it("restarts its age with each update of the Job", () => {
    const cluster = clusterOf({});
    evaluateJob(version("10"), cluster, at(0));
    expect(evaluateJob(version("10"), cluster, at(60)).finding).toMatchObject({
      reason: "PodsDeleted",
      state: "stuck",
    });
    expect(evaluateJob(version("11"), cluster, at(61)).finding).toMatchObject({ state: "pending", since: time(61) });
    cluster.set(resources.pods, podOf());
    expect(evaluateJob(version("11"), cluster, at(70)).finding).toBeUndefined();
  });

  it("leaves the backoff to crash-loop", () => {
    const subject = job({ status: { startTime: CREATED, failed: 1 } });
    expect(findingAt({ job: subject, pods: [endedPod(10, { phase: "Failed" })], events: [] }, 500)?.reason).toBe(
      "Retrying",
    );
  });

  it("compares the number of finished pods if they have no finalizer", () => {
    const subject = job({ status: { startTime: CREATED, active: 1 } });
    expect(findingAt({ job: subject, pods: [endedPod(10)] }, 70)).toMatchObject({
      reason: "PodsFinished",
      since: time(10),
    });
  });

  it("counts from the conditions of an evicted pod", () => {
    const evicted = podOf({
      status: { phase: "Failed", reason: "Evicted", conditions: [condition("Ready", 33, { status: "False" })] },
    });
    expect(findingAt({ job: job(), pods: [evicted] }, 93)).toMatchObject({
      reason: "PodsFinished",
      since: time(33),
      state: "stuck",
    });
  });
});

describe("too-many-pods", () => {
  it("ignores pods that have succeeded", () => {
    const subject = job({ spec: { completions: 200 }, status: { startTime: CREATED, active: 1, succeeded: 150 } });
    expect(findingAt({ job: subject, pods: [...many(150, "Succeeded"), podOf()] }, DAY)).toBeUndefined();
    expect(findingAt({ job: subject, pods: many(71, "Failed") }, DAY)).toMatchObject({ check: "too-many-pods" });
  });

  it("considers backoffLimitPerIndex", () => {
    const spec = { completions: 20, backoffLimitPerIndex: 3, backoffLimit: 0 };
    const subject = job({ spec, status: { startTime: CREATED, active: 1 } });
    expect(findingAt({ job: subject, pods: [...many(400, "Running")] }, DAY)).toBeUndefined();
  });
});

describe("sidecar-not-exiting", () => {
  it("reports nothing while the main container runs", () => {
    const pod = waitingPod("");
    pod.status = {
      phase: "Running",
      containerStatuses: [
        { name: "main", state: { running: {} } },
        { name: "proxy", state: { running: {} } },
      ],
    };
    expect(findingAt({ job: job(), pods: [pod] }, DAY)).toBeUndefined();
  });

  it("warns late if the first container may be the main one", () => {
    const containerStatuses = [
      { name: "postgres", state: { running: { startedAt: time(1) } } },
      { name: "report", state: { terminated: { exitCode: 0, finishedAt: time(5) } } },
    ];
    const pod = podOf({ status: { phase: "Running", containerStatuses } });
    const spec = { ...pod.spec, containers: containerStatuses.map(({ name }) => ({ name, image: name })) };
    const scene = { job: job(), pods: [{ ...pod, spec }] };
    expect([3_700, 7_300].map((seconds) => findingAt(scene, seconds)?.severity)).toEqual(["info", "warning"]);
  });

  it("reports a main container that has failed, unless the kubelet restarts it", () => {
    const pod = podOf({
      status: {
        phase: "Running",
        containerStatuses: [
          { name: "main", state: { terminated: { exitCode: 2, finishedAt: time(5) } } },
          { name: "proxy", state: { running: { startedAt: time(1) } } },
        ],
      },
    });
    expect(findingAt({ job: job(), pods: [pod] }, 600)).toMatchObject({
      reason: "ContainerFailed",
      state: "stuck",
      message: "Container main exited with code 2, but proxy is still running",
    });
    const restarted = { ...pod, spec: { ...pod.spec, restartPolicy: "OnFailure" } };
    expect(findingAt({ job: job(), pods: [restarted] }, 600)?.state).toBe("pending");
  });
});
