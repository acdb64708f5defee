import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { connect, createSecureContext } from "node:tls";
import type { ClusterAccess } from "../../test/real/harness/cluster-access.ts";

/** The first line of a request. Clients write it in one piece. */
const REQUEST_LINE = /^[A-Z]+ \S+ HTTP\/1\.1\r$/gm;

/**
 * Counts the requests to an API server, and passes them on with admin permissions. Clients connect without TLS, because on a busy machine
 * the handshakes for a hundred watches would time out.
 */
export class CountingProxy implements AsyncDisposable {
  requests = 0;
  readonly #server: Server;
  readonly #sockets: Set<Socket> = new Set();

  private constructor({ server, authority, admin: { cert, key } }: ClusterAccess) {
    const { hostname, port } = new URL(server);
    const secureContext = createSecureContext({ ca: authority.ca.cert, cert, key });
    this.#server = createServer((client) => {
      const upstream = connect({ host: hostname, port: Number(port), secureContext });
      client.on("data", (bytes: Buffer) => {
        this.requests += bytes.toString("latin1").match(REQUEST_LINE)?.length ?? 0;
      });
      this.#forward(client, upstream);
      this.#forward(upstream, client);
    });
  }

  static async start(access: ClusterAccess): Promise<CountingProxy> {
    const proxy = new CountingProxy(access);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  /** The `server` for a kubeconfig. */
  get server(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await once(this.#server, "close");
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.pipe(to);
    from.on("error", () => to.destroy());
    from.on("close", () => this.#sockets.delete(from));
  }
}
