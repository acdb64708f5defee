// Hides the values of a printed Secret. Its keys can have any name, so only its kind shows that they are credentials.
import { MASK, QUOTE } from "./shapes.ts";

const FIELD = String.raw`\b(?:data|stringData)(?:${QUOTE})?: ?`;

/** The second group is the quote of the value. An error may end before the value does. */
const QUOTED_PAIR = String.raw`([\w.-]{1,253}${QUOTE}: ?(${QUOTE}))(?:(?!\2)\\?.)*`;
/** A value that is not a string is the usual reason why the API server quotes a Secret. The pairs continue after it. */
const OTHER_PAIR = String.raw`[\w.-]{1,253}${QUOTE}: ?[\w.*+-]{1,64}`;
const PAIRS_IN_JSON = new RegExp(String.raw`${FIELD}\{(?:,? ?${QUOTE}(?:${QUOTED_PAIR}(?:\2|$)|${OTHER_PAIR}))+`, "g");
const NUMBER_IN_JSON = new RegExp(String.raw`((${QUOTE}): ?)-?\d[\d.e+-]*`, "g");
const VALUE_IN_JSON = new RegExp(String.raw`${QUOTED_PAIR}(\2|$)`, "g");
const PAIRS_IN_GO = new RegExp(String.raw`(?<=${FIELD}map\[)[^\]]+`, "g");
const VALUE_IN_GO = /([\w.-]{1,253}:)\S+/g;

const KIND_ON_OWN_LINE = /^ *"?kind"?: "?Secret"?,?\r?$/m;
const END_OF_DOCUMENT = /^(?=---\r?$)/m;
/** The field, and the lines that are indented further. */
const BLOCK = /^( *)("?(?:data|stringData)"?:(?: \{)?\r?\n)((?:\1 .*(?:\r?\n|$))+)/gm;
const LINE_OF_BLOCK = /^( +(?:"?[\w.-]{1,253}"?: )?)\S.*/gm;

export function withoutSecretData(text: string): string {
  if (!text.includes("Secret")) return text;
  const lines = text.split("\n").map(maskedLine);
  return lines.join("\n").split(END_OF_DOCUMENT).map(maskedDocument).join("");
}

function maskedLine(line: string): string {
  if (!/\bSecret\b/.test(line)) return line;
  return line
    .replace(PAIRS_IN_JSON, maskedJson)
    .replace(PAIRS_IN_GO, (pairs) => pairs.replace(VALUE_IN_GO, `$1${MASK}`));
}

function maskedJson(pairs: string): string {
  return pairs.replace(VALUE_IN_JSON, `$1${MASK}$3`).replace(NUMBER_IN_JSON, `$1$2${MASK}$2`);
}

/** YAML, or JSON with one field per line. */
function maskedDocument(document: string): string {
  if (!KIND_ON_OWN_LINE.test(document)) return document;
  return document.replace(BLOCK, (_, indent: string, field: string, block: string) => {
    return indent + field + block.replace(LINE_OF_BLOCK, `$1${MASK}`);
  });
}
