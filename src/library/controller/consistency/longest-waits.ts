import type { Meter } from "../../base/index.ts";
import { staleSyncLongestWait } from "../metrics.ts";
import type { ConsistencyGate } from "./gate.ts";

/**
 * Sets the longest wait for each resource type at each scrape. A wait for a dead watch never ends, so the histogram of waits cannot show
 * it. Returns a function that removes the series.
 */
export function publishLongestWaits(meter: Meter, controller: string, gates: readonly ConsistencyGate[]): () => void {
  const family = meter.gauge(staleSyncLongestWait);
  const read = (): { labels: Record<"controller" | "group" | "resource", string>; ms: number }[] =>
    gates
      .flatMap((gate) => gate.skips())
      .map(({ resource: { group, resource }, longestWaitMs: ms }) => ({ labels: { controller, group, resource }, ms }));
  const stop = meter.onCollect(() => {
    // The gates of several namespaces share a series, so the longest wait comes last.
    for (const { labels, ms } of read().sort((a, b) => a.ms - b.ms)) family.labels(labels).set(ms / 1_000);
  }, "stale_waits");
  return () => {
    stop();
    for (const { labels } of read()) family.remove(labels);
  };
}
