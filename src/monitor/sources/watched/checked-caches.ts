import { type Clock, getOrCreate } from "../../../runtime/base/index.ts";
import type { HandlerRegistration, Informer, InformerHandler } from "../../../runtime/cache/index.ts";
import { type KubeObject, type Resource, resourceName } from "../../../runtime/kube/index.ts";
import { requiredTypes } from "../checked-types.ts";
import { CachedObjects } from "./cached-objects.ts";

/** The caches of the types that the checks read. No object is in two of them, and there may be more later. */
export class CheckedCaches {
  readonly #clock: Clock;
  readonly #informers: Set<Informer> = new Set();
  readonly #followers: ((informer: Informer) => void)[] = [];
  readonly #registrations: (readonly [Informer, HandlerRegistration])[] = [];
  readonly #clocks: Map<readonly Resource[], () => number> = new Map();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Ignores a cache that it has already. */
  add(informer: Informer): void {
    if (this.#informers.has(informer)) return;
    this.#informers.add(informer);
    for (const follow of this.#followers) follow(informer);
  }

  all(): readonly Informer[] {
    return [...this.#informers];
  }

  /** Without those of types that are not installed. */
  started(): readonly Informer[] {
    return this.all().filter((informer) => informer.status().state !== "starting");
  }

  of<T extends KubeObject>(type: Resource<T>): readonly Informer<T>[] {
    return this.all().flatMap((informer) => asCacheOf(informer, type) ?? []);
  }

  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void {
    const follow = (informer: Informer): void => {
      const registration = asCacheOf(informer, type)?.addHandler(handler);
      if (registration) this.#registrations.push([informer, registration]);
    };
    this.#followers.push(follow);
    for (const informer of this.#informers) follow(informer);
  }

  /** Whether the followers have the objects of each cache that has synced. */
  get haveDelivered(): boolean {
    return this.#registrations.every(([informer, registration]) => !informer.hasSynced() || registration.hasSynced());
  }

  /** As `CachedObjects.seenUntil`, for callers that always pass the same array. */
  seenUntil(types: readonly Resource[]): number {
    return getOrCreate(this.#clocks, types, () =>
      new CachedObjects(() => this.started()).seenUntil(types, this.#clock),
    )();
  }
}

/** The cache of an optional type starts when the API server serves it. */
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
