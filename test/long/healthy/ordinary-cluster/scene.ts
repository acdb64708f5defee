import { type Monitoring, scrapeJobs, startMonitoring } from "../../../real/alerts/monitoring.ts";
import {
  ControllerManager,
  Kubelet,
  pause,
  persistently,
  type RealCluster,
  Sidecar,
  startOrdinaryCluster,
} from "../../../real/harness/index.ts";
import { jobSpec } from "../../../real/jobs.ts";
import { JobLoad, targetFlags } from "../../delays/lag-proof/proof.ts";
import { workload } from "../../faults/silent-controllers/programs.ts";

export const DEPLOYMENTS = "/apis/apps/v1/namespaces/shop/deployments";
export const DEPLOYMENT_NAMES: readonly string[] = ["web", "api"];

/** An ordinary cluster, a sidecar with default flags and one target, and the shipped rules with their shipped durations. */
export interface Scene extends AsyncDisposable {
  readonly cluster: RealCluster;
  /** Runs in a process of its own, so that it can stop alone. */
  readonly deploymentController: ControllerManager;
  readonly sidecar: Sidecar;
  readonly monitoring: Monitoring;
}

export async function startScene(): Promise<Scene> {
  await using stack = new AsyncDisposableStack();
  const controllers = ["deployment-controller"];
  const { cluster, manager } = stack.use(await startOrdinaryCluster({ without: controllers }));
  const deploymentController = stack.use(await ControllerManager.start(cluster, { controllers }));
  await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "shop" } });
  stack.use(new Kubelet(cluster, { namespace: "shop", plan: () => ["running"] }));
  for (const name of DEPLOYMENT_NAMES) await cluster.raw.post(DEPLOYMENTS, workload(name, { replicas: 3 }));
  const args = targetFlags(cluster, manager);
  const sidecar = stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
  const global = { scrape_interval: "15s", evaluation_interval: "15s" };
  const config = { global, ...scrapeJobs({ stalewatch: sidecar.metricsAddress }) };
  const monitoring = stack.use(await startMonitoring({ config }, 1));
  const all = stack.move();
  return { cluster, deploymentController, sidecar, monitoring, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

const ROLLOUT_EVERY_MS = 30_000;

/** Runs Jobs, a CronJob and rollouts until `until` has settled. */
export async function keepBusy(cluster: RealCluster, jobEveryMs: number, until: Promise<unknown>): Promise<void> {
  const { raw } = cluster;
  const over = new AbortController();
  const ended = Promise.allSettled([until]).then(() => over.abort());
  await using _jobs = new JobLoad(cluster, jobEveryMs);
  const cronJobs = "/apis/batch/v1/namespaces/default/cronjobs";
  const spec = { schedule: "* * * * *", jobTemplate: { spec: jobSpec } };
  await persistently(() => raw.post(cronJobs, { metadata: { name: "every-minute" }, spec }));
  for (let round = 0; !over.signal.aborted; round += 1) {
    const template = { metadata: { annotations: { round: String(round) } } };
    for (const name of DEPLOYMENT_NAMES)
      await persistently(() => raw.patch(`${DEPLOYMENTS}/${name}`, { spec: { template } }));
    await Promise.race([pause(ROLLOUT_EVERY_MS), ended]);
  }
  await persistently(() => raw.patch(`${cronJobs}/every-minute`, { spec: { suspend: true } }));
}
