// The counts at the top, and the table of problems. Both use the same conditions, so that they agree.
import { withLabel } from "../promql.ts";
import { ADVICE } from "../stale-reasons.ts";
import {
  CLUSTER,
  type Color,
  exceptSidecar,
  needsSidecar,
  type PanelSpec,
  problemCount,
  PROCESS,
  SIDECAR,
} from "./panels.ts";
import { BACKLOG, QUEUE } from "./queues.ts";
import { CACHE_OBSERVERS, LAG_IN_PROGRAMS, LAG_IN_SIDECAR, STALE_CACHES } from "./stale-caches.ts";

/** For a row without a time. VictoriaMetrics would drop a series with NaN. */
const NO_AGE = -1;

/** By the value of the label `state`. The table has the words, so that its queries stay short. */
const PROBLEMS = {
  unreachable: ["red", "API server down", "The sidecar gets no answer from it, or only server errors."],
  leaderless: ["red", "No leader", "No replica holds its Lease, so none of its controllers runs. Check its pods."],
  down: ["red", "Process down", "Prometheus cannot scrape any of its replicas. Check its pods."],
  stalled: ["red", "Cache stalled", "Its watch is dead, so it acts on old objects. Restart the process."],
  rewind: [
    "red",
    "Cache rewound",
    "The cache may have changes that a restore of etcd has removed. Restart the process.",
  ],
  never_synced: ["red", "Cache not synced", "The first list has never ended. Check its permissions and its log."],
  lagging: ["red", "Cache lagging", "Changes reach the cache late. Check its CPU, its network and the API server."],
  stopped: ["red", "Stopped", "A reconcile hangs and no other finishes, while objects wait in the queue."],
  "no-answer": ["red", "No answer", "For the reason, run: stalewatch controllers"],
  "write-loop": ["orange", "Write loop", "For the object, run: stalewatch controllers"],
  hung: ["orange", "Reconcile hangs", "One reconcile has not returned, and blocks its object and its worker."],
  failing: ["orange", "Reconciles fail", "Most of its reconciles return an error. Read its log."],
  backlog: [
    "red",
    "Queue backlog",
    `Over ${BACKLOG} objects keep waiting for a worker. The dashboard Sync period shows why.`,
  ],
  silent: ["red", "Sidecar silent", "It has stopped sending metrics, so its findings are missing here."],
  unscraped: ["red", "Target down", "The sidecar cannot scrape it. For the reason, run: stalewatch lag"],
  unmeasured: [
    "red",
    "Not measured",
    "The sidecar cannot tell the state of its caches. For the reason, run: stalewatch lag",
  ],
  unobserved: ["blue", "Lag unknown", "It exports no state of its caches. To measure them, add the sidecar."],
  absent: [
    "blue",
    "No metrics",
    "Prometheus has none of a controller or the sidecar. Check the data source and the filters.",
  ],
  // These need a long history, so they come from the alerts if the rules are installed.
  StalewatchApiServerStale: ["red", "API server stale", "Its watch cache lags, or differs from etcd."],
  StalewatchWatchStalled: ["red", "Watch stalled", "A cache has had no working watch. The alert has the first step."],
  StalewatchWatchLagging: ["orange", "Watch late", ADVICE.late.join(" ")],
  StalewatchWatchFailing: [
    "orange",
    "Watch fails",
    "Its lists or watches keep failing. Check its permissions and its log.",
  ],
  StalewatchEventsLost: ["orange", "Events lost", "A relist has found changes that its watch had not delivered."],
  StalewatchStaleSkips: ["orange", "Skips reconciles", "It keeps waiting for its own writes to reach its cache."],
  StalewatchStaleReads: ["orange", "Slow reads", "Its reads keep waiting for its own writes to reach its cache."],
  StalewatchReconcileErrors: [
    "orange",
    "Many errors",
    "Over a tenth of its reconciles have failed for a long time. Read its log.",
  ],
} as const satisfies Readonly<Record<string, readonly [color: Color, what: string, why: string]>>;

