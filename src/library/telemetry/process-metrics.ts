import { collectDefaultMetrics, Registry } from "prom-client";
import type { FamilyValues } from "./format.ts";

/**
 * Families of the Prometheus client that are wrong or useless: gauges with the name of a counter, families named after their type
 * (`promtool check metrics` rejects both), a minimum that is 292 years if unknown, and the size of each heap space.
 */
const EXCLUDED = [/_total$/, /^nodejs_eventloop_utilization_/, /^nodejs_eventloop_lag_min_/, /^nodejs_heap_space_/];

/** The longest interval of a timer. It turns the sampling of the event loop's utilization off. */
const NEVER_MS = 2 ** 31 - 1;

/** Each sample of the event loop's delay wakes the process, so the default of 10 ms is expensive for an idle one. */
const SAMPLE_INTERVAL_MS = 2_000;

/** Node reports the time between two samples, of which only the excess is a delay. */
const INCLUDES_INTERVAL = /^nodejs_eventloop_lag_(max|mean|p\d+)_seconds$/;

let shared: Registry | undefined;

/**
 * The families of the Prometheus client about this process: CPU, memory, file descriptors, event loop, heap and garbage collection.
 * All meters share them, because the client installs hooks in the process that cannot be removed.
 */
export function processRegistry(): Registry {
  if (shared) return shared;
  shared = new Registry();
  collectDefaultMetrics({
    register: shared,
    eventLoopUtilizationTimeout: NEVER_MS,
    eventLoopMonitoringPrecision: SAMPLE_INTERVAL_MS,
  });
  for (const { name, type } of shared.getMetricsAsArray()) {
    if (type !== "counter" && EXCLUDED.some((pattern) => pattern.test(name))) shared.removeSingleMetric(name);
  }
  return shared;
}

/** Leaves out values that are not numbers, such as the mean delay of an event loop that has been idle. */
export function corrected(family: FamilyValues): FamilyValues {
  const values = family.values.filter(({ value }) => Number.isFinite(value));
  if (!INCLUDES_INTERVAL.test(family.name)) return { ...family, values };
  const interval = SAMPLE_INTERVAL_MS / 1_000;
  return { ...family, values: values.map(({ labels, value }) => ({ labels, value: Math.max(0, value - interval) })) };
}
