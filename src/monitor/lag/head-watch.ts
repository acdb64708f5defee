import { type Env, messageOf, StalewatchError, type Timer } from "../../runtime/base/index.ts";
import {
  type HeadCounters,
  headCounters,
  type HeadRestartReason,
  reasonOf,
  Retries,
  StuckVersion,
  WatchLog,
} from "../../runtime/cache/index.ts";
import {
  isComparableVersion,
  isExpired,
  type KubeObject,
  type ListerWatcher,
  type ListOptions,
  probeOptions,
  type Resource,
  resourceName,
  type Scope,
  versionsOf,
  type WatchEvent,
} from "../../runtime/kube/index.ts";
import { CacheFeed, versionOf } from "./cache-feed.ts";
import { countBefore, HeadTable, type ReadSource } from "./head-table.ts";
import { versionsInRefusal, WATCH_CACHE_WAIT_MS, WatchCache } from "./watch-cache.ts";

/** The API server sends a bookmark about this long before the timeout of a watch (k8s.io/apiserver, storage/cacher). */
const CLOSING_BOOKMARK_MS = 2_000;
/** A read that is sent this long before the closing bookmark is included in it. */
const READ_BEFORE_BOOKMARK_MS = 750;
/** A watch that is cut short still needs time for a read before its closing bookmark. */
const SHORTEST_TIMEOUT_SECONDS = 4;
/** A watch that ends sooner is not restarted immediately. */
const SHORT_WATCH_MS = 1_000;

export interface HeadWatchOptions {
  readonly client: ListerWatcher;
  readonly resource: Resource;
  /** Defaults to all objects of the type. Must include the scope of the caches to evaluate. */
  readonly scope?: Scope;
  /** Interval between consistent reads. 0 disables them, and lag has no upper bound. */
  readonly probeIntervalMs: number;
  readonly env: Env;
}

/**
 * Fills a head table from a watch of its own, which decodes only versions and stores no objects. That watch is closed while a busy cache
 * of this process feeds the table (`CacheFeed`).
 *
 * Each watch resumes where the last one ended, or the table contains a gap. A watch lasts slightly longer than the probe interval, so
 * that the bookmark at its end confirms the last read. This also limits how long a dead connection stays unnoticed. Only the signal ends
 * a head watch.
 */
export class HeadWatch {
  readonly resource: Resource;
  readonly scope: Scope;
  readonly table: HeadTable;
  readonly probeIntervalMs: number;
  readonly watchCache: WatchCache;
  /** Pass it to `observeWatches` of the caches with this type and scope. */
  readonly feed: CacheFeed;
  readonly #options: HeadWatchOptions;
  readonly #counters: HeadCounters;
  readonly #retries: Retries;
  readonly #stuckVersion: StuckVersion = new StuckVersion();
  readonly #log: WatchLog;
  /** Aborted by a restart. Reads continue when the API server ends the watch. */
  #attempt = new AbortController();
  /** How long the next watch lasts: a random time, until the last confirmed read must be replaced, or a full probe interval. */
  #nextTimeout: "random" | "rest" | "full" = "random";
  /** When the last read was sent. */
  #readAt = Number.NEGATIVE_INFINITY;
  #doubt: string | undefined = "the API server has not responded yet";
  #readFailure: string | undefined;
  #hasGap = false;
  /** Versions of caches below the start of the table. */
  #uncovered: ((newest: bigint) => bigint)[] = [];

