// Simulates a controller's queue, as a reference for the formulas of the tuning model.
import { type Clock, KeyedHeap, type Random, type Timer, TokenBucket } from "../../../src/library/base/index.ts";
import { LOW_PRIORITY, PriorityQueue, type TriggerType } from "../../../src/library/controller/index.ts";
import { type Behavior, VARIABILITY, type Workload } from "../../../src/library/tuning/model.ts";

/** The first periods are not measured, because the queue starts without requeues. */
const WARM_UP_PERIODS = 2;
const PERIODS = 8;

/** Runs the library's queue in virtual time, at exactly this period. `drainSeconds` is NaN for a spread resync, and if none has ended. */
export function simulate(workload: Workload, periodSeconds: number, random: Random): Behavior {
  return new Simulation(workload, periodSeconds * 1_000, random).run();
}

/** Unlike `VirtualClock`, it does not wait for promises, which would take a thousand times as long. */
class SteppedClock implements Clock {
  readonly #timers: KeyedHeap<() => void> = new KeyedHeap();
  #now = 0;

  now(): number {
    return this.#now;
  }

  monotonic(): number {
    return this.#now;
  }

  setTimer(run: () => void, delayMs: number): Timer {
    const timer = (): void => run();
    this.#timers.set(timer, this.#now + Math.max(delayMs, 0));
    return { cancel: () => void this.#timers.delete(timer) };
  }

  /** Runs the next timer. Returns false if none is due before `endMs`, and moves the time there. */
  step(endMs: number): boolean {
    const next = this.#timers.peek();
    this.#now = Math.min(next?.order ?? endMs, endMs);
    if (!next || next.order >= endMs) return false;
    this.#timers.pop();
    next.key();
    return true;
  }
}

class Simulation {
  readonly #workload: Workload;
  readonly #periodMs: number;
  readonly #random: Random;
  readonly #clock: SteppedClock = new SteppedClock();
  readonly #queue: PriorityQueue<number>;
  readonly #changed: Set<number> = new Set();
  /** Keys with a timer outside of the queue: that of client-go cancels no requeue. */
  readonly #requeued: Set<number> = new Set();
  /** The client's rate limit. One token is the calls of one reconcile. */
  readonly #throttle: TokenBucket | undefined;
  #busyWorkers = 0;

  constructor(workload: Workload, periodMs: number, random: Random) {
    this.#workload = workload;
    this.#periodMs = periodMs;
    this.#random = random;
    const { kubeApiQps: qps, kubeApiBurst = 0, callsPerReconcile: calls } = workload;
    if (qps && calls) this.#throttle = new TokenBucket((calls / qps) * 1_000, kubeApiBurst / calls);
    // Queues in Go do not prefer keys that have waited for long.
    const aging = workload.resync === "batch" ? { agingMs: Infinity } : {};
    this.#queue = new PriorityQueue({ name: "simulation", env: { clock: this.#clock }, ...aging });
  }

  run(): Behavior {
    const { workers, changesPerSecond, resync } = this.#workload;
    if (changesPerSecond > 0) this.#changeLater();
    const periods = Array.from({ length: WARM_UP_PERIODS + PERIODS }, () => this.#period()).slice(WARM_UP_PERIODS);
    const drained = periods.flatMap(({ emptyAfterMs }) => emptyAfterMs ?? []);
    return {
      drains: drained.length === PERIODS,
      utilization: periods.reduce((sum, { busyMs }) => sum + busyMs, 0) / (workers * PERIODS * this.#periodMs),
      drainSeconds: resync === "batch" ? drained.reduce((sum, ms) => sum + ms, 0) / drained.length / 1_000 : Number.NaN,
    };
  }

  #period(): { readonly busyMs: number; readonly emptyAfterMs: number | undefined } {
    const { objects, resync, priorityQueue } = this.#workload;
    const clock = this.#clock;
    const startMs = clock.now();
    // Go iterates over the cache in random order.
    const keys = Array.from({ length: objects }, (_, key) => ({
      key,
      order: resync === "batch" ? this.#random() : key,
    }));
    for (const { key } of keys.toSorted((a, b) => a.order - b.order)) {
      const add = (): void => this.#add(key, "resync", priorityQueue ? LOW_PRIORITY : 0);
      if (resync === "batch") add();
      else clock.setTimer(add, (key * this.#periodMs) / objects);
    }
    let busyMs = 0;
    let emptyAfterMs: number | undefined;
    for (let hasMore = true; hasMore;) {
      while (this.#busyWorkers < this.#workload.workers && this.#startReconcile());
      const [fromMs, busy] = [clock.now(), this.#busyWorkers];
      if (this.#queue.size === 0) emptyAfterMs ??= fromMs - startMs;
      hasMore = clock.step(startMs + this.#periodMs);
      busyMs += busy * (clock.now() - fromMs);
    }
    return { busyMs, emptyAfterMs };
  }

  #add(key: number, type: TriggerType, priority = 0): void {
    this.#queue.add(key, { trigger: { type, at: this.#clock.now() }, priority });
  }

  #changeLater(): void {
    const { objects, changesPerSecond } = this.#workload;
    this.#clock.setTimer(
      () => {
        const key = Math.floor(this.#random() * objects);
        this.#changed.add(key);
        this.#add(key, "update");
        this.#changeLater();
      },
      (-Math.log(1 - this.#random()) / changesPerSecond) * 1_000,
    );
  }

  /** Returns false if no key is available. */
  #startReconcile(): boolean {
    const entry = this.#queue.tryGet();
    if (!entry) return false;
    const { key, priority } = entry;
    const { changeSeconds, reconcileSeconds } = this.#workload;
    const workMs = (this.#changed.delete(key) ? changeSeconds : reconcileSeconds) * 1_000 * this.#variation();
    const throttleMs = this.#throttle?.reserve(this.#clock.now()) ?? 0;
    this.#busyWorkers += 1;
    this.#clock.setTimer(() => {
      this.#busyWorkers -= 1;
      this.#addAgain(key, priority);
      this.#queue.done(key);
    }, throttleMs + workMs);
    return true;
  }

  #addAgain(key: number, priority: number): void {
    const { errorShare, requeueAfterSeconds, priorityQueue } = this.#workload;
    const at = this.#clock.now();
    if (this.#random() < errorShare)
      return void this.#queue.addRateLimited(key, { trigger: { type: "retry", at }, priority });
    this.#queue.forget(key);
    if (requeueAfterSeconds === undefined || this.#requeued.has(key)) return;
    if (priorityQueue)
      return this.#queue.addAfter(key, requeueAfterSeconds * 1_000, { trigger: { type: "requeue", at }, priority });
    this.#requeued.add(key);
    this.#clock.setTimer(() => {
      this.#requeued.delete(key);
      this.#add(key, "requeue");
    }, requeueAfterSeconds * 1_000);
  }

  /** A log-normal factor with a mean of 1. */
  #variation(): number {
    const normal = Math.sqrt(-2 * Math.log(1 - this.#random())) * Math.cos(2 * Math.PI * this.#random());
    const variance = Math.log(VARIABILITY);
    return Math.exp(normal * Math.sqrt(variance) - variance / 2);
  }
}
