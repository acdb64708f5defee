// The queries that say what is wrong with each program. Each returns a rank, and Grafana shows the words of a program's highest one.
//
// When a watch dies, the library reports a stalled cache, its reconciles start to skip, and two alerts fire. All of these are about one
// row, and the stalled cache has the highest rank, because it is the cause. The alerts are one source among four, so the row is there
// without any rules.
import { INSTANCE, JOB, LEADER, PROGRAM_INFO, queueAsController, RECONCILES } from "../definitions.ts";
import { OWN_STATE, STALE_INFO } from "../own-staleness.ts";
import { copyLabel, relabel, type Relabeling, withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, PROCESS } from "./panels.ts";
import { ALERT_NAMES, FILLER, REASON_FILLER, type Severity } from "./problem-words.ts";
import { MEMORY, programIds, ROW, seenWithin, withIdOfName, withProgramId, withWorkload } from "./program-names.ts";
import { BACKLOG, SELECTED_QUEUE } from "./queues.ts";

/** The lowest rank of each severity. Within one, causes get up to 99 more, so that they come before their symptoms. */
export const RANKS: Readonly<Record<Severity, number>> = {
  ok: 0,
  info: 100,
  pending: 200,
  warning: 300,
  critical: 400,
};

/** Turns series into candidates for a row's status. */
function candidate(severity: Severity, precedence: number, problem: string, series: string): string {
  return withLabel("status", `${severity}:${problem}`, `0 * (${series}) + ${RANKS[severity] + precedence}`);
}

/**
 * Keeps the highest candidate of each row. Its `why` label selects the explanation, by its `reason` or else its problem, and names the
 * affected cache or controller. A `message` from the sidecar is shown as it is.
 */
function highest(candidates: string, ...labels: readonly string[]): string {
  const keyed = relabel(
    `topk by (${ROW}) (1, ${candidates})`,
    ["key", "$1", "status", ".*:(.*)"],
    copyLabel("reason", "key"),
    ["padding", REASON_FILLER, "reason", ".+"],
    ["part", "$1: ", "controller", "(.+)"],
    ["part", "$1: ", "resource", "(.+)"],
  );
  const explained = relabel(
    `label_join(${keyed}, "why", "|", "key", "part", "padding")`,
    ["why", `$1${FILLER}`, "why", "(.+)"],
    // A space keeps the column in place while all is well.
    ["why", " ", "status", "ok:.+"],
    copyLabel("message", "why"),
  );
  return `max by (${[ROW, "status", "why", ...labels].join(", ")}) (${explained})`;
}

const QUEUES = `workqueue_adds_total{${PROCESS}}`;
const INFO = `${PROGRAM_INFO}{${PROCESS}}`;
const LEASES = `${LEADER}{${PROCESS}}`;
const START = `process_start_time_seconds{${PROCESS}}`;

const STANDBYS: string = `max by (${INSTANCE}) (${LEASES}) == 0`;
export const FAILED_SCRAPES: string = `up{${PROCESS}} == 0`;

/** Has restarted twice in 20 minutes, last within 5, as for StalewatchControllerDown. */
const CRASHING = `changes(${START}[20m]) > 1 and ${seenWithin("5m", START)} > time() - 300`;

function seenProcesses(window: string): string {
  return `${seenWithin(window, QUEUES)} or ${seenWithin(window, INFO)}`;
}

/** A program is as healthy as its healthiest process, so it gets the first state that fits any of them. */
const STATES: readonly (readonly [severity: Severity, problem: string, processes: string])[] = [
  ["ok", "leading", `${LEASES} == 1 unless on (${INSTANCE}) (${CRASHING})`],
  ["ok", "running", `(${QUEUES} or ${INFO}) unless on (${INSTANCE}) (${LEASES} or ${CRASHING})`],
  ["critical", "crashing", CRASHING],
  // A rollout, a failover or a lost scrape is over within 5 minutes.
  [
    "pending",
    "interrupted",
    `max_over_time(${LEASES}[5m]) == 1 or ${seenWithin("5m", QUEUES)} unless on (${INSTANCE}) ${seenWithin("5m", LEASES)}`,
  ],
  ["critical", "LeaderMissing", LEASES],
  // The pod that fails may be the successor of the one that we know.
  [
    "critical",
    "down",
    `${withWorkload(seenProcesses(MEMORY))} and on (${JOB}, workload) ${withWorkload(FAILED_SCRAPES)}`,
  ],
  ["warning", "unscraped", FAILED_SCRAPES],
  // Without a target, it was scaled to zero or uninstalled.
  ["info", "gone", seenWithin("1h", QUEUES)],
];

/** Above every rank. Adding a multiple of it decides between the states, and the remainder is the rank again. */
const PRIORITY = 1_000;

