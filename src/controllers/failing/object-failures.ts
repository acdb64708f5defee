// Tells the table of problems what each change to a custom object shows, and keeps the evidence of its failure.
//
// Flux sets Ready=Unknown during each retry, and Ready=False with a new time after it. A retry is neither a success nor
// a new failure, so the failure lasts through it, for as long as one may take.
import type { Digest, ObjectArrival } from "../../cluster/profiles/index.ts";
import type { Problems, ProblemSubject } from "../../problems/index.ts";
import type { Waits } from "../followed/waits.ts";
import type { FailingObject } from "./failing-object.ts";

/** How long a retry may take if the object has no timeout, and the slack beyond a timeout. */
const RETRY_MS = 5 * 60_000;
const SLACK_MS = 60_000;

export interface TrackedFailure {
  /** Its current state. */
  readonly object: Digest;
  /** The last state in which it was failing. That's `object`, unless we've seen the failure that a retry follows. */
  readonly failed: Digest;
  /** Only during a retry: if it hasn't failed by then, it's ordinary work. Wall time in milliseconds. */
  readonly untilMs?: number | undefined;
  /** We didn't see the failure begin, so it may be older than the object says. */
  readonly mayBeOlder: boolean;
}

export class ObjectFailures {
  /** By UID. */
  readonly #failures: Map<string, TrackedFailure> = new Map();
  readonly #problems: Problems<FailingObject>;
  readonly #parts: readonly string[];
  readonly #isOnce: boolean;

  /** `resource` is the objects' type, such as `widgets.example.com`. */
  constructor(problems: Problems<FailingObject>, resource: string, isOnce: boolean) {
    this.#problems = problems;
    this.#parts = [resource];
    this.#isOnce = isOnce;
  }

  subjectOf({ metadata: { uid, namespace = "" } }: Digest): ProblemSubject {
    return { id: uid, namespace, parts: this.#parts };
  }

  set(object: Digest, { at, isLive }: ObjectArrival): void {
    const { uid } = object.metadata;
    // A list may come long after the retry has failed.
    if (isLive) this.#endRetry(this.#failures.get(uid), at);
    const known = this.#failures.get(uid);
    const problem = this.#problems.get(uid);
    // Only the judge can tell whether an object is still overdue.
    const isTroubled =
      known !== undefined || (problem !== undefined && problem.state !== "recovering" && !problem.detail?.isOverdue);
    const earlier = known ?? { failed: object, mayBeOlder: !isLive && !problem };
    if (showsFailure(object)) {
      this.#reportFailure(object, at);
      this.#failures.set(uid, { object, failed: object, mayBeOlder: earlier.mayBeOlder });
    } else if (isTroubled && isAtWork(object)) {
      this.#failures.set(uid, { ...earlier, object, untilMs: known?.untilMs ?? at + longestRetryMs(object) });
    } else if (object.isStatusUnreadable) this.#failures.set(uid, { ...earlier, object });
    else if (isTroubled) {
      this.#failures.delete(uid);
      this.#problems.fine(uid, at);
    }
  }

  #reportFailure(object: Digest, at: number): void {
    const sinceMs = object.fault?.at ?? object.failedAt ?? (this.#isOnce ? undefined : at);
    if (sinceMs !== undefined) this.#problems.failing(this.subjectOf(object), sinceMs, at);
  }

  /** Ends the failures whose retry has become ordinary work, if we would have seen it fail. */
  endRetries(now: number): void {
    for (const failure of this.#failures.values())
      if (failure.untilMs !== undefined && this.#problems.canSee(this.subjectOf(failure.object)))
        this.#endRetry(failure, now);
  }

  #endRetry(failure: TrackedFailure | undefined, now: number): void {
    if (failure?.untilMs === undefined || now < failure.untilMs) return;
    this.#failures.delete(failure.object.metadata.uid);
    this.#problems.fine(failure.object.metadata.uid, failure.untilMs);
  }

  /** Forgets the evidence, but says nothing about the problem: the object may only have moved to another controller. */
  forget(uid: string): void {
    this.#failures.delete(uid);
  }

  get isEmpty(): boolean {
    return this.#failures.size === 0;
  }

  all(): readonly TrackedFailure[] {
    return [...this.#failures.values()];
  }

  /** Wall time in milliseconds. Undefined if the object isn't failing, or if nothing shows since when. */
  sinceOf({ metadata: { uid } }: Digest): number | undefined {
    return this.#failures.has(uid) ? this.#problems.get(uid)?.sinceMs : undefined;
  }
}

function isAtWork({ work, state }: Digest): boolean {
  return work !== undefined && state === "active";
}

function longestRetryMs({ work }: Digest): number {
  return (work?.timeoutMs ?? RETRY_MS) + SLACK_MS;
}

/** Whether the object is being deleted, or its spec has changed since it failed, which may be the fix. */
export function isSuperseded({ object, failed }: TrackedFailure): boolean {
  return object.deletedAt !== undefined || failed.fault?.isOutdated === true || object.wanted !== failed.wanted;
}

/** Recordings of 0.9.0 have a message, but no `fault`. */
export function showsFailure({ fault, failure }: Digest): boolean {
  return fault !== undefined || failure !== undefined;
}

/**
 * Whether a failed object will never recover, such as a Backup. The phase `Failed` alone doesn't show that, because a
 * database may have it while its operator keeps trying. It does if others of the type have ended.
 */
export function hasEnded({ isFinished, mayHaveEnded, fault }: Digest, { runsOnce }: Waits): boolean {
  return (
    isFinished === true ||
    fault?.end === "certain" ||
    (runsOnce && (mayHaveEnded === true || fault?.end === "possible"))
  );
}
