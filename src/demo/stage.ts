import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Log, sleep, systemClock, version } from "../library/base/index.ts";
import { Controller } from "../library/controller/index.ts";
import { type Cluster, defineResource, loadCluster, type Resource, resources } from "../library/kube/index.ts";
import { MetricsEndpoint, type Target } from "../lag/targets/index.ts";
import { Manager, type ManagerOptions } from "../library/manager/index.ts";
import { startOpenTelemetry } from "../library/telemetry/index.ts";
import { EmbeddedCluster, simulateJobs } from "../testing/index.ts";
import { DelayedEvents, type ExternalController, startExternalController } from "./external-controller.ts";
import { NAMESPACE } from "./jobs.ts";
import { jobRunner, RUNNER, runnerProfile, terraformRuns } from "./job-runner.ts";
import { installReports, OPERATOR_USERS } from "./report-operator.ts";
import { RunningSidecar, type SidecarUrls } from "./running-sidecar.ts";
import { TraceRecorder } from "./traces.ts";

/** Name of the external controller, as a target and as its cache. */
export const EXTERNAL = "billing";

/** Everything that the demo runs: an API server, simulated Jobs, two controllers and the sidecar. */
export interface Stage extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  /** File for kubectl. */
  readonly kubeconfig: string;
  readonly urls: Readonly<
    Record<"metrics" | "health" | "status" | "runner" | "runnerMetrics" | "runnerHealth", string>
  >;
  readonly external: ExternalController;
  /** The watch events of the controller of TerraformRuns. */
  readonly runnerEvents: DelayedEvents;
  readonly runnerTraces: TraceRecorder;
  /** Runs a controller with 100 objects and slow reconciles. The caller stops it. */
  startOrders(syncPeriodMs: number): Manager;
  /** What the cluster stores during `work` has timestamps from that long ago. */
  backdate<R>(ageMs: number, work: () => Promise<R>): Promise<R>;
  /** With the default thresholds. A sidecar dates a change by its arrival, so only a new one believes backdated timestamps. */
  restartSidecar(): Promise<unknown>;
  /** Aborts if the sidecar fails. */
  readonly failed: AbortSignal;
}

export async function openStage(log: Log, program: string = "stalewatch"): Promise<Stage> {
  const closers: (() => unknown)[] = [];
  const close = async (): Promise<void> => {
    for (const closer of closers.splice(0).reverse()) await closer();
  };
  try {
    let lateMs = 0;
    const clock = { ...systemClock, now: (): number => systemClock.now() - lateMs };
    const backdate: Stage["backdate"] = (ageMs, work) => {
      lateMs = ageMs;
      return work().finally(() => (lateMs = 0));
    };
    const cluster = await EmbeddedCluster.start({ http: true, clock, users: OPERATOR_USERS });
    closers.push(() => cluster[Symbol.asyncDispose]());
    for (const type of [terraformRuns, backups]) cluster.register({ ...type, subresources: ["status"] });
    installReports(cluster);
    closers.push(simulateJobs(cluster));

    const folder = await mkdtemp(join(tmpdir(), "stalewatch-"));
    closers.push(() => rm(folder, { recursive: true, force: true }));
    const kubeconfig = join(folder, "kubeconfig");
    await writeFile(kubeconfig, cluster.kubeconfig());

    const connection = await loadCluster({ kubeconfig });
    closers.push(() => connection.close());
    const external = await startExternalController(EXTERNAL, connection.transport, log);
    closers.push(() => external.stop());
    // Like in a cluster, the sidecar knows the controller of TerraformRuns only through its metrics and its objects.
    const runnerEvents = new DelayedEvents(connection.transport);
    const telemetry = await startOpenTelemetry({ serviceName: RUNNER, version, log });
    closers.push(() => telemetry.stop(1_000));
    const runnerTraces = new TraceRecorder(telemetry.tracer, systemClock);
    const manager = startManager({
      controllers: [jobRunner()],
      cluster: { ...connection, transport: runnerEvents },
      healthProbeBindAddress: "127.0.0.1:0",
      syncPeriod: "2m", // the dashboard Sync period needs a resync
      env: { log, tracer: runnerTraces },
    });
    closers.push(() => {
      runnerEvents.resume();
      return manager[Symbol.asyncDispose]();
    });
    const {
      metrics: runnerMetrics = "",
      status: runner = "",
      health: runnerHealth = "",
    } = await manager.whenListening();
    const sidecar = new RunningSidecar(program);
    closers.push(() => sidecar.stop());
    const startSidecar = (times: typeof SHORT_TIMES): Promise<SidecarUrls> => {
      const targets = [targetOf(EXTERNAL, external.url), targetOf(RUNNER, runnerMetrics)];
      return sidecar.start({
        cluster: connection,
        targets,
        profiles: [runnerProfile],
        keepLogs: true,
        ...times,
        version,
        env: { log },
      });
    };
    const urls = { ...(await startSidecar(SHORT_TIMES)), runner, runnerMetrics, runnerHealth };
    const startOrders = ordersController(cluster, connection, log);
    return {
      cluster,
      kubeconfig,
      urls,
      external,
      runnerEvents,
      runnerTraces,
      startOrders,
      backdate,
      restartSidecar: () => startSidecar({ ...SHORT_TIMES, thresholds: [] }),
      failed: sidecar.failed,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

export function targetOf(name: string, url: string): Target {
  const metrics = new URL(`${url}/metrics`);
  const source = new MetricsEndpoint({ url: metrics });
  return { name, address: metrics.href, source, scope: "all", programId: `${NAMESPACE}/${name}` };
}

/** Age at which the demo reports a missing image or reconcile. */
export const REPORTED_AFTER_MS = 2_000;

/** With the defaults, the demo would take more than 10 minutes. */
const SHORT_TIMES = {
  thresholds: ["image-pull", "no-answer"].map((check) => ({
    check,
    ages: { warningMs: REPORTED_AFTER_MS },
  })),
  probeIntervalMs: 2_000,
  lagBudgetMs: 5_000,
  targetIntervalMs: 2_000, // also the timeout of a scrape, which a busy machine must meet
};

function startManager(options: ManagerOptions): Manager {
  const manager = new Manager({
    metricsBindAddress: "127.0.0.1:0",
    healthProbeBindAddress: "0",
    statusBindAddress: "127.0.0.1:0",
    ...options,
  });
  void manager.run({ signal: new AbortController().signal }).catch(() => {}); // `whenListening` rejects too
  return manager;
}

function ordersController({ objects }: EmbeddedCluster, cluster: Cluster, log: Log): Stage["startOrders"] {
  const namespace = "orders";
  for (let at = 0; at < 100; at += 1)
    objects.create(resources.configMaps, { metadata: { name: `order-${at}`, namespace } });
  return (syncPeriod) => {
    const orders = new Controller("orders", {
      for: { resource: resources.configMaps, scope: { namespace } },
      concurrency: 2,
      reconcile: () => sleep(systemClock, 60),
    });
    return startManager({ controllers: [orders], cluster, syncPeriod, env: { log } });
  };
}

/** Has no profile. */
export const backups: Resource = defineResource({
  group: "example.com",
  version: "v1",
  kind: "Backup",
  resource: "backups",
});
