// trial/: runs a controller with and without delayed watches, and compares what it does. Knows neither processes nor sockets.
// Start with trial.ts. It plays the runs (run.ts) that assessment.ts asks for, and verdict.ts turns their records into the result: both are pure.
// A fact is what a run has done (facts.ts). A deviation is a fact that differs from the runs without a delay, which are the baseline (compare.ts).
export { causesOf, isAccepted, unmatchedPatterns } from "./accepted.ts";
export type { Exercised, NotTried, Race, RaceDifference, RaceMoment, RaceResult } from "./answer.ts";
export { Api, fieldsAt, isObject, isSuccess, jsonIn, MAX_BODY_BYTES, problemOf, type WholeObject } from "./api.ts";
export { notTriedIfAny } from "./coverage.ts";
export { describeDelay } from "./explain.ts";
export type { FactKind } from "./facts.ts";
export { InconclusiveError, LackError } from "./inconclusive.ts";
export { type ApiPath, type ApiType, isAmbiguous, parsePath, pathOf, typeName } from "./paths.ts";
export { inJson } from "./recorder.ts";
export { PROXY_NAME } from "./refusals.ts";
export type { RunRecord } from "./run-record.ts";
export {
  type Access,
  DEFAULT_DELAY_MS,
  type DirectAccess,
  type GoLibrary,
  type LogLine,
  type Sample,
  type Started,
  type TrialCluster,
  type TrialSetup,
} from "./setup.ts";
export { bodyOf, delayed } from "./streams.ts";
export { runTrial, type TrialListener } from "./trial.ts";
