import type { IncomingMessage, RequestListener } from "node:http";
import { isIP } from "node:net";
import type { AppEnv } from "./api.ts";
import { createApp, sendError } from "./express.ts";

/**
 * Names that the public DNS does not have: localhost, short names such as "stalewatch", Services, and names for the host of a container
 * such as "host.docker.internal".
 */
const PRIVATE_NAME = /^(?:[\w-]+|[\w.-]+\.(?:localhost|internal|svc|svc\.cluster\.local))$/i;

/**
 * Protects a listener without authentication on a loopback address against DNS rebinding. A web page can make its own name resolve to
 * 127.0.0.1, and its script in a browser on this machine could then read everything. The browser still sends the name of the page.
 */
export function rejectForeignHosts(
  listener: "metrics" | "status",
  handler: RequestListener,
  env: AppEnv,
): RequestListener {
  return createApp(listener, env, (app) => {
    app.use((request, response) => {
      if (isLocal(request)) return handler(request, response);
      const message =
        "the request is for another host: use localhost or an IP address in the URL, or let your proxy set the Host header";
      sendError(response, 421, "FOREIGN_HOST", message);
    });
  });
}

function isLocal({ url = "", headers }: IncomingMessage): boolean {
  // A URL in the request line has priority (https://www.rfc-editor.org/rfc/rfc9112#section-3.2.2).
  const host = /^\w+:\/\/([^/?]*)/.exec(url)?.[1] ?? headers.host;
  if (host === undefined) return true; // Only HTTP/1.0 allows that, which no browser uses.
  const [, address, name = ""] = /^(?:\[(.*)\]|([^:]*))(?::\d+)?$/.exec(host) ?? [];
  return isIP(address ?? name) > 0 || (address === undefined && PRIVATE_NAME.test(name));
}
