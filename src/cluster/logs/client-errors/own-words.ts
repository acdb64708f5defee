// Separates a log line's own message and error from the objects that it prints.
//
// Suppose that an operator logs a whole object, and one of its annotations says "Failed to watch". Users choose that
// text, so it must not count as the operator's error. We parse the common log formats (JSON, zap's console format and
// klog), and take only the message, the error and the name of the reconciled object.
import { isRecord, parseJson } from "../../../library/base/index.ts";
import { type LineFields, type LogRecord, parseLogLine, traceIn } from "../../../formats/log-lines/index.ts";

export interface OwnWords {
  /** The message and its error. For a line without fields, all of it. */
  readonly text: string;
  /** The object that a reconcile is about, as NAMESPACE/NAME or NAME. */
  readonly subject: string | undefined;
  readonly level: LogRecord["level"];
  /** The lines of a stack trace in one of its fields. */
  readonly trace: readonly string[];
  /** For a JSON line above the info level: the lines of its string values, which may quote an object. */
  readonly values: readonly string[];
}

type LineMessage = Pick<OwnWords, "text" | "subject">;

/** The console format of zap ends with the fields as JSON. */
const ZAP_CONSOLE = /(?<![^\t])([^\t]*)\t(\{".*)$/;
/** klog quotes the message, and the values that follow it. */
const KLOG_MESSAGE = /^"((?:[^"\\]|\\.)*)"(?= \w+=|$)/;
const PAIR = /(?<= )(err|error|panic|name|namespace)=("(?:[^"\\]|\\.)*")/g;
const KOPF_OBJECT = /\] \[((?:[a-z\d-]{1,63}\/)?[a-z\d][a-z\d.-]{0,252})\] /;
const JAVA_OBJECT = /ResourceID\{name='([a-z\d.-]{1,253})', namespace='([a-z\d-]{1,63})'/;
/** `KIND.VERSION.GROUP/NAME.NAMESPACE`. The name of a cluster-scoped object is misread if it has a dot. */
const KUBE_RS_OBJECT =
  /\b[A-Z]\w{0,62}\.v\d\w{0,20}\.[a-z\d.-]{0,253}\/([a-z\d.-]{1,253}?)(?:\.([a-z\d-]{1,63}))?(?![\w.-])/;
/** How many levels of a JSON line are searched for strings. */
const MAX_DEPTH = 4;
/** Fields that are skipped, because the users of an object choose their content. */
const OF_OBJECT = /^(?:spec|metadata|data|object)$/i;
const KEY = /^(?:[a-z\d-]{1,63}\/)?[a-z\d][a-z\d.-]{0,252}$/;

export function ownWordsOf(line: string): OwnWords {
  const { text, level } = parseLogLine(line);
  if (!line.startsWith("{")) return { ...parseTextLine(text), level, trace: [], values: [] };
  const record = parseJson(line);
  const values = level === "info" ? [] : stringValues(record, MAX_DEPTH);
  return { ...parseJsonLine(text, record), level, trace: traceIn(line).split("\n"), values };
}

function stringValues(value: unknown, depth: number): readonly string[] {
  if (typeof value === "string") return value.split("\n");
  if (depth === 0 || typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) => (OF_OBJECT.test(key) ? [] : stringValues(part, depth - 1)));
}

/** Kopf names the object in `object`, Java's loggers in `mdc`, and Rust's tracing has `span` and `fields`. */
function parseJsonLine(message: string, record: unknown): LineMessage {
  if (!isRecord(record)) return { text: message, subject: undefined };
  const { object, mdc, span, fields } = record;
  const text =
    isRecord(fields) && typeof fields["message"] === "string" ? fromFields(fields["message"], fields).text : message;
  const reference = isRecord(span) && typeof span["object.ref"] === "string" ? span["object.ref"] : text;
  return { text, subject: subjectIn(record) ?? subjectIn(object) ?? subjectIn(mdc) ?? subjectInText(reference) };
}

function parseTextLine(text: string): LineMessage {
  const [, zapMessage = "", json = ""] = ZAP_CONSOLE.exec(text) ?? [];
  const fields = parseJson(json);
  if (isRecord(fields)) return fromFields(zapMessage, fields);
  const [quoted, klogMessage = ""] = KLOG_MESSAGE.exec(text) ?? [];
  if (quoted === undefined) return { text, subject: subjectInText(text) };
  const values = text.slice(quoted.length);
  // klog writes an error of several lines as a block, and a shortened line may have lost the closing quote.
  const [, err] = / err="?(.*)/.exec(values) ?? [];
  return fromFields(klogMessage, { err, ...pairsIn(values) });
}

function pairsIn(text: string): LineFields {
  return Object.fromEntries(
    Array.from(text.matchAll(PAIR), ([, key = "", value = ""]) => [key, parseJson(value) ?? value.slice(1, -1)]),
  );
}

function fromFields(message: string, fields: LineFields): LineMessage {
  const error = fields["error"] ?? fields["err"] ?? fields["panic"];
  return { text: typeof error === "string" ? `${message}: ${error}` : message, subject: subjectIn(fields) };
}

function subjectIn(fields: unknown): string | undefined {
  if (!isRecord(fields)) return undefined;
  const { namespace = fields["resource.namespace"], name = fields["resource.name"] } = fields;
  if (typeof name !== "string") return undefined;
  // The Java Operator SDK writes these for a cluster-scoped object.
  const key =
    typeof namespace === "string" && !["", "null", "no namespace"].includes(namespace) ? `${namespace}/${name}` : name;
  return KEY.test(key) ? key : undefined;
}

function subjectInText(text: string): string | undefined {
  const [, name, namespace] = JAVA_OBJECT.exec(text) ?? KUBE_RS_OBJECT.exec(text) ?? [];
  return name === undefined ? KOPF_OBJECT.exec(text)?.[1] : subjectIn({ name, namespace });
}
