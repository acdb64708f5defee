import {
  type Condition,
  type DeepReadonly,
  defineResource,
  type Event,
  fields,
  type Job,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  type Pod,
  type Resource,
  shape,
  type Shape,
  type Time,
} from "../../../library/kube/index.ts";
import type { Since } from "../../findings/index.ts";
import type { RecordOfRuns } from "../job/run-record.ts";
import type { JobWorkload } from "../job/workload.ts";

interface Taint {
  key: string;
  value?: string;
  effect?: string;
}

/** Fields of a Node that show whether its kubelet is alive, and which pods it repels. */
export interface NodeSummary extends KubeObject {
  spec?: { taints?: Taint[] };
  status: { conditions?: Condition[] };
}

/** A Kueue Workload: the request of one Job for quota. */
export interface KueueWorkload {
  /** The version that was read. */
  apiVersion?: string;
  metadata: ObjectMeta;
  spec: {
    /** The LocalQueue. */
    queueName?: string;
    /** Defaults to true. */
    active?: boolean;
  };
  status: {
    /** QuotaReserved, Admitted, Evicted, Finished. */
    conditions?: Condition[];
    admission?: { clusterQueue?: string };
    admissionChecks?: AdmissionCheckState[];
  };
}

interface AdmissionCheckState {
  name: string;
  /** Pending, Ready, Retry, Rejected. */
  state?: string;
  message?: string;
  lastTransitionTime?: Time;
}

/** A LocalQueue or ClusterQueue of Kueue. */
interface KueueQueue extends KubeObject {
  /** Only a LocalQueue names a ClusterQueue. */
  spec: { clusterQueue?: string };
  status: { pendingWorkloads?: number };
}

const conditionShape: Shape<Condition> = shape<Condition>({
  type: fields.string(),
  status: fields.string(),
  lastTransitionTime: fields.string(),
  reason: fields.string(),
  message: fields.string(),
});

const taintShape: Shape<Taint> = shape<Taint>({
  key: fields.string(),
  value: fields.string(),
  effect: fields.string(),
});

/** Resource types that only some checks read. */
export const lookupResources: {
  readonly namespaces: Resource;
  readonly nodes: Resource<NodeSummary>;
  readonly workloads: Resource<KueueWorkload>;
  readonly localQueues: Resource<KueueQueue>;
  readonly clusterQueues: Resource<KueueQueue>;
} = {
  namespaces: defineResource({
    group: "",
    version: "v1",
    kind: "Namespace",
    resource: "namespaces",
    namespaced: false,
    shape: shape<KubeObject>({ metadata: fields.metadata() }),
  }),
  nodes: defineResource({
    group: "",
    version: "v1",
    kind: "Node",
    resource: "nodes",
    namespaced: false,
    shape: shape<NodeSummary>({
      metadata: fields.metadata(),
      spec: fields.struct(shape<{ taints?: Taint[] }>({ taints: fields.list(taintShape) })),
      status: fields.required(shape<NodeSummary["status"]>({ conditions: fields.list(conditionShape) })),
    }),
  }),
  workloads: { ...workloadResource("v1beta2"), fallback: workloadResource("v1beta1") },
  localQueues: { ...queueResource("LocalQueue", "v1beta2"), fallback: queueResource("LocalQueue", "v1beta1") },
  clusterQueues: { ...queueResource("ClusterQueue", "v1beta2"), fallback: queueResource("ClusterQueue", "v1beta1") },
};

function queueResource(kind: "LocalQueue" | "ClusterQueue", version: string): Resource<KueueQueue> {
  return defineResource({
    group: "kueue.x-k8s.io",
    version,
    kind,
    resource: `${kind.toLowerCase()}s`,
    namespaced: kind === "LocalQueue",
    shape: shape<KueueQueue>({
      metadata: fields.metadata(),
      spec: fields.required(shape<KueueQueue["spec"]>({ clusterQueue: fields.string() })),
      status: fields.required(shape<KueueQueue["status"]>({ pendingWorkloads: fields.int() })),
    }),
  });
}

