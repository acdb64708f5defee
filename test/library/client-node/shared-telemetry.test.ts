import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { trace } from "@opentelemetry/api";
import { Gauge, Registry } from "prom-client";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { InformerController } from "../../../src/client-node.ts";
import { noopLog, systemClock } from "../../../src/library/base/index.ts";
import { shareTelemetry } from "../../../src/library/client-node/shared-telemetry.ts";
import { ApplicationMeter } from "../../../src/library/telemetry/index.ts";
import { fixedInformer } from "./application.ts";

const isTracing = (): boolean => trace.getTracer("test").startSpan("probe").isRecording();

afterEach(() => void vi.unstubAllEnvs());

it("the SDK that controllers have started runs until the last one ends", async () => {
  vi.stubEnv("OTEL_TRACES_EXPORTER", "console");
  const warn = vi.fn<typeof noopLog.warn>();
  const base = { clock: systemClock, log: { ...noopLog, warn } };
  const env = { ...base, meter: ApplicationMeter.of(new Registry(), base) };
  const [first, second] = await Promise.all([shareTelemetry("a", env), shareTelemetry("b", env)]);
  await first.release();
  expect(isTracing()).toBe(true);
  await second.release();
  expect(isTracing()).toBe(false);
  expect(warn).not.toHaveBeenCalled();
});

/** Starts a collector that the OTEL_* variables point to. Returns the last body by path. */
async function collect(): Promise<Map<string | undefined, string>> {
  const received = new Map<string | undefined, string>();
  const collector = createServer((request, response) => {
    void text(request).then((body) => (received.set(request.url, body), response.end("{}")));
  });
  await once(collector.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void collector.close());
  vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", `http://127.0.0.1:${(collector.address() as AddressInfo).port}`);
  vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json");
  vi.stubEnv("OTEL_METRICS_EXPORTER", "otlp");
  return received;
}

it("an informer without a controller exports its metrics over OTLP", async () => {
  const received = await collect();
  vi.stubEnv("OTEL_METRIC_EXPORT_INTERVAL", "20");
  const informer = fixedInformer();
  await informer.start();
  await expect.poll(() => received.get("/v1/metrics"), { timeout: 30_000 }).toContain("stalewatch_own_cache_state");
  // Unlike `stop`, the release of a hold waits for the last export.
  const hold = informer.hold();
  await informer.stop();
  await hold.release();
});

it.each([
  ["with a registry", { registry: new Registry() }],
  ["without a registry", {}],
])("a controller %s exports its metrics over OTLP", async (_, options) => {
  const received = await collect();
  const stop = new AbortController();
  const warn = vi.fn<typeof noopLog.warn>();
  const env = { log: { ...noopLog, warn } };
  await new InformerController("report", { for: fixedInformer(), reconcile: () => stop.abort(), env, ...options }).run(
    stop,
  );
  expect(received.get("/v1/metrics")).toContain("workqueue_adds_total");
  expect(received.get("/v1/traces")).toContain("report");
  expect(warn.mock.calls.filter(([message]) => /OpenTelemetry|OTLP/.test(message))).toEqual([]);
});

it.each([
  ["synchronously", () => "", false],
  ["asynchronously", () => Promise.resolve(""), true],
])("a controller runs with a registry that reads its metrics %s", async (_, metrics, isSupported) => {
  const registerMetric = vi.fn<() => void>();
  const error = vi.fn<typeof noopLog.error>();
  const registry = { registerMetric, getSingleMetric() {}, metrics };
  const env = { log: { ...noopLog, error } };
  const stop = new AbortController();
  await new InformerController("report", { for: fixedInformer(), reconcile: () => stop.abort(), registry, env }).run(
    stop,
  );
  const unsupported = { code: "UNSUPPORTED_VERSION", remedy: "use prom-client 13 or newer, or omit registry" };
  expect(error.mock.calls.map(([, fields]) => fields)).toEqual(isSupported ? [] : [unsupported]);
  expect(registerMetric.mock.calls.length > 0).toBe(isSupported);
});

it("a registry that is merged before run has all metrics of the controller, and none of an election", async () => {
  const registry = new Registry();
  const stop = new AbortController();
  const pages: string[] = [];
  const controller = new InformerController("report", {
    for: fixedInformer(),
    registry,
    async reconcile() {
      pages.push(await merged.metrics());
      stop.abort();
    },
  });
  const merged = Registry.merge([registry, new Registry()]);
  expect(merged.getSingleMetric("stale_sync_skips_total")).toBeDefined();
  await controller.run(stop);
  expect(registry.getMetricsAsArray().filter(({ name }) => !merged.getSingleMetric(name))).toEqual([]);
  expect(new Set(merged.getMetricsAsArray())).toEqual(new Set(registry.getMetricsAsArray()));
  expect(pages[0]).toMatch(/^store_resource_version\{.*resource="jobs".*\} 1$/m);
  expect(pages[0]).toMatch(/^stale_sync_skips_total\{.*resource="jobs".*\} 0$/m);
  expect(pages[0]).toContain("# TYPE rest_client_requests_total counter");
  expect(pages[0]).toContain("# TYPE stalewatch_unattributed_writes_total counter");
  expect(pages[0]).not.toContain("leader_election");
  expect(pages[0]).not.toContain("reserved");
});

it.each([
  "workqueue_depth",
  "rest_client_requests_total",
  "controller_runtime_reconcile_total",
  "store_resource_version",
])("the application's metric %s replaces ours, although it comes after the constructor", async (name) => {
  const registry = new Registry();
  const stop = new AbortController();
  const env = { log: noopLog };
  const controller = new InformerController("report", {
    for: fixedInformer(),
    registry,
    env,
    reconcile: () => stop.abort(),
  });
  new Gauge({ name, help: "Own.", registers: [registry] }).set(7);
  const merged = Registry.merge([registry, new Registry()]);
  await controller.run(stop);
  for (const page of [await registry.metrics(), await merged.metrics()]) {
    const lines = page.split("\n").filter((line) => new RegExp(`^(# TYPE )?${name}\\b`).test(line));
    expect(lines).toEqual([`# TYPE ${name} gauge`, `${name} 7`]);
  }
  expect(await registry.getSingleMetricAsString("workqueue_adds_total")).toMatch(/^workqueue_adds_total\{/m);
});
