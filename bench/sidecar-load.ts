import { setTimeout as sleep } from "node:timers/promises";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, NO_GOAL, type OtherVersion } from "./benchmark.ts";
import type { BuiltSidecar } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { PEER } from "./load/kube-state-metrics.ts";
import { type MeasuredRun, mediansOfPunctual, punctualRun } from "./load/repeated-runs.ts";
import { checkHealthyRuns, type ClusterSize, LARGE } from "./load/runs.ts";
import { type Usage, usageSideBySide } from "./load/side-by-side.ts";
import { startPrograms, stopChanges } from "./load/programs.ts";

/** Number of Jobs that become stuck one after the other. */
const NEWLY_STUCK = 20;
/** For the events that arrived while the observer blocked the sidecar. */
const CATCH_UP_MS = 5_000;
/** How often it asks for /api/v1/jobs. */
const QUESTIONS = 10;
const MIB = 2 ** 20;

interface Plan {
  readonly size: ClusterSize;
  readonly eventsPerSecond: number;
  readonly runs: number;
  /** Per run. */
  readonly attempts: number;
}

/** Compares the sidecar with kube-state-metrics in a cluster with 50,050 Jobs and 100,000 pods, where 200 Jobs are stuck in eight ways. */
export const sidecarLoad: Benchmark = loadBenchmark("sidecar-load", {
  size: LARGE,
  eventsPerSecond: 500,
  runs: 3,
  attempts: 2,
});

/** A quick run to tune with. The goals are those of the full size: here, the memory of Node itself weighs more. */
export const sidecarLoadFifth: Benchmark = loadBenchmark("sidecar-load-fifth", {
  size: { cronJobs: LARGE.cronJobs / 5, stuck: LARGE.stuck / 5 },
  eventsPerSecond: 100,
  runs: 1,
  attempts: 1,
});

function loadBenchmark(name: string, { size, eventsPerSecond, runs, attempts }: Plan): Benchmark {
  return {
    name,
    missing: () => (missingTools([PEER]).length > 0 ? missingLine([PEER]) : undefined),
    async run(versions) {
      await using cluster = await BusyCluster.start(size);
      const results: (readonly Comparison[])[] = [];
      for (let run = 1; run <= runs; run += 1) {
        results.push(
          await punctualRun(`${name}, run ${run}`, attempts, () => measure(cluster, eventsPerSecond, versions)),
        );
      }
      return mediansOfPunctual(results);
    },
  };
}

/** Starts the programs again, so that each run has new processes. */
async function measure(
  cluster: BusyCluster,
  eventsPerSecond: number,
  versions: readonly OtherVersion[],
): Promise<MeasuredRun> {
  await using programs = await startPrograms(cluster, versions);
  const { sidecar, sidecars, versusPeers } = programs;
  const longestBlocks = (): Promise<number[]> => Promise.all(sidecars.map((one) => one.longestBlockMs()));
  const [blockWhileListingMs = Number.NaN] = await longestBlocks();
  const load = { eventsPerSecond, warmUpSeconds: 30, windowSeconds: 120, scrapesMeanwhile: false };
  const { usages, problem } = await usageSideBySide(cluster, programs.all, load);
  const blocksUnderLoad = await longestBlocks();
  const [blockUnderLoadMs = Number.NaN] = blocksUnderLoad;
  for (let asked = 0; asked < QUESTIONS; asked += 1) checkHealthyRuns((await sidecar.jobs()).findings);
  const blockWhileAskedMs = await sidecar.longestBlockMs();
  const slowestFindingMs = await slowestFinding(cluster, sidecar);
  await stopChanges(cluster, sidecar);
  const { heapBytes } = await sidecar.used();
  const of = (field: keyof Usage): number[] => usages.map((usage) => usage[field]);
  const figures = [
    ...versusPeers(`CPU per event at ${eventsPerSecond} events/s`, "us", 0.75, of("cpuPerEventUs")),
    ...versusPeers("CPU per second, with scrapes", "ms", 0.25, of("cpuMsPerSecond"), 1),
    ...versusPeers("maximum resident memory", "MiB", 0.1, of("maximumResidentMib"), 1),
    ...versusPeers("scrape of /metrics over HTTP", "ms", NO_GOAL, of("scrapeMs")),
    ...versusPeers("CPU of a scrape", "ms", NO_GOAL, of("scrapeCpuMs")),
    ...versusPeers("longest event loop block under load", "ms", NO_GOAL, blocksUnderLoad),
    ...versusPeers("full garbage collections", "", NO_GOAL, of("fullCollections")),
    compare({
      name: "events per second",
      unit: "",
      ours: usages[0]?.eventsPerSecond ?? Number.NaN,
      peer: "planned",
      peerValue: eventsPerSecond,
      goal: NO_GOAL,
    }),
    limit("heap", "MiB", heapBytes / MIB, 256),
    limit("longest event loop block while listing", "ms", blockWhileListingMs, 50),
    limit(`longest event loop block at ${eventsPerSecond} events/s`, "ms", blockUnderLoadMs, 50),
    limit("longest event loop block while /api/v1/jobs is asked", "ms", blockWhileAskedMs, 50),
    limit(`event to finding, slowest of ${NEWLY_STUCK}`, "ms", slowestFindingMs, 1_000),
  ];
  return { figures, problem };
}

/** Returns the maximum time from the write that makes a Job stuck until the sidecar has the finding, in milliseconds. */
async function slowestFinding(cluster: BusyCluster, sidecar: BuiltSidecar): Promise<number> {
  await sidecar.locateFindings();
  // This event waits behind those that arrived meanwhile, so it does not count.
  await sidecar.whenStuck((await cluster.expireJob()).name);
  await sleep(CATCH_UP_MS);
  const times: number[] = [];
  while (times.length < NEWLY_STUCK) {
    const { name, writtenAt } = await cluster.expireJob();
    times.push((await sidecar.whenStuck(name)) - writtenAt);
  }
  console.error(`event to finding, in ms: ${times.join(" ")}`);
  return Math.max(...times);
}
