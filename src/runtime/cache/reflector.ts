import { Backoff, type BackoffOptions, type Env, messageOf } from "../base/index.ts";
import {
  ApiError,
  compareVersions,
  isTooManyRequests,
  type KubeObject,
  type ListerWatcher,
  type Resource,
  type Scope,
  type WatchEvent,
} from "../kube/index.ts";
import type { InformerState, RelistRequest } from "./api.ts";
import type { Delta, DeltaQueue } from "./delta-queue.ts";
import { type CompleteList, IdleTimer, listByWatch, listPages, type ListSource, readVersion } from "./list.ts";
import { type CacheCounters, reasonOf, type RelistReason, type RestartReason } from "./metrics.ts";
import type { ObjectValidator } from "./object-validator.ts";
import { requestedDelay, Retries } from "./retries.ts";
import type { Store } from "./store.ts";
import { StuckVersion } from "./stuck-version.ts";
import { WatchLog } from "./watch-log.ts";

/** Between lists that do not help, because no watch after them has an event. */
const LIST_BACKOFF: BackoffOptions = { baseMs: 800, maxMs: 30_000, factor: 2, jitter: 1, resetAfterMs: 120_000 };

/** A watch that ends sooner is not restarted immediately. */
const SHORT_WATCH_MS = 1_000;

/** The API server sends about one bookmark per minute. After three missing ones, the connection is considered dead. */
const MAX_IDLE_MS = 200_000;

export interface ReflectorOptions<T extends KubeObject> {
  readonly client: ListerWatcher;
  readonly resource: Resource<T>;
  readonly scope: Scope;
  readonly env: Env;
  readonly backoff: Partial<BackoffOptions>;
  readonly validator: ObjectValidator<T>;
  readonly counters: CacheCounters;
  readonly store: Store<T>;
  readonly deltas: DeltaQueue<T>;
}

/**
 * Lists and watches one resource type until the signal aborts, and pushes every change to the delta queue.
 *
 * A broken watch resumes from the last resourceVersion. It relists instead if `#listReason` is set, which happens for these reasons:
 *
 * - `expired`: the API server no longer has that version (`#watchFailed`).
 * - `rewind`: the API server returned an older version, for example after a restore of etcd (`#checkForRewind`, `relist`).
 * - `decode_error`: the watch skipped a damaged event (`#restart`).
 * - `watch_failed`: watches from this version keep failing, or end immediately (`StuckVersion`).
 * - `verification`: a caller suspects that the cache is stale (`relist`).
 *
 * A watch does not show a resourceVersion regression, because the API server silently accepts a version from the future. Therefore a
 * consistent read checks the version after each delay, and after a watch without any event.
 */
export class Reflector<T extends KubeObject> {
  readonly selectorRejected: PromiseWithResolvers<void> = Promise.withResolvers<void>();
  readonly #options: ReflectorOptions<T>;
  readonly #source: ListSource<T>;
  readonly #retries: Retries;
  readonly #listBackoff: Backoff;
  readonly #stuckVersion: StuckVersion = new StuckVersion();
  readonly #log: WatchLog;
  /** Ends the current list or watch. */
  #attempt = new AbortController();
  #state: InformerState = "starting";
  #lastError: string | undefined;
  #lastContactAt: number | undefined;
  /** The last resourceVersion received. */
  #position = "";
  /** Set while a list is due. */
  #listReason: RelistReason | "first" | undefined = "first";
  #mayHaveRewound = false;
  #supportsWatchList = true;
  #sendsBookmarks = false;
  #shortWatchesInARow = 0;
  #hasEventSinceRelist = true;
  /** Position at which an event did not identify its object. */
  #damagedAt: string | undefined;
  #hasSkippedEvent = false;

  constructor(options: ReflectorOptions<T>) {
    const { env } = options;
    this.#options = options;
    this.#source = { ...options, clock: env.clock };
    this.#retries = new Retries(options);
    this.#listBackoff = new Backoff(LIST_BACKOFF, env);
    this.#log = WatchLog.of(options.client, env);
  }

  get state(): InformerState {
    return this.#state;
  }

  get lastError(): string | undefined {
    return this.#lastError;
  }

  get lastContactAt(): number | undefined {
    return this.#lastContactAt;
  }

