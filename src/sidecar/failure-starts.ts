import type { FollowedObjects } from "../controllers/index.ts";
import type { SavedState, StateOwner } from "../jobs/index.ts";

/** The name of the saved state. Its UID gets the same prefix, because an object that owns Jobs has states of its own. */
const FAILING = "failing";

/**
 * Saves since when objects have been failing. Some operators renew that time at each retry, so a new sidecar would
 * resolve their alerts, and raise them again an hour later.
 */
export class FailureStarts implements StateOwner {
  #followed: FollowedObjects | undefined;
  /** What was adopted before `follow`. */
  readonly #waiting: Map<string, number> = new Map();

  follow(followed: FollowedObjects): void {
    this.#followed = followed;
    for (const [uid, sinceMs] of this.#waiting) followed.adoptFailureStart(uid, sinceMs);
    this.#waiting.clear();
  }

  current(): Partial<SavedState> {
    const states = Array.from(this.#followed?.failureStarts() ?? [], ([uid, sinceMs]) => ({
      uid: `${FAILING}/${uid}`,
      states: new Map([[FAILING, { token: "", sinceMs }]]),
    }));
    return { states };
  }

  adopt(saved: SavedState): void {
    for (const { uid, states } of saved.states) {
      const sinceMs = states.get(FAILING)?.sinceMs;
      if (sinceMs !== undefined) this.#waiting.set(uid.slice(FAILING.length + 1), sinceMs);
    }
    if (this.#followed) this.follow(this.#followed);
  }
}
