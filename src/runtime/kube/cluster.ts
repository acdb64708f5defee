import { resolveEnv, StalewatchError, withAliases, withoutCredentials } from "../base/index.ts";
import type { Cluster, LoadClusterOptions } from "./api.ts";
import { CredentialPlugin } from "./credential-plugin.ts";
import { Credentials } from "./credentials.ts";
import { selectCluster } from "./select-cluster.ts";

/**
 * Loads the configuration of a cluster, like controller-runtime. Does not connect to it yet. Throws `KUBECONFIG_NOT_FOUND`,
 * `KUBECONFIG_UNREADABLE`, `KUBECONFIG_INVALID`, `KUBECONFIG_NO_CONTEXT`, `KUBECONFIG_UNKNOWN_CONTEXT` or `BAD_ARGUMENTS`.
 */
export async function loadCluster(options: LoadClusterOptions = {}): Promise<Cluster> {
  // The transport loads an HTTP client. Commands that need no cluster should not pay for it.
  const { UndiciTransport } = await import("./transport.ts");
  const { config, plugin, server, proxy, ...selected } = await selectCluster(options);
  const env = resolveEnv(options.env);
  const transport = new UndiciTransport({
    server: httpUrl(server, "server"),
    proxy: proxy ? httpUrl(proxy, "proxy-url") : undefined,
    credentials: new Credentials(config, plugin && new CredentialPlugin(plugin, env), env.clock),
    clock: env.clock,
  });
  const close = (): Promise<void> => transport.close();
  const cluster = { ...selected, server: withoutCredentials(server), transport, close, [Symbol.asyncDispose]: close };
  return withAliases(cluster, { inCluster: selected.source === "pod" });
}

function httpUrl(text: string, field: string): URL {
  const url = URL.parse(text);
  if (url && (url.protocol === "https:" || url.protocol === "http:")) return url;
  // Does not quote the URL, because the URL of a proxy may contain a password.
  const remedy = "write it as https://host:port or http://host:port";
  throw new StalewatchError("KUBECONFIG_INVALID", `${field} in the kubeconfig is not an http or https URL`, remedy);
}
