import {
  Deadline,
  type Env,
  messageOf,
  noopLog,
  noopMeter,
  Supervisor,
  whenAborted,
} from "../../../library/base/index.ts";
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
import { noResponse, asUnreadable } from "../discovered/exclusions.ts";
import { cacheName, scopesOf } from "../scopes.ts";
import type { DigestCoverage, DigestObserver } from "../source.ts";
import type { UnreadableType } from "../unchecked.ts";
import { pluralOf, type Unread, unreadIn } from "../unread.ts";
import type { WatchSlot } from "../discovered/watch-slots.ts";
import { WaitConfirmer, listFirst } from "./confirmations.ts";
import type { JobPods } from "./job-pods.ts";

export interface DigestCacheOptions {
  readonly client: ListerWatcher;
  readonly observer: DigestObserver;
  readonly namespaces: readonly string[];
  readonly keptLabels: KeptLabels;
  /** If set, the scheduler's built-in profile gets the pods of Jobs from here, and its own watches leave them out. */
  readonly jobPods?: JobPods;
  /**
   * Set for a discovered type. Its cache emits no metrics or logs, and the observer gets all of its objects or none.
   * When something goes wrong, it loses its slot, whereas a requested type is reported as unread.
   */
  readonly slot?: WatchSlot;
  /** Called when a watch delivers a workload that is new, or whose ServiceAccount has changed. */
  readonly onNewAccount?: () => void;
  readonly env: Env;
}

/** The caches of one scope. No object belongs in both. */
interface ScopeCaches {
  readonly own: Informer<Digest>;
  /** The pod cache that the Job checks already run, and our handler on it. */
  readonly borrowed: { readonly cache: Informer<Pod>; readonly handler: HandlerRegistration } | undefined;
}

/** The `name` label on these caches' metrics. */
const CACHE_NAME = "stalewatch-profiles";

/** How long to wait before repeating a failed trial list. A forbidden one doesn't schedule a retry. */
const RETRY_MS = 45_000;
/** The time limit for one round of live reads of a discovered type. */
const CONFIRM_TIMEOUT_MS = 10_000;
/** A discovered type loses its slot after this many failed confirmations in a row: about a minute, with two relists. */
const MAX_FAILED_CONFIRMATIONS = 12;

