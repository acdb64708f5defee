import type { DeepReadonly, KubeObject, ObjectMeta } from "../objects.ts";
import type { Resource } from "../resource.ts";
import type { Namespace, Node, PersistentVolumeClaim, Secret, Service, ServiceAccount } from "./core.ts";
import { type CronJob, cronJobShape } from "./cronjob.ts";
import { type Event, eventShape } from "./event.ts";
import { type Job, jobShape } from "./job.ts";
import { type Lease, leaseShape } from "./lease.ts";
import { type Pod, podShape } from "./pod.ts";
import type { DaemonSet, Deployment, FullCronJob, FullJob, FullPod, ReplicaSet, StatefulSet } from "./workloads.ts";
import { map, message, objectMetaShape, type Shape, shape } from "../shape.ts";

export interface ConfigMap {
  metadata: ObjectMeta;
  data?: Record<string, string>;
}

const configMapShape: Shape<ConfigMap> = shape<ConfigMap>({ metadata: message(1, objectMetaShape), data: map(2) });

function builtin<T extends KubeObject>(group: string, kind: string, resource: string, kept: Shape<T>): Resource<T> {
  return { group, version: "v1", kind, resource, namespaced: true, shape: kept, protobuf: true };
}

function full<T extends KubeObject>(group: string, kind: string, { namespaced = true } = {}): Resource<T> {
  return { group, version: "v1", kind, resource: `${kind.toLowerCase()}s`, namespaced, protobuf: false };
}

/**
 * Built-in resource types. Caches of `jobs`, `cronJobs`, `pods`, `leases`, `events` and `configMaps` keep only the fields in their
 * interfaces. The others keep all fields except managedFields.
 */
export const resources: {
  readonly jobs: Resource<Job>;
  readonly cronJobs: Resource<CronJob>;
  readonly pods: Resource<Pod>;
  readonly leases: Resource<Lease>;
  readonly events: Resource<Event>;
  readonly configMaps: Resource<ConfigMap>;
  readonly fullJobs: Resource<FullJob>;
  readonly fullCronJobs: Resource<FullCronJob>;
  readonly fullPods: Resource<FullPod>;
  readonly deployments: Resource<Deployment>;
  readonly statefulSets: Resource<StatefulSet>;
  readonly daemonSets: Resource<DaemonSet>;
  readonly replicaSets: Resource<ReplicaSet>;
  readonly services: Resource<Service>;
  readonly serviceAccounts: Resource<ServiceAccount>;
  readonly secrets: Resource<Secret>;
  readonly persistentVolumeClaims: Resource<PersistentVolumeClaim>;
  readonly namespaces: Resource<Namespace>;
  readonly nodes: Resource<Node>;
} = {
  jobs: builtin("batch", "Job", "jobs", jobShape),
  cronJobs: builtin("batch", "CronJob", "cronjobs", cronJobShape),
  pods: builtin("", "Pod", "pods", podShape),
  leases: builtin("coordination.k8s.io", "Lease", "leases", leaseShape),
  events: builtin("", "Event", "events", eventShape),
  configMaps: builtin("", "ConfigMap", "configmaps", configMapShape),
  fullJobs: full("batch", "Job"),
  fullCronJobs: full("batch", "CronJob"),
  fullPods: full("", "Pod"),
  deployments: full("apps", "Deployment"),
  statefulSets: full("apps", "StatefulSet"),
  daemonSets: full("apps", "DaemonSet"),
  replicaSets: full("apps", "ReplicaSet"),
  services: full("", "Service"),
  serviceAccounts: full("", "ServiceAccount"),
  secrets: full("", "Secret"),
  persistentVolumeClaims: full("", "PersistentVolumeClaim"),
  namespaces: full("", "Namespace", { namespaced: false }),
  nodes: full("", "Node", { namespaced: false }),
};

/** Returns true if the Job is Complete or Failed. A Job with only FailureTarget or SuccessCriteriaMet is not finished yet. */
export function isFinishedJob(job: DeepReadonly<Job>): boolean {
  const { conditions = [] } = job.status;
  return conditions.some(({ type, status }) => status === "True" && (type === "Complete" || type === "Failed"));
}

/** Returns true if all containers have terminated. A terminating pod may still run. */
export function isFinishedPod(pod: DeepReadonly<Pod>): boolean {
  const { phase } = pod.status;
  return phase === "Succeeded" || phase === "Failed";
}
