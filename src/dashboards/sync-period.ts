import { DEFAULT_MAX_WAIT_SECONDS } from "../library/tuning/index.ts";
import { INSTANCE, queueAsController } from "../alerting/index.ts";
import {
  CLUSTER,
  type ColumnSpec,
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  type PanelSpec,
  PER_MINUTE,
  PROCESS,
} from "./panels.ts";
import { exceptStandbys, highestOf, meanOf, perMinute, rateOf, shortlistOf, totalOf } from "./programs.ts";
import { QUEUE, WAIT } from "./queues.ts";
import { waitForWorker, withoutWorkers, workByCause } from "./sync-period-work.ts";

// All panels but one work with only the metrics of client-go's work queues and requests, which every controller exports.

/** The share of busy workers from which StalewatchQueueNotDraining counts a queue as overloaded. */
const OVERLOADED = 0.8;

const NO_QUEUES = "Unknown: Prometheus isn't scraping any controller's work queue";

function gauge(name: string): string {
  return `${name}{${CONTROLLER}}`;
}

/** The TypeScript library measures its resyncs, and the Go package estimates them. No program exports both. */
function ofResyncs(valueOf: (prefix: string) => string): readonly string[] {
  return ["stalewatch_sync_period", "stalewatch_sync_period_estimated"].map(valueOf);
}

const PERIOD = "stalewatch_sync_period_seconds";
const WORKERS = "controller_runtime_max_concurrent_reconciles";
const RECOMMENDED = "stalewatch_sync_period_recommended_seconds";

/** The seconds that all workers need for one resync. */
const RESYNCS = ofResyncs(
  (prefix) => `${gauge(`${prefix}_objects`)} * ${prefix}_reconcile_seconds{${CLUSTER}} / ${WORKERS}{${CLUSTER}}`,
);

/** The worst replica, because the workers and the period are also those of one replica. */
function perController(expr: string): string {
  return highestOf(expr, "controller");
}

function activeWorkers(selector: string): string {
  return `avg_over_time(controller_runtime_active_workers{${selector}}[$__rate_interval])`;
}

function queueRate(counter: string): string {
  return queueAsController(rateOf(counter, QUEUE));
}

function depthOf(series: string): string {
  return queueAsController(exceptStandbys(`sum without (priority) (${series})`));
}

const DEPTH = `workqueue_depth{${QUEUE}}`;
const PEAK_DEPTH = `max_over_time(${DEPTH}[$__rate_interval])`;

const LONG_RUNNING = `workqueue_longest_running_processor_seconds{${CLUSTER}} > 60`;
/** The histogram counts a reconcile only when it ends. At least this many have not ended, one of them for a minute. */
const HANGING = `workqueue_unfinished_work_seconds{${QUEUE}} / (${LONG_RUNNING})`;
const FINISHED = rateOf("workqueue_work_duration_seconds_sum", QUEUE);

/** The share of busy workers, in programs that export their number and in those that don't. */
function busy(work: string, among?: string): readonly string[] {
  const perWorker = `max by (${INSTANCE}, controller) (${queueAsController(work)})
  / on (${INSTANCE}, controller) group_right ${WORKERS}{${CLUSTER}}`;
  return [perWorker, queueAsController(withoutWorkers(work))].map((share) => highestOf(share, "controller", { among }));
}

/** A process doesn't count its requests by controller, so each of its controllers gets them all. */
const API_CALLS = `${queueAsController(`workqueue_adds_total{${QUEUE}}`)} ^ 0
  * on (${INSTANCE}) group_left () max by (${INSTANCE}) (${rateOf("rest_client_requests_total", CLUSTER, "code, method, host")})`;

/** Only a controller's column grows, because a program's name can wrap at its hyphens. */
const NAMES: readonly ColumnSpec[] = [
  { heading: "Program", label: "program", width: 165 },
  { heading: "Namespace", label: "namespace", width: 120 },
  {
    heading: "Controller",
    label: "controller",
    width: 170,
    grows: true,
    links: [
      { title: "Show only this controller", dashboard: "sync-period", variables: { controller: "controller" } },
      { title: "Show its lag and errors", dashboard: "controllers", variables: { controller: "controller" } },
    ],
  },
];

