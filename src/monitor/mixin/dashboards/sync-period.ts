import { ofQueues } from "../rules/programs.ts";
import { CONTROLLER, controllerVariables, type DashboardSpec, PROCESS, queuedObjects, rateOf } from "./panels.ts";

// Each panel has a query that needs only the metrics of client-go's work queues and requests, which every controller exports.

const BY = "cluster, job, controller";

function gauge(name: string): string {
  return `max by (${BY}) (${name}{${CONTROLLER}})`;
}

const PERIOD = gauge("stalewatch_sync_period_seconds");
const WORKERS = gauge("controller_runtime_max_concurrent_reconciles");
const OBJECTS = gauge("stalewatch_sync_period_objects");
const WORK = `${OBJECTS} * ${gauge("stalewatch_sync_period_reconcile_seconds")} / ${WORKERS}`;

const RECONCILING = rateOf("controller_runtime_reconcile_time_seconds_sum", CONTROLLER, "job, controller");
const ACTIVE = `sum by (${BY}) (avg_over_time(controller_runtime_active_workers{${CONTROLLER}}[$__rate_interval]))`;

/** The number of active workers misses short reconciles between scrapes, so it is only for a Prometheus without the classic histogram. */
const BUSY = `(${RECONCILING} or ${ACTIVE}) / ${WORKERS}`;

const QUEUE = `${PROCESS}, name=~"$controller"`;

function queueRate(counter: string): string {
  return `sum by (${BY}) (${ofQueues(`rate(${counter}{${QUEUE}}[$__rate_interval])`)})`;
}

const DEPTHS = ofQueues(`workqueue_depth{${QUEUE}}`);
const QUEUED = `sum by (${BY}) (${DEPTHS})`;

/** Seconds of work per second are a number of workers. */
const WORKING = `${queueRate("workqueue_work_duration_seconds_sum")} or ${ACTIVE}`;

function processRate(counter: string): string {
  return rateOf(counter, PROCESS, "job");
}

/** A status code has no series until it occurs, so its rate is 0 in a process that counts its requests. */
function responses(codes: string): string {
  const requests = "rest_client_requests_total";
  return `${rateOf(requests, `${PROCESS}, code=~"${codes}"`, "job")} or 0 * ${processRate(requests)}`;
}

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question:
    "Does each resync end before the next one begins, what limits the workers, and what should --sync-period be?",
  variables: controllerVariables,
  rows: {
    "Which period is too short?": [
      {
        type: "table",
        title: "Controllers",
        description:
          "A resync must be much shorter than the period. Go controllers do not export their period, and kube-controller-manager not its number of workers: run stalewatch tune CONTROLLER --prometheus URL",
        unit: "s",
        queries: [
          { name: "Busy workers", unit: "percentunit", expr: BUSY },
          { name: "Queued", unit: "short", expr: QUEUED, breaksTies: true },
          { name: "Period", expr: PERIOD },
          { name: "Work per resync", expr: WORK },
          { name: "Recommended", expr: gauge("stalewatch_sync_period_recommended_seconds") },
          { name: "Objects", unit: "short", expr: OBJECTS },
          { name: "Workers", unit: "short", expr: WORKERS },
          { name: "Active workers", unit: "short", expr: WORKING, breaksTies: true },
        ],
      },
    ],
    "What limits the workers?": [
      {
        type: "graph",
        title: "Time of the workers",
        description:
          "Seconds per second, for all controllers of a program. API requests include the rate limiter. If the rate limiter is near the reconciles, raise the client's rate limit: more workers would only wait. If only the requests are, the API server is slow. A missing line is not ruled out: controller-runtime exports neither by default.",
        unit: "short",
        queries: [
          {
            name: "in reconciles",
            expr: `${processRate("workqueue_work_duration_seconds_sum")} or sum by (cluster, job) (avg_over_time(controller_runtime_active_workers{${PROCESS}}[$__rate_interval]))`,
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
        queries: [
          { name: "retries", expr: queueRate("workqueue_retries_total") },
          {
            name: "errors",
            expr: rateOf("controller_runtime_reconcile_total", `${CONTROLLER}, result="error"`, "job, controller"),
          },
        ],
      },
    ],
    "How much does a resync cost?": [
      { ...queuedObjects, queries: [{ expr: `sum by (${BY}, priority) (${DEPTHS})` }] },
      {
        type: "graph",
        title: "Active workers",
        description:
          "Average number of workers that run a reconcile. If it stays at the maximum, objects wait in the queue. For kube-controller-manager, the maximum is a flag such as --concurrent-deployment-syncs.",
        unit: "short",
        queries: [{ expr: WORKING }, { name: "maximum", expr: WORKERS }],
      },
      {
        type: "graph",
        title: "Time to drain the queue",
        description:
          "How long the queued objects take at the current rate of reconciles. If it reaches the period, the queue never drains. Only Stalewatch's library exports its period and the duration of a resync.",
        unit: "s",
        queries: [
          { expr: `${QUEUED} / (${queueRate("workqueue_work_duration_seconds_count")} > 0) or ${QUEUED} == 0` },
          { name: "resync", expr: gauge("stalewatch_sync_period_drain_seconds") },
          { name: "period", expr: `${PERIOD} > 0` },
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
        queries: [
          { name: "enqueued", expr: queueRate("workqueue_adds_total") },
          { expr: `${rateOf("stalewatch_reconcile_triggers_total", CONTROLLER, "job, controller, trigger")} > 0` },
          {
            name: "recovered by a resync",
            expr: rateOf("stalewatch_recovered_triggers_total", `${CONTROLLER}, trigger="resync"`, "job, controller"),
          },
        ],
      },
    ],
  },
};
