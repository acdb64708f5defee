import { metricsIn, SIDECAR_METRIC } from "../settings.ts";
import type { RuleGroup } from "./definition.ts";
import { expressionOf } from "./programs.ts";
import { ONLY_WITH_SIDECAR, releasedRules } from "./released.ts";

/** Keeps the alerts that read no metric of the sidecar, not even through a recording rule, with their recording rules. */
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
    .filter((one) => one.needsNoSidecar ?? !sourcesOf(one.expr).some((name) => SIDECAR_METRIC.test(name)));
  const released = releasedRules.flatMap((group) => Object.keys(group.records ?? {}));
  const read = new Set(
    [...kept.map(expressionOf), ...released.filter((name) => !ONLY_WITH_SIDECAR.has(name))].flatMap(sourcesOf),
  );
  return groups
    .map((group) => ({
      ...group,
      records: Object.fromEntries(Object.entries(group.records ?? {}).filter(([name]) => read.has(name))),
      alerts: group.alerts.filter((alert) => kept.includes(alert)),
    }))
    .filter((group) => group.alerts.length + Object.keys(group.records).length > 0);
}
