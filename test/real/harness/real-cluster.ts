import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { etcdArguments } from "../../../src/race/local/server-arguments.ts";
import { ApiServer, type ApiServerOptions } from "./api-server.ts";
import { Authority } from "./authority.ts";
import { Balancer } from "./balancer.ts";
import { ClusterAccess, type ClusterAddress } from "./cluster-access.ts";
import { ControllerManager } from "./controller-manager.ts";
import { Daemon, eventually, freePort } from "./daemon.ts";
import { requireTool } from "./suites.ts";

/** The controllers for Jobs, pods, owners and namespaces. Excludes those that delete pods without a node. */
const controllers = [
  "cronjob-controller",
  "garbage-collector-controller",
  "job-controller",
  "namespace-controller",
  "serviceaccount-controller",
  "ttl-after-finished-controller",
];

export interface RealClusterOptions extends ApiServerOptions {
  /** If false, only etcd and the API server start. */
  controllerManager?: boolean;
  /** Defaults to 1. Several are behind a load balancer, which is then the `server` of the cluster. */
  apiServers?: number;
}

/**
 * A Kubernetes control plane on loopback: etcd, kube-apiserver and kube-controller-manager, without scheduler and kubelet (see kubelet.ts).
 * All processes end with `stop`, or with the test process.
 */
export class RealCluster extends ClusterAccess implements AsyncDisposable {
  readonly apiServers: readonly ApiServer[];
  readonly #ports: Ports;
  #etcd: Daemon | undefined;
  #balancer: Balancer | undefined;
  #controllerManager: ControllerManager | undefined;

  private constructor(address: ClusterAddress, ports: Ports, options: RealClusterOptions) {
    super(address);
    this.#ports = ports;
    const etcd = `http://127.0.0.1:${ports.etcd}`;
    this.apiServers = ports.apiServers.map((port, index) => {
      const name = index === 0 ? "kube-apiserver" : `kube-apiserver-${index + 1}`;
      return new ApiServer(this, { name, port, etcd }, options);
    });
  }

  /** Takes about 6 s. */
  static async start(options: RealClusterOptions = {}): Promise<RealCluster> {
    const directory = mkdtempSync(join(tmpdir(), "stalewatch-real-"));
    const { apiServers = 1 } = options;
    const port = await freePort();
    const ports = {
      etcd: await freePort(),
      peer: await freePort(),
      apiServers: apiServers === 1 ? [port] : await Promise.all(Array.from({ length: apiServers }, freePort)),
      controllerManager: await freePort(),
    };
    new Authority(directory).issue("server");
    const cluster = new RealCluster({ server: `https://127.0.0.1:${port}`, directory }, ports, options);
    try {
      await cluster.startEtcd();
      if (apiServers > 1) cluster.#balancer = await Balancer.start(port, cluster.apiServers);
      await cluster.startApiServer();
      if (options.controllerManager !== false) await cluster.startControllerManager();
    } catch (thrown) {
      await cluster.stop({ keepLogs: true });
      throw thrown;
    }
    return cluster;
  }

  get address(): ClusterAddress {
    return { server: this.server, directory: this.directory };
  }

