// Picks the line that a person would quote: the strongest complaint after the last sign that the program went on.
import type { LogLine } from "../findings/index.ts";
import { type LogRecord, recordOf } from "./log-record.ts";

/** The patterns look only at this much of a line. */
const MAX_EXAMINED = 600;

/** How strongly a line says why a program has ended. */
const RANK = { none: 0, vague: 1, vagueError: 2, complaint: 3, error: 4, crash: 5 } as const;
type Rank = (typeof RANK)[keyof typeof RANK];

/** After so many other lines, a complaint may be about something that the program has survived. An exception can have a long message. */
const MAX_LINES_AFTER = 5;
const MAX_LINES_AFTER_CRASH = 15;

/** Lines that belong to another one: frames of a stack, details, and the help of a command. */
const DETAIL =
  /^(?:$|\s|[}\])╷╵│]|at |#\d|goroutine \d|created by |[\w./-]{1,200}\.[\w.()*[\]-]{1,200}(?:\(.*\))$|\/\S{1,300}:\d|\[signal |Traceback |Stack trace:|[A-Z][\w ]{1,24}:$|(?:DETAIL|HINT|CONTEXT|LINE \d+|note|Usage):)/;

/** Says only that the program or its wrapper has ended. */
const EPILOGUE =
  /^(?:exit status \d|npm (?:ERR!|error|notice)|make(?:\[\d\])?: \*\*\*|Node\.js v\d|error Command failed with exit| ?ELIFECYCLE|command terminated|Aborted|(?:rake|rails|bin\/rails) aborted)/;

/** Starts a crash, wherever it is. */
const CRASH =
  /^(?:panic: |fatal error: |thread '.{1,200} panicked at |Exception in thread |Unhandled [Ee]xception\. |Caused by: \S|(?:PHP )?Fatal error: |terminate called | {1,4}(?:\[cause\]:|--->) )/;
const EXCEPTION = /(?:^|[ (])[\w.:$\\]{0,200}(?:Error|Exception)(?: \[\w{1,60}\])?(?::|\)?$)/;
const ONLY_EXCEPTION = /^ {0,3}[\w.\\]{1,200}Exception$/;
const FRAME = /^(?:\s+(?:at|from) |\/\S{1,300}:\d+:in )/;
const PYTHON_FRAME = /^(.{0,100}?) {2}File "[^"]{1,300}", line \d/;

/** Programs without a logger mark an error like this. */
const MARKED_ERROR = /(?:^|[:\]│] ?)(?:error|fatal)(?: [\w ()]{1,40}| ?\[\w{1,20}\])?: \S/i;
const COMPLAINT =
  /\b(?:errors?|fail(?:s|ed|ure)?|cannot|can't|could ?n[o']t|unable to|not found|no such|denied|refused|forbidden|unauthorized|invalid|timed out|timeout|does not exist|no space left|not permitted|read-only file|unbound variable|not set|is required|segmentation fault|out of memory|unrecognized|unknown (?:flag|option|command))\b|^Killed$| at \S{1,200} line \d+\.$/i;
