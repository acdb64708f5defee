import type { Severity } from "../../findings/index.ts";

/** Part of each dashboard's URL, so a name must never change. */
export type DashboardName = "jobs" | "controllers" | "sync-period";

/** The definition of a Prometheus alert. Its name must not change, and is also that of its runbook. */
export interface AlertRule {
  readonly name: `Stalewatch${string}`;
  /** Defaults to the severity of the finding, which `expr` keeps as a label. */
  readonly severity?: Severity;
  /** Keeps the alert in the rules for users without a sidecar, because it reads the sidecar's metrics only to leave something out. */
  readonly needsNoSidecar?: true;
  /** PromQL. It drops the labels of instances, so that a new pod or a second replica raises no second alert. */
  readonly expr: string;
  /** Replaces `$threshold` in `expr`. */
  readonly threshold?: { readonly value: number; readonly unit: "seconds" | "count" | "share" };
  /** How long `expr` must be true before the alert fires. */
  readonly for: string;
  /** How long the alert keeps firing after that. The default bridges a restart. */
  readonly keepFiringFor?: string;
  /** When it fires, for docs/reference/alerts.md. */
  readonly when: string;
  /** The problem in one line. A template, like `description` and `next`. */
  readonly summary: string;
  /** The effects of the problem. */
  readonly description: string;
  /** The command to run next. Defaults to the one that prints the runbook. */
  readonly next?: string;
  readonly dashboard: DashboardName;
  /** Query that selects the problem on the status page. A template. */
  readonly page?: string;
}

export interface RuleGroup {
  readonly name: string;
  /** Expressions of recording rules by name. Prometheus evaluates them in this order, before the alerts. */
  readonly records?: Readonly<Record<string, string>>;
  readonly alerts: readonly AlertRule[];
}

/**
 * Returns a template pipeline that runs a query. Each `%q` becomes the alert's value of the label before it. Details that change come from
 * such queries: as labels, they would end the alert and raise a new one.
 */
export function lookUp(query: string): string {
  // In vmalert, a label that the alert lacks is nil, which is not a string. A failed query would drop the alert.
  const labels = Array.from(query.matchAll(/(?:object_)?(\w+)=%q/g), ([, label]) => `(or $labels.${label} "")`);
  return `printf \`${query}\` ${labels.join(" ")} | query`;
}

/**
 * Returns a template that lists the first eight results of a query, sorted by a label. `item` may use `$s.Labels`.
 *
 * A template runs after the expression of its alert, and may see a newer scrape in which the problem has ended. Its text stays for as
 * long as the alert keeps firing, so a query without results falls back to those of the last minute.
 */
export function listTemplate(query: string, label: string, item: string = `{{ $s.Labels.${label} }}`): string {
  const each = `{{ if lt $i 8 }}{{ if $i }}, {{ end }}${item}{{ else if eq $i 8 }} and more{{ end }}`;
  const latest = `(${query}) or (last_over_time((${query})[1m:30s]) unless on () (${query}))`;
  return `{{ range $i, $s := ${lookUp(latest)} | sortByLabel "${label}" }}${each}{{ end }}`;
}

/** Returns a template that names the resource type of the series with the highest value. */
export function worstCache(query: string): string {
  return listTemplate(`topk(1, ${query})`, "resource");
}