/** The labels of a series that become the cells of its row. */
interface ProblemRow {
  /** Sets the label `state`, if the series do not have it. */
  readonly problem?: keyof typeof PROBLEMS;
  readonly stateFrom?: string;
  readonly programFrom?: string;
  readonly partFrom?: string;
}

function copied(from: string | undefined, to: string, expr: string): string {
  return from ? `label_replace(${expr}, "${to}", "$1", "${from}", "(.+)")` : expr;
}

/** Turns series whose value is the age of a problem into rows. Without a message, they get their state in its place. */
function rows(seconds: string, { problem, stateFrom, programFrom, partFrom }: ProblemRow = {}): string {
  const named = copied(partFrom, "resource", copied(programFrom, "target", seconds));
  const withState = problem ? withLabel("state", problem, named) : copied(stateFrom, "state", named);
  return byRow(copied("state", "message", withState));
}

/** Like `rows`, for a program's own caches. A reason gets a prefix, because some problems have the same names. */
function ownCacheRows(seconds: string): string {
  const named = copied("state", "message", copied("job", "target", seconds));
  return byRow(`label_replace(${named}, "message", "reason $1", "reason", "(.+)")`);
}

function byRow(series: string): string {
  return `sort_desc(max by (cluster, state, target, resource, message) (${series}))`;
}

/** For the series of `affected`, returns the time since `value` was last healthy, or else for how long it has existed, up to an hour. */
function lasting(affected: string, value: string, isHealthy: string): string {
  const sinceHealthy = `time() - max_over_time(timestamp(${value} ${isHealthy})[1h:15s])`;
  return `(${sinceHealthy} or 15 * count_over_time(${value}[1h:15s])) and ${affected}`;
}

const OF_QUEUE = "cluster, job, name";
const RECENT_SIDECAR = `last_over_time(${SIDECAR}[1d])`;

const EXPIRED_LEASES = `min by (cluster, object_namespace, name) (stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, reason="LeaseNotRenewed"})`;
const LEADERS = `max by (${OF_QUEUE}) (leader_election_master_status{${PROCESS}})`;
const WITHOUT_LEADER = `(${LEADERS} == 0 unless on (cluster, name) ${EXPIRED_LEASES})`;

const UP = `max by (cluster, job) (up{${PROCESS}})`;
const DOWN = `(${UP} == 0 and on (cluster, job) last_over_time(workqueue_adds_total{${CLUSTER}}[1d]) unless on (cluster, job) ${RECENT_SIDECAR})`;

const LONGEST = `max by (${OF_QUEUE}) (workqueue_longest_running_processor_seconds{${QUEUE}})`;
const STOPPED = `(${LONGEST} > 120 and on (${OF_QUEUE}) workqueue_depth{${CLUSTER}} > 0 unless on (${OF_QUEUE}) increase(workqueue_work_duration_seconds_count{${CLUSTER}}[2m]) > 0)`;

const DEPTH = `sum by (${OF_QUEUE}) (workqueue_depth{${QUEUE}})`;
const LOWEST_DEPTH = `sum by (${OF_QUEUE}) (${exceptSidecar(`min_over_time(workqueue_depth{${QUEUE}}[$__rate_interval])`)})`;

function reconciles(matchers: string): string {
  return `sum by (cluster, job, controller) (increase(controller_runtime_reconcile_total{${matchers}}[2m]))`;
}

const ERRORS = reconciles(`${PROCESS}, result="error"`);
const FAILING = `${reconciles(`${CLUSTER}, result="error"`)} > 2 > ${reconciles(`${CLUSTER}, controller=~"$controller"`)} / 2`;

const FINDING_SINCE = "stalewatch_controller_finding_since_timestamp_seconds";
const FINDINGS = `${FINDING_SINCE}{${CLUSTER}, severity!="info"}`;
const OF_FINDING = "cluster, controller, check";
/** Two replicas of the sidecar may have different messages. */
const MESSAGES = `topk by (${OF_FINDING}) (1, stalewatch_controller_finding_info{${CLUSTER}})`;
const WITH_MESSAGES = `${FINDINGS} * on (${OF_FINDING}) group_left (message) ${MESSAGES} or ${copied("check", "message", `${FINDINGS} unless on (${OF_FINDING}) ${MESSAGES}`)}`;

