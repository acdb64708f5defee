import { oneLine } from "../../runtime/base/index.ts";
import type { ContainerLog } from "../../monitor/findings/index.ts";
import type { LogSubject } from "../../monitor/logs/index.ts";

/** The end of a log, if that was asked for. */
export function renderLog({ object, log }: LogSubject): string {
  if (!log?.lines) return "";
  const lines = (log.lines.length > 0 ? log.lines : ["<empty>"]).map((line) => `  ${oneLine(line)}\n`);
  return `\nLog of ${oneLine(`${object.namespace}/${log.pod}, container ${log.container}${log.previous ? ", before its restart" : ""}`)}:\n${lines.join("")}`;
}

/** A title and the indented lines of the excerpt, safe to print and without line breaks. Empty without an excerpt. */
export function excerptLines(log: ContainerLog | undefined): readonly string[] {
  // A sidecar of an earlier version sends only the line.
  const excerpt = log?.excerpt ?? (log?.line ? [log.line.text] : []);
  if (excerpt.length === 0) return [];
  return ["From its log:", ...excerpt.map((line) => `  ${oneLine(line)}`)];
}
