import * as common from "@grafana/grafana-foundation-sdk/common";
import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder as TimeseriesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { adaptQuery, type MixinSettings, renameLabels } from "../settings.ts";
import { controllersDashboard } from "./controllers.ts";
import { jobsDashboard } from "./jobs.ts";
import { CLUSTER, type DashboardSpec, type PanelSpec, type PanelQuery, type DashboardVariable } from "./panels.ts";
import { syncPeriodDashboard } from "./sync-period.ts";

/** The data source that the user selects. */
const DATASOURCE = { type: "prometheus", uid: "${datasource}" };

/** Small, because `kubectl apply` keeps the ConfigMap with all dashboards in an annotation of at most 256 KiB. */
const INDENT = 1;

/** A quantile is NaN if nothing was observed in the time range. */
const NO_OBSERVATIONS: grafana.SpecialValueMap = {
  type: grafana.MappingType.SpecialValue,
  options: { match: grafana.SpecialValueMatch.NotANumber, result: { text: "none" } },
};

/** Returns each dashboard by the name of its file, as classic JSON: Grafana accepts no newer schema from files and ConfigMaps. */
export function dashboardFiles(settings: MixinSettings = {}): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [jobsDashboard, controllersDashboard, syncPeriodDashboard].map((spec) => {
      return [`stalewatch-${spec.name}.json`, `${JSON.stringify(dashboardOf(spec, settings), undefined, INDENT)}\n`];
    }),
  );
}

function dashboardOf(spec: DashboardSpec, settings: MixinSettings): grafana.Dashboard {
  const builder = new grafana.DashboardBuilder(`Stalewatch / ${spec.title}`)
    .uid(`stalewatch-${spec.name}`)
    .description(spec.question)
    .tags(["stalewatch", "kubernetes"])
    .readonly()
    .timezone("utc")
    .refresh("30s")
    .time({ from: "now-3h", to: "now" })
    .tooltip(grafana.DashboardCursorSync.Crosshair)
    .link(
      new grafana.DashboardLinkBuilder("Stalewatch")
        .type(grafana.DashboardLinkType.Dashboards)
        .tags(["stalewatch"])
        .includeVars(true)
        .keepTime(true),
    )
    .annotation(
      new grafana.AnnotationQueryBuilder()
        .name("Critical alerts")
        .datasource(DATASOURCE)
        .enable(true)
        .iconColor("red")
        .expr(
          adaptQuery(
            `ALERTS{alertname=~"Stalewatch.+", alertstate="firing", severity="critical", ${CLUSTER}}`,
            settings,
          ),
        )
        .titleFormat("{{alertname}}")
        .textFormat("For the runbook, run: stalewatch explain {{alertname}}")
        // A text would show the name of each label that an alert lacks.
        .tagKeys(renameLabels("cluster,namespace,program,controller,target,resource,owner_name,cause", settings)),
    )
    .withVariable(
      new grafana.DatasourceVariableBuilder("datasource")
        .label("Data source")
        .type("prometheus")
        // Otherwise Grafana selects the first data source by name.
        .current({ text: "default", value: "default" }),
    );
  if (settings.statusUrl) {
    builder.link(
      new grafana.DashboardLinkBuilder("Status page")
        .type(grafana.DashboardLinkType.Link)
        .url(`${settings.statusUrl}/`),
    );
  }
  const cluster = { name: "cluster", title: "Cluster", series: "stalewatch_build_info", label: "cluster" };
  for (const variable of [cluster, ...spec.variables]) builder.withVariable(variableOf(variable, settings));
  for (const [index, [title, panels]] of Object.entries(spec.rows).entries()) {
    const row = new grafana.RowBuilder(title);
    const built = panels.map((panel) => panelOf(panel, settings));
    // A folded row contains its panels, and those of an open row follow it.
    if (index === 0) {
      builder.withRow(row);
      for (const panel of built) builder.withPanel(panel);
    } else {
      for (const panel of built) row.withPanel(panel);
      builder.withRow(row.collapsed(true));
    }
  }
  const dashboard = builder.build();
  // The builders would hide these in an overflow menu.
  for (const control of [...(dashboard.links ?? []), ...(dashboard.annotations?.list ?? [])]) delete control.placement;
  // Links to a panel need its id.
  const panels = (dashboard.panels ?? []).flatMap((panel) => ("panels" in panel ? [panel, ...panel.panels] : [panel]));
  for (const [index, panel] of panels.entries()) panel.id = index + 1;
  return dashboard;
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

function panelOf(spec: PanelSpec, settings: MixinSettings): StatBuilder | TableBuilder | TimeseriesBuilder {
  const targets = spec.queries.map((query, index) => {
    const target = new DataqueryBuilder()
      .datasource(DATASOURCE)
      .refId(refIdOf(index))
      .expr(adaptQuery(query.expr, settings));
    if (spec.type === "stat") return target.instant();
    if (spec.type === "table") return target.instant().format(PromQueryFormat.Table);
    const legend = [...groupingLabels(query, settings).map((label) => `{{${label}}}`), query.name ?? ""];
    return target
      .range()
      .legendFormat(legend.join(" ").trim())
      .exemplar(query.exemplars ?? false);
  });
  const builderOf = { stat: statPanel, table: tablePanel, graph: graphPanel }[spec.type];
  return builderOf(spec, settings)
    .title(spec.title)
    .description(spec.description)
    .datasource(DATASOURCE)
    .min(0)
    .targets(targets);
}

function statPanel({ width = 4, redFrom = 1, noValue = "unknown", unit }: PanelSpec): StatBuilder {
  const steps = [
    { value: null, color: "text" },
    { value: redFrom, color: "red" },
  ];
  return new StatBuilder()
    .span(width)
    .height(4)
    .unit(unit)
    .noValue(noValue)
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]))
    .thresholds(new grafana.ThresholdsConfigBuilder().mode(grafana.ThresholdsMode.Absolute).steps(steps));
}

