import { isRecord, oneLine } from "../../library/base/index.ts";
import { type ContainerLog, rfc3339 } from "../../cluster/findings/index.ts";
import { masked } from "../../formats/mask/index.ts";
import { loggerTime, type LogSubject } from "../../cluster/logs/index.ts";
import { jsonRecordOf } from "../../formats/log-lines/index.ts";

/** The end of a log, if that was asked for. */
export function renderLog({ object, log }: LogSubject): string {
  if (!log?.lines) return "";
  const lines = (log.lines.length > 0 ? readable(log.lines) : ["<empty>"]).map((line) => `  ${oneLine(line)}\n`);
  return `\nLog of ${oneLine(`${object.namespace}/${log.pod}, container ${log.container}${log.previous ? ", before its restart" : ""}`)}:\n${lines.join("")}`;
}

/** Turns lines of JSON into time, level, object, message and error. Of those that repeat, the last stays, with a count. */
function readable(lines: readonly string[]): readonly string[] {
  const texts = lines.map(textOfJson);
  return lines.flatMap((line, index) => {
    const text = texts[index];
    if (text === undefined) return line;
    if (texts.includes(text, index + 1)) return [];
    const count = texts.filter((other) => other === text).length;
    // Only the times of klog's text format need the current year.
    const time = loggerTime(line, Number.NaN);
    return `${Number.isNaN(time) ? "" : `${rfc3339(time)}  `}${text}${count > 1 ? ` (${count} times)` : ""}`;
  });
}

function textOfJson(line: string): string | undefined {
  const record = jsonRecordOf(line);
  if (!record) return undefined;
  const { text, fields } = record;
  const level = typeof fields["level"] === "string" ? fields["level"].toLowerCase() : (record.level ?? "");
  // Decoding can reveal a credential that the masked line did not show as one.
  return [level, objectIn(fields), text].filter(Boolean).map(masked).join("  ");
}

/** kopf logs it as `object`, and controller-runtime as two fields. Without a namespace, `name` is usually that of the logger. */
function objectIn({ object, ...fields }: Readonly<Record<string, unknown>>): string {
  if (!isRecord(object) && !("namespace" in fields)) return "";
  const { namespace, name } = isRecord(object) ? object : fields;
  if (typeof name !== "string") return "";
  return typeof namespace === "string" && namespace !== "" ? `${namespace}/${name}` : name;
}

/** A title and the indented lines of the excerpt, safe to print and without line breaks. Empty without an excerpt. */
export function excerptLines(log: ContainerLog | undefined): readonly string[] {
  const excerpt = log?.excerpt ?? [];
  if (excerpt.length === 0) return [];
  return ["From its log:", ...excerpt.map((line) => `  ${oneLine(line)}`)];
}
