import { type Clock, messageOf, omitUndefined, type Timer } from "../base/index.ts";
import { compareVersions, isComparableVersion, isTooManyRequests, resourceName } from "../kube/index.ts";
import { AuditReads, OBJECTS_PER_INTERVAL, type Reading } from "./audit-reads.ts";
import { advanceAudit, type AuditEvent, type AuditState, type AuditWait } from "./audit-states.ts";
import { type AuditedCache, type Difference, takeSnapshot } from "./differences.ts";
import { headCounters, reasonOf } from "./metrics.ts";
import { requestedDelay } from "./retries.ts";
import type { WatchEvidence } from "./watch-evidence.ts";

/** Long enough for a healthy watch to deliver whatever was in flight during a list. */
const SECOND_LOOK_MS = 10_000;
/** One confirmed difference is enough for a relist, so a second look reads only this many objects. */
const CONFIRMED_OBJECTS = 5;
/**
 * On average, the checks of all quiet caches in a process send at most one request in this time. That only postpones
 * checks in a process with dozens of caches, and keeps 200 idle ones below the requests of client-node 2.
 */
const CHECK_REQUEST_EVERY_MS = 2_000;

/** The running audits of each process. It's keyed by clock, because a process has exactly one. */
const audits: WeakMap<Clock, Set<Audit>> = new WeakMap();

type AuditEvidence = Pick<WatchEvidence, "isRewound" | "missingMs" | "hasLostEvents" | "isUnverified" | "verifiedAt">;

/** Differences that may be lost events, and the comparison that found them. */
interface Suspicion {
  readonly differences: readonly Difference[];
  readonly cacheVersion: string;
  readonly listVersion: string;
  readonly isListBehind: boolean;
  /** The wall time at which the comparison started. */
  readonly startedAt: number;
}

const NO_SUSPICION: Suspicion = {
  differences: [],
  cacheVersion: "",
  listVersion: "",
  isListBehind: false,
  startedAt: 0,
};

/**
 * Compares a cache with the API server from time to time, and works out what the differences prove.
 *
 * Suppose that a proxy drops the event for a new Job. The watch carries on and its resourceVersion keeps rising, so the
 * cache looks current, and only a list can reveal that the Job is missing. A comparison can prove three things:
 * - The cache is past a change and still lacks it on a second look, so its watch lost an event. A relist ends that.
 * - The cache is quiet and lacks a later change, so it's behind. That ends as soon as its version moves.
 * - etcd's version is older than the cache's, as after a restore. The cache is wrong until the next list.
 *
 * Where versions have no order, it compares only keys. That finds a lost creation or deletion, but can't vouch for the
 * cache.
 *
 * The audit only collects this evidence, and doesn't relist by itself. audit-states.ts follows a lost event from its
 * discovery to its repair, and audit-reads.ts chooses the requests.
 */
export class Audit {
  readonly #cache: AuditedCache;
  readonly #stopped: AbortController = new AbortController();
  readonly #reads: AuditReads;
  /** 0 if audits are off. Quiet caches are still checked then, by their version and their first object. */
  readonly #everyMs: number;
  /** A factor from 0.75 to 1.25 for the interval and the backoff. It's chosen once per cache. */
  #jitter = 1;
  #timer: Timer | undefined;
  #isRunning = false;
  #state: AuditState = "clean";
  /** What the state is about. The next comparison replaces it, unless that finds the same difference. */
  #suspicion: Suspicion = NO_SUSPICION;
  /** How many objects the last audit cost. A larger cache is audited less often. */
  #cost = 0;
  /** The pause after the last 429, or 0 once a comparison has succeeded. */
  #backoffMs = 0;
  /** The monotonic time from which a different object count may start an audit early. */
  #earlyAuditAllowedAt = 0;
  /**
   * Makes the next audit start with etcd's version. After a restore, a new write gets a version that the cache has
   * already passed, which would otherwise look like a lost event.
   */
  #mayBeRestored = false;
  /** The monotonic time of the last comparison, or of the start. */
  #comparedAt = 0;
  /** The wall time at which the last comparison that found the cache correct started. */
  #verifiedAt: number | undefined;

