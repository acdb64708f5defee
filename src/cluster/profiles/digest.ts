import type { KubeObject } from "../../library/kube/index.ts";
import type { DatedRefusal } from "./refusal.ts";
import type { LatestWrites } from "./writes.ts";

/**
 * Everything that Stalewatch keeps about an object in order to check its controller. For a Certificate, that might be
 * "generation 5 wanted, 4 handled, spec last written at 09:00".
 *
 * From the spec, it only keeps a hash, counts, durations, a kind, field names, and a workload's ServiceAccount,
 * selector and watched namespaces. Digests are written to recordings, so a new field must be optional. Times are wall
 * time in milliseconds.
 */
export interface Digest extends KubeObject, LatestWrites {
  /** The controller that the object names, if its profile has `controllerFrom`, or the garbage collector. */
  readonly controller: string | undefined;
  readonly state: "active" | "failing" | "paused" | "foreign";
  readonly createdAt: number | undefined;
  readonly deletedAt: number | undefined;
  /** Whether the object has a finalizer of the controller. */
  readonly hasFinalizer: boolean;
  /** The generation, or a hash of the spec. Undefined if the controller acknowledges no changes. */
  readonly wanted: number | string | undefined;
  /** The last `wanted` that the controller has acknowledged. */
  readonly handled: number | string | undefined;
  /** Whether the controller has reconciled the object at least once. */
  readonly isReconciled: boolean;
  readonly run: ScheduledRun | undefined;
  /** A hash of the profile's `progress`. */
  readonly progress: string | undefined;
  readonly replicas: number | undefined;
  /** Why a field of the profile cannot be read. */
  readonly problem: string | undefined;
  // The remaining fields are optional, because recordings from earlier releases don't have them.
  readonly work?: WorkInProgress | undefined;
  /** An unhandled request for a reconcile, such as an annotation. It was made by `at`, if that is known. */
  readonly request?: { readonly at: number | undefined } | undefined;
  /** What its deletion waits for, and the condition that says why. */
  readonly finalizer?: string | undefined;
  readonly obstacle?: string | undefined;
  /** The position of `finalizer` in the metadata, if it isn't the first. */
  readonly finalizerIndex?: number;
  /** The kind of an object that its spec refers to, as in `sourceRef`. */
  readonly refersTo?: string | undefined;
  /** Since when a workload has had no ready pod. */
  readonly downSince?: number | undefined;
  /** Set only for a Deployment, StatefulSet or DaemonSet, which may run a controller. */
  readonly workload?: WorkloadFacts | undefined;
  /** A request by its controller that the API server refused, according to one of the object's conditions. */
  readonly refusal?: DatedRefusal;
  readonly lastRun?: LastRun;
  readonly copies?: CopiedFields;
  /** Whether its conditions have its generation, but `status.observedGeneration` is behind. */
  readonly isUnfinished?: boolean;
  /** Whether it has never been reconciled, and may have been paused until its last change. */
  readonly mayBeResumed?: boolean;
  /** The controller that its spec asks for, if only the conventions describe its type. */
  readonly namedController?: string;
  /** Only for a custom type that the conventions describe, and for a workload with an owner. */
  readonly counts?: ReplicaCounts;
  /** Only for an object without a spec, in which a controller reports on itself. */
  readonly error?: ReportedError;
  /** Only for a failing custom object. */
  readonly fault?: ObjectFault;
  /** Only for a failing custom object: the message in its status. Masked and shortened, and never in a metric. */
  readonly failure?: string;
  /** Only if `failure` was shortened: hashes of the whole message. */
  readonly failureHashes?: readonly string[];
  /** The latest time at which `failure` can have begun. Missing if the object has ended, or is unready without an error. */
  readonly failedAt?: number;
  /** Set if the status doesn't say whether the failure is final, or one from which the object can recover. */
  readonly mayHaveEnded?: boolean;
  /** Only for a custom object that runs once, like a Job: its status says that it has ended. */
  readonly isFinished?: boolean;
  /** Its status is that of an object that runs once, so a failed one of its type won't recover either. */
  readonly showsRun?: boolean;
  /** Only for a custom object. */
  readonly parent?: Parent;
  /** Only for a run with a parent. */
  readonly succeededAt?: number;
  /** Only without a `failure`: what the status says about unfinished work or a deletion. Masked and shortened, and never in a metric. */
  readonly message?: string;
  /** Only for a custom object: its status says that it's ready, and isn't about an older spec. */
  readonly isReady?: boolean;
  /** Its conditions have an unknown form, so it may be failing. */
  readonly isStatusUnreadable?: boolean;
}

