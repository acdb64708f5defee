// trial/: runs a controller with and without delayed watches, and compares what it does. Knows neither processes nor sockets.
// Start with trial.ts. It plays the runs (run.ts) that assessment.ts asks for, and `verdict` turns their records into the result: both are pure.
// A fact is what a run has done (facts.ts). A deviation is a fact that differs from the runs without a delay, which are the baseline (compare.ts).
// A scene is a version of the scenario (scenes.ts), and a lateness a way to make one type slow (perturbations.ts).
export { causesOf, isAccepted, unmatchedPatterns } from "./accepted.ts";
export type {
  Exercised,
  FactKind,
  NotTried,
  Race,
  RaceDifference,
  RaceMoment,
  RaceResult,
  SceneName,
} from "./answer.ts";
export { Api, fieldsAt, isObject, isSuccess, jsonIn, MAX_BODY_BYTES, problemOf, type WholeObject } from "./api.ts";
export { notTriedIfAny } from "./coverage.ts";
export { describeAttempt } from "./explain.ts";
export { InconclusiveError, LackError } from "./inconclusive.ts";
export { type ApiPath, type ApiType, isAmbiguous, parsePath, pathOf, typeName } from "./paths.ts";
export { type Lateness, LATENESSES } from "./perturbations.ts";
export { GENERATION_FIELD } from "./samples.ts";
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
export { addNode } from "./simulation.ts";
export { bodyOf, delayed } from "./streams.ts";
export { runTrial, type TrialListener } from "./trial.ts";
