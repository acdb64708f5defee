import { getOrCreate } from "../../../runtime/base/index.ts";
import {
  type ContainerStatus,
  type DeepReadonly,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
} from "../../../runtime/kube/index.ts";
import { conditionOf, hasWaitedForRoom, isDeleting } from "../../objects/index.ts";

type Transform<T> = (object: DeepReadonly<T>) => DeepReadonly<T>;

type CachedPod = DeepReadonly<Pod>;

/** Returns what the caches of the checks do to an object of this type before they keep it. */
export function cacheTransformOf<T extends KubeObject>(resource: Resource<T>): Transform<T> | undefined {
  // The objects of this type are pods.
  return (resource as Resource) === resources.pods ? (summaryOf as unknown as Transform<T>) : undefined;
}

/** Summaries share their specs by the images, and their statuses by the end. */
const specs: Map<string, CachedPod["spec"]> = new Map();
const statuses: Map<string, CachedPod["status"]> = new Map();
const MAX_SHARED = 4_000;

/**
 * Most cached pods have succeeded and were counted. Checks and answers then read only their metadata, their images, their end, and a long
 * wait for a node. Returns any other pod as it is.
 */
function summaryOf(pod: CachedPod): CachedPod {
  const finishedAt = plainEndOf(pod);
  if (finishedAt === undefined) return pod;
  const { name, namespace, uid, resourceVersion, creationTimestamp, labels, annotations, ownerReferences } =
    pod.metadata;
  // A literal has no spare capacity, unlike a copy without some fields.
  const metadata = { name, namespace, uid, resourceVersion, creationTimestamp, labels, annotations, ownerReferences };
  const images = pod.spec.containers?.map(({ image = "" }) => image) ?? [];
  const spec = shared(specs, images.join(" "), () => ({ containers: images.map((image) => ({ name: "", image })) }));
  const status = shared(statuses, finishedAt, () => ({
    phase: "Succeeded",
    containerStatuses: [{ name: "", state: { terminated: { finishedAt } } }],
  }));
  const conditions = hasWaitedForRoom(pod) && [conditionOf(pod, "PodScheduled")];
  // Readers do not tell a field that is undefined from a missing one.
  return { metadata, spec, status: conditions ? { ...status, conditions } : status } as CachedPod;
}

/** When the last container ended. Undefined unless the pod has succeeded, and nothing else is worth telling about it. */
function plainEndOf(pod: CachedPod): string | undefined {
  const { phase, reason, initContainerStatuses = [], containerStatuses = [] } = pod.status;
  if (phase !== "Succeeded" || reason || pod.metadata.finalizers?.length || isDeleting(pod)) return undefined;
  if (!pod.spec.nodeName || !conditionOf(pod, "PodScheduled") || conditionOf(pod, "DisruptionTarget")) return undefined;
  const ends = [...initContainerStatuses, ...containerStatuses].map(plainEndOfContainer);
  // The API server formats all times alike, so their order is that of their texts.
  return ends.includes("") || containerStatuses.some(({ ready }) => ready) ? undefined : ends.sort().at(-1);
}

/** Empty unless the container has run once, and with success. */
function plainEndOfContainer({ state, lastState, restartCount }: DeepReadonly<ContainerStatus>): string {
  const { exitCode, reason = "Completed", finishedAt = "" } = state?.terminated ?? {};
  const hasOtherRun = restartCount || lastState?.terminated || state?.running || state?.waiting;
  return exitCode || reason !== "Completed" || hasOtherRun ? "" : finishedAt;
}

function shared<T>(known: Map<string, T>, key: string, create: () => T): T {
  if (known.size > MAX_SHARED) known.clear();
  return getOrCreate(known, key, create);
}
