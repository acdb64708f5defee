import type { KueueWorkload } from "../../../src/cluster/objects/index.ts";
import { job, meta } from "../../cluster/builders.ts";
import type { CheckCase } from "../check-case.ts";
import { condition, type Scene, time, workloadOf } from "../scene.ts";

const suspended = job({ spec: { suspend: true }, status: { conditions: [condition("Suspended", 2)] } });
const inQueue = { ...suspended, metadata: meta("export-1", { labels: { "kueue.x-k8s.io/queue-name": "nightly" } }) };

const admitted = {
  admission: { clusterQueue: "batch" },
  conditions: [condition("QuotaReserved", 600), condition("Admitted", 600)],
};
const notReserved = {
  conditions: [
    condition("QuotaReserved", 5, { status: "False", reason: "Pending", message: "insufficient quota for cpu" }),
  ],
};

function pendingWith(message: string): KueueWorkload["status"] {
  return { conditions: [condition("QuotaReserved", 600, { status: "False", reason: "Pending", message })] };
}

const leak: Scene = {
  subject: "workload",
  job: job({ status: { conditions: [condition("Complete", 100)] } }),
  workloads: [workloadOf({ admission: { clusterQueue: "batch" }, conditions: [condition("QuotaReserved", 10)] })],
};

function dispatch(message: string): KueueWorkload["status"] {
  return {
    conditions: [condition("QuotaReserved", 600)],
    admissionChecks: [{ name: "multikueue", state: "Pending", message, lastTransitionTime: time(600) }],
  };
}

const remote = { ...inQueue, spec: { ...inQueue.spec, managedBy: "kueue.x-k8s.io/multikueue" } };
const outOfSync = { conditions: [condition("Finished", 600, { reason: "OutOfSync" })] };

export const casesSuspended: readonly CheckCase[] = [
  {
    id: "suspended",
    scene: { job: suspended },
    reason: "Suspended",
    since: 2,
    healthy: { because: "it has a queue", scene: { job: inQueue } },
  },
  {
    id: "kueue-suspended",
    scene: { job: inQueue, workloads: [workloadOf(admitted)] },
    reason: "AdmittedNotStarted",
    since: 600,
    healthy: {
      because: "its Workload has no quota yet",
      scene: { job: inQueue, workloads: [workloadOf(notReserved)] },
    },
  },
  {
    id: "kueue-inadmissible",
    scene: { job: inQueue, workloads: [workloadOf(pendingWith("LocalQueue nightly doesn't exist"))] },
    reason: "QueueNotFound",
    since: 600,
    cause: "localqueue shop/nightly",
    healthy: {
      because: "the quota is in use",
      scene: { job: inQueue, workloads: [workloadOf(pendingWith("insufficient unused quota for cpu in flavor a"))] },
    },
  },
  {
    id: "queued",
    scene: { job: inQueue, workloads: [workloadOf(notReserved)] },
    reason: "Queued",
    since: 2,
    healthy: { because: "it has no queue", scene: { job: suspended, workloads: [] } },
  },
  {
    id: "kueue-quota-leak",
    case: "the Job has finished",
    scene: leak,
    reason: "JobFinished",
    since: 100,
    cause: "clusterqueue batch",
    healthy: {
      because: "the Workload is Finished",
      scene: {
        ...leak,
        workloads: [workloadOf({ conditions: [condition("QuotaReserved", 10), condition("Finished", 101)] })],
      },
    },
  },
  {
    id: "kueue-quota-leak",
    case: "the Job no longer exists",
    scene: {
      subject: "workload",
      workloads: [
        workloadOf(admitted, {
          deletionTimestamp: "2026-01-02T03:04:35Z",
          finalizers: ["kueue.x-k8s.io/resource-in-use"],
        }),
      ],
    },
    reason: "JobNotFound",
    since: 30,
    cause: "clusterqueue batch",
    healthy: {
      because: "the Job exists",
      scene: {
        subject: "workload",
        job: job(),
        workloads: [
          workloadOf(admitted, {
            deletionTimestamp: "2026-01-02T03:04:35Z",
            finalizers: ["kueue.x-k8s.io/resource-in-use"],
          }),
        ],
      },
    },
  },
  {
    id: "multikueue-sync",
    case: "the result is not copied",
    scene: { job: remote, workloads: [workloadOf(outOfSync)] },
    reason: "RemoteStatusNotSynced",
    since: 600,
    healthy: {
      because: "the admission check is set to Retry",
      scene: {
        job: remote,
        workloads: [
          workloadOf({ admissionChecks: [{ name: "multikueue", state: "Retry", lastTransitionTime: time(600) }] }),
        ],
      },
    },
  },
  {
    id: "multikueue-sync",
    case: "the Job is not dispatched",
    scene: { job: remote, workloads: [workloadOf(dispatch(""))] },
    reason: "DispatchPending",
    since: 600,
    healthy: {
      because: "it runs in a worker cluster",
      scene: { job: remote, workloads: [workloadOf(dispatch('The workload got reservation on "worker-1"'))] },
    },
  },
];
