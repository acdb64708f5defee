import type { NoLog } from "../findings/index.ts";
import type { ControllerLogs, LogWish, ProgramLog } from "./controller-logs.ts";
import { type LogOptions, readProgramLog } from "./read-log.ts";

const MAX_LOGS = 20;

/** The logs of controllers that a command reads once. */
export class CommandLogs implements ControllerLogs {
  readonly #wishes: Map<string, LogWish> = new Map();
  readonly #logs: Map<string, ProgramLog | NoLog> = new Map();
  #hasRead = false;

  logOf(wish: LogWish): ProgramLog | NoLog | undefined {
    const key = JSON.stringify([wish.namespace, wish.log]);
    if (this.#hasRead) return this.#logs.get(key) ?? "Skipped";
    this.#wishes.set(key, wish);
    return undefined;
  }

  /** Reads the logs that the answer of `ask` needs. `now` is the time of that answer. */
  async read(ask: () => void, options: LogOptions & { readonly now: number }): Promise<void> {
    this.#wishes.clear();
    ask();
    const wishes = [...this.#wishes].slice(0, MAX_LOGS);
    await Promise.all(wishes.map(async ([key, wish]) => this.#logs.set(key, await readProgramLog(wish, options))));
    this.#hasRead = true;
  }
}
