import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readFileSync } from "node:fs";
import { KubeConfig } from "@kubernetes/client-node";
import { trace } from "@opentelemetry/api";
import { describe, expect, onTestFinished, test } from "vitest";
import { Controller, defineInterval, defineWatch, Manager, resources } from "../../../src/index.ts";
import { noopLog, sleep } from "../../../src/library/base/index.ts";
import { ControllerGroup, type ControllerOptions } from "../../../src/library/controller/index.ts";
import { TriggerLinks } from "../../../src/library/controller/reconcile/trigger-links.ts";
import { KubeClient, type KubeObject, loadCluster } from "../../../src/library/kube/index.ts";
import { startOpenTelemetry } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { startEndpoint } from "../telemetry/otlp-endpoint.ts";
import type { OtlpReceiver, ReceivedSpan } from "../telemetry/otlp-receiver.ts";

interface SharedNames {
  spans: Record<string, string[]>;
  waitReasons: Record<string, string>;
  linkAttribute: string;
  linkReasons: string[];
  maxTriggeredBy: number;
  minWaitMs: number;
}

const shared = JSON.parse(readFileSync("go/stalewatch/testdata/span-names.json", "utf8")) as SharedNames;
const { configMaps, jobs } = resources;
const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "shop" }] } } };

interface Scene {
  objects?: number;
  keepNoop?: boolean;
  syncPeriod?: number;
  controller: (clock: VirtualClock) => Omit<ControllerOptions<KubeObject, string>, "for">;
  play?: (cluster: EmbeddedCluster, controller: Controller<KubeObject, string>) => Promise<void>;
}

/** Runs a controller for ConfigMaps named 0, 1 and so on, until 50 s after `play`. */
async function exported({
  objects = 1,
  keepNoop = true,
  syncPeriod = 0,
  controller,
  play,
}: Scene): Promise<OtlpReceiver> {
  const receiver = await startEndpoint();
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock });
  for (let at = 0; at < objects; at += 1) cluster.objects.create(configMaps, { metadata: { name: `${at}` } });
  const otel = await startOpenTelemetry({ clock, keepNoop });
  const env = { clock, tracer: otel.tracer, random: () => 0.5 };
  const shop = new Controller<KubeObject, string>("shop", { for: configMaps, ...controller(clock) });
  const stop = new AbortController();
  const client = new KubeClient({ transport: cluster.transport(), env });
  const running = new ControllerGroup({ controllers: [shop], syncPeriod }).run({ signal: stop.signal, client, env });
  await cluster.settle();
  await play?.(cluster, shop);
  await cluster.settle({ advance: 50_000 });
  stop.abort();
  await cluster.settle();
  await running;
  await otel.stop(5_000);
  return receiver;
}

function attributesOf(span: Pick<ReceivedSpan, "attributes"> | undefined): Record<string, unknown> {
  return Object.fromEntries((span?.attributes ?? []).map(({ key, value }) => [key, plain(value)]));
}

function plain(value: { arrayValue?: { values: object[] } }): unknown {
  return value.arrayValue?.values.map(plain) ?? Object.values(value)[0];
}

function lastedMs(span: ReceivedSpan): number {
  return Number(BigInt(span.endTimeUnixNano) - BigInt(span.startTimeUnixNano)) / 1e6;
}

function waits({ spans }: OtlpReceiver): string[] {
  return spans.filter(({ name }) => name.startsWith("wait")).map((span) => `${span.name} ${lastedMs(span)}`);
}

function expectSharedNames(span: ReceivedSpan | undefined, row: string): void {
  expect(Object.keys(attributesOf(span))).toEqual(expect.arrayContaining(shared.spans[row] ?? [row]));
  expect(attributesOf(span)["stalewatch.wait.reason"]).toBe(shared.waitReasons[row]);
}

function linkReasons({ spans }: OtlpReceiver): unknown[] {
  const reasons = spans.flatMap(({ links = [] }) => links.map((link) => attributesOf(link)[shared.linkAttribute]));
  expect(shared.linkReasons).toEqual(expect.arrayContaining(reasons));
  return reasons;
}

function firstTakes(ms: number): Scene["controller"] {
  return (clock) => ({ reconcile: ({ key }) => (key === "default/0" ? sleep(clock, ms) : undefined) });
}

