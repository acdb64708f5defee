// Masks the lines of a key in PEM format. The kubelet cuts logs and messages anywhere, so BEGIN, END or a part of a line may be missing.
import { MASK } from "./shapes.ts";

/** A string of JSON has escaped line breaks. The group keeps them in the result of `split`. */
const LINE_BREAK = /(\r?\n|(?:\\{1,2}r)?\\{1,2}n)/;

/** Captures the last word of a line, if it may be Base64. A logger may write something before it. */
const LAST_WORD = /(?<![^\s"'])([A-Za-z\d+/]{1,76}={0,2})$/;
/** What may precede a line of a key: the kubelet's timestamp, or an indentation. */
const MARGIN = /^(?:\d{4}-[\dT:.+Z-]{1,40})?\s*$/;
/** The lengths of a full line of Base64 in OpenSSL, OpenSSH and MIME. */
const WIDTHS: ReadonlySet<number> = new Set([64, 70, 76]);
const PLAIN_WORD = /^(?:[A-Z]?[a-z]+|[A-Z]+)$/;
const BEGIN = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----$/;
const END = /-----END [A-Z ]{0,20}PRIVATE KEY/;

export function withoutKeys(text: string): string {
  const parts = text.split(LINE_BREAK);
  // Every second part is a line break.
  return parts.map((line, index) => maskedLine(line, parts[index - 2] ?? "", parts[index + 2] ?? "")).join("");
}

function maskedLine(line: string, previous: string, next: string): string {
  const word = lastWordOf(line);
  if (word === "") return line;
  const before = line.slice(0, -word.length);
  const isAtEdge = BEGIN.test(previous) || END.test(next);
  const isAlone = MARGIN.test(before);
  const isPlain = PLAIN_WORD.test(word);
  const isShortLine = isAtEdge
    ? isAlone || !isPlain
    : isAlone && !isPlain && (isFullLine(previous) || isFullLine(next));
  return isShortLine || isFullLine(line) ? before + MASK : line;
}

/** Whether the line ends with a full line of Base64. After other text, a word without both cases is a digest or a container ID. */
function isFullLine(line: string): boolean {
  const word = lastWordOf(line);
  if (!WIDTHS.has(word.length)) return false;
  return (
    MARGIN.test(line.slice(0, -word.length)) || (/[a-z]/.test(word) && /[A-Z]/.test(word) && !word.startsWith("/"))
  );
}

function lastWordOf(line: string): string {
  return LAST_WORD.exec(line.slice(-80))?.[1] ?? "";
}
