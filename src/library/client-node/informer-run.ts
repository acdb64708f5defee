// One period in which an informer runs: its connection, its cache, and the translation into client-node's events.
//
// A cache can only run once. So when an application stops its informer and starts it again, a new cache takes over the
// objects and the version of the old one, and the handlers only hear about what has changed since.
import { errorFields, type Meter, noopTracer, StalewatchError } from "../base/index.ts";
import { Informer, type InformerEvent, uniqueCacheName } from "../cache/index.ts";
import { auditEveryMsOf, OwnCacheState } from "../controller/index.ts";
import {
  isExpired,
  isVersionTooLarge,
  type KubeObject,
  type ListPage,
  type Resource,
  type Scope,
} from "../kube/index.ts";
import { publishProgram } from "../telemetry/index.ts";
import type { MakeInformerOptions } from "./api.ts";
import { applicationError, isReported } from "./application-error.ts";
import type { ApplicationList } from "./application-list.ts";
import { originalOf } from "./cached-form.ts";
import type { Connect, InformerConnection } from "./connections.ts";
import type { ApplicationEnv } from "./settings.ts";
import { shareTelemetry } from "./shared-telemetry.ts";

export type InformerVerb = "add" | "update" | "delete" | "connect" | "error";

/** What an informer caches, and how it gets there. */
export interface InformerTarget {
  /** Its `read` must return the `cachedForm`. */
  readonly resource: Resource;
  readonly scope: Scope;
  readonly connect: Connect;
  /** Without it, the client lists. */
  readonly list?: ApplicationList;
  /** Whether a failed first list rejects `start` instead of being an `error` event, as in client-node 0.x. */
  readonly rejectsFailedStart?: boolean;
}

export interface InformerRunOptions extends InformerTarget, Pick<MakeInformerOptions, "program" | "auditEvery"> {
  readonly env: ApplicationEnv;
  /** Resolves with the cache whose objects the handlers know, once the run before this one has ended. */
  readonly previous: Promise<Informer | undefined>;
  /** Whether to watch from the previous cache's version, instead of listing. */
  readonly resumes: boolean;
  readonly onSynced: (cache: Informer) => void;
  readonly emit: (verb: InformerVerb, value?: unknown) => void;
}

/** A watch gets this long to reach a version that a reconcile waits for, as in a new leader's catch-up. */
const RELIST_AFTER_MS = 500;

/**
 * client-node 2 replaces a frozen watch after 30 s, and its replacement must not be slower. A trial that finds a missed
 * change takes over after one more second.
 */
const TRIAL_DELAY = { ms: 28_000, jitterMs: 1_000 };

/** The codes of errors that no retry can fix. */
const MISTAKES: ReadonlySet<string> = new Set(["BAD_ARGUMENTS", "BAD_SELECTOR"]);

/** The running caches of each registry, whose names must differ. */
const running: WeakMap<Meter, Set<Informer>> = new WeakMap();

/** Where each cache has its last list from. Its version means nothing at another address. */
const addresses: WeakMap<Informer, string | undefined> = new WeakMap();

/** Runs from its construction until `stop`, or until a mistake in the informer's arguments shows. */
export class InformerRun {
  /** Rejects if the `KubeConfig` is unusable. */
  readonly cache: Promise<Informer>;
  /** Never rejects. */
  readonly ended: Promise<void>;
  readonly #options: InformerRunOptions;
  readonly #created: PromiseWithResolvers<Informer> = Promise.withResolvers();
  readonly #stopped: AbortController = new AbortController();
  readonly #failed: AbortController = new AbortController();
  /** Set while a caller waits for the first list, or for the retry after an error. */
  #attempt: PromiseWithResolvers<void> | undefined;
  /** Cleared once the handlers have received the first list. */
  #previous: Informer | undefined;
  #cache: Informer | undefined;
  #hasSynced = false;
  /** The last attempt has ended with an error that the application has heard of. */
  #isFailing = false;
  #connection: "connecting" | "open" | "interrupted" = "interrupted";

  constructor(options: InformerRunOptions) {
    this.#options = options;
    this.cache = this.#created.promise;
    this.cache.catch(() => {}); // `failed` has the error too
    this.ended = this.#run().catch((thrown: unknown) => this.#fail(thrown));
  }

