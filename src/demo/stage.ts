import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Log, sleep, systemClock } from "../runtime/base/index.ts";
import { Controller, type ManagedController } from "../runtime/controller/index.ts";
import {
  type Cluster,
  controllerOf,
  defineResource,
  loadCluster,
  type ObjectMeta,
  type Resource,
  resources,
} from "../runtime/kube/index.ts";
import type { Profile } from "../monitor/profiles/index.ts";
import { MetricsEndpoint, type Target } from "../monitor/targets/index.ts";
import { Manager, type ManagerOptions } from "../runtime/manager/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../testing/index.ts";
import { DelayedEvents, type ExternalController, startExternalController } from "./external-controller.ts";
import { RunningSidecar, type SidecarUrls } from "./running-sidecar.ts";

export const NAMESPACE = "shop";
/** Name of the controller of TerraformRuns, as a target. */
export const RUNNER = "job-runner";
/** Name of the external controller, as a target and as its cache. */
export const EXTERNAL = "billing";

export interface StageOptions {
  readonly version: string;
  readonly log: Log;
}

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
  /** Runs a controller with 100 objects and slow reconciles. The caller stops it. */
  startOrders(syncPeriodMs: number): Manager;
  /** What the cluster stores during `work` has timestamps from that long ago. */
  backdate<R>(ageMs: number, work: () => Promise<R>): Promise<R>;
  /** With the default thresholds. A sidecar dates a change by its arrival, so only a new one believes backdated timestamps. */
  restartSidecar(): Promise<unknown>;
  /** Aborts if the sidecar fails. */
  readonly failed: AbortSignal;
}

export async function openStage({ version, log }: StageOptions): Promise<Stage> {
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
    const cluster = await EmbeddedCluster.start({ http: true, clock });
    closers.push(() => cluster[Symbol.asyncDispose]());
    for (const type of [terraformRuns, backups]) cluster.register({ ...type, subresources: ["status"] });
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
    const manager = startManager({
      controllers: [jobRunner()],
      cluster: { ...connection, transport: runnerEvents },
      healthProbeBindAddress: "127.0.0.1:0",
      env: { log },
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
    const sidecar = new RunningSidecar();
    closers.push(() => sidecar.stop());
    const startSidecar = (times: typeof SHORT_TIMES): Promise<SidecarUrls> => {
      const targets = [targetOf(EXTERNAL, external.url), targetOf(RUNNER, runnerMetrics)];
      return sidecar.start({
        cluster: connection,
        targets,
        profiles: [runnerProfile],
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
  return { name, address: metrics.href, source: new MetricsEndpoint({ url: metrics }), scope: "all" };
}

/** Age at which the demo reports a missing image or answer. */
export const REPORTED_AFTER_MS = 2_000;

/** With the defaults, the demo would take more than 10 minutes. */
const SHORT_TIMES = {
  thresholds: ["image-pull", "no-progress", "no-answer"].map((check) => ({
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

/** `outcome` is a value of `OUTCOME_ANNOTATION`. */
export function createJob(
  { cluster }: Stage,
  metadata: Pick<ObjectMeta, "name" | "ownerReferences">,
  {
    image,
    outcome,
    cpu = "100m",
    ...pod
  }: { readonly image: string; readonly outcome: string; readonly cpu?: string; readonly schedulerName?: string },
): void {
  const containers = [{ name: "main", image: `registry.example.com/${image}`, resources: { requests: { cpu } } }];
  cluster.objects.create(resources.jobs, {
    metadata: { ...metadata, namespace: NAMESPACE, annotations: { [OUTCOME_ANNOTATION]: outcome } },
    spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers, ...pod } } },
  });
}

export function deleteJob({ cluster }: Stage, name: string): void {
  cluster.objects.delete(resources.jobs, { namespace: NAMESPACE, name });
}

/** Makes the image available. The simulated kubelet pulls it within 10 seconds. */
export function pushImage({ cluster }: Stage, name: string): void {
  const metadata = { annotations: { [OUTCOME_ANNOTATION]: "succeeds 1s" } };
  cluster.objects.patch(resources.jobs, { namespace: NAMESPACE, name }, { metadata });
}

const terraformRuns = defineResource({
  group: "example.com",
  version: "v1",
  kind: "TerraformRun",
  resource: "terraformruns",
});

/** Has no profile. */
export const backups: Resource = defineResource({
  group: "example.com",
  version: "v1",
  kind: "Backup",
  resource: "backups",
});

const runnerProfile: Profile = {
  controller: RUNNER,
  group: terraformRuns.group,
  resource: terraformRuns.resource,
  acknowledges: ["status.observedGeneration"],
  queue: RUNNER,
  tested: true,
};

/** Creates one Job per run. Only its cache shows that the Job exists. */
function jobRunner(): ManagedController {
  const containers = [{ name: "main", image: "registry.example.com/terraform:v1" }];
  return new Controller(RUNNER, {
    for: terraformRuns,
    owns: [resources.jobs],
    async reconcile({ object: run, cached, write }) {
      if (cached(resources.jobs).ownedBy(run).length === 0) {
        const spec = { template: { spec: { restartPolicy: "Never", containers } } };
        await write.create(resources.jobs, { metadata: { generateName: `${run.metadata.name}-` }, spec });
      }
      await write.patchStatus(
        run,
        { phase: "Applying", observedGeneration: run.metadata.generation },
        { fieldManager: RUNNER },
      );
    },
  });
}

export function createTerraformRuns({ cluster }: Stage, names: readonly string[]): void {
  for (const name of names) cluster.objects.create(terraformRuns, { metadata: { name, namespace: NAMESPACE } });
}

export function changeTerraformRuns({ cluster }: Stage, names: readonly string[]): void {
  for (const name of names)
    cluster.objects.patch(terraformRuns, { namespace: NAMESPACE, name }, { spec: { revision: "v2" } });
}

/** Returns how many Jobs belong to TerraformRuns. */
export function countJobs({ cluster }: Stage): number {
  return cluster.objects.list(resources.jobs).filter((job) => controllerOf(job)?.kind === terraformRuns.kind).length;
}

/** Makes a change that every cache of Jobs should receive. */
export function updateJob({ cluster }: Stage, name: string): void {
  cluster.objects.patch(resources.jobs, { namespace: NAMESPACE, name }, { metadata: { labels: { updated: "true" } } });
}
