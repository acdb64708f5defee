import { type Env, formatDuration, type Timer } from "../../base/index.ts";

/** The same limit as in `tune` and go/stalewatch. */
const STUCK_MS = 5 * 60_000;

/**
 * Logs a reconcile that has been running for five minutes, for example because it awaits a request without a timeout.
 * Metrics show that a worker is stuck, but not on which object. Each reconcile is logged once, and all of them share
 * one timer.
 */
export class StuckReconciles {
  readonly #controller: string;
  readonly #running: ReadonlyMap<string, number>;
  readonly #env: Env;
  #timer: Timer | undefined;
  /** Reconciles that started up to this time have been logged, or have ended. */
  #checkedUpTo: number = Number.NEGATIVE_INFINITY;

  /** `running` has the monotonic start time of each key that a worker holds. */
  constructor(controller: string, running: ReadonlyMap<string, number>, env: Env) {
    this.#controller = controller;
    this.#running = running;
    this.#env = env;
  }

  started(): void {
    this.#timer ??= this.#env.clock.setTimer(() => this.#check(), STUCK_MS, { unref: true });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #check(): void {
    const { clock, log } = this.#env;
    const now = clock.monotonic();
    const limit = now - STUCK_MS;
    let next = Number.POSITIVE_INFINITY;
    for (const [object, startedAt] of this.#running) {
      if (startedAt > limit) next = Math.min(next, startedAt);
      else if (startedAt > this.#checkedUpTo)
        log.warn("Reconcile is stuck", { controller: this.#controller, object, for: formatDuration(now - startedAt) });
    }
    this.#checkedUpTo = limit;
    this.#timer = Number.isFinite(next)
      ? clock.setTimer(() => this.#check(), next - limit, { unref: true })
      : undefined;
  }
}
