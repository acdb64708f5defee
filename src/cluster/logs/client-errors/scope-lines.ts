// Finds the startup lines in which an operator says which namespaces it watches.
//
// Suppose that an operator logs "Watching namespaces: shop, billing". That explains why it ignores an object in a third
// namespace. We only trust the list if the whole statement has a known form, because "not watching namespace shop"
// means the opposite.
import { asQuote } from "../excerpt/tail.ts";
import type { TimedLine } from "./client-errors.ts";

export interface ScopeLine {
  /** Masked and shortened. */
  readonly text: string;
  /** The namespaces that it lists as watched. Empty unless the whole statement has a known form. */
  readonly namespaces: readonly string[];
  /** All words after "namespace". They can show that a namespace may be watched, but never that it isn't. */
  readonly words: readonly string[];
  /** The line is too long to be examined to its end. */
  readonly isCut: boolean;
}

/** A program sets up its watches within this time after its start. */
const START_MS = 2 * 60_000;
export const MAX_SCOPE_LINES = 20;
const MAX_EXAMINED = 1_000;

/**
 * The words allowed between "watch" and "namespace". Type names aren't among them, because an operator may watch just
 * its settings in its own namespace.
 */
const FILLER = "only|just|the|following|a|single|one|these|multiple|specified|in|on|for|custom|resources|objects";
const WATCHES = String.raw`\bwatch(?:ing|ed|es)?(?: (?:${FILLER})){0,5}[ _.-]?`;
/** The Java Operator SDK writes this for each of its controllers. */
const REGISTERS = String.raw`\bRegistered reconciler: .{1,400} for `;
const STATEMENT = new RegExp(String.raw`(?:${WATCHES}|${REGISTERS})namespaces?\b(?:\(s\))?(.*)`, "i");
/** What may come before the statement: a logger's prefix or another field. Any other word may negate it. */
const OPENING =
  /(?:^|["\t]|[\]):|-] +|\b(?:INFO|DEBUG)(?: +|:[\w.]+:)|:\d\d[\d.,]*Z? +|=\w+ |\bConfiguring operator to )(?:[Oo]nly )?$/;
/** A structured logger puts the list into a field after the message. */
const FIELD = /^\W+namespaces?"?[:=]/i;
/** The fields that a JSON logger adds to each line. */
const LOGGER_FIELDS = /,"(?:time|timestamp|ts|level|logger|caller)":(?:"[^"]*"|[\d.]+)/g;
/** Names with commas between them, and no word after them. */
const LIST = /^[\s:="'[]+([a-z\d-]+(?:["']?, ?["']?[a-z\d-]+)*)["'\]}.\s]*$/;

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

/** Whether the program may have listed more namespaces than these lines have. */
export function isScopeCut(lines: readonly ScopeLine[]): boolean {
  return lines.length >= MAX_SCOPE_LINES || lines.some(({ isCut }) => isCut);
}

function scopeIn(line: string): ScopeLine | undefined {
  const statement = STATEMENT.exec(line.slice(0, MAX_EXAMINED));
  if (!statement) return undefined;
  const [, rest = ""] = statement;
  const list = OPENING.test(line.slice(0, statement.index))
    ? LIST.exec(rest.replace(LOGGER_FIELDS, "").replace(FIELD, ":"))?.[1]
    : undefined;
  // The copy does not keep the whole response in memory.
  return structuredClone({
    text: asQuote(line),
    namespaces: wordsOf(list ?? ""),
    words: wordsOf(rest),
    isCut: line.length > MAX_EXAMINED,
  });
}

function wordsOf(text: string): readonly string[] {
  return text.split(/[^\w-]+/).filter(Boolean);
}
