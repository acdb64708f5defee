// Copies the Kubernetes labels that `--owner-labels` names, such as a team, to the alerts about Jobs and their owners, for routing. The
// right side of each PromQL join has exactly one series for each alert, so a join neither fails nor loses an alert.
import { exportedLabelName, ownerLabelName } from "../../findings/index.ts";
import { promql, withLabel } from "../promql.ts";
import type { AlertRule, Records } from "./definition.ts";
import { inScopeOfCause, NEW, OWNER } from "./jobs.ts";

const EXPORTED = "owner:stalewatch_exported_labels:group";
const OF_OWNERS = "owner:stalewatch_labels:timestamp";
const OF_CAUSES = "cause:stalewatch_labels:group";
const CAUSE = "cluster, namespace, cause";

/** Returns the recording rules that follow those of `jobRules`. */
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

const PER_OWNER = new Set(["StalewatchJobStuck", "StalewatchJobFailed", "StalewatchJobOwnerStuck"]);

/** Returns the expression of an alert with the labels. An alert that fires without a label never gets it: that would be a second alert. */
export function withOwnerLabels(alert: AlertRule["name"], expr: string, keys: readonly string[] = []): string {
  const isPerOwner = PER_OWNER.has(alert);
  if (keys.length === 0 || !(isPerOwner || alert === "StalewatchJobsBlocked")) return expr;
  const [identity, on, record] = isPerOwner ? [OWNER, OWNER, OF_OWNERS] : [CAUSE, `${CAUSE}, severity`, OF_CAUSES];
  const factors = keys.map((key) => {
    const [name, exported] = [ownerLabelName(key), exportedLabelName(key)];
    const agreed = `count by (${on}, ${exported}) (${record})\n== on (${on}) group_left () count by (${on}) (${record})`;
    // The series without the label is negative, so it is the last choice. The power turns the chosen one into 1.
    return promql`* on (${on}) group_left (${name})
topk by (${on}) (1,
  label_replace(
    ${isPerOwner ? record : agreed},
    "${name}", "$1", "${exported}", "(.*)")
  unless on (${identity})
    ALERTS{alertname="${alert}", alertstate="firing", ${name}=""}
  or -group by (${on}) (${record})
) ^ 0`;
  });
  return [`(${expr})`, ...factors].join("\n");
}