function workloadResource(version: string): Resource<KueueWorkload> {
  return defineResource({
    group: "kueue.x-k8s.io",
    version,
    kind: "Workload",
    resource: "workloads",
    shape: shape<KueueWorkload>({
      apiVersion: fields.string(),
      metadata: fields.metadata(),
      spec: fields.required(
        shape<KueueWorkload["spec"]>({ queueName: fields.string(), active: fields.optionalBool() }),
      ),
      status: fields.required(
        shape<KueueWorkload["status"]>({
          conditions: fields.list(conditionShape),
          admission: fields.optional(shape<{ clusterQueue?: string }>({ clusterQueue: fields.string() })),
          admissionChecks: fields.list(
            shape<AdmissionCheckState>({
              name: fields.string(),
              state: fields.string(),
              message: fields.string(),
              lastTransitionTime: fields.string(),
            }),
          ),
        }),
      ),
    }),
  });
}

/** Selects the objects in a namespace that have this value of a label. */
export interface LabelRef {
  readonly namespace: string;
  readonly label: string;
  readonly value: string;
}

/**
 * Gives checks read access to other objects: caches and lookups in a cluster, or the contents of a dump or recording. `undefined` means
 * unknown: a lookup is still running or is forbidden, or the dump lacks the type. A check that needs the result then reports nothing.
 */
export interface ClusterView {
  /** The zone of CronJobs without `timeZone`. Defaults to what their runs show. */
  readonly cronTimeZone?: string | undefined;
  /** Whether the objects are evaluated only once, as by `stalewatch list` or from a dump, and not watched. */
  readonly isOnce?: boolean;
  /** Pods whose controller has this UID, including pods that are being deleted. */
  podsOf(uid: string): readonly DeepReadonly<Pod>[];
  /** False if `podsOf` may lack pods of the evaluated Job, because its manual selector keeps them out of the cache, or a dump has none. */
  knowsPodsOf(uid: string): boolean;
  /** The last failure that this process saw in a pod of the Job with this UID, even if the pod no longer exists. */
  lastFailureOf(uid: string): PodFailure | undefined;
  /** The event that explains the end of a failed Job, even if it has expired since. In a cluster this is a lookup. */
  failureEventOf(job: DeepReadonly<Job>): FailureEvent | undefined;
  /** The work that a Job does, given the earlier Jobs that are known. */
  workloadOf(job: DeepReadonly<Job>): JobWorkload;
  /** The runs of a Job's workload that are known, even if they no longer exist. `key` is the workload's `key` or `provenKey`. */
  recordOf(job: DeepReadonly<Job>, key: string): RecordOfRuns;
  /** Whether the CronJob controller has started a run of any CronJob that was due after this wall time, which shows that it works. */
  hasScheduledAfter(ms: number): boolean;
  /** Jobs whose controller has this UID, or that have no owner and form the workload with this key. */
  jobsOf(uid: string): readonly DeepReadonly<Job>[];
  /** False if `jobsOf` lacks a Job of this controller of which only the metadata is known. */
  knowsJobsOf(uid: string): boolean;
  /** Returns the object, or null if it does not exist. Secrets are always unknown. */
  find<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef): DeepReadonly<T> | null | undefined;
  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined;
  /** All nodes. In a cluster this is a lookup. */
  nodes(): readonly DeepReadonly<NodeSummary>[] | undefined;
  /** False if no Job with this name is known to have ended without success. A source without a history cannot rule that out. */
  mayBeRecreated(job: DeepReadonly<Job>): boolean;
  /** Events about this object, in no order. In a cluster this is a lookup: ask only if the object looks wrong. */
  eventsAbout(object: DeepReadonly<KubeObject>): readonly DeepReadonly<Event>[] | undefined;
  /** Events about a Job and its pods, also deleted ones, without routine events. Includes those of Jobs with similar names. A lookup. */
  eventsOfRun(job: DeepReadonly<Job>): readonly DeepReadonly<Event>[] | undefined;
  /** The controller of this object if it is cached. Never causes a lookup. */
  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined;
  /**
   * Dates a state that has no API timestamp. `what` names it, such as "uncounted pods", and `token` is its current value. Returns since
   * when the evaluated object has had this token: `now` if it is new, and for a dump the earliest possible time.
   */
  unchangedSince(object: DeepReadonly<KubeObject>, what: string, token: string, now: number): Since;
  /** Like `unchangedSince`, as wall time in milliseconds. For a dump it returns `now`, not the earliest possible time. */
  seenSince(object: DeepReadonly<KubeObject>, what: string, token: string, now: number): number;
}

