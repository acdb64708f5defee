// Turns the description of a table into Grafana's JSON.
import * as common from "@grafana/grafana-foundation-sdk/common";
import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { type MixinSettings, renameLabels } from "../settings.ts";
import type { Color, ColumnSpec, Link, PanelQuery, PanelSpec } from "./panels.ts";

/** Grafana shows this column only if the series have the label. It is wider if the others leave room, so that names do not wrap. */
function clusterColumn({ width = 24, columns = [] }: PanelSpec): ColumnSpec {
  const room = width * 59 - 10 - columns.reduce((sum, column) => sum + column.width, 0);
  return { heading: "Cluster", label: "cluster", width: Math.max(100, Math.min(room, 140)) };
}

/** A mean is NaN if nothing was observed. */
const NO_OBSERVATIONS = { type: "special", options: { match: "nan", result: { text: "none" } } };

export function tablePanel(spec: PanelSpec, settings: MixinSettings): TableBuilder {
  const { width = 24, height = 8, queries, sortBy = {} } = spec;
  const labels = [...new Set(queries.flatMap(groupingLabels))];
  const columns = [clusterColumn(spec), ...(spec.columns ?? [])];
  const builder = new TableBuilder()
    .span(width)
    .height(height)
    .cellHeight(spec.hasTallRows ? common.TableCellHeight.Lg : common.TableCellHeight.Sm)
    .withTransformation({ id: "merge", options: {} })
    .sortBy(
      Object.entries(sortBy).map(([heading, order]) => {
        return new common.TableSortByFieldStateBuilder().displayName(heading).desc(order === "descending");
      }),
    );
  const excludeByName: Record<string, boolean> = { Time: true };
  const indexByName: Record<string, number> = {};
  const renameByName: Record<string, string> = {};
  for (const [index, column] of columns.entries()) {
    const { heading, label } = column;
    let fields = label ? [renameLabels(label, settings)] : valueFields(queries, heading);
    if (queries.filter(({ name }) => name === heading).length > 1) {
      const reduce = { reducer: "max", include: fields };
      const options = { mode: "reduceRow", reduce, alias: heading, timeSeries: false };
      builder.withTransformation({ id: "calculateField", options });
      for (const field of fields) excludeByName[field] = true;
      fields = [heading];
    }
    for (const field of fields) {
      indexByName[field] = index;
      renameByName[field] = heading;
    }
    builder.overrideByName(heading, propertiesOf(column, spec, settings));
  }
  const hidden = [
    ...labels
      .filter((name) => !columns.some(({ label }) => label === name))
      .map((name) => renameLabels(name, settings)),
    ...[...new Set(queries.map(({ name }) => name))]
      .filter((name) => !columns.some(({ heading, label }) => heading === name && !label))
      .flatMap((name) => valueFields(queries, name)),
  ];
  for (const field of hidden) {
    // Grafana 12.2 has replaced the first option with the second.
    builder.overrideByName(field, [
      { id: "custom.hidden", value: true },
      { id: "custom.hideFrom.viz", value: true },
    ]);
  }
  return builder.withTransformation({ id: "organize", options: { excludeByName, indexByName, renameByName } });
}

/** Returns what Grafana calls the values of the queries with this name. It adds the id only if there are several. */
function valueFields(queries: readonly PanelQuery[], name: string | undefined): readonly string[] {
  return queries.flatMap((query, index) => {
    return query.name === name ? [...(index === 0 ? ["Value"] : []), `Value #${refIdOf(index)}`] : [];
  });
}

function formatOf({ label, unit }: ColumnSpec, panelUnit: PanelSpec["unit"]): object {
  return {
    // Without the unit "string", Grafana takes the name 1e3 for the number 1000.
    unit: label ? "string" : (unit ?? panelUnit),
    decimals: unit === "percentunit" ? 0 : undefined,
  };
}

function propertiesOf(
  column: ColumnSpec,
  { unit, queries }: PanelSpec,
  settings: MixinSettings,
): grafana.DynamicConfigValue[] {
  const { label, verdicts, redFrom } = column;
  const type = verdicts || redFrom !== undefined ? "color-text" : "auto";
  const links = (column.links ?? []).flatMap((link) => linksOf(link, settings));
  const properties = {
    [column.grows ? "custom.minWidth" : "custom.width"]: column.width,
    // Grafana 12.2 has moved the option to wrap out of those of the cell.
    "custom.cellOptions": label ? { type, wrapText: true } : type === "auto" ? undefined : { type },
    "custom.wrapText": label ? true : undefined,
    // A number without a unit may be only a rank, for which the cell shows words.
    "custom.align": verdicts && column.unit === "none" ? "left" : undefined,
    ...formatOf(column, unit),
    mappings: mappingsOf(column, queries),
    thresholds: type === "auto" ? undefined : thresholds(redFrom === undefined ? [] : [[redFrom, "red"]]).build(),
    links: links.length > 0 ? links : undefined,
  };
  return Object.entries(properties).flatMap(([id, value]) => (value === undefined ? [] : [{ id, value }]));
}

function mappingsOf(
  { heading, label, verdicts }: ColumnSpec,
  queries: readonly PanelQuery[],
): readonly object[] | undefined {
  const canBeNaN = !label && queries.some(({ name, expr }) => name === heading && /histogram_quantile|\//.test(expr));
  const mappings = [
    ...(verdicts ? [{ type: "value", options: verdicts }] : []),
    ...(canBeNaN ? [NO_OBSERVATIONS] : []),
  ];
  return mappings.length > 0 ? mappings : undefined;
}

function linksOf(link: Link, settings: MixinSettings): readonly { title: string; url: string; targetBlank?: true }[] {
  const cell = (label: string): string => `\${__data.fields.${renameLabels(label, settings)}:percentencode}`;
  if ("dashboard" in link) {
    const kept = ["${__url_time_range}", "${datasource:queryparam}", "${cluster:queryparam}"];
    const variables = Object.entries(link.variables).map(([name, label]) => `var-${name}=${cell(label)}`);
    return [{ title: link.title, url: `/d/stalewatch-${link.dashboard}?${[...kept, ...variables].join("&")}` }];
  }
  if (!settings.statusUrl) return [];
  const path = link.statusPath.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => cell(label));
  return [{ title: link.title, url: settings.statusUrl + path, targetBlank: true }];
}

/** A value has the color of the last step that it reaches, and that of plain text before the first. */
export function thresholds(steps: readonly (readonly [number, Color])[]): grafana.ThresholdsConfigBuilder {
  return new grafana.ThresholdsConfigBuilder()
    .mode(grafana.ThresholdsMode.Absolute)
    .steps([{ value: null, color: "text" }, ...steps.map(([value, color]) => ({ value, color }))]);
}

/** Returns the labels of the first `by` of a query. */
export function groupingLabels({ expr }: PanelQuery): readonly string[] {
  return /by \((.*?)\)/.exec(expr)?.[1]?.split(", ") ?? [];
}

export function refIdOf(index: number): string {
  return String.fromCharCode("A".charCodeAt(0) + index);
}
