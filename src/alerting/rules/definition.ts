import type { Severity } from "../../cluster/findings/index.ts";

/** Part of each dashboard's URL, so a name must never change. */
export type DashboardName = "jobs" | "controllers" | "sync-period";

/** Recording rules by name, in the order of evaluation. Each text is a comment, in lines that begin with #, and PromQL. */
export type Records = Readonly<Record<string, string>>;

/** What the user has changed about an alert. */
export interface Overrides {
  readonly threshold?: number | undefined;
  readonly hasOwnFor?: boolean;
  /** The severities that the user has set, by the name of the alert. */
  readonly severities?: ReadonlyMap<string, Severity | "off">;
  /** The values of `for` that the user has set, by the name of the alert. */
  readonly durations?: ReadonlyMap<string, string>;
  readonly ownerLabels?: readonly string[] | undefined;
  /** True in the rules for users without a sidecar, which must not read the records of the sidecar's rules. */
  readonly controllerOnly?: boolean | undefined;
}

/** Series that keep an alert from firing, because another alert is paging for the cause. */
export interface Hold {
  /** The labels that match them with the alert. */
  readonly on: string;
  readonly series: string;
  /** Has a series for each cluster with the fault behind this hold. An alert that is already firing is kept while it lasts. */
  readonly fault?: string;
  /** Instead of `fault`, if the alert's expression still works during the fault: the hold spares an alert that is already firing. */
  readonly sparesFiring?: true;
}

/** What it takes to keep an alert firing while its problem can't be checked. See kept-alerts.ts. */
interface Kept {
  /** All labels of the alert's expression, except for the owner labels. */
  readonly labels: string;
  readonly hasOwnerLabels?: true;
  /** The alert comes from the sidecar's metrics, so it's also kept while there's no working sidecar. */
  readonly needsSidecar?: true;
  /** It's also kept while these series show that the sidecar works, but can't measure this problem. */
  readonly whileUnknown?: Pick<Hold, "on" | "series">;
  /** A label matcher, if only some of the rule's alerts are kept. */
  readonly only?: string;
  /**
   * The rule's only hold leaves some alerts to the expression, so those mustn't be kept too. If `--label` has replaced one of
   * their labels, the rule would return them twice, and Prometheus would fail it.
   */
  readonly isOnlyIfHeld?: true;
}

/** The definition of a Prometheus alert. Its name must not change, and is also that of its runbook. */
export interface AlertRule {
  readonly name: `Stalewatch${string}`;
  /** Defaults to the severity of the finding, which `expr` keeps as a label. */
  readonly severity?: Severity;
  /** Come right before the alert. Each step of a chain of rules delays vmalert by one interval, so keep it short. */
  readonly records?: Records;
  /** Replaces `records` if they depend on the user's settings. */
  readonly recordsWith?: (overrides: Overrides) => Records;
  /** PromQL. It drops the labels of instances, so that a new pod or a second replica raises no second alert. */
  readonly expr: string;
  /** Replaces `expr` in an alert whose expression depends on the user's settings. */
  readonly exprWith?: (overrides: Overrides) => string;
  /** Replaces `$threshold` in `expr` and `records`. */
  readonly threshold?: { readonly value: number; readonly unit: "seconds" | "count" | "share" };
  /** How long `expr` must be true before the alert fires. */
  readonly for: string;
  /** The faults of the API server that set off this alert in every program at once. See api-server-faults.ts. */
  readonly heldBy?: readonly Hold[];
  /** Required if the alert is held back, or comes from the sidecar. */
  readonly kept?: Kept;
  /** When it fires, for docs/reference/all-alerts.md and the comment above the rule. */
  readonly when: string;
  /** The second sentence of that comment: why the rule is as it is. */
  readonly why: string;
  /** The subject and the cause in one line. A template, like `description` and `next`, but the only one that may have a `lookUp`. */
  readonly summary: string;
  /** Continues the summary with what the sidecar knows. It's left out of the rules for users without one. */
  readonly cause?: string;
  /** The effects of the problem. */
  readonly description: string;
  /** The next step. Defaults to the command that prints the runbook. */
  readonly next?: string;
  /** Defaults to `controllers`. */
  readonly dashboard?: DashboardName;
  /** Query that selects the problem on the status page. A template. */
  readonly page?: string;
}

export interface RuleGroup {
  readonly name: string;
  /** Come before all alerts of the group. */
  readonly records?: Records;
  /** The alert whose threshold replaces `$threshold` in `records`. */
  readonly thresholdOf?: AlertRule["name"];
  readonly alerts: readonly AlertRule[];
}

/** Labels that an alert may lack. In vmalert they are then nil, which is not a string, and a failed query drops the alert. */
const OPTIONAL = new Set([
  "cluster",
  "namespace",
  "program",
  "program_id",
  "controller",
  "work_name",
  "owners",
  "resource",
]);

/**
 * Returns a template pipeline that runs a query. Each `%q` becomes the alert's value of the label before it, and after
 * `=~` a missing label matches everything. Details that change come from such queries: as labels, they would end the
 * alert and raise a new one. Some engines return nothing, so the text around it must be whole without a result.
 */
export function lookUp(query: string): string {
  const labels = Array.from(query.matchAll(/(?:object_)?(\w+)=(~?)%q/g), ([, label = "", isPattern]) => {
    return OPTIONAL.has(label) ? `(or $labels.${label} "${isPattern ? ".*" : ""}")` : `$labels.${label}`;
  });
  return `printf \`${query}\` ${labels.join(" ")} | query`;
}

/** Returns a template that lists up to eight results, sorted by a label. Without results, it omits `before` and `after`. */
export function listTemplate(
  query: string,
  label: string,
  { before = "", item = `{{ .Labels.${label} }}`, after = "" }: { before?: string; item?: string; after?: string },
): string {
  const each = `{{ if lt $i 8 }}{{ if $i }}, {{ end }}${item}{{ else if eq $i 8 }} and more{{ end }}`;
  return `{{ with ${lookUp(query)} }}${before}{{ range $i, $_ := sortByLabel "${label}" . }}${each}{{ end }}${after}{{ end }}`;
}

/** Returns a template that adds " of" and the resource type to "a cache". The query has at most one result. */
export function ofResource(query: string): string {
  return `{{ range ${lookUp(query)} }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ end }}`;
}
