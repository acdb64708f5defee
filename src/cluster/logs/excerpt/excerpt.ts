// Picks up to five lines from a container's log to show in a finding.
//
// Suppose that a program logs a connection error, then a stack trace, then "shutting down". The last five lines would
// miss the point. So we take the likely cause and the last line, and fill up with the best-scoring others. A line
// scores by its kind, and loses points for being far from the end or repeated later. The weights below only have
// meaning relative to each other.
import type { QuotedLogLine } from "../../findings/index.ts";
import { fold, framesIn, MAX_EXAMINED, recordsOf, lineShape } from "./folding.ts";
import { complaintInWords, classifyLine, type LineKind, ONLY_EXCEPTION } from "./line-kinds.ts";
import type { LogRecord } from "../../../formats/log-lines/index.ts";
import { indexOfCause } from "./cause-line.ts";

const MAX_EXCERPT_LINES = 5;

/** The base score for each kind of line. */
const STRENGTHS: Readonly<Partial<Record<LineKind, number>>> = {
  crash: 6,
  fatal: 5,
  error: 5,
  complaint: 4,
  summary: 3,
  vague: 2,
};
/** The penalty for a complaint that's indented, retried or only a warning. */
const ASIDE_LOSS = 1.5;
/** These words are too common to identify a cause, but many programs use nothing stronger when they complain. */
const NEGATION = /\b(?:no|not|bad|un(?:defined|known|expected))\b|n't\b/;
const NEGATION_STRENGTH = 3;
/** The two lines after a complaint often continue it, so they inherit its score, minus these penalties. */
const CONTINUATION_LOSSES = [1.5, 2];
/** The penalty for each doubling of the distance from the end of the log. */
const DISTANCE_LOSS = 0.75;
/** The penalty for a line that's repeated later with different numbers. */
const SIMILARITY_LOSS = 5;

/** The chosen lines. Their texts are not masked after decoding, and not shortened. */
export interface Excerpt {
  /** In the order of the log. */
  readonly lines: readonly string[];
  /** The one of `lines` to quote: the cause, or else the last. */
  readonly line: QuotedLogLine;
  /** The index of `line` in the log. */
  readonly position: number;
}

/**
 * Returns the excerpt, or undefined for an empty log. If the container didn't fail by itself (`hasFailed` is false),
 * there's no cause to look for, and the excerpt is simply the last lines.
 */
export function excerptOf(log: readonly string[], hasFailed: boolean): Excerpt | undefined {
  const whole = recordsOf(log);
  const records = whole.map(({ text, level }): LogRecord => ({ text: text.slice(0, MAX_EXAMINED), level }));
  const frames = framesIn(records);
  const folded = fold(records, frames);
  const last = folded.at(-1);
  if (last === undefined) return undefined;
  const kinds = hasFailed ? records.map((_, index) => classifyLine(records, index, frames[index] === true)) : [];
  const cause = hasFailed ? indexOfCause(records, kinds) : undefined;
  const textOf = (index: number): string => whole[index]?.text.trim() ?? "";
  const quoted = cause === undefined ? [last] : withMessage(records, cause);
  const [first = last] = quoted;
  const line = { text: quoted.map(textOf).join(" "), isCause: cause !== undefined };
  const chosen = new Map([[first, line.text]]);
  for (const index of hasFailed ? [last, ...rankLines(records, kinds, folded)] : folded.toReversed()) {
    if (chosen.size === MAX_EXCERPT_LINES) break;
    const text = textOf(index);
    // A wrapper often repeats the message of what it wraps.
    const isSaid = [...chosen.values()].some((other) => other === text || other.endsWith(`: ${text}`));
    if (!isSaid && !quoted.includes(index)) chosen.set(index, text);
  }
  const lines = [...chosen].toSorted(([a], [b]) => a - b).map(([, text]) => text);
  return { lines, line, position: whole[first]?.line ?? 0 };
}

/** Adds the next line if this one only introduces the message, as a Rust panic or a bare exception name does. */
function withMessage(records: readonly LogRecord[], index: number): readonly number[] {
  const head = records[index]?.text.trim() ?? "";
  const next = records.findIndex(({ text }, other) => other > index && text.trim() !== "");
  const message = records[next]?.text.trim();
  if (message === undefined) return [index];
  return head.endsWith(":") || (ONLY_EXCEPTION.test(head) && !message.startsWith("at ")) ? [index, next] : [index];
}

/** Sorts the `folded` indexes, the most telling first. */
function rankLines(
  records: readonly LogRecord[],
  kinds: readonly LineKind[],
  folded: readonly number[],
): readonly number[] {
  const lines = folded.map((index) => {
    const { text, level } = records[index] as LogRecord;
    const strength = scoreLine(text, kinds[index] ?? "other");
    return { index, level, strength, shape: lineShape(text) };
  });
  const lastOfShape = new Map(lines.map(({ shape, index }) => [shape, index]));
  const scored = lines.map(({ index, level, strength, shape }, place) => {
    // A line with a level starts a message of its own.
    const losses = level === undefined ? CONTINUATION_LOSSES : [];
    const inherited = losses.map((loss, before) => (lines[place - before - 1]?.strength ?? 0) - loss);
    const distanceLoss = DISTANCE_LOSS * Math.log2(lines.length - place);
    const similarityLoss = lastOfShape.get(shape) === index ? 0 : SIMILARITY_LOSS;
    return { index, score: Math.max(strength, ...inherited) - distanceLoss - similarityLoss };
  });
  return scored.toSorted((a, b) => b.score - a.score).map(({ index }) => index);
}

function scoreLine(text: string, kind: LineKind): number {
  const aside = (STRENGTHS[complaintInWords(text) ?? "other"] ?? 0) - ASIDE_LOSS;
  const negation = kind !== "progress" && NEGATION.test(text) ? NEGATION_STRENGTH : 0;
  return STRENGTHS[kind] ?? Math.max(aside, negation);
}
