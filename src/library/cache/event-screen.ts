import type { KubeObject, WatchEvent } from "../kube/index.ts";
import type { ObjectValidator } from "./object-validator.ts";
import type { Progress } from "./reflector-states.ts";

/**
 * Validates the events of a reflector's watches, and moves their progress past the valid ones.
 *
 * Suppose that an event doesn't identify its object. We stop there, so that the next watch requests it again. If it's
 * damaged the second time too, we skip it so that it doesn't block the other events, and the reflector relists when that
 * watch ends.
 */
export class EventScreen<T extends KubeObject> {
  /** Whether any watch has delivered a bookmark. */
  hasSeenBookmark = false;
  readonly #validator: ObjectValidator<T>;
  /** The version just before the last damaged event. */
  #damagedAt: string | undefined;

  constructor(validator: ObjectValidator<T>) {
    this.#validator = validator;
  }

  /** Returns the events for the sink. `isComplete` is false if they stop at a damaged one. */
  accept(events: readonly WatchEvent<T>[], progress: Progress): { events: WatchEvent<T>[]; isComplete: boolean } {
    const valid: WatchEvent<T>[] = [];
    for (const received of events) {
      const event = this.#validator.validate(received);
      if (!event) {
        const isRepeated = this.#damagedAt === progress.version;
        this.#damagedAt = progress.version;
        if (!isRepeated) return { events: valid, isComplete: false };
        progress.hasSkipped = true;
        continue;
      }
      valid.push(event);
      const version = event.type === "BOOKMARK" ? event.resourceVersion : event.object?.metadata.resourceVersion;
      if (version) progress.version = version;
      if (event.type === "BOOKMARK") this.hasSeenBookmark = true;
    }
    return { events: valid, isComplete: true };
  }
}
