import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";

/** Self-signed for localhost and 127.0.0.1. The key is public on purpose. */
export const certificate: string = read("tls/server.crt");
export const key: string = read("tls/server.key");

function read(name: string): string {
  return readFileSync(new URL(name, import.meta.url), "utf8");
}

export function sendJson(response: ServerResponse, body: unknown, status = 200): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}

/** An HTTP server on a loopback address that records requests and their connections. */
export class LoopbackServer implements AsyncDisposable {
  readonly url: string;
  readonly requests: { path: string; headers: IncomingMessage["headers"]; connection: number }[] = [];
  readonly #server: Server;
  readonly #sockets: Map<Socket, number> = new Map();

  private constructor(server: Server, scheme: string) {
    this.#server = server;
    this.url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const open = (socket: Socket): void => {
      this.#sockets.set(socket, this.connections);
      this.connections += 1;
      socket.on("close", () => this.#sockets.delete(socket));
    };
    server.on(scheme === "https" ? "secureConnection" : "connection", open);
    server.prependListener("request", (request: IncomingMessage) => {
      const connection = this.#sockets.get(request.socket) ?? -1;
      this.requests.push({ path: request.url ?? "", headers: request.headers, connection });
    });
  }

  /** Number of connections since the start. */
  connections = 0;

  /** Number of open connections. */
  get open(): number {
    return this.#sockets.size;
  }

  static async start(
    handle: RequestListener,
    options: { tls?: boolean; needsCertificate?: boolean } = {},
  ): Promise<LoopbackServer> {
    const clients = options.needsCertificate && { requestCert: true, ca: certificate };
    const server = options.tls ? createTlsServer({ cert: certificate, key, ...clients }, handle) : createServer(handle);
    server.keepAliveTimeout = 120_000;
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return new LoopbackServer(server, options.tls ? "https" : "http");
  }

  /** Resolves when no connection is open. */
  async whenClosed(): Promise<void> {
    while (this.open > 0) await Promise.all([...this.#sockets.keys()].map((socket) => once(socket, "close")));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets.keys()) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}