function tablePanel({ width = 24, queries, unit }: PanelSpec, settings: MixinSettings): TableBuilder {
  const [first] = queries as readonly [PanelQuery];
  // Grafana adds the id of the query only if several queries return data.
  const values = queries.map(({ name }, index) => [`Value #${refIdOf(index)}`, name]);
  const renameByName = { Value: first.name, ...Object.fromEntries(values) };
  const labels = groupingLabels(first, settings);
  const indexByName = Object.fromEntries([...labels, ...Object.keys(renameByName)].map((name, index) => [name, index]));
  const sorted = [first, ...queries.filter(({ breaksTies }) => breaksTies)];
  const builder = new TableBuilder()
    .span(width)
    .height(8)
    .withTransformation({ id: "merge", options: {} })
    .withTransformation({ id: "organize", options: { excludeByName: { Time: true }, indexByName, renameByName } })
    .sortBy([
      ...(labels.includes("severity") ? [order("severity").desc(false)] : []),
      ...sorted.map(({ name }) => order(name).desc(true)),
    ]);
  // A unit for the whole table would also format labels, and show the namespace 2024 as a duration.
  for (const query of queries) {
    builder.overrideByName(query.name ?? "", [
      { id: "unit", value: query.unit ?? unit },
      { id: "mappings", value: [NO_OBSERVATIONS] },
    ]);
  }
  if (settings.statusUrl && labels.includes("owner_name")) {
    const fields = [renameLabels("object_namespace", settings), "owner_kind", "owner_name", "check"];
    const url = `${settings.statusUrl}/?finding=${fields.map((field) => `\${__data.fields.${field}}`).join("/")}`;
    builder.overrideByName("owner_name", [
      { id: "links", value: [{ title: "Open the finding", url, targetBlank: true }] },
    ]);
  }
  return builder;
}

function graphPanel({ width = 8, unit }: PanelSpec): TimeseriesBuilder {
  return new TimeseriesBuilder()
    .span(width)
    .height(8)
    .unit(unit)
    .lineWidth(1)
    .fillOpacity(5)
    .legend(
      new common.VizLegendOptionsBuilder()
        .showLegend(true)
        .displayMode(common.LegendDisplayMode.Table)
        .placement(common.LegendPlacement.Bottom)
        .calcs(["lastNotNull", "max"])
        .sortBy("Max")
        .sortDesc(true),
    )
    .tooltip(
      new common.VizTooltipOptionsBuilder().mode(common.TooltipDisplayMode.Multi).sort(common.SortOrder.Descending),
    );
}

function groupingLabels({ expr }: PanelQuery, settings: MixinSettings): readonly string[] {
  return /by \((.*?)\)/.exec(renameLabels(expr, settings))?.[1]?.split(", ") ?? [];
}

function refIdOf(index: number): string {
  return String.fromCharCode("A".charCodeAt(0) + index);
}

function order(column = ""): common.TableSortByFieldStateBuilder {
  return new common.TableSortByFieldStateBuilder().displayName(column);
}
