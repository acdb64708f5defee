import type { MetricDefinition } from "../base/index.ts";
import { cacheMetrics } from "../cache/index.ts";
import {
  cacheObjects,
  cacheUnverified,
  cacheVerifiedTimestamp,
  controllerMetrics,
  electionMetrics,
  ownCacheStaleInfo,
  ownCacheState,
  workqueueMetrics,
} from "../controller/index.ts";
import { kubeMetrics } from "../kube/index.ts";
import { collectorDuration, collectorSuccess } from "../telemetry/index.ts";
import { tuningMetrics } from "../tuning/index.ts";

/** What an informer can record. */
export const INFORMER_METRICS: readonly MetricDefinition[] = [
  ...kubeMetrics,
  collectorSuccess,
  collectorDuration,
  ...cacheMetrics,
  ownCacheState,
  ownCacheStaleInfo,
  cacheObjects,
  cacheUnverified,
  cacheVerifiedTimestamp,
];

/** What an `InformerController` can record. It leaves the names of other metrics, such as those of an election, to the application. */
export const CONTROLLER_METRICS: readonly MetricDefinition[] = [
  ...INFORMER_METRICS,
  ...workqueueMetrics,
  ...controllerMetrics.filter((metric) => !electionMetrics.includes(metric)),
  ...tuningMetrics,
];
