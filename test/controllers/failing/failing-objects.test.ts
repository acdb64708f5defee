import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { renderFailingObjects } from "../../../src/cli/tables/failing-objects.ts";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { defineResource, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
const thresholds = [{ check: "object-failing", ages: { warningMs: 10 * 60_000 } }];

let cluster: EmbeddedCluster;
let sidecar: Rig;

const withoutPort = (lines) => lines.map((line) => line.replace(/sidecar="[^"]*"/, ""));

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  cluster.register({ ...widgets, subresources: ["status"] });
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

const wait = (minutes: number) => cluster.settle({ advance: minutes * 60_000 });

async function start(more: object = {}): Promise<void> {
  sidecar = await startSidecar(cluster, { thresholds, probeIntervalMs: 0, ...more });
}

/** Creates the Widget if it's new, and gives it a Ready condition from now. */
function set(
  key: string,
  ready: string,
  { metadata = {}, status = {}, message = `${key.length} ${ready} hunter` } = {},
): void {
  const [namespace = "", name = ""] = key.split("/");
  const [value, reason] = ready.split("/");
  const object =
    cluster.objects.get(widgets, key) ??
    cluster.objects.create(widgets, { metadata: { namespace, name, ...metadata }, spec: {} });
  const observedGeneration = object.metadata.generation;
  const condition = {
    type: "Ready",
    status: value,
    reason,
    message,
    observedGeneration,
    lastTransitionTime: rfc3339(cluster.clock.now()),
  };
  cluster.objects.patch(widgets, key, { status: { observedGeneration, conditions: [condition], ...status } });
}

function addHealthy(count: number): void {
  for (let index = 0; index < count; index++) set(`other/fine-${index}`, "True");
}

const report = () => sidecar.json<ControllersReport & { conclusion: string }>("/api/v1/controllers");
const states = async () => (await report()).failingObjects.map(({ name, state }) => `${name} ${state}`);

async function series(name: string): Promise<string[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  expect(body).not.toContain("hunter");
  return body.split("\n").filter((line) => line.startsWith(`stalewatch_${name}`));
}

describe("a failing object", () => {
  it("is pending, then raises its team's alert, until it recovers", async () => {
    cluster.objects.create(resources.namespaces, { metadata: { name: "shop", labels: { team: "sales" } } });
    await start({ ownerLabels: ["team"] });
    addHealthy(3);
    set("shop/api", "False/NotFound", { message: "no store postgres://shop:hunter2@db" });
    set("shop/web", "False/Denied", { metadata: { labels: { team: "web" } } });
    await wait(5);
    expect([await states(), await series("object_alert")]).toEqual([["api pending", "web pending"], []]);
    expect((await report()).conclusion).toBe("fine");
    await wait(6);
    expect(await series("object_alert_")).toEqual([
      expect.stringMatching(/since.*namespace="shop",owners="sales",severity="warning".*label_team="sales"/),
      expect.stringMatching(/since.*label_team="web"/),
      expect.stringMatching(/info.*owners="sales",objects="api \(NotFound\)"/),
      expect.stringMatching(/info.*owners="web",objects="web \(Denied\)"/),
    ]);
    expect((await report()).conclusion).toBe("problem");
    expect(renderFailingObjects(await report(), 5)[0]).toMatchInlineSnapshot(`
      "1 Widget object is failing with NotFound (warning):
        NAME       AGE     MESSAGE
        shop/api   >=11m   no store postgres://shop:***@db
        Next: Read its conditions and Events.
          kubectl -n shop describe widgets.example.com api
      "
    `);
    expect((await sidecar.get("status", "/?show=objects")).body).toContain("describe widgets.example.com api");
    for (const key of ["shop/api", "shop/web"]) set(key, "True");
    await wait(1);
    expect([await states(), await series("object_failing_since")]).toEqual([[], []]);
  });

  it("keeps its age through retries and a restart, but not through work that has no end", async () => {
    const stateDir = folderOf({});
    await start({ stateDir });
    for (let round = 0; round < 3; round++) {
      set("shop/api", "False/BuildFailed");
      await wait(2);
      set("shop/api", "Unknown/Progressing");
      await wait(2);
    }
    expect(await states()).toEqual(["api warning"]);
    set("shop/api", "False/BuildFailed");
    await wait(1);
    await sidecar.stop();
    await start({ stateDir });
    expect(await states()).toEqual(["api warning"]);
    set("shop/api", "Unknown/Progressing");
    await wait(7);
    expect(await states()).toEqual([]);
  });

  it.each([
    [4, ["api warning"]],
    [6, ["api pending"]],
  ])("that works for %i minutes in between is then %j", async (minutes, expected) => {
    await start();
    set("shop/api", "False/BuildFailed");
    await wait(11);
    set("shop/api", "True");
    await wait(minutes);
    expect(await states()).toEqual([]);
    set("shop/api", "False/BuildFailed");
    await wait(0.1);
    expect(await states()).toEqual(expected);
  });

  it("keeps its alert and its team in a new pod that can't read it, and never saves its message", async () => {
    const stateConfigMap = { namespace: "default", name: "state" };
    cluster.objects.create(resources.configMaps, { metadata: stateConfigMap });
    cluster.objects.create(resources.namespaces, { metadata: { name: "shop", labels: { team: "sales" } } });
    await start({ stateConfigMap, ownerLabels: ["team"] });
    set("shop/api", "False/BuildFailed");
    await wait(11);
    set("shop/young", "False/BuildFailed");
    await wait(1);
    const before = await series("object_alert_");
    await sidecar.stop();
    const [packed] = Object.values(cluster.objects.get(resources.configMaps, stateConfigMap).binaryData);
    expect(gunzipSync(Buffer.from(packed, "base64")).toString()).not.toMatch(/hunter|young/);
    const fault = cluster.faults.failRequests({ match: { resource: "widgets" }, status: 500 });
    await start({ stateConfigMap, ownerLabels: ["team"] });
    await wait(20);
    expect(withoutPort(await series("object_alert_"))).toEqual(withoutPort(before));
    expect((await report()).failingObjects).toMatchObject([{ name: "api", lastSeenAt: expect.any(String) }]);
    cluster.objects.delete(widgets, "shop/api");
    set("shop/young", "Unknown/Progressing");
    fault.stop();
    await wait(2);
    set("shop/young", "False/BuildFailed");
    await wait(0.1);
    expect(await states()).toEqual(["young warning"]);
  });

  it("stays failing during a retry that a restart or an unreadable type interrupts", async () => {
    const stateDir = folderOf({});
    await start({ stateDir });
    set("shop/api", "False/BuildFailed");
    await wait(11);
    set("shop/api", "Unknown/Progressing");
    await sidecar.stop();
    await start({ stateDir });
    await wait(2);
    expect((await report()).failingObjects).toMatchObject([{ state: "warning", reason: "BuildFailed" }]);
    cluster.faults.failRequests({ match: { resource: "widgets" }, status: 500 });
    cluster.faults.breakWatches(widgets);
    await wait(10);
    expect(await states()).toEqual(["api warning"]);
  });

  it("is dated by its Event if the sidecar didn't see it begin", async () => {
    const firstTimestamp = rfc3339(cluster.clock.now());
    await wait(60);
    set("shop/api", "False/BuildFailed");
    set("shop/new", "False/BuildFailed");
    const { uid } = cluster.objects.get(widgets, "shop/api").metadata;
    const involvedObject = { apiVersion: "example.com/v1", kind: "Widget", namespace: "shop", name: "api", uid };
    const times = { count: 7, firstTimestamp, lastTimestamp: rfc3339(cluster.clock.now()) };
    const metadata = { namespace: "shop", name: "api.1" };
    cluster.objects.create(resources.events, {
      metadata,
      involvedObject,
      type: "Warning",
      reason: "BuildFailed",
      ...times,
    });
    await start();
    await wait(0.2);
    await states();
    await wait(0.2);
    expect(await states()).toEqual(["api warning", "new pending"]);
  });

  it.each([
    [500, "unknown"],
    [403, "fine"],
  ])("may be hidden while its type's requests fail with %i: %s", async (status, conclusion) => {
    set("shop/api", "True");
    await start();
    cluster.faults.failRequests({ match: { resource: "widgets" }, status });
    cluster.faults.breakWatches(widgets);
    await wait(0.5);
    expect((await report()).conclusion).toBe(conclusion);
    expect((await sidecar.get("status", "/")).body).toContain(`data-conclusion="${conclusion}"`);
  });

  it("doesn't count once its spec has changed, while it's silenced, or during its deletion", async () => {
    await start();
    addHealthy(4);
    for (const name of ["edited", "silenced", "deleted"])
      set(`shop/${name}`, "False/Denied", { metadata: { finalizers: ["example.com/a"] } });
    await wait(11);
    cluster.objects.patch(widgets, "shop/edited", { spec: { url: "right" } });
    cluster.objects.patch(widgets, "shop/silenced", {
      metadata: { annotations: { "stalewatch.dev/silence": "object-failing=2026-01-09" } },
    });
    cluster.objects.delete(widgets, "shop/deleted");
    await wait(0.5);
    expect((await report()).failingObjects).toMatchObject([{ name: "silenced", silencedUntil: expect.any(String) }]);
    expect([...(await series("object_alert")), ...(await series("object_failing_since"))]).toEqual([]);
  });

  it.each([
    ["finished", "another has ended", { phase: "Completed" }],
    ["warning", "the others keep running", { phase: "Running" }],
  ])("with the phase Failed is %s if %s", async (state, _, other) => {
    await start();
    for (const [name, status] of Object.entries({ a: { phase: "Failed" }, b: other })) {
      cluster.objects.create(widgets, { metadata: { name }, spec: {} });
      cluster.objects.patch(widgets, name, { status });
    }
    await wait(11);
    expect(await states()).toEqual([`a ${state}`]);
    expect(await series("object_alert_since")).toHaveLength(state === "warning" ? 1 : 0);
  });

  const at = "2025-12-31T00:00:00Z";
  const unready = { conditions: [{ type: "Ready", status: "False" }] };

  it.each([
    ["finished", { ...unready, failureTime: at }, { phase: "Ready" }],
    ["warning", { ...unready, lastFailureTime: at }, { phase: "Ready" }],
    ["finished", { applicationState: { state: "FAILED" }, terminationTime: at }, { phase: "Ready" }],
    ["finished", { phase: "Failed", migrationState: { endTimestamp: at } }, { phase: "Ready" }],
    ["warning", { ...unready, phase: "Failed", migrationState: { endTimestamp: at } }, { phase: "Ready" }],
    ["finished", { state: "Error" }, { state: "Completed" }],
    ["warning", { state: "Error" }, { state: "Ready" }],
    ["finished", { state: { phase: "Failed" } }, { state: { phase: "Completed" } }],
  ])("is %s with the status %j, next to one with %j", async (state, failed, other) => {
    await start();
    for (const [name, status] of Object.entries({ a: failed, b: other })) {
      cluster.objects.create(widgets, { metadata: { name }, spec: {} });
      cluster.objects.patch(widgets, name, { status });
    }
    await wait(11);
    expect(await states()).toEqual([`a ${state}`]);
  });

  it("is unknown, and not healthy, if its conditions can't be read", async () => {
    await start();
    set("shop/api", "True", { status: { conditions: "see the log" } });
    await wait(1);
    expect([await states(), (await report()).conclusion]).toEqual([["api unknown"], "unknown"]);
  });
});

describe("many failing objects", () => {
  it.each([
    ["are one problem of the operator if most fail alike", 3, 1, 0],
    ["alert in their namespaces if half of the objects are fine", 4, 0, 4],
  ])("%s", async (_, healthy, findings, alerts) => {
    await start();
    for (const team of ["a", "b", "c", "d"]) set(`${team}/secret`, "False/Error", { message: "the token has expired" });
    await wait(0.1);
    addHealthy(healthy);
    await wait(11);
    expect(await series("controller_finding_since")).toHaveLength(findings);
    expect(await series("object_alert_since")).toHaveLength(alerts);
    expect(await series("object_failing_since")).toHaveLength(4);
  });

  it("get a limited number of series, finished runs last, and still all alert", async () => {
    await start({ maxSeries: 4 });
    set("shop/run", "False/Failed", { status: { completionTime: rfc3339(cluster.clock.now()) } });
    await wait(1);
    for (let index = 0; index < 6; index++) set(`shop/widget-${index}`, `False/Waiting${index}`);
    await wait(11);
    expect((await series("object_failing_since")).join()).toMatch(/^(?:[^}]*name="widget-\d"[^}]*\}){4}[^}]*$/);
    expect(await series("object_failing_omitted")).toEqual(["stalewatch_object_failing_omitted_objects 3"]);
    expect(await series("object_alert_info")).toEqual([expect.stringContaining(" and 3 more")]);
  });
});

