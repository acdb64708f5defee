import type { KubeObject } from "../kube/index.ts";
import type { CompleteList } from "./list.ts";
import type { RelistReason } from "./metrics.ts";

/** What the reflector is doing. In each state, `version` is the last resourceVersion received. */
export type State<T extends KubeObject> = Listing | Watching<T> | Checking | BackingOff;

/** Replaces the contents of the cache. Leads to `Watching`. */
export interface Listing {
  readonly name: "listing";
  readonly version: string;
  readonly reason: RelistReason | "first";
}

/** Follows the changes until the watch ends. Leads to any state: see `Reflector.#restart`. */
export interface Watching<T extends KubeObject> {
  readonly name: "watching";
  readonly version: string;
  /** The rest of a WatchList. Without it, a new watch starts. */
  readonly stream?: CompleteList<T>["watch"];
  /** An earlier watch has skipped a damaged event, so a list must follow this one. */
  readonly hasSkipped?: boolean;
}

/**
 * Reads the version of the API server. Leads to `Listing` if it is older, otherwise to `Watching`. A watch does not show such a
 * regression, because the API server silently accepts a version from the future.
 */
export interface Checking {
  readonly name: "checking";
  readonly version: string;
  /** The status still shows this state. */
  readonly after: "watching" | "backing-off";
}

/** Never leads directly to `Watching`: meanwhile, the API server may be restored, or a replica with an older state may take over. */
export interface BackingOff {
  readonly name: "backing-off";
  readonly delayMs: number;
  readonly next: Listing | Checking;
}

/** How far a running watch has come. */
export interface Progress {
  version: string;
  hasSkipped: boolean;
}

/** What is known about a watch when it ends. */
export interface Outcome {
  isEmpty: boolean;
  /** A reflector without renewals has ended it, because its bookmarks had stopped. */
  isIdle?: boolean;
  failure?: unknown;
}

export function delayed(next: Listing | Checking, delayMs: number): Listing | Checking | BackingOff {
  return delayMs > 0 ? { name: "backing-off", delayMs, next } : next;
}
