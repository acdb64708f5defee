import type { Dashboard, Panel } from "@grafana/grafana-foundation-sdk/dashboard";
import { ruleFile, type RuleSettings } from "../../src/alerting/index.ts";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { panelsOf } from "../dashboards/dashboard-panels.ts";
import { filledIn, variableQuery } from "./promql.ts";

/** The settings that docs/reference/alerts.md gives for other engines. */
export const PORTABLE: RuleSettings = { nativeHistograms: false, keepFiringFor: false };

/** Returns the PromQL of all rules, their templates, panels, variables and annotations. */
export function shippedQueries(settings: RuleSettings): string[] {
  const rules = ruleFile(settings).groups.flatMap((group) => group.rules);
  const templates = rules.flatMap(({ annotations, labels }) => Object.values({ ...annotations, ...labels })).join("");
  const dashboards = Object.values(dashboardFiles(settings)).map((json) => JSON.parse(json) as Dashboard);
  return [
    ...rules.map(({ expr }) => expr),
    ...Array.from(templates.matchAll(/printf `(.*?)`/g), ([, query = ""]) => query.replaceAll("%q", '""')),
    ...dashboards.flatMap((dashboard) => {
      const { annotations, templating } = dashboard;
      const targets = [
        ...panelsOf(dashboard).flatMap((panel) => (panel as Panel).targets ?? []),
        ...(annotations?.list ?? []),
      ];
      return [
        ...targets.map((target) => filledIn((target as unknown as { expr: string }).expr)),
        ...(templating?.list ?? []).flatMap(({ definition }) => (definition ? variableQuery(definition) : [])),
      ];
    }),
  ];
}
