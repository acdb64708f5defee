// Decides what a newer version has broken. Additions and new wording break nothing.

/** What a command line has done. */
export interface Outcome {
  readonly code: number;
  /** Undefined unless the command line has asked for JSON and got it. */
  readonly json?: unknown;
  /** The standard output, if the command line has `-o name` or `--no-headers`. */
  readonly rows?: string;
  readonly stderr: string;
}

/** A difference that is not a break, because the last release was wrong. */
export interface CorrectedResult {
  /** What was wrong. */
  readonly reason: string;
  /** The whole command lines with their input, as the suite prints them. Each must have the difference. */
  readonly lines: readonly string[];
  /** The whole difference with both values, as the suite prints it. */
  readonly difference: string;
}

export interface Difference {
  readonly line: string;
  readonly difference: string;
}

const USAGE_ERROR = 2;
/** The output of `stalewatch version` differs by design. */
const OWN_VERSION = ".version";

/** Returns for example `exit code 10 became 0` and `lost .findings[]: image-pull`. */
export function differencesOf(before: Outcome, after: Outcome): readonly string[] {
  // Input that was refused may get a meaning.
  if (before.code === USAGE_ERROR) return [];
  const differences = [
    ...(before.code === after.code ? [] : [`exit code ${before.code} became ${after.code}`]),
    ...newLines("error", before, after),
    ...newLines("warning", before, after),
    ...(before.json === undefined ? [] : valueDifferences(before.json, after.json, "")),
    ...valueDifferences(cellsByRow(before), cellsByRow(after), "rows"),
  ];
  return [...new Set(differences)];
}

/** Returns the differences that no entry names, and those that an entry names but that were not found. */
export function withoutCorrected(
  differences: readonly Difference[],
  corrected: readonly CorrectedResult[],
): { readonly breaks: readonly Difference[]; readonly unused: readonly Difference[] } {
  const named = corrected.flatMap(({ lines, difference }) => lines.map((line) => ({ line, difference })));
  return {
    breaks: differences.filter((one) => !isAmong(named, one)),
    unused: named.filter((one) => !isAmong(differences, one)),
  };
}

function isAmong(all: readonly Difference[], { line, difference }: Difference): boolean {
  return all.some((other) => other.line === line && other.difference === difference);
}

/** Numbers the cells of each row from 1. Only a sentence has single spaces. */
function cellsByRow({ rows = "" }: Outcome): readonly object[] {
  return rows
    .split("\n")
    .filter(Boolean)
    .map((row) => Object.fromEntries(row.split(/ {2,}/).map((cell, index) => [index + 1, cell])));
}

/** A line may have been reworded, so only a larger number of them counts. */
function newLines(level: "error" | "warning", before: Outcome, after: Outcome): readonly string[] {
  const pattern = new RegExp(`^${level}: .*`, "gm");
  const known: readonly string[] = before.stderr.match(pattern) ?? [];
  const lines: readonly string[] = after.stderr.match(pattern) ?? [];
  if (lines.length <= known.length) return [];
  const unknown = lines.filter((line) => !known.includes(line));
  return (unknown.length > 0 ? unknown : lines).map((line) => `new ${line}`);
}

function valueDifferences(before: unknown, after: unknown, path: string): readonly string[] {
  if (after === undefined || (after === null && before !== null)) return [`lost ${path || "the JSON"}`];
  if (before === null || before === after || path === OWN_VERSION) return [];
  if (typeOf(before) !== typeOf(after)) return [`changed ${path}: ${typeOf(before)} became ${typeOf(after)}`];
  if (Array.isArray(before)) return itemDifferences(before, after as unknown[], `${path}[]`);
  if (typeof before === "object") {
    const fields = after as Readonly<Record<string, unknown>>;
    return Object.entries(before).flatMap(([key, value]) => valueDifferences(value, fields[key], `${path}.${key}`));
  }
  if (isWording(before) && after !== "") return [];
  return [`changed ${path}: ${JSON.stringify(before)} became ${JSON.stringify(after)}`];
}

/** Pairs each object with the most similar one, so that order and new items do not matter. */
function itemDifferences(before: readonly unknown[], after: readonly unknown[], path: string): readonly string[] {
  const unpaired = [...after];
  const takes = (item: unknown, fits: (other: unknown) => boolean): boolean => {
    const index = unpaired.findIndex((other) => fits(other) && valueDifferences(item, other, path).length === 0);
    if (index >= 0) unpaired.splice(index, 1);
    return index >= 0;
  };
  // Items that are only wording, such as steps, all fit each other. Those that have kept their label choose first.
  const changed = before
    .filter((item) => !isWording(item))
    .filter((item) => !takes(item, (other) => labelOf(other) === labelOf(item)))
    .filter((item) => !takes(item, () => true));
  return changed.flatMap((item) => {
    const candidates = unpaired.map((other, index) => ({ index, differences: valueDifferences(item, other, path) }));
    const [nearest] = candidates.toSorted((a, b) => a.differences.length - b.differences.length);
    if (nearest === undefined || typeof item !== "object") return [`lost ${path}: ${labelOf(item)}`];
    unpaired.splice(nearest.index, 1);
    return nearest.differences;
  });
}

/** Names, codes and times have no spaces. */
function isWording(value: unknown): boolean {
  return typeof value === "string" && (value === "" || /\s/.test(value));
}

function typeOf(value: unknown): string {
  return Array.isArray(value) ? "array" : typeof value;
}

/** The first field of an item says what it is, such as the check of a finding. */
function labelOf(item: unknown): string {
  return typeof item === "object" && item !== null ? labelOf(Object.values(item)[0]) : String(item);
}
