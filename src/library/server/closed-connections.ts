import type { AppEnv } from "./api.ts";

type Reason = "too many connections" | "too many pipelined requests" | "client reads too slowly";

/** How long we collect before logging: short enough that the line appears while the problem is still going on. */
const LOG_DELAY_MS = 10_000;

/**
 * Logs the connections that a listener closed to protect the process. A flood of 1,000 becomes one line per reason with
 * a count, and then counting starts over.
 */
export class ClosedConnections {
  readonly #listener: string;
  readonly #env: AppEnv;
  readonly #counts: Map<Reason, number> = new Map();

  constructor(listener: string, env: AppEnv) {
    this.#listener = listener;
    this.#env = env;
  }

  add(reason: Reason): void {
    if (this.#counts.size === 0) this.#env.clock.setTimer(() => this.#log(), LOG_DELAY_MS, { unref: true });
    this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + 1);
  }

  #log(): void {
    for (const [reason, count] of this.#counts) {
      this.#env.log.warn("Closed client connections", { listener: this.#listener, reason, count });
    }
    this.#counts.clear();
  }
}