  /** The last resourceVersion that the watch delivered, or "" before the first list. */
  #version = "";
  /** Counts the cache's lists, so that a comparison can discard its result if a relist has overtaken it. */
  #lists = 0;
  /** Set by `checkQuiet`, and cleared when the watch delivers a new version. */
  #isQuiet = false;
  /** When a comparison first showed that the quiet cache lacks a change (monotonic time). */
  #behindSince: number | undefined;
  #isRewound = false;

  constructor(cache: AuditedCache, everyMs: number) {
    this.#cache = cache;
    this.#everyMs = everyMs;
    this.#reads = new AuditReads(cache, this.#stopped.signal);
  }

  /** `spread`, from 0 to 1, keeps the audits of caches that start together apart. */
  start(spread: number): void {
    this.#jitter = 0.75 + spread / 2;
    this.#comparedAt = this.#now;
    this.#auditsOfProcess.add(this);
    this.#wait("interval");
  }

  evidence(): AuditEvidence {
    const missingMs = this.#behindSince === undefined ? undefined : this.#now - this.#behindSince;
    const isUnverified = this.#everyMs > 0 ? this.#state === "unverified" || this.#isUnordered : undefined;
    const optional = omitUndefined({ missingMs, isUnverified, verifiedAt: this.#verifiedAt });
    return { isRewound: this.#isRewound, hasLostEvents: this.#state === "repairing", ...optional };
  }

  /** Call it with the version that a watch has reached. Returns true if that is a new one. */
  moveTo(version: string): boolean {
    if (version === this.#version) return false;
    this.#version = version;
    this.#isQuiet = false;
    this.#behindSince = undefined;
    return true;
  }

  noteBookmark(): void {
    this.#reads.hasWatchCache = true;
  }

  /** Call this when a list has replaced the cache's contents. It ends all evidence of lag or of a restore. */
  listed(version: string): void {
    this.moveTo(version);
    this.#lists += 1;
    this.#behindSince = undefined;
    this.#isRewound = false;
    this.#earlyAuditAllowedAt = 0;
    this.#advance("relisted");
  }

  /** Call it whenever the cache has been quiet for a while. If it's small, this is a whole audit. */
  async checkQuiet(): Promise<void> {
    this.#isQuiet = true;
    const spacingMs = this.#auditsOfProcess.size * this.#reads.requestsPerSample * CHECK_REQUEST_EVERY_MS;
    if (!this.#canRun || this.#now - this.#comparedAt < spacingMs) return;
    await this.#run(
      () => this.#compare(() => this.#reads.readSample(this.#everyMs > 0), this.#state === "clean"),
      // The next check comes soon enough.
      () => undefined,
    );
  }

  stop(): void {
    this.#stopped.abort();
    this.#auditsOfProcess.delete(this);
    this.#timer?.cancel();
  }

  get #now(): number {
    return this.#cache.env.clock.monotonic();
  }

  get #canRun(): boolean {
    return !this.#isRunning && this.#state !== "repairing" && this.#version !== "";
  }

  get #isUnordered(): boolean {
    return this.#version !== "" && !isComparableVersion(this.#version);
  }

  get #auditsOfProcess(): Set<Audit> {
    return audits.getOrInsertComputed(this.#cache.env.clock, () => new Set());
  }

  get #intervalMs(): number {
    return this.#everyMs * Math.max(1, this.#cost / OBJECTS_PER_INTERVAL) * this.#jitter;
  }