const TARGET_UP = `max by (cluster, target) (stalewatch_target_up{${CLUSTER}})`;
const MEASURED = `max by (cluster, target) (stalewatch_target_measurement_status{${CLUSTER}})`;

const ALERT_NAMES = Object.keys(PROBLEMS).flatMap((name) => /^Stalewatch(.+)/.exec(name)?.slice(1) ?? []);
const ALERTED = `ALERTS{${CLUSTER}, alertstate="firing", alertname=~"Stalewatch(${ALERT_NAMES.join("|")})"}`;
/** The row of a stale cache says the same as the alert about its watch. */
const REPEATED = Object.entries({ StalewatchWatchStalled: "stalled|never_synced", StalewatchWatchLagging: "lagging" })
  .map(([alert, states]) =>
    withLabel("alertname", alert, `stalewatch_own_cache_state{${CLUSTER}, state=~"${states}"} == 1`),
  )
  .join(" or ");

/** The column "Why", by the value of the label `message`. */
const EXPLANATIONS: readonly (readonly [message: string, text: string])[] = [
  ...Object.entries(PROBLEMS).map(([state, [, , text]]) => [state, text] as const),
  ...Object.entries(ADVICE).map(([reason, advice]) => [`reason ${reason}`, `${reason}: ${advice.join(" ")}`] as const),
];

const QUEUES = `workqueue_adds_total{${PROCESS}}`;
const IN_QUEUE: ProblemRow = { programFrom: "job", partFrom: "name" };

/** Causes come before their effects. */
const ROWS: readonly string[] = [
  rows(`stalewatch_api_server_unreachable_seconds{${CLUSTER}} > 0`, { problem: "unreachable" }),
  rows(`time() - ${EXPIRED_LEASES}`, { problem: "leaderless", programFrom: "name", partFrom: "object_namespace" }),
  rows(lasting(WITHOUT_LEADER, LEADERS, "> 0"), { problem: "leaderless", ...IN_QUEUE }),
  rows(lasting(DOWN, UP, "> 0"), { problem: "down", programFrom: "job" }),
  rows(`topk by (cluster, target) (1, ${LAG_IN_SIDECAR})`),
  ownCacheRows(`topk by (cluster, job) (1, ${LAG_IN_PROGRAMS})`),
  rows(STOPPED, { problem: "stopped", ...IN_QUEUE }),
  byRow(
    copied(
      "check",
      "state",
      copied("controller", "resource", copied("program", "target", `time() - (${WITH_MESSAGES})`)),
    ),
  ),
  rows(`${LONGEST} > 300 unless ${STOPPED}`, { problem: "hung", ...IN_QUEUE }),
  rows(lasting(FAILING, ERRORS, "== 0"), { problem: "failing", programFrom: "job", partFrom: "controller" }),
  rows(
    `time() - ALERTS_FOR_STATE{${CLUSTER}} and ignoring (alertstate) ${ALERTED} unless on (cluster, job, alertname) (${REPEATED})`,
    { stateFrom: "alertname", programFrom: "job", partFrom: "controller" },
  ),
  rows(lasting(`${LOWEST_DEPTH} > ${BACKLOG}`, DEPTH, `<= ${BACKLOG}`), { problem: "backlog", ...IN_QUEUE }),
  rows(`time() - max by (cluster) (max_over_time(timestamp(${SIDECAR})[1d:15s])) unless on (cluster) ${SIDECAR}`, {
    problem: "silent",
  }),
  rows(lasting(`${TARGET_UP} == 0`, TARGET_UP, "> 0"), { problem: "unscraped" }),
  rows(lasting(`(${MEASURED} == 0 unless ${TARGET_UP} == 0)`, MEASURED, "> 0"), { problem: "unmeasured" }),
  rows(
    `${NO_AGE} * group by (cluster, job) (${QUEUES}) unless on (cluster, job) (${CACHE_OBSERVERS}) unless on (cluster) ${RECENT_SIDECAR}`,
    { problem: "unobserved", programFrom: "job" },
  ),
  // The other caches of a program must not push other problems off the screen. Grafana merges the repeated rows.
  rows(LAG_IN_SIDECAR),
  ownCacheRows(LAG_IN_PROGRAMS),
  rows(`${NO_AGE} * absent(${QUEUES} or stalewatch_build_info{${CLUSTER}})`, { problem: "absent" }),
];

