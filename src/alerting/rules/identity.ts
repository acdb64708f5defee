// Says which program each process belongs to. Every alert about a program's own metrics joins its series with `NAMES`.
//
// Flux's six controllers share one scrape job, and so do all annotated pods. If the job were the program, five healthy pods would
// make up for a dead one. So a program is its workload, such as "flux-system/source-controller".
import { WORKLOAD_IN_POD } from "../../lag/targets/index.ts";
import { INSTANCE, JOB, LEADER, PROGRAM_INFO, RECONCILES, WORKERS } from "../definitions.ts";
import { OWN_STATE } from "../own-staleness.ts";
import { promql } from "../promql.ts";
import type { RuleGroup } from "./definition.ts";

export const NAMES = "instance:stalewatch_internal_program:info";
export const LISTED = "instance:stalewatch_internal_listed:info";

/** The labels of an alert about a program. Alertmanager groups by `program_id`, which the sidecar exports too. */
export const ABOUT_PROGRAM: string = `${JOB}, program, program_id`;
/** The labels of an alert about one controller. */
export const CONTROLLER: string = `${ABOUT_PROGRAM}, controller`;
/**
 * Enough of those labels to match two such series, because `program_id` contains the namespace. `program` tells apart the
 * shards of one workload if each exports a name of its own.
 */
export const SAME_CONTROLLER = "cluster, job, program, program_id, controller";

/** Names the program of an alert in a text. */
export const PROGRAM_NAME = "{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }}";

/** Keeps the series of the alert's program, in a query for `lookUp`. They need the labels of a process. */
export function ofAlerted(expr: string): string {
  return `${expr} and on (${INSTANCE}) ${NAMES}{cluster=%q, namespace=%q, program=%q}`;
}

/** Adds the `program` and `program_id` labels to an operand. */
export function withProgram(operand: string): string {
  return `${operand}\n  * on (${INSTANCE}) group_left (program, program_id) ${NAMES}`;
}

/** Aggregates an operand over the processes of each program. `labels` are kept too. */
export function perProgram(operator: "sum" | "max" | "group", operand: string, ...labels: readonly string[]): string {
  return promql`${operator} by (${[ABOUT_PROGRAM, ...labels].join(", ")}) (\n  ${withProgram(operand)}\n)`;
}

/** Users drop metrics, and a standby or a program that only has informers exports few, so no single one is enough. */
const SIGNS_OF_CONTROLLERS: readonly string[] = [
  LEADER,
  WORKERS,
  RECONCILES,
  "workqueue_depth",
  "workqueue_adds_total",
  "workqueue_longest_running_processor_seconds",
  OWN_STATE,
];

export const identityRules: RuleGroup = {
  name: "stalewatch.programs",
  records: {
    [NAMES]: promql`# The program of each process that runs controllers, and of each target that is down. program_id is the namespace
# and the workload, which comes from the pod's name. Without a pod, it's the Service, the exported name or the job.
# program is the name that a Stalewatch library exports, or else the same as in the id. topk keeps one series per process.
label_replace(label_join(label_replace(label_replace(label_replace(label_replace(
  topk by (${INSTANCE}) (1,
    2 * group by (${INSTANCE}, service, pod, exported) (label_replace(label_replace(
      ${PROGRAM_INFO}
      or last_over_time(${PROGRAM_INFO}[1h]) and on (${INSTANCE}, pod) up == 0,
      "exported", "$1", "program", "(.*)"),
      "exported", "$1", "exported_program", "(.+)"))
    or group by (${INSTANCE}, service, pod) (
      ${SIGNS_OF_CONTROLLERS.join("\nor ")}
      or up == 0
    )
  ) ^ 0,
  "program", "$1", "job", "(.*)"),
  "program", "$1", "exported", "(.+)"),
  "program", "$1", "service", "(.+)"),
  "program", "$1$2$3", "pod", "${WORKLOAD_IN_POD}"),
  "program_id", "/", "namespace", "program"),
  "program", "$1", "exported", "(.+)")`,
    [LISTED]: `# The processes that the dashboards show. That leaves out the sidecar, the kubelet, which only has queues for its
# certificates and logs, and the API server, unless it also runs the Kubernetes controllers, as in k3s.
${NAMES}
and on (${INSTANCE}) (
  last_over_time(workqueue_adds_total{name!~"(Dynamic(CA|Client|Serving)|RequestHeaderAuth|kubelet_).+"}[5m])
  or ${LEADER}
  or ${PROGRAM_INFO}
  or ${OWN_STATE}
)
unless on (cluster, job, instance) (
  last_over_time(stalewatch_check_threshold_seconds{check="job-failed"}[5m])
  or last_over_time(workqueue_adds_total{name="autoregister"}[5m])
    unless ignoring (name) last_over_time(workqueue_adds_total{name="deployment"}[5m])
)`,
  },
  alerts: [],
};
