import { IdleTimer, messageOf } from "../base/index.ts";
import {
  compareVersions,
  isNotFound,
  isTooManyRequests,
  isVersionTooLarge,
  type KubeObject,
  type WatchEvent,
  type WatchOptions,
} from "../kube/index.ts";
import type { InformerState, ObservedWatch, RelistRequest, WatchObserver } from "./api.ts";
import { Audit } from "./audit.ts";
import type { Contents } from "./differences.ts";
import { EventScreen } from "./event-screen.ts";
import { check, type CompleteList, listByWatch, listPages, type ListSource, readError, readVersion } from "./list.ts";
import { type CacheCounters, cacheCounters, reasonOf } from "./metrics.ts";
import { ObjectValidator, type ObjectValidatorOptions } from "./object-validator.ts";
import type { BackingOff, Checking, Listing, Outcome, Progress, State, Watching } from "./reflector-states.ts";
import * as transitions from "./reflector-states.ts";
import { requestedDelay, Retries, type RetriesOptions } from "./retries.ts";
import type { WatchSource } from "./watch-evidence.ts";
import { isSelectorRejected, isWatchListRefused, isWatchUnsupported, WatchFailures } from "./watch-failures.ts";
import { WatchLog } from "./watch-log.ts";
import { type TrialDelay, usualTimeoutSeconds, WatchRenewals } from "./watch-renewals.ts";
import { type Chunk, WatchRequest } from "./watch-request.ts";
import { type Restart, WatchRestarts } from "./watch-restarts.ts";

/** The API server sends about one bookmark per minute. Without `supervise`, a watch is replaced after three missing ones. */
const MAX_IDLE_MS = 200_000;

/**
 * The cache's version while an optional type isn't served. Every write is newer, so a reconcile that follows a write
 * waits for the first real list.
 */
const BEFORE_ALL_WRITES = "1";

/** The pause between the lists of a type that can't be watched. It keeps the cache within the lag budget. */
const POLL_MS = 25_000;

export interface ReflectorOptions<T extends KubeObject>
  extends Omit<ListSource<T>, "validator">, Pick<RetriesOptions, "backoff" | "refusedDelayMs"> {
  readonly transform?: ObjectValidatorOptions<T>["transform"];
  /** False for a sink that cannot merge the changes among the initial events of a WatchList. Defaults to true. */
  readonly usesWatchList?: boolean;
  /** Returns the newest version that this process has written and the sink may lack, or "". */
  readonly writtenVersion?: () => string;
  readonly trialDelay?: TrialDelay | undefined;
}

/**
 * Lists and watches one resource type until the signal aborts, and sends every list and change to its sink, which is a
 * cache or a file.
 *
 * For example, it lists the Jobs at version 100 and watches from there. When the API server ends that watch at version
 * 180, it opens another from 180. If that version has expired, it lists again, and if a request fails, it backs off and
 * retries. Nothing but the signal stops it.
 *
 * This class does the work of each state, while reflector-states.ts decides which state comes next.
 */
