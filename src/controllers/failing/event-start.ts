// Dates a failure by its Events. Flux renews a condition's time at each retry, so an object that we've only just met
// seems to have been failing for minutes. Its Event has counted every retry since the first.
import type { DeepReadonly, Event } from "../../library/kube/index.ts";
import { firstSeen, lastSeen } from "../../cluster/findings/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";

/**
 * An Event also counts failures that had successes in between, so it must have repeated like a retry. controller-runtime's
 * longest backoff is 17 minutes.
 */
const MAX_GAP_MS = 20 * 60_000;
const MIN_COUNT = 3;

/** Returns since when Events show the object failing as it does now, wall time in milliseconds. `events` are its own. */
export function startInEvents({ fault }: Digest, events: readonly DeepReadonly<Event>[]): number | undefined {
  if (fault?.at === undefined) return undefined;
  const { at, reason } = fault;
  const starts = events.flatMap((event) => {
    const [firstMs = NaN, lastMs = NaN] = [firstSeen(event)?.sinceMs, lastSeen(event)?.sinceMs];
    const count = event.series?.count ?? event.count ?? 1;
    const isSameFailure = event.type === "Warning" && event.reason === reason && at - lastMs <= MAX_GAP_MS;
    return isSameFailure && count >= MIN_COUNT && (lastMs - firstMs) / (count - 1) <= MAX_GAP_MS ? firstMs : [];
  });
  // A normal Event may report a success.
  const normal = events.flatMap((event) => (event.type === "Warning" ? [] : (lastSeen(event)?.sinceMs ?? [])));
  return starts.length > 0 ? Math.max(Math.min(...starts), ...normal) : undefined;
}
