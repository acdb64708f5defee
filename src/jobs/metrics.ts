import type { MetricDefinition } from "../library/base/index.ts";
import { checks, jobFailed } from "../checks/index.ts";
import { JOB_ALERTS } from "../cluster/findings/index.ts";
import { stateMetrics } from "./state/save-report.ts";

const ids = checks.map(({ id }) => id);
const reasons = [...new Set(checks.flatMap((check) => Object.keys(check.reasons)))];

type FindingLabel = "check" | "namespace" | "owner_kind" | "owner_name" | "resource" | "name" | "cause";

/** Alerts and dashboards join the metrics of a finding on these labels. */
const objectLabels = {
  namespace: "open",
  owner_kind: "open",
  owner_name: "open",
  resource: "open",
  name: "open",
  cause: "open",
} as const;

export const stuckSince: MetricDefinition<FindingLabel | "reason" | "severity" | "caused_by"> = {
  name: "stalewatch_stuck_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the object became stuck. Present only while it is stuck. If it was already stuck when Stalewatch started and Kubernetes has no timestamp for that, the value is one second before startup.",
  labels: {
    check: ids,
    reason: reasons,
    severity: ["info", "warning", "critical"],
    ...objectLabels,
    caused_by: "open",
  },
  stability: "BETA",
  perObject: true,
};

export const failedSince: typeof stuckSince = {
  ...stuckSince,
  name: "stalewatch_failed_since_timestamp_seconds",
  help: "Unix time at which the Job failed. Present until a later run of its workload finishes or a user deletes the Job.",
  labels: {
    ...stuckSince.labels,
    check: [jobFailed.id],
    reason: Object.keys(jobFailed.reasons),
  },
};

export const findingInfo: MetricDefinition<FindingLabel | "message"> = {
  name: "stalewatch_finding_info",
  type: "gauge",
  help: "Always 1. The message says why the object is stuck or has failed. Present for findings that raise an alert.",
  labels: {
    check: ids,
    ...objectLabels,
    message: "open",
  },
  stability: "ALPHA",
  perObject: true,
};

export const findingUndated: MetricDefinition<FindingLabel> = {
  name: "stalewatch_finding_undated_info",
  type: "gauge",
  help: "Always 1. Marks a pending finding whose age is unknown, because it predates Stalewatch's startup and Kubernetes has no timestamp for it. An alert that was already firing for it keeps firing.",
  labels: { check: ids, ...objectLabels },
  stability: "ALPHA",
  perObject: true,
};

export const failedDeleted: MetricDefinition<"namespace" | "owner_kind" | "owner_name" | "name"> = {
  name: "stalewatch_failed_job_deleted_info",
  type: "gauge",
  help: "Always 1. Marks a failed Job that the sidecar still reports even though it was deleted, either by its ttlSecondsAfterFinished or right after it failed. Present for findings that raise an alert.",
  labels: { namespace: "open", owner_kind: "open", owner_name: "open", name: "open" },
  stability: "ALPHA",
  perObject: true,
};

/** Returns the metric for `--owner-labels`. It is not in `jobsMetrics`, because it exists only with the labels that the user chooses. */
export function findingLabelsWith(names: readonly string[]): MetricDefinition {
  return {
    name: "stalewatch_finding_labels_info",
    type: "gauge",
    help: "Always 1. Carries the Kubernetes labels listed in --owner-labels. Each value is taken from the object, falling back to its owner and then its namespace. Present only when that flag is set, for findings that raise an alert.",
    labels: {
      check: ids,
      namespace: "open",
      owner_kind: "open",
      owner_name: "open",
      ...Object.fromEntries(names.map((name) => [name, "open"] as const)),
    },
    stability: "ALPHA",
    perObject: true,
  };
}

const alertLabels = {
  alert: Object.values(JOB_ALERTS),
  check: ids,
  namespace: "open",
  owner_kind: "open",
  owner_name: "open",
  work_name: "open",
  cause: "open",
} as const;

/** Returns the metric that the alert rules select, with the labels that the user has chosen with `--owner-labels`. */
export function alertSinceWith(names: readonly string[]): MetricDefinition {
  return {
    name: "stalewatch_finding_alert_since_timestamp_seconds",
    type: "gauge",
    help: "Unix time at which the problem behind an alert began. Present until a run of the workload succeeds or the problem ends. work_name tells apart the workloads of one owner or name. If covered_by is set, it names another alert that reports the same problem. alert_namespace is empty for an alert about the whole cluster. sidecar is the namespace, the Deployment and the status port of this sidecar, if it runs in a pod. Also has the labels listed in --owner-labels.",
    labels: {
      ...alertLabels,
      severity: ["warning", "critical"],
      alert_namespace: "open",
      covered_by: "open",
      sidecar: "open",
      ...Object.fromEntries(names.map((name) => [name, "open"] as const)),
    },
    stability: "ALPHA",
    perObject: true,
  };
}

