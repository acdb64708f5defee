// Shortens a line of a log to its message, its error and the place in the source that has logged it.
import { isRecord, parseJson } from "../../library/base/index.ts";
import { fieldsOfLine, firstText, fromFields, type LineFields, parseLogLine, traceIn } from "./log-record.ts";

const MAX_LENGTH = 240;
const KLOG_SOURCE = /^[IWEF]\d{4} [\d:.]{8,15} {1,9}\d{1,9} (\S{1,200})\] /;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
/** What klog makes of a message with keys and values. */
const KLOG_MESSAGE = new RegExp(String.raw`^(${QUOTED})(?: err=(${QUOTED}))?(?: "?[\w.]+"?=|$)`);
const SOURCE_LINE = /(?:[\w.-]{1,80}\/)?[\w$-]{1,80}\.[a-z]{1,5}:\d+/;
/** The frames of a stack that are not the program's own. */
const OF_LIBRARY =
  /\/pkg\/mod\/|\/vendor\/|@v\d|\/node_modules\/|\bnode:|\/runtime\/|\bat (?:java|jdk|io\.fabric8|io\.javaoperatorsdk)\b/;

interface LineParts {
  readonly message: string;
  readonly source: string | undefined;
}

/** Returns a text such as `error: cannot create: it exists (pods.go:41)`. `stack` has the frames that follow the line. */
export function summarizeLine(line: string, stack: readonly string[] = []): string {
  const { text, level } = parseLogLine(line);
  const parts = klogParts(line, text) ?? structuredParts(line, text) ?? consoleParts(text);
  const frames = [...traceIn(line).split("\n"), ...stack].filter((frame) => !OF_LIBRARY.test(frame));
  const source = parts?.source ?? frames.map((frame) => SOURCE_LINE.exec(frame)?.[0]).find(Boolean);
  // Any other line has its level in its text.
  const label = parts && level !== undefined && level !== "info" ? `${level}: ` : "";
  const message = `${label}${parts?.message ?? text}`;
  const shortened = message.length > MAX_LENGTH ? `${message.slice(0, MAX_LENGTH)}...` : message;
  return source === undefined ? shortened : `${shortened} (${source})`;
}

function klogParts(line: string, text: string): LineParts | undefined {
  const source = KLOG_SOURCE.exec(line)?.[1];
  if (source === undefined) return undefined;
  const [, quotedMessage, quotedError = '""'] = KLOG_MESSAGE.exec(text) ?? [];
  if (quotedMessage === undefined) return { message: text, source };
  return { message: fromFields({ msg: parseJson(quotedMessage), error: parseJson(quotedError) }, text).text, source };
}

function structuredParts(line: string, text: string): LineParts | undefined {
  const fields = fieldsOfLine(line);
  return fields && { message: text, source: sourceIn(fields) };
}

/** The console format of zap: the level, the logger, the caller, the message and further fields, with tabs between them. */
function consoleParts(text: string): LineParts | undefined {
  const columns = text.split("\t");
  const fields = parseJson(columns.at(-1) ?? "");
  const texts = isRecord(fields) ? columns.slice(0, -1) : columns;
  if (texts.length < 2 || !/^[A-Za-z]{4,6}$/.test(texts[0] ?? "")) return undefined;
  return {
    message: fromFields({ ...(isRecord(fields) && fields), msg: texts.at(-1) }, text).text,
    source: texts
      .slice(1, -1)
      .map((column) => SOURCE_LINE.exec(column)?.[0])
      .find(Boolean),
  };
}

function sourceIn(fields: LineFields): string | undefined {
  const place = isRecord(fields["source"]) ? fields["source"] : fields;
  const file = firstText(place, ["caller", "source", "file", "filename"]);
  const number = firstText(place, ["line", "lineno", "line_number"]);
  return SOURCE_LINE.exec(number === "" ? file : `${file}:${number}`)?.[0];
}
