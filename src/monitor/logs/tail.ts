import { stripVTControlCharacters } from "node:util";
import { masked } from "../findings/index.ts";

/** A stack trace of Java or Go can be this long. */
export const MAX_LINES = 300;
const MAX_CHARACTERS = 256 * 1_024;
/** A longer line loses its middle. A line of JSON with a stack trace fits. */
const MAX_LINE_LENGTH = 16 * 1_024;
/** Until it is masked, a line keeps a margin around what will stay of it, so that no credential there is cut in two. */
const MAX_UNMASKED_LENGTH = MAX_LINE_LENGTH + 8 * 1_024;
const OMISSION = " ... ";

/** Keeps the end of a stream of text in bounded memory. */
export class Tail {
  readonly #decoder: InstanceType<typeof TextDecoder> = new TextDecoder();
  readonly #lines: string[] = [];
  #characters = 0;
  #openLine = "";

  add(bytes: Uint8Array): void {
    const text = this.#decoder.decode(bytes, { stream: true });
    const lines = (this.#openLine + text).split("\n");
    this.#openLine = bounded(lines.pop() ?? "", MAX_UNMASKED_LENGTH);
    for (const line of lines.slice(-MAX_LINES)) this.#keep(bounded(line, MAX_UNMASKED_LENGTH));
  }

  /** Returns the lines as a terminal would leave them, masked, and without the empty ones at the end. */
  end(): readonly string[] {
    this.#keep(this.#openLine + this.#decoder.decode());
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

function bounded(line: string, maxLength: number): string {
  if (line.length <= maxLength) return line;
  const half = maxLength / 2;
  return line.slice(0, half) + OMISSION + line.slice(OMISSION.length - half);
}

/** A progress bar overwrites its line after a carriage return. */
function asDisplayed(line: string): string {
  const text = stripVTControlCharacters(line).trimEnd();
  return text.slice(text.lastIndexOf("\r") + 1);
}