export const installed: MetricDefinition<never> = {
  name: "stalewatch_installed_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the sidecar first started, according to its saved state. Without one, the time at which this process started.",
  labels: {},
  stability: "ALPHA",
};

export const stateLoaded: MetricDefinition<never> = {
  name: "stalewatch_state_loaded",
  type: "gauge",
  help: "Whether the sidecar has read its saved state, or knows that it has none. While this is 0, the rules keep its alerts firing.",
  labels: {},
  stability: "ALPHA",
};

export const alertInfo: MetricDefinition = {
  name: "stalewatch_finding_alert_info",
  type: "gauge",
  help: "Always 1. Carries the text for an alert: the Job or its owner as the subject, the name of the Job if that is its owner, the latest message, the original one if the problem has reached another phase, what has changed since the last success, and a container log line if --alert-log-line is set.",
  labels: {
    ...alertLabels,
    subject: "open",
    job_name: "open",
    state: "open",
    message: "open",
    first_message: "open",
    change: "open",
    log_line: "open",
  },
  stability: "ALPHA",
  perObject: true,
};

export const stuckObjects: MetricDefinition<"check" | "reason" | "namespace"> = {
  name: "stalewatch_stuck_objects",
  type: "gauge",
  help: "Number of stuck objects by check and reason.",
  labels: { check: ids, reason: reasons, namespace: "open" },
  stability: "BETA",
};

export const silencedObjects: MetricDefinition<"check" | "namespace"> = {
  name: "stalewatch_silenced_objects",
  type: "gauge",
  help: "Number of stuck or failed objects that are silenced by an annotation. No other metric counts them.",
  labels: { check: ids, namespace: "open" },
  stability: "BETA",
};

export const runningJobs: MetricDefinition<"namespace"> = {
  name: "stalewatch_running_jobs",
  type: "gauge",
  help: "Number of Jobs that have not finished and are not suspended, including stuck ones. Present until an hour after the namespace's last Job is deleted.",
  labels: { namespace: "open" },
  stability: "ALPHA",
  perObject: true,
};

export const jobResults = ["succeeded", "failed"] as const;

export const finishedJobs: MetricDefinition<"namespace" | "result"> = {
  name: "stalewatch_finished_jobs_total",
  type: "counter",
  help: "Total Jobs that have finished since Stalewatch started, by result.",
  labels: { namespace: "open", result: jobResults },
  stability: "ALPHA",
  perObject: true,
};

export const recentRuns: MetricDefinition = {
  name: "stalewatch_workload_recent_runs",
  type: "gauge",
  help: "Number of a workload's last 20 runs, by result. Present only for work that usually runs again within half an hour, if one of those runs failed in the last day.",
  labels: { namespace: "open", owner_kind: "open", owner_name: "open", work_name: "open", result: jobResults },
  stability: "ALPHA",
  perObject: true,
};

export const checkThreshold: MetricDefinition<"check" | "severity"> = {
  name: "stalewatch_check_threshold_seconds",
  type: "gauge",
  help: "Default age at which the check's findings reach this severity.",
  labels: { check: ids, severity: ["warning", "critical"] },
  stability: "BETA",
};

export const checkStart: MetricDefinition<never> = {
  name: "stalewatch_check_start_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which this process began to check objects.",
  labels: {},
  stability: "ALPHA",
};

export const lookupsTotal: MetricDefinition<"group" | "resource" | "result"> = {
  name: "stalewatch_lookups_total",
  type: "counter",
  help: "Total uncached reads made by checks, by result.",
  labels: { group: "open", resource: "open", result: ["success", "forbidden", "not_served", "error"] },
  stability: "BETA",
};

export const jobsMetrics: readonly MetricDefinition[] = [
  stuckSince,
  failedSince,
  findingInfo,
  findingUndated,
  failedDeleted,
  alertSinceWith([]),
  alertInfo,
  installed,
  stateLoaded,
  stuckObjects,
  silencedObjects,
  runningJobs,
  finishedJobs,
  recentRuns,
  checkThreshold,
  checkStart,
  lookupsTotal,
  ...stateMetrics,
];