  #advance(event: AuditEvent): void {
    const { state, wait } = advanceAudit(this.#state, event);
    if (state !== this.#state) this.#logChange(state);
    if (state === "clean") this.#suspicion = NO_SUSPICION;
    // What looked like a silent watch is now explained.
    if (state === "repairing" || state === "unverified") this.#behindSince = undefined;
    this.#state = state;
    this.#wait(wait);
  }

  #wait(wait: AuditWait): void {
    if (wait === "unchanged") return;
    const delaysMs = {
      second_look: SECOND_LOOK_MS,
      backoff: this.#backoffMs * this.#jitter,
      half_interval: this.#intervalMs / 2,
      interval: this.#intervalMs,
    };
    this.#auditIn(delaysMs[wait]);
  }

  #auditIn(delayMs: number): void {
    this.#timer?.cancel();
    if (this.#everyMs === 0 || this.#stopped.signal.aborted) return;
    this.#timer = this.#cache.env.clock.setTimer(() => void this.#audit(), Math.ceil(delayMs), { unref: true });
  }

  async #audit(): Promise<void> {
    // Schedule the next audit now, in case this one is skipped or inconclusive. A result replaces the timer.
    this.#wait(this.#isRunning ? "second_look" : "interval");
    if (!this.#canRun) return;
    const compareAll = async (): Promise<void> => {
      await this.#compare(() => this.#reads.readAll(this.#isQuiet || this.#mayBeRestored), true);
      this.#mayBeRestored = false;
    };
    await this.#run(this.#state === "suspect" ? () => this.#lookAgain() : compareAll, (thrown) => {
      const doubledMs = Math.min(2 * (this.#backoffMs || SECOND_LOOK_MS), this.#everyMs);
      this.#backoffMs = Math.max(doubledMs, requestedDelay(thrown) / this.#jitter);
      this.#advance(isTooManyRequests(thrown) ? "throttled" : "failed");
    });
  }

