import { trace } from "@opentelemetry/api";
import { expect, test, vi } from "vitest";
import { type LogFields, noopLog } from "../../../src/library/base/index.ts";
import {
  Controller,
  defineInterval,
  type ReconcileContext,
  TerminalError,
} from "../../../src/library/controller/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { Manager, type ManagerOptions } from "../../../src/library/manager/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { startEndpoint } from "../telemetry/otlp-endpoint.ts";
import type { ReceivedSpan } from "../telemetry/otlp-receiver.ts";

test("a Manager exports traces and metrics as a service with the name of its first controller", async () => {
  const receiver = await startEndpoint();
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

interface Traced {
  readonly spans: readonly ReceivedSpan[];
  readonly lines: ReadonlyMap<string, LogFields | undefined>;
}

/** Reconciles one object once, with the SDK that the Manager starts. */
async function traced(
  reconcile: (context: ReconcileContext) => Promise<void> | void,
  options: Partial<ManagerOptions> = {},
): Promise<Traced> {
  const receiver = await startEndpoint();
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock });
  cluster.objects.create(resources.configMaps, { metadata: { name: "export", namespace: "shop" } });
  const lines = new Map<string, LogFields | undefined>();
  const record = (message: string, fields?: LogFields): void => void lines.set(message, fields);
  const manager = new Manager({
    controllers: [new Controller("runner", { for: resources.configMaps, reconcile })],
    cluster: cluster.connect(),
    metricsBindAddress: "127.0.0.1:0",
    env: { clock, log: { ...noopLog, info: record, error: record } },
    ...options,
  });
  const stop = new AbortController();
  const running = manager.run(stop);
  await manager.whenListening();
  await cluster.settle({ advance: 1_000 });
  stop.abort();
  await running;
  return { spans: receiver.spans, lines };
}

test.each([
  [{}, ["runner reconcile"]],
  [{ traceNoop: false }, []],
])("with the options %j, a reconcile that changes nothing exports %j", async (options, names) => {
  const { spans } = await traced(() => {}, options);
  expect(spans.map(({ name }) => name)).toEqual(names);
});

async function withOwnSpan({ live, object, log }: ReconcileContext): Promise<void> {
  await live.get(resources.configMaps, object.metadata);
  trace.getTracer("shop").startSpan("query").end();
  log.info("Queried");
  throw new TerminalError("no such customer");
}

test("spans of the application are children of the reconcile, and log lines have its IDs", async () => {
  const { spans, lines } = await traced(withOwnSpan);
  const root = spans.find(({ name }) => name === "runner reconcile");
  expect(spans.filter((span) => span !== root)).toMatchObject([
    { name: "get configmaps", parentSpanId: root?.spanId },
    { name: "query", parentSpanId: root?.spanId },
  ]);
  const ids = { trace_id: root?.traceId, span_id: root?.spanId };
  expect([lines.get("Queried"), lines.get("Reconciler error")]).toMatchObject([ids, ids]);
});

test("a reconcile that is not sampled exports no span of the application, and log lines have no IDs", async () => {
  vi.stubEnv("OTEL_TRACES_SAMPLER", "parentbased_traceidratio");
  vi.stubEnv("OTEL_TRACES_SAMPLER_ARG", "0");
  const { spans, lines } = await traced(withOwnSpan);
  expect(spans).toEqual([]);
  expect(lines.get("Queried")).toEqual({ controller: "runner", object: "shop/export" });
});

test("the exemplars of skipped reconciles and of the lateness of requeues name exported traces", async () => {
  const receiver = await startEndpoint();
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock });
  cluster.objects.create(resources.configMaps, { metadata: { name: "export", namespace: "shop" } });
  cluster.faults.delay(resources.configMaps, 3_000);
  const Poll = defineInterval({ name: "Poll", type: "wait", duration: "1s" });
  const runner = new Controller("runner", {
    for: resources.configMaps,
    intervals: [Poll],
    async reconcile({ object, write, requeue }) {
      const body = { data: { at: String(clock.now()) } };
      await write.patch(resources.configMaps, object.metadata, { type: "merge", body });
      return requeue.after(Poll);
    },
  });
  const manager = new Manager({
    controllers: [runner],
    cluster: cluster.connect(),
    metricsBindAddress: "127.0.0.1:0",
    env: { clock, log: noopLog },
  });
  const stop = new AbortController();
  const running = manager.run(stop);
  const { metrics } = await manager.whenListening();
  await cluster.settle({ advance: 10_000 });
  const page = await (
    await fetch(`${metrics}/metrics`, { headers: { accept: "application/openmetrics-text" } })
  ).text();
  stop.abort();
  await running;
  const outcomeOf = (series: string): unknown => {
    const [, id] = new RegExp(`^${series}.* # \\{trace_id="(\\w+)"`, "m").exec(page) ?? [];
    const root = receiver.spans.find(({ traceId, name }) => traceId === id && name === "runner reconcile");
    return root?.attributes.find(({ key }) => key === "stalewatch.outcome")?.value["stringValue"];
  };
  expect(["stale_sync_skips_total", "requeue_lateness_seconds_bucket"].map(outcomeOf)).toEqual(["skipped", "changed"]);
});
