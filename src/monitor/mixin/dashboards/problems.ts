// The counts at the top, and the table of problems. Both use the same conditions, so that they agree.
import {
  allReconciles,
  controllerProcesses,
  crashLoops,
  downPrograms,
  errorsWithoutConflicts,
  INSTANCE,
  JOB,
  jobAsName,
  LEADER,
  PROGRAM,
  queueAsController,
  scraped,
  type SeriesSource,
  WORKERS,
} from "../definitions.ts";
import { relabel, withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, FIRING, needsSidecar, type PanelSpec, problemCount, PROCESS, SIDECAR } from "./panels.ts";
import { EXPLANATIONS, wordsFor } from "./problem-words.ts";
import { exceptStandbys, highestOf, IN_CLUSTER, labeled, NAMES, WITH_CONTROLLERS, withProgram } from "./programs.ts";
import { BACKLOG, QUEUE } from "./queues.ts";
import {
  CACHE_OBSERVERS,
  LATE_WITHOUT_STATE,
  ofOwnCaches,
  OWN_STALE,
  OWN_STALE_STATES,
  programAsTarget,
  STALE_CACHES,
  STALE_STATES,
  WITH_REASON,
  withSidecarNamed,
} from "./stale-caches.ts";

/** For a row without a time. VictoriaMetrics would drop a series with NaN. */
const NO_AGE = -1;

function copied(from: string, to: string, expr: string): string {
  return `label_replace(${expr}, "${to}", "$1", "${from}", "(.+)")`;
}

/** Turns series whose value is the age of a problem into rows. Their `state` also selects the text of "Why". */
function rows(seconds: string): string {
  return byRow(copied("state", "message", seconds));
}

function byRow(series: string): string {
  return `sort_desc(max by (cluster, namespace, state, target, resource, message) (${series}))`;
}

function ofControllers(series: string): string {
  return copied("controller", "resource", programAsTarget(series));
}

/** Returns the time since `value` was last healthy, or else for how long it has existed, up to an hour. */
function ageOf(value: string, isHealthy: string): string {
  return `(time() - max_over_time(timestamp(${value} ${isHealthy})[1h:15s]) or 15 * count_over_time(${value}[1h:15s]))`;
}

const RECENT_SIDECAR = `last_over_time(${SIDECAR}[1d])`;

const EXPIRED_LEASES = `min by (cluster, object_namespace, name) (stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, reason="LeaseNotRenewed"})`;
const LEASES = copied("object_namespace", "namespace", EXPIRED_LEASES);
const CANDIDATES = `${LEADER}{${PROCESS}}`;
const LEASE = "cluster, namespace, name";
const LEADERS = `max by (${LEASE}) (${CANDIDATES})`;
/** During a rollout, the holder of a lease may export another name than its standby. */
const IS_HELD = `${CANDIDATES} + on (${JOB}, name) group_left () max by (${JOB}, name) (${CANDIDATES})`;
const WITHOUT_LEADER = `(${highestOf(IS_HELD, "name", CANDIDATES)} == 0 unless on (${LEASE}) ${LEASES})`;

const OUTAGES = labeled("state", {
  ApiServerUnreachable: `max by (cluster) (stalewatch_api_server_unreachable_seconds{${CLUSTER}}) > 0`,
  LeaderMissing: `${copied("name", "target", `time() - ${LEASES}`)} or ${programAsTarget(`${WITHOUT_LEADER} + on (${LEASE}) group_left () ${ageOf(LEADERS, "> 0")}`)}`,
});

/** A process that is down exports nothing, so its name comes from the last day. */
const LAST_NAMES = `${NAMES} or last_over_time(${NAMES}[1d]) unless on (${INSTANCE}) (${NAMES} or up{${CLUSTER}} == 1)`;
const LAST_DAY: SeriesSource = {
  ...IN_CLUSTER,
  withProgram: (expr) => `(${withProgram(expr, `last_over_time(${WORKERS}{${PROCESS}}[1d])`, LAST_NAMES)})`,
};
/** The scrape jobs that had queues and in which no target answers. This also covers programs of client-go. */
const JOBS_DOWN = jobAsName(
  `max by (${JOB}) (up{${PROCESS}}) == 0 and on (${JOB}) last_over_time(workqueue_adds_total{${CLUSTER}}[1d]) unless on (${JOB}) ${RECENT_SIDECAR}`,
);
/** A program with live replicas has the row "No leader" instead. */
const DOWN = `group by (${PROGRAM}) ((${downPrograms(LAST_DAY)}) <= 0 or ${JOBS_DOWN} unless on (${JOB}) ${controllerProcesses(LAST_DAY, "1d")})`;

function staleFor(caches: string, states: string): string {
  return `(${caches}) * ignoring (state, reason) group_left () ${ageOf(`max without (state) (${states})`, "== 0")}`;
}

