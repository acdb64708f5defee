import { IdleTimer, messageOf, pause } from "../base/index.ts";
import {
  compareVersions,
  isComparableVersion,
  isExpired,
  type KubeObject,
  resourceName,
  type WatchOptions,
} from "../kube/index.ts";
import type { Audit } from "./audit.ts";
import type { AuditedCache } from "./differences.ts";
import { readError } from "./list.ts";
import { cacheCounters, reasonOf, renewalCounters } from "./metrics.ts";
import {
  afterNewWatch,
  afterQuiet,
  afterRest,
  type FirstSign,
  isConclusive,
  type Progress,
  type Renewed,
  type Renewing,
  type WatchFacts,
} from "./reflector-states.ts";
import { DEAD_WATCHES, type WatchEvidence } from "./watch-evidence.ts";
import type { WatchFailures } from "./watch-failures.ts";
import { type Chunk, WatchRequest } from "./watch-request.ts";

/** A trial starts after this long without a new version, or after the last trial. That's about how long a frozen watch can hide a change. */
export interface TrialDelay {
  readonly ms: number;
  /** Up to this much is added per cache, so that caches that start together don't send their trials together. */
  readonly jitterMs: number;
}

/** client-node 2 lets a watch be silent for 30 s. A shorter delay would make idle caches send more requests than it does. */
const TRIAL_DELAY: TrialDelay = { ms: 30_000, jitterMs: 5_000 };
/** A cache counts as quiet after this long without a new version. Bookmarks usually arrive once a minute. */
const QUIET_MS = 70_000;
const QUIET_JITTER_MS = 20_000;
/**
 * A silent watch is replaced at this age, just before its shortest timeout. A frozen one would otherwise miss its end
 * and count as a failure.
 */
const MAX_SILENT_MS = 240_000;

/**
 * We ask the API server to end a trial after 15 s, which leaves time for it between two bookmarks of a healthy watch. If
 * it's still open after 65 s, we assume that it's dead. That leaves room for a watch that works, but is 45 s behind.
 */
const TRIAL_LIMIT_MS = 65_000;
/** Once the cache has stalled, a trial gets much longer, so that a very slow watch can still deliver. */
const LAST_TRIAL_LIMIT_MS = 200_000;
/** The idle timeout is longer than both trial limits, so that it never ends a trial first. */
const TRIAL = { timeoutSeconds: 15, idleTimeoutMs: 2 * LAST_TRIAL_LIMIT_MS } as const;

/** The pause after a failed trial. It's short enough for a frozen watch to heal within 30 s after an outage. */
const RETRY_MS = 20_000;

/**
 * How long a successor must stay open before we rely on it. The API server can accept a watch, and reject it with an
 * ERROR event 3 s later.
 */
const SETTLE_MS = 5_000;
/**
 * If a new watch delivers a change, the old one gets this long to deliver it too, because it may have only just
 * happened.
 */
const HEAD_START_MS = 1_000;

/** Returns a timeout of five to ten minutes. It's random, so that watches that start together don't end together. */
export function usualTimeoutSeconds(random: () => number): number {
  return 300 + Math.floor(random() * 300);
}

/** What the reflector sees as one watch, although renewals may replace the request behind it. */
interface Watch<T extends KubeObject> {
  /** The request that currently delivers the events. Setting it to undefined ends the watch. */
  request: WatchRequest<T> | undefined;
  readonly progress: Progress;
  readonly onReplaced: (request: WatchRequest<T>) => void;
}

/** A new watch, and what it did first. */
interface NewWatch<T extends KubeObject> {
  readonly request: WatchRequest<T>;
  readonly sign: FirstSign;
}

/** A state of a renewal, and the new watch that has led to it. */
interface Step<T extends KubeObject> {
  readonly state: Renewing | Renewed;
  readonly request?: WatchRequest<T>;
}

/**
 * Tests the watch of a cache that hasn't moved for 30 to 35 s, and replaces it if it has silently died.
 *
 * Suppose that a load balancer stops forwarding a Job watch, but keeps the connection open. From here, that looks just
 * like a cluster in which no Job changes. So we open a short trial watch from the same resourceVersion, while the old
 * one stays open. If the trial delivers a change that the old watch doesn't, it takes over. If it ends on time without
 * one, the cache has missed nothing. If it neither delivers nor ends, it counts as a dead watch, which is evidence that
 * the cache is stale.
 *
 * Giving every watch a short timeout would be simpler, but the cache would then stop whenever the API server rejects new
 * requests, and a watch that is merely late would start over each time.
 *
 * A renewal is canceled as soon as the old watch delivers a new version. reflector-states.ts has the states of a
 * renewal and their transitions.
 */
