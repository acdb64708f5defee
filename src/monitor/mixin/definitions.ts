// The PromQL that rules and dashboards share: which program a series belongs to, and what counts as a standby, as down and as an error.
import { promql } from "./promql.ts";

export const PROGRAM_INFO = "stalewatch_program_info";
export const LEADER = "leader_election_master_status";
export const WORKERS = "controller_runtime_max_concurrent_reconciles";
export const RECONCILES = "controller_runtime_reconcile_total";

/** The labels that identify a program. */
export const PROGRAM = "cluster, namespace, program";
/** The labels of a scrape job, and of one process in it. */
export const JOB = "cluster, namespace, job";
export const INSTANCE: string = `${JOB}, instance`;
/** The labels of an alert about a program. */
export const PROGRAM_IN_JOB: string = `${JOB}, program`;

/** For how long a program without `up` counts as down after its last sample. */
export const VANISHED_MINUTES = 60;

/** The series that a definition reads. */
export interface SeriesScope {
  readonly select: (metric: string, matchers?: string) => string;
}

/** A scope that knows the program of each process. */
export interface SeriesSource extends SeriesScope {
  /** Adds the label `program` to series that have the labels of `INSTANCE`. The result is an operand of `and`, `or` and `unless`. */
  readonly withProgram: (expr: string) => string;
}

/** Selects scraped series. `scope` has matchers for labels of the target, such as its namespace. */
export function scraped(scope: string = ""): SeriesScope {
  const select = (metric: string, matchers: string = ""): string => {
    const all = [scope, matchers].filter(Boolean).join(", ");
    return all ? `${metric}{${all}}` : metric;
  };
  return { select };
}

/** Returns the name in `PROGRAM_INFO` for each process. */
function exportedName(info: string): string {
  return `group by (${INSTANCE}, program) (\n  ${withExportedName(info)}\n)`;
}

/** Prometheus renames the label of `PROGRAM_INFO` if the target has a label `program`. */
export function withExportedName(info: string): string {
  return `label_replace(${info}, "program", "$1", "exported_program", "(.+)")`;
}

/** Names a program that exports no name after its scrape job. */
export function jobAsName(expr: string): string {
  return `label_replace(${expr}, "program", "$1", "job", "(.*)")`;
}

/** Copies the label `name` of work queues to `controller`. A queue has the name of its controller, and in client-go no other label. */
export function queueAsController(expr: string): string {
  return `label_replace(${expr}, "controller", "$1", "name", "(.+)")`;
}

/** Selects the processes that hold none of their leases. Match it on `INSTANCE`. */
export function standbys({ select }: SeriesScope): string {
  return `max by (${INSTANCE}) (${select(LEADER)}) == 0`;
}

/** Selects the processes that have restarted twice in 20 minutes, last within 5. Without a start time, many failed scrapes count. */
export function crashLoops({ select }: SeriesScope): string {
  const start = select("process_start_time_seconds");
  const up = select("up");
  return `group by (${INSTANCE}) (
  changes(${start}[20m]) > 1 and timestamp(${start}) - ${start} < 300
  or resets(${up}[20m]) > 1 and avg_over_time(${up}[5m]) < 0.6
    unless on (${INSTANCE}) ${start}
)`;
}

/** Selects the processes that run controllers, or did within the range, except the sidecar. */
export function controllerProcesses({ select }: SeriesScope, range?: string): string {
  const read = (metric: string): string => (range ? `last_over_time(${select(metric)}[${range}])` : select(metric));
  return `group by (${INSTANCE}) (
  ${read(PROGRAM_INFO)}
  or ${read(WORKERS)}
    unless on (cluster, job, instance) ${read("stalewatch_check_threshold_seconds")}
)`;
}

/** Selects the programs that have recently pushed metrics, and so have no `up`. One that has begun to export a name has not vanished. */
function pushingPrograms(source: SeriesSource): string {
  const info = source.select(PROGRAM_INFO);
  return promql`${source.withProgram(controllerProcesses(source, `${VANISHED_MINUTES}m`))}
  unless on (${JOB}) last_over_time(${source.select("up")}[${VANISHED_MINUTES + 5}m])
  unless on (${PROGRAM_IN_JOB}) (
    ${jobAsName(`group by (${JOB}) (${info})`)}
    unless on (${PROGRAM_IN_JOB}) last_over_time(${info}[${VANISHED_MINUTES}m])
  )`;
}

