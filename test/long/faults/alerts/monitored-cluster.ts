import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { noopLog, noopTracer, type Tracer } from "../../../../src/library/base/index.ts";
import { Controller, defineInterval, loadCluster, Manager, resources } from "../../../../src/index.ts";
import { checks } from "../../../../src/checks/index.ts";
import {
  ControllerManager,
  DelayingProxy,
  freePort,
  type Json,
  Kubelet,
  pause,
  type PodStep,
  RealCluster,
  Sidecar,
} from "../../../real/harness/index.ts";
import { createJob, forEach, jobNames, jobSpec } from "../../../real/jobs.ts";
import { scrapeJobs, shortened, SPEED } from "../../../real/alerts/monitoring.ts";

const NAMESPACES = ["shop", "shop-eu", "data", "steady", "legacy"];
const CONTROLLERS = ["cronjob", "garbage-collector", "job", "resourcequota", "ttl-after-finished"].map(
  (name) => `${name}-controller`,
);
const Tick = defineInterval({ name: "Tick", type: "wait", duration: "1s" });

/** Gives the metrics of a controller exemplars, without exporting spans. */
const tracer: Tracer = {
  enabled: true,
  startSpan: (...span) => ({
    ...noopTracer.startSpan(...span),
    context: { traceId: "1".repeat(32), spanId: "1".repeat(16), traceFlags: 1 },
  }),
};

/** The name of a Job decides what its pods do. */
function planOf({ metadata: { name } }: Json): readonly PodStep[] {
  if (name.startsWith("export")) return [{ waiting: "ImagePullBackOff" }];
  return ["running", name.endsWith("-failing", name.lastIndexOf("-")) ? "failed" : "succeeded"];
}

/** A real control plane with healthy work, a controller that is written with the library, and the sidecar. Each can be restarted. */
export class MonitoredCluster implements AsyncDisposable {
  cluster!: RealCluster;
  /** Delivers the watch of pods to kube-controller-manager. */
  proxy!: DelayingProxy;
  controllerManager!: ControllerManager;
  sidecar!: Sidecar;
  /** Makes the next run of the CronJob that runs every minute fail, and only that one. */
  failsNextHeartbeat: boolean = false;
  readonly #stack: AsyncDisposableStack = new AsyncDisposableStack();
  #orders: AsyncDisposableStack = new AsyncDisposableStack();
  #ports = { sidecar: 0, orders: 0, controllerManager: 0 };

