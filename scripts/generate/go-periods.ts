import { inputsFrom, recommend, type Values } from "../../src/library/tuning/index.ts";

/** What go/stalewatch knows of a controller. `changeLoad` is the share of the workers' time that all but resyncs take. */
interface GoWorkload extends Pick<
  Values,
  "objects" | "reconcileSeconds" | "workers" | "errorShare" | "historySeconds"
> {
  readonly changeLoad: number;
  readonly syncPeriodSeconds: number;
}

const HOUR = 3_600;
const DAY = 24 * HOUR;

const USUAL: GoWorkload = {
  objects: 2_000,
  reconcileSeconds: 0.04,
  workers: 1,
  changeLoad: 0,
  errorShare: 0,
  syncPeriodSeconds: 30,
  historySeconds: HOUR,
};

/** Each rule has cases on both sides of its threshold. */
const CHANGES: readonly Partial<GoWorkload>[] = [
  ...[0, 5, 260, 270, 10 * HOUR, 35 * HOUR, 37 * HOUR].map((syncPeriodSeconds) => ({ syncPeriodSeconds })),
  ...[330, 340].map((syncPeriodSeconds) => ({ syncPeriodSeconds, historySeconds: DAY })),
  ...[360, 370].map((syncPeriodSeconds) => ({ syncPeriodSeconds, historySeconds: 7 * DAY })),
  ...[0.3, 0.37, 0.39, 0.6, 0.69, 0.71].map((changeLoad) => ({ changeLoad, syncPeriodSeconds: 280 })),
  ...[0.1, 0.2, 0.21].map((errorShare) => ({ errorShare, syncPeriodSeconds: 280 })),
  ...[0, 20, 6_100, 200_000, 960_000, 980_000].map((objects) => ({ objects })),
  ...[2, 3, 10, 30].map((workers) => ({ workers })),
  // One for each usual period.
  ...[9, 14, 19, 29, 59, 110, 170, 290, 590, 890, 1_100, 1_700]
    .concat([1, 2, 3, 4, 6, 8, 10, 12].map((hours) => hours * HOUR - 100))
    .map((seconds) => ({ objects: 5 * seconds, syncPeriodSeconds: 1 })),
  { objects: 200_000, syncPeriodSeconds: 0 },
  { objects: 2, reconcileSeconds: 50, workers: 20 },
];

/** Returns the periods that the model recommends, with which a test of the Go package compares its own. */
export function recommendedPeriodsForGo(): string {
  const lines = CHANGES.map((change) => {
    const workload = { ...USUAL, ...change };
    const { changeLoad, ...values } = workload;
    const changesPerSecond = (changeLoad * values.workers * (1 - values.errorShare)) / values.reconcileSeconds;
    const inputs = inputsFrom("exported", { ...values, changesPerSecond });
    const { recommendedSeconds } = recommend("", { inputs, missing: [] });
    return `  ${JSON.stringify({ ...workload, recommendedSeconds })}`;
  });
  return `[\n${lines.join(",\n")}\n]\n`;
}
