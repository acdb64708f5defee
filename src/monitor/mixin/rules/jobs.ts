import {
  controllerCause,
  DEFAULT_SCHEDULER,
  KUEUE,
  KUEUE_CAUSE,
  LEFT_BY_KUEUE,
  schedulerCause,
} from "../../findings/index.ts";
import { promql, relabel, type Relabeling } from "../promql.ts";
import { AS_OF, AS_OF_VALUE } from "./annotations.ts";
import { type AlertRule, askSidecar, listTemplate, lookUp, type RuleGroup } from "./definition.ts";
import { recent } from "./lost-scrapes.ts";
import { withProgramId } from "./program-ids.ts";

/** The labels that identify an alert. Alerts are per owner, not per Job: the next run of a CronJob raises no new one. */
export const OWNER = "cluster, namespace, owner_kind, owner_name, check";
const SCRAPED_OWNER = OWNER.replace("namespace", "object_namespace");

const INSTALLED = "cluster:stalewatch_installed:timestamp";
const EXPLAINED = "cause:stalewatch_explained:group";
const FINDING = "owner:stalewatch_finding_since:min";
const OLD = "owner:stalewatch_old_finding:group";
export const NEW = "owner:stalewatch_new_finding_since:min";
const BLOCKED = "cause:stalewatch_blocked_owners:count";
const PROGRAMS = "cause:stalewatch_program:group";

/** The program behind the `cause` of blocked Jobs. A later step overrides an earlier one. */
const PROGRAM_OF_CAUSE: readonly Relabeling[] = [
  ["program", "$1", "cause", schedulerCause("(.+)")],
  ["program", "kube-scheduler", "cause", schedulerCause(DEFAULT_SCHEDULER)],
  ["program", "kube-controller-manager", "cause", Object.values(controllerCause).join("|")],
  ["program", KUEUE, "cause", KUEUE_CAUSE],
];

const OF_PROGRAMS: string = PROGRAM_OF_CAUSE.map(([, , , pattern]) => pattern).join("|");

const OWNER_NAME = "{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.owner_name }}";
const LIST_JOBS = "stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}";
/** Such a Job may be healthy. */
const ONLY_LONG = 'eq $labels.check "long-running"';
const OF_OWNER = "object_namespace=%q, owner_kind=%q, owner_name=%q, check=%q";
const OF_CAUSE = "cause=%q, object_namespace=~%q";

const messagesOf = (matchers: string): string => `stalewatch_finding_info{cluster=%q, ${matchers}}`;

/** Returns the end of a summary, which has `text` if a finding matches. Users may drop the metric with the messages. */
function withFindings(matchers: string, text: string, otherwise: string = ""): string {
  // The result has the time too, which saves a query for each alert.
  const dated = lookUp(`time() * ${messagesOf(matchers)}`);
  return `{{ with ${dated} }}${text}{{ with first . }}${AS_OF_VALUE}{{ end }}{{ else }}${otherwise}${AS_OF}{{ end }}`;
}

const FIRST = 'sortByLabel "name" . | first';
const MESSAGE = `: {{ ${FIRST} | label "message" }}`;
/** An alert for the whole cluster has no other word about where the Jobs are. */
const EXAMPLE = `{{ if not $labels.namespace }}, among them {{ ${FIRST} | label "object_namespace" }}/{{ ${FIRST} | label "name" }}{{ end }}`;

function perOwner(
  matchers: string,
  state: string,
): Pick<AlertRule, "expr" | "for" | "summary" | "next" | "dashboard" | "page"> {
  return {
    expr: `time() - min by (${OWNER}, severity) (\n  ${NEW}{${matchers}}\n)`,
    for: "2m",
    summary: `${OWNER_NAME} ${state}${withFindings(OF_OWNER, MESSAGE, ": {{ $labels.check }}")}`,
    next: askSidecar(LIST_JOBS, messagesOf(OF_OWNER)),
    dashboard: "jobs",
    page: `finding=${["namespace", "owner_kind", "owner_name", "check"].map((label) => `{{ $labels.${label} | urlquery }}`).join("/")}`,
  };
}

/** Selects the findings that began after the installation. Remote write may deliver a finding before that time. */
function newFindings(matchers: string): string {
  return `${FINDING}{${matchers}}\nand on (cluster) ${INSTALLED}\nunless on (${OWNER}) ${OLD}`;
}