const BY_STATE = STATES.map(([severity, problem, processes], index) => {
  const priority = PRIORITY * (STATES.length - index);
  return candidate(severity, priority + 80, problem, `group by (${INSTANCE}) (${processes})`);
}).join(" or ");

const availability = `${highest(relabel(withProgramId(BY_STATE, programIds(MEMORY, FAILED_SCRAPES)), ["up", "$1", "status", ".*:(.*)"]), "up")} % ${PRIORITY}`;

const IN_CONTROLLER = `${INSTANCE}, controller`;
const ERRORS = `max by (${IN_CONTROLLER}) (increase(${RECONCILES}{${CONTROLLER}, result="error"}[5m]))`;
const CONFLICTS = `max by (${INSTANCE}) (sum without (method, host) (increase(rest_client_requests_total{${PROCESS}, code="409", method=~"PUT|PATCH"}[5m])))`;

/** The reconciles of each controller in 5 minutes. */
export const RECENT_RECONCILES: string = `max by (${IN_CONTROLLER}) (sum without (result) (increase(${RECONCILES}{${CONTROLLER}}[5m])))`;
/** Those that failed. As in StalewatchReconcileErrors, conflicts don't count, because a retry resolves them. */
export const RECENT_ERRORS: string = `clamp_min(${ERRORS} - on (${INSTANCE}) group_left () ${CONFLICTS} or ${ERRORS}, 0)`;

/** The default thresholds of StalewatchReconcileErrors and StalewatchWorkerHung. */
export const FAILING_SHARE = 0.1;
const HUNG_SECONDS = 900;
/** In a quiet controller, one or two errors would be a large share. */
const FEW_ERRORS = 3;

const LEAST_DEPTH = `sum without (priority) (min_over_time(workqueue_depth{${SELECTED_QUEUE}}[10m]))`;
const FINISHED = `workqueue_work_duration_seconds_count{${SELECTED_QUEUE}}`;

/** Some client-go queues never get a worker, so a queue must have finished something before. */
const STOPPED = `${LEAST_DEPTH} > 0 and increase(${FINISHED}[10m]) == 0 and ${FINISHED} > 0`;

/** A library up to 0.6.0 exports the state of a cache, but no reason. */
function staleCaches(states: string): string {
  const matchers = `${PROCESS}, state=~"${states}"`;
  return `${STALE_INFO}{${matchers}} or (${OWN_STATE}{${matchers}} == 1 unless ignoring (reason) ${STALE_INFO}{${matchers}})`;
}

const FAULTS = [
  candidate("critical", 70, "stalled", staleCaches("stalled|never_synced")),
  candidate("critical", 10, "ControllerStopped", queueAsController(STOPPED)),
  candidate("warning", 70, "lagging", staleCaches("lagging")),
  candidate(
    "warning",
    40,
    "WorkerHung",
    queueAsController(`workqueue_longest_running_processor_seconds{${SELECTED_QUEUE}} > ${HUNG_SECONDS}`),
  ),
  candidate(
    "warning",
    30,
    "ReconcileErrors",
    `${RECENT_ERRORS} > ${FEW_ERRORS} > ${FAILING_SHARE} * ${RECENT_RECONCILES}`,
  ),
  candidate(
    "warning",
    20,
    "QueueNotDraining",
    queueAsController(`${LEAST_DEPTH} > ${BACKLOG} unless on (${INSTANCE}) ${STANDBYS}`),
  ),
].join(" or ");

const faults = highest(withProgramId(FAULTS));

/** The rows of problems that belong to no program. */
const API_SERVER = "API server";
const STALEWATCH = "Stalewatch";

/** The sidecar calls its own caches those of the target `self`. */
const TARGET_AS_PROGRAM: readonly Relabeling[] = [
  copyLabel("target", "program"),
  ["program", STALEWATCH, "target", "self"],
];

/** Gives the sidecar's series about its targets the `program_id` of their rows. */
export function ofTargets(series: string): string {
  const own = relabel(`stalewatch_cache_state{${CONTROLLER}} == 1`, ...TARGET_AS_PROGRAM);
  return withIdOfName(relabel(series, ...TARGET_AS_PROGRAM), own);
}

export function measuredCaches(states: string, ...matchers: readonly string[]): string {
  return `stalewatch_cache_state{${[CLUSTER, `state=~"${states}"`, ...matchers].join(", ")}} == 1`;
}

/** The findings that the sidecar alerts about, with their messages. */
function findings(check: string, severity: string): string {
  const since = `stalewatch_controller_finding_since_timestamp_seconds{${CLUSTER}, check="${check}", severity=~"${severity}"}`;
  return `stalewatch_controller_finding_info{${CLUSTER}} and on (cluster, controller, check) ${since}`;
}

