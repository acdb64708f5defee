// Keeps an application's changes to its objects from confusing the cache.
//
// client-node lets handlers change the objects that they get, and many do. One that copies a Secret sets another
// namespace and deletes the resourceVersion, after which a relist would report the original as deleted. So the cache
// holds a shallow copy with its own metadata, and the application gets the original.
import type { DeepReadonly, KubeObject } from "../kube/index.ts";

const ORIGINAL: unique symbol = Symbol("original");

/**
 * The copy is frozen, so that the cache leaves it as it is. Pending writes would otherwise freeze the parts that it shares with the
 * original, and the store would make it keep the labels of an older version alive.
 */
export function cachedForm(original: { readonly metadata?: unknown }): KubeObject {
  const metadata = Object.freeze({ ...(original.metadata as KubeObject["metadata"]) });
  return Object.freeze({ ...original, metadata, [ORIGINAL]: original });
}

/** An object that couldn't be decoded has no original, and only its metadata. */
export function originalOf(cached: DeepReadonly<KubeObject>): unknown {
  return (cached as { [ORIGINAL]?: unknown })[ORIGINAL] ?? cached;
}
