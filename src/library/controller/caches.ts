import { StalewatchError } from "../base/index.ts";
import type { Informer, Lister } from "../cache/index.ts";
import {
  type DeepReadonly,
  keptFields,
  keyOf,
  type KubeObject,
  type LabelMatcher,
  type ObjectMeta,
  type ObjectRef,
  parseLabelSelector,
  requireArguments,
  type Resource,
  resourceName,
  type Scope,
} from "../kube/index.ts";
import type { Source, SourceOptions } from "./api.ts";

/** One resource type that a controller caches. */
export interface CachedResource {
  readonly resource: Resource;
  readonly scope: Scope;
  /** `batch/jobs`, or `/pods` for the core group. */
  readonly groupResource: string;
  /** The informer, which other controllers may share. */
  readonly cache: Informer;
  /** Reads it together with the process's pending writes. Unlike the listers that users get, it counts nothing. */
  readonly overlay: Lister<KubeObject>;
  readonly matchesSelector: LabelMatcher;
}

/** Whether an object is in the cache's namespace. */
export function covers(
  { resource, scope }: Pick<CachedResource, "resource" | "scope">,
  ref: { readonly namespace?: string | undefined },
): boolean {
  return !resource.namespaced || !scope.namespace || scope.namespace === ref.namespace;
}

export function sourceOptions<T extends KubeObject>(source: Source<T>): SourceOptions<T> {
  return hasOptions(source) ? source : { resource: source };
}

function hasOptions<T extends KubeObject>(source: Source<T>): source is SourceOptions<T> {
  return typeof source.resource === "object";
}

/** Whether all `namespaces` of a controller use one cache for this source. */
export function isSharedSource({ resource, scope }: SourceOptions): boolean {
  return !resource.namespaced || scope?.namespace !== undefined;
}

export function resourceOf<T extends KubeObject>(source: Source<T>): Resource<T> {
  return sourceOptions(source).resource;
}

export function groupResourceOf({ group, resource }: Pick<Resource, "group" | "resource">): string {
  return `${group}/${resource}`;
}

/** A controller's caches, one per resource type, however often the type appears in `for`, `owns` and `watches`. */
export class ControllerCaches {
  readonly #controller: string;
  readonly #byGroupResource: Map<string, CachedResource> = new Map();

  /**
   * Throws `BAD_CONTROLLER` if one resource type has two scopes, or a second declaration with other fields: `cached(resource)` would be
   * ambiguous.
   */
  constructor(
    controller: string,
    sources: Iterable<Pick<CachedResource, "resource" | "scope">>,
    cacheOf: (resource: Resource, scope: Scope) => Informer,
  ) {
    this.#controller = controller;
    for (const { resource, scope } of sources) {
      const known = this.get(resource);
      if (!known) this.#add(resource, scope, cacheOf(resource, scope));
      else if (!isSameScope(known.scope, scope)) {
        throw new StalewatchError(
          "BAD_CONTROLLER",
          `controller ${controller} uses ${resourceName(resource)} with two scopes`,
          "use the same scope in for, owns and watches",
        );
      } else this.#requireFieldsOf(resource, known);
    }
  }

  [Symbol.iterator](): Iterator<CachedResource> {
    return this.#byGroupResource.values();
  }

  get({ group, resource }: Pick<Resource, "group" | "resource">): CachedResource | undefined {
    return this.#byGroupResource.get(groupResourceOf({ group, resource }));
  }

  /** Throws `NOT_CACHED`. */
  require(resource: Resource): CachedResource {
    requireArguments("cached", resource);
    const cached = this.get(resource);
    if (cached) return cached;
    throw new StalewatchError(
      "NOT_CACHED",
      `controller ${this.#controller} has no cache for ${resourceName(resource)}`,
      "add it to owns or watches, or use a live read",
    );
  }

  /** Throws `NOT_CACHED`, or `BAD_CONTROLLER` if the cache lacks fields of this declaration. */
  toRead(resource: Resource): CachedResource {
    const cached = this.require(resource);
    this.#requireFieldsOf(resource, cached);
    return cached;
  }

  /** The latest metadata that we have of an object, even if we've just deleted it. Undefined if its type is not cached. */
  metadataOf(resource: Resource, ref: ObjectRef): DeepReadonly<ObjectMeta> | undefined {
    const cached = this.get(resource);
    const key = keyOf(ref);
    return (cached?.overlay.get(key) ?? cached?.cache.lister.get(key))?.metadata;
  }

  #requireFieldsOf(resource: Resource, cached: CachedResource): void {
    const { shape, keep } = cached.resource;
    const keepsAll = !shape && !keep;
    if (cached.resource === resource || keepsAll || keptFields(cached.resource) === keptFields(resource)) return;
    throw new StalewatchError(
      "BAD_CONTROLLER",
      `controller ${this.#controller} uses two declarations of ${resourceName(resource)}, which keep different fields`,
      "use the same declaration in for, owns, watches and cached",
    );
  }

  #add(resource: Resource, scope: Scope, cache: Informer): void {
    const groupResource = groupResourceOf(resource);
    const matchesSelector = parseLabelSelector(scope.labelSelector ?? "");
    this.#byGroupResource.set(groupResource, {
      resource,
      scope,
      groupResource,
      cache,
      overlay: cache.overlay(),
      matchesSelector,
    });
  }
}

function isSameScope(a: Scope, b: Scope): boolean {
  return (["namespace", "labelSelector", "fieldSelector"] as const).every((part) => a[part] === b[part]);
}
