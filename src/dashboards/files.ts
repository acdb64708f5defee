import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { adaptQuery, type MixinSettings, renameLabels } from "../alerting/index.ts";
import { controllersDashboard } from "./controllers.ts";
import { jobsDashboard } from "./jobs.ts";
import { DATASOURCE, panelOf } from "./panel-json.ts";
import { type DashboardSpec, type DashboardVariable, OF_ALERTS } from "./panels.ts";
import { ROLLOUTS } from "./processes.ts";
import { syncPeriodDashboard } from "./sync-period.ts";

const DASHBOARDS: readonly DashboardSpec[] = [jobsDashboard, controllersDashboard, syncPeriodDashboard];

/** Options that the builders write, although Grafana assumes them. */
const DEFAULTS: Readonly<Record<string, unknown>> = {
  transparent: false,
  repeatDirection: "h",
  exemplar: false,
  instant: false,
  range: false,
  auto: false,
  auto_min: "10s",
  auto_count: 30,
  skipUrlSync: false,
};

function jsonOf(dashboard: grafana.Dashboard): string {
  return `${JSON.stringify(dashboard, (key, value: unknown) => (DEFAULTS[key] === value ? undefined : value), 1)}\n`;
}

/** Returns each dashboard by the name of its file, as classic JSON: Grafana accepts no newer schema from files and ConfigMaps. */
export function dashboardFiles(settings: MixinSettings = {}): Readonly<Record<string, string>> {
  return Object.fromEntries(
    DASHBOARDS.map((spec) => {
      return [`stalewatch-${spec.name}.json`, jsonOf(withSelectorVariables(spec, settings))];
    }),
  );
}

/** The hidden variable that holds each selector of the settings. A copy of a long one in each query would not fit the ConfigMap. */
export const SELECTOR_VARIABLES = [
  ["selector", "sidecars"],
  ["controllerSelector", "programs"],
] as const;

