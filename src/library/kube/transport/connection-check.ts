import { type Clock, endsWithin, pause } from "../../base/index.ts";

/** With this interval and timeout, we notice a half-open connection within 15 s. */
const INTERVAL_MS = 8_000;
const TIMEOUT_MS = 6_000;
/** After the first failed ping, we try again this soon. */
const RETRY_MS = 1_000;
/** A healthy API server responds sooner than this, even on a new connection from another continent. */
export const PROMPT_MS = 1_000;

export interface ConnectionCheckOptions {
  readonly clock: Clock;
  /** Sends a small request, over the same connection unless that has failed or is busy. Resolves after any response. */
  readonly ping: (signal: AbortSignal) => Promise<void>;
  /** Without watches, the check pauses as soon as a ping gets a response. */
  readonly hasWatches: () => boolean;
  /** Called once pings work again. Connections that have received nothing since `since` may be half-open. */
  readonly onInterruption: (since: number) => void;
  /** Called before each ping. The result is called if that ping's connection turns out to be half-open. */
  readonly beforePing: () => () => void;
}

/** A ping that has timed out. It stays open, because a late response shows that the API server was merely slow. */
interface SilentPing {
  readonly ended: Promise<unknown>;
  readonly abort: AbortController;
  readonly onHalfOpen: () => void;
}

/**
 * Detects half-open connections, on which a watch would wait forever.
 *
 * Suppose that a proxy, NAT or node drops our connections without telling us. The watches go silent, but so does a
 * healthy watch without events. We therefore keep one more connection, and ping it every few seconds. If a ping fails
 * and a new connection then works, the others probably died too. The pings stop when no watch is left.
 *
 * That's enough to repeat a read, but failing a write needs proof: the first ping must still be unanswered after the
 * new connection has responded promptly. An overloaded API server would have answered the older ping first, and a slow
 * webhook doesn't delay pings at all.
 *
 * HTTP/2 has its own pings, but it corrupts memory in Node 24 when connections close
 * (https://github.com/nodejs/undici/pull/5643).
 */
export class ConnectionCheck {
  readonly #options: ConnectionCheckOptions;
  #isStopped = false;
  #isRunning = false;
  /** Ends the current ping or pause. */
  #step: AbortController | undefined;
  /** When the last ping was sent (monotonic time). Infinity unless we're pausing after a ping that worked. */
  #confirmedAt = Number.POSITIVE_INFINITY;
  #silent: SilentPing | undefined;

  constructor(options: ConnectionCheckOptions) {
    this.#options = options;
  }

  /** Call this for each new watch. */
  start(): void {
    if (this.#isRunning || this.#isStopped) return;
    this.#isRunning = true;
    void this.#run();
  }

  /** Sends the next ping now, unless one was sent after `since`. */
  hurry(since: number): void {
    if (this.#confirmedAt <= since) this.#step?.abort();
  }

  stop(): void {
    this.#isStopped = true;
    this.#step?.abort();
    this.#silent?.abort.abort();
  }

  async #run(): Promise<void> {
    const { clock, hasWatches, onInterruption } = this.#options;
    let failedSince: number | undefined;
    while ((hasWatches() || failedSince !== undefined) && !this.#isStopped) {
      const sentAt = clock.monotonic();
      let delayMs = INTERVAL_MS;
      if (await this.#getsResponse()) {
        if (failedSince !== undefined) onInterruption(failedSince);
        failedSince = undefined;
        if (this.#silent) await this.#judge(this.#silent, clock.monotonic() - sentAt);
        this.#confirmedAt = sentAt;
      } else {
        if (failedSince === undefined) delayMs = RETRY_MS;
        // The interruption may have begun during the ping, so data from just after we sent it proves nothing. Use the
        // midpoint.
        failedSince ??= (sentAt + clock.monotonic()) / 2;
      }
      this.#step = new AbortController();
      if (!this.#isStopped) await pause(clock, delayMs, this.#step.signal);
      this.#confirmedAt = Number.POSITIVE_INFINITY;
    }
    // This must happen in the same turn as the last check for watches, or `start` could miss a new one.
    this.#isRunning = false;
  }

  async #getsResponse(): Promise<boolean> {
    const { clock, ping, beforePing } = this.#options;
    const abort = new AbortController();
    this.#step = abort;
    const onHalfOpen = beforePing();
    const ended = ping(abort.signal).then(
      () => true,
      () => false, // whatever the reason, the next ping uses another connection
    );
    if (await endsWithin(ended, TIMEOUT_MS, clock)) return ended;
    if (this.#silent) abort.abort();
    else this.#silent = { ended, abort, onHalfOpen };
    return false;
  }

  /** Decides whether the silent ping's connection is half-open, now that a new one has responded after `tookMs`. */
  async #judge({ ended, abort, onHalfOpen }: SilentPing, tookMs: number): Promise<void> {
    if (tookMs <= PROMPT_MS && !(await endsWithin(ended, PROMPT_MS, this.#options.clock))) onHalfOpen();
    abort.abort();
    this.#silent = undefined;
  }
}
