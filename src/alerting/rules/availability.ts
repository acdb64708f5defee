// Alerts when an operator has no working replica, keeps restarting, or has disappeared.
//
// `up` alone isn't enough: a standby is up while nobody holds the lease, and a crashing pod is up between crashes. So
// each process gets a health score, and the alert fires if even the best one is below 3. A dead process exports nothing,
// so other rules remember which targets were operators, for as long as those targets exist.
import { INSTANCE, JOB, LEADER, PROGRAM_INFO, WORKERS } from "../definitions.ts";
import { OWN_STATE } from "../own-staleness.ts";
import { CLUSTER_CUT_OFF } from "./api-server-faults.ts";
import { DIAGNOSE, knownCause } from "./controller-findings.ts";
import type { AlertRule, RuleGroup } from "./definition.ts";
import { ABOUT_PROGRAM, NAMES, PROGRAM_NAME } from "./identity.ts";
import { recent } from "./lost-scrapes.ts";

const OPERATORS = "instance:stalewatch_internal_operator:timestamp";
const KNOWN = "instance:stalewatch_internal_known:timestamp";
export const EXPECTED = "instance:stalewatch_internal_expected:timestamp";
const CRASHING = "instance:stalewatch_internal_crashing:group";
const HEALTH = "instance:stalewatch_internal_health:score";
const WITHOUT_PODS = "workload:stalewatch_internal_without_pods:replicas";
const RESTARTS = "instance:stalewatch_internal_restart:timestamp";

const START = "process_start_time_seconds";
/** Two scrape jobs may reach different ports of one workload, so each job is judged separately. */
const WORKLOAD = "cluster, job, program_id";
const LIST_PODS = "kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}";

/** A dead process is noticed up to one scrape interval late, and the sidecar takes a moment to call its failures an outage. */
const SCRAPE_MARGIN_SECONDS = 180;

const controllerDown: AlertRule = {
  name: "StalewatchControllerDown",
  severity: "critical",
  records: {
    [HEALTH]: `# Each process gets the score of the first branch that fits it: 3 if its lease has a working leader, 2 if it
# keeps crashing, 1 if it waits for a lease that nobody holds, and 3 if it runs without an election.
3 * ${NAMES} and on (${INSTANCE}) (
  ${LEADER} and on (${JOB}, name) (
    ${LEADER} == 1
    unless on (${INSTANCE}) ${CRASHING}
  )
)
or 2 * ${NAMES}
  and on (${INSTANCE}) ${CRASHING}
or ${NAMES}
  and on (${INSTANCE}) ${LEADER}
or 3 * ${OPERATORS} ^ 0`,
  },
  expr: `max by (${ABOUT_PROGRAM}) (
  ${recent(HEALTH)}
    and on (${WORKLOAD}, program) ${EXPECTED}
  or 0 * ${EXPECTED}
) < 3`,
  // Longer than a rollout, and than the sidecar needs to report the same program.
  for: "10m",
  // A program that loses its lease exits. One that was already dead when the outage began keeps its alert.
  heldBy: [
    {
      on: "cluster, program_id",
      series: `(
  ${KNOWN}
  > on (cluster) group_left () (${CLUSTER_CUT_OFF.series} - ${SCRAPE_MARGIN_SECONDS})
)`,
      fault: CLUSTER_CUT_OFF.fault,
    },
  ],
  kept: { labels: ABOUT_PROGRAM, isOnlyIfHeld: true },
  when: "every replica of a program is down, in a crash loop, or not the leader",
  why: "The value describes the healthiest replica: 2 if it keeps crashing, 1 if it isn't the leader, or 0 if Prometheus hasn't reached any replica for 150 s.",
  summary: `${PROGRAM_NAME} {{ if eq $value 2.0 }}keeps crashing{{ else if eq $value 1.0 }}has no leader{{ else }}is down{{ end }}`,
  cause: knownCause(),
  description: `{{ if eq $value 2.0 }}No replica stays up.{{ else if eq $value 1.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can't scrape any of its replicas.{{ end }} Until one recovers, changes to its objects have no effect.`,
  next: `${DIAGNOSE} Or start with ${LIST_PODS}`,
};

const controllerRestarting: AlertRule = {
  name: "StalewatchControllerRestarting",
  severity: "warning",
  records: {
    [RESTARTS]: `# The start time of each operator process that restarted 5 to 15 minutes ago, unless the sidecar has just lost the
# API server too. A burst of crashes counts once, because only its last start lasts for 5 minutes.
# It's negated so that resets() can count the restarts, because in VictoriaMetrics changes() also counts the first sample.
-max by (${INSTANCE}, pod) (
  ${START} > min_over_time(${START}[30m])
  and timestamp(${START}) - ${START} > 300 < 900
  and on (${INSTANCE}) (
    ${NAMES} and on (${WORKLOAD}) ${OPERATORS}
  )
)
unless on (cluster) max_over_time(stalewatch_api_server_unreachable_seconds[25m]) > 0`,
  },
  expr: `max by (${ABOUT_PROGRAM}) (
  (resets(${RESTARTS}[6h]) + 1 and last_over_time(${RESTARTS}[2h]))
    * on (${INSTANCE}, pod) group_left (program, program_id) ${NAMES}
) >= $threshold`,
  threshold: { value: 3, unit: "count" },
  for: "1m",
  when: "an operator's process has restarted as many times in 6 hours as the threshold, most recently within 2 hours",
  why: "It catches crashes that are too far apart for StalewatchControllerDown, and ends when the pod is replaced.",
  summary: `${PROGRAM_NAME} keeps restarting`,
  cause: knownCause(),
  description: `It has restarted {{ $value }} times in 6 hours, and each restart interrupts its work. Common causes are a memory leak and a lost lease. To see why, run kubectl logs POD --previous.`,
  next: LIST_PODS,
};