  constructor(options: HeadWatchOptions) {
    const { resource, scope = {}, probeIntervalMs, env } = options;
    this.resource = versionsOf(resource);
    this.scope = scope;
    this.table = new HeadTable({ keepsReads: probeIntervalMs > 0 });
    this.probeIntervalMs = probeIntervalMs;
    this.watchCache = new WatchCache(this.table);
    this.feed = new CacheFeed(this.table, env.clock, (thrown) => this.#feedFailed(thrown));
    this.#options = options;
    this.#counters = headCounters(env.meter, resource);
    this.#retries = new Retries(options);
    this.#log = WatchLog.of(options.client, env);
  }

  /** Why the table must not be used now, for example after a broken connection. Undefined if it can be used. */
  get doubt(): string | undefined {
    return this.#doubt;
  }

  /** Why the last probe has failed. */
  get readFailure(): string | undefined {
    return this.#readFailure;
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const stop = (): void => this.#abort(signal.reason);
    signal.addEventListener("abort", stop, { once: true });
    while (!signal.aborted) {
      if (this.#attempt.signal.aborted) this.#attempt = new AbortController();
      const delayMs = await this.#readAndWatch(this.#attempt.signal);
      if (delayMs > 0) await this.#retries.wait(delayMs, signal);
    }
    signal.removeEventListener("abort", stop);
    this.#log.stopped(this, this.resource);
  }

  /** Reads the current version now, because a cache shows signs of a resourceVersion regression. */
  probe(): void {
    const { signal } = this.#attempt;
    this.#read("probe", signal).catch((thrown: unknown) => this.#readFailed(thrown, signal));
  }

  /**
   * Extends the table down to the version of a cache that has just been listed or found. Otherwise, an idle cache could only be
   * evaluated after its next bookmark, which can take a minute. `cacheVersion` receives the newest version of the table.
   */
  cover(cacheVersion: (newest: bigint) => bigint): void {
    this.#uncovered.push(cacheVersion);
    // In doubt, the table may contain a history that a restore has removed. The next read decides.
    if (this.#doubt === undefined && this.#extend()) this.#abort();
  }

  /** Returns the delay before the next call. */
  async #readAndWatch(signal: AbortSignal): Promise<number> {
    try {
      if (this.#doubt !== undefined) await this.#begin(signal);
      return await (this.feed.isFeeding ? this.#followCache() : this.#watch(signal));
    } catch (thrown) {
      return signal.aborted ? 0 : this.#failed(thrown);
    }
  }

  async #begin(signal: AbortSignal): Promise<void> {
    const version = await this.#read("list", signal);
    this.#retries.succeeded();
    if (this.#hasGap) this.table.skipTo(version, this.#options.env.clock.monotonic());
    this.#hasGap = false;
    this.#doubt = undefined;
    this.#extend();
  }

  /** Returns true if the watch has to resume from an older version. */
  #extend(): boolean {
    const { newest } = this.table;
    const versions = this.#uncovered.map((cacheVersion) => cacheVersion(newest));
    this.#uncovered = [];
    const isExtended = versions.filter((version) => this.table.extendTo(version)).length > 0;
    // A short watch confirms the cache sooner.
    if (isExtended) this.#nextTimeout = "random";
    return isExtended;
  }

  async #followCache(): Promise<number> {
    const { clock } = this.#options.env;
    await this.feed.whileFeeding(() => {
      if (clock.monotonic() >= this.#readAt + this.probeIntervalMs) this.probe();
      return { last: this.#readAt, next: this.#readAt + this.probeIntervalMs };
    });
    return 0;
  }

  async #watch(attempt: AbortSignal): Promise<number> {
    const { client, env } = this.#options;
    // Reads continue when a cache takes over.
    const signal = AbortSignal.any([attempt, this.feed.offer()]);
    const timeoutSeconds = this.#timeoutSeconds();
    const startedAt = env.clock.monotonic();
    const resourceVersion = String(this.table.position);
    const stopProbes = this.#probePeriodically(timeoutSeconds, attempt);
    const failed = (thrown?: unknown): void => {
      const durationMs = env.clock.monotonic() - startedAt;
      this.#hasGap ||= this.#stuckVersion.failed(String(this.table.position), durationMs, thrown);
    };
    try {
      const options = { ...this.scope, resourceVersion, timeoutSeconds, signal };
      for await (const events of client.watch(this.resource, options)) {
        if (signal.aborted) return 0;
        for (const event of events) this.#record(event);
      }
    } catch (thrown) {
      if (signal.aborted) return 0;
      failed(thrown);
      throw thrown;
    } finally {
      stopProbes();
      if (signal.aborted && !attempt.aborted) this.#nextTimeout = "rest";
    }
    if (signal.aborted || env.clock.monotonic() - startedAt >= SHORT_WATCH_MS) return 0;
    failed();
    this.feed.stop();
    // The next read ends the gap.
    if (this.#hasGap) this.#doubt = `watches from version ${resourceVersion} end immediately`;
    return this.#retries.delayAfter();
  }

  #timeoutSeconds(): number {
    const { env, probeIntervalMs } = this.#options;
    if (probeIntervalMs === 0) return 300 + Math.floor(env.random() * 300);
    const full = Math.ceil((probeIntervalMs + CLOSING_BOOKMARK_MS) / 1_000);
    const shortest = Math.min(full, SHORTEST_TIMEOUT_SECONDS);
    const kind = this.#nextTimeout;
    this.#nextTimeout = "full";
    if (kind === "full") return full;
    // Many watches start together. A random first timeout spreads their reads, which would otherwise wait for one another.
    if (kind === "random") return shortest + Math.floor(env.random() * (full - shortest + 1));
    const { reads = [], position = 0n } = this.table.view() ?? {};
    const confirmedAt = reads[countBefore(reads, ({ version }) => version <= position) - 1]?.sentAt ?? -Infinity;
    const restMs = confirmedAt + full * 1_000 + CLOSING_BOOKMARK_MS - env.clock.monotonic();
    return Math.max(shortest, Math.min(full, Math.floor(restMs / 1_000)));
  }

  /** Sends a read shortly before the closing bookmark. Returns a function that stops further reads. */
  #probePeriodically(timeoutSeconds: number, signal: AbortSignal): () => void {
    if (this.#options.probeIntervalMs === 0) return () => {};
    const { clock } = this.#options.env;
    let timer: Timer;
    const start = (delayMs: number): void => {
      timer = clock.setTimer(() => {
        start(this.probeIntervalMs);
        this.#read("probe", signal).catch((thrown: unknown) => this.#readFailed(thrown, signal));
      }, delayMs);
    };
    start(timeoutSeconds * 1_000 - CLOSING_BOOKMARK_MS - READ_BEFORE_BOOKMARK_MS);
    return () => timer.cancel();
  }

  #record(event: WatchEvent<KubeObject>): void {
    const version = versionOf(event);
    if (!isComparableVersion(version)) throw this.#invalidVersion("event", version);
    if (event.type === "BOOKMARK") this.table.bookmark(version);
    else this.table.event(version, this.#options.env.clock.monotonic());
  }

  async #read(source: ReadSource, signal: AbortSignal): Promise<string> {
    const { env } = this.#options;
    const newestBefore = this.table.newest;
    const sentAt = env.clock.monotonic();
    this.#readAt = sentAt;
    const { etcd: version, cached } = await this.#consistentVersion(signal);
    const answeredAt = env.clock.monotonic();
    const outcome = this.table.read({ version, sentAt, answeredAt, source, newestBefore });
    if (outcome === "invalid") throw this.#invalidVersion("list", version);
    if (outcome === "rewind") {
      this.#log.note("warn", "resourceVersion regression", this.resource, { from: String(newestBefore), to: version });
      // The API server silently accepts a watch from a version that no longer exists.
      if (source === "list") this.#counters.restarts.rewind.inc();
      else this.#restart("rewind");
    }
    this.#readFailure = undefined;
    this.#log.recovered(this, this.resource);
    if (this.probeIntervalMs === 0) return version;
    // Only a read that has timed out on the watch cache costs a second request.
    if (cached === undefined && answeredAt - sentAt < WATCH_CACHE_WAIT_MS)
      this.watchCache.observe(undefined, answeredAt);
    else this.#observeWatchCache(version, cached, signal).catch((thrown: unknown) => this.#readFailed(thrown, signal));
    return version;
  }

  /** `cached` is set if the API server has named the version of its watch cache instead of answering. */
  async #consistentVersion(signal: AbortSignal): Promise<{ readonly etcd: string; readonly cached?: string }> {
    try {
      return { etcd: await this.#listVersion({ isFinal: isRefusal, signal }) };
    } catch (thrown) {
      const versions = versionsInRefusal(thrown);
      if (!versions) throw thrown;
      return versions;
    }
  }

  async #observeWatchCache(etcd: string, known: string | undefined, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.env;
    const sentAt = clock.monotonic();
    const cached = known ?? (await this.#listVersion({ resourceVersion: "0", signal }));
    const receivedAt = clock.monotonic();
    const isBehind = isComparableVersion(cached) && BigInt(cached) < BigInt(etcd);
    this.watchCache.observe(isBehind ? { version: BigInt(cached), sentAt, receivedAt } : undefined, receivedAt);
  }

  async #listVersion(options: ListOptions): Promise<string> {
    for await (const page of this.#options.client.list(this.resource, {
      ...probeOptions(this.resource, this.scope),
      ...options,
    }))
      return page.resourceVersion;
    return "";
  }

  #restart(reason: HeadRestartReason): void {
    this.#counters.restarts[reason].inc();
    this.#abort();
  }

  #abort(reason?: unknown): void {
    this.feed.stop();
    this.#attempt.abort(reason);
  }

  /** The API server may have been restored, which the next read decides. The cache counts and logs its own failure. */
  #feedFailed(thrown: unknown): void {
    this.#doubt = messageOf(thrown);
    this.#abort();
  }

  #failed(thrown: unknown): number {
    const reason = restartReasonOf(thrown);
    // Reads that were sent before the failure may return versions from before a restore.
    this.#restart(reason);
    this.#hasGap ||= reason !== "unreachable";
    this.#doubt = messageOf(thrown);
    this.#log.failed(this, this.resource, thrown);
    return this.#retries.delayAfter(thrown);
  }

  #readFailed(thrown: unknown, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#readFailure = messageOf(thrown);
    this.#counters.listFailures[reasonOf(thrown)].inc();
    this.#log.failed(this, this.resource, thrown);
  }

  #invalidVersion(source: string, version: string): StalewatchError {
    const what = `${source} ${resourceName(this.resource)}: resourceVersion "${version}" is not a number`;
    return new StalewatchError("INVALID_RESOURCE_VERSION", what);
  }
}

function isRefusal(thrown: unknown): boolean {
  return versionsInRefusal(thrown) !== undefined;
}

function restartReasonOf(thrown: unknown): HeadRestartReason {
  if (isExpired(thrown)) return "expired";
  return thrown instanceof StalewatchError && thrown.code === "INVALID_RESOURCE_VERSION"
    ? "decode_error"
    : "unreachable";
}
