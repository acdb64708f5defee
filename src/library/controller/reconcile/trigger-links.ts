import type { InformerEvent } from "../../cache/index.ts";
import { keyOf, type KubeObject, type Resource, resourceName } from "../../kube/index.ts";
import type { DelayedAdd } from "../queue/triggers.ts";

/** An event that enqueued a key. */
export interface TriggerLink {
  readonly resource: Resource;
  readonly version: string;
}

/** What has happened to a key since its last reconcile. */
export interface KeyEvents {
  readonly links: TriggerLink[];
  /** Distinct changes, such as "update jobs.v1.batch shop/export". */
  readonly names: string[];
  /** Number of events that `names` does not cover. */
  omitted: number;
  /** The retry that an event has replaced. */
  retry: DelayedAdd | undefined;
}

/** The most span links to keep per key, which bounds the memory for a key with many events. */
const MAX_LINKS = 32;
/** The most changes to name per key. Any more are only counted, in `omitted`. */
const MAX_NAMES = 8;

/**
 * Collects each key's events until its next reconcile takes them. Only used while tracing is on.
 *
 * If three Jobs change while their owner waits in the queue, the owner is reconciled once. This lets that reconcile's
 * span name all three changes.
 */
export class TriggerLinks {
  readonly #events: Map<string, KeyEvents> = new Map();

  add(key: string, resource: Resource, { type, object: { metadata } }: InformerEvent<KubeObject>): void {
    const events = this.#of(key);
    if (events.links.length < MAX_LINKS) events.links.push({ resource, version: metadata.resourceVersion });
    const name = `${type} ${resourceName(resource)} ${keyOf(metadata)}`;
    if (events.names.includes(name)) return;
    if (events.names.length < MAX_NAMES) events.names.push(name);
    else events.omitted += 1;
  }

  superseded(key: string, delayed: DelayedAdd): void {
    if (delayed.trigger.type === "retry") this.#of(key).retry = delayed;
  }

  /** Returns and forgets the events of a key. */
  take(key: string): KeyEvents | undefined {
    const events = this.#events.get(key);
    if (events) this.#events.delete(key);
    return events;
  }

  /** Returns the events that a skipped reconcile has just taken, so that the next reconcile gets them. */
  putBack(key: string, events: KeyEvents): void {
    this.#events.set(key, { ...events, retry: undefined });
  }

  #of(key: string): KeyEvents {
    return this.#events.getOrInsertComputed(key, () => ({ links: [], names: [], omitted: 0, retry: undefined }));
  }
}
