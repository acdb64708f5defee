import type { DeepReadonly, Event } from "../../library/kube/index.ts";
import { entryOfEvent, type EventList, latestFirst } from "../../cluster/objects/index.ts";

/** Warnings by the UID of the object that they are about. */
export type Warnings = ReadonlyMap<string, EventList>;

/**
 * Carries warning Events from one evaluation of an object to the next. The API server deletes an Event after an hour, and some are sent
 * only once, but the problem remains. So the latest warning of each reason stays for as long as the checks ask about its object. So do the
 * Events that show a pod's progress, because they end its warnings.
 */
export class RememberedEvents {
  readonly #before: Warnings | undefined;
  #warnings: Map<string, EventList> | undefined;

  constructor(before: Warnings | undefined) {
    this.#before = before;
  }

  /** Adds the expired warnings to the current events of an object, which are undefined if they are not known. */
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
