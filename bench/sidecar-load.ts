import { eventually } from "../test/real/harness/daemon.ts";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, NO_GOAL } from "./benchmark.ts";
import { measurePeer, PEER } from "./load/kube-state-metrics.ts";
import { type ExporterUsage, usageUnderLoad, WINDOW_SECONDS } from "./load/exporter.ts";
import { type PageTimes, timesOfPage } from "./load/page.ts";
import { BuiltSidecar, type Used } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { checkFindings, type ClusterSize, LARGE } from "./load/runs.ts";

const EVENTS_PER_SECOND = 500;
/** Number of Jobs that become stuck one after the other. */
const NEWLY_STUCK = 20;
const FINDING_LOOK_MS = 20;
const MIB = 2 ** 20;
/** The large cluster has this many times the objects of the small one. */
const GROWTH = 10;
const SMALL: ClusterSize = { ...LARGE, cronJobs: LARGE.cronJobs / GROWTH };

interface Usage extends ExporterUsage {
  /** From the start of the process to its first complete answer. */
  readonly startSeconds: number;
}

interface SidecarUsage extends Usage {
  readonly startCpuSeconds: number;
  readonly filled: Used;
  readonly loaded: Used;
  readonly slowestFindingMs: number;
  readonly page: PageTimes;
}

/**
 * Compares the sidecar with kube-state-metrics in a cluster with 50,050 Jobs and 100,000 pods, where 200 Jobs are stuck in eight ways. They
 * run one after the other, because each scrape of the peer uses a core for seconds. Measures the sidecar alone if the peer is missing.
 * Also compares the sidecar with itself in a cluster with a tenth of the objects.
 */
export const sidecarLoad: Benchmark = {
  name: "sidecar-load",
  async run() {
    const missing = missingTools([PEER]);
    if (missing.length > 0) console.error(`sidecar-load compares with nothing: ${missingLine(missing)}`);
    const small = await usageInSmallCluster();
    await using cluster = await BusyCluster.start(LARGE);
    const ours = await usageOfSidecar(cluster);
    const peer = missing.length > 0 ? undefined : await usageOfPeer(cluster);
    return [...figuresAgainstPeer(ours, peer), ...figuresOfGrowth(ours, small), ...ownFigures(ours)];
  },
};

async function usageInSmallCluster(): Promise<SidecarUsage> {
  await using cluster = await BusyCluster.start(SMALL);
  return await usageOfSidecar(cluster);
}

async function usageOfSidecar(cluster: BusyCluster): Promise<SidecarUsage> {
  await using sidecar = await BuiltSidecar.start(cluster);
  const startCpuSeconds = usageOf(sidecar.pid).cpuSeconds;
  const filled = await sidecar.used();
  const usage = await usageUnderLoad(cluster, sidecar, EVENTS_PER_SECOND);
  checkFindings((await sidecar.jobs()).findings, cluster.size);
  await sidecar.measure();
  const slowestFindingMs = await slowestFinding(cluster, sidecar);
  const loaded = await sidecar.used();
  const text = new Uint8Array(await (await fetch(sidecar.page)).arrayBuffer());
  const page = await timesOfPage(text);
  return { ...usage, startSeconds: filled.seconds, startCpuSeconds, filled, loaded, slowestFindingMs, page };
}

function usageOfPeer(cluster: BusyCluster): Promise<Usage> {
  const start = performance.now();
  return measurePeer(cluster, async (peer) => {
    const startSeconds = (performance.now() - start) / 1_000;
    return { startSeconds, ...(await usageUnderLoad(cluster, peer, EVENTS_PER_SECOND)) };
  });
}

/** Returns the maximum time from the event that makes a Job stuck until the API lists the finding, in milliseconds. */
async function slowestFinding(cluster: BusyCluster, sidecar: BuiltSidecar): Promise<number> {
  await cluster.changeRate(EVENTS_PER_SECOND);
  const times: number[] = [];
  while (times.length < NEWLY_STUCK) {
    // The event exists only afterwards: the embedded API server may first be busy with a list.
    const name = await cluster.expireJob();
    const start = performance.now();
    const isFound = async (): Promise<boolean> =>
      (await sidecar.jobs()).findings.some(({ object }) => object.name === name);
    await eventually(`the sidecar finds ${name}`, isFound, { everyMs: FINDING_LOOK_MS });
    times.push(performance.now() - start);
  }
  await cluster.changeRate(0);
  return Math.max(...times);
}

function figuresAgainstPeer(ours: Usage, peer: Usage | undefined): Comparison[] {
  const versus = (name: string, unit: string, goal: number, value: (usage: Usage) => number): Comparison =>
    compare({ name, unit, ours: value(ours), peer: PEER, peerValue: peer ? value(peer) : Number.NaN, goal });
  return [
    versus(`CPU per event at ${EVENTS_PER_SECOND} events/s`, "us", 1 / 2, (usage) => usage.cpuPerEventUs),
    versus(`CPU in ${WINDOW_SECONDS} s, with one scrape`, "s", 0.17, (usage) => usage.cpuWithScrapeSeconds),
    versus("maximum resident memory", "MiB", 0.12, (usage) => usage.maximumResidentBytes / MIB),
    versus("scrape of /metrics over HTTP", "ms", 1 / 500, (usage) => usage.scrapeMs),
    versus("time to the first complete answer", "s", 1, (usage) => usage.startSeconds),
  ];
}

function figuresOfGrowth(large: SidecarUsage, small: SidecarUsage): Comparison[] {
  const growth = (name: string, unit: string, value: (usage: SidecarUsage) => number): Comparison =>
    compare({
      name: `${GROWTH} times the objects: ${name}`,
      unit,
      ours: value(large),
      peer: "itself, small cluster",
      peerValue: value(small),
      goal: GROWTH,
    });
  return [
    growth("CPU until the first complete answer", "s", (usage) => usage.startCpuSeconds),
    growth(`CPU in ${WINDOW_SECONDS} s, with one scrape`, "s", (usage) => usage.cpuWithScrapeSeconds),
    growth("maximum resident memory", "MiB", (usage) => usage.maximumResidentBytes / MIB),
  ];
}

/** What kube-state-metrics has no counterpart for. */
function ownFigures(ours: SidecarUsage): Comparison[] {
  return [
    limit("heap", "MiB", ours.loaded.heapBytes / MIB, 256),
    compare({
      name: "longest event loop block while listing",
      unit: "ms",
      ours: ours.filled.longestBlockMs,
      peer: "-",
      peerValue: Number.NaN,
      goal: NO_GOAL,
    }),
    limit(`longest event loop block at ${EVENTS_PER_SECOND} events/s`, "ms", ours.loaded.longestBlockMs, 50),
    limit(`event to finding, slowest of ${NEWLY_STUCK}`, "ms", ours.slowestFindingMs, 1_000),
    compare({
      name: `rendering its ${ours.page.series} series`,
      unit: "ms",
      ours: ours.page.ours,
      peer: "prom-client registry",
      peerValue: ours.page.peer,
      goal: 1 / 5,
    }),
  ];
}
