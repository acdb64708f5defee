import type { MetricDefinition } from "../../library/base/index.ts";
import { cronJobStates } from "./cronjob-summary.ts";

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
  help: "Number of runs that have come due since a CronJob's last run and have not started, capped at 100.",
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

export const stateInfo: MetricDefinition<CronJobLabels | "state"> = {
  name: "stalewatch_cronjob_state_info",
  type: "gauge",
  help: "Always 1. The state label is the CronJob's current state, as shown by stalewatch cronjobs.",
  labels: { namespace: "open", name: "open", state: cronJobStates },
  stability: "ALPHA",
  perObject: true,
};

export const failedInARow: MetricDefinition<CronJobLabels> = {
  name: "stalewatch_cronjob_consecutive_failed_runs",
  type: "gauge",
  help: "Number of consecutive failed runs of a CronJob. Runs whose Job was deleted are inferred from the schedule. 0 if the last finished run succeeded, and absent if its result is not known.",
  labels: { namespace: "open", name: "open" },
  stability: "ALPHA",
  perObject: true,
};

export const nextRun: MetricDefinition<CronJobLabels> = {
  name: "stalewatch_cronjob_next_run_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the next run of a CronJob is due. Absent while the CronJob is suspended or its schedule is invalid.",
  labels: { namespace: "open", name: "open" },
  stability: "ALPHA",
  perObject: true,
};

export const cronJobMetrics: readonly MetricDefinition[] = [
  lastSuccess,
  lastDuration,
  missedRuns,
  runsTotal,
  stateInfo,
  failedInARow,
  nextRun,
];
