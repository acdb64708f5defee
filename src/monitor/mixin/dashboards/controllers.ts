import { answers } from "./answers.ts";
import {
  controllerVariables,
  type DashboardSpec,
  meanOf,
  quantileOf,
  needsSidecar,
  type PanelSpec,
  PROCESS,
  rateOf,
} from "./panels.ts";
import { problems, verdicts } from "./problems.ts";
import { queuePanels, sidecarQueues } from "./queues.ts";
import { intervals, latenessOfRequeues, requeues } from "./requeues.ts";
import { skippedReconciles } from "./skips.ts";
import { cacheVersions, lag, waitForCache } from "./stale-caches.ts";

const CACHE = "job, resource";

const failures: PanelSpec = {
  type: "graph",
  title: "Failed watches and requests",
  description:
    "After a failed watch or list, the cache is stale until a retry succeeds. Lost events are changes that a relist found and the watch had not delivered. A frozen watch had missed changes, which its renewal delivered. After a timeout, a Go controller stops waiting for its write. A number is the status code of requests other than 404, and <error> means no response.",
  unit: "ops",
  ranksLegend: true,
  noValue: "No request has failed, or no program counts them",
  queries: [
    { name: "watch", expr: rateOf("stalewatch_watch_restarts_total", `${PROCESS}, reason!~"ended|relist"`, CACHE) },
    { name: "list", expr: rateOf("stalewatch_list_failures_total", PROCESS, CACHE) },
    { name: "lost events", expr: rateOf("stalewatch_missed_watch_events_total", PROCESS, CACHE) },
    {
      name: "frozen, renewed",
      expr: rateOf("stalewatch_watch_renewals_total", `${PROCESS}, result="missed_changes"`, CACHE),
    },
    { name: "timeouts", expr: rateOf("stalewatch_stale_sync_timeouts_total", PROCESS, CACHE) },
    { expr: rateOf("rest_client_requests_total", `${PROCESS}, code!~"2..|3..|404"`, "job, code") },
  ],
};

const REQUESTS = "rest_client_request_duration_seconds";

const latency: PanelSpec = {
  type: "graph",
  title: "Latency of requests and the event loop",
  description:
    "Requests include waits for the client's rate limiter and retries, but no watches. If the event loop of Node.js is over 50 ms late, the process needs more CPU.",
  unit: "s",
  ranksLegend: true,
  noValue: "No program exports the duration of its requests",
  queries: [
    quantileOf(0.99, REQUESTS, PROCESS, "job"),
    { name: "mean", expr: meanOf(REQUESTS, PROCESS, "job") },
    {
      name: "event loop",
      expr: `max by (cluster, job) (nodejs_eventloop_lag_p99_seconds{${PROCESS}} and on (cluster, instance) stalewatch_build_info{${PROCESS}})`,
    },
  ],
};

export const controllersDashboard: DashboardSpec = {
  name: "controllers",
  title: "Controllers",
  question: "Do the controllers answer, which caches are stale, how late are requeues, and do the queues drain?",
  variables: controllerVariables,
  firstScreen: [
    ...verdicts,
    problems,
    ...[lag, skippedReconciles, cacheVersions, requeues].map((graph) => ({ ...graph, width: 6, ranksLegend: true })),
  ],
  rows: {
    "Why is a cache stale?": [waitForCache, failures, latency],
    "Do the controllers answer, and on time?": [{ ...needsSidecar(answers), width: 16 }, latenessOfRequeues, intervals],
    "Do the queues drain?": queuePanels,
    "Does the sidecar keep up?": [needsSidecar(sidecarQueues)],
  },
};
