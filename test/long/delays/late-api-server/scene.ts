import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ControllerManager, DelayingProxy, pause, RealCluster, Sidecar } from "../../../real/harness/index.ts";
import { createJob } from "../../../real/jobs.ts";
import { targetFlags } from "../lag-proof/proof.ts";
import { CommitTimes, EventRecord, Readings, watchableTypes } from "../lag-proof/true-lag.ts";

/** The garbage collector makes kube-controller-manager cache every resource type. */
const CONTROLLERS = ["deployment", "garbage-collector", "job"].map((name) => `${name}-controller`);
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
const CHANGE_EVERY_MS = 3_000;
const BEAT_EVERY_MS = 250;

/** Below the delay of the faults, so that a controller that reconciles late would be named. */
const THRESHOLDS = [{ check: "no-answer", warning: "40s" }];

/** A control plane in which either the API server's watch of etcd or the watches of kube-controller-manager can be delayed. */
export interface Scene extends AsyncDisposable {
  readonly cluster: RealCluster;
  /** Delivers Jobs and Deployments to kube-controller-manager. */
  readonly proxy: DelayingProxy;
  readonly sidecar: Sidecar;
  readonly readings: Readings;
  readonly events: EventRecord;
  readonly commits: CommitTimes;
}

export async function startScene(featureGates: readonly string[]): Promise<Scene> {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.use(await RealCluster.start({ controllerManager: false, proxiesEtcd: true, featureGates }));
  const proxy = stack.use(await DelayingProxy.start(cluster, { resource: ["jobs", "deployments"], delayMs: 0 }));
  const events = stack.use(await EventRecord.start(cluster, await watchableTypes(cluster)));
  const commits = stack.use(
    await CommitTimes.start(cluster, { resource: "configmaps", pauseMs: BEAT_EVERY_MS, creates: true }),
  );
  const options = { server: proxy.server, controllers: CONTROLLERS };
  const manager = stack.use(await ControllerManager.start(cluster, options));
  const thresholds = join(cluster.directory, "thresholds.yaml");
  writeFileSync(thresholds, JSON.stringify(THRESHOLDS));
  const args = [...targetFlags(cluster, manager), "--target-interval=5s", `--thresholds=${thresholds}`];
  const sidecar = stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
  const readings = stack.use(new Readings(sidecar, 1_000));
  const stop = new AbortController();
  const changing = change(cluster, stop.signal);
  stack.defer(() => {
    stop.abort();
    return changing;
  });
  const all = stack.move();
  return { cluster, proxy, sidecar, readings, events, commits, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

/**
 * Gives the Job and Deployment controllers something to reconcile. Neither creates pods. Also renews the lease of kube-controller-manager, which
 * would exit on a busy machine if it did that itself.
 */
async function change(cluster: RealCluster, signal: AbortSignal): Promise<void> {
  const labels = { app: "shop" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "example.test/main" }] } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  await cluster.raw.post(DEPLOYMENTS, { metadata: { name: "shop" }, spec });
  await cluster.raw.post(LEASES, { metadata: { name: "kube-controller-manager" } });
  for (let count = 1; !signal.aborted; count += 1) {
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    const lease = { holderIdentity: "leader", leaseDurationSeconds: 15, renewTime };
    await cluster.raw.patch(`${LEASES}/kube-controller-manager`, { spec: lease }).catch(unlessRefused);
    await cluster.raw.patch(`${DEPLOYMENTS}/shop`, { spec: { revisionHistoryLimit: count } }).catch(unlessRefused);
    await createJob(cluster, "default", `work-${count}`, { completions: 0 });
    await pause(CHANGE_EVERY_MS);
  }
}

/** Since Kubernetes 1.38, a server that refuses lists for a late watch cache refuses updates too. */
function unlessRefused(error: unknown): void {
  if (!String(error).includes(": 429 ")) throw error;
}
