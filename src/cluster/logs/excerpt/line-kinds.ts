// Classifies one line of a failed container's log, by its words and the lines around it. A "complaint" is any line that
// reports a failure.
//
// The aim is to tell the cause from its echoes. "Error: connection refused" gives a reason, "ERROR: failed to back up"
// only names the operation, and "exit status 1" says nothing at all. A line that goes on to say "retrying" isn't a
// complaint, because the program survived it.
import { PYTHON_FRAME } from "./folding.ts";
import type { LogRecord } from "../../../formats/log-lines/index.ts";

/**
 * The kinds of complaint, from weakest to strongest. `vague` doesn't even say what failed, and `summary` doesn't say
 * why. `complaint` has no log level. `fatal` says that the program is ending, and `crash` starts a stack trace.
 */
export const COMPLAINTS = ["vague", "summary", "complaint", "error", "fatal", "crash"] as const;

/** `detail` belongs to another line. `progress` and `success` show that the program went on. */
export type LineKind = (typeof COMPLAINTS)[number] | "detail" | "progress" | "success" | "other";

/** The first line of the help that a program prints for wrong arguments. */
export const USAGE: RegExp = /^[Uu]sage(?: of \S{1,300})?:/;

/** Lines that belong to another one: details, and the help of a command. */
const DETAIL = startOfAny({
  emptyLine: /$/,
  indentation: /\s/,
  closingBracket: /[}\])]/,
  borderOfBox: /[╷╵│]/,
  bullet: /[*-] /,
  onlyPunctuation: /\W+$/,
  frameWithAt: /at /,
  frameWithPath: /\/\S{1,300}:\d/,
  signalOfGo: /\[signal /,
  heading: /[A-Z][\w ]{1,24}:$/,
  detailOfPostgres: /(?:DETAIL|HINT|CONTEXT|LINE \d+):/,
  noteOfRust: /note:/,
  usage: USAGE,
});
/** npm puts this before each line of its report, whatever the line says. */
const NPM_PREFIX = /^npm (?:ERR!|error|notice) ?/;
/** Indentation, bullets and the borders of a box. */
const MARGIN = /^[\s|│*-]+/;

/** Starts a crash, wherever it is. */
const CRASH = startOfAny({
  go: /panic: |fatal error: /,
  rust: /thread '.{1,200} panicked at /,
  java: /Exception in thread |Caused by: \S/,
  dotNet: /Unhandled [Ee]xception\. | {1,4}---> /,
  php: /(?:PHP )?Fatal error: /,
  cPlusPlus: /terminate called /,
  node: / {1,4}\[cause\]: /,
});
const EXCEPTION = /(?:^|[ (])[\w.:$\\]{0,200}(?:Error|Exception)(?: \[\w{1,60}\])?(?::|\)?$)/;
export const ONLY_EXCEPTION: RegExp = /^ {0,3}[\w.\\]{1,200}Exception$/;
const FRAME = /^(?:\s+(?:at|from) |\/\S{1,300}:\d+:in )/;

/** Programs without a logger mark an error like this. */
const MARKED_ERROR = /(?:^|[:\]│] ?)(?:error|fatal)(?: [\w ()]{1,40}| ?\[\w{1,20}\])?: \S/i;
/** curl and others put the number of the error after their name. */
const NUMBERED_ERROR = /^[\w.-]{1,40}: \(\d{1,3}\) \S/;
/** A failed test with `[` does not end a script. */
const OF_SHELL = /^\S{1,200}: (?:line )?\d{1,6}: (?!\[)/;
const COMPLAINT =
  /\b(?:errors?|fail(?:s|ed|ure)?|cannot|can't|could ?n[o']t|unable to|not found|missing|no such|denied|refused|forbidden|unauthorized|invalid|timed out|timeout|does not exist|no space left|not permitted|read-only file|unbound variable|not set|is required|segmentation fault|aborting|out of memory|unrecognized|unknown (?:flag|option|command))\b|^Killed$| at \S{1,200} line \d+\.$/i;