/** No filter hides these, because a missing leader in kube-system affects all other namespaces. */
const EXPIRED_LEASES = relabel(
  `stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, object_namespace="kube-system", reason="LeaseNotRenewed", severity="critical"}`,
  copyLabel("owner_name", "program"),
);

const MEASURED = [
  candidate("critical", 75, "LeaderMissing", `group by (cluster, program) (${EXPIRED_LEASES})`),
  candidate(
    "critical",
    60,
    "stalled",
    relabel(measuredCaches("stalled|rewind|never_synced"), copyLabel("state", "reason")),
  ),
  candidate("critical", 55, "ControllerNotAnswering", findings("no-answer", "critical")),
  candidate("warning", 60, "lagging", measuredCaches("lagging")),
  candidate("warning", 56, "WriteLoop", findings("write-loop", "warning|critical")),
  candidate("warning", 55, "ControllerNotAnswering", findings("no-answer", "warning")),
  candidate("info", 0, "unmeasured", `stalewatch_target_measurement_status{${CLUSTER}} == 0`),
  candidate(
    "ok",
    0,
    "running",
    `${measuredCaches("fresh|following", 'target!="self"')} or stalewatch_controller_status{${CLUSTER}, status=~"ok|idle"} == 1`,
  ),
].join(" or ");

/** The sidecar's series have its own namespace and job, so those filters hide the programs that only the sidecar knows. */
const KNOWN_TO_SIDECAR = [
  `stalewatch_cache_state{${CONTROLLER}} == 1`,
  `stalewatch_target_measurement_status{${CONTROLLER}}`,
  `stalewatch_controller_status{${CONTROLLER}}`,
  `stalewatch_controller_finding_info{${CONTROLLER}}`,
  EXPIRED_LEASES,
].join(" or ");

const OF_PROGRAMS = withIdOfName(
  relabel(MEASURED, ...TARGET_AS_PROGRAM),
  relabel(KNOWN_TO_SIDECAR, ...TARGET_AS_PROGRAM),
);

/** A few failed requests are normal while the API server restarts. */
const OUTAGE = relabel(
  candidate("critical", 90, "ApiServerUnreachable", `stalewatch_api_server_unreachable_seconds{${CLUSTER}} > 60`),
  ["program", API_SERVER, "", ""],
  copyLabel("program", "program_id"),
);

const measurements = highest(`${OF_PROGRAMS} or ${OUTAGE}`, "program");

function alerts(...matchers: readonly string[]): string {
  return `ALERTS{${[CLUSTER, ...matchers].join(", ")}}`;
}

const FIRING = 'alertstate="firing"';
const CAUSES = 'alertname=~"Stalewatch(Leader|ControllerDown|Cache|Watch|Events|Write).*"';
const SEVERITIES = `${RANKS.critical} * ${alerts(FIRING, 'severity="critical"')} or ${RANKS.warning} * ${alerts(FIRING)} or ${RANKS.pending} * ${alerts()}`;
const PRECEDENCES = `90 * ${alerts('alertname=~"StalewatchApiServer.+"')} or 50 * ${alerts(CAUSES)} or 0 * ${alerts(`alertname=~"Stalewatch(${ALERT_NAMES.join("|")})"`)}`;

/** Alerts about the API server, about Stalewatch and about a leader in kube-system concern the whole cluster, so no filter hides them. */
const SELECTED = [
  programIds(MEMORY),
  `ALERTS{${CONTROLLER}}`,
  alerts('program_id=""'),
  alerts('alertname="StalewatchLeaderMissing"', 'namespace="kube-system"'),
].join(" or ");

const NAMED_ALERTS = relabel(
  `((${SEVERITIES}) + (${PRECEDENCES})) and on (${ROW}) (${SELECTED})`,
  ["program_id", STALEWATCH, "program_id", "|self"],
  ["program_id", API_SERVER, "alertname", "StalewatchApiServer.+"],
  ["namespace", "$1", "program_id", "([^/]+)/.+"],
  ["name", "$1", "program_id", "(?:[^/]+/)?(.+)"],
  copyLabel("program", "name"),
  copyLabel("name", "program"),
  // StalewatchTargetDown is in the row of Stalewatch, so its text must name the target.
  copyLabel("target", "resource"),
  ["resource", "", "alertname", "StalewatchCache.+"],
  ["severity", "pending", "alertstate", "pending"],
  ["problem", "$1", "alertname", "Stalewatch(.+)"],
);

const fromAlerts = highest(`label_join(${NAMED_ALERTS}, "status", ":", "severity", "problem")`, "namespace", "program");

export const STATUS_QUERIES: readonly string[] = [availability, faults, measurements, fromAlerts];
