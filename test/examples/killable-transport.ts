import type { ExchangeRequest, ExchangeResponse, Transport } from "../../src/library/base/index.ts";

/** The network of a process that can be killed or paused between any two of its writes. */
export class KillableTransport implements Transport {
  readonly #inner: Transport;
  readonly #onKill: () => void;
  #isKilled = false;
  #resumed: PromiseWithResolvers<void> | undefined;
  #writes = 0;
  #due: { readonly at: number; readonly action: () => void } | undefined;

  constructor(inner: Transport, onKill: () => void) {
    this.#inner = inner;
    this.#onKill = onKill;
  }

  /** Acts like SIGKILL. Requests that were already sent still arrive. */
  kill(): void {
    if (this.#isKilled) return;
    this.#isKilled = true;
    this.resume();
    void this.#inner.close();
    this.#onKill();
  }

  /** Acts like SIGSTOP. */
  pause(): void {
    this.#resumed ??= Promise.withResolvers();
  }

  resume(): void {
    this.#resumed?.resolve();
    this.#resumed = undefined;
  }

  /** Calls `action` after this many writes, before the process receives the last response. Lease renewals do not count. */
  afterWrites(count: number, action: () => void): void {
    this.#due = { at: this.#writes + Math.max(count, 1), action };
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    await this.#running();
    const response = await this.#inner.exchange(request);
    if (request.method !== "GET" && request.pool === "requests") this.#countWrite();
    await this.#running();
    return response;
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async #running(): Promise<void> {
    while (this.#resumed) await this.#resumed.promise;
    if (this.#isKilled) throw new Error("the process was killed");
  }

  #countWrite(): void {
    this.#writes += 1;
    if (this.#due?.at !== this.#writes) return;
    const { action } = this.#due;
    this.#due = undefined;
    action();
  }
}
