import { DelayingProxy, freePort, FreezingProxy, type RealCluster, TcpProxy } from "../../../real/harness/index.ts";
import { CRDS, installWidgets, Program } from "./programs.ts";

export const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  "go-reader": ["--mode=default"],
  "go-writer": ["--mode=default", "--writes"],
  "go-informer": ["--mode=informer-default"],
  "manager-reader": ["--mode=manager"],
  "manager-writer": ["--mode=manager", "--writes"],
  source: ["--mode=source"],
  informer: ["--mode=informer"],
};

const BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";

/** One of each program, with a type, a ServiceAccount and a way to the API server that no other scene uses. */
export class Scene {
  readonly name: string;
  readonly cluster: RealCluster;
  readonly programs: Map<string, Program> = new Map();
  network!: TcpProxy;
  /** Only programs that start `behindProxy` use it. */
  proxy!: FreezingProxy;
  #server = "";

  constructor(name: string, cluster: RealCluster) {
    this.name = name;
    this.cluster = cluster;
  }

  get group(): string {
    return `${this.name}.example.com`;
  }

  get crd(): string {
    return `${CRDS}/widgets.${this.group}`;
  }

  async install(
    stack: AsyncDisposableStack,
    fault: { behindProxy?: boolean; hasOwnCluster?: boolean; delayMs?: number; flags?: readonly string[] },
    programs: typeof PROGRAMS = PROGRAMS,
  ): Promise<void> {
    const { behindProxy, hasOwnCluster, delayMs, flags: shared = [] } = fault;
    const { cluster, group } = this;
    this.proxy = stack.use(await FreezingProxy.start(cluster, cluster.server));
    const server = behindProxy ? `https://127.0.0.1:${this.proxy.port}` : cluster.server;
    this.network = stack.use(await TcpProxy.start({ server }));
    // A proxy would turn a refused connection into a broken one, after which client-go lists anyway.
    this.#server = hasOwnCluster ? cluster.server : this.network.server;
    if (delayMs) this.#server = stack.use(await DelayingProxy.start(cluster, { resource: "widgets", delayMs })).server;
    await installWidgets(cluster, group);
    await this.grant();
    for (const [kind, [mode = "", ...own]] of Object.entries(programs)) {
      const flags = [mode, ...shared, ...own];
      const options = { cluster, name: `${this.name}-${kind}`, group, flags, port: await freePort() };
      this.programs.set(kind, stack.use(new Program(options)));
    }
    await this.each((program) => program.install());
  }

  /** Like a new pod, the program gets a new token. */
  async start(program: Program): Promise<void> {
    const token = await this.cluster.serviceAccountToken("default", this.name, 7_200);
    await program.start(this.cluster.kubeconfig({ server: this.#server, credentials: { token } }));
  }

  async each(act: (program: Program) => Promise<unknown>): Promise<void> {
    await Promise.all(Array.from(this.programs.values(), act));
  }

  async grant(): Promise<void> {
    const { name } = this;
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" };
    const subjects = [{ kind: "ServiceAccount", namespace: "default", name }];
    await this.cluster.raw.post(BINDINGS, { metadata: { name }, roleRef, subjects });
  }

  async revoke(): Promise<void> {
    await this.cluster.raw.delete(`${BINDINGS}/${this.name}`);
  }
}
