import { isDeepStrictEqual } from "node:util";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { catalog } from "../../../../src/sidecar/index.ts";
import type { TargetsReport } from "../../../../src/lag/targets/index.ts";
import { Informer } from "../../../../src/library/cache/index.ts";
import { type Job, KubeClient, loadCluster, resources } from "../../../../src/library/kube/index.ts";
import { PrometheusMeter } from "../../../../src/library/telemetry/index.ts";
import {
  type Certificate,
  DelayingProxy,
  eventually,
  type RealCluster,
  TcpProxy,
} from "../../../real/harness/index.ts";
import { serverVersions, versionsOf } from "../../../real/jobs.ts";
import { ObservedSidecar } from "./observed-sidecar.ts";

const BINDING = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
const watched = ["v1/configmaps", "apps/v1/deployments", "example.test/v1/widgets"];
/** The caches of the Job checks, of `watched` and of the profiles. Those of the other types with a status are compared too, once they run. */
const CACHES = [
  ..."jobs pods cronjobs leases".split(" "),
  ...watched.map((type) => type.slice(type.lastIndexOf("/") + 1)),
  ..."deployments statefulsets daemonsets pods".split(" "),
];

/** A sidecar that monitors a cluster and kube-controller-manager, and a cache of the library. Each bed has its own user and proxies. */
export class FaultBed implements AsyncDisposable {
  readonly cluster: RealCluster;
  readonly fault: Fault;
  /** The sidecar and the library can connect through one of these proxies. */
  connections!: TcpProxy;
  responses!: DelayingProxy;
  /** The cache of the library, and its metrics. */
  jobs!: Informer<Job>;
  readonly meter: PrometheusMeter = new PrometheusMeter({ catalog, processMetrics: false });
  readonly #account: string = randomUUID().slice(0, 8);
  readonly #user: string = `system:serviceaccount:default:${this.#account}`;
  readonly #stack: AsyncDisposableStack = new AsyncDisposableStack();
  readonly #tokenFile: string;
  readonly #certificate: Certificate;
  #kubeconfig = "";
  #sidecar: ObservedSidecar | undefined;
  /** Lines of earlier sidecars. */
  #logged: readonly string[] = [];

  constructor(cluster: RealCluster, fault: Fault) {
    this.cluster = cluster;
    this.fault = fault;
    this.#tokenFile = join(cluster.directory, `${this.#account}.token`);
    this.#certificate = cluster.authority.issue(this.#user);
  }

  get sidecar(): ObservedSidecar {
    if (this.#sidecar === undefined) throw new Error("the sidecar is not running");
    return this.#sidecar;
  }

  async start(): Promise<void> {
    const { cluster } = this;
    const { connect } = this.fault;
    this.connections = this.#stack.use(await TcpProxy.start(cluster));
    this.responses = this.#stack.use(await DelayingProxy.start(cluster, { resource: [], delayMs: 0 }));
    // kube-controller-manager caches all types. To measure its caches, the sidecar needs to watch them.
    await cluster.user(this.#user, [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] },
      { nonResourceURLs: ["/metrics"], verbs: ["get"] },
    ]);
    await this.issueToken(86_400);
    const { certFile, keyFile } = this.#certificate;
    const files = { "client-certificate": certFile, "client-key": keyFile };
    const proxy = connect === "http" ? this.responses : this.connections;
    this.#kubeconfig = cluster.kubeconfig({
      server: connect === "direct" ? cluster.server : proxy.server,
      user: connect === "certificate" ? files : { tokenFile: this.#tokenFile },
    });
    this.#stack.defer(() => this.killSidecar());
    await this.startSidecar();
    await this.#startLibrary();
  }

  /**
   * Waits until all caches equal fresh lists, by names and versions, and the caches of kube-controller-manager are monitored. Throws after
   * `timeoutSeconds`. Returns what was last to recover.
   */
  async recovered(timeoutSeconds: number): Promise<string> {
    const leases = new Set<string>();
    let last = "";
    const isEqual = async (): Promise<boolean> => {
      const jobs = versionsOf(this.jobs.lister.list());
      const hasJobs = isDeepStrictEqual(jobs, await serverVersions(this.cluster, "/apis/batch/v1/jobs"));
      const { targets } = await this.sidecar.sidecar.api<TargetsReport>("targets");
      const behind = [
        ...(hasJobs ? [] : ["the library's Jobs differ"]),
        ...targets.filter(({ up }) => !up).map(({ name }) => `${name} is down`),
        ...(await this.sidecar.differences(this.cluster, CACHES, leases)),
      ];
      last = behind.join("; ") || last;
      expect(behind).toEqual([]);
      return true;
    };
    await eventually("all caches equal fresh lists", isEqual, { timeoutMs: timeoutSeconds * 1_000, everyMs: 500 });
    return last;
  }

  async startSidecar(): Promise<void> {
    const target = [
      `--target=kcm=${this.cluster.controllerManagerUrl}`,
      "--target-interval=5s",
      `--target-token-file=${this.#tokenFile}`,
      `--target-ca-file=${this.cluster.authority.ca.certFile}`,
    ];
    const args = [
      ...watched.map((type) => `--watch-resource=${type}`),
      ...(this.fault.hasTarget === false ? [] : target),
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

  /** Replaces the token. A negative number means that it has expired. */
  async issueToken(expiresInSeconds: number): Promise<void> {
    const token = await this.cluster.serviceAccountToken("default", this.#account, expiresInSeconds);
    writeFileSync(this.#tokenFile, token);
  }

  expireCertificate(): void {
    this.cluster.authority.expire(this.#certificate);
  }

  renewCertificate(): void {
    this.cluster.authority.issue(this.#user);
  }

  async removePermissions(): Promise<void> {
    await this.cluster.raw.delete(`${BINDING}/${this.#user}`);
  }

  async addPermissions(): Promise<void> {
    await this.cluster.bind(this.#user);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  async #startLibrary(): Promise<void> {
    const { transport } = this.#stack.use(await loadCluster({ kubeconfig: this.#kubeconfig }));
    const client = new KubeClient({ transport });
    this.jobs = new Informer({ client, resource: resources.jobs, env: { meter: this.meter } });
    const stop = new AbortController();
    const running = this.jobs.run({ signal: stop.signal });
    this.#stack.defer(() => {
      stop.abort();
      return running;
    });
    await this.jobs.whenSynced();
  }
}

export interface Fault {
  readonly name: string;
  /** Duration. Defaults to 20. */
  readonly seconds?: number;
  /** The bed connects without a proxy, through an HTTP proxy, or with a client certificate. By default, it uses a TCP proxy and a token. */
  readonly connect?: "direct" | "http" | "certificate";
  /** Whether the sidecar monitors kube-controller-manager. Defaults to true. */
  readonly hasTarget?: boolean;
  /** The caches contain its changes when the fault begins. */
  readonly prepare?: (bed: FaultBed) => unknown;
  readonly begin: (bed: FaultBed) => unknown;
  readonly end: (bed: FaultBed) => unknown;
  /** Runs after the recovery. */
  readonly verify?: (bed: FaultBed) => unknown;
}
