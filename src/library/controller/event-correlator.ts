import { BoundedMap, type Env, TokenBucket } from "../base/index.ts";
import {
  apiVersionOf,
  type DeepReadonly,
  keyOf,
  type KubeObject,
  type ObjectRef,
  type Resource,
  resourceName,
} from "../kube/index.ts";

export type EventType = "Normal" | "Warning";

/** Object of an Event, and its type. */
export interface Regarding {
  readonly resource: Resource;
  readonly object: DeepReadonly<KubeObject>;
}

/** One Event object and how often it has occurred. */
export interface CountedEvent {
  readonly ref: Required<ObjectRef>;
  readonly involvedObject: { readonly namespace: string; readonly name: string; readonly [field: string]: string };
  readonly type: EventType;
  readonly reason: string;
  message: string;
  readonly firstAt: number;
  lastAt: number;
  count: number;
  isCreated: boolean;
}

/** These five limits are client-go's (k8s.io/client-go/tools/record). Each map drops entries beyond `REMEMBERED`. */
const REMEMBERED = 4_096;
const FIRST_COMBINED = 10;
const SIMILAR_WITHIN_MS = 600_000;
const BURST = 25;
const REFILL_MS = 300_000;

/** The API server rejects longer messages. */
const MAX_MESSAGE_LENGTH = 1_024;
const MAX_NAME_LENGTH = 253;

/**
 * Decides which occurrences become one Event object, by the rules of client-go:
 *
 * - Identical occurrences share an Event.
 * - From the tenth message with the same object, type and reason on, they share an Event with the latest message. This ends after 10
 *   minutes without an occurrence.
 * - Each object may cause 25 writes, then one per five minutes, so that it cannot fill etcd with Events. Other occurrences are only counted.
 */
export class EventCorrelator {
  readonly #env: Env;
  readonly #events: BoundedMap<string, CountedEvent> = new BoundedMap(REMEMBERED);
  readonly #similar: BoundedMap<string, { messages: Set<string>; lastAt: number }> = new BoundedMap(REMEMBERED);
  readonly #buckets: BoundedMap<string, TokenBucket> = new BoundedMap(REMEMBERED);

  constructor(env: Env) {
    this.#env = env;
  }

  /** Counts an occurrence. Returns the Event to write, or undefined if the object has caused too many. */
  add(regarding: Regarding, type: EventType, reason: string, message: string): CountedEvent | undefined {
    const { metadata } = regarding.object;
    const object = `${resourceName(regarding.resource)} ${keyOf(metadata)} ${metadata.uid}`;
    const group = JSON.stringify([object, type, reason]);
    const isCombined = this.#isOneTooMany(group, message);
    const text = (isCombined ? `(combined from similar events): ${message}` : message).slice(0, MAX_MESSAGE_LENGTH);
    const key = isCombined ? group : JSON.stringify([object, type, reason, text]);
    const event = this.#events.get(key) ?? this.#create(regarding, type, reason);
    event.message = text;
    event.lastAt = this.#env.clock.now();
    event.count += 1;
    this.#events.set(key, event);
    const bucket = this.#buckets.getOrInsertComputed(object, () => new TokenBucket(REFILL_MS, BURST));
    return bucket.tryTake(this.#env.clock.monotonic()) ? event : undefined;
  }

  #isOneTooMany(group: string, message: string): boolean {
    const now = this.#env.clock.monotonic();
    const known = this.#similar.get(group);
    const similar =
      known && now - known.lastAt <= SIMILAR_WITHIN_MS ? known : { messages: new Set<string>(), lastAt: now };
    similar.lastAt = now;
    this.#similar.set(group, similar);
    if (similar.messages.size < FIRST_COMBINED - 1) similar.messages.add(message);
    return !similar.messages.has(message);
  }

  #create({ resource, object }: Regarding, type: EventType, reason: string): CountedEvent {
    const { name, namespace = "", uid, resourceVersion } = object.metadata;
    const now = this.#env.clock.now();
    const unique = `${now.toString(16)}${Math.floor(this.#env.random() * 2 ** 32).toString(16)}`;
    return {
      ref: { name: eventName(name, unique), namespace: namespace || "default" },
      involvedObject: {
        apiVersion: apiVersionOf(resource),
        kind: resource.kind,
        namespace,
        name,
        uid,
        resourceVersion,
      },
      type,
      reason,
      message: "",
      firstAt: now,
      lastAt: now,
      count: 0,
      isCreated: false,
    };
  }
}

/** Returns a DNS subdomain. The name of an object need not be one, and a cut may leave a dot or a hyphen at its end. */
function eventName(objectName: string, unique: string): string {
  const labels = objectName
    .toLowerCase()
    .slice(0, MAX_NAME_LENGTH - unique.length - 1)
    .split(".")
    .map((label) => label.replaceAll(/[^a-z\d]/g, "-").replaceAll(/^-+|-+$/g, ""));
  return [...labels.filter((label) => label !== ""), unique].join(".");
}
