// Copies the Kubernetes labels that `--owner-labels` names, such as a team, to the alerts about Jobs and their owners, for routing. The
// right side of each PromQL join has exactly one series for each alert, so a join neither fails nor loses an alert.
import { exportedLabelName, ownerLabelName } from "../../findings/index.ts";
import type { AlertRule } from "./definition.ts";
import { CLUSTER_WIDE, OWNER, PER_NAMESPACE } from "./jobs.ts";

const OF_OWNERS = "owner:stalewatch_labels:timestamp";
const OF_CAUSES = "cause:stalewatch_labels:group";
const CAUSE = "cluster, namespace, cause";

/** Selects the findings of 5 minutes. Otherwise an owner that comes and goes would keep changing the labels of a pending alert. */
function recentFindings(matchers: string): string {
  return `last_over_time(owner:stalewatch_new_finding_since:min{${matchers}}[5m])`;
}

/** The newest labels of each owner. Without staleness markers, the series from before a change stays visible for some minutes. */
const NEWEST = `topk by (${OWNER}) (1, ${OF_OWNERS})`;

/** Returns the recording rules that follow those of `jobRules`. */
export function ownerLabelRecords(keys: readonly string[] = []): Readonly<Record<string, string>> {
  if (keys.length === 0) return {};
  const labels = keys.map(exportedLabelName).join(", ");
  const owners = `group by (${OWNER}) (${recentFindings('check!=""')})`;
  const scraped = 'label_replace(stalewatch_finding_labels_info, "namespace", "$1", "object_namespace", "(.*)")';
  const exported = `time() * group by (${OWNER}, ${labels}) (${scraped})`;
  const previous = `topk by (${OWNER}) (1, max by (${OWNER}, ${labels}) (last_over_time(${OF_OWNERS}[15m])))`;
  const membersWith = (matchers: readonly string[]): string =>
    `(${matchers.map(recentFindings).join(" or ")}) * on (${OWNER}) group_left (${labels}) ${NEWEST}`;
  return {
    // The value is the last time at which a sidecar exported these labels, or 0 if none has. The previous labels stay while any replica
    // exports them, and while none exports others.
    [OF_OWNERS]: `topk by (${OWNER}) (1,
  ${exported} and ${previous}
  or
  ${exported} unless on (${OWNER}) (${exported} and ${previous})
  or
  ${previous} unless on (${OWNER}) ${exported}
  or
  0 * ${owners} unless on (${OWNER}) (${exported} or ${previous})
)
and on (${OWNER})
${owners}`,
    [OF_CAUSES]: `group by (${CAUSE}, severity, ${labels}) (${membersWith([PER_NAMESPACE])})
or
group by (cluster, cause, severity, ${labels}) (${membersWith(CLUSTER_WIDE)})`,
  };
}

interface LabelJoin {
  /** The labels that identify an alert at any severity. */
  readonly identity: string;
  readonly on: string;
  /** The recording rule that has a series for each alert. */
  readonly record: string;
  /** Returns at most one series for each alert, with this label. */
  valuesOf(label: string): string;
}

const PER_OWNER: LabelJoin = { identity: OWNER, on: OWNER, record: OF_OWNERS, valuesOf: () => NEWEST };

const WHERE_ALL_AGREE: LabelJoin = {
  identity: CAUSE,
  on: `${CAUSE}, severity`,
  record: OF_CAUSES,
  valuesOf(label) {
    const values = `group by (${this.on}, ${label}) (${OF_CAUSES})`;
    return `${values} and on (${this.on}) count by (${this.on}) (${values}) == 1`;
  },
};

const JOINS: Readonly<Partial<Record<AlertRule["name"], LabelJoin>>> = {
  StalewatchJobStuck: PER_OWNER,
  StalewatchJobFailed: PER_OWNER,
  StalewatchJobOwnerStuck: PER_OWNER,
  StalewatchJobsBlocked: WHERE_ALL_AGREE,
};

/** Returns the expression of an alert with the labels. An alert that fires without a label never gets it: that would be a second alert. */
export function withOwnerLabels({ name: alert, expr }: AlertRule, keys: readonly string[] = []): string {
  const join = JOINS[alert];
  if (!join || keys.length === 0) return expr;
  const { identity, on, record } = join;
  const factors = keys.map((key) => {
    const [name, exported] = [ownerLabelName(key), exportedLabelName(key)];
    const labelled = `group by (${on}, ${name}) (label_replace(${join.valuesOf(exported)}, "${name}", "$1", "${exported}", "(.*)"))
  unless on (${identity})
  ALERTS{alertname="${alert}", alertstate="firing", ${name}=""}`;
    return `* on (${on}) group_left (${name}) (
  ${labelled}
  or
  group by (${on}) (${record}) unless on (${on}) (${labelled})
)`;
  });
  return [`(${expr})`, ...factors].join("\n");
}
