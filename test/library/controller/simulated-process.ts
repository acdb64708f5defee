import {
  type Clock,
  type ExchangeRequest,
  type ExchangeResponse,
  sleep,
  type Timer,
  type Transport,
} from "../../../src/library/base/index.ts";
import type { VirtualClock } from "../../../src/testing/index.ts";

/** State of a process's network. Open watches are not affected. */
export type Network =
  | "ok"
  /** Drops requests without an error. */
  | "drop requests"
  /** Delivers requests, but drops responses. */
  | "drop responses"
  /** Delays requests and responses, even those that were aborted. */
  | "slow"
  | "refuse connections";

const SLOW_MS = 3_000;

/**
 * Clock and network of one of several processes in the same virtual time. `pause` acts like SIGSTOP: the process stops, but its clocks
 * and its requests continue. `suspend` acts like a suspended machine: the monotonic clock stops, too.
 */
export class SimulatedProcess implements Clock, Transport {
  network: Network = "ok";
  readonly #base: VirtualClock;
  readonly #inner: Transport;
  readonly #onSend: (request: ExchangeRequest) => void;
  #wallOffsetMs = 0;
  #suspendedMs = 0;
  #suspendedSince: number | undefined;
  #resumed: PromiseWithResolvers<void> | undefined;
  #held: (() => void)[] = [];

  /** `onSend` is called for every request. */
  constructor(base: VirtualClock, inner: Transport, onSend: (request: ExchangeRequest) => void) {
    this.#base = base;
    this.#inner = inner;
    this.#onSend = onSend;
  }

  get paused(): boolean {
    return this.#resumed !== undefined;
  }

  pause(): void {
    this.#resumed ??= Promise.withResolvers();
  }

  suspend(): void {
    this.pause();
    this.#suspendedSince ??= this.#base.monotonic();
  }

  /** Fires due timers first, as Node does, then delivers responses. */
  resume(): void {
    if (this.#suspendedSince !== undefined) this.#suspendedMs += this.#base.monotonic() - this.#suspendedSince;
    this.#suspendedSince = undefined;
    const resumed = this.#resumed;
    this.#resumed = undefined;
    for (const fire of this.#held.splice(0)) fire();
    resumed?.resolve();
  }

  shiftWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  now(): number {
    return this.#base.now() + this.#wallOffsetMs;
  }

  monotonic(): number {
    const now = this.#base.monotonic();
    return now - this.#suspendedMs - (this.#suspendedSince === undefined ? 0 : now - this.#suspendedSince);
  }

  setTimer(run: () => void, delayMs: number): Timer {
    const due = this.monotonic() + Math.max(delayMs, 0);
    let timer: Timer;
    let cancelled = false;
    const fire = (): void => {
      if (cancelled) return;
      const leftMs = due - this.monotonic();
      if (this.paused) this.#held.push(fire);
      else if (leftMs > 0) timer = this.#base.setTimer(fire, leftMs);
      else run();
    };
    timer = this.#base.setTimer(fire, delayMs);
    return {
      cancel: () => {
        cancelled = true;
        timer.cancel();
      },
    };
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    request.signal?.throwIfAborted();
    request.beforeSend?.();
    this.#onSend(request);
    if (request.pool === "watches") return this.#watch(request);
    const response = this.#deliver(request);
    response.catch(() => {}); // may fail after the caller has aborted
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const onAbort = (): void => reject(request.signal?.reason as Error);
    request.signal?.addEventListener("abort", onAbort);
    try {
      return await Promise.race([response, aborted]);
    } finally {
      request.signal?.removeEventListener("abort", onAbort);
    }
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async #watch(request: ExchangeRequest): Promise<ExchangeResponse> {
    if (this.network === "refuse connections") throw new Error("connect ECONNREFUSED");
    const { body, ...head } = await this.#inner.exchange(request);
    return { ...head, body: this.#whileRunning(body) };
  }

  async *#whileRunning(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
    for await (const part of body) {
      while (this.#resumed) await this.#resumed.promise;
      yield part;
    }
  }

  /** A request arrives even if its sender aborts it. */
  async #deliver(sent: ExchangeRequest): Promise<ExchangeResponse> {
    const { beforeSend: _, signal: _signal, ...request } = sent;
    const { network } = this;
    if (network === "refuse connections") throw new Error("connect ECONNREFUSED");
    if (network === "drop requests") return new Promise(() => {});
    if (network === "slow") await sleep(this.#base, SLOW_MS);
    const { body, ...head } = await this.#inner.exchange(request);
    const parts: Uint8Array[] = [];
    for await (const part of body) parts.push(part);
    if (network === "drop responses") return new Promise(() => {});
    if (network === "slow") await sleep(this.#base, SLOW_MS);
    while (this.#resumed) await this.#resumed.promise;
    return { ...head, body: whole(parts) };
  }
}

async function* whole(parts: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void, void> {
  yield* parts;
}
