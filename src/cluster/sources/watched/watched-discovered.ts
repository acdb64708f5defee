import { type Env, Supervisor } from "../../../library/base/index.ts";
import type { ProfiledType, ServedApiType } from "../../profiles/index.ts";
import { WatchSlots, type WatchSlotsOptions } from "../discovered/watch-slots.ts";
import type { DigestDelivery, DiscoveredDigests } from "../discovered/discovered-digests.ts";
import { NOT_LISTED_YET } from "../discovered/exclusions.ts";
import type { DigestCoverage } from "../source.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";
import { pluralOf } from "../unread.ts";
import { DigestCache } from "./digest-cache.ts";

interface WatchedDiscoveredOptions extends WatchSlotsOptions {
  readonly env: Env;
}

/**
 * Watches the discovered types, which have no profile. Each type that `WatchSlots` admits gets a `DigestCache`, which
 * runs in the background so that a slow type delays nothing else. The cache is dropped when its run in that slot ends.
 */
export class WatchedDiscovered implements DiscoveredDigests {
  readonly #options: WatchedDiscoveredOptions;
  readonly #slots: WatchSlots;
  readonly #caches: Map<ProfiledType, DigestCache> = new Map();
  #delivery: DigestDelivery | undefined;

  constructor(options: WatchedDiscoveredOptions) {
    this.#options = options;
    this.#slots = new WatchSlots(options);
  }

  update(candidates: readonly ServedApiType[], delivery: DigestDelivery): void {
    this.#delivery = delivery;
    this.#slots.setCandidates(candidates);
  }

  /** Starts the caches of admitted types, and confirms their waits, until the abort. The state of the cluster never makes it reject. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const tasks = new Supervisor(signal);
    const apply = (): void => {
      const delivery = this.#delivery;
      for (const slot of this.#slots.admitted()) {
        if (!delivery || this.#caches.has(slot.type)) continue;
        const cache = new DigestCache(slot.type, { ...this.#options, ...delivery, client: slot.client, slot });
        this.#caches.set(slot.type, cache);
        tasks.start(() => cache.runInSlot(slot).finally(() => this.#caches.delete(slot.type)));
      }
      tasks.start(() => this.confirm());
    };
    tasks.start((stop) => this.#slots.run(stop, apply));
    await tasks.ended();
  }

  /** Whether each type has reached the observer, or is excluded. */
  get isSettled(): boolean {
    return this.#slots.isSettled && this.#unlisted().length === 0;
  }

  /** Compares the waiting objects with a live read. A finding appears only after that, because the watch may have missed a change. */
  async confirm(): Promise<void> {
    await Promise.all(
      this.#slots.admitted().flatMap(({ type, signal }) => this.#caches.get(type)?.confirm(signal) ?? []),
    );
  }

  coverageOf(type: ProfiledType): DigestCoverage {
    return { knownUntil: this.#caches.get(type)?.confirmedAt ?? Number.NEGATIVE_INFINITY };
  }

  unchecked(): readonly Unchecked[] {
    const unlisted = this.#unlisted().map((type) => ({ type: pluralOf(type), ...NOT_LISTED_YET }));
    return [...this.#slots.unchecked(), ...unlisted];
  }

  unreadable(): readonly UnreadableType[] {
    return this.#slots.unreadable();
  }

  #unlisted(): readonly ProfiledType[] {
    return this.#slots.admitted().flatMap(({ type }) => (this.#caches.get(type)?.isDelivered ? [] : type));
  }
}