/** Counts and settings that only contain such a word. */
const HARMLESS = /\b(?:0|no|without) (?:errors?|fail\w{0,4})|\b(?:errors?|fail\w{0,4}|timeout)(?:=|: ?0\b)|^\+{1,9} /i;
/**
 * Matches a count such as "errors: 3". It doesn't match a status code, as in "error: 503" or "failed: 403 Forbidden".
 */
const COUNT = /\b(?:[Ee]rrors|ERRORS|[Ff]ail\w{0,4}|FAIL\w{0,4}|[Tt]imeout|TIMEOUT): ?\d+(?![\d:]| [A-Z][a-z]+\b(?!:))/;
/** Words that show that the program carried on after the error. */
const SURVIVED = /\b(?:retrying|will retry|retry in|trying again|ignor(?:ed|ing)|continuing|skipping|falling back)\b/i;

/** A reason usually follows a colon. */
const HAS_REASON = /\w.{0,200}: \S|because|denied|refused|not found|no such|does not exist|not set|timed out/i;
const NAMES_OBJECT = /["`]|\s'/;
const LEVEL_PREFIX = /^.{0,100}?\b(?:error|fatal)\b\W{1,4}/i;
const ONLY_RESULT = /(?:\bexit(?:ed with)?(?: status| code| with code)?:? \d+|\] Error \d+|\bfailed)\W*$/i;
const NAMES_OPERATION = /\b(?:failed|failure|exiting|aborting|giving up)\b/i;
const ENDS_PROGRAM = /\b(?:aborting|giving up)\b/i;