  /** Aborts with an error that no retry can fix. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /**
   * Resolves once the handlers have the first list, a request has failed, or the run has ended. After an error, it waits
   * for the retry, because programs take a `start` without another error for the end of an outage. Rejects with the
   * reason of `failed`, and see `rejectsFailedStart`.
   */
  whenAttempted(): Promise<void> {
    if (this.#hasSynced && !this.#isFailing) return Promise.resolve();
    return (this.#attempt ??= Promise.withResolvers()).promise;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Replaces the current watch. A list or a backoff goes on. */
  watchAgain(): void {
    this.#cache?.watchAgain();
  }

  async #run(): Promise<void> {
    const { connect, env, program } = this.#options;
    this.#previous = await this.#options.previous;
    const connection = await connect(env, () => this.#moved());
    const name = publishProgram(env.meter, program, undefined) ?? "informer";
    const telemetry = shareTelemetry(name, { ...env, tracer: noopTracer });
    const caches = running.getOrInsertComputed(env.meter, () => new Set());
    const cache = this.#createCache(
      connection,
      uniqueCacheName(name, this.#options.resource, this.#options.scope, caches),
    );
    this.#cache = cache;
    caches.add(cache);
    const registration = cache.addHandler((event) => this.#changed(event, cache));
    cache
      .when(() => registration.hasSynced())
      .then(
        () => this.#synced(cache),
        () => {}, // stopped before the first list
      );
    this.#created.resolve(cache);
    try {
      await cache.run({ signal: this.#stopped.signal });
    } finally {
      caches.delete(cache);
      this.#endAttempt();
      await connection.close();
      await (await telemetry).release();
    }
  }

  #createCache(connection: InformerConnection, name: string): Informer {
    const { resource, scope, list, env, auditEvery } = this.#options;
    const cache: Informer = new RelistingInformer(
      {
        client: connection.client,
        resource,
        scope,
        name,
        env,
        trialDelay: list && TRIAL_DELAY,
        list: (signal) => this.#list(cache, connection, signal),
        connection: { opened: () => this.#opened(), interrupted: (thrown) => this.#interrupted(thrown) },
      },
      env,
    );
    OwnCacheState.follow(cache, env, auditEveryMsOf(auditEvery, "BAD_ARGUMENTS"));
    return cache;
  }

  async *#list(
    cache: Informer,
    connection: InformerConnection,
    signal: AbortSignal,
  ): AsyncIterable<ListPage<KubeObject>> {
    const { resource, scope, list, resumes, env } = this.#options;
    this.#connecting();
    const address = connection.address();
    addresses.set(cache, address);
    const previous = resumes ? this.#previous : undefined;
    if (previous && addresses.get(previous) === address) {
      yield { items: previous.lister.list(), resourceVersion: previous.lastStoreSyncResourceVersion(), last: true };
      return;
    }
    try {
      yield* list?.pages(connection, env, signal) ?? connection.client.list(resource, { ...scope, signal });
    } catch (thrown) {
      if (thrown instanceof StalewatchError && MISTAKES.has(thrown.code)) this.#fail(thrown);
      throw thrown;
    }
  }

  #moved(): void {
    this.#cache?.relist("verification");
  }

  #changed(event: InformerEvent<KubeObject>, cache: Informer): void {
    const { emit, onSynced } = this.#options;
    const { type, object, cause } = event;
    if (cause === "list") onSynced(cache);
    if (type === "delete") return emit("delete", originalOf(object));
    const old = type === "update" ? event.old : this.#previous?.lister.get(object.metadata);
    if (old && old.metadata.uid === object.metadata.uid) {
      // After an etcd restore, the same version may have other contents.
      if (cause === "relist" || old.metadata.resourceVersion !== object.metadata.resourceVersion)
        emit("update", originalOf(object));
      return;
    }
    if (old) emit("delete", originalOf(old));
    emit("add", originalOf(object));
  }

  #synced(cache: Informer): void {
    const { emit, onSynced } = this.#options;
    onSynced(cache);
    for (const old of this.#previous?.lister.list() ?? [])
      if (!cache.lister.get(old.metadata)) emit("delete", originalOf(old));
    this.#previous = undefined;
    this.#hasSynced = true;
    this.#isFailing = false;
    this.#endAttempt();
  }

  /** As in client-node, a list and the watch after it count as one connection. */
  #connecting(): void {
    if (this.#connection === "connecting") return;
    this.#connection = "connecting";
    this.#options.emit("connect");
  }

  #opened(): void {
    this.#connecting();
    this.#connection = "open";
    this.#isFailing = false;
    if (this.#hasSynced) this.#endAttempt();
  }

  /** An open watch that breaks is no error, because we resume it. If that fails, the next request reports why. */
  #interrupted(thrown: unknown): void {
    const isRoutine = thrown === undefined || isExpired(thrown) || isVersionTooLarge(thrown);
    const hasFailed = !isRoutine && this.#connection !== "open";
    // client-node has a `connect` event for each attempt, and programs take a long gap between them for a frozen watch.
    if (hasFailed) this.#connecting();
    this.#connection = "interrupted";
    this.#isFailing = hasFailed && isReported(thrown);
    const rejected = hasFailed && !this.#hasSynced && this.#options.rejectsFailedStart ? this.#attempt : undefined;
    rejected?.reject(applicationError(thrown));
    if (hasFailed || this.#hasSynced) this.#endAttempt();
    if (this.#isFailing && !rejected) this.#options.emit("error", applicationError(thrown));
  }

  #endAttempt(): void {
    this.#attempt?.resolve();
    this.#attempt = undefined;
  }

  #fail(thrown: unknown): void {
    const { env, emit } = this.#options;
    this.#created.reject(thrown);
    this.#failed.abort(thrown);
    this.stop();
    if (this.#attempt) return this.#attempt.reject(thrown);
    env.log.error("Informer has stopped", errorFields(thrown));
    emit("error", thrown);
  }
}

/**
 * The gate reads the current version after a write without a usable response, and waits for the cache to reach it. A
 * quiet watch only gets there with its next bookmark, up to a minute later. That's too slow for `recordWrite`, whose
 * function may never return the object, so this cache lists instead.
 */
class RelistingInformer extends Informer {
  readonly #env: ApplicationEnv;

  constructor(options: ConstructorParameters<typeof Informer<KubeObject>>[0], env: ApplicationEnv) {
    super(options);
    this.#env = env;
  }

  override async readVersion(signal: AbortSignal): Promise<string> {
    const version = await super.readVersion(signal);
    const relist = this.#env.clock.setTimer(() => this.relist("verification"), RELIST_AFTER_MS);
    const cancel = (): void => relist.cancel();
    this.whenAtVersion(version).then(cancel, cancel);
    return version;
  }
}
