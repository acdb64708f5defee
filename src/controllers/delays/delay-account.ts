import type { Histogram, SpanContext } from "../../library/base/index.ts";
import type { DurationsView } from "../report.ts";

/** Bounds of a duration in milliseconds, at least 0. */
export interface DelayBounds {
  readonly lowerBoundMs: number;
  readonly upperBoundMs: number;
  /** The time between the arrivals of two events. Defaults to the middle of the bounds. */
  readonly observedMs?: number;
}

/** How many recent delays the percentiles cover. A new one overwrites the oldest. */
const WINDOW = 1_000;

/**
 * Records one kind of delay in a histogram, and computes percentiles over the most recent measurements. The histogram
 * gets the upper bound, so a delay of "between 1 and 3 s" is exported as 3 s.
 */
export class DelayAccount {
  readonly #histogram: Histogram;
  readonly #recent: DelayBounds[] = [];
  /** Number of measured delays since the start. */
  #count = 0;

  constructor(histogram: Histogram) {
    this.#histogram = histogram;
  }

  add(bounds: DelayBounds, exemplar: SpanContext | undefined): void {
    this.#histogram.observe(bounds.upperBoundMs / 1_000, exemplar);
    this.#recent[this.#count % WINDOW] = bounds;
    this.#count += 1;
  }

  /** Returns the median of the recent delays, each by its best estimate. */
  usualMs(): number {
    const estimates = this.#sorted(
      ({ lowerBoundMs, upperBoundMs, observedMs }) => observedMs ?? (lowerBoundMs + upperBoundMs) / 2,
    );
    return percentile(estimates, 0.5);
  }

  /** Since each delay is between its bounds, each percentile is between the percentiles of the bounds. Null before the first delay. */
  view(): DurationsView | null {
    if (this.#count === 0) return null;
    const lower = this.#sorted(({ lowerBoundMs }) => lowerBoundMs);
    const upper = this.#sorted(({ upperBoundMs }) => upperBoundMs);
    const boundsAt = (part: number): DurationsView["percentiles"]["p50"] => ({
      lowerBoundSeconds: percentile(lower, part) / 1_000,
      upperBoundSeconds: percentile(upper, part) / 1_000,
    });
    return { count: this.#count, percentiles: { p50: boundsAt(0.5), p90: boundsAt(0.9), p99: boundsAt(0.99) } };
  }

  /** A typed array is sorted without a callback, which is several times as fast. */
  #sorted(valueOf: (bounds: DelayBounds) => number): Float64Array {
    return new Float64Array(this.#recent.map(valueOf)).sort();
  }
}

function percentile(sorted: Float64Array, part: number): number {
  return sorted[Math.ceil(part * sorted.length) - 1] ?? 0;
}
