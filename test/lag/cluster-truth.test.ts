import { describe, expect, it } from "vitest";
import { seededRandom } from "../../src/library/base/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../src/testing/index.ts";
import { trials } from "../trials.ts";
import { clusterTrial, type Outcome, sumOf } from "./cluster-trial.ts";

const TRIALS = trials({ quick: 60, full: 2_000 });
const FED_TRIALS = trials({ quick: 10, full: 500 });

async function trial(seed: number, isFed = false): Promise<Outcome> {
  const random = seededRandom(seed);
  await using cluster = await EmbeddedCluster.start({ clock: new VirtualClock(), replicas: 2 });
  return await clusterTrial(seed, {
    cluster,
    transport: (replica) => cluster.transport({ replica }),
    random,
    observations: 12,
    probeIntervalMs: 10_000,
    wait: (ms) => cluster.settle({ advance: ms }),
    isFed,
  });
}

describe("the lag of a cache on an embedded cluster", () => {
  it(`is between its bounds in ${TRIALS} random histories`, async () => {
    const outcomes: Outcome[] = [];
    for (let seed = 1; seed <= TRIALS; seed += 1) outcomes.push(await trial(seed));
    expect(outcomes.flatMap(({ violations }) => violations).slice(0, 5)).toEqual([]);
    const evaluated = sumOf(outcomes, (outcome) => outcome.evaluated);
    expect(evaluated / sumOf(outcomes, (outcome) => outcome.observations)).toBeGreaterThan(0.9);
    expect(sumOf(outcomes, (outcome) => outcome.lowerChecked)).toBeGreaterThan(2 * TRIALS);
    expect(sumOf(outcomes, (outcome) => outcome.widthChecked)).toBeGreaterThan(TRIALS / 2);
    const withReads = sumOf(outcomes, (outcome) => outcome.withReads);
    expect(sumOf(outcomes, (outcome) => outcome.bounded) / withReads).toBeGreaterThanOrEqual(0.98);
  });

  it(`is between its bounds in ${FED_TRIALS} random histories in which caches feed the head table`, async () => {
    const outcomes: Outcome[] = [];
    for (let seed = 1; seed <= FED_TRIALS; seed += 1) outcomes.push(await trial(seed, true));
    expect(outcomes.flatMap(({ violations }) => violations).slice(0, 5)).toEqual([]);
    const observations = sumOf(outcomes, (outcome) => outcome.observations);
    expect(sumOf(outcomes, (outcome) => outcome.evaluated) / observations).toBeGreaterThan(0.9);
    expect(sumOf(outcomes, (outcome) => outcome.fed) / observations).toBeGreaterThan(0.1);
    expect(sumOf(outcomes, (outcome) => outcome.widthChecked)).toBeGreaterThan(FED_TRIALS / 2);
    const withReads = sumOf(outcomes, (outcome) => outcome.withReads);
    expect(sumOf(outcomes, (outcome) => outcome.bounded) / withReads).toBeGreaterThanOrEqual(0.98);
  });
});
