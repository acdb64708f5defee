import type { MetricDefinition } from "../base/index.ts";

type Definition = MetricDefinition<"controller">;

function gauge(name: string, help: string): Definition {
  return { name, type: "gauge", help, labels: { controller: "open" }, stability: "ALPHA" };
}

export const syncPeriod: Definition = gauge(
  "stalewatch_sync_period_seconds",
  "Configured sync period. 0 if resyncs are off.",
);
export const recommendedPeriod: Definition = gauge(
  "stalewatch_sync_period_recommended_seconds",
  "Recommended sync period. Absent without enough data, or if no period would help.",
);
export const resyncDrain: Definition = gauge(
  "stalewatch_sync_period_drain_seconds",
  "Time that the workers need to finish one resync while they also reconcile changes. Absent without enough data, or if the resync would never finish.",
);
export const resyncObjects: Definition = gauge(
  "stalewatch_sync_period_objects",
  "Number of objects that one resync enqueues.",
);
export const resyncReconcileSeconds: Definition = gauge(
  "stalewatch_sync_period_reconcile_seconds",
  "Mean duration of reconciles triggered only by a resync. Absent before the first one.",
);

export const tuningMetrics: readonly MetricDefinition[] = [
  syncPeriod,
  recommendedPeriod,
  resyncDrain,
  resyncObjects,
  resyncReconcileSeconds,
];