/** Why a pod or one of its containers failed. Small enough to keep after the pod is deleted. All strings are safe to print. */
export interface PodFailure {
  readonly pod: string;
  /** Wall time in milliseconds, 0 if unknown. */
  readonly atMs: number;
  /** Set if Kubernetes has stopped or rejected the pod. That explains how its containers ended. */
  readonly stopped: { readonly reason: string; readonly message: string } | undefined;
  readonly container: ContainerFailure | undefined;
}

/** How a run of a container ended. */
export interface ContainerExit {
  readonly exitCode?: number;
  /** The kubelet's reason, such as `OOMKilled`. */
  readonly reason?: string;
  /** Wall time in milliseconds. */
  readonly startedMs?: number;
  readonly memoryLimit?: string;
  /** Whether the container has a probe or a hook for which the kubelet may have stopped it. */
  readonly isProbed?: boolean;
  /** What the container runtime said if it could not start the container. */
  readonly startError?: string;
}

export interface ContainerFailure extends ContainerExit {
  readonly name: string;
  readonly atMs: number;
  readonly exitCode: number;
  readonly reason: string;
  /** The end of what the container wrote. May contain secrets. */
  readonly terminationMessage: string;
  readonly terminationMessageMayBeLog?: true;
  /** The container has started again since then. */
  readonly previous: boolean;
  readonly isInit?: true;
}

/** The event that explains the end of a failed Job's pod. Small enough to keep after the event expires. All strings are safe to print. */
export interface FailureEvent {
  /**
   * `notCreated`: the Job got no pod. `killed`: a container failed a probe or a hook. `deleted`: not by the Job controller. `stuck`: no
   * event, but the last finding before the deadline, whose check is the `reason`.
   */
  readonly fate: "stuck" | "evicted" | "notStarted" | "notCreated" | "killed" | "deleted";
  /** The pod, or the Job for `notCreated`. */
  readonly about: string;
  readonly reason: string;
  readonly message: string;
}

/** Why a read returned `undefined` (unknown), although its result may soon be known. */
export interface ReadGap {
  /** A lookup is running. The object keeps its last finding until this wall time. */
  readonly waitUntil?: number;
  /** Why a lookup failed, for the evidence of the finding. */
  readonly note?: string;
}

/**
 * The objects behind a `ClusterView`. Reads that return `undefined` add the reason to `gaps`, except if the type is unknown altogether.
 * `namespace` is that of the owner with this `uid`. The methods mean the same as those of `ClusterView`.
 */
export interface ObjectReader {
  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[];
  /** No pods were read, so an empty result of `podsOf` proves nothing. */
  readonly lacksPods?: boolean;
  /** Looks up pods with this label value. Absent if `podsOf` knows all pods, as in a dump or recording. */
  uncachedPods?(ref: LabelRef, gaps: ReadGap[]): readonly DeepReadonly<Pod>[] | undefined;
  jobsOf(uid: string, namespace?: string): readonly DeepReadonly<Job>[];
  hasUndecodableJobs(uid: string, namespace?: string): boolean;
  find<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    gaps?: ReadGap[],
  ): DeepReadonly<T> | null | undefined;
  byLabel<T extends KubeObject>(
    resource: Resource<T>,
    ref: LabelRef,
    gaps?: ReadGap[],
  ): readonly DeepReadonly<T>[] | undefined;
  nodes(gaps?: ReadGap[]): readonly DeepReadonly<NodeSummary>[] | undefined;
  eventsAbout(object: DeepReadonly<KubeObject>, gaps?: ReadGap[]): readonly DeepReadonly<Event>[] | undefined;
  eventsOfRun(job: DeepReadonly<Job>, gaps?: ReadGap[]): readonly DeepReadonly<Event>[] | undefined;
  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined;
}
