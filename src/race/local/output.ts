import { withoutEscapes } from "../../library/base/index.ts";
import { masked } from "../../formats/mask/index.ts";
import type { OutputLine } from "../trial/index.ts";

/** How much output we keep. Up to this length, masking preserves line breaks, so that each line keeps its timestamp. */
const KEPT_CHARACTERS = 1_500_000;
/** How much of the end we search for the lines that an error shows. It's also the longest line that we keep. */
const TAIL_CHARACTERS = 64 * 1_024;
const TAIL_LINES = 20;
const MAX_LINE_LENGTH = 1_000;

/**
 * Keeps the end of a process's output in memory, and returns it with credentials masked.
 *
 * An operator with debug logging can print without limit, so we drop the oldest lines. Masking happens on reading, not
 * on arrival, because we may only learn that a value is a Secret after the program has printed it.
 */
export class ProcessOutput {
  /** Gets each whole line as it arrives, also an empty one. It is not masked. */
  onLine: ((line: string) => void) | undefined;
  readonly #secret: string;
  readonly #mask: (text: string) => string;
  readonly #lines: OutputLine[] = [];
  /** Each stream's last line, until its line break arrives. */
  readonly #unfinished: Map<unknown, OutputLine> = new Map();
  /** Lines before this index have been dropped, but are still in the array. */
  #firstKept = 0;
  #length = 0;
  #dropped = 0;

  /** `secret` never appears in a line. `mask` hides the other credentials, and must keep the lines of a text. */
  constructor(secret: string, mask: (text: string) => string = masked) {
    this.#mask = mask;
    this.#secret = secret;
  }

  add(stream: unknown, chunk: string, at: number): void {
    const texts = ((this.#unfinished.get(stream)?.text ?? "") + chunk).split(/\r?\n/);
    this.#unfinished.set(stream, { at, text: (texts.pop() ?? "").slice(0, TAIL_CHARACTERS) });
    for (const text of texts) this.onLine?.(text);
    for (const text of texts.filter(Boolean)) {
      this.#lines.push({ at, text: text.slice(0, TAIL_CHARACTERS) });
      this.#length += Math.min(text.length, TAIL_CHARACTERS) + 1;
    }
    this.#dropOldest();
  }

  all(): readonly OutputLine[] {
    const lines = this.#maskedEnd(Infinity);
    const notice = { at: lines[0]?.at ?? 0, text: `(${this.#dropped} earlier lines were not kept)` };
    return this.#dropped > 0 ? [notice, ...lines] : lines;
  }

  /** Returns the few lines that an error shows. */
  tail(): readonly string[] {
    const lines = this.#maskedEnd(TAIL_CHARACTERS).map(({ text }) => text.slice(0, MAX_LINE_LENGTH));
    // After a Go panic, show its start, which the stack trace would otherwise push out of view.
    const panic = lines.findLastIndex((line) => /^(?:panic|fatal error): /.test(line));
    return panic >= 0 ? lines.slice(panic, panic + TAIL_LINES) : lines.slice(-TAIL_LINES);
  }

  #dropOldest(): void {
    while (this.#length > KEPT_CHARACTERS) {
      this.#length -= (this.#lines[this.#firstKept]?.text.length ?? 0) + 1;
      this.#firstKept += 1;
      this.#dropped += 1;
    }
    // Splicing moves the whole array, so wait until we can remove half of it at once.
    if (this.#firstKept < this.#lines.length / 2) return;
    this.#lines.splice(0, this.#firstKept);
    this.#firstKept = 0;
  }

  /** Masks the lines as one text, because a private key spans several. */
  #maskedEnd(characters: number): readonly OutputLine[] {
    const all = [...this.#lines.slice(this.#firstKept), ...this.#unfinished.values()];
    let length = 0;
    const lastLeftOut = all.findLastIndex(({ text }) => (length += text.length) > characters);
    const lines = all.slice(Math.max(0, lastLeftOut));
    const plain = lines.map(({ text }) => withoutEscapes(text).replaceAll(this.#secret, "***"));
    const texts = this.#mask(plain.join("\n")).split("\n");
    return texts.map((text, index) => ({ at: lines[index]?.at ?? 0, text })).filter(({ text }) => text !== "");
  }
}
