import type { ControllersReport } from "../../../../src/controllers/index.ts";
import {
  ControllerManager,
  Daemon,
  eventually,
  freePort,
  type RealCluster,
  requireTool,
  type Sidecar,
} from "../../../real/harness/index.ts";
import type { OrdinaryCluster } from "../../../real/harness/ordinary-cluster.ts";
import { controllerManager, type Program, scheduler } from "../../faults/silent-controllers/programs.ts";
import { IGNORED } from "./health.ts";

/** Runs in a process of its own, so that it can stop alone. */
export const DEPLOYMENT_CONTROLLER = "deployment-controller";

export const WAIT = { timeoutMs: 600_000, everyMs: 2_000 } as const;

/** kube-controller-manager, kube-scheduler, a controller-runtime program and operators. Each has healthy objects that look unreconciled. */
export class Programs implements AsyncDisposable {
  deploymentController!: ControllerManager;
  readonly #ordinary: OrdinaryCluster;
  readonly #operators: readonly Program[];
  readonly #all: readonly Program[];
  readonly #ports = { scheduler: 0, peer: 0 };
  #running = new AsyncDisposableStack();
  #revision = 0;

  constructor(ordinary: OrdinaryCluster, operators: readonly Program[]) {
    this.#ordinary = ordinary;
    this.#operators = operators;
    this.#all = [controllerManager, scheduler, ...operators];
  }

  async start(): Promise<void> {
    const { cluster } = this.#ordinary;
    // An installation waits for kubectl, which blocks the load balancer in this process. So it uses one API server.
    const { raw } = cluster.apiServers[0] ?? cluster;
    const direct = { raw, kubeconfig: () => cluster.kubeconfig({ server: raw.server }) } as RealCluster;
    for (const program of this.#all) await program.install(direct);
    await raw.patch("/api/v1/nodes/worker-1/status", { status: { allocatable: { pods: "10000" } } });
    this.#ports.scheduler = await freePort();
    this.#ports.peer = await freePort();
    await this.#run();
    await this.#ask();
  }

  /** Stops all programs. They find changes to reconcile when they start again, also those of `meanwhile`. */
  async restart(meanwhile: () => Promise<void>): Promise<void> {
    await this.#running.disposeAsync();
    await this.#ordinary.restartManager(async () => {
      await meanwhile();
      await this.#ask();
    });
    await this.#run();
  }

  /** Waits until the sidecar shows a reconcile of each controller. */
  async whenReconciled(sidecar: Sidecar): Promise<void> {
    const haveReconciled = async (): Promise<true> => {
      const { controllers } = await sidecar.api<ControllersReport>("controllers");
      for (const name of this.#all.flatMap((program) => program.controllers)) {
        const row = controllers.find((one) => one.name === name);
        const isKnown = row !== undefined && ["ok", "pending", "info"].includes(row.status);
        if (!isKnown || row.waitingObjects.some((object) => !IGNORED.includes(object.name)))
          throw new Error(`${name}: ${JSON.stringify(row)}`);
      }
      return true;
    };
    await eventually("all controllers have reconciled", haveReconciled, WAIT);
  }

  /** The jobs with which Prometheus scrapes the Go programs. */
  scrapeJobs(): object[] {
    const { cluster, manager } = this.#ordinary;
    const { certFile, keyFile } = cluster.admin;
    const secure = {
      scheme: "https",
      tls_config: { insecure_skip_verify: true, cert_file: certFile, key_file: keyFile },
    };
    // With 200 custom types, the metrics of an API server cost much CPU time.
    const rarely = { scrape_interval: "60s", scrape_timeout: "60s" };
    const jobs = [
      ["apiserver", cluster.apiServers.map(({ port }) => port), { ...secure, ...rarely }],
      ["kube-controller-manager", [new URL(manager.url).port], secure],
      ["kube-scheduler", [this.#ports.scheduler], secure],
      ["orders-operator", [this.#ports.peer], {}],
    ] as const;
    return jobs.map(([name, ports, more]) => ({
      job_name: name,
      static_configs: [{ targets: ports.map((port) => `127.0.0.1:${port}`) }],
      ...more,
    }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running.disposeAsync();
  }

  /** Gives each controller two things to reconcile. */
  async #ask(): Promise<void> {
    const revision = this.#revision++;
    for (const name of ["first", "second"])
      for (const program of this.#all) await program.ask(this.#ordinary.cluster, name, revision);
  }

  async #run(): Promise<void> {
    const running = new AsyncDisposableStack();
    this.#running = running;
    const { cluster } = this.#ordinary;
    const kubeconfig = cluster.kubeconfig();
    const run = (name: "kube-scheduler" | "resync-peer", args: readonly string[]): void => {
      const env = { KUBECONFIG: kubeconfig };
      const daemon = new Daemon({ name, command: requireTool(name), args, directory: cluster.directory, env });
      running.defer(() => daemon.kill("SIGTERM")); // so that a leader releases its lease
    };
    run("kube-scheduler", [
      ...["kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig"].map(
        (flag) => `--${flag}=${kubeconfig}`,
      ),
      // The long lease survives a busy machine.
      "--leader-elect-lease-duration=90s",
      "--leader-elect-renew-deadline=60s",
      "--bind-address=127.0.0.1",
      `--secure-port=${this.#ports.scheduler}`,
    ]);
    run("resync-peer", [`--metrics-bind-address=127.0.0.1:${this.#ports.peer}`, "--reconcile-time=20ms"]);
    for (const operator of this.#operators) running.use(await operator.start(cluster, cluster.server));
    const controllers = [DEPLOYMENT_CONTROLLER];
    this.deploymentController = running.use(await ControllerManager.start(cluster, { controllers }));
  }
}
