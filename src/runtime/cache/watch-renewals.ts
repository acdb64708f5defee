import { IdleTimer, type Timer } from "../base/index.ts";
import { compareVersions, isExpired, type KubeObject, type WatchEvent, type WatchOptions } from "../kube/index.ts";
import { type CheckedCache, ContentCheck } from "./content-check.ts";
import { renewalCounters } from "./metrics.ts";
import { DEAD_WATCHES, type WatchEvidence } from "./watch-evidence.ts";

/** Longer than the usual minute between two bookmarks. */
const QUIET_MS = 70_000;
const JITTER_MS = 20_000;
/** A younger watch is left for the next time, which still comes within two minutes of its start. */
const MIN_AGE_MS = 20_000;

const TRIAL_TIMEOUT_SECONDS = 5;
/** When a trial counts as dead. One that is only 45 s late ends before that. */
const TRIAL_LIMIT_MS = 55_000;
/** Once the cache has stalled, a trial gets much longer, so that a very slow watch can still deliver. */
const LAST_TRIAL_LIMIT_MS = 200_000;

/** The changes that a watch has missed are the first events of the next one. */
const REPLAY_MS = 5_000;
/** etcd keeps at least five minutes of history by default. The watch after a trial must start within them too. */
const RESUMABLE_MS = 240_000;

/** `quiet` proves nothing. `dead`: the watch has delivered nothing, and has outlived its timeout. */
export type WatchSilence = "quiet" | "dead";

interface RunningWatch {
  readonly startedAt: number;
  readonly end: (silence: WatchSilence) => void;
  /** Set for a trial until it delivers something. */
  deadline: Timer | undefined;
}

/**
 * Replaces the watch of a cache that has not moved for 70 to 90 s, and checks its contents. Ending a watch closes its connection.
 *
 * The next watch is a trial: it has a short timeout, at which a healthy API server ends it, with or without bookmarks.
 */
export class WatchRenewals {
  readonly #cache: CheckedCache;
  readonly #check: ContentCheck;
  readonly #counters: ReturnType<typeof renewalCounters>;
  readonly #stopped: AbortController = new AbortController();
  #timer: IdleTimer | undefined;
  #watch: RunningWatch | undefined;
  /** The version of the API server at the last renewal, until that is counted. */
  #renewalVersion: Promise<string> | undefined;
  #needsTrial = false;
  #deadWatches = 0;
  #movedAt = 0;
  #deliveredAt: number;
  #sendsBookmarks = false;
  /** A mock may ignore timeouts. */
  #endsWatches = false;
  /** The API server has no watch cache for this type, so a compaction of etcd expires the version of a quiet cache. */
  #expires: boolean;
  /** 0 if even a recent version has expired, as with an aggregated API that keeps no history. */
  #resumableMs: number = RESUMABLE_MS;

  constructor(cache: CheckedCache) {
    const { resource, env } = cache;
    this.#cache = cache;
    this.#check = new ContentCheck(cache);
    this.#counters = renewalCounters(env.meter, resource);
    this.#deliveredAt = this.#now;
    this.#expires = resource.resource === "events" && ["", "events.k8s.io"].includes(resource.group);
  }

  /** The options of the next watch, if it is a trial. Its own deadline comes before that of the connection. */
  get trial(): Pick<WatchOptions, "timeoutSeconds" | "idleTimeoutMs"> | undefined {
    if (!this.#needsTrial) return undefined;
    return { timeoutSeconds: TRIAL_TIMEOUT_SECONDS, idleTimeoutMs: 2 * LAST_TRIAL_LIMIT_MS };
  }

  evidence(): WatchEvidence {
    const checked = this.#check.evidence();
    return {
      ...checked,
      deadWatches: this.#deadWatches,
      confirmedAt: Math.max(checked.confirmedAt, this.#deliveredAt),
    };
  }

  listed(version: string): void {
    this.#check.listed(version);
    this.#needsTrial = false;
    this.#moved();
  }

  /** An optional type that is not served needs no watch. */
  absent(): void {
    this.listed("");
    this.#deadWatches = 0;
  }

  /** Call it for each watch, and `ended` after it. */
  started(end: RunningWatch["end"]): void {
    const { clock, random } = this.#cache.env;
    this.#timer ??= new IdleTimer(clock, QUIET_MS + Math.floor(random() * JITTER_MS), () => void this.#onQuiet());
    const canProve = this.#needsTrial && (this.#sendsBookmarks || this.#endsWatches);
    const limitMs = this.#deadWatches < DEAD_WATCHES ? TRIAL_LIMIT_MS : LAST_TRIAL_LIMIT_MS;
    const deadline = canProve ? clock.setTimer(() => this.#end("dead"), limitMs) : undefined;
    this.#needsTrial = false;
    this.#watch = { startedAt: this.#now, end, deadline };
  }

  /** `version` is that of the last event. */
  received(events: readonly WatchEvent<KubeObject>[], version: string): void {
    if (this.#check.moveTo(version)) this.#moved();
    this.#sendsBookmarks ||= events.some(({ type }) => type === "BOOKMARK");
    this.#deliveredAt = this.#now;
    this.#deadWatches = 0;
    const watch = this.#watch;
    if (!watch) return;
    watch.deadline?.cancel();
    watch.deadline = undefined;
    if (this.#renewalVersion) void this.#count(this.#now - watch.startedAt <= REPLAY_MS ? events : []);
  }

  /** `isRegular`: the API server has ended the watch without an error. */
  ended(isRegular: boolean, thrown?: unknown): void {
    if (!this.#watch) return;
    this.#watch.deadline?.cancel();
    this.#watch = undefined;
    if (this.#renewalVersion && isExpired(thrown)) {
      this.#expires = true;
      if (this.#now - this.#movedAt <= RESUMABLE_MS) this.#resumableMs = 0;
    }
    void this.#count([]);
    if (!isRegular) return;
    this.#endsWatches = true;
    this.#deadWatches = 0;
  }

  stop(): void {
    this.#timer?.stop();
    this.#stopped.abort();
  }

  get #now(): number {
    return this.#cache.env.clock.monotonic();
  }

  #moved(): void {
    this.#movedAt = this.#now;
    this.#timer?.reset();
  }

  async #onQuiet(): Promise<void> {
    const watch = this.#watch;
    if (!watch) return;
    const version = this.#check.run(this.#stopped.signal);
    if (watch.deadline || this.#now - watch.startedAt < MIN_AGE_MS) return;
    // Such a renewal can cost a list, so it needs proof.
    if (this.#expires && !this.#sendsBookmarks && this.#now - this.#movedAt > this.#resumableMs) {
      await version;
      if (this.#watch !== watch || !this.#check.hasProof) return;
    }
    this.#end("quiet", version);
  }

  #end(silence: WatchSilence, version: Promise<string> = Promise.resolve("")): void {
    this.#watch?.end(silence);
    this.ended(false);
    if (silence === "dead") this.#deadWatches += 1;
    this.#renewalVersion = version;
    this.#needsTrial = true;
  }

  /** Counts the last renewal by the first events after it. A change that is newer than the renewal was not missed. */
  async #count(events: readonly WatchEvent<KubeObject>[]): Promise<void> {
    const version = this.#renewalVersion;
    this.#renewalVersion = undefined;
    if (!version) return;
    const first = events.find((event) => event.type !== "BOOKMARK")?.object?.metadata.resourceVersion;
    const wasMissed = first !== undefined && compareVersions(first, await version) !== 1;
    this.#counters[wasMissed ? "missed_changes" : "quiet"].inc();
  }
}
