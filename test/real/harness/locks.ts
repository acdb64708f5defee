// What suites cannot share, although they run at the same time. Each function waits until no other suite has it, and reserves it until the
// result is disposed.
import { once } from "node:events";
import { createServer } from "node:net";
import { eventually } from "./daemon.ts";

export function reserveDefaultPorts(): Promise<AsyncDisposable> {
  return reserve("default-ports");
}

/** Each build deletes dist/ first, so a suite needs it from the start of its build until it has copied the files. */
export function reserveDist(): Promise<AsyncDisposable> {
  return reserve("dist");
}

function reserve(name: string): Promise<AsyncDisposable> {
  const lock = async (): Promise<AsyncDisposable> => {
    // An abstract socket, which the kernel frees when its process ends.
    const server = createServer().listen(`\0stalewatch-${name}`);
    await once(server, "listening");
    return server;
  };
  return eventually(`no other suite uses ${name}`, lock, { timeoutMs: 600_000 });
}
