import { withLabel } from "../promql.ts";
import { medianInRange } from "./answers.ts";
import { CLUSTER, CONTROLLER, durationGraph, exceptSidecar, meanOf, type PanelSpec, rateOf } from "./panels.ts";
import { QUEUE } from "./queues.ts";

const BY = "job, controller, interval";
const LATENESS = "requeue_lateness_seconds";

export const requeues: PanelSpec = {
  type: "graph",
  title: "Requeues by interval",
  description:
    "Requeues that have fired, or that an earlier event has superseded. For a program that does not name its intervals, it shows what each queue counts as retries, which includes requeues.",
  unit: "ops",
  noValue: "No program exports requeues_total, and no queue has had a retry",
  queries: [
    { legend: "{{controller}} {{interval}} {{job}}", expr: rateOf("requeues_total", CONTROLLER, BY, exceptSidecar) },
    {
      legend: "{{name}} (all retries)",
      expr: `${rateOf("workqueue_retries_total", QUEUE, "job, name", exceptSidecar)} unless on (cluster, job) requeues_total{${CLUSTER}}`,
    },
  ],
};

export const latenessOfRequeues: PanelSpec = {
  title: "Lateness of requeues",
  description:
    "Time from when a requeue was due until its reconcile started. The dots link to traces of the reconciles that requested the requeues.",
  ranksLegend: true,
  noValue: "No requeue has fired, or no program exports their lateness",
  ...durationGraph(LATENESS, CONTROLLER, BY, exceptSidecar),
};

/** The sidecar sees a run only in the object's status, which is later. So it speaks only for controllers that export no lateness. */
const LATE_RUNS = `(${medianInRange("stalewatch_controller_run_lateness_seconds", "cluster, controller, interval")}) unless on (cluster, controller) requeues_total{${CLUSTER}}`;
/** The CronJob controller has a histogram of its own, without these labels. */
const LATE_CRONJOBS = withLabel(
  "interval",
  "schedule",
  withLabel("controller", "cronjob", medianInRange("stalewatch_cronjob_schedule_delay_seconds", "cluster")),
);

function withOutcome(outcome: string): string {
  return rateOf("requeues_total", `${CONTROLLER}, outcome="${outcome}"`, BY, exceptSidecar);
}

export const intervals: PanelSpec = {
  type: "table",
  title: "Intervals",
  description:
    "If most requeues are superseded by an earlier event, the interval can be longer. For controllers that export no requeues, the sidecar measures how late their periodic runs are: the median in the time range, estimated from buckets.",
  unit: "s",
  noValue: "Needs a controller with Stalewatch that requeues, or the sidecar and a periodic run",
  queries: [
    { name: "Fired", expr: withOutcome("fired") },
    { name: "Superseded", expr: withOutcome("superseded") },
    {
      name: "Configured",
      expr: `max by (cluster, ${BY}) (${exceptSidecar(`requeue_interval_seconds{${CONTROLLER}}`)})`,
    },
    { name: "Mean requested", expr: meanOf("requeue_delay_seconds", CONTROLLER, BY, exceptSidecar) },
    { name: "Runs are late by", expr: `${LATE_RUNS} or ${LATE_CRONJOBS}` },
  ],
  columns: [
    { heading: "Program", label: "job", width: 160, grows: true },
    {
      heading: "Controller",
      label: "controller",
      width: 160,
      grows: true,
      links: [
        { title: "Show its queue and workers", dashboard: "sync-period", variables: { controller: "controller" } },
      ],
    },
    { heading: "Interval", label: "interval", width: 160, grows: true },
    { heading: "Configured", width: 120 },
    { heading: "Mean requested", width: 140 },
    { heading: "Fired", width: 130, unit: "ops" },
    { heading: "Superseded", width: 130, unit: "ops" },
    { heading: "Runs are late by", width: 150, redFrom: 30 },
  ],
  sortBy: { Fired: "descending" },
};
