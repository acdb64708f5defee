import { type IncomingMessage, request as send, type RequestListener, type ServerResponse } from "node:http";
import { onTestFinished } from "vitest";
import { LoopbackServer } from "../library/kube/loopback-server.ts";

/** Returns the URL of a server that runs until the end of the test. */
export async function serve(respond: RequestListener, options: { tls?: boolean } = {}): Promise<string> {
  const server = await LoopbackServer.start(respond, options);
  onTestFinished(() => server[Symbol.asyncDispose]());
  return server.url;
}

/** Responds like a proxy for the server at `origin`. A header that the caller has set stays. */
export function forward(origin: string | undefined, request: IncomingMessage, response: ServerResponse): void {
  const { url = "/", method, headers } = request;
  const sent = send(new URL(url, origin), { method, headers }, (reply) => {
    response.writeHead(reply.statusCode ?? 500, { ...reply.headers, ...response.getHeaders() }).flushHeaders();
    reply.on("error", () => response.destroy()).pipe(response);
  });
  response.on("close", () => sent.destroy());
  request.pipe(sent.on("error", () => response.destroy()));
}
