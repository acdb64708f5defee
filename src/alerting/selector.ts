import { isUtf8 } from "node:buffer";
import { RE2JS } from "re2js";
import { QUOTED, unquote } from "./go-strings.ts";

const SPACE = String.raw`(?:[ \t\r\n]|#[^\r\n]*[\r\n])*`;
const MATCHER = new RegExp(
  String.raw`${SPACE}([a-zA-Z_]\w*|${QUOTED})${SPACE}(=~|!~|!=|=)${SPACE}(${QUOTED})${SPACE}(?:,(?:${SPACE}$)?|$)`,
  "gy",
);

/** Returns why Prometheus would reject the text as a list of label matchers without braces, or undefined if it accepts it. */
export function selectorProblem(text: string): string | undefined {
  const matchers = [...text.matchAll(MATCHER)];
  // The lexer of PromQL takes U+FFFD for broken UTF-8.
  const isComplete = text !== "" && matchers.map(([all]) => all).join("") === text && !/[\p{Cs}\ufffd]/u.test(text);
  if (!isComplete) return "it is not a list of matchers";
  return matchers
    .map(([, name = "", operator = "", value = ""]) => matcherProblem(name, operator, value))
    .find((problem) => problem !== undefined);
}

function matcherProblem(name: string, operator: string, literal: string): string | undefined {
  const [label, value] = [/^\w/.test(name) ? [Buffer.from(name)] : unquote(name), unquote(literal)];
  if (!label || !value) return "a string has an unknown escape, so double its backslash";
  if (Buffer.concat(label).toString() === "__name__") return "each query names its own metric";
  if (!operator.endsWith("~")) return undefined;
  const pattern = Buffer.concat(value);
  const isValid = isUtf8(pattern) && isRe2(pattern.toString()) && isRe2(`^(?:${pattern.toString()})$`);
  return isValid ? undefined : `the regular expression for ${name} is not valid RE2 syntax`;
}

function isRe2(pattern: string): boolean {
  try {
    RE2JS.compile(pattern);
    return true;
  } catch {
    return false;
  }
}
