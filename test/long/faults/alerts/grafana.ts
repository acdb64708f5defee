// Computes a panel with Grafana's library @grafana/data, which scripts/ci/build-tools.sh installs. The library has the transformations,
// overrides, units, mappings, thresholds and links. This file stands in for the rest: the data source, variables and the order of rows.
import { createRequire } from "node:module";
import { join } from "node:path";
import { requireTool } from "../../../real/harness/index.ts";

export interface Panel {
  type: string;
  title: string;
  description?: string;
  targets?: {
    refId: string;
    expr: string;
    range?: boolean;
    format?: string;
    legendFormat?: string;
    exemplar?: boolean;
  }[];
  transformations?: { id: string; options: { reduce?: { include: string[] } } }[];
  fieldConfig?: {
    defaults?: { unit?: string };
    overrides?: { matcher: { options?: string }; properties: { id: string }[] }[];
  };
  options?: { reduceOptions?: object; sortBy?: { displayName: string; desc: boolean }[] };
}

/** Part of an answer of Prometheus. Each point is a time in seconds and a value. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [number, string])[];
}

/** Runs a query that still has its variables, at one time or over a range. */
export type Ask = (expr: string, isRange: boolean) => Promise<readonly Series[]>;

export interface Cell {
  /** The header of a column, or the legend of a series. A stat has none. */
  readonly name: string;
  readonly isLabel: boolean;
  /** What Prometheus has answered. */
  readonly value: unknown;
  readonly text: string;
  /** Whether the dashboard has words of its own for the value. */
  readonly isReworded?: boolean;
  readonly isRed: boolean;
  readonly links: readonly string[];
}

interface Display {
  readonly text: string;
  readonly numeric: number;
  readonly color?: string;
}

type Mapping =
  | { type: "regex"; options: { pattern: string } }
  | { type: "value" | "special"; options: Readonly<Record<string, { text?: string }>> };

interface Field {
  readonly name: string;
  readonly type: string;
  readonly config: { readonly mappings?: readonly Mapping[] };
  readonly values: readonly unknown[];
  display(value: unknown): Display;
  getLinks(row: { valueRowIndex: number }): readonly { href: string }[];
}

interface Frame {
  readonly length: number;
  readonly fields: readonly Field[];
}

interface Scope {
  readonly __dataContext?: { readonly value: { readonly frame: Frame; readonly rowIndex: number } };
}

/** The functions that this file calls. The types of the library are not installed with the project. */
interface Library {
  readonly standardTransformers: Readonly<Record<string, { id: string }>>;
  readonly standardTransformersRegistry: { setInit(init: () => object[]): void };
  readonly standardFieldConfigEditorRegistry: { setInit(init: () => object[]): void };
  readonly identityOverrideProcessor: unknown;
  createTheme(): { visualization: { getColorByName(name: string): string } };
  createDataFrame(frame: object): Frame;
  transformDataFrame(steps: object[], frames: Frame[]): { forEach(next: (frames: Frame[]) => void): Promise<void> };
  applyFieldOverrides(options: object): Frame[];
  getFieldDisplayValues(options: object): { display: Display & { title?: string } }[];
  getFieldDisplayValuesProxy(options: object): Readonly<Record<string, Display | undefined>>;
  getFieldDisplayName(field: Field, frame: Frame): string;
  formattedValueToString(display: Display): string;
  sortDataFrame(frame: Frame, field: number, descending: boolean): Frame;
}

/** The options of fields that Grafana's application registers. */
const FIELD_OPTIONS = [
  "unit",
  "decimals",
  "min",
  "max",
  "displayName",
  "noValue",
  "mappings",
  "thresholds",
  "color",
  "links",
];

type Grafana = Library & { readonly theme: ReturnType<Library["createTheme"]> };

let loaded: Grafana | undefined;

/** Blocks the process for seconds at first, so call it before anything else runs in this process. */
export function loadGrafana(): Grafana {
  if (loaded) return loaded;
  const load = createRequire(join(requireTool("grafana-data"), "package.json"));
  const { JSDOM } = load("jsdom") as { JSDOM: new (html: string, options: object) => { window: { document: object } } };
  const { window } = new JSDOM("", { url: "https://grafana.test" });
  Object.assign(globalThis, { window, document: window.document });
  const grafana = load("@grafana/data") as Library;
  const transformers = new Set(Object.values(grafana.standardTransformers));
  grafana.standardTransformersRegistry.setInit(() =>
    Array.from(transformers, (transformer) => ({ id: transformer.id, transformation: () => transformer })),
  );
  grafana.standardFieldConfigEditorRegistry.setInit(() =>
    FIELD_OPTIONS.map((id) => ({ id, path: id, process: grafana.identityOverrideProcessor, shouldApply: () => true })),
  );
  return (loaded = { ...grafana, theme: grafana.createTheme() });
}

