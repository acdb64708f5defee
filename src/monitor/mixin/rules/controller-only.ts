import { metricsIn, SIDECAR_METRIC } from "../settings.ts";
import type { RuleGroup } from "./definition.ts";
import { expressionOf } from "./programs.ts";

/** Keeps the alerts that read no metric of the sidecar, not even through a recording rule, and the recording rules that they read. */
export function withoutSidecar(groups: readonly RuleGroup[]): readonly RuleGroup[] {
  const records = new Map(
    groups.flatMap((group) => [group, ...group.alerts]).flatMap((part) => Object.entries(part.records ?? {})),
  );
  const sourcesOf = (expr: string): readonly string[] => {
    const names = new Set(metricsIn(expr));
    for (const name of names) for (const source of metricsIn(records.get(name) ?? "")) names.add(source);
    return [...names];
  };
  const kept = groups
    .flatMap(({ alerts }) => alerts)
    .filter((one) => one.needsNoSidecar ?? !sourcesOf(expressionOf(one)).some((name) => SIDECAR_METRIC.test(name)));
  const read = new Set(kept.flatMap((alert) => sourcesOf(expressionOf(alert))));
  return groups
    .map((group) => ({
      name: group.name,
      records: Object.fromEntries(Object.entries(group.records ?? {}).filter(([name]) => read.has(name))),
      alerts: group.alerts.filter((alert) => kept.includes(alert)),
    }))
    .filter((group) => group.alerts.length + Object.keys(group.records).length > 0);
}
