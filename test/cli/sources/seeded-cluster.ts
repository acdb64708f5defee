import { seededRandom } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod } from "../../jobs/rig.ts";

type Place = {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
};

/** Adds objects that no other situation touches. `at` is the current time. */
type Situation = (cluster: EmbeddedCluster, metadata: Place, at: string) => void;

const containers = [{ name: "main", image: "registry.example/a:1" }];

function startedJob(cluster: EmbeddedCluster, metadata: Place, at: string, pod: object): void {
  const { name, namespace } = metadata;
  const { uid } = addJob(cluster, name, { metadata, status: { startTime: at, active: 1 } });
  addPod(cluster, name, uid, {
    metadata: { namespace },
    spec: { nodeName: "worker" },
    status: { startTime: at, ...pod },
  });
}

function finishedJob(cluster: EmbeddedCluster, metadata: object & { name: string }, at: string, type: string): void {
  const conditions = [{ type, status: "True", lastTransitionTime: at }];
  const result = type === "Complete" ? { succeeded: 1, completionTime: at } : { failed: 1 };
  addJob(cluster, metadata.name, { metadata, status: { startTime: at, conditions, ...result } });
}

function cronJob(cluster: EmbeddedCluster, metadata: Place, at: string, schedule: string, result: string): void {
  const spec = { schedule, timeZone: "Etc/UTC", jobTemplate: { spec: {} } };
  const status = { lastScheduleTime: at };
  const { name, uid } = cluster.objects.create(resources.cronJobs, { metadata, spec, status }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  const run = { ...metadata, name: `${name}-${Date.parse(at) / 60_000}`, ownerReferences };
  finishedJob(cluster, run, at, result);
}

/** A pod that belongs to no Job. */
function runningPod(cluster: EmbeddedCluster, metadata: Place, at: string): void {
  const status = { phase: "Running", startTime: at };
  cluster.objects.create(resources.pods, { metadata, spec: { containers, nodeName: "worker" }, status });
}

function microTime(at: string): string {
  return at.replace("Z", ".000000Z");
}

function timeIn({ clock }: EmbeddedCluster): string {
  return `${new Date(clock.now()).toISOString().slice(0, 19)}Z`;
}

function election(cluster: EmbeddedCluster, metadata: Omit<Place, "labels">, at: string): void {
  const spec = {
    holderIdentity: `${metadata.name}_1`,
    leaseDurationSeconds: 15,
    acquireTime: microTime(at),
    renewTime: microTime(at),
  };
  cluster.objects.create(resources.leases, { metadata, spec });
}

function lock(cluster: EmbeddedCluster, metadata: Place, at: string): void {
  const labels = { ...metadata.labels, tfstate: "true" };
  const spec = { holderIdentity: metadata.name, acquireTime: microTime(at) };
  cluster.objects.create(resources.leases, { metadata: { ...metadata, labels }, spec });
}

const situations: Readonly<Record<string, Situation>> = {
  running: (cluster, metadata, at) =>
    startedJob(cluster, metadata, at, { containerStatuses: [{ name: "main", state: { running: { startedAt: at } } }] }),
  "bad-image": (cluster, metadata, at) => {
    const containerStatuses = [{ name: "main", state: { waiting: { reason: "ImagePullBackOff" } } }];
    startedJob(cluster, metadata, at, { phase: "Pending", containerStatuses });
  },
  "over-quota": (cluster, metadata, at) => {
    const { name, namespace } = metadata;
    const { uid } = addJob(cluster, name, { metadata, status: { startTime: at } });
    cluster.objects.create(resources.events, {
      metadata: { name, namespace },
      involvedObject: { kind: "Job", namespace, name, uid },
      type: "Warning",
      reason: "FailedCreate",
      message: 'pods "x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=4, limited: pods=4',
      firstTimestamp: at,
      lastTimestamp: at,
    });
  },
  ignored: (cluster, metadata) => void addJob(cluster, metadata.name, { metadata }),
  complete: (cluster, metadata, at) => finishedJob(cluster, metadata, at, "Complete"),
  failed: (cluster, metadata, at) => finishedJob(cluster, metadata, at, "Failed"),
  nightly: (cluster, metadata, at) => cronJob(cluster, metadata, at, "0 0 * * *", "Complete"),
  "nightly-failed": (cluster, metadata, at) => cronJob(cluster, metadata, at, "0 0 * * *", "Failed"),
  overdue: (cluster, metadata, at) => cronJob(cluster, metadata, at, "*/10 * * * *", "Complete"),
  "hung-leader": (cluster, metadata, at) => {
    runningPod(cluster, metadata, at);
    election(cluster, metadata, at);
  },
  "removed-leader": election,
  "held-lock": (cluster, metadata, at) => {
    runningPod(cluster, metadata, at);
    lock(cluster, metadata, at);
  },
  "stale-lock": lock,
  unscheduled: (cluster, metadata) => {
    const spec = { containers, schedulerName: "default-scheduler" };
    cluster.objects.create(resources.pods, { metadata, spec, status: { phase: "Pending" } });
  },
  answered: (cluster, metadata) =>
    void cluster.objects.create(resources.deployments, { metadata, spec: {}, status: { observedGeneration: 1 } }),
  unanswered: (cluster, metadata) =>
    void cluster.objects.create(resources.deployments, { metadata, spec: {}, status: {} }),
  "no-recent-success": (cluster, metadata, at) => {
    const annotations = { "stalewatch.dev/succeed-within": "30m" };
    const spec = { schedule: "0 0 * * *", suspend: true, jobTemplate: { spec: {} } };
    cluster.objects.create(resources.cronJobs, {
      metadata: { ...metadata, annotations },
      spec,
      status: { lastScheduleTime: at, lastSuccessfulTime: at },
    });
  },
  blocked: (cluster, metadata, at) => {
    const { name, namespace } = metadata;
    const spec = {
      schedule: "*/10 * * * *",
      timeZone: "Etc/UTC",
      concurrencyPolicy: "Forbid",
      jobTemplate: { spec: {} },
    };
    const { uid } = cluster.objects.create(resources.cronJobs, { metadata, spec, status: {} }).metadata;
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
    const run = addJob(cluster, name, {
      metadata: { ...metadata, ownerReferences },
      status: { startTime: at, active: 1, ready: 1 },
    });
    const containerStatuses = [{ name: "main", state: { running: { startedAt: at } } }];
    addPod(cluster, name, run.uid, {
      spec: { nodeName: "worker" },
      metadata: { namespace },
      status: { startTime: at, containerStatuses },
    });
    const active = [{ kind: "Job", namespace, name, uid: run.uid }];
    cluster.objects.patch(resources.cronJobs, metadata, { status: { lastScheduleTime: at, active } });
  },
  "moving-line": (cluster, metadata, at) => {
    const { name, namespace } = metadata;
    const later = `${new Date(Date.parse(at) + 40 * 60_000).toISOString().slice(0, 19)}Z`;
    const full = { status: "False", reason: "Unschedulable", message: "1 Insufficient cpu", lastTransitionTime: at };
    for (const [suffix, ready] of [
      ["btf7q", 1],
      ["jr95p", 0],
    ] as const) {
      const job = `${name}-${suffix}`;
      const { uid } = addJob(cluster, job, {
        metadata: { ...metadata, name: job },
        status: { startTime: at, active: 1, ready },
      });
      const conditions = [{ type: "PodScheduled", ...(ready ? { status: "True", lastTransitionTime: later } : full) }];
      const containerStatuses = ready ? [{ name: "main", state: { running: { startedAt: later } } }] : [];
      addPod(cluster, job, uid, {
        spec: ready ? { nodeName: "worker" } : {},
        metadata: { namespace },
        status: { phase: ready ? "Running" : "Pending", conditions, containerStatuses },
      });
    }
  },
};

const CONTROLLER_MANAGER = { namespace: "kube-system", name: "kube-controller-manager" } as const;

/** Adds each situation to the namespaces `shop` and `bank`. The seed decides which of them have the label `team=a`, and which exist twice. */
export function seedCluster(cluster: EmbeddedCluster, seed: number): void {
  const random = seededRandom(seed);
  const at = timeIn(cluster);
  election(cluster, CONTROLLER_MANAGER, at);
  election(cluster, { namespace: "kube-node-lease", name: "worker" }, at);
  for (const [name, add] of Object.entries(situations)) {
    for (const [index, namespace] of ["shop", "bank", ...(random() < 0.3 ? ["shop"] : [])].entries()) {
      add(cluster, { name: `${name}-${index}`, namespace, labels: { team: random() < 0.5 ? "a" : "b" } }, at);
    }
  }
}

/** kube-controller-manager renews its lease for a minute. */
export function renewLease(cluster: EmbeddedCluster): void {
  const spec = { renewTime: microTime(timeIn(cluster)), leaseDurationSeconds: 60 };
  cluster.objects.patch(resources.leases, CONTROLLER_MANAGER, { spec });
}

/** A Job runs in the namespace `bank`. */
export function runJob(cluster: EmbeddedCluster): void {
  const metadata = { name: "recent", namespace: "bank" };
  finishedJob(cluster, metadata, timeIn(cluster), "Complete");
}
