import type { Dispatcher } from "undici";
import { proxyFromEnvironment } from "./select-proxy.ts";
import type { TlsOptions } from "./trust.ts";

/**
 * For other servers than the API server: returns a function that creates agents with one connection through the proxy in the environment,
 * or undefined if none applies. Rejects with `BAD_PROXY`.
 */
export async function proxiedAgents(server: URL): Promise<((tls: TlsOptions) => Dispatcher) | undefined> {
  // The variables of a pod are meant for addresses outside the cluster.
  const proxy = proxyFromEnvironment(server.origin, process.env["KUBERNETES_SERVICE_HOST"] ? {} : process.env);
  if (!proxy) return undefined;
  // Importing the library must not load undici.
  const { createAgent } = await import("./agent.ts");
  return (tls) => createAgent({ server, proxy, tls, connections: 1 });
}
