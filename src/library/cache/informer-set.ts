import { type BackoffOptions, type Env, messageOf, StalewatchError, whenAborted } from "../base/index.ts";
import {
  keptFields,
  type KubeObject,
  type ListerWatcher,
  requireSelection,
  type Resource,
  resourceName,
  type Scope,
} from "../kube/index.ts";
import { Informer, type InformerOptions } from "./informer.ts";

export interface InformerSetOptions {
  client: ListerWatcher;
  /** The label `name` of the caches' metrics; defaults to "stalewatch". Further caches of the same type add their scope to it, and a number if necessary. */
  name?: string;
  resyncPeriodMs?: number;
  /** Delays after failures. */
  backoff?: Partial<BackoffOptions>;
  /** Returns the `transform` for the caches of a type, or undefined. */
  transformOf?: <T extends KubeObject>(resource: Resource<T>) => InformerOptions<T>["transform"];
  /** Delays the start of the cache of this type until the promise settles. A rejection is logged, unless the signal has aborted. */
  startWhen?: (resource: Resource, signal: AbortSignal) => Promise<void> | undefined;
  env?: Partial<Env>;
}

/**
 * Shares informers: callers that need the same resource type, scope and fields get the same cache. Two declarations of a type that keep
 * different fields, or of which only one is optional, have two caches, each with its own watch.
 */
export class InformerSet implements AsyncDisposable {
  readonly #options: InformerSetOptions;
  readonly #informers: Map<string, Informer> = new Map();
  readonly #disposed: AbortController = new AbortController();
  readonly #runs: Promise<void>[] = [];
  #signal: AbortSignal | undefined;

  constructor(options: InformerSetOptions) {
    this.#options = options;
  }

  /**
   * Returns the informer of this declaration and scope. Creates it if necessary, and starts it if the set is running. `name` overrides the
   * label `name` of a new informer and must be unique for its type.
   */
  get<T extends KubeObject>(resource: Resource<T>, scope: Scope = {}, name?: string): Informer<T> {
    requireSelection("cache", resource, scope);
    const key = `${resourceName(resource)} ${scopeText(scope)} ${keptFields(resource)} ${resource.optional === true}`;
    const known = this.#informers.get(key);
    // The key contains the resource, so this informer caches objects of type T.
    if (known) return known as unknown as Informer<T>;
    const { transformOf, ...shared } = this.#options;
    const transform = transformOf?.(resource);
    const informer = new Informer({
      ...shared,
      ...(transform && { transform }),
      resource,
      scope,
      name: name ?? uniqueCacheName(shared.name ?? "stalewatch", resource, scope, this),
    });
    this.#informers.set(key, informer as unknown as Informer);
    if (this.#signal) this.#start(informer as unknown as Informer, this.#signal);
    return informer;
  }

  [Symbol.iterator](): Iterator<Informer> {
    return this.#informers.values();
  }

  /** Runs all informers, including later ones. Resolves after the abort, when all have stopped. */
  async run(options: { signal: AbortSignal }): Promise<void> {
    if (this.#signal)
      throw new StalewatchError("INFORMER_STARTED", "cannot run an InformerSet twice", "create a new one");
    const signal = AbortSignal.any([options.signal, this.#disposed.signal]);
    this.#signal = signal;
    for (const informer of this.#informers.values()) this.#start(informer, signal);
    await whenAborted(signal);
    await Promise.all(this.#runs);
  }

  /** Resolves once all caches contain their first list. Rejects with the signal's reason, or if the informers stop before. */
  async whenSynced(signal?: AbortSignal): Promise<void> {
    await Promise.all([...this.#informers.values()].map((informer) => informer.whenSynced(signal)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    await Promise.all(this.#runs);
  }

  #start(informer: Informer, signal: AbortSignal): void {
    const start = this.#options.startWhen?.(informer.resource, signal);
    this.#runs.push(start ? this.#runAfter(start, informer, signal) : informer.run({ signal }));
  }

  async #runAfter(start: Promise<void>, informer: Informer, signal: AbortSignal): Promise<void> {
    try {
      await start;
    } catch (thrown) {
      if (signal.aborted) return;
      const fields = { resource: resourceName(informer.resource), name: informer.name, error: messageOf(thrown) };
      this.#options.env?.log?.error("startWhen failed, starting cache", fields);
    }
    await informer.run({ signal });
  }
}

/** Returns `name` for the first cache of a type. Further ones add their scope to it, and a number if necessary. */
export function uniqueCacheName(
  name: string,
  resource: Pick<Resource, "group" | "version" | "resource">,
  scope: Scope,
  caches: Iterable<Informer>,
): string {
  const type = resourceName(resource);
  const others = [...caches].filter((other) => resourceName(other.resource) === type);
  if (others.length === 0) return name;
  const scoped = name + scopeText(scope);
  const taken = new Set(others.map((other) => other.name));
  let unique = scoped;
  for (let number = 2; taken.has(unique); number += 1) unique = `${scoped}-${number}`;
  return unique;
}

function scopeText({ namespace, labelSelector, fieldSelector }: Scope): string {
  const parts = [
    namespace && `:${namespace}`,
    labelSelector && `?${labelSelector}`,
    fieldSelector && `#${fieldSelector}`,
  ];
  return parts.filter(Boolean).join("") || ":*";
}
