import type { ContainerStatus, Job, Pod } from "../../../src/library/kube/index.ts";
import { CREATED, job, meta } from "../../cluster/builders.ts";
import type { CheckCase } from "../check-case.ts";
import { condition, endedPod, eventAbout, podEvent, podOf, type Scene, time } from "../scene.ts";

const appEnded: ContainerStatus = { name: "main", state: { terminated: { exitCode: 0, finishedAt: time(60) } } };
const proxyRuns: ContainerStatus = { name: "proxy", state: { running: { startedAt: time(1) } } };

const crashing = (restartCount: number): Scene => ({
  job: job({ spec: { backoffLimit: 100 } }),
  pods: [
    podOf({
      spec: { containers: [{ name: "main" }], restartPolicy: "OnFailure", nodeName: "worker-1" },
      status: {
        phase: "Running",
        startTime: CREATED,
        containerStatuses: [
          {
            name: "main",
            restartCount,
            state: { waiting: { reason: "CrashLoopBackOff" } },
            lastState: { terminated: { exitCode: 1, reason: "Error", finishedAt: time(1_700) } },
          },
        ],
      },
    }),
  ],
});

const nightly = [{ apiVersion: "batch/v1", kind: "CronJob", name: "nightly", uid: "uid-of-nightly", controller: true }];

function earlierRun(index: number): Job {
  const end = time(600 - 86_400 * index);
  return {
    metadata: meta(`nightly-${index}`, { ownerReferences: nightly }),
    spec: {},
    status: {
      startTime: time(-86_400 * index),
      completionTime: end,
      conditions: [{ type: "Complete", status: "True", lastTransitionTime: end }],
    },
  };
}

const longRun = (runs: number): Scene => ({
  job: job({ metadata: { ownerReferences: nightly }, status: { startTime: CREATED, active: 1, ready: 1 } }),
  pods: [podOf()],
  jobs: Array.from({ length: runs }, (_, index) => earlierRun(index + 1)),
});

const withRandomName = (run: Job, name: string): Job => ({
  ...run,
  metadata: { ...run.metadata, name, ownerReferences: [] },
});

function longRunOfTool(tool: string, earlierImage = "export:1"): Scene {
  const jobs = [1, 2, 3].map((index) => withRandomName(earlierRun(index), `${tool}-btf${index + 3}q`));
  const earlierPods = jobs.map(({ metadata: { name, uid } }) => {
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
    const spec = { containers: [{ name: "main", image: earlierImage }] };
    return podOf({ metadata: meta(`${name}-0`, { ownerReferences }), spec, status: { phase: "Succeeded" } });
  });
  const running = podOf({ spec: { containers: [{ name: "main", image: "export:1" }] } });
  return { job: withRandomName(longRun(0).job as Job, "export-jr95p"), pods: [running, ...earlierPods], jobs };
}

const manyPods = (parallelism: number): Scene => ({
  job: job({ spec: { parallelism } }),
  pods: Array.from({ length: 71 }, (_, index): Pod => {
    return podOf({
      metadata: {
        ...meta(`export-1-${index}`),
        ownerReferences: podOf().metadata.ownerReferences ?? [],
        creationTimestamp: time(10 * index),
      },
    });
  }),
});

const uncounted = (uids: string[]): Scene => ({
  job: job({
    status: { startTime: CREATED, succeeded: 1 - uids.length, uncountedTerminatedPods: { succeeded: uids } },
  }),
  pods: [endedPod(60)],
});

const tracked = { finalizers: ["batch.kubernetes.io/job-tracking"] };

const evicted = (...pods: readonly string[]): Scene => ({
  job: job({ spec: { completionMode: "Indexed", podFailurePolicy: {} } }),
  pods: [podOf({ metadata: { creationTimestamp: time(1_800) } })],
  events: pods.map((pod, index) => podEvent(`export-1-${pod}`, "Evicted", 600 + index, "Evicted pod: Underutilized")),
});

const withFailedIndex = (needed: string): Scene => ({
  job: job({
    spec: {
      completionMode: "Indexed",
      completions: 2,
      parallelism: 2,
      successPolicy: { rules: [{ succeededIndexes: needed }] },
    },
    status: { startTime: CREATED, active: 1, ready: 1, failed: 1, failedIndexes: "0" },
  }),
  pods: [podOf(), endedPod(60, { phase: "Failed", metadata: { name: "export-1-0-bbbbb" } })],
});

const recreated = (reason: string): Scene => ({
  job: job({ metadata: { creationTimestamp: time(500) }, status: { startTime: time(500), active: 1, ready: 1 } }),
  pods: [podOf()],
  events: [0, 100, 200, 300, 400].map((first) => {
    const event = eventAbout(`earlier-${first}`, first === 400 ? reason : "SuccessfulCreate", { first });
    return { ...event, involvedObject: { ...event.involvedObject, kind: "Job", name: "export-1" } };
  }),
});

