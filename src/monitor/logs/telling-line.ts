// Picks the line that a person would quote: the strongest complaint after the last sign that the program went on.
import type { LogLine } from "../findings/index.ts";
import { COMPLAINTS, kindOf, type LineKind, ONLY_EXCEPTION } from "./line-kinds.ts";
import { type LogRecord, recordOf } from "./log-record.ts";

/** The patterns look only at this much of a line. */
const MAX_EXAMINED = 600;

/** After so many other lines, a complaint may be about something that the program has survived. An exception can have a long message. */
const MAX_LINES_AFTER = 5;
const MAX_LINES_AFTER_CRASH = 15;

/** `hasFailed`: the container has ended by itself. Otherwise no line is its cause. Returns undefined for an empty log. */
export function tellingLine(lines: readonly string[], hasFailed: boolean): LogLine | undefined {
  const records = lines.map(recordOf);
  const cause = hasFailed ? indexOfCause(records) : undefined;
  if (cause !== undefined) return { text: withMessage(records, cause), isCause: true };
  const last = records.at(-1);
  return last && { text: last.text.trim(), isCause: false };
}

function indexOfCause(whole: readonly LogRecord[]): number | undefined {
  const records = whole.map(({ text, level }): LogRecord => ({ text: text.slice(0, MAX_EXAMINED), level }));
  let cause: number | undefined;
  let best = strengthOf("vague");
  let others = 0;
  for (const [index, { level }] of [...records.entries()].toReversed()) {
    const kind = kindOf(records, index);
    const strength = strengthOf(kind);
    if (strength > best && (others <= MAX_LINES_AFTER || kind === "crash")) {
      cause = index;
      best = strength;
    }
    if (strength >= 0 || kind === "detail") continue;
    others += 1;
    // An earlier error is not the cause of a later one just because it is louder.
    const endsComplaints = best > strengthOf("summary") && level !== undefined;
    if (others > MAX_LINES_AFTER_CRASH || endsComplaints || wentOn(kind, index === records.length - 1)) break;
  }
  return cause;
}

/** Negative for a line that does not complain. */
function strengthOf(kind: LineKind): number {
  return (COMPLAINTS as readonly LineKind[]).indexOf(kind);
}

/** Many programs end with one more line, such as their duration, whatever has happened. */
function wentOn(kind: LineKind, isLast: boolean): boolean {
  return kind === "success" || (kind === "progress" && !isLast);
}

/** The first line of a panic of Rust, or only the name of an exception, has its message in the next one. */
function withMessage(records: readonly LogRecord[], index: number): string {
  const [head = "", next = ""] = records.slice(index).flatMap(({ text }) => text.trim() || []);
  const hasMessage = head.endsWith(":") || (ONLY_EXCEPTION.test(head) && !next.startsWith("at "));
  return hasMessage ? `${head} ${next}` : head;
}
