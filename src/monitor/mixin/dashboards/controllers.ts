import { LONGEST_WAIT, withSilentWatches } from "../own-staleness.ts";
import { answerPanels } from "./answers.ts";
import {
  CLUSTER,
  CONTROLLER,
  controllerVariables,
  type DashboardSpec,
  durations,
  fromSidecar,
  ofEachQueue,
  problems,
  PROCESS,
  quantileOf,
  queuedObjects,
  rateOf,
  silentClusters,
} from "./panels.ts";

const CACHE = "cluster, target, group, resource";
const STALE = `stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"} == 1`;
const LOWER_BOUND = `stalewatch_cache_lag_lower_bound_seconds{${CLUSTER}}`;
/** The upper bound of a following cache is only the age of the last probe. */
const UPPER_BOUND = `stalewatch_cache_lag_upper_bound_seconds{${CLUSTER}} unless ignoring (state) stalewatch_cache_state{${CLUSTER}, state="following"} == 1`;
const BY = "job, controller";
/** Of the replica that is furthest behind. A cache that has not synced has the version 0. */
const CACHE_VERSION = `min by (cluster, job, group, resource) ((store_resource_version{${PROCESS}} or informer_store_resource_version{${PROCESS}}) > 0)`;
const HEAD = `max by (cluster, group, resource) (stalewatch_head_resource_version{${CLUSTER}})`;

const WAITS = `${LONGEST_WAIT}{${PROCESS}}`;
/** A cache lags at least as long as its controller has waited for a write. */
const asTarget = (waits: string): string => `label_replace(${waits}, "target", "$1", "job", "(.*)")`;
const inState = (state: string, waits: string): string => `label_replace(${waits}, "state", "${state}", "", "")`;
const SILENT = withSilentWatches(WAITS, PROCESS);
/** The stale caches that only their controllers report. The limit is the default of --lag-budget. */
const OWN_STALE = `(${asTarget(`${inState("stalled", SILENT)} or ${inState("lagging", `${WAITS} > 30 unless (${SILENT})`)}`)} unless on (cluster, group, resource) ${STALE})`;
const SIDECAR = `stalewatch_check_threshold_seconds{${CLUSTER}, check="job-failed"}`;
/** If a sidecar has stopped, controllers cannot give the all-clear for the caches that it has watched. */
const OBSERVERS = `${SIDECAR} or (${WAITS} unless on (cluster) last_over_time(${SIDECAR}[1d]))`;

