// Turns the description of a table into Grafana's JSON.
import * as common from "@grafana/grafana-foundation-sdk/common";
import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { type MixinSettings, renameLabels } from "../alerting/index.ts";
import {
  type Color,
  type ColumnSpec,
  type Link,
  type PanelQuery,
  type PanelSpec,
  PIXELS_PER_COLUMN,
} from "./panels.ts";

/** Grafana shows this column only if the series have the label. It is wider if the others leave plenty of room, so that names do not wrap. */
function clusterColumn({ width = 24, columns = [] }: PanelSpec): ColumnSpec {
  const room = Math.floor(width * PIXELS_PER_COLUMN) - 10 - columns.reduce((sum, column) => sum + column.width, 0);
  return { heading: "Cluster", label: "cluster", width: Math.max(90, Math.min(room - 150, 140)) };
}

/** A mean is NaN if nothing was observed. */
const NO_OBSERVATIONS = { type: "special", options: { match: "nan", result: { text: "none" } } };

/** The names of the queries that fill one field together, which gets their highest value. */
function sharedNames({ queries }: PanelSpec): readonly string[] {
  const groups = Map.groupBy(queries, ({ name = "" }) => name);
  return [...groups].flatMap(([name, group]) => (name !== "" && group.length > 1 ? [name] : []));
}

function mergedRows(spec: PanelSpec): grafana.DataTransformerConfig[] {
  const highest = sharedNames(spec).map((alias) => {
    const reduce = { reducer: "max", include: valueFields(spec.queries, alias) };
    return { id: "calculateField", options: { mode: "reduceRow", reduce, alias, timeSeries: false } };
  });
  return [{ id: "merge", options: {} }, ...highest];
}

/** The fields with a column's values after `mergedRows`. */
function fieldsOf({ heading, label }: ColumnSpec, spec: PanelSpec, settings: MixinSettings): readonly string[] {
  if (label) return [renameLabels(label, settings)];
  return sharedNames(spec).includes(heading) ? [heading] : valueFields(spec.queries, heading);
}

interface RankedRows {
  readonly steps: readonly grafana.DataTransformerConfig[];
  /** Returns what a field is called after the steps. */
  readonly nameAfter: (field: string) => string;
}

/** Returns the transformations that turn the results of a table's queries into its rows. See `RowRanking`. */
function rankedRows(spec: PanelSpec, settings: MixinSettings): RankedRows {
  if (!spec.ranking) return { steps: mergedRows(spec), nameAfter: (field) => field };
  const { key, rank, needs, linkDefaults } = spec.ranking;
  const reducers = new Map<string, string>([[rank, "max"]]);
  for (const column of spec.columns ?? []) {
    for (const field of fieldsOf(column, spec, settings)) reducers.set(field, column.label ? "firstNotNull" : "max");
  }
  for (const label of Object.keys(linkDefaults)) reducers.set(label, "firstNotNull");
  const fields = Object.fromEntries([
    ...Array.from(reducers, ([field, reducer]) => [field, { operation: "aggregate", aggregations: [reducer] }]),
    ...[renameLabels("cluster", settings), key].map((field) => [field, { operation: "groupby", aggregations: [] }]),
  ]) as Record<string, { operation: string; aggregations: string[] }>;
  const nameAfter = (field: string): string => {
    const reducer = reducers.get(field);
    return reducer ? `${field} (${reducer})` : field;
  };
  const filters = [rank, ...needs].map((field) => ({
    fieldName: nameAfter(field),
    config: { id: "isNull", options: {} },
  }));
  const steps = [
    ...mergedRows(spec),
    // Grafana sorts by one field at a time, and keeps the order of equal rows.
    { id: "sortBy", options: { sort: [{ field: key }] } },
    { id: "sortBy", options: { sort: [{ field: rank, desc: true }] } },
    { id: "groupBy", options: { fields } },
    { id: "filterByValue", options: { type: "exclude", match: "any", filters } },
  ];
  return { steps, nameAfter };
}

