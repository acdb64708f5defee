import { queueAsController } from "../rules/programs.ts";
import {
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  type SeriesFilter,
  exceptSidecar,
  onlySidecar,
  type PanelSpec,
  PROCESS,
  rateOf,
  sidecarRow,
} from "./panels.ts";
import { QUEUE, queuedObjects } from "./queues.ts";

// Each panel has a query that needs only the metrics of client-go's work queues and requests, which every controller exports.

const BY = "cluster, job, controller";

const WORKERS = "controller_runtime_max_concurrent_reconciles";

function gauge(name: string, filter: SeriesFilter = exceptSidecar): string {
  return `max by (${BY}) (${filter(`${name}{${CONTROLLER}}`)})`;
}

function activeWorkers(selector: string): string {
  return `avg_over_time(controller_runtime_active_workers{${selector}}[$__rate_interval])`;
}

function active(filter: SeriesFilter): string {
  return `sum by (${BY}) (${filter(activeWorkers(CONTROLLER))})`;
}

function queueRate(counter: string, filter: SeriesFilter = exceptSidecar): string {
  return rateOf(counter, QUEUE, "job, controller", (series) => queueAsController(filter(series)));
}

function depths(filter: SeriesFilter): string {
  return queueAsController(filter(`workqueue_depth{${QUEUE}}`));
}

function queued(filter: SeriesFilter): string {
  return `sum by (${BY}) (${depths(filter)})`;
}

/** Returns the average number of busy workers, which is the seconds of work per second. */
function working(filter: SeriesFilter): string {
  return `${queueRate("workqueue_work_duration_seconds_sum", filter)} or ${active(filter)}`;
}

/** The library measures its resyncs, and the Go package estimates them. No program exports both. */
function ofResyncs(name: string, filter: SeriesFilter): string {
  const [measured, estimated] = [`stalewatch_sync_period_${name}`, `stalewatch_sync_period_estimated_${name}`];
  return `(${gauge(measured, filter)} or ${gauge(estimated, filter)})`;
}

function controllersTable(filter: SeriesFilter): PanelSpec {
  const workers = gauge(WORKERS, filter);
  const objects = ofResyncs("objects", filter);
  const reconciling = rateOf("controller_runtime_reconcile_time_seconds_sum", CONTROLLER, "job, controller", filter);
  return {
    type: "table",
    title: "Controllers",
    description:
      "A resync must be much shorter than the period. A Go controller needs go/stalewatch, which estimates the work from the last reconcile of each object. For other programs, and for the reasons, run stalewatch tune CONTROLLER --prometheus URL",
    unit: "s",
    queries: [
      // The number of active workers misses short reconciles between scrapes, so it is only for a Prometheus without the classic histogram.
      { name: "Busy workers", unit: "percentunit", expr: `(${reconciling} or ${active(filter)}) / ${workers}` },
      { name: "Queued", unit: "short", expr: queued(filter), breaksTies: true },
      { name: "Period", expr: gauge("stalewatch_sync_period_seconds", filter) },
      { name: "Work per resync", expr: `${objects} * ${ofResyncs("reconcile_seconds", filter)} / ${workers}` },
      { name: "Recommended", expr: gauge("stalewatch_sync_period_recommended_seconds", filter) },
      { name: "Objects", unit: "short", expr: objects },
      { name: "Workers", unit: "short", expr: workers },
      { name: "Active workers", unit: "short", expr: working(filter), breaksTies: true },
    ],
  };
}

function controllerRate(counter: string, matcher: string): string {
  return rateOf(counter, `${CONTROLLER}, ${matcher}`, "job, controller", exceptSidecar);
}

function processRate(counter: string): string {
  return rateOf(counter, PROCESS, "job", exceptSidecar);
}

/** A status code has no series until it occurs, so its rate is 0 in a process that counts its requests. */
function responses(codes: string): string {
  const requests = "rest_client_requests_total";
  return `${rateOf(requests, `${PROCESS}, code=~"${codes}"`, "job", exceptSidecar)} or 0 * ${processRate(requests)}`;
}

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question:
    "Does each resync end before the next one begins, what limits the workers, and what should --sync-period be?",
  variables: controllerVariables,
  rows: {
    "Which period is too short, and what limits the workers?": [
      controllersTable(exceptSidecar),
      queuedObjects(depths(exceptSidecar)),
      {
        type: "graph",
        title: "Active workers",
        description:
          "Average number of workers that run a reconcile. If it stays at the maximum, objects wait in the queue. For kube-controller-manager, the maximum is a flag such as --concurrent-deployment-syncs.",
        unit: "short",
        queries: [{ expr: working(exceptSidecar) }, { name: "maximum", expr: gauge(WORKERS) }],
      },
      {
        type: "graph",
        title: "Time to drain the queue",
        description:
          "How long the queued objects take at the current rate of reconciles. If it reaches the period, the queue never drains. Only Stalewatch's libraries export the period, and only that for TypeScript the duration of a resync.",
        unit: "s",
        queries: [
          {
            expr: `${queued(exceptSidecar)} / (${queueRate("workqueue_work_duration_seconds_count")} > 0) or ${queued(exceptSidecar)} == 0`,
          },
          { name: "resync", expr: gauge("stalewatch_sync_period_drain_seconds") },
          { name: "period", expr: `${gauge("stalewatch_sync_period_seconds")} > 0` },
        ],
      },
      {
        type: "graph",
        title: "Time of the workers",
        description:
          "Seconds per second, for all controllers of a program. API requests include the rate limiter. If the rate limiter is near the reconciles, raise the client's rate limit: more workers would only wait. If only the requests are, the API server is slow. A missing line is not ruled out: controller-runtime exports neither by default.",
        unit: "short",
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
            expr: controllerRate("controller_runtime_reconcile_total", 'result="error"'),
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
        queries: [
          { name: "enqueued", expr: queueRate("workqueue_adds_total") },
          {
            expr: `${rateOf("stalewatch_reconcile_triggers_total", CONTROLLER, "job, controller, trigger", exceptSidecar)} > 0`,
          },
          {
            name: "recovered by a resync",
            expr: controllerRate("stalewatch_recovered_triggers_total", 'trigger="resync"'),
          },
        ],
      },
    ],
    ...sidecarRow([controllersTable(onlySidecar), { ...queuedObjects(depths(onlySidecar)), width: 24 }]),
  },
};
