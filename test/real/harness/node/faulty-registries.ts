import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { portOf, REGISTRIES } from "./network.ts";

/** Starts the registries from which no pull succeeds. They end with the process. */
export async function startFaultyRegistries(): Promise<void> {
  const challenge = { "www-authenticate": 'Basic realm="registry"' };
  await serve(REGISTRIES.unauthorized, rejectWith(401, "UNAUTHORIZED", "authentication required", challenge));
  await serve(REGISTRIES.limited, rejectWith(429, "TOOMANYREQUESTS", "too many pulls"));
  await serve(REGISTRIES.hanging, () => undefined);
}

function rejectWith(status: number, code: string, message: string, headers: object = {}): RequestListener {
  return (_, response) => {
    response.writeHead(status, { "content-type": "application/json", ...headers });
    response.end(JSON.stringify({ errors: [{ code, message }] }));
  };
}

async function serve(address: string, listener: RequestListener): Promise<void> {
  await once(createServer(listener).listen(portOf(address), "127.0.0.1"), "listening");
}
