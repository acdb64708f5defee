import type { Clock, Timer } from "../../library/base/index.ts";
import type { Selection } from "../api/read-options.ts";
import { type ApiStatus, connectionReset } from "../errors.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { Change, ChangeType, Store } from "../storage/store.ts";
import { ByteStream, bytesOf, type Chunk } from "../wire/byte-stream.ts";
import type { Codec } from "../wire/codec.ts";
import type { Replica } from "./replica.ts";

/** "About once a minute" (defaultBookmarkFrequency in k8s.io/apiserver storage/cacher). */
const BOOKMARK_EVERY_MS = 60_000;
/** The server sends a last bookmark this long before it ends the watch. */
const LAST_BOOKMARK_BEFORE_END_MS = 2_000;

export interface WatchSetup {
  readonly resource: ServedResource;
  readonly codec: Codec;
  readonly selection: Selection;
  readonly replica: Replica;
  readonly bookmarks: boolean;
  readonly timeoutMs: number;
}

interface WatchServices {
  readonly clock: Clock;
  readonly store: Store;
  readonly faults: Readonly<DeliveryFaults>;
  /** Called once, when the stream has ended. */
  readonly onClose: (stream: WatchStream) => void;
}

/** An event waiting to be delivered. It's due at `at`, plus the replica's lag, plus any delay injected for its type. */
interface PendingFrame {
  readonly at: number;
  readonly bytes: Chunk | undefined;
}

/**
 * One open watch. It encodes changes and delivers them in order, subject to the replica's lag and injected faults.
 *
 * Suppose that a test delays Job events by 10 s, and lifts the delay after 3 s. The queued events must then arrive at
 * once, so we store when each happened, and work out its due time on every `flush`. The end of the watch waits in the
 * same queue. A stalled watch drops everything, even that, so it stays open until it's disconnected or the client gives
 * up.
 */
export class WatchStream {
  readonly resource: ServedResource;
  readonly body: ByteStream;
  readonly #setup: WatchSetup;
  readonly #services: WatchServices;
  readonly #openedAt: number;
  readonly #timers: Timer[] = [];
  #pending: PendingFrame[] = [];
  #flushTimer: Timer | undefined;
  /** The revision at which the watch started. We only send changes and bookmarks that are newer. */
  #startedAt = 0;
  #stalled = false;
  #cutNextFrame = false;
  #closed = false;

