// The format of the saved state, which is the same in the state directory and in the ConfigMap.
import { isRecord } from "../../library/base/index.ts";
import type { ObservedState } from "../../cluster/findings/index.ts";
import type { SavedRuns } from "../../cluster/objects/index.ts";
import { isSavedProblem, type SavedProblem } from "../../problems/index.ts";
import type { ObservedStates } from "../evaluation/observed-states.ts";
import type { KeptFailure } from "../evaluation/run-memory.ts";
import type { WorkloadRecord } from "../evaluation/workloads.ts";
import { migrate, type StateLine } from "./migrations.ts";
import { failuresIn, withoutSecrets } from "./saved-failures.ts";
import { runsIn, savedWorkload, workloadsIn } from "./saved-workloads.ts";

const VERSION = 1;

/** Far above the limits of what is saved, and small enough to parse within the chart's memory limit. */
export const MAX_STATE_BYTES: number = 32 << 20;

/** What the sidecar has learned by watching, and can't read from the cluster again. */
export interface SavedState {
  /** When the first sidecar started, wall time in milliseconds. */
  readonly installedMs: number | undefined;
  /** The table of problems. The rest is evidence for the Job checks. */
  readonly problems: readonly SavedProblem[];
  /** States that the API has no timestamp for. */
  readonly states: readonly ObservedStates[];
  /** Failed Jobs that have a TTL or were deleted. */
  readonly failures: readonly KeptFailure[];
  readonly workloads: readonly WorkloadRecord[];
  readonly runs: readonly SavedRuns[];
}

export function encodeState({ installedMs, problems, states, failures, workloads, runs }: SavedState): string {
  return JSON.stringify({
    version: VERSION,
    ...(problems.length > 0 && { problems }),
    states: states.flatMap(linesOf),
    ...(failures.length > 0 && { failedJobs: failures.map(withoutSecrets) }),
    ...(workloads.length > 0 && { troubles: workloads.map(savedWorkload) }),
    ...(runs.length > 0 && { runs }),
    installedMs,
  });
}

function linesOf({ uid, states }: ObservedStates): readonly StateLine[] {
  return Array.from(states, ([name, { token, sinceMs }]) => [uid, name, token, sinceMs] as const);
}

/** Throws an error if the text has another format. Ignores times after `now`, which a wrong clock has left. */
export function parseState(text: string, now: number): SavedState {
  const saved: unknown = JSON.parse(text);
  if (!isRecord(saved) || saved["version"] !== VERSION || !Array.isArray(saved["states"])) {
    throw new Error(`it does not have format version ${VERSION}`);
  }
  if (!saved["states"].every(isLine)) throw new Error("it contains an invalid state");
  const { states, problems, troubles } = migrate({ ...saved, states: saved["states"] });
  if (!Array.isArray(problems) || !problems.every(isSavedProblem)) throw new Error("it contains an invalid problem");
  const byUid = new Map<string, Map<string, ObservedState>>();
  for (const [uid, name, token, sinceMs] of states)
    if (sinceMs <= now) byUid.getOrInsertComputed(uid, () => new Map()).set(name, { token, sinceMs });
  const { installedMs, failedJobs = [], runs = [] } = saved;
  return {
    installedMs: typeof installedMs === "number" ? installedMs : undefined,
    problems,
    states: Array.from(byUid, ([uid, states]) => ({ uid, states })),
    failures: failuresIn(failedJobs),
    workloads: workloadsIn(troubles, now),
    runs: runsIn(runs),
  };
}

function isLine(value: unknown): value is StateLine {
  if (!Array.isArray(value) || value.length !== 4) return false;
  return value.slice(0, 3).every((text) => typeof text === "string") && Number.isSafeInteger(value[3]);
}