/** The labels and values that have no column. */
function hiddenFields(spec: PanelSpec, columns: readonly ColumnSpec[], settings: MixinSettings): readonly string[] {
  const { queries, ranking } = spec;
  if (ranking) return [ranking.key, ranking.rank, ...Object.keys(ranking.linkDefaults)];
  return [
    ...[...new Set(queries.flatMap(groupingLabels))]
      .filter((name) => !columns.some(({ label }) => label === name))
      .map((name) => renameLabels(name, settings)),
    ...[...new Set(queries.map(({ name }) => name))]
      .filter((name) => !columns.some(({ heading, label }) => heading === name && !label))
      .flatMap((name) => valueFields(queries, name)),
  ];
}

export function tablePanel(spec: PanelSpec, settings: MixinSettings): TableBuilder {
  const { width = 24, height = 8, queries, sortBy = {}, ranking } = spec;
  const columns = [clusterColumn(spec), ...(spec.columns ?? [])];
  const { steps, nameAfter } = rankedRows(spec, settings);
  const builder = new TableBuilder()
    .span(width)
    .height(height)
    .cellHeight(common.TableCellHeight.Sm)
    .transformations([...steps])
    .sortBy(
      Object.entries(sortBy).map(([heading, order]) => {
        return new common.TableSortByFieldStateBuilder().displayName(heading).desc(order === "descending");
      }),
    );
  const excluded = ["Time", ...sharedNames(spec).flatMap((name) => valueFields(queries, name))];
  const excludeByName = Object.fromEntries(excluded.map((field) => [field, true]));
  const indexByName: Record<string, number> = {};
  const renameByName: Record<string, string> = {};
  for (const [index, column] of columns.entries()) {
    const fields = fieldsOf(column, spec, settings);
    // Rows are grouped by the cluster, so its field keeps its name, even if the user's label for it is `namespace`.
    for (const field of column.label === "cluster" ? fields : fields.map(nameAfter)) {
      indexByName[field] = index;
      renameByName[field] = column.heading;
    }
    builder.overrideByName(column.heading, propertiesOf(column, spec, settings));
  }
  for (const field of hiddenFields(spec, columns, settings)) {
    if (nameAfter(field) !== field) renameByName[nameAfter(field)] = field;
    const text = ranking?.linkDefaults[field];
    const mappings = [{ type: "special", options: { match: "null", result: { text } } }];
    // Grafana 12.2 has replaced the first option with the second.
    builder.overrideByName(field, [
      { id: "custom.hidden", value: true },
      { id: "custom.hideFrom.viz", value: true },
      ...(text === undefined ? [] : [{ id: "mappings", value: mappings }]),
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

function formatOf({ label, unit, decimals }: ColumnSpec, panelUnit: PanelSpec["unit"]): object {
  return {
    // Without the unit "string", Grafana takes the name 1e3 for the number 1000.
    unit: label ? "string" : (unit ?? panelUnit),
    decimals: unit === "percentunit" ? 0 : decimals,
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
  { heading, label, verdicts, rewrites = {} }: ColumnSpec,
  queries: readonly PanelQuery[],
): readonly object[] | undefined {
  const canBeNaN = !label && queries.some(({ name, expr }) => name === heading && /histogram_quantile|\//.test(expr));
  const mappings = [
    ...(verdicts ? [{ type: "value", options: verdicts }] : []),
    ...Object.entries(rewrites).map(([pattern, text]) => ({ type: "regex", options: { pattern, result: { text } } })),
    ...(canBeNaN ? [NO_OBSERVATIONS] : []),
  ];
  return mappings.length > 0 ? mappings : undefined;
}

function linksOf(link: Link, settings: MixinSettings): readonly { title: string; url: string; targetBlank?: true }[] {
  const cell = (label: string): string => `\${__data.fields.${renameLabels(label, settings)}:percentencode}`;
  if ("dashboard" in link) {
    const kept = ["${__url_time_range}", "${datasource:queryparam}"];
    if (!("cluster" in link.variables)) kept.push("${cluster:queryparam}");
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
