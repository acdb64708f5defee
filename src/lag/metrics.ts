import type { LabelValues, Meter, MetricDefinition } from "../library/base/index.ts";
import { LAG_STATES, type LagStatus } from "./lag-status.ts";

export const headResourceVersion: MetricDefinition<"group" | "version" | "resource"> = {
  name: "stalewatch_head_resource_version",
  type: "gauge",
  help: "Last 15 digits of the latest resourceVersion of this resource type on the API server.",
  labels: { group: "open", version: "open", resource: "open" },
  stability: "BETA",
};

export const headMetrics: readonly MetricDefinition[] = [headResourceVersion];

export type LagLabels = LabelValues<LagLabelName>;
type LagLabelName = "target" | "name" | "group" | "version" | "resource";
const cache: Readonly<Record<LagLabelName, "open">> = {
  target: "open",
  name: "open",
  group: "open",
  version: "open",
  resource: "open",
};

function cacheGauge(name: string, help: string): MetricDefinition<LagLabelName> {
  return { name, type: "gauge", help, labels: cache, stability: "BETA" };
}

const lowerBound = cacheGauge(
  "stalewatch_cache_lag_lower_bound_seconds",
  "Lower bound on the cache's lag. Absent if unknown.",
);
const upperBound = cacheGauge(
  "stalewatch_cache_lag_upper_bound_seconds",
  "Upper bound on the cache's lag. Absent if unknown.",
);
const unsynced = cacheGauge(
  "stalewatch_cache_unsynced_seconds",
  "How long Stalewatch has seen the cache waiting for its initial list. Absent once it has synced.",
);

const cacheState: MetricDefinition<LagLabelName | "state"> = {
  name: "stalewatch_cache_state",
  type: "gauge",
  help: "1 for the cache's current state, 0 for all other states.",
  labels: { ...cache, state: LAG_STATES },
  stability: "BETA",
};

export const lagMetrics: readonly MetricDefinition[] = [lowerBound, upperBound, cacheState, unsynced];

/** Exports the lag and the state of one cache as Prometheus gauges. Unknown values have no series. */
export function publishLag(meter: Meter, labels: LagLabels, status: LagStatus): void {
  const setSeconds = (definition: MetricDefinition<LagLabelName>, ms: number | undefined): void => {
    const gauge = meter.gauge(definition);
    if (ms === undefined) gauge.remove(labels);
    else gauge.labels(labels).set(ms / 1_000);
  };
  setSeconds(lowerBound, status.lowerBoundMs);
  setSeconds(upperBound, status.upperBoundMs);
  setSeconds(unsynced, status.unsyncedMs);
  const states = meter.gauge(cacheState);
  for (const state of LAG_STATES) states.labels({ ...labels, state }).set(state === status.state ? 1 : 0);
}

/** Removes all series of one cache. */
export function retractLag(meter: Meter, labels: LagLabels): void {
  for (const definition of [lowerBound, upperBound, unsynced]) meter.gauge(definition).remove(labels);
  for (const state of LAG_STATES) meter.gauge(cacheState).remove({ ...labels, state });
}
