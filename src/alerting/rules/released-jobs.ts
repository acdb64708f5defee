// Recording rules about Jobs from earlier releases. No alert reads them, but users may query them, so they keep their meaning.
import { DEFAULT_SCHEDULER, exportedLabelName, schedulerCause } from "../../cluster/findings/index.ts";
import { promql, relabel, withLabel } from "../promql.ts";
import type { Records, RuleGroup } from "./definition.ts";
import { EXPLAINED, INSTALLED, PROGRAM_OF_CAUSE } from "./jobs.ts";

const OWNER = "cluster, namespace, owner_kind, owner_name, check";
const SCRAPED_OWNER = OWNER.replace("namespace", "object_namespace");

const FINDING = "owner:stalewatch_finding_since:min";
const OLD = "owner:stalewatch_old_finding:group";
const NEW = "owner:stalewatch_new_finding_since:min";
const BLOCKED = "cause:stalewatch_blocked_owners:count";
const PROGRAMS = "cause:stalewatch_program:group";
const EXPORTED = "owner:stalewatch_exported_labels:group";
const OF_OWNERS = "owner:stalewatch_labels:timestamp";
const OF_CAUSES = "cause:stalewatch_labels:group";
const CAUSE = "cluster, namespace, cause";

/** Selects the findings that began after the installation. Remote write may deliver a finding before that time. */
function newFindings(matchers: string): string {
  return `${FINDING}{${matchers}}\nand on (cluster) ${INSTALLED}\nunless on (${OWNER}) ${OLD}`;
}

/** Removes the namespace where a cause raises one alert for the cluster. The label `scope` keeps the series apart. */
function inScopeOfCause(findings: string): string {
  // In VictoriaMetrics 1.79, a second label_replace that does not match would bring the removed label back.
  return promql`label_replace(label_join(
  ${findings},
  "scope", ",", "severity", "cause", "namespace"),
  "namespace", "", "scope", "critical,.*|[^,]*,${schedulerCause(DEFAULT_SCHEDULER)},.*")`;
}

export const releasedJobRules: RuleGroup = {
  name: "stalewatch.unused-by-alerts.jobs",
  alerts: [],
  records: {
    [FINDING]: `# Since when each owner of Jobs has had a problem that is a root cause. An effect stays out for 10 more minutes,
# because it may outlast its cause. A problem stays while a new sidecar sees it, but does not know its age.
min by (${OWNER}, resource, reason, severity, cause) (label_replace(
  (
    stalewatch_stuck_since_timestamp_seconds{severity!="info"}
    or stalewatch_failed_since_timestamp_seconds{severity!="info"}
  )
  unless on (${SCRAPED_OWNER})
    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])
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
    [BLOCKED]: promql`# How many owners of Jobs each cause blocks. A warning counts per namespace, for its team, and a critical cause or
# kube-scheduler once for the cluster.
count by (cluster, namespace, cause, severity) (${inScopeOfCause(promql`group by (cluster, namespace, owner_kind, owner_name, cause, severity) (
  ${newFindings('reason!="LeaseNotRenewed", cause!=""')}
)`)}
)`,
    [PROGRAMS]: `# The program behind the cause of each finding or lingering alert, so that no two alerts report the same program.
${relabel(`group by (cluster, cause) (${FINDING} or ALERTS)`, ...PROGRAM_OF_CAUSE)}`,
  },
};

/** Returns the recording rules that follow those of `releasedJobRules`. */
export function ownerLabelRecords(keys: readonly string[] = []): Records {
  if (keys.length === 0) return {};
  const labels = keys.map(exportedLabelName).join(", ");
  // Without the range, an owner that comes and goes would keep changing the labels of a pending alert.
  const recent = `last_over_time(${NEW}[5m])`;
  return {
    [EXPORTED]: `# The labels of each owner that the sidecars export now. Replicas may disagree for a while.
group by (${OWNER}, ${labels}) (
  label_replace(stalewatch_finding_labels_info, "namespace", "$1", "object_namespace", "(.*)")
)`,
    [OF_OWNERS]: `# One set of labels for each owner, with the last time at which a sidecar exported it, or 0. The sum lets the
# previous set win while any replica exports it, and it also stays while none exports another.
clamp_max(topk by (${OWNER}) (1,
  sum by (${OWNER}, ${labels}) (
    ${withLabel("is_exported", "true", `time() * ${EXPORTED}`)}
    or topk by (${OWNER}) (1, last_over_time(${OF_OWNERS}[15m]))
    or 0 * group by (${OWNER}) (${recent})
  )
), time())
and on (${OWNER}) ${recent}`,
    [OF_CAUSES]: promql`# The labels of all owners that a cause blocks. It takes the newest, because without staleness markers the
# series from before a change stays for some minutes.
group by (${CAUSE}, severity, ${labels}) (${inScopeOfCause(`last_over_time(${NEW}{cause!=""}[5m])
* on (${OWNER}) group_left (${labels})
topk by (${OWNER}) (1, ${OF_OWNERS})`)}
)`,
  };
}