/** Matches a selector that uses a Grafana variable. */
export const USES_VARIABLE: RegExp = /\$[\w{]/;

/** Grafana before version 12 doesn't expand a variable inside a constant, so a selector that uses one goes into each query. */
function withSelectorVariables(spec: DashboardSpec, settings: MixinSettings): grafana.Dashboard {
  const selectors = SELECTOR_VARIABLES.filter(
    ([key]) => settings[key] !== undefined && !USES_VARIABLE.test(settings[key]),
  );
  const references = Object.fromEntries(selectors.map(([key, name]) => [key, `\${${name}:raw}`]));
  const dashboard = dashboardOf(spec, { ...settings, ...references });
  const hidden = { hide: grafana.VariableHide.HideVariable, skipUrlSync: true };
  for (const [key, name] of selectors) {
    const query = settings[key] ?? "";
    dashboard.templating?.list?.push({ type: grafana.VariableType.Constant, name, query, ...hidden });
  }
  return dashboard;
}

function dashboardOf(spec: DashboardSpec, settings: MixinSettings): grafana.Dashboard {
  const builder = new grafana.DashboardBuilder(`Stalewatch / ${spec.title}`)
    .uid(`stalewatch-${spec.name}`)
    .description(spec.question)
    .tags(["stalewatch", "kubernetes"])
    .editable()
    .timezone("utc")
    .refresh("1m")
    .time({ from: "now-1h", to: "now" })
    .tooltip(grafana.DashboardCursorSync.Crosshair)
    .links(DASHBOARDS.filter((other) => other !== spec).map((other) => linkBetween(spec, other)))
    .withVariable(
      new grafana.DatasourceVariableBuilder("datasource")
        .label("Data source")
        .type("prometheus")
        // Otherwise Grafana selects the first data source by name.
        .current({ text: "default", value: "default" }),
    );
  // Each row comes before its panels.
  const inOrder = [...spec.firstScreen, ...Object.values(spec.rows).flatMap((panels) => [undefined, ...panels])];
  const marked = inOrder.flatMap((panel, index) => (panel?.showsAlerts ? index + 1 : []));
  builder.annotations([
    ...(marked.length > 0 ? [alertsOn(marked, settings)] : []),
    ...(spec.marksRollouts ? [rollouts(settings)] : []),
  ]);
  if (settings.statusUrl) {
    builder.link(
      new grafana.DashboardLinkBuilder("Status page")
        .type(grafana.DashboardLinkType.Link)
        .url(`${settings.statusUrl}/`),
    );
  }
  const series = ["stalewatch_build_info", "workqueue_adds_total"];
  const cluster = { name: "cluster", title: "Cluster", series, label: "cluster" };
  for (const variable of [cluster, ...spec.variables]) builder.withVariable(variableOf(variable, settings));
  if (spec.filtersPods) builder.withVariable(podVariable());
  for (const panel of spec.firstScreen) builder.withPanel(panelOf(panel, settings));
  for (const [title, panels] of Object.entries(spec.rows)) {
    const row = new grafana.RowBuilder(title);
    for (const panel of panels) row.withPanel(panelOf(panel, settings));
    builder.withRow(row.collapsed(true));
  }
  const dashboard = builder.build();
  // The builders would hide these in an overflow menu.
  for (const control of [...(dashboard.links ?? []), ...(dashboard.annotations?.list ?? [])]) delete control.placement;
  // Links to a panel need its id.
  const panels = (dashboard.panels ?? []).flatMap((panel) => ("panels" in panel ? [panel, ...panel.panels] : [panel]));
  for (const [index, panel] of panels.entries()) panel.id = index + 1;
  place(panels);
  return dashboard;
}

const GRID_COLUMNS = 24;

/** Puts each panel to the right of the previous one, and as high as it fits. */
function place(panels: readonly Pick<grafana.Panel, "gridPos">[]): void {
  const heights = Array.from({ length: GRID_COLUMNS }, () => 0);
  let next = 0;
  for (const panel of panels) {
    const { w = GRID_COLUMNS, h = 1 } = panel.gridPos ?? {};
    const x = next + w > GRID_COLUMNS ? 0 : next;
    const y = Math.max(...heights.slice(x, x + w));
    panel.gridPos = { x, y, w, h };
    heights.fill(y + h, x, x + w);
    next = x + w;
  }
}

/** The namespace of a Job is not that of a program, so a link from or to "Jobs" keeps only the data source and the cluster. */
function linkBetween(from: DashboardSpec, to: DashboardSpec): grafana.DashboardLinkBuilder {
  const sharesVariables = from !== jobsDashboard && to !== jobsDashboard;
  const query = sharesVariables ? "" : `?\${datasource:queryparam}&\${cluster:queryparam}`;
  return new grafana.DashboardLinkBuilder(to.title)
    .type(grafana.DashboardLinkType.Link)
    .url(`/d/stalewatch-${to.name}${query}`)
    .includeVars(sharesVariables)
    .keepTime(true);
}

function alertsOn(panelIds: number[], settings: MixinSettings): grafana.AnnotationQueryBuilder {
  const alerts = `ALERTS{${OF_ALERTS}, alertstate="firing", alertname=~"Stalewatch(Cache|Watch|ApiServer).+", severity="critical"}`;
  return new grafana.AnnotationQueryBuilder()
    .name("Critical alerts about caches")
    .datasource(DATASOURCE)
    .enable(true)
    .iconColor("red")
    .filter(new grafana.AnnotationPanelFilterBuilder().ids(panelIds))
    .expr(adaptQuery(alerts, settings))
    .titleFormat("{{alertname}}")
    .textFormat("For the runbook, run: stalewatch explain {{alertname}}")
    // A text would show the name of each label that an alert lacks.
    .tagKeys(renameLabels("cluster,namespace,program,target", settings));
}

function rollouts(settings: MixinSettings): grafana.AnnotationQueryBuilder {
  return new grafana.AnnotationQueryBuilder()
    .name("Rollouts")
    .datasource(DATASOURCE)
    .enable(true)
    .iconColor("blue")
    .expr(adaptQuery(ROLLOUTS, settings))
    .titleFormat("{{program}}")
    .textFormat("A new pod has started")
    .tagKeys(renameLabels("cluster,namespace", settings));
}

/** Grafana doesn't escape the value of a text box, so a link can pass a pattern for a workload's pods. */
function podVariable(): grafana.TextBoxVariableBuilder {
  return new grafana.TextBoxVariableBuilder("pod").label("Pod").defaultValue(".*").current({ text: ".*", value: ".*" });
}

/** Selects all values by default, also of series without the label, because many users have no cluster label. */
function variableOf(
  { name, title, series, label }: DashboardVariable,
  settings: MixinSettings,
): grafana.QueryVariableBuilder {
  const { query, regex } = variableQuery(series, label, settings);
  return new grafana.QueryVariableBuilder(name)
    .label(title)
    .datasource(DATASOURCE)
    .query({ query, refId: name })
    .definition(query)
    .regex(regex)
    .refresh(grafana.VariableRefresh.OnTimeRangeChanged)
    .sort(grafana.VariableSort.AlphabeticalAsc)
    .multi(true)
    .includeAll(true)
    .allValue(".*");
}

/** Several metrics need `query_result`: `label_values` takes one selector, which in Google's managed Prometheus must match one metric. */
function variableQuery(
  series: DashboardVariable["series"],
  label: string,
  settings: MixinSettings,
): { query: string; regex: string } {
  if (typeof series === "string")
    return { query: renameLabels(`label_values(${series}, ${label})`, settings), regex: "" };
  const seen = series.map((selector) => `last_over_time(${selector}[$__range])`).join(" or ");
  return { query: renameLabels(`query_result(group by (${label}) (${seen}))`, settings), regex: '/"([^"]+)"/' };
}
