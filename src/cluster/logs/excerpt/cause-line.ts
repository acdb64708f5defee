// Picks the log line that says why a container failed: the strongest error after the last sign that the process was
// still doing fine.
//
// If a log has "connection refused", then a line that reports success, and finally a panic, the panic is the cause. The
// process survived the first error, so the search never goes back that far.
import { COMPLAINTS, type LineKind, USAGE } from "./line-kinds.ts";
import type { LogRecord } from "../../../formats/log-lines/index.ts";

/** An error followed by more unrelated lines than this may be one that the process survived. */
const MAX_LINES_AFTER = 5;
/** A crash may be further from the end, because an exception can have a long message. */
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
    // Once we have a real error, stop at the next ordinary log record. An earlier error isn't the cause just because
    // it's louder.
    const endsComplaints = best > strengthOf("summary") && level !== undefined;
    if (others > MAX_LINES_AFTER_CRASH || endsComplaints || wentOn(kind, index === records.length - 1)) break;
  }
  return cause ?? findLineAboveUsage(records);
}

/** Finds the line above a usage text. A command that rejects its arguments says why, and then prints its help. */
function findLineAboveUsage(records: readonly LogRecord[]): number | undefined {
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

/**
 * Whether a line shows that the process carried on. Progress on the very last line doesn't count, because many tools
 * print one more line, such as their duration, whatever happened.
 */
function wentOn(kind: LineKind, isLast: boolean): boolean {
  return kind === "success" || (kind === "progress" && !isLast);
}
