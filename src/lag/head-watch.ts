import { type Env, messageOf, pause, StalewatchError } from "../library/base/index.ts";
import {
  type HeadCounters,
  headCounters,
  type HeadRestartReason,
  reasonOf,
  Retries,
  StuckVersion,
  WatchLog,
} from "../library/cache/index.ts";
import {
  isComparableVersion,
  isExpired,
  type KubeObject,
  type Resource,
  resourceName,
  type Scope,
  versionsOf,
  type WatchEvent,
} from "../library/kube/index.ts";
import { CacheFeed, REACH_READ_MS, SILENCE_MS, eventVersion } from "./cache-feed.ts";
import { type HeadClient, HeadReader, invalidVersion, type ReadRequest, type ReadResult } from "./head-reader.ts";
import { HeadTable } from "./head-table.ts";
import {
  BUSY_INTERVAL_MS,
  CONFIRMING_SECONDS,
  type ProbeInterval,
  WatchProbes,
  watchSeconds,
} from "./probe-schedule.ts";
import { WATCH_CACHE_WAIT_MS, type WatchCache } from "./watch-cache.ts";
import { END_GRACE_MS, WatchLiveness } from "./watch-liveness.ts";

/** A watch that ends sooner is not restarted immediately. */
const SHORT_WATCH_MS = 1_000;
/**
 * A watch that breaks after at least this long is restarted immediately, because a load balancer probably closed it.
 */
const LONG_WATCH_MS = 15_000;
/**
 * How long a watch waits for the read on its connection. That's a second more than the API server waits for its watch
 * cache.
 */
const READ_WAIT_MS = WATCH_CACHE_WAIT_MS + 1_000;
/** Even a short watch waits this long for data, or a slow connection would never deliver any. */
const MIN_IDLE_MS = 40_000;

export interface HeadWatchOptions {
  readonly client: HeadClient;
  readonly resource: Resource;
  /** Defaults to all objects of the type. Must include the scope of the caches to evaluate. */
  readonly scope?: Scope;
  /** Interval between consistent reads. 0 disables them, and lag has no upper bound. Defaults to probes on demand. */
  readonly probeIntervalMs?: ProbeInterval;
  readonly env: Env;
}

/**
 * Fills a head table from its own watch, which only decodes versions and stores no objects. That watch is closed while
 * one of our busy caches feeds the table instead (see `CacheFeed`).
 *
 * Suppose that no Job changes for an hour. Silence alone can't show that a Job cache is current, because our own watch
 * might be dead. So this works in rounds: a consistent read, and then watches until the next read is due. When a
 * bookmark reaches the read's version, we know that nothing was missed up to the time of the read. A read only moves
 * the watch cache of the API server that serves it, so the read and the watch share a connection.
 *
 * Each watch resumes where the last one ended, or else the table gets a gap. After a failure, the table is unreliable
 * until the next read succeeds, because etcd may have been restored meanwhile. Only the signal ends a head watch.
 */
export class HeadWatch {
  readonly resource: Resource;
  readonly scope: Scope;
  readonly table: HeadTable;
  readonly probeIntervalMs: ProbeInterval;
  readonly watchCache: WatchCache;
  readonly liveness: WatchLiveness;
  /** Pass it to `observeWatches` of the caches with this type and scope. */
  readonly feed: CacheFeed;
  readonly #options: HeadWatchOptions;
  readonly #reader: HeadReader;
  readonly #probes: WatchProbes;
  readonly #connection: string;
  readonly #counters: HeadCounters;
  readonly #retries: Retries;
  readonly #stuckVersion: StuckVersion = new StuckVersion();
  readonly #log: WatchLog;
  /** Aborted by a restart, which also cancels the reads in progress. They survive a watch that simply ends. */
  #attempt = new AbortController();
  /** When the last read was requested. */
  #readAt = Number.NEGATIVE_INFINITY;
  /** The connections on which a read is in progress. */
  readonly #reading: Set<string> = new Set();
  #lastProbe: Promise<unknown> = Promise.resolve();
  #isProbeWaiting = false;
  #unreliableReason: string | undefined = "the API server has not responded yet";
  #readFailure: string | undefined;
  /** Set if the watch can't resume where it ended. The next read then skips ahead, and records a gap. */
  #hasGap = false;
  /** The cache versions that were passed to `cover`, until `#extend` has handled them. */
  #uncovered: ((newest: bigint) => bigint)[] = [];

