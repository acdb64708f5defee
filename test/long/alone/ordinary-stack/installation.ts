import { DelayingProxy, persistently, type RealCluster, TcpProxy } from "../../../real/harness/index.ts";
import { Replica } from "./replica.ts";

export const GROUP = "shop.example.com";
export const PROGRAM = "widget-operator";
const DEPLOYMENT = `${PROGRAM}-controller-manager`;
/** The Prometheus Operator names a scrape job after its Service. */
export const SERVICE: string = `${DEPLOYMENT}-metrics-service`;

const RBAC = "rbac.authorization.k8s.io";
const WIDGETS = 6;

/** The operator in one namespace, with two replicas and the names that Kubebuilder gives. */
export class Installation {
  readonly namespace: string;
  readonly replicas: Replica[] = [];
  /** Between the replicas and the API server. */
  network!: TcpProxy;
  /** Only an installation that starts `behindProxy` uses it. It has the rights of an admin. */
  proxy!: DelayingProxy;
  readonly #cluster: RealCluster;

  constructor(namespace: string, cluster: RealCluster) {
    this.namespace = namespace;
    this.#cluster = cluster;
  }

  /** With the labels that a ServiceMonitor gives. */
  get targets(): object[] {
    const labels = { namespace: this.namespace, service: SERVICE, container: "manager", endpoint: "https" };
    return this.replicas.map(({ address, pod }) => ({ targets: [address], labels: { ...labels, pod } }));
  }

  get #rbac(): string {
    return `/apis/${RBAC}/v1/namespaces/${this.namespace}`;
  }

  async start(stack: AsyncDisposableStack, behindProxy: boolean): Promise<void> {
    const { namespace } = this;
    const cluster = this.#cluster;
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
    await this.#grant("manager", ["widgets", "leases", "events"], ["*"]);
    await this.#grant("writer", ["configmaps"], ["create", "update"]);
    await this.#grant("reader", ["configmaps"], ["list", "watch"]);
    for (let index = 0; index < WIDGETS; index += 1) await this.createWidget(`widget-${index}`);
    this.proxy = stack.use(await DelayingProxy.start(cluster, { resource: "configmaps", delayMs: 0 }));
    this.network = stack.use(await TcpProxy.start(behindProxy ? this.proxy : cluster));
    const token = await cluster.serviceAccountToken(namespace, DEPLOYMENT, 7_200);
    const kubeconfig = cluster.kubeconfig({ server: this.network.server, credentials: { token } });
    const args = ["--mode=kubebuilder", `--group=${GROUP}`, `--namespace=${namespace}`, `--kubeconfig=${kubeconfig}`];
    while (this.replicas.length < 2)
      this.replicas.push(stack.use(await Replica.start(DEPLOYMENT, args, cluster.directory)));
  }

  createWidget(name: string): Promise<void> {
    const widget = { apiVersion: `${GROUP}/v2`, kind: "Widget", metadata: { name } };
    return persistently(() => this.#cluster.raw.post(`/apis/${GROUP}/v2/namespaces/${this.namespace}/widgets`, widget));
  }

  /** Takes away the right to list and watch ConfigMaps. */
  async revoke(): Promise<void> {
    await this.#cluster.raw.delete(`${this.#rbac}/rolebindings/reader`);
  }

  async #grant(name: string, resources: readonly string[], verbs: readonly string[]): Promise<void> {
    const { raw } = this.#cluster;
    await raw.post(`${this.#rbac}/roles`, { metadata: { name }, rules: [{ apiGroups: ["*"], resources, verbs }] });
    const subjects = [{ kind: "ServiceAccount", namespace: this.namespace, name: DEPLOYMENT }];
    const roleRef = { apiGroup: RBAC, kind: "Role", name };
    await raw.post(`${this.#rbac}/rolebindings`, { metadata: { name }, roleRef, subjects });
  }
}