/** A full line of only words that ends within a sentence, as in the advice after an error. */
const WRAPPED_PROSE = /^[A-Za-z ,.']{60,100}[a-z,]$/;

/** Matches what a program logs while it's shutting down, which doesn't count as progress. */
const WINDS_DOWN =
  /shut|stop|clos|exit|terminat|clean|delet|remov|releas|disconnect|destroy|roll(?:ing|ed) back|flush|fail|error|abort|elapsed|total time|finished at|^\W*\w*\W*$/i;
const SUCCESS = /\b(?:succe\w{2,9}|connected|recovered|established|ready|done|completed?|OK)\b/i;

/** Matches a line that starts with one of the patterns. The names are for the reader, and flags are ignored. */
function startOfAny(patterns: Readonly<Record<string, RegExp>>): RegExp {
  const sources = Object.values(patterns).map(({ source }) => source);
  return new RegExp(`^(?:${sources.join("|")})`);
}

export function classifyLine(records: readonly LogRecord[], index: number, isFrame: boolean): LineKind {
  const record = records[index] as LogRecord;
  const { text } = record;
  if (isCrash(records, index)) return /^panic: exit status \d+$/.test(text) ? "vague" : "crash";
  if (isFrame) return "detail";
  if (NPM_PREFIX.test(text)) return complaintInWords(text) ?? "detail";
  return complaintInRecord(record) ?? kindWithoutComplaint(record, records[index - 1]);
}

function kindWithoutComplaint({ text, level }: LogRecord, before: LogRecord | undefined): LineKind {
  if (DETAIL.test(text)) return "detail";
  if (level === undefined && /^[a-z]/.test(text) && WRAPPED_PROSE.test(before?.text ?? "")) return "detail";
  // A program that has begun to shut down makes no more progress.
  if (WINDS_DOWN.test(text) || (before?.level === "info" && WINDS_DOWN.test(before.text))) return "other";
  if (SUCCESS.test(text)) return "success";
  return level === "info" ? "progress" : "other";
}

function complaintInRecord({ text, level }: LogRecord): LineKind | undefined {
  if (level === "info" || level === "warning") return undefined;
  if (SURVIVED.test(text) && level !== "fatal" && !ENDS_PROGRAM.test(text)) return undefined;
  if (level === undefined && (/^\s/.test(text) || (MARGIN.test(text) && !isMarked(text)))) return undefined;
  return level === undefined ? complaintInWords(text) : classifyError(text, level === "fatal");
}

/** Evaluates only the words, whatever the level and the indentation of their line. */
export function complaintInWords(line: string): LineKind | undefined {
  const text = line.replace(NPM_PREFIX, "").replace(MARGIN, "");
  return isMarked(text) ? classifyError(text, false) : plainComplaintIn(text);
}

function isMarked(text: string): boolean {
  return MARKED_ERROR.test(text) || NUMBERED_ERROR.test(text) || EXCEPTION.test(text);
}

/** "ERROR: failed to back up" often follows the line with the reason. */
function classifyError(text: string, isFatal: boolean): LineKind {
  const message = text.replace(LEVEL_PREFIX, "");
  if (isOnlyResult(message)) return "vague";
  if (NAMES_OPERATION.test(message) && !HAS_REASON.test(message)) return "summary";
  return isFatal || ENDS_PROGRAM.test(message) ? "fatal" : "error";
}

function plainComplaintIn(text: string): LineKind | undefined {
  if (OF_SHELL.test(text)) return "complaint";
  // A path starts a frame of Ruby, but also the complaint of a script.
  if (!COMPLAINT.test(text) || HARMLESS.test(text) || COUNT.test(text) || DETAIL.test(text.replace(/^\/\S+/, "x")))
    return undefined;
  if (isOnlyResult(text) || !(HAS_REASON.test(text) || NAMES_OBJECT.test(text))) return "vague";
  return ENDS_PROGRAM.test(text) ? "fatal" : "complaint";
}

/** "authentication failed" is a reason, unlike "Job failed". */
function isOnlyResult(message: string): boolean {
  const isReason = /\b(?:authentication|login|verif\w{1,9}|allocation|resolution|lookup|check) failed/i.test(message);
  return ONLY_RESULT.test(message) && !isReason;
}

function isCrash(records: readonly LogRecord[], index: number): boolean {
  const text = records[index]?.text ?? "";
  if (CRASH.test(text) || ONLY_EXCEPTION.test(text)) return true;
  if (/^\s/.test(text) || text === "") return false;
  const hasFrames = FRAME.test(records[index + 1]?.text ?? "");
  return (hasFrames && EXCEPTION.test(text)) || endsPythonTraceback(records, index);
}

/** A frame has at most a few lines of source code. */
const MAX_LINES_AFTER_FRAME = 10;
/** The usual ends of an exception's name, or a name with its module, such as `socket.timeout`. */
const PYTHON_EXCEPTION = /^(?:\w{0,100}(?:Error|Exception|Exit|Interrupt)|[a-z_]\w{0,100}(?:\.\w{1,100}){1,9})(?:: |$)/;

/**
 * Whether the line is the exception below the last frame of a traceback. The node may mix standard output into the traceback, so the first
 * line without indentation counts only if no line names an exception. A launcher may put the same prefix before each line.
 */
function endsPythonTraceback(records: readonly LogRecord[], index: number): boolean {
  const first = Math.max(0, index - MAX_LINES_AFTER_FRAME);
  const texts = records.slice(first, index + MAX_LINES_AFTER_FRAME).map(({ text }) => text);
  const frame = texts.findLastIndex((text, at) => at <= index - first && PYTHON_FRAME.test(text));
  const prefix = PYTHON_FRAME.exec(texts[frame] ?? "")?.[1];
  if (prefix === undefined) return false;
  const afterFrame = texts.slice(frame).map((text) => text.slice(prefix.length));
  const named = afterFrame.findIndex((text) => PYTHON_EXCEPTION.test(text));
  const end = named >= 0 ? named : afterFrame.findIndex((text) => /^\S/.test(text));
  return first + frame + end === index;
}
