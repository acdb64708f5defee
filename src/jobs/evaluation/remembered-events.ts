import type { DeepReadonly, Event } from "../../library/kube/index.ts";
import { entryOfEvent, type EventList, latestFirst } from "../../cluster/objects/index.ts";

/** Warnings by the UID of the object that they are about. */
export type Warnings = ReadonlyMap<string, EventList>;

/**
 * Carries warning Events over from one evaluation of an object to the next.
 *
 * Suppose that a pod gets a single warning, and then stays stuck. The API server deletes that Event after an hour, and
 * the finding would lose its cause. So we keep the latest warning for each reason and container, along with the
 * progress Events that supersede a warning. They're forgotten as soon as an evaluation no longer asks about that
 * object.
 */
export class RememberedEvents {
  readonly #before: Warnings | undefined;
  #warnings: Map<string, EventList> | undefined;

  constructor(before: Warnings | undefined) {
    this.#before = before;
  }

  /**
   * Returns an object's current events plus the remembered ones that have expired. If `current` is undefined, because
   * the events couldn't be read, so is the result, but nothing is forgotten.
   */
  complete(uid: string, current: EventList | undefined): EventList | undefined {
    const remembered = this.#before?.get(uid) ?? [];
    const expired = remembered.filter((old) => !current?.some((event) => eventKey(event) === eventKey(old)));
    const events = [...(current ?? []), ...expired];
    const warnings = events.filter((event) => entryOfEvent(event) !== undefined).sort(latestFirst);
    const latest = new Map(warnings.toReversed().map((event) => [eventKey(event), event]));
    if (latest.size > 0) (this.#warnings ??= new Map()).set(uid, [...latest.values()]);
    return current && events;
  }

  /** What to remember for the next evaluation. */
  result(): Warnings | undefined {
    return this.#warnings;
  }
}

function eventKey({ reason, involvedObject }: DeepReadonly<Event>): string {
  return `${reason} ${involvedObject?.fieldPath}`;
}
