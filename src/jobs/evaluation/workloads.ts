// Jobs get deleted and replaced all the time, so what is known about a workload is kept here, and not with any of its Jobs. For example, an
// operator replaces a Job that can't pull its image every eight minutes. No Job reaches the threshold of ten, but each inherits the
// trouble of the one before it, so the second one does. objects/job/same-work.ts decides which Jobs are the same workload.
//
// A record of runs ends only when it's the least recently used one. Trouble ends with a success, with a pod that runs if it was a wait,
// or when AlertDecider finds that nothing has continued it.
import { hash } from "node:crypto";
import { BoundedMap } from "../../library/base/index.ts";
import { controllerOf, type DeepReadonly, isFinishedJob, type Job, type ObjectRef } from "../../library/kube/index.ts";
import { alertedCheckOf, isAboutRun, jobFailed } from "../../checks/index.ts";
import { type CheckId, type Finding, workloadKeyOf } from "../../cluster/findings/index.ts";
import {
  conditionOf,
  createdMs,
  type FinishedRun,
  finishedSince,
  hasFixedName,
  hashesOf,
  isDeleting,
  isHook,
  isRunOfCronJob,
  type JobWorkload,
  RecordOfRuns,
  SameWork,
  type SavedRuns,
  toFinishedRun,
  workloadOf,
} from "../../cluster/objects/index.ts";

/** A few megabytes for each kind of record. The one that was used longest ago is forgotten first. */
const MAX_RECORDS = 10_000;

/** A Job that is created this soon after the end of a troubled one replaces it. After a longer pause, a person has cleaned up. */
export const REPLACED_WITHIN_MS: number = 5 * 60_000;

/** A healthy Job passes through shorter findings. */
export const MIN_CAUSE_MS = 20_000;

/** A replacement counts as repaired once it has run twice as long as the Job that failed, and at least this long, as for `crash-loop`. */
const MIN_REPAIRED_MS = 10 * 60_000;

/** A Job passes through these findings while its deadline ends it, so they don't replace what was wrong before. */
const WHILE_ENDING: ReadonlySet<CheckId> = new Set<CheckId>([
  "deadline-ignored",
  "failure-not-recorded",
  "pod-not-terminating",
  "pod-replacement",
  "stale-status",
  "uncounted-pods",
]);

/** A problem of one Job, which a replacement may have too. */
export interface JobTrouble {
  readonly job: string;
  readonly uid: string;
  /** The cause, as an alert names it. So retries and the failure that ends them are the same trouble. */
  readonly check: CheckId;
  readonly sinceMs: number;
  /** Only set for a replacement: when it will have run long enough to count as repaired. */
  readonly repairedMs?: number | undefined;
}

/** The current trouble of a workload. All times are wall time in milliseconds. */
export interface WorkloadRecord {
  readonly key: string;
  /** The latest trouble, when it was last seen, and when its Job was created. */
  latest?: (JobTrouble & { readonly seenMs: number; readonly createdMs?: number }) | undefined;
  /** The trouble that a replacement has taken over. `job` and `uid` are those of the replacement. */
  inherited?: JobTrouble | undefined;
  lastSuccessMs?: number | undefined;
}

/** There may be one for each of thousands of CronJobs, so it shares the Job's `spec` instead of copying from it. */
interface ScheduledSuccess extends Pick<DeepReadonly<Job>, "spec"> {
  readonly job: string;
  readonly createdMs: number;
  readonly endMs: number;
}

/** Returns the Job that has this name now. */
export type JobFinder = (ref: ObjectRef) => DeepReadonly<Job> | null | undefined;