  /** A comparison that fails proves nothing about the cache. */
  async #run(work: () => Promise<void>, onFailure: (thrown: unknown) => void): Promise<void> {
    const { log, meter } = this.#cache.env;
    this.#isRunning = true;
    try {
      await work();
      this.#backoffMs = 0;
    } catch (thrown) {
      if (this.#stopped.signal.aborted) return;
      headCounters(meter, this.#cache.resource).listFailures[reasonOf(thrown)].inc();
      log.debug("Cannot audit cache", { resource: resourceName(this.#cache.resource), error: messageOf(thrown) });
      onFailure(thrown);
    } finally {
      this.#isRunning = false;
    }
  }

  /** Runs one comparison, and records what it shows about a restore, lag and lost events. */
  async #compare(read: () => Promise<Reading>, findsLostEvents: boolean): Promise<void> {
    const lists = this.#lists;
    const startedAt = this.#cache.env.clock.now();
    this.#comparedAt = this.#now;
    const found = await read();
    if (lists !== this.#lists || !(this.#isUnordered || isComparableVersion(found.listVersion))) return;
    const standsStill = found.cacheVersion === this.#version;
    if (found.isLatest && compareVersions(found.listVersion, found.cacheVersion) === -1) {
      this.#isRewound ||= standsStill;
      return;
    }
    if (standsStill && this.#isQuiet && found.differences.some((one) => this.#showsLag(one)))
      this.#behindSince ??= this.#now;
    if (this.#everyMs > 0 && findsLostEvents) this.#findLostEvents(found, startedAt);
    if (found.hasOtherCount && standsStill) this.#auditEarly();
  }

  /** Whether a difference means that the cache is merely behind, and not that it has lost an event. */
  #showsLag({ isLost, cached, listed }: Difference): boolean {
    if (isLost) return false;
    // Behind a filter, only an object that the cache holds is sure to get its events.
    if (this.#state === "unverified") return cached !== undefined && listed !== undefined;
    // Without audits, an unlisted object may be one that a list doesn't remove either.
    return listed !== undefined || this.#everyMs > 0;
  }

  /** Tells the state machine whether the comparison matched, found new differences, or found an earlier one again. */
  #findLostEvents(found: Reading, startedAt: number): void {
    const { cacheVersion, listVersion, isListBehind } = found;
    const differences = found.differences.filter(({ isLost, listed }) => isLost || listed === undefined);
    if (!found.isComplete && differences.length === 0) return;
    if (found.isComplete) this.#cost = found.cost;
    const earlier = new Map(this.#suspicion.differences.map(({ key, cached }) => [key, cached]));
    // An object that is filtered out may have changed again since the snapshot, so its later changes count here too.
    if (found.differences.some(({ key, cached }) => earlier.has(key) && earlier.get(key) === cached))
      return this.#advance("same_difference");
    this.#suspicion = { differences, cacheVersion, listVersion, isListBehind, startedAt };
    if (differences.length === 0) this.#verify(this.#suspicion);
    this.#advance(differences.length === 0 ? "match" : "difference");
  }

  /** Most suspects are objects that were deleted during the list, which the watch has reported by now without any further request. */
  async #lookAgain(): Promise<void> {
    const suspicion = this.#suspicion;
    const snapshot = takeSnapshot(this.#cache);
    const remaining = suspicion.differences.filter(({ key, cached }) => snapshot.objects.get(key) === cached);
    const hasPassedList = compareVersions(snapshot.version, suspicion.listVersion) !== -1;
    const isCatchingUp = !hasPassedList && snapshot.version !== suspicion.cacheVersion;
    if (isCatchingUp && remaining.length > 0 && !remaining.some(({ isLost }) => isLost)) {
      this.#suspicion = { ...suspicion, cacheVersion: snapshot.version };
      return this.#advance("difference");
    }
    // Objects that the list returned come first, and they're better evidence than objects that it omitted.
    for (const { key, isLost } of remaining.slice(0, CONFIRMED_OBJECTS)) {
      const { differences } = await this.#reads.readOne(snapshot, key);
      if (suspicion !== this.#suspicion) return;
      if (!differences.some((one) => one.key === key && (one.isLost || isLost || hasPassedList))) continue;
      const lost = remaining.filter((one) => one.key === key || one.isLost || hasPassedList);
      this.#suspicion = { ...suspicion, differences: lost };
      return this.#advance("same_difference");
    }
    if (remaining.length <= CONFIRMED_OBJECTS) this.#verify(suspicion);
    this.#advance("match");
  }

  /** Records that the cache was correct, unless the list was out of date, the cache is behind, or only keys were compared. */
  #verify({ isListBehind, startedAt }: Suspicion): void {
    if (!isListBehind && this.#behindSince === undefined && !this.#isUnordered) this.#verifiedAt = startedAt;
  }

  /** Call this when the cache has passed one of our writes without its event. */
  notePassedWrite(): void {
    this.#mayBeRestored = true;
    this.#auditEarly();
  }

  /**
   * Starts an audit now, because the API server counts a different number of objects than the cache holds, or the cache
   * has passed one of our writes without its event. Neither is proof, so early audits are limited to the same average
   * cost as regular ones.
   */
  #auditEarly(): void {
    if (this.#state !== "clean" || this.#now < this.#earlyAuditAllowedAt) return;
    const { size } = takeSnapshot(this.#cache).objects;
    this.#earlyAuditAllowedAt = this.#now + (this.#everyMs * size) / OBJECTS_PER_INTERVAL;
    this.#auditIn(0);
  }

  #logChange(state: AuditState): void {
    const { resource, env } = this.#cache;
    const { differences } = this.#suspicion;
    const fields = { resource: resourceName(resource), object: differences[0]?.key, objects: differences.length };
    const remedy = "look for a proxy or an aggregated API whose lists and watches disagree about this object";
    if (state === "repairing") env.log.warn("Cache has lost an event", fields);
    if (state === "unverified")
      env.log.warn("Cannot verify cache, because a relist didn't help", { ...fields, remedy });
  }
}
