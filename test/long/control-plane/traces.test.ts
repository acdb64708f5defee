import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { Controller, ControllerGroup } from "../../../src/library/controller/index.ts";
import { type Cluster, KubeClient, loadCluster, resources } from "../../../src/library/kube/index.ts";
import { type OpenTelemetry, startOpenTelemetry } from "../../../src/library/telemetry/index.ts";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { startProgram } from "../../real/documented-program.ts";
import {
  type ClusterAccess,
  clusterTools,
  DelayingProxy,
  describeReal,
  eventually,
  Jaeger,
  type JaegerSpan,
  packedProduct,
  sharedCluster,
} from "../../real/harness/index.ts";
import { startBrowser } from "../../real/status-page/browser.ts";

const service = "shop";

describeReal("traces of reconciles on a real cluster, in Jaeger", [...clusterTools, "jaeger"], () => {
  let access: ClusterAccess;
  let cluster: Cluster;
  let jaeger: Jaeger;
  let tracing: OpenTelemetry;

  beforeAll(async () => {
    access = sharedCluster();
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
    jaeger = await Jaeger.start();
    vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", jaeger.endpoint);
    vi.stubEnv("OTEL_SERVICE_NAME", service);
    vi.stubEnv("OTEL_BSP_SCHEDULE_DELAY", "100");
    tracing = await startOpenTelemetry();
    vi.unstubAllEnvs(); // the program of the README must choose its own name
  });
  afterAll(async () => {
    await tracing?.stop(5_000);
    await cluster?.close();
    await jaeger?.[Symbol.asyncDispose]();
  });

  /** Three reconciles of one controller write an object of another, whose worker is busy. The next reconcile has three triggers. */
  test("a reconcile with three merged triggers links to the three reconciles that wrote", async () => {
    const namespace = await access.namespace("traces");
    const path = `/api/v1/namespaces/${namespace}/configmaps`;
    const create = (name: string, role: string): Promise<unknown> =>
      access.raw.post(path, { apiVersion: "v1", kind: "ConfigMap", metadata: { name, labels: { role } } });
    const selected = (role: string): object => ({ namespace, labelSelector: `role=${role}` });
    const first = Promise.withResolvers<void>();
    const writers: string[] = [];

    const writer = new Controller("writer", {
      for: { resource: resources.configMaps, scope: selected("writer") },
      async reconcile({ object, write, span }) {
        const data = { [object.metadata.name]: "wrote" };
        await write.patch(resources.configMaps, { namespace, name: "target" }, { type: "merge", body: { data } });
        writers.push(span.context?.spanId ?? "");
      },
    });
    const target = new Controller("target", {
      for: { resource: resources.configMaps, scope: selected("target") },
      async reconcile({ object, write }) {
        if (object.data === undefined) return first.promise;
        const annotations = { "example.com/seen": Object.keys(object.data).sort().join(".") };
        const body = { metadata: { annotations } };
        await write.patch(resources.configMaps, object.metadata, { type: "merge", body });
      },
    });

    await create("target", "target");
    const client = new KubeClient({ transport: cluster.transport });
    const stop = new AbortController();
    const manager = new ControllerGroup({ controllers: [writer, target] });
    const running = manager.run({ signal: stop.signal, client, env: { tracer: tracing.tracer } });
    for (const name of ["a", "b", "c"]) await create(name, "writer");
    await eventually("all three reconciles have written", () => writers.length === 3);
    const written = (await access.raw.get(`${path}/target`)).metadata.resourceVersion;
    await eventually("the target's cache contains all three writes", () =>
      manager.status().caches.some(({ storeVersion }) => Number(storeVersion) >= Number(written)),
    );
    first.resolve();
    await eventually("the second reconcile has written", async () => {
      const { annotations } = (await access.raw.get(`${path}/target`)).metadata as { annotations?: object };
      return JSON.stringify(annotations ?? {}).includes("a.b.c");
    });
    stop.abort();
    await running;

    const pass = await eventually("the span arrives in Jaeger", async () =>
      (await jaeger.spans(service)).find(
        (span) => span.operationName === "target reconcile" && linksOf(span).length === 3,
      ),
    );
    expect(linksOf(pass).sort()).toEqual(writers.sort());
    const passes = (await jaeger.spans(service)).filter((span) => span.operationName === "writer reconcile");
    expect(passes.map(({ spanID }) => spanID).sort()).toEqual(writers);
    expect(new Set(passes.map(({ traceID }) => traceID)).size).toBe(3);
  });

  test("a skipped reconcile waits for its cache of Jobs, as in the screenshots", async () => {
    const namespace = await access.namespace("stale");
    await using proxy = await DelayingProxy.start(access, { resource: "jobs", delayMs: 5_000 });
    const delayed = await loadCluster({ kubeconfig: access.kubeconfig({ server: proxy.server }) });
    onTestFinished(() => delayed.close());
    const runner = new Controller("job-runner", {
      for: { resource: resources.configMaps, scope: { namespace, labelSelector: "run=once" } },
      owns: [{ resource: resources.jobs, scope: { namespace } }],
      waitForCache: true,
      async reconcile({ object, cached, write }) {
        if (cached(resources.jobs).ownedBy(object).length > 0) return;
        await write.create(resources.jobs, {
          metadata: { generateName: `${object.metadata.name}-` },
          spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "shop:v2" }] } } },
        });
        await write.patch(resources.configMaps, object.metadata, { type: "merge", body: { data: { started: "yes" } } });
      },
    });
    const metadata = { name: "migrate", labels: { run: "once" } };
    await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata });
    const client = new KubeClient({ transport: delayed.transport });
    const stop = new AbortController();
    const manager = new ControllerGroup({ controllers: [runner] });
    const running = manager.run({ signal: stop.signal, client, env: { tracer: tracing.tracer } });
    const wait = await eventually("the wait arrives in Jaeger", async () =>
      (await jaeger.spans(service)).find(({ operationName }) => operationName === "wait for jobs"),
    );
    stop.abort();
    await running;

    const parent = (await jaeger.spans(service)).find(({ spanID }) => spanID === wait.references[0]?.spanID);
    expect(parent?.tags).toContainEqual(expect.objectContaining({ key: "stalewatch.outcome", value: "skipped" }));
    const key = expect.objectContaining({ key: "stalewatch.key", value: `${namespace}/migrate` }) as unknown;
    expect(wait.tags).toContainEqual(key);
    const triggers = parent?.tags.find((tag) => tag.key === "stalewatch.triggered_by");
    expect(triggers?.value).toContain(`update configmaps.v1 ${namespace}/migrate`);
    const folder = process.env["SCREENSHOTS"];
    if (folder !== undefined) await takeScreenshot(jaeger, wait, `${folder}/trace.png`);
  });

  test("the controller in README.md sends a trace", async () => {
    const namespace = await access.namespace("readme");
    symlinkSync(join(packedProduct().project, "node_modules"), join(access.directory, "node_modules"));
    const example = codeBlocks(read("README.md")).find(({ file }) => file === "controller.mts");
    const { program } = await startProgram({
      folder: access.directory,
      file: "controller.mts",
      text: example?.text ?? "",
      options: "registries: []",
      env: { KUBECONFIG: access.kubeconfig(), OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint },
    });
    await using _controller = program;
    const metadata = { name: "hello", labels: { run: "once" } };
    await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata, data: { image: "busybox" } });
    await eventually("a span in Jaeger", async () =>
      (await jaeger.spans("runner")).some(({ operationName }) => operationName === "runner reconcile"),
    );
  });

  test("Jaeger accepts OTLP and returns links as references", async () => {
    const linked = { traceId: "0af7651916cd43dd8448eb211c80319c", spanId: "b7ad6b7169203331" };
    const span = {
      traceId: "5b8aa5a2d2c872e8321cf37308d69df2",
      spanId: "051581bf3cb55c13",
      name: "pass",
      kind: 5,
      startTimeUnixNano: `${Date.now()}000000`,
      endTimeUnixNano: `${Date.now() + 1}000000`,
      links: [linked],
    };
    const resource = { attributes: [{ key: "service.name", value: { stringValue: "harness" } }] };
    await fetch(`${jaeger.endpoint}/v1/traces`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] }),
    });
    const spans = await eventually("the span arrives", async () => (await jaeger.spans("harness")).at(0));
    expect(spans.references).toMatchObject([
      { refType: "FOLLOWS_FROM", traceID: linked.traceId, spanID: linked.spanId },
    ]);
  });
});

