// Separates what a program says in a line from the objects and other values that it prints next to it.
import { isRecord, parseJson } from "../../../runtime/base/index.ts";
import { recordOf } from "../reading/log-record.ts";

export interface OwnWords {
  /** The message and its error. For a line without fields, all of it. */
  readonly text: string;
  /** The object that a reconcile is about, as NAMESPACE/NAME or NAME. */
  readonly subject: string | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

/** The console format of zap ends with the fields as JSON. */
const ZAP_CONSOLE = /([^\t]*)\t(\{".*)$/;
/** klog quotes the message, and the values that follow it. */
const KLOG_MESSAGE = /^"((?:[^"\\]|\\.)*)"(?= \w+=|$)/;
const PAIR = /(?<= )(err|error|panic|name|namespace)=("(?:[^"\\]|\\.)*")/g;
/** Kopf, and the Java Operator SDK. */
const KOPF_OBJECT = /\] \[((?:[a-z\d-]{1,63}\/)?[a-z\d][a-z\d.-]{0,252})\] /;
const JAVA_OBJECT = /ResourceID\{name='([a-z\d.-]{1,253})', namespace='([a-z\d-]{1,63})'/;
const KEY = /^(?:[a-z\d-]{1,63}\/)?[a-z\d][a-z\d.-]{0,252}$/;

export function ownWordsOf(line: string): OwnWords {
  const { text } = recordOf(line);
  if (line.startsWith("{")) return { text, subject: subjectIn(parseJson(line)) };
  const [, ofZap, json = ""] = ZAP_CONSOLE.exec(text) ?? [];
  const fields = parseJson(json);
  if (ofZap !== undefined && isRecord(fields)) return fromFields(ofZap, fields);
  const [quoted, ofKlog] = KLOG_MESSAGE.exec(text) ?? [];
  if (quoted === undefined || ofKlog === undefined) return { text, subject: subjectInText(text) };
  const values = text.slice(quoted.length);
  // klog writes an error of several lines as a block, and a shortened line may have lost the closing quote.
  const [, err] = / err="?(.*)/.exec(values) ?? [];
  return fromFields(ofKlog, { err, ...pairsIn(values) });
}

function pairsIn(text: string): Fields {
  return Object.fromEntries(
    Array.from(text.matchAll(PAIR), ([, key = "", value = ""]) => [key, parseJson(value) ?? value.slice(1, -1)]),
  );
}

function fromFields(message: string, fields: Fields): OwnWords {
  const error = fields["error"] ?? fields["err"] ?? fields["panic"];
  return { text: typeof error === "string" ? `${message}: ${error}` : message, subject: subjectIn(fields) };
}

function subjectIn(fields: unknown): string | undefined {
  if (!isRecord(fields)) return undefined;
  const { namespace, name } = fields;
  if (typeof name !== "string") return undefined;
  const key = typeof namespace === "string" && namespace !== "" ? `${namespace}/${name}` : name;
  return KEY.test(key) ? key : undefined;
}

function subjectInText(text: string): string | undefined {
  const [, name, namespace] = JAVA_OBJECT.exec(text) ?? [];
  return name === undefined ? KOPF_OBJECT.exec(text)?.[1] : `${namespace}/${name}`;
}
