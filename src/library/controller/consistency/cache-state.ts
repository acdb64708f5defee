// Decides whether one of the program's own caches is stale, and why.
//
// Suppose that we write a Job, and its event doesn't arrive. Once the write has been missing for `LAG_BUDGET_MS`, the
// cache is `lagging`. If the cache also hasn't moved for `STALLED_AFTER_MS`, it's `stalled`. A failing request takes
// precedence as the reason, because it tells the user what to fix.
import { DEAD_WATCHES, type StaleReason, type WatchEvidence } from "../../cache/index.ts";
import { LAG_BUDGET_MS, STALLED_AFTER_MS, type WriteEvidence } from "./stale-state.ts";

export interface CacheEvidence
  extends Partial<WriteEvidence>, Pick<WatchEvidence, "failure" | "failingMs" | "deadWatches" | "isRewound"> {
  /** For how long the cache has waited for its first list. Absent after that. */
  readonly unsyncedMs?: number;
  /**
   * The cache stalled, and no watch has delivered anything since. We remember this because a relist brings the cache up
   * to date even if its watches are still dead.
   */
  readonly hasStalled?: boolean;
}

export interface Staleness {
  readonly state: "lagging" | "stalled" | "never_synced";
  readonly reason: StaleReason;
}

/**
 * Returns undefined if the cache is ok. The Go package must agree, so both use
 * go/stalewatch/testdata/cache-states.json.
 */
export function stalenessOf(evidence: CacheEvidence): Staleness | undefined {
  const { unsyncedMs, failure, failingMs = 0, missingMs = 0, lateMs = 0 } = evidence;
  if (unsyncedMs !== undefined)
    return unsyncedMs > STALLED_AFTER_MS ? { state: "never_synced", reason: failure ?? "listing" } : undefined;
  if (failure && failingMs >= STALLED_AFTER_MS) return { state: "stalled", reason: failure };
  if (evidence.isRewound) return { state: "stalled", reason: "rewound" };
  if (staysMissing(evidence) || hasSilentWatches(evidence)) return { state: "stalled", reason: failure ?? "silent" };
  return Math.max(missingMs, lateMs) > LAG_BUDGET_MS ? { state: "lagging", reason: failure ?? "late" } : undefined;
}

function hasSilentWatches({ hasStalled = false, deadWatches = 0 }: CacheEvidence): boolean {
  return hasStalled || deadWatches >= DEAD_WATCHES;
}

/** Whether a cache has been missing a change for `STALLED_AFTER_MS`, and hasn't advanced in that time either. */
export function staysMissing({ missingMs = 0, unchangedMs = 0 }: CacheEvidence): boolean {
  return Math.min(missingMs, unchangedMs) >= STALLED_AFTER_MS;
}
