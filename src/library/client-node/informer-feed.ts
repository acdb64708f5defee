import {
  type Clock,
  type Env,
  isRecord,
  messageOf,
  pause,
  sleep,
  StalewatchError,
  unlessAborted,
} from "../base/index.ts";
import type { WatchSource } from "../cache/index.ts";
import {
  ApiError,
  compareVersions,
  type KubeObject,
  type ListPage,
  type Resource,
  resourceName,
  type Scope,
  type WatchEvent,
  type WatchOptions,
} from "../kube/index.ts";
import type { InformerSource, ListedObject } from "./api.ts";
import { BuiltInformer } from "./built-informer.ts";
import { DeclaredResource } from "./declared-resource.ts";
import { InformerWatches } from "./informer-watches.ts";
import { LiveList } from "./live-list.ts";
import { unsupportedVersion } from "./versions.ts";

/** How often we check whether the informer has listed, because it has no event for that. */
const POLL_MS = 100;
/** After this long without a list, we suspect that nobody called `start`, or that the list has no resourceVersion. */
const START_TIMEOUT_MS = 10_000;
/** How often a quiet feed sends a bookmark, because the cache would replace a watch that stays silent. */
const HEARTBEAT_MS = 60_000;
/**
 * An informer reports its previous watch's abort as an error, but only after `start` has opened the next one. We ignore
 * an AbortError within this time of a reconnect.
 */
const LATE_ABORT_MS = 1_000;

type Event = WatchEvent<KubeObject>;

interface Change {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: KubeObject;
}

/**
 * Serves lists and watches from a client-node informer, so that one of our caches can follow it and share its objects.
 *
 * Suppose that a reconcile waits for the Job that it created. The informer gets the event, we pass it on, and only then
 * does our cache release the reconcile. The cache is never ahead of the informer, so the reconcile finds the Job there
 * too.
 *
 * Changes are buffered until the watch takes them. When the informer relists, we drop the buffer and fail the watch
 * with a 410, which makes the cache relist as well.
 */
export class InformerFeed {
  readonly resource: Resource;
  readonly declared: DeclaredResource;
  readonly watches: WatchSource;
  /** Undefined for an informer from `informerSource`, whose reflector knows more than its events show. */
  readonly #observed: InformerWatches | undefined;
  readonly #source: InformerSource;
  readonly #latestVersion: () => string;
  readonly #live: LiveList;
  readonly #clock: Clock;
  readonly #removeListeners: (() => void)[] = [];
  /** Changes that the watch hasn't delivered yet. Undefined while the cache has to list first. */
  #events: Change[] | undefined;
  #hasConnected = false;
  #hasCheckedList = false;
  #lateAbortUntil = Number.NEGATIVE_INFINITY;
  /** Set from an informer error until the informer is restarted or delivers a change. */
  #failure: ApiError | undefined;
  #wake: AbortController = new AbortController();

