import { describe, expect, it } from "vitest";
import { type Clock, seededRandom, systemClock } from "../../src/runtime/base/index.ts";
import { type Cluster, loadCluster } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { TemporaryFiles } from "../runtime/kube/temporary-files.ts";
import { clusterTrial, type Outcome, sumOf } from "../monitor/lag/cluster-trial.ts";

const TRIALS = 200;
/** Number of concurrent trials. They mostly wait. */
const CONCURRENCY = 25;
/** Real time per simulated time. */
const SCALE = 1 / 250;

/** A wall clock that matches the monotonic one, so that the log of the cluster is precise. */
const preciseClock: Clock = {
  now: () => performance.timeOrigin + systemClock.monotonic(),
  monotonic: () => systemClock.monotonic(),
  setTimer: (run, delayMs, options) => systemClock.setTimer(run, delayMs, options),
};

/** Runs the trial of test/monitor/lag/cluster-truth.test.ts over HTTP and in real time. */
async function trial(seed: number, files: TemporaryFiles): Promise<Outcome> {
  await using cluster = await EmbeddedCluster.start({ clock: preciseClock, http: true, replicas: 2 });
  const open: Cluster[] = [];
  for (const index of cluster.replicas.keys()) {
    const kubeconfig = files.write(`kubeconfig-${seed}-${index}`, cluster.kubeconfig(index));
    open.push(await loadCluster({ kubeconfig }));
  }
  try {
    return await clusterTrial(seed, {
      cluster,
      transport: (replica) => (open[replica] as Cluster).transport,
      random: seededRandom(seed),
      observations: 12,
      probeIntervalMs: 10_000 * SCALE,
      wait: (ms) => new Promise((resolve) => preciseClock.setTimer(resolve, ms * SCALE)),
      scale: SCALE,
      isVirtual: false,
      maxRollbacks: 1,
    });
  } finally {
    await Promise.all(open.map((each) => each.close()));
  }
}

describe("the lag of a cache over real HTTP", () => {
  it(`is between its bounds in ${TRIALS} random histories`, async () => {
    using files = new TemporaryFiles();
    const outcomes: Outcome[] = [];
    const seeds = Array.from({ length: TRIALS }, (_, index) => index + 1).values();
    const worker = async (): Promise<void> => {
      for (const seed of seeds) outcomes.push(await trial(seed, files));
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, worker));
    expect(outcomes.flatMap(({ violations }) => violations).slice(0, 5)).toEqual([]);
    const evaluated = sumOf(outcomes, (outcome) => outcome.evaluated);
    expect(sumOf(outcomes, (outcome) => outcome.lowerChecked)).toBeGreaterThan(TRIALS / 2);
    // Reconnecting takes real time, in which the lag is unknown.
    expect(evaluated / sumOf(outcomes, (outcome) => outcome.observations)).toBeGreaterThan(0.3);
    const withReads = sumOf(outcomes, (outcome) => outcome.withReads);
    expect(sumOf(outcomes, (outcome) => outcome.bounded) / withReads).toBeGreaterThanOrEqual(0.95);
  });
});
