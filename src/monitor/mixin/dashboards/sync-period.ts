import { queueAsController } from "../definitions.ts";
import {
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  exceptSidecar,
  type PanelQuery,
  type PanelSpec,
  PROCESS,
  rateOf,
} from "./panels.ts";
import { QUEUE } from "./queues.ts";
import {
  BY,
  ofResyncs,
  PERIOD,
  RECOMMENDED,
  RESYNC,
  RESYNC_SHARE,
  verdictColumn,
  verdictQueries,
  WORKERS,
} from "./sync-period-verdicts.ts";

// All panels but one work with only the metrics of client-go's work queues and requests, which every controller exports.

const NO_QUEUES = "Not known: Prometheus scrapes no work queue of a controller";

/** Keeps a legend readable: kube-controller-manager alone has dozens of queues. */
function highest(expr: string, floor: number = 0): string {
  return `topk(5, (${expr}) > ${floor})`;
}

/** A line for each controller that stands out, and one for the highest of those up to the floor. */
function linesOf(expr: string, floor: number, name: string = ""): readonly PanelQuery[] {
  return [{ name, expr: highest(expr, floor) }, quietLine(expr, floor)];
}

function quietLine(expr: string, floor: number): PanelQuery {
  return { name: "quiet controllers", expr: `max by (cluster) ((${expr}) <= ${floor})` };
}

function perController(expr: string): string {
  return `max by (${BY}) (${exceptSidecar(expr)})`;
}

function activeWorkers(selector: string): string {
  return `avg_over_time(controller_runtime_active_workers{${selector}}[$__rate_interval])`;
}

function queueRate(counter: string): string {
  return rateOf(counter, QUEUE, "job, controller", (series) => queueAsController(exceptSidecar(series)));
}

function perQueue(series: string): string {
  return `sum by (${BY}) (${queueAsController(exceptSidecar(series))})`;
}

const DEPTH = `workqueue_depth{${QUEUE}}`;
const QUEUED = perQueue(DEPTH);
/** A queue that has had objects keeps its line at 0. Otherwise two peaks would look like one long backlog. */
const ONCE_QUEUED = perQueue(`(${DEPTH} and max_over_time(${DEPTH}[$__range]) > 0)`);

const ACTIVE = `sum by (${BY}) (${exceptSidecar(activeWorkers(CONTROLLER))})`;

/** The seconds of work per second. The gauge misses short reconciles, so the histogram comes first. */
const BUSY = `${queueRate("workqueue_work_duration_seconds_sum")} or ${ACTIVE}`;

const controllers: PanelSpec = {
  type: "table",
  title: "Controllers",
  description:
    "The worst first. Busy is the average number of workers in a reconcile. Only Stalewatch's libraries export a period and a recommendation. Before you change a setting, run: stalewatch tune CONTROLLER --prometheus URL. It also rates other programs, checks the CPU and the API server, and prints the line to paste.",
  unit: "s",
  height: 9,
  noValue: NO_QUEUES,
  queries: [
    ...verdictQueries,
    { name: "Period", expr: perController(PERIOD) },
    { name: "Work per resync", expr: perController(RESYNC) },
    { name: "Recommended", expr: perController(RECOMMENDED) },
    { name: "Objects", expr: perController(ofResyncs("objects")) },
    { name: "Workers", expr: perController(WORKERS) },
    { name: "Busy", expr: `round(${BUSY}, 0.01)` },
    { name: "Queued", expr: QUEUED },
  ],
  columns: [
    { heading: "Program", label: "job", width: 120, grows: true },
    {
      heading: "Controller",
      label: "controller",
      width: 270,
      links: [
        {
          title: "Show only this controller",
          dashboard: "sync-period",
          variables: { job: "job", controller: "controller" },
        },
        {
          title: "Show its lag and errors",
          dashboard: "controllers",
          variables: { job: "job", controller: "controller" },
        },
      ],
    },
    verdictColumn,
    { heading: "Period", width: 85, verdicts: { 0: { color: "text", text: "off" } } },
    { heading: "Work per resync", width: 130 },
    { heading: "Recommended", width: 122 },
    { heading: "Objects", width: 70, unit: "short" },
    { heading: "Workers", width: 75, unit: "short" },
    { heading: "Busy", width: 68, unit: "locale" },
    { heading: "Queued", width: 86, unit: "short" },
  ],
  sortBy: { Verdict: "descending", Queued: "descending", Busy: "descending" },
};

/** How long the queued objects take at the current rate of reconciles. */
const DRAIN = `${QUEUED} / (${queueRate("workqueue_work_duration_seconds_count")} > 0)`;

function controllerRate(counter: string, matcher: string): string {
  return rateOf(counter, `${CONTROLLER}, ${matcher}`, "job, controller", exceptSidecar);
}