export class Reflector<T extends KubeObject> {
  readonly selectorRejected: PromiseWithResolvers<void> = Promise.withResolvers<void>();
  readonly observers: Set<WatchObserver> = new Set();
  /**
   * Whether the last list repaired lost events. Any other list finds changes that no watch has had a chance to deliver,
   * for example after an outage or a restore, or because the watch is late.
   */
  listShowsLosses = false;
  /** @internal The sink takes the events that this accepts undecoded, from the next watch on. */
  scan: WatchOptions["scan"];
  /** @internal Opens the watches instead of the client. */
  watch: ((options: WatchOptions) => AsyncIterable<Chunk<T>>) | undefined;
  readonly #options: ReflectorOptions<T> & ListSource<T> & { readonly counters: CacheCounters };
  readonly #screen: EventScreen<T>;
  readonly #retries: Retries;
  readonly #restarts: WatchRestarts;
  readonly #log: WatchLog;
  readonly #failures: WatchFailures;
  #renewals: WatchRenewals<T> | undefined;
  /** Only `run` changes it. */
  #state: State<T> | { readonly name: "starting" | "stopped" } = { name: "starting" };
  /** Aborts the current list, watch or backoff. */
  #attempt = new AbortController();
  /** Why someone has called `relist`. It's cleared when the next list starts. */
  #request: RelistRequest | undefined;
  /** The last watch request, as observers know it. */
  #opened: ObservedWatch = { openedAt: Number.NEGATIVE_INFINITY };
  /** Aborts only that request when a renewal replaces it, so that the watching state continues. */
  #replaced: AbortController = new AbortController();
  #lastError: string | undefined;
  #lastContactAt: number | undefined;
  /** Turns false for good once the API server refuses WatchList, or the bookmark that ends one doesn't arrive. */
  #supportsWatchList: boolean;
  /** The type is optional, and was not served at the last attempt. */
  #isAbsent = false;
  /** The API server refused the last watch because the type doesn't support that verb. */
  #isUnwatchable = false;

  constructor(options: ReflectorOptions<T>) {
    const { resource, transform, usesWatchList = true, env } = options;
    const counters = cacheCounters(env.meter, resource);
    const validator = new ObjectValidator({ resource, transform, counters, log: env.log });
    this.#options = { ...options, counters, validator };
    this.#supportsWatchList = usesWatchList && !options.list;
    this.#screen = new EventScreen(validator);
    this.#retries = new Retries(options);
    this.#restarts = new WatchRestarts(this.#retries, env);
    this.#log = WatchLog.of(options.client, env);
    this.#failures = new WatchFailures(env.clock);
  }

  get validator(): ObjectValidator<T> {
    return this.#options.validator;
  }

  get state(): InformerState {
    return this.#state.name === "checking" ? this.#state.after : this.#state.name;
  }

  get lastError(): string | undefined {
    return this.#lastError;
  }

  get lastContactAt(): number | undefined {
    return this.#lastContactAt;
  }

