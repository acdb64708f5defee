// The deprecated `Informer.onProgress`, built on `Informer.when`.
import { callHandler } from "../base/index.ts";
import type { VersionedStore } from "./api.ts";

export type VersionListener = (storeVersion: string) => void;

interface Cache extends VersionedStore {
  when(condition: () => boolean, signal: AbortSignal): Promise<void>;
}

/** Calls `listener` after each batch that changed the version of the cache. Returns a function that removes it. */
export function followVersion(cache: Cache, listener: VersionListener, onError: (thrown: unknown) => void): () => void {
  const removed = new AbortController();
  let reported = cache.lastStoreSyncResourceVersion();
  const report = (): false => {
    const version = cache.lastStoreSyncResourceVersion();
    if (version === reported || removed.signal.aborted) return false;
    reported = version;
    callHandler(() => listener(version), onError);
    return false;
  };
  // `when` resolves after a resourceVersion regression, and rejects once the listener is removed or the cache stops.
  const follow = (): void => void cache.when(report, removed.signal).then(follow, () => {});
  follow();
  return () => removed.abort();
}