export const controllersDashboard: DashboardSpec = {
  name: "controllers",
  title: "Controllers",
  question: "Do the controllers answer, which caches are stale, how late are requeues, and do the queues drain?",
  variables: controllerVariables,
  rows: {
    "Is anything wrong?": [
      {
        title: "Stale caches",
        description:
          "Caches that exceed --lag-budget, receive no changes or have never synced. Without the sidecar, only caches of the library that lack their controller's writes for 30 s, or whose watches keep falling silent.",
        ...problems(`group by (${CACHE}) (${STALE} or ${OWN_STALE})`, OBSERVERS),
      },
      fromSidecar({
        title: "Missing leaders",
        description: "Leases that no replica renews. The dashboard Jobs and CronJobs names them.",
        ...problems(
          `group by (cluster, object_namespace, name) (stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, reason="LeaseNotRenewed"})`,
        ),
      }),
      fromSidecar({
        title: "Targets down",
        description: "Processes that the sidecar cannot scrape. The lag of their caches is unknown.",
        ...problems(`max by (cluster, target) (stalewatch_target_up{${CLUSTER}}) == 0`),
      }),
      {
        type: "stat",
        title: "Deepest queue",
        description:
          "Objects that wait for a worker of one controller, at the lowest point of the last few scrapes, so that a short resync does not count.",
        unit: "short",
        redFrom: 21,
        queries: [
          {
            expr: `max(sum by (cluster, ${BY}) (min_over_time(workqueue_depth{${CONTROLLER}, controller!=""}[$__rate_interval])))`,
          },
        ],
      },
      {
        type: "stat",
        title: "Lateness of requeues",
        description: "The 99th percentile of the controller whose requeues run latest.",
        unit: "s",
        redFrom: 30,
        queries: [{ expr: `max(${quantileOf(0.99, "requeue_lateness_seconds", CONTROLLER, BY).expr})` }],
      },
      silentClusters,
      {
        type: "graph",
        title: "Skipped reconciles",
        description:
          "By the cache that did not yet contain the controller's latest writes. Some are normal after many writes, a steady rate is not. The dots link to traces of skipped reconciles.",
        unit: "ops",
        queries: [
          { expr: rateOf("stale_sync_skips_total", CONTROLLER, `${BY}, resource`), exemplars: true },
          {
            expr: `max by (cluster, target, controller, resource) (rate(stalewatch_target_stale_sync_skips_total{${CLUSTER}}[$__rate_interval]))`,
          },
        ],
      },
      fromSidecar({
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
        ...durations("requeue_lateness_seconds", CONTROLLER, `${BY}, interval`),
      },
      ...answerPanels.map(fromSidecar),
      {
        type: "table",
        title: "Caches that are stale now",
        description:
          "The target self is the sidecar. A controller that reports its own cache has the name of its scrape job. For details, run: stalewatch lag",
        unit: "s",
        queries: [
          {
            name: "Lag at least",
            expr: `max by (${CACHE}, state) ((${STALE}) * ignoring (state) group_left () (${LOWER_BOUND} or stalewatch_cache_unsynced_seconds{${CLUSTER}}) or ${OWN_STALE})`,
          },
        ],
      },
    ],
    "Which caches are stale?": [
      {
        type: "graph",
        title: "Lag",
        description:
          "The lag of each target's worst cache is between these bounds. A lower bound that grows steadily means that a watch is dead. Without the sidecar, the lower bound is the time for which a controller has waited for its own writes. The upper bound needs the sidecar, and omits caches in the state following, which miss no change but are probed rarely.",
        unit: "s",
        queries: [
          { name: "at least", expr: `max by (cluster, target) (${LOWER_BOUND} or ${asTarget(WAITS)})` },
          { name: "at most", expr: `max by (cluster, target) (${UPPER_BOUND})` },
        ],
      },
      {
        title: "Wait for a stale cache",
        description:
          "Time from the first skipped reconcile of an object until the cache contains the controller's writes.",
        ...durations("stale_sync_wait_seconds", CONTROLLER, `${BY}, resource`),
      },
      {
        type: "graph",
        title: "Increase of resourceVersion",
        description: "Per second. A cache that stays at 0 while others increase has probably lost its watch.",
        unit: "short",
        queries: [
          { expr: `max by (cluster, job, resource) (deriv(store_resource_version{${PROCESS}}[$__rate_interval]))` },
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
        queries: [{ expr: rateOf("requeues_total", CONTROLLER, `${BY}, interval, outcome`) }],
      },
      {
        type: "graph",
        title: "Requested delay",
        description: "The delay that reconciles request, and the configured duration of the interval.",
        unit: "s",
        width: 12,
        queries: [
          quantileOf(0.5, "requeue_delay_seconds", CONTROLLER, `${BY}, interval`),
          { name: "configured", expr: `max by (cluster, ${BY}, interval) (requeue_interval_seconds{${CONTROLLER}})` },
        ],
      },
    ],
    "Do the queues drain?": [
      queuedObjects,
      {
        title: "Time in the queue",
        description: "Time that objects wait for a worker. Changes take effect this much later.",
        ...durations("workqueue_queue_duration_seconds", `${CONTROLLER}, controller!=""`, BY),
      },
      {
        type: "graph",
        title: "Longest reconcile in progress",
        description: "If it grows steadily, the reconcile hangs.",
        unit: "s",
        queries: [
          {
            expr: `max by (cluster, ${BY}) (${ofEachQueue("workqueue_longest_running_processor_seconds")})`,
          },
        ],
      },
      {
        type: "graph",
        title: "Reconciles by result",
        description: "Errors are retried with backoff. Skipped reconciles count as requeue_after.",
        unit: "ops",
        width: 12,
        queries: [{ expr: rateOf("controller_runtime_reconcile_total", CONTROLLER, `${BY}, result`) }],
      },
      {
        title: "Duration of reconciles",
        description: "The dots link to traces of single reconciles.",
        width: 12,
        ...durations("controller_runtime_reconcile_time_seconds", CONTROLLER, BY),
      },
    ],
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
        ...durations("rest_client_request_duration_seconds", PROCESS, "job"),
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
  },
};
