import { dashboardFiles, type RuleFile } from "../../../src/monitor/mixin/index.ts";
import { panelsOf } from "./dashboard-panels.ts";
import { labelledResults, type Series } from "./evaluate.ts";
import { filledIn } from "./promql.ts";

type Cell = string | number;
type Row = Record<string, Cell>;

interface Table {
  readonly type: string;
  readonly title: string;
  readonly targets: readonly { refId: string; expr: string }[];
  readonly transformations: readonly {
    options: { alias?: string; reduce?: { include: string[] }; renameByName?: Record<string, string> };
  }[];
  readonly fieldConfig: {
    overrides: readonly { matcher: { options: string }; properties: readonly { id: string; value: unknown }[] }[];
  };
  readonly options: { sortBy: readonly { displayName: string; desc: boolean }[] };
}

/** The minute at which the queries run. */
export const NOW = 20;

export function panelNamed(dashboard: string, title: string): Table {
  const json = JSON.parse(dashboardFiles()[`stalewatch-${dashboard}.json`] ?? "") as { panels: Table[] };
  const panel = panelsOf(json).find((one) => one.title === title);
  if (!panel) throw new Error(`the dashboard ${dashboard} has no panel "${title}"`);
  return panel;
}

export interface TableView {
  /** The value of the variable. Defaults to all. */
  readonly namespace?: string;
  /** Defaults to none. */
  readonly rules?: RuleFile;
  /** Defaults to `NOW`. */
  readonly minute?: number;
}

/** Returns the rows of a table in their order, with the cells that are not empty by their heading. */
export function rowsOf(table: Table, series: readonly Series[], view: TableView = {}): Row[] {
  const { namespace = ".*", rules, minute = NOW } = view;
  const queries = table.targets.map(({ expr }) => filledIn(expr.replaceAll("$namespace", namespace)));
  const merged: Row[] = [];
  for (const [index, samples] of labelledResults(queries, series, minute, rules).entries()) {
    // In one answer, a label that only some series have is empty in the others.
    const empty = Object.fromEntries(samples.flatMap(({ labels }) => Object.keys(labels).map((name) => [name, ""])));
    for (const { labels, value } of samples)
      merge(merged, { ...empty, ...labels, [`Value #${table.targets[index]?.refId}`]: value });
  }
  return merged
    .map((row) => withHeadings(table, row))
    .toSorted((a, b) => compare(table, a, b))
    .map((row) =>
      Object.fromEntries(Object.entries(row).map(([heading, cell]) => [heading, shown(table, heading, cell)])),
    );
}

/** Like Grafana, adds the cells to each row that none of them contradicts. */
function merge(rows: Row[], cells: Row): void {
  const fitting = rows.filter((row) => Object.entries(cells).every(([name, cell]) => (row[name] ?? cell) === cell));
  for (const row of fitting) Object.assign(row, cells);
  if (fitting.length === 0) rows.push(cells);
}

function withHeadings({ transformations }: Table, row: Row): Row {
  const cells: Row = {};
  for (const { alias, reduce, renameByName = {} } of transformations.map(({ options }) => options)) {
    const values = (reduce?.include ?? []).flatMap((field) => row[field] ?? []).map(Number);
    if (alias !== undefined && values.length > 0) cells[alias] = Math.max(...values);
    for (const [field, heading] of Object.entries(renameByName)) {
      const cell = row[field];
      if (cell !== undefined && cell !== "") cells[heading] = cell;
    }
  }
  return cells;
}

function compare({ options }: Table, a: Row, b: Row): number {
  for (const { displayName, desc } of options.sortBy) {
    const first = a[displayName] ?? -1;
    const second = b[displayName] ?? -1;
    if (first !== second) return first < second === desc ? 1 : -1;
  }
  return 0;
}

function shown({ fieldConfig }: Table, heading: string, cell: Cell): Cell {
  const properties = fieldConfig.overrides.find(({ matcher }) => matcher.options === heading)?.properties;
  const mappings = properties?.find(({ id }) => id === "mappings")?.value as
    | { options: Record<Cell, { text?: string } | undefined> }[]
    | undefined;
  return mappings?.[0]?.options[cell]?.text ?? cell;
}
