import { responseTimes } from "./response-times.ts";
import { libraryMetrics, workGraphs } from "./overview.ts";
import {
  CLUSTER,
  controllerVariables,
  type DashboardSpec,
  needsSidecar,
  type PanelSpec,
  PER_MINUTE,
  PROCESS,
} from "./panels.ts";
import { programCounts, programTable } from "./program-table.ts";
import { highestOf, labeled, meanOf, peakOf, perMinute, quantileOf, rateOf } from "./programs.ts";
import { queuePanels, sidecarQueues } from "./queues.ts";
import { intervals, latenessOfRequeues, requeues } from "./requeues.ts";
import { skippedReconciles } from "./skips.ts";
import { cacheVersions, lag, staleCaches, versionsBehind, waitForCache } from "./stale-caches.ts";

/** Includes the sidecar. */
const CLIENTS = `workqueue_adds_total{${PROCESS}}`;

const CACHE_FAILURES = labeled("line", {
  "failed watches": rateOf(
    "stalewatch_watch_restarts_total",
    `${CLUSTER}, reason!~"ended|relist"`,
    "group, version, reason, purpose",
  ),
  "failed lists": rateOf("stalewatch_list_failures_total", CLUSTER, "group, version, reason, purpose"),
  "lost events": rateOf("stalewatch_missed_watch_events_total", CLUSTER, "group, version, change"),
  "frozen watches": rateOf("stalewatch_watch_renewals_total", `${CLUSTER}, result="missed_changes"`, "group, version"),
  timeouts: rateOf("stalewatch_stale_sync_timeouts_total", CLUSTER, "group, controller, write"),
});
const FAILED_REQUESTS = rateOf("rest_client_requests_total", `${CLUSTER}, code!~"2..|3..|404"`, "method, host");

const failures: PanelSpec = {
  type: "graph",
  title: "Failed watches and requests",
  description:
    "After a failed watch or list, the cache is stale until a retry succeeds. Lost events are changes that the watch missed and a relist found. A frozen watch is one that stopped delivering changes until it was reopened. A timeout means that a Go controller gave up waiting for its own write to reach the cache. Numbers are HTTP status codes, excluding 404, and <error> means no response.",
  unit: PER_MINUTE,
  height: 9,
  quietUpTo: 0,
  noValue: "No requests have failed, or no controller exports request counts",
  queries: [
    { legend: "{{resource}} cache, {{line}}", expr: perMinute(CACHE_FAILURES, "resource, line", CLIENTS) },
    { legend: "status {{code}}", expr: perMinute(FAILED_REQUESTS, "code", CLIENTS) },
  ],
};

const REQUESTS = "rest_client_request_duration_seconds";
const LATENCIES = labeled("line", {
  p99: quantileOf(0.99, REQUESTS, CLUSTER, "verb, host"),
  mean: meanOf(REQUESTS, CLUSTER, "verb, host"),
  "event loop": peakOf(`nodejs_eventloop_lag_p99_seconds{${CLUSTER}}`),
});

const latency: PanelSpec = {
  type: "graph",
  title: "Request and event loop latency",
  description:
    "Request latency includes retries and time spent in the client's rate limiter, but not watches. If the Node.js event loop lags by more than 50 ms, the process needs more CPU.",
  unit: "s",
  noValue: "No controller exports request durations",
  queries: [{ expr: highestOf(LATENCIES, "line", CLIENTS) }],
};

export const controllersDashboard: DashboardSpec = {
  name: "controllers",
  title: "Controllers",
  question: "Which controllers are running, which of them have a problem, and why?",
  variables: controllerVariables,
  filtersPods: true,
  firstScreen: [...programCounts, ...libraryMetrics, programTable, ...workGraphs],
  rows: {
    "Which cache is stale, and why?": [
      ...[lag, cacheVersions, skippedReconciles, requeues].map((graph) => ({ ...graph, width: 12 })),
      staleCaches,
      ...[waitForCache, versionsBehind, failures, latency].map((graph) => ({ ...graph, width: 12 })),
    ],
    "Are the controllers responding on time?": [needsSidecar(responseTimes), latenessOfRequeues, intervals],
    "Are the queues draining?": queuePanels,
    "Is the sidecar keeping up?": [needsSidecar(sidecarQueues)],
  },
};
