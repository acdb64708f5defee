import { once } from "node:events";
import {
  connect,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";

const WATCH = "/etcdserverpb.Watch/Watch";
const RELEASE_EVERY_MS = 20;

/** A gRPC proxy between an API server and its etcd. It delays only what etcd sends to watches, so the API server's watch cache falls behind. */
export class EtcdProxy implements AsyncDisposable {
  /** Also applies to what is already waiting. `Infinity` freezes the watches. */
  delayMs = 0;
  readonly #server: Http2Server = createServer();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #waiting: { readonly since: number; readonly send: () => void }[] = [];
  readonly #timer: NodeJS.Timeout = setInterval(() => this.#release(), RELEASE_EVERY_MS);

  private constructor(etcd: string) {
    this.#server.on("session", (session) => this.#connect(session, etcd));
  }

  static async start(etcd: string): Promise<EtcdProxy> {
    const proxy = new EtcdProxy(etcd);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  /** The value for --etcd-servers. */
  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    this.#server.close();
    for (const session of this.#sessions) session.destroy();
    await once(this.#server, "close");
  }

  #connect(session: ServerHttp2Session, etcd: string): void {
    const upstream = connect(etcd);
    this.#sessions.add(session);
    upstream.on("error", () => session.destroy()).on("close", () => session.destroy());
    session.on("error", () => upstream.destroy());
    session.on("close", () => {
      this.#sessions.delete(session);
      upstream.destroy();
    });
    session.on("stream", (stream, headers) => {
      const request = upstream.request(headers);
      const send = (act: () => void): void => this.#send(stream, headers, act);
      let trailers: IncomingHttpHeaders = {};
      stream.pipe(request);
      stream.on("error", () => request.destroy()).on("close", () => request.destroy());
      request.on("error", () => stream.destroy());
      // gRPC has its status in the trailers, or in the headers of a response without a body.
      request.on("response", (response) => {
        const endStream = "grpc-status" in response;
        send(() => stream.respond(response, { endStream, waitForTrailers: !endStream }));
      });
      request.on("data", (chunk: Buffer) => send(() => stream.write(chunk)));
      request.on("trailers", (received: IncomingHttpHeaders) => (trailers = received));
      request.on("end", () => send(() => stream.end()));
      stream.on("wantTrailers", () => stream.sendTrailers(trailers));
    });
  }

  #send(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, act: () => void): void {
    const send = (): void => void (stream.closed || stream.destroyed || act());
    if (headers[":path"] !== WATCH) return send();
    this.#waiting.push({ since: performance.now(), send });
    this.#release();
  }

  #release(): void {
    const due = performance.now() - this.delayMs;
    while (this.#waiting[0] && this.#waiting[0].since <= due) this.#waiting.shift()?.send();
  }
}
