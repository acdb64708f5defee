// Templates and PromQL write strings as Go does: https://go.dev/ref/spec#String_literals

/** Source of a regular expression for the extent of a string. Only `unquote` checks its escapes. */
export const QUOTED: string = /"(?:[^"\\\n]|\\[^\n])*"|'(?:[^'\\\n]|\\[^\n])*'|`[^`]*`/.source;

const PARTS = /\\(?:[0-3][0-7]{2}|x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[^])|[^]/gu;
const ESCAPES = new Map(
  Object.entries({ a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v", "\\": "\\" }),
);

/** Returns the bytes of each character of a string that matches `QUOTED`, or undefined if it has an invalid escape. */
export function unquote(literal: string): readonly Buffer[] | undefined {
  const [quote, body] = [literal.charAt(0), literal.slice(1, -1)];
  if (quote === "`") return Array.from(body, (char) => Buffer.from(char));
  const parts = Array.from(body.matchAll(PARTS), ([part]) => bytesOf(part, quote));
  return parts.every((part) => part !== undefined) ? parts : undefined;
}

function bytesOf(part: string, quote: string): Buffer | undefined {
  if (!part.startsWith("\\")) return Buffer.from(part);
  const [letter, digits] = [part.charAt(1), part.slice(2)];
  if (part.length < 4) {
    const char = letter === quote ? quote : ESCAPES.get(letter);
    return char === undefined ? undefined : Buffer.from(char);
  }
  if (/\d/.test(letter)) return Buffer.of(Number.parseInt(letter + digits, 8));
  const code = Number.parseInt(digits, 16);
  if (letter === "x") return Buffer.of(code);
  const isCharacter = code < 0xd8_00 || (code > 0xdf_ff && code <= 0x10_ff_ff);
  return isCharacter ? Buffer.from(String.fromCodePoint(code)) : undefined;
}
