import { hostname } from "node:os";
import { Registry, Summary } from "prom-client";
import { afterEach, expect, it, vi } from "vitest";
import { type MetricDefinition, noopLog, noopTracer } from "../../../src/library/base/index.ts";
import { type OpenTelemetry, PrometheusMeter, startOpenTelemetry } from "../../../src/library/telemetry/index.ts";
import { Deltas } from "../../../src/library/telemetry/otel-deltas.ts";
import { ScrapeProducer } from "../../../src/library/telemetry/otel-metrics.ts";
import { ManualClock } from "./manual-clock.ts";
import { startEndpoint } from "./otlp-endpoint.ts";
import { OtlpReceiver, type ReceivedPoint } from "./otlp-receiver.ts";

const family = { help: "Help.", labels: { name: "open" }, stability: "ALPHA" } as const;
const total: MetricDefinition<"name"> = { ...family, name: "test_total", type: "counter" };
const depth: MetricDefinition<"name"> = { ...family, name: "test_depth", type: "gauge" };
const stuck: MetricDefinition<"name"> = { ...depth, name: "test_stuck", perObject: true };
const seconds: MetricDefinition<"name"> = { ...family, name: "test_seconds", type: "histogram", buckets: [0.1, 1] };

const DELTA = 1;
const CUMULATIVE = 2;

afterEach(() => {
  vi.unstubAllEnvs();
});

interface Exported {
  readonly receiver: OtlpReceiver;
  readonly meter: PrometheusMeter;
  readonly otel: OpenTelemetry;
}

async function exported(variables: Record<string, string> = {}): Promise<Exported> {
  const receiver = await startEndpoint();
  vi.stubEnv("OTEL_RESOURCE_ATTRIBUTES", "k8s.namespace.name="); // the tests may run in a pod
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const clock = new ManualClock();
  const meter = new PrometheusMeter({ processMetrics: false, clock });
  return { receiver, meter, otel: await startOpenTelemetry({ meter, clock }) };
}

/** `name="value"` of each label, and what `read` returns. */
function pointsOf<T>(points: readonly ReceivedPoint[] = [], read: (point: ReceivedPoint) => T): [string, T][] {
  return points.map((point) => [
    point.attributes.map(({ key, value }) => `${key}=${value.stringValue}`).join(),
    read(point),
  ]);
}

it("adds the namespace of the process to series that have none", async () => {
  const variables = { OTEL_METRICS_EXPORTER: "otlp", OTEL_RESOURCE_ATTRIBUTES: "k8s.namespace.name=staging" };
  const { receiver, meter, otel } = await exported(variables);
  meter.gauge(depth).labels({ name: "low" }).set(1);
  meter
    .gauge({ ...stuck, labels: { namespace: "open" } })
    .labels({ namespace: "shop" })
    .set(2);
  await otel.stop(5_000);
  const points = receiver.metrics.flatMap(({ gauge }) => pointsOf(gauge?.dataPoints, ({ asDouble }) => asDouble));
  expect(Object.fromEntries(points)).toEqual({ "name=low,namespace=staging": 1, "namespace=shop": 2 });
});

it("exports the families of /metrics with the same names, labels and values", async () => {
  const { receiver, meter, otel } = await exported({ OTEL_METRICS_EXPORTER: "otlp" });
  meter.counter(total).labels({ name: 'a "b"\n' }).inc(3);
  meter.gauge(depth).labels({ name: "low" }).set(-0.5);
  meter.gauge(stuck).labels({ name: "shop/export" }).set(1767323045);
  for (const value of [0.05, 0.1, 0.5, 7]) meter.histogram(seconds).labels({ name: "slow" }).observe(value);
  meter.histogram(seconds).labels({ name: "idle" });
  await otel.stop(5_000);

  const named = new Map(receiver.metrics.map((metric) => [metric.name, metric]));
  const sum = named.get("test_total")?.sum;
  expect(sum).toMatchObject({ isMonotonic: true, aggregationTemporality: CUMULATIVE });
  expect(pointsOf(sum?.dataPoints, ({ asDouble }) => asDouble)).toEqual([['name=a "b"\n', 3]]);
  expect(pointsOf(named.get("test_depth")?.gauge?.dataPoints, ({ asDouble }) => asDouble)).toEqual([
    ["name=low", -0.5],
  ]);
  const objects = named.get("test_stuck")?.gauge?.dataPoints;
  expect(pointsOf(objects, ({ asDouble }) => asDouble)).toEqual([["name=shop/export", 1767323045]]);
  const histogram = named.get("test_seconds")?.histogram;
  expect(histogram?.aggregationTemporality).toBe(CUMULATIVE);
  expect(
    pointsOf(histogram?.dataPoints, (point) => [point.explicitBounds, point.bucketCounts, point.sum, point.count]),
  ).toEqual([["name=slow", [[0.1, 1], [2, 1, 1], 7.65, 4]]]);
  expect(receiver.paths).toEqual(["/v1/metrics"]);
});

