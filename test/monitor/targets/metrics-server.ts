import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";

/** Self-signed certificates, valid for a hundred years. The keys are not secret. */
export const certificates: { readonly here: Pair; readonly elsewhere: Pair } = {
  /** For localhost and 127.0.0.1. */
  here: pair("../../runtime/kube/tls/server"),
  /** For elsewhere.example. */
  elsewhere: pair("./tls/elsewhere"),
};

interface Pair {
  readonly certFile: string;
  readonly keyFile: string;
  /** The certificate in PEM format. */
  readonly text: string;
}

function pair(name: string): Pair {
  const path = (suffix: string): string => new URL(`${name}.${suffix}`, import.meta.url).pathname;
  return { certFile: path("crt"), keyFile: path("key"), text: readFileSync(path("crt"), "utf8") };
}

/** A /metrics endpoint on loopback, with or without TLS. */
export class MetricsServer implements AsyncDisposable {
  readonly url: URL;
  /** Number of connections since the start. */
  connections = 0;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server, scheme: string) {
    this.#server = server;
    this.url = new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`);
    server.on("connection", (socket: Socket) => {
      this.connections += 1;
      this.#sockets.add(socket);
      socket.on("error", () => {}); // the client may reset the connection
      socket.on("close", () => this.#sockets.delete(socket));
    });
  }

  static async start(response: RequestListener | string, tls?: keyof typeof certificates): Promise<MetricsServer> {
    const listener: RequestListener = (incoming, outgoing) => {
      if (typeof response === "string") outgoing.writeHead(200, { "content-type": "text/plain" }).end(response);
      else response(incoming, outgoing);
    };
    const server = tls
      ? createTlsServer(
          { cert: readFileSync(certificates[tls].certFile), key: readFileSync(certificates[tls].keyFile) },
          listener,
        )
      : createServer(listener);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return new MetricsServer(server, tls ? "https" : "http");
  }

  /** Resolves once every connection is closed. */
  async whenDisconnected(): Promise<void> {
    while (this.#sockets.size > 0) await Promise.all([...this.#sockets].map(closed));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}

function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once("close", () => resolve()));
}
