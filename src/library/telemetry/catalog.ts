import type { MetricDefinition } from "../base/index.ts";
import { cacheMetrics } from "../cache/index.ts";
import { controllerMetrics, workqueueMetrics } from "../controller/index.ts";
import { kubeMetrics } from "../kube/index.ts";
import { patternsMetrics } from "../patterns/index.ts";
import { tuningMetrics } from "../tuning/index.ts";

export const buildInfo: MetricDefinition<"version" | "node_version"> = {
  name: "stalewatch_build_info",
  type: "gauge",
  help: "Always 1. The labels contain the versions of Stalewatch and Node.js.",
  labels: { version: "open", node_version: "open" },
  stability: "ALPHA",
};

export const programInfo: MetricDefinition<"program"> = {
  name: "stalewatch_program_info",
  type: "gauge",
  help: "Always 1. Carries the program's name for alerts and dashboards. The sidecar doesn't export this metric.",
  labels: { program: "open" },
  stability: "ALPHA",
};

export const seriesDropped: MetricDefinition<"family"> = {
  name: "stalewatch_series_dropped_total",
  type: "counter",
  help: "Total series that were not exported because of --max-series. The metric is incomplete while this increases.",
  labels: { family: "open" },
  stability: "ALPHA",
};

export const collectorSuccess: MetricDefinition<"collector"> = {
  name: "stalewatch_scrape_collector_success",
  type: "gauge",
  help: "1 if the collector updated its gauges for this scrape. If 0, they are stale or missing.",
  labels: { collector: "open" },
  stability: "ALPHA",
};

export const collectorDuration: MetricDefinition<"collector"> = {
  name: "stalewatch_scrape_collector_duration_seconds",
  type: "gauge",
  help: "Time that the collector took for this scrape.",
  labels: { collector: "open" },
  stability: "ALPHA",
};

/** The metric families of the library. Each folder declares those that it records. */
export const libraryMetrics: readonly MetricDefinition[] = [
  buildInfo,
  programInfo,
  seriesDropped,
  collectorSuccess,
  collectorDuration,
  ...kubeMetrics,
  ...cacheMetrics,
  ...workqueueMetrics,
  ...patternsMetrics,
  ...controllerMetrics,
  ...tuningMetrics,
];
