import { getOrCreate } from "../../../library/base/index.ts";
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
const MAX_SHARED = 4_000;

/**
 * Most cached pods have succeeded, and their Job has counted them. Checks and reports then read only their metadata, the names and images of their containers, their
 * finish time, and a long wait for a node. Returns any other pod as it is.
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
  // The API server formats all times alike, so their order is that of their texts.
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
  return getOrCreate(known, key, create);
}
