// The deprecated `Informer.onProgress`, and the deprecated type of watch events.
import { callHandler } from "../base/index.ts";
import type { WatchEvent } from "../kube/index.ts";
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

/** A client that a user wrote may yield `OPAQUE` for `UNDECODABLE`. */
export function withCurrentType<T>(event: WatchEvent<T>): WatchEvent<T> {
  return (event.type as string) === "OPAQUE" ? ({ ...event, type: "UNDECODABLE" } as WatchEvent<T>) : event;
}
