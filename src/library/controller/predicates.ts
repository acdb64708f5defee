import type { DeepReadonly, KubeObject } from "../kube/index.ts";

/** Predicate that ignores updates of the status and the metadata. Accepts all updates of types without a generation, such as ConfigMaps. */
export function generationChanged({ metadata }: DeepReadonly<KubeObject>, old: DeepReadonly<KubeObject>): boolean {
  return !metadata.generation || metadata.generation !== old.metadata.generation;
}

/** Predicate that accepts an update if a label was added, changed or removed. */
export function labelsChanged({ metadata }: DeepReadonly<KubeObject>, old: DeepReadonly<KubeObject>): boolean {
  return differ(metadata.labels, old.metadata.labels);
}

/** Predicate that accepts an update if an annotation was added, changed or removed. */
export function annotationsChanged({ metadata }: DeepReadonly<KubeObject>, old: DeepReadonly<KubeObject>): boolean {
  return differ(metadata.annotations, old.metadata.annotations);
}

function differ(a: Readonly<Record<string, string>> = {}, b: Readonly<Record<string, string>> = {}): boolean {
  return a !== b && Object.keys({ ...a, ...b }).some((key) => a[key] !== b[key]);
}
