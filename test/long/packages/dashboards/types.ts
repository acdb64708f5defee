// Type checks against Grafana's libraries, which npm ci does not install.
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Dashboard, Panel } from "../../../../tools/grafana/dashboard.ts";
import { requireTool } from "../../../real/harness/index.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const PLUGINS = "@grafana/schema/dist/esm/raw/composable";

/**
 * @grafana/schema publishes the schema as types. JSON has the values of their enums. The types lack what the data source for Prometheus adds
 * to variables and annotations, three defaults that Grafana's SDK writes, and three options of the table of older versions of Grafana.
 */
const SCHEMA = `
import type { AnnotationQuery, Dashboard, Panel, RowPanel, VariableModel } from "@grafana/schema";
import type { GraphFieldConfig, TableFieldOptions } from "@grafana/schema";
import type * as stat from "${PLUGINS}/stat/panelcfg/x/StatPanelCfg_types.gen";
import type * as table from "${PLUGINS}/table/panelcfg/x/TablePanelCfg_types.gen";
import type * as timeseries from "${PLUGINS}/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen";
type Json<T> = T extends string ? \`\${T}\` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;
type Variable = VariableModel & { definition?: string; auto?: boolean; auto_min?: string; auto_count?: number };
type Annotation = AnnotationQuery & { expr: string; titleFormat?: string; textFormat?: string; tagKeys?: string };
type Lists = { templating: { list: Variable[] }; annotations?: { list: Annotation[] } };
type Table = table.Options & { footer?: { show: boolean; countRows: boolean; reducer: string[] } };
type Column = Omit<TableFieldOptions, "cellOptions" | "hideFrom"> & {
  cellOptions: TableFieldOptions["cellOptions"] & { wrapText?: boolean };
  hidden: boolean;
  hideFrom: Partial<TableFieldOptions["hideFrom"]>;
};
export interface Schema {
  dashboard: Json<Omit<Dashboard, keyof Lists> & Lists>;
  row: Json<RowPanel>;
  panel: Json<Panel>;
  options: Json<{ stat: stat.Options; table: Table; timeseries: timeseries.Options }>;
  custom: Json<{ table: Partial<Column>; timeseries: GraphFieldConfig }>;
}
`;

/** Returns what the compiler says about tools/grafana/page. */
export function typeErrorsOfPage(): string {
  return compile("page", (folder) => cpSync(join(ROOT, "tools/grafana"), folder, { recursive: true }));
}

/** Returns what the compiler says about the dashboards as values of Grafana's schema. */
export function schemaErrorsOf(dashboards: readonly Dashboard[]): string {
  const lines = dashboards.flatMap((dashboard) => {
    const panels = dashboard.panels.flatMap((panel) => [panel, ...(panel.panels ?? [])]);
    return [claim({ ...dashboard, panels: [] }, "dashboard"), ...panels.flatMap(claimsOf)];
  });
  return compile(".", (folder) => {
    cpSync(join(ROOT, "tools/grafana/page/tsconfig.json"), join(folder, "tsconfig.json"));
    writeFileSync(join(folder, "dashboards.ts"), [SCHEMA, ...lines].join("\n"));
  });
}

function claimsOf(panel: Panel): string[] {
  const { type, options, fieldConfig } = panel;
  if (type === "row") return [claim({ ...panel, panels: [] }, "row")];
  const { custom } = (fieldConfig?.defaults ?? {}) as { custom?: object };
  const overridden = (fieldConfig?.overrides ?? [])
    .flatMap(({ properties }) => properties)
    .flatMap(({ id, value }) => (id.startsWith("custom.") ? [nested(id.split(".").slice(1), value)] : []));
  const customs = [...(custom ? [custom] : []), ...overridden];
  return [
    claim(panel, "panel"),
    claim(options, "options", type),
    ...customs.map((each) => claim(each, "custom", type)),
  ];
}

function nested(path: readonly string[], value: unknown): unknown {
  return path.reduceRight((inner, key) => ({ [key]: inner }), value);
}

function claim(value: unknown, ...path: readonly string[]): string {
  return `(${JSON.stringify(value)}) satisfies Schema${path.map((key) => `["${key}"]`).join("")};`;
}

function compile(project: string, fill: (folder: string) => void): string {
  using stack = new DisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-grafana-"));
  stack.defer(() => rmSync(folder, { recursive: true }));
  fill(folder);
  symlinkSync(join(requireTool("grafana-data"), "node_modules"), join(folder, "node_modules"));
  const args = ["--project", project, "--pretty", "false"];
  const compiler = join(ROOT, "node_modules/.bin/tsc");
  const { stdout, stderr, status } = spawnSync(compiler, args, { cwd: folder, encoding: "utf8" });
  return status === 0 ? "" : `${stdout}${stderr}` || `tsc exited with ${status}`;
}
