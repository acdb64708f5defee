import { once } from "node:events";
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import { Agent, createServer as createHttpsServer, request, type Server as HttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { ClusterAccess } from "./cluster-access.ts";
import { pause } from "./daemon.ts";

export interface DelayingProxyOptions {
  /** Plural names of the delayed resource types, such as "pods". */
  resource: string | readonly string[];
  delayMs: number;
}

/** An HTTPS proxy for the API server with admin permissions. It can delay, block or break the watches of some resource types, and delay all other answers. */
export class DelayingProxy implements AsyncDisposable {
  /** Delay of current and future watches. Chunks that are already waiting keep their time. */
  delayMs: number;
  /** Delay of the answers to all requests except watches. */
  answerDelayMs = 0;
  readonly #held: readonly string[];
  readonly #server: HttpsServer;
  readonly #upstream: URL;
  readonly #agent: Agent;
  readonly #watches = new Set<ServerResponse>();
  readonly #silent = new WeakSet<ServerResponse>();
  #refusal: { status: number; headers: OutgoingHttpHeaders } | undefined;

  private constructor(access: ClusterAccess, options: DelayingProxyOptions) {
    this.delayMs = options.delayMs;
    this.#held = [options.resource].flat();
    this.#upstream = new URL(access.server);
    const { cert, key } = access.admin;
    this.#agent = new Agent({ ca: access.authority.ca.cert, cert, key, keepAlive: true });
    const identity = access.authority.issue("proxy");
    this.#server = createHttpsServer({ cert: identity.cert, key: identity.key }, (incoming, outgoing) => {
      this.#pass(incoming, outgoing);
    });
  }

  static async start(access: ClusterAccess, options: DelayingProxyOptions): Promise<DelayingProxy> {
    const proxy = new DelayingProxy(access, options);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  /** The `server` for a kubeconfig. */
  get server(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Breaks the open watches of these resource types. */
  cut(): void {
    for (const watch of this.#watches) watch.destroy();
  }

  /** Keeps the open watches of these resource types connected but sends nothing. `cut` ends them. New watches work. */
  halfOpen(): void {
    for (const watch of this.#watches) this.#silent.add(watch);
  }

  /** Breaks all connections, and answers every request with this status until `accept` is called. */
  refuse(status: number, headers: OutgoingHttpHeaders = {}): void {
    this.#refusal = { status, headers };
    this.#server.closeAllConnections();
  }

  accept(): void {
    this.#refusal = undefined;
  }

  async stop(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#agent.destroy();
    await once(this.#server, "close");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  #pass(incoming: IncomingMessage, outgoing: ServerResponse): void {
    const { method, url = "/" } = incoming;
    if (this.#refusal) {
      outgoing.writeHead(this.#refusal.status, this.#refusal.headers).end();
      return;
    }
    const headers = { ...incoming.headers, host: this.#upstream.host };
    const upstream = request(new URL(url, this.#upstream), { method: method ?? "GET", headers, agent: this.#agent });
    incoming.pipe(upstream);
    upstream.on("error", () => outgoing.destroy());
    const respond = (answer: IncomingMessage): void => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
      // A client of a quiet watch waits for them.
      outgoing.flushHeaders();
      if (this.#holdsBack(url)) this.#delay(answer, outgoing);
      else answer.pipe(outgoing);
    };
    upstream.on("response", (answer) => {
      if (this.answerDelayMs === 0 || isWatch(new URL(url, this.#upstream))) respond(answer);
      else setTimeout(respond, this.answerDelayMs, answer);
    });
    outgoing.on("close", () => upstream.destroy());
  }

  #delay(answer: IncomingMessage, outgoing: ServerResponse): void {
    this.#watches.add(outgoing);
    outgoing.on("close", () => this.#watches.delete(outgoing));
    let last = Promise.resolve();
    const later = (act: () => void): void => {
      const due = performance.now() + this.delayMs;
      last = last.then(async () => {
        await pause(Math.max(0, due - performance.now()));
        if (!this.#silent.has(outgoing) && !outgoing.destroyed) act();
      });
    };
    answer.on("data", (chunk: Buffer) => later(() => outgoing.write(chunk)));
    answer.on("end", () => later(() => outgoing.end()));
    answer.on("error", () => outgoing.destroy());
  }

  #holdsBack(url: string): boolean {
    const parsed = new URL(url, this.#upstream);
    return isWatch(parsed) && parsed.pathname.split("/").some((part) => this.#held.includes(part));
  }
}

function isWatch({ searchParams }: URL): boolean {
  return ["true", "1"].includes(searchParams.get("watch") ?? "");
}

/**
 * A TCP proxy between a client and the API server, so that the client's own certificate is used. Simulates network failures in which
 * connections stay open but transfer nothing.
 */
export class TcpProxy implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #silent = new WeakSet<Socket>();
  #disconnected = false;
  #received = 0;

  private constructor(access: Pick<ClusterAccess, "server">) {
    const { hostname, port } = new URL(access.server);
    this.#server = createServer({ pauseOnConnect: true }, (client) => {
      const upstream = connect(Number(port), hostname);
      for (const [from, to] of [
        [client, upstream],
        [upstream, client],
      ] as const) {
        this.#sockets.add(from);
        const isSilent = (): boolean => this.#disconnected || this.#silent.has(from);
        from.on("data", (bytes) => void (isSilent() || to.write(bytes)));
        from.on("close", () => this.#sockets.delete(from) && !isSilent() && to.destroy());
        from.on("error", () => from.destroy());
      }
      upstream.on("data", (bytes) => void (this.#received += bytes.length));
      client.resume();
    });
  }

  static async start(access: Pick<ClusterAccess, "server">): Promise<TcpProxy> {
    const proxy = new TcpProxy(access);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  /** The `server` for a kubeconfig. */
  get server(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Bytes that the API server has sent, including those of TLS. */
  get received(): number {
    return this.#received;
  }

  /** Silences the open connections. New ones work. */
  halfOpen(): void {
    for (const socket of this.#sockets) this.#silent.add(socket);
  }

  /** Silences all connections. Cannot be undone. */
  disconnect(): void {
    this.#disconnected = true;
  }

  /** Breaks the open connections. New ones work. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.cut();
    await once(this.#server, "close");
  }
}
