// Turns log lines into records, and folds away those that a reader would skip: stack frames, progress meters, help text
// and repetitions.
//
// A Java process may die with one line that names the exception, followed by sixty frames. The last five lines would
// say nothing, so the excerpt is chosen from what remains after folding.
import { masked } from "../../../formats/mask/index.ts";
import { type LogRecord, parseLogLine, traceIn } from "../../../formats/log-lines/index.ts";

/** The patterns look only at this much of a line. */
export const MAX_EXAMINED = 600;
/** A longer trace loses its middle, because the causes are at the start and the end. */
const MAX_TRACE_LINES = 300;

/** Stack frames that can be recognized on their own, and the boilerplate around them. */
const FRAMES: readonly RegExp[] = [
  // Java, Node, .NET and Ruby.
  /^\s+(?:at|from) (?:\S+(?:$|\()|.*(?::(?:line )?\d|\)$))|^\s*\.\.\. \d+ |^\/\S{1,300}:\d+:in [`'][^']*'$/,
  // PHP and C.
  /^\s*#\d+ +(?:\S+\(\d+\): |\{main\}|\[internal function\]|0x[\da-f]+ )|^Stack trace:$/,
  // Go.
  /^(?:goroutine \d+ .*:$|created by )|^[\w./-]{1,200}\.[\w.()*[\]-]{1,200}\(.*\)$/,
  // Rust.
  /^\s+\d+: +(?:0x[\da-f]+ - |\S*::|_|main$)|^stack backtrace:$|^note: .*RUST_BACKTRACE/,
  // Python.
  /Traceback \(most recent call last\)\W*$|^(?:During handling of t|T)he above exception|^│ \S+\.py:\d+ in /,
  // Source code with its line number.
  /^\s*(?:│ [ ❱]+)?\d+ +[│|]/,
];
export const PYTHON_FRAME: RegExp = /^(.{0,100}?) {2}File "[^"]{1,300}", line \d/;
const GO_LOCATION = /^\s+\S{1,300}\.(?:go|s):\d+(?: \+0x.*)?$/;

const WITHOUT_WORDS = /^[^\p{L}\d]*$/u;
/** The progress meters of curl and wget. */
const METER = /^[\s\d.,:%=kKMGms-]{50,}$|^\s+(?:% Total +% Received|Dload +Upload)/;
/** curl doesn't end its progress line before printing an error. */
const METER_BEFORE_ERROR = /^[ \d.:kMG-]{50,100}(?=curl: )/;
/** Ant indents the output of each task behind its name, which would hide a stack trace. */
const TASK_TAG = /^ {1,9}\[[a-z]{2,9}\] /;
const HELP_OF_FLAG = /^\s+(?:-\w, )?--?\w[\w=-]*(?: \S+)? {2}/;
const SHELL_TRACE = /^\+{1,9} /;

/** One record per line, and more for a stack trace in a field. `line` is the index in the log. */
export interface PlacedRecord extends LogRecord {
  readonly line: number;
}

export function recordsOf(lines: readonly string[]): readonly PlacedRecord[] {
  return lines.flatMap((whole, line) => {
    const { text, level } = parseLogLine(withoutTaskTag(whole.replace(METER_BEFORE_ERROR, "")));
    if (!whole.includes(String.raw`\n`)) return { text, level, line };
    // A credential may span lines, and is recognized only while they are together.
    const parts = masked(text).split("\n");
    const [head = "", ...rest] = parts.some(isFrame) ? parts : [parts.map((part) => part.trim()).join(" ")];
    const isSurvived = level === "info" || level === "warning";
    const trace = isSurvived ? [] : [...rest, ...masked(traceIn(whole)).split("\n")].filter(Boolean);
    const opened = trace.toSpliced(MAX_TRACE_LINES / 2, trace.length - MAX_TRACE_LINES);
    return [{ text: head, level, line }, ...opened.map((part) => ({ text: part, level: undefined, line }))];
  });
}

function withoutTaskTag(line: string): string {
  const [tag = ""] = TASK_TAG.exec(line) ?? [];
  const isLevel = parseLogLine(tag).level !== undefined;
  return isLevel ? line : line.slice(tag.length);
}

export function isFrame(text: string): boolean {
  const start = text.slice(0, MAX_EXAMINED);
  return FRAMES.some((frame) => frame.test(start)) || PYTHON_FRAME.test(start) || GO_LOCATION.test(start);
}

/** For each record, whether it is a part of a stack trace other than its message. */
export function framesIn(records: readonly LogRecord[]): readonly boolean[] {
  let sourcePrefix: string | undefined;
  return records.map(({ text }, index) => {
    // Python indents the source code below its frame.
    if (sourcePrefix !== undefined && text.startsWith(sourcePrefix)) return true;
    const prefix = PYTHON_FRAME.exec(text)?.[1];
    sourcePrefix = prefix === undefined ? undefined : `${prefix}   `;
    const isGoFunction = !/\s/.test(text) && GO_LOCATION.test(records[index + 1]?.text ?? "");
    return isGoFunction || isFrame(text);
  });
}

/**
 * Returns the indexes of the records worth reading, keeping only the last of any repeats. Only empty if the log has no
 * text at all.
 */
export function fold(records: readonly LogRecord[], frames: readonly boolean[]): readonly number[] {
  const lastOf = new Map<string, number>();
  for (const [index, { text }] of records.entries()) {
    // Keep a shell trace on the last line. When `set -e` ends a script, the last command is the only clue.
    const isTrace = SHELL_TRACE.test(text) && index < records.length - 1;
    if (frames[index] || isTrace || [WITHOUT_WORDS, METER, HELP_OF_FLAG].some((noise) => noise.test(text))) continue;
    lastOf.set(/\d%/.test(text) ? lineShape(text) : text.trim(), index);
  }
  if (lastOf.size > 0) return [...lastOf.values()].toSorted((a, b) => a - b);
  const last = records.findLastIndex(({ text }) => text.trim() !== "");
  return last < 0 ? [] : [last];
}

/** Returns only the words of a line, so that lines which differ only in numbers and bars compare equal. */
export function lineShape(text: string): string {
  return text.replaceAll(/\P{L}+/gu, " ").trim();
}
