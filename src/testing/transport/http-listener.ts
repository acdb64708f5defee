import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse as NodeResponse, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { stringify } from "yaml";
import type { ServerRequest, ServerResponse } from "../api/request.ts";

type Handle = (request: Omit<ServerRequest, "replica">) => Promise<ServerResponse>;

/** Serves the embedded API server on a loopback port. */
export class HttpListener {
  readonly url: string;
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** Rejects if the port is in use. */
  static async start(port: number, handle: Handle): Promise<HttpListener> {
    const server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
      respond(handle, request, response).catch((error: unknown) => response.destroy(error as Error));
    });
    await once(server.listen(port, "127.0.0.1"), "listening");
    return new HttpListener(server);
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }
}

async function respond(handle: Handle, request: IncomingMessage, response: NodeResponse): Promise<void> {
  const { status, headers, body } = await handle({
    method: request.method ?? "GET",
    path: request.url ?? "/",
    headers: request.headers as Record<string, string | undefined>,
    body: await buffer(request),
  });
  if (body instanceof Uint8Array) {
    response.writeHead(status, { ...headers, "content-length": body.length });
    response.end(body);
    return;
  }
  response.writeHead(status, headers);
  response.flushHeaders();
  // The pipeline would notice only with the next chunk that the client has left.
  response.once("close", () => void body[Symbol.asyncIterator]().return?.());
  await pipeline(body, response);
}

/** Returns a kubeconfig with one context and no credentials. */
export function kubeconfigFor(server: string): string {
  const name = "embedded";
  return stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name, cluster: { server, "insecure-skip-tls-verify": true } }],
    users: [{ name, user: {} }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: "default" } }],
    "current-context": name,
  });
}
