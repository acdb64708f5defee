// Keeps the end of a container's log, and prepares it for display.
//
// We keep far more than we show, because the cause may be followed by a stack trace of 200 lines. The oldest lines are
// dropped once either limit is reached. Secrets are masked before a line is shortened, so that a cut can't keep one
// from being recognized.
import { parseJson } from "../../../library/base/index.ts";
import { type ContainerLog, shortened } from "../../findings/index.ts";
import { masked } from "../../../formats/mask/index.ts";
import { excerptOf } from "./excerpt.ts";
import { asDisplayed, bounded, Lines, MAX_LINE_LENGTH } from "../reading/lines.ts";

/** The most lines to keep. A Java or Go stack trace can be this long. */
export const MAX_LINES = 300;
/** The most characters to keep, which bounds the memory if the lines are very long. */
const MAX_CHARACTERS = 256 * 1_024;
const SHOWN_LINES = 20;
const MAX_SHOWN_LENGTH = 1_000;
/** A quoted line must fit into a finding. */
const MAX_QUOTE_LENGTH = 300;

/** Keeps the last lines of a log in bounded memory. */
export class Tail {
  readonly #stream: Lines = new Lines();
  readonly #lines: string[] = [];
  #characters = 0;

  add(bytes: Uint8Array): void {
    this.addLines(this.#stream.add(bytes));
  }

  addLines(lines: readonly string[]): void {
    for (const line of lines.slice(-MAX_LINES)) this.#keep(line);
  }

  /** Returns the lines as a terminal would leave them, masked, and without the empty ones at the end. */
  end(withoutPrefix: (line: string) => string = (line) => line): readonly string[] {
    this.addLines(this.#stream.end());
    const text = masked(this.#lines.map(withoutPrefix).map(asDisplayed).join("\n"));
    const lines = text.split("\n").map((line) => bounded(line, MAX_LINE_LENGTH));
    return lines.slice(0, lines.findLastIndex((line) => line !== "") + 1);
  }

  #keep(line: string): void {
    this.#lines.push(line);
    this.#characters += line.length;
    while (this.#lines.length > MAX_LINES || this.#characters > MAX_CHARACTERS) {
      this.#characters -= this.#lines.shift()?.length ?? 0;
    }
  }
}

/** Adds the last lines, the excerpt, and the line that says why the container has failed. `all` comes from `Tail.end`. */
export function withText(log: ContainerLog, all: readonly string[]): ContainerLog {
  const excerpt = excerptOf(all, log.isUnfinished !== true);
  const shown = shownLines(all, excerpt?.line.isCause ? excerpt.position : undefined);
  const lines = shown.map(shownLine);
  if (!excerpt) return { ...log, lines };
  const line = { ...excerpt.line, text: asQuote(excerpt.line.text) };
  return { ...log, lines, line, excerpt: excerpt.lines.map(asQuote) };
}

/**
 * Shortens a line for display. In JSON, the error is often in the middle of the line, so we shorten the longest strings
 * instead, a little more on each attempt.
 */
function shownLine(line: string): string {
  if (line.length <= MAX_SHOWN_LENGTH || !parseJson(line)) return shortened(line, MAX_SHOWN_LENGTH);
  const cutTo = (length: number): string =>
    line.replaceAll(/"(?:[^"\\]|\\.)*"/g, (text) =>
      text.length > length ? JSON.stringify(shortened(masked(String(parseJson(text))), length)) : text,
    );
  const attempts = [600, 450, 300, 200, 100].values().map(cutTo);
  return attempts.find(({ length }) => length <= MAX_SHOWN_LENGTH) ?? shortened(line, MAX_SHOWN_LENGTH);
}

/** Returns the last lines. If a long stack trace has pushed the cause out of them, the cause is shown first. */
function shownLines(all: readonly string[], cause: number | undefined): readonly string[] {
  if (cause === undefined || cause >= all.length - SHOWN_LINES) return all.slice(-SHOWN_LINES);
  const end = all.slice(2 - SHOWN_LINES);
  return [all[cause] ?? "", `... ${all.length - end.length - cause - 1} lines omitted`, ...end];
}

/** Shortens a text and masks it again: decoding JSON or joining two lines can reveal a credential that the masked lines did not show. */
export function asQuote(text: string): string {
  return shortened(masked(text), MAX_QUOTE_LENGTH);
}
