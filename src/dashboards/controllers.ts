import { NAMES } from "../alerting/index.ts";
import { failingObjects } from "./failing-objects.ts";
import { responseTimes, timeUntilReady } from "./response-times.ts";
import { cacheOverview } from "./overview.ts";
import {
  controllerVariables,
  type DashboardSpec,
  needsSidecar,
  type PanelSpec,
  PER_MINUTE,
  PROCESS,
} from "./panels.ts";
import { counts, problemTable } from "./problems.ts";
import { processPanels } from "./processes.ts";
import { programTable } from "./program-table.ts";
import { highestOf, meanOf, type Naming, peakOf, perMinute, quantileOf, rateOf } from "./programs.ts";
import { queuePanels, queueWait, sidecarQueues } from "./queues.ts";
import { intervals, latenessOfRequeues, requeues } from "./requeues.ts";
import { skippedReconciles } from "./skips.ts";
import { cacheVersions, lag, staleCaches, versionsBehind, waitForCache } from "./stale-caches.ts";

/** Includes the sidecar. */
const CLIENTS: Naming = { record: NAMES };

const CACHE_FAILURES: Readonly<Record<string, string>> = {
  "failed watches": rateOf(
    "stalewatch_watch_restarts_total",
    `${PROCESS}, reason!~"ended|relist"`,
    "group, version, reason, purpose",
  ),
  "failed lists": rateOf("stalewatch_list_failures_total", PROCESS, "group, version, reason, purpose"),
  "lost events": rateOf("stalewatch_missed_watch_events_total", PROCESS, "group, version, change"),
  "frozen watches": rateOf("stalewatch_watch_renewals_total", `${PROCESS}, result="missed_changes"`, "group, version"),
  timeouts: rateOf("stalewatch_stale_sync_timeouts_total", PROCESS, "group, controller, write"),
};
const FAILED_REQUESTS = rateOf("rest_client_requests_total", `${PROCESS}, code!~"2..|3..|404"`, "method, host");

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
    ...Object.entries(CACHE_FAILURES).map(([name, rates]) => {
      return { legend: "{{resource}} cache", name, expr: perMinute(rates, "resource", CLIENTS) };
    }),
    { legend: "status {{code}}", expr: perMinute(FAILED_REQUESTS, "code", CLIENTS) },
  ],
};

const REQUESTS = "rest_client_request_duration_seconds";
const LATENCIES: Readonly<Record<string, string>> = {
  p99: quantileOf(0.99, REQUESTS, PROCESS, "verb, host"),
  mean: meanOf(REQUESTS, PROCESS, "verb, host"),
  "event loop": peakOf(`nodejs_eventloop_lag_p99_seconds{${PROCESS}}`),
};

const latency: PanelSpec = {
  type: "graph",
  title: "Request and event loop latency",
  description:
    "Request latency includes retries and time spent in the client's rate limiter, but not watches. If the Node.js event loop lags by more than 50 ms, the process needs more CPU.",
  unit: "s",
  noValue: "No controller exports request durations",
  queries: Object.entries(LATENCIES).map(([name, series]) => ({ name, expr: highestOf(series, "", CLIENTS) })),
};

export const controllersDashboard: DashboardSpec = {
  name: "controllers",
  title: "Controllers",
  question: "Which controllers have a problem, why, and how late are their caches?",
  variables: controllerVariables,
  filtersPods: true,
  firstScreen: [...counts, problemTable, ...cacheOverview],
  rows: {
    "How is each program doing?": [programTable, ...processPanels, needsSidecar(timeUntilReady), queueWait],
    "Which objects are failing?": [needsSidecar(failingObjects)],
    "Which cache is stale, and why?": [
      { ...lag, width: 24 },
      ...[cacheVersions, skippedReconciles].map((graph) => ({ ...graph, width: 12 })),
      { ...requeues, width: 24 },
      staleCaches,
      ...[waitForCache, versionsBehind].map((graph) => ({ ...graph, width: 24 })),
      ...[failures, latency].map((graph) => ({ ...graph, width: 12 })),
    ],
    "Are the controllers responding on time?": [needsSidecar(responseTimes), latenessOfRequeues, intervals],
    "Are the queues draining?": queuePanels,
    "Is the sidecar keeping up?": [needsSidecar(sidecarQueues)],
  },
};
