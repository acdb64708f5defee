import { hash } from "node:crypto";
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import type { ObservedState } from "../../cluster/findings/index.ts";

/**
 * States of one object that the API has no timestamp for, and since when they were observed. Names and tokens are hashes, because tokens
 * contain text from the cluster and the states may be saved.
 */
export interface ObservedStates {
  readonly uid: string;
  readonly states: ReadonlyMap<string, ObservedState>;
}

/**
 * Dates an object's states that have no API timestamp, during one evaluation.
 *
 * For example, nothing in the API says since when a Job's status has stayed the same. So a check passes a name and the
 * current value to `unchangedSince`, and gets the time at which we first saw that value. A different value restarts the
 * time, and so does a new UID. A state is forgotten when a complete evaluation no longer asks about it.
 */
export class StateObservation {
  readonly #uid: string;
  readonly #before: ObservedStates["states"] | undefined;
  readonly #seenAt: number;
  #states: Map<string, ObservedState> | undefined;

  constructor({ metadata: { uid } }: DeepReadonly<KubeObject>, before: ObservedStates | undefined, seenAt: number) {
    this.#uid = uid;
    this.#seenAt = seenAt;
    this.#before = before?.uid === uid ? before.states : undefined;
  }

  /** See `ClusterView.unchangedSince`. */
  unchangedSince(what: string, value: string): number {
    const name = hashOf(what);
    const token = hashOf(value);
    const before = this.#states?.get(name) ?? this.#before?.get(name);
    const state = before?.token === token ? before : { token, sinceMs: this.#seenAt };
    this.#states ??= new Map();
    this.#states.set(name, state);
    return state.sinceMs;
  }

  /**
   * Returns the states to remember. After an incomplete evaluation, states that nobody asked about may still hold, so
   * they're kept.
   */
  result(isComplete: boolean): ObservedStates | undefined {
    const states = isComplete || !this.#before ? this.#states : new Map([...this.#before, ...(this.#states ?? [])]);
    return states && { uid: this.#uid, states };
  }
}

const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}/;

/** Returns the newest time in a JSON value that is not later than `now`. -Infinity if there is none. */
export function newestTimeIn(value: unknown, now: number): number {
  let newestMs = Number.NEGATIVE_INFINITY;
  if (typeof value === "string" && TIME.test(value)) {
    const ms = Date.parse(value);
    return ms <= now ? ms : newestMs;
  }
  if (typeof value !== "object" || value === null) return newestMs;
  for (const field of Object.values(value)) newestMs = Math.max(newestMs, newestTimeIn(field, now));
  return newestMs;
}

/** Recent hashes. All CronJobs have the same few states, and hashing takes longer than the rest of their evaluation. */
const hashes: Map<string, string> = new Map();
const MAX_HASHES = 100;

function hashOf(text: string): string {
  const known = hashes.get(text);
  if (known !== undefined) return known;
  if (hashes.size === MAX_HASHES) hashes.clear();
  const hashed = hash("sha256", text, "base64url").slice(0, 16);
  hashes.set(text, hashed);
  return hashed;
}
