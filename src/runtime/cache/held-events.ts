import { type Clock, getOrCreate, TimeSlices, type Timer, untilTick } from "../base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isUndecodable,
  keyOf,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  progressOf,
  type Resource,
  type Routine,
  type Span,
  type Step,
  type WatchEvent,
} from "../kube/index.ts";
import type { InformerEvent } from "./api.ts";
import { BytePages } from "./byte-pages.ts";
import { type Change, RecentChanges } from "./recent-changes.ts";
import type { Store } from "./store.ts";

/** Most runs take their steps within this time. */
const HOLD_MS = 10_000;
/** Events are released at multiples of this time, with the other periodic tasks of the process. */
const TICK_MS = 2_500;
/** An older step has arrived late, or a clock is wrong. With `HOLD_MS`, this is less than any default threshold that a step starts. */
const MAX_AGE_MS = 15_000;

/** Decides whether an event waits. `object` is the state that handlers know, or a new object. `isFirst`: no other event of it waits. */
export type HoldPolicy<T> = (object: DeepReadonly<T>, step: Step, isFirst: boolean) => boolean;

interface HeldEventsOptions<T extends KubeObject> {
  readonly resource: Resource<T>;
  readonly store: Store<T>;
  readonly mayHold: HoldPolicy<T>;
  readonly validate: (event: WatchEvent<T>) => WatchEvent<T> | undefined;
  /** Changes the store, and calls the handlers. */
  readonly apply: (event: WatchEvent<T>) => void;
  readonly clock: Clock;
}

/** The events of one object that wait. Times are monotonic milliseconds. */
interface Entry<T> {
  readonly object: DeepReadonly<T>;
  readonly owner: string | undefined;
  /** The first event has added the object. */
  readonly isNew: boolean;
  readonly firstAt: number;
  /** When the first event has arrived that changes `object`. */
  changedAt: number | undefined;
  progress: number;
  decode: Routine<T>["decode"];
  /** After the last event. Undefined after a deletion. */
  state: DeepReadonly<T> | Span | undefined;
}

/** A deletion needs no bytes. */
type Copied<T> = Omit<Routine<T>, "bytes"> & { readonly bytes: Span | undefined };

type Identity = Pick<ObjectMeta, "name" | "namespace" | "resourceVersion"> & { readonly uid?: string };

export interface PastChange {
  /** When it has arrived. Wall time in milliseconds. */
  readonly at: number;
  readonly hasWaited: boolean;
  /** Takes the change back without calling a handler. Call the result before anything else runs, and in reverse order. */
  undo(): () => void;
}

/**
 * Keeps the routine events of a cache as bytes, and decodes only the last state of each object: when the object is read, before any other
 * event of it, or after `HOLD_MS`. So readers and the version of the cache are never behind. Handlers are called later, and miss the states
 * between the first and the last.
 */
export class HeldEvents<T extends KubeObject> {
  readonly #options: HeldEventsOptions<T>;
  /** By key, the oldest first. */
  readonly #entries: Map<string, Entry<T>> = new Map();
  readonly #keysByOwner: Map<string, Set<string>> = new Map();
  readonly #pages: BytePages = new BytePages();
  readonly #changes: RecentChanges<T>;
  #timer: Timer | undefined;
  /** Entries that have begun by this time are due. */
  #releasesUntil = Number.NEGATIVE_INFINITY;
  #arrivedAt: number | undefined;

  constructor(options: HeldEventsOptions<T>) {
    this.#options = options;
    this.#changes = new RecentChanges(options.store);
  }

  /** Set while handlers receive an event that has waited: the wall time at which the state that they knew has ended. */
  get arrivedAt(): number | undefined {
    return this.#arrivedAt === undefined ? undefined : this.#wallTimeOf(this.#arrivedAt);
  }

