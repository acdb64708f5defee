// The options of a dashboard that the tool knows. Any other is an error, because Grafana would show something else than the picture.
import type { Dashboard, Override, Panel } from "./dashboard.ts";

/** An entry is a path, which includes all below it, or `PATH=VALUE` if only that value is drawn. */
type Known = readonly string[];

const words = (text: string): string[] => text.trim().split(/\s+/);
const below = (prefix: string, text: string): string[] => words(text).map((path) => `${prefix}.${path}`);

/** A still picture has no tooltips and no editor, and the tool has its own time range and header. */
const DASHBOARD: Known = [
  ...words("uid title description tags editable graphTooltip fiscalYearStartMonth schemaVersion version refresh"),
  ...words("time timepicker links panels timezone=utc timezone=browser"),
  ...below(
    "templating.list",
    "type=datasource type=query type=custom type=constant type=textbox name label description hide query definition",
  ),
  ...below("templating.list", "datasource current options multi includeAll allValue allowCustomValue regex refresh"),
  ...below("templating.list", "sort skipUrlSync auto=false auto_min auto_count"),
  ...below(
    "annotations.list",
    "name enable hide iconColor builtIn=0 datasource expr step titleFormat textFormat tagKeys filter.ids filter.exclude=false",
  ),
];

const PANEL: Known = words("type id title description gridPos transparent repeatDirection pluginVersion");

/** The page refuses a transformation or a matcher that Grafana's library does not have. */
const QUERIES: Known = [
  ...words("datasource interval maxDataPoints transformations fieldConfig.overrides"),
  ...below("targets", "refId expr datasource instant range legendFormat interval editorMode exemplar hide=false"),
  ...below("targets", "format=table format=time_series"),
];

export const STANDARD_FIELD_OPTIONS: readonly string[] = words(
  "unit decimals min max fieldMinMax displayName noValue mappings thresholds color links",
);

const CUSTOM_FIELD_OPTIONS: Readonly<Record<string, Known>> = {
  table: [
    ...words("width minWidth align wrapText wrapHeaderText hidden hideFrom.viz inspect filterable"),
    ...below("cellOptions", "type=auto type=color-text type=color-background type=gauge type=data-links type=pill"),
    ...below("cellOptions", "mode applyToRow wrapText valueDisplayMode"),
  ],
  timeseries: [
    ...words("drawStyle lineInterpolation lineWidth lineStyle fillOpacity gradientMode spanNulls insertNulls"),
    ...words("showPoints pointSize barAlignment barWidthFactor stacking thresholdsStyle transform hideFrom"),
    ...words("axisPlacement axisLabel axisWidth axisSoftMin axisSoftMax axisGridShow axisCenteredZero"),
    ...words("axisColorMode axisBorderShow scaleDistribution"),
  ],
};

const PANEL_TYPES: Readonly<Record<string, Known>> = {
  row: words("collapsed panels"),
  text: below("options", "content mode=markdown code"),
  stat: [
    ...QUERIES,
    ...below("options", "reduceOptions graphMode colorMode justifyMode textMode wideLayout orientation text"),
    ...below("options", "showPercentChange=false percentChangeColorMode"),
  ],
  table: [
    ...QUERIES,
    ...below("options", "frameIndex=0 showHeader showTypeIcons cellHeight sortBy maxRowHeight enablePagination=false"),
    ...below("options.footer", "show=false countRows=false reducer"),
  ],
  timeseries: [
    ...QUERIES,
    "options.tooltip",
    ...below("options.legend", "showLegend displayMode placement calcs sortBy sortDesc width"),
  ],
};

/** The names below `custom` that the fields of this type of panel can have. */
export function customOptionsOf(type: string): string[] {
  return [...new Set(CUSTOM_FIELD_OPTIONS[type]?.map((entry) => entry.replace(/[.=].*/, "")))];
}

/** Returns a line for each option that the tool would not draw. */
export function undrawnOptions(dashboard: Dashboard): string[] {
  const panels = dashboard.panels.flatMap((panel) => [panel, ...(panel.panels ?? [])]);
  const ofPanels = panels.flatMap((panel) => undrawnOfPanel(panel).map((option) => `${panel.title}: ${option}`));
  return [...new Set([...unknown(dashboard, "", DASHBOARD), ...ofPanels])];
}

function undrawnOfPanel(panel: Panel): string[] {
  const ofType = PANEL_TYPES[panel.type];
  if (!ofType) return [`type=${panel.type}`];
  const custom = (CUSTOM_FIELD_OPTIONS[panel.type] ?? []).map((entry) => `custom.${entry}`);
  const ofField = [...STANDARD_FIELD_OPTIONS, ...custom];
  const known = [...PANEL, ...ofType, ...ofField.map((entry) => `fieldConfig.defaults.${entry}`)];
  const overridden = ({ properties }: Override): string[] =>
    properties.flatMap(({ id, value }) => unknown(value, id, ofField));
  return [...unknown(panel, "", known), ...(panel.fieldConfig?.overrides ?? []).flatMap(overridden)];
}

function unknown(value: unknown, path: string, known: Known): string[] {
  if (value === undefined || known.includes(path)) return [];
  if (Array.isArray(value)) return value.flatMap((item) => unknown(item, path, known));
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).flatMap(([key, item]) => unknown(item, path ? `${path}.${key}` : key, known));
  }
  const setting = `${path}=${typeof value === "string" ? value : JSON.stringify(value)}`;
  return known.includes(setting) ? [] : [setting];
}
