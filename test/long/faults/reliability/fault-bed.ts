import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TargetsAnswer } from "../../../../src/monitor/targets/index.ts";
import { type Certificate, DelayingProxy, eventually, RealCluster, TcpProxy } from "../../../real/harness/index.ts";
import { Changes, createWidgets } from "./changes.ts";
import { ObservedSidecar } from "./observed-sidecar.ts";

const USER = "system:serviceaccount:default:stalewatch";
const BINDING = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
const watched = ["v1/configmaps", "apps/v1/deployments", "example.test/v1/widgets"];
/** The caches of the Job checks, of `watched` and of the profiles. Those of the other types with a status are compared too, once they run. */
const CACHES = [
  ..."jobs pods cronjobs leases".split(" "),
  ...watched.map((type) => type.slice(type.lastIndexOf("/") + 1)),
  ..."deployments statefulsets daemonsets pods".split(" "),
];

/** A cluster, a sidecar that monitors it and kube-controller-manager, and everything between them that can fail. */
export class FaultBed implements AsyncDisposable {
  readonly cluster: RealCluster;
  readonly changes: Changes;
  /** The sidecar connects through one of these proxies. */
  readonly connections: TcpProxy;
  readonly responses: DelayingProxy;
  readonly #tokenFile: string;
  readonly #certificate: Certificate;
  #kubeconfig = "";
  #sidecar: ObservedSidecar | undefined;
  /** Lines of earlier sidecars. */
  #logged: readonly string[] = [];

  private constructor(cluster: RealCluster, connections: TcpProxy, responses: DelayingProxy) {
    this.cluster = cluster;
    this.changes = new Changes(cluster);
    this.connections = connections;
    this.responses = responses;
    this.#tokenFile = join(cluster.directory, "sidecar.token");
    this.#certificate = cluster.authority.issue(USER);
  }

  static async start(): Promise<FaultBed> {
    const cluster = await RealCluster.start();
    const responses = await DelayingProxy.start(cluster, { resource: [], delayMs: 0 });
    const bed = new FaultBed(cluster, await TcpProxy.start(cluster), responses);
    // kube-controller-manager caches all types. To measure its caches, the sidecar needs to watch them.
    await cluster.user(USER, [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] },
      { nonResourceURLs: ["/metrics"], verbs: ["get"] },
    ]);
    await createWidgets(cluster);
    return bed;
  }

  get sidecar(): ObservedSidecar {
    if (this.#sidecar === undefined) throw new Error("the sidecar is not running");
    return this.#sidecar;
  }

  /** Starts a new sidecar for this fault, and waits until its caches equal fresh lists. */
  async prepare({ connect }: Fault): Promise<void> {
    await this.killSidecar();
    await this.issueToken(86_400);
    const { certFile, keyFile } = this.#certificate;
    const files = { "client-certificate": certFile, "client-key": keyFile };
    this.#kubeconfig = this.cluster.kubeconfig({
      server: connect === "http" ? this.responses.server : this.connections.server,
      user: connect === "certificate" ? files : { tokenFile: this.#tokenFile },
    });
    await this.startSidecar();
    await this.changes.once();
    await this.recovered(120);
  }

  /**
   * Resolves when all caches equal fresh lists, by names and versions, and the caches of kube-controller-manager are monitored. Throws after
   * `timeoutSeconds`.
   */
  async recovered(timeoutSeconds: number): Promise<void> {
    const isEqual = async (): Promise<boolean> => {
      const differences = await this.sidecar.differences(this.cluster, CACHES);
      const { targets } = await this.sidecar.sidecar.api<TargetsAnswer>("targets");
      if (!targets.every(({ up }) => up)) differences.push("the metrics of kube-controller-manager cannot be read");
      if (differences.length > 0) throw new Error(differences.join("\n"));
      return true;
    };
    await eventually("all caches equal fresh lists", isEqual, { timeoutMs: timeoutSeconds * 1_000, everyMs: 250 });
  }

  async startSidecar(): Promise<void> {
    const args = [
      ...watched.map((type) => `--watch-resource=${type}`),
      `--target=kcm=${this.cluster.controllerManagerUrl}`,
      "--target-interval=5s",
      `--target-token-file=${this.#tokenFile}`,
      `--target-ca-file=${this.cluster.authority.ca.certFile}`,
    ];
    this.#sidecar = await ObservedSidecar.start({ kubeconfig: this.#kubeconfig, args });
  }

  async killSidecar(): Promise<void> {
    this.#logged = this.logLines();
    await this.#sidecar?.[Symbol.asyncDispose]();
    this.#sidecar = undefined;
  }

  /** Returns what all sidecars have logged. */
  logLines(): readonly string[] {
    const current = this.#sidecar?.sidecar.log.split("\n").filter((line) => line !== "") ?? [];
    return [...this.#logged, ...current];
  }

  /** Replaces the token of the sidecar. A negative number means that it has expired. */
  async issueToken(expiresInSeconds: number): Promise<void> {
    const token = await this.cluster.serviceAccountToken("default", "stalewatch", expiresInSeconds);
    writeFileSync(this.#tokenFile, token);
  }

  expireCertificate(): void {
    this.cluster.authority.expire(this.#certificate);
  }

  renewCertificate(): void {
    this.cluster.authority.issue(USER);
  }

  async removePermissions(): Promise<void> {
    await this.cluster.raw.delete(`${BINDING}/${USER}`);
  }

  async addPermissions(): Promise<void> {
    await this.cluster.bind(USER);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killSidecar();
    await this.connections[Symbol.asyncDispose]();
    await this.responses[Symbol.asyncDispose]();
    await this.cluster.stop();
  }
}

export interface Fault {
  readonly name: string;
  /** Duration. Defaults to 20. */
  readonly seconds?: number;
  /** The sidecar connects through an HTTP proxy, or with a client certificate. By default, it uses a TCP proxy and a token. */
  readonly connect?: "http" | "certificate";
  readonly begin: (bed: FaultBed) => unknown;
  readonly end: (bed: FaultBed) => unknown;
}
