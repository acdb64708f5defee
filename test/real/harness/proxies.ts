import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { ApiProxy } from "../../../src/race/local/proxy.ts";
import { bodyOf, delayed } from "../../../src/race/trial/index.ts";
import {
  type ExchangeRequest,
  type ExchangeResponse,
  systemClock,
  whenAborted,
} from "../../../src/library/base/index.ts";
import type { ClusterAccess } from "./cluster-access.ts";
import { pause } from "./daemon.ts";

export interface DelayingProxyOptions {
  /** Plural names of the delayed resource types, such as "pods". */
  resource: string | readonly string[];
  delayMs: number;
}

interface Watch {
  readonly broken: AbortController;
  isSilent: boolean;
}

/** An HTTPS proxy for the API server with admin permissions. It can delay, block or break the watches of some resource types, and delay all other responses. */
export class DelayingProxy implements AsyncDisposable {
  /** Delay of current and future watches. Chunks that are already waiting keep their time. */
  delayMs: number;
  /** Delay of the responses to all requests except watches. */
  responseDelayMs = 0;
  /** Answers new watches of these resource types with 403, as if a role lacked that verb. */
  forbidsWatches = false;
  readonly #held: readonly string[];
  readonly #upstream: URL;
  readonly #agent: Agent;
  readonly #watches = new Set<Watch>();
  #proxy!: ApiProxy;
  #refusal: Pick<ExchangeResponse, "status" | "headers"> | undefined;

  private constructor(access: ClusterAccess, options: DelayingProxyOptions) {
    this.delayMs = options.delayMs;
    this.#held = [options.resource].flat();
    this.#upstream = new URL(access.server);
    const { cert, key } = access.admin;
    this.#agent = new Agent({ ca: access.authority.ca.cert, cert, key, keepAlive: true });
  }

  static async start(access: ClusterAccess, options: DelayingProxyOptions): Promise<DelayingProxy> {
    const proxy = new DelayingProxy(access, options);
    const { cert, key } = access.authority.issue("proxy");
    proxy.#proxy = await ApiProxy.start({
      upstream: { exchange: (sent) => proxy.#exchange(sent) },
      identity: { cert, key },
      isAuthorized: () => true,
    });
    return proxy;
  }

  /** The `server` for a kubeconfig. */
  get server(): string {
    return this.#proxy.url;
  }

  /** Breaks the open watches of these resource types. */
  cut(): void {
    for (const { broken } of this.#watches) broken.abort();
  }

  /** Keeps the open watches of these resource types connected but sends nothing. `cut` ends them. New watches work. */
  halfOpen(): void {
    for (const watch of this.#watches) watch.isSilent = true;
  }

  /** Breaks all connections, and responds to every request with this status until `accept` is called. */
  refuse(status: number, headers: ExchangeResponse["headers"] = {}): void {
    this.#refusal = { status, headers };
    this.#proxy.closeConnections();
  }

  accept(): void {
    this.#refusal = undefined;
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    await this.#proxy[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #exchange({ method, path, headers, body = "", signal: gone }: ExchangeRequest): Promise<ExchangeResponse> {
    if (this.#refusal) return { ...this.#refusal, body: bodyOf(Buffer.alloc(0)) };
    const url = new URL(path, this.#upstream);
    const isHeld = isWatch(url) && url.pathname.split("/").some((part) => this.#held.includes(part));
    if (isHeld && this.forbidsWatches) return { status: 403, headers: {}, body: bodyOf(Buffer.alloc(0)) };
    const broken = new AbortController();
    const signal = gone ? AbortSignal.any([gone, broken.signal]) : broken.signal;
    // Otherwise Node does not send the body of a DELETE.
    const length = { "content-length": Buffer.byteLength(body) };
    const outgoing = request(url, { method, headers: { ...headers, ...length }, agent: this.#agent, signal });
    outgoing.on("error", () => broken.abort()).end(body);
    const [response] = (await once(outgoing, "response")) as [IncomingMessage];
    response.on("error", () => broken.abort());
    const head = { status: response.statusCode ?? 502, headers: response.headers as ExchangeResponse["headers"] };
    if (!isWatch(url) && this.responseDelayMs > 0) await pause(this.responseDelayMs);
    return { ...head, body: isHeld ? this.#hold(response, broken, signal) : response };
  }

  async *#hold(response: IncomingMessage, broken: AbortController, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const watch: Watch = { broken, isSilent: false };
    this.#watches.add(watch);
    try {
      for await (const chunk of delayed(response, { clock: systemClock, delayMs: () => this.delayMs, signal })) {
        if (!watch.isSilent) yield chunk;
      }
      if (watch.isSilent) await whenAborted(signal);
      signal.throwIfAborted();
    } finally {
      this.#watches.delete(watch);
    }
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
