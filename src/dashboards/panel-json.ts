// Turns the description of a panel into Grafana's JSON.
import * as common from "@grafana/grafana-foundation-sdk/common";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import type { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder as TimeseriesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { adaptQuery, type MixinSettings, renameLabels } from "../alerting/index.ts";
import { MAX_LINES, type PanelQuery, type PanelSpec } from "./panels.ts";
import { groupingLabels, refIdOf, tablePanel, thresholds } from "./table-json.ts";

/** The data source that the user selects. */
export const DATASOURCE = { type: "prometheus", uid: "${datasource}" };

/** Grafana applies these to each legend in turn, because PromQL can neither compare two labels nor omit the separator of a missing one. */
const TIDY_LEGEND = [
  // A program often has the name of its controller.
  [String.raw`/^(\S+) in \/*\1$/`, "$1"],
  [String.raw`/(^|[ /])([^ /:,]+)([:,]?(?: +\S+)*?),?(?: of)? +\2(?=,| |$)/`, "$1$2$3"],
  [String.raw`/^[/: ]+|[:, ]+$|(?<=[/ ])\/|(?<=[:,]) *,|(?<= ) +/g`, ""],
].map(([regex, renamePattern]) => ({ id: "renameByRegex", options: { regex, renamePattern } }));

/** Makes `$__rate_interval` at least 4 minutes, which hold two scrapes, whatever the data source takes for the scrape interval. */
const MIN_STEP = "1m";

/** The labels that say whose line it is. A legend opens with them, as in "prod/shop/orders: jobs cache". */
const ORIGIN = ["cluster", "namespace", "program", "target"];

export function panelOf(spec: PanelSpec, settings: MixinSettings): StatBuilder | TableBuilder | TimeseriesBuilder {
  const targets = spec.queries.map((query, index) => {
    const target = new DataqueryBuilder().refId(refIdOf(index)).expr(adaptQuery(expressionOf(query, spec), settings));
    if (spec.type === "table") return target.instant().format(PromQueryFormat.Table);
    if (spec.type === "stat") return query.legend ? target.instant().legendFormat(query.legend) : target.instant();
    return target
      .range()
      .interval(MIN_STEP)
      .exemplar(query.exemplars ?? false)
      .legendFormat(legendOf(query, spec, settings));
  });
  const builderOf = { stat: statPanel, table: tablePanel, graph: graphPanel }[spec.type];
  const builder = builderOf(spec, settings)
    .title(spec.title)
    .description(spec.description)
    .datasource(DATASOURCE)
    .noValue(spec.noValue ?? "unknown")
    .min(0)
    .targets(targets);
  // Otherwise Grafana repeats the text for an empty panel in each empty cell, and for each gap in a tooltip.
  return spec.type === "stat" ? builder : builder.overrideByRegexp("/.*/", [{ id: "noValue", value: "" }]);
}

/** Only a graph depends on the zoom. */
function expressionOf({ expr, isBounded }: PanelQuery, { type }: PanelSpec): string {
  if (type !== "graph") return expr.replaceAll("$__rate_interval", "5m");
  return isBounded ? expr : `topk(${MAX_LINES}, ${expr})`;
}

function legendOf(query: PanelQuery, { hasProgramLast }: PanelSpec, settings: MixinSettings): string {
  const labels = groupingLabels(query);
  const words = labels.flatMap((label) => (ORIGIN.includes(label) ? [] : `{{${label}}}`));
  const origin = ORIGIN.flatMap((label) => (labels.includes(label) ? `{{${label}}}` : []));
  const details = [query.legend ?? words, query.name || []].flat().join(", ");
  const parts = [origin.join("/"), details].filter(Boolean);
  const legend = hasProgramLast ? parts.toReversed().join(" in ") : parts.join(": ");
  return legend.replaceAll(/\{\{\w+\}\}/g, (label) => renameLabels(label, settings));
}

function statPanel({ width = 4, height = 3, redFrom, unit, queries }: PanelSpec): StatBuilder {
  const hasName = queries.some(({ legend }) => legend);
  const size = new common.VizTextDisplayOptionsBuilder();
  return new StatBuilder()
    .span(width)
    .height(height)
    .unit(unit)
    .graphMode(common.BigValueGraphMode.None)
    .textMode(hasName ? common.BigValueTextMode.ValueAndName : common.BigValueTextMode.Value)
    .text(hasName ? size.titleSize(14).valueSize(22) : size.valueSize(height < 3 ? 22 : 32))
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]))
    // The text for no data has the first color, so that must not be green.
    .thresholds(
      thresholds(
        redFrom === undefined
          ? []
          : [
              [0, "green"],
              [redFrom, "red"],
            ],
      ),
    );
}

function graphPanel(spec: PanelSpec): TimeseriesBuilder {
  // A ranked legend needs a height of 9 for three whole lines.
  const { width = 8, height = 9, unit, redFrom, legendOrder, quietUpTo, softMax = 1, queries } = spec;
  const legend = new common.VizLegendOptionsBuilder().showLegend(true).placement(common.LegendPlacement.Bottom);
  if (legendOrder !== "names") {
    const isDescending = legendOrder !== "lowest";
    legend.displayMode(common.LegendDisplayMode.Table).calcs(["lastNotNull"]).sortBy("Last *").sortDesc(isDescending);
  }
  const builder = new TimeseriesBuilder()
    .span(width)
    .height(height)
    .unit(unit)
    .axisSoftMax(softMax)
    .lineWidth(2)
    .transformations([...TIDY_LEGEND])
    .legend(legend)
    .tooltip(
      new common.VizTooltipOptionsBuilder().mode(common.TooltipDisplayMode.Multi).sort(common.SortOrder.Descending),
    );
  for (const [index, { color }] of queries.entries()) {
    if (color) builder.overrideByQuery(refIdOf(index), [{ id: "color", value: { mode: "fixed", fixedColor: color } }]);
  }
  if (quietUpTo !== undefined) {
    builder.withOverride({
      matcher: { id: "byValue", options: { reducer: "max", op: "lte", value: quietUpTo } },
      properties: [{ id: "custom.hideFrom", value: { legend: true, tooltip: false, viz: false } }],
    });
  }
  if (redFrom === undefined) return builder;
  return builder
    .thresholds(thresholds([[redFrom, "red"]]))
    .thresholdsStyle(new common.GraphThresholdsStyleConfigBuilder().mode(common.GraphThresholdsStyleMode.Dashed));
}