it.each([
  ["cumulative", CUMULATIVE],
  ["delta", DELTA],
  ["LowMemory", DELTA],
])("follows the temporality preference %s", async (preference, temporality) => {
  const { receiver, meter, otel } = await exported({
    OTEL_METRICS_EXPORTER: "otlp",
    OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE: preference,
  });
  meter.counter(total).labels({ name: "a" }).inc();
  meter.histogram(seconds).labels({ name: "a" }).observe(1);
  await otel.stop(5_000);
  const named = new Map(receiver.metrics.map((metric) => [metric.name, metric]));
  expect(named.get("test_total")?.sum?.aggregationTemporality).toBe(temporality);
  expect(named.get("test_seconds")?.histogram?.aggregationTemporality).toBe(temporality);
});

function histogramOf(counts: number[], sum: number): unknown {
  return { buckets: { boundaries: [0.1, 1], counts }, count: counts.reduce((all, one) => all + one), sum };
}

it("a delta is the increase since the last export, also if the series has started again", async () => {
  const clock = new ManualClock();
  const meter = new PrometheusMeter({ processMetrics: false, clock });
  const producer = new ScrapeProducer(meter, clock, new Deltas());
  const labels = { name: "a" };
  /** Returns the value of each metric, and the seconds that it covers. */
  const exportAfter = async (...values: readonly number[]): Promise<unknown[]> => {
    for (const value of values) {
      meter.counter(total).labels(labels).inc(value);
      meter.gauge(depth).labels(labels).set(value);
      meter.histogram(seconds).labels(labels).observe(value);
    }
    clock.advance(60_000);
    const metrics = (await producer.collect()).resourceMetrics.scopeMetrics[0]?.metrics ?? [];
    return [total, depth, seconds].map(({ name }) => {
      const point = metrics.find(({ descriptor }) => descriptor.name === name)?.dataPoints[0];
      return point && [point.value, point.endTime[0] - point.startTime[0]];
    });
  };

  expect(await exportAfter(1, 5)).toEqual([
    [6, 60],
    [5, 60],
    [histogramOf([0, 1, 1], 6), 60],
  ]);
  expect(await exportAfter(2)).toEqual([
    [2, 60],
    [2, 120],
    [histogramOf([0, 0, 1], 2), 60],
  ]);
  expect(await exportAfter()).toEqual([
    [0, 60],
    [2, 180],
    [histogramOf([0, 0, 0], 0), 60],
  ]);
  meter.counter(total).remove(labels);
  meter.histogram(seconds).remove(labels);
  expect(await exportAfter(3)).toEqual([
    [3, 60],
    [3, 240],
    [histogramOf([0, 0, 1], 3), 60],
  ]);
});

it("exports attached registries and their summaries", async () => {
  const { receiver, meter, otel } = await exported({ OTEL_METRICS_EXPORTER: "otlp" });
  const registry = new Registry();
  new Summary({ name: "app_size", help: "Size.", percentiles: [0.5], registers: [registry] }).observe(4);
  meter.attach(registry);
  await otel.stop(5_000);
  const named = new Map(receiver.metrics.map((metric) => [metric.name, metric]));
  expect(pointsOf(named.get("app_size")?.gauge?.dataPoints, ({ asDouble }) => asDouble)).toEqual([["quantile=0.5", 4]]);
  expect(named.get("app_size_sum")?.sum?.dataPoints[0]?.asDouble).toBe(4);
  expect(named.get("app_size_count")?.sum?.isMonotonic).toBe(true);
});

it("exports each metric's help, and the unit that its name ends in", async () => {
  const { receiver, meter, otel } = await exported({ OTEL_METRICS_EXPORTER: "otlp" });
  const help = 'Time in C:\\new.\nSee "docs".';
  const labels = { name: "a" };
  meter
    .histogram({ ...seconds, help })
    .labels(labels)
    .observe(1);
  meter
    .counter({ ...total, name: "test_bytes_total" })
    .labels(labels)
    .inc();
  meter
    .gauge({ ...depth, name: "test_seconds_objects" })
    .labels(labels)
    .set(1);
  const registry = new Registry();
  new Summary({ name: "app_seconds", help: "Delay.", percentiles: [0.5], registers: [registry] }).observe(4);
  meter.attach(registry);
  await otel.stop(5_000);
  const described = receiver.metrics.map(({ name, description, unit = "" }) => [name, [description, unit]]);
  expect(Object.fromEntries(described)).toMatchObject({
    test_seconds: [expect.stringContaining(help), "s"],
    test_bytes_total: [expect.stringContaining("Help."), "By"],
    test_seconds_objects: [expect.stringContaining("Help."), ""],
    app_seconds: ["Delay.", "s"],
    app_seconds_sum: ["Delay.", "s"],
    app_seconds_count: ["Delay.", ""],
  });
});

