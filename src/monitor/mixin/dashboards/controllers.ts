import { queueAsController } from "../rules/programs.ts";
import { answers, latenessOfRuns } from "./answers.ts";
import {
  CLUSTER,
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  durationGraph,
  needsSidecar,
  exceptSidecar,
  onlySidecar,
  problemCount,
  PROCESS,
  quantileOf,
  rateOf,
  sidecarRow,
  silentClusters,
} from "./panels.ts";
import { QUEUE, queuePanels } from "./queues.ts";
import { skippedReconciles } from "./skips.ts";
import { lag, staleCacheCount, staleCaches, waitForCache } from "./stale-caches.ts";

const BY = "job, controller";
/** The resourceVersion of each cache, in the replica that is furthest behind. A cache that has not synced has the version 0. */
const CACHE_VERSION = `min by (cluster, job, group, resource) ((store_resource_version{${PROCESS}} or informer_store_resource_version{${PROCESS}}) > 0)`;
const HEAD = `max by (cluster, group, resource) (stalewatch_head_resource_version{${CLUSTER}})`;

const LOWEST_DEPTH = `min_over_time(workqueue_depth{${QUEUE}}[$__rate_interval])`;

function growthOf(version: string): string {
  return `deriv(${version}{${PROCESS}}[$__rate_interval])`;
}

/** For the mean of requeue delays, which is exact. A quantile interpolates within a bucket, and would show a fixed 5 s as 3 s. */
function requestedDelays(part: "sum" | "count"): string {
  return rateOf(`requeue_delay_seconds_${part}`, CONTROLLER, `${BY}, interval`, exceptSidecar);
}

export const controllersDashboard: DashboardSpec = {
  name: "controllers",
  title: "Controllers",
  question: "Do the controllers answer, which caches are stale, how late are requeues, and do the queues drain?",
  variables: controllerVariables,
  rows: {
    "Is anything wrong?": [
      { ...staleCacheCount, width: 6 },
      needsSidecar({
        title: "Targets down",
        description:
          "Processes that the sidecar cannot scrape, or that are up but cannot be measured, so that a stale cache would not show. For their names and the reasons, run: stalewatch lag",
        width: 6,
        // An older sidecar has only the second metric.
        ...problemCount(
          `max by (cluster, target) (stalewatch_target_measurement_status{${CLUSTER}} or stalewatch_target_up{${CLUSTER}}) == 0`,
        ),
      }),
      {
        type: "stat",
        title: "Deepest queue",
        description:
          "Objects that wait for a worker of one controller, at the lowest point of the last few scrapes, so that a short resync does not count.",
        unit: "short",
        width: 6,
        redFrom: 21,
        queries: [
          {
            expr: `max(sum by (cluster, ${BY}) (${queueAsController(exceptSidecar(LOWEST_DEPTH))}))`,
          },
        ],
      },
      { ...silentClusters, width: 6 },
      { ...staleCaches, width: 10 },
      needsSidecar(answers),
      skippedReconciles,
      needsSidecar({
        type: "graph",
        title: "Cache versions behind the head",
        description:
          "The latest resourceVersion of a type that the sidecar watches, minus that of each scraped cache. Peaks are normal, because scrapes are not simultaneous. A cache that does not return to 0 is stale, or watches only some of the objects.",
        unit: "short",
        queries: [{ expr: `clamp_min(-${CACHE_VERSION} + on (cluster, group, resource) group_left () ${HEAD}, 0)` }],
      }),
      {
        title: "Lateness of requeues per interval",
        description:
          "Time from when a requeue was due until its reconcile started. The dots link to traces of the reconciles that requested the requeues.",
        ...durationGraph("requeue_lateness_seconds", CONTROLLER, `${BY}, interval`, exceptSidecar),
      },
    ],
    "Which caches are stale?": [
      lag,
      waitForCache,
      {
        type: "graph",
        title: "Increase of resourceVersion",
        description: "Per second. A cache that stays at 0 while others increase has probably lost its watch.",
        unit: "short",
        queries: [
          {
            expr: `max by (cluster, job, resource) (${growthOf("store_resource_version")} or ${growthOf("informer_store_resource_version")})`,
          },
        ],
      },
      {
        type: "graph",
        title: "Failed watches and lists",
        description: "After each failure, the cache is stale until a retry succeeds.",
        unit: "ops",
        width: 12,
        queries: [
          {
            name: "watch",
            expr: rateOf("stalewatch_watch_restarts_total", `${PROCESS}, reason!~"ended|relist"`, "job, resource"),
          },
          { name: "list", expr: rateOf("stalewatch_list_failures_total", PROCESS, "job, resource") },
        ],
      },
      {
        type: "graph",
        title: "Lost watch events",
        description: "Changes that a relist found and the watch had not delivered.",
        unit: "ops",
        width: 12,
        queries: [{ expr: rateOf("stalewatch_missed_watch_events_total", PROCESS, "job, resource") }],
      },
    ],
    "How late are requeues?": [
      {
        type: "graph",
        title: "Requeues by result",
        description:
          "Fired on time, superseded by an earlier event, or dropped at shutdown. If most are superseded, the interval can be longer.",
        unit: "ops",
        width: 12,
        queries: [{ expr: rateOf("requeues_total", CONTROLLER, `${BY}, interval, outcome`, exceptSidecar) }],
      },
      {
        type: "graph",
        title: "Requested delay",
        description: "The delay that reconciles request, and the configured duration of the interval.",
        unit: "s",
        width: 12,
        queries: [
          { name: "mean", expr: `${requestedDelays("sum")} / ${requestedDelays("count")}` },
          {
            name: "configured",
            expr: `max by (cluster, ${BY}, interval) (${exceptSidecar(`requeue_interval_seconds{${CONTROLLER}}`)})`,
          },
        ],
      },
    ],
    "Do the controllers run on time?": [
      needsSidecar({
        title: "Missing leaders",
        description: "Leases that no replica renews. The dashboard Jobs and CronJobs names them.",
        ...problemCount(
          `group by (cluster, object_namespace, name) (stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, reason="LeaseNotRenewed"})`,
        ),
      }),
      {
        type: "stat",
        title: "Lateness of requeues",
        description: "The 99th percentile of the controller whose requeues run latest.",
        unit: "s",
        redFrom: 30,
        queries: [{ expr: `max(${quantileOf(0.99, "requeue_lateness_seconds", CONTROLLER, BY, exceptSidecar).expr})` }],
      },
      needsSidecar(latenessOfRuns),
    ],
    "Do the queues drain?": queuePanels(exceptSidecar),
    "Is the API server or the process slow?": [
      {
        type: "graph",
        title: "Requests",
        description: "By status code, including retries. <error> means no response.",
        unit: "reqps",
        queries: [{ expr: rateOf("rest_client_requests_total", PROCESS, "job, code") }],
      },
      {
        title: "Request latency",
        description: "Includes waits for the client's rate limiter and retries, but no watches.",
        ...durationGraph("rest_client_request_duration_seconds", PROCESS, "job"),
      },
      {
        type: "graph",
        title: "Event loop delay",
        description: "Above 50 ms, a process needs more CPU. Its caches may be stale.",
        unit: "s",
        queries: [
          {
            expr: `max by (cluster, job) (nodejs_eventloop_lag_p99_seconds{${PROCESS}} and on (cluster, instance) stalewatch_build_info{${PROCESS}})`,
          },
        ],
      },
    ],
    ...sidecarRow(queuePanels(onlySidecar)),
  },
};
