// Corrects the advice of the model with what is measured now. The model needs resyncs, and takes waiting for work.
import { pluralize, roundedDuration } from "../base/index.ts";
import { valuesOf } from "./inputs.ts";
import type { Settings } from "./known-controllers.ts";
import { notRuledOut, type Obstacle, obstacleOf, type Pressure, workersToDrain } from "./limit.ts";
import { MAX_ERROR_SHARE } from "./load.ts";
import type { Recommendation } from "./recommendation.ts";

const NO_PERIOD = {
  recommendedSeconds: null,
  rangeSeconds: null,
  requeueAfterSeconds: null,
  workersNeeded: null,
  mostObjects: null,
  waitSeconds: null,
  missing: [],
} as const;

/** Returns `answer` with its limit, and with the setting that removes it. */
export function withRemedy(answer: Recommendation, pressure: Pressure | undefined, settings: Settings): Recommendation {
  const { load, inputs } = answer;
  const values = valuesOf(inputs);
  const errorShare = load?.errorShare ?? values.errorShare ?? 0;
  const isFailing = errorShare > MAX_ERROR_SHARE;
  const modeled = isFailing ? { ...answer, limit: "errors" as const } : answer;
  if (!pressure || (load?.endedSecondsAgo ?? null) !== null) return modeled;
  const { isOverloaded } = pressure;
  if (!isOverloaded && modeled.limit === null) return modeled;

  const workers = inputs.workers?.source === "assumed" ? Math.ceil(pressure.busyWorkers) : (values.workers ?? 1);
  const backlog = isOverloaded
    ? [
        `The queue has not been empty for ${roundedDuration(pressure.seconds)}. On average, it holds ${pluralize(Math.round(pressure.depth), "key")}.`,
      ]
    : [];
  const blockedBy = ({ limit, evidence, remedy, qps }: Obstacle): Recommendation => ({
    ...answer,
    ...NO_PERIOD,
    limit,
    reasons: [...backlog, evidence, remedy],
    ...(qps === undefined
      ? { decision: "not-enough-data", workers: null, apply: null, missing: [`Normal reconciles. ${evidence}`] }
      : {
          decision: "add-workers",
          workers,
          apply: settings.qps(qps, 2 * qps),
          notRuledOut: pressure.process.inLimiter === undefined ? notRuledOut(pressure) : [],
        }),
  });
  const obstacle = obstacleOf(pressure, values);
  // An API server that rejects calls or lets them time out also makes reconciles fail.
  if (isFailing && obstacle?.limit !== "api-server" && obstacle?.limit !== "errors") {
    const evidence = `${Math.round(errorShare * 100)}% of the reconciles fail.`;
    const remedy = "Fix the errors first: see the controller's log. More workers would only retry faster.";
    return blockedBy({ limit: "errors", evidence, remedy });
  }
  // A longer period that is enough also spares the API server and the CPU.
  if (obstacle && (isOverloaded || modeled.limit !== "period")) return blockedBy(obstacle);

  const doubts = notRuledOut(pressure);
  const knowsDemand =
    load?.largest === "resyncs" || values.requeueAfterSeconds !== undefined || values.workersLimitRate === true;
  if (!isOverloaded || (modeled.limit !== null && knowsDemand))
    return modeled.limit === "workers" ? { ...modeled, notRuledOut: doubts } : modeled;
  // Workers that hang, or that something else holds back, are not too few.
  if (pressure.awaitsResyncs || pressure.busyWorkers < 0.8 * workers) return modeled;

  const needed = Math.max(workersToDrain(pressure, workers, values.objects), answer.workers ?? 0);
  const mayBeResyncs = load?.parts.some(({ causes, share }) => share >= 0.5 && causes.includes("resyncs"));
  return {
    ...answer,
    ...NO_PERIOD,
    decision: "add-workers",
    limit: "workers",
    workers: needed,
    apply: settings.workers(needed),
    reasons: [
      ...backlog,
      `${workers === 1 ? "The worker is" : `All ${workers} workers are`} busy, and a reconcile takes ${roundedDuration(pressure.busyWorkers / pressure.reconcilesPerSecond)}.`,
      `A full queue hides how much work arrives, so ${needed} workers are an estimate. Check again after the change.`,
    ],
    notRuledOut: [
      ...doubts,
      ...(mayBeResyncs ? ["A sync period that is too short. To check it, set --sync-period and --objects."] : []),
    ],
  };
}