async function changeAfterTwoSeconds(cluster: EmbeddedCluster): Promise<void> {
  await cluster.settle({ advance: 2_000 });
  cluster.objects.patch(configMaps, "default/0", { data: { a: "b" } });
}

describe("triggers", () => {
  test("names the first changes, and counts the others", async () => {
    const receiver = await exported({
      controller: (clock) => ({
        ...firstTakes(1_000)(clock),
        watches: [defineWatch(jobs, () => [{ namespace: "default", name: "0" }])],
      }),
      async play(cluster) {
        for (let at = 0; at < shared.maxTriggeredBy + 3; at += 1)
          cluster.objects.create(jobs, { metadata: { name: `${at}` }, spec });
      },
    });
    const span = receiver.named("shop reconcile")[1];
    expectSharedNames(span, "CONTROLLER reconcile");
    expect(attributesOf(span)).toMatchObject({
      "stalewatch.triggered_by": Array.from(
        { length: shared.maxTriggeredBy },
        (_, at) => `add jobs.v1.batch default/${at}`,
      ),
      "stalewatch.triggered_by_omitted": 3,
    });
  });

  test("need bounded memory per key, and none after its reconcile", () => {
    const links = new TriggerLinks();
    for (let at = 0; at < 10_000; at += 1) {
      const metadata = { name: `${at}`, uid: `${at}`, resourceVersion: `${at}` };
      links.add("a", jobs, { type: "add", cause: "watch", object: { metadata } });
    }
    expect(links.take("a")).toMatchObject({ links: { length: 32 }, names: { length: 8 }, omitted: 9_992 });
    expect(links.take("a")).toBeUndefined();
  });
});

describe("waits", () => {
  test("the queue is a child that ends when the reconcile starts", async () => {
    const receiver = await exported({ objects: 2, controller: firstTakes(shared.minWaitMs) });
    const [wait] = receiver.named("wait in queue");
    const root = receiver.named("shop reconcile")[1];
    expectSharedNames(wait, "wait in queue");
    expect(wait).toMatchObject({ parentSpanId: root?.spanId, endTimeUnixNano: root?.startTimeUnixNano });
    expect(receiver.spans.map(lastedMs)).toEqual([10, 10, 0]);
  });

  test("a shorter wait has no span", async () => {
    expect(waits(await exported({ objects: 2, controller: firstTakes(shared.minWaitMs - 1) }))).toEqual([]);
  });

  test.each([
    ["it is due", {}, 8_000],
    ["an earlier event", { play: changeAfterTwoSeconds }, 2_000],
  ])("a backoff lasts until %s", async (_, more, ms) => {
    const errors = [new Error("not yet")];
    const reconcile = (): void => {
      const error = errors.pop();
      if (error) throw error;
    };
    const receiver = await exported({
      keepNoop: false,
      controller: () => ({ rateLimiter: { baseDelay: "8s" }, reconcile }),
      ...more,
    });
    const [wait] = receiver.named("wait for retry");
    expect(waits(receiver)).toEqual([`wait for retry ${ms}`]);
    expectSharedNames(wait, "wait for retry");
    expect(attributesOf(wait)["stalewatch.retry.count"]).toBe(1);
    expect(linkReasons(receiver)).toEqual(["retry"]);
  });

  test("a planned interval is only a link", async () => {
    const Poll = defineInterval({ name: "Poll", type: "schedule", duration: "30s" });
    const receiver = await exported({
      controller: () => ({ intervals: [Poll], reconcile: ({ requeue }) => requeue.after(Poll) }),
    });
    expect(waits(receiver)).toEqual([]);
    expect(linkReasons(receiver)).toEqual(["requeue"]);
  });

  test("the reconcile after a stale cache names the triggers of the skipped one", async () => {
    const receiver = await exported({
      objects: 0,
      controller: () => ({
        owns: [jobs],
        waitForCache: true,
        async reconcile({ object, cached, write }) {
          if (cached(jobs).ownedBy(object).length === 0) await write.create(jobs, { metadata: { name: "a" }, spec });
        },
      }),
      async play(cluster) {
        cluster.faults.delay(jobs, 2_500);
        cluster.objects.create(configMaps, { metadata: { name: "0" } });
        await changeAfterTwoSeconds(cluster);
      },
    });
    expectSharedNames(receiver.named("wait for jobs")[0], "wait for RESOURCE");
    expect(linkReasons(receiver)).toEqual(["skip", "write"]);
    expect(attributesOf(receiver.named("shop reconcile")[2])["stalewatch.triggered_by"]).toEqual([
      "update configmaps.v1 default/0",
      "add jobs.v1.batch default/a",
    ]);
  });
});

