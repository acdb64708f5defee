import type { IncomingMessage, RequestListener, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { AppEnv } from "./api.ts";
import { ClosedConnections } from "./closed-connections.ts";

/** A Prometheus pair, the kubelet and a person with curl need about five. */
const MAX_CONNECTIONS = 256;
/** Longer than any scrape timeout. */
const RESPONSE_TIMEOUT_MS = 60_000;

interface Connection {
  /** First the TCP socket, then, with HTTPS, the TLS socket. */
  socket: Socket;
  isResponding: boolean;
  /** Starts the next request, which arrived before the current response was sent. */
  next: (() => void) | undefined;
}

/**
 * Limits how much memory a server's clients can tie up. Suppose that a port scanner opens 1,000 connections and leaves
 * them idle: Prometheus must still get through.
 *
 * The number of connections is capped. A new one replaces the one that has been idle the longest, or else the slowest
 * reader. A response must be read within a minute. Each connection may have one request in progress and one waiting. We
 * disconnect clients that pipeline more, because Node parses and keeps thousands of requests if they arrive together.
 *
 * Node's own limits don't do this: `maxConnections` refuses the new connection, so idle ones lock Prometheus out,
 * `maxRequestsPerSocket` also counts completed requests, and `timeout` restarts whenever the client reads.
 */
export class Connections {
  /** Ordered from least to most recently active. An entry ends when its socket closes. */
  readonly #connections: Map<string, Connection> = new Map();
  readonly #handler: RequestListener;
  readonly #clock: AppEnv["clock"];
  readonly #closed: ClosedConnections;

  constructor(listener: string, handler: RequestListener, env: AppEnv) {
    this.#handler = handler;
    this.#clock = env.clock;
    this.#closed = new ClosedConnections(listener, env);
  }

  /** Handles all requests to the server. */
  serve(server: Server): void {
    server.on("connection", (socket) => this.#add(socket));
    server.on("request", (request, response) => this.#onRequest(request, response));
    // Without this listener, Node would respond to requests with an `Expect` header itself, bypassing our limits.
    server.on("checkExpectation", (request, response) => this.#onRequest(request, response));
  }

  #add(socket: Socket): void {
    if (this.#connections.size >= MAX_CONNECTIONS) {
      const all = [...this.#connections];
      const [id] = all.find(([, { isResponding }]) => !isResponding) ?? all[0] ?? [];
      this.#close(id, "too many connections");
    }
    const id = idOf(socket);
    const connection: Connection = { socket, isResponding: false, next: undefined };
    this.#connections.set(id, connection);
    socket.once("close", () => this.#connections.get(id) === connection && this.#connections.delete(id));
  }

  #close(id = "", reason: Parameters<ClosedConnections["add"]>[0]): void {
    this.#connections.get(id)?.socket.destroy();
    this.#connections.delete(id);
    this.#closed.add(reason);
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const id = idOf(request.socket);
    const connection = this.#connections.get(id);
    if (!connection) return;
    connection.socket = request.socket;
    if (connection.next) return this.#close(id, "too many pipelined requests");
    const start = (): void => this.#respond(id, connection, request, response);
    if (connection.isResponding) connection.next = start;
    else start();
  }

  #respond(id: string, connection: Connection, request: IncomingMessage, response: ServerResponse): void {
    const setResponding = (isResponding: boolean): void => {
      connection.isResponding = isResponding;
      if (this.#connections.delete(id)) this.#connections.set(id, connection);
    };
    setResponding(true);
    const timer = this.#clock.setTimer(() => this.#close(id, "client reads too slowly"), RESPONSE_TIMEOUT_MS, {
      unref: true,
    });
    response.once("close", () => {
      timer.cancel();
      setResponding(false);
      const { next } = connection;
      connection.next = undefined;
      if (!connection.socket.destroyed) next?.();
    });
    this.#handler(request, response);
  }
}

/** Identifies a connection by its addresses, which its TCP socket and its TLS socket have in common. */
function idOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