function processRate(counter: string): string {
  return rateOf(counter, PROCESS, "job", exceptSidecar);
}

function responses(codes: string): string {
  return highest(rateOf("rest_client_requests_total", `${PROCESS}, code=~"${codes}"`, "job", exceptSidecar));
}

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question:
    "Does each resync end before the next one begins, what limits the workers, and what should --sync-period be?",
  variables: controllerVariables,
  firstScreen: [
    controllers,
    {
      type: "graph",
      title: "Share of its own period",
      description:
        "The time that a controller needs for one resync, and for what is queued now, divided by its period. From 100%, the next resync begins before the queue is empty. One line has the highest of the quiet controllers, which are at 10% or less.",
      unit: "percentunit",
      redFrom: 1,
      noValue: "No resync is known yet. Only Stalewatch's libraries measure it",
      queries: [
        ...linesOf(perController(RESYNC_SHARE), 0.1, "resync"),
        { name: "queue", expr: highest(`${DRAIN} / max by (${BY}) (${PERIOD} > 0)`, 0.1) },
      ],
    },
    {
      type: "graph",
      title: "Queued objects",
      description:
        "The five longest queues. One that never returns to 0 does not drain. Quiet controllers have an empty queue.",
      unit: "short",
      noValue: NO_QUEUES,
      queries: [{ name: "", expr: `topk(5, ${ONCE_QUEUED})` }, quietLine(QUEUED, 0)],
    },
    {
      type: "graph",
      title: "Busy workers",
      description:
        "Average number of workers that run a reconcile, for the five busiest controllers. One line has the highest of the quiet ones, which are at 0.1 or less. If all workers stay busy, objects wait in the queue. For kube-controller-manager, their number is a flag such as --concurrent-deployment-syncs.",
      unit: "short",
      noValue: NO_QUEUES,
      queries: linesOf(BUSY, 0.1),
    },
  ],
  rows: {
    "What limits the workers?": [
      {
        type: "graph",
        title: "Time of the workers",
        description:
          "Seconds per second, for all controllers of a program. API requests include the rate limiter. If the rate limiter is near the reconciles, raise the client's rate limit: more workers would only wait. If only the requests are, the API server is slow. A missing line is not ruled out: controller-runtime exports neither by default.",
        unit: "short",
        noValue: NO_QUEUES,
        queries: [
          {
            name: "in reconciles",
            expr: `${processRate("workqueue_work_duration_seconds_sum")} or sum by (cluster, job) (${exceptSidecar(activeWorkers(PROCESS))})`,
          },
          { name: "in API requests", expr: processRate("rest_client_request_duration_seconds_sum") },
          { name: "in the rate limiter", expr: processRate("rest_client_rate_limiter_duration_seconds_sum") },
          {
            name: "on the CPU",
            expr: `${processRate("process_cpu_seconds_total")} and on (cluster, job) workqueue_adds_total{${PROCESS}}`,
          },
        ],
      },
      {
        type: "graph",
        title: "Failed requests",
        description:
          "With 429, the API server throttles the program, and more workers make it worse. 409 is a conflict, or an object that exists already.",
        unit: "reqps",
        noValue: "No request has failed, or none is counted",
        queries: [
          { name: "429", expr: responses("429") },
          { name: "409", expr: responses("409") },
          { name: "5xx or no response", expr: responses("5..|<error>") },
        ],
      },
      {
        type: "graph",
        title: "Errors and retries",
        description:
          "Each retry is one more reconcile. A work queue also counts planned requeues as retries, and client-go counts no errors.",
        unit: "ops",
        noValue: "No errors or retries, or no work queue is scraped",
        queries: [
          { name: "retries", expr: highest(queueRate("workqueue_retries_total")) },
          {
            name: "errors",
            expr: highest(controllerRate("controller_runtime_reconcile_total", 'result="error"')),
          },
        ],
      },
    ],
    "Do resyncs find anything?": [
      {
        type: "graph",
        title: "Triggers of reconciles",
        description:
          "Regular peaks are resyncs. If they are most of the work, a longer period saves it. Stalewatch's library also tells the triggers apart, and counts resyncs that recovered a lost event: without any, a longer period loses nothing.",
        unit: "ops",
        width: 24,
        noValue: "Nothing was enqueued, or no work queue is scraped",
        queries: [
          { name: "enqueued", expr: highest(queueRate("workqueue_adds_total")) },
          {
            expr: highest(
              rateOf("stalewatch_reconcile_triggers_total", CONTROLLER, "job, controller, trigger", exceptSidecar),
            ),
          },
          {
            name: "recovered by a resync",
            expr: highest(controllerRate("stalewatch_recovered_triggers_total", 'trigger="resync"')),
          },
        ],
      },
    ],
  },
};
