import type { Dispatcher } from "undici";
import {
  type Clock,
  type ExchangeRequest,
  type ExchangeResponse,
  getOrCreate,
  type Transport,
} from "../../base/index.ts";
import { ConnectionCheck } from "./connection-check.ts";
import type { Credentials } from "../auth/credentials.ts";
import { requestError } from "../errors.ts";
import { gunzipped, ResponseBody } from "./response-body.ts";
import { createAgent } from "./agent.ts";
import { describeFailure, TransportFailure } from "./failure.ts";
import type { TlsOptions } from "./trust.ts";

type Pool = ExchangeRequest["pool"] | "check";

/** Maximum number of connections. Unlimited for watches, because each one keeps its connection for minutes. */
const MAX_CONNECTIONS: Readonly<Record<Pool, number | null>> = {
  requests: 32,
  watches: null,
  election: 4,
  check: 1,
};

interface TransportOptions {
  readonly server: URL;
  readonly proxy: URL | undefined;
  /** Whether to ask for responses in gzip. */
  readonly compression: boolean;
  readonly credentials: Credentials;
  readonly clock: Clock;
}

/**
 * Sends requests over HTTP/1.1 with one connection pool per purpose. Replaces the pools when the CA or the client certificate changes, and
 * when `ConnectionCheck` suspects half-open connections.
 */
export class UndiciTransport implements Transport {
  readonly host: string;
  readonly #server: URL;
  readonly #proxy: URL | undefined;
  readonly #compression: boolean;
  readonly #credentials: Credentials;
  readonly #clock: Clock;
  readonly #check: ConnectionCheck;
  /** By pool, or by the name of a connection. */
  #dispatchers: Map<string, Dispatcher> = new Map();
  #fingerprint: string | undefined;
  readonly #inProgress: Set<UndiciExchange> = new Set();
  #closed = false;

