import type { MetricDefinition } from "../../library/base/index.ts";
import { exportedLabelName } from "../../cluster/findings/index.ts";

const scope = { resource: "open", object_kind: "open", namespace: "open" } as const;

export const failingSince: MetricDefinition = {
  name: "stalewatch_object_failing_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time since which an object or a schedule hasn't succeeded. state is its severity, pending if it's below the threshold, or finished for a run that won't recover. Absent while the object is silenced. Also has the labels listed in --owner-labels.",
  labels: {
    ...scope,
    name: "open",
    reason: "open",
    state: ["critical", "warning", "info", "pending", "finished"],
    controller: "open",
  },
  stability: "ALPHA",
  perObject: true,
};

export const omittedFailingObjects: MetricDefinition<never> = {
  name: "stalewatch_object_failing_omitted_objects",
  type: "gauge",
  help: "Number of failing objects that have no series of their own because of --max-series. They still raise alerts.",
  labels: {},
  stability: "ALPHA",
};

export const failingAlertSince: MetricDefinition = {
  name: "stalewatch_object_alert_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the newest of the failing objects that raise an alert began to fail, or a schedule's last run failed, for each type, namespace and team. Also has the labels listed in --owner-labels, and owners joins their values.",
  labels: { ...scope, owners: "open", severity: ["warning", "critical"], sidecar: "open" },
  stability: "ALPHA",
  perObject: true,
};

export const failingAlertInfo: MetricDefinition = {
  name: "stalewatch_object_alert_info",
  type: "gauge",
  help: "Always 1. Carries the text for an alert about failing objects: a few of their names, with their reasons.",
  labels: { ...scope, owners: "open", objects: "open" },
  stability: "ALPHA",
  perObject: true,
};

export const lastSuccess: MetricDefinition = {
  name: "stalewatch_schedule_last_success_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which the last successful run of a schedule ended, for custom runs such as Backups. resource and object_kind are those of the runs. Absent if no success is known.",
  labels: { ...scope, name: "open" },
  stability: "ALPHA",
  perObject: true,
};

const ROUTED: readonly MetricDefinition[] = [failingSince, failingAlertSince];

export const failingMetrics: readonly MetricDefinition[] = [
  ...ROUTED,
  failingAlertInfo,
  omittedFailingObjects,
  lastSuccess,
];

export function withOwnerLabels(metric: MetricDefinition, keys: readonly string[]): MetricDefinition {
  const teams = keys.map((key) => [exportedLabelName(key), "open"] as const);
  return { ...metric, labels: { ...metric.labels, ...Object.fromEntries(teams) } };
}

/** Returns the metrics that have the labels of `--owner-labels`, with those labels. */
export function routedFailingMetrics(keys: readonly string[]): readonly MetricDefinition[] {
  return ROUTED.map((metric) => withOwnerLabels(metric, keys));
}
