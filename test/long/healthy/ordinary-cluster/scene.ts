import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Monitoring, scrapeJobs, startMonitoring } from "../../../real/alerts/monitoring.ts";
import {
  type ControllerManager,
  Kubelet,
  type PodStep,
  type RealCluster,
  Sidecar,
  startOrdinaryCluster,
} from "../../../real/harness/index.ts";
import { targetFlags } from "../../delays/lag-proof/proof.ts";
import { type Program, workload } from "../../faults/silent-controllers/programs.ts";
import { HealthWatch } from "./health.ts";
import { LoadNamespace } from "./load-namespace.ts";
import { planner } from "./load.ts";
import { DEPLOYMENT_CONTROLLER, Programs } from "./programs.ts";

export const DEPLOYMENTS = "/apis/apps/v1/namespaces/shop/deployments";
export const DEPLOYMENT_NAMES: readonly string[] = ["web", "api"];

/** What the pods of each namespace do once kube-scheduler has bound them. resync-peer reconciles the ConfigMaps of `orders`. */
const POD_STEPS: Readonly<Record<string, PodStep>> = { default: "running", shop: "running", orders: "succeeded" };

/** An ordinary cluster, a sidecar with default thresholds and one target, and the shipped rules with their shipped durations. */
export interface Scene extends AsyncDisposable {
  readonly cluster: RealCluster;
  /** Only its URL outlasts a restart. */
  readonly manager: ControllerManager;
  readonly programs: Programs;
  readonly place: LoadNamespace;
  readonly sidecar: Sidecar;
  readonly health: HealthWatch;
  readonly monitoring: Monitoring;
}

/** The types of the operators are installed after the sidecar has started. */
export async function startScene(operators: readonly Program[]): Promise<Scene> {
  await using stack = new AsyncDisposableStack();
  // The second one would evict the pods of a node without a kubelet.
  const without = [DEPLOYMENT_CONTROLLER, "node-lifecycle-controller"];
  const ordinary = stack.use(await startOrdinaryCluster({ without }));
  const { cluster, manager } = ordinary;
  const place = new LoadNamespace(cluster, "lives");
  for (const name of ["shop", "orders", place.namespace])
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name } });
  for (const [namespace, step] of Object.entries(POD_STEPS))
    stack.use(new Kubelet(cluster, { namespace, plan: (pod) => (pod["spec"].nodeName ? [step] : []) }));
  stack.use(new Kubelet(cluster, { namespace: place.namespace, plan: planner() }));
  for (const name of DEPLOYMENT_NAMES) await cluster.raw.post(DEPLOYMENTS, workload(name, { replicas: 3 }));

  const profiles = join(cluster.directory, "kopf.yaml");
  writeFileSync(profiles, "- { group: example.com, resource: widgets, like: kopf }");
  const args = [...targetFlags(cluster, manager), `--controllers=${profiles}`];
  const sidecar = stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
  const programs = stack.use(new Programs(ordinary, operators));
  await programs.start();

  const config = {
    global: { scrape_interval: "15s", scrape_timeout: "15s", evaluation_interval: "15s" },
    scrape_configs: [...scrapeJobs({ stalewatch: sidecar.metricsAddress }).scrape_configs, ...programs.scrapeJobs()],
  };
  const monitoring = stack.use(await startMonitoring({ config }, 1));
  await programs.whenReconciled(sidecar);
  const health = new HealthWatch(cluster, sidecar);
  const all = stack.move();
  return {
    cluster,
    manager,
    programs,
    place,
    sidecar,
    health,
    monitoring,
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}
