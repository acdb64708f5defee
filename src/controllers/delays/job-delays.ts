import type { InformerEvent } from "../../library/cache/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedPod,
  isUndecodable,
  type Job,
  type Pod,
  type Time,
} from "../../library/kube/index.ts";
import { annotationNames, conditionOf, endOf } from "../../cluster/objects/index.ts";
import { latestOf } from "../../cluster/findings/index.ts";
import { PRECISION_MS } from "../../cluster/profiles/index.ts";
import type { DelayBounds } from "./delay-account.ts";

export type JobDelay = "job_start" | "job_completion" | "cronjob_schedule";

/** A delay between two API timestamps, which are wall time in milliseconds. */
export interface TimestampDelay extends DelayBounds {
  readonly startedAt: number;
  readonly endedAt: number;
}

export interface JobDelaysOptions {
  /** Ignore delays that ended before this wall time in milliseconds. */
  readonly since: number;
  readonly podsOf: (uid: string) => readonly DeepReadonly<Pod>[];
  readonly onDelay: (delay: JobDelay, job: DeepReadonly<Job>, measured: TimestampDelay) => void;
}

/** Number of complete Jobs that can wait for their pods. */
const MAX_WAITING = 1_000;

/**
 * Measures how long Jobs take to be created, started and completed, from cache events. It reports each delay once.
 *
 * The completion delay runs from the end of a Job's last pod to its Complete condition. The Job cache may show that
 * condition before the pod cache shows the pod's end, so the Job is remembered until its pods catch up. It's forgotten
 * unmeasured if it or one of its pods is deleted first, or if `MAX_WAITING` newer Jobs push it out.
 */
export class JobDelays {
  readonly #options: JobDelaysOptions;
  /** Complete Jobs whose pods are not finished in the cache yet, by UID. */
  readonly #waiting: Map<string, DeepReadonly<Job>> = new Map();

  constructor(options: JobDelaysOptions) {
    this.#options = options;
  }

  onJob(event: InformerEvent<Job>): void {
    const { object: job } = event;
    const { uid } = job.metadata;
    if (event.type === "delete") return void this.#waiting.delete(uid);
    const before = event.type === "update" && event.old.metadata.uid === uid ? event.old : undefined;
    if (before && hasSameTimes(job, before)) return;
    if (!before) this.#report("cronjob_schedule", job, scheduleDelay(job));
    if (!before || !startDelay(before)) this.#report("job_start", job, startDelay(job));
    if (conditionOf(job, "Complete") && !(before && conditionOf(before, "Complete"))) this.#awaitPods(job);
  }

  #awaitPods(job: DeepReadonly<Job>): void {
    const { uid } = job.metadata;
    if (!(Date.parse(completedAt(job) ?? "") >= this.#options.since)) return;
    this.#waiting.set(uid, job);
    this.#complete(uid);
    const [oldest] = this.#waiting.keys();
    if (oldest !== undefined && this.#waiting.size > MAX_WAITING) this.#waiting.delete(oldest);
  }

  onPod({ type, object }: InformerEvent<Pod>): void {
    const uid = controllerOf(object)?.uid ?? "";
    // The end of a deleted pod is unknown.
    if (type === "delete") this.#waiting.delete(uid);
    else this.#complete(uid);
  }

  #complete(uid: string): void {
    const job = this.#waiting.get(uid);
    const measured = job && completionDelay(job, this.#options.podsOf(uid));
    // Reading the pods may have released their held events, which may already have reported this Job.
    if (measured && this.#waiting.delete(uid)) this.#report("job_completion", job, measured);
  }

  #report(delay: JobDelay, job: DeepReadonly<Job>, measured: TimestampDelay | undefined): void {
    if (measured && measured.endedAt >= this.#options.since) this.#options.onDelay(delay, job, measured);
  }
}

/** Whether an update can be skipped. Most updates only count pods. */
function hasSameTimes({ spec, status }: DeepReadonly<Job>, old: DeepReadonly<Job>): boolean {
  const { startTime, conditions } = old.status;
  return status.startTime === startTime && status.conditions === conditions && spec.suspend === old.spec.suspend;
}

const JOB_CONTROLLER = "kubernetes.io/job-controller";

/** From the creation of the Job to its startTime. Excludes suspended Jobs: they wait by design, and resuming resets the startTime. */
function startDelay({ metadata, spec, status }: DeepReadonly<Job>): TimestampDelay | undefined {
  const wasSuspended = spec.suspend === true || status.conditions?.some(({ type }) => type === "Suspended");
  const hasOtherController = spec.managedBy !== undefined && spec.managedBy !== JOB_CONTROLLER;
  if (wasSuspended || hasOtherController) return undefined;
  return delayBetween(Date.parse(metadata.creationTimestamp ?? ""), status.startTime);
}

const MINUTE_MS = 60_000;

/** From the due time of the run to the creation of its Job. */
function scheduleDelay(job: DeepReadonly<Job>): TimestampDelay | undefined {
  const { name, annotations, creationTimestamp } = job.metadata;
  const owner = controllerOf(job);
  if (owner?.kind !== "CronJob" || annotations?.[annotationNames.createdByUser] !== undefined) return undefined;
  const dueAt = Date.parse(annotations?.[annotationNames.scheduledAt] ?? "");
  if (!Number.isNaN(dueAt)) return delayBetween(dueAt, creationTimestamp, { isExact: true });
  // Older versions only use the due time as the suffix of the name, in minutes since 1970.
  const [minutes] = /^\d{1,10}$/.exec(name.startsWith(`${owner.name}-`) ? name.slice(owner.name.length + 1) : "") ?? [];
  const measured = minutes && delayBetween(Number(minutes) * MINUTE_MS, creationTimestamp, { isExact: true });
  return measured ? { ...measured, lowerBoundMs: Math.max(0, measured.lowerBoundMs - MINUTE_MS) } : undefined;
}

/** From the end of the Job's last pod to its completion. Undefined while the cache lacks the end of a pod. */
function completionDelay(job: DeepReadonly<Job>, pods: readonly DeepReadonly<Pod>[]): TimestampDelay | undefined {
  if (pods.some(isUndecodable)) return undefined;
  const succeeded = pods.filter(({ status: { phase } }) => phase === "Succeeded").length;
  if (succeeded < (job.status.succeeded ?? 0) || !pods.every(isFinishedPod)) return undefined;
  const end = latestOf(...pods.map(endOf));
  return end && delayBetween(end.sinceMs, completedAt(job));
}

function completedAt({ status }: DeepReadonly<Job>): Time | undefined {
  return status.conditions?.find(({ type }) => type === "Complete")?.lastTransitionTime ?? status.completionTime;
}

/** Returns undefined if a time is missing, or if the end is before the start because two clocks differ. */
function delayBetween(
  startedAt: number,
  end: Time | undefined,
  { isExact = false }: { readonly isExact?: boolean } = {},
): TimestampDelay | undefined {
  const endedAt = Date.parse(end ?? "");
  const ms = endedAt - startedAt;
  if (Number.isNaN(ms) || ms < 0) return undefined;
  const lowerBoundMs = isExact ? ms : Math.max(0, ms - PRECISION_MS);
  return { startedAt, endedAt, lowerBoundMs, upperBoundMs: ms + PRECISION_MS };
}
