import { formatDuration, oneLine, terminalJson } from "../library/base/index.ts";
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

export const PADDING = 3;

export type Paint = (cell: string, column: string) => string;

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
  const lines = [header, ...rows];
  return renderRows(lines, { header, widths: widthsOf(lines), paint });
}

/** The width of the longest cell of each column. */
export function widthsOf(rows: readonly (readonly string[])[]): readonly number[] {
  const widths: number[] = [];
  for (const cells of rows) {
    for (const [column, cell] of cells.entries()) widths[column] = Math.max(widths[column] ?? 0, oneLine(cell).length);
  }
  return widths;
}

interface Columns {
  readonly widths: readonly number[];
  /** Names the columns for `paint`. */
  readonly header?: readonly string[];
  readonly paint?: Paint;
}

/** Renders rows without a header. */
export function renderRows(
  rows: readonly (readonly string[])[],
  { widths, header = [], paint = (cell) => cell }: Columns,
): string {
  return rows
    .map((cells) => {
      const padded = cells.map(oneLine).map((cell, column) => {
        return (
          paint(cell, header[column] ?? "") + " ".repeat(Math.max(0, (widths[column] ?? 0) + PADDING - cell.length))
        );
      });
      return `${padded.join("").trimEnd()}\n`;
    })
    .join("");
}

/** Makes each line safe to print, and ends it. */
export function indented(lines: readonly string[], indent: string): string {
  return lines.map((line) => `${indent}${oneLine(line)}\n`).join("");
}

/** A title above indented lines. Empty without lines. */
export function titled(title: string, lines: readonly string[]): string {
  return lines.length > 0 ? `${title}:\n${indented(lines, "  ")}` : "";
}

/** Formats an age in whole seconds, like kubectl. A negative age is `0s`, because clocks may differ. */
export function formatAge(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  return seconds > 0 ? formatDuration(seconds * 1_000) : "0s";
}

/** `5m3s ago`. Counts only the seconds that have passed completely. */
export function formatAgo(at: string, now: number): string {
  return `${formatAge(Math.floor((now - Date.parse(at)) / 1_000) * 1_000)} ago`;
}
