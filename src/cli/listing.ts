import { oneLine } from "../library/base/index.ts";
import { flag, type Flags, oneOf, toggle } from "./flags/definition.ts";
import { type Paint, print, renderRows, widthsOf } from "./output.ts";
import { type Terminal, warn } from "./terminal.ts";

/** How a command that lists objects prints them. The flags are those of `kubectl get`. */
export interface ListingSettings {
  readonly output: "table" | "wide" | "name" | "json" | "yaml";
  readonly noHeaders: boolean;
}

export const listingFlags: Flags<ListingSettings> = {
  output: flag(
    "-o, --output FORMAT",
    "output format: table, wide, name, json or yaml",
    oneOf("table", "wide", "name", "json", "yaml"),
    { default: "table", only: "flag" },
  ),
  noHeaders: toggle("--no-headers", "print only the rows of the table, one per object", { only: "flag" }),
};

export interface ListingView {
  /** Those that the user has selected, or may read. Empty means all. */
  readonly namespaces: readonly string[];
  readonly isWide: boolean;
  /** Scripts read the rows of `-o name` and `--no-headers`, so these have the names of the JSON. */
  readonly isForScripts?: boolean;
}

export function listingView({ output, noHeaders }: ListingSettings, namespaces: readonly string[]): ListingView {
  return { namespaces, isWide: output === "wide", isForScripts: output === "name" || noHeaders };
}

/** A report as a table with a row per object. */
export interface Listing {
  readonly header: readonly string[];
  readonly rows: readonly Row[];
  readonly paint: Paint;
  /** Columns whose changes `--watch` does not print, such as ages. */
  readonly unwatchedColumns: readonly string[];
  /** The `STATUS` with which `--watch` prints a row that no longer exists. */
  readonly gone: string;
  /** One line that says what the report amounts to, also without rows. */
  readonly summary: string;
  /** Set if the page describes single objects. It changes with them, and not with their ages. */
  readonly version?: string;
  /** The table with everything around it. */
  page(): string;
}

export interface Row {
  /** Identifies the row over time. */
  readonly key: string;
  /** What `-o name` prints. */
  readonly name: string;
  readonly cells: readonly string[];
}

export interface Shown {
  /** What `-o json` prints. */
  readonly report: { readonly at: string; readonly selector?: string };
  readonly listing: Listing;
  /** Lines below the page. */
  readonly footer?: string;
}

/** With `-o name` and `--no-headers`, standard output has only rows, and standard error explains it if there are none. */
export async function printListing(
  terminal: Terminal,
  { output, noHeaders }: ListingSettings,
  { report, listing, footer = "" }: Shown,
): Promise<void> {
  const { header, rows, paint, summary } = listing;
  if (output === "json" || output === "yaml") {
    if (report.selector !== undefined && rows.length === 0) terminal.err(summary);
    return await print(terminal, { output }, report, () => "");
  }
  if (output !== "name" && !noHeaders) return terminal.out(listing.page() + footer);
  const cells = rows.map((row) => row.cells);
  if (output === "name") printNames(terminal, rows);
  else terminal.out(renderRows(cells, { header, widths: widthsOf(cells), paint }));
  terminal.err((rows.length === 0 ? summary : "") + footer);
}

/** Users pass the names on to kubectl, and a dump can contain any text. */
const SAFE_NAME = /^\w[\w./:-]*$/;

export function printNames(terminal: Terminal, rows: readonly Row[]): void {
  // An object may have several rows, and objects in several namespaces may have the same name.
  for (const name of new Set(rows.map((row) => row.name))) {
    if (SAFE_NAME.test(name)) terminal.out(`${name}\n`);
    else warn(terminal, `skipped "${name}", which is not a valid name: use -o json`);
  }
}

/** ` in namespace shop`, or nothing for all namespaces. */
export function inNamespaces(namespaces: readonly string[]): string {
  if (namespaces.length === 0) return "";
  return oneLine(` in ${namespaces.length === 1 ? "namespace" : "namespaces"} ${namespaces.join(", ")}`);
}

/** `No Jobs match the selector app=web in namespace shop`. */
export function noMatch(what: string, selector: string, namespaces: readonly string[]): string {
  return `No ${what} match the selector ${oneLine(selector)}${inNamespaces(namespaces)}`;
}
