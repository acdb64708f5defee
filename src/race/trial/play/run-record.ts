// The plan of a run, and its record. Both are plain data, from which the trial decides everything.
import type { NotTried, SceneName } from "../result.ts";
import type { RunFacts } from "./facts/facts.ts";
import type { RunProblem } from "./limits.ts";
import type { AppliedDelay, Delay } from "../delays.ts";
import type { RunEvent, RunWrite } from "./recorder.ts";
import type { FailedRequest } from "./refusals.ts";
import { DEFAULT_SETTLE_MS, type OutputLine } from "../setup.ts";
import type { RecordedSample } from "./facts/object-state.ts";
import type { Pauses } from "./pace.ts";

/** A variant of the scenario, with a baseline of its own. */
export interface Scene {
  readonly name: SceneName;
  /** The resource type of which the scene `competition` deletes an object that the program has created. */
  readonly child?: string | undefined;
  readonly raisesGeneration?: boolean;
}

export interface RunPlan {
  readonly scene: Scene;
  /** A baseline shows what the program does without a delay. So does a control, which lasts longer than the runs with its `delay`. */
  readonly purpose: "baseline" | "delayed" | "control";
  /** The delay that the run tests. Only a delayed run applies it. */
  readonly delay?: Delay;
  /** The minimum duration of each step, so that a program that polls gets as far as in another run. */
  readonly leastDurations?: readonly number[];
  /** For each step of a control, the keys of the deviations that end it early once it has them all. */
  readonly awaited?: readonly (readonly string[])[];
  /** The keys of the deviations that the run tries to repeat. */
  readonly suspects?: readonly string[];
  /** Whether Jobs and their pods end only after the program has caught up. Real ones do not all end within one delay. */
  readonly holdsTasks?: boolean;
  /** Whether the run gives the program over a minute to correct a suspect state. */
  readonly isPatient?: boolean;
  /** Whether this delayed run is the slow control: all events and all responses are late, so they come in their usual order. */
  readonly isSlow?: boolean;
}

export interface RunRecord extends RunFacts {
  readonly plan: RunPlan;
  readonly writes: readonly RunWrite[];
  /** The writes of the program that were refused as a duplicate, or for an old version. */
  readonly conflicts: readonly RunWrite[];
  readonly events: readonly RunEvent[];
  /** The failed requests of the program, the most recent one last. */
  readonly refusals: readonly FailedRequest[];
  /** The types that the program has watched, and whether each had a change to deliver. */
  readonly watched: ReadonlyMap<string, boolean>;
  /** The headers of the program's first request. Undefined if it has sent none. */
  readonly headers: Readonly<Record<string, string>> | undefined;
  /** The time from the start of the program to its first watch. */
  readonly startMs: number;
  readonly durations: readonly number[];
  /** When each step has ended. */
  readonly stepEnds: readonly number[];
  /** The longest time that a step has waited for the program to correct a state. */
  readonly waitedMs: number;
  /** How the program has continued after the samples. Undefined if the run has not listened. */
  readonly pauses: Pauses | undefined;
  /** When the program had finished with the samples, before any was deleted. */
  readonly samplesEndedAt: number;
  /** The state of the samples at that time. */
  readonly samples: readonly RecordedSample[];
  /** Which line the samples seem to lack, if the program has created nothing. */
  readonly namespaceAdvice: string | undefined;
  /** Whether the program's first create came after more than a pause, as on a schedule. */
  readonly hasWaitedForTimer: boolean;
  /** The parts of the scenario that the run could not play. */
  readonly notTried: readonly NotTried[];
  /** Why the run has ended early. */
  readonly problem: RunProblem | undefined;
  /** The last lines of the program's output, for an error message. */
  readonly log: readonly string[];
  readonly output: readonly OutputLine[];
  readonly isEmbedded: boolean;
  /** What the program has asked for that a real API server has, and the embedded one lacks. */
  readonly lacks: string | undefined;
}

export function appliedDelayOf({ purpose, delay, isSlow }: RunPlan): AppliedDelay | undefined {
  if (purpose !== "delayed" || !delay) return undefined;
  return isSlow ? { lateness: "slow", ms: delay.ms } : delay;
}

/** Whether the run has ended before the program's first watch or before its webhooks responded, so that no delay has had an effect. */
export function isFailedStart({ problem, watched }: RunRecord): boolean {
  return problem !== undefined && (watched.size === 0 || problem.kind === "webhook");
}

/** Whether the program has continued its work while the run listened. Its steps then have other lengths than those of any other run. */
export function hasResumed({ pauses }: RunRecord): boolean {
  return pauses !== undefined && pauses.longestMs > 0;
}

/** Returns how long the program must do no work for a step to end, or undefined if no run has seen it pause and then finish. */
export function pauseToOutlast(runs: readonly RunRecord[]): number | undefined {
  const pauses = runs.find(hasResumed)?.pauses;
  return pauses?.haveEnded ? Math.round(pauses.longestMs / 1_000) * 1_000 + DEFAULT_SETTLE_MS : undefined;
}

/** Whether the program has tried to create an object, even without success. */
export function hasTriedToCreate({ writes, refusals }: Pick<RunRecord, "writes" | "refusals">): boolean {
  return hasCreated({ writes }) || refusals.some(({ isCreate }) => isCreate);
}

export function hasCreated(run: Pick<RunRecord, "writes">): boolean {
  return programWrites(run).some(({ verb }) => verb === "created");
}

/** Returns the writes of the program, without those of its start, such as a certificate. */
export function programWrites({ writes }: Pick<RunRecord, "writes">): readonly RunWrite[] {
  const from = startOfSamples({ writes });
  return writes.filter(({ actor, sentAt }) => actor === "program" && sentAt >= from);
}

export function startOfSamples({ writes }: Pick<RunRecord, "writes">): number {
  return writes.find(({ actor }) => actor === "scenario")?.sentAt ?? -Infinity;
}

export function longestDurations(runs: readonly RunRecord[]): readonly number[] {
  const steps = Math.max(0, ...runs.map(({ durations }) => durations.length));
  return Array.from({ length: steps }, (_, step) => Math.max(...runs.map(({ durations }) => durations[step] ?? 0)));
}
