// Recognizes where a person has shortened pasted YAML or JSON with an ellipsis, so that the rest can be parsed and the gap reported.
import { isRecord } from "../../../library/base/index.ts";

const DOTS = String.raw`(?:\.{3,}|…|snip(?:ped)?)`;
/** Such as `...`, `[...]` and `<snip>`. */
const MARK = String.raw`(?:\.{3,}|…|[[({<] ?${DOTS} ?[\])}>])`;
const VALUE = new RegExp(`^${MARK}$`);
const LINES = new RegExp(`^ *${MARK},? *$`, "gm");
const JSON_VALUE = new RegExp(String.raw`^(\s*"[^"]*": )${MARK}(?=,?\s*$)`);

export const SHORTENED =
  'was shortened with "...", so findings can be wrong or missing: ask for the full kubectl output';

export function isEllipsisLine(line: string): boolean {
  return VALUE.test(line.trim().replace(/,$/, ""));
}

/** Empties the lines that have only an ellipsis. `first` counts from 0. Returns undefined if there is none. */
export function withoutEllipsisLines(text: string): { readonly text: string; readonly first: number } | undefined {
  const at = text.search(LINES);
  return at < 0 ? undefined : { text: text.replaceAll(LINES, ""), first: text.slice(0, at).split("\n").length - 1 };
}

/** Turns a line such as `"template": {...},` into valid JSON. */
export function withQuotedEllipsis(line: string): string {
  return line.replace(JSON_VALUE, '$1"..."');
}

/** Whether a parsed value is `...` or `{...}`. */
export function isEllipsis(value: unknown): boolean {
  if (typeof value === "string") return VALUE.test(value);
  return isRecord(value) && value["..."] === null;
}
