import type { Dispatcher } from "undici";
import {
  type Clock,
  type ExchangeRequest,
  type ExchangeResponse,
  getOrCreate,
  type Transport,
  unlessAborted,
} from "../../base/index.ts";
import { ConnectionCheck } from "./connection-check.ts";
import type { Credentials } from "../auth/credentials.ts";
import { requestError } from "../errors.ts";
import { traceUrl } from "../request-span.ts";
import { gunzipped } from "./response-body.ts";
import { createAgent } from "./agent.ts";
import { type Pool, UndiciExchange } from "./exchange.ts";
import { describeFailure, TransportFailure } from "./failure.ts";
import type { TlsOptions } from "./trust.ts";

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
 * Sends requests over HTTP/1.1, with one connection pool per purpose, so that a burst of writes can't delay a lease
 * renewal.
 *
 * The pools last until the CA or client certificate changes, or `ConnectionCheck` reports an interruption. Suppose that
 * a NAT gateway restarts and silently drops our connections. We then open new pools, and cancel every read that has
 * been silent since, so that its watch reconnects.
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
    traceUrl(this.#server, pathUnder(this.#server, request.path));
    const response = await this.#exchange(request, request.pool);
    if (request.pool === "watches") this.#check.start();
    return response;
  }

  async #exchange(request: Omit<ExchangeRequest, "pool">, pool: Pool): Promise<ExchangeResponse> {
    const { headers, tls, fingerprint } = await unlessAborted(this.#credentials.current(), request.signal);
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
      // While a request has one of these timeouts, undici wakes the process twice per second. The exchange has its own.
      headersTimeout: 0,
      bodyTimeout: 0,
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
      ? getOrCreate(this.#dispatchers, pool, () => this.#createDispatcher(MAX_CONNECTIONS[pool], tls))
      : getOrCreate(this.#dispatchers, `connection ${connection}`, () => this.#createDispatcher(1, tls));
  }

  /**
   * Makes new requests use new connections. The old pools close once their requests end, which can take minutes for a
   * watch.
   */
  #retirePools(): void {
    for (const dispatcher of this.#dispatchers.values()) void dispatcher.close();
    this.#dispatchers = new Map();
  }

  /** Any response proves that the connection works, even a 403. */
  async #ping(signal: AbortSignal): Promise<void> {
    const { body } = await this.#exchange({ method: "GET", path: "/livez", headers: {}, signal }, "check");
    for await (const _ of body); // frees the connection
  }

  #replaceConnections(silentSince: number): void {
    this.#retirePools();
    for (const exchange of this.#inProgress) {
      // A write may already have reached the API server, so we leave it to its own timeout.
      if (exchange.request.method === "GET" && exchange.lastDataAt < silentSince)
        exchange.cancel(new TransportFailure("ConnectionLost", `${this.host}: connection stopped responding`, ""));
    }
  }

  #closedError(): TransportFailure {
    return new TransportFailure("ConnectionLost", `client of ${this.host} is closed`, "");
  }

  #createDispatcher(connections: number | null, tls: TlsOptions): Dispatcher {
    try {
      return createAgent({ server: this.#server, proxy: this.#proxy, tls, connections });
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

/** The URL of an API server behind a gateway may contain a path. */
function pathUnder(server: URL, path: string): string {
  return server.pathname === "/" ? path : `${server.pathname.replace(/\/$/, "")}${path}`;
}
