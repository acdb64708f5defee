import { deepStrictEqual, partialDeepStrictEqual } from "node:assert";
import type { JobsReport } from "../src/jobs/index.ts";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { BuiltSidecar } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { PEER, startFullPeer } from "./load/kube-state-metrics.ts";
import { type ClusterSize, LARGE, namespaceOf, stuckChecks } from "./load/runs.ts";
import { usageSideBySide } from "./load/side-by-side.ts";
import { stopChanges } from "./load/programs.ts";

/** 50,050 Jobs and 150,000 pods. Every pod belongs to a Job, which is the worst case: the sidecar caches no others. */
const LIMITS: ClusterSize = { ...LARGE, podsPerJob: 3, spread: { namespaces: 10_000, nodes: 5_000 } };
const EVENTS_PER_SECOND = 500;
const MIB = 2 ** 20;

/** What a process used from its start to its first complete report. */
interface FirstReport {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly maximumResidentBytes: number;
}

/**
 * Starts the sidecar and then kube-state-metrics in the largest cluster that Kubernetes supports. Throws if a finding is wrong. The peer's
 * figures include its scrapes until one has all Jobs and pods. It also caches nodes and namespaces, which the sidecar reads only on demand.
 */
export const clusterLimits: Benchmark = {
  name: "cluster-limits",
  missing: () => (missingTools([PEER]).length > 0 ? missingLine([PEER]) : undefined),
  async run() {
    await using cluster = await BusyCluster.start(LIMITS);
    const { ours, underLoad } = await measureSidecar(cluster);
    const start = performance.now();
    await using started = await startFullPeer(cluster);
    const peer = { ...usageOf(started.pid), seconds: (performance.now() - start) / 1_000 };
    const versus = (name: string, unit: string, goal: number, value: (used: FirstReport) => number): Comparison =>
      compare({ name, unit, ours: value(ours), peer: PEER, peerValue: value(peer), goal });
    return [
      versus("time to the first complete answer", "s", 1, ({ seconds }) => seconds),
      versus("CPU until then", "s", 1, ({ cpuSeconds }) => cpuSeconds),
      versus("maximum resident memory until then", "MiB", 1 / 8, (used) => used.maximumResidentBytes / MIB),
      ...underLoad,
    ];
  },
};

async function measureSidecar(cluster: BusyCluster): Promise<{ ours: FirstReport; underLoad: Comparison[] }> {
  await using sidecar = await BuiltSidecar.start(cluster);
  const ours = { ...usageOf(sidecar.pid), ...(await sidecar.used()) };
  checkReport(await sidecar.jobs(), cluster);
  const load = { eventsPerSecond: EVENTS_PER_SECOND, warmUpSeconds: 60, windowSeconds: 240, scrapesMeanwhile: true };
  await usageSideBySide(cluster, [sidecar], load);
  const { maximumResidentBytes } = usageOf(sidecar.pid);
  await stopChanges(cluster, sidecar);
  const underLoad = [
    limit(`maximum resident memory at ${EVENTS_PER_SECOND} events/s`, "MiB", maximumResidentBytes / MIB, 512),
    limit("heap after that", "MiB", (await sidecar.used()).heapBytes / MIB, 256),
  ];
  return { ours, underLoad };
}

/** Throws unless all objects were evaluated, each stuck Job has the finding of its check, and no other object is stuck. */
function checkReport({ objects, findings, notes }: JobsReport, cluster: BusyCluster): void {
  partialDeepStrictEqual(objects, { ...cluster.objects, cronjobs: LIMITS.cronJobs });
  deepStrictEqual(notes, []);
  const checks = stuckChecks();
  const expected = Array.from(
    { length: LIMITS.stuck },
    (_, index) => `Job ${namespaceOf(index, LIMITS)}/job-${index} ${checks[index % checks.length]} stuck`,
  );
  const found = findings.map(
    ({ object, check, state }) => `${object.kind} ${object.namespace}/${object.name} ${check} ${state}`,
  );
  deepStrictEqual(found.toSorted(), expected.toSorted());
}
