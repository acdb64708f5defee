import { eventually } from "../test/real/harness/daemon.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { measurePeer, PEER } from "./load/kube-state-metrics.ts";
import { type ExporterUsage, usageUnderLoad, WINDOW_SECONDS } from "./load/exporter.ts";
import { type PageTimes, timesOfPage } from "./load/page.ts";
import { BuiltSidecar, type Used } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { checkFindings, LARGE } from "./load/runs.ts";

const EVENTS_PER_SECOND = 500;
/** Number of Jobs that become stuck one after the other. */
const NEWLY_STUCK = 20;
const FINDING_LOOK_MS = 20;

interface SidecarUsage extends ExporterUsage {
  readonly filled: Used;
  readonly loaded: Used;
  readonly slowestFindingMs: number;
  readonly page: PageTimes;
}

/**
 * Compares the sidecar with kube-state-metrics in a cluster with 50,050 Jobs and 100,000 pods, where 200 Jobs are stuck in eight ways. They
 * run one after the other, because each scrape of the peer uses a core for seconds. Measures the sidecar alone if the peer is missing.
 */
export const sidecarLoad: Benchmark = {
  name: "sidecar-load",
  async run() {
    const missing = missingTools([PEER]);
    if (missing.length > 0) console.error(`sidecar-load compares with nothing: ${missingLine(missing)}`);
    await using cluster = await BusyCluster.start(LARGE);
    return figures(await usageOfSidecar(cluster), missing.length > 0 ? undefined : await usageOfPeer(cluster));
  },
};

async function usageOfSidecar(cluster: BusyCluster): Promise<SidecarUsage> {
  await using sidecar = await BuiltSidecar.start(cluster);
  const filled = await sidecar.used();
  const usage = await usageUnderLoad(cluster, sidecar, EVENTS_PER_SECOND);
  checkFindings((await sidecar.jobs()).findings, LARGE);
  await sidecar.measure();
  const slowestFindingMs = await slowestFinding(cluster, sidecar);
  const loaded = await sidecar.used();
  const text = new Uint8Array(await (await fetch(sidecar.page)).arrayBuffer());
  return { ...usage, filled, loaded, slowestFindingMs, page: await timesOfPage(text) };
}

function usageOfPeer(cluster: BusyCluster): Promise<ExporterUsage> {
  return measurePeer(cluster, (peer) => usageUnderLoad(cluster, peer, EVENTS_PER_SECOND));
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

function figures(ours: SidecarUsage, peer: ExporterUsage | undefined): Comparison[] {
  const versus = (name: string, unit: string, goal: number, value: (usage: ExporterUsage) => number): Comparison =>
    compare({ name, unit, ours: value(ours), peer: PEER, peerValue: peer ? value(peer) : Number.NaN, goal });
  return [
    versus(`CPU per event at ${EVENTS_PER_SECOND} events/s`, "us", 1, ({ cpuPerEventUs }) => cpuPerEventUs),
    versus(
      `CPU in ${WINDOW_SECONDS} s, with one scrape`,
      "s",
      1 / 2,
      ({ cpuWithScrapeSeconds }) => cpuWithScrapeSeconds,
    ),
    versus("maximum resident memory", "MiB", 1 / 8, ({ maximumResidentBytes }) => maximumResidentBytes / 2 ** 20),
    versus("scrape of /metrics over HTTP", "ms", 1 / 500, ({ scrapeMs }) => scrapeMs),
    limit("time to all findings", "s", ours.filled.seconds, 60),
    limit("heap", "MiB", ours.loaded.heapBytes / 2 ** 20, 256),
    limit("longest event loop block while listing", "ms", ours.filled.longestBlockMs, 50),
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
