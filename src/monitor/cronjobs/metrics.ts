import type { MetricDefinition } from "../../runtime/base/index.ts";

export type CronJobLabels = "namespace" | "name";

export const results = ["succeeded", "failed"] as const;

export const lastSuccess: MetricDefinition<CronJobLabels> = {
  name: "stalewatch_cronjob_last_success_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the last successful run of a CronJob finished. Absent while the CronJob is suspended.",
  labels: { namespace: "open", name: "open" },
  stability: "BETA",
  perObject: true,
};

export const lastDuration: MetricDefinition<CronJobLabels> = {
  name: "stalewatch_cronjob_last_duration_seconds",
  type: "gauge",
  help: "Duration of a CronJob's last successful run.",
  labels: { namespace: "open", name: "open" },
  stability: "BETA",
  perObject: true,
};

export const missedRuns: MetricDefinition<CronJobLabels> = {
  name: "stalewatch_cronjob_missed_runs",
  type: "gauge",
  help: "Number of runs that were due since a CronJob's last run and have not started, at most 100.",
  labels: { namespace: "open", name: "open" },
  stability: "BETA",
  perObject: true,
};

export const runsTotal: MetricDefinition<CronJobLabels | "result"> = {
  name: "stalewatch_cronjob_runs_total",
  type: "counter",
  help: "Total finished runs of a CronJob by result.",
  labels: { namespace: "open", name: "open", result: results },
  stability: "BETA",
  perObject: true,
};

export const cronJobMetrics: readonly MetricDefinition[] = [lastSuccess, lastDuration, missedRuns, runsTotal];