export class WatchRenewals<T extends KubeObject> {
  readonly #cache: AuditedCache<T>;
  readonly #failures: WatchFailures;
  readonly #audit: Audit;
  readonly #trialDelay: TrialDelay;
  readonly #counters: ReturnType<typeof renewalCounters>;
  #timers: { readonly trial: IdleTimer; readonly quiet: IdleTimer } | undefined;
  #watch: Watch<T> | undefined;
  /** Set during a renewal. Closes its watches. */
  #renewal: AbortController | undefined;
  /**
   * A version that the API server has reported as expired, so no new watch can start there. The next list clears it.
   */
  #expiredVersion: string | undefined;
  /**
   * The last bookmark of a trial, until the cache moves. No change lies between the cache's version and this one, so new
   * watches start here, and still work after the cache's own version has expired.
   */
  #trialVersion: string | undefined;
  /** A version after which there's a change that no watch has delivered, until one delivers anything. See `#replay`. */
  #replayVersion: string | undefined;
  /** Set during a replay. */
  #replaying: AbortController | undefined;
  /** When the cache's version last changed, or its watch was opened (monotonic time). */
  #movedAt = 0;
  /** How many trials in a row were dead. Any delivery resets it, and so does a watch that the API server ends. */
  #deadWatches = 0;
  #deliveredAt: number;
  #sendsBookmarks = false;
  /**
   * Whether the server has ever ended a watch. A mock may ignore timeouts and send no bookmarks, and then silence
   * proves nothing.
   */
  #endsWatches = false;

  constructor(cache: AuditedCache<T>, failures: WatchFailures, audit: Audit, trialDelay: TrialDelay = TRIAL_DELAY) {
    this.#trialDelay = trialDelay;
    this.#cache = cache;
    this.#failures = failures;
    this.#audit = audit;
    this.#counters = renewalCounters(cache.env.meter, cache.resource);
    this.#deliveredAt = this.#now;
  }

  evidence(): WatchEvidence {
    return {
      ...this.#audit.evidence(),
      deadWatches: this.#deadWatches,
      sendsBookmarks: this.#sendsBookmarks,
      confirmedAt: this.#deliveredAt,
    };
  }

  listed(version: string): void {
    this.#audit.listed(version);
    this.#expiredVersion = undefined;
    this.#moved();
  }

  missedChange(afterVersion: string): void {
    this.#replayVersion = afterVersion;
  }

  auditSoon(): void {
    this.#audit.notePassedWrite();
  }

  /** A type that isn't served, or can't be watched, needs no trial and no audit. */
  unwatched(): void {
    this.listed("");
    this.#deadWatches = 0;
  }

  /** Yields the events of a watch and of those that replace it. The caller keeps `progress` current, and calls `received`. */
  async *follow(watch: Watch<T>, signal: AbortSignal): AsyncGenerator<Chunk<T>, void, void> {
    this.#timers ??= this.#start();
    this.#timers.trial.reset();
    this.#movedAt = this.#now;
    this.#watch = watch;
    const close = (): void => {
      this.#cancelRenewal();
      watch.request?.close();
    };
    signal.addEventListener("abort", close);
    try {
      while (watch.request && !signal.aborted) {
        const { request } = watch;
        const next = await request.take().catch((thrown: unknown) => {
          if (request === watch.request) throw thrown;
        });
        if (!next || request !== watch.request) continue;
        if (next.done) {
          this.#noteEnd();
          return;
        }
        yield next.value;
      }
    } finally {
      signal.removeEventListener("abort", close);
      close();
      this.#watch = undefined;
    }
  }

  /** Call this for each chunk that the watch delivers. `version` is the resourceVersion of its last event. */
  received(events: Chunk<T>, version: string): void {
    this.#noteDelivery(events);
    if (!this.#audit.moveTo(version)) return;
    this.#moved();
    this.#cancelRenewal();
  }

  stop(): void {
    this.#replaying?.abort();
    this.#timers?.trial.stop();
    this.#timers?.quiet.stop();
    this.#audit.stop();
  }

  get #now(): number {
    return this.#cache.env.clock.monotonic();
  }

  #start(): { trial: IdleTimer; quiet: IdleTimer } {
    const { clock, random } = this.#cache.env;
    const spread = random();
    this.#audit.start(spread);
    const { ms, jitterMs } = this.#trialDelay;
    return {
      trial: new IdleTimer(clock, ms + Math.floor(spread * jitterMs), () => void this.#renew()),
      quiet: new IdleTimer(clock, QUIET_MS + Math.floor(spread * QUIET_JITTER_MS), () => {
        if (this.#watch?.request) void this.#audit.checkQuiet();
      }),
    };
  }

  #moved(): void {
    this.#movedAt = this.#now;
    this.#trialVersion = undefined;
    this.#timers?.trial.reset();
    this.#timers?.quiet.reset();
  }

