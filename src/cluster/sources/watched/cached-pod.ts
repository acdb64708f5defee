// Shrinks succeeded pods before they enter the cache, to save memory.
//
// A cluster that keeps its finished Jobs may have thousands of such pods, and the checks read almost nothing from them.
// If you make a check read another field of a succeeded pod, add it to `summarizePod`, or it will be missing whenever
// the pod comes from a watch.
import {
  type ContainerStatus,
  type DeepReadonly,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import { conditionOf, hasWaitedForRoom, isDeleting } from "../../objects/index.ts";

type CacheTransform<T> = (object: DeepReadonly<T>) => DeepReadonly<T>;

export type CachedPod = DeepReadonly<Pod>;

/** Returns the informer transform of a type. Only pods have one: to save memory, it shrinks those that have simply succeeded. */
export function cacheTransformOf<T extends KubeObject>(resource: Resource<T>): CacheTransform<T> | undefined {
  // The objects of this type are pods.
  return (resource as Resource) === resources.pods ? (summarizePod as unknown as CacheTransform<T>) : undefined;
}

/** Summaries with the same containers share one spec, and those with the same finish time share one status. */
const specs: Map<string, CachedPod["spec"]> = new Map();
const statuses: Map<string, CachedPod["status"]> = new Map();
/**
 * Each of the two maps is cleared when it grows past this size. That's harmless: it only means less sharing for a
 * while.
 */
const MAX_SHARED = 4_000;

/**
 * Summarizes a pod that succeeded and that its Job has counted. The summary keeps the metadata, the container names and
 * images, the finish time, and any long wait for a node. Other pods are returned unchanged.
 */
function summarizePod(pod: CachedPod): CachedPod {
  const finishedAt = successTime(pod);
  if (finishedAt === undefined) return pod;
  const { name, namespace, uid, resourceVersion, creationTimestamp, labels, annotations, ownerReferences } =
    pod.metadata;
  // An object literal needs less memory than a copy without some fields.
  const metadata = { name, namespace, uid, resourceVersion, creationTimestamp, labels, annotations, ownerReferences };
  const containers = pod.spec.containers?.map((one) => ({ name: one.name, image: one.image ?? "" })) ?? [];
  const spec = shared(specs, containers.map((one) => `${one.name} ${one.image}`).join(" "), () => ({ containers }));
  const status = shared(statuses, finishedAt, () => ({
    phase: "Succeeded",
    containerStatuses: [{ name: "", state: { terminated: { finishedAt } } }],
  }));
  const conditions = hasWaitedForRoom(pod) && [conditionOf(pod, "PodScheduled")];
  // Readers treat a field that is undefined like a missing one.
  return { metadata, spec, status: conditions ? { ...status, conditions } : status } as CachedPod;
}

/** Returns when the last container finished. Undefined unless the pod has succeeded, and has nothing else to report. */
function successTime(pod: CachedPod): string | undefined {
  const { phase, reason, initContainerStatuses = [], containerStatuses = [] } = pod.status;
  if (phase !== "Succeeded" || reason || pod.metadata.finalizers?.length || isDeleting(pod)) return undefined;
  if (!pod.spec.nodeName || !conditionOf(pod, "PodScheduled") || conditionOf(pod, "DisruptionTarget")) return undefined;
  const ends = [...initContainerStatuses, ...containerStatuses].map(containerSuccessTime);
  // The API server formats all timestamps the same way, so they can be sorted as strings.
  return ends.includes("") || containerStatuses.some(({ ready }) => ready) ? undefined : ends.sort().at(-1);
}

/** Returns when the container finished. Empty unless it has run exactly once, and with success. */
function containerSuccessTime({ state, lastState, restartCount }: DeepReadonly<ContainerStatus>): string {
  const { exitCode, reason = "Completed", finishedAt = "" } = state?.terminated ?? {};
  const hasOtherRun = restartCount || lastState?.terminated || state?.running || state?.waiting;
  return exitCode || reason !== "Completed" || hasOtherRun ? "" : finishedAt;
}

function shared<T>(known: Map<string, T>, key: string, create: () => T): T {
  if (known.size > MAX_SHARED) known.clear();
  return known.getOrInsertComputed(key, create);
}
