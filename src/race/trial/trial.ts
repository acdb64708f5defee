// The main loop of a trial: plays the runs that `nextRun` asks for, one at a time, and returns the result.
//
// Almost everything that a trial knows is in its list of run records. For example, if the program took 10 s to start in
// the first run, `conditionsAfter` reads that from the record and doubles the time limits of all later runs.
import { formatDuration, messageOf, pluralize, StalewatchError } from "../../library/base/index.ts";
import type { RaceResult } from "./result.ts";
import { assess, failedStartsInRow, nextRun, runsLeft } from "./judge/next-run.ts";
import { describeAttempt } from "./report/race.ts";
import { patienceFor } from "./judge/suspects.ts";
import { InconclusiveError } from "./judge/inconclusive.ts";
import { slownessAfter } from "./play/limits.ts";
import { type RunConditions, runOnce } from "./play/run.ts";
import {
  appliedDelayOf,
  hasResumed,
  hasTriedToCreate,
  isFailedStart,
  pauseToOutlast,
  type RunPlan,
  type RunRecord,
} from "./play/run-record.ts";
import { isSameScene } from "./judge/attempts.ts";
import type { TrialSetup } from "./setup.ts";
import { resultSoFar, trialResult } from "./report/trial-result.ts";

export interface TrialListener {
  /** Called when a run begins, or begins a long wait. */
  readonly onProgress?: (description: string) => void;
  /** Called when a run ends, even with an error or an interruption. `number` starts at 1. */
  readonly onRun?: (run: RunRecord, number: number, description: string) => void;
  /** Called when a run has confirmed a race, once per delayed type. A later run without a delay can still refute it. */
  readonly onRace?: (delayed: string) => void;
  /** Receives the results so far, just before an interrupted trial rejects. Not called if no run has finished. */
  readonly onInterrupt?: (soFar: RaceResult) => void;
}

export const INTERRUPTED = "it was interrupted";

/** Runs the program without a delay, and with each type delayed. Rejects with `RACE_INCONCLUSIVE`, `RACE_SAMPLE` or `RACE_CLUSTER`. */
export async function runTrial(original: TrialSetup, listener: TrialListener = {}): Promise<RaceResult> {
  const setup = { ...original, note: oncePerMessage(original.note) };
  const runs: RunRecord[] = [];
  const managedTypes = new Set<string>();
  const announced = new Set<string>();
  try {
    for (let plan = nextRun(runs, setup); plan; plan = nextRun(runs, setup)) {
      const description = describeRun(plan, runs);
      const report = (text: string): void => listener.onProgress?.(`run ${runs.length + 1}: ${text}`);
      report(description + describeRunsLeft(runs, setup));
      const run = await runOnce(setup, plan, {
        ...conditionsAfter(runs, plan, setup),
        managedTypes,
        onWait: report,
        onBreak: (part) => listener.onRun?.(part, runs.length + 1, `${description}, unfinished`),
      });
      runs.push(run);
      listener.onRun?.(run, runs.length, description);
      for (const { state, delay } of assess(runs, setup).scenes.flatMap(({ evaluations }) => evaluations)) {
        if (state !== "race" || announced.has(delay.resource)) continue;
        announced.add(delay.resource);
        listener.onRace?.(delay.resource);
      }
    }
  } catch (error) {
    if (setup.signal.aborted && runs.length > 0)
      listener.onInterrupt?.({
        ...resultSoFar(runs, setup, INTERRUPTED),
        unfinished: { reason: INTERRUPTED, log: [] },
      });
    if (setup.signal.aborted || !(error instanceof StalewatchError)) throw error;
    return unfinished(trialResult(runs, setup, error), error);
  }
  const { error } = assess(runs, setup);
  return error ? unfinished(trialResult(runs, setup), error) : trialResult(runs, setup);
}

function unfinished(result: RaceResult, error: StalewatchError): RaceResult {
  const log = error instanceof InconclusiveError ? error.log : [];
  return { ...result, unfinished: { reason: messageOf(error), log } };
}

function conditionsAfter(
  runs: readonly RunRecord[],
  plan: RunPlan,
  setup: TrialSetup,
): Omit<RunConditions, "managedTypes" | "onWait" | "onBreak"> {
  const { scenes } = assess(runs, setup);
  const [first] = scenes[0].undelayed;
  const { baseline } = scenes.find(({ scene }) => isSameScene(scene, plan.scene)) ?? scenes[0];
  return {
    number: runs.length + 1,
    slowness: slownessAfter(first?.startMs ?? 0),
    attempt: failedStartsInRow(runs) + 1,
    awaitsCreate: first === undefined || hasTriedToCreate(first),
    listens: setup.settleMs === undefined && runs.every(({ pauses }) => pauses === undefined),
    pauseMs: pauseToOutlast(runs),
    deviationsIn: (outcome) => baseline.deviationsOf(outcome).map(({ key }) => key),
    patienceFor: (outcome) => (plan.purpose === "delayed" ? patienceFor(plan, baseline.deviationsOf(outcome)) : 0),
  };
}

function describeRun(plan: RunPlan, earlier: readonly RunRecord[]): string {
  const { scene, purpose, suspects, isSlow, leastDurations } = plan;
  const last = earlier.at(-1);
  const attempt = describeAttempt(appliedDelayOf(plan), scene.name);
  if (last && isFailedStart(last)) return `${attempt}, again, because the controller did not start`;
  if (last && hasResumed(last)) return `${attempt}, again, ${describePauses(pauseToOutlast(earlier))}`;
  if (purpose === "control")
    return `${attempt}, ${leastDurations ? "for longer than the delayed runs" : "to rule out chance"}`;
  if (isSlow) return `${attempt}, to rule out simple slowness`;
  if (suspects) return `${attempt}, to reproduce a difference`;
  return purpose === "baseline" && last?.plan.scene.name === scene.name ? `${attempt}, again` : attempt;
}

function describeRunsLeft(earlier: readonly RunRecord[], setup: TrialSetup): string {
  const afterThis = runsLeft(assess(earlier, setup)) - 1;
  return afterThis > 0 ? ` (then about ${pluralize(afterThis, "more run")})` : "";
}

function describePauses(pauseMs: number | undefined): string {
  if (pauseMs === undefined) return "without waiting for it to resume, because the controller's timer repeats forever";
  return `with steps that wait for ${formatDuration(pauseMs)}, because the controller resumes after pauses`;
}

function oncePerMessage(note: TrialSetup["note"]): (message: string) => void {
  const noted = new Set<string>();
  return (message) => {
    if (!noted.has(message)) note?.(message);
    noted.add(message);
  };
}
