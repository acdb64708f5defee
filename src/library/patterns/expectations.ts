// Tracks the creates and deletes that a cache doesn't show yet.
//
// Suppose that a reconcile creates a pod. Usually the response comes first, so its UID waits in `creations` for the
// event. But the event can also overtake the response, and then the UID waits in `early` instead.
//
// A key's entry ends once everything has been observed, or with `forget`. The timeout only unblocks the key: its old
// expectations stay until the next create or delete is expected.
import { type Clock, systemClock } from "../base/index.ts";

/** As in Kubernetes' own controllers: https://pkg.go.dev/k8s.io/kubernetes/pkg/controller#pkg-constants */
const TIMEOUT_MS = 5 * 60_000;

export interface ExpectationsOptions {
  /** Set this to the clock of the test. Defaults to the system clock. */
  clock?: Clock;
  /** After this time without a new expectation, missing events count as lost. Defaults to 5 minutes. */
  timeoutMs?: number;
}

/** The expectations of one key. */
class Expected {
  /** Monotonic time in milliseconds of the last new expectation. */
  since = 0;
  /** Number of create requests without a response. */
  inFlight = 0;
  /** UIDs of created objects that are not in the cache yet. */
  readonly creations: Set<string> = new Set();
  /** UIDs that reached the cache while creates were in flight. One of the pending responses may name them. */
  readonly early: Set<string> = new Set();
  readonly deletions: Set<string> = new Set();
  readonly finalizerRemovals: Set<string> = new Set();

  get isFulfilled(): boolean {
    return this.inFlight === 0 && this.creations.size === 0 && this.deletions.size === 0;
  }

  get isEmpty(): boolean {
    return this.isFulfilled && this.finalizerRemovals.size === 0;
  }
}

/**
 * Counts the creates and deletes that a cache does not show yet, so that a controller does not repeat them. Works like the
 * ControllerExpectations of Kubernetes, but compares UIDs.
 *
 * In a reconcile, call `expect...` before you send a request, and `created`, `creationFailed` or `deletionObserved` (if a delete failed)
 * after its response. In an event handler, such as `onOwnedChange`, call `...Observed`. Responses and events can arrive in any order.
 */
export class Expectations {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #keys: Map<string, Expected> = new Map();

  constructor({ clock = systemClock, timeoutMs = TIMEOUT_MS }: ExpectationsOptions = {}) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Number of keys with expectations. */
  get size(): number {
    return this.#keys.size;
  }

  /** Whether a reconcile may create and delete objects for `key`: all expectations are fulfilled or have timed out. */
  satisfied(key: string): boolean {
    const expected = this.#keys.get(key);
    if (!expected || expected.isFulfilled) return true;
    return this.#clock.monotonic() - expected.since > this.#timeoutMs;
  }

  /** Call this before you send `count` create requests. */
  expectCreations(key: string, count: number): void {
    if (count > 0) this.#expect(key).inFlight += count;
  }

  /** The API server has created the object. */
  created(key: string, uid: string): void {
    const expected = this.#keys.get(key);
    if (!expected || expected.inFlight === 0) return;
    expected.inFlight -= 1;
    if (!expected.early.delete(uid)) expected.creations.add(uid);
    this.#cleanUp(key, expected);
  }

  /** The API server has rejected a create request. Do not call this if the response was lost: the object may exist. */
  creationFailed(key: string): void {
    const expected = this.#keys.get(key);
    if (!expected || expected.inFlight === 0) return;
    expected.inFlight -= 1;
    this.#cleanUp(key, expected);
  }

  /** The object is in the cache. */
  creationObserved(key: string, uid: string): void {
    const expected = this.#keys.get(key);
    if (!expected) return;
    if (!expected.creations.delete(uid) && expected.inFlight > 0) expected.early.add(uid);
    this.#cleanUp(key, expected);
  }

  /** Call this before you delete these objects. */
  expectDeletions(key: string, uids: Iterable<string>): void {
    for (const uid of uids) this.#expect(key).deletions.add(uid);
  }

  /** The cache no longer contains the object or shows its deletionTimestamp, or the delete failed. */
  deletionObserved(key: string, uid: string): void {
    this.#observe(key, uid, "deletions");
  }

  /** Call this before you remove a finalizer from these objects. Does not affect `satisfied`, and does not time out. */
  expectFinalizerRemovals(key: string, uids: Iterable<string>): void {
    for (const uid of uids) this.#entry(key).finalizerRemovals.add(uid);
  }

  /** The cache shows the object without the finalizer, or no longer contains it, or the removal failed. */
  finalizerRemovalObserved(key: string, uid: string): void {
    this.#observe(key, uid, "finalizerRemovals");
  }

  /** Whether the finalizer was removed although the cache still shows it. If so, do not count the object again. */
  expectsFinalizerRemoval(key: string, uid: string): boolean {
    return this.#keys.get(key)?.finalizerRemovals.has(uid) ?? false;
  }

  /** Forgets a deleted object. */
  forget(key: string): void {
    this.#keys.delete(key);
  }

  #expect(key: string): Expected {
    const expected = this.#entry(key);
    if (this.satisfied(key)) {
      // Start afresh, so that expectations that timed out don't block the key again.
      expected.inFlight = 0;
      for (const uids of [expected.creations, expected.early, expected.deletions]) uids.clear();
    }
    expected.since = this.#clock.monotonic();
    return expected;
  }

  #entry(key: string): Expected {
    return this.#keys.getOrInsertComputed(key, () => new Expected());
  }

  #observe(key: string, uid: string, which: "deletions" | "finalizerRemovals"): void {
    const expected = this.#keys.get(key);
    if (expected?.[which].delete(uid)) this.#cleanUp(key, expected);
  }

  #cleanUp(key: string, expected: Expected): void {
    if (expected.inFlight === 0) expected.early.clear();
    if (expected.isEmpty) this.#keys.delete(key);
  }
}
