// Reads the level and the message of one line, in the usual formats of loggers.
import { isRecord, parseJson } from "../../library/base/index.ts";

type Level = "fatal" | "error" | "warning" | "info";

export interface LogRecord {
  /** Without the time stamp. For JSON and logfmt, the message and its error. */
  readonly text: string;
  /** Undefined if the line names none. */
  readonly level: Level | undefined;
}

const LEVELS: readonly (readonly [RegExp, Level])[] = [
  [/^(?:f|ftl|fata|fatal|crit|critical|d?panic|emerg|emergency|alert|60)$/i, "fatal"],
  [/^(?:e|err|erro|error|severe|fail|50)$/i, "error"],
  [/^(?:w|wrn|warn|warning|40)$/i, "warning"],
  [/^(?:i|d|inf|info|information|notice|dbg|debu|debug|trace|[123]0)$/i, "info"],
];

/** A date with a time, or only a time, perhaps in brackets. */
const TIME =
  /^\[?(?:\d{2,4}[-/.]\d\d[-/.]\d{2,4}[T ]{1,3})?\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?: ?(?:Z|UTC|[+-]\d\d:?\d\d))?\]?(?: - |:? {1,3}|\t)/;
const KLOG = /^([IWEF])\d{4} [\d:.]{8,15} {1,9}\d{1,9} \S{1,200}\] /;

/** Loggers write the level in capitals, in brackets, between tabs, or before a colon. */
const LEVEL_WORD =
  /\b(FATAL?|FTL|CRIT(?:ICAL)?|PANIC|ERR(?:OR?)?|SEVERE|WARN(?:ING)?|WRN|INFO?|NOTICE|DEBUG?|DBG|TRACE)\b|(?:^|[[\t])(fatal|crit|emerg|error|fail|[Ww]arn(?:ing)?|info|debug)[\]:\t]/;
/** After a time stamp, and before a bar or a path. */
const LEVEL_LETTER = /^[DIWEF](?= (?:\||\S{1,200}:\d+\]))/;
/** Time, thread and logger come before it. */
const LEVEL_WITHIN = 100;
/** A level comes before the message, which a quotation, an exception or a few plain words give away. */
const MESSAGE_START = /(?<![\w[])["'`]|(?:Error|Exception): |(?<![^ ])[A-Za-z][a-z]+ [a-z]+ [a-z]+ /;

export function parseLogLine(line: string): LogRecord {
  const klog = KLOG.exec(line);
  if (klog) return { text: line.slice(klog[0].length), level: levelOf(klog[1]) };
  const text = line.replace(TIME, "");
  const fields = fieldsOfLine(line);
  if (fields) return fromFields(fields, text);
  const letter = text === line ? undefined : LEVEL_LETTER.exec(text)?.[0];
  const [prefix = ""] = text.slice(0, LEVEL_WITHIN).split(MESSAGE_START, 1);
  const [, capitals, word] = LEVEL_WORD.exec(prefix) ?? [];
  return { text, level: levelOf(letter ?? capitals ?? word) };
}

function levelOf(word: string = ""): Level | undefined {
  return LEVELS.find(([pattern]) => pattern.test(word))?.[1];
}

export type LineFields = Readonly<Record<string, unknown>>;

/** Returns the fields of a line in JSON or logfmt. */
export function fieldsOfLine(line: string): LineFields | undefined {
  const text = line.replace(TIME, "");
  return jsonFields(text) ?? logfmtFields(text);
}

function jsonFields(text: string): LineFields | undefined {
  const value = text.startsWith("{") ? parseJson(text) : undefined;
  return isRecord(value) ? value : undefined;
}

const LOGFMT_PAIR = /(?<=^| )([\w.@]{1,40})=("(?:[^"\\]|\\.)*"|\S*)/g;

function logfmtFields(text: string): LineFields | undefined {
  if (!/^\w{1,20}=/.test(text) || !/\b(?:level|lvl)=/.test(text)) return undefined;
  const pairs = Array.from(text.matchAll(LOGFMT_PAIR), ([, key = "", value = ""]): [string, unknown] => {
    const unquoted = value.startsWith('"') ? parseJson(value) : undefined;
    return [key, unquoted ?? value];
  });
  return Object.fromEntries(pairs);
}

const LEVEL_KEYS = ["level", "lvl", "severity", "levelname", "log.level", "@level", "@l", "LogLevel", "Level"];
const MESSAGE_KEYS = ["msg", "message", "event", "@message", "@m", "@mt", "Message"];
const ERROR_KEYS = ["error", "err", "error.message", "exception", "Exception", "@x"];

const TRACE_KEYS = ["stack_trace", "stacktrace", "stackTrace", "stack", "exc_info", "traceback", "error.stack_trace"];

/** The stack trace in a field of a line of JSON, without the line that repeats its error. Empty if there is none. */
export function traceIn(line: string): string {
  const fields = jsonFields(line.replace(TIME, "")) ?? {};
  const holders = [fields, ...ERROR_KEYS.map((key) => fields[key]).filter(isRecord)];
  const trace = holders.map((holder) => firstText(holder, TRACE_KEYS)).find(Boolean) ?? "";
  const error = firstText(fields, ERROR_KEYS);
  const [head = "", ...rest] = trace.split("\n");
  return error !== "" && head.endsWith(error) ? rest.join("\n") : trace;
}

const JSON_PAIR = /"([\w.@]{1,40})": ?("(?:[^"\\]|\\.)*"|\d+)/g;

/** Parses a line of JSON, even one that has lost its middle. Not masked. Undefined if the raw line says more than the result would. */
export function jsonRecordOf(line: string): (LogRecord & { readonly fields: LineFields }) | undefined {
  const whole = jsonFields(line);
  // If a key repeats, the first is more likely the outer one.
  const pairs = !whole && /^\{.* \.\.\. /.test(line) ? [...line.matchAll(JSON_PAIR)].toReversed() : [];
  const fields = whole ?? Object.fromEntries(pairs.map(([, key = "", value = ""]) => [key, parseJson(value)]));
  const record = fromFields(fields, "");
  const hasLostError = !whole && record.level !== "info" && firstText(fields, ERROR_KEYS) === "";
  return record.text === "" || hasLostError ? undefined : { ...record, fields };
}

export function fromFields(fields: LineFields, line: string): LogRecord {
  const message = firstText(fields, MESSAGE_KEYS);
  const error = firstText(fields, ERROR_KEYS);
  const parts = message.includes(error) ? [message] : [message, error];
  const level = levelOf(firstText(fields, LEVEL_KEYS));
  return { text: parts.filter(Boolean).join(": ") || line, level };
}

export function firstText(fields: LineFields, keys: readonly string[]): string {
  for (const key of keys) {
    const field = fields[key];
    const value = isRecord(field) ? field["message"] : field;
    if (typeof value === "string" || typeof value === "number") return String(value).trim();
  }
  return "";
}
