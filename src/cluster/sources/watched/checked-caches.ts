import type { Clock } from "../../../library/base/index.ts";
import type { HandlerRegistration, Informer, InformerHandler } from "../../../library/cache/index.ts";
import { type KubeObject, type Resource, resourceName } from "../../../library/kube/index.ts";
import { requiredTypes } from "../checked-types.ts";
import { type CacheLateness, CachedObjects } from "./cached-objects.ts";

/**
 * The informers that the Job checks read. No object is in more than one of them.
 *
 * Informers can be added at any time, for example when we discover a new type that owns Jobs, and are never removed. A
 * handler passed to `follow` is also attached to the later ones.
 */
export class CheckedCaches {
  readonly lateMsOf: CacheLateness;
  readonly #clock: Clock;
  readonly #informers: Set<Informer> = new Set();
  readonly #followers: ((informer: Informer) => void)[] = [];
  readonly #registrations: (readonly [Informer, HandlerRegistration])[] = [];
  readonly #clocks: Map<readonly Resource[], () => number> = new Map();

  constructor(clock: Clock, lateMsOf: CacheLateness = () => 0) {
    this.#clock = clock;
    this.lateMsOf = lateMsOf;
  }

  /** Adds an informer, and registers the handlers of `follow` with it. Ignores one that it has already. */
  add(informer: Informer): void {
    if (this.#informers.has(informer)) return;
    this.#informers.add(informer);
    for (const follow of this.#followers) follow(informer);
  }

  all(): readonly Informer[] {
    return [...this.#informers];
  }

  /** Returns the informers that have started. One whose type isn't installed hasn't. */
  started(): readonly Informer[] {
    return this.all().filter((informer) => informer.status().state !== "starting");
  }

  of<T extends KubeObject>(type: Resource<T>): readonly Informer<T>[] {
    return this.all().flatMap((informer) => asCacheOf(informer, type) ?? []);
  }

  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void {
    this.forEach((informer) => {
      const registration = asCacheOf(informer, type)?.addHandler(handler);
      if (registration) this.#registrations.push([informer, registration]);
    });
  }

  /** Calls `follow` for each informer, including those that are added later. */
  forEach(follow: (informer: Informer) => void): void {
    this.#followers.push(follow);
    for (const informer of this.#informers) follow(informer);
  }

  /** Whether the handlers of `follow` have received the objects of each cache that has synced. */
  get haveDelivered(): boolean {
    return this.#registrations.every(([informer, registration]) => !informer.hasSynced() || registration.hasSynced());
  }

  /**
   * Returns the time up to which the caches of these types are current. Always pass the same array, because its
   * identity is the key of a map that's never cleared.
   */
  seenUntil(types: readonly Resource[]): number {
    return this.#clocks.getOrInsertComputed(types, () =>
      new CachedObjects(() => this.started()).seenUntil(types, this.#clock, this.lateMsOf),
    )();
  }
}

/** Whether a cache should have objects by now. That of an optional type starts only when the API server serves the type. */
export function isExpected(informer: Informer): boolean {
  return requiredTypes.includes(informer.resource) || informer.status().state !== "starting";
}

/** Returns the cache with the type of its objects, or undefined if it holds another type or only metadata. */
export function asCacheOf<T extends KubeObject>(informer: Informer, resource: Resource<T>): Informer<T> | undefined {
  const isWhole = informer.resource.metadataOnly !== true;
  // The informer of this type holds objects of T.
  return isWhole && resourceName(informer.resource) === resourceName(resource)
    ? (informer as unknown as Informer<T>)
    : undefined;
}
