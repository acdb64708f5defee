// Migrates the curly quotes and no-break spaces in stored settings files, which releases have read as plain ones.
//
// YAML treats both as ordinary characters, so `name: “backup”` would silently keep its quotes. We use the YAML lexer
// to change only unquoted scalars, and only where the character was meant as syntax.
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

/** Replaces the no-break spaces that indent a line or follow its dash, without which the lexer would see no structure. */
export function withPlainIndentation(yaml: string): string {
  return yaml.replaceAll(/^[ \u00a0]*(?:-[ \u00a0]+)?/gm, (start) => start.replaceAll("\u00a0", " "));
}

/** Replaces no-break spaces and curly quotes. Quoted values, block scalars and line numbers stay as they are. */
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

/**
 * Calls `replace` for each unquoted scalar. A replacement may extend past the scalar, because to YAML, a comma inside
 * curly quotes can end it.
 */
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
    // The lexer emits three marker tokens that aren't in the source, so they mustn't advance the position.
    if (!isScalar && type !== "doc-mode" && type !== "flow-error-end") start += token.length;
  }
}
