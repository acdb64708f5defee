import { once } from "node:events";
import { createServer } from "node:net";
import { eventually } from "./daemon.ts";

/** An abstract socket, which the kernel frees when its process ends. */
const LOCK = "\0stalewatch-default-ports";

/** Waits until no other suite uses the default ports of the product, and reserves them until the result is disposed. */
export function reserveDefaultPorts(): Promise<AsyncDisposable> {
  return eventually("no other suite uses the default ports", lock, { timeoutMs: 600_000 });
}

async function lock(): Promise<AsyncDisposable> {
  const server = createServer().listen(LOCK);
  await once(server, "listening");
  return server;
}
