import { eventually } from "../test/real/harness/daemon.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, medianFigures, NO_GOAL } from "./benchmark.ts";
import type { BuiltSidecar } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { PEER } from "./load/kube-state-metrics.ts";
import { timesOfPage } from "./load/page.ts";
import { checkFindings, LARGE } from "./load/runs.ts";
import { type Usage, usageSideBySide } from "./load/side-by-side.ts";
import { startThreePrograms, versusPeers } from "./load/three-programs.ts";

const RUNS = 3;
const EVENTS_PER_SECOND = 500;
/** Number of Jobs that become stuck one after the other. */
const NEWLY_STUCK = 20;
const FINDING_LOOK_MS = 20;
const MIB = 2 ** 20;

/** Compares the sidecar with kube-state-metrics in a cluster with 50,050 Jobs and 100,000 pods, where 200 Jobs are stuck in eight ways. */
export const sidecarLoad: Benchmark = {
  name: "sidecar-load",
  missing: () => (missingTools([PEER]).length > 0 ? missingLine([PEER]) : undefined),
  async run() {
    await using cluster = await BusyCluster.start(LARGE);
    const runs: Comparison[][] = [];
    while (runs.length < RUNS) {
      runs.push(await measure(cluster));
      console.error(`sidecar-load, run ${runs.length}: ${runs.at(-1)?.map(describe).join("; ")}`);
    }
    return medianFigures(runs);
  },
};

function describe({ name, ours, peerValue }: Comparison): string {
  return `${name}: ${ours.toFixed(1)} of ${peerValue.toFixed(1)}`;
}

/** Starts the programs again, so that each run has new processes. */
async function measure(cluster: BusyCluster): Promise<Comparison[]> {
  await using programs = await startThreePrograms(cluster);
  const { sidecar } = programs;
  const blockWhileListingMs = await sidecar.longestBlockMs();
  const usages = await usageSideBySide(cluster, programs.all, {
    eventsPerSecond: EVENTS_PER_SECOND,
    scrapesMeanwhile: false,
  });
  await eventually("only the stuck Jobs have findings", async () => {
    checkFindings((await sidecar.jobs()).findings, LARGE);
    return true;
  });
  const slowestFindingMs = await slowestFinding(cluster, sidecar);
  const { longestBlockMs, heapBytes } = await sidecar.used();
  const page = await timesOfPage(new Uint8Array(await (await fetch(sidecar.page)).arrayBuffer()));
  const of = (field: keyof Usage): number[] => usages.map((usage) => usage[field]);
  return [
    ...versusPeers(`CPU per event at ${EVENTS_PER_SECOND} events/s`, "us", 0.5, of("cpuPerEventUs")),
    ...versusPeers("CPU per second, with scrapes", "ms", 0.17, of("cpuMsPerSecond")),
    ...versusPeers("maximum resident memory", "MiB", 0.1, of("maximumResidentMib")),
    ...versusPeers("scrape of /metrics over HTTP", "ms", 1 / 500, of("scrapeMs")),
    ...versusPeers("full garbage collections", "", NO_GOAL, of("fullCollections")),
    compare({
      name: "events per second",
      unit: "",
      ours: usages[0]?.eventsPerSecond ?? Number.NaN,
      peer: "planned",
      peerValue: EVENTS_PER_SECOND,
      goal: NO_GOAL,
    }),
    limit("heap", "MiB", heapBytes / MIB, 256),
    limit("longest event loop block while listing", "ms", blockWhileListingMs, 50),
    limit(`longest event loop block at ${EVENTS_PER_SECOND} events/s`, "ms", longestBlockMs, 50),
    limit(`event to finding, slowest of ${NEWLY_STUCK}`, "ms", slowestFindingMs, 1_000),
    compare({
      name: "rendering its series",
      unit: "ms",
      ours: page.ours,
      peer: "prom-client registry",
      peerValue: page.peer,
      goal: 1 / 5,
    }),
  ];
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
  await cluster.restoreJobs();
  return Math.max(...times);
}
