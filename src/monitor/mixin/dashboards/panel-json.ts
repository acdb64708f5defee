// Turns the description of a panel into Grafana's JSON.
import * as common from "@grafana/grafana-foundation-sdk/common";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import type { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder as TimeseriesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { adaptQuery, type MixinSettings, renameLabels } from "../settings.ts";
import { MAX_LINES, type PanelQuery, type PanelSpec } from "./panels.ts";
import { groupingLabels, refIdOf, tablePanel, thresholds } from "./table-json.ts";

/** The data source that the user selects. */
export const DATASOURCE = { type: "prometheus", uid: "${datasource}" };

/** A program often has the name of its controller, and PromQL cannot compare two labels. */
const WITHOUT_REPEATED_WORD = {
  id: "renameByRegex",
  options: { regex: String.raw`/(^| )(\S+)((?: +\S+)*?)(?: +\2)+(?= |$)/`, renamePattern: "$1$2$3" },
};

/** Makes `$__rate_interval` at least 4 minutes, which hold two scrapes, whatever the data source takes for the scrape interval. */
const MIN_STEP = "1m";

/** The end of each legend. Grafana cuts a long one, so the namespace, which mostly follows from the program, comes last. */
const ORIGIN = ["program", "target", "cluster", "namespace"];

export function panelOf(spec: PanelSpec, settings: MixinSettings): StatBuilder | TableBuilder | TimeseriesBuilder {
  const targets = spec.queries.map((query, index) => {
    const target = new DataqueryBuilder()
      .refId(refIdOf(index))
      .expr(compact(adaptQuery(expressionOf(query, spec), settings)));
    if (spec.type === "table") return target.instant().format(PromQueryFormat.Table);
    if (spec.type === "stat") return target.instant();
    return target
      .range()
      .interval(MIN_STEP)
      .exemplar(query.exemplars ?? false)
      .legendFormat(legendOf(query, settings));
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

/** Shortens lists of labels and of strings. In the annotation of the ConfigMap, each double quote takes four bytes. */
function compact(expr: string): string {
  return expr.replaceAll(/(, )?"((?:[^"\\]|\\.)*)"| ?\(\w+(?:, \w+)*\)/g, (all, comma?: string, text?: string) => {
    if (text === undefined) return all.replaceAll(" ", "");
    return comma && !/['"]/.test(text) ? `,'${text}'` : all;
  });
}

/** Only a graph depends on the zoom. */
function expressionOf({ expr, isBounded }: PanelQuery, { type }: PanelSpec): string {
  const line = expr.replaceAll(/(?<=\()\n *|\n *(?=\))/g, "").replaceAll(/\n +/g, " ");
  if (type !== "graph") return line.replaceAll("$__rate_interval", "5m");
  return isBounded ? line : `topk(${MAX_LINES}, ${line})`;
}

function legendOf(query: PanelQuery, settings: MixinSettings): string {
  const labels = groupingLabels(query);
  const words = labels.flatMap((label) => (ORIGIN.includes(label) ? [] : `{{${label}}}`));
  const origin = ORIGIN.flatMap((label) => (labels.includes(label) ? `{{${label}}}` : []));
  return [query.legend ?? words, query.name || [], origin]
    .flat()
    .join(" ")
    .trim()
    .replaceAll(/\{\{\w+\}\}/g, (label) => renameLabels(label, settings));
}

function statPanel({ width = 4, height = 3, redFrom, unit }: PanelSpec): StatBuilder {
  return (
    new StatBuilder()
      .span(width)
      .height(height)
      .unit(unit)
      .graphMode(common.BigValueGraphMode.None)
      .textMode(common.BigValueTextMode.Value)
      .text(new common.VizTextDisplayOptionsBuilder().valueSize(32))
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
      )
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
    .withTransformation(WITHOUT_REPEATED_WORD)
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
