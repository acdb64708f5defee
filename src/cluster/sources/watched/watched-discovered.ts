import { Deadline, type Env, noopLog, noopMeter, Supervisor } from "../../../library/base/index.ts";
import type { ProfiledType, ServedApiType } from "../../profiles/index.ts";
import { type WatchSlot, WatchSlots, type WatchSlotsOptions } from "../discovered/watch-slots.ts";
import type { DigestDelivery, DiscoveredDigests } from "../discovered/discovered-digests.ts";
import { asUnreadable, type Exclusion, noResponse, NOT_LISTED_YET } from "../discovered/exclusions.ts";
import type { DigestCoverage } from "../source.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";
import { pluralOf } from "../unread.ts";
import { DigestCache } from "./digest-cache.ts";

interface WatchedDiscoveredOptions extends WatchSlotsOptions {
  readonly env: Env;
}

/** The time limit for one round of live reads. */
const CONFIRM_TIMEOUT_MS = 10_000;
/** A type gives up its slot after this many failed confirmations in a row: about a minute, with two relists. */
const MAX_FAILED_CONFIRMATIONS = 12;

/**
 * Watches the discovered types, which have no profile. Each type that `WatchSlots` admits gets a `DigestCache`, which
 * runs in the background so that a slow type delays nothing else. It emits no metrics or logs. While the type has no
 * slot, its cache pauses and keeps what it last knew.
 */
export class WatchedDiscovered implements DiscoveredDigests {
  readonly #options: WatchedDiscoveredOptions;
  readonly #slots: WatchSlots;
  /** `slot` is the one in which the cache is running, if any. */
  readonly #caches: Map<ProfiledType, { readonly cache: DigestCache; slot?: WatchSlot | undefined }> = new Map();
  #delivery: DigestDelivery | undefined;

  constructor(options: WatchedDiscoveredOptions) {
    this.#options = options;
    this.#slots = new WatchSlots(options);
  }

  update(candidates: readonly ServedApiType[], delivery: DigestDelivery): void {
    this.#delivery = delivery;
    this.#slots.setCandidates(candidates);
  }

  /** Runs the caches of admitted types, and confirms their waits, until the abort. The state of the cluster never makes it reject. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const tasks = new Supervisor(signal);
    const apply = (): void => {
      for (const [type, { cache }] of this.#caches) {
        if (this.#slots.keeps(type)) continue;
        this.#caches.delete(type);
        tasks.start(() => cache.remove());
      }
      for (const slot of this.#slots.admitted()) this.#runIn(slot, tasks);
      tasks.start(() => this.confirm());
    };
    tasks.start((stop) => this.#slots.run(stop, apply));
    await tasks.ended();
    await Promise.all(Array.from(this.#caches.values(), ({ cache }) => cache.close()));
  }

  #runIn(slot: WatchSlot, tasks: Supervisor): void {
    const { type, client, signal } = slot;
    const delivery = this.#delivery;
    if (!delivery || this.#caches.get(type)?.slot) return;
    const env = { ...this.#options.env, meter: noopMeter, log: noopLog };
    const entry = this.#caches.getOrInsertComputed(type, () => ({
      cache: new DigestCache(type, { ...this.#options, ...delivery, client, env }),
    }));
    entry.slot = slot;
    entry.cache.start();
    signal.addEventListener("abort", () => {
      entry.slot = undefined;
      const paused = entry.cache.pause();
      tasks.start(() => paused);
    });
  }

  /** Whether each type has been listed, has failed, or is excluded. */
  get isSettled(): boolean {
    const isSettled = ({ type }: WatchSlot): boolean => this.#caches.get(type)?.cache.isSettled === true;
    return this.#slots.isSettled && this.#slots.admitted().every(isSettled);
  }

  /** Compares the waiting objects with a live read. A finding appears only after that, because the watch may have missed a change. */
  async confirm(): Promise<void> {
    const running = [...this.#caches.values()].map(async ({ cache, slot }) => {
      if (!slot) return;
      using deadline = new Deadline(this.#options.env.clock, slot.signal);
      await cache.confirm(deadline.set(CONFIRM_TIMEOUT_MS, () => noResponse(CONFIRM_TIMEOUT_MS)).signal);
      const problem = cache.whyUnconfirmed(MAX_FAILED_CONFIRMATIONS);
      if (problem !== undefined) slot.exclude(asUnreadable(`its cache is not up to date: ${problem}`));
    });
    await Promise.all(running);
  }

  coverageOf(type: ProfiledType): DigestCoverage {
    const { knownUntil = Number.NEGATIVE_INFINITY, problem } = this.#caches.get(type)?.cache.coverage([]) ?? {};
    const exclusion = this.#slots.exclusionOf(type);
    return { knownUntil, problem: exclusion ? `cannot read ${pluralOf(type)}: ${exclusion.message}` : problem };
  }

  unchecked(): readonly Unchecked[] {
    const outdated = this.#slots.admitted().flatMap(({ type }) => {
      const why = this.#whyOutdated(type);
      return why ? { type: pluralOf(type), ...why } : [];
    });
    return [...this.#slots.unchecked(), ...outdated];
  }

  unreadable(): readonly UnreadableType[] {
    return this.#slots.unreadable();
  }

  #whyOutdated(type: ProfiledType): Exclusion | undefined {
    const cache = this.#caches.get(type)?.cache;
    if (!cache?.isSettled) return NOT_LISTED_YET;
    const { problem } = cache.coverage([]);
    return problem === undefined ? undefined : asUnreadable(problem);
  }
}