describe("without traceNoop", () => {
  test("one late reconcile represents a first list, a resync and a loop of enqueue", async () => {
    const receiver = await exported({
      objects: 20,
      keepNoop: false,
      syncPeriod: 30_000,
      controller: firstTakes(2_000),
      play: async (_, shop) => ["1", "2", "3"].forEach((name) => shop.enqueue(`default/${name}`)),
    });
    const keys = receiver.named("shop reconcile").map((span) => attributesOf(span)["stalewatch.key"]);
    expect(keys.filter((key) => key !== "default/0")).toHaveLength(1);
  });

  test.each([
    [1_000, 3],
    [999, 0],
  ])("of three changes that waited %i ms, %i are kept", async (ms, kept) => {
    const receiver = await exported({
      keepNoop: false,
      controller: firstTakes(ms),
      async play(cluster) {
        for (const name of ["a", "b", "c"]) cluster.objects.create(configMaps, { metadata: { name } });
      },
    });
    expect(waits(receiver)).toHaveLength(kept);
  });

  test.each([
    [404, "NotFound", 0],
    [403, "Forbidden", 2],
  ])("a handled %i %s has %i spans", async (status, reason, count) => {
    const { spans } = await exported({
      objects: 0,
      keepNoop: false,
      controller: () => ({
        reconcile: async ({ live, object }) => void (await live.get(jobs, object.metadata).catch(() => {})),
      }),
      async play(cluster) {
        cluster.faults.failRequests({ match: { resource: "jobs" }, status, reason });
        cluster.objects.create(configMaps, { metadata: { name: "a" } });
      },
    });
    expect(spans).toHaveLength(count);
  });
});

test("the default settings hold all spans of a resync of 5,000 objects", { timeout: 60_000 }, async () => {
  let reconciles = 0;
  const receiver = await exported({
    objects: 5_000,
    syncPeriod: 45_000,
    // A resync is spread over its period. Its first reconcile blocks the worker, so that the others run without a pause.
    controller: (clock) => ({ reconcile: () => (++reconciles === 5_001 ? sleep(clock, 46_000) : undefined) }),
  });
  expect(receiver.named("shop reconcile")).toHaveLength(reconciles);
  expect(receiver.named("wait in queue").length).toBeGreaterThanOrEqual(4_999);
});

test("the requests of a reconcile follow the conventions, and no other request starts a trace", async () => {
  const receiver = await startEndpoint();
  await using cluster = await EmbeddedCluster.start({ http: true });
  cluster.objects.create(configMaps, { metadata: { name: "a" } });
  const kubeconfig = new KubeConfig();
  kubeconfig.loadFromString(cluster.kubeconfig());
  const connection = await loadCluster({ kubeconfig });
  onTestFinished(() => connection.close());
  subscribe("undici:request:create", instrument);
  onTestFinished(() => void unsubscribe("undici:request:create", instrument));
  const otel = await startOpenTelemetry();
  const stop = new AbortController();
  const controller = new Controller("shop", {
    for: configMaps,
    async reconcile({ live }) {
      await Array.fromAsync(live.list(jobs, { labelSelector: "customer=private" }));
      stop.abort();
    },
  });
  const leaderElection = { lease: { name: "shop" } };
  const listeners = { metricsBindAddress: "0", healthProbeBindAddress: "0" };
  await new Manager({
    controllers: [controller],
    cluster: connection,
    leaderElection,
    ...listeners,
    env: { log: noopLog },
  }).run(stop);
  await otel.stop(5_000);
  const [list] = receiver.named("list jobs");
  expectSharedNames(list, "VERB RESOURCE");
  expect(attributesOf(list)).toMatchObject({
    "url.full": `${cluster.url}/apis/batch/v1/jobs`,
    "http.response.status_code": 200,
  });
  expect(receiver.named("HTTP").map(({ parentSpanId }) => parentSpanId)).toEqual([list?.spanId]);
});

/** Starts a span where the instrumentation of undici does. */
function instrument(): void {
  trace.getTracer("undici").startSpan("HTTP").end();
}
