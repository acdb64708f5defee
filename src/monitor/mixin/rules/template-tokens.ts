import { QUOTED, unquote } from "../go-strings.ts";

/** Says what is wrong with a template. */
export class TemplateError extends Error {}

export interface Token {
  readonly kind: "text" | "string" | "number" | "variable" | "field" | "word" | "mark";
  readonly text: string;
  readonly followsSpace: boolean;
}

const SPACE = String.raw`[ \t\r\n]`;
const LETTER = String.raw`[\p{L}\p{Nd}_]`;
const END_OF_NAME = String.raw`(?=${SPACE}|[.,|:()]|\}\})`;
const OPEN = new RegExp(String.raw`\{\{(?:-${SPACE})?`, "y");
const END_OF_COMMENT = new RegExp(String.raw`\*/(?:${SPACE}-)?\}\}`, "y");
const IN_ACTION = new RegExp(
  `(?<space>${SPACE}*)(?:${[
    String.raw`(?:(?<=${SPACE})-)?(?<close>\}\})`,
    `(?<string>${QUOTED})`,
    String.raw`(?<number>(?:[-+\d]|\.\d)(?:[-+.]|${LETTER})*)`,
    String.raw`(?<variable>\$${LETTER}*)${END_OF_NAME}`,
    String.raw`(?<field>\.${LETTER}+)${END_OF_NAME}`,
    `(?<word>${LETTER}+)${END_OF_NAME}`,
    String.raw`(?<mark>:=|[=|(),]|\.${END_OF_NAME})`,
  ].join("|")})`,
  "uy",
);
const KINDS = ["string", "number", "variable", "field", "word", "mark"] as const;

/** Splits a Go template into tokens, without comments and blank text. Throws `TemplateError`. */
export function* tokensOf(template: string): Generator<Token, void, void> {
  const read = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(template);
    if (match) at = pattern.lastIndex;
    return match;
  };
  let at = 0;
  while (at < template.length) {
    const text = read(/[^]*?(?=\{\{|$)/y)?.[0] ?? "";
    if (text.trim() !== "") yield { kind: "text", text, followsSpace: false };
    if (!read(OPEN)) return;
    if (read(/\/\*[^]*?(?=\*\/)/y)) {
      if (!read(END_OF_COMMENT)) throw new TemplateError("a comment must end with */}}");
      continue;
    }
    yield { kind: "mark", text: "{{", followsSpace: false };
    for (let isOpen = true; isOpen;) {
      const groups = read(IN_ACTION)?.groups;
      if (!groups) {
        const rest = template.slice(at).trim();
        throw new TemplateError(rest.includes("}}") ? `unexpected ${rest.slice(0, 20)}` : "{{ has no }}");
      }
      const kind = KINDS.find((name) => groups[name] !== undefined);
      isOpen = kind !== undefined;
      yield checked({
        kind: kind ?? "mark",
        text: groups[kind ?? "close"] ?? "",
        followsSpace: groups["space"] !== "",
      });
    }
  }
}

function checked(token: Token): Token {
  const { kind, text } = token;
  if (kind === "number" && !isNumber(text)) throw new TemplateError(`invalid number ${text}`);
  if (kind !== "string") return token;
  const characters = unquote(text);
  if (!characters) throw new TemplateError(`unknown escape in ${text}`);
  if (!text.startsWith("'")) return token;
  if (characters.length !== 1) throw new TemplateError(`${text} needs double quotes`);
  return { ...token, kind: "number" };
}

const DIGITS = String.raw`\d+(?:_\d+)*`;
const HEX = String.raw`[\da-fA-F]+(?:_[\da-fA-F]+)*`;
const DECIMAL = String.raw`(?:${DIGITS}(?:\.(?:${DIGITS})?)?|\.${DIGITS})(?:[eE][-+]?${DIGITS})?`;
const REAL = String.raw`(?:${DECIMAL}|0[xX](?:_?${HEX}(?:\.(?:${HEX})?)?|\.${HEX})[pP][-+]?${DIGITS})`;
const FLOAT = new RegExp(`^[-+]?(?:${REAL}|(?:${REAL}[-+])?${REAL}i)$`);
const INTEGER = /^([-+]?)(0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO](?:_?[0-7])+|0(?:_?[0-7])*|[1-9](?:_?\d)*)$/;

/** https://go.dev/ref/spec#Integer_literals, within 64 bits. */
function isNumber(text: string): boolean {
  const [, sign, digits] = INTEGER.exec(text) ?? [];
  if (digits === undefined) {
    return FLOAT.test(text) && /[.eEpPi]/.test(text) && Math.abs(Number(text.replaceAll(/[_i]/g, ""))) !== Infinity;
  }
  const value = BigInt(digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o"));
  return sign === "-" ? value <= 2n ** 63n : value < 2n ** (sign === "+" ? 63n : 64n);
}
