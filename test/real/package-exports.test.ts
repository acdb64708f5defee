// The exporters and the types of the installed package. test/real/package.test.ts has the quicker tests of the package.
import { once } from "node:events";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { Daemon, packedProduct } from "./harness/index.ts";
import { root, run } from "./installed-package.ts";

describe("the npm package", () => {
  test("exports with grpc from the commands, which need no other package", async () => {
    const paths = new Set<string>();
    const collector = createServer((request, response) => {
      paths.add(request.url);
      response.end();
    });
    await once(collector.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void collector.close());
    // As in the image, no node_modules is above the bundle.
    const alone = await mkdtemp(join(tmpdir(), "stalewatch-bundle-"));
    onTestFinished(() => rm(alone, { recursive: true }));
    for (const part of ["bin", "dist/cli", "package.json"])
      await cp(join(packedProduct().project, "node_modules/stalewatch", part), join(alone, part), { recursive: true });
    await using demo = new Daemon({
      name: "demo",
      command: process.execPath,
      args: ["bin/stalewatch.js", "demo"],
      directory: alone,
      env: {
        OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
        OTEL_EXPORTER_OTLP_PROTOCOL: "grpc",
        OTEL_METRICS_EXPORTER: "otlp",
        OTEL_BSP_SCHEDULE_DELAY: "500",
        OTEL_METRIC_EXPORT_INTERVAL: "3000",
      },
    });
    // `--for` includes the start, so on a busy machine it can end the demo before the first span.
    await demo.whenReady(() => Promise.resolve(paths.size >= 2), 90_000);
    await demo.kill("SIGINT");
    expect(demo.exitCode, demo.tail()).toBe(0);
    expect([...paths].toSorted()).toEqual([
      "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export",
      "/opentelemetry.proto.collector.trace.v1.TraceService/Export",
    ]);
  });

  test.each(["grpc", "http/protobuf", "http/json"])("exports traces and metrics with %s", async (protocol) => {
    const script = `
      import { once } from "node:events";
      import { createServer } from "node:${protocol === "grpc" ? "http2" : "http"}";
      import { Controller, Manager, resources } from "stalewatch";
      import { EmbeddedCluster } from "stalewatch/testing";
      const collector = createServer((request, response) => (console.log(request.url), response.end()));
      await once(collector.listen(0, "127.0.0.1"), "listening");
      process.env.OTEL_EXPORTER_OTLP_ENDPOINT = "http://127.0.0.1:" + collector.address().port;
      process.env.OTEL_EXPORTER_OTLP_PROTOCOL = "${protocol}";
      process.env.OTEL_METRICS_EXPORTER = "otlp";
      const cluster = await EmbeddedCluster.start();
      cluster.objects.create(resources.configMaps, { metadata: { namespace: "default", name: "one" } });
      const stop = new AbortController();
      const reconcile = () => { setImmediate(() => stop.abort()); throw new Error("traced"); };
      const controllers = [new Controller("one", { for: resources.configMaps, reconcile })];
      await new Manager({ controllers, cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" }).run(stop);
      process.exit();`;
    const { stdout } = await run("node", ["--input-type=module", "-e", script], packedProduct().project);
    expect(stdout).toContain("trace");
    expect(stdout).toContain("metrics");
  });

  test("has types that resolve, also for a compiler that ignores exports (attw)", async () => {
    const args = ["--profile", "esm-only", "--format", "json", packedProduct().tarball];
    const { stdout } = await run(join(root, "node_modules/.bin/attw"), args, packedProduct().project);
    const { problems } = JSON.parse(stdout) as { problems: Record<string, { resolutionKind: string }[]> };
    const kinds = Object.values(problems).flatMap((found) => found.map(({ resolutionKind }) => resolutionKind));
    expect(kinds.filter((kind) => ["node10", "node16-esm", "bundler"].includes(kind))).toEqual([]);
  });
});
