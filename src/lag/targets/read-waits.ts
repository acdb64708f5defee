import type { Sample } from "../../library/base/index.ts";

const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const BUCKET = `${WAITS}_bucket`;
const SUM = `${WAITS}_sum`;

export const READ_WAIT_NAMES: readonly string[] = [BUCKET, SUM];

/** controller-runtime's histogram of the time that successful reads have waited for the program's own writes. It names no cache. */
export interface ReadWaits {
  readonly seconds: number;
  /** Cumulative counts by upper limit in seconds. */
  readonly buckets: ReadonlyMap<number, number>;
}

export function readWaitsOf(samples: readonly Sample[]): ReadWaits {
  let seconds = 0;
  const buckets = new Map<number, number>();
  for (const { name, labels, value } of samples) {
    if (labels.get("result") !== "success" || !Number.isFinite(value)) continue;
    if (name === SUM) seconds += value;
    if (name !== BUCKET) continue;
    const limit = labels.get("le") === "+Inf" ? Infinity : Number(labels.get("le"));
    if (limit >= 0) buckets.set(limit, (buckets.get(limit) ?? 0) + value);
  }
  return { seconds, buckets };
}

/**
 * Returns a lower bound for the longest wait that ended between two scrapes, or 0 if none exceeded the last bucket (10
 * s). The mean would hide such a wait, because most reads don't wait at all.
 *
 * We charge each shorter wait its bucket's full limit, and divide the remaining time among the long ones. With a total
 * of 60 s, ten waits of up to 1 s and one long wait, the long one took at least 50 s.
 */
export function longestReadWaitMs(before: ReadWaits, after: ReadWaits): number {
  let restSeconds = after.seconds - before.seconds;
  let shorter = 0;
  for (const [limit, total] of [...after.buckets].toSorted(([a], [b]) => a - b)) {
    const waits = total - (before.buckets.get(limit) ?? 0) - shorter;
    if (waits < 0) return 0;
    if (limit === Infinity) return waits > 0 ? Math.max(0, (restSeconds / waits) * 1_000) : 0;
    restSeconds -= waits * limit;
    shorter += waits;
  }
  return 0;
}