export const problems: PanelSpec = {
  type: "table",
  title: "Problems",
  description:
    "Causes come before their effects, and the other stale caches of a program come last. For a cache, the time is its lag. A program that reports for itself has the name of its scrape job.",
  unit: "s",
  height: 6,
  noValue: "No problem found in the caches, controllers, leaders and queues that report",
  queries: ROWS.map((expr) => ({ name: "For at least", expr })),
  columns: [
    {
      heading: "Problem",
      label: "state",
      width: 150,
      verdicts: Object.fromEntries(Object.entries(PROBLEMS).map(([state, [color, text]]) => [state, { color, text }])),
    },
    {
      heading: "Program",
      label: "target",
      width: 200,
      links: [
        { title: "Show only the scrape job of this name", dashboard: "controllers", variables: { job: "target" } },
        { title: "Open the status page", statusPath: "/" },
      ],
    },
    { heading: "Cache or controller", label: "resource", width: 190 },
    {
      heading: "Why",
      label: "message",
      width: 400,
      grows: true,
      verdicts: Object.fromEntries(EXPLANATIONS.map(([message, text]) => [message, { color: "text", text }])),
    },
    { heading: "For at least", width: 110, verdicts: { [NO_AGE]: { color: "text", text: "–" } } },
  ],
};

/** Who can show that nothing is wrong: a sidecar, or the programs themselves unless a sidecar has stopped within the last day. */
function sidecarOr(programs: string): string {
  return `${SIDECAR} or (${programs}) unless on (cluster) ${RECENT_SIDECAR}`;
}

export const verdicts: readonly PanelSpec[] = [
  {
    title: "Stale caches",
    description:
      "Caches that exceed --lag-budget, receive no changes or have never synced. Without the sidecar, only those that the library or the Go package reports for its own program.",
    width: 5,
    ...problemCount(STALE_CACHES, sidecarOr(CACHE_OBSERVERS)),
  },
  {
    title: "Stopped controllers",
    description:
      "Controllers that do not answer changes, which needs the sidecar, or that have finished no reconcile for two minutes while objects wait. A program that is down counts as one.",
    width: 5,
    ...problemCount(
      `group by (cluster, controller) (${FINDING_SINCE}{${CLUSTER}, severity!="info", check="no-answer"}) or ${STOPPED} or ${DOWN}`,
      sidecarOr(`workqueue_depth{${CLUSTER}}`),
    ),
  },
  {
    title: "Missing leaders",
    description:
      "Leases that no replica renews. Without the sidecar, only those of the programs that Prometheus scrapes.",
    width: 5,
    noValue: "no Lease seen",
    ...problemCount(`${EXPIRED_LEASES} or ${WITHOUT_LEADER}`, sidecarOr(LEADERS)),
  },
  {
    type: "stat",
    title: "Deepest queue",
    description:
      "Objects that wait for a worker of one controller, at the lowest point of the last few scrapes, so that a short resync does not count.",
    unit: "short",
    width: 5,
    redFrom: BACKLOG + 1,
    queries: [{ expr: `max(${LOWEST_DEPTH})` }],
  },
  needsSidecar({
    title: "Targets down",
    description:
      "Processes that the sidecar cannot scrape, or that are up but cannot be measured, so that a stale cache would not show.",
    // An older sidecar has only the second metric.
    ...problemCount(`${MEASURED} == 0 or ${TARGET_UP} == 0`),
  }),
];
