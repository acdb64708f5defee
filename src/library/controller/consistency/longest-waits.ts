import type { Meter } from "../../base/index.ts";
import { staleSyncLongestWait } from "../metrics.ts";
import type { ConsistencyGate } from "./gate.ts";

/**
 * Exports the longest current wait for each resource type on every scrape. If a watch is dead, the wait never ends, so
 * it would never show up in the histogram. Returns a function that removes the series.
 */
export function publishLongestWaits(meter: Meter, controller: string, gates: readonly ConsistencyGate[]): () => void {
  const family = meter.gauge(staleSyncLongestWait);
  const read = (): { labels: Record<"controller" | "group" | "resource", string>; ms: number }[] =>
    gates
      .flatMap((gate) => gate.skips())
      .map(({ resource: { group, resource }, longestWaitMs: ms }) => ({ labels: { controller, group, resource }, ms }));
  const stop = meter.onCollect(() => {
    // The gates of several namespaces share one series, so set the longest wait last.
    for (const { labels, ms } of read().sort((a, b) => a.ms - b.ms)) family.labels(labels).set(ms / 1_000);
  }, "stale_waits");
  return () => {
    stop();
    for (const { labels } of read()) family.remove(labels);
  };
}
