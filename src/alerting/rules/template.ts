// Prometheus parses each label as a Go template (https://pkg.go.dev/text/template), and rejects the whole rule file if one is broken.
import { QUOTED } from "../go-strings.ts";

const COMMENT = String.raw`(?:-\s)?/\*(?:(?!\*/)[^])*\*/`;
/** `{{`, with the rest of its action if that is closed. In an action, only strings and comments contain braces and slashes. */
const ACTION = new RegExp(String.raw`\{\{(?<rest>(?:${COMMENT})?(?:${QUOTED}|[^"'\x60{}/])*\}\})?`, "g");

/** Returns what is wrong with the braces of a template. Functions and syntax vary by version of Prometheus, so promtool checks them. */
export function templateProblem(template: string): string | undefined {
  for (const { groups } of template.matchAll(ACTION)) if (groups?.["rest"] === undefined) return "{{ has no }}";
  return undefined;
}
