import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, limit, NO_GOAL, type OtherVersion } from "./benchmark.ts";
import { BuiltSidecar } from "./load/built-sidecar.ts";
import { BusyCluster, type Surroundings } from "./load/busy-cluster.ts";
import { PEER } from "./load/kube-state-metrics.ts";
import { type MeasuredRun, mediansOfPunctual, punctualRun } from "./load/repeated-runs.ts";
import { checkHealthyRuns, type ClusterSize } from "./load/runs.ts";
import { idleWakeUps, type Load, type Usage, usageSideBySide } from "./load/side-by-side.ts";
import { startPrograms, stopChanges } from "./load/programs.ts";

const SIZE: ClusterSize = { cronJobs: 100, stuck: 0 };
const SURROUNDINGS: Surroundings = { leaderLeases: 10, hasTls: true };
const MANY_OPERATORS: Surroundings = { ...SURROUNDINGS, leaderLeases: 50 };
const LOAD: Load = { eventsPerSecond: 5, warmUpSeconds: 60, windowSeconds: 240, scrapesMeanwhile: true };
const IDLE_SECONDS = 90;
const RUNS = 3;
const ATTEMPTS = 2;

/**
 * The sidecar as the package ships it and its peers watch the same 100 CronJobs, 500 Jobs and 1,000 pods, all with default flags. Next to
 * that cluster with its ten leader Leases, another sidecar watches one with 50. The runs are concurrent, because together they leave the
 * machine almost idle.
 */
export const smallCluster: Benchmark = {
  name: "small-cluster",
  missing: () => (missingTools([PEER]).length > 0 ? missingLine([PEER]) : undefined),
  async run(versions) {
    const runs = Array.from({ length: RUNS }, (_, at) =>
      punctualRun(`small-cluster, run ${at + 1}`, ATTEMPTS, () => measure(versions)),
    );
    return mediansOfPunctual(await Promise.all(runs));
  },
};

async function measure(versions: readonly OtherVersion[]): Promise<MeasuredRun> {
  await using cluster = await BusyCluster.start(SIZE, SURROUNDINGS);
  await using crowded = await BusyCluster.start(SIZE, MANY_OPERATORS);
  await using stack = new AsyncDisposableStack();
  // They start together, because a younger process needs more CPU time.
  const starts = [
    startPrograms(cluster, versions).then((started) => stack.use(started)),
    BuiltSidecar.start(crowded).then((started) => stack.use(started)),
  ] as const;
  await Promise.allSettled(starts);
  const [programs, crowdedSidecar] = await Promise.all(starts);
  const { versusPeers } = programs;
  const [{ usages, problem }, with50] = await Promise.all([
    usageSideBySide(cluster, programs.all, LOAD),
    usageSideBySide(crowded, [crowdedSidecar], LOAD),
  ]);
  for (const sidecar of [programs.sidecar, crowdedSidecar]) checkHealthyRuns((await sidecar.jobs()).findings);
  await crowded.changeRate(0);
  await stopChanges(cluster, programs.sidecar);
  const wakeUps = await idleWakeUps(programs.sidecar, IDLE_SECONDS);
  const of = (field: keyof Usage): number[] => usages.map((usage) => usage[field]);
  const figures = [
    ...versusPeers("small cluster: CPU per second", "ms", 2.5, of("cpuMsPerSecond"), 0.75),
    compare({
      name: "small cluster with 50 Leases: CPU per second",
      unit: "ms",
      ours: with50.usages[0]?.cpuMsPerSecond ?? Number.NaN,
      peer: "with ten Leases",
      peerValue: usages[0]?.cpuMsPerSecond ?? Number.NaN,
      goal: 1.15,
    }),
    ...versusPeers("small cluster: maximum resident memory", "MiB", 1.2, of("maximumResidentMib"), 1),
    ...versusPeers("small cluster: full garbage collections", "", NO_GOAL, of("fullCollections")),
    limit("wake-ups per second without events", "", wakeUps, 3),
  ];
  return { figures, problem: problem ?? with50.problem };
}
