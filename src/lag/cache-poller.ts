import { type Clock, formatDuration, pauseUntilTick } from "../library/base/index.ts";
import type { Informer } from "../library/cache/index.ts";
import {
  compareVersions,
  type DeepReadonly,
  keyOf,
  type KubeObject,
  type ListerWatcher,
  type WatchEvent,
  type WatchOptions,
} from "../library/kube/index.ts";
import type { LagStatus } from "./lag-status.ts";

/** An evaluation that waits for the next list retries every 5 s, so a finding appears at most 15 s later than with a watch. */
const POLL_INTERVAL_MS = 10_000;
/** The last list is older than this only if the next one is failing or slow. */
const OVERDUE_MS = 2 * POLL_INTERVAL_MS;

type ListedChange = WatchEvent<KubeObject> & { readonly object: DeepReadonly<KubeObject> };

interface ListedObjects {
  readonly listed: readonly ListedChange[];
  readonly resourceVersion: string;
}

interface ClockReading {
  readonly monotonic: number;
  readonly wall: number;
}

function readingOf(clock: Clock): ClockReading {
  return { monotonic: clock.monotonic(), wall: clock.now() };
}

/**
 * Replaces the watch of a cache with a consistent list every ten seconds, for a few objects that change far more often than that. The
 * informer receives the differences as watch events, so they don't count as relists or lost events, and it retries a failed list as it
 * would a failed watch. The cache needs no head watch, because the age of the last list bounds its lag.
 */
export class CachePoller {
  readonly #informer: Informer;
  readonly #client: ListerWatcher;
  readonly #clock: Clock;
  /** The cache contains every change from before this moment, once it has synced. */
  #readAt: ClockReading;
  #lastChange: string | undefined;

  /** Call it before the informer runs. */
  constructor(informer: Informer, client: ListerWatcher, clock: Clock) {
    this.#informer = informer;
    this.#client = client;
    this.#clock = clock;
    this.#readAt = readingOf(clock);
    informer.replaceWatch((options) => this.#watch(options));
  }

  /** How long ago the last list that has reached the cache was sent. Only the wall clock counts the time of a suspend. */
  get ageMs(): number {
    const { monotonic, wall } = this.#readAt;
    return Math.ceil(Math.max(this.#clock.monotonic() - monotonic, this.#clock.now() - wall));
  }

  /** The newest resourceVersion among the objects that last changed. Undefined until one has, as for a head watch. */
  get lastChange(): string | undefined {
    return this.#lastChange;
  }

  status(lagBudgetMs: number): LagStatus {
    const { synced, storeVersion } = this.#informer.status();
    const observedAt = this.#clock.now();
    if (!synced) return { state: "never_synced", observedAt };
    const { ageMs } = this;
    const known = { observedAt, headVersion: this.#lastChange ?? storeVersion, lowerBoundMs: 0, upperBoundMs: ageMs };
    if (ageMs <= lagBudgetMs) return { ...known, state: "fresh" };
    if (ageMs <= OVERDUE_MS) return { ...known, state: "following" };
    return { ...known, state: "unknown", message: `its last successful list was ${formatDuration(ageMs)} ago` };
  }

  async *#watch(options: WatchOptions): AsyncGenerator<readonly WatchEvent<KubeObject>[]> {
    const { sendInitialEvents = false, onOpen, signal = new AbortController().signal } = options;
    let isInitial = sendInitialEvents;
    do {
      const sentAt = readingOf(this.#clock);
      const list = await this.#list(signal);
      onOpen?.();
      const changes = isInitial ? list.listed : this.#changesIn(list.listed);
      yield [...changes, { type: "BOOKMARK", resourceVersion: list.resourceVersion, initialEventsEnd: isInitial }];
      // The informer asks for more only after it has applied these events.
      this.#readAt = sentAt;
      isInitial = false;
    } while (await pauseUntilTick(this.#clock, POLL_INTERVAL_MS, signal));
  }

  /** Returns an addition for each object. A list without a resourceVersion is consistent, so it can't be older than its request. */
  async #list(signal: AbortSignal): Promise<ListedObjects> {
    const { resource, scope } = this.#informer;
    const listed: ListedChange[] = [];
    let resourceVersion = "";
    for await (const page of this.#client.list(resource, { ...scope, signal })) {
      resourceVersion = page.resourceVersion;
      for (const object of page.items) listed.push({ type: "ADDED", object });
      for (const { object, why } of page.undecodable ?? [])
        if (object) listed.push({ type: "UNDECODABLE", change: "ADDED", object, why });
    }
    return { listed, resourceVersion };
  }

  /** The cache treats the addition of an object that it already has as an update. */
  #changesIn(listed: readonly ListedChange[]): readonly ListedChange[] {
    const unlisted = new Map(this.#informer.lister.list().map((object) => [keyOf(object.metadata), object]));
    const changes: ListedChange[] = [];
    let newest: string | undefined;
    for (const event of listed) {
      const { metadata } = event.object;
      const key = keyOf(metadata);
      const cached = unlisted.get(key);
      unlisted.delete(key);
      if (cached?.metadata.resourceVersion === metadata.resourceVersion) continue;
      changes.push(event);
      if (!newest || compareVersions(metadata.resourceVersion, newest) === 1) newest = metadata.resourceVersion;
    }
    this.#lastChange = newest ?? this.#lastChange;
    for (const object of unlisted.values()) changes.push({ type: "DELETED", object });
    return changes;
  }
}
