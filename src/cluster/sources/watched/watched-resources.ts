import { type Counter, type Env, messageOf } from "../../../library/base/index.ts";
import {
  type FailureReason,
  type Informer,
  InformerSet,
  listFailures,
  reasonOf,
} from "../../../library/cache/index.ts";
import {
  describeNotServed,
  type DiscoveredResource,
  type Discovery,
  discoveryErrorOf,
  findServed,
  isOfKubernetes,
  isWatchable,
  type KubeClient,
  metadataOf,
  type Resource,
  resourceName,
  resources,
  type ServedTypes,
  withFallbacks,
} from "../../../library/kube/index.ts";
import { type OwnerOptions } from "../../objects/index.ts";
import { optionalTypes } from "../checked-types.ts";
import { cacheName, eachNamespace } from "../scopes.ts";

/** A resource type as it appears in API paths. */
export type WatchedResource = Pick<Resource, "group" | "version" | "resource">;

interface WatchedResourcesOptions extends Partial<OwnerOptions> {
  readonly watchResources?: readonly WatchedResource[];
  readonly namespaces?: readonly string[];
  readonly client: KubeClient;
  readonly discovery: Discovery;
  readonly env: Env;
}

/** The checks cache all objects of these types, so a second cache would add nothing. */
const EVALUATED: ReadonlySet<string> = new Set([resources.jobs, resources.cronJobs].map(resourceName));
/** The checks cache only some objects of these types. */
const PARTLY_EVALUATED: ReadonlySet<string> = new Set(
  [resources.pods, resources.leases, ...optionalTypes().flatMap(withFallbacks)].map(resourceName),
);

/**
 * Whether the type's cache keeps a name without a suffix. The name is a metric label, and was released that way for the
 * groups under k8s.io.
 */
function hasPlainCacheName({ group }: WatchedResource): boolean {
  return group.endsWith(".k8s.io");
}

/**
 * Caches the metadata of the types in `--watch-resource`.
 *
 * Suppose that the user names a type whose CRD isn't installed yet. We log that once, and count a failed list on every
 * discovery. As soon as the API server serves the type, its cache starts and the problem is cleared.
 */
export class WatchedResources {
  readonly #options: WatchedResourcesOptions;
  readonly #informers: InformerSet;
  readonly #missing: Map<string, WatchedResource>;
  readonly #problems: Map<string, string> = new Map();
  readonly #failures: Map<string, Readonly<Record<FailureReason, Counter>>>;

  constructor(options: WatchedResourcesOptions) {
    const { client, env, watchResources = [] } = options;
    this.#options = options;
    this.#informers = new InformerSet({ client, env });
    const types = watchResources.filter((type) => !EVALUATED.has(resourceName(type)));
    this.#missing = new Map(types.map((type) => [resourceName(type), type]));
    this.#failures = new Map(types.map((type) => [resourceName(type), listFailures(env.meter, type)]));
    for (const name of this.#missing.keys()) this.#problems.set(name, "not discovered yet");
  }

  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    await Promise.all([this.#informers.run({ signal }), this.#discover(signal)]);
  }

  informers(): Iterable<Informer> {
    return this.#informers;
  }

  /** Returns why each type has no cache, by `resourceName`. */
  problems(): ReadonlyMap<string, string> {
    return this.#problems;
  }

  async #discover(signal: AbortSignal): Promise<void> {
    for await (const served of this.#options.discovery.follow(signal)) {
      for (const [name, type] of this.#missing) this.#cache(name, type, served);
      if (this.#missing.size === 0) return;
    }
  }

  #cache(name: string, type: WatchedResource, served: ServedTypes): void {
    const found = findServed(served.types, type);
    if (!found) {
      const error = discoveryErrorOf(served, type.group);
      if (error !== undefined) return this.#fail(name, reasonOf(error), messageOf(error));
      const { message, remedy } = describeNotServed(type, served.types);
      return this.#fail(name, "not_found", `${message}: ${remedy}`);
    }
    if (!isWatchable(found)) {
      return this.#fail(name, "rejected", `${name} does not support list and watch: remove it from --watch-resource`);
    }
    const { namespaces = [] } = this.#options;
    const suffix = this.#isEvaluated(found) ? ":metadata" : "";
    for (const namespace of eachNamespace(namespaces, found)) {
      const scope = namespace === undefined ? {} : { namespace };
      this.#informers.get(metadataOf(found), scope, cacheName(namespaces, namespace) + suffix);
    }
    this.#missing.delete(name);
    this.#problems.delete(name);
  }

  /** Whether the cache of this type has the name that the checks would give to theirs, if they discovered the type. */
  takesCacheName(type: WatchedResource): boolean {
    const { watchResources = [] } = this.#options;
    return hasPlainCacheName(type) && watchResources.some((other) => resourceName(other) === resourceName(type));
  }

  /** Whether the checks may have another cache of this type, so that this one needs another name. */
  #isEvaluated(found: DiscoveredResource): boolean {
    const { ownerRules = [], discoverOwners = false } = this.#options;
    const mayBeDiscovered = discoverOwners && !isOfKubernetes(found.group) && !hasPlainCacheName(found);
    if (PARTLY_EVALUATED.has(resourceName(found)) || mayBeDiscovered) return true;
    return ownerRules.some(({ resource }) => resourceName(resource) === resourceName(found));
  }

  /** Counts every failure, and logs it if the problem has changed. */
  #fail(name: string, reason: FailureReason, problem: string): void {
    this.#failures.get(name)?.[reason].inc();
    if (this.#problems.get(name) === problem) return;
    this.#problems.set(name, problem);
    this.#options.env.log.warn("Cannot cache resource type", { resource: name, error: problem });
  }
}
