import type { SampleValue } from "./format.ts";
import type { LabelSet } from "./series.ts";

/** The observations of one series. */
interface Counts {
  /** By the index of the bucket, the last one for +Inf. Not cumulative. */
  readonly buckets: Float64Array;
  sum: number;
}

/**
 * Holds a histogram's values in place of prom-client, which looks up the labels and the bucket by string for each
 * observation. That would be most of a reconcile's telemetry cost. At scrape time, prom-client still produces the
 * samples, and `fill` replaces their values with ours.
 */
export class BucketCounts {
  readonly #labelNames: readonly string[];
  readonly #bounds: readonly number[];
  readonly #series: Map<string, Counts> = new Map();

  constructor(labelNames: readonly string[], bounds: readonly number[]) {
    this.#labelNames = labelNames;
    this.#bounds = bounds;
  }

  /** Returns the function that observes a value of this series. */
  add(labels: LabelSet): (value: number) => void {
    const bounds = this.#bounds;
    const key = this.#keyOf(labels);
    const counts = this.#series.get(key) ?? { buckets: new Float64Array(bounds.length + 1), sum: 0 };
    this.#series.set(key, counts);
    return (value) => {
      let at = 0;
      while (at < bounds.length && value > (bounds[at] as number)) at += 1;
      counts.buckets[at] = (counts.buckets[at] as number) + 1;
      counts.sum += value;
    };
  }

  remove(labels: LabelSet): void {
    this.#series.delete(this.#keyOf(labels));
  }

  /** Returns a bucket, sum or count sample with our value in place of prom-client's. */
  fill(sample: SampleValue): SampleValue {
    const counts = this.#series.get(this.#keyOf(sample.labels));
    if (!counts) return sample;
    if (sample.metricName?.endsWith("_sum")) return { ...sample, value: counts.sum };
    const { le } = sample.labels;
    const buckets = typeof le === "number" ? counts.buckets.subarray(0, this.#bounds.indexOf(le) + 1) : counts.buckets;
    return { ...sample, value: buckets.reduce((sum, count) => sum + count) };
  }

  #keyOf(labels: SampleValue["labels"]): string {
    return this.#labelNames.map((name) => labels[name]).join("\u0000");
  }
}