it.each([
  ["", `shop.${hostname()}.stalewatch`, hostname()],
  [",service.name=orders", `shop.${hostname()}.orders`, hostname()],
  [",k8s.pod.name=orders-0,k8s.container.name=manager", "shop.orders-0.manager", "orders-0"],
  [",service.instance.id=own", "own", hostname()],
])("identifies its pod with the attributes '%s'", async (attributes, id, pod) => {
  const { receiver, meter, otel } = await exported({
    OTEL_METRICS_EXPORTER: "otlp",
    OTEL_RESOURCE_ATTRIBUTES: `k8s.namespace.name=shop${attributes}`,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
  });
  meter.gauge(depth).labels({ name: "a" }).set(1);
  await otel.stop(5_000);
  expect(receiver.resource).toMatchObject({ "service.instance.id": id, "k8s.pod.name": pod });
});

it("doesn't take its host for a pod outside Kubernetes", async () => {
  const { receiver, meter, otel } = await exported({
    OTEL_METRICS_EXPORTER: "otlp",
    OTEL_RESOURCE_ATTRIBUTES: "k8s.namespace.name=shop",
    KUBERNETES_SERVICE_HOST: "",
  });
  meter.gauge(depth).labels({ name: "a" }).set(1);
  await otel.stop(5_000);
  expect(receiver.resource["k8s.pod.name"]).toBeUndefined();
  expect(receiver.resource["service.instance.id"]).toMatch(/^[\da-f-]{36}$/);
});

it.each([
  [{ OTEL_CONFIG_FILE: "otel.yaml" }, undefined, 1],
  [{ OTEL_EXPERIMENTAL_CONFIG_FILE: "otel.yaml" }, undefined, 1],
  [{ OTEL_CONFIG_FILE: "" }, undefined, 0],
  [{ OTEL_CONFIG_FILE: "otel.yaml" }, noopTracer, 0],
])("warns about an ignored configuration file: %j, case %#", async (variables, tracer, count) => {
  const warn = vi.fn();
  await startOpenTelemetry({ variables, tracer, meter: new PrometheusMeter(), log: { ...noopLog, warn } });
  const named = { problem: expect.stringContaining(Object.keys(variables).join()) };
  expect(warn.mock.calls.map(([, fields]) => fields)).toMatchObject(Array.from({ length: count }, () => named));
});

it("exports periodically, and stops to export removed series", async () => {
  const { receiver, meter, otel } = await exported({
    OTEL_METRICS_EXPORTER: "otlp",
    OTEL_METRIC_EXPORT_INTERVAL: "1",
    OTEL_EXPORTER_OTLP_HEADERS: "x-tenant=shop",
  });
  const names = (): string[] =>
    pointsOf(receiver.metrics.find(({ name }) => name === "test_depth")?.gauge?.dataPoints, () => 0).map(
      ([name]) => name,
    );
  meter.gauge(depth).labels({ name: "a" }).set(1);
  meter.gauge(depth).labels({ name: "b" }).set(2);
  await expect.poll(names).toEqual(["name=a", "name=b"]);
  meter.gauge(depth).remove({ name: "a" });
  // An export from before the removal may still be in progress.
  await expect.poll(names).toEqual(["name=b"]);
  await otel.stop(5_000);
  expect(receiver.headers.at(-1)?.["x-tenant"]).toBe("shop");
});

it.each<[string, Record<string, string>, string[]]>([
  ["only traces with an endpoint for all signals", {}, []],
  ["metrics with an exporter", { OTEL_METRICS_EXPORTER: "otlp" }, ["/v1/metrics"]],
  ["no metrics with the exporter none", { OTEL_METRICS_EXPORTER: "none" }, []],
  ["no metrics with the exporter prometheus", { OTEL_METRICS_EXPORTER: "prometheus" }, []],
  ["metrics with both exporters", { OTEL_METRICS_EXPORTER: "prometheus,otlp" }, ["/v1/metrics"]],
  ["no metrics if the SDK is disabled", { OTEL_METRICS_EXPORTER: "otlp", OTEL_SDK_DISABLED: "true" }, []],
])("exports %s", async (_name, variables, paths) => {
  const { receiver, meter, otel } = await exported(variables);
  meter.gauge(depth).labels({ name: "a" }).set(1);
  await otel.stop(5_000);
  expect(receiver.paths).toEqual(paths);
});

it("exports metrics to their own endpoint, without traces", async () => {
  await using receiver = await OtlpReceiver.start();
  vi.stubEnv("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", `${receiver.url}/custom`);
  vi.stubEnv("OTEL_EXPORTER_OTLP_METRICS_PROTOCOL", "http/json");
  const otel = await startOpenTelemetry({ meter: new PrometheusMeter() });
  expect(otel.tracer.enabled).toBe(false);
  await otel.stop(5_000);
  expect(receiver.paths).toEqual(["/custom"]);
  expect(receiver.metrics.map(({ name }) => name)).toContain("process_resident_memory_bytes");
});

it("splits a large export into several requests", async () => {
  const { receiver, meter, otel } = await exported({ OTEL_METRICS_EXPORTER: "otlp" });
  for (let i = 0; i < 10_001; i++)
    meter
      .gauge(depth)
      .labels({ name: `${i}` })
      .set(i);
  await otel.stop(5_000);
  expect(receiver.paths).toHaveLength(2);
});
