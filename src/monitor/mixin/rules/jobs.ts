import { DEFAULT_SCHEDULER, KUEUE, LEFT_BY_KUEUE, schedulerCause } from "../../findings/index.ts";
import { type AlertRule, listTemplate, lookUp, type RuleGroup } from "./definition.ts";
import { unlessNotAnswering } from "./programs.ts";

/** The labels that identify an alert. Alerts are per owner, not per Job: the next run of a CronJob raises no new one. */
export const OWNER = "cluster, namespace, owner_kind, owner_name, check";
const SCRAPED_OWNER = OWNER.replace("namespace", "object_namespace");

const OWNER_NAME = "{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.owner_name }}";
const LISTED_OWNER = "{{ $s.Labels.owner_kind }} {{ $s.Labels.namespace }}/{{ $s.Labels.owner_name }}";
const LIST_JOBS = "stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}";

/** Returns a template for the message of the first matching finding, or `otherwise` if users drop the metric with the messages. */
function messageTemplate(matchers: string, otherwise: string): string {
  const findings = lookUp(`stalewatch_finding_info{cluster=%q, ${matchers}}`);
  return `{{ with ${findings} }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}${otherwise}{{ end }}`;
}

function perOwner(
  matchers: string,
  state: string,
): Pick<AlertRule, "expr" | "for" | "summary" | "next" | "dashboard" | "page"> {
  return {
    expr: `time() - min by (${OWNER}, severity) (owner:stalewatch_new_finding_since:min{${matchers}})`,
    for: "2m",
    summary: `${OWNER_NAME} ${state}: ${messageTemplate("object_namespace=%q, owner_kind=%q, owner_name=%q, check=%q", "{{ $labels.check }}")}`,
    next: LIST_JOBS,
    dashboard: "jobs",
    page: `finding=${["namespace", "owner_kind", "owner_name", "check"].map((label) => `{{ $labels.${label} | urlquery }}`).join("/")}`,
  };
}

function ownersWith(matchers: string): string {
  return `group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{${matchers}})`;
}

const DELETED = "stalewatch_failed_job_deleted_info{cluster=%q, object_namespace=%q, owner_kind=%q, owner_name=%q}";

/** Runs a command in the pod that has exported the deleted Job. Only a metric without an object has the namespace of that pod. */
const IN_SIDECAR = [
  `{{ with ${lookUp(`stalewatch_check_start_timestamp_seconds{pod!="", namespace!=""} and on (cluster, job, instance) ${DELETED}`)} }}`,
  '{{ with . | sortByLabel "pod" | first }}kubectl -n {{ .Labels.namespace }} exec {{ .Labels.pod }} -c stalewatch -- {{ end }}',
  "{{ end }}",
].join("");

const AFFECTED = "cluster=%q, cause=%q";
const SCHEDULER = schedulerCause(DEFAULT_SCHEDULER);
/** Causes that raise one alert in each namespace. */
export const PER_NAMESPACE: string = `cause!="", cause!="${SCHEDULER}", severity="warning"`;
/** Causes that raise one alert for the whole cluster. */
export const CLUSTER_WIDE: readonly string[] = ['cause!="", severity="critical"', `cause="${SCHEDULER}"`];
const EFFECTS =
  'stalewatch_stuck_since_timestamp_seconds{cluster=%q, object_namespace=%q, owner_name=%q, caused_by!=""}';
const WITHOUT_LEADER =
  'count(group by (object_namespace, resource, name) (stalewatch_stuck_since_timestamp_seconds{cluster=%q, caused_by="stale-lock"}))';

