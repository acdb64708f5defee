import type { Family, Gauge, LabelValues, Meter, MetricDefinition } from "../../runtime/base/index.ts";
import { LAG_STATES, type LagStatus } from "./cache-lag.ts";

export const headResourceVersion: MetricDefinition<"group" | "version" | "resource"> = {
  name: "stalewatch_head_resource_version",
  type: "gauge",
  help: "Last 15 digits of the latest resourceVersion of this resource type on the API server.",
  labels: { group: "open", version: "open", resource: "open" },
  stability: "BETA",
};

export const headMetrics: readonly MetricDefinition[] = [headResourceVersion];

export type LagLabels = LabelValues<CacheLabel>;
type CacheLabel = "target" | "name" | "group" | "version" | "resource";
const cache: Readonly<Record<CacheLabel, "open">> = {
  target: "open",
  name: "open",
  group: "open",
  version: "open",
  resource: "open",
};

const cacheLagLowerBoundSeconds: MetricDefinition<CacheLabel> = {
  name: "stalewatch_cache_lag_lower_bound_seconds",
  type: "gauge",
  help: "Lower bound of the cache's lag. Absent if unknown.",
  labels: cache,
  stability: "BETA",
};

const cacheLagUpperBoundSeconds: MetricDefinition<CacheLabel> = {
  name: "stalewatch_cache_lag_upper_bound_seconds",
  type: "gauge",
  help: "Upper bound of the cache's lag. Absent if unknown.",
  labels: cache,
  stability: "BETA",
};

const cacheState: MetricDefinition<CacheLabel | "state"> = {
  name: "stalewatch_cache_state",
  type: "gauge",
  help: "1 for the cache's current state, 0 for all other states.",
  labels: { ...cache, state: LAG_STATES },
  stability: "BETA",
};

const cacheUnsyncedSeconds: MetricDefinition<CacheLabel> = {
  name: "stalewatch_cache_unsynced_seconds",
  type: "gauge",
  help: "Time since the cache was first observed without its first list. Absent once it has synced.",
  labels: cache,
  stability: "BETA",
};

export const lagMetrics: readonly MetricDefinition[] = [
  cacheLagLowerBoundSeconds,
  cacheLagUpperBoundSeconds,
  cacheState,
  cacheUnsyncedSeconds,
];

/** Sets the gauges of one cache. Unknown values have no series. */
export function publishLag(meter: Meter, labels: LagLabels, status: LagStatus): void {
  set(meter.gauge(cacheLagLowerBoundSeconds), labels, seconds(status.lowerBoundMs));
  set(meter.gauge(cacheLagUpperBoundSeconds), labels, seconds(status.upperBoundMs));
  set(meter.gauge(cacheUnsyncedSeconds), labels, seconds(status.unsyncedMs));
  const states = meter.gauge(cacheState);
  for (const state of LAG_STATES) states.labels({ ...labels, state }).set(state === status.state ? 1 : 0);
}

/** Removes all series of one cache. */
export function retractLag(meter: Meter, labels: LagLabels): void {
  for (const definition of [cacheLagLowerBoundSeconds, cacheLagUpperBoundSeconds, cacheUnsyncedSeconds]) {
    meter.gauge(definition).remove(labels);
  }
  for (const state of LAG_STATES) meter.gauge(cacheState).remove({ ...labels, state });
}

function set(family: Family<CacheLabel, Gauge>, labels: LagLabels, value: number | undefined): void {
  if (value === undefined) family.remove(labels);
  else family.labels(labels).set(value);
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1_000;
}
