import { type Clock, TimeSlices, type Timer, untilTick } from "../base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isUndecodable,
  keyOf,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  type ScannedEvent,
  type Span,
  type UndecodedEvent,
  type WatchEvent,
} from "../kube/index.ts";
import { BytePages } from "./byte-pages.ts";
import type { Store } from "./store.ts";

/** The longest that an event is held. Most Job runs take their steps within this time. */
const HOLD_MS = 10_000;
/** Events are released at multiples of this time, so that the process wakes up once for all of its periodic tasks. */
const TICK_MS = 2_500;

/** Decides which events may be held. `S` is what it reads from their bytes without decoding them. */
export interface HoldPolicy<T, S extends ScannedEvent = ScannedEvent> {
  /** Returns undefined for an event that must not wait. */
  scan(type: string, object: Span): S | undefined;
  /** `object` is the state that handlers know, or the new object. `previous` is its last held event, if any. */
  mayHold(object: DeepReadonly<T>, event: S, previous: S | undefined): boolean;
}

interface HeldEventsOptions<T extends KubeObject> {
  readonly store: Store<T>;
  readonly policy: HoldPolicy<T>;
  readonly validate: (event: WatchEvent<T>) => WatchEvent<T> | undefined;
  /** Changes the store, and calls the handlers. */
  readonly apply: (event: WatchEvent<T>) => void;
  readonly clock: Clock;
}

/** The held events of one object. Times are monotonic milliseconds. */
interface Entry<T> {
  readonly object: DeepReadonly<T>;
  readonly owner: string | undefined;
  /** Whether the first held event created the object. */
  readonly isNew: boolean;
  readonly firstAt: number;
  /** When the first held update or deletion arrived. Undefined if only the creation is held. */
  changedAt: number | undefined;
  /** The last event. */
  scanned: ScannedEvent;
  decode: UndecodedEvent<T>["decode"];
  /** The object in the last event that has changed it. Undefined after a deletion. */
  bytes: Span | undefined;
}

type FirstEvent<T> = Pick<Entry<T>, "object" | "isNew" | "firstAt">;

type Identity = Pick<ObjectMeta, "name" | "namespace" | "resourceVersion"> & { readonly uid?: string };

/**
 * Saves CPU by holding routine events as bytes, and decoding only the last state of each object.
 *
 * A healthy Job's pod is updated several times within seconds, and nobody needs the states in between. If the policy
 * accepts those events, each one just replaces the bytes of the one before. An object's events are released when
 * someone reads it, when an event arrives that can't be held, before a relist, or after `HOLD_MS` at the latest.
 *
 * So readers and the cache's version are never behind. Only handlers notice: they're called later, and miss the states
 * between the first and the last.
 */
export class HeldEvents<T extends KubeObject> {
  readonly #options: HeldEventsOptions<T>;
  /** By key, the oldest first. */
  readonly #entries: Map<string, Entry<T>> = new Map();
  readonly #keysByOwner: Map<string, Set<string>> = new Map();
  readonly #pages: BytePages = new BytePages();
  #timer: Timer | undefined;
  #arrivedAt: number | undefined;

  constructor(options: HeldEventsOptions<T>) {
    this.#options = options;
  }

  /** While handlers receive a held event, this is the wall time at which the state that they knew really ended. */
  get arrivedAt(): number | undefined {
    const { clock } = this.#options;
    return this.#arrivedAt === undefined ? undefined : clock.now() - Math.floor(clock.monotonic() - this.#arrivedAt);
  }

