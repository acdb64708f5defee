import { DEAD_WATCHES, type StaleReason, type WatchEvidence } from "../../cache/index.ts";
import { LAG_BUDGET_MS, STALLED_AFTER_MS, type WriteEvidence } from "./stale-state.ts";

export interface CacheEvidence
  extends Partial<WriteEvidence>, Pick<WatchEvidence, "failure" | "failingMs" | "deadWatches" | "isRewound"> {
  /** For how long the cache has waited for its first list. Absent after that. */
  readonly unsyncedMs?: number;
  /** It has stalled, and no watch has delivered anything since. A list brings it up to date even if its watches are dead. */
  readonly hasStalled?: boolean;
}

export interface Staleness {
  readonly state: "lagging" | "stalled" | "never_synced";
  readonly reason: StaleReason;
}

/** Returns undefined for a cache that is ok. go/stalewatch/testdata/cache-states.json tests this and the package for Go. */
export function stalenessOf(evidence: CacheEvidence): Staleness | undefined {
  const { unsyncedMs, failure, failingMs = 0, missingMs = 0, lateMs = 0 } = evidence;
  if (unsyncedMs !== undefined)
    return unsyncedMs > STALLED_AFTER_MS ? { state: "never_synced", reason: failure ?? "listing" } : undefined;
  if (failure && failingMs >= STALLED_AFTER_MS) return { state: "stalled", reason: failure };
  if (evidence.isRewound) return { state: "stalled", reason: "rewound" };
  if (staysMissing(evidence) || hasSilentWatches(evidence)) return { state: "stalled", reason: failure ?? "silent" };
  return Math.max(missingMs, lateMs) > LAG_BUDGET_MS ? { state: "lagging", reason: "late" } : undefined;
}

function hasSilentWatches({ hasStalled = false, deadWatches = 0 }: CacheEvidence): boolean {
  return hasStalled || deadWatches >= DEAD_WATCHES;
}

/** Whether a cache lacks a change, and has not moved for as long. */
export function staysMissing({ missingMs = 0, unchangedMs = 0 }: CacheEvidence): boolean {
  return Math.min(missingMs, unchangedMs) >= STALLED_AFTER_MS;
}
