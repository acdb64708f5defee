// Tells what a Lease is used for and, if it's a lock, whether its holder can still release it.
//
// Suppose that a Terraform pod takes a state lock and is then OOM-killed. Nobody renews or releases that Lease, so
// every later run is blocked. A lock's age proves nothing, because the work may take hours. Instead we look for the Job
// or pod that holds it, and report it as missing only if it has finished, restarted or disappeared.
import { oneLine, parseJson } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  isFinishedPod,
  type Job,
  JOB_NAME_LABEL,
  type Lease,
  type Pod,
  resources,
} from "../../../library/kube/index.ts";
import { annotationNames } from "./annotations.ts";
import { runLeaseState } from "../../../library/patterns/index.ts";
import type { ClusterView } from "./cluster-view.ts";
import { latestOf, nameOf, type Since, sinceOf } from "../../findings/index.ts";
import { finishedSince } from "../job/job.ts";
import { endOf } from "../pod/pod.ts";

/**
 * The purpose of a Lease. election: a leader holds and renews it. heartbeat: it only shows that its holder is alive. lock: one Job or
 * process holds it while it works, and does not renew it.
 */
export type LeaseClass = "election" | "heartbeat" | "lock";

/** Kubelets renew their leases in this namespace every ten seconds. */
export const NODE_LEASES = "kube-node-lease";

/** Label of the leases with which kube-apiserver instances show that they are alive. */
const API_SERVER_LABEL = "apiserver.kubernetes.io/identity";

/** Label of leases that a Job holds: `run` or `cluster`. */
const RUN_LEASE_LABEL = "captf.io/lease";

/** State locks of Terraform and OpenTofu (backend "kubernetes") are named `lock-tfstate-<workspace>-<suffix>`. */
const STATE_LOCK_PREFIX = "lock-tfstate-";
const STATE_LOCK_NAME = /^lock-tfstate-[^-]+-(.+)$/;
const STATE_LABEL = "tfstate";

/** Leaders renew every few seconds, so a Lease that lasts longer than this and was never renewed counts as a lock. */
const MAX_ELECTION_SECONDS = 300;

export function leaseClassOf(lease: DeepReadonly<Lease>): LeaseClass {
  const { metadata, spec } = lease;
  if (isDeclaredLock(lease)) return "lock";
  const isNode = metadata.namespace === NODE_LEASES || metadata.ownerReferences?.some(({ kind }) => kind === "Node");
  if (isNode || metadata.labels?.[API_SERVER_LABEL] !== undefined) return "heartbeat";
  return isRenewed(spec) ? "election" : "lock";
}

/**
 * Whether the name, labels or owners show that the holder is a Job or pod in this cluster. Only then does failing to
 * find the holder mean that the lock is stale.
 */
function isDeclaredLock({ metadata }: DeepReadonly<Lease>): boolean {
  const { name, labels = {}, ownerReferences = [] } = metadata;
  return (
    labels[RUN_LEASE_LABEL] !== undefined ||
    labels[STATE_LABEL] === "true" ||
    name.startsWith(STATE_LOCK_PREFIX) ||
    ownerReferences.some(({ kind }) => kind === "Pod" || kind === "Job")
  );
}

function isRenewed({ acquireTime, renewTime, leaseDurationSeconds = 0 }: DeepReadonly<Lease["spec"]>): boolean {
  if (renewTime === undefined) return false;
  if (acquireTime === undefined || Date.parse(renewTime) > Date.parse(acquireTime)) return true;
  return leaseDurationSeconds > 0 && leaseDurationSeconds <= MAX_ELECTION_SECONDS;
}

export function acquiredSince(lease: DeepReadonly<Lease>): Since | undefined {
  const { annotations, creationTimestamp } = lease.metadata;
  return (
    sinceOf(annotations?.[annotationNames.leaseAcquiredAt], `Lease annotation ${annotationNames.leaseAcquiredAt}`) ??
    sinceOf(lockInfo(lease).Created, `Lease annotation ${annotationNames.lockInfo}`) ??
    sinceOf(lease.spec.acquireTime, "Lease spec.acquireTime") ??
    sinceOf(creationTimestamp, "Lease metadata.creationTimestamp")
  );
}

/** How long a lock's holder may be missing, because its Job or pod may be created after the lock is acquired. */
export const HOLDER_GRACE_MS = 60_000;

/** A holder that will never release its lock. */
interface MissingHolder extends Since {
  readonly reason: "HolderFinished" | "HolderNotFound" | "HolderRestarted";
  /** A sentence without a full stop. */
  readonly message: string;
}

/** alive: the holder runs. none: there is no holder. Undefined: not known. */
export type HolderState = "none" | "alive" | MissingHolder | undefined;

/** Returns whether the holder of a lock can still release it. The holder is a Job, a pod of that Job, or another pod. */
export function holderOf(lease: DeepReadonly<Lease>, cluster: ClusterView, now: number): HolderState {
  const { namespace = "" } = lease.metadata;
  const holder = lease.spec.holderIdentity ?? "";
  const acquired = acquiredSince(lease);
  if (holder === "" || !acquired) return "none";
  const job = cluster.find(resources.jobs, { namespace, name: holder });
  if (job === undefined) return undefined;
  const state = assessJobHolder(lease, job, cluster, now);
  return job || state !== undefined ? state : assessPodHolder(lease, acquired, cluster, now);
}

