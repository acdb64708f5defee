import type { Socket } from "node:net";
import type { Dispatcher } from "undici";
import {
  type Clock,
  type ExchangeRequest,
  type ExchangeResponse,
  type Transport,
  unlessAborted,
} from "../../base/index.ts";
import { ConnectionCheck, PROMPT_MS } from "./connection-check.ts";
import type { CredentialSource } from "../auth/credentials.ts";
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
  // One for a ping that stays silent, and one for the next.
  check: 2,
};

interface TransportOptions {
  readonly server: URL;
  readonly proxy: URL | undefined;
  /** Whether to ask for responses in gzip. */
  readonly compression: boolean;
  readonly credentials: CredentialSource;
  readonly clock: Clock;
}

/**
 * Sends requests over HTTP/1.1, with one connection pool per purpose, so that a burst of writes can't delay a lease
 * renewal.
 *
 * The pools last until the CA or client certificate changes, or `ConnectionCheck` reports an interruption. Suppose that
 * a NAT gateway restarts and silently drops our connections. We then open new pools, and cancel every read that has
 * been silent since, so that its watch reconnects. Once the check has proven that old connections are half-open, the
 * writes on them fail too. Their outcome is unknown, so only the caller can decide whether to repeat them.
 */
export class UndiciTransport implements Transport {
  readonly host: string;
  readonly #server: URL;
  readonly #proxy: URL | undefined;
  readonly #compression: boolean;
  readonly #credentials: CredentialSource;
  readonly #clock: Clock;
  readonly #check: ConnectionCheck;
  /** By pool, or by the name of a connection. */
  #dispatchers: Map<string, Dispatcher> = new Map();
  #fingerprint: string | undefined;
  readonly #inProgress: Set<UndiciExchange> = new Set();
  /** The open connections that may carry writes. */
  readonly #writeSockets: Set<Socket> = new Set();
  /** If the next ping is the first to fail, these are older than the interruption. */
  #watchesAtLastPing: readonly UndiciExchange[] = [];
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
      beforePing: () => this.#noteReusedSockets(),
    });
    const port = options.server.port || (options.server.protocol === "https:" ? "443" : "80");
    this.host = `${options.server.hostname}:${port}`;
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    traceUrl(this.#server, pathUnder(this.#server, request.path));
    const sentAt = this.#clock.monotonic();
    // A write usually blocks a worker, so it shouldn't have to wait for the next regular ping.
    const slowWrite =
      request.method === "GET"
        ? undefined
        : this.#clock.setTimer(() => this.#check.hurry(sentAt), PROMPT_MS, { unref: true });
    try {
      const response = await this.#exchange(request, request.pool);
      if (request.pool === "watches") this.#check.start();
      return response;
    } finally {
      slowWrite?.cancel();
    }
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
      ? this.#dispatchers.getOrInsertComputed(pool, () => this.#createDispatcher(pool, MAX_CONNECTIONS[pool], tls))
      : this.#dispatchers.getOrInsertComputed(`connection ${connection}`, () => this.#createDispatcher(pool, 1, tls));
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
      const isRead = exchange.request.method === "GET" && exchange.options.pool !== "check";
      if (isRead && exchange.lastDataAt < silentSince) exchange.cancel(this.#silentError());
    }
  }

  /**
   * Returns a function that closes the connections that have carried a response before now, and receive nothing until
   * it's called. A newer connection may have been opened after the interruption, and be waiting for a slow webhook.
   */
  #noteReusedSockets(): () => void {
    const notedAt = this.#clock.monotonic();
    const sockets = Array.from(this.#writeSockets, (socket) => ({ socket, bytesRead: socket.bytesRead }));
    const watches = this.#watchesAtLastPing;
    this.#watchesAtLastPing = [...this.#inProgress].filter(({ options }) => options.pool === "watches");
    return () => {
      // Some old connections still work, as when only one of several API servers is overloaded.
      if (watches.some(({ lastDataAt }) => lastDataAt > notedAt + PROMPT_MS)) return;
      for (const { socket, bytesRead } of sockets)
        if (bytesRead > 0 && socket.bytesRead === bytesRead) socket.destroy(this.#silentError());
    };
  }

  #silentError(): TransportFailure {
    return new TransportFailure("ConnectionLost", `${this.host}: connection stopped responding`, "");
  }

  #closedError(): TransportFailure {
    return new TransportFailure("ConnectionLost", `client of ${this.host} is closed`, "");
  }

  #createDispatcher(pool: Pool, connections: number | null, tls: TlsOptions): Dispatcher {
    const onConnected = (socket: Socket): void => {
      if (pool !== "requests" && pool !== "election") return;
      this.#writeSockets.add(socket);
      socket.once("close", () => this.#writeSockets.delete(socket));
    };
    try {
      return createAgent({ server: this.#server, proxy: this.#proxy, tls, connections, onConnected });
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
