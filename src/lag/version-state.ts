import type { HeadTable } from "./head-table.ts";
import type { HeadWatch } from "./head-watch.ts";

type HeadWatchParts = Pick<HeadWatch, "table" | "unreliableReason" | "probe">;

/**
 * Tracks whether a cache's version belongs to the API server's current history. It may not after an etcd restore, or if
 * the cache is connected to another cluster.
 *
 * Suppose that etcd is restored from version 900 to 500. If our head table notices first, a cache at 900 holds changes
 * that no longer exist, so it's "rewound" until it lists again. If the cache notices first, we see its version
 * decrease. We then suspect a restore, so that the table's later rewind isn't held against a cache that has already
 * recovered.
 *
 * `rewinds` is how many of the head table's rewinds the state has processed.
 */
export type VersionState =
  /** The cache has no version yet. */
  | { readonly name: "unlisted"; readonly rewinds: number }
  /** The cache has a version, but the head table has none. */
  | { readonly name: "waiting"; readonly rewinds: number }
  | FollowedVersion;

interface FollowedVersion {
  readonly name: "followed";
  readonly rewinds: number;
  readonly version: bigint;
  readonly changedAt: number;
  readonly lists?: number | undefined;
  /** Whether the cache may contain changes that a restore has removed. Ends with a list, or when the version decreases. */
  readonly isRewound: boolean;
  readonly restore: RestoreSuspicion;
  /** The first version above everything that the API server is known to have. */
  readonly excess?: ObservedVersion | undefined;
}

/** Whether the cache has noticed a restore before the head table did. The later rewind of the table then does not affect the cache. */
type RestoreSuspicion =
  | { readonly name: "none" }
  /** The head table may still find a restore, because its watch was interrupted. */
  | { readonly name: "possible" }
  /** The version decreased. The first read that is sent after `at` shows whether the API server was restored. */
  | { readonly name: "suspected"; readonly at: number }
  /** An earlier read has shown the suspected restore, so that the next regression is another one. */
  | { readonly name: "found"; readonly at: number };

interface ObservedVersion {
  readonly version: bigint;
  readonly lists?: number;
  readonly receivedAt: number;
}

const NONE: RestoreSuspicion = { name: "none" };
const POSSIBLE: RestoreSuspicion = { name: "possible" };

/** Returns the state after an observation of the cache. It is an equal one if neither the cache nor the head table has changed. */
export function nextVersionState(
  state: VersionState,
  observed: ObservedVersion,
  head: HeadWatchParts,
  isRelistable: boolean,
): VersionState {
  const { version, lists, receivedAt } = observed;
  if (head.table.newest === 0n) return state.name === "unlisted" ? { ...state, name: "waiting" } : state;
  let next: FollowedVersion =
    state.name === "followed"
      ? state
      : { ...state, name: "followed", version, changedAt: receivedAt, isRewound: false, restore: NONE };
  next = afterRead(next, head.table.lastReadAt);
  if (head.table.rewinds !== next.rewinds) next = afterRegression(next, head.table, isRelistable);
  else if (next.restore.name === "possible" && head.unreliableReason === undefined) next = { ...next, restore: NONE };
  if (version < next.version) next = afterDecrease(next, receivedAt, head);
  if (lists !== next.lists) next = afterList(next, lists, head);
  next = afterVersion(next, observed, head.table.newest);
  return isRelistable && isImpossible(next, head.table) ? { ...next, isRewound: true } : next;
}

/** Returns whether the version of the cache can be compared with the head table, or why not. */
export function judgeVersion(
  state: FollowedVersion,
  table: HeadTable,
): "trusted" | "decreased" | "rewound" | "impossible" {
  if ("at" in state.restore) return "decreased";
  if (state.isRewound) return "rewound";
  return isImpossible(state, table) ? "impossible" : "trusted";
}

function afterRead(state: FollowedVersion, sentAt: number): FollowedVersion {
  const { restore } = state;
  if (!("at" in restore) || sentAt < restore.at) return state;
  return { ...state, restore: restore.name === "suspected" ? POSSIBLE : NONE };
}

function afterRegression(state: FollowedVersion, table: HeadTable, isRelistable: boolean): FollowedVersion {
  const { restore, version } = state;
  const next = { ...state, rewinds: table.rewinds };
  if (restore.name === "possible") return { ...next, restore: NONE };
  if (restore.name === "suspected") return { ...next, restore: { ...restore, name: "found" } };
  // A version below the start of the new history does not prove that the cache has none of the removed changes.
  const isAffected = isRelistable || version > (table.view()?.start ?? version);
  return isAffected ? { ...next, isRewound: true } : next;
}

/**
 * Handles a cache whose version went down. That only happens after a restore, or if a target isn't a single process.
 */
function afterDecrease(state: FollowedVersion, at: number, head: HeadWatchParts): FollowedVersion {
  if (state.isRewound) return { ...state, isRewound: false };
  head.probe();
  return { ...state, restore: { name: "suspected", at } };
}

function afterList(state: FollowedVersion, lists: number | undefined, head: HeadWatchParts): FollowedVersion {
  const next = { ...state, lists, isRewound: false, excess: undefined };
  if (head.unreliableReason === undefined) return next;
  return { ...next, restore: "at" in state.restore ? { ...state.restore, name: "suspected" } : POSSIBLE };
}

function afterVersion(state: FollowedVersion, observed: ObservedVersion, newest: bigint): FollowedVersion {
  const { version, receivedAt } = observed;
  const changedAt = version === state.version ? state.changedAt : receivedAt;
  const isStillAbove = state.excess && state.excess.version > newest && version >= state.excess.version;
  const excess = isStillAbove ? state.excess : observed;
  return { ...state, version, changedAt, excess: version > newest ? excess : undefined };
}

/** Returns true if a read that was sent after the observation returned a lower version. */
function isImpossible({ excess }: FollowedVersion, table: HeadTable): boolean {
  return excess !== undefined && table.lastReadAt >= excess.receivedAt;
}