  /** Resolves after the abort. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = (): void => this.#attempt.abort(signal.reason);
    signal.addEventListener("abort", stop, { once: true });
    while (!signal.aborted) {
      this.#attempt = new AbortController();
      const delayMs = await this.#listAndWatch();
      if (delayMs > 0) {
        this.#state = "backing-off";
        await this.#retries.wait(delayMs, signal);
      }
    }
    signal.removeEventListener("abort", stop);
    this.#state = "stopped";
    this.#log.stopped(this, this.#options.resource);
  }

  /**
   * Requests a list that is sent after this call. A list in progress counts only if it shows the regression that the caller reports.
   * Returns false if the list cannot start now, for example because the API server is unavailable.
   */
  relist(reason: RelistRequest): boolean {
    this.#listReason ??= reason;
    if (this.#state !== "watching") return false;
    this.#attempt.abort();
    return true;
  }

  /** Returns the current resourceVersion on the API server. */
  readVersion(signal: AbortSignal): Promise<string> {
    return readVersion(this.#source, signal);
  }

  /** Lists if necessary and watches once. Returns the delay before the next call. */
  async #listAndWatch(): Promise<number> {
    const { signal } = this.#attempt;
    let watch: CompleteList<T>["watch"];
    try {
      if (this.#listReason) watch = await this.#list(this.#listReason);
      else if (this.#mayHaveRewound) await this.#checkForRewind();
    } catch (thrown) {
      if (signal.aborted) return 0;
      this.#countListFailure(thrown);
      const { labelSelector, fieldSelector } = this.#options.scope;
      const isBadRequest = thrown instanceof ApiError && thrown.status === 400;
      if (isBadRequest && (labelSelector || fieldSelector)) this.selectorRejected.resolve();
      return this.#retries.delayAfter(thrown);
    }
    if (!this.#listReason && !signal.aborted) return this.#watch(watch ?? this.#openWatch(this.#position));
    await watch?.return?.();
    return 0;
  }

  async #list(reason: RelistReason | "first"): Promise<CompleteList<T>["watch"]> {
    this.#state = "listing";
    this.#listReason = undefined;
    try {
      const list =
        (await this.#listByWatch()) ?? (await listPages(this.#source, this.#attempt.signal, () => this.#succeeded()));
      await this.#replace(list, reason);
      return list.watch;
    } catch (thrown) {
      this.#listReason = reason;
      throw thrown;
    }
  }

  /** Returns undefined if a paged list is necessary. */
  async #listByWatch(): Promise<CompleteList<T> | undefined> {
    if (!this.#supportsWatchList) return undefined;
    const { signal } = this.#attempt;
    try {
      return await listByWatch(this.#source, (limited) => this.#openWatch("", limited), signal);
    } catch (thrown) {
      if (signal.aborted || isTooManyRequests(thrown) || requestedDelay(thrown) > 0) throw thrown;
      this.#countListFailure(thrown);
      this.#supportsWatchList = !isWatchListUnsupported(thrown);
      return undefined;
    }
  }

  #replace({ draft, version }: CompleteList<T>, reason: RelistReason | "first"): Promise<void> {
    const { counters, deltas, resource } = this.#options;
    const rewind = compareVersions(version, this.#position) === -1;
    // A caller has reported the regression while this list was in progress.
    if (rewind && this.#listReason === "rewind") this.#listReason = undefined;
    if (reason !== "first") {
      const actual = rewind ? "rewind" : reason;
      counters.relists[actual].inc();
      this.#log.note("info", "Relisted", resource, { reason: actual, from: this.#position, to: version });
    }
    this.#position = version;
    this.#mayHaveRewound = false;
    this.#hasSkippedEvent = false;
    this.#stuckVersion.reset();
    this.#succeeded();
    deltas.push([{ type: "REPLACED", draft, version, rewind }]);
    return deltas.drained();
  }

  async #checkForRewind(): Promise<void> {
    const version = await this.readVersion(this.#attempt.signal);
    this.#mayHaveRewound = false;
    if (compareVersions(version, this.#position) === -1) this.#listReason = "rewind";
  }

  /** Starts a watch from a resourceVersion. "" requests all objects as initial events. */
  #openWatch(resourceVersion: string, signal = this.#attempt.signal): AsyncIterable<readonly WatchEvent<T>[]> {
    const { client, resource, scope, env } = this.#options;
    return client.watch(resource, {
      ...scope,
      resourceVersion,
      sendInitialEvents: resourceVersion === "",
      // Random, so that watches that start together do not end together.
      timeoutSeconds: 300 + Math.floor(env.random() * 300),
      onOpen: () => this.#succeeded(),
      signal,
    });
  }

  /** Returns the delay before the next watch. */
  async #watch(watch: AsyncIterable<readonly WatchEvent<T>[]>): Promise<number> {
    const { deltas, env } = this.#options;
    const { signal } = this.#attempt;
    this.#state = "watching";
    const startedAt = env.clock.monotonic();
    let events = 0;
    let isIdle = false;
    const timer = new IdleTimer(env.clock, MAX_IDLE_MS, () => {
      isIdle = this.#sendsBookmarks;
      if (isIdle) this.#attempt.abort();
    });
    try {
      for await (const chunk of watch) {
        timer.reset();
        events += chunk.length;
        if (chunk.length > 0) {
          this.#hasEventSinceRelist = true;
          this.#succeeded();
        }
        if (!this.#push(chunk)) return this.#restart("decode_error");
        if (deltas.size > 0) await deltas.drained();
      }
    } catch (thrown) {
      if (!signal.aborted) return this.#watchFailed(thrown, env.clock.monotonic() - startedAt);
    } finally {
      timer.stop();
    }
    this.#mayHaveRewound ||= isIdle || events === 0;
    if (isIdle) return this.#restart("idle_timeout");
    if (signal.aborted) return this.#listReason ? this.#restart("relist") : 0;
    return this.#ended(env.clock.monotonic() - startedAt, events);
  }

  /** Returns no delay, unless a short watch had no events or was not the first one in a row. */
  #ended(durationMs: number, events: number): number {
    const isShort = durationMs < SHORT_WATCH_MS;
    this.#shortWatchesInARow = isShort ? this.#shortWatchesInARow + 1 : 0;
    if (isShort && events === 0 && this.#stuckVersion.failed(this.#position, durationMs)) {
      return this.#restart("ended_early", this.#listInstead("watch_failed"));
    }
    if (isShort && (events === 0 || this.#shortWatchesInARow > 1)) {
      return this.#restart("ended_early", this.#retries.delayAfter());
    }
    return this.#restart("ended");
  }

  /**
   * Pushes events to the delta queue. Returns false if an event does not identify an object: the next watch requests it again. If
   * it is still damaged, it is skipped so that it does not block the other events, and a relist follows the watch.
   */
  #push(events: readonly WatchEvent<T>[]): boolean {
    const valid: Delta<T>[] = [];
    let isComplete = true;
    for (const received of events) {
      const event = this.#options.validator.validate(received);
      if (!event) {
        isComplete = this.#damagedAt === this.#position;
        this.#damagedAt = this.#position;
        if (!isComplete) break;
        this.#hasSkippedEvent = true;
        continue;
      }
      valid.push(event);
      const version = event.type === "BOOKMARK" ? event.resourceVersion : event.object?.metadata.resourceVersion;
      if (version) this.#position = version;
      if (event.type === "BOOKMARK") this.#sendsBookmarks = true;
    }
    this.#options.deltas.push(valid);
    return isComplete;
  }

  #watchFailed(thrown: unknown, durationMs: number): number {
    const reason = reasonOf(thrown);
    this.#failed(thrown);
    if (reason === "expired") return this.#restart(reason, this.#listInstead("expired"));
    const isStuck = this.#stuckVersion.failed(this.#position, durationMs, thrown);
    return this.#restart(reason, isStuck ? this.#listInstead("watch_failed") : this.#retries.delayAfter(thrown));
  }

  /** Returns no delay, because the API server is available: it has just answered. Waits only if the last such list did not help. */
  #listInstead(reason: RelistReason): number {
    this.#listReason ??= reason;
    const delayMs = this.#hasEventSinceRelist ? 0 : this.#listBackoff.next();
    this.#hasEventSinceRelist = false;
    return delayMs;
  }

  #restart(reason: RestartReason, delayMs = 0): number {
    // During a delay, the API server may be restored from a backup, or a replica with an older state may take over.
    this.#mayHaveRewound ||= delayMs > 0;
    if (this.#hasSkippedEvent && reason !== "decode_error") this.#listReason ??= "decode_error";
    this.#options.counters.restarts[reason].inc();
    return delayMs;
  }

  #countListFailure(thrown: unknown): void {
    const reason = reasonOf(thrown);
    this.#options.counters.listFailures[reason].inc();
    this.#failed(thrown);
  }

  #failed(thrown: unknown): void {
    this.#lastError = messageOf(thrown);
    this.#log.failed(this, this.#options.resource, thrown);
  }

  #succeeded(): void {
    this.#lastError = undefined;
    this.#log.recovered(this, this.#options.resource);
    this.#lastContactAt = this.#options.env.clock.now();
    this.#retries.succeeded();
  }
}

/** Returns true if the API server rejects the parameters of WatchList, or if a proxy drops the end bookmark. */
function isWatchListUnsupported(thrown: unknown): boolean {
  return reasonOf(thrown) === "idle_timeout" || (thrown instanceof ApiError && [400, 405, 422].includes(thrown.status));
}
