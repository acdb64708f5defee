import { stripVTControlCharacters } from "node:util";

/** A longer line loses its middle. A line of JSON with a stack trace fits. */
export const MAX_LINE_LENGTH: number = 16 * 1_024;
/** Until it is masked, a line keeps a margin around what will stay of it, so that no credential there is cut in two. */
const MAX_UNMASKED_LENGTH = MAX_LINE_LENGTH + 8 * 1_024;
const OMISSION = " ... ";

/** Splits a stream of bytes into lines of a bounded length. */
export class Lines {
  readonly #decoder: InstanceType<typeof TextDecoder> = new TextDecoder();
  #openLine = "";

  /** Returns the lines that these bytes complete. */
  add(bytes: Uint8Array): readonly string[] {
    const text = this.#openLine + this.#decoder.decode(bytes, { stream: true });
    const lines = text.split("\n").map((line) => bounded(line, MAX_UNMASKED_LENGTH));
    this.#openLine = lines.pop() ?? "";
    return lines;
  }

  /** Returns the last line if no line break follows it. */
  end(): readonly string[] {
    const line = this.#openLine + this.#decoder.decode();
    return line === "" ? [] : [line];
  }
}

export function bounded(line: string, maxLength: number): string {
  if (line.length <= maxLength) return line;
  const half = maxLength / 2;
  return line.slice(0, half) + OMISSION + line.slice(OMISSION.length - half);
}

/** Returns the line as a terminal would leave it: a progress bar overwrites its line after a carriage return. */
export function asDisplayed(line: string): string {
  const text = stripVTControlCharacters(line).trimEnd();
  return text.slice(text.lastIndexOf("\r") + 1);
}
