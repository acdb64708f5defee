import { type Clock, pause, withTimeout } from "../../base/index.ts";

/** Together, a half-open connection is found within 15 s. */
const INTERVAL_MS = 8_000;
const TIMEOUT_MS = 6_000;
/** Delay of the first ping after a failed one. */
const RETRY_MS = 1_000;

export interface ConnectionCheckOptions {
  readonly clock: Clock;
  /** Sends a small request, always over the same connection unless it has failed. Resolves after any response. */
  readonly ping: (signal: AbortSignal) => Promise<void>;
  /** Without watches, the check pauses as soon as a ping gets a response. */
  readonly hasWatches: () => boolean;
  /** Called after an interruption. Connections that have received nothing since then may be half-open. */
  readonly onInterruption: (since: number) => void;
}

/**
 * Finds half-open connections: a proxy, NAT or node has dropped them without telling the client, so that their watches wait forever. A watch
 * without events is silent too, so silence proves nothing. Therefore, one connection per API server carries a ping every few seconds. If it
 * stops to, and a new connection works, other connections may have failed with it.
 *
 * HTTP/2 has pings of its own, but it corrupts the memory of Node 24 when connections close (https://github.com/nodejs/undici/pull/5643).
 */
export class ConnectionCheck {
  readonly #options: ConnectionCheckOptions;
  readonly #stop: AbortController = new AbortController();
  #isRunning = false;

  constructor(options: ConnectionCheckOptions) {
    this.#options = options;
  }

  /** Call this for each new watch. */
  start(): void {
    if (this.#isRunning || this.#stop.signal.aborted) return;
    this.#isRunning = true;
    void this.#run();
  }

  stop(): void {
    this.#stop.abort();
  }

  async #run(): Promise<void> {
    const { clock, hasWatches, onInterruption } = this.#options;
    let failedSince: number | undefined;
    while ((hasWatches() || failedSince !== undefined) && !this.#stop.signal.aborted) {
      const sentAt = clock.monotonic();
      let delayMs = INTERVAL_MS;
      if (!(await this.#getsResponse())) {
        if (failedSince === undefined) delayMs = RETRY_MS;
        // The interruption may have begun while the ping was in progress, so data from shortly after its start proves nothing.
        failedSince ??= (sentAt + clock.monotonic()) / 2;
      } else if (failedSince !== undefined) {
        onInterruption(failedSince);
        failedSince = undefined;
      }
      await pause(clock, delayMs, this.#stop.signal);
    }
    // In the same turn as the last check for watches, so that `start` misses none.
    this.#isRunning = false;
  }

  async #getsResponse(): Promise<boolean> {
    const { clock, ping } = this.#options;
    try {
      await withTimeout({ clock, ms: TIMEOUT_MS, signal: this.#stop.signal, timeoutError: noResponse }, ping);
      return true;
    } catch {
      return false; // whatever the reason, the next ping uses another connection
    }
  }
}

function noResponse(): Error {
  return new Error("no answer");
}