/** Returns the rows of a table, the value of a stat, or the last value of each series in the legend of a graph. */
export async function computePanel(panel: Panel, ask: Ask): Promise<readonly (readonly Cell[])[]> {
  const grafana = loadGrafana();
  const { theme } = grafana;
  const context = { theme, fieldConfig: panel.fieldConfig, replaceVariables };
  let data = (await framesOf(panel, ask)).map((frame) => grafana.createDataFrame(frame));
  await grafana.transformDataFrame(panel.transformations ?? [], data).forEach((frames) => (data = frames));
  data = grafana.applyFieldOverrides({ ...context, data });
  const shown = (display: Display): Pick<Cell, "text" | "isRed"> => ({
    text: grafana.formattedValueToString(display),
    isRed: display.color?.toLowerCase() === theme.visualization.getColorByName("red").toLowerCase(),
  });
  if (panel.type === "table") {
    const [frame] = data;
    if (!frame || data.length > 1) throw new Error(`the table ${panel.title} has ${data.length} frames, and shows one`);
    const visible = frame.fields.filter((field) => !isHidden(panel, grafana.getFieldDisplayName(field, frame)));
    return rowsOf(panel, frame).map((row) =>
      visible.map((field) => ({
        name: grafana.getFieldDisplayName(field, frame),
        isLabel: field.type === "string",
        value: field.values[row],
        isReworded: isReworded(field, String(field.values[row])),
        links: field.getLinks({ valueRowIndex: row }).map(({ href }) => href),
        ...shown(field.display(field.values[row])),
      })),
    );
  }
  const isStat = panel.type === "stat";
  const isEmpty = data.length === 0;
  if (isEmpty && !isStat) return [];
  const reduceOptions = panel.options?.reduceOptions ?? { calcs: ["lastNotNull"] };
  return grafana.getFieldDisplayValues({ ...context, data, reduceOptions }).map(({ display }) => {
    const name = isStat ? "" : (display.title ?? "").replaceAll(/ +/g, " ").trim();
    return [{ name, isLabel: false, value: isEmpty ? undefined : display.numeric, links: [], ...shown(display) }];
  });
}

function isReworded({ config: { mappings = [] } }: Field, value: string): boolean {
  return mappings.some(({ type, options }) =>
    type === "regex" ? new RegExp(`^${options.pattern}$`).test(value) : options[value]?.text !== undefined,
  );
}

function isHidden({ fieldConfig }: Panel, field: string): boolean {
  const overrides = (fieldConfig?.overrides ?? []).filter(({ matcher }) => matcher.options === field);
  return overrides.some(({ properties }) => properties.some(({ id }) => id === "custom.hidden"));
}

/** As in Grafana, a query without a result has an empty frame. */
async function framesOf({ targets = [] }: Panel, ask: Ask): Promise<readonly object[]> {
  const frames: object[] = [];
  for (const { refId, expr, range = false, format, legendFormat } of targets) {
    const answer = await ask(expr, range);
    if (format === "table") frames.push(tableOf(answer, targets.length > 1 ? `Value #${refId}` : "Value"));
    else frames.push(...answer.map((series) => frameOf(series, legendFormat)));
  }
  return frames;
}

function tableOf(answer: readonly Series[], valueName: string): object {
  const labels = [...new Set(answer.flatMap(({ metric }) => Object.keys(metric)))];
  const rows = answer.flatMap(({ metric, values }) => values.map(([time, value]) => ({ metric, time, value })));
  return {
    fields: [
      { name: "Time", type: "time", values: rows.map(({ time }) => time * 1_000) },
      ...labels.map((name) => ({ name, type: "string", values: rows.map(({ metric }) => metric[name] ?? "") })),
      { name: valueName, type: "number", values: rows.map(({ value }) => numberOf(value)) },
    ],
  };
}

function frameOf({ metric, values }: Series, legend: string | undefined): object {
  const config = { displayNameFromDS: legend?.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => metric[label] ?? "") };
  return {
    fields: [
      { name: "Time", type: "time", values: values.map(([time]) => time * 1_000) },
      { name: "Value", type: "number", labels: metric, config, values: values.map(([, value]) => numberOf(value)) },
    ],
  };
}

function numberOf(text: string): number {
  return Number(text.replace("Inf", "Infinity"));
}

/** Returns the indexes of the rows, from top to bottom. */
function rowsOf({ options }: Panel, frame: Frame): readonly number[] {
  const grafana = loadGrafana();
  const names = frame.fields.map((field) => grafana.getFieldDisplayName(field, frame));
  const rows = { name: "row", type: "number", values: Array.from({ length: frame.length }, (_, row) => row) };
  let sorted = grafana.createDataFrame({ fields: [...frame.fields, rows] });
  for (const { displayName, desc } of (options?.sortBy ?? []).toReversed())
    sorted = grafana.sortDataFrame(sorted, names.indexOf(displayName), desc);
  return sorted.fields.at(-1)?.values as number[];
}

/** A link gets the text of a cell as it is shown, and nothing for a column that does not exist. */
function replaceVariables(text: string, { __dataContext: context }: Scope = {}): string {
  const grafana = loadGrafana();
  return text.replaceAll(/\$\{__data\.fields\.(\w+):percentencode\}/g, (_, name: string) => {
    const display = context && grafana.getFieldDisplayValuesProxy(context.value)[name];
    return display ? encodeURIComponent(grafana.formattedValueToString(display)) : "";
  });
}
