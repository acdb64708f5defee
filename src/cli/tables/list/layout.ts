// Fits a table with a long last column into the terminal, without cutting anything off.
//
// If there's room, the last column wraps beside the others. In a narrower terminal, it moves below its row. If the
// other columns still don't fit, the widest ones shrink, and a row with an overlong cell continues on the next line.
import { oneLine } from "../../../library/base/index.ts";
import { indented, PADDING, type Paint, renderRows, widthsOf } from "../../output.ts";

/** A last column with less room is hard to read, so it moves below its row. */
const MIN_LAST_COLUMN = 70;
/** We never wrap narrower than this, and leave it to the terminal instead. */
const MIN_ROOM = 20;
const INDENT = 2;

export interface WrappedRow {
  /** All columns but the last. */
  readonly cells: readonly string[];
  /** The last column. Each of these starts a line. */
  readonly lines: readonly string[];
}

export function renderWrapped(
  header: readonly string[],
  rows: readonly WrappedRow[],
  paint: Paint,
  width: number,
): string {
  const names = header.slice(0, -1);
  const widths = widthsOf([names, ...rows.map(({ cells }) => cells)]);
  const start = lengthOf(widths) + PADDING;
  const [longest = 0] = widthsOf(rows.flatMap(({ lines }) => lines.map((line) => [line])));
  // Further lines are indented, which shows where the next row begins.
  const room = width - start - INDENT;
  if (room >= Math.min(MIN_LAST_COLUMN, longest)) {
    const beside = rows.map(({ cells, lines }) => {
      const [first = "", ...rest] = lines.flatMap((line) => wrap(line, room));
      return renderRows([[...cells, first]], { header, widths, paint }) + indented(rest, " ".repeat(start + INDENT));
    });
    return renderRows([header], { widths }) + beside.join("");
  }
  const narrow = narrowColumns(widths, names, width);
  const below = rows.map(({ cells, lines }) => {
    const why = lines.flatMap((line) => wrap(line, width - INDENT));
    return renderRows(breakRow(cells, narrow), { header, widths: narrow, paint }) + indented(why, " ".repeat(INDENT));
  });
  return renderRows([names], { widths: narrow }) + below.join("");
}

function lengthOf(widths: readonly number[]): number {
  return widths.reduce((sum, one) => sum + one + PADDING, -PADDING);
}

/** Shrinks the widest columns until the table fits, so that one long name doesn't make every row wrap. */
function narrowColumns(widths: readonly number[], names: readonly string[], width: number): readonly number[] {
  const result = [...widths];
  while (lengthOf(result) > width) {
    const spare = result.slice(0, -1).map((one, column) => one - (names[column]?.length ?? 0));
    const most = Math.max(...spare);
    if (most <= 0) break;
    const column = spare.indexOf(most);
    result[column] = (result[column] ?? 0) - 1;
  }
  return result;
}

/** After a cell that is too long for its column, the row continues on the next line. */
function breakRow(cells: readonly string[], widths: readonly number[]): readonly (readonly string[])[] {
  const at = cells.findIndex((cell, column) => oneLine(cell).length > (widths[column] ?? 0) + PADDING - 1);
  if (at < 0 || at === cells.length - 1) return [cells];
  const rest = cells.map((cell, column) => (column > at ? cell : ""));
  return [cells.slice(0, at + 1), ...breakRow(rest, widths)];
}

/**
 * Wraps text at spaces, and inside a word only if it's longer than a line. Indented text gets a hanging indent. The
 * lines are safe to print.
 */
export function wrap(text: string, width: number): readonly string[] {
  const safe = oneLine(text).trimEnd();
  const indent = safe.startsWith(" ") ? INDENT : 0;
  if (safe.length <= width) return [safe];
  const room = Math.max(MIN_ROOM, width - 2 * indent);
  const lines = safe.match(new RegExp(`\\S(?:.{0,${room - 2}}\\S)?(?= |$)|\\S{1,${room}}`, "gu")) ?? [];
  return lines.map((line, nth) => " ".repeat(nth === 0 ? indent : 2 * indent) + line);
}
