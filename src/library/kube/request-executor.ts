// Sends each API request with client-side throttling, retries and metrics, and turns failures into `ApiError`s.
//
// Suppose that a create gets a 429 with `Retry-After: 2`. The API server did nothing, so we wait and send it again.
// After a 500 or a lost connection, the object may exist, so the caller gets the error instead. `chooseRetryDelay` has
// the rules.
import {
  type Counter,
  type Env,
  type ExchangeResponse,
  type Family,
  type Histogram,
  omitUndefined,
  sleep,
  type TokenBucket,
  type Transport,
} from "../base/index.ts";
import { ApiError, requestError, type Subject } from "./errors.ts";
import {
  rateLimiterDurationSeconds,
  requestDurationSeconds,
  requestRetriesTotal,
  requestSizeBytes,
  requestsTotal,
  responseSizeBytes,
} from "./metrics.ts";
import { Availability } from "./outage.ts";
import { traceResend, traceResponse } from "./request-span.ts";
import type { ApiRequest } from "./requests.ts";
import { responseError } from "./responses.ts";
import { WarningLog } from "./warnings.ts";
import type { Codec } from "./wire/codec.ts";

export interface RequestExecutorOptions {
  readonly transport: Transport;
  readonly env: Env;
  /** Undefined means no limit. */
  readonly throttle: TokenBucket | undefined;
  readonly userAgent: string;
  readonly codec: Codec;
}

/** The totals of a client's metrics, for advice within the process. */
export interface ClientUsage {
  requests: number;
  rejections: number;
  conflicts: number;
  limiterSeconds: number;
  /** Includes `limiterSeconds`. */
  requestSeconds: number;
}

/** Matches client-go's retry limit. */
const MAX_ATTEMPTS = 10;
/** If Retry-After asks for longer than this, we fail the request instead of waiting. */
const MAX_RETRY_DELAY_MS = 60_000;

/** Each client has one executor. Outages are tracked per transport, in outage.ts. */
export class RequestExecutor {
  readonly usage: ClientUsage = { requests: 0, rejections: 0, conflicts: 0, limiterSeconds: 0, requestSeconds: 0 };
  readonly #options: RequestExecutorOptions;
  readonly #host: string;
  readonly #warnings: WarningLog;
  readonly #availability: Availability;
  readonly #requests: Family<"code" | "method" | "host", Counter>;
  readonly #retries: Family<"code" | "verb" | "host", Counter>;
  readonly #durations: Family<"verb" | "host", Histogram>;
  readonly #waits: Family<"verb" | "host", Histogram>;
  readonly #requestSizes: Family<"verb" | "host", Histogram>;
  readonly #responseSizes: Family<"verb" | "host", Histogram>;

  constructor(options: RequestExecutorOptions) {
    this.#options = options;
    this.#warnings = new WarningLog(options.env);
    this.#availability = Availability.of(options.transport);
    this.#host = options.transport.host ?? "none";
    const { meter } = options.env;
    this.#requests = meter.counter(requestsTotal);
    this.#retries = meter.counter(requestRetriesTotal);
    this.#durations = meter.histogram(requestDurationSeconds);
    this.#waits = meter.histogram(rateLimiterDurationSeconds);
    this.#requestSizes = meter.histogram(requestSizeBytes);
    this.#responseSizes = meter.histogram(responseSizeBytes);
  }