/** Keeps the runs of each workload, and its trouble while it has any. The two are limited separately, so healthy work evicts no trouble. */
export class WorkloadRecords {
  readonly #records: BoundedMap<string, WorkloadRecord> = new BoundedMap(MAX_RECORDS);
  readonly #runs: BoundedMap<string, RecordOfRuns> = new BoundedMap(MAX_RECORDS);
  readonly #completed: WeakSet<RecordOfRuns> = new WeakSet();
  /** The last success of each CronJob that has no record. A TTL may delete it before a run fails and is compared with it. */
  readonly #lastSuccesses: BoundedMap<string, ScheduledSuccess> = new BoundedMap(MAX_RECORDS);
  readonly #sameWork: SameWork = new SameWork({
    hasRun: (key) =>
      (this.#runs.peek(key) ?? (this.#hasHiddenKeys ? this.#runs.peek(hiddenKey(key)) : undefined)) !== undefined,
    hasTrouble: (key) => this.#records.peek(key) !== undefined,
    failuresOf: (key) => this.#runs.peek(key)?.failures ?? [],
    onRenamed: (from, to) => this.runsOf(to).addMissing(this.runsOf(from).recent),
  });
  #hasHiddenKeys = false;

  /** See `ClusterView.workloadOf`. */
  workloadOf(job: DeepReadonly<Job>): JobWorkload {
    return this.#sameWork.workloadOf(job);
  }

  get(key: string): WorkloadRecord | undefined {
    return this.#records.get(key);
  }

  /** Adds or replaces a record. */
  set(record: WorkloadRecord): WorkloadRecord {
    this.#records.set(record.key, record);
    return record;
  }

  delete(key: string): void {
    this.#records.delete(key);
  }

  all(): readonly WorkloadRecord[] {
    return [...this.#records.values()];
  }

  /** Returns the record of the runs with this `key` or `provenKey`, and creates it if there is none. */
  runsOf(key: string): RecordOfRuns {
    const known = this.#runs.get(key);
    if (known) return known;
    const record = new RecordOfRuns(key);
    const hidden = this.#hasHiddenKeys ? this.#runs.peek(hiddenKey(key)) : undefined;
    if (hidden) {
      record.restore(hidden);
      this.#runs.delete(hidden.key);
    }
    const lastSuccess = this.#lastSuccesses.peek(key);
    if (lastSuccess) record.lastSuccess = toSuccessfulRun(lastSuccess);
    this.#runs.set(key, record);
    return record;
  }

  /** Takes over the records that another process has saved. One with a hidden key gets its name back when it's next used. */
  adopt(workloads: readonly WorkloadRecord[], runs: readonly SavedRuns[]): void {
    for (const record of workloads) if (!this.#records.peek(record.key)) this.set(record);
    this.#hasHiddenKeys ||= runs.some(({ key }) => isHidden(key));
    const names = new Map(this.#hasHiddenKeys ? this.allRuns().map(({ key }) => [hiddenKey(key), key]) : []);
    for (const saved of runs) this.runsOf(names.get(saved.key) ?? saved.key).restore(saved);
    const troubled = new Set(workloads.map(({ key }) => key));
    for (const { key, recent, failures } of runs.filter((saved) => troubled.has(saved.key)))
      for (const { job, hasFailed } of [...failures, ...recent]) if (hasFailed) this.#sameWork.restore(job, key);
    for (const { key, latest, inherited } of workloads)
      for (const trouble of [latest, inherited]) if (trouble) this.#sameWork.restore(trouble.job, key);
  }

  /** Like `runsOf`, and adds the workload's Jobs that exist, in case the record began after them. Reads those only once per record. */
  completeRunsOf(key: string, existing: () => readonly DeepReadonly<Job>[]): RecordOfRuns {
    const record = this.runsOf(key);
    if (this.#completed.has(record)) return record;
    this.#completed.add(record);
    for (const job of existing()) record.add(job);
    return record;
  }

  /** See `ClusterView.mayBeRecreated`. */
  isRecreated(job: DeepReadonly<Job>): boolean {
    return this.#runs.peek(workloadOf(job).provenKey)?.isRecreated(job) === true;
  }

  /**
   * Whether deleting a failed Job leaves a problem behind: it's a hook, so a deployment has failed with it, or its work
   * keeps failing. Someone may try a one-off Job twice and then give up, so that takes a third failure.
   */
  outlivesDeletion(job: DeepReadonly<Job>): boolean {
    if (isHook(job)) return true;
    const run = toFinishedRun(job);
    const record = this.#runs.peek(this.workloadOf(job).key);
    if (!run || !record || record.successAfter(run)) return false;
    const recurs = controllerOf(job) !== undefined || record.lastSuccess !== undefined;
    return record.streakUntil(run).count >= (recurs ? 2 : 3);
  }

  /** The most recently used come last. */
  allRuns(): readonly RecordOfRuns[] {
    return [...this.#runs.values()];
  }

  /** Call this for each state of a Job, because a TTL may delete it before it is evaluated. */
  observe(job: DeepReadonly<Job>): void {
    const { key, provenKey } = this.workloadOf(job);
    if (!isFinishedJob(job)) {
      if (!job.status.ready && hasFixedName(job)) this.runsOf(provenKey).noteStart(job);
      return;
    }
    const hasSucceeded = conditionOf(job, "Complete") !== undefined;
    const own = provenKey === key ? undefined : this.#runs.peek(provenKey);
    if (own) this.runsOf(key).reopenFailures(job, own);
    // A CronJob's schedule and status say as much as its successes would, so thousands of healthy CronJobs need no records.
    if (hasSucceeded && isRunOfCronJob(job) && key.includes("/CronJob/")) this.#addScheduledSuccess(key, job);
    else this.runsOf(key).add(job);
    if (hasSucceeded) this.#noteSuccess(job);
    if (provenKey === key) return;
    // Most Jobs with a guessed name are the only ones with it, so their records would crowd out the others.
    if (hasSucceeded && !provenKey.includes("*")) this.#runs.delete(provenKey);
    else this.runsOf(provenKey).add(job);
  }

  #addScheduledSuccess(key: string, job: DeepReadonly<Job>): void {
    this.#runs.get(key)?.add(job);
    const last = this.#lastSuccesses.peek(key);
    const [startMs, endMs] = [createdMs(job), finishedSince(job)?.sinceMs];
    if (endMs !== undefined && startMs >= (last?.createdMs ?? 0))
      this.#lastSuccesses.set(key, { job: job.metadata.name, createdMs: startMs, endMs, spec: job.spec });
  }

  #noteSuccess(job: DeepReadonly<Job>): void {
    const record = this.#recordOf(job);
    const successMs = finishedSince(job)?.sinceMs;
    if (!record || successMs === undefined || successMs < (record.lastSuccessMs ?? successMs)) return;
    record.lastSuccessMs = successMs;
    if (successMs >= (record.latest?.sinceMs ?? 0)) record.latest = undefined;
    if (successMs >= (record.inherited?.sinceMs ?? 0)) record.inherited = undefined;
  }

  /** Call this with a finding that has held until now. A failure counts at once, because a program may replace the Job within seconds. */
  noteFinding(finding: Finding, now: number): void {
    if (!isTrouble(finding, now)) return;
    const key = workloadKeyOf(finding);
    const { name: job, uid } = finding.object;
    const record = this.get(key) ?? this.set({ key });
    if (!isNews(finding, record)) return;
    const { latest } = record;
    const isRecent = latest !== undefined && (latest.uid === uid || now - latest.seenMs <= REPLACED_WITHIN_MS);
    const own = { check: alertedCheckOf(finding), sinceMs: Date.parse(finding.since ?? "") };
    const { check, sinceMs } = isRecent && isOutcome(finding) ? latest : own;
    record.latest = { job, uid, check, sinceMs, seenMs: now, createdMs: createdAtOf(finding) };
  }

  /** Call this for a Job without a finding. A pod that runs ends a wait, but does not show that the failures of earlier Jobs are over. */
  noteHealthy(job: DeepReadonly<Job>): void {
    const record = job.status.ready && !isDeleting(job) ? this.#recordOf(job) : undefined;
    if (!record) return;
    const { uid } = job.metadata;
    if (record.latest?.uid === uid) record.latest = undefined;
    if (record.inherited?.uid === uid && record.inherited.check !== jobFailed.id) record.inherited = undefined;
  }

  /** Ends the trouble that a Job has taken over. */
  dropInherited(job: DeepReadonly<Job>): void {
    const record = this.#recordOf(job);
    if (!record) return;
    record.inherited = undefined;
    record.latest = undefined;
  }

  /** Returns the trouble that a Job has taken over from the one that it replaces. */
  inherit(job: DeepReadonly<Job>, find: JobFinder): JobTrouble | undefined {
    const record = this.#recordOf(job);
    const { namespace = "", name, uid } = job.metadata;
    if (!record || record.inherited?.uid === uid) return record?.inherited;
    const { latest } = record;
    if (!latest || latest.uid === uid || isFinishedJob(job)) return undefined;
    const isReplacement = Math.abs(createdMs(job) - latest.seenMs) <= REPLACED_WITHIN_MS;
    if (!isReplacement || exists(latest, find({ namespace, name: latest.job }))) return undefined;
    const repairedMs = latest.check === jobFailed.id ? createdMs(job) + this.#timeToProveRepair(record) : undefined;
    record.inherited = { job: name, uid, check: latest.check, sinceMs: latest.sinceMs, repairedMs };
    return record.inherited;
  }

  /** Returns how long a replacement must run before its predecessor's failure stops counting. See `MIN_REPAIRED_MS`. */
  #timeToProveRepair({ key, latest }: WorkloadRecord): number {
    const failed = this.#runs.peek(key)?.failures.findLast(({ job }) => job === latest?.job);
    return Math.max(MIN_REPAIRED_MS, failed ? 2 * (failed.endMs - failed.createdMs) : 0);
  }

  #recordOf(job: DeepReadonly<Job>): WorkloadRecord | undefined {
    // In a healthy cluster, no Job needs a key.
    if (this.#records.values().next().done) return undefined;
    const record = this.get(this.workloadOf(job).key);
    return record?.latest && this.#sameWork.areNeighbors(job, record.latest.job) ? undefined : record;
  }
}

function toSuccessfulRun({ spec, ...run }: ScheduledSuccess): FinishedRun {
  return {
    ...run,
    hasFailed: false,
    laterFromMs: run.createdMs + 1,
    isRemembered: false,
    template: hashesOf({ spec }),
  };
}

/** Returns a key that identifies the same workload, but doesn't name it. */
export function hiddenKey(key: string): string {
  return isHidden(key) ? key : hash("sha256", key, "base64url").slice(0, 16);
}

function isHidden(key: string): boolean {
  return !key.includes("/");
}

function isTrouble(finding: Finding, now: number): boolean {
  const { check, severity, since, silencedUntil, laterSuccess } = finding;
  if (!isAboutRun(finding) || severity === "info" || silencedUntil !== undefined || laterSuccess !== undefined)
    return false;
  return now - Date.parse(since ?? "") >= (check === jobFailed.id ? 0 : MIN_CAUSE_MS);
}

/**
 * Whether a finding should replace the record's latest trouble. It shouldn't if it predates the last success, is just a
 * step on the way to a deadline, or is an older run's failure.
 */
function isNews(finding: Finding, { latest, lastSuccessMs }: WorkloadRecord): boolean {
  if (Date.parse(finding.since ?? "") < (lastSuccessMs ?? Number.NEGATIVE_INFINITY)) return false;
  if (latest?.uid === finding.object.uid) return finding.state !== "pending" || !WHILE_ENDING.has(finding.check);
  // The last run's failure is evaluated again while the next run is under way.
  return finding.state !== "failed" || !(createdAtOf(finding) < (latest?.createdMs ?? Number.NEGATIVE_INFINITY));
}

/** Returns when the object of a finding was created, or NaN. */
export function createdAtOf({ timeline }: Finding): number {
  return Date.parse(timeline.find(({ step }) => step === "created")?.at ?? "");
}

/** The deadline may also be the pod's own. */
export function hasHitDeadline({ check, reason, hitDeadline }: Finding): boolean {
  return check === jobFailed.id && (hitDeadline === true || reason === "DeadlineExceeded");
}

/** Whether a finding only says how runs end, which follows from whatever was wrong with them before. */
function isOutcome(finding: Finding): boolean {
  return hasHitDeadline(finding) || finding.check === "no-success" || finding.check === "job-recreated";
}

/** Whether the Job with the name of a trouble is still the one that has it. */
export function exists({ uid }: JobTrouble, job: ReturnType<JobFinder>): boolean {
  return job?.metadata.uid === uid && !isDeleting(job);
}
