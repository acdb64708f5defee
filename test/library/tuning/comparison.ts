import { type Random, seededRandom } from "../../../src/library/base/index.ts";
import { type Behavior, predict, type Workload } from "../../../src/library/tuning/model.ts";
import { simulate } from "./simulation.ts";

export interface Comparison {
  readonly workload: Workload;
  readonly periodSeconds: number;
  readonly model: Behavior;
  readonly simulated: Behavior;
}

/** Runs random controllers through the formulas alone, and through the simulation. */
export function compare(count: number, seed: number): readonly Comparison[] {
  const random = seededRandom(seed);
  return Array.from({ length: count }, () => {
    const { workload, periodSeconds } = randomController(random);
    return {
      workload,
      periodSeconds,
      model: predict(workload, periodSeconds),
      simulated: simulate(workload, periodSeconds, random),
    };
  });
}

/** The periods are near the drain time, where the outcome is hardest to predict. */
function randomController(random: Random): Pick<Comparison, "workload" | "periodSeconds"> {
  const between = (low: number, high: number): number => low * (high / low) ** random();
  const objects = Math.round(between(200, 3_000));
  const workers = Math.round(between(1, 20));
  const reconcileSeconds = between(0.001, 2);
  const changeSeconds = reconcileSeconds * between(1, 4);
  const qps = random() < 0.15 ? (workers / reconcileSeconds) * between(0.2, 3) : Infinity;
  const load = random() < 0.2 ? 0 : random() * 0.8;
  const lapSeconds = objects / Math.min(workers / reconcileSeconds, qps) / (1 - load);
  const resync = random() < 0.8 ? "batch" : "spread";
  const workload: Workload = {
    objects,
    workers,
    reconcileSeconds,
    changeSeconds,
    changesPerSecond: load * Math.min(workers / changeSeconds, qps),
    errorShare: random() < 0.2 ? random() * 0.2 : 0,
    resync,
    priorityQueue: resync === "spread" || random() < 0.5,
    ...(random() < 0.15 && { requeueAfterSeconds: lapSeconds * between(0.7, 10) }),
    ...(qps < Infinity && { callsPerReconcile: 1, kubeApiQps: qps, kubeApiBurst: 30 }),
  };
  return { workload, periodSeconds: lapSeconds * between(0.4, 10) };
}

/** The larger relative error of utilization and drain time. A spread resync has no drain time to measure. */
export function errorOf({ workload, model, simulated }: Comparison): number {
  const drain = workload.resync === "batch" ? Math.abs(model.drainSeconds / simulated.drainSeconds - 1) : 0;
  return Math.max(drain, Math.abs(model.utilization / simulated.utilization - 1));
}

export function summaryOf(
  comparisons: readonly Comparison[],
): Record<"draining" | "accurate" | "overloaded" | "recognized" | "cautious", number> {
  const draining = comparisons.filter(({ simulated }) => simulated.drains);
  const overloaded = comparisons.filter(({ simulated }) => !simulated.drains);
  return {
    draining: draining.length,
    accurate: draining.filter((one) => errorOf(one) <= 0.1).length,
    cautious: draining.filter(({ model }) => !model.drains).length,
    overloaded: overloaded.length,
    recognized: overloaded.filter(({ model }) => !model.drains).length,
  };
}
