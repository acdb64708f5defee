// A workload is a CronJob, another owner of Jobs, or the name of a Job without an owner. Jobs get deleted and replaced all the time, so
// what is known about a workload's trouble is kept here, and not with any of its Jobs.
import { BoundedMap } from "../../../runtime/base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  type ObjectRef,
} from "../../../runtime/kube/index.ts";
import { alertedCheckOf, isAboutRun, jobFailed } from "../../checks/index.ts";
import type { CheckId, Finding } from "../../findings/index.ts";
import { conditionOf, createdMs, finishedSince, isDeleting, ownerByPrefix } from "../../objects/index.ts";

/** A few megabytes. The record that was used longest ago is forgotten first. */
const MAX_RECORDS = 10_000;

/** A Job that is created this soon after the end of a troubled one replaces it. After a longer pause, a person has cleaned up. */
export const REPLACED_WITHIN_MS: number = 5 * 60_000;

/** A healthy Job passes through shorter findings. */
export const MIN_CAUSE_MS = 20_000;

/** A problem of one Job, which a replacement may have too. */
export interface JobTrouble {
  readonly job: string;
  readonly uid: string;
  /** As the alert names it, so retries and the failure that ends them are the same trouble. */
  readonly check: CheckId;
  readonly sinceMs: number;
}

/** An alert that a workload has raised. It keeps these labels until the trouble ends, whatever the later symptoms are. */
export interface RaisedAlert {
  readonly name: string;
  readonly check: CheckId;
  readonly sinceMs: number;
  /** The first cause. */
  readonly message: string;
  /** When a run last succeeded before this trouble began. */
  readonly afterSuccessMs?: number | undefined;
  readonly mayBeHealthy?: boolean | undefined;
}

/** All times are wall time in milliseconds. */
export interface WorkloadRecord {
  readonly key: string;
  /** In the order in which they were raised. */
  alerts: readonly RaisedAlert[];
  /** The latest trouble, and when it was last seen. */
  latest?: (JobTrouble & { readonly seenMs: number }) | undefined;
  /** The trouble that a replacement has taken over. `job` and `uid` are those of the replacement. */
  inherited?: JobTrouble | undefined;
  lastSuccessMs?: number;
  /** Since when nothing has kept the alerts going. */
  idleSinceMs?: number | undefined;
}

/** Returns the Job that has this name now. */
export type JobFinder = (ref: ObjectRef) => DeepReadonly<Job> | null | undefined;

/** Returns `NAMESPACE/KIND/NAME`. Jobs with generated names share a workload, which is named after their prefix. */
export function workloadKeyOf({ object, owner, workload = owner.name }: Finding): string {
  return `${object.namespace}/${owner.kind}/${workload}`;
}

function keyOfJob(job: DeepReadonly<Job>): string {
  const { namespace = "", name } = job.metadata;
  const owner = controllerOf(job) ?? ownerByPrefix(job).owner ?? { kind: "Job", name };
  return `${namespace}/${owner.kind}/${owner.name}`;
}

/** Keeps one record for each workload that is in trouble. Healthy workloads have none. */
export class WorkloadRecords {
  readonly #records: BoundedMap<string, WorkloadRecord> = new BoundedMap(MAX_RECORDS);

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

  /** Call this with a finding that has held until now. A failure counts at once, because a program may replace the Job within seconds. */
  noteFinding(finding: Finding, now: number): void {
    const sinceMs = Date.parse(finding.since ?? "");
    const isTrouble = isAboutRun(finding) && finding.severity !== "info" && finding.silencedUntil === undefined;
    const minAgeMs = finding.check === jobFailed.id ? 0 : MIN_CAUSE_MS;
    if (!isTrouble || !(now - sinceMs >= minAgeMs)) return;
    const key = workloadKeyOf(finding);
    const record = this.get(key) ?? this.set({ key, alerts: [] });
    if (sinceMs < (record.lastSuccessMs ?? sinceMs)) return;
    const { name: job, uid } = finding.object;
    record.latest = { job, uid, check: alertedCheckOf(finding), sinceMs, seenMs: now };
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

  /** Call this for each state of a Job, because a TTL may delete a successful one before it is evaluated. */
  observe(job: DeepReadonly<Job>): void {
    const record = conditionOf(job, "Complete") && this.#recordOf(job);
    const successMs = record && finishedSince(job)?.sinceMs;
    if (!record || successMs === undefined || successMs < (record.lastSuccessMs ?? successMs)) return;
    record.lastSuccessMs = successMs;
    if (successMs >= (record.latest?.sinceMs ?? 0)) record.latest = undefined;
    if (successMs >= (record.inherited?.sinceMs ?? 0)) record.inherited = undefined;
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
    record.inherited = { job: name, uid, check: latest.check, sinceMs: latest.sinceMs };
    return record.inherited;
  }

  #recordOf(job: DeepReadonly<Job>): WorkloadRecord | undefined {
    // In a healthy cluster, no Job needs a key.
    return this.#records.values().next().done ? undefined : this.get(keyOfJob(job));
  }
}

/** Whether the Job with the name of a trouble is still the one that has it. */
export function exists({ uid }: JobTrouble, job: ReturnType<JobFinder>): boolean {
  return job?.metadata.uid === uid && !isDeleting(job);
}
