import {
  ControllerManager,
  Daemon,
  eventually,
  freePort,
  type Json,
  Kubelet,
  type PodStep,
  Prometheus,
  RealCluster,
  requireTool,
} from "../../../real/harness/index.ts";
import { createJob, forEach, jobNames } from "../../../real/jobs.ts";

/** resync-peer reconciles the ConfigMaps of this namespace. */
const NAMESPACE = "orders";

/** Without the controllers that evict the pods of a node without a kubelet. */
const CONTROLLERS = ["*", "-node-lifecycle-controller"];

/** Leaves the scheduling to kube-scheduler. */
const plan = (pod: Json): readonly PodStep[] => (pod["spec"].nodeName ? ["succeeded"] : []);

/** kube-controller-manager, kube-scheduler and a controller-runtime program, with a Prometheus that scrapes them and the API server. */
export class GoControllers implements AsyncDisposable {
  prometheus!: Prometheus;
  readonly #stack = new AsyncDisposableStack();
  readonly #ports = { manager: 0, scheduler: 0, operator: 0 };
  #cluster!: RealCluster;
  #running = new AsyncDisposableStack();

  async start(rules: object): Promise<void> {
    const cluster = this.#stack.use(await RealCluster.start({ controllerManager: false }));
    this.#cluster = cluster;
    this.#stack.defer(() => this.#running.disposeAsync());
    const { raw } = cluster;
    await raw.post("/api/v1/namespaces", { metadata: { name: NAMESPACE } });
    await raw.post("/api/v1/nodes", { metadata: { name: "worker-1" }, status: { allocatable: { pods: "10000" } } });
    await raw.patch("/api/v1/nodes/worker-1", { spec: { taints: null } }); // no node controller removes not-ready
    for (const name of ["manager", "scheduler", "operator"] as const) this.#ports[name] = await freePort();
    await this.restart();
    this.#stack.use(new Kubelet(cluster, { namespace: NAMESPACE, plan }));
    this.prometheus = this.#stack.use(await Prometheus.start({ rules, config: this.#scrapes() }));
    await eventually("all targets are scraped", async () => (await this.prometheus.query("up == 1")).length === 4, {
      timeoutMs: 120_000,
      everyMs: 1_000,
    });
  }

  /** Kills the three controllers and starts them again. */
  async restart(): Promise<void> {
    await this.#running.disposeAsync();
    this.#running = new AsyncDisposableStack();
    const cluster = this.#cluster;
    const { manager: port, scheduler, operator } = this.#ports;
    const kubeconfig = cluster.kubeconfig();
    const run = (name: "kube-scheduler" | "resync-peer", args: readonly string[]): Daemon =>
      this.#running.use(
        new Daemon({
          name,
          command: requireTool(name),
          args,
          directory: cluster.directory,
          env: { KUBECONFIG: kubeconfig },
        }),
      );
    run("kube-scheduler", [
      ...["kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig"].map(
        (flag) => `--${flag}=${kubeconfig}`,
      ),
      "--leader-elect=false", // a busy machine would lose the lease
      "--bind-address=127.0.0.1",
      `--secure-port=${scheduler}`,
    ]);
    run("resync-peer", [`--metrics-bind-address=127.0.0.1:${operator}`, "--reconcile-time=20ms"]);
    this.#running.use(await ControllerManager.start(cluster, { controllers: CONTROLLERS, port }));
  }

  /** Creates the Jobs with these numbers, and a ConfigMap for each. */
  async create(from: number, until: number): Promise<void> {
    await forEach(jobNames(until).slice(from), async (name) => {
      await createJob(this.#cluster, NAMESPACE, name);
      await this.#cluster.raw.post(`/api/v1/namespaces/${NAMESPACE}/configmaps`, { metadata: { name } });
    });
  }

  async haveAllJobsSucceeded(): Promise<boolean> {
    const path = `/apis/batch/v1/namespaces/${NAMESPACE}/jobs?limit=1&fieldSelector=status.successful%3D0`;
    const { items = [] } = await this.#cluster.raw.get(path);
    return items.length === 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
  }

  #scrapes(): object {
    const { certFile, keyFile } = this.#cluster.admin;
    const secure = {
      scheme: "https",
      tls_config: { insecure_skip_verify: true, cert_file: certFile, key_file: keyFile },
    };
    const { manager, scheduler, operator } = this.#ports;
    const jobs = [
      ["apiserver", new URL(this.#cluster.server).host, secure],
      ["kube-controller-manager", `127.0.0.1:${manager}`, secure],
      ["kube-scheduler", `127.0.0.1:${scheduler}`, secure],
      ["orders-operator", `127.0.0.1:${operator}`, {}],
    ] as const;
    return {
      global: { scrape_interval: "15s", scrape_timeout: "15s", evaluation_interval: "15s" },
      scrape_configs: jobs.map(([name, address, more]) => ({
        job_name: name,
        static_configs: [{ targets: [address] }],
        ...more,
      })),
    };
  }
}
