// YAML takes the characters that documents and chats put in place of spaces and quotes as part of a value.
import { CST, Lexer } from "yaml";
import { CURLY_QUOTED } from "../../library/base/index.ts";

const ODD_SPACE = String.raw`[\u00a0\u2000-\u200a\u202f\u3000]`;
/** Where YAML expects a space: not between two words. */
const SEPARATOR = new RegExp(
  String.raw`(?<=^|[-:,[{ ])${ODD_SPACE}+|(?<!${ODD_SPACE})${ODD_SPACE}+(?=$|[#\]} ])`,
  "gm",
);
const ZERO_WIDTH = /[\u200b\u2060]/g;
const QUOTED_SCALAR = new RegExp(String.raw`${CURLY_QUOTED}(?=[ \t]*(?:$|[,:\]}]|[ \t]#))`, "my");

/** Replaces no-break spaces and curly quotes where they represent syntax. Values in straight quotes, blocks and line numbers stay. */
export function withPlainTypography(yaml: string): string {
  const spaced = replacePlainScalars(yaml, (start, end) => {
    return { text: yaml.slice(start, end).replaceAll(ZERO_WIDTH, "").replaceAll(SEPARATOR, " "), end };
  });
  return replacePlainScalars(spaced, (start) => {
    QUOTED_SCALAR.lastIndex = start;
    const quoted = QUOTED_SCALAR.exec(spaced)?.[1];
    return quoted === undefined
      ? undefined
      : { text: `'${quoted.replaceAll("'", "''")}'`, end: QUOTED_SCALAR.lastIndex };
  });
}

/** A replacement may end after its scalar, because a comma in curly quotes ends a scalar. */
function replacePlainScalars(
  yaml: string,
  replace: (start: number, end: number) => { readonly text: string; readonly end: number } | undefined,
): string {
  let result = "";
  let copied = 0;
  for (const { start, end } of plainScalars(yaml)) {
    const replacement = start < copied ? undefined : replace(start, end);
    if (!replacement) continue;
    result += yaml.slice(copied, start) + replacement.text;
    copied = replacement.end;
  }
  return result + yaml.slice(copied);
}

function* plainScalars(yaml: string): Generator<{ readonly start: number; readonly end: number }, void, void> {
  let start = 0;
  let isScalar = false;
  let isBlock = false;
  for (const token of new Lexer().lex(yaml)) {
    const type: CST.TokenType | null = isScalar ? null : CST.tokenType(token);
    if (isScalar && !isBlock) yield { start, end: start + token.length };
    isBlock = type === "block-scalar-header" || (isBlock && !isScalar);
    isScalar = type === "scalar";
    // The lexer adds these three marks to the text.
    if (!isScalar && type !== "doc-mode" && type !== "flow-error-end") start += token.length;
  }
}