const controllers: PanelSpec = {
  type: "table",
  title: "Controllers",
  description:
    "Busiest first. 'Wait' is the mean time that objects spend in the queue, and 'API calls' counts the whole program's requests. 'Busy' is the share of time that the workers spend reconciling. If a program doesn't export its worker count, the share is relative to one worker and can exceed 100%. Only Stalewatch's libraries export the current and recommended periods. For any other controller, and before you change a setting, run: stalewatch tune CONTROLLER --prometheus URL. It checks the CPU and the API server too, and prints the setting for you to paste.",
  unit: "s",
  noValue: NO_QUEUES,
  queries: [
    { name: "Recommended", expr: perController(gauge(RECOMMENDED)) },
    { name: "Period", expr: perController(gauge(PERIOD)) },
    { name: "Wait", expr: perController(queueAsController(meanOf(WAIT, QUEUE))) },
    ...[...busy(FINISHED), ...busy(HANGING)].map((expr) => ({ name: "Busy", expr })),
    { name: "Reconciles", expr: `60 * ${perController(queueRate("workqueue_work_duration_seconds_count"))}` },
    { name: "API calls", expr: `60 * ${perController(API_CALLS)}` },
  ],
  columns: [
    ...NAMES,
    { heading: "Busy", width: 64, unit: "percentunit", redFrom: OVERLOADED },
    { heading: "Wait", width: 80, redFrom: DEFAULT_MAX_WAIT_SECONDS },
    { heading: "Reconciles", width: 88, unit: PER_MINUTE, decimals: 0 },
    { heading: "API calls", width: 86, unit: PER_MINUTE, decimals: 0 },
    { heading: "Period", width: 70, verdicts: { 0: { color: "text", text: "off" } } },
    { heading: "Recommended", width: 115 },
  ],
  sortBy: { Busy: "descending", Wait: "descending" },
};

const resyncs: PanelSpec = {
  type: "table",
  title: "Resyncs",
  description:
    "How many objects a resync reconciles, and how long all workers together need for them. For Go controllers, both are estimates.",
  unit: "s",
  height: 6,
  noValue: "No resync has been measured yet. Only Stalewatch's libraries measure resyncs",
  queries: [
    ...ofResyncs((prefix) => gauge(`${prefix}_objects`)).map((objects) => ({
      name: "Objects",
      expr: perController(objects),
    })),
    ...RESYNCS.map((seconds) => ({ name: "Work per resync", expr: perController(seconds) })),
    { name: "Period", expr: perController(gauge(PERIOD)) },
  ],
  columns: [
    ...NAMES,
    { heading: "Objects", width: 90, unit: "short" },
    { heading: "Work per resync", width: 150 },
    { heading: "Period", width: 110, verdicts: { 0: { color: "text", text: "off" } } },
  ],
  sortBy: { "Work per resync": "descending" },
};

/** How long the queued objects take at the current rate of reconciles. A standby finishes nothing, so it has no value. */
const DRAIN = `sum without (priority) (${PEAK_DEPTH}) / (${rateOf("workqueue_work_duration_seconds_count", CLUSTER)} > 0)`;

function shareOfPeriod(seconds: string): string {
  return perController(`${seconds}\n  / ignoring (name) (${PERIOD}{${CLUSTER}} > 0)`);
}

const TIME_SPENT: Readonly<Record<string, string>> = {
  "in reconciles": `${rateOf("workqueue_work_duration_seconds_sum", PROCESS, "name, controller")} or sum without (controller) (${activeWorkers(PROCESS)})`,
  "in API requests": rateOf("rest_client_request_duration_seconds_sum", PROCESS, "verb, host"),
  "in the rate limiter": rateOf("rest_client_rate_limiter_duration_seconds_sum", PROCESS, "verb, host"),
  "on the CPU": rateOf("process_cpu_seconds_total", PROCESS),
};

const FAILED_REQUESTS = rateOf("rest_client_requests_total", `${PROCESS}, code=~"409|429|5..|<error>"`, "method, host");

function mostFrequent(rates: string, by: string = "controller"): string {
  return `${perMinute(rates, by)} > 0`;
}

const BUSIEST = shortlistOf(FINISHED);