/** A custom object's owner, or else what a label names as its schedule. */
export interface Parent {
  readonly name: string;
  /** In lower case. For a label, it's a guess from the key. */
  readonly kind: string;
  /** The project that its API group belongs to, such as `velero.io`. */
  readonly domain: string;
  /** Only for an owner. */
  readonly uid?: string;
}

interface ObjectFault {
  /** A single word, such as `SecretSyncedError`, so it may be in a metric. */
  readonly reason: string;
  /** The latest time at which it can have begun. Missing if the object doesn't show that. */
  readonly at?: number;
  /** It's about an older generation of the spec. */
  readonly isOutdated?: boolean;
  /** The failure is final: for certain, or only if objects of its type run once. */
  readonly end?: "certain" | "possible";
}

/** `spec.replicas`, `status.replicas` and `status.readyReplicas`. */
export interface ReplicaCounts {
  readonly wanted: number;
  readonly current: number;
  readonly ready: number;
}

export interface ReportedError {
  /** Such as `Valid=False (ConfigurationError)`. */
  readonly condition: string;
  /** Masked and shortened. The text may repeat what a user has written, so it never enters a metric. */
  readonly message: string;
  readonly at: number;
}

/** The facts that link a Deployment, StatefulSet or DaemonSet to the types whose controller it runs. */
export interface WorkloadFacts {
  /** The name of the ServiceAccount of its pods. */
  readonly account: string;
  /** The label selector of its pods. */
  readonly selector?: string;
  /** `type` is GROUP/KIND. */
  readonly owner?: { readonly type: string; readonly uid: string };
  readonly releases?: readonly string[];
  readonly isStalewatch?: boolean;
  readonly scope?: NamespaceScope;
}

/** A setting that limits a program to some namespaces. */
export interface NamespaceScope {
  /** A flag or a variable, such as `--namespaced` or `WATCH_NAMESPACE`. */
  readonly setting: string;
  readonly namespaces: readonly string[];
  /** The setting is not a known limit, and may have another purpose, such as telling the program where it runs. */
  readonly isAmbiguous?: true;
}

/** A time in the status that the controller should renew. */
export interface LastRun {
  readonly field: string;
  readonly at: number;
  readonly intervalMs: number;
  /** The interval is the lifetime of what was renewed. */
  readonly isLifetime: boolean;
}

/** The fields that have the same name in the spec and in the status. */
export interface CopiedFields {
  readonly equal?: readonly string[];
  readonly differing?: readonly string[];
}

/** The next run of a schedule, or the next retry. */
export interface ScheduledRun {
  readonly name: string;
  readonly dueAt: number;
  readonly lastAt: number | undefined;
  /** The field with `dueAt`, if no profile names it. */
  readonly field?: string;
}

/** What the controller says that it is doing. */
interface WorkInProgress {
  /** Such as `Reconciling=True`. */
  readonly name: string;
  /** The name is that of a phase, and not of a condition. */
  readonly isPhase?: boolean | undefined;
  /** When the status last changed. Undefined if the object does not show that. */
  readonly at: number | undefined;
  /** The time after which the controller gives up, if the object or its profile says so. */
  readonly timeoutMs: number | undefined;
}

/** The controller of the finalizers `foregroundDeletion` and `orphan`. */
export const GARBAGE_COLLECTOR = "garbage-collector";