  /**
   * Sends a request and reads its response with `read`. Retries if the API server asks for it with Retry-After. Rejects with an
   * `ApiError` or with the signal's reason.
   */
  async run<R>(request: ApiRequest, read: (response: ExchangeResponse) => Promise<R>): Promise<R> {
    const startedAt = this.#options.env.clock.monotonic();
    try {
      for (let attempts = 1; ; attempts += 1) {
        try {
          return await this.#read(await this.#send(request), request, read);
        } catch (thrown) {
          const error = requestError(thrown, request.subject, request.signal);
          const delayMs = chooseRetryDelay(error, request, attempts);
          if (delayMs === undefined) throw error;
          const code = error instanceof ApiError && error.status ? String(error.status) : "<error>";
          this.#retries.labels({ code, verb: request.method, host: this.#host }).inc();
          await sleep(this.#options.env.clock, delayMs, request.signal);
          traceResend(attempts);
        }
      }
    } finally {
      const seconds = (this.#options.env.clock.monotonic() - startedAt) / 1_000;
      this.#durations.labels({ verb: request.method, host: this.#host }).observe(seconds);
      this.usage.requestSeconds += seconds;
    }
  }

  /**
   * Starts a stream, and returns its 2xx response with the body unread. Retries once if the connection was lost.
   * Rejects like `run`.
   */
  async open(request: ApiRequest): Promise<ExchangeResponse> {
    try {
      return await this.#send(request);
    } catch (thrown) {
      if (!mayHaveReusedDeadConnection(thrown, request)) throw thrown;
      return this.#send(request);
    }
  }

  async #send(request: ApiRequest): Promise<ExchangeResponse> {
    request.signal?.throwIfAborted();
    // Like client-go, we don't throttle watches. There are few of them, and a cache is stale while its watch waits.
    if (request.pool !== "watches") await this.#waitForToken(request);
    const { env, codec } = this.#options;
    const { subject, pool, signal } = request;
    const sentAt = env.clock.now();
    try {
      const response = await this.#exchange(request);
      this.#warnings.record(response.headers["warning"], subject);
      const isUnchanged = response.status === 304 && request.ifNoneMatch !== undefined;
      if (!isUnchanged && (response.status < 200 || response.status >= 300))
        throw await responseError(response, subject, codec);
      if (pool !== "watches") this.#availability.succeeded(subject, env.clock.now());
      return response;
    } catch (thrown) {
      if (!signal?.aborted) this.#availability.failed(subject, thrown, sentAt, "request");
      throw thrown;
    }
  }

  /** Call this if reading the body of a response from `open` fails. Returns the error to throw. */
  streamFailed(thrown: unknown, subject: Subject, signal: AbortSignal | undefined): unknown {
    const error = requestError(thrown, subject, signal);
    if (!signal?.aborted) this.#availability.failed(subject, error, this.#options.env.clock.now(), "stream");
    return error;
  }

  async #waitForToken({ method, signal }: ApiRequest): Promise<void> {
    const { clock } = this.#options.env;
    const delayMs = this.#options.throttle?.reserve(clock.monotonic()) ?? 0;
    if (delayMs > 0) await sleep(clock, delayMs, signal);
    this.#waits.labels({ verb: method, host: this.#host }).observe(delayMs / 1_000);
    this.usage.limiterSeconds += delayMs / 1_000;
  }

  async #read<R>(
    response: ExchangeResponse,
    request: ApiRequest,
    read: (response: ExchangeResponse) => Promise<R>,
  ): Promise<R> {
    let size = 0;
    const countBytes = async function* (): AsyncIterable<Uint8Array> {
      for await (const part of response.body) {
        size += part.length;
        yield part;
      }
    };
    const result = await read({ ...response, body: countBytes() });
    this.#responseSizes.labels({ verb: request.method, host: this.#host }).observe(size);
    return result;
  }

  async #exchange(request: ApiRequest): Promise<ExchangeResponse> {
    const { method, path, pool, connection, idleTimeoutMs, readIntervalMs, body, signal, beforeSend } = request;
    const headers: Record<string, string> = { accept: request.accept, "user-agent": this.#options.userAgent };
    if (request.contentType) headers["content-type"] = request.contentType;
    if (request.ifNoneMatch !== undefined) headers["if-none-match"] = request.ifNoneMatch;
    if (body) this.#requestSizes.labels({ verb: method, host: this.#host }).observe(Buffer.byteLength(body));
    let code = "<error>";
    try {
      const optional = omitUndefined({ connection, readIntervalMs, body, signal, beforeSend });
      const { transport, env } = this.#options;
      const send = (): Promise<ExchangeResponse> =>
        transport.exchange({ method, path, headers, pool, idleTimeoutMs, ...optional });
      const response = await (env.tracer.withoutNewTrace?.(send) ?? send());
      code = String(response.status);
      return response;
    } catch (thrown) {
      throw requestError(thrown, request.subject, signal);
    } finally {
      this.#requests.labels({ code, method, host: this.#host }).inc();
      traceResponse(method, code);
      this.usage.requests += 1;
      if (code === "429") this.usage.rejections += 1;
      if (code === "409") this.usage.conflicts += 1;
    }
  }
}

/** The API server or a NAT may drop an idle connection just before the client reuses it. Only a read is safe to send again. */
function mayHaveReusedDeadConnection(error: unknown, { method }: ApiRequest): boolean {
  return error instanceof ApiError && error.reason === "ConnectionLost" && method === "GET";
}

/** Returns the delay before the next attempt, or undefined if the request must not be retried. */
function chooseRetryDelay(error: unknown, request: ApiRequest, attempts: number): number | undefined {
  if (!(error instanceof ApiError) || attempts >= MAX_ATTEMPTS || request.isFinal?.(error)) return undefined;
  if (attempts === 1 && mayHaveReusedDeadConnection(error, request)) return 0;
  // The API server sends 429 before it does anything. After a 5xx, it may have executed the request.
  const isSafe = error.status === 429 || (error.status >= 500 && request.isIdempotent);
  const { retryAfterMs = Number.POSITIVE_INFINITY } = error;
  return isSafe && retryAfterMs <= (request.maxRetryDelayMs ?? MAX_RETRY_DELAY_MS) ? retryAfterMs : undefined;
}
