import { once } from "node:events";
import {
  type ClientHttp2Session,
  connect,
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import type { ClusterAccess } from "./cluster-access.ts";

/** Headers of HTTP/1.1 that HTTP/2 forbids, and its own. */
const NOT_PASSED = /^(:.*|connection|host|keep-alive|transfer-encoding)$/;

/** Below the limit of the API server. A client with more requests then opens another connection, instead of waiting in the proxy. */
const SETTINGS = { maxConcurrentStreams: 90 };

interface Watch {
  readonly userAgent: string;
  readonly resource: string;
  /** False if it receives only metadata or tables. */
  readonly isOfObjects: boolean;
  readonly connection: object;
  freeze(): void;
  /** What it has missed meanwhile is lost. */
  thaw(): void;
  /** Sends each event that contains this text that many more times, which spares the API server the writes. */
  repeat(text: string, times: number): void;
}

/**
 * A proxy for one API server with admin permissions, which can freeze single watches. Unlike with `DelayingProxy`, the requests of one
 * connection stay on one connection, and clients can use HTTP/2.
 */
export class FreezingProxy implements AsyncDisposable {
  readonly isReady = true;
  /** Set, it rejects each new GET with this status, as a gateway does. */
  statusOfReads: number | undefined;
  /** Applies to new watches. */
  allowsBookmarks = true;
  /** Applies to new requests. Kubernetes 1.37 compresses watches, which hides their events from `repeat`. */
  allowsCompression = true;
  readonly #frozenConnections = new WeakSet<object>();
  readonly #server: Http2SecureServer;
  readonly #connect: () => ClientHttp2Session;
  readonly #upstreams = new WeakMap<object, ClientHttp2Session>();
  readonly #sockets = new Set<Socket>();
  readonly #watches = new Set<Watch>();

  private constructor({ authority, admin }: ClusterAccess, server: string) {
    this.#connect = () => connect(server, { ca: authority.ca.cert, cert: admin.cert, key: admin.key });
    const { cert, key } = authority.issue("proxy");
    this.#server = createSecureServer({ cert, key, allowHTTP1: true, settings: SETTINGS }, (incoming, outgoing) => {
      this.#pass(incoming, outgoing);
    });
    this.#server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket.on("close", () => this.#sockets.delete(socket)));
    });
  }

  static async start(access: ClusterAccess, server: string): Promise<FreezingProxy> {
    const proxy = new FreezingProxy(access, server);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** The open watches of a client for this plural name. A frozen watch stays connected, but receives nothing, not even its end. */
  watchesOf(userAgent: RegExp, resource: string): Watch[] {
    return [...this.#watches].filter((watch) => watch.resource === resource && userAgent.test(watch.userAgent));
  }

  /** Freezes each open watch, and each later watch on its connection. Other requests and new connections work. */
  freezeConnections(): void {
    for (const watch of this.#watches) {
      this.#frozenConnections.add(watch.connection);
      watch.freeze();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await once(this.#server, "close");
  }

  #pass(incoming: Http2ServerRequest, outgoing: Http2ServerResponse): void {
    if (this.statusOfReads && incoming.method === "GET") return void outgoing.writeHead(this.statusOfReads).end();
    const upstream = this.#upstreamOf(incoming);
    if (upstream.closed || upstream.destroyed) return void outgoing.destroy();
    const path = this.allowsBookmarks ? incoming.url : incoming.url.replace("Bookmarks=true", "Bookmarks=false");
    const encoding = this.allowsCompression ? {} : { "accept-encoding": "identity" };
    const headers = { ...passed(incoming.headers), ...encoding, ":method": incoming.method, ":path": path };
    const request = upstream.request(headers, { endStream: false });
    incoming.pipe(request);
    request.on("error", () => outgoing.destroy());
    outgoing.on("close", () => request.destroy());
    request.on("response", (response) => {
      // A client of a quiet watch waits for the headers, which HTTP/1.1 sends only with the first write.
      outgoing.writeHead(response[":status"] ?? 502, passed(response)).write("");
      request.pipe(outgoing);
      const { pathname, searchParams } = new URL(incoming.url, "https://localhost");
      if (!["true", "1"].includes(searchParams.get("watch") ?? "")) return;
      const watch = {
        userAgent: incoming.headers["user-agent"] ?? "",
        resource: pathname.split("/").at(-1) ?? "",
        isOfObjects: !incoming.headers.accept?.includes(";as="),
        freeze: () => void request.unpipe(outgoing).resume(),
        thaw: () => void request.unpipe(outgoing).pipe(outgoing),
        repeat(text: string, times: number) {
          request.on("data", (chunk: Buffer) => chunk.includes(text) && outgoing.write(String(chunk).repeat(times)));
        },
        connection: upstream,
      };
      if (this.#frozenConnections.has(upstream)) watch.freeze();
      this.#watches.add(watch);
      outgoing.on("close", () => this.#watches.delete(watch));
    });
  }

  #upstreamOf(incoming: Http2ServerRequest): ClientHttp2Session {
    const connection = (incoming.httpVersionMajor === 2 && incoming.stream.session) || incoming.socket;
    const known = this.#upstreams.get(connection);
    // The API server closes a connection that stays idle.
    if (known && !known.destroyed) return known;
    const upstream = this.#connect();
    upstream.on("error", () => connection.destroy());
    connection.once("close", () => upstream.destroy());
    this.#upstreams.set(connection, upstream);
    return upstream;
  }
}

function passed<T>(headers: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !NOT_PASSED.test(name)));
}