  get balancer(): Balancer {
    if (!this.#balancer) throw new Error("start the cluster with several apiServers");
    return this.#balancer;
  }

  /** Starts each API server on its port and waits until it is ready. The first one fills etcd alone. */
  async startApiServer(): Promise<void> {
    const [first, ...others] = this.apiServers;
    await first?.start();
    await Promise.all(others.map((server) => server.start()));
  }

  /** Kills each API server. All connections break. */
  async killApiServer(): Promise<void> {
    for (const server of this.apiServers) await server.kill();
  }

  /** Stops each API server without ending it: connections stay open, but nobody responds. */
  freezeApiServer(): void {
    for (const server of this.apiServers) server.signal("SIGSTOP");
  }

  thawApiServer(): void {
    for (const server of this.apiServers) server.signal("SIGCONT");
  }

  /** Delays the watch cache of each API server. */
  delayWatchCache(delayMs: number): void {
    for (const server of this.apiServers) server.delayWatchCache(delayMs);
  }

  /** The URL of kube-controller-manager, also after restarts. */
  get controllerManagerUrl(): string {
    return `https://127.0.0.1:${this.#ports.controllerManager}`;
  }

  async startControllerManager(): Promise<void> {
    const port = this.#ports.controllerManager;
    this.#controllerManager = await ControllerManager.start(this, { controllers, port });
    await eventually("the default ServiceAccount exists", async () => {
      const account = await this.raw.exchange("GET", "/api/v1/namespaces/default/serviceaccounts/default");
      return account.status === 200;
    });
  }

  async killControllerManager(): Promise<void> {
    await this.#controllerManager?.kill();
  }

  /** Deletes an object in etcd while the API server is down, as another API server could. `path` is, for example, `jobs/default/x`. */
  async deleteFromEtcd(path: string): Promise<void> {
    const key = Buffer.from(`/registry/${path}`).toString("base64");
    const { deleted } = (await this.#etcdCall("kv/deleterange", { key })) as { deleted?: string };
    if (deleted !== "1") throw new Error(`etcd has no object ${path}`);
  }

  /** Stores an object in etcd without validation, as an older API server could have. */
  writeToEtcd(path: string, object: object): Promise<void> {
    return this.writeAllToEtcd([[path, object]]);
  }

  /** Like `writeToEtcd`, in transactions of 100 objects. */
  async writeAllToEtcd(objects: readonly (readonly [path: string, object: object])[]): Promise<void> {
    for (let start = 0; start < objects.length; start += 100) {
      const success = objects.slice(start, start + 100).map(([path, object]) => {
        const [key, value] = [`/registry/${path}`, JSON.stringify(object)].map((text) =>
          Buffer.from(text).toString("base64"),
        );
        return { requestPut: { key, value } };
      });
      await this.#etcdCall("kv/txn", { success });
    }
  }

  /** Compacts etcd's history, so that watches cannot resume after a restart of the API server. */
  async compactEtcd(): Promise<void> {
    const range = (await this.#etcdCall("kv/range", { key: Buffer.from("/").toString("base64") })) as {
      header: { revision: string };
    };
    await this.#etcdCall("kv/compaction", { revision: range.header.revision, physical: true });
  }

  /** Copies the data of etcd for `restoreEtcd`. Interrupts the API server for a moment. */
  async snapshotEtcd(): Promise<void> {
    await this.#etcd?.kill("SIGTERM");
    cpSync(this.#etcdData, this.#etcdCopy, { recursive: true });
    await this.startEtcd();
    await eventually("the API server is ready after the restart of etcd", () => this.ready());
  }

  /** Restores the copy. Stops etcd and the API server, and starts them again on the same ports. */
  async restoreEtcd(): Promise<void> {
    await this.killApiServer();
    await this.#etcd?.kill();
    rmSync(this.#etcdData, { recursive: true });
    cpSync(this.#etcdCopy, this.#etcdData, { recursive: true });
    await this.startEtcd();
    await this.startApiServer();
  }

  /** Stops all processes. Deletes the folder with logs and keys unless `keepLogs` is set. */
  async stop(options: { keepLogs?: boolean } = {}): Promise<void> {
    this.raw.close();
    await this.#controllerManager?.kill();
    await this.#balancer?.[Symbol.asyncDispose]();
    for (const server of this.apiServers) await server[Symbol.asyncDispose]();
    await this.#etcd?.kill();
    if (!options.keepLogs) rmSync(this.directory, { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  get #etcdData(): string {
    return join(this.directory, "etcd");
  }

  get #etcdCopy(): string {
    return join(this.directory, "etcd-copy");
  }

  async killEtcd(): Promise<void> {
    await this.#etcd?.kill();
  }

  /** Starts etcd on its port and waits until it responds. */
  async startEtcd(): Promise<void> {
    this.#etcd = new Daemon({
      name: "etcd",
      command: requireTool("etcd"),
      directory: this.directory,
      args: [...etcdArguments(this.#etcdData, this.#ports.etcd, this.#ports.peer), "--quota-backend-bytes=8589934592"],
    });
    await this.#etcd.whenReady(async () => {
      const range = await this.#etcdCall("kv/range", { key: Buffer.from("/").toString("base64") });
      return range !== undefined;
    });
  }

  /** Sends a request to the JSON gateway of etcd. */
  async #etcdCall(path: string, body: object): Promise<unknown> {
    const outgoing = request(`http://127.0.0.1:${this.#ports.etcd}/v3/${path}`, { method: "POST", agent: false });
    outgoing.end(JSON.stringify(body));
    const [response] = (await once(outgoing, "response")) as [IncomingMessage];
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk as Buffer);
    const text = Buffer.concat(chunks).toString();
    if (response.statusCode !== 200) throw new Error(`etcd ${path}: ${response.statusCode} ${text}`);
    return JSON.parse(text) as unknown;
  }
}

interface Ports {
  readonly etcd: number;
  readonly peer: number;
  readonly apiServers: readonly number[];
  readonly controllerManager: number;
}