/** Alerts for stuck and failed Jobs, and their owners. The sidecar decides the severity, because thresholds depend on the object. */
export const jobRules: RuleGroup = {
  name: "stalewatch.jobs",
  records: {
    // The start of the first sidecar. The rule reads its own last value: with any range over the starts, the time would move forward when
    // the first sidecar leaves that range. A sidecar that does not export its start gets a minute for its first list. Only the sidecar has
    // `stalewatch_check_threshold_seconds`.
    "cluster:stalewatch_installed:timestamp": `min by (cluster) (
  last_over_time(cluster:stalewatch_installed:timestamp[7d])
  or
  stalewatch_check_start_timestamp_seconds
  or
  group by (cluster) (stalewatch_check_threshold_seconds) * (time() + 60)
)
and on (cluster)
last_over_time(stalewatch_check_threshold_seconds[3m])`,
    // Root causes only. An effect may briefly outlast its cause. A stale kube-controller-manager or a silent Kueue has its own alert.
    "owner:stalewatch_finding_since:min": `min by (${OWNER}, resource, reason, severity, cause) (
  label_replace(
    (stalewatch_stuck_since_timestamp_seconds{severity!="info"} or stalewatch_failed_since_timestamp_seconds{severity!="info"})
    unless on (${SCRAPED_OWNER})
    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])
    unless (
      stalewatch_stuck_since_timestamp_seconds{cause=~".+ controller"}
      and on (cluster)
      max_over_time(stalewatch_cache_state{name="kube-controller-manager", resource=~"jobs|pods|cronjobs", state=~"lagging|stalled"}[10m]) == 1
    )
    unless (
      stalewatch_stuck_since_timestamp_seconds{check=~"${LEFT_BY_KUEUE.join("|")}"}
      and on (cluster)
      last_over_time(stalewatch_controller_finding_since_timestamp_seconds{program="${KUEUE}", check="no-answer", severity!="info"}[10m])
    ),
    "namespace", "$1", "object_namespace", "(.*)"
  )
)`,
    // A problem from before the installation stays old while it lasts, even if later runs have it too. A new one stays new, even if a
    // restarted sidecar has forgotten what it observed and dates the problem earlier.
    "owner:stalewatch_old_finding:group": `group by (${OWNER}) (
  owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"} < on (cluster) group_left () cluster:stalewatch_installed:timestamp
  unless on (${OWNER})
  last_over_time(owner:stalewatch_new_finding_since:min[1h])
  or
  owner:stalewatch_finding_since:min and on (${OWNER}) last_over_time(owner:stalewatch_old_finding:group[1h])
)`,
    // Remote write may deliver a finding before the time of the installation.
    "owner:stalewatch_new_finding_since:min": `owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"}
and on (cluster)
cluster:stalewatch_installed:timestamp
unless on (${OWNER})
owner:stalewatch_old_finding:group`,
  },
  alerts: [
    {
      name: "StalewatchJobStuck",
      ...perOwner('resource=~"jobs|pods", check!="job-failed", cause=""', "is stuck"),
      when: "a Job makes no progress",
      description: `It has made no progress for {{ $value | humanizeDuration }}, and does not recover without help.{{ if ${lookUp(EFFECTS)} }} Later runs are blocked or stuck too.{{ end }}`,
    },
    {
      name: "StalewatchJobFailed",
      ...perOwner('check="job-failed"', "has failed"),
      when: "the last run of a CronJob or another Job has failed",
      description: `It failed {{ $value | humanizeDuration }} ago, and no later run has succeeded.{{ with ${lookUp(DELETED)} }} Job {{ . | sortByLabel "name" | first | label "name" }} is gone: its TTL has deleted it, and only the sidecar still knows it.{{ end }}`,
      next: `${IN_SIDECAR}${LIST_JOBS} --logs{{ if ${lookUp(DELETED)} }} --sidecar 127.0.0.1:8083{{ end }}`,
    },
    {
      name: "StalewatchJobOwnerStuck",
      ...perOwner('resource!~"jobs|pods", cause=""', "is stuck"),
      when: "a CronJob or another owner of Jobs is overdue or blocked",
      description: "This began {{ $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish.",
    },
    {
      name: "StalewatchJobsBlocked",
      // A warning goes to the team of each namespace. A critical alert, or one about kube-scheduler, is sent once for the cluster.
      expr: unlessNotAnswering(
        "StalewatchJobsBlocked",
        undefined,
        `count by (cluster, cause, severity, namespace) (${ownersWith(PER_NAMESPACE)})
or
count by (cluster, cause, severity) (${CLUSTER_WIDE.map(ownersWith).join(" or ")})`,
      ),
      for: "2m",
      when: "a quota, a webhook, a node, a scheduler or a stopped controller blocks Jobs",
      summary: `Jobs are blocked by {{ $labels.cause }}: {{ if $labels.namespace }}${messageTemplate("cause=%q, object_namespace=%q", "see the description")}{{ else }}${messageTemplate("cause=%q", "see the description")}{{ end }}`,
      description: `Affected ({{ $value }}): {{ if $labels.namespace }}${listTemplate(ownersWith(`${AFFECTED}, severity="warning", namespace=%q`), "owner_name", LISTED_OWNER)}{{ else }}${listTemplate(CLUSTER_WIDE.map((matchers) => ownersWith(`${AFFECTED}, ${matchers}`)).join(" or "), "owner_name", LISTED_OWNER)}{{ end }}. They raise no alerts of their own.`,
      next: LIST_JOBS,
      dashboard: "jobs",
      page: "finding=cause/{{ $labels.cause | urlquery }}",
    },
    {
      name: "StalewatchLeaderMissing",
      expr: `time() - min by (cluster, namespace, owner_name, severity) (owner:stalewatch_finding_since:min{reason="LeaseNotRenewed"})`,
      for: "2m",
      when: "no replica of a controller renews its lease",
      summary: "{{ $labels.namespace }}/{{ $labels.owner_name }} has no leader",
      description: `Its lease expired {{ $value | humanizeDuration }} ago. The controllers of this program do nothing until a replica acquires the lease.{{ if eq $labels.owner_name "kube-controller-manager" }}{{ with ${lookUp(WITHOUT_LEADER)} }} Jobs and CronJobs that are waiting for a leader: {{ . | first | value }}.{{ end }}{{ end }}`,
      next: "kubectl -n {{ $labels.namespace }} get pods",
      dashboard: "controllers",
      page: "finding={{ $labels.namespace }}/Lease/{{ $labels.owner_name }}/stale-lock",
    },
    {
      name: "StalewatchOldFindings",
      severity: "warning",
      expr: "count by (cluster) (group without (check) (owner:stalewatch_old_finding:group))",
      for: "5m",
      when: "Jobs were stuck or had failed before Stalewatch was installed",
      summary: "Jobs and CronJobs with problems from before Stalewatch was installed: {{ $value }}",
      description: `By check: ${listTemplate("count by (check) (owner:stalewatch_old_finding:group{cluster=%q})", "check", "{{ $s.Value }} {{ $s.Labels.check }}")}. They raise no alerts of their own.`,
      next: "stalewatch jobs",
      dashboard: "jobs",
      page: "show=stuck",
    },
  ],
};
