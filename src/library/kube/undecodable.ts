import type { DeepReadonly, KubeObject } from "./objects.ts";

/** Outside of the objects, so that no JSON, comparison or copy shows the mark, and other objects pay nothing for it. */
const marked: WeakSet<object> = new WeakSet();

/** Returns what represents an object of which only the metadata could be decoded. Does not change `object`. */
export function asUndecodable(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> {
  if (marked.has(object)) return object;
  const copy = { ...object };
  marked.add(copy);
  return copy;
}

/** Whether only the metadata of the object is known, whatever its type says. False for a copy of such an object. */
export function isUndecodable(object: DeepReadonly<KubeObject>): boolean {
  return marked.has(object);
}
