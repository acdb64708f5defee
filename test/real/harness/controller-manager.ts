import { join } from "node:path";
import type { ClusterAccess } from "./cluster-access.ts";
import { Daemon, freePort } from "./daemon.ts";
import { RawClient } from "./raw-client.ts";
import { buildCache, requireTool } from "./suites.ts";

export interface ControllerManagerOptions {
  /** Value of --controllers. Defaults to the standard controllers. */
  controllers?: readonly string[];
  /** URL of the API server, for example of a `DelayingProxy`. */
  server?: string;
  /** If true, a restart after a kill has to wait 15 s for the lease. */
  leaderElect?: boolean;
  /** Duration of the lease. A leader exits if it cannot renew it for two thirds of this time, which a busy machine can cause. */
  leaseSeconds?: number;
  /** If true, ignores KUBEBUILDER_ASSETS. Only new versions export the versions of their caches. */
  newest?: boolean;
  /** Port of the metrics. Defaults to a free one. */
  port?: number;
  /** More flags. They override the others. */
  args?: readonly string[];
}

/** A kube-controller-manager with admin permissions and a certificate of the cluster's authority. */
export class ControllerManager implements AsyncDisposable {
  readonly url: string;
  readonly daemon: Daemon;
  readonly #client: RawClient;

  private constructor(daemon: Daemon, client: RawClient) {
    this.daemon = daemon;
    this.#client = client;
    this.url = client.server;
  }

  /** Resolves when the process is healthy. Its caches may not have synced yet. */
  static async start(access: ClusterAccess, options: ControllerManagerOptions = {}): Promise<ControllerManager> {
    const { controllers = ["*"], server = access.server, leaderElect = false } = options;
    const { port = await freePort(), leaseSeconds = 15, newest = false } = options;
    const kubeconfig = access.kubeconfig({ server });
    const { certFile, keyFile } = access.authority.issue("kube-controller-manager");
    const daemon = new Daemon({
      name: "kube-controller-manager",
      command: newest ? join(buildCache, "bin/kube-controller-manager") : requireTool("kube-controller-manager"),
      directory: access.directory,
      args: [
        `--kubeconfig=${kubeconfig}`,
        `--authentication-kubeconfig=${kubeconfig}`,
        `--authorization-kubeconfig=${kubeconfig}`,
        `--controllers=${controllers.join(",")}`,
        "--bind-address=127.0.0.1",
        `--secure-port=${port}`,
        `--tls-cert-file=${certFile}`,
        `--tls-private-key-file=${keyFile}`,
        `--leader-elect=${leaderElect}`,
        `--leader-elect-lease-duration=${leaseSeconds}s`,
        `--leader-elect-renew-deadline=${(leaseSeconds * 2) / 3}s`,
        "--kube-api-qps=500",
        "--kube-api-burst=1000",
        `--root-ca-file=${access.authority.ca.certFile}`,
        `--service-account-private-key-file=${access.authority.tokenKeyFile()}`,
        ...(options.args ?? []),
      ],
    });
    const client = new RawClient(`https://127.0.0.1:${port}`, access.authority.ca.cert, access.admin);
    const manager = new ControllerManager(daemon, client);
    await daemon.whenReady(async () => (await client.exchange("GET", "/healthz")).status === 200, 180_000);
    return manager;
  }

  /** Returns the metrics in text format. */
  async metrics(): Promise<string> {
    const { status, body } = await this.#client.exchange("GET", "/metrics");
    if (status !== 200) throw new Error(`${this.url}/metrics: ${status}`);
    return body.toString();
  }

  async kill(): Promise<void> {
    this.#client.close();
    await this.daemon.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}