  /** Throws `BAD_CONTROLLER`. */
  constructor(controller: string, source: InformerSource, env: Pick<Env, "clock" | "log">) {
    const { informer } = requireSource(controller, source);
    this.declared = new DeclaredResource(controller, source, env.log);
    this.resource = this.declared.resource;
    this.#source = source;
    this.#latestVersion = () => informer.latestResourceVersion();
    this.#live = new LiveList(source, this.#latestVersion, env);
    this.#clock = env.clock;
    const built: unknown = informer;
    if (built instanceof BuiltInformer) this.watches = built.watches;
    else {
      this.#observed = new InformerWatches(this.resource, this.#latestVersion, this.#live, env.clock);
      this.watches = this.#observed;
    }
    for (const [verb, type] of [
      ["add", "ADDED"],
      ["update", "MODIFIED"],
      ["delete", "DELETED"],
    ] as const) {
      const listener = (object: ListedObject): void => this.#changed({ type, object: object as KubeObject });
      informer.on(verb, listener);
      this.#removeListeners.push(() => informer.off(verb, listener));
    }
    const connectionHandlers = { connect: () => this.#connected(), error: (error: unknown) => this.#failed(error) };
    for (const verb of ["connect", "error"] as const) {
      informer.on(verb, connectionHandlers[verb]);
      this.#removeListeners.push(() => informer.off(verb, connectionHandlers[verb]));
    }
  }

  /** Undefined for a client-node informer, because its URL is private, and the declared scope might omit a selector. */
  get provenScope(): Scope | undefined {
    const informer: unknown = this.#source.informer;
    return informer instanceof BuiltInformer ? informer.scope : undefined;
  }

  close(): void {
    this.#observed?.close();
    for (const remove of this.#removeListeners.splice(0)) remove();
  }

  /** Call this when a write to this type may or may not have been applied. */
  noteUncertainWrite(): void {
    this.#live.noteUncertainWrite();
  }

  /**
   * Returns a version that covers all writes with an unknown outcome. The feed reaches it once the informer has them.
   */
  async readVersion(signal?: AbortSignal): Promise<string> {
    this.#requireRunning();
    // The list function of an informer takes no signal.
    const version = await unlessAborted(this.#live.version(), signal);
    this.#wake.abort();
    return version;
  }

  async *list(signal: AbortSignal | undefined): AsyncIterable<ListPage<KubeObject>> {
    for await (const _ of this.#untilListed(signal));
    yield { ...this.#contents(), last: true };
  }

  async *watch(options: WatchOptions): AsyncIterable<readonly Event[]> {
    const { signal, sendInitialEvents, onOpen } = options;
    let version = options.resourceVersion;
    if (sendInitialEvents) {
      yield* this.#untilListed(signal);
      const { items, resourceVersion } = this.#contents();
      version = resourceVersion;
      const end = { type: "BOOKMARK", resourceVersion, initialEventsEnd: true } as const;
      yield [...items.map((object) => ({ type: "ADDED", object }) as const), end];
    }
    this.#requireRunning();
    onOpen?.();
    for (;;) {
      signal?.throwIfAborted();
      this.#wake = new AbortController();
      const events = this.#takeEvents();
      version = newest(version, events.at(-1)?.object.metadata.resourceVersion, this.#live.reachedVersion());
      yield [...events, { type: "BOOKMARK", resourceVersion: version, initialEventsEnd: false }];
      await untilWoken(this.#clock, this.#wake, signal);
    }
  }

  /** Waits for the informer's list, and yields empty batches meanwhile so that the watch doesn't look dead. */
  async *#untilListed(signal: AbortSignal | undefined): AsyncIterable<readonly Event[]> {
    const clock = this.#clock;
    const startedAt = clock.monotonic();
    for (this.#requireRunning(); this.#latestVersion() === ""; this.#requireRunning()) {
      const isOverdue = clock.monotonic() - startedAt >= START_TIMEOUT_MS;
      if (isOverdue && !this.#hasConnected)
        throw this.#unavailable("has not listed its objects, so reconciles wait", "call its start()");
      // A slow list looks the same as one without a version, so call the list function ourselves to find out.
      if (isOverdue && !this.#hasCheckedList) {
        this.#hasCheckedList = true;
        this.#verify();
      }
      await sleep(clock, POLL_MS, signal);
      yield [];
    }
  }

  #contents(): Pick<ListPage<KubeObject>, "items" | "resourceVersion"> {
    // If the cache lists although its watch could continue, it suspects that it's stale. We can't make the informer
    // relist, so we compare it with a live list.
    if (this.#events) this.#verify();
    this.#events = [];
    const resourceVersion = newest(this.#latestVersion(), this.#live.reachedVersion());
    const items = this.#source.informer.list() as KubeObject[];
    for (const object of items) this.declared.arrived(object);
    return { items, resourceVersion };
  }

  #verify(): void {
    this.noteUncertainWrite();
    this.readVersion().catch(() => {}); // the cache asks again while a key waits for it
  }

  #takeEvents(): readonly Change[] {
    if (!this.#events) throw new ApiError({ status: 410, reason: "Expired", message: `${this.#subject} lists again` });
    if (this.#events.length === 0) this.#requireRunning();
    return this.#events.splice(0);
  }

  #changed(event: Change): void {
    this.#observed?.changed();
    this.#failure = undefined;
    // An object that has left the selectors arrives as a deletion.
    if (event.type !== "DELETED") this.declared.arrived(event.object);
    this.#events?.push(event);
    this.#wake.abort();
  }

  /**
   * A `connect` with an empty version means that the informer is relisting. We can't pass those events on, because
   * they're unordered and their deletions carry old versions.
   */
  #connected(): void {
    this.#observed?.connected();
    if (this.#hasConnected) this.#lateAbortUntil = this.#clock.monotonic() + LATE_ABORT_MS;
    this.#hasConnected = true;
    this.#failure = undefined;
    if (this.#latestVersion() !== "") return;
    this.#events = undefined;
    this.#live.forget();
    this.#wake.abort();
  }

  #failed(error: unknown): void {
    const mayBeLate = this.#clock.monotonic() < this.#lateAbortUntil;
    this.#lateAbortUntil = Number.NEGATIVE_INFINITY;
    if (mayBeLate && isRecord(error) && error["name"] === "AbortError") return;
    this.#observed?.failed(error);
    // The message of an ApiException continues with the headers and the body of the response.
    const stopped = `has stopped (${messageOf(error).split("\n").slice(0, 2).join(" ")})`;
    // An ApiError can only come from one of our own informers, which restarts by itself.
    this.#failure =
      error instanceof ApiError ? error : this.#unavailable(stopped, 'call its start() again after each "error" event');
    this.#wake.abort();
  }

  #requireRunning(): void {
    if (this.#failure) throw this.#failure;
  }

  #unavailable(what: string, remedy: string): ApiError {
    return new ApiError({ status: 0, reason: "Unreachable", message: `${this.#subject} ${what}`, remedy });
  }

  get #subject(): string {
    return `the informer of ${resourceName(this.resource)}`;
  }
}

async function untilWoken(clock: Clock, wake: AbortController, signal: AbortSignal | undefined): Promise<void> {
  const stop = (): void => wake.abort();
  if (signal?.aborted) return;
  signal?.addEventListener("abort", stop);
  await pause(clock, HEARTBEAT_MS, wake.signal);
  signal?.removeEventListener("abort", stop);
}

function newest(first: string, ...others: readonly (string | undefined)[]): string {
  return others.reduce<string>((a, b) => (b && compareVersions(b, a) !== -1 ? b : a), first);
}

/** `latestResourceVersion` is a public method of `ListWatch`, but the return type of `makeInformer` omits it. */
type Versioned = InformerSource & { readonly informer: { latestResourceVersion(): string } };

function requireSource(controller: string, source: InformerSource): Versioned {
  const { informer, list, resource } = (source ?? {}) as Partial<Versioned>;
  const missing = Object.entries({
    informer: typeof informer?.latestResourceVersion === "function",
    list: typeof list === "function",
    resource: [resource?.group, resource?.version, resource?.kind, resource?.resource].every(
      (part) => typeof part === "string",
    ),
  }).flatMap(([name, isValid]) => (isValid ? [] : name));
  if (missing.length === 0) return source as Versioned;
  if (missing.includes("informer") && typeof informer?.on === "function")
    throw unsupportedVersion(`an informer of controller ${controller} has no latestResourceVersion`);
  throw new StalewatchError(
    "BAD_CONTROLLER",
    `a source of controller ${controller} has no valid ${missing.join(" and ")}`,
    "pass { informer: makeInformer(kubeConfig, path, list), list, resource: { apiVersion, kind } }",
  );
}
