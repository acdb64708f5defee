import { BoundedMap } from "../../library/base/index.ts";
import {
  compareVersions,
  controllerOf,
  type DeepReadonly,
  type Event,
  isFinishedJob,
  type Job,
  keyOf,
  type KubeObject,
  type Pod,
  resources,
} from "../../library/kube/index.ts";
import { type Finding, rfc3339 } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  conditionOf,
  createdMs,
  decisiveFailure,
  EVENTS_SETTLE_MS,
  expectedWithinMs,
  failureOf,
  finishedSince,
  INFO_AFTER_MS,
  isDeleting,
  isRemovedByTtl,
  isRunOfCronJob,
  type FailureEvent,
  findFailureEvent,
  MAX_EVENTS_AGE_MS,
  type PodFailure,
} from "../../cluster/objects/index.ts";
import { MIN_CAUSE_MS } from "./workloads.ts";

/** Limits of the maps, a few megabytes each. */
const MAX_FAILURES = 5_000;
const MAX_KEPT = 2_000;

/** Choosing what to forget means looking at every kept Job, so we choose this many at once. */
const EVICTION_BATCH = 100;

/** Clocks differ, so the Job controller may delete the pods this long before their deadline. */
const BEFORE_DEADLINE_MS = 5_000;

/**
 * Helm, a history limit or an operator deletes a failed Job within this time. A person who's cleaning up takes longer.
 */
const BY_PROGRAM_MS = 20_000;

/** A failed Job that is deleted or has a TTL, and what explains it. */
export interface KeptFailure {
  readonly job: DeepReadonly<Job>;
  readonly failure: PodFailure | undefined;
  readonly words: FailureEvent | undefined;
  /** The owner was cached, so its absence means that it was deleted. */
  readonly sawOwner: boolean;
}

export interface FailureEventRead {
  readonly words: FailureEvent | undefined;
  /** Whether no later Event can change `words`, which is what Events say about the end of the Job's pod. */
  readonly isFinal: boolean;
}

interface KeptJob {
  job: DeepReadonly<Job>;
  sawOwner: boolean;
  /** When the failure ends if the Job is gone and its owner is not known, wall time in milliseconds. */
  untilMs: number;
  /** A deletion up to this time is attributed to a program, and a later one to a person. */
  programUntilMs: number;
  /** The failure counts whoever deletes the Job. */
  outlivesDeletion?: boolean;
}

/** What explains why a Job failed. We keep it because the pods and Events may be gone by the time that anyone looks. */
interface JobEvidence {
  readonly failure?: PodFailure | undefined;
  readonly words?: FailureEventRead | undefined;
  readonly lastFinding?: FailureEvent | undefined;
}

/** A Job that its TTL or a program has removed, and whose failure still counts. */
export interface RemovedJob {
  readonly job: DeepReadonly<Job>;
  /** Wall time in milliseconds. Undefined if only its owner can end the failure. */
  readonly untilMs: number | undefined;
  readonly deletedBy: Finding["deletedBy"];
}

/**
 * Remembers what Kubernetes deletes although a finding still needs it: failed pods, their Events, and failed Jobs that
 * no person has deleted.
 *
 * Suppose that a nightly Job fails, and its TTL deletes it and its pod a minute later. Nobody has seen the failure, so
 * its finding must stay. If a person deletes a failed Job, though, they know about it, and the finding ends. That only
 * holds for a single failure: a program that deletes each Job after a minute must not hide that all of them fail.
 *
 * A removed Job is forgotten when a newer Job with its name finishes, when its owner or namespace is deleted, or when
 * the checks no longer report it (see `Evaluator`). Without a known owner, it's forgotten once no further run is expected. The
 * evidence about pods and Events has no end of its own, and is only evicted by newer entries.
 */
