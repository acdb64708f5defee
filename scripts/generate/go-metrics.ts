import { catalog } from "../../src/monitor/sidecar/index.ts";
import { writeMetrics } from "../../src/runtime/controller/metrics.ts";

/** The families of the library that go/stalewatch exports too. */
const SHARED: readonly string[] = [
  "requeue_delay_seconds",
  "requeue_interval_seconds",
  "requeue_lateness_seconds",
  "requeues_total",
  "stale_sync_skips_total",
  "stale_sync_wait_seconds",
  "stalewatch_cache_late_write_seconds",
  "stalewatch_cache_missing_write_seconds",
  "stalewatch_cache_scope_info",
  "stalewatch_longest_stale_sync_wait_seconds",
  "stalewatch_own_cache_state",
  "stalewatch_reconciles_total",
  "stalewatch_sync_period_seconds",
  "stalewatch_unattributed_writes_total",
  "store_resource_version",
];

/** Returns their types, labels and buckets, with which a test of the Go package compares its own. */
export function libraryMetricsForGo(): string {
  const lines = SHARED.map((name) => {
    const found = [...catalog, ...writeMetrics].find((definition) => definition.name === name);
    if (!found) throw new Error(`the library has no metric ${name}: remove it from the Go package too`);
    const family = { type: found.type, labels: Object.keys(found.labels).toSorted(), buckets: found.buckets };
    return `  "${name}": ${JSON.stringify(family)}`;
  });
  return `{\n${lines.join(",\n")}\n}\n`;
}
