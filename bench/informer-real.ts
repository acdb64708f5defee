import { setTimeout as sleep } from "node:timers/promises";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison } from "./benchmark.ts";
import { Child } from "./child.ts";
import type { Listed, Watched } from "./clients/report.ts";
import { inParallel } from "./load/in-parallel.ts";
import { typicalJob } from "./load/objects.ts";

/** `BENCH_REAL_JOBS=50000` takes several minutes longer. */
const JOBS = Number(process.env["BENCH_REAL_JOBS"] ?? 10_000);
const EVENTS = 10_000;
const GRACE_MS = 2_000;
/** On a busy machine, the last events may arrive too late. CPU per event counts those that arrived. */
const PEER_SHARE = 0.99;
const PATH = "/apis/batch/v1/namespaces/bench/jobs";
const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "informer-bench"];

interface Result {
  listed: Listed;
  watched: Watched;
}

/**
 * Compares the informer with that of client-go on a real API server. Both list one after the other. Then they watch the same events
 * together, because CPU per event depends on the rate, which the API server limits.
 */
export const informerReal: Benchmark = {
  name: "informer-real",
  missing() {
    const missing = missingTools(TOOLS);
    return missing.length > 0 ? missingLine(missing) : undefined;
  },
  async run() {
    await using cluster = await RealCluster.start({ controllerManager: false });
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "bench" } });
    await inParallel(JOBS, async (index) => {
      await cluster.raw.post(PATH, typicalJob(index, { name: `export-${index % 500}`, uid: uid(index) }));
    });
    await using ours = Child.script("clients/ours.ts", cluster.kubeconfig());
    const oursListed = await ours.next<Listed>();
    await using peer = new Child(requireTool("informer-bench"), ["-kubeconfig", cluster.kubeconfig()]);
    const peerListed = await peer.next<Listed>();
    await inParallel(EVENTS, async (made) => {
      await cluster.raw.patch(`${PATH}/job-${made % JOBS}`, { metadata: { labels: { lap: String(made) } } });
    });
    ours.send(`stop ${EVENTS}`);
    const oursWatched = await ours.next<Watched>();
    // Our client has received all events. The peer reports what it has so far, so it gets some more time.
    await sleep(GRACE_MS);
    peer.send("stop");
    const peerWatched = await peer.next<Watched>();
    return figures({ listed: oursListed, watched: oursWatched }, { listed: peerListed, watched: peerWatched });
  },
};

function figures(ours: Result, peer: Result): Comparison[] {
  const of = (name: string, unit: string, goal: number, value: (result: Result) => number): Comparison =>
    compare({ name, unit, ours: value(ours), peer: "client-go", peerValue: value(peer), goal });
  for (const [{ listed, watched }, fewest] of [[ours, EVENTS] as const, [peer, EVENTS * PEER_SHARE] as const]) {
    if (listed.objects !== JOBS || watched.count < fewest) {
      throw new Error(`received ${listed.objects} of ${JOBS} Jobs and ${watched.count} of ${EVENTS} events`);
    }
  }
  return [
    of("CPU per watch event, real API server", "us", 1, ({ watched }) => (watched.cpuSeconds * 1e6) / watched.count),
    of("CPU per listed Job, real API server", "us", 1 / 2, ({ listed }) => (listed.cpuSeconds * 1e6) / listed.objects),
    of("heap per cached Job, real API server", "bytes", 1 / 12, ({ listed }) => listed.heapBytes / listed.objects),
  ];
}

/** Calls `run` for 0 to `count` - 1, with limited concurrency. */
/** Several Jobs share an owner. */
function uid(index: number): string {
  return `00000000-0000-4000-8000-${String(index % 500).padStart(12, "0")}`;
}