  /** Renews quiet watches, audits the sink unless `auditEveryMs` is 0, and collects evidence that it's stale. */
  supervise(contents: () => Contents, auditEveryMs: number): WatchSource {
    const cache = { ...this.#options, contents };
    const renewals = new WatchRenewals(cache, this.#failures, new Audit(cache, auditEveryMs), cache.trialDelay);
    this.#renewals = renewals;
    return {
      evidence: () => ({ ...renewals.evidence(), ...this.#failures.current }),
      // A slow list must not be followed by another one for the same proof.
      relist: (reason) => this.state !== "listing" && this.relist(reason),
      missedChange: () => renewals.missedChange(contents().version),
      auditSoon: () => renewals.auditSoon(),
    };
  }

  /** Resolves after the abort. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = (): void => this.#attempt.abort(signal.reason);
    signal.addEventListener("abort", stop, { once: true });
    let next: State<T> = transitions.FIRST_STATE;
    while (!signal.aborted) {
      // The rest of a WatchList is the same request as its list.
      if (next.name !== "watching" || !next.stream) this.#attempt = new AbortController();
      this.#state = next;
      next = await this.#step(next);
      if (next.name === "watching" && (signal.aborted || this.#request)) await next.stream?.return?.();
      next = transitions.afterRequest(next, this.#request);
    }
    signal.removeEventListener("abort", stop);
    this.#state = { name: "stopped" };
    this.#renewals?.stop();
    this.#log.stopped(this, this.#options.resource);
  }

  /**
   * Requests a list that is sent after this call. A list in progress counts only if it shows the regression that the caller reports.
   * Returns false if the list cannot start now, for example because the API server is unavailable.
   */
  relist(reason: RelistRequest): boolean {
    this.#request ??= reason;
    if (this.state !== "watching") return false;
    this.#attempt.abort();
    return true;
  }

  /** Closes the current watch, if any. The next one continues at its version. */
  watchAgain(): void {
    if (this.#state.name === "watching") this.#attempt.abort();
  }

  /** Returns the current resourceVersion on the API server. */
  readVersion(signal: AbortSignal): Promise<string> {
    return readVersion(this.#options, signal, this.#isUnwatchable).catch((thrown: unknown) => {
      if (this.#showsAbsence(thrown)) return BEFORE_ALL_WRITES;
      throw thrown;
    });
  }

  /** Does the work of a state, and returns the next one. */
  #step(state: State<T>): Promise<State<T>> {
    switch (state.name) {
      case "listing":
        return this.#list(state).catch((thrown: unknown) => this.#retry(state, thrown));
      case "checking":
        return this.#check(state).catch((thrown: unknown) => this.#retry(state, thrown));
      case "watching":
        return this.#watch(state);
      default:
        return this.#wait(state);
    }
  }

  async #list(state: Listing): Promise<State<T>> {
    this.#request = undefined;
    const list =
      (await this.#listByWatch()) ??
      (await listPages(this.#options, this.#attempt.signal, () => this.#succeeded(), !!this.#renewals));
    await this.#replace(list, state);
    this.#renewals?.listed(list.version);
    return transitions.afterList(list);
  }

  async #check(state: Checking): Promise<State<T>> {
    const written = this.#options.writtenVersion?.();
    return transitions.afterCheck(state, await check(this.#options, this.#attempt.signal), written);
  }

  /** Returns undefined if a paged list is necessary. */
  async #listByWatch(): Promise<CompleteList<T> | undefined> {
    if (!this.#supportsWatchList) return undefined;
    const { signal } = this.#attempt;
    try {
      return await listByWatch(this.#options, (limited) => this.#openWatch("", limited), signal);
    } catch (thrown) {
      // Initial events come from the API server's own cache. If that is behind, a paged list can still read etcd.
      if (this.#renewals && isVersionTooLarge(thrown)) return undefined;
      if (signal.aborted || isTooManyRequests(thrown) || requestedDelay(thrown) > 0) throw thrown;
      if (this.#showsAbsence(thrown)) throw thrown;
      if (!isWatchListRefused(thrown)) this.#countListFailure(thrown);
      // After an idle timeout, a proxy has dropped the end bookmark.
      this.#supportsWatchList = !isWatchListRefused(thrown) && reasonOf(thrown) !== "idle_timeout";
      return undefined;
    }
  }

  /** Commits a complete list to the sink, and counts and logs it if it's a relist. */
  #replace({ draft, version }: CompleteList<T>, { version: from, reason }: Listing): Promise<void> {
    const { counters, resource } = this.#options;
    const rewind = compareVersions(version, from) === -1;
    // A caller has reported the regression while this list was in progress.
    if (rewind && this.#request === "rewind") this.#request = undefined;
    // Without an audit, we take the word of whoever asked for the list.
    this.listShowsLosses = !rewind && (this.#renewals?.evidence().hasLostEvents ?? reason === "verification");
    if (reason !== "first") {
      const actual = rewind ? "rewind" : reason;
      counters.relists[actual].inc();
      this.#log.note("info", "Relisted", resource, { reason: actual, from, to: version });
    }
    if (this.#isAbsent) this.#log.note("info", "Optional resource type is served now", resource, {});
    this.#isAbsent = false;
    this.#restarts.listed();
    this.#succeeded();
    return draft.commit(version, rewind);
  }

  #showsAbsence(thrown: unknown): boolean {
    return this.#options.resource.optional === true && isNotFound(thrown);
  }

  /**
   * Handles an optional type that isn't served: the sink gets an empty list, and we try again later. That isn't a
   * failure.
   */
  async #awaitType(state: Listing | Checking, thrown: unknown): Promise<State<T>> {
    const { sink, resource } = this.#options;
    this.#succeeded();
    this.#failures.clear();
    this.#renewals?.unwatched();
    if (!this.#isAbsent) {
      this.#isAbsent = true;
      this.#log.note("info", "Optional resource type is not served, continuing without it", resource, {});
      await sink.draft().commit(state.version || BEFORE_ALL_WRITES, false);
    }
    return transitions.afterUnwatchedType(state, this.#retries.delayAfter(thrown));
  }

  /** Keeps the cache of a type that can't be watched current with lists. That isn't a failure either. */
  #poll(progress: Progress): State<T> {
    const { resource } = this.#options;
    if (!this.#isUnwatchable)
      this.#log.note("info", "Resource type cannot be watched, listing it periodically", resource, {});
    this.#isUnwatchable = true;
    this.#failures.clear();
    this.#renewals?.unwatched();
    return transitions.afterUnwatchedType(progress, POLL_MS);
  }

  #retry(state: Listing | Checking, thrown: unknown): State<T> | Promise<State<T>> {
    if (this.#attempt.signal.aborted) return state;
    if (this.#showsAbsence(thrown)) return this.#awaitType(state, thrown);
    this.#countListFailure(thrown);
    this.#failures.add(thrown);
    if (isSelectorRejected(this.#options.scope, thrown)) this.selectorRejected.resolve();
    return transitions.delayed(state, this.#retries.delayAfter(thrown));
  }

  async #wait(state: BackingOff): Promise<State<T>> {
    await this.#retries.wait(state.delayMs, this.#attempt.signal);
    return transitions.afterBackoff(state);
  }

  /** Starts a watch from a resourceVersion. "" requests all objects as initial events. */
  #openWatch(resourceVersion: string, signal = this.#attempt.signal): AsyncIterable<readonly WatchEvent<T>[]> {
    const { client, resource, scope, sink, env } = this.#options;
    const isList = resourceVersion === "";
    this.#opened = { openedAt: env.clock.monotonic() };
    this.#replaced = new AbortController();
    const watch = this.watch ?? ((options) => client.watch(resource, options));
    return watch({
      ...scope,
      resourceVersion,
      sendInitialEvents: isList,
      timeoutSeconds: usualTimeoutSeconds(env.random),
      ...(this.scan && { scan: this.scan }),
      onOpen: () => {
        this.#succeeded();
        this.#isUnwatchable = false;
        if (!isList) this.#failures.opened();
        sink.opened?.();
      },
      signal: this.#renewals ? AbortSignal.any([signal, this.#replaced.signal]) : signal,
    });
  }

  #withRenewals(watch: AsyncIterable<Chunk<T>>, progress: Progress): AsyncIterable<Chunk<T>> {
    if (!this.#renewals) return watch;
    const request = new WatchRequest(watch, this.#replaced, this.#opened.openedAt);
    const onReplaced = ({ openedAt }: ObservedWatch): void => {
      for (const observer of this.observers) observer.ended(this.#opened, undefined);
      this.#opened = { openedAt };
      this.#succeeded();
      this.#failures.opened();
      this.#options.sink.opened?.();
    };
    return this.#renewals.follow({ request, progress, onReplaced }, this.#attempt.signal);
  }

  async #watch({ version, stream, hasSkipped = false }: Watching<T>): Promise<State<T>> {
    const { counters, sink, env } = this.#options;
    const { signal } = this.#attempt;
    const progress: Progress = { version, hasSkipped };
    const watch = this.#withRenewals(stream ?? this.#openWatch(version), progress);
    const startedAt = env.clock.monotonic();
    const elapsedMs = (): number => env.clock.monotonic() - startedAt;
    const outcome: Outcome = { isEmpty: true };
    if (stream) this.#failures.opened();
    const timer = this.#endIfIdle(outcome);
    try {
      for await (const chunk of watch) {
        timer?.reset();
        const { events, isComplete } = this.#accept(chunk, progress);
        if (chunk.length > 0) this.#delivered(events, progress, outcome);
        const applied = sink.push(events);
        if (applied) await applied;
        if (!isComplete) {
          counters.restarts.decode_error.inc();
          return transitions.afterClosedWatch(progress);
        }
      }
    } catch (thrown) {
      if (!signal.aborted) return this.#afterFailure(progress, outcome, elapsedMs(), thrown);
    } finally {
      timer?.stop();
      this.#closed(outcome, signal.aborted);
    }
    if (outcome.isIdle || !signal.aborted) return this.#afterEnd(progress, outcome, elapsedMs());
    if (this.#request) return this.#restart(progress, { reason: "relist" }, false);
    return transitions.afterClosedWatch(progress);
  }

  #afterFailure(progress: Progress, outcome: Outcome, durationMs: number, thrown: unknown): State<T> {
    if (this.#renewals && isWatchUnsupported(thrown)) return this.#poll(progress);
    outcome.failure = thrown;
    this.#failures.add(thrown);
    this.#failed(thrown);
    return this.#restart(progress, this.#restarts.afterFailure(progress.version, durationMs, thrown), false);
  }

  #delivered(events: readonly WatchEvent<T>[], { version }: Progress, outcome: Outcome): void {
    outcome.isEmpty = false;
    this.#restarts.receivedEvents();
    this.#retries.delivered();
    this.#succeeded();
    this.#failures.clear();
    this.#renewals?.received(events, version);
  }

  #closed({ failure }: Outcome, isAborted: boolean): void {
    this.#failures.closed();
    for (const observer of this.observers) observer.ended(this.#opened, failure);
    if (!isAborted) this.#options.sink.interrupted?.(failure);
  }

  /** Ends the current watch if its bookmarks stop, unless renewals look after it. Each delivery must reset the result. */
  #endIfIdle(outcome: Outcome): IdleTimer | undefined {
    if (this.#renewals) return undefined;
    const { sink, resource, env } = this.#options;
    return new IdleTimer(env.clock, MAX_IDLE_MS, () => {
      if (!this.#screen.hasSeenBookmark) return;
      outcome.isIdle = true;
      this.#attempt.abort();
      sink.interrupted?.(
        readError("watch", resource, "IdleTimeout", `no event or bookmark for ${MAX_IDLE_MS / 1_000}s`),
      );
    });
  }

  /**
   * Returns the state that follows a watch that ended without an error. If the API server ended it, it counts as having
   * worked, unless it was short and empty.
   */
  #afterEnd(progress: Progress, { isEmpty, isIdle }: Outcome, durationMs: number): State<T> {
    if (isIdle) return this.#restart(progress, { reason: "idle_timeout" }, true);
    const restart = this.#restarts.afterEnd(progress.version, durationMs, isEmpty);
    if (restart.reason === "ended" || !isEmpty) this.#failures.clear();
    else this.#failures.add(readError("watch", this.#options.resource, "Unreachable", "the watch ended immediately"));
    return this.#restart(progress, restart, isEmpty);
  }

  #restart(progress: Progress, restart: Restart, wasSilent: boolean): State<T> {
    this.#options.counters.restarts[restart.reason].inc();
    return transitions.afterWatch(progress, restart, { wasSilent, request: this.#request });
  }

  #accept(chunk: Chunk<T>, progress: Progress): ReturnType<EventScreen<T>["accept"]> {
    const after = progress.version;
    const accepted = this.#screen.accept(chunk, progress);
    // After a skipped event, the watch no longer shows all changes.
    if (accepted.events.length > 0 && !progress.hasSkipped)
      for (const observer of this.observers) observer.received(this.#opened, after, accepted.events);
    return accepted;
  }

  #countListFailure(thrown: unknown): void {
    const reason = reasonOf(thrown);
    this.#options.counters.listFailures[reason].inc();
    this.#failed(thrown);
    this.#options.sink.interrupted?.(thrown);
  }

  #failed(thrown: unknown): void {
    if (this.#state.name === "listing" || !this.#retries.isUsualThrottling(thrown)) this.#lastError = messageOf(thrown);
    this.#log.failed(this, this.#options.resource, thrown);
  }

  #succeeded(): void {
    this.#lastError = undefined;
    this.#log.recovered(this, this.#options.resource);
    this.#lastContactAt = this.#options.env.clock.now();
    this.#retries.succeeded();
  }
}
