import { join } from "node:path";
import { apiServerArguments } from "../../../src/race/local/server-arguments.ts";
import { Authority } from "./authority.ts";
import { type ClusterAccess, tokenIssuer } from "./cluster-access.ts";
import { Daemon } from "./daemon.ts";
import { EtcdProxy } from "./etcd-proxy.ts";
import { RawClient } from "./raw-client.ts";
import { requireTool } from "./suites.ts";

export interface ApiServerOptions {
  /** If true, the API server rejects pods without a ServiceAccount. A new namespace has none for a moment. */
  checksServiceAccounts?: boolean;
  /** If true, the API server reaches etcd through a proxy, which `delayWatchCache` needs. */
  proxiesEtcd?: boolean;
  /** Feature gates to turn on in the API server. */
  featureGates?: readonly string[];
  /** More flags. They override the others, or add to those that take a list. */
  args?: readonly string[];
}

interface Place {
  /** Name of its log. */
  readonly name: string;
  readonly port: number;
  /** URL of etcd. */
  readonly etcd: string;
}

/** One kube-apiserver. It keeps its port when it restarts. */
export class ApiServer implements AsyncDisposable {
  /** Sends requests as admin to this server only. */
  readonly raw: RawClient;
  readonly #access: ClusterAccess;
  readonly #place: Place;
  readonly #options: ApiServerOptions;
  #daemon: Daemon | undefined;
  #etcdProxy: EtcdProxy | undefined;
  #isReady = false;

  constructor(access: ClusterAccess, place: Place, options: ApiServerOptions) {
    this.#access = access;
    this.#place = place;
    this.#options = options;
    this.raw = new RawClient(`https://127.0.0.1:${place.port}`, access.authority.ca.cert, access.admin);
  }

  get port(): number {
    return this.#place.port;
  }

  /** False while it starts, shuts down or does not run. */
  get isReady(): boolean {
    return this.#isReady && this.#daemon?.running === true;
  }

  /** Resolves when it is ready. */
  async start(): Promise<void> {
    const { authority, directory } = this.#access;
    const { name, port, etcd } = this.#place;
    const { checksServiceAccounts, proxiesEtcd, featureGates = [], args = [] } = this.#options;
    if (proxiesEtcd) this.#etcdProxy ??= await EtcdProxy.start(etcd);
    this.#daemon = new Daemon({
      name,
      command: requireTool("kube-apiserver"),
      directory,
      args: [
        ...apiServerArguments({
          etcdUrl: this.#etcdProxy?.url ?? etcd,
          port,
          certFile: join(directory, "server.crt"),
          keyFile: join(directory, "server.key"),
          tokenKeyFile: authority.tokenKeyFile(),
          tokenIssuer,
        }),
        `--client-ca-file=${authority.ca.certFile}`,
        `--requestheader-client-ca-file=${new Authority(directory, "front-proxy-ca").ca.certFile}`,
        // Allows pods before the namespace has its ServiceAccount.
        ...(checksServiceAccounts ? [] : ["--disable-admission-plugins=ServiceAccount"]),
        ...featureGates.map((gate) => `--feature-gates=${gate}=true`),
        ...args,
      ],
    });
    await this.#daemon.whenReady(async () => (await this.raw.exchange("GET", "/readyz")).status === 200, 240_000);
    this.#isReady = true;
  }

  /** With a grace period, it first gets SIGTERM, as from a kubelet: it then accepts no connections, but continues its watches. */
  async kill(graceMs = 0): Promise<void> {
    this.#isReady = false;
    const daemon = this.#daemon;
    if (graceMs === 0) return await daemon?.kill();
    const timer = setTimeout(() => void daemon?.kill(), graceMs);
    await daemon?.kill("SIGTERM");
    clearTimeout(timer);
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#daemon) process.kill(this.#daemon.pid, signal);
  }

  /** Delays what etcd sends to its watches. Reads and writes stay fast. `Infinity` freezes the watch cache, and 0 lets it catch up. */
  delayWatchCache(delayMs: number): void {
    if (!this.#etcdProxy) throw new Error("start the cluster with proxiesEtcd");
    this.#etcdProxy.delayMs = delayMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.raw.close();
    await this.kill();
    await this.#etcdProxy?.[Symbol.asyncDispose]();
    this.#etcdProxy = undefined;
  }
}
