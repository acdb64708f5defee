import {
  type Condition,
  type DeepReadonly,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
} from "../../../runtime/kube/index.ts";

type Transform<T> = (object: DeepReadonly<T>) => DeepReadonly<T>;

/** On a pod that has succeeded, these conditions only repeat that its containers have ended. */
const REPEATED: ReadonlySet<string> = new Set(["Initialized", "Ready", "ContainersReady"]);

/** Returns what the caches of the checks do to an object of this type before they keep it. */
export function cacheTransformOf<T extends KubeObject>(resource: Resource<T>): Transform<T> | undefined {
  // The objects of this type are pods.
  return (resource as Resource) === resources.pods ? (withoutRepeatedConditions as unknown as Transform<T>) : undefined;
}

/** Most cached pods have succeeded, and these conditions would be a quarter of their memory. No check reads them then. */
export function withoutRepeatedConditions(pod: DeepReadonly<Pod>): DeepReadonly<Pod> {
  const { phase, conditions, containerStatuses } = pod.status;
  // Without the end of a container, the last change of a condition counts as the end of the pod.
  const hasEnd = containerStatuses?.every(({ state, ready }) => state?.terminated?.finishedAt !== undefined && !ready);
  if (phase !== "Succeeded" || !conditions || !containerStatuses?.length || !hasEnd) return pod;
  // `filter` reserves space for more items, and `slice` releases it.
  return { ...pod, status: { ...pod.status, conditions: conditions.filter(isRead).slice() } };
}

function isRead({ type, status }: DeepReadonly<Condition>): boolean {
  return type === "PodReadyToStartContainers" ? status === "True" : !REPEATED.has(type);
}
