import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, type Comparison, limit, medianFigures, NO_GOAL } from "./benchmark.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { PEER } from "./load/kube-state-metrics.ts";
import { checkFindings, type ClusterSize } from "./load/runs.ts";
import { idleWakeUps, type Load, type Usage, usageSideBySide } from "./load/side-by-side.ts";
import { startThreePrograms, versusPeers } from "./load/three-programs.ts";

const SIZE: ClusterSize = { cronJobs: 100, stuck: 0 };
const LOAD: Load = { eventsPerSecond: 5, scrapesMeanwhile: true };
const RUNS = 3;

/**
 * The sidecar as the package ships it and its peers watch the same 100 CronJobs, 500 Jobs and 1,000 pods, all with default flags. The runs
 * are concurrent, because together they leave the machine almost idle.
 */
export const smallCluster: Benchmark = {
  name: "small-cluster",
  missing: () => (missingTools([PEER]).length > 0 ? missingLine([PEER]) : undefined),
  run: async () => medianFigures(await Promise.all(Array.from({ length: RUNS }, measure))),
};

async function measure(): Promise<Comparison[]> {
  await using cluster = await BusyCluster.start(SIZE);
  await using programs = await startThreePrograms(cluster);
  const usages = await usageSideBySide(cluster, programs.all, LOAD);
  const scrapedWakeUps = await idleWakeUps(programs.sidecar, { seconds: 60, isScraped: true });
  const wakeUps = await idleWakeUps(programs.sidecar, { seconds: 180, isScraped: false });
  checkFindings((await programs.sidecar.jobs()).findings, SIZE);
  const of = (field: keyof Usage): number[] => usages.map((usage) => usage[field]);
  return [
    ...versusPeers("small cluster: CPU per second", "ms", 1.5, of("cpuMsPerSecond")),
    ...versusPeers("small cluster: maximum resident memory", "MiB", 1.2, of("maximumResidentMib")),
    ...versusPeers("small cluster: full garbage collections", "", NO_GOAL, of("fullCollections")),
    limit("wake-ups per second without events", "", wakeUps, 3),
    { ...limit("the same with scrapes", "", scrapedWakeUps, 3), goal: NO_GOAL },
  ];
}