  /** Whether the old watch should go although it has missed no change: it has missed a bookmark, or is about to time out. */
  get #isWatchSuspect(): boolean {
    return this.#now - this.#movedAt >= (this.#trialVersion === undefined ? MAX_SILENT_MS : QUIET_MS);
  }

  #noteDelivery(events: Chunk<T>): void {
    this.#sendsBookmarks ||= events.some(({ type }) => type === "BOOKMARK");
    if (this.#sendsBookmarks) this.#audit.noteBookmark();
    this.#deliveredAt = this.#now;
    this.#replayVersion = undefined;
    this.#deadWatches = 0;
  }

  #noteEnd(): void {
    this.#endsWatches = true;
    this.#deadWatches = 0;
  }

  /** Runs one renewal, from the first trial until the watch is kept, replaced or ended. */
  async #renew(): Promise<void> {
    const watch = this.#watch;
    // Where versions have no order, a new watch may start from the beginning and replay every object.
    if (!watch?.request || this.#renewal || !isComparableVersion(watch.progress.version)) return;
    const version = (): string => this.#trialVersion ?? watch.progress.version;
    let step: Step<T> = { state: afterQuiet(watch.progress, version() === this.#expiredVersion) };
    while (step.state === "trial" || step.state === "resting" || step.state === "successor") {
      this.#renewal ??= new AbortController();
      const { signal } = this.#renewal;
      step = await this.#step(step.state, version(), signal);
      if (step.state === "missed_changes") await pause(this.#cache.env.clock, HEAD_START_MS, signal);
      if (signal.aborted) return;
    }
    this.#finish(watch, step.state, step.request);
  }

  #finish(watch: Watch<T>, state: Renewed, request: WatchRequest<T> | undefined): void {
    this.#timers?.trial.reset();
    if (state === "kept" || state === "ended") {
      this.#cancelRenewal();
      if (state === "ended") this.#replace(watch, undefined);
      return;
    }
    this.#renewal = undefined;
    this.#counters[state].inc();
    if (state === "missed_changes")
      this.#cache.env.log.info("Replaced a watch that had missed changes", { resource: this.#resourceName });
    this.#replace(watch, request);
  }

  #replace(watch: Watch<T>, request: WatchRequest<T> | undefined): void {
    const old = watch.request;
    watch.request = request;
    this.#movedAt = this.#now;
    old?.close();
    if (request) watch.onReplaced(request);
  }

  #cancelRenewal(): void {
    if (!this.#renewal) return;
    this.#renewal.abort();
    this.#renewal = undefined;
    this.#counters.quiet.inc();
  }

  /** Does the work of a state, and returns the next one. */
  async #step(state: Renewing, resourceVersion: string, signal: AbortSignal): Promise<Step<T>> {
    const { clock, random } = this.#cache.env;
    if (state === "resting") {
      await pause(clock, RETRY_MS, signal);
      return { state: afterRest() };
    }
    if (state === "successor") {
      const options = { resourceVersion, timeoutSeconds: usualTimeoutSeconds(random) };
      const { request, sign } = await this.#try(options, SETTLE_MS, signal);
      return { state: afterNewWatch(state, sign, this.#facts), request };
    }
    const { request, sign } = await this.#trial({ resourceVersion, ...TRIAL }, signal);
    if (sign !== "change") request.close();
    if (!signal.aborted) this.#noteTrial(sign);
    return { state: afterNewWatch(state, sign, this.#facts), request };
  }

  /**
   * A trial that's overdue may only be late, so it keeps its whole limit. But it may also have frozen along with the old
   * watch, so a spare one starts beside it after each trial delay. A spare only counts if it proves something.
   */
  async #trial(options: WatchOptions, signal: AbortSignal): Promise<NewWatch<T>> {
    const decided = Promise.withResolvers<NewWatch<T> & { own: AbortController }>();
    const trials: AbortController[] = [];
    const open = async (limitMs: number): Promise<void> => {
      const own = new AbortController();
      const isSpare = trials.push(own) > 1;
      const tried = await this.#try(options, limitMs, AbortSignal.any([signal, own.signal]));
      if (isSpare && !isConclusive(tried.sign)) own.abort();
      else decided.resolve({ ...tried, own });
    };
    void open(this.#deadWatches < DEAD_WATCHES ? TRIAL_LIMIT_MS : LAST_TRIAL_LIMIT_MS);
    const { ms } = this.#trialDelay;
    const spares = new IdleTimer(this.#cache.env.clock, ms, () => void open(ms));
    const winner = await decided.promise;
    spares.stop();
    for (const trial of trials) if (trial !== winner.own) trial.abort();
    return winner;
  }

  get #facts(): WatchFacts {
    return { sendsBookmarks: this.#sendsBookmarks, isSuspect: this.#isWatchSuspect };
  }

  #noteTrial(sign: FirstSign): void {
    if (sign === "silence" || sign === "no_response") this.#noteDead(sign === "silence");
    if (sign !== "end") return;
    this.#noteEnd();
    this.#failures.clear();
    void this.#replay();
  }

  /**
   * Finds out whether a stall is over in an idle cluster, where even a healthy watch delivers nothing. An empty trial proves
   * nothing, because a stuck API server ends those on time too. So we ask for the change that went missing once more.
   */
  async #replay(): Promise<void> {
    const resourceVersion = this.#replayVersion;
    if (resourceVersion === undefined || this.#replaying) return;
    const replaying = (this.#replaying = new AbortController());
    const { sign } = await this.#try({ resourceVersion, ...TRIAL }, TRIAL_LIMIT_MS, replaying.signal);
    replaying.abort();
    this.#replaying = undefined;
    if (sign === "change") this.#noteDelivery([]);
    else if (sign === "expired") this.#replayVersion = undefined;
  }

  #noteDead(isOpen: boolean): void {
    if (!this.#sendsBookmarks && !this.#endsWatches) return;
    this.#deadWatches += 1;
    cacheCounters(this.#cache.env.meter, this.#cache.resource).restarts.idle_timeout.inc();
    // A proxy may hold back the headers of a quiet watch, but not beyond its timeout.
    if (!isOpen) this.#failures.add(readError("watch", this.#cache.resource, "Unreachable", "no response"));
  }

  /** Opens a watch, which the signal closes, and follows it up to its first sign. */
  async #try(options: WatchOptions, limitMs: number, signal: AbortSignal): Promise<NewWatch<T>> {
    const { client, resource, scope, env } = this.#cache;
    const abort = new AbortController();
    let isOpen = false;
    const onOpen = (): void => void (isOpen = true);
    const chunks = client.watch(resource, { ...scope, ...options, onOpen, signal: abort.signal });
    const request = new WatchRequest(chunks, abort, this.#now);
    signal.addEventListener("abort", () => request.close(), { signal: abort.signal });
    const limit = Promise.withResolvers<undefined>();
    const timer = env.clock.setTimer(() => limit.resolve(undefined), limitMs);
    const sign = await this.#awaitFirstSign(request, limit.promise, signal).catch((thrown: unknown): FirstSign => {
      if (!signal.aborted) this.#noteFailure(thrown, options.resourceVersion);
      return isExpired(thrown) ? "expired" : "failure";
    });
    timer.cancel();
    return { request, sign: sign === "silence" && !isOpen ? "no_response" : sign };
  }

  /** Keeps bookmarks from the cache, because its version must not move while two watches depend on it. */
  async #awaitFirstSign(request: WatchRequest<T>, limit: Promise<undefined>, signal: AbortSignal): Promise<FirstSign> {
    for (;;) {
      const next = await Promise.race([request.peek(), limit]);
      if (!next) return "silence";
      if (next.done) return "end";
      if (next.value.some(({ type }) => type !== "BOOKMARK")) return "change";
      const last = next.value.at(-1);
      if (last?.type === "BOOKMARK" && !signal.aborted) this.#noteTrialBookmark(last.resourceVersion, next.value);
      await request.take();
    }
  }

  #noteTrialBookmark(version: string, events: Chunk<T>): void {
    this.#noteDelivery(events);
    const known = this.#trialVersion ?? this.#watch?.progress.version ?? "";
    if (compareVersions(version, known) === 1) this.#trialVersion = version;
  }

  /**
   * Records why a new watch failed. Only an unreachable API server counts against the cache, because the old watch
   * keeps working after a permission is revoked or a rate limit is hit.
   */
  #noteFailure(thrown: unknown, version: string): void {
    if (isExpired(thrown)) {
      this.#expiredVersion = version;
      // The API server responds again, and no later trial will show that.
      this.#failures.clear();
    }
    if (reasonOf(thrown) === "unreachable") this.#failures.add(thrown);
    this.#cache.env.log.debug("Cannot renew quiet watch", { resource: this.#resourceName, error: messageOf(thrown) });
  }

  get #resourceName(): string {
    return resourceName(this.#cache.resource);
  }
}
