// Defines the Prometheus metrics about controllers. publish.ts sets the gauges, and delays/ fills the histograms.
import type { MetricDefinition } from "../library/base/index.ts";
import { noAnswer, writeLoop } from "../checks/index.ts";
import { failingMetrics } from "./failing/metrics.ts";
import { CONTROLLER_CAUSES, CONTROLLER_STATUSES } from "./report.ts";

const buckets = [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600];

export const observedGenerationDelaySeconds: MetricDefinition<"group" | "version" | "resource"> = {
  name: "stalewatch_observed_generation_delay_seconds",
  type: "histogram",
  help: "Time from a change to an object's spec until its controller updated status.observedGeneration (upper bound).",
  labels: { group: "open", version: "open", resource: "open" },
  buckets,
  stability: "ALPHA",
};

function jobDelayHistogram(name: string, help: string): MetricDefinition<never> {
  return { name, type: "histogram", help, labels: {}, buckets, stability: "ALPHA" };
}

export const jobStartDelaySeconds: MetricDefinition<never> = jobDelayHistogram(
  "stalewatch_job_start_delay_seconds",
  "Time from Job creation until the Job controller started it (upper bound). Suspended Jobs are excluded.",
);

export const jobCompletionDelaySeconds: MetricDefinition<never> = jobDelayHistogram(
  "stalewatch_job_completion_delay_seconds",
  "Time from when a Job's last pod finished until the Job was Complete (upper bound).",
);

export const cronJobScheduleDelaySeconds: MetricDefinition<never> = jobDelayHistogram(
  "stalewatch_cronjob_schedule_delay_seconds",
  "Time from when a CronJob run was due until its Job was created (upper bound).",
);

export const controllerStatus: MetricDefinition<"controller" | "program" | "program_id" | "status"> = {
  name: "stalewatch_controller_status",
  type: "gauge",
  help: "1 for the controller's current status, 0 for all other statuses.",
  labels: { controller: "open", program: "open", program_id: "open", status: CONTROLLER_STATUSES },
  stability: "ALPHA",
};

export const waitingObjects: MetricDefinition<"controller"> = {
  name: "stalewatch_controller_waiting_objects",
  type: "gauge",
  help: "Number of objects waiting for the controller to reconcile them.",
  labels: { controller: "open" },
  stability: "ALPHA",
};

export const oldestWait: MetricDefinition<"controller"> = {
  name: "stalewatch_controller_waiting_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the oldest unreconciled object started waiting for the controller. The wait may have begun earlier. Absent if no object is waiting.",
  labels: { controller: "open" },
  stability: "ALPHA",
};

const findingLabels = {
  controller: "open",
  program: "open",
  program_id: "open",
  check: [noAnswer.id, writeLoop.id],
} as const;

export const findingSince: MetricDefinition<
  "controller" | "program" | "program_id" | "check" | "severity" | "cause" | "caused_by"
> = {
  name: "stalewatch_controller_finding_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the controller's problem began. Present only while it has a finding that is not silenced.",
  labels: {
    ...findingLabels,
    severity: ["info", "warning", "critical"],
    cause: ["", ...CONTROLLER_CAUSES],
    caused_by: "open",
  },
  stability: "ALPHA",
};

export const findingInfo: MetricDefinition<"controller" | "program" | "program_id" | "check" | "message"> = {
  name: "stalewatch_controller_finding_info",
  type: "gauge",
  help: "Always 1. The message describes the controller's finding.",
  labels: { ...findingLabels, message: "open" },
  stability: "ALPHA",
};

export const leaseInfo: MetricDefinition<"namespace" | "owner_name" | "program_id"> = {
  name: "stalewatch_controller_lease_info",
  type: "gauge",
  help: "Always 1. Links a Lease for leader election, by its namespace and name, to the program that holds or last held it.",
  labels: { namespace: "open", owner_name: "open", program_id: "open" },
  stability: "ALPHA",
};

export const removedInfo: MetricDefinition<"program_id"> = {
  name: "stalewatch_controller_removed_info",
  type: "gauge",
  help: "Always 1. Present for each workload of a controller that has been scaled to zero or deleted.",
  labels: { program_id: "open" },
  stability: "ALPHA",
};

export const responseSeconds: MetricDefinition<"controller"> = {
  name: "stalewatch_controller_response_seconds",
  type: "histogram",
  help: "Time from when an object was changed, created or deleted until its controller reconciled it (upper bound).",
  labels: { controller: "open" },
  buckets: buckets.slice(2),
  stability: "ALPHA",
};

export const runLatenessSeconds: MetricDefinition<"controller" | "interval"> = {
  name: "stalewatch_controller_run_lateness_seconds",
  type: "histogram",
  help: "Time from when an object's periodic run was due until it happened (upper bound).",
  labels: { controller: "open", interval: "open" },
  buckets: buckets.slice(2),
  stability: "ALPHA",
};

export const readySeconds: MetricDefinition<"resource" | "object_kind"> = {
  name: "stalewatch_object_time_to_ready_seconds",
  type: "histogram",
  help: "Time from when a custom object was created or its spec changed until it was ready at that generation. Only measured if a watch delivered both.",
  labels: { resource: "open", object_kind: "open" },
  buckets: [1, 5, 15, 30, 60, 120, 300, 900, 1_800, 3_600],
  stability: "ALPHA",
};

export const controllerMetrics: readonly MetricDefinition[] = [
  observedGenerationDelaySeconds,
  jobStartDelaySeconds,
  jobCompletionDelaySeconds,
  cronJobScheduleDelaySeconds,
  controllerStatus,
  waitingObjects,
  oldestWait,
  findingSince,
  findingInfo,
  leaseInfo,
  removedInfo,
  responseSeconds,
  runLatenessSeconds,
  readySeconds,
  ...failingMetrics,
];
