import { type ContainerLog, masked, shortened } from "../findings/index.ts";
import { asDisplayed, bounded, Lines, MAX_LINE_LENGTH } from "./lines.ts";
import { tellingLine } from "./telling-line.ts";

/** A stack trace of Java or Go can be this long. */
export const MAX_LINES = 300;
const MAX_CHARACTERS = 256 * 1_024;
const SHOWN_LINES = 20;
const MAX_SHOWN_LENGTH = 1_000;
/** A quoted line must fit into a finding. */
const MAX_QUOTE_LENGTH = 300;

/** Keeps the end of a stream of text in bounded memory. */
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
  end(): readonly string[] {
    this.addLines(this.#stream.end());
    const text = masked(this.#lines.map(asDisplayed).join("\n"));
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

/** Adds the last lines, and the one that says why. `all` come from a `Tail`. */
export function withText(log: ContainerLog, all: readonly string[]): ContainerLog {
  const lines = all.slice(-SHOWN_LINES).map((line) => shortened(line, MAX_SHOWN_LENGTH));
  const telling = tellingLine(all, log.isUnfinished !== true);
  if (!telling) return { ...log, lines };
  return { ...log, lines, line: { ...telling, text: asQuote(telling.text) } };
}

/** Decoding JSON or joining two lines can reveal a credential that the masked lines did not show as one. */
export function asQuote(text: string): string {
  return shortened(masked(text), MAX_QUOTE_LENGTH);
}
