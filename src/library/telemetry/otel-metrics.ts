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
import { type Clock, parseSeries, type Sample, TYPE_LINE } from "../base/index.ts";
import type { Deltas } from "./otel-deltas.ts";
import { hrTime } from "./otel-tracer.ts";
import type { PrometheusMeter } from "./prometheus-meter.ts";

/** Take about a millisecond to parse. Reconciles continue in between. */
const LINES_PER_TURN = 256;

/**
 * Passes the metrics of /metrics to the OpenTelemetry SDK. Reads them from the same text, so that names, labels and values are equal,
 * attached registries, which offer only text, are included, and recording a metric costs nothing extra.
 */
export class ScrapeProducer implements MetricProducer {
  readonly #meter: Pick<PrometheusMeter, "scrape">;
  readonly #clock: Clock;
  readonly #startTime: HrTime;
  readonly #deltas: Deltas | undefined;
  readonly #namespace: string | undefined;

  /** Without `deltas`, counters and histograms are cumulative. Series without a namespace get `namespace`, as they do in a scrape. */
  constructor(meter: Pick<PrometheusMeter, "scrape">, clock: Clock, deltas: Deltas | undefined, namespace?: string) {
    this.#namespace = namespace;
    this.#deltas = deltas;
    this.#meter = meter;
    this.#clock = clock;
    this.#startTime = hrTime(clock.now());
  }

  async collect(): Promise<CollectionResult> {
    const page = await parse((await this.#meter.scrape()).body, this.#namespace);
    const times = { startTime: this.#startTime, endTime: hrTime(this.#clock.now()) };
    const metrics = metricsOf(page, times);
    const scopeMetrics = [{ scope: { name: "stalewatch" }, metrics: this.#deltas?.next(metrics) ?? metrics }];
    return { resourceMetrics: { resource: emptyResource(), scopeMetrics }, errors: [] };
  }
}

type Types = ReadonlyMap<string, string>;
type Times = Pick<DataPoint<number>, "startTime" | "endTime">;

interface Page {
  readonly samples: readonly Sample[];
  readonly types: Types;
  /** The help text of each family. */
  readonly helps: ReadonlyMap<string, string>;
}

const HELP_LINE = /^# HELP ([\w:]+) (.*)/;

async function parse(page: Buffer, namespace: string | undefined): Promise<Page> {
  const samples: Sample[] = [];
  const types = new Map<string, string>();
  const helps = new Map<string, string>();
  for (let start = 0, lines = 1; start < page.length; lines += 1) {
    const newline = page.indexOf("\n", start);
    const end = newline < 0 ? page.length : newline;
    const line = page.toString("utf8", start, end).trimStart();
    start = end + 1;
    const [, family, type] = TYPE_LINE.exec(line) ?? [];
    if (family && type) types.set(family, type);
    const [, described, help] = HELP_LINE.exec(line) ?? [];
    if (described && help) helps.set(described, unescapeHelp(help));
    const name = /^[\w:]+(?=[\s{])/.exec(line)?.[0];
    const series = name && parseSeries(line.slice(name.length));
    if (series) samples.push({ name, labels: withNamespace(series.labels, namespace), value: series.value });
    if (lines % LINES_PER_TURN === 0) await setImmediate();
  }
  return { samples, types, helps };
}

function unescapeHelp(help: string): string {
  return help.replaceAll(/\\([\\n"])/g, (_, escaped: string) => (escaped === "n" ? "\n" : escaped));
}

/** It is a label, because Prometheus does not copy the attributes of a resource to its series by default. */
function withNamespace(labels: Sample["labels"], namespace: string | undefined): Sample["labels"] {
  return !namespace || labels.has("namespace") ? labels : new Map(labels).set("namespace", namespace);
}

/** Converts samples as https://opentelemetry.io/docs/specs/otel/compatibility/prometheus_and_openmetrics/ describes. */
function metricsOf({ samples, types, helps }: Page, times: Times): MetricData[] {
  const numbers = new Map<string, DataPoint<number>[]>();
  const histograms = new Map<string, Map<string, DataPoint<Histogram>>>();
  for (const { name, labels, value } of samples) {
    const family = types.has(name) ? name : name.replace(/_(bucket|sum|count)$/, "");
    if (types.get(family) === "histogram") {
      const series = histograms.getOrInsertComputed(family, () => new Map());
      addToHistogram(series, name.slice(family.length + 1), labels, value, times);
    } else {
      numbers.getOrInsertComputed(name, () => []).push({ ...times, attributes: Object.fromEntries(labels), value });
    }
  }
  return [
    ...Array.from(numbers, ([name, dataPoints]): MetricData =>
      isCounter(name, types)
        ? { ...common(name, helps), dataPointType: DataPointType.SUM, isMonotonic: true, dataPoints }
        : { ...common(name, helps), dataPointType: DataPointType.GAUGE, dataPoints },
    ),
    ...Array.from(histograms, ([name, series]): MetricData => {
      return { ...common(name, helps), dataPointType: DataPointType.HISTOGRAM, dataPoints: [...series.values()] };
    }),
  ];
}

function common(name: string, helps: Page["helps"]): Pick<MetricData, "descriptor" | "aggregationTemporality"> {
  const description = helps.get(name) ?? helps.get(name.replace(/_(total|sum|count)$/, "")) ?? "";
  return {
    descriptor: { name, description, unit: inferUnit(name), valueType: ValueType.DOUBLE },
    aggregationTemporality: AggregationTemporality.CUMULATIVE,
  };
}

/** Only returns a unit that the name already ends in, because Prometheus would append any other one to the name. */
function inferUnit(name: string): string {
  if (/_seconds(_total|_sum)?$/.test(name)) return "s";
  return /_bytes(_total|_sum)?$/.test(name) ? "By" : "";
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
  const { value: histogram } = series.getOrInsertComputed(JSON.stringify(attributes), () => {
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
