import type { Meter } from "../base/index.ts";
import type { ControllerStatus } from "../controller/index.ts";
import { inputsFrom, missingHistory } from "./inputs.ts";
import { recommendedPeriod, resyncDrain, resyncObjects, resyncReconcileSeconds, syncPeriod } from "./metrics.ts";
import { recommend, type Recommendation } from "./recommendation.ts";

/** Recommends a period for a controller of this process, from everything that it has done since its start. */
export function recommendLive({
  name,
  concurrency,
  load,
  reconciles,
  recoveredTriggers,
}: ControllerStatus): Recommendation {
  const { resyncs, changes } = load;
  const historySeconds = load.runningMs / 1_000;
  const syncPeriodSeconds = load.syncPeriodMs / 1_000;
  const count = Object.values(reconciles).reduce((sum, one) => sum + one, 0);
  const meanSeconds = ({ ms, count: times }: typeof resyncs): number => ms / times / 1_000;
  const inputs = {
    // Without resyncs, the first list is most like one.
    ...inputsFrom("first list", { reconcileSeconds: meanSeconds(load.firstList) }),
    ...inputsFrom(MEASURED, {
      objects: load.objects,
      workers: concurrency,
      reconcileSeconds: meanSeconds(resyncs),
      changeSeconds: meanSeconds(changes),
      changesPerSecond: changes.count / historySeconds,
      errorShare: reconciles.error / count,
      resync: "spread",
      priorityQueue: true,
      syncPeriodSeconds,
      historySeconds,
      recoveredTriggers: syncPeriodSeconds > 0 ? recoveredTriggers.resync : undefined,
    }),
  };
  return recommend(name, { inputs, ...missingHistory(historySeconds, count, syncPeriodSeconds) });
}

const MEASURED = "controller";

/** Updates the metrics about sync periods before each scrape. Returns a function that ends this. */
export function publishSyncPeriods(meter: Meter, controllers: () => readonly ControllerStatus[]): () => void {
  return meter.onCollect(() => {
    for (const { controller, inputs, ...answer } of controllers().map(recommendLive)) {
      for (const [metric, value] of [
        [syncPeriod, answer.syncPeriodSeconds],
        [recommendedPeriod, answer.recommendedSeconds],
        [resyncDrain, answer.drainSeconds],
        [resyncObjects, inputs.objects?.value ?? null],
        [resyncReconcileSeconds, inputs.reconcileSeconds?.source === MEASURED ? inputs.reconcileSeconds.value : null],
      ] as const) {
        if (value === null) meter.gauge(metric).remove({ controller });
        else meter.gauge(metric).labels({ controller }).set(value);
      }
    }
  });
}
