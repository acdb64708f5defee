import { type Dispatcher, errors } from "undici";
import { type Clock, type ExchangeRequest, type ExchangeResponse, IdleTimer, systemClock } from "../../base/index.ts";
import { describeFailure } from "./failure.ts";
import { ResponseBody } from "./response-body.ts";

export type Pool = ExchangeRequest["pool"] | "check";

/**
 * The network runs in real time, even if the caller has a virtual clock. The timers are unref'd, so that an unread
 * response doesn't keep the process alive.
 */
const networkClock: Clock = {
  ...systemClock,
  setTimer: (run, delayMs) => systemClock.setTimer(run, delayMs, { unref: true }),
};

type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface ExchangeOptions {
  readonly server: string;
  readonly pool: Pool;
  readonly clock: Clock;
  readonly onSettled: () => void;
}

/**
 * Turns undici's callbacks for one request into a promise of its response, and enforces the idle timeout.
 *
 * Suppose that the caller aborts while the request is still queued for a connection. undici can't dequeue it, so we
 * reject at once, remember the cancellation, and abort the request when its turn comes. The idle timer only starts
 * then, so queueing doesn't count against it.
 */
export class UndiciExchange implements Dispatcher.DispatchHandler {
  readonly request: Omit<ExchangeRequest, "pool">;
  readonly options: ExchangeOptions;
  readonly response: PromiseWithResolvers<ExchangeResponse> = Promise.withResolvers();
  /**
   * The monotonic time at which we last received anything, including headers. Sending doesn't count, because a reused
   * connection may be dead.
   */
  lastDataAt: number = Number.NEGATIVE_INFINITY;
  /** Set if the signal, `beforeSend` or `close` ended the request. Replaces the error of undici. */
  #cancellation: { readonly error: unknown } | undefined;
  #controller: Dispatcher.DispatchController | undefined;
  #body: ResponseBody | undefined;
  #idleTimer: IdleTimer | undefined;

  constructor(request: Omit<ExchangeRequest, "pool">, options: ExchangeOptions) {
    this.request = request;
    this.options = options;
    request.signal?.addEventListener("abort", this.#abort, { once: true });
  }

  /** Runs when a connection is available, before anything is sent. An error cancels the request and keeps the connection. */
  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (this.#cancellation) return controller.abort(this.#cancellation.error as Error);
    try {
      this.request.beforeSend?.();
    } catch (error) {
      this.#cancellation = { error };
      throw error;
    }
    const { idleTimeoutMs } = this.request;
    this.#idleTimer?.stop();
    if (idleTimeoutMs) this.#idleTimer = new IdleTimer(networkClock, idleTimeoutMs, () => this.#timeOut(controller));
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, headers: Headers): void {
    this.lastDataAt = this.options.clock.monotonic();
    this.#idleTimer?.reset();
    if (status < 200) return;
    this.#body = new ResponseBody(controller, {
      clock: this.options.clock,
      readIntervalMs: this.request.readIntervalMs ?? 0,
      failureOf: (error) => this.#failure(error),
    });
    this.response.resolve({ status, headers: singleHeaders(headers), body: this.#body });
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.lastDataAt = this.options.clock.monotonic();
    this.#idleTimer?.reset();
    this.#body?.push(chunk);
  }

  onResponseEnd(): void {
    this.#settled();
    this.#body?.finish();
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    this.#settled();
    if (this.#body) this.#body.finish({ error });
    else this.response.reject(this.#failure(error));
  }

  /** Fails the request with this error. If it's still queued for a connection, `onRequestStart` aborts it later. */
  cancel(error: Error): void {
    this.#cancellation = { error };
    if (this.#controller) this.#controller.abort(error);
    else this.response.reject(error);
  }

  readonly #abort = (): void => this.cancel(this.request.signal?.reason as Error);

  /**
   * If the event loop was blocked, timers fire before sockets are read. So we wait one turn, in case data has already
   * arrived.
   */
  #timeOut(controller: Dispatcher.DispatchController): void {
    setImmediate(() => {
      if (controller.paused || this.#idleTimer?.isIdle !== true) return;
      controller.abort(this.#body ? new errors.BodyTimeoutError() : new errors.HeadersTimeoutError());
    });
  }

  #settled(): void {
    this.#idleTimer?.stop();
    this.#idleTimer = undefined;
    this.request.signal?.removeEventListener("abort", this.#abort);
    this.options.onSettled();
  }

  #failure(error: unknown): unknown {
    return this.#cancellation ? this.#cancellation.error : describeFailure(error, this.options.server);
  }
}

function singleHeaders(incoming: Headers): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(incoming)) {
    if (value !== undefined) headers[name] = Array.isArray(value) ? value.join(", ") : value;
  }
  return headers;
}
