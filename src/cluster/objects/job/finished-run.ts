import { crc32 } from "node:zlib";
import { controllerOf, type DeepReadonly, type Job, splitInputHash } from "../../../library/kube/index.ts";
import { hookPhasesOf } from "../causes/hooks.ts";
import { conditionOf, createdMs, finishedSince, isRunOfCronJob } from "./job.ts";
import { annotatedWorkload, workloadOf } from "./workload.ts";

/** Work counts as frequent if it runs at least every half hour. The extra minute allows for varying durations. */
export const MAX_FREQUENT_INTERVAL_MS: number = 31 * 60_000;

/** After this long without a result, frequent work has stopped. */
export const STOPPED_AFTER_MS: number = 2 * MAX_FREQUENT_INTERVAL_MS;

const NO_INPUT = -1;

/** The labels in which a chart names its release. */
const RELEASE_LABELS = ["app.kubernetes.io/instance", "release"];

/** A finished Job. Times are wall time in milliseconds. */
export interface FinishedRun {
  /** Empty for a success that was restored from the ConfigMap. */
  readonly job: string;
  readonly createdMs: number;
  readonly endMs: number;
  readonly hasFailed: boolean;
  /**
   * A run counts as later than this one if it was created at or after this time. Overlapping Jobs may be parts of one
   * run, so this is normally the end of the Job. Each Job of a CronJob is a run in itself, even if they overlap.
   */
  readonly laterFromMs: number;
  /** Whether its finding outlives the Job. True if the Job has a TTL, or no owner that keeps a history. */
  readonly isRemembered: boolean;
  /**
   * Whether another failed Job had the same name. If so, the name is fixed, however random it looks, and only a success
   * with that name clears the failure.
   */
  readonly isRepeat?: boolean;
  /** Whether this is a success whose name has succeeded before, and so isn't random. */
  readonly isKnownName?: boolean;
  /** Its CronJob deleted it to start the next run. It counts as failed, but only toward the share of failures. */
  readonly wasReplaced?: boolean;
  /** Hashes of its command, setup and run name. Each may name a subject, unless all Jobs of the workload do the same work. */
  readonly input?: number;
  readonly setupInput?: number;
  readonly nameInput?: number;
  /** Set if the part of its name that looks generated may be a word: the hash of its command, or `NO_INPUT`. See `isAlike`. */
  readonly wordInput?: number;
  /** The hash of a hook's phases and release, if it has a `wordInput`. */
  readonly hookPhases?: number;
}

/** Returns undefined if the Job hasn't finished, or if a dump has invalid times for it. */
export function toFinishedRun(job: DeepReadonly<Job>): FinishedRun | undefined {
  const endMs = finishedSince(job)?.sinceMs;
  const startMs = createdMs(job);
  if (endMs === undefined || Number.isNaN(startMs)) return undefined;
  return {
    job: job.metadata.name,
    createdMs: startMs,
    endMs,
    hasFailed: conditionOf(job, "Failed") !== undefined,
    laterFromMs: isRunOfCronJob(job) ? startMs + 1 : Math.max(startMs + 1, endMs),
    isRemembered: job.spec.ttlSecondsAfterFinished !== undefined || !controllerOf(job),
    ...inputsOf(job),
  };
}

function inputsOf(job: DeepReadonly<Job>): Partial<FinishedRun> {
  const { mayBeWord, runName } = workloadOf(job);
  const { command, setup } = splitInputHash(job.spec.inputHash);
  const phases = hookPhasesOf(job);
  const ofWord = mayBeWord && { wordInput: command ?? NO_INPUT };
  // A hook's input is its version, and a rollback to an earlier one is a repair.
  if (phases !== undefined) {
    const release = RELEASE_LABELS.map((key) => job.metadata.labels?.[key]);
    return ofWord ? { ...ofWord, hookPhases: crc32([phases, ...release].join()) } : {};
  }
  if (isRunOfCronJob(job) || annotatedWorkload(job)) return {};
  return {
    ...ofWord,
    ...(command !== undefined && { input: command }),
    ...(setup !== undefined && { setupInput: setup }),
    ...(runName !== undefined && { nameInput: crc32(runName) }),
  };
}

/** Returns the run of an unfinished Job that `concurrencyPolicy: Replace` has deleted at `endMs`. */
export function toReplacedRun(job: DeepReadonly<Job>, endMs: number): FinishedRun {
  const startMs = createdMs(job);
  const times = { createdMs: startMs, endMs, laterFromMs: startMs + 1 };
  return { job: job.metadata.name, ...times, hasFailed: true, isRemembered: false, wasReplaced: true };
}

/**
 * Whether two runs of one workload can be taken for the same work. `app-users` and `app-roles` may be two Jobs of a chart,
 * or one with a random suffix, so their specs decide. If the other name is clearly random, its length has to match.
 * A hook's fix may change its spec. But a release runs all hooks of a phase each time, so a different hook soon fails again.
 */
export function isAlike(a: FinishedRun, b: FinishedRun): boolean {
  if (a.job === b.job || (a.wordInput === undefined && b.wordInput === undefined)) return true;
  if ((a.isKnownName || b.isKnownName) && a.job && b.job) return false;
  if (a.wordInput === undefined || b.wordInput === undefined) return a.job.length === b.job.length || !a.job || !b.job;
  return (a.hookPhases !== undefined && a.hookPhases === b.hookPhases) || hasSameSpec(a, b);
}

function hasSameSpec(a: FinishedRun, b: FinishedRun): boolean {
  const hasOtherSetup = a.setupInput !== undefined && b.setupInput !== undefined && a.setupInput !== b.setupInput;
  return a.wordInput === b.wordInput && a.wordInput !== NO_INPUT && !hasOtherSetup;
}