/** Returns undefined if the holder is not a Job, or if its state is not known. */
function assessJobHolder(
  lease: DeepReadonly<Lease>,
  job: DeepReadonly<Job> | null,
  cluster: ClusterView,
  now: number,
): HolderState {
  const { namespace = "" } = lease.metadata;
  const holder = lease.spec.holderIdentity ?? "";
  const pods = job
    ? cluster.podsOf(job.metadata.uid)
    : cluster.byLabel(resources.pods, { namespace, label: JOB_NAME_LABEL, value: holder });
  // A holder that has finished never releases the lease, whether or not the lease has expired.
  const withoutExpiry = { ...lease, spec: { ...lease.spec, leaseDurationSeconds: 0 } };
  const podIsRunning = pods?.some((pod) => !isFinishedPod(pod));
  const rules = {
    graceMs: HOLDER_GRACE_MS,
    maxAgeMs: Number.POSITIVE_INFINITY,
    acquiredAtAnnotation: annotationNames.leaseAcquiredAt,
  };
  const state = runLeaseState(withoutExpiry, { job, podIsRunning }, now, rules);
  if (state.held === true) return "alive";
  if (state.held === "unknown" || !job) return undefined;
  const since = latestOf(finishedSince(job), acquiredSince(lease));
  return (
    since && { ...since, reason: "HolderFinished", message: `The lock holder, ${nameOf("Job", job)}, has finished` }
  );
}

function assessPodHolder(lease: DeepReadonly<Lease>, acquired: Since, cluster: ClusterView, now: number): HolderState {
  const state = holderPodState(holderPodNames(lease), lease.metadata.namespace ?? "", acquired, cluster);
  if (state !== "none") return state;
  // The holder of any other lease may run outside this cluster.
  if (now - acquired.sinceMs <= HOLDER_GRACE_MS || !isDeclaredLock(lease)) return "alive";
  const { Who } = lockInfo(lease);
  const holder = oneLine(`${lease.spec.holderIdentity}${Who === undefined ? "" : ` (${Who})`}`);
  return { ...acquired, reason: "HolderNotFound", message: `The lock holder, ${holder}, is neither a Job nor a pod` };
}

/** Returns the state of the pod that acquired a lock. `names` are the names that it may have. */
export function holderPodState(
  names: readonly string[],
  namespace: string,
  acquired: Since,
  cluster: ClusterView,
): HolderState {
  const found = names.map((name) => cluster.find(resources.pods, { namespace, name }));
  const pods = found.filter((pod) => pod !== undefined && pod !== null);
  const alive = pods.find((pod) => !isFinishedPod(pod));
  if (alive) return detectRestart(alive, acquired) ?? "alive";
  // A pod that is not known may be the holder.
  if (pods.length < found.filter((pod) => pod !== null).length) return undefined;
  const [finished] = pods;
  if (!finished) return "none";
  const since = latestOf(endOf(finished), acquired);
  const message = `The lock holder, ${nameOf("Pod", finished)}, has finished`;
  return since && { ...since, reason: "HolderFinished", message };
}

/** A pod that started after the lock was acquired is not its holder, but a successor with the same name. */
function detectRestart(pod: DeepReadonly<Pod>, acquired: Since): MissingHolder | undefined {
  const started = sinceOf(pod.status.startTime, "pod status.startTime");
  if (!started || started.sinceMs <= acquired.sinceMs) return undefined;
  const message = `The lock holder, ${nameOf("Pod", pod)}, has restarted since it acquired the lock`;
  return { ...started, reason: "HolderRestarted", message };
}

/** Returns names that the holder's pod may have, the most likely first. */
export function holderPodNames(lease: DeepReadonly<Lease>): readonly string[] {
  const holder = lease.spec.holderIdentity ?? "";
  const owners = lease.metadata.ownerReferences?.filter(({ kind }) => kind === "Pod").map(({ name }) => name) ?? [];
  const [, suffix] = STATE_LOCK_NAME.exec(lease.metadata.name) ?? [];
  const names = [
    ...owners,
    // "root@pod-name"
    (lockInfo(lease).Who ?? "").split("@").at(-1) ?? "",
    // client-go's leader election writes "pod-name_uuid".
    holder.split("_")[0] ?? "",
    // The tofu-controller names its runner after the object.
    ...(suffix === undefined ? [] : [`${suffix}-tf-runner`]),
  ];
  return [...new Set(names)].filter((name) => /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name));
}

function lockInfo({ metadata }: DeepReadonly<Lease>): { readonly Who?: string; readonly Created?: string } {
  const text = metadata.annotations?.[annotationNames.lockInfo];
  if (text === undefined) return {};
  const { Who, Created } = Object(parseJson(text)) as Record<string, unknown>;
  return { ...(typeof Who === "string" ? { Who } : {}), ...(typeof Created === "string" ? { Created } : {}) };
}

/** Wall time in milliseconds, or 0 if the Lease has never been renewed. */
export function renewedAt({ spec }: DeepReadonly<Lease>): number {
  return Date.parse(spec.renewTime ?? "") || 0;
}

export function leaseExpiresAt(lease: DeepReadonly<Lease>): number {
  return renewedAt(lease) + (lease.spec.leaseDurationSeconds ?? 0) * 1_000;
}