/** Returns a series for each process whose metrics arrive, with its program. */
function liveProcesses({ select }: SeriesScope): string {
  const info = select(PROGRAM_INFO);
  const others = `group by (${INSTANCE}) (
  (${select("up")} == 1 or ${select(WORKERS)} or ${select(LEADER)})
  unless on (${INSTANCE}) ${info}
)`;
  return `(${exportedName(info)}\nor ${jobAsName(others)})`;
}

/** The parts of `downPrograms`. */
interface AvailabilityParts {
  /** The programs that should run. */
  readonly expected: string;
  readonly live: string;
  readonly crashing: string;
}

/** Without a recording rule, a program is expected for a day while one of its targets remains, or while its whole job is down. */
function availabilityIn(source: SeriesSource): AvailabilityParts {
  const up = source.select("up");
  const seen = controllerProcesses(source, "1d");
  const replaced = `${seen} and on (${JOB}) max by (${JOB}) (${up}) == 0 unless on (${JOB}) (${up} and on (${INSTANCE}) ${seen})`;
  return {
    expected: `${source.withProgram(`(${seen} and on (${INSTANCE}) ${up} or ${replaced})`)} or ${pushingPrograms(source)}`,
    live: liveProcesses(source),
    crashing: source.withProgram(crashLoops(source)),
  };
}

/**
 * Returns the programs in which no replica works, by `PROGRAM_IN_JOB`. A replica works if it is live, is not in a crash loop, and leads if
 * the program has an election. The value is -1 for a crash loop, and otherwise the number of live replicas: above 0, none is the leader.
 */
export function downPrograms(source: SeriesSource): string {
  const { expected, live, crashing } = availabilityIn(source);
  const leader = source.select(LEADER);
  return promql`(
  -group by (${PROGRAM_IN_JOB}) (${crashing})
  or count by (${PROGRAM_IN_JOB}) (${live})
  or 0 * group by (${PROGRAM_IN_JOB}) (${expected})
)
and on (${PROGRAM_IN_JOB}) (${expected})
unless on (${PROGRAM_IN_JOB}) (
  (
    ${live} and on (${INSTANCE}) ${leader} == 1
    or ${live} unless on (${PROGRAM_IN_JOB})
      (${live} and on (${INSTANCE}) last_over_time(${leader}[5m]))
  )
  unless on (${INSTANCE}) ${crashing}
)`;
}

/** Returns how much a counter has grown, as `increase` or `rate` over a range. */
type Growth = (counter: string) => string;

/** Adds up the results of each controller in each process. The library's counter comes first, because it has terminal errors too. */
function reconciles(ofLibrary: string, ofRuntime: string): string {
  return `max by (${INSTANCE}, controller) (
  sum without (result) (${ofLibrary})
  or sum without (result) (${ofRuntime})
)`;
}

/** Returns all reconciles, by `INSTANCE` and `controller`. */
export function allReconciles({ select }: SeriesScope, growth: Growth): string {
  return reconciles(growth(select("stalewatch_reconciles_total")), growth(select(RECONCILES)));
}

/** Returns the failed reconciles without passing conflicts, like `allReconciles`. Without their counter, it subtracts the 409s of the process. */
export function errorsWithoutConflicts({ select }: SeriesScope, growth: Growth): string {
  const errors = reconciles(
    growth(select("stalewatch_reconciles_total", 'result=~"error|terminal_error"')),
    growth(select(RECONCILES, 'result="error"')),
  );
  return promql`clamp_min(
  ${errors} - max by (${INSTANCE}, controller) (${growth(select("stalewatch_reconcile_conflicts_total"))})
  or ${errors} - on (${INSTANCE}) group_left () max by (${INSTANCE}) (
    sum without (method, host) (${growth(select("rest_client_requests_total", 'code="409", method=~"PUT|PATCH"'))})
  )
  or ${errors},
  0
)`;
}
