import { afterEach, expect, test, vi } from "vitest";
import { Controller } from "../../../src/runtime/controller/index.ts";
import { resources } from "../../../src/runtime/kube/index.ts";
import { Manager } from "../../../src/runtime/manager/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { OtlpReceiver } from "../telemetry/otlp-receiver.ts";

afterEach(() => {
  vi.unstubAllEnvs();
});

test("a Manager exports traces and metrics as a service with the name of its first controller", async () => {
  await using receiver = await OtlpReceiver.start();
  vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.url);
  vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json");
  vi.stubEnv("OTEL_METRICS_EXPORTER", "otlp");
  await using cluster = await EmbeddedCluster.start();
  cluster.objects.create(resources.configMaps, { metadata: { name: "export", namespace: "shop" } });
  const reconciled = Promise.withResolvers<void>();
  const reconcile = (): void => reconciled.resolve();
  const controllers = ["runner", "cleaner"].map(
    (name) => new Controller(name, { for: resources.configMaps, reconcile }),
  );
  const stop = new AbortController();
  // With a listener, a Manager does not count as a unit test.
  const manager = new Manager({ controllers, cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" });
  const running = manager.run({ signal: stop.signal });
  await reconciled.promise;
  stop.abort();
  await running;
  expect(receiver.resource["service.name"]).toBe("runner");
  expect(receiver.metrics.map(({ name }) => name)).toContain("controller_runtime_reconcile_total");
});
