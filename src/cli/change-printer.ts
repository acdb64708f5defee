import { type Listing, type ListingSettings, printNames, type Row } from "./listing.ts";
import { print, renderRows, widthsOf } from "./output.ts";
import { note, type Terminal, warn } from "./terminal.ts";
import { mayHideFindings, printRemarks, type Remarks } from "./unread.ts";

/**
 * Prints the reports for `--watch`. Like kubectl, it only appends, so the output can go to a pipe or a file.
 *
 * We remember each row, and print it again only if a column changes, apart from those that change all the time. When a
 * row disappears, we print it one last time and forget it. But if the report is incomplete, say because pods can't be
 * listed, the problem may still be there. The row then turns `unknown`, and stays until a complete report settles it.
 */
export class ChangePrinter {
  readonly #terminal: Terminal;
  readonly #settings: ListingSettings;
  /** The rows as they were last printed, by their key. */
  readonly #rows: Map<string, Row> = new Map();
  #widths: readonly number[] = [];
  #version: string | undefined;
  /** The types and namespaces that the last report couldn't read. Undefined before the first report. */
  #unread: ReadonlySet<string> | undefined;
  #notes: ReadonlySet<string> = new Set();
  #hasOutage = false;

  constructor(terminal: Terminal, settings: ListingSettings) {
    this.#terminal = terminal;
    this.#settings = settings;
  }

  /** Prints what differs from the last report. */
  async print(report: Remarks, listing: Listing): Promise<void> {
    const terminal = this.#terminal;
    const { output } = this.#settings;
    const isFirst = this.#unread === undefined;
    const hasOtherGaps = this.#printRemarks(report);
    const rows = [
      ...this.#changedRows(report.outage ? withoutUnknown(listing) : listing),
      ...this.#goneRows(listing, mayHideFindings(report.unread)),
    ];
    const hasChanged = isFirst || rows.length > 0 || listing.version !== this.#version;
    this.#version = listing.version;
    if (output === "json" || output === "yaml") {
      if (!hasChanged && !hasOtherGaps) return;
      if (output === "yaml" && !isFirst) terminal.out("---\n");
      await print(terminal, { output }, report, () => "");
    } else if (hasChanged) {
      this.#printText(rows, listing, isFirst);
    }
  }

  #printText(rows: readonly Row[], listing: Listing, isFirst: boolean): void {
    const terminal = this.#terminal;
    const { output, noHeaders } = this.#settings;
    if (output !== "name" && !noHeaders && listing.version !== undefined) {
      terminal.out(`${isFirst ? "" : "\n"}${listing.page()}`);
    } else if (rows.length > 0) {
      if (output === "name") printNames(terminal, rows);
      else this.#printRows(rows, listing);
    } else if (isFirst) {
      terminal.err(`${listing.summary.trimEnd()} Watching for changes.\n`);
    }
  }

  /**
   * Prints outages, gaps and new notes. A gap's message may contain an age, so we print only when it begins and ends.
   * Returns whether an outage or a gap did either.
   */
  #printRemarks({ notes = [], unread, outage }: Remarks): boolean {
    const before = (this.#unread ??= new Set<string>());
    const hadOutage = this.#hasOutage;
    this.#hasOutage = outage !== undefined;
    if (outage) {
      if (!hadOutage) warn(this.#terminal, outage.message);
      return !hadOutage;
    }
    if (hadOutage) note(this.#terminal, "the API server is available again");
    const begun = unread.filter((part) => !before.has(gapOf(part)));
    printRemarks(this.#terminal, { notes: notes.filter((line) => !this.#notes.has(line)), unread: begun });
    this.#notes = new Set(notes);
    const gaps = (this.#unread = new Set(unread.map(gapOf)));
    const ended = [...before].filter((gap) => !gaps.has(gap));
    for (const gap of ended) note(this.#terminal, `no longer missing: ${gap}`);
    return hadOutage || begun.length + ended.length > 0;
  }

  #changedRows({ header, rows, unwatchedColumns }: Listing): readonly Row[] {
    const steady = header.flatMap((name, column) => (unwatchedColumns.includes(name) ? [] : column));
    const status = header.indexOf("STATUS");
    const changed = rows.filter(({ key, cells }) => {
      const old = this.#rows.get(key);
      // The reason for `unknown` may contain an age, which isn't a change worth printing.
      if (old?.cells[status] === "unknown" && cells[status] === "unknown") return false;
      return !old || steady.some((column) => old.cells[column] !== cells[column]);
    });
    for (const row of rows) this.#rows.set(row.key, row);
    return changed;
  }

  /** Returns the rows that have disappeared, with their new status. */
  #goneRows({ header, rows, gone }: Listing, isIncomplete: boolean): readonly Row[] {
    const keys = new Set(rows.map(({ key }) => key));
    const [column, status] = [header.indexOf("STATUS"), isIncomplete ? "unknown" : gone];
    const missing = [...this.#rows.values()]
      .filter(({ key, cells }) => !keys.has(key) && cells[column] !== status)
      .map(({ key, name, cells }) => ({ key, name, cells: cells.with(column, status) }));
    for (const row of missing) {
      if (isIncomplete) this.#rows.set(row.key, row);
      else this.#rows.delete(row.key);
    }
    return missing;
  }

  /** Columns only grow, so that later rows line up with earlier ones. */
  #printRows(rows: readonly Row[], { header, paint }: Listing): void {
    const hasHeader = this.#widths.length === 0 && !this.#settings.noHeaders;
    const lines = [...(hasHeader ? [header] : []), ...rows.map(({ cells }) => cells)];
    const reserved = header.map((name) => (name === "STATUS" ? " ".repeat(LONGEST_STATUS) : ""));
    this.#widths = widthsOf([reserved, ...lines]).map((width, column) => Math.max(width, this.#widths[column] ?? 0));
    this.#terminal.out(renderRows(lines, { header, widths: this.#widths, paint }));
  }
}

/** The length of the longest statuses, `succeeded` and `suspended`. We reserve that much from the first row on. */
const LONGEST_STATUS = 9;

/** Drops the unknown rows. An outage makes every row unknown, and its warning already says so in one line. */
function withoutUnknown(listing: Listing): Listing {
  const column = listing.header.indexOf("STATUS");
  return { ...listing, rows: listing.rows.filter(({ cells }) => cells[column] !== "unknown") };
}

function gapOf({ what, namespace }: Remarks["unread"][number]): string {
  return namespace === null ? what : `${what} in namespace ${namespace}`;
}
