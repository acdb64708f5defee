// What Prometheus scrapes in each setup for which the dashboards are drawn.
import { NAMESPACE, updateJob } from "../../../../src/demo/jobs.ts";
import { Narrator } from "../../../../src/demo/narrator.ts";
import { createProblems, WAITING_JOB } from "../../../../src/demo/problems.ts";
import { RUNNER } from "../../../../src/demo/job-runner.ts";
import { startRoutine } from "../../../../src/demo/routine.ts";
import { EXTERNAL, openStage, type Stage } from "../../../../src/demo/stage.ts";
import { noopLog, systemClock } from "../../../../src/library/base/index.ts";
import type { CachesReport } from "../../../../src/library/status/index.ts";
import { Daemon, eventually, freePort, Kubelet, RealCluster, requireTool } from "../../../real/harness/index.ts";
import { createMachine, createObjects } from "../../delays/one-verdict/workload.ts";
import { podJob, scrapeJob, sidecarJob } from "./scrape-jobs.ts";

/** The demo's controller `orders` needs 3 s for a resync. */
const SHORT_PERIOD_MS = 2_000;
const GOOD_PERIOD_MS = 60_000;

const MANAGER_POD = { namespace: "kube-system", pod: "kube-controller-manager-control-plane" };

/** What the demo leaves to explore, and its sync period that is too short. */
export async function startFaults(stack: AsyncDisposableStack): Promise<object[]> {
  const stage = stack.use(await openStage(noopLog));
  stage.cluster.objects.create({ group: "", resource: "namespaces" }, { metadata: { name: NAMESPACE } });
  const silent = { write: () => undefined, color: false, pauses: false };
  await createProblems(stage, new Narrator({ ...silent, clock: systemClock, signal: stage.failed }));
  const { sidecar, programs } = await startWork(stack, stage, SHORT_PERIOD_MS);
  await untilCacheIsFresh(stage);
  stage.external.events.pause();
  updateJob(stage.cluster, WAITING_JOB);
  return [...sidecar, ...programs];
}

/** The demo's stage without faults. A Prometheus that scrapes only `programs` sees the library alone. */
export async function startHealthy(stack: AsyncDisposableStack): Promise<{ sidecar: object[]; programs: object[] }> {
  return startWork(stack, stack.use(await openStage(noopLog)), GOOD_PERIOD_MS);
}

/** A controller with the Go package and Kubebuilder's names runs Jobs on a real control plane, which is scraped too. */
export async function startControlPlane(stack: AsyncDisposableStack): Promise<{ go: object[]; manager: object[] }> {
  const cluster = stack.use(await RealCluster.start());
  await createObjects(cluster);
  stack.use(new Kubelet(cluster, { namespace: "fleet", plan: () => ["running", { seconds: 2 }, "succeeded"] }));
  for (const [index, driftSeconds] of [30, 45, 60].entries()) {
    await createMachine(cluster, "fleet", { name: `machine-${index}` }, driftSeconds);
  }
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`--kubeconfig=${cluster.kubeconfig()}`, `--metrics-bind-address=${address}`];
  stack.use(new Daemon({ name: "fleet", directory: cluster.directory, command: requireTool("fleet-operator"), args }));
  const { certFile, keyFile } = cluster.admin;
  const tls = { ca_file: cluster.authority.ca.certFile, cert_file: certFile, key_file: keyFile };
  const manager = {
    ...scrapeJob("kube-controller-manager", cluster.controllerManagerUrl, MANAGER_POD),
    tls_config: tls,
  };
  const apiServer = { ...scrapeJob("apiserver", cluster.server), tls_config: tls };
  const operator = podJob("fleet-system", "fleet-controller-manager", `http://${address}`);
  return { go: [operator, apiServer], manager: [manager] };
}

async function startWork(
  stack: AsyncDisposableStack,
  stage: Stage,
  syncPeriodMs: number,
): Promise<{ sidecar: object[]; programs: object[] }> {
  stack.use(startRoutine(stage));
  await stage.restartSidecar();
  const { metrics = "" } = await stack.use(stage.startOrders(syncPeriodMs)).whenListening();
  return {
    sidecar: [sidecarJob(stage.urls.metrics), podJob(NAMESPACE, EXTERNAL, stage.external.url)],
    programs: [podJob(NAMESPACE, RUNNER, stage.urls.runnerMetrics), podJob(NAMESPACE, "orders", metrics)],
  };
}

/** The sidecar can date only a change that it has seen. */
async function untilCacheIsFresh({ urls }: Stage): Promise<void> {
  const isFresh = async (): Promise<boolean> => {
    const { caches } = (await (await fetch(`${urls.status}/api/v1/caches`)).json()) as CachesReport;
    return caches.some(({ name, state }) => name === EXTERNAL && state === "fresh");
  };
  await eventually(`the cache of ${EXTERNAL} is fresh`, isFresh, { timeoutMs: 180_000, everyMs: 1_000 });
}