/** Removes the namespace where a cause raises one alert for the cluster. The label `scope` keeps the series apart. */
export function inScopeOfCause(findings: string): string {
  // In VictoriaMetrics 1.79, a second label_replace that does not match would bring the removed label back.
  return promql`label_replace(label_join(
  ${findings},
  "scope", ",", "severity", "cause", "namespace"),
  "namespace", "", "scope", "critical,.*|[^,]*,${schedulerCause(DEFAULT_SCHEDULER)},.*")`;
}

const EXPIRED_LEASES: string = `${FINDING}{reason="LeaseNotRenewed"}`;
const WITHOUT_LEADER =
  'count(group by (object_namespace, resource, name) (stalewatch_stuck_since_timestamp_seconds{cluster=%q, caused_by="stale-lock"}))';

/** Alerts for stuck and failed Jobs, and their owners. The sidecar decides the severity, because thresholds depend on the object. */
export const jobRules: RuleGroup = {
  name: "stalewatch.jobs",
  records: {
    // With any range over the starts, the time would move forward when the first sidecar leaves that range.
    [INSTALLED]: `# When the first sidecar started, for as long as one is scraped. The rule reads its own last value to outlast
# restarts, and gives a sidecar that does not export its start a minute for its first list.
min by (cluster) (
  last_over_time(${INSTALLED}[7d])
  or stalewatch_check_start_timestamp_seconds
  or group by (cluster) (stalewatch_check_threshold_seconds) * (time() + 60)
)
and on (cluster) last_over_time(stalewatch_check_threshold_seconds[3m])`,
    [EXPLAINED]: `# The findings that a stale kube-controller-manager or a silent Kueue explains. Those have alerts of their own.
group by (cluster, check, cause) (
  stalewatch_stuck_since_timestamp_seconds{cause=~".+ controller"} and on (cluster) max_over_time(
    stalewatch_cache_state{name="kube-controller-manager", resource=~"jobs|pods|cronjobs", state=~"lagging|stalled"}[10m]
  ) == 1
  or stalewatch_stuck_since_timestamp_seconds{check=~"${LEFT_BY_KUEUE.join("|")}"} and on (cluster) last_over_time(
    stalewatch_controller_finding_since_timestamp_seconds{program="${KUEUE}", check="no-answer", severity!="info"}[10m]
  )
)`,
    [FINDING]: `# Since when each owner of Jobs has had a problem that is a root cause. An effect stays out for 10 more minutes,
# because it may outlast its cause. A problem stays while a new sidecar sees it, but does not know its age.
min by (${OWNER}, resource, reason, severity, cause) (label_replace(
  (
    stalewatch_stuck_since_timestamp_seconds{severity!="info"}
    or stalewatch_failed_since_timestamp_seconds{severity!="info"}
  )
  unless on (${SCRAPED_OWNER})
    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])
  # A finding of no-success that is no longer an effect has the check job-failed, but keeps its reason.
  unless on (cluster, object_namespace, owner_kind, owner_name, reason) last_over_time(
    stalewatch_stuck_since_timestamp_seconds{check="no-success", caused_by!="", caused_by!="job-failed"}[10m]
  )
  unless on (cluster, check, cause) ${EXPLAINED},
  "namespace", "$1", "object_namespace", "(.*)"
))
or last_over_time(${FINDING}[10m]) and on (${OWNER})
  label_replace(stalewatch_finding_undated_info, "namespace", "$1", "object_namespace", "(.*)")`,
    [OLD]: `# The problems from before the installation. One stays old while it lasts, even if later runs have it too, and a
# new one stays new, even if a restarted sidecar dates it earlier.
group by (${OWNER}) (
  ${FINDING}{reason!="LeaseNotRenewed"}
    < on (cluster) group_left () ${INSTALLED}
    unless on (${OWNER}) last_over_time(${NEW}[1h])
  or ${FINDING}
    and on (${OWNER}) last_over_time(${OLD}[1h])
)`,
    [NEW]: `# All other problems of Jobs. They wait for the time of the installation, which remote write may deliver later.
${newFindings('reason!="LeaseNotRenewed"')}`,
  },
  alerts: [
    {
      name: "StalewatchJobStuck",
      ...perOwner(
        'resource=~"jobs|pods", check!="job-failed", cause=""',
        `{{ if ${ONLY_LONG} }}runs for long{{ else }}is stuck{{ end }}`,
      ),
      when: "a Job makes no progress",
      why: "There is one alert for each owner and check, so the next run of a CronJob raises no new one.",
      description: `It has {{ if ${ONLY_LONG} }}run for {{ $value | humanizeDuration }}{{ else }}made no progress for {{ $value | humanizeDuration }}, and does not recover without help{{ end }}.`,
    },
    {
      name: "StalewatchJobFailed",
      ...perOwner('check="job-failed"', "has failed"),
      when: "the last run of a CronJob or another Job has failed, or keeps failing",
      why: "There is one alert for each owner, so retries, the next failed run and the deletion of a run raise no new one.",
      description:
        "It first failed {{ $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed.",
      next: askSidecar(`${LIST_JOBS} --logs`, messagesOf(OF_OWNER)),
    },
    {
      name: "StalewatchJobOwnerStuck",
      ...perOwner('resource!~"jobs|pods", cause=""', "is stuck"),
      when: "a CronJob or another owner of Jobs is overdue or blocked",
      why: "A cause that several owners share is left to StalewatchJobsBlocked.",
      description: "This began {{ $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish.",
    },
    {
      name: "StalewatchJobsBlocked",
      records: {
        // It repeats the rule for new findings, because reading that one would delay vmalert by another interval.
        [BLOCKED]: promql`# How many owners of Jobs each cause blocks. A warning counts per namespace, for its team, and a critical cause or
# kube-scheduler once for the cluster.
count by (cluster, namespace, cause, severity) (${inScopeOfCause(promql`group by (cluster, namespace, owner_kind, owner_name, cause, severity) (
  ${newFindings('reason!="LeaseNotRenewed", cause!=""')}
)`)}
)`,
        [PROGRAMS]: `# The program behind the cause of each finding or lingering alert, so that no two alerts report the same program.
${relabel(`group by (cluster, cause) (${FINDING} or ALERTS)`, ...PROGRAM_OF_CAUSE)}`,
      },
      // The selectors keep other causes away from PROGRAMS, where VictoriaMetrics 1.79 gives them a wrong program.
      expr: promql`max without (program) (
  ${withProgramId(`${BLOCKED}{cause=~"${OF_PROGRAMS}"} * on (cluster, cause) group_left (program) ${PROGRAMS}`, "program", PROGRAMS)}
  or ${BLOCKED}{cause!~"${OF_PROGRAMS}"}
)`,
      for: "2m",
      keepFiringFor: "15m",
      when: "a quota, a webhook, a node, a scheduler or a stopped controller blocks Jobs",
      why: "If the cause is a controller or a scheduler, the alert gets its program_id.",
      summary: `Jobs are blocked by {{ $labels.cause }}${withFindings(OF_CAUSE, EXAMPLE + MESSAGE)}`,
      description: "Affected Jobs and CronJobs: {{ $value }}. They raise no alerts of their own.",
      next: askSidecar(LIST_JOBS, messagesOf(OF_CAUSE)),
      dashboard: "jobs",
      page: "finding=cause/{{ $labels.cause | urlquery }}",
    },
    {
      name: "StalewatchLeaderMissing",
      expr: withProgramId(
        `(time() - min by (cluster, namespace, owner_name, severity) (\n  ${EXPIRED_LEASES}\n))`,
        "lease",
        EXPIRED_LEASES,
      ),
      for: "2m",
      keepFiringFor: "22m",
      when: "no replica of a controller renews its lease",
      why: "It also fires for a lease that expired before the installation, because nothing works without a leader.",
      summary: "{{ $labels.namespace }}/{{ $labels.owner_name }} has no leader",
      description: `Its lease expired {{ $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ if eq $labels.owner_name "kube-controller-manager" }}{{ range ${lookUp(WITHOUT_LEADER)} }} Jobs and CronJobs that are waiting for a leader: {{ .Value }}.{{ end }}{{ end }}`,
      next: "kubectl -n {{ $labels.namespace }} get pods",
      page: "finding={{ $labels.namespace }}/Lease/{{ $labels.owner_name }}/stale-lock",
    },
    {
      name: "StalewatchOldFindings",
      severity: "warning",
      expr: `count by (cluster) (group without (check) (${recent(OLD)}))`,
      for: "5m",
      when: "Jobs were stuck or had failed before Stalewatch was installed",
      why: "They share one warning, so that an installation causes no flood of alerts.",
      summary: "Jobs and CronJobs with problems from before Stalewatch was installed: {{ $value }}",
      description: `${listTemplate(`count by (check) (${OLD}{cluster=%q})`, "check", { before: "By check: ", item: "{{ .Value }} {{ .Labels.check }}", after: ". " })}They raise no alerts of their own.`,
      next: askSidecar("stalewatch jobs", "stalewatch_finding_info{cluster=%q}"),
      dashboard: "jobs",
      page: "show=stuck",
    },
  ],
};
