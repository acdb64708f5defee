import { type RuleFile, ruleFile } from "../../src/alerting/index.ts";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { panelsOf } from "./dashboard-panels.ts";
import { labelledResults, type Series } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";

type Cell = string | number;
type Row = Record<string, Cell>;

interface Transformation {
  readonly options: {
    readonly alias?: string;
    readonly reduce?: { include: string[] };
    readonly sort?: readonly { field: string; desc?: boolean }[];
    readonly fields?: Readonly<Record<string, { aggregations: readonly string[] }>>;
    readonly filters?: readonly { fieldName: string }[];
    readonly renameByName?: Record<string, string>;
  };
}

interface Mapping {
  readonly type: string;
  readonly options: Record<Cell, Words | undefined>;
}

interface Words {
  readonly text?: string;
  readonly color?: string;
}

interface Table {
  readonly type: string;
  readonly title: string;
  readonly targets: readonly { refId: string; expr: string }[];
  readonly transformations: readonly Transformation[];
  readonly fieldConfig: {
    overrides: readonly { matcher: { options: string }; properties: readonly { id: string; value: unknown }[] }[];
  };
  readonly options: { sortBy?: readonly { displayName: string; desc: boolean }[] };
}

/** The minute at which the queries run. */
export const NOW = 20;

/** The recording rules from which the dashboards take the names of programs. */
export const NAMING_RULES: RuleFile = {
  groups: ruleFile().groups.filter(({ name }) => name === "stalewatch.programs"),
};

export function panelNamed(dashboard: string, title: string): Table {
  const json = JSON.parse(dashboardFiles()[`stalewatch-${dashboard}.json`] ?? "") as { panels: Table[] };
  const panel = panelsOf(json).find((one) => one.title === title);
  if (!panel) throw new Error(`the dashboard ${dashboard} has no panel "${title}"`);
  return panel;
}

export interface TableView {
  /** The values of the variables. Each defaults to all. */
  readonly namespace?: string;
  readonly controller?: string;
  readonly pod?: string;
  /** Adds the color to the words of this column. */
  readonly colored?: string;
  /** Defaults to `NAMING_RULES`. */
  readonly rules?: RuleFile;
  /** Defaults to `NOW`. */
  readonly minute?: number;
}

/** Returns the rows of a table in their order, with the cells that are not empty by their heading. */
export function rowsOf(table: Table, series: readonly Series[], view: TableView = {}): Row[] {
  return rowsOfAll([table], series, view).flat();
}

/** Like `rowsOf` for several tables, with one evaluation of the rules. */
export function rowsOfAll(tables: readonly Table[], series: readonly Series[], view: TableView): Row[][] {
  const { namespace = ".*", controller = ".*", pod = ".*", rules = NAMING_RULES, minute = NOW } = view;
  const queries = tables
    .flatMap(({ targets }) => targets)
    .map(({ expr }) => {
      return filledIn(
        expr.replaceAll("$namespace", namespace).replaceAll("$controller", controller).replaceAll("$pod", pod),
      );
    });
  const results = labelledResults(queries, series, minute, rules);
  return tables.map((table) => rowsFrom(table, results.splice(0, table.targets.length), view.colored));
}

/** Like `rowsOf`, from the results of the table's queries. */
export function rowsFrom(table: Table, results: ReturnType<typeof labelledResults>, colored?: string): Row[] {
  const merged: Row[] = [];
  for (const [index, samples] of results.entries()) {
    // In one answer, a label that only some series have is empty in the others.
    const empty = Object.fromEntries(samples.flatMap(({ labels }) => Object.keys(labels).map((name) => [name, ""])));
    for (const { labels, value } of samples)
      merge(merged, { ...empty, ...labels, [`Value #${table.targets[index]?.refId}`]: value });
  }
  return table.transformations
    .reduce(transform, merged)
    .toSorted((a, b) => compare(table.options.sortBy ?? [], a, b))
    .map((row) => {
      const cells = Object.entries(row).map(([heading, cell]) => {
        const { text = cell, color } = wordsFor(table, heading, cell);
        return [heading, heading === colored ? `${text} (${color})` : text];
      });
      return Object.fromEntries(cells) as Row;
    });
}

/** Like Grafana, adds the cells to each row that none of them contradicts. */
function merge(rows: Row[], cells: Row): void {
  const fitting = rows.filter((row) => Object.entries(cells).every(([name, cell]) => (row[name] ?? cell) === cell));
  for (const row of fitting) Object.assign(row, cells);
  if (fitting.length === 0) rows.push(cells);
}

/** Stands in for Grafana's transformations, which the long suites run. */
function transform(rows: Row[], { options }: Transformation): Row[] {
  const { alias = "", reduce, sort, fields, filters, renameByName } = options;
  if (reduce) {
    return rows.map((row) => {
      const values = reduce.include.flatMap((field) => row[field] ?? []).map(Number);
      return values.length > 0 ? { ...row, [alias]: Math.max(...values) } : row;
    });
  }
  if (sort) {
    const order = sort.map(({ field, desc = false }) => ({ displayName: field, desc }));
    return rows.toSorted((a, b) => compare(order, a, b));
  }
  if (fields) return grouped(rows, fields);
  if (filters) return rows.filter((row) => filters.every(({ fieldName }) => fieldName in row));
  if (!renameByName) return rows;
  return rows.map((row) => {
    const filled = Object.entries(renameByName).filter(([field]) => String(row[field] ?? "").trim() !== "");
    return Object.fromEntries(filled.map(([field, heading]) => [heading, row[field] ?? ""]));
  });
}

function grouped(rows: Row[], fields: NonNullable<Transformation["options"]["fields"]>): Row[] {
  const keys = Object.keys(fields).filter((field) => fields[field]?.aggregations.length === 0);
  return Array.from(Map.groupBy(rows, (row) => keys.map((key) => row[key]).join()).values(), (group) => {
    const cells: Row = {};
    for (const [field, { aggregations }] of Object.entries(fields)) {
      const [reducer] = aggregations;
      const values = group.flatMap((row) => row[field] ?? []);
      const cell = reducer === "max" ? values.toSorted((a, b) => Number(b) - Number(a))[0] : values[0];
      if (cell !== undefined) cells[reducer ? `${field} (${reducer})` : field] = cell;
    }
    return cells;
  });
}

function compare(sortBy: NonNullable<Table["options"]["sortBy"]>, a: Row, b: Row): number {
  for (const { displayName, desc } of sortBy) {
    const first = a[displayName] ?? -1;
    const second = b[displayName] ?? -1;
    if (first !== second) return first < second === desc ? 1 : -1;
  }
  return 0;
}

function wordsFor({ fieldConfig }: Table, heading: string, cell: Cell): Words {
  const properties = fieldConfig.overrides.find(({ matcher }) => matcher.options === heading)?.properties;
  const mappings = (properties?.find(({ id }) => id === "mappings")?.value ?? []) as readonly Mapping[];
  for (const { type, options } of mappings) if (type === "value" && options[cell]) return options[cell];
  for (const { type, options } of mappings) {
    const { pattern, result } = options as { pattern?: string; result?: Words };
    const regex = new RegExp(`^${pattern}$`);
    if (type === "regex" && regex.test(String(cell))) return { text: String(cell).replace(regex, result?.text ?? "") };
  }
  return {};
}
