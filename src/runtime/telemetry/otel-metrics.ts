import { setImmediate } from "node:timers/promises";
import { type HrTime, ValueType } from "@opentelemetry/api";
import { emptyResource } from "@opentelemetry/resources";
import {
  AggregationTemporality,
  type CollectionResult,
  type DataPoint,
  DataPointType,
  type Histogram,
  type MetricData,
  type MetricProducer,
} from "@opentelemetry/sdk-metrics";
import type { Clock } from "../base/index.ts";
import { ExpositionParser, type Sample } from "../../monitor/targets/index.ts";
import { hrTime } from "./otel-tracer.ts";
import type { PrometheusMeter } from "./prometheus-meter.ts";

/** The text comes from this process. */
const unlimited = { maxBytes: Infinity, maxLineBytes: Infinity, maxSamples: Infinity, maxKeptBytes: Infinity };

/** Takes about a millisecond to parse. Reconciles continue in between. */
const CHUNK_BYTES = 32 * 1024;

/**
 * Passes the metrics of /metrics to the OpenTelemetry SDK. Reads them from the same text, so that names, labels and values are equal,
 * attached registries are included, and recording a metric costs nothing extra.
 */
export class ScrapeProducer implements MetricProducer {
  readonly #meter: PrometheusMeter;
  readonly #clock: Clock;
  readonly #startTime: HrTime;

  constructor(meter: PrometheusMeter, clock: Clock) {
    this.#meter = meter;
    this.#clock = clock;
    this.#startTime = hrTime(clock.now());
  }

  async collect(): Promise<CollectionResult> {
    const { body } = await this.#meter.scrape();
    const parser = new ExpositionParser(() => true, unlimited);
    for (let start = 0; start < body.length; start += CHUNK_BYTES) {
      parser.push(body.subarray(start, start + CHUNK_BYTES));
      await setImmediate();
    }
    const { samples, types } = parser.end();
    const times = { startTime: this.#startTime, endTime: hrTime(this.#clock.now()) };
    const scopeMetrics = [{ scope: { name: "stalewatch" }, metrics: metricsOf(samples, types, times) }];
    return { resourceMetrics: { resource: emptyResource(), scopeMetrics }, errors: [] };
  }
}

type Types = ReadonlyMap<string, string>;
type Times = Pick<DataPoint<number>, "startTime" | "endTime">;

/** Converts samples as https://opentelemetry.io/docs/specs/otel/compatibility/prometheus_and_openmetrics/ describes. */
function metricsOf(samples: readonly Sample[], types: Types, times: Times): MetricData[] {
  const numbers = new Map<string, DataPoint<number>[]>();
  const histograms = new Map<string, Map<string, DataPoint<Histogram>>>();
  for (const { name, labels, value } of samples) {
    const family = types.has(name) ? name : name.replace(/_(bucket|sum|count)$/, "");
    if (types.get(family) === "histogram") {
      addToHistogram(
        entryOf(histograms, family, () => new Map()),
        name.slice(family.length + 1),
        labels,
        value,
        times,
      );
    } else {
      entryOf(numbers, name, () => []).push({ ...times, attributes: Object.fromEntries(labels), value });
    }
  }
  return [
    ...Array.from(numbers, ([name, dataPoints]): MetricData =>
      isCounter(name, types)
        ? { ...common(name), dataPointType: DataPointType.SUM, isMonotonic: true, dataPoints }
        : { ...common(name), dataPointType: DataPointType.GAUGE, dataPoints },
    ),
    ...Array.from(histograms, ([name, series]): MetricData => {
      return { ...common(name), dataPointType: DataPointType.HISTOGRAM, dataPoints: [...series.values()] };
    }),
  ];
}

function common(name: string): Pick<MetricData, "descriptor" | "aggregationTemporality"> {
  return {
    descriptor: { name, description: "", unit: "", valueType: ValueType.DOUBLE },
    aggregationTemporality: AggregationTemporality.CUMULATIVE,
  };
}

/** OpenMetrics declares a counter without `_total`. The SDK has no summaries, so their sums and counts become counters. */
function isCounter(name: string, types: Types): boolean {
  if (types.has(name)) return types.get(name) === "counter";
  return (
    types.get(name.replace(/_total$/, "")) === "counter" || types.get(name.replace(/_(sum|count)$/, "")) === "summary"
  );
}

/** Adds the sample `name_part`. Buckets are sorted and cumulative in the text, but not in OTLP. */
function addToHistogram(
  series: Map<string, DataPoint<Histogram>>,
  part: string,
  labels: Sample["labels"],
  value: number,
  times: Times,
): void {
  const { le, ...attributes } = Object.fromEntries(labels);
  const { value: histogram } = entryOf(series, JSON.stringify(attributes), () => {
    return { ...times, attributes, value: { buckets: { boundaries: [], counts: [] }, sum: 0, count: 0 } };
  });
  const { boundaries, counts } = histogram.buckets;
  if (part === "sum") histogram.sum = value;
  else if (part === "count") histogram.count = value;
  else if (le !== undefined) {
    counts.push(value - counts.reduce((total, count) => total + count, 0));
    if (le !== "+Inf") boundaries.push(Number(le));
  }
}

/** Creates missing entries. */
function entryOf<V>(map: Map<string, V>, key: string, create: () => V): V {
  const found = map.get(key) ?? create();
  map.set(key, found);
  return found;
}
