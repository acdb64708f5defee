import { messageOf, omitUndefined, type Timer } from "../base/index.ts";
import {
  ApiError,
  compareVersions,
  isComparableVersion,
  isExpired,
  isVersionTooLarge,
  resourceName,
} from "../kube/index.ts";
import { type AuditedCache, compare, type Comparison, type Difference } from "./differences.ts";
import { readVersion } from "./list.ts";
import { headCounters, reasonOf } from "./metrics.ts";
import type { WatchEvidence } from "./watch-evidence.ts";

export const AUDIT_EVERY_MS = 600_000;
/** A cache with more pages is audited less often, so that the average request rate doesn't grow with its size. */
const PAGES_PER_INTERVAL = 10;
const SECOND_LOOK_MS = 10_000;
/** A quiet cache is checked far more often than it's audited, so that check reads only this many objects. */
const CHECKED_OBJECTS = 100;

type AuditEvidence = Pick<WatchEvidence, "isRewound" | "missingMs" | "hasLostEvents" | "verifiedAt">;

/**
 * Decides when to compare a cache with the API server, and what the differences prove:
 *
 * - The cache is past a change and still lacks it, twice in a row: its watch has lost an event.
 * - The cache doesn't move, and lacks a later change: it's behind.
 * - The API server's version is older than the cache's: it has gone back.
 */
export class Audit {
  readonly #cache: AuditedCache;
  readonly #stopped: AbortController = new AbortController();
  /** 0 if audits are off. Quiet caches are still checked then, by their version and their first object. */
  #everyMs: number;
  #jitter = 1;
  #timer: Timer | undefined;
  #isRunning = false;
  /** That of the watch. Empty without a list. */
  #version = "";
  #lists = 0;
  #isQuiet = false;
  /** Of the last audit. */
  #pages = 1;
  /** The differences of the last comparison that may be lost events, by key. */
  #suspects: ReadonlyMap<string, Difference> = new Map();
  #hasLostEvents = false;
  /** No audit has yet shown that the list after a lost event has helped. */
  #followsRelist = false;
  /** A different count has started the current audit. */
  #followsCount = false;
  /** Times are monotonic. Until this one, a different count doesn't start an audit, because the last such audit found nothing. */
  #restsUntil = 0;
  #behindSince: number | undefined;
  #isRewound = false;
  #verifiedAt: number | undefined;

  constructor(cache: AuditedCache, everyMs: number) {
    this.#cache = cache;
    this.#everyMs = everyMs;
  }

  /** `spread`, from 0 to 1, keeps the audits of caches that start together apart. */
  start(spread: number): void {
    this.#jitter = 0.75 + spread / 2;
    this.#auditLater();
  }

