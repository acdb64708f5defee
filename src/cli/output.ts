import { oneLine, terminalJson } from "../runtime/base/index.ts";
import { flag, type Flags, oneOf } from "./flags/definition.ts";
import { type Style, styled, type Terminal } from "./terminal.ts";

export interface OutputSettings {
  readonly output: "table" | "json" | "yaml";
}

export const outputFlags: Flags<OutputSettings> = {
  output: flag("-o, --output FORMAT", "output format: table, json or yaml", oneOf("table", "json", "yaml"), {
    default: "table",
    only: "flag",
  }),
};

/** Prints a result in the format of `--output`. `table` renders it for people. */
export async function print(
  terminal: Terminal,
  { output }: OutputSettings,
  result: unknown,
  table: () => string,
): Promise<void> {
  if (output === "table") return terminal.out(table());
  const json = `${terminalJson(JSON.stringify(result, null, 2))}\n`;
  const yaml = output === "yaml" ? (await import("yaml")).stringify(result) : json;
  // YAML has no escapes outside of quotes, but all JSON is YAML.
  terminal.out(terminalJson(yaml) === yaml ? yaml : json);
}

const PADDING = 3;

type Paint = (cell: string, column: string) => string;

/** Colors the cells of one column by their first word. */
export function colored(
  terminal: Pick<Terminal, "color">,
  name: string,
  colors: Readonly<Record<string, Style>>,
): Paint {
  return (cell, column) => {
    const style = column === name ? colors[cell.split(" ")[0] ?? ""] : undefined;
    return style === undefined ? cell : styled(terminal, style, cell);
  };
}

/** Renders rows like kubectl: aligned columns that are never wrapped. `paint` can color a cell; it must not change its visible width. */
export function renderTable(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  paint: Paint = (cell) => cell,
): string {
  const lines = [header, ...rows.map((row) => row.map(oneLine))];
  const widths = header.map((_, column) => Math.max(...lines.map((cells) => cells[column]?.length ?? 0)) + PADDING);
  return lines
    .map((cells) => {
      const padded = cells.map((cell, column) => {
        const isLast = column === header.length - 1;
        const text = paint(cell, header[column] ?? "");
        return isLast ? text : text + " ".repeat((widths[column] ?? 0) - cell.length);
      });
      return `${padded.join("").trimEnd()}\n`;
    })
    .join("");
}