const OWN_CACHES = programAsTarget(ofOwnCaches(`${staleFor(WITH_REASON, OWN_STALE_STATES)} or ${LATE_WITHOUT_STATE}`));
/** The namespace of these series is that of the sidecar. */
const MEASURED_CACHES = `max by (cluster, target, resource, state) (${withSidecarNamed(staleFor(`${STALE_STATES} == 1`, STALE_STATES))})`;
/** The many caches of one program must not push other problems off the screen. */
const OLDEST_CACHES = `topk by (cluster, namespace, target, state, reason) (1, ${OWN_CACHES}\nor ${MEASURED_CACHES})`;

const DEPTH = `sum without (priority) (workqueue_depth{${QUEUE}})`;
const LOWEST_DEPTH = exceptStandbys(
  `sum without (priority) (min_over_time(workqueue_depth{${QUEUE}}[5m])) and ${DEPTH}`,
);
const LONGEST = `workqueue_longest_running_processor_seconds{${QUEUE}}`;
const STOPPED = `(${LONGEST} > 120 and ${DEPTH} > 0 unless increase(workqueue_work_duration_seconds_count{${CLUSTER}}[5m]) > 0)`;

const QUEUE_PROBLEMS = labeled("state", {
  ControllerStopped: STOPPED,
  WorkerHung: `${LONGEST} > 300 unless ${STOPPED}`,
  QueueNotDraining: `${ageOf(DEPTH, `<= ${BACKLOG}`)} and ${LOWEST_DEPTH} > ${BACKLOG}`,
});

function increaseOf(counter: string): string {
  return `increase(${counter}[5m])`;
}

const FAILING = `${errorsWithoutConflicts(IN_CLUSTER, increaseOf)} > 2 > ${allReconciles(scraped(CONTROLLER), increaseOf)} / 2`;

const FINDING_SINCE = "stalewatch_controller_finding_since_timestamp_seconds";
const FINDINGS = `${FINDING_SINCE}{${CLUSTER}, severity!="info"}`;
const OF_FINDING = "cluster, controller, check";
/** Two replicas of the sidecar may have different messages. */
const MESSAGES = `topk by (${OF_FINDING}) (1, stalewatch_controller_finding_info{${CLUSTER}})`;
const WITH_MESSAGES = `${FINDINGS} * on (${OF_FINDING}) group_left (message) ${MESSAGES} or ${copied("check", "message", `${FINDINGS} unless on (${OF_FINDING}) ${MESSAGES}`)}`;

const TARGET_UP = `max by (cluster, target) (stalewatch_target_up{${CLUSTER}})`;
const MEASURED = `max by (cluster, target) (stalewatch_target_measurement_status{${CLUSTER}})`;

const QUEUES = `workqueue_adds_total{${PROCESS}}`;
const UNOBSERVED = `${NO_AGE} * group by (${INSTANCE}) (${QUEUES}) unless on (${INSTANCE}) (${CACHE_OBSERVERS}) unless on (cluster) ${RECENT_SIDECAR}`;

const BLIND_SPOTS = labeled("state", {
  Down: `time() - max by (cluster) (max_over_time(timestamp(${SIDECAR})[1d:15s])) unless on (cluster) ${SIDECAR}`,
  TargetDown: `${ageOf(TARGET_UP, "> 0")} and ${TARGET_UP} == 0`,
  unmeasured: `${ageOf(MEASURED, "> 0")} and ${MEASURED} == 0 unless ${TARGET_UP} == 0`,
  unobserved: programAsTarget(withProgram(UNOBSERVED, WITH_CONTROLLERS)),
  absent: `${NO_AGE} * absent(${QUEUES} or stalewatch_build_info{${CLUSTER}})`,
});

function alerts(names: string): string {
  return `ALERTS{${CLUSTER}, alertname=~"Stalewatch(${names})"}`;
}

/** The alerts for which the same program has a row that says more. */
const EXPLAINED = [
  `${alerts("WatchStalled|WatchLagging")} and on (${PROGRAM}) ${OWN_STALE}`,
  `${alerts("Cache.+")} and on (cluster, target) ${STALE_STATES} == 1`,
  `${alerts("ControllerNotAnswering|WriteLoop")} and on (cluster, program) ${FINDINGS}`,
].join(" or ");
const ABOUT_PROGRAMS = `ALERTS{${FIRING}, alertname=~"Stalewatch.+", alertname!~"Stalewatch(Job.+|OldFindings|SeriesDropped|Test.*)"}`;
const ALERT_AGES = relabel(
  `time() - ALERTS_FOR_STATE{${CLUSTER}} and ignoring (alertstate) (${ABOUT_PROGRAMS} unless (${EXPLAINED}))`,
  ["state", "$1", "alertname", "Stalewatch(.+)"],
  ["target", "$1", "job", "(.+)"],
  ["target", "$1", "owner_name", "(.+)"],
);

