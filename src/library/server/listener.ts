import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, isIPv4, isIPv6 } from "node:net";
import { type Clock, type Log, messageOf, noopLog, StalewatchError, systemClock } from "../base/index.ts";
import type { ServingCertificate } from "./certificate.ts";
import { Connections } from "./connections.ts";

export interface BindAddress {
  /** Undefined for all interfaces. */
  readonly host: string | undefined;
  /** 0 for a free port. */
  readonly port: number;
}

/**
 * Parses a bind address in the format of Kubernetes components: ":8443", "127.0.0.1:8080" or "[::1]:0". Returns undefined for "0", which
 * turns the listener off. Throws `BAD_ADDRESS`.
 */
export function parseBindAddress(text: string, setBy: string): BindAddress | undefined {
  if (text === "0") return undefined;
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const [, bracketed, plain, digits] = match ?? [];
  const port = Number(digits);
  if (!match || port > 65_535 || (bracketed !== undefined && !isIPv6(bracketed))) {
    throw new StalewatchError(
      "BAD_ADDRESS",
      `${setBy}: invalid address "${text}"`,
      'use a format like "127.0.0.1:8080", "[::1]:8080" or ":8080", or "0" to turn the listener off',
    );
  }
  return { host: bracketed ?? (plain === "" ? undefined : plain), port };
}

/** True if only this machine, or in a cluster this pod, can reach the address. */
export function isLoopback({ host }: BindAddress): boolean {
  if (host === undefined) return false;
  return host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."));
}

function authorityOf(host: string, port: number): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

export interface ListenerOptions {
  /** Used in the log and in errors: "metrics", "health" or "status". */
  name: string;
  /** The flag or option that sets `address`. Errors name it. */
  setBy: string;
  /** In the format of `parseBindAddress`. */
  address: string;
  handler: RequestListener;
  /** Serves HTTPS with it. Defaults to plain HTTP. */
  certificate?: ServingCertificate | undefined;
  clock?: Clock;
  log?: Log;
}

/**
 * Limits slow clients. The keep-alive is longer than a one-minute scrape interval, so that Prometheus can reuse its
 * connection.
 */
const TIMEOUTS = { headersTimeout: 10_000, requestTimeout: 30_000, keepAliveTimeout: 75_000 };
const OPTIONS = {
  ...TIMEOUTS,
  // Send every request to our handler. Any that Node rejected itself would bypass the limits in connections.ts.
  requireHostHeader: false,
  // Node parses all pipelined requests in one read, even after we've closed the connection. This halves that cost.
  optimizeEmptyRequests: true,
};

/** An HTTP server that logs its address, and that closes in time even if clients keep their connections open. */
export class Listener {
  readonly #server: Server;
  readonly #clock: Clock;
  /** The URL on this machine, such as `http://127.0.0.1:8080`. */
  readonly url: string;
  #closing: Promise<void> | undefined;

  private constructor(
    server: Server,
    url: string,
    { name, handler, clock = systemClock, log = noopLog }: ListenerOptions,
  ) {
    this.#server = server;
    this.url = url;
    this.#clock = clock;
    const respond: RequestListener = (request, response) => {
      if (this.#closing) response.setHeader("connection", "close");
      // During shutdown, close the connection after this response. It would otherwise stay open for the next request.
      response.once("close", () => this.#closing && setImmediate(() => server.closeIdleConnections()));
      handler(request, response);
    };
    new Connections(name, respond, { clock, log }).serve(server);
  }

  /**
   * Starts the server. Returns undefined if the address is "0". Rejects with `BAD_ADDRESS`, `ADDRESS_IN_USE` or `LISTEN_FAILED`.
   */
  static async open(options: ListenerOptions): Promise<Listener | undefined> {
    const address = parseBindAddress(options.address, options.setBy);
    if (!address) return undefined;
    const server = createServerWith(options.certificate);
    await once(server.listen(address), "listening").catch((error: NodeJS.ErrnoException) => {
      throw listenError(error, options);
    });
    const { address: host, port } = server.address() as AddressInfo;
    const url = `${options.certificate ? "https" : "http"}://${authorityOf(address.host === undefined ? "127.0.0.1" : host, port)}`;
    (options.log ?? noopLog).info("Listening", { listener: options.name, address: authorityOf(host, port), url });
    return new Listener(server, url, options);
  }

  /** Accepts no more requests and waits for those in progress. Closes all connections after `deadlineMs`. */
  close(deadlineMs: number): Promise<void> {
    return (this.#closing ??= this.#close(deadlineMs));
  }

  async #close(deadlineMs: number): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    const deadline = this.#clock.setTimer(() => this.#server.closeAllConnections(), deadlineMs);
    await closed;
    deadline.cancel();
  }
}

function createServerWith(certificate: ServingCertificate | undefined): Server {
  if (!certificate) return createServer(OPTIONS);
  const server = createTlsServer({ ...OPTIONS, handshakeTimeout: TIMEOUTS.headersTimeout });
  certificate.addTo(server);
  return server;
}

function listenError(error: NodeJS.ErrnoException, { setBy, address }: ListenerOptions): StalewatchError {
  if (error.code === "EADDRINUSE") {
    return new StalewatchError(
      "ADDRESS_IN_USE",
      `${setBy}: ${address} is already in use`,
      "stop the other process, or use another port",
    );
  }
  const remedy = error.code === "EACCES" ? "use port 1024 or higher" : "use an address of this machine";
  return new StalewatchError("LISTEN_FAILED", `${setBy}: cannot listen on ${address} (${messageOf(error)})`, remedy);
}
