import { afterEach, beforeEach, expect, test } from "vitest";
import type { Log, Transport } from "../../../src/library/base/index.ts";
import { Informer } from "../../../src/library/cache/index.ts";
import {
  type DeepReadonly,
  defineResource,
  KubeClient,
  type KubeObject,
  type Resource,
  resources,
} from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { RecordingMeter } from "../controller/recording.ts";
import { UnreliableTransport } from "./unreliable-transport.ts";

/** An informer with its real client and an embedded API server. */
let clock: VirtualClock;
let cluster: EmbeddedCluster;
let transport: UnreliableTransport;
let meter: RecordingMeter;
let warnings: string[];
let stop: AbortController;
let running: Promise<void>[];

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await EmbeddedCluster.start({ clock });
  transport = new UnreliableTransport(cluster.transport());
  meter = new RecordingMeter();
  warnings = [];
  stop = new AbortController();
  running = [];
});

afterEach(async () => {
  stop.abort();
  await Promise.all(running);
  await cluster[Symbol.asyncDispose]();
});

function noteFailure(message: string): void {
  warnings.push(message);
}

function start<T extends KubeObject>(resource: Resource<T>, through: Transport = transport): Informer<T> {
  const log: Log = { debug() {}, info() {}, warn: noteFailure, error: noteFailure };
  const env = { clock, meter, log };
  const informer = new Informer({ client: new KubeClient({ transport: through, env }), resource, env });
  running.push(informer.run({ signal: stop.signal }));
  return informer;
}

function names(informer: { lister: { list(): readonly DeepReadonly<KubeObject>[] } }): string[] {
  return informer.lister.list().map(({ metadata }) => metadata.name);
}

test("reports the missing rule if RBAC forbids the list, and syncs once it is allowed", async () => {
  cluster.objects.create(resources.jobs, { metadata: { name: "a" } });
  const allow = cluster.forbid({ group: "batch", resource: "jobs" });
  const informer = start(resources.jobs);
  await cluster.settle();
  expect(informer.status().lastError).toContain('apiGroups: ["batch"], resources: ["jobs"], verbs: ["list", "watch"]');
  expect(informer.status().lastError).not.toContain("\n");
  expect(meter.total("stalewatch_list_failures_total", { reason: "forbidden" })).toBeGreaterThan(0);
  allow();
  await cluster.settle({ advance: 2_000 });
  expect([names(informer), informer.status().lastError]).toEqual([["a"], undefined]);
});

