// Local stand-ins for the services that a release publishes to, apart from the image registry, which crane provides.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer, json } from "node:stream/consumers";
import type { Json } from "../../../real/harness/index.ts";

export interface StandIn extends AsyncDisposable {
  readonly url: string;
}

async function serve(answer: (request: IncomingMessage, response: ServerResponse) => unknown): Promise<StandIn> {
  const server = createServer((request, response) => void answer(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  };
}

/** Serves the repositories below this folder for fetching and pushing, with Git's own CGI program. */
export function serveRepositories(folder: string): Promise<StandIn> {
  return serve(async (request, response) => {
    const [path, query] = (request.url ?? "").split("?");
    const env = {
      PATH: process.env["PATH"],
      GIT_PROJECT_ROOT: folder,
      GIT_HTTP_EXPORT_ALL: "1",
      REMOTE_USER: "release",
      REQUEST_METHOD: request.method,
      PATH_INFO: path,
      QUERY_STRING: query,
      CONTENT_TYPE: request.headers["content-type"],
      HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
    };
    const git = spawn("git", ["http-backend"], { env });
    // Git may exit before it has read the request.
    request.pipe(git.stdin).on("error", () => undefined);
    const output = await buffer(git.stdout);
    const end = output.indexOf("\r\n\r\n");
    const lines = output.toString("utf8", 0, end).split("\r\n");
    const { Status: status = "200", ...headers } = Object.fromEntries(lines.map((line) => line.split(": ")));
    response.writeHead(Number.parseInt(status, 10), headers).end(output.subarray(end + 4));
  });
}

/** An npm registry that only has the placeholder from the maintainers' guide, and never replaces a version. */
export function serveNpm(): Promise<StandIn> {
  const versions = { "0.0.0": { name: "stalewatch", version: "0.0.0" } };
  const packument = { name: "stalewatch", "dist-tags": { latest: "0.0.0" }, versions };
  const tarballs = new Map<string, Buffer>();
  return serve(async (request, response) => {
    if (request.method === "PUT") {
      const published = (await json(request)) as Json;
      if (Object.keys(published.versions).some((version) => version in versions)) return response.writeHead(403).end();
      Object.assign(versions, published.versions);
      Object.assign(packument["dist-tags"], published["dist-tags"]);
      for (const [name, { data }] of Object.entries<{ data: string }>(published["_attachments"]))
        tarballs.set(`/stalewatch/-/${name}`, Buffer.from(data, "base64"));
      return response.end("{}");
    }
    const body = request.url === "/stalewatch" ? JSON.stringify(packument) : tarballs.get(request.url ?? "");
    return response.writeHead(body ? 200 : 404).end(body);
  });
}

/** An HTTP proxy that answers these URLs with the page itself, and forwards nothing. It drops HTTPS requests. */
export function servePage(urls: readonly string[], page: string): Promise<StandIn> {
  return serve((request, response) => {
    const [url = ""] = (request.url ?? "").split("?");
    return urls.includes(url) ? response.end(page) : response.writeHead(404).end();
  });
}