export const casesRunning: readonly CheckCase[] = [
  {
    id: "index-failed",
    scene: withFailedIndex("0"),
    reason: "IndexFailed",
    since: 60,
    healthy: { because: "the success policy needs only the other index", scene: withFailedIndex("1") },
  },
  {
    id: "job-recreated",
    scene: recreated("SuccessfulCreate"),
    reason: "RecreatedRepeatedly",
    since: 0,
    lasts: 1_100,
    healthy: { because: "the last Job with its name has completed", scene: recreated("Completed") },
  },
  {
    id: "eviction-loop",
    scene: evicted("0-bbbbb", "0-ccccc", "0-ddddd"),
    reason: "EvictedRepeatedly",
    since: 600,
    lasts: 3_600,
    healthy: { because: "one of the pods has another index", scene: evicted("0-bbbbb", "0-ccccc", "1-ddddd") },
  },
  {
    id: "sidecar-not-exiting",
    scene: { job: job(), pods: [podOf({ status: { phase: "Running", containerStatuses: [appEnded, proxyRuns] } })] },
    reason: "SidecarRunning",
    since: 60,
    healthy: {
      because: "the proxy is a native sidecar, which the kubelet is about to stop",
      seconds: 900,
      scene: {
        job: job(),
        pods: [
          podOf({
            spec: { initContainers: [{ name: "proxy", restartPolicy: "Always" }], containers: [{ name: "main" }] },
            status: { phase: "Running", initContainerStatuses: [proxyRuns], containerStatuses: [appEnded] },
          }),
        ],
      },
    },
  },
  {
    id: "crash-loop",
    case: "container restarts",
    scene: crashing(6),
    reason: "CrashLoop",
    since: 0,
    healthy: { because: "it has restarted twice", scene: crashing(2), seconds: 1_800 },
  },
  {
    id: "crash-loop",
    case: "failing pods",
    scene: {
      job: job({ spec: { backoffLimit: 2_147_483_647 }, status: { startTime: CREATED, active: 1, failed: 6 } }),
      pods: [podOf()],
    },
    reason: "PodsFailing",
    since: 0,
    healthy: {
      because: "it will reach backoffLimit",
      scene: {
        job: job({ spec: { backoffLimit: 8 }, status: { startTime: CREATED, active: 1, failed: 6 } }),
        pods: [podOf()],
      },
    },
  },
  {
    id: "long-running",
    scene: longRun(3),
    reason: "LongerThanUsual",
    since: 0,
    thresholds: { warningMs: 30 * 60_000, criticalMs: Number.POSITIVE_INFINITY },
    healthy: { because: "there is no earlier run", scene: longRun(0) },
  },
  {
    id: "long-running",
    case: "little history",
    scene: longRun(2),
    reason: "LongerThanUsual",
    since: 0,
    thresholds: { warningMs: 100 * 60_000, criticalMs: Number.POSITIVE_INFINITY },
    healthy: { because: "there is no earlier run", scene: longRun(0) },
  },
  {
    id: "long-running",
    case: "no owner",
    scene: longRunOfTool("export"),
    reason: "LongerThanUsual",
    since: 0,
    thresholds: { warningMs: 100 * 60_000, criticalMs: Number.POSITIVE_INFINITY },
    healthy: { because: "the earlier Jobs are of another tool", scene: longRunOfTool("import") },
  },
  {
    id: "long-running",
    case: "no owner, and the same image",
    scene: longRunOfTool("export"),
    reason: "LongerThanUsual",
    since: 0,
    thresholds: { warningMs: 100 * 60_000, criticalMs: Number.POSITIVE_INFINITY },
    healthy: { because: "the earlier Jobs have another image", scene: longRunOfTool("export", "archive:1") },
  },
  {
    id: "deadline-ignored",
    scene: { job: job({ spec: { activeDeadlineSeconds: 30 } }), pods: [podOf()] },
    reason: "DeadlineNotEnforced",
    since: 30,
    cause: "Job controller",
    healthy: { because: "it has no deadline", scene: { job: job(), pods: [podOf()] } },
  },
  {
    id: "uncounted-pods",
    scene: uncounted(["uid-of-export-1-x"]),
    reason: "UncountedPods",
    since: 0,
    cause: "Job controller",
    healthy: { because: "the pod is counted", scene: uncounted([]), seconds: 1_800 },
  },
  {
    id: "stale-status",
    case: "finished pods",
    scene: { job: job(), pods: [endedPod(60, { metadata: tracked })] },
    reason: "PodsFinished",
    since: 60,
    cause: "Job controller",
    healthy: { because: "the pod runs", scene: { job: job(), pods: [podOf({ metadata: tracked })] } },
  },
  {
    id: "stale-status",
    case: "deleted pods",
    scene: { job: job(), pods: [] },
    reason: "PodsDeleted",
    since: 0,
    cause: "Job controller",
    healthy: { because: "the pod exists", scene: { job: job(), pods: [podOf()] } },
  },
  {
    id: "stale-status",
    case: "deleted terminating pods",
    scene: { job: job({ status: { startTime: CREATED, active: 1, terminating: 1 } }), pods: [podOf()] },
    reason: "TerminatingPodsDeleted",
    since: 0,
    cause: "Job controller",
    healthy: {
      because: "the status counts none",
      scene: { job: job({ status: { startTime: CREATED, active: 1 } }), pods: [podOf()] },
    },
  },
  {
    id: "too-many-pods",
    scene: manyPods(1),
    reason: "TooManyPods",
    since: 700,
    healthy: { because: "its parallelism is ten", scene: manyPods(10) },
  },
  {
    id: "failure-not-recorded",
    scene: { job: job({ status: { startTime: CREATED, conditions: [condition("FailureTarget", 10)] } }), pods: [] },
    reason: "ConditionNotUpdated",
    since: 10,
    cause: "Job controller",
    healthy: {
      because: "it is Failed",
      scene: {
        job: job({
          status: { startTime: CREATED, conditions: [condition("FailureTarget", 10), condition("Failed", 12)] },
        }),
        pods: [],
      },
    },
  },
  {
    id: "success-not-recorded",
    scene: {
      job: job({ status: { startTime: CREATED, conditions: [condition("SuccessCriteriaMet", 10)] } }),
      pods: [],
    },
    reason: "ConditionNotUpdated",
    since: 10,
    cause: "Job controller",
    healthy: {
      because: "it is Complete",
      scene: {
        job: job({
          status: { startTime: CREATED, conditions: [condition("SuccessCriteriaMet", 10), condition("Complete", 12)] },
        }),
        pods: [],
      },
    },
  },
];
