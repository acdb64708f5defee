// trial/: runs a controller with and without delayed watches, and compares what it does. Knows neither processes nor sockets.
// Start with trial.ts. One run is in run.ts, what it is compared by in facts.ts, and how in compare.ts.
export type { Race, RaceDifference, RaceMoment, RaceResult } from "./answer.ts";
export { Api, fieldsAt, isObject, isSuccess, jsonIn, MAX_BODY_BYTES, problemOf, type WholeObject } from "./api.ts";
export { describeDelay } from "./explain.ts";
export type { FactKind } from "./facts.ts";
export { InconclusiveError } from "./limits.ts";
export { type ApiPath, type ApiType, isAmbiguous, parsePath, pathOf, typeName } from "./paths.ts";
export { inJson } from "./recorder.ts";
export {
  type Access,
  DEFAULT_DELAY_MS,
  type Sample,
  type Started,
  type TrialCluster,
  type TrialSetup,
} from "./setup.ts";
export { bodyOf, delayed } from "./streams.ts";
export { runTrial, type TrialListener } from "./trial.ts";
