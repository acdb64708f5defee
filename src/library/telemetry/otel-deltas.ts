import {
  AggregationTemporality,
  type DataPoint,
  DataPointType,
  type Histogram,
  type MetricData,
} from "@opentelemetry/sdk-metrics";

/**
 * Converts cumulative counters and histograms to their increase since the last export, for backends that want deltas. A
 * counter that goes from 10 to 14 is exported as 4. If it then drops to 3, it has restarted, and is exported as 3.
 */
export class Deltas {
  readonly #counters: Increases<number> = new Increases((now, before) => (now < before ? now : now - before));
  readonly #histograms: Increases<Histogram> = new Increases(histogramIncrease);

  next(metrics: readonly MetricData[]): MetricData[] {
    const aggregationTemporality = AggregationTemporality.DELTA;
    const deltas = metrics.map((metric): MetricData => {
      const { name } = metric.descriptor;
      if (metric.dataPointType === DataPointType.SUM) {
        return { ...metric, aggregationTemporality, dataPoints: this.#counters.of(name, metric.dataPoints) };
      }
      if (metric.dataPointType !== DataPointType.HISTOGRAM) return metric;
      return { ...metric, aggregationTemporality, dataPoints: this.#histograms.of(name, metric.dataPoints) };
    });
    this.#counters.exported();
    this.#histograms.exported();
    return deltas;
  }
}

/**
 * Remembers only the previous export's points, so a series that has been removed is forgotten after one more export.
 */
class Increases<V> {
  readonly #increase: (now: V, before: V) => V;
  #before: ReadonlyMap<string, DataPoint<V>> = new Map();
  #now: Map<string, DataPoint<V>> = new Map();

  /** `increase` must return the whole value if it has dropped, because the series has then restarted. */
  constructor(increase: (now: V, before: V) => V) {
    this.#increase = increase;
  }

  of(name: string, points: readonly DataPoint<V>[]): DataPoint<V>[] {
    return points.map((point) => {
      const key = name + JSON.stringify(point.attributes);
      const before = this.#before.get(key);
      this.#now.set(key, point);
      return before ? { ...point, startTime: before.endTime, value: this.#increase(point.value, before.value) } : point;
    });
  }

  exported(): void {
    this.#before = this.#now;
    this.#now = new Map();
  }
}

function histogramIncrease(now: Histogram, before: Histogram): Histogram {
  const counts = now.buckets.counts.map((count, at) => count - (before.buckets.counts[at] ?? 0));
  if (counts.some((count) => count < 0)) return now;
  return {
    buckets: { ...now.buckets, counts },
    count: now.count - before.count,
    sum: (now.sum ?? 0) - (before.sum ?? 0),
  };
}
