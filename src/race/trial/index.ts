// Finds the races of a controller (the program): bugs that show only while its cache is stale. Knows no processes or sockets.
// A trial is a series of runs. Each run starts the program in a clean cluster and plays the scenario: it applies, changes and deletes the
// user's manifests (the samples), one step at a time. A scene is a variant of the scenario. A delay makes one resource type slow for the
// program, in one of three ways (the lateness). Runs without a delay are the baseline. A control is a further one, to test a suspect.
// A fact is an action of a run (it created a pod) or a state at the end of a step (an object is Ready). A deviation is a fact that differs
// from the baseline, and a race is a deviation that repeats. The mirror is the trial's own cache of the cluster, which is never delayed.
// Start with trial.ts: `play/` plays the runs that `judge/` asks for, and `report/` turns their records into the result. Each of these imports
// only those before it. Below them, `simulation/` replaces the controllers of a cluster, and `cluster/` talks to its API server.
export { exactPattern, fitsGlob, isAccepted, titlesToAccept, unmatchedPatterns } from "./judge/accepted.ts";
export type * from "./result.ts";
export {
  Api,
  fieldsAt,
  isObject,
  isSuccess,
  jsonIn,
  MAX_BODY_BYTES,
  statusMessage,
  type WholeObject,
} from "./cluster/api.ts";
export { notTriedIfAny } from "./report/coverage.ts";
export { frameworkFixes } from "./report/fixes.ts";
export { isTypeNamed } from "./judge/type-selection.ts";
export { describeAttempt } from "./report/race.ts";
export { InconclusiveError, MissingFeatureError } from "./judge/inconclusive.ts";
export { LISTEN_MS } from "./play/limits.ts";
export { type ApiPath, type ApiType, isAmbiguous, isWatch, parsePath, pathOf, typeName } from "./cluster/paths.ts";
export { DEFAULT_LATENESSES, type Delay, type Lateness, LATENESSES } from "./delays.ts";
export { GENERATION_FIELD } from "./play/samples.ts";
export { EVENT_VERBS, inJson } from "./play/recorder.ts";
export { PROXY_NAME } from "./play/refusals.ts";
export type { RunRecord } from "./play/run-record.ts";
export {
  type RunAccess,
  DEFAULT_DELAY_MS,
  type DirectAccess,
  type GoLibrary,
  type OutputLine,
  type SampleFile,
  type StartedProgram,
  type TrialCluster,
  type TrialSetup,
} from "./setup.ts";
export { addNode, NODE_ADDRESS, NODE_NAME } from "./simulation/index.ts";
export { bodyOf, delayed, EventReader } from "./cluster/streams.ts";
export { INTERRUPTED, runTrial, type TrialListener } from "./trial.ts";
