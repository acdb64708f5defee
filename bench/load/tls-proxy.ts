import { once } from "node:events";
import { type IncomingHttpHeaders, request as sendRequest } from "node:http";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { parse, stringify } from "yaml";
import { Authority } from "../../test/real/harness/authority.ts";

/** For this long, kube-apiserver keeps an idle connection open. Node's 5 s would burden only a client that does not use HTTP/2. */
const IDLE_TIMEOUT_MS = 90_000;

/** HTTP/2 forbids them. */
const CONNECTION_HEADERS: ReadonlySet<string> = new Set(["connection", "keep-alive", "transfer-encoding"]);

/**
 * Serves the API server of a kubeconfig over TLS until this process ends, and returns a kubeconfig for that. Like a real API server, it
 * offers HTTP/2 and HTTP/1.1. The certificates go into the folder.
 */
export async function serveOverTls(kubeconfig: string, folder: string): Promise<string> {
  const config = parse(kubeconfig) as { clusters: [{ cluster: { server: string; [field: string]: unknown } }] };
  const [entry] = config.clusters;
  const plainUrl = entry.cluster.server;
  const authority = new Authority(folder);
  const { cert, key } = authority.issue("kube-apiserver");
  const settings = { cert, key, allowHTTP1: true, http1Options: { keepAliveTimeout: IDLE_TIMEOUT_MS } };
  const server = createSecureServer(settings, (request, response) => {
    const options = { method: request.method, headers: forwardable(request.headers) };
    const forwarded = sendRequest(`${plainUrl}${request.url}`, options, (reply) => {
      response.writeHead(reply.statusCode ?? 502, forwardable(reply.headers));
      response.write(""); // sends the headers of a watch that has no event yet
      if (response.destroyed) reply.destroy();
      else pipeline(reply, response, () => {}); // A client may end its watch at any time.
    });
    forwarded.once("error", (error) => response.destroy(error));
    request.pipe(forwarded);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  entry.cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority": authority.ca.certFile };
  return stringify(config);
}

function forwardable(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(
    Object.entries(headers).filter(([name]) => !name.startsWith(":") && !CONNECTION_HEADERS.has(name)),
  );
}
