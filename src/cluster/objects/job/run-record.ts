// Remembers how a workload's runs ended, even after their Jobs are deleted.
//
// Velero keeps only its three newest Jobs. After a day of failures five minutes apart, the remaining Jobs suggest that
// it has been failing for a quarter of an hour, so a 30-minute threshold would never be reached. A failure's age, the
// number of failures and the last success therefore come from this record. A command that reads the cluster only once
// builds the same record from the Jobs that still exist.
import { isDeepStrictEqual } from "node:util";
import { countLeading } from "../../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Job } from "../../../library/kube/index.ts";
import { countFailures, type FailureShare, NO_RUNS, withRuns } from "./failure-share.ts";
import { type FinishedRun, isAlike, resultOf, toFinishedRun, toReplacedRun } from "./finished-run.ts";
import { type InputResults, type LastingFailure, maskedFailure, withInputsOf } from "./input-results.ts";
import { hasFixedName } from "./job.ts";
import { annotatedWorkload, workloadOf } from "./workload.ts";

/** Enough to tell a usual interval from a pause, and to show a share of failures in steps of 5%. */
const MAX_RECENT = 20;

/** A longer streak is reported as "over 100 runs". */
const MAX_FAILURES = 101;

/** How many retry delays we keep. Failures are rare, so these are kept separately and outlive the recent runs. */
const MAX_RETRIES = 5;

/** Two neighbors may both be broken. This many in a row are more likely to be attempts at the same work. */
const MIN_ATTEMPTS = 3;

/** Failed runs in a row. Jobs that ran concurrently count as one run. */
export interface RecordedStreak {
  readonly first: FinishedRun;
  readonly count: number;
  /** The record has dropped some runs from the middle of the streak. */
  readonly isLonger: boolean;
}

/** The fields of a `RecordOfRuns`, as stored in the state file. */
export interface SavedRuns {
  /** A `key` or `provenKey` of the workload. */
  readonly key: string;
  readonly recent: readonly FinishedRun[];
  readonly failures: readonly FinishedRun[];
  readonly lastSuccess?: FinishedRun | undefined;
  readonly retriesMs: readonly number[];
  /** What the runs before `recent` have shown. */
  readonly earlier?: FailureShare | undefined;
  readonly inputResults?: InputResults | undefined;
}

/**
 * What we have seen of one workload's runs. Jobs may be added in any order, and more than once.
 *
 * A failure is forgotten when a later run succeeds (see `makesUpFor`). Nothing here expires with time: the lists are
 * only capped in length, and whoever holds the record decides when to drop it.
 */
export class RecordOfRuns implements SavedRuns {
  readonly key: string;
  /** The finished runs that started last, the oldest first. */
  recent: readonly FinishedRun[] = [];
  /** The failures that no success has followed, the oldest first. */
  failures: readonly FinishedRun[] = [];
  /** The successful run that was created last. */
  lastSuccess: FinishedRun | undefined;
  /** For each of the last streaks that a success has ended, the time from its first failure to the next result. */
  retriesMs: readonly number[] = [];
  earlier: FailureShare = NO_RUNS;
  inputResults: InputResults = {};

  /**
   * The last Job that we saw start, and whether it reused the name of the one before it. Cleared when a Job with that
   * name succeeds.
   */
  #started: { readonly job: string; readonly uid: string; readonly hasTakenName: boolean } | undefined;

  #isRestored = false;

  constructor(key: string) {
    this.key = key;
  }