  evidence(): AuditEvidence {
    const missingMs = this.#behindSince === undefined ? undefined : this.#now - this.#behindSince;
    const optional = omitUndefined({ missingMs, verifiedAt: this.#verifiedAt });
    return { isRewound: this.#isRewound, hasLostEvents: this.#hasLostEvents, ...optional };
  }

  /** Call it with the version that a watch has reached. Returns true if that is a new one. */
  moveTo(version: string): boolean {
    if (version === this.#version) return false;
    this.#version = version;
    this.#isQuiet = false;
    this.#behindSince = undefined;
    return true;
  }

  /** Call it when the cache contains a list. */
  listed(version: string): void {
    this.moveTo(version);
    this.#lists += 1;
    this.#behindSince = undefined;
    this.#isRewound = false;
    this.#suspects = new Map();
    this.#followsRelist = this.#hasLostEvents;
    this.#hasLostEvents = false;
    if (this.#followsRelist) this.#auditIn(SECOND_LOOK_MS);
  }

  /** Call it whenever the cache has been quiet for a while. If it's small, this is a whole audit. */
  async checkQuiet(): Promise<void> {
    this.#isQuiet = true;
    const { labelSelector, fieldSelector } = this.#cache.scope;
    const { signal } = this.#stopped;
    await this.#run(async () => {
      if (!labelSelector && !fieldSelector)
        return compare(this.#cache, { firstPage: this.#everyMs > 0 ? CHECKED_OBJECTS : 1, signal });
      // With a selector, the API server may read all objects to fill one page.
      const cacheVersion = this.#version;
      const listVersion = await readVersion(this.#cache, signal);
      return { cacheVersion, listVersion, differences: [], pages: 1, isComplete: false, hasOtherCount: false };
    });
  }

  stop(): void {
    this.#stopped.abort();
    this.#timer?.cancel();
  }

  get #now(): number {
    return this.#cache.env.clock.monotonic();
  }

  #auditLater(): void {
    this.#auditIn(this.#everyMs * Math.max(1, this.#pages / PAGES_PER_INTERVAL) * this.#jitter);
  }

  #auditIn(delayMs: number): void {
    this.#timer?.cancel();
    if (this.#everyMs === 0 || this.#stopped.signal.aborted) return;
    this.#timer = this.#cache.env.clock.setTimer(() => void this.#audit(), Math.ceil(delayMs), { unref: true });
  }

  async #audit(): Promise<void> {
    const { signal } = this.#stopped;
    // A comparison that succeeds sets another time.
    this.#auditLater();
    // A quiet cache may be stuck at its version, which only the latest state shows.
    const isExact = !this.#isQuiet || this.#suspects.size > 0;
    await this.#run(() =>
      compare(this.#cache, { isExact, signal }).catch((thrown: unknown) => {
        if (isExact && refusesVersion(thrown)) return compare(this.#cache, { signal });
        throw thrown;
      }),
    );
  }

  /** A comparison that fails proves nothing about the cache. */
  async #run(read: () => Promise<Comparison>): Promise<void> {
    if (this.#isRunning || this.#hasLostEvents || !isComparableVersion(this.#version)) return;
    const { clock, log, meter } = this.#cache.env;
    const [lists, startedAt] = [this.#lists, clock.now()];
    this.#isRunning = true;
    try {
      const found = await read();
      if (lists === this.#lists && isComparableVersion(found.listVersion)) this.#judge(found, startedAt);
    } catch (thrown) {
      if (this.#stopped.signal.aborted) return;
      headCounters(meter, this.#cache.resource).listFailures[reasonOf(thrown)].inc();
      log.debug("Cannot audit cache", { resource: resourceName(this.#cache.resource), error: messageOf(thrown) });
    } finally {
      this.#isRunning = false;
    }
  }

  #judge(found: Comparison, startedAt: number): void {
    const { cacheVersion, listVersion, differences } = found;
    const hasMoved = cacheVersion !== this.#version;
    if (compareVersions(listVersion, cacheVersion) === -1) {
      this.#isRewound ||= !hasMoved;
      return;
    }
    // Without audits, an unlisted object may be one that a list doesn't remove either.
    const isLater = ({ isLost, listed }: Difference): boolean => !isLost && (listed !== undefined || this.#everyMs > 0);
    if (!hasMoved && differences.some(isLater)) this.#behindSince ??= this.#now;
    if (this.#everyMs > 0) this.#findLostEvents(found, hasMoved, startedAt);
  }

  #findLostEvents(found: Comparison, hasMoved: boolean, startedAt: number): void {
    const { differences } = found;
    const lost = differences.filter((one) => one.isLost && isSame(one, this.#suspects.get(one.key)));
    if (lost.length > 0) return this.#reportLost(lost);
    const suspects = differences.filter(({ isLost, listed }) => isLost || (listed === undefined && !hasMoved));
    const needsSecondLook = suspects.length > 0 && this.#suspects.size === 0;
    if (found.isComplete || needsSecondLook) this.#suspects = new Map(suspects.map((one) => [one.key, one]));
    if (needsSecondLook) this.#auditIn(SECOND_LOOK_MS);
    else if (found.isComplete) this.#endAudit(found, startedAt);
    else if (found.hasOtherCount && !hasMoved && this.#now >= this.#restsUntil) {
      this.#followsCount = true;
      this.#auditIn(0);
    }
  }

  #endAudit({ differences, pages }: Comparison, startedAt: number): void {
    const followsCount = this.#followsCount;
    this.#followsCount = false;
    this.#pages = pages;
    this.#auditLater();
    if (this.#suspects.size === 0) this.#followsRelist = false;
    if (differences.length > 0 || this.#behindSince !== undefined) return;
    this.#verifiedAt = startedAt;
    if (followsCount) this.#restsUntil = this.#now + (this.#everyMs * pages) / PAGES_PER_INTERVAL;
  }

  #reportLost(lost: readonly Difference[]): void {
    const { resource, env } = this.#cache;
    const fields = { resource: resourceName(resource), object: lost[0]?.key, objects: lost.length };
    this.#behindSince = undefined;
    if (!this.#followsRelist) {
      this.#hasLostEvents = true;
      return env.log.warn("Cache has lost an event", fields);
    }
    this.#everyMs = 0;
    this.#timer?.cancel();
    const remedy = "look for a proxy or an aggregated API whose lists and watches disagree about this object";
    env.log.warn("No longer auditing cache, because a relist didn't help", { ...fields, remedy });
  }
}

function isSame(one: Difference, other: Difference | undefined): boolean {
  return one.cached === other?.cached && one.listed === other?.listed;
}

/** The version has expired or lies in the future, or an aggregated API doesn't support exact lists. */
function refusesVersion(thrown: unknown): boolean {
  return (
    isExpired(thrown) || isVersionTooLarge(thrown) || (thrown instanceof ApiError && [400, 422].includes(thrown.status))
  );
}