/** Causes come before their effects. Grafana merges the row of an alert into an equal one, which then has the age of the alert. */
const ROWS: readonly string[] = [
  rows(OUTAGES),
  rows(withLabel("state", "ControllerDown", programAsTarget(`${NO_AGE} * ${DOWN}`))),
  // A reason gets a prefix, because it may have the name of a problem.
  byRow(relabel(OLDEST_CACHES, ["message", "$1", "state", "(.+)"], ["message", "reason $1", "reason", "(.+)"])),
  byRow(copied("check", "state", ofControllers(`time() - min without (namespace) (${WITH_MESSAGES})`))),
  rows(withLabel("state", "ReconcileErrors", ofControllers(withProgram(`0 * (${FAILING}) + ${NO_AGE}`)))),
  rows(ofControllers(withProgram(queueAsController(QUEUE_PROBLEMS), WITH_CONTROLLERS))),
  rows(withSidecarNamed(ofControllers(ALERT_AGES))),
  rows(BLIND_SPOTS),
];

export const problems: PanelSpec = {
  type: "table",
  title: "Problems",
  description:
    "Lists the problems that the metrics show now, and each firing alert about a program. Causes come before their effects. If several caches of a program have the same problem, it lists the oldest, and the folded row below has all. The sidecar's rows are filtered only by cluster.",
  unit: "s",
  height: 7,
  noValue: "No problem found in the caches, controllers, leaders and queues that report",
  queries: ROWS.map((expr) => ({ name: "For at least", expr })),
  columns: [
    {
      heading: "Problem",
      label: "state",
      width: 150,
      verdicts: wordsFor(),
    },
    {
      heading: "Program",
      label: "target",
      width: 200,
      links: [{ title: "Open the status page", statusPath: "/" }],
    },
    {
      heading: "Namespace",
      label: "namespace",
      width: 150,
      links: [{ title: "Show only this namespace", dashboard: "controllers", variables: { namespace: "namespace" } }],
    },
    { heading: "Cache or controller", label: "resource", width: 190 },
    {
      heading: "Why",
      label: "message",
      width: 400,
      grows: true,
      verdicts: EXPLANATIONS,
    },
    { heading: "For at least", width: 110, unit: "dtdurations", verdicts: { [NO_AGE]: { color: "text", text: "–" } } },
  ],
};

/** Who can show that nothing is wrong: a sidecar, or the programs themselves unless a sidecar has stopped within the last day. */
function sidecarOr(programs: string): string {
  return `${SIDECAR} or (${programs}) unless on (cluster) ${RECENT_SIDECAR}`;
}

const STOPPED_QUEUES = `group by (cluster, namespace, instance, name) (${STOPPED} and on (${INSTANCE}) (${WITH_CONTROLLERS}))`;
const UP = `(up{${CLUSTER}} unless on (${INSTANCE}) ${crashLoops(IN_CLUSTER)} or 0 * up{${CLUSTER}}) unless on (cluster, job, instance) ${RECENT_SIDECAR}`;
const HAD_CONTROLLERS = `last_over_time(${WORKERS}{${PROCESS}}[1d]) or last_over_time(${QUEUES}[1d])`;
/** A short form of `DOWN`. A program whose targets are gone counts only with its alert. */
const NOT_UP = `max by (${PROGRAM}) (${withProgram(UP, HAD_CONTROLLERS, LAST_NAMES)}) == 0 or group by (${PROGRAM}) (ALERTS{${FIRING}, alertname="StalewatchControllerDown"})`;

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
      "Controllers that do not answer changes, which needs the sidecar, or that have finished no reconcile for 5 minutes while objects wait. A program that is down counts as one.",
    width: 5,
    ...problemCount(
      `group by (cluster, controller) (${FINDING_SINCE}{${CLUSTER}, severity!="info", check="no-answer"}) or ${STOPPED_QUEUES} or ${NOT_UP}`,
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
      "Objects that wait for a worker of one controller, at the lowest point of the last 5 minutes, so that a short resync does not count.",
    unit: "short",
    width: 5,
    redFrom: BACKLOG + 1,
    queries: [{ expr: `max(${LOWEST_DEPTH} and on (${INSTANCE}) (${WITH_CONTROLLERS}))` }],
  },
  needsSidecar({
    title: "Targets down",
    description:
      "Processes that the sidecar cannot scrape, or that are up but cannot be measured, so that a stale cache would not show.",
    // An older sidecar has only the second metric.
    ...problemCount(`${MEASURED} == 0 or ${TARGET_UP} == 0`),
  }),
];
