import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";

interface Backend {
  readonly port: number;
  readonly isReady: boolean;
}

/** A TCP load balancer on loopback. It gives each new connection to the next backend that is ready. */
export class Balancer implements AsyncDisposable {
  readonly #server: Server = createServer({ noDelay: true }, (client) => this.#pass(client));
  readonly #clients = new Set<Socket>();
  #backends: readonly Backend[];
  #turn = 0;

  private constructor(backends: readonly Backend[]) {
    this.#backends = backends;
  }

  static async start(port: number, backends: readonly Backend[]): Promise<Balancer> {
    const balancer = new Balancer(backends);
    await once(balancer.#server.listen(port, "127.0.0.1"), "listening");
    return balancer;
  }

  /** Breaks all connections, and gives new ones to these backends. */
  switchTo(backends: readonly Backend[]): void {
    this.#backends = backends;
    for (const client of this.#clients) client.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.switchTo([]);
    await once(this.#server, "close");
  }

  #pass(client: Socket): void {
    const ready = this.#backends.filter(({ isReady }) => isReady);
    const backend = ready[this.#turn++ % ready.length];
    if (!backend) return void client.destroy();
    const upstream = connect({ port: backend.port, host: "127.0.0.1", noDelay: true });
    this.#clients.add(client);
    client.pipe(upstream).pipe(client);
    client.on("error", () => client.destroy());
    client.on("close", () => {
      this.#clients.delete(client);
      upstream.destroy();
    });
    upstream.on("error", () => client.destroy()).on("close", () => client.destroySoon());
  }
}