it.each([
  ["shop", 1],
  ["bank", 0],
])("after a restart for only %s and without the permission, %i objects of shop are failing", async (name, count) => {
  const stateDir = folderOf({});
  set("shop/api", "False/NotFound");
  await start({ stateDir });
  await wait(15);
  await sidecar.stop();
  cluster.forbid({ resource: "widgets" });
  await start({ stateDir, namespaces: [name] });
  await wait(1);
  expect((await sidecar.json("/api/v1/controllers")).failingObjects).toHaveLength(count);
});

describe("an overdue object", () => {
  it("raises its team's alert, keeps it through a restart, and ends it when it's picked up", async () => {
    const options = { stateDir: folderOf({}), ownerLabels: ["team"] };
    await start(options);
    addHealthy(1);
    await wait(2);
    cluster.objects.create(widgets, {
      metadata: { namespace: "shop", name: "api", labels: { team: "web" } },
      spec: {},
    });
    await wait(4);
    expect(await states()).toEqual([]);
    await wait(2);
    expect(await series("object_alert_")).toEqual([
      expect.stringMatching(/since.*namespace="shop".*label_team="web"/),
      expect.stringMatching(/info.*objects="api \(NeverReconciled\)"/),
    ]);
    expect((await series("controller_finding_since")).join()).not.toMatch(/warning|critical/);
    await sidecar.stop();
    await start(options);
    await wait(1);
    expect(await states()).toEqual(["api warning"]);
    // Once the operator ignores an edit too, its alert takes over, but nothing has ended the object's problem.
    const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
    const edit = { type: "merge", body: { spec: { size: 2 } } } as const;
    await client.patch(widgets, { namespace: "other", name: "fine-0" }, edit, { fieldManager: "kubectl" });
    await wait(12);
    expect(await series("object_alert_")).toEqual([]);
    await sidecar.json("/api/v1/controllers?namespace=other");
    expect(await states()).toEqual(["api warning"]);
    set("shop/api", "Unknown/Progressing");
    await wait(1);
    expect(await states()).toEqual([]);
  });
});
