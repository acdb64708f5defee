// Connects a reflector to its cache.
//
// A list is collected in a draft, while readers still see the old contents. If its third page fails, the draft is
// simply dropped. Only a complete list replaces the cache.
import { type DeepReadonly, isUndecodable, type KubeObject, type WatchEvent } from "../kube/index.ts";
import type { DeltaQueue } from "./delta-queue.ts";
import { isSameData } from "./same-data.ts";
import type { Store } from "./store.ts";

/** Receives what a reflector reads. The reflector keeps no objects, and reads no more until each promise has resolved (backpressure). */
export interface Sink<T extends KubeObject> {
  /** Starts a draft, right before each list. If the list fails, its draft is never committed. */
  draft(): Draft<T>;
  /** Receives the changes and bookmarks after a list. Each change has an object. */
  push(events: readonly WatchEvent<T>[]): Promise<void> | undefined;
  /** The API server has accepted a watch. Must not throw. */
  opened?(): void;
  /** A watch has ended, or a request has failed with `thrown`. Not called after an abort. Must not throw. */
  interrupted?(thrown?: unknown): void;
}

/** A list in progress. */
export interface Draft<T extends KubeObject> {
  /** A page has only additions, of which undecodable ones may lack their object. A WatchList may also have changes and bookmarks. */
  add(events: readonly WatchEvent<T>[]): void;
  /** Ends a complete list. `rewind` means that its version is older than an earlier one, as after an etcd restore. */
  commit(version: string, rewind: boolean): Promise<void>;
}

export function cacheSink<T extends KubeObject>(store: Store<T>, deltas: DeltaQueue<T>): Sink<T> {
  return {
    draft() {
      const draft = store.draft();
      return {
        add(events) {
          for (const event of events) apply(event, draft, store);
        },
        commit(version, rewind) {
          deltas.push([{ type: "REPLACED", draft, version, rewind }]);
          return deltas.drained();
        },
      };
    },
    push(events) {
      deltas.push(events);
      return deltas.size > 0 ? deltas.drained() : undefined;
    },
  };
}

function apply<T extends KubeObject>(event: WatchEvent<T>, draft: Store<T>, store: Store<T>): void {
  if (event.type === "BOOKMARK" || !event.object) return;
  const { metadata } = event.object;
  const isDeleted = event.type === "DELETED" || (event.type === "UNDECODABLE" && event.change === "DELETED");
  if (isDeleted) draft.remove(metadata, metadata.resourceVersion);
  else if (event.type === "UNDECODABLE") draft.put(event.object as DeepReadonly<T>, event.why);
  else draft.put(cachedIfEqual(event.object, store));
}

/** Reuses the cached object if it hasn't changed. Otherwise a relist would need enough memory for two caches. */
function cachedIfEqual<T extends KubeObject>(listed: DeepReadonly<T>, store: Store<T>): DeepReadonly<T> {
  const cached = store.peek(listed.metadata);
  if (!cached || isUndecodable(cached)) return listed;
  if (cached.metadata.resourceVersion !== listed.metadata.resourceVersion) return listed;
  // After an etcd restore, the same resourceVersion can have different contents.
  return isSameData(cached, listed) ? cached : listed;
}
