import { catalog } from "../../src/sidecar/index.ts";
import type { MetricDefinition } from "../../src/library/base/index.ts";
import { writeMetrics } from "../../src/library/controller/metrics.ts";

/** The families of the library that go/stalewatch exports too. */
const SHARED: readonly string[] = [
  "requeue_delay_seconds",
  "requeue_interval_seconds",
  "requeue_lateness_seconds",
  "requeues_total",
  "stale_sync_skips_total",
  "stale_sync_wait_seconds",
  "stalewatch_cache_late_write_seconds",
  "stalewatch_cache_objects",
  "stalewatch_cache_unverified",
  "stalewatch_read_waits_total",
  "stalewatch_corrected_reads_total",
  "stalewatch_cache_missing_write_seconds",
  "stalewatch_cache_scope_info",
  "stalewatch_cache_verified_timestamp_seconds",
  "stalewatch_list_failures_total",
  "stalewatch_longest_stale_sync_wait_seconds",
  "stalewatch_missed_watch_events_total",
  "stalewatch_own_cache_stale_info",
  "stalewatch_own_cache_state",
  "stalewatch_program_info",
  "stalewatch_reconcile_conflicts_total",
  "stalewatch_reconciles_total",
  "stalewatch_relists_total",
  "stalewatch_sync_period_recommended_seconds",
  "stalewatch_sync_period_seconds",
  "stalewatch_unattributed_writes_total",
  "stalewatch_watch_renewals_total",
  "stalewatch_watch_restarts_total",
  "stalewatch_work_reconciles_total",
  "stalewatch_work_seconds_total",
  "stalewatch_work_wait_seconds_total",
  "stalewatch_change_reconciles_total",
  "stalewatch_change_seconds_total",
  "stalewatch_write_loop_objects",
  "store_resource_version",
];

/** The families that only go/stalewatch exports, for the reference. */
export const GO_ONLY: readonly MetricDefinition[] = [
  {
    name: "stalewatch_go_package_info",
    type: "gauge",
    help: "Always 1. Carries the version of the go/stalewatch package.",
    labels: { version: "open" },
    stability: "ALPHA",
  },
  {
    name: "stalewatch_informers",
    type: "gauge",
    help: "Number of running informers, by whether their watches heal.",
    labels: { name: "open", covered: ["true", "false"] },
    stability: "ALPHA",
  },
  {
    name: "stalewatch_stale_sync_timeouts_total",
    type: "counter",
    help: "Total writes whose wait has reached its limit, by whether the cache must receive them.",
    labels: { controller: "open", group: "open", resource: "open", write: ["missing", "in_doubt"] },
    stability: "ALPHA",
  },
  {
    name: "stalewatch_sync_period_estimated_objects",
    type: "gauge",
    help: "Number of cached objects that the controller has reconciled, and so expects from a resync.",
    labels: { controller: "open" },
    stability: "ALPHA",
  },
  {
    name: "stalewatch_sync_period_estimated_reconciles",
    type: "gauge",
    help: "Expected reconciles per sync period: one per object for each type that has enqueued it.",
    labels: { controller: "open" },
    stability: "ALPHA",
  },
  {
    name: "stalewatch_sync_period_estimated_reconcile_seconds",
    type: "gauge",
    help: "Mean duration of the last reconcile of each object that the controller expects from a resync.",
    labels: { controller: "open" },
    stability: "ALPHA",
  },
];

/** Returns the types, labels and buckets of `SHARED`, with which a test of the Go package compares its own. */
export function libraryMetricsForGo(): string {
  const lines = SHARED.map((name) => {
    const found = [...catalog, ...writeMetrics].find((definition) => definition.name === name);
    if (!found) throw new Error(`the library has no metric ${name}: remove it from the Go package too`);
    const family = { type: found.type, labels: Object.keys(found.labels).toSorted(), buckets: found.buckets };
    return `  "${name}": ${JSON.stringify(family)}`;
  });
  return `{\n${lines.join(",\n")}\n}\n`;
}