  /** Starts everything but the sidecar. */
  async start(): Promise<void> {
    const cluster = (this.cluster = this.#stack.use(await RealCluster.start({ controllerManager: false })));
    this.#ports = { sidecar: await freePort(), orders: await freePort(), controllerManager: await freePort() };
    this.proxy = this.#stack.use(await DelayingProxy.start(cluster, { resource: "pods", delayMs: 0 }));
    await this.startControllerManager();
    for (const namespace of NAMESPACES) {
      await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
      this.#stack.use(new Kubelet(cluster, { namespace, plan: (pod) => this.#planOf(pod) }));
    }
    await forEach(jobNames(100), (name) =>
      cluster.raw.post("/api/v1/namespaces/steady/configmaps", { metadata: { name } }),
    );
    await this.createCronJob("steady", "heartbeat", "* * * * *");
    await this.startOrders("20s");
    const stop = new AbortController();
    const working = this.#createJobs(stop.signal);
    this.#stack.defer(() => {
      stop.abort();
      return working;
    });
  }

  get scrapeConfig(): object {
    const { authority, admin } = this.cluster;
    const versionsOnly = {
      scheme: "https",
      tls_config: { ca_file: authority.ca.certFile, cert_file: admin.certFile, key_file: admin.keyFile },
      metric_relabel_configs: [
        { source_labels: ["__name__"], regex: "informer_store_resource_version", action: "keep" },
      ],
    };
    const jobs = [
      scrapeJobs({
        stalewatch: `127.0.0.1:${this.#ports.sidecar}`,
        "shop-operator": `127.0.0.1:${this.#ports.orders}`,
      }),
      scrapeJobs({ "kube-controller-manager": `127.0.0.1:${this.#ports.controllerManager}` }, versionsOnly),
    ];
    return { scrape_configs: jobs.flatMap((job) => job.scrape_configs) };
  }

  async startControllerManager(): Promise<void> {
    const options = {
      controllers: CONTROLLERS,
      server: this.proxy.server,
      leaderElect: true,
      leaseSeconds: 90,
      port: this.#ports.controllerManager,
    };
    this.controllerManager = this.#stack.use(await ControllerManager.start(this.cluster, options));
  }

  /** Shortens the thresholds, except for the checks in `unchanged`, and adds `headStartMs` to each. */
  async startSidecar(headStartMs = 0, unchanged: readonly string[] = []): Promise<void> {
    const { authority, admin, directory } = this.cluster;
    const thresholds = checks
      .filter(({ id, thresholds: { warningMs } }) => Number.isFinite(warningMs) && !unchanged.includes(id))
      .map(({ id, thresholds: { warningMs } }) => ({
        check: id,
        warning: `${(id === "stale-lock" ? 30_000 : warningMs) / SPEED + headStartMs}ms`,
      }));
    writeFileSync(join(directory, "thresholds.yaml"), JSON.stringify(thresholds));
    const args = [
      `--metrics-bind-address=127.0.0.1:${this.#ports.sidecar}`,
      `--thresholds=${join(directory, "thresholds.yaml")}`,
      `--target=kube-controller-manager=${this.controllerManager.url}`,
      `--target-ca-file=${authority.ca.certFile}`,
      `--target-cert-file=${admin.certFile}`,
      `--target-key-file=${admin.keyFile}`,
      shortened("--target-interval=20s"),
      // The API server takes 3 s to confirm a probe at any speed. With a budget up to that, healthy caches are unknown.
      "--lag-budget=4s",
      // The sidecar recommends a period for itself after two resyncs.
      "--sync-period=20s",
      // Outside a Deployment, only this keeps the time of the installation across a restart.
      `--state-dir=${this.cluster.directory}`,
    ];
    this.sidecar = this.#stack.use(await Sidecar.start({ kubeconfig: this.cluster.kubeconfig(), args }));
  }

  /** A resync takes 4 s. One object is requeued and updated all the time, and sometimes waits for the cache. */
  async startOrders(syncPeriod: string): Promise<void> {
    await this.#orders.disposeAsync();
    const stack = (this.#orders = this.#stack.use(new AsyncDisposableStack()));
    const proxy = stack.use(await DelayingProxy.start(this.cluster, { resource: "configmaps", delayMs: 3_000 }));
    const cluster = await loadCluster({ kubeconfig: this.cluster.kubeconfig({ server: proxy.server }) });
    const orders = new Controller("orders", {
      for: { resource: resources.configMaps, scope: { namespace: "steady" } },
      concurrency: 4, // longer reconciles, so that the pauses of this busy process between them count little
      intervals: [Tick],
      async reconcile({ object: { metadata, data }, write, requeue }) {
        await pause(160);
        // Writing again as soon as its last write arrives would be a write loop.
        if (metadata.name === "job-0" && Date.now() - Number(data?.["at"] ?? 0) > 4_000)
          await write.patch(resources.configMaps, metadata, {
            type: "merge",
            body: { data: { at: String(Date.now()) } },
          });
        return ["job-0", "job-1"].includes(metadata.name) ? requeue.after(Tick) : undefined;
      },
    });
    const metricsBindAddress = `127.0.0.1:${this.#ports.orders}`;
    const manager = new Manager({
      program: "shop-operator",
      controllers: [orders],
      cluster,
      syncPeriod,
      metricsBindAddress,
      healthProbeBindAddress: "0",
      env: { log: noopLog, tracer },
    });
    const stop = new AbortController();
    const running = manager.run({ signal: stop.signal });
    stack.defer(async () => {
      stop.abort();
      await running;
      await cluster.close();
    });
  }

  createCronJob(namespace: string, name: string, schedule: string): Promise<Json> {
    return this.cluster.raw.post(`/apis/batch/v1/namespaces/${namespace}/cronjobs`, {
      metadata: { name },
      spec: { schedule, concurrencyPolicy: "Forbid", jobTemplate: { spec: jobSpec } },
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  #planOf(pod: Json): readonly PodStep[] {
    if (!this.failsNextHeartbeat || !pod["metadata"].name.startsWith("heartbeat")) return planOf(pod);
    this.failsNextHeartbeat = false;
    return ["running", "failed"];
  }

  /** A cache can only be stale if something changes. */
  async #createJobs(signal: AbortSignal): Promise<void> {
    for (let count = 0; !signal.aborted; count += 1) {
      await createJob(this.cluster, "steady", `work-${count}`, { ttlSecondsAfterFinished: 5 });
      await pause(2_000);
    }
  }
}