  constructor(options: TransportOptions) {
    this.#server = options.server;
    this.#proxy = options.proxy;
    this.#compression = options.compression;
    this.#credentials = options.credentials;
    this.#clock = options.clock;
    this.#check = new ConnectionCheck({
      clock: options.clock,
      ping: (signal) => this.#ping(signal),
      hasWatches: () => this.#inProgress.values().some(({ options }) => options.pool === "watches"),
      onInterruption: (since) => this.#replaceConnections(since),
    });
    const port = options.server.port || (options.server.protocol === "https:" ? "443" : "80");
    this.host = `${options.server.hostname}:${port}`;
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    const response = await this.#exchange(request, request.pool);
    if (request.pool === "watches") this.#check.start();
    return response;
  }

  async #exchange(request: Omit<ExchangeRequest, "pool">, pool: Pool): Promise<ExchangeResponse> {
    const { headers, tls, fingerprint } = await untilAborted(this.#credentials.current(), request.signal);
    request.signal?.throwIfAborted();
    if (this.#closed) throw this.#closedError();
    const dispatcher = this.#dispatcherFor(pool, request.connection, tls, fingerprint);
    const asksForGzip = this.#compression && mayBeCompressed(request, pool);
    const exchange = new UndiciExchange(request, {
      server: this.#server.origin,
      pool,
      clock: this.#clock,
      onSettled: () => this.#inProgress.delete(exchange),
    });
    this.#inProgress.add(exchange);
    const options: Dispatcher.DispatchOptions = {
      origin: this.#server.origin,
      path: pathUnder(this.#server, request.path),
      method: request.method,
      headers: { ...request.headers, ...(asksForGzip && { "accept-encoding": "gzip" }), ...headers },
      body: request.body ?? null,
      headersTimeout: request.idleTimeoutMs ?? 0,
      bodyTimeout: request.idleTimeoutMs ?? 0,
    };
    dispatcher.dispatch(options, exchange);
    const response = await exchange.response.promise;
    if (response.status === 401) this.#credentials.reject();
    if (!asksForGzip || response.headers["content-encoding"] !== "gzip") return response;
    const { "content-encoding": _encoding, "content-length": _length, ...others } = response.headers;
    return { status: response.status, headers: others, body: gunzipped(response.body, this.#server.origin) };
  }

  /** Rejects with an `ApiError`. */
  async authenticate(timeoutMs?: number): Promise<void> {
    try {
      await this.#credentials.current(timeoutMs);
    } catch (thrown) {
      throw requestError(thrown, { verb: "authenticate", name: this.host }, undefined);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#check.stop();
    this.#credentials.close();
    for (const exchange of this.#inProgress) exchange.cancel(this.#closedError());
    const dispatchers = [...this.#dispatchers.values()];
    this.#dispatchers = new Map();
    await Promise.all(dispatchers.map((dispatcher) => dispatcher.destroy()));
  }

  #dispatcherFor(pool: Pool, connection: string | undefined, tls: TlsOptions, fingerprint: string): Dispatcher {
    if (this.#fingerprint !== fingerprint) this.#retirePools();
    this.#fingerprint = fingerprint;
    return connection === undefined
      ? getOrCreate(this.#dispatchers, pool, () => this.#createDispatcher(pool, MAX_CONNECTIONS[pool], tls))
      : getOrCreate(this.#dispatchers, `connection ${connection}`, () => this.#createDispatcher("watches", 1, tls));
  }

  /** New requests use new connections. Requests in progress end first, and a watch may take minutes. */
  #retirePools(): void {
    for (const dispatcher of this.#dispatchers.values()) void dispatcher.close();
    this.#dispatchers = new Map();
  }

  /** Any response proves that the connection works, also one that denies access. */
  async #ping(signal: AbortSignal): Promise<void> {
    const { body } = await this.#exchange({ method: "GET", path: "/livez", headers: {}, signal }, "check");
    for await (const _ of body); // frees the connection
  }

  #replaceConnections(silentSince: number): void {
    this.#retirePools();
    for (const exchange of this.#inProgress) {
      // A write may have reached the API server, so it is not reported as lost before its own timeout.
      if (exchange.request.method === "GET" && exchange.lastDataAt < silentSince)
        exchange.cancel(new TransportFailure("ConnectionLost", `${this.host}: connection stopped responding`, ""));
    }
  }

  #closedError(): TransportFailure {
    return new TransportFailure("ConnectionLost", `client of ${this.host} is closed`, "");
  }

  #createDispatcher(pool: Pool, connections: number | null, tls: TlsOptions): Dispatcher {
    // Otherwise Node reads 64 KiB ahead between two reads of a watch, and wakes up for each event.
    const highWaterMark = pool === "watches" ? 1 : undefined;
    try {
      return createAgent({ server: this.#server, proxy: this.#proxy, tls, connections, highWaterMark });
    } catch (thrown) {
      throw describeFailure(thrown, this.#server.origin);
    }
  }
}

/**
 * The API server compresses responses above 128 KiB, such as lists. Since Kubernetes 1.37, it also compresses a watch that starts with a
 * list. A caller may choose the encoding itself.
 */
function mayBeCompressed({ method, headers }: Omit<ExchangeRequest, "pool">, pool: Pool): boolean {
  return method === "GET" && (pool === "requests" || pool === "watches") && headers["accept-encoding"] === undefined;
}

/** Settles like `work`, or rejects with the signal's reason after an abort. `work` continues. */
async function untilAborted<R>(work: Promise<R>, signal: AbortSignal | undefined): Promise<R> {
  if (!signal) return work;
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  signal.addEventListener("abort", abort, { once: true });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

/** The URL of an API server behind a gateway may contain a path. */
function pathUnder(server: URL, path: string): string {
  return server.pathname === "/" ? path : `${server.pathname.replace(/\/$/, "")}${path}`;
}

type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface ExchangeOptions {
  readonly server: string;
  readonly pool: Pool;
  readonly clock: Clock;
  readonly onSettled: () => void;
}

/** Turns the callbacks of undici for one request into a promise of a response. */
class UndiciExchange implements Dispatcher.DispatchHandler {
  readonly request: Omit<ExchangeRequest, "pool">;
  readonly options: ExchangeOptions;
  readonly response: PromiseWithResolvers<ExchangeResponse> = Promise.withResolvers();
  /** Monotonic time of the start or of the latest data. */
  lastDataAt: number;
  /** Set if the signal, `beforeSend` or `close` ended the request. Replaces the error of undici. */
  #cancellation: { readonly error: unknown } | undefined;
  #controller: Dispatcher.DispatchController | undefined;
  #body: ResponseBody | undefined;

  constructor(request: Omit<ExchangeRequest, "pool">, options: ExchangeOptions) {
    this.request = request;
    this.options = options;
    this.lastDataAt = options.clock.monotonic();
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
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, headers: Headers): void {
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

  /** Fails the request with this error. undici cannot remove a request that still waits for a connection, so `onRequestStart` aborts it. */
  cancel(error: Error): void {
    this.#cancellation = { error };
    if (this.#controller) this.#controller.abort(error);
    else this.response.reject(error);
  }

  readonly #abort = (): void => this.cancel(this.request.signal?.reason as Error);

  #settled(): void {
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
