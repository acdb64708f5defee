import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream/promises";
import type { ExchangeRequest, ExchangeResponse, Transport } from "../../library/base/index.ts";
import { readBody } from "../../library/kube/index.ts";
import type { KeyPair } from "../../library/server/index.ts";
import { type RunAccess, bodyOf, MAX_BODY_BYTES, PROXY_NAME } from "../trial/index.ts";

export interface ProxyOptions {
  readonly upstream: Pick<Transport, "exchange">;
  readonly identity: KeyPair;
  /** Whether a request with this Authorization header may pass. */
  readonly isAuthorized: (authorization: string | undefined) => boolean;
  readonly onRefusal?: RunAccess["onRefusal"];
}

const METHODS: readonly ExchangeRequest["method"][] = ["GET", "POST", "PUT", "PATCH", "DELETE"];
/** The only headers that we forward. Credentials, impersonation and connection headers are left out on purpose. */
const REQUEST_HEADERS: readonly string[] = ["accept", "accept-encoding", "content-type", "if-none-match", "user-agent"];
const RESPONSE_HEADERS: readonly string[] = [
  "content-encoding",
  "content-type",
  "date",
  "etag",
  "retry-after",
  "warning",
];

/**
 * The API server as the program sees it: an HTTPS server on loopback that forwards authorized requests to `upstream`.
 *
 * The program's kubeconfig points here, so every request passes through the run's recorder, whatever language the
 * program is written in. Upgrades, as for exec, aren't forwarded.
 */
export class ApiProxy implements AsyncDisposable {
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(options: ProxyOptions): Promise<ApiProxy> {
    // Never close idle connections, because a client can't safely retry a write that it sent just as we closed one.
    const server = createServer({ ...options.identity, keepAliveTimeout: 0 }, (incoming, outgoing) => {
      pass(incoming, outgoing, options).catch(() => outgoing.destroy());
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    return new ApiProxy(server);
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  closeConnections(): void {
    this.#server.closeAllConnections();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), "close");
    this.closeConnections();
    await closed;
  }
}

async function pass(incoming: IncomingMessage, outgoing: ServerResponse, options: ProxyOptions): Promise<void> {
  const gone = new AbortController();
  outgoing.once("close", () => gone.abort());
  const { status, headers, body } = await respond(incoming, gone.signal, options);
  // Flush the headers, or the client of a quiet watch would wait for them until the first event.
  outgoing.writeHead(status, pickHeaders(headers, RESPONSE_HEADERS)).flushHeaders();
  await pipeline(body, outgoing);
}

async function respond(incoming: IncomingMessage, gone: AbortSignal, options: ProxyOptions): Promise<ExchangeResponse> {
  const method = METHODS.find((known) => known === incoming.method);
  const path = incoming.url ?? "/";
  const isForWatch = /[?&]watch=/.test(path);
  if (!options.isAuthorized(incoming.headers.authorization)) return refusal(401, "Unauthorized", "Unauthorized");
  // fabric8 first tries to watch over a WebSocket. If that watch ends at once, it retries with plain HTTP. After a 4xx
  // it would give up, and a 503 would cost it 20 s.
  if (incoming.headers.upgrade && isForWatch)
    return { status: 200, headers: { "content-type": "application/json" }, body: bodyOf(Buffer.alloc(0)) };
  if (!method || incoming.headers.upgrade) {
    const message = `${PROXY_NAME} does not forward this request`;
    if (method) options.onRefusal?.({ method, path }, message);
    return refusal(405, "MethodNotAllowed", message);
  }
  const body = await readBody(incoming, MAX_BODY_BYTES);
  return await options.upstream.exchange({
    method,
    path,
    headers: pickHeaders(incoming.headers, REQUEST_HEADERS),
    ...(body.length > 0 && { body }),
    pool: isForWatch ? "watches" : "requests",
    // Only cancel reads when the client leaves. A write may still be accepted, and the run has to record it.
    ...(method === "GET" && { signal: gone }),
  });
}

function pickHeaders(headers: Readonly<Record<string, unknown>>, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    names.flatMap((name) => (typeof headers[name] === "string" ? [[name, headers[name]]] : [])),
  );
}

/** Responds with a Status, as the API server would. */
export function refusal(code: number, reason: string, message: string): ExchangeResponse {
  const body = JSON.stringify({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    reason,
    code,
  });
  return { status: code, headers: { "content-type": "application/json" }, body: bodyOf(Buffer.from(body)) };
}