  /** Holds an event of the watch, or applies it. */
  take(event: WatchEvent<T>): void {
    const { store, apply } = this.#options;
    if (event.type === "BOOKMARK" || !event.object) return apply(event);
    const { metadata } = event.object;
    const routine = event.type === "UNDECODABLE" ? undefined : event.routine;
    const key = keyOf(metadata);
    const decoded = (): WatchEvent<T> =>
      routine ? this.#validated(routine.decode(event.type, routine.bytes), metadata) : event;
    const added = routine && event.type === "ADDED" ? decoded() : undefined;
    const isHeld = routine && (added ? this.#holdNew(key, added, routine) : this.#holdChange(key, event.type, routine));
    if (isHeld) return store.advanceTo(metadata.resourceVersion);
    this.#release(key);
    apply(added ?? decoded());
  }

  /** An event handler of the cache. */
  note(event: InformerEvent<T>): void {
    if (this.#arrivedAt !== undefined || event.cause === "resync" || event.cause === "list") return;
    const { object } = event;
    const before = event.type === "update" ? event.old : event.type === "delete" ? object : undefined;
    // After a rewind, a list delivers the unchanged objects too.
    if (event.type === "update" && event.old.metadata.resourceVersion === object.metadata.resourceVersion) return;
    const at = this.#options.clock.monotonic();
    this.#log({ at, firstAt: at, object, before, decode: undefined });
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

  /** Like `releaseAll`, but leaves what takes longer than a time slice to the next turns of the event loop. */
  catchUp(): void {
    if (this.#entries.size > 0) this.#tick(0);
  }

  /** The state that handlers know. */
  peek(ref: ObjectRef): DeepReadonly<T> | undefined {
    return this.#options.store.peek(ref);
  }

  /** The changes of the last seconds to the object with this UID, and to those that it controls. The oldest first. */
  changesOf(uid: string): readonly PastChange[] {
    const changes = this.#changes.of(uid);
    for (const { object } of changes) this.release(object.metadata);
    return changes.map((change) => ({
      at: this.#wallTimeOf(change.at),
      hasWaited: change.decode !== undefined,
      undo: () => this.#changes.undo(change),
    }));
  }

  close(): void {
    this.#entries.clear();
    this.#timer?.cancel();
  }

  /** Handlers get the first state of each object, so it is decoded already. */
  #holdNew(key: string, event: WatchEvent<T>, routine: Routine<T>): boolean {
    const { step, decode } = routine;
    if (event.type !== "ADDED" || this.#entries.has(key) || this.peek(step)) return false;
    const { object } = event;
    if (!this.#mayHold(object, step, true)) return false;
    const { firstAt } = this.#add(key, object, routine, true);
    this.#log({ at: firstAt, firstAt, object, before: undefined, decode });
    return true;
  }

  #holdChange(key: string, type: string, routine: Routine<T>): boolean {
    const { resource, clock } = this.#options;
    const { step, decode } = routine;
    const waiting = this.#entries.get(key);
    const object = waiting?.object ?? this.peek(step);
    if (!object || isUndecodable(object)) return false;
    const isUpdate = type === "MODIFIED";
    if (isUpdate && step.progress === (waiting?.progress ?? progressOf(resource, object))) return false;
    // The policy may read, and so release, this object.
    if (!this.#mayHold(object, step, !waiting) || this.#entries.get(key) !== waiting) return false;
    const at = clock.monotonic();
    const bytes = isUpdate ? this.#pages.copy(routine.bytes, at) : undefined;
    if (isUpdate && !bytes) return false;
    this.#update(waiting ?? this.#add(key, object, routine, false), { step, decode, bytes }, at);
    return true;
  }

  #update(entry: Entry<T>, { step, decode, bytes }: Copied<T>, at: number): void {
    this.#log({ at, firstAt: entry.firstAt, object: entry.object, before: entry.state, decode });
    entry.changedAt ??= at;
    entry.progress = step.progress;
    entry.decode = decode;
    entry.state = bytes;
  }

  #mayHold(object: DeepReadonly<T>, step: Step, isFirst: boolean): boolean {
    const { mayHold, clock } = this.#options;
    return step.at >= clock.now() - MAX_AGE_MS && mayHold(object, step, isFirst);
  }

  #add(key: string, object: DeepReadonly<T>, { step, decode }: Routine<T>, isNew: boolean): Entry<T> {
    const owner = controllerOf(object)?.uid;
    const firstAt = this.#options.clock.monotonic();
    const { progress } = step;
    const entry = { object, owner, isNew, firstAt, changedAt: undefined, progress, decode, state: object };
    this.#entries.set(key, entry);
    if (owner !== undefined) getOrCreate(this.#keysByOwner, owner, () => new Set()).add(key);
    return entry;
  }

  #release(key: string): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    const { object, owner = "", isNew, firstAt, changedAt, decode, state } = entry;
    const siblings = this.#keysByOwner.get(owner);
    this.#entries.delete(key);
    if (siblings?.delete(key) && siblings.size === 0) this.#keysByOwner.delete(owner);
    if (isNew) this.#apply({ type: "ADDED", object }, firstAt);
    if (changedAt === undefined) return;
    const last = state && this.#validated(decode("MODIFIED", state as Span), object.metadata);
    this.#apply(last ?? { type: "DELETED", object }, changedAt);
  }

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

  /** A scan has identified the object, even if its metadata cannot be decoded. */
  #validated(event: WatchEvent<T>, { name, namespace, uid = "", resourceVersion }: Identity): WatchEvent<T> {
    const object = { metadata: { name, ...(namespace && { namespace }), uid, resourceVersion } };
    return (
      this.#options.validate(event.type === "UNDECODABLE" && !event.object ? { ...event, object } : event) ?? event
    );
  }

  #wallTimeOf(monotonic: number): number {
    const { clock } = this.#options;
    return clock.now() - Math.floor(clock.monotonic() - monotonic);
  }

  #log(change: Change<T>): void {
    this.#changes.add(change);
    if (!this.#timer) this.#setTimer(untilTick(this.#options.clock, TICK_MS));
  }

  #setTimer(delayMs: number): void {
    this.#timer = this.#options.clock.setTimer(() => this.#tick(HOLD_MS - TICK_MS), delayMs, { unref: true });
  }

  /** Releases the entries of this age, and forgets old changes. */
  #tick(ageMs: number): void {
    const { clock } = this.#options;
    const slice = new TimeSlices(clock);
    const now = clock.monotonic();
    this.#timer?.cancel();
    this.#releasesUntil = Math.max(this.#releasesUntil, now - ageMs);
    for (const [key, { firstAt }] of this.#entries) {
      if (firstAt > this.#releasesUntil) break;
      if (slice.isOver) return this.#setTimer(0);
      this.#release(key);
    }
    const keptFrom = now - HOLD_MS - TICK_MS;
    this.#changes.forgetBefore(keptFrom);
    this.#pages.freeBefore(keptFrom);
    this.#timer = undefined;
    if (!this.#changes.isEmpty) this.#setTimer(untilTick(clock, TICK_MS));
  }
}