  /** Takes over what another process has saved, and adds the runs seen so far. A later call only adds the runs that we've missed. */
  restore({ recent, failures, lastSuccess, retriesMs, earlier = NO_RUNS, inputResults = {} }: SavedRuns): void {
    if (this.#isRestored) return this.addMissing(recent);
    this.#isRestored = true;
    const own = [...this.failures, ...this.recent].sort(byEnd);
    this.earlier = earlier;
    this.inputResults = inputResults;
    this.recent = recent;
    this.failures = failures;
    this.lastSuccess = lastSuccess;
    this.retriesMs = retriesMs;
    for (const run of own) if (!this.#has(run)) this.#addRun(run, false);
  }

  /** Adds the runs of another record that this one hasn't counted. */
  addMissing(runs: readonly FinishedRun[]): void {
    for (const run of runs) if (run.createdMs > this.earlier.untilMs && !this.#has(run)) this.#addRun(run, false);
  }

  /** Call this for a Job that hasn't finished. It may be deleted before it does, and then leaves no other trace. */
  noteStart({ metadata: { name, uid } }: DeepReadonly<Job>): void {
    if (this.#started?.uid !== uid) this.#started = { job: name, uid, hasTakenName: this.#started?.job === name };
  }

  /** Whether an earlier Job with the same name has ended without a success. */
  isRecreated({ metadata }: DeepReadonly<Job>): boolean {
    return this.#started?.job === metadata.name && this.#started.hasTakenName;
  }

  /**
   * Brings back failures that a success wrongly cleared. Suppose that `sync-1000` fails, `sync-1001` succeeds, and
   * `sync-1000` fails again. The number evidently identifies a customer rather than a run, so that success fixed
   * nothing.
   *
   * Call this before adding the Job here or to `own`, which is the record for its `provenKey`.
   */
  reopenFailures(job: DeepReadonly<Job>, own: RecordOfRuns): void {
    const run = toFinishedRun(job);
    if (!run?.hasFailed || own.failures.some((other) => isSameRun(other, run))) return;
    const earlier = own.failures.filter((other) => other.job === run.job && isLater(run, other));
    const open = this.failures.filter(({ isRepeat }) => !isRepeat);
    // A hook that is merely retried may still be fixed by its next version.
    if (earlier.every((failure) => open.some((other) => isSameRun(other, failure)))) return;
    const repeats = [...earlier, run].map((failure) => ({ ...failure, isRepeat: true }));
    this.failures = this.failures.filter((other) => other.job !== run.job);
    for (const failure of repeats) this.#addFailure(failure, false);
  }

  /** Does nothing unless the Job has finished. */
  add(job: DeepReadonly<Job>): void {
    const result = resultOf(job);
    const run = result && !this.#has(result) && toFinishedRun(job);
    if (!run) return;
    if (run.hasFailed && hasFixedName(job)) this.noteStart(job);
    const isKnownName = !run.hasFailed && this.recent.some((other) => other.job === run.job);
    const { key, provenKey } = workloadOf(job);
    const hasJoined = key !== this.key && provenKey !== this.key;
    // Most runs have the same template, and share one copy.
    const usual = this.lastSuccess?.template;
    const template = isDeepStrictEqual(run.template, usual) ? usual : run.template;
    const marked = { ...run, template, ...(isKnownName && { isKnownName }), ...(hasJoined && { hasJoined }) };
    if (this.#endsAttempts(run)) this.failures = this.failures.map((other) => ({ ...other, subject: run.subject }));
    this.#addRun(marked, run.hasFailed && mayHideFixedName(job));
  }

  /** Whether this success follows nothing but failures, and what we took for their subject was new each time. */
  #endsAttempts(run: FinishedRun): boolean {
    const { recent } = this;
    if (run.hasFailed || recent.length < MIN_ATTEMPTS || !recent.every(({ hasFailed }) => hasFailed)) return false;
    return new Set([...recent, run].map(({ subject }) => subject)).size > recent.length;
  }

  /** Call this once for an unfinished Job that its CronJob has replaced. */
  addReplaced(job: DeepReadonly<Job>, now: number): void {
    this.#addRun(toReplacedRun(job, now), false);
  }

  /** Adds a run that isn't a Job, such as a Backup. */
  addCustom(run: FinishedRun): void {
    if (!this.#has(run)) this.#addRun(run, false);
  }

  #has(run: FinishedRun): boolean {
    return this.recent.some((other) => isSameRun(other, run));
  }

  #addRun(run: FinishedRun, mayBeFixed: boolean): void {
    if (!run.hasFailed) this.#addSuccess(run);
    else if (!run.wasReplaced) this.#addFailure(run, mayBeFixed);
    const runs = [...this.recent, run].sort(byStart);
    this.earlier = withRuns(this.earlier, runs.slice(0, -MAX_RECENT));
    this.recent = runs.slice(-MAX_RECENT);
    this.inputResults = withInputsOf(run, this.inputResults);
  }

  /** Returns what to save. It has only the last few runs, because `earlier` sums up the others. */
  toSaved(count: number): SavedRuns {
    const { key, recent, failures, lastSuccess, retriesMs } = this;
    const failing = Object.entries(this.inputResults).filter(([, results]) =>
      results.some(({ failingSinceMs }) => failingSinceMs !== undefined),
    );
    const earlier = withRuns(this.earlier, recent.slice(0, -count));
    return {
      key,
      recent: recent.slice(-count),
      failures,
      lastSuccess,
      retriesMs,
      earlier,
      ...(failing.length > 0 && { inputResults: Object.fromEntries(failing) }),
    };
  }

  /** Returns undefined unless this is the last failure of an input that keeps failing between the successes of others. */
  failureOfInput(run: FinishedRun): LastingFailure | undefined {
    return maskedFailure(run, this.inputResults);
  }

  /** Returns undefined unless this is the last failure of a spell with successes in between. An outage ends with its first success. */
  spellOfFailures(run: FinishedRun): LastingFailure | undefined {
    const last = this.recent.findLast(({ hasFailed }) => hasFailed);
    if (last && byStart(last, run) > 0) return undefined;
    const share = withRuns(this.earlier, this.recent);
    const { spell, results } = share;
    if (spell?.kind !== "mixed" || !results.includes(run.endMs)) return undefined;
    return { sinceMs: spell.sinceMs, summary: `${countFailures(share)} of the last ${results.length} runs failed` };
  }

  #addFailure(run: FinishedRun, mayBeFixed: boolean): void {
    const firstTie = countLeading(this.failures, (other) => byEnd(other, run) < 0);
    const position = countLeading(this.failures, (other) => byEnd(other, run) <= 0);
    if (this.failures.slice(firstTie, position).some((other) => isSameRun(other, run))) return;
    const isRepeat =
      mayBeFixed && [...this.recent, ...this.failures].some((one) => one.hasFailed && one.job === run.job);
    const failure = isRepeat ? { ...run, isRepeat } : run;
    // Jobs arrive in any order, and the last success may be that of other work.
    if (this.successes.some((success) => makesUpFor(success, failure))) return;
    const earlier = isRepeat
      ? this.failures.map((other) => (other.job === run.job ? { ...other, isRepeat } : other))
      : this.failures;
    const failures = earlier.toSpliced(position, 0, failure);
    // When the list is full, drop the second failure, because the first one tells us when the streak began.
    this.failures = failures.length > MAX_FAILURES ? failures.toSpliced(1, 1) : failures;
  }

  #addSuccess(run: FinishedRun): void {
    if (run.job === this.#started?.job) this.#started = undefined;
    if (run.createdMs >= (this.lastSuccess?.createdMs ?? run.createdMs)) this.lastSuccess = run;
    const first = this.failures.find((failure) => makesUpFor(run, failure));
    if (!first) return;
    const retry = this.failures.find((failure) => isLater(failure, first)) ?? run;
    this.retriesMs = [...this.retriesMs, retry.endMs - first.endMs].slice(-MAX_RETRIES);
    this.failures = this.failures.filter((failure) => !makesUpFor(run, failure));
  }

  /** The successes that we still know of, the oldest first. */
  get successes(): readonly FinishedRun[] {
    const recent = this.recent.filter(({ hasFailed }) => !hasFailed);
    return recent.length > 0 || !this.lastSuccess ? recent : [this.lastSuccess];
  }

  /** Returns the success that makes up for a failed run, if there is one. */
  successAfter(failure: FinishedRun): FinishedRun | undefined {
    if (!this.lastSuccess || this.failures.some((other) => isSameRun(other, failure))) return undefined;
    return isLater(this.lastSuccess, failure) ? this.lastSuccess : undefined;
  }

  /** Whether a later failure has taken this one's place, even if its Job has been deleted. */
  hasRememberedFailureAfter(failure: FinishedRun): boolean {
    return this.failures.some((other) => other.isRemembered && isLater(other, failure) && isAlike(other, failure));
  }

  /**
   * Returns the failures of the same work as `run`. A failure with another name that survived a later success is
   * different work, so it's left out.
   */
  #failuresLike(run: FinishedRun): readonly FinishedRun[] {
    const { lastSuccess } = this;
    const isOpen = (other: FinishedRun): boolean =>
      !lastSuccess || !isLater(lastSuccess, other) || !isAlike(lastSuccess, other);
    return this.failures.filter((other) => other.job === run.job || (isAlike(other, run) && isOpen(other)));
  }

  /** Returns when the work first failed since its last success, given one of those failures. */
  failingSinceMs(failure: FinishedRun): number {
    return Math.min(failure.endMs, this.#failuresLike(failure)[0]?.endMs ?? failure.endMs);
  }

  /** Returns the streak that ends with a failed run. */
  streakUntil(last: FinishedRun): RecordedStreak {
    let first = last;
    let count = 1;
    for (const run of this.#failuresLike(last).toReversed()) {
      if (!isLater(first, run)) continue;
      first = run;
      count += 1;
    }
    return { first, count, isLonger: count >= MAX_FAILURES };
  }

  /**
   * Returns how long it usually takes from the end of a run to the next result, going by the retries or by all runs, whichever is sooner.
   * Infinity if that isn't known. Runs after the first current failure don't count, or quick retries would excuse themselves.
   */
  usualIntervalMs(): number {
    const last = this.failures.at(-1);
    const untilMs = last ? this.failingSinceMs(last) : Number.POSITIVE_INFINITY;
    const runs = this.recent.filter(({ endMs }) => endMs <= untilMs);
    const intervals = runs.flatMap((run) => {
      const next = runs.find((other) => isLater(other, run));
      return next ? next.endMs - run.endMs : [];
    });
    return Math.min(median(intervals), median(this.retriesMs));
  }
}

/**
 * Whether a name that looks generated may really be fixed. An operator's Job for the node `md-x7k2p` looks like a run
 * with a random suffix, so it ends up in the same workload as the Jobs for other nodes.
 */
function mayHideFixedName(job: DeepReadonly<Job>): boolean {
  return controllerOf(job) !== undefined && hasFixedName(job) && !annotatedWorkload(job);
}

function isSameRun(a: FinishedRun, b: FinishedRun): boolean {
  const hasSameName = a.job === b.job || a.job === "" || b.job === "";
  // Each process dates a replacement by when it saw the deletion.
  const hasSameEnd = a.endMs === b.endMs || (a.wasReplaced === true && b.wasReplaced === true);
  return a.createdMs === b.createdMs && hasSameEnd && hasSameName && a.hasFailed === b.hasFailed;
}

function isLater(run: FinishedRun, earlier: FinishedRun): boolean {
  return run.createdMs >= earlier.laterFromMs;
}

function makesUpFor(success: FinishedRun, failure: FinishedRun): boolean {
  return isLater(success, failure) && isAlike(success, failure) && (!failure.isRepeat || success.job === failure.job);
}

function byEnd(a: FinishedRun, b: FinishedRun): number {
  return a.endMs - b.endMs || a.createdMs - b.createdMs;
}

function byStart(a: FinishedRun, b: FinishedRun): number {
  return a.createdMs - b.createdMs || a.endMs - b.endMs;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.POSITIVE_INFINITY;
}
