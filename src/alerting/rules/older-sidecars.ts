// A fleet may get new rules before all of its sidecars are upgraded, and its Job alerts must not go silent in between.
//
// Sidecars up to 0.7.0 export findings, but don't decide which alerts they raise. We recognize them by their lack of
// `stalewatch_installed_timestamp_seconds`, and make that decision in PromQL instead. A symptom stays quiet for ten
// minutes after it last had a cause, as it does in a newer sidecar.
import { DEFAULT_SCHEDULER, exportedLabelName, JOB_ALERTS, schedulerCause } from "../../cluster/findings/index.ts";
import { promql, relabel } from "../promql.ts";
import type { Records } from "./definition.ts";

export const FROM_OLDER_SIDECARS = "owner:stalewatch_internal_older_sidecar_since:min";
export const TEXTS = "owner:stalewatch_internal_text:info";

const OWNER = "cluster, object_namespace, owner_kind, owner_name, check";

const FINDINGS: string = `(
  stalewatch_stuck_since_timestamp_seconds{severity!="info", reason!="LeaseNotRenewed"}
  or stalewatch_failed_since_timestamp_seconds{severity!="info"}
)
unless on (cluster, job, instance) stalewatch_installed_timestamp_seconds
unless on (${OWNER})
  last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])`;

function withOwnerLabels(findings: string, keys: readonly string[]): string {
  if (keys.length === 0) return findings;
  return promql`(
  ${findings}
) * on (${OWNER}) group_left (${keys.map(exportedLabelName).join(", ")}) (
  topk by (${OWNER}) (1, stalewatch_finding_labels_info)
  or group by (${OWNER}) (stalewatch_stuck_since_timestamp_seconds or stalewatch_failed_since_timestamp_seconds)
    unless on (${OWNER}) stalewatch_finding_labels_info
)`;
}

/** Returns the rules that make the findings of a sidecar up to 0.7.0 look like the alerts that a newer one chooses. */
export function olderSidecarRecords(keys: readonly string[]): Records {
  const joined = promql`label_join(
  ${withOwnerLabels(FINDINGS, keys)},
  "scope", ",", "severity", "cause", "object_namespace"
)`;
  const labelled = relabel(
    joined,
    ["alert", JOB_ALERTS.ownerStuck, "", ""],
    ["alert", JOB_ALERTS.stuck, "resource", "jobs|pods"],
    ["alert", JOB_ALERTS.failed, "check", "job-failed"],
    ["alert", JOB_ALERTS.blocked, "cause", ".+"],
    ["scope", "cluster", "scope", `[^,]*,${schedulerCause(DEFAULT_SCHEDULER)},.*`],
    ["alert_namespace", "$1", "scope", "warning,.*,(.*)"],
  );
  return {
    [FROM_OLDER_SIDECARS]: `# A sidecar up to 0.7.0 chooses no alerts, so each of its findings that is a root cause raises one.
${labelled}`,
    [TEXTS]: `# The texts of each alert. A sidecar up to 0.7.0 exports only the messages of its findings.
stalewatch_finding_alert_info
or stalewatch_finding_info unless on (cluster, job, instance) stalewatch_installed_timestamp_seconds`,
  };
}
