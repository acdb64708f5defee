// The life of one of this process's writes, as one cache sees it.
//
//   sent ──► shown ─────────────────► seen    the response has the result, so reads show it at once
//     ├────► answered ──(► shown) ──► seen    it doesn't, so a read-back or the watch has to bring it
//     └────► unknown ──► answered ──► seen    there was no response, so the cache must reach the API server's version
import type { DeepReadonly, KubeObject, RemovedObject, Resource } from "../kube/index.ts";

export type Metadata = DeepReadonly<KubeObject>["metadata"];

type WriteState = "sent" | "unknown" | "answered" | "shown" | "seen";

/** What a cache must contain to have a write. */
export interface WriteArrival {
  /** The resourceVersion that it must reach, or "". */
  readonly version: string;
  /** For a response without a new version: whether what the cache has under the key reflects the write. */
  readonly isShownBy?: (cached: DeepReadonly<KubeObject> | undefined) => boolean;
  /** Names a deletion in traces. */
  readonly deletedUid?: string;
  /** The cache must get an event. Otherwise its selectors may exclude the object, so a wait says nothing about its lag. */
  readonly isCertain: boolean;
}

/** A row of `PendingWrites`, which is the only class that changes it. */
export interface OwnWrite {
  state: WriteState;
  readonly controller: string;
  /** Undefined until the response names the object. */
  key: string | undefined;
  /** When the response arrived (monotonic time). The write was committed before that, so its age never overstates the lag. */
  at: number;
  arrival: WriteArrival;
  /** The reconciled objects that the gate may hold back for it. */
  holders: readonly Holder[];
  /** The UID that reads showed under the key when it was sent. */
  readonly shownUid: string | undefined;
  /** While it's `sent`, the deletions that the cache applies, by key. An event can overtake the response, and a deletion leaves no trace. */
  deleted?: Map<string, Metadata> | undefined;
}

export interface Holder {
  /** Identifies the controller and the object's key. */
  readonly id: string;
  readonly uid: string;
}

/** What a request has turned out to do. */
export type WriteOutcome =
  /** `resource` is what was written, which may be another version of the cached type. */
  | { readonly type: "stored"; readonly resource: Resource; readonly object: KubeObject }
  /** The response isn't the cached kind, or may come from another cluster, so only its version is of use. */
  | { readonly type: "versioned" | "scaled"; readonly metadata: Metadata }
  /** `absent` means that there was nothing to delete. */
  | { readonly type: "removed"; readonly removed: Partial<RemovedObject> }
  | { readonly type: "absent" | "evicted" | "bound" | "unknown" }
  /** Has each object as it was before, which doesn't say whether it's gone or only terminating. */
  | { readonly type: "collection"; readonly deleted: readonly Metadata[] };

/** How far a deletion has come. `terminating`: the object has a deletionTimestamp. `finalized`: it also has no finalizers. */
type DeletionStage = "terminating" | "finalized" | "gone";

/** A cache has a deletion once it lacks that UID, or shows it at that stage. */
export function deletionOf(uid: string, stage: DeletionStage, version: string = ""): WriteArrival {
  const isShownBy = (cached: DeepReadonly<KubeObject> | undefined): boolean => {
    if (cached?.metadata.uid !== uid) return true;
    const { deletionTimestamp, finalizers } = cached.metadata;
    return deletionTimestamp !== undefined && stage !== "gone" && (stage === "terminating" || !finalizers?.length);
  };
  return { version, isShownBy, deletedUid: uid, isCertain: true };
}
