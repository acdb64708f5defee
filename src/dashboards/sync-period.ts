import { queueAsController } from "../alerting/index.ts";
import {
  CLUSTER,
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  type PanelQuery,
  type PanelSpec,
  PER_MINUTE,
} from "./panels.ts";
import { exceptStandbys, highestOf, peakOf, perMinute, rateOf, totalOf, WITH_CONTROLLERS } from "./programs.ts";
import { BACKLOG, QUEUE } from "./queues.ts";
import { shareOfWorkers, waitForWorker, workByCause } from "./sync-period-work.ts";

// All panels but one work with only the metrics of client-go's work queues and requests, which every controller exports.

/** The share of busy workers from which StalewatchQueueNotDraining counts a queue as overloaded. */
const OVERLOADED = 0.8;

const NO_QUEUES = "Unknown: Prometheus isn't scraping any controller's work queue";

function gauge(name: string): string {
  return `${name}{${CONTROLLER}}`;
}

/** The TypeScript library measures its resyncs, and the Go package estimates them. No program exports both. */
function ofResyncs(name: string): string {
  return `(${gauge(`stalewatch_sync_period_${name}`)} or ${gauge(`stalewatch_sync_period_estimated_${name}`)})`;
}

const PERIOD = gauge("stalewatch_sync_period_seconds");
const WORKERS = gauge("controller_runtime_max_concurrent_reconciles");
/** The seconds that all workers need for one resync. */
const RESYNC = `${ofResyncs("objects")} * ${ofResyncs("reconcile_seconds")} / ${WORKERS}`;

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

/** The worst replica, because the workers and the period are also those of one replica. */
function perQueue(series: string): string {
  return highestOf(series, "controller", WITH_CONTROLLERS);
}

const DEPTH = `workqueue_depth{${QUEUE}}`;
const QUEUED = perQueue(depthOf(DEPTH));

/** The histogram counts a reconcile only when it ends. At least this many have not ended, one of them for a minute. */
const HANGING = `workqueue_unfinished_work_seconds{${QUEUE}} / (workqueue_longest_running_processor_seconds{${CLUSTER}} > 60)`;

/** The seconds of work per second. */
const WORK = `sum without (name) (${queueRate("workqueue_work_duration_seconds_sum")}) or ${queueAsController(HANGING)}`;
const BUSY = perQueue(shareOfWorkers(WORK));

/** The table has no room for another column, so the namespace follows the name of the program. */
function withNamespace(query: PanelQuery): PanelQuery {
  const joined = `label_join(${query.expr}, "program", " ", "program", "namespace")`;
  return { ...query, expr: `label_replace(${joined}, "program", "$1", "program", "(.+) ")` };
}

const controllers: PanelSpec = {
  type: "table",
  title: "Controllers",
  description:
    "Busiest first. 'Busy' is the share of time that the workers spend reconciling. If a program doesn't export its worker count, the share is relative to one worker and can exceed 100%. Only Stalewatch's libraries export the current and recommended periods. Before you change a setting, run: stalewatch tune CONTROLLER --prometheus URL. It checks the CPU and the API server too, and prints the setting for you to paste.",
  unit: "s",
  height: 7,
  noValue: NO_QUEUES,
  queries: [
    { name: "Busy", expr: BUSY },
    { name: "Queued", expr: QUEUED },
    { name: "Workers", expr: perController(WORKERS) },
    { name: "Objects", expr: perController(ofResyncs("objects")) },
    { name: "Work per resync", expr: perController(RESYNC) },
    { name: "Period", expr: perController(PERIOD) },
    { name: "Recommended", expr: perController(gauge("stalewatch_sync_period_recommended_seconds")) },
  ].map(withNamespace),
  columns: [
    { heading: "Program", label: "program", width: 270, grows: true },
    {
      heading: "Controller",
      label: "controller",
      width: 270,
      links: [
        {
          title: "Show only this controller",
          dashboard: "sync-period",
          variables: { controller: "controller" },
        },
        {
          title: "Show its lag and errors",
          dashboard: "controllers",
          variables: { controller: "controller" },
        },
      ],
    },
    { heading: "Busy", width: 80, unit: "percentunit", redFrom: OVERLOADED },
    { heading: "Queued", width: 90, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Workers", width: 80, unit: "short" },
    { heading: "Objects", width: 80, unit: "short" },
    { heading: "Work per resync", width: 130 },
    { heading: "Period", width: 110, verdicts: { 0: { color: "text", text: "off" } } },
    { heading: "Recommended", width: 130 },
  ],
  sortBy: { Busy: "descending", Queued: "descending" },
};

/** How long the queued objects take at the current rate of reconciles. */
const DRAIN = `sum without (name) (${depthOf(peakOf(DEPTH))} / (${queueRate("workqueue_work_duration_seconds_count")} > 0))`;

const TIME_SPENT: Readonly<Record<string, string>> = {
  "in reconciles": `${rateOf("workqueue_work_duration_seconds_sum", CLUSTER, "name, controller")} or sum without (controller) (${activeWorkers(CLUSTER)})`,
  "in API requests": rateOf("rest_client_request_duration_seconds_sum", CLUSTER, "verb, host"),
  "in the rate limiter": rateOf("rest_client_rate_limiter_duration_seconds_sum", CLUSTER, "verb, host"),
  "on the CPU": rateOf("process_cpu_seconds_total", CLUSTER),
};

const FAILED_REQUESTS = rateOf("rest_client_requests_total", `${CLUSTER}, code=~"409|429|5..|<error>"`, "method, host");

function mostFrequent(rates: string, by: string = "controller"): string {
  return `${perMinute(rates, by)} > 0`;
}

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question: "How long does a change wait, where does the workers' time go, and what should --sync-period be?",
  variables: controllerVariables,
  filtersPods: true,
  firstScreen: [waitForWorker, { ...workByCause, queries: workByCause.queries.map(withNamespace) }, controllers],
  rows: {
    "Is the queue draining?": [
      {
        type: "graph",
        title: "Share of the sync period",
        width: 12,
        description:
          "How long a controller needs for one resync, and how long for its current backlog, each as a share of its sync period. At 100% or more, the next resync begins before the queue is empty. For Go controllers, the resync time is an estimate. Ignore it if a predicate filters out resyncs.",
        unit: "percentunit",
        redFrom: 1,
        noValue: "No resync has been measured yet. Only Stalewatch's libraries measure resyncs",
        queries: [
          { name: "resync", expr: perController(`${RESYNC} / (${PERIOD} > 0)`) },
          { name: "queue", expr: `${perController(`${DRAIN} / (${PERIOD} > 0)`)} > 0.1` },
        ],
      },
      {
        type: "graph",
        title: "Queued objects",
        width: 12,
        description: "Peak depth of the longest queues in each interval.",
        unit: "short",
        noValue: NO_QUEUES,
        queries: [{ expr: perQueue(depthOf(peakOf(DEPTH))) }],
      },
      {
        type: "graph",
        title: "Busy workers",
        width: 24,
        description:
          "The share of time that the workers spend reconciling. Near 100%, objects start to queue up. For a program that doesn't export its worker count, such as kube-controller-manager, 100% means one busy worker.",
        unit: "percentunit",
        noValue: NO_QUEUES,
        queries: [{ expr: BUSY }],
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
          expr: totalOf(series, "", WITH_CONTROLLERS),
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
