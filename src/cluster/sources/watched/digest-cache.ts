import { type Env, messageOf, Supervisor } from "../../../library/base/index.ts";
import { type HandlerRegistration, Informer, type InformerEvent } from "../../../library/cache/index.ts";
import {
  isForbidden,
  isUndecodable,
  JOB_NAME_LABEL,
  type ListerWatcher,
  type ListOptions,
  NO_OBJECTS,
  type Pod,
  type Resource,
  resourceName,
  type Scope,
  whyFailed,
} from "../../../library/kube/index.ts";
import { type Digest, digestResource, type KeptLabels, type ProfiledType, scheduler } from "../../profiles/index.ts";
import type { CoverageGap } from "../../../problems/index.ts";
import { cacheName, scopesOf } from "../scopes.ts";
import type { DigestCoverage, DigestObserver } from "../source.ts";
import type { UnreadableType } from "../unchecked.ts";
import { pluralOf, type Unread, unreadIn } from "../unread.ts";
import { WaitConfirmer, listFirst } from "./confirmations.ts";
import type { JobPods } from "./job-pods.ts";

export interface DigestCacheOptions {
  readonly client: ListerWatcher;
  readonly observer: DigestObserver;
  readonly namespaces: readonly string[];
  readonly keptLabels: KeptLabels;
  /** If set, the scheduler's built-in profile gets the pods of Jobs from here, and its own watches leave them out. */
  readonly jobPods?: JobPods;
  /** Called when a watch delivers a workload that is new, or whose ServiceAccount has changed. */
  readonly onNewAccount?: () => void;
  readonly env: Env;
}

/** The caches of one scope. No object belongs in both. */
interface ScopeCaches {
  readonly own: Informer<Digest>;
  readonly handler: HandlerRegistration;
  /** The pod cache that the Job checks already run, and our handler on it. */
  readonly borrowed: { readonly cache: Informer<Pod>; readonly handler: HandlerRegistration } | undefined;
}

/** The `name` label on these caches' metrics. */
const CACHE_NAME = "stalewatch-profiles";

/** How long to wait before repeating a failed trial list. A forbidden one doesn't schedule a retry. */
const RETRY_MS = 45_000;

/**
 * Keeps the last known objects of one type, and passes each one's digest to the observer. It has one informer per
 * namespace, or one for the cluster.
 *
 * Suppose that a conversion webhook goes down, and every request for Widgets fails. The observer keeps the Widgets as
 * they last were, and `unread` says that they're out of date. That also holds if the caller gives the API server a rest
 * with `pause`. Once a list succeeds, the observer learns what has changed. Only `remove` takes the type away from it.
 */
export class DigestCache {
  readonly type: ProfiledType;
  readonly #options: DigestCacheOptions;
  readonly #resource: Resource<Digest>;
  readonly #caches: Map<string | undefined, ScopeCaches> = new Map();
  /** Why a namespace has no cache. An entry is removed when its trial list succeeds. */
  readonly #denied: Map<string | undefined, string> = new Map();
  /** Those of these namespaces that the role doesn't cover. */
  readonly #forbidden: Set<string | undefined> = new Set();
  /** The objects of paused informers, until a new list has shown which of them still exist. */
  readonly #lastKnown: Map<string | undefined, readonly Digest[]> = new Map();
  #stop: AbortController = new AbortController();
  #tasks: Supervisor = new Supervisor(this.#stop.signal);
  readonly #confirmations: WaitConfirmer;
  #confirming: Promise<void> | undefined;
  /** When to repeat a first list that has failed, on the monotonic clock. */
  #retryAt: number = Number.POSITIVE_INFINITY;
  /** The wall time since which the type has been unreadable. `recover` clears it once the type can be read again. */
  #failingSince: number | undefined;