export class RunMemory {
  /** By the UID of the Job. */
  readonly #evidence: BoundedMap<string, JobEvidence> = new BoundedMap(MAX_FAILURES);
  /** Failed Jobs that are or may soon be removed, by their keys, the oldest first. */
  readonly #kept: Map<string, KeptJob> = new Map();
  /** The Jobs to forget when more room is needed, the first one last. */
  #nextToForget: KeptJob[] = [];
  readonly #keepsDeleted: boolean;

  /** With `keepsDeleted`, it treats each deletion of a failed Job like one by its TTL. */
  constructor(keepsDeleted: boolean = false) {
    this.#keepsDeleted = keepsDeleted;
  }

  observePod(pod: DeepReadonly<Pod>): void {
    const failure = failureOf(pod);
    const job = failure && controllerOf(pod)?.uid;
    if (!job) return;
    const known = this.lastFailureOf(job);
    // The last state of a deleted pod no longer shows whether it ended before its deletion.
    if (known && pod.metadata.deletionGracePeriodSeconds === 0) return;
    this.#note(job, { failure: decisiveFailure(known, failure) ?? failure });
  }

  #note(uid: string, evidence: JobEvidence): void {
    this.#evidence.set(uid, { ...this.#evidence.get(uid), ...evidence });
  }

  /** Remembers what is wrong with a Job before its deadline, because the deadline removes the evidence. */
  observeFinding({ metadata, spec, status }: DeepReadonly<Job>, finding: Finding | undefined, now: number): void {
    if (spec.activeDeadlineSeconds === undefined || status.startTime === undefined) return;
    const deadlineMs = Date.parse(status.startTime) + spec.activeDeadlineSeconds * 1_000;
    if (now >= deadlineMs - BEFORE_DEADLINE_MS) return;
    const lasts = Date.parse(finding?.since ?? "") <= deadlineMs - MIN_CAUSE_MS;
    if (finding && lasts && finding.severity !== "info" && finding.state !== "failed") {
      const { check, message } = finding;
      this.#note(metadata.uid, { lastFinding: { fate: "stuck", about: metadata.name, reason: check, message } });
    } else if (this.#evidence.peek(metadata.uid)) this.#note(metadata.uid, { lastFinding: undefined });
  }

  /**
   * Returns what explains a failure, which is normally what Events say. But if the Job hit its deadline and Events only
   * say that the pod was killed or deleted, the finding that it had until then says more.
   */
  causeOf(job: DeepReadonly<Job>, words: FailureEvent | undefined): FailureEvent | undefined {
    const isExplained = words !== undefined && words.fate !== "killed" && words.fate !== "deleted";
    if (isExplained || conditionOf(job, "Failed")?.reason !== "DeadlineExceeded") return words;
    return this.#evidence.get(job.metadata.uid)?.lastFinding ?? words;
  }

  /** Records a state of a Job; states may come in any order. Returns the key of a failed Job that was forgotten to make room. */
  observeJob(job: DeepReadonly<Job>, now: number): string | undefined {
    if (!isFinishedJob(job)) return undefined;
    const key = keyOf(job.metadata);
    const kept = this.#kept.get(key);
    if (kept?.job.metadata.uid === job.metadata.uid) {
      // For an update, we're called with the new state and then the old one.
      if (compareVersions(job.metadata.resourceVersion, kept.job.metadata.resourceVersion) === 1) kept.job = job;
      return undefined;
    }
    if (kept && createdMs(kept.job) > createdMs(job)) return undefined;
    this.#kept.delete(key);
    const failedMs = conditionOf(job, "Failed") ? finishedSince(job)?.sinceMs : undefined;
    if (failedMs === undefined) return undefined;
    const programUntilMs = this.#keepsDeleted ? Number.POSITIVE_INFINITY : failedMs + BY_PROGRAM_MS;
    if (now > programUntilMs && !hasTtl(job)) return undefined;
    this.#kept.set(key, { job, sawOwner: false, untilMs: failedMs + INFO_AFTER_MS, programUntilMs });
    return this.#kept.size > MAX_KEPT ? this.#makeRoom() : undefined;
  }

  /**
   * Forgets an old Job in the namespace that has the most, so that a mass failure only displaces its own. One that still
   * exists goes first, because its finding doesn't need this memory yet.
   */
  #makeRoom(): string {
    if (this.#nextToForget.length === 0) this.#nextToForget = chooseToForget(this.#kept.values());
    const kept = this.#nextToForget.pop() as KeptJob;
    const key = keyOf(kept.job.metadata);
    return this.#kept.get(key) === kept && this.#kept.delete(key) ? key : this.#makeRoom();
  }

  /** Keeps the failure of a Job that exists, whoever deletes it. */
  keep(job: DeepReadonly<Job>): void {
    const key = keyOf(job.metadata);
    // Replay it at the time of its failure, or it would be too old to keep.
    this.observeJob(job, finishedSince(job)?.sinceMs ?? 0);
    const kept = this.#kept.get(key);
    if (kept?.job.metadata.uid === job.metadata.uid) kept.outlivesDeletion = true;
  }

  /** Returns the failure of a pod that best explains the Job with this UID, even if the pod is deleted. */
  lastFailureOf(uid: string): PodFailure | undefined {
    return this.#evidence.get(uid)?.failure;
  }

  /** Returns what Events say about the end of a failed Job's pod. Calls `read` until they are complete, and never again. */
  failureEventFor(
    job: DeepReadonly<Job>,
    now: number,
    read: () => readonly DeepReadonly<Event>[] | undefined,
  ): FailureEventRead | undefined {
    const { uid } = job.metadata;
    const known = this.#evidence.get(uid)?.words;
    const ageMs = now - (finishedSince(job)?.sinceMs ?? now);
    if (known?.isFinal || ageMs >= MAX_EVENTS_AGE_MS) return { words: known?.words, isFinal: true };
    const events = read();
    if (!events) return known;
    const words = { words: findFailureEvent(job, events) ?? known?.words, isFinal: ageMs >= EVENTS_SETTLE_MS };
    this.#note(uid, { words });
    return words;
  }

  /** The last state of the failed Job with this key, if it is or may soon be removed. */
  keptJob(key: string): DeepReadonly<Job> | undefined {
    return this.#kept.get(key)?.job;
  }

  /**
   * Returns a deleted Job if its failure still counts. It doesn't if a person deleted the Job, if its owner is gone, or
   * if its time is up.
   */
  removedJob(
    key: string,
    cluster: Pick<ClusterView, "find" | "ownerOf" | "recordOf" | "workloadOf">,
    now: number,
  ): RemovedJob | undefined {
    const kept = this.#kept.get(key);
    if (!kept) return undefined;
    const { metadata } = kept.job;
    if (!isDeleting(kept.job)) kept.job = { ...kept.job, metadata: { ...metadata, deletionTimestamp: rfc3339(now) } };
    const { job } = kept;
    if (!isRemoved(kept)) return undefined;
    const deletedBy = deleterOf(kept);
    const expectedMs = expectedWithinMs(job, cluster.recordOf(job, cluster.workloadOf(job).key));
    const untilMs = kept.untilMs - INFO_AFTER_MS + expectedMs;
    const owner = findOwner(job, cluster);
    if (owner === undefined) return kept.sawOwner || now >= untilMs ? undefined : { job, untilMs, deletedBy };
    // For most owners, vanishing from the cache means deletion. A CronJob may come from a lookup, which reports a
    // deletion explicitly, and is undefined while it's in progress.
    kept.sawOwner = !isRunOfCronJob(job);
    return owner && !isDeleting(owner) ? { job, untilMs: undefined, deletedBy } : undefined;
  }

  /** Forgets the failed Jobs of a namespace that was deleted or silenced, and returns their keys. */
  forgetNamespace(namespace: string): readonly string[] {
    const keys = [...this.#kept].flatMap(([key, { job }]) => (job.metadata.namespace === namespace ? [key] : []));
    for (const key of keys) this.#kept.delete(key);
    return keys;
  }

  /**
   * Forgets a failed Job that still exists, once it's too late for a program to delete it. Until then, returns when to
   * call this again.
   */
  release(key: string, now: number): number | undefined {
    const kept = this.#kept.get(key);
    if (!kept || hasTtl(kept.job) || isRemoved(kept) || kept.outlivesDeletion || this.#keepsDeleted) return undefined;
    if (now <= kept.programUntilMs) return kept.programUntilMs + 1;
    this.#kept.delete(key);
    return undefined;
  }

  /** Forgets the failed Job with this key, because its failure has ended. */
  forget(key: string): void {
    this.#kept.delete(key);
  }

  /** Yields the failures to save for a restart. Includes Jobs that still exist, because they may be deleted during it. */
  *kept(): Generator<KeptFailure> {
    for (const kept of this.#kept.values()) {
      const { job, sawOwner } = kept;
      const { failure, words } = this.#evidence.get(job.metadata.uid) ?? {};
      if (hasTtl(job) || isRemoved(kept) || kept.outlivesDeletion)
        yield { job, failure, words: this.causeOf(job, words?.words), sawOwner };
    }
  }

  /** Restores a failure that an earlier process has saved. */
  restore({ job, failure, words, sawOwner }: KeptFailure, now: number): void {
    // Replay it at the time of its failure, or it would be too old to keep.
    this.observeJob(job, finishedSince(job)?.sinceMs ?? now);
    this.#note(job.metadata.uid, { failure, words: words && { words, isFinal: true } });
    const kept = this.#kept.get(keyOf(job.metadata));
    if (kept && (isDeleting(job) || !hasTtl(job))) kept.outlivesDeletion = true;
    // The owner's type may not be cached yet.
    if (kept && (sawOwner || isRunOfCronJob(job))) kept.untilMs = now + INFO_AFTER_MS;
  }
}

function chooseToForget(all: Iterable<KeptJob>): KeptJob[] {
  const ranked = [...Map.groupBy(all, ({ job }) => job.metadata.namespace).values()].flatMap((own) =>
    own
      .slice(0, Math.ceil(own.length / 2))
      .sort((a, b) => Number(isDeleting(a.job)) - Number(isDeleting(b.job)))
      .map((kept, index) => ({ kept, left: own.length - index })),
  );
  const first = ranked.sort((a, b) => b.left - a.left).slice(0, EVICTION_BATCH);
  return first.map(({ kept }) => kept).reverse();
}

function hasTtl({ spec }: DeepReadonly<Job>): boolean {
  return spec.ttlSecondsAfterFinished !== undefined;
}

/** Whether the Job is deleted, but its failure still counts. */
function isRemoved(kept: KeptJob): boolean {
  return deleterOf(kept) !== undefined || (kept.outlivesDeletion === true && isDeleting(kept.job));
}

/** Returns undefined unless the Job was deleted without anyone having seen its failure. */
function deleterOf({ job, programUntilMs }: KeptJob): Finding["deletedBy"] {
  if (isRemovedByTtl(job)) return "ttl";
  return Date.parse(job.metadata.deletionTimestamp ?? "") <= programUntilMs ? "program" : undefined;
}

/** Returns null if the owner is known to be deleted. */
function findOwner(
  job: DeepReadonly<Job>,
  cluster: Pick<ClusterView, "find" | "ownerOf">,
): DeepReadonly<KubeObject> | null | undefined {
  const owner = controllerOf(job);
  if (!owner || !isRunOfCronJob(job)) return cluster.ownerOf(job);
  const cronJob = cluster.find(resources.cronJobs, { namespace: job.metadata.namespace ?? "", name: owner.name });
  return cronJob && cronJob.metadata.uid !== owner.uid ? null : cronJob;
}
