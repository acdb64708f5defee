import type { MetricDefinition } from "../../runtime/base/index.ts";

const buckets = [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600];

export const observedGenerationDelaySeconds: MetricDefinition<"group" | "version" | "resource"> = {
  name: "stalewatch_observed_generation_delay_seconds",
  type: "histogram",
  help: "Time from a change of an object's spec until its controller updated status.observedGeneration (upper bound).",
  labels: { group: "open", version: "open", resource: "open" },
  buckets,
  stability: "ALPHA",
};

export const jobStartDelaySeconds: MetricDefinition<never> = {
  name: "stalewatch_job_start_delay_seconds",
  type: "histogram",
  help: "Time from the creation of a Job until the Job controller started it (upper bound). Suspended Jobs are excluded.",
  labels: {},
  buckets,
  stability: "ALPHA",
};

export const jobCompletionDelaySeconds: MetricDefinition<never> = {
  name: "stalewatch_job_completion_delay_seconds",
  type: "histogram",
  help: "Time from the end of a Job's last pod until the Job was Complete (upper bound).",
  labels: {},
  buckets,
  stability: "ALPHA",
};

export const cronJobScheduleDelaySeconds: MetricDefinition<never> = {
  name: "stalewatch_cronjob_schedule_delay_seconds",
  type: "histogram",
  help: "Time from when a run of a CronJob was due until its Job was created (upper bound).",
  labels: {},
  buckets,
  stability: "ALPHA",
};

export const delayMetrics: readonly MetricDefinition[] = [
  observedGenerationDelaySeconds,
  jobStartDelaySeconds,
  jobCompletionDelaySeconds,
  cronJobScheduleDelaySeconds,
];