  constructor(options: HeadWatchOptions) {
    const { client, resource, scope = {}, probeIntervalMs, env } = options;
    const { clock } = env;
    this.resource = versionsOf(resource);
    this.scope = scope;
    this.table = new HeadTable({ keepsReads: probeIntervalMs !== 0 });
    this.probeIntervalMs = probeIntervalMs;
    this.liveness = new WatchLiveness(clock);
    this.feed = new CacheFeed(this.table, clock, (thrown) => this.#feedFailed(thrown));
    this.#options = options;
    this.#reader = new HeadReader({ client, resource: this.resource, scope, table: this.table, clock });
    this.watchCache = this.#reader.watchCache;
    this.#probes = new WatchProbes({
      interval: probeIntervalMs,
      clock,
      readAt: () => this.#readAt,
      changedAt: () => this.table.lastEvent?.arrivedAt ?? Number.NEGATIVE_INFINITY,
      needsAttention: () => this.#needsAttention(),
      probe: () => this.probe(),
    });
    this.#connection = headWatchKey(resource, scope);
    this.#counters = headCounters(env.meter, resource);
    this.#retries = new Retries(options);
    this.#log = WatchLog.of(client, env);
  }

  /** Why the table must not be used now, for example after a broken connection, which may hide a restore. Undefined if it can be used. */
  get unreliableReason(): string | undefined {
    return this.#unreliableReason;
  }

  /** Why the last probe has failed. */
  get readFailure(): string | undefined {
    return this.#readFailure;
  }

  /** Whether bookmarks keep failing to reach the version of a read. The lag of a type that does not change then has no upper bound. */
  get isUnconfirmed(): boolean {
    return this.#reader.isUnconfirmed;
  }

  /** Reads and watches, and retries after every failure. Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const stop = (): void => this.#abort(signal.reason);
    signal.addEventListener("abort", stop, { once: true });
    while (!signal.aborted) {
      if (this.#attempt.signal.aborted) this.#attempt = new AbortController();
      const attempt = this.#attempt.signal;
      const delayMs = await (this.feed.isFeeding ? this.#followCache() : this.#round(attempt)).catch(
        (thrown: unknown) => (attempt.aborted ? 0 : this.#failed(thrown)),
      );
      if (delayMs > 0) await this.#retries.wait(delayMs, signal);
    }
    signal.removeEventListener("abort", stop);
    this.#log.stopped(this, this.resource);
  }

  /** Reads the current version now, on another connection than the watch. If a probe is in progress, one more follows it. */
  probe(): void {
    const { signal } = this.#attempt;
    this.#readAt = this.#options.env.clock.monotonic();
    if (this.#isProbeWaiting) return;
    this.#isProbeWaiting = true;
    this.#lastProbe = this.#lastProbe.then(() => {
      this.#isProbeWaiting = false;
      return this.#probe(`${this.#connection}\nprobes`, signal);
    });
  }

  /**
   * Extends the table down to the version of a cache that has just been listed or found. Otherwise, an idle cache could only be
   * evaluated after its next bookmark, which can take a minute. `cacheVersion` receives the newest version of the table.
   */
  cover(cacheVersion: (newest: bigint) => bigint): void {
    this.#uncovered.push(cacheVersion);
    // While `unreliableReason` is set, the table may contain a history that a restore has removed. The next read decides.
    if (this.#unreliableReason === undefined && this.#extend()) this.#abort();
  }

  /** Returns true if the watch has to resume from an older version. */
  #extend(): boolean {
    const { newest } = this.table;
    const versions = this.#uncovered.map((cacheVersion) => cacheVersion(newest));
    this.#uncovered = [];
    const isExtended = versions.filter((version) => this.table.extendTo(version)).length > 0;
    if (isExtended) this.liveness.extended();
    // A version from another cluster would otherwise look healthy until the next round.
    else if (this.probeIntervalMs === undefined && versions.some((version) => version > newest)) this.probe();
    return isExtended;
  }

  /** Only probes while a cache feeds the table. The events of a busy type confirm its reads, whichever API server serves them. */
  async #followCache(): Promise<number> {
    const { clock } = this.#options.env;
    const intervalMs = this.probeIntervalMs ?? BUSY_INTERVAL_MS;
    this.liveness.completed();
    await this.feed.whileFeeding(
      () => {
        if (clock.monotonic() >= this.#readAt + intervalMs) this.probe();
        return { last: this.#readAt, next: this.#readAt + intervalMs };
      },
      this.probeIntervalMs === undefined ? SILENCE_MS : REACH_READ_MS,
    );
    return 0;
  }

  /** Returns the delay before the next round. */
  async #round(attempt: AbortSignal): Promise<number> {
    const { clock, random } = this.#options.env;
    const read = await (this.#unreliableReason === undefined ? this.#readBeforeWatch(attempt) : this.#begin(attempt));
    const startedAt = read?.sentAt ?? clock.monotonic();
    const isFirst = !this.liveness.isAlive;
    const intervalMs = this.probeIntervalMs ?? (this.#needsAttention() ? BUSY_INTERVAL_MS : 0);
    if (intervalMs > 0 || isFirst) {
      const delayMs = await this.#watch(CONFIRMING_SECONDS, read, attempt);
      if (delayMs !== undefined) return delayMs;
    }
    const seconds = watchSeconds(intervalMs, clock.monotonic() - startedAt, random);
    // Many watches start together. A random first round spreads their reads, which would otherwise wait for one another.
    const timeoutSeconds = isFirst ? Math.ceil(seconds * random()) : seconds;
    return (timeoutSeconds > 0 ? await this.#watch(timeoutSeconds, read, attempt) : undefined) ?? 0;
  }

  /** Whether the last read has shown a problem. Only another read can show that it has ended. */
  #needsAttention(): boolean {
    return this.watchCache.isBehind || this.#readFailure !== undefined;
  }

  /** Makes the read that starts the table, or makes it reliable again after a failure. */
  async #begin(signal: AbortSignal): Promise<ReadResult> {
    const read = await this.#read({ source: "list", connection: this.#connection, signal });
    signal.throwIfAborted();
    this.#retries.succeeded();
    if (this.#hasGap && read.version > this.table.position) {
      this.table.skipTo(String(read.version), this.#options.env.clock.monotonic());
      this.liveness.skippedTo(read.version);
    }
    this.#hasGap = false;
    this.#unreliableReason = undefined;
    this.#extend();
    return read;
  }

  /** Returns undefined if the read fails or takes long. It then continues, and the watch does not wait for it. */
  async #readBeforeWatch(signal: AbortSignal): Promise<ReadResult | undefined> {
    if (this.probeIntervalMs === 0) return undefined;
    const waiting = new AbortController();
    const timeout = pause(this.#options.env.clock, READ_WAIT_MS, waiting.signal).then(() => undefined);
    return await Promise.race([this.#probe(this.#connection, signal), timeout]).finally(() => waiting.abort());
  }

  /** Returns undefined if the API server has ended the watch at its timeout, and otherwise the delay before the next round. */
  async #watch(
    timeoutSeconds: number,
    read: ReadResult | undefined,
    attempt: AbortSignal,
  ): Promise<number | undefined> {
    if (attempt.aborted || this.feed.isFeeding) return 0;
    const { clock } = this.#options.env;
    // Reads continue when a cache takes over.
    const signal = AbortSignal.any([attempt, this.feed.offer()]);
    const startedAt = clock.monotonic();
    try {
      await this.#receive(timeoutSeconds, signal);
    } catch (thrown) {
      return signal.aborted ? 0 : this.#broke(thrown, clock.monotonic() - startedAt);
    }
    if (signal.aborted) return 0;
    const durationMs = clock.monotonic() - startedAt;
    if (durationMs < Math.min(SHORT_WATCH_MS, timeoutSeconds * 500)) return this.#endedImmediately(durationMs);
    this.liveness.completed();
    // An API server that shuts down ends its watches early, without a bookmark.
    if (read && durationMs >= timeoutSeconds * 1_000 - SHORT_WATCH_MS) this.#reader.watchEnded(read);
    return undefined;
  }

  async #receive(timeoutSeconds: number, signal: AbortSignal): Promise<void> {
    const options = {
      ...this.scope,
      resourceVersion: String(this.table.position),
      timeoutSeconds,
      idleTimeoutMs: Math.max(MIN_IDLE_MS, timeoutSeconds * 1_000 + END_GRACE_MS),
      ...(!this.#reading.has(this.#connection) && { connection: this.#connection }),
      signal,
    };
    this.liveness.opened(timeoutSeconds);
    this.#probes.start();
    try {
      for await (const events of this.#options.client.watch(this.resource, options)) {
        if (signal.aborted) return;
        for (const event of events) this.#record(event);
        this.liveness.received();
        this.#probes.update();
      }
    } finally {
      this.#probes.stop();
    }
  }

  /** Returns the delay before the next round. */
  #broke(thrown: unknown, durationMs: number): number {
    this.#hasGap ||= this.#stuckVersion.failed(String(this.table.position), durationMs, thrown);
    if (durationMs < LONG_WATCH_MS || reasonOf(thrown) !== "unreachable") return this.#failed(thrown);
    // Load balancers close idle connections, so retry at once. If it's anything worse, the next read will fail.
    this.#interrupted(thrown);
    return 0;
  }

  /** Returns the delay before the next round. */
  #endedImmediately(durationMs: number): number {
    const { position } = this.table;
    this.#hasGap ||= this.#stuckVersion.failed(String(position), durationMs);
    this.liveness.failed(position);
    this.feed.stop();
    // The next read ends the gap.
    if (this.#hasGap) this.#unreliableReason = `watches from version ${position} end immediately`;
    return this.#retries.delayAfter();
  }

  #record(event: WatchEvent<KubeObject>): void {
    const version = eventVersion(event);
    if (!isComparableVersion(version)) throw invalidVersion("event", this.resource, version);
    if (event.type === "BOOKMARK") this.table.bookmark(version);
    else this.table.event(version, this.#options.env.clock.monotonic());
  }

  /** Never rejects. Sends nothing while the last read on this connection is in progress. */
  async #probe(connection: string, signal: AbortSignal): Promise<ReadResult | undefined> {
    this.#readAt = this.#options.env.clock.monotonic();
    if (this.#reading.has(connection)) return undefined;
    this.#reading.add(connection);
    return await this.#read({ source: "probe", connection, signal })
      .catch((thrown: unknown) => this.#readFailed(thrown, signal))
      .finally(() => {
        this.#reading.delete(connection);
        this.#probes.update();
      });
  }

  async #read(request: ReadRequest): Promise<ReadResult> {
    this.#readAt = this.#options.env.clock.monotonic();
    const read = await this.#reader.read(request);
    if (read.rewoundFrom !== undefined) {
      const versions = { from: String(read.rewoundFrom), to: String(read.version) };
      this.#log.note("warn", "resourceVersion regression", this.resource, versions);
      this.liveness.rewound();
      // The API server silently accepts a watch from a version that no longer exists.
      if (request.source === "list") this.#counters.restarts.rewind.inc();
      else this.#restart("rewind");
    }
    this.#readFailure = undefined;
    this.#log.recovered(this, this.resource);
    if (this.probeIntervalMs !== 0)
      await this.#reader.compare(read, request).catch((thrown: unknown) => this.#readFailed(thrown, request.signal));
    return read;
  }

  #restart(reason: HeadRestartReason): void {
    this.#counters.restarts[reason].inc();
    this.#abort();
  }

  #abort(reason?: unknown): void {
    this.feed.stop();
    this.#attempt.abort(reason);
  }

  /**
   * Handles a failure of the cache's watch. etcd may have been restored, which the next read will show. The cache
   * counts and logs the failure itself.
   */
  #feedFailed(thrown: unknown): void {
    this.#unreliableReason = messageOf(thrown);
    this.liveness.failed(this.table.position);
    this.#abort();
  }

  #failed(thrown: unknown): number {
    this.#interrupted(thrown);
    this.#log.failed(this, this.resource, thrown);
    return this.#retries.delayAfter(thrown);
  }

  #interrupted(thrown: unknown): void {
    const reason = classifyRestart(thrown);
    // Reads that were sent before the failure may return versions from before a restore.
    this.#restart(reason);
    this.liveness.failed(this.table.position);
    this.#hasGap ||= reason !== "unreachable";
    this.#unreliableReason = messageOf(thrown);
  }

  #readFailed(thrown: unknown, signal: AbortSignal): undefined {
    if (signal.aborted) return;
    this.#readFailure = messageOf(thrown);
    this.#counters.listFailures[reasonOf(thrown)].inc();
    this.#log.failed(this, this.resource, thrown);
  }
}

/** Identifies the head watch of a type and scope. */
export function headWatchKey(
  resource: Resource,
  { namespace = "", labelSelector = "", fieldSelector = "" }: Scope,
): string {
  return [resourceName(resource), namespace, labelSelector, fieldSelector].join("\n");
}

function classifyRestart(thrown: unknown): HeadRestartReason {
  if (isExpired(thrown)) return "expired";
  return thrown instanceof StalewatchError && thrown.code === "INVALID_RESOURCE_VERSION"
    ? "decode_error"
    : "unreachable";
}
