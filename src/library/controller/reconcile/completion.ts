// Counts how reconciles end, both in controller-runtime's terms and in ours.
//
// For example, a reconcile that we skip because of a stale cache is `requeue_after` to controller-runtime's metric, so
// that existing dashboards keep working, and `skipped` to ours. The totals last as long as the controller, and
// `lastError` stays until the next error replaces it.
import {
  type Clock,
  type Counter,
  type Gauge,
  type Histogram,
  messageOf,
  type Meter,
  recordOf,
  type SpanContext,
} from "../../base/index.ts";
import type { ApiError } from "../../kube/index.ts";
import type { StaleCache } from "../consistency/cache-waits.ts";
import {
  activeWorkers,
  maxConcurrentReconciles,
  reconcileConflicts,
  reconcileErrors,
  type ReconcileOutcome,
  reconcileOutcomes,
  reconcilePanics,
  type ReconcileResult,
  reconcileResults,
  reconcilesTotal,
  reconcileTime,
  reconcileTimeouts,
  reconcileTotal,
  reconcileTriggers,
  recoveredTriggers,
  terminalErrors,
  triggerTypes,
} from "../metrics.ts";
import type { Trigger, TriggerType } from "../queue/triggers.ts";
import type { Requeue } from "../requeue/intervals.ts";
import { type FallbackType, fallbackTypes, type RecoveredTrigger } from "../requeue/lost-triggers.ts";
import { MAX_PASSING_CONFLICTS } from "./conflicts.ts";

/** How a reconcile ended. */
export type ReconcileCompletion =
  | {
      readonly outcome: "changed" | "unchanged";
      readonly requeue: Requeue | undefined;
      readonly recovered?: RecoveredTrigger | undefined;
    }
  | { readonly outcome: "skipped"; readonly stale: readonly StaleCache[]; readonly requeue: Requeue }
  | FailedReconcile;

export interface FailedReconcile {
  readonly outcome: "error" | "terminal_error";
  readonly error: unknown;
  /** The rejected request that the error message quotes, if any. */
  readonly quoted?: ApiError | undefined;
  readonly isConflict?: boolean;
}

/**
 * Whether an error is a bug in the program, like a panic in Go: a value that is not an Error, or an error of the JavaScript engine.
 * `fetch` reports connection failures as a TypeError with a cause (https://fetch.spec.whatwg.org/#fetch-method), so these do not count.
 */
function isPanic(error: unknown): boolean {
  if (!(error instanceof Error)) return true;
  if (error instanceof TypeError) return error.cause === undefined;
  return error instanceof RangeError || error instanceof ReferenceError || error instanceof SyntaxError;
}

/** Counts the reconciles of one controller, for metrics and for its status. */
export class ReconcileMetrics {
  readonly outcomes: Record<ReconcileOutcome, number> = recordOf(reconcileOutcomes, () => 0);
  readonly recoveredTriggers: Record<FallbackType, number> = { resync: 0, requeue: 0 };
  lastError: { readonly key: string; readonly message: string; readonly at: number } | undefined;
  readonly #results: Readonly<Record<ReconcileResult, Counter>>;
  readonly #outcomes: Readonly<Record<ReconcileOutcome, Counter>>;
  readonly #triggers: Readonly<Record<TriggerType, Counter>>;
  readonly #recoveredTriggers: Readonly<Record<FallbackType, Counter>>;
  readonly #errors: Counter;
  readonly #terminalErrors: Counter;
  readonly #conflicts: Counter;
  readonly #panics: Counter;
  readonly #timeouts: Counter;
  readonly #time: Histogram;
  readonly #active: Gauge;

  constructor(controller: string, concurrency: number, meter: Meter) {
    const labels = { controller };
    const results = meter.counter(reconcileTotal);
    const outcomes = meter.counter(reconcilesTotal);
    const triggers = meter.counter(reconcileTriggers);
    const recovered = meter.counter(recoveredTriggers);
    this.#results = recordOf(reconcileResults, (result) => results.labels({ controller, result }));
    this.#outcomes = recordOf(reconcileOutcomes, (result) => outcomes.labels({ controller, result }));
    this.#triggers = recordOf(triggerTypes, (trigger) => triggers.labels({ controller, trigger }));
    this.#recoveredTriggers = recordOf(fallbackTypes, (trigger) => recovered.labels({ controller, trigger }));
    this.#errors = meter.counter(reconcileErrors).labels(labels);
    this.#terminalErrors = meter.counter(terminalErrors).labels(labels);
    this.#conflicts = meter.counter(reconcileConflicts).labels(labels);
    this.#panics = meter.counter(reconcilePanics).labels(labels);
    this.#timeouts = meter.counter(reconcileTimeouts).labels(labels);
    this.#time = meter.histogram(reconcileTime).labels(labels);
    this.#active = meter.gauge(activeWorkers).labels(labels);
    meter.gauge(maxConcurrentReconciles).labels(labels).set(concurrency);
  }

  /** Counts each type of trigger once. */
  started(triggers: readonly Trigger[]): void {
    this.#active.add(1);
    const only = triggers.length === 1 ? triggers[0] : undefined;
    if (only) return this.#triggers[only.type].inc();
    for (const type of new Set(triggers.map(({ type }) => type))) this.#triggers[type].inc();
  }

  timedOut(): void {
    this.#timeouts.inc();
  }

  /** Records a reconcile's duration, with `span` as the exemplar. */
  took(ms: number, span: SpanContext | undefined): void {
    this.#time.observe(ms / 1_000, span);
  }

  /** Counts a finished reconcile. `failures` is how many times in a row the key had failed before it. */
  completed(key: string, completion: ReconcileCompletion, clock: Clock, failures: number): void {
    const { outcome } = completion;
    this.outcomes[outcome] += 1;
    this.#outcomes[outcome].inc();
    if (outcome === "changed" && completion.recovered) {
      this.recoveredTriggers[completion.recovered.trigger] += 1;
      this.#recoveredTriggers[completion.recovered.trigger].inc();
    }
    if (!("error" in completion)) return this.#results[completion.requeue ? "requeue_after" : "success"].inc();
    this.#results.error.inc();
    this.#errors.inc();
    if (outcome === "terminal_error") this.#terminalErrors.inc();
    else if (completion.isConflict && failures < MAX_PASSING_CONFLICTS) this.#conflicts.inc();
    if (isPanic(completion.error)) this.#panics.inc();
    this.lastError = { key, message: messageOf(completion.error), at: clock.now() };
  }

  ended(): void {
    this.#active.add(-1);
  }
}
