import { stripVTControlCharacters } from "node:util";

/** A stack trace of Java or Go can be this long. */
export const MAX_LINES = 300;
const MAX_CHARACTERS = 256 * 1_024;
/** A longer line loses its middle. A line of JSON with a stack trace fits. */
const MAX_LINE_LENGTH = 16 * 1_024;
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
    this.#openLine = bounded(lines.pop() ?? "");
    for (const line of lines.slice(-MAX_LINES)) this.#keep(bounded(line));
  }

  /** Returns the lines as a terminal would leave them, without the empty ones at the end. */
  end(): readonly string[] {
    this.#keep(this.#openLine + this.#decoder.decode());
    const lines = this.#lines.map(asDisplayed);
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

function bounded(line: string): string {
  if (line.length <= MAX_LINE_LENGTH) return line;
  const half = MAX_LINE_LENGTH / 2;
  return line.slice(0, half) + OMISSION + line.slice(OMISSION.length - half);
}

/** A progress bar overwrites its line after a carriage return. */
function asDisplayed(line: string): string {
  const text = stripVTControlCharacters(line).trimEnd();
  return text.slice(text.lastIndexOf("\r") + 1);
}
