import { once } from "node:events";
import { cp, mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { Daemon } from "./harness/index.ts";
import { InstalledPackage, root, run } from "./installed-package.ts";
import { expectTraces, openTelemetry } from "./traced-application.ts";

const { dependencies } = manifest;

/** Tests the package as users install it, without development dependencies. */
describe("the npm package", () => {
  let installed: InstalledPackage;
  let folder: string;

  beforeAll(async () => {
    installed = await InstalledPackage.copy();
    ({ folder } = installed);
  });
  afterAll(() => installed?.[Symbol.asyncDispose]());

  test("prints its version", async () => {
    const { version } = JSON.parse(await readFile(join(root, "package.json"), "utf8")) as { version: string };
    const { stdout } = await run("npx", ["--no-install", "stalewatch", "version"], folder);
    expect(stdout).toMatch(/^stalewatch (\S+), Node [\d.]+, commit [0-9a-f]{40}\n$/);
    expect(stdout).toContain(` ${version},`);
  });

  test("installs fewer than 200 packages and 150 MB", async () => {
    const packages = (await run("npm", ["ls", "--all", "--parseable"], folder)).stdout.trim().split("\n").slice(1);
    const megabytes = Number.parseInt((await run("du", ["-sm", "node_modules"], folder)).stdout);
    console.log(`npm install stalewatch: ${packages.length} packages, ${megabytes} MB`);
    expect(packages.length).toBeLessThan(200);
    expect(megabytes).toBeLessThan(150);
  });

  // Adds to the shared folder, so it follows the test of the size.
  test("traces each reconcile in an application with the newest OpenTelemetry API and its own SDK", async () => {
    await installed.install(
      ...openTelemetry(dependencies["@opentelemetry/api"], dependencies["@opentelemetry/sdk-node"]),
    );
    await expectTraces(installed, "own SDK");
  });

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
      await cp(join(folder, "node_modules/stalewatch", part), join(alone, part), { recursive: true });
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
    const { stdout } = await run("node", ["--input-type=module", "-e", script], folder);
    expect(stdout).toContain("trace");
    expect(stdout).toContain("metrics");
  });

  test("loads only the command line to print its version, so that it starts quickly", async () => {
    const script = `
      import { registerHooks } from "node:module";
      const loaded = [];
      registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
      process.on("exit", () => console.error(loaded.join("\\n")));`;
    await installed.write("loaded.mjs", script);
    const bin = join(folder, "node_modules/stalewatch/bin/stalewatch.js");
    const { stderr } = await run(process.execPath, ["--import", "./loaded.mjs", bin, "version"], folder);
    const packages = [...stderr.matchAll(/\/node_modules\/([^/]+)\//g)].map(([, name]) => name);
    expect(new Set(packages)).toEqual(new Set(["stalewatch"]));
    expect(packages.length).toBeLessThan(10);
  });

  test.each(["program.mts", "program.cts"])("type-checks a user's %s", async (file) => {
    const program = `
      import { Controller, resources } from "stalewatch";
      import { InformerController, type InformerSource, type ApplicationRegistry } from "stalewatch/client-node";
      declare const jobs: InformerSource, registry: ApplicationRegistry;
      new Controller("x", { for: resources.jobs, reconcile() {} });
      new InformerController("y", { for: { ...jobs, resource: resources.jobs }, reconcile() {}, registry });`;
    await installed.write(file, program);
    const types = ["--typeRoots", join(root, "node_modules/@types"), "--types", "node"];
    const options = ["--noEmit", "--strict", "--module", "nodenext", "--lib", "es2024,esnext.disposable", ...types];
    const { stdout } = await run(join(root, "node_modules/.bin/tsc"), [...options, file], folder);
    expect(stdout).toBe("");
  });

  test("has no problems according to publint", async () => {
    const { stdout } = await run(join(root, "node_modules/.bin/publint"), ["--strict", installed.tarball], folder);
    expect(stdout).toContain("All good");
  });

  test("has types that resolve, also for a compiler that ignores exports (attw)", async () => {
    const args = ["--profile", "esm-only", "--format", "json", installed.tarball];
    const { stdout } = await run(join(root, "node_modules/.bin/attw"), args, folder);
    const { problems } = JSON.parse(stdout) as { problems: Record<string, { resolutionKind: string }[]> };
    const kinds = Object.values(problems).flatMap((found) => found.map(({ resolutionKind }) => resolutionKind));
    expect(kinds.filter((kind) => ["node10", "node16-esm", "bundler"].includes(kind))).toEqual([]);
  });
});