const busyWorkers: PanelSpec = {
  type: "graph",
  title: "Busy workers",
  width: 12,
  hasProgramLast: true,
  description:
    "The share of time that the workers spend reconciling. Near 100%, objects start to queue up. For a program that doesn't export its worker count, such as kube-controller-manager, 100% means one busy worker. The graph chooses among the 100 queues with the most work, while the table has them all.",
  unit: "percentunit",
  noValue: NO_QUEUES,
  queries: [
    ...busy(BUSIEST, BUSIEST).map((expr) => ({ expr })),
    ...busy(HANGING, LONG_RUNNING).map((expr) => ({ name: "stuck", expr })),
  ],
};

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question: "How long does a change wait, where does the workers' time go, and what should --sync-period be?",
  variables: controllerVariables,
  filtersPods: true,
  marksRollouts: true,
  firstScreen: [controllers, busyWorkers, waitForWorker],
  rows: {
    "What keeps the workers busy?": [workByCause],
    "Is the queue draining?": [
      resyncs,
      {
        type: "graph",
        title: "Share of the sync period",
        width: 24,
        description:
          "How long a controller needs for one resync, and how long for its current backlog, each as a share of its sync period. At 100% or more, the next resync begins before the queue is empty. For Go controllers, the resync time is an estimate. Ignore it if a predicate filters out resyncs.",
        unit: "percentunit",
        redFrom: 1,
        noValue: "No resync has been measured yet. Only Stalewatch's libraries measure resyncs",
        queries: [
          ...RESYNCS.map((seconds) => ({ name: "resync", expr: shareOfPeriod(seconds) })),
          { name: "queue", expr: `${shareOfPeriod(queueAsController(DRAIN))} > 0.1` },
        ],
      },
      {
        type: "graph",
        title: "Queued objects",
        width: 24,
        description: "Recent peak depth of the longest queues.",
        unit: "short",
        noValue: NO_QUEUES,
        queries: [{ expr: perController(depthOf(PEAK_DEPTH)) }],
      },
    ],
    "What limits the workers?": [
      {
        type: "graph",
        title: "Worker time",
        width: 12,
        description:
          "Summed over each program's controllers, where 100% means one busy worker. API request time includes time in the rate limiter. If the rate limiter takes most of the reconcile time, raise the client's rate limit, because more workers would only wait. If requests are slow even without that wait, the API server is slow. controller-runtime doesn't export either metric by default, so a missing line doesn't rule anything out.",
        unit: "percentunit",
        noValue: NO_QUEUES,
        queries: Object.entries(TIME_SPENT).map(([name, series]) => ({
          name,
          expr: totalOf(series, ""),
        })),
      },
      {
        type: "graph",
        title: "Failed requests",
        width: 12,
        description:
          "429 means that the API server is throttling the program, and more workers would make it worse. 409 is a conflict, or an object that already exists. <error> means no response.",
        unit: PER_MINUTE,
        noValue: "No requests have failed, or no controller exports request counts",
        queries: [{ expr: mostFrequent(FAILED_REQUESTS, "code") }],
      },
      {
        type: "graph",
        title: "Errors and retries",
        width: 24,
        description:
          "Each retry is one more reconcile. A work queue also counts planned requeues as retries, and client-go doesn't count errors.",
        unit: PER_MINUTE,
        noValue: "No errors or retries, or Prometheus has no work queue metrics",
        queries: [
          { name: "retries", expr: mostFrequent(queueRate("workqueue_retries_total")) },
          {
            name: "errors",
            expr: mostFrequent(rateOf("controller_runtime_reconcile_total", `${CONTROLLER}, result="error"`)),
          },
        ],
      },
    ],
    "Do resyncs find anything?": [
      {
        type: "graph",
        title: "Reconcile triggers",
        description:
          "Regular peaks are resyncs. If they make up most of the work, a longer period reduces the load. Stalewatch's library also breaks reconciles down by trigger, and counts the resyncs that recovered a lost event. If none did, a longer period costs you nothing.",
        unit: PER_MINUTE,
        width: 24,
        noValue: "Nothing was enqueued, or Prometheus has no work queue metrics",
        queries: [
          { name: "enqueued", expr: mostFrequent(queueRate("workqueue_adds_total")) },
          {
            expr: mostFrequent(rateOf("stalewatch_reconcile_triggers_total", CONTROLLER), "controller, trigger"),
          },
          {
            name: "recovered by a resync",
            expr: mostFrequent(rateOf("stalewatch_recovered_triggers_total", `${CONTROLLER}, trigger="resync"`)),
          },
        ],
      },
    ],
  },
};
