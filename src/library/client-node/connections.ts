import type { Env, Transport } from "../base/index.ts";
import {
  type AuthenticatingKubeConfig,
  KubeClient,
  type KubeConfigLike,
  loadCluster,
  transportOf,
} from "../kube/index.ts";

interface InformerConnection {
  readonly client: KubeClient;
  close(): Promise<void>;
}

export type Connect = (env: Env) => Promise<InformerConnection>;

interface SharedTransport {
  readonly opened: Promise<Transport>;
  users: number;
  /** Informers with one client log an outage together, and take turns when the API server is overloaded. */
  latest?: { readonly env: Env; readonly client: KubeClient };
}

/** By the URL of the API server. */
const transports: WeakMap<AuthenticatingKubeConfig, Map<string | undefined, SharedTransport>> = new WeakMap();

/** Connects with the application's own authentication. The running informers of a `KubeConfig` share one transport. */
export function connectAsApplication(kubeConfig: AuthenticatingKubeConfig): Connect {
  return async (env) => {
    const byServer = transports.getOrInsertComputed(kubeConfig, () => new Map<string | undefined, SharedTransport>());
    const server = kubeConfig.getCurrentCluster()?.server;
    const shared = byServer.getOrInsertComputed(server, () => ({
      opened: transportOf(kubeConfig, env.clock),
      users: 0,
    }));
    shared.users += 1;
    const transport = await shared.opened.catch((thrown: unknown) => {
      byServer.delete(server);
      throw thrown;
    });
    if (shared.latest?.env.meter !== env.meter || shared.latest.env.log !== env.log)
      shared.latest = { env, client: new KubeClient({ transport, env }) };
    const close = async (): Promise<void> => {
      shared.users -= 1;
      if (shared.users > 0) return;
      byServer.delete(server);
      await transport.close();
    };
    return { client: shared.latest.client, close };
  };
}

/** Connects as a `Manager` does, with the entries of the `KubeConfig`. */
export function connectAsManager(kubeconfig: KubeConfigLike): Connect {
  return async (env) => {
    const cluster = await loadCluster({ kubeconfig, env });
    return { client: new KubeClient({ transport: cluster.transport, env }), close: () => cluster.close() };
  };
}
