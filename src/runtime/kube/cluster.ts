import {
  type Env,
  resolveEnv,
  StalewatchError,
  type Transport,
  withAliases,
  withoutCredentials,
} from "../base/index.ts";
import { CredentialPlugin } from "./credential-plugin.ts";
import { Credentials } from "./credentials.ts";

/** A connection to one API server. Close or dispose of it after use. */
export interface Cluster extends AsyncDisposable {
  /** URL of the API server, without credentials. */
  readonly server: string;
  /** Undefined in a pod, which has no kubeconfig. */
  readonly contextName: string | undefined;
  /** Namespace of the context or of the pod. Defaults to "default". */
  readonly namespace: string;
  /** Where its configuration comes from. `embedded` is the API server of `stalewatch/testing`. */
  readonly source: "kubeconfig" | "pod" | "embedded";
  /** @deprecated Use `source === "pod"`. */
  readonly inCluster?: boolean;
  readonly transport: Transport;
  close(): Promise<void>;
}

export interface LoadClusterOptions {
  /** Path of a kubeconfig. Defaults to the files in KUBECONFIG, the service account of the pod, or ~/.kube/config. */
  kubeconfig?: string;
  /** Defaults to the current context. */
  context?: string;
  env?: Partial<Env>;
}

/**
 * Loads the configuration of a cluster, like controller-runtime. Does not connect to it yet. Throws `KUBECONFIG_NOT_FOUND`,
 * `KUBECONFIG_UNREADABLE`, `KUBECONFIG_INVALID`, `KUBECONFIG_NO_CONTEXT` or `KUBECONFIG_UNKNOWN_CONTEXT`.
 */
export async function loadCluster(options: LoadClusterOptions = {}): Promise<Cluster> {
  // These modules load Kubernetes' client and an HTTP client. Commands that need no cluster should not pay for them.
  const [{ selectCluster }, { UndiciTransport }] = await Promise.all([
    import("./kubeconfig.ts"),
    import("./transport.ts"),
  ]);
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