  constructor(setup: WatchSetup, services: WatchServices) {
    this.resource = setup.resource;
    this.#setup = setup;
    this.#services = services;
    this.#openedAt = services.clock.monotonic();
    this.body = new ByteStream(() => this.#close());
  }

  /** Sends the changes after `revision`, and all later ones. */
  replayFrom(revision: number): void {
    this.#startedAt = revision;
    for (const change of this.#services.store.changesSince(revision))
      if (change.resource === this.resource) this.offer(change);
    this.#schedule();
  }

  /** Sends objects as ADDED events, then the changes after `revision`. With `endMark`, sends a bookmark between them (WatchList). */
  replayState(objects: readonly StoredObject[], revision: number, endMark: number | undefined): void {
    const { codec, replica, selection } = this.#setup;
    const at = this.#openedAt - replica.lagMs;
    for (const object of objects) {
      // Encode lazily, because encoding 100,000 objects before the first byte would make the watch look dead.
      if (selection.matches(object)) this.#send(() => codec.event(this.resource, "ADDED", object), at);
    }
    if (endMark !== undefined && !this.#services.faults.omitsInitialEventsEnd) {
      this.#send(codec.bookmark(this.resource, this.#services.store.scale.text(endMark), true), at);
    }
    this.replayFrom(revision);
  }

  offer(change: Change): void {
    if (change.lost || change.revision <= this.#startedAt) return;
    const type = this.#typeFor(change);
    if (!type) return;
    // An object that leaves the selection is sent as DELETED, in its new state.
    this.#send(this.#setup.codec.event(this.resource, type, change.object), change.monotonicAt);
  }

  /** Ends the watch with an ERROR event. */
  endWithError(status: ApiStatus): void {
    this.#send(this.#setup.codec.errorEvent(status));
    this.end();
  }

  /** Ends the watch after all pending events. */
  end(): void {
    this.#send(undefined);
  }

  /** Sends nothing more, and does not end the watch. */
  stall(): void {
    this.#stalled = true;
    this.#pending = [];
  }

  /** Sends half of the next event and breaks the connection. */
  cutNextFrame(): void {
    this.#cutNextFrame = true;
  }

  disconnect(): void {
    this.#pending = [];
    this.body.fail(connectionReset());
    this.#close();
  }

  /** Delivers the events that are due. Must be called after each change of a delay. */
  flush(): void {
    this.#flushTimer?.cancel();
    this.#flushTimer = undefined;
    const now = this.#services.clock.monotonic();
    for (let next = this.#pending[0]; next; next = this.#pending[0]) {
      const due = this.#dueTime(next);
      if (due > now) {
        this.#flushTimer = this.#services.clock.setTimer(() => this.flush(), due - now);
        return;
      }
      this.#pending.shift();
      this.#deliver(next.bytes);
    }
  }

  #dueTime({ at }: PendingFrame): number {
    return Math.max(at + this.#setup.replica.lagMs, this.#openedAt) + this.#services.faults.delayMs;
  }

  #deliver(bytes: Chunk | undefined): void {
    if (!bytes) {
      this.body.end();
      this.#close();
    } else if (this.#cutNextFrame) {
      const whole = bytesOf(bytes);
      this.body.push(whole.subarray(0, Math.ceil(whole.length / 2)));
      this.disconnect();
    } else this.body.push(bytes);
  }

  /** Without `bytes`, ends the watch. By default, the replica sees the event now. */
  #send(bytes: Chunk | undefined, at = this.#services.clock.monotonic() - this.#setup.replica.lagMs): void {
    if (this.#stalled) return;
    this.#pending.push({ at, bytes });
    if (this.#pending.length === 1) this.flush();
  }

  /** An object that enters the selection is ADDED for this watch. One that leaves it is DELETED. */
  #typeFor({ type, object, previous }: Change): ChangeType | undefined {
    const { selection } = this.#setup;
    const isIn = type !== "DELETED" && selection.matches(object);
    const wasIn = previous !== undefined && selection.matches(previous);
    if (isIn) return wasIn ? "MODIFIED" : "ADDED";
    return wasIn ? "DELETED" : undefined;
  }

  #schedule(): void {
    const { bookmarks, timeoutMs } = this.#setup;
    this.#after(timeoutMs, () => this.end());
    if (!bookmarks || !this.resource.cached) return;
    const lastAt = timeoutMs - LAST_BOOKMARK_BEFORE_END_MS;
    if (lastAt > 0) this.#after(lastAt, () => this.#bookmark());
    const again = (): void => {
      this.#bookmark();
      this.#after(BOOKMARK_EVERY_MS, again);
    };
    this.#after(BOOKMARK_EVERY_MS, again);
  }

  #bookmark(): void {
    const { replica, codec } = this.#setup;
    const { faults, store } = this.#services;
    if (faults.withholdsBookmarks) return;
    const revision = replica.knownRevision(this.resource);
    if (revision <= this.#startedAt) return;
    this.#send(codec.bookmark(this.resource, store.scale.text(revision), false));
  }

  /** Sets a timer, unless the watch has ended, which the previous timer may just have caused. */
  #after(delayMs: number, run: () => void): void {
    if (this.#closed) return;
    this.#timers.push(this.#services.clock.setTimer(run, delayMs, { unref: true }));
  }

  #close(): void {
    this.#closed = true;
    this.#flushTimer?.cancel();
    for (const timer of this.#timers) timer.cancel();
    this.#stalled = true;
    this.#services.onClose(this);
  }
}

/** The open watches, and the faults in their delivery, by resource type. */
export class OpenWatches {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #streams: Map<string, Set<WatchStream>> = new Map();
  readonly #faults: Map<string, DeliveryFaults> = new Map();

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  open(setup: WatchSetup): WatchStream {
    const streams = this.#streams.getOrInsertComputed(setup.resource.id, () => new Set());
    const onClose = (closed: WatchStream): void => void streams.delete(closed);
    const faults = this.faultsOf(setup.resource);
    const stream = new WatchStream(setup, { clock: this.#clock, store: this.#store, faults, onClose });
    streams.add(stream);
    return stream;
  }

  dispatch(change: Change): void {
    const faults = this.faultsOf(change.resource);
    change.lost = faults.drops > 0;
    if (change.lost) faults.drops -= 1;
    for (const stream of this.of(change.resource)) stream.offer(change);
  }

  faultsOf({ id }: ServedResource): DeliveryFaults {
    return this.#faults.getOrInsertComputed(id, () => ({ ...NO_FAULTS }));
  }

  /** Returns the open watches of one resource type or of all. */
  of(resource?: ServedResource): readonly WatchStream[] {
    if (resource) return [...(this.#streams.get(resource.id) ?? [])];
    return [...this.#streams.values()].flatMap((streams) => [...streams]);
  }
}

/** Active faults in the event delivery of one resource type. */
export interface DeliveryFaults {
  delayMs: number;
  withholdsBookmarks: boolean;
  omitsInitialEventsEnd: boolean;
  /** Number of changes that are still to be dropped. */
  drops: number;
}

const NO_FAULTS: DeliveryFaults = { delayMs: 0, withholdsBookmarks: false, omitsInitialEventsEnd: false, drops: 0 };
