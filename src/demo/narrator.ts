import { styleText } from "node:util";
import { type Clock, sleep, StalewatchError } from "../library/base/index.ts";

export interface NarratorOptions {
  readonly write: (text: string) => void;
  readonly color: boolean;
  /** Whether each scene stays until it is read. */
  readonly pauses: boolean;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Readers skim a table, and have begun while the scene played. */
const MS_PER_WORD = 120;
const MIN_PAUSE_MS = 4_000;
const MAX_PAUSE_MS = 12_000;

const POLL_MS = 100;
/** Not a deadline: a machine that is busy or asleep delays the polls as much as what they wait for. */
const MAX_POLLS = 1_200;

/** Prints the scenes of the demo at the pace of a reader, and waits for what they show. */
export class Narrator {
  readonly #options: NarratorOptions;
  #unreadWords = 0;

  constructor(options: NarratorOptions) {
    this.#options = options;
  }

  title(text: string): void {
    this.say(`\n${this.#options.color ? styleText("bold", text, { validateStream: false }) : text}`);
  }

  say(text: string): void {
    this.#unreadWords += text.trim().split(/\s+/).length;
    this.#options.write(`${text}\n`);
  }

  /** Call it before the fault of a scene ends, so that the status page still shows it. */
  async pause(): Promise<void> {
    const { pauses, clock, signal } = this.#options;
    const ms = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, this.#unreadWords * MS_PER_WORD));
    this.#unreadWords = 0;
    if (pauses) await sleep(clock, ms, signal);
  }

  /** Polls until the result is neither undefined nor false. Rejects with `DEMO_TIMEOUT`. */
  async until<T>(what: string, poll: () => Promise<T | undefined | false> | T | undefined | false): Promise<T> {
    const { clock, signal } = this.#options;
    for (let polls = 0; polls < MAX_POLLS; polls += 1) {
      const result = await poll();
      if (result !== undefined && result !== false) return result;
      await sleep(clock, POLL_MS, signal);
    }
    const remedy = "run it again with --log-level info, and report its output";
    throw new StalewatchError("DEMO_TIMEOUT", `demo timed out waiting for ${what}`, remedy);
  }

  /** Returns a page. Tries again, because a listener closes a connection on which a busy machine sends too late. */
  read(url: string): Promise<string> {
    return this.until(url, async () => {
      try {
        const response = await fetch(url, { signal: this.#options.signal });
        const text = await response.text();
        return response.ok && text;
      } catch (thrown) {
        if (thrown instanceof TypeError) return false; // how fetch reports a lost connection
        throw thrown;
      }
    });
  }
}