const controllerGone: AlertRule = {
  name: "StalewatchControllerGone",
  severity: "warning",
  records: {
    [WITHOUT_PODS]: `# The workloads that want a pod and have none available, if kube-state-metrics is scraped.
label_join(label_join(
  kube_deployment_spec_replicas > 0 and kube_deployment_status_replicas_available == 0
  or kube_statefulset_replicas > 0 and kube_statefulset_status_replicas_ready == 0,
  "program", "", "deployment", "statefulset"),
  "program_id", "/", "namespace", "program")`,
  },
  expr: `group by (${ABOUT_PROGRAM}) (
  (
    last_over_time(${EXPECTED}[1h])
    or last_over_time(ALERTS{alertname="StalewatchControllerGone"}[1h])
      and on (cluster, program_id) ${WITHOUT_PODS}
  )
  unless on (cluster, program_id) (${NAMES} or ${EXPECTED})
  unless on (cluster, namespace, program) ${NAMES}
  unless on (${INSTANCE}, pod) up
)`,
  // Longer than a rollout or a move to another node.
  for: "10m",
  heldBy: [
    CLUSTER_CUT_OFF,
    { on: "cluster, program_id", series: "last_over_time(stalewatch_controller_removed_info[1h])" },
  ],
  kept: { labels: ABOUT_PROGRAM },
  when: "an operator's scrape targets have disappeared, unless the sidecar knows that it was scaled to zero or deleted",
  why: "A pod that can't be scheduled has no address, and so no target. An operator isn't gone while its workload, its name or its target is still there. The operator may have been removed on purpose, so the alert ends after an hour, unless kube-state-metrics shows that its workload still wants a pod.",
  summary: `${PROGRAM_NAME} has disappeared`,
  cause: knownCause(),
  description: `Prometheus no longer finds it. It may have been removed or scaled to zero on purpose. If not, check whether its pod can be created and scheduled. This alert ends after an hour, unless kube-state-metrics shows that it still wants a pod.`,
  next: LIST_PODS,
};

export const availabilityRules: RuleGroup = {
  name: "stalewatch.availability",
  records: {
    [OPERATORS]: `# The processes that use controller-runtime or a Stalewatch library, except the sidecar. The value is the time.
time() * ${NAMES}
and on (${INSTANCE})
  (${PROGRAM_INFO} or ${WORKERS} or ${OWN_STATE})
unless on (${INSTANCE}) stalewatch_check_threshold_seconds`,
    [CRASHING]: `# The processes that have restarted twice in 30 minutes, most recently within the last 5. For a process that
# doesn't export its start time, two outages in 20 minutes count instead.
changes(${START}[30m]) > 1 and timestamp(${START}) - ${START} < 300
or up and resets(up[20m]) > 1 and avg_over_time(up[5m]) < 0.6
  unless on (${INSTANCE}) ${START}`,
    [KNOWN]: `# When each operator process was last seen, under its latest name. It's forgotten a day after the next rule drops it.
topk by (${INSTANCE}) (1,
  last_over_time(${OPERATORS}[1h])
  or last_over_time(${EXPECTED}[1d])
)`,
    [EXPECTED]: `# The operator processes that should be running: those that are still a target, and the last one of a workload
# whose new pods have never worked. A dead target exports no name, so the last two branches have to guess. For an hour, a
# named program that has vanished is expected if there's a new target that is down, and either its workload still exists or a
# target is only named after the job. Without a pod label, it then stays expected while all targets of its job are down.
${KNOWN}
  and on (${WORKLOAD}, instance) ${NAMES}
or ${KNOWN}
  and on (${INSTANCE}, pod) (up == 0 or ${CRASHING})
or topk by (${WORKLOAD}) (1, ${KNOWN})
  and on (${WORKLOAD}) ${NAMES}
  unless on (${WORKLOAD}) ${OPERATORS}
or ${KNOWN}{exported!=""} > time() - 3600
  and on (${JOB}) (up == 0 unless up offset 1h)
  and on (cluster, program_id) (
    ${NAMES}
    or label_join(${KNOWN}, "program", "", "job") and on (cluster, job, program) ${NAMES}
  )
  unless on (${JOB}, program) ${OPERATORS}
or ${EXPECTED}{pod=""} < time() - 600
  and on (${JOB}) max by (${JOB}) (up) == 0`,
  },
  alerts: [controllerDown, controllerRestarting, controllerGone],
};
