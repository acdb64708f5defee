// The API server ends a watch whose client does not keep up. It sizes the buffer of a watch when that starts: after a quiet time, and for
// `spec.nodeName`, it has room for 20 events. Its counter names no client, so each client gets a new API server.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Child } from "../../../bench/child.ts";
import { inParallel } from "../../../bench/load/in-parallel.ts";
import { describeReal, eventually, RealCluster, requireTool, samplesOf, Sidecar } from "../../real/harness/index.ts";

const NODE = "node-1";
const QUIET_MS = 10_000;
const podSpec = { nodeName: NODE, restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };
const JOBS = { path: "/apis/batch/v1/namespaces/default/jobs", spec: { template: { spec: podSpec } } };
const PODS = { path: "/api/v1/namespaces/default/pods", spec: podSpec };

type Client = (kubeconfig: string) => Promise<AsyncDisposable>;

async function sidecar(kubeconfig: string): Promise<AsyncDisposable> {
  const started = await Sidecar.start({ kubeconfig });
  await eventually("the sidecar is ready", async () => (await started.readyz()).status === 200);
  return started;
}

async function listed(child: Child): Promise<AsyncDisposable> {
  await child.next();
  return child;
}

function clientGo(...args: string[]): Client {
  return (kubeconfig) => listed(new Child(requireTool("informer-bench"), ["-kubeconfig", kubeconfig, ...args]));
}

const informerOfNode: Client = (kubeconfig) =>
  listed(Child.script("../test/long/alone/burst/pods-of-node.ts", kubeconfig, NODE));

const BURSTS = [
  { name: "small Jobs", ...JOBS, count: 3_000, bytes: 0, ours: sidecar, peer: clientGo() },
  { name: "Jobs of 200 kB", ...JOBS, count: 400, bytes: 200_000, ours: sidecar, peer: clientGo() },
  { name: "pods of one node", ...PODS, count: 3_000, bytes: 0, ours: informerOfNode, peer: clientGo("-node", NODE) },
  {
    name: "pods of 200 kB on one node",
    ...PODS,
    count: 400,
    bytes: 200_000,
    ours: informerOfNode,
    peer: clientGo("-node", NODE),
  },
];

/** Creates objects as fast as possible, and deletes them with one request, which is faster still. Each follows a quiet time. */
async function terminatedWatches({ path, spec, count, bytes }: (typeof BURSTS)[number], client: Client) {
  await using cluster = await RealCluster.start({ controllerManager: false, args: ["--delete-collection-workers=16"] });
  await using _ = await client(cluster.kubeconfig());
  const annotations = { filler: "x".repeat(bytes) };
  await sleep(QUIET_MS);
  await inParallel(count, async (index) => {
    await cluster.raw.post(path, { metadata: { name: `burst-${index}`, annotations }, spec });
  });
  await sleep(QUIET_MS);
  const start = performance.now();
  await cluster.raw.delete(path, { gracePeriodSeconds: 0, propagationPolicy: "Background" });
  const deletionsPerSecond = Math.round((count * 1_000) / (performance.now() - start));
  await sleep(2_000);
  const page = (await cluster.raw.exchange("GET", "/metrics")).body.toString();
  expect(page).toContain("apiserver_watch_cache_events_dispatched_total");
  const terminated = samplesOf(page, "apiserver_terminated_watchers_total").reduce((sum, value) => sum + value, 0);
  return { terminated, deletionsPerSecond };
}

describeReal("in a burst", ["openssl", "etcd", "kube-apiserver", "informer-bench"], () => {
  test.each(BURSTS)("of $name, the API server ends no more watches than for client-go", async (burst) => {
    const ours = await terminatedWatches(burst, burst.ours);
    const peer = await terminatedWatches(burst, burst.peer);
    console.log(JSON.stringify({ burst: burst.name, ours, peer }));
    expect(ours.terminated).toBeLessThanOrEqual(peer.terminated);
  });
});
