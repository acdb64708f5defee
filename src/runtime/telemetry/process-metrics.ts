import { collectDefaultMetrics, Registry } from "prom-client";
import { boundText, counterName, type Format, headerText, labelText, valueText } from "./format.ts";

/**
 * Families of the Prometheus client that are wrong or useless: gauges with the name of a counter, families named after their type
 * (`promtool check metrics` rejects both), a minimum that is 292 years if unknown, and the size of each heap space.
 */
const EXCLUDED = [/_total$/, /^nodejs_eventloop_utilization_/, /^nodejs_eventloop_lag_min_/, /^nodejs_heap_space_/];

/** The longest interval of a timer. It turns the sampling of the event loop's utilization off. */
const NEVER_MS = 2 ** 31 - 1;

/** Each sample of the event loop's delay wakes the process, so the default of 10 ms is expensive for an idle one. */
const SAMPLE_INTERVAL_MS = 100;

/** Node reports the time between two samples, of which only the excess is a delay. */
const INCLUDES_INTERVAL = /^nodejs_eventloop_lag_(max|mean|p\d+)_seconds$/;

interface Sample {
  readonly metricName?: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

interface ProcessFamily {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  get(): Promise<{ readonly values: readonly Sample[] }>;
}

let families: readonly ProcessFamily[] | undefined;

/**
 * The families of the Prometheus client about this process: CPU, memory, file descriptors, event loop, heap and garbage collection.
 * All meters share them, because the client installs hooks in the process that cannot be removed.
 */
export function processFamilies(): readonly ProcessFamily[] {
  return (families ??= collect());
}

function collect(): readonly ProcessFamily[] {
  const registry = new Registry();
  collectDefaultMetrics({
    register: registry,
    eventLoopUtilizationTimeout: NEVER_MS,
    eventLoopMonitoringPrecision: SAMPLE_INTERVAL_MS,
  });
  return registry
    .getMetricsAsArray()
    .filter(({ name, type }) => type === "counter" || !EXCLUDED.some((pattern) => pattern.test(name)))
    .map(({ name }) => registry.getSingleMetric(name) as unknown as ProcessFamily);
}

/** The text of one family. Values that are not numbers are left out, such as the mean delay of an event loop that has been idle. */
export async function processText(family: ProcessFamily, format: Format): Promise<string> {
  const { name, help, type } = family;
  const { values } = await family.get();
  const sampleName = format === "openmetrics" && type === "counter" ? `${counterName(name)}_total` : name;
  const corrected = (value: number): number =>
    INCLUDES_INTERVAL.test(name) ? Math.max(0, value - SAMPLE_INTERVAL_MS / 1_000) : value;
  const lines = values
    .filter(({ value }) => Number.isFinite(value))
    .map(
      ({ metricName = sampleName, labels, value }) => `${metricName}${braced(labels)} ${valueText(corrected(value))}\n`,
    );
  return headerText(format, { name, type }, help) + lines.join("");
}

function braced(labels: Sample["labels"]): string {
  const texts = Object.entries(labels).map(([name, value]) => [
    name,
    typeof value === "number" ? boundText(value) : value,
  ]);
  return texts.length > 0 ? `{${labelText(Object.fromEntries(texts) as Record<string, string>)}}` : "";
}