/** Shows the trace of a span, with the main attributes of its reconcile. */
async function takeScreenshot(jaeger: Jaeger, span: JaegerSpan, path: string): Promise<void> {
  await using browser = await startBrowser();
  const page = await browser.newPage({ viewport: { width: 860, height: 900 }, deviceScaleFactor: 1.5 });
  await using _ui = await jaeger.show(page, span.traceID);
  await page.locator(".span-name", { hasText: "reconcile" }).click();
  await page.getByText("Tags").click();
  const others = page
    .locator(".KeyValueTable tr")
    .filter({ hasNotText: /stalewatch\.(key|outcome|stale|triggered_by)/ });
  await others.evaluateAll((rows) => rows.forEach((row) => (row.hidden = true)));
  // The UI measures its rows again when one of them changes.
  const wait = page.locator(".span-name", { hasText: span.operationName });
  await wait.click();
  const last = await wait.boundingBox();
  const clip = { x: 0, y: 0, width: 860, height: (last?.y ?? 0) + (last?.height ?? 0) };
  // These buttons need a font from the internet.
  const style = ".TracePageSearchBar, .TimelineCollapser { display: none }";
  await page.screenshot({ path, clip, style, animations: "disabled" });
}

function linksOf(span: JaegerSpan): string[] {
  return span.references.filter(({ refType }) => refType === "FOLLOWS_FROM").map(({ spanID }) => spanID);
}
