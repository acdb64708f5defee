// The PromQL that rules and dashboards share.

export const PROGRAM_INFO = "stalewatch_program_info";
export const LEADER = "leader_election_master_status";
export const WORKERS = "controller_runtime_max_concurrent_reconciles";
export const RECONCILES = "controller_runtime_reconcile_total";

/** The labels that identify a program. */
export const PROGRAM = "cluster, namespace, program";
/** The labels of a scrape job, and of one process in it. */
export const JOB = "cluster, namespace, job";
export const INSTANCE: string = `${JOB}, instance`;

/** Copies the label `name` of work queues to `controller`. A queue has the name of its controller, and in client-go no other label. */
export function queueAsController(expr: string): string {
  return `label_replace(${expr}, "controller", "$1", "name", "(.+)")`;
}
