// The first table of the Controllers dashboard, with one row for each program. Two queries name the rows, those of program-status.ts
// give some of them a verdict, and the rest are plain numbers.
import { BUDGET_SECONDS, copyLabel, INSTANCE, LISTED, RECONCILES, relabel, SKIPS } from "../alerting/index.ts";
import { DEFAULT_MAX_WAIT_SECONDS } from "../library/tuning/index.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { STATUS_WORDS } from "./problem-words.ts";
import { ROW, SELF, STATUS_QUERIES } from "./program-status.ts";
import { exceptStandbys, meanOf, rateOf } from "./programs.ts";
import { BACKLOG, QUEUE, WAIT } from "./queues.ts";
import { LOWER_BOUND, OWN_LAG } from "./stale-caches.ts";

/** The record has no `controller` label, so its second selector only matches while all controllers are selected. */
const SELECTED = `${LISTED}{${PROCESS}}
  and on (${INSTANCE}) (workqueue_adds_total{${CLUSTER}, name=~"$controller"} or ${LISTED}{${CLUSTER}, controller=~"$controller"})`;

/** Names each scraped program that the filters select, and has the values for its link. */
const SCRAPED = `group by (${ROW}, namespace, program, scope, job, pods) (${relabel(
  `topk by (${ROW}) (1, ${SELECTED})`,
  ["pods", "$1-.*", "program_id", ".*/(.*)"],
  ["pods", ".*", "pod", ""],
  copyLabel("namespace", "scope"),
)})`;

/**
 * Names the programs that have an alert or a finding, or whose workload the sidecar knows. They needn't be scraped. No filter hides an
 * alert about the control plane. An id with a colon is a target's address, and has no namespace.
 */
const REPORTED = `0 * group by (${ROW}, namespace, program) (${relabel(
  `ALERTS{${CONTROLLER}, program_id!=""}
or ALERTS{${CLUSTER}, program_id=~"kube-system/kube-.+"}
or stalewatch_controller_finding_info{${CONTROLLER}, program_id!=""}
or stalewatch_controller_status{${CONTROLLER}, program_id=~".+/.+", status="ok"}`,
  ["namespace", "$1", "program_id", "([^/]*)/[^:]+|.*"],
  ["name", "$1$2", "program_id", "[^/]*/([^:]+)|(.*)"],
  copyLabel("program", "name"),
  copyLabel("name", "program"),
  SELF,
)})`;

function withId(series: string): string {
  return `(${series})\n  * on (${INSTANCE}) group_left (program_id) group by (${INSTANCE}, program_id) (${LISTED}{${CLUSTER}})`;
}

/** The value of each program's worst process, queue or cache. */
function worst(series: string): string {
  return `max by (${ROW}) (${withId(series)})`;
}

/** A target whose workload is unknown has a row only while it has an alert. */
const MEASURED_LAG = `${LOWER_BOUND} * on (cluster, target) group_left (program_id) topk by (cluster, target) (1,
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
  title: "Programs, worst first",
  description:
    "One row for each program. Status and cause come from Stalewatch's alerts and the sidecar's findings: red is critical, orange is a warning, and yellow hasn't lasted long enough to fire. A blank status only means that neither has reported anything. For a runbook, run: stalewatch explain ALERT. Numbers show the worst replica, controller or cache over the last 5 minutes, and restarts cover an hour. Without a Stalewatch library, errors include conflicts. Click a program to see its graphs.",
  unit: "s",
  noValue:
    "No controller is visible. Check the data source and the filters, that Prometheus scrapes your controllers, and that it has loaded Stalewatch's rules.",
  queries: [
    ...[SCRAPED, REPORTED, ...STATUS_QUERIES].map((expr) => ({ name: "Rank", expr })),
    { name: "Queued", expr: worst(exceptStandbys(`sum without (priority) (workqueue_depth{${QUEUE}})`)) },
    { name: "Wait", expr: worst(meanOf(WAIT, QUEUE)) },
    { name: "Errors", expr: worst(ERROR_SHARE) },
    { name: "Restarts", expr: worst(`changes(process_start_time_seconds{${PROCESS}}[1h])`) },
    { name: "Lag", expr: `max by (${ROW}) (\n  ${withId(OWN_LAG)}\n  or ${MEASURED_LAG}\n)` },
    { name: "Skips", expr: `60 * ${worst(rateOf(SKIPS, CONTROLLER, "controller, group, resource, cached_kind"))}` },
  ],
  ranking: {
    key: "program_id",
    rank: "Rank",
    name: "program",
    linkDefaults: { scope: "All", job: "All", pods: ".*" },
  },
  columns: [
    {
      heading: "Program",
      label: "program",
      width: 168,
      links: [
        {
          title: "Show only this program",
          dashboard: "controllers",
          variables: { cluster: "Cluster", namespace: "scope", job: "job", pod: "pods" },
        },
        { title: "Open the status page", statusPath: "/?show=controllers" },
      ],
    },
    { heading: "Namespace", label: "namespace", width: 105 },
    { heading: "Status", label: "status", width: 120, verdicts: STATUS_WORDS },
    { heading: "Cause", label: "why", width: 140, grows: true },
    { heading: "Queued", width: 70, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Wait", width: 80, redFrom: DEFAULT_MAX_WAIT_SECONDS },
    { heading: "Errors", width: 60, unit: "percentunit", redFrom: FAILING_SHARE },
    { heading: "Restarts", width: 74, unit: "short", redFrom: 2 },
    { heading: "Lag", width: 80, redFrom: BUDGET_SECONDS },
    { heading: "Skips", width: 72, unit: PER_MINUTE, decimals: 0 },
  ],
};
