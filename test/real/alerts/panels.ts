import { dashboardFiles } from "../../../src/monitor/mixin/index.ts";
import type { Prometheus } from "../harness/index.ts";

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets?: readonly { readonly refId: string; readonly expr: string }[];
  readonly transformations?: readonly {
    readonly options: { readonly renameByName?: Readonly<Record<string, string>> };
  }[];
}

const dashboards = Object.values(dashboardFiles()).map(
  (text) => JSON.parse(text) as { title: string; panels: Panel[] },
);

/** The queries of the dashboards with such a title. */
export function queriesOf(title: RegExp): readonly string[] {
  return dashboards
    .filter((dashboard) => title.test(dashboard.title))
    .flatMap(({ panels }) => panels)
    .flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
}

export const panelQueries: readonly string[] = queriesOf(/./);

/** Runs a query of a panel as Grafana does, with all values of each variable, or with one cluster. */
export async function resultsOf(prometheus: Prometheus, expr: string, cluster = ".*"): ReturnType<Prometheus["query"]> {
  const query = expr
    .replaceAll(/\$__\w+/g, "1m")
    .replaceAll("$cluster", cluster)
    .replaceAll(/\$\w+/g, ".*");
  return (await prometheus.query(query)).filter(({ value }) => value[1] !== "NaN");
}

/** Returns what the first row of each dashboard shows. */
export async function firstRows(prometheus: Prometheus, cluster?: string): Promise<string> {
  const lines: string[] = [];
  for (const { title, panels } of dashboards) {
    lines.push(title);
    const end = panels.findIndex(({ type }, index) => type === "row" && index > 0);
    for (const panel of panels.slice(1, end)) lines.push(...(await linesOf(panel, prometheus, cluster)));
  }
  return lines.join("\n");
}

const VISIBLE_ROWS = 8;

async function linesOf(panel: Panel, prometheus: Prometheus, cluster?: string): Promise<readonly string[]> {
  const rows = new Map<string, string[]>();
  for (const { refId, expr } of panel.targets ?? []) {
    const results = (await resultsOf(prometheus, expr, cluster)).map(({ metric, value }) => ({
      labels: Object.values(metric).join(" | "),
      value: Number(Number(value[1]).toFixed(2)),
    }));
    if (panel.type === "stat") return [`  ${panel.title}: ${results[0]?.value ?? "unknown"}`];
    const column = panel.transformations?.at(-1)?.options.renameByName?.[`Value #${refId}`];
    for (const { labels, value } of results.toSorted((a, b) => b.value - a.value)) {
      rows.set(labels, [...(rows.get(labels) ?? [labels]), `${column}: ${value}`]);
    }
  }
  return [
    `  ${panel.title}`,
    ...Array.from(rows.values(), (cells) => `    ${cells.join(" | ")}`).slice(0, VISIBLE_ROWS),
  ];
}
