// Picks the line that says why a container has failed: the strongest error after the last sign that the program went on.
import { COMPLAINTS, type LineKind, USAGE } from "./line-kinds.ts";
import type { LogRecord } from "../../../formats/log-lines/index.ts";

/** After so many other lines, a complaint may be about something that the program has survived. An exception can have a long message. */
const MAX_LINES_AFTER = 5;
const MAX_LINES_AFTER_CRASH = 15;

/** Searches backwards from the end of the log. Returns undefined if no line stands out. */
export function indexOfCause(records: readonly LogRecord[], kinds: readonly LineKind[]): number | undefined {
  let cause: number | undefined;
  let best = strengthOf("vague");
  let others = 0;
  for (const [index, { level }] of [...records.entries()].toReversed()) {
    const kind = kinds[index] as LineKind;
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
  return cause ?? indexAboveUsage(records);
}

/** A program that refuses its arguments says why, in any words, and then prints its help. */
function indexAboveUsage(records: readonly LogRecord[]): number | undefined {
  const usage = records.findLastIndex(({ text }) => USAGE.test(text));
  const rest = records.slice(usage + 1);
  const hasFlags = rest.some(({ text }) => /^\s+-/.test(text));
  if (usage < 0 || !hasFlags || rest.some(({ level }) => level === "info")) return undefined;
  const above = records.findLastIndex(({ text }, index) => index < usage && text.trim() !== "");
  return above < 0 || records[above]?.level === "info" ? undefined : above;
}

/** Negative for a line that does not complain. */
function strengthOf(kind: LineKind): number {
  return (COMPLAINTS as readonly LineKind[]).indexOf(kind);
}

/** Many programs end with one more line, such as their duration, whatever has happened. */
function wentOn(kind: LineKind, isLast: boolean): boolean {
  return kind === "success" || (kind === "progress" && !isLast);
}
