import type { MetricDefinition } from "../../runtime/base/index.ts";
import { libraryMetrics } from "../../runtime/telemetry/index.ts";
import { delayMetrics } from "../controllers/index.ts";
import { cronJobMetrics } from "../cronjobs/index.ts";
import { jobsMetrics } from "../evaluation/index.ts";
import { headMetrics, lagMetrics } from "../lag/index.ts";
import { targetMetrics } from "../targets/index.ts";

/** All metric families. */
export const catalog: readonly MetricDefinition[] = [
  ...libraryMetrics,
  ...headMetrics,
  ...lagMetrics,
  ...targetMetrics,
  ...jobsMetrics,
  ...cronJobMetrics,
  ...delayMetrics,
];
