import { type Clock, pause, withTimeout } from "../../base/index.ts";

/** With this interval and timeout, we notice a half-open connection within 15 s. */
const INTERVAL_MS = 8_000;
const TIMEOUT_MS = 6_000;
/** After the first failed ping, we try again this soon. */
const RETRY_MS = 1_000;

export interface ConnectionCheckOptions {
  readonly clock: Clock;
  /** Sends a small request, always over the same connection unless it has failed. Resolves after any response. */
  readonly ping: (signal: AbortSignal) => Promise<void>;
  /** Without watches, the check pauses as soon as a ping gets a response. */
  readonly hasWatches: () => boolean;
  /** Called once pings work again. Connections that have received nothing since `since` may be half-open. */
  readonly onInterruption: (since: number) => void;
}

/**
 * Detects half-open connections, on which a watch would wait forever.
 *
 * Suppose that a proxy, NAT or node drops our connections without telling us. The watches go silent, but so does a
 * healthy watch without events. We therefore keep one more connection, and ping it every few seconds. If a ping fails
 * and a new connection then works, the others probably died too. The pings stop when no watch is left.
 *
 * HTTP/2 has its own pings, but it corrupts memory in Node 24 when connections close
 * (https://github.com/nodejs/undici/pull/5643).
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
        // The interruption may have begun during the ping, so data from just after we sent it proves nothing. Use the
        // midpoint.
        failedSince ??= (sentAt + clock.monotonic()) / 2;
      } else if (failedSince !== undefined) {
        onInterruption(failedSince);
        failedSince = undefined;
      }
      await pause(clock, delayMs, this.#stop.signal);
    }
    // This must happen in the same turn as the last check for watches, or `start` could miss a new one.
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
