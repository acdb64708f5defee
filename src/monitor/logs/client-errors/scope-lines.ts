// Finds the lines in which a program says at its start which namespaces it watches.
import { asQuote } from "../excerpt/tail.ts";
import type { TimedLine } from "./client-errors.ts";

export interface ScopeLine {
  /** Masked and shortened. */
  readonly text: string;
  /** The words that follow the statement. The namespaces are among them. */
  readonly words: readonly string[];
}

/** A program sets up its watches within this time after its start. */
const START_MS = 2 * 60_000;
export const MAX_SCOPE_LINES = 20;
const MAX_EXAMINED = 1_000;

/** No type may come between the verb and "namespace": a program may also watch its settings in its own namespace. */
const FILLER = "only|just|the|following|a|single|one|these|multiple|specified|in|on|for|custom|resources|objects";
const WATCHES = String.raw`\bwatch(?:ing|ed|es)?(?: (?:${FILLER})){0,5}[ _.-]?`;
/** The Java Operator SDK writes this for each of its controllers. */
const REGISTERS = String.raw`\bRegistered reconciler: .{1,400} for `;
const STATEMENT = new RegExp(String.raw`(?:${WATCHES}|${REGISTERS})namespaces?\b(.*)`, "i");

/** Adds those of `lines` that name the watched namespaces. `startedAt` is undefined for a run that has ended. */
export function withScopeLines(
  known: readonly ScopeLine[],
  lines: readonly TimedLine[],
  startedAt: number | undefined,
): readonly ScopeLine[] {
  if (startedAt === undefined) return known;
  const found = lines.flatMap(({ at, text }) => (at > 0 && at <= startedAt + START_MS ? (scopeIn(text) ?? []) : []));
  return [...known, ...found].slice(0, MAX_SCOPE_LINES);
}

function scopeIn(line: string): ScopeLine | undefined {
  const rest = STATEMENT.exec(line.slice(0, MAX_EXAMINED))?.[1];
  if (rest === undefined) return undefined;
  // The copy does not keep the whole response in memory.
  return structuredClone({ text: asQuote(line), words: rest.split(/[^\w-]+/).filter(Boolean) });
}
