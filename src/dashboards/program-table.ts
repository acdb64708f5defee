// The table of all programs and their numbers. It judges nothing: problems.ts has the verdicts.
import { BUDGET_SECONDS, INSTANCE, LISTED, RECONCILES, SKIPS } from "../alerting/index.ts";
import { DEFAULT_MAX_WAIT_SECONDS } from "../library/tuning/index.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE } from "./panels.ts";
import { RESTARTS } from "./processes.ts";
import { NAMING_QUERIES, PROGRAM_LINKS, ROW, rowPerProgram } from "./program-rows.ts";
import { exceptStandbys, meanOf, rateOf } from "./programs.ts";
import { BACKLOG, QUEUE, WAIT } from "./queues.ts";
import { LOWER_BOUND, OWN_LAG } from "./stale-caches.ts";

function withId(series: string): string {
  return `(${series})\n  * on (${INSTANCE}) group_left (program_id) group by (${INSTANCE}, program_id) (${LISTED}{${CLUSTER}})`;
}

/** The value of each program's worst process, queue or cache. */
function worst(series: string): string {
  return `max by (${ROW}) (${withId(series)})`;
}

/** A target whose workload is unknown has a row only while it has an alert. */
const LAG_OF_TARGETS = `${LOWER_BOUND} * on (cluster, target) group_left (program_id) topk by (cluster, target) (1,
    stalewatch_target_program_info{${CLUSTER}, program_id!=""} or ALERTS{${CLUSTER}, alertname=~"StalewatchCache.+"})`;

const ERRORS = rateOf(RECONCILES, `${CONTROLLER}, result="error"`, "result");

/** A healthy controller often has conflicts, so they're left out where a library counts them. */
const ERROR_SHARE = `(clamp_min(${ERRORS} - ${rateOf("stalewatch_reconcile_conflicts_total", CLUSTER)}, 0)
  or ${ERRORS})
  / clamp_min(${rateOf(RECONCILES, CLUSTER, "result")}, 1e-9)`;

/** The default threshold of StalewatchReconcileErrors. */
const FAILING_SHARE = 0.1;

export const programTable: PanelSpec = {
  type: "table",
  title: "Programs",
  description:
    "One row for each program. Wait is the mean time that objects spend in the queue. Numbers show the worst replica, controller or cache over the last 5 minutes, and restarts cover an hour. Without a Stalewatch library, errors include conflicts. Click a program to see its graphs.",
  unit: "s",
  height: 14,
  noValue:
    "No controller is visible. Check the data source and the filters, that Prometheus scrapes your controllers, and that it has loaded Stalewatch's rules.",
  queries: [
    ...NAMING_QUERIES,
    { name: "Queued", expr: worst(exceptStandbys(`sum without (priority) (workqueue_depth{${QUEUE}})`)) },
    { name: "Wait", expr: worst(meanOf(WAIT, QUEUE)) },
    { name: "Errors", expr: worst(ERROR_SHARE) },
    { name: "Restarts", expr: worst(RESTARTS) },
    { name: "Lag", expr: `max by (${ROW}) (\n  ${withId(OWN_LAG)}\n  or ${LAG_OF_TARGETS}\n)` },
    { name: "Skips", expr: `60 * ${worst(rateOf(SKIPS, CONTROLLER, "controller, group, resource, cached_kind"))}` },
  ],
  ranking: rowPerProgram("program"),
  columns: [
    { heading: "Program", label: "program", width: 215, grows: true, links: PROGRAM_LINKS },
    { heading: "Namespace", label: "namespace", width: 170 },
    { heading: "Queued", width: 70, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Wait", width: 80, redFrom: DEFAULT_MAX_WAIT_SECONDS },
    { heading: "Errors", width: 60, unit: "percentunit", redFrom: FAILING_SHARE },
    { heading: "Restarts", width: 74, unit: "short", redFrom: 2 },
    { heading: "Lag", width: 80, redFrom: BUDGET_SECONDS },
    { heading: "Skips", width: 72, unit: PER_MINUTE, decimals: 0 },
  ],
};