test("keeps the listed objects if RBAC forbids the watch, and reports why it is not up to date", async () => {
  cluster.objects.create(resources.jobs, { metadata: { name: "a" } });
  const allow = cluster.forbid({ verb: "watch", group: "batch", resource: "jobs" });
  const informer = start(resources.jobs);
  await cluster.settle();
  expect(informer.status()).toMatchObject({ synced: true, state: "backing-off", objects: 1 });
  expect(informer.status().lastError).toContain('verbs: ["list", "watch"]');
  expect(meter.total("stalewatch_watch_restarts_total", { reason: "forbidden" })).toBe(1);
  allow();
  await cluster.settle({ advance: 2_000 });
  cluster.objects.create(resources.jobs, { metadata: { name: "b" } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a", "b"]);
});

test("reports an unknown resource type, and syncs once it is installed", async () => {
  const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
  const informer = start(widgets);
  await cluster.settle();
  expect(informer.status()).toMatchObject({ state: "backing-off", synced: false });
  expect(informer.status().lastError).toContain("check that the API server serves widgets.v1.example.com");
  expect(meter.total("stalewatch_list_failures_total", { reason: "not_found" })).toBeGreaterThan(0);
  cluster.register(widgets);
  cluster.objects.create(widgets, { metadata: { name: "w" } });
  await cluster.settle({ advance: 60_000 });
  expect(names(informer)).toEqual(["w"]);
});

test.each([true, false])("counts a damaged frame and loses no object (protobuf: %s)", async (protobuf) => {
  const informer = start({ ...resources.configMaps, protobuf });
  await cluster.settle();
  transport.damageNextFrame();
  for (const name of ["a", "b", "c"]) cluster.objects.create(resources.configMaps, { metadata: { name } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a", "b", "c"]);
  expect(meter.total("stalewatch_watch_restarts_total", { reason: "decode_error" })).toBe(1);
  expect(meter.total("stalewatch_invalid_objects_total")).toBe(1);
  expect(warnings).toHaveLength(1);
});

test("requests an event without metadata again, then skips it", async () => {
  const informer = start(
    { ...resources.configMaps, protobuf: false },
    rewriting((line) => (line.includes('"name":"b"') ? '{"type":"ADDED","object":{}}' : line)),
  );
  await cluster.settle();
  for (const name of ["a", "b", "c"]) cluster.objects.create(resources.configMaps, { metadata: { name } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a", "c"]);
  expect(meter.total("stalewatch_invalid_objects_total")).toBe(2);
  expect(warnings).toHaveLength(1);
});

test("keeps the metadata of an object that does not match its type", async () => {
  const informer = start(
    { ...resources.jobs, protobuf: false },
    rewriting((line) => line.replace(/"status":\{[^}]*\}/, '"status":"odd"')),
  );
  await cluster.settle();
  cluster.objects.create(resources.jobs, { metadata: { name: "a" } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a"]);
  expect(informer.lister.undecodable("default/a")).toEqual(expect.any(String));
  expect(meter.total("stalewatch_invalid_objects_total")).toBe(1);
  expect(warnings).toHaveLength(1);
});

test("caches an object of 40 MB and those after it", async () => {
  const informer = start(resources.configMaps);
  await cluster.settle();
  cluster.objects.create(resources.configMaps, { metadata: { name: "a" } });
  cluster.objects.create(resources.configMaps, {
    metadata: { name: "huge" },
    data: { text: "x".repeat(40 * 2 ** 20) },
  });
  cluster.objects.create(resources.configMaps, { metadata: { name: "z" } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a", "huge", "z"]);
  expect(informer.lister.get("default/huge")?.data?.["text"]).toHaveLength(40 * 2 ** 20);
  expect(informer.lastStoreSyncResourceVersion()).toBe(cluster.currentVersion());
});

test("follows changes if resourceVersions are not numbers", async () => {
  const modified = rewriting((line) => line.replaceAll(/"resourceVersion":"(\d+)"/g, '"resourceVersion":"v$1"'));
  const informer = start({ ...resources.configMaps, protobuf: false }, modified);
  await cluster.settle();
  cluster.objects.create(resources.configMaps, { metadata: { name: "a" } });
  await cluster.settle();
  expect(names(informer)).toEqual(["a"]);
  expect(informer.lastStoreSyncResourceVersion()).toMatch(/^v\d+$/);
  expect(meter.total("stalewatch_invalid_objects_total", { reason: "invalid_resource_version" })).toBeGreaterThan(0);
  expect(warnings).toHaveLength(1);
});

/** Changes each line of JSON responses. */
function rewriting(change: (line: string) => string): Transport {
  async function* rewritten(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of body) yield Buffer.from(Buffer.from(chunk).toString().split("\n").map(change).join("\n"));
  }
  return {
    async exchange(request) {
      const response = await transport.exchange(request);
      return { ...response, body: rewritten(response.body) };
    },
    close: () => transport.close(),
  };
}

test.each([15, 3_600])("20 caches are correct within 18 s after an outage with Retry-After: %s", async (retryAfter) => {
  const things = Array.from({ length: 20 }, (_, index) =>
    defineResource({ group: "example.com", version: "v1", kind: `Thing${index}`, resource: `thing${index}s` }),
  );
  for (const thing of things) cluster.register(thing);
  const env = { clock, meter, log: { debug: noteFailure, info() {}, warn() {}, error: noteFailure } };
  const client = new KubeClient({ transport, env });
  const informers = things.map((resource) => new Informer({ client, resource, env }));
  running.push(...informers.map((informer) => informer.run({ signal: stop.signal })));
  await cluster.settle();
  const busy = cluster.faults.failRequests({ status: 503, retryAfter });
  cluster.faults.breakWatches();
  await cluster.settle({ advance: 10_000 });
  for (const thing of things) cluster.objects.create(thing, { metadata: { name: "new", namespace: "shop" } });
  const [hits, lines] = [busy.hits, warnings.length];
  await cluster.settle({ advance: 600_000 });
  // Only one cache at a time tries again.
  expect(busy.hits - hits).toBeGreaterThan(25);
  expect(busy.hits - hits).toBeLessThan(50);
  expect(warnings.length - lines).toBe(busy.hits - hits);
  busy.stop();
  await cluster.settle({ advance: 18_000 });
  expect(informers.map(names)).toEqual(things.map(() => ["new"]));
});