/**
 * Runs the informers for one type, one per namespace or one for the cluster, and passes each object's digest to the
 * observer.
 *
 * There are two lifecycles. A type that the user asked for, such as Certificates, uses `open`, `recover` and `close`.
 * If we can't list it, it stays and is reported as unread, because the user expects it to be checked. A type that we
 * merely discovered uses `runInSlot`, and is dropped when it causes trouble (see watch-slots.ts). Either way, `close`
 * removes the type from the observer.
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
  readonly #stop: AbortController = new AbortController();
  readonly #tasks: Supervisor;
  readonly #confirmations: WaitConfirmer;
  #confirming: Promise<void> | undefined;
  /** Whether the observer has received the type. */
  #isDelivered = false;
  /** When to repeat a first list that has failed, on the monotonic clock. */
  #retryAt: number = Number.POSITIVE_INFINITY;
  /** The wall time since which the type has been unreadable. `recover` clears it once the type can be read again. */
  #failingSince: number | undefined;

  constructor(type: ProfiledType, options: DigestCacheOptions) {
    this.type = type;
    this.#options = options;
    this.#tasks = new Supervisor(AbortSignal.any([this.#stop.signal, ...(options.slot ? [options.slot.signal] : [])]));
    this.#resource = digestResource(type, options.keptLabels);
    this.#confirmations = new WaitConfirmer({
      ...options,
      type,
      resource: this.#resource,
      relist: (object) => this.#cacheWith(object)?.relist("verification"),
      clock: options.env.clock,
    });
    if (!options.slot) this.#deliver();
  }

  /** Whether part of the type is missing, and only for lack of a permission. */
  get isForbidden(): boolean {
    return this.#forbidden.size > 0 && this.#forbidden.size === this.#denied.size;
  }

  get isDelivered(): boolean {
    return this.#isDelivered;
  }

  /** Runs the informers of a discovered type, instead of `open` and `close`. Resolves when the slot has ended. */
  async runInSlot({ signal }: WatchSlot): Promise<void> {
    for (const scope of scopesOf(this.type, this.#options.namespaces))
      this.#caches.set(scope.namespace, this.#start(scope));
    // They reject only after the abort.
    await Promise.allSettled(Array.from(this.#caches.values(), ({ own }) => own.whenSynced(signal)));
    if (!signal.aborted) this.#deliver();
    await whenAborted(signal);
    await this.close();
    await this.#confirming;
  }

  /** Passes the type and all its objects to the observer in one step, so that no report has only some of them. */
  #deliver(): void {
    this.#options.observer.addType(this.type);
    this.#isDelivered = true;
    for (const { own } of this.#caches.values())
      for (const object of own.lister.list()) this.#set(object as Digest, false);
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
    const { client, namespaces, slot } = this.#options;
    const env = slot ? { ...this.#options.env, meter: noopMeter, log: noopLog } : this.#options.env;
    const { namespace } = scope;
    const name = cacheName(namespaces, namespace, CACHE_NAME);
    const borrowed = this.#borrow(namespace);
    const rest = borrowed ? { ...scope, labelSelector: `!${JOB_NAME_LABEL}` } : scope;
    const own = new Informer({ client, resource: this.#resource, scope: rest, name, env });
    own.addHandler((event) => this.#onEvent(event));
    this.#tasks.start((stop) => own.run({ signal: stop }));
    return { own, borrowed };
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

  async close(): Promise<void> {
    this.#stop.abort();
    for (const { borrowed } of this.#caches.values()) borrowed?.handler.remove();
    if (this.#isDelivered) this.#options.observer.removeType(this.type);
    this.#isDelivered = false;
    await this.#tasks.ended();
  }

  /** Whether each informer has synced or failed. */
  get isSettled(): boolean {
    return [...this.#caches.values()].every(
      ({ own, borrowed }) =>
        (own.hasSynced() || hasError(own)) && (!borrowed || borrowed.handler.hasSynced() || hasError(borrowed.cache)),
    );
  }

  get confirmedAt(): number {
    return this.#confirmations.confirmedAt;
  }

  coverage(namespaces: readonly string[]): DigestCoverage {
    return { knownUntil: this.confirmedAt, problem: unreadIn(this.unread(), namespaces)[0]?.message };
  }

  unread(): readonly Unread[] {
    const cache = `the cache of ${resourceName(this.type)}`;
    const problems = new Map(this.#denied);
    for (const [namespace, { own, borrowed }] of this.#caches) {
      const problem =
        whyUnread(own, own.hasSynced()) ?? (borrowed && whyUnread(borrowed.cache, borrowed.handler.hasSynced()));
      if (problem !== undefined) problems.set(namespace, `${cache} ${problem}`);
    }
    if (problems.size + this.#caches.size === 0) problems.set(undefined, `${cache} has not started yet`);
    const failure = this.#confirmations.problemAfter(2);
    if (problems.size === 0 && failure !== undefined) problems.set(undefined, `${cache} is not up to date: ${failure}`);
    return Array.from(problems, ([namespace = null, message]) => ({
      what: pluralOf(this.type),
      namespace,
      required: true,
      message,
    }));
  }

  /** Checks the objects behind a finding against a live read, in case our watch missed a change. Never rejects. */
  async confirm(signal: AbortSignal): Promise<void> {
    const { slot } = this.#options;
    if (!slot) return await this.#confirmations.confirm(signal);
    if (!this.#isDelivered) return undefined;
    this.#confirming ??= this.#confirmInSlot(slot, signal).finally(() => (this.#confirming = undefined));
    return await this.#confirming;
  }

  async #confirmInSlot(slot: WatchSlot, signal: AbortSignal): Promise<void> {
    using deadline = new Deadline(this.#options.env.clock, signal);
    await this.#confirmations.confirm(deadline.set(CONFIRM_TIMEOUT_MS, () => noResponse(CONFIRM_TIMEOUT_MS)).signal);
    const problem = this.#confirmations.problemAfter(MAX_FAILED_CONFIRMATIONS);
    if (problem !== undefined) slot.exclude(asUnreadable(`its cache is not up to date: ${problem}`));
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

  #isOpen(): boolean {
    return this.#isDelivered && !this.#tasks.signal.aborted;
  }

  #set(object: Digest, isLive: boolean, at: number = this.#options.env.clock.now()): void {
    if (this.#isOpen()) this.#options.observer.set(this.type, object, { at, isLive });
  }

  #remove(object: Digest, isLive: boolean, at: number = this.#options.env.clock.now()): void {
    // A pod whose label has changed moves between two caches, and the other may have received it first.
    if (!this.#isOpen() || this.#cacheWith(object)) return;
    this.#options.observer.remove(this.type, object, { at, isLive });
  }
}

type ScopeInformer = Informer<Digest> | Informer<Pod>;

function hasError(cache: ScopeInformer): boolean {
  return cache.status().lastError !== undefined;
}

/** Returns the rest of a sentence that starts with "the cache of TYPE", or undefined if the cache is fine. */
function whyUnread(cache: ScopeInformer, hasSynced: boolean): string | undefined {
  const { lastError } = cache.status();
  if (lastError !== undefined) return `is not up to date: ${lastError}`;
  if (!hasSynced) return "has not synced yet";
  const undecodable = cache.lister.listUndecodable?.()[0];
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
