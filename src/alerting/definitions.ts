// The PromQL that rules and dashboards share: which program a series belongs to, and what counts as a standby or a crash loop.
import type { Relabeling } from "./promql.ts";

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

/** The series that a definition reads. */
export interface SeriesScope {
  readonly select: (metric: string, matchers?: string) => string;
}

/** Selects scraped series. `scope` has matchers for labels of the target, such as its namespace. */
export function scraped(scope: string = ""): SeriesScope {
  const select = (metric: string, matchers: string = ""): string => {
    const all = [scope, matchers].filter(Boolean).join(", ");
    return all ? `${metric}{${all}}` : metric;
  };
  return { select };
}

/** Prometheus renames the label of `PROGRAM_INFO` if the target has a label `program`. */
export function withExportedName(info: string): string {
  return `label_replace(${info}, "program", "$1", "exported_program", "(.+)")`;
}

/** The random parts of a pod's name have no vowels, which tells them from words. */
const RANDOM = "[^-aeiouy]";
const DEPLOYMENT_POD: string = `(.+)-${RANDOM}{6,10}-${RANDOM}{5}`;
/** A static pod ends with the name of its node, such as ip-10-0-1-23, which would look like a StatefulSet of its own. */
const STATIC_POD = "(?:kube|cloud)-(?:apiserver|controller-manager|scheduler)-.+|.+(?:-[0-9]+){3}";
/** A pod of a StatefulSet or a DaemonSet, or of a Deployment whose name is so long that the hash is cut short. */
const OTHER_POD: string = `(.+)-(?:[0-9]+|${RANDOM}{5,15})`;

/**
 * Sets the `workload` label from `pod`. Static pods, and pods whose name fits no pattern, have no workload. The last alternative matches
 * everything, because VictoriaMetrics 1.79 gives a series that doesn't match the value of some other label.
 */
export const WORKLOAD_OF_POD: Relabeling = [
  "workload",
  "$1$2",
  "pod",
  `${DEPLOYMENT_POD}|${STATIC_POD}|${OTHER_POD}|.*`,
];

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
  return `changes(${start}[20m]) > 1 and timestamp(${start}) - ${start} < 300
or resets(${up}[20m]) > 1 and avg_over_time(${up}[5m]) < 0.6
  unless on (${INSTANCE}) ${start}`;
}