  constructor(type: ProfiledType, options: DigestCacheOptions) {
    this.type = type;
    this.#options = options;
    this.#resource = digestResource(type, options.keptLabels);
    this.#confirmations = new WaitConfirmer({
      ...options,
      type,
      resource: this.#resource,
      relist: (object) => this.#cacheWith(object)?.relist("verification"),
      clock: options.env.clock,
    });
    options.observer.addType(type);
  }

  /** Returns the namespaces in which the role didn't allow a first list. Undefined stands for all. */
  get forbiddenIn(): ReadonlySet<string | undefined> {
    return this.#forbidden;
  }

  /** Starts all informers, for a caller that has just made sure that the type can be listed. */
  start(): void {
    this.#confirmations.reset();
    for (const scope of scopesOf(this.type, this.#options.namespaces))
      this.#caches.set(scope.namespace, this.#start(scope));
  }

  /** Stops the informers until the next `start`. */
  async pause(): Promise<void> {
    for (const [namespace, { own, handler }] of this.#caches) {
      const earlier = handler.hasSynced() ? [] : (this.#lastKnown.get(namespace) ?? []);
      this.#lastKnown.set(namespace, [...new Set([...earlier, ...(own.lister.list() as readonly Digest[])])]);
    }
    const stopped = this.close();
    this.#caches.clear();
    this.#stop = new AbortController();
    this.#tasks = new Supervisor(this.#stop.signal);
    await stopped;
  }

  /**
   * Starts an informer for each scope where a trial list succeeds. We try first because an informer would retry a
   * forbidden list forever, and raise an alert.
   */
  async open(signal: AbortSignal): Promise<void> {
    const { client, namespaces, env } = this.#options;
    this.#retryAt = Number.POSITIVE_INFINITY;
    for (const scope of scopesOf(this.type, namespaces)) {
      const { namespace } = scope;
      if (this.#caches.has(namespace)) continue;
      try {
        await listFirst(client, this.#resource, { ...trialListOptions(scope), signal });
        signal.throwIfAborted();
      } catch (error) {
        if (signal.aborted) return;
        const problem = `cannot list ${resourceName(this.type)}: ${whyFailed(error)}`;
        if (!this.#denied.has(namespace))
          env.log.warn("Cannot watch controller", { resource: resourceName(this.type), error: messageOf(error) });
        this.#denied.set(namespace, problem);
        this.#forbidden.delete(namespace);
        if (isForbidden(error)) this.#forbidden.add(namespace);
        else this.#retryAt = env.clock.monotonic() + RETRY_MS;
        continue;
      }
      this.#denied.delete(namespace);
      this.#forbidden.delete(namespace);
      this.#caches.set(namespace, this.#start(scope));
    }
  }

  /** Notes since when the type cannot be read, and repeats a first list that has failed. Call it every few seconds. */
  async recover(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.env;
    if (clock.monotonic() >= this.#retryAt) await this.open(signal);
    this.#failingSince = this.unread().length > 0 ? (this.#failingSince ?? clock.now()) : undefined;
  }

  unreadable(): readonly UnreadableType[] {
    const [first] = this.#failingSince === undefined ? [] : this.unread();
    return first ? [{ type: this.type, message: first.message, since: this.#failingSince }] : [];
  }

  #start(scope: Scope): ScopeCaches {
    const { client, namespaces, env } = this.#options;
    const { namespace } = scope;
    const name = cacheName(namespaces, namespace, CACHE_NAME);
    const borrowed = this.#borrow(namespace);
    const rest = borrowed ? { ...scope, labelSelector: `!${JOB_NAME_LABEL}` } : scope;
    const own = new Informer({ client, resource: this.#resource, scope: rest, name, env });
    const { signal } = this.#tasks;
    const handler = own.addHandler((event) => {
      if (!signal.aborted) this.#onEvent(event);
    });
    this.#tasks.start((stop) => own.run({ signal: stop }));
    if (this.#lastKnown.has(namespace)) this.#tasks.start((stop) => this.#removeMissing(own, stop));
    return { own, handler, borrowed };
  }

  /** Tells the observer which objects were deleted during a pause. */
  async #removeMissing(own: Informer<Digest>, signal: AbortSignal): Promise<void> {
    await own.whenSynced(signal).catch(() => {}); // It only rejects after the abort.
    if (signal.aborted) return;
    for (const object of this.#lastKnown.get(own.scope.namespace) ?? []) this.#remove(object, false);
    this.#lastKnown.delete(own.scope.namespace);
  }

  /**
   * Reuses the cached Job pods instead of watching them twice. Only the scheduler's profile does this, because others
   * may read fields that the cached pods lack.
   */
  #borrow(namespace: string | undefined): ScopeCaches["borrowed"] {
    const { jobPods, keptLabels } = this.#options;
    const cache = this.type.profile === scheduler ? jobPods?.cacheOf(namespace) : undefined;
    if (!jobPods || !cache) return undefined;
    const handler = jobPods.follow(cache, {
      digestOf: (pod) => this.type.digestOf({ ...pod }, keptLabels),
      set: (object, isLive) => this.#set(object, isLive, cache.held?.arrivedAt),
      remove: (object, isLive) => this.#remove(object, isLive, cache.held?.arrivedAt),
    });
    return { cache, handler };
  }

  /** Stops for good. The observer keeps what it knows, because a shutdown says nothing about the objects. */
  async close(): Promise<void> {
    this.#stop.abort();
    for (const { borrowed } of this.#caches.values()) borrowed?.handler.remove();
    await Promise.all([this.#tasks.ended(), this.#confirming]);
  }

  /** Stops for good, and takes the type away from the observer. */
  async remove(): Promise<void> {
    this.#options.observer.removeType(this.type);
    await this.close();
  }

  /** Whether each informer has synced or failed. */
  get isSettled(): boolean {
    return [...this.#caches.values()].every(
      ({ own, handler, borrowed }) =>
        (handler.hasSynced() || hasError(own)) &&
        (!borrowed || borrowed.handler.hasSynced() || hasError(borrowed.cache)),
    );
  }

  coverage(namespaces: readonly string[]): DigestCoverage {
    return { knownUntil: this.#confirmations.confirmedAt, problem: unreadIn(this.unread(), namespaces)[0]?.message };
  }

  /** `isRefused`: the type's requests are being forbidden now, although a first list has worked. */
  gaps(isRefused: boolean): readonly CoverageGap[] {
    return Array.from(this.#outdated().keys(), (namespace) => {
      return { part: pluralOf(this.type), namespace, isRefused: isRefused || this.#forbidden.has(namespace) };
    });
  }

  unread(): readonly Unread[] {
    const problems = this.#outdated();
    for (const [namespace, { own, borrowed }] of this.#caches) {
      const problem = problems.has(namespace) ? undefined : (undecodableIn(own) ?? undecodableIn(borrowed?.cache));
      if (problem !== undefined) problems.set(namespace, `${this.#name} ${problem}`);
    }
    return Array.from(problems, ([namespace = null, message]) => ({
      what: pluralOf(this.type),
      namespace,
      required: true,
      message,
    }));
  }

  get #name(): string {
    return `the cache of ${resourceName(this.type)}`;
  }

  /** Returns why the objects of a namespace are missing or out of date. */
  #outdated(): Map<string | undefined, string> {
    const problems = new Map(this.#denied);
    for (const [namespace, { own, handler, borrowed }] of this.#caches) {
      const problem = whyOutdated(own, handler) ?? (borrowed && whyOutdated(borrowed.cache, borrowed.handler));
      if (problem !== undefined) problems.set(namespace, `${this.#name} ${problem}`);
    }
    if (problems.size + this.#caches.size === 0) problems.set(undefined, `${this.#name} has not started yet`);
    const failure = this.whyUnconfirmed(2);
    if (problems.size === 0 && failure !== undefined)
      problems.set(undefined, `${this.#name} is not up to date: ${failure}`);
    return problems;
  }

  /** Returns why the last confirmation failed, provided that at least this many have failed in a row. */
  whyUnconfirmed(failures: number): string | undefined {
    return this.#confirmations.problemAfter(failures);
  }

  /** Checks the objects behind a finding against a live read, in case our watch missed a change. Never rejects. */
  confirm(signal: AbortSignal): Promise<void> {
    return (this.#confirming ??= this.#confirmations.confirm(signal).finally(() => (this.#confirming = undefined)));
  }

  /** Returns the cache that has this object now. */
  #cacheWith({ metadata }: Digest): Pick<Informer, "relist"> | undefined {
    const { own, borrowed } = this.#caches.get(metadata.namespace) ?? this.#caches.get(undefined) ?? {};
    const [digest, pod] = [own?.lister.get(metadata), borrowed?.cache.lister.get(metadata)];
    if (digest?.metadata.uid === metadata.uid && !isUndecodable(digest)) return own;
    return pod?.metadata.uid === metadata.uid && this.#options.jobPods?.isUnscheduled(pod)
      ? borrowed?.cache
      : undefined;
  }

  #onEvent(event: InformerEvent<Digest>): void {
    const object = event.object as Digest;
    const isLive = event.cause === "watch";
    const isReadable = !isUndecodable(object);
    const old = event.type === "update" ? (event.old as Digest) : undefined;
    if (old && (old.metadata.uid !== object.metadata.uid || !isReadable)) this.#remove(old, false);
    if (isLive && event.type !== "delete" && object.workload?.account !== old?.workload?.account)
      this.#options.onNewAccount?.();
    if (event.type === "delete") this.#remove(object, isLive);
    else if (isReadable) this.#set(object, isLive);
  }

  #set(object: Digest, isLive: boolean, at: number = this.#options.env.clock.now()): void {
    this.#options.observer.set(this.type, object, { at, isLive });
  }

  #remove(object: Digest, isLive: boolean, at: number = this.#options.env.clock.now()): void {
    // A pod whose label has changed moves between two caches, and the other may have received it first.
    if (this.#cacheWith(object)) return;
    this.#options.observer.remove(this.type, object, { at, isLive });
  }
}

type ScopeInformer = Informer<Digest> | Informer<Pod>;

function hasError(cache: ScopeInformer): boolean {
  return cache.status().lastError !== undefined;
}

/** Returns the rest of a sentence that starts with "the cache of TYPE", or undefined if the cache is fine. */
function whyOutdated(cache: ScopeInformer, handler: HandlerRegistration): string | undefined {
  const { lastError } = cache.status();
  if (lastError !== undefined) return `is not up to date: ${lastError}`;
  return handler.hasSynced() ? undefined : "has not synced yet";
}

function undecodableIn(cache: ScopeInformer | undefined): string | undefined {
  const undecodable = cache?.lister.listUndecodable?.()[0];
  return undecodable && `cannot decode ${undecodable.object.metadata.name}: ${undecodable.why}`;
}

/**
 * Returns options for a cheap list that fails if the informer's would. It avoids a consistent read with a selector,
 * which scans etcd before Kubernetes 1.31.
 */
function trialListOptions(scope: Scope): ListOptions {
  if (!scope.fieldSelector) return scope;
  return { ...scope, fieldSelector: `${NO_OBJECTS},${scope.fieldSelector}`, resourceVersion: "0" };
}
