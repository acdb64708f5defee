import type { Env, Transport } from "../base/index.ts";
import {
  type AuthenticatingKubeConfig,
  KubeClient,
  type KubeConfigLike,
  loadCluster,
  transportOf,
} from "../kube/index.ts";

export interface InformerConnection {
  readonly client: KubeClient;
  /** Where the next request goes. It only changes if the application reloads its `KubeConfig`. */
  address(): string | undefined;
  close(): Promise<void>;
}

/** `onMove` is called before the first request to another address. */
export type Connect = (env: Env, onMove: () => void) => Promise<InformerConnection>;

interface SharedTransport {
  readonly opened: Promise<Transport>;
  /** The `onMove` of each informer. */
  readonly users: Set<() => void>;
  /** Informers with one client log an outage together, and take turns when the API server is overloaded. */
  latest?: { readonly env: Env; readonly client: KubeClient };
}

const transports: WeakMap<AuthenticatingKubeConfig, SharedTransport> = new WeakMap();

/** Connects with the application's own authentication. The running informers of a `KubeConfig` share one transport. */
export function connectAsApplication(kubeConfig: AuthenticatingKubeConfig): Connect {
  return async (env, onMove) => {
    const shared = transports.getOrInsertComputed(kubeConfig, () => {
      const users = new Set<() => void>();
      const tellUsers = (): void => users.forEach((tell) => tell());
      return { opened: transportOf(kubeConfig, env.clock, tellUsers), users };
    });
    shared.users.add(onMove);
    const transport = await shared.opened.catch((thrown: unknown) => {
      transports.delete(kubeConfig);
      throw thrown;
    });
    if (shared.latest?.env.meter !== env.meter || shared.latest.env.log !== env.log)
      shared.latest = { env, client: new KubeClient({ transport, env }) };
    const close = async (): Promise<void> => {
      shared.users.delete(onMove);
      if (shared.users.size > 0) return;
      transports.delete(kubeConfig);
      await transport.close();
    };
    return { client: shared.latest.client, address: () => kubeConfig.getCurrentCluster()?.server, close };
  };
}

/** Connects as a `Manager` does, with the entries of the `KubeConfig`. */
export function connectAsManager(kubeconfig: KubeConfigLike): Connect {
  return async (env) => {
    const cluster = await loadCluster({ kubeconfig, env });
    const client = new KubeClient({ transport: cluster.transport, env });
    return { client, address: () => cluster.server, close: () => cluster.close() };
  };
}
