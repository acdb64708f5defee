import type { MetricDefinition } from "../base/index.ts";
import { cacheMetrics } from "../cache/index.ts";
import { controllerMetrics, electionMetrics, workqueueMetrics } from "../controller/index.ts";
import { invalidObjectsTotal, requestDurationSeconds, requestsTotal } from "../kube/index.ts";
import { type ApplicationMeter, collectorDuration, collectorSuccess } from "../telemetry/index.ts";
import { tuningMetrics } from "../tuning/index.ts";

/** What an `InformerController` can record. It leaves the names of other metrics, such as those of an election, to the application. */
const METRICS: readonly MetricDefinition[] = [
  requestsTotal,
  requestDurationSeconds,
  invalidObjectsTotal,
  collectorSuccess,
  collectorDuration,
  ...cacheMetrics,
  ...workqueueMetrics,
  ...controllerMetrics.filter((metric) => !electionMetrics.includes(metric)),
  ...tuningMetrics,
];

export function reserveMetrics(meter: ApplicationMeter): void {
  for (const metric of METRICS) meter.reserve(metric);
}
