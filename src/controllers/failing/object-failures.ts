// Remembers which custom objects of one type are failing, and since when.
//
// Flux sets Ready=Unknown during each retry, and Ready=False with a new time after it. Going by the object alone, an
// object that has failed all day would never have done so for more than ten minutes. So a failure lasts through a retry,
// for as long as one may take.
import type { Digest, ObjectArrival } from "../../cluster/profiles/index.ts";

/** How long a retry may take if the object has no timeout, and the slack beyond a timeout. */
const RETRY_MS = 5 * 60_000;
const SLACK_MS = 60_000;

export interface TrackedFailure {
  /** Its current state. */
  readonly object: Digest;
  /** The last state in which it was failing, which is `object` unless a retry is under way. */
  readonly failed: Digest;
  /** Wall time in milliseconds. Undefined if neither the object nor a watch shows it. */
  readonly sinceMs: number | undefined;
  /** Only during a retry: if it hasn't failed by then, it's ordinary work. */
  readonly untilMs?: number;
}

export class ObjectFailures {
  /** By UID. */
  readonly #failures: Map<string, TrackedFailure> = new Map();
  readonly #isOnce: boolean;

  constructor(isOnce: boolean) {
    this.#isOnce = isOnce;
  }

  get isEmpty(): boolean {
    return this.#failures.size === 0;
  }

  set(object: Digest, { at }: ObjectArrival, earlierMs: number | undefined): void {
    const { uid } = object.metadata;
    const known = this.#lasting(uid, at);
    if (isFailing(object)) {
      const ownMs = object.fault?.at ?? object.failedAt ?? (this.#isOnce ? undefined : at);
      const sinceMs = known?.sinceMs ?? (ownMs === undefined ? undefined : Math.min(ownMs, earlierMs ?? ownMs));
      this.#failures.set(uid, { object, failed: object, sinceMs });
    } else if (known && object.work && object.state === "active") {
      const untilMs = at + (object.work.timeoutMs ?? RETRY_MS) + SLACK_MS;
      this.#failures.set(uid, { untilMs, ...known, object });
    } else if (object.isStatusUnreadable) this.#failures.set(uid, { object, failed: object, sinceMs: undefined });
    else this.#failures.delete(uid);
  }

  #lasting(uid: string, now: number): TrackedFailure | undefined {
    const known = this.#failures.get(uid);
    return now < (known?.untilMs ?? Infinity) ? known : undefined;
  }

  remove(uid: string): void {
    this.#failures.delete(uid);
  }

  /** Moves the start of a failure back to when an earlier sidecar saw it begin. */
  backdate(uid: string, sinceMs: number): void {
    const known = this.#failures.get(uid);
    if (known?.sinceMs !== undefined && sinceMs < known.sinceMs) this.#failures.set(uid, { ...known, sinceMs });
  }

  /** Includes those that don't count right now, but whose age continues if they fail again. */
  all(): Iterable<TrackedFailure> {
    return this.#failures.values();
  }

  /** Leaves out objects that are being deleted, and those whose spec has changed since they failed, which may be the fix. */
  at(now: number): readonly TrackedFailure[] {
    return [...this.#failures.values()].filter(({ object, failed, untilMs = Infinity }) => {
      const isEdited = failed.fault?.isOutdated === true || object.wanted !== failed.wanted;
      return now < untilMs && object.deletedAt === undefined && !isEdited;
    });
  }
}

/** Recordings of 0.9.0 have a message, but no `fault`. */
function isFailing({ fault, failure }: Digest): boolean {
  return fault !== undefined || failure !== undefined;
}
