import { type Clock, KeyedHeap, TimeSlices, type Timer } from "../../library/base/index.ts";
import { type DeepReadonly, isUndecodable, type KubeObject, refOf } from "../../library/kube/index.ts";
import type { Evaluator } from "./evaluator.ts";

export interface DirectEvaluationOptions {
  readonly evaluator: Evaluator;
  readonly find: (key: string) => DeepReadonly<KubeObject> | undefined;
  /** Evaluates an object as of a wall time, and returns when it is due again. */
  readonly evaluate: (object: DeepReadonly<KubeObject>, now: number) => number | undefined;
  /** Returns the wall time up to which the caches are known to be current. */
  readonly seenUntil: () => number;
  readonly enqueue: (key: string) => void;
  readonly clock: Clock;
}

/**
 * The most turns of the event loop that we wait for further changes. A Job's events and its pods' events arrive in
 * different turns, and an evaluation in between would find a problem that isn't there.
 */
const MAX_WAITING_TURNS = 8;
/** Timers use monotonic time, so they miss a jump in the wall clock. Waking up at least hourly limits the damage. */
const MAX_DELAY_MS = 3_600_000;

/**
 * A fast path around the work queue for the objects of one type that have no finding.
 *
 * When a healthy Job finishes, it and its pod change at almost the same moment. We collect the changed keys until the
 * events pause, and then run the same checks as a reconcile would, once per object. Objects are also evaluated when
 * they're due. One that looks wrong goes to the queue instead, which traces and retries it.
 */
export class DirectEvaluation {
  readonly #options: DirectEvaluationOptions;
  readonly #changed: Set<string> = new Set();
  /** The keys by the wall time at which they are due. */
  readonly #due: KeyedHeap<string> = new KeyedHeap();
  #timer: { readonly timer: Timer; readonly dueAt: number } | undefined;
  #isScheduled = false;
  #hasNewChange = false;
  #waitedTurns = 0;

  constructor(options: DirectEvaluationOptions) {
    this.#options = options;
  }

  /** Evaluates the object after the changes that are arriving. */
  add(key: string): void {
    this.#changed.add(key);
    this.#hasNewChange = true;
    this.#schedule();
  }

  /** Replaces the wall time at which the object is evaluated again. */
  setDue(key: string, dueAt: number | undefined): void {
    if (dueAt === undefined) return void this.#due.delete(key);
    this.#due.set(key, dueAt);
    if (dueAt < (this.#timer?.dueAt ?? Number.POSITIVE_INFINITY)) this.#setTimer(dueAt);
  }

  /** Drops what waits for an evaluation. */
  stop(): void {
    this.#changed.clear();
    this.#timer?.timer.cancel();
  }

  #setTimer(dueAt: number): void {
    const { clock } = this.#options;
    // A timer may fire slightly early by the wall clock.
    const delayMs = Math.min(MAX_DELAY_MS, Math.max(1, dueAt - clock.now()));
    this.#timer?.timer.cancel();
    this.#timer = { timer: clock.setTimer(() => this.#release(), delayMs, { unref: true }), dueAt };
  }

  #release(): void {
    const due = this.#due;
    const now = this.#options.clock.now();
    this.#timer = undefined;
    for (let next = due.peek(); next; next = due.peek()) {
      if (next.order > now) return this.#setTimer(next.order);
      due.pop();
      this.add(next.key);
    }
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.clock.setTimer(() => this.#turn(), 0);
  }

  #turn(): void {
    const waits = this.#hasNewChange && this.#waitedTurns < MAX_WAITING_TURNS;
    this.#isScheduled = false;
    this.#hasNewChange = false;
    if (waits) this.#waitedTurns += 1;
    else this.evaluateSome();
    if (this.#changed.size > 0) this.#schedule();
    else this.#waitedTurns = 0;
  }

  /** Evaluates as many of the changed objects as fit into a time slice. */
  evaluateSome(): void {
    const { evaluator, seenUntil, enqueue, clock } = this.#options;
    const now = seenUntil();
    const wallNow = clock.now();
    const slice = new TimeSlices(clock);
    for (const key of this.#changed.values().take(this.#changed.size)) {
      if (evaluator.looksWrong(key) || !this.#evaluate(key, now, wallNow)) enqueue(key);
      // Deleted last: the evaluation may release held watch events, which add the key again but need no second evaluation.
      this.#changed.delete(key);
      if (slice.isOver) return;
    }
  }

  /** Returns false if the work queue must take over. */
  #evaluate(key: string, now: number, wallNow: number): boolean {
    const { evaluator, find, evaluate } = this.#options;
    const object = find(key);
    if (object && (isUndecodable(object) || evaluator.type.select?.(object) === false)) return true;
    try {
      const dueAt = object ? evaluate(object, now) : evaluator.delete(refOf(key), wallNow);
      this.setDue(key, dueAt !== undefined && dueAt > wallNow ? dueAt : undefined);
      // Due, but the cache is stale.
      return dueAt === undefined || dueAt > wallNow;
    } catch {
      // The reconcile reports the error, and retries.
      return false;
    }
  }
}