/** Counts and settings that only contain such a word. */
const HARMLESS = /\b(?:0|no|without) (?:errors?|fail\w{0,4})|\b(?:errors?|fail\w{0,4}|timeout)(?:=|: ?\d)|^\+{1,9} /i;
const SURVIVED = /\b(?:retrying|will retry|retry in|trying again|ignor(?:ed|ing)|continuing|skipping|falling back)\b/i;
/** A reason usually follows a colon. */
const HAS_REASON = /\w.{0,200}: \S|denied|refused|not found|no such|does not exist|not set|timed out/i;
const NAMES_OBJECT = /["`]|\s'/;
const LEVEL_PREFIX = /^.{0,100}?\b(?:error|fatal)\b\W{1,4}/i;

const WINDS_DOWN =
  /shut|stop|clos|exit|terminat|clean|delet|remov|releas|disconnect|destroy|roll(?:ing|ed) back|flush|fail|error|abort|elapsed|total time|finished at|^\W*\w*\W*$/i;
const SUCCESS = /\b(?:succe\w{2,9}|connected|recovered|established|ready|done|completed?|OK)\b/i;

/** `hasFailed`: the container has ended by itself. Otherwise no line is its cause. Returns undefined for an empty log. */
export function tellingLine(lines: readonly string[], hasFailed: boolean): LogLine | undefined {
  const records = lines.map(recordOf);
  const cause = hasFailed ? causeIn(records) : undefined;
  if (cause !== undefined) return { text: cause.trim(), isCause: true };
  const last = records.at(-1);
  return last && { text: last.text.trim(), isCause: false };
}

function causeIn(whole: readonly LogRecord[]): string | undefined {
  const records = whole.map(({ text, level }): LogRecord => ({ text: text.slice(0, MAX_EXAMINED), level }));
  let best: { readonly index: number; readonly rank: Rank } = { index: -1, rank: RANK.none };
  let others = 0;
  for (const [index, record] of [...records.entries()].toReversed()) {
    const rank = rankOf(records, index);
    const isNear = others <= MAX_LINES_AFTER || rank === RANK.crash;
    if (rank > best.rank && isNear) best = { index, rank };
    if (rank > RANK.none || DETAIL.test(record.text) || EPILOGUE.test(record.text)) continue;
    others += 1;
    // What has come before an error is not its cause just because it is louder.
    const isBeforeError = best.rank >= RANK.complaint && record.level !== undefined;
    if (others > MAX_LINES_AFTER_CRASH || isBeforeError || showsProgress(records, index)) break;
  }
  return best.rank > RANK.vague ? withMessage(whole, best.index) : undefined;
}

function rankOf(records: readonly LogRecord[], index: number): Rank {
  const { text, level } = records[index] as LogRecord;
  if (isCrash(records, index)) return RANK.crash;
  if (level === "info" || level === "warning" || EPILOGUE.test(text) || SURVIVED.test(text)) return RANK.none;
  if (/^\s/.test(text) && level === undefined) return RANK.none;
  if (level !== undefined || MARKED_ERROR.test(text) || EXCEPTION.test(text)) {
    return rankOfError(text);
  }
  if (!COMPLAINT.test(text) || HARMLESS.test(text) || DETAIL.test(text.replace(/^\/\S+/, "x"))) return RANK.none;
  return HAS_REASON.test(text) || NAMES_OBJECT.test(text) ? RANK.complaint : RANK.vague;
}

/** "ERROR: backup failed" says only what has failed, and often follows the line with the reason. */
function rankOfError(text: string): Rank {
  const message = text.replace(LEVEL_PREFIX, "");
  if (/\bexit(?:ed with)?(?: status| code| with code)? \d+\W*$/i.test(message)) return RANK.vague;
  const isVague = /\b(?:failed|failure|exiting|aborting|giving up)\b/i.test(message) && !HAS_REASON.test(message);
  return isVague ? RANK.vagueError : RANK.error;
}

function isCrash(records: readonly LogRecord[], index: number): boolean {
  const text = records[index]?.text ?? "";
  if (CRASH.test(text) || ONLY_EXCEPTION.test(text)) return true;
  if (/^\s/.test(text) || text === "") return false;
  const hasFrames = FRAME.test(records[index + 1]?.text ?? "");
  return (hasFrames && EXCEPTION.test(text)) || endsPythonTraceback(records, index);
}

/** A frame has at most a few lines of source code. A launcher may put the same prefix before each line. */
function endsPythonTraceback(records: readonly LogRecord[], index: number): boolean {
  const texts = records.slice(Math.max(0, index - 10), index + 1).map(({ text }) => text);
  const frame = texts.findLastIndex((text) => PYTHON_FRAME.test(text));
  const prefix = PYTHON_FRAME.exec(texts[frame] ?? "")?.[1];
  if (prefix === undefined) return false;
  const afterFrame = texts.slice(frame).map((text) => text.slice(prefix.length));
  return afterFrame.findIndex((text) => /^\S/.test(text)) === afterFrame.length - 1;
}

/** A program that has begun to shut down makes no more progress. */
function showsProgress(records: readonly LogRecord[], index: number): boolean {
  const { text, level } = records[index] as LogRecord;
  const before = records[index - 1];
  if (WINDS_DOWN.test(text) || (before?.level === "info" && WINDS_DOWN.test(before.text))) return false;
  return level === "info" || SUCCESS.test(text);
}

/** The first line of a panic of Rust, or only the name of an exception, has its message in the next one. */
function withMessage(records: readonly LogRecord[], index: number): string {
  const [head = "", next = ""] = records.slice(index).flatMap(({ text }) => text.trim() || []);
  const hasMessage = head.endsWith(":") || (ONLY_EXCEPTION.test(head) && !next.startsWith("at "));
  return hasMessage ? `${head} ${next}` : head;
}