  /** Holds an event of the watch, or applies it. */
  take(event: WatchEvent<T>): void {
    const { store, apply } = this.#options;
    if (event.type === "BOOKMARK" || !event.object) return apply(event);
    const { metadata } = event.object;
    const undecoded = event.type === "UNDECODABLE" ? undefined : event.undecoded;
    const key = keyOf(metadata);
    const decoded = (): WatchEvent<T> =>
      undecoded ? this.#validated(undecoded.decode(event.type, undecoded.bytes), metadata) : event;
    const added = undecoded && event.type === "ADDED" ? decoded() : undefined;
    const isHeld =
      undecoded && (added ? this.#holdNew(key, added, undecoded) : this.#holdChange(key, event.type, undecoded));
    if (isHeld) return store.advanceTo(metadata.resourceVersion);
    this.#release(key);
    apply(added ?? decoded());
  }

  release(ref: ObjectRef): void {
    if (this.#entries.size > 0) this.#release(keyOf(ref));
  }

  releaseOwnedBy(uid: string): void {
    for (const key of this.#keysByOwner.get(uid) ?? []) this.#release(key);
  }

  releaseAll(): void {
    for (const key of this.#entries.keys()) this.#release(key);
  }

  /** Releases the oldest events for one time slice, unless more than `maxHeld` objects wait. */
  catchUp(maxHeld: number): void {
    if (this.#entries.size <= maxHeld) this.#releaseOlderThan(0);
  }

  /** Returns the state that handlers know, without releasing anything. */
  peek(ref: ObjectRef): DeepReadonly<T> | undefined {
    return this.#options.store.peek(ref);
  }

  close(): void {
    this.#entries.clear();
    this.#timer?.cancel();
  }

  /** Handlers get the first state of each object, so it is decoded already. */
  #holdNew(key: string, event: WatchEvent<T>, undecoded: UndecodedEvent<T>): boolean {
    const { policy, clock } = this.#options;
    if (event.type !== "ADDED" || this.#entries.has(key) || this.peek(undecoded.scanned)) return false;
    if (!policy.mayHold(event.object, undecoded.scanned, undefined)) return false;
    this.#add(key, { object: event.object, isNew: true, firstAt: clock.monotonic() }, undecoded);
    return true;
  }

  #holdChange(key: string, type: string, undecoded: UndecodedEvent<T>): boolean {
    const { policy, clock } = this.#options;
    const { scanned, decode } = undecoded;
    const waiting = this.#entries.get(key);
    const object = waiting?.object ?? this.peek(scanned);
    if (!object || isUndecodable(object)) return false;
    // The policy may read, and so release, this object.
    if (!policy.mayHold(object, scanned, waiting?.scanned) || this.#entries.get(key) !== waiting) return false;
    const now = clock.monotonic();
    const isUpdate = type === "MODIFIED";
    const bytes = isUpdate ? this.#pages.copy(undecoded.bytes, now) : undefined;
    if (isUpdate && !bytes) return false;
    const entry = waiting ?? this.#add(key, { object, isNew: false, firstAt: now }, undecoded);
    entry.changedAt ??= now;
    entry.scanned = scanned;
    entry.decode = decode;
    entry.bytes = bytes;
    return true;
  }

  #add(key: string, { object, isNew, firstAt }: FirstEvent<T>, { scanned, decode }: UndecodedEvent<T>): Entry<T> {
    const owner = controllerOf(object)?.uid;
    const entry = { object, owner, isNew, firstAt, changedAt: undefined, scanned, decode, bytes: undefined };
    this.#entries.set(key, entry);
    if (owner !== undefined) this.#keysByOwner.getOrInsertComputed(owner, () => new Set()).add(key);
    if (!this.#timer) this.#setTimer(untilTick(this.#options.clock, TICK_MS));
    return entry;
  }

  #release(key: string): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    const { object, owner = "", isNew, firstAt, changedAt, decode, bytes } = entry;
    const siblings = this.#keysByOwner.get(owner);
    this.#entries.delete(key);
    if (siblings?.delete(key) && siblings.size === 0) this.#keysByOwner.delete(owner);
    if (isNew) this.#apply({ type: "ADDED", object }, firstAt);
    if (changedAt === undefined) return;
    const last = bytes && this.#validated(decode("MODIFIED", bytes), object.metadata);
    this.#apply(last ?? { type: "DELETED", object }, changedAt);
  }

  /** Applies a held event, and then restores the store's version, which has already moved past it. */
  #apply(event: WatchEvent<T>, arrivedAt: number): void {
    const { store, apply } = this.#options;
    const { version } = store;
    // A handler may read, and so release, another object.
    const outer = this.#arrivedAt;
    this.#arrivedAt = arrivedAt;
    apply(event);
    this.#arrivedAt = outer;
    store.advanceTo(version);
  }

  /** Validates a decoded event. If even its metadata can't be decoded, it gets the identity that the scan found. */
  #validated(event: WatchEvent<T>, { name, namespace, uid = "", resourceVersion }: Identity): WatchEvent<T> {
    const object = { metadata: { name, ...(namespace && { namespace }), uid, resourceVersion } };
    return (
      this.#options.validate(event.type === "UNDECODABLE" && !event.object ? { ...event, object } : event) ?? event
    );
  }

  #setTimer(delayMs: number): void {
    this.#timer = this.#options.clock.setTimer(() => this.#tick(), delayMs, { unref: true });
  }

  /** Releases the objects that have been held this long. Returns false if one time slice wasn't enough. */
  #releaseOlderThan(ageMs: number): boolean {
    const { clock } = this.#options;
    const slice = new TimeSlices(clock);
    const until = clock.monotonic() - ageMs;
    for (const [key, { firstAt }] of this.#entries) {
      if (firstAt > until) break;
      if (slice.isOver) return false;
      this.#release(key);
    }
    return true;
  }

  #tick(): void {
    const { clock } = this.#options;
    if (!this.#releaseOlderThan(HOLD_MS - TICK_MS)) return this.#setTimer(0);
    const [oldest] = this.#entries.values();
    this.#pages.freeBefore(oldest?.firstAt ?? Number.POSITIVE_INFINITY);
    this.#timer = undefined;
    if (oldest) this.#setTimer(untilTick(clock, TICK_MS));
  }
}
