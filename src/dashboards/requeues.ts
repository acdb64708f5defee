import { withLabel } from "../alerting/index.ts";
import { recentMedian } from "./response-times.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE } from "./panels.ts";
import { durationGraph, highestOf, meanOf, perMinute, rateOf } from "./programs.ts";

const BY = "controller, interval";
const LATENESS = "requeue_lateness_seconds";

export const requeues: PanelSpec = {
  type: "graph",
  title: "Requeues by interval",
  description: "The ten most frequent requeues, including those that an earlier event superseded.",
  unit: PER_MINUTE,
  quietUpTo: 0,
  noValue: "Needs a controller that exports requeues_total",
  queries: [
    {
      expr: perMinute(rateOf("requeues_total", CONTROLLER, "outcome"), "interval, controller"),
      legend: "{{interval}} interval, {{controller}}",
    },
  ],
};

export const latenessOfRequeues: PanelSpec = {
  title: "Requeue lateness",
  description:
    "Time from when a requeue was due until its reconcile started. If exemplars are stored, dots link to traces of the reconciles that requested the requeues.",
  width: 24,
  noValue: "No requeues have fired yet, or no controller reports how late they fire",
  ...durationGraph(LATENESS, CONTROLLER, (series) => highestOf(series, BY)),
};

/** The sidecar sees a run only in the object's status, which is later. So it speaks only for controllers that export no lateness. */
const LATE_RUNS = `(${recentMedian("stalewatch_controller_run_lateness_seconds", "cluster, controller, interval")}) unless on (cluster, controller) requeues_total{${CLUSTER}}`;
/** The CronJob controller has a histogram of its own, without these labels. */
const LATE_CRONJOBS = withLabel(
  "interval",
  "schedule",
  withLabel("controller", "cronjob", recentMedian("stalewatch_cronjob_schedule_delay_seconds", "cluster")),
);

function withOutcome(outcome: string): string {
  return perMinute(rateOf("requeues_total", `${CONTROLLER}, outcome="${outcome}"`), BY);
}

export const intervals: PanelSpec = {
  type: "table",
  title: "Intervals",
  description:
    "If most requeues are superseded by an earlier event, you can lengthen the interval. For controllers that don't export requeue metrics, the sidecar measures how late their periodic runs are. That value is the median over the last 3 hours, estimated from histogram buckets.",
  unit: "s",
  noValue: "Needs either a Stalewatch controller that requeues, or the sidecar plus a controller with periodic runs",
  queries: [
    { name: "Fired", expr: withOutcome("fired") },
    { name: "Superseded", expr: withOutcome("superseded") },
    {
      name: "Configured",
      expr: highestOf(`requeue_interval_seconds{${CONTROLLER}}`, BY),
    },
    { name: "Mean requested", expr: highestOf(meanOf("requeue_delay_seconds", CONTROLLER), BY) },
    ...[LATE_RUNS, LATE_CRONJOBS].map((expr) => ({ name: "Runs are late by", expr })),
  ],
  columns: [
    { heading: "Program", label: "program", width: 110 },
    {
      heading: "Controller",
      label: "controller",
      width: 105,
      grows: true,
      links: [
        { title: "Show its queue and workers", dashboard: "sync-period", variables: { controller: "controller" } },
      ],
    },
    { heading: "Interval", label: "interval", width: 140 },
    { heading: "Configured", width: 95 },
    { heading: "Mean requested", width: 125 },
    { heading: "Fired", width: 80, unit: PER_MINUTE },
    { heading: "Superseded", width: 100, unit: PER_MINUTE },
    { heading: "Runs are late by", width: 125, redFrom: 30 },
  ],
  sortBy: { Fired: "descending" },
};
