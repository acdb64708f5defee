import {
  type Clock,
  formatDuration,
  parseDuration,
  requireKnownOptions,
  StalewatchError,
  withTimeout,
} from "../base/index.ts";
import { type ControllerGroup, STALLED_AFTER_MS, staleStateOf } from "../controller/index.ts";
import type { CheckResult } from "../server/index.ts";
import type { LivenessOptions } from "./options.ts";

/** A healthy API server responds in milliseconds. */
const PROBE_LIMIT_MS = 5_000;

/** Throws `BAD_MANAGER` or `BAD_DURATION`. */
export function reconcileLimitMs(options: LivenessOptions): number {
  requireKnownOptions(
    options,
    { reconcileLimit: true },
    { code: "BAD_MANAGER", owner: "the Manager's liveness option" },
  );
  const { reconcileLimit } = options;
  const ms = typeof reconcileLimit === "string" ? parseDuration(reconcileLimit) : reconcileLimit;
  if (ms > 0) return ms;
  throw new StalewatchError(
    "BAD_MANAGER",
    `invalid liveness.reconcileLimit ${reconcileLimit}`,
    'set it to a duration, such as "30m"',
  );
}

/**
 * Fails only if a restart is the remedy. go/stalewatch/internal/healing/liveness.go follows the same rules, and has more to look for: here, a frozen watch
 * is always replaced by one that works, and a blocked handler or store blocks the whole process, so that the probe times out by itself.
 *
 * That leaves a reconcile that never ends. But an API server outage hangs the reconciles of every operator at once, and restarting them
 * all would only add load. So the check fails once the reconcile has hung for another 90 seconds, during which the API server has
 * responded, has throttled nothing, and all caches have worked. It never waits for a request, because the kubelet counts a slow response
 * as a failure: each call starts a test in the background, and reports what the earlier ones have shown.
 */
export class Liveness {
  readonly #group: ControllerGroup;
  readonly #limitMs: number;
  readonly #clock: Clock;
  #isTesting = false;
  #rejections = 0;
  /** The monotonic times between which all tests have passed. A failed test, a 429 or the end of the symptom starts that over. */
  #proof: { readonly from: number; readonly until: number } | undefined;

  constructor(group: ControllerGroup, limitMs: number, clock: Clock) {
    this.#group = group;
    this.#limitMs = limitMs;
    this.#clock = clock;
  }

  check(): CheckResult {
    const { caches, controllers } = this.#group.status();
    const hungBefore = this.#clock.monotonic() - this.#limitMs;
    const hung = controllers.find(({ running }) => running.some(({ startedAt }) => startedAt < hungBefore));
    const rejections = controllers[0]?.load.client?.rejections ?? 0;
    const isThrottled = rejections !== this.#rejections;
    this.#rejections = rejections;
    const areCachesWorking =
      caches.every(({ synced, lastError }) => synced && lastError === undefined) &&
      [...this.#group.informers()].every((cache) => staleStateOf(cache) === undefined);
    if (!hung || isThrottled || !areCachesWorking) {
      this.#proof = undefined;
      return { ok: true };
    }
    if (!this.#isTesting) void this.#test();
    if (!this.#proof || this.#proof.until - this.#proof.from < STALLED_AFTER_MS) return { ok: true };
    return {
      ok: false,
      reason: `a reconcile of controller ${hung.name} has been running for more than ${formatDuration(this.#limitMs)}`,
    };
  }

  async #test(): Promise<void> {
    const [cache] = this.#group.informers();
    if (!cache) return;
    const startedAt = this.#clock.monotonic();
    const limit = { clock: this.#clock, ms: PROBE_LIMIT_MS, timeoutError: () => new Error("no response") };
    this.#isTesting = true;
    try {
      await withTimeout(limit, (signal) => cache.readVersion(signal));
      this.#proof = { from: this.#proof?.from ?? startedAt, until: startedAt };
    } catch {
      this.#proof = undefined;
    } finally {
      this.#isTesting = false;
    }
  }
}
