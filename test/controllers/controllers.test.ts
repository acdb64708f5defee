import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport, ControllerView } from "../../src/controllers/index.ts";
import { frameworks } from "../../src/cluster/profiles/index.ts";
import { defineResource, parseLabelSelector, type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Rig, startSidecar } from "../sidecar/rig.ts";

const MINUTE = 60_000;
const custom = (group: string, kind: string): Resource =>
  defineResource({ group, version: "v1", kind, resource: `${kind.toLowerCase()}s` });
const secrets = custom("external-secrets.io", "ExternalSecret");
const widgets = custom("example.com", "Widget");
const kustomizations = custom("kustomize.toolkit.fluxcd.io", "Kustomization");
const kopf = [{ ...frameworks.kopf, group: "example.com", resource: "widgets" }];

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
const time = (): string => `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
const install = (type: Resource): void => cluster.register({ ...type, subresources: ["status"] });
const create = (type: Resource, name: string, spec: object = {}, metadata: object = {}): void =>
  void cluster.objects.create(type, { metadata: { name, namespace: "shop", ...metadata }, spec });
const patch = (type: Resource, name: string, body: object): void =>
  void cluster.objects.patch(type, `shop/${name}`, body);
const reportOf = (sidecar: Rig, query = ""): Promise<ControllersReport> => sidecar.json(`/api/v1/controllers${query}`);

async function rowOf(sidecar: Rig, name: string, query = ""): Promise<ControllerView | undefined> {
  return (await reportOf(sidecar, query)).controllers.find((row) => row.name === name);
}

function refresh(name: string): void {
  const generation = cluster.objects.get(secrets, `shop/${name}`)?.metadata.generation;
  patch(secrets, name, { status: { syncedResourceVersion: `${generation}-f47f`, refreshTime: time() } });
}

/** Starts a sidecar that sees external-secrets reconcile the objects a, b and c. */
async function withReconciles(spec: object = {}, options: Parameters<typeof startSidecar>[1] = {}): Promise<Rig> {
  install(secrets);
  const sidecar = await startSidecar(cluster, options);
  for (const name of ["a", "b", "c"]) create(secrets, name, { refreshInterval: "1h", ...spec });
  await advance(3_000);
  for (const name of ["a", "b", "c"]) refresh(name);
  await advance(3_000);
  return sidecar;
}

async function changeAndWait(names: readonly string[], body: object = {}): Promise<void> {
  for (const name of names) patch(secrets, name, { spec: { key: "new" }, ...body });
  await advance(2 * MINUTE + 10_000);
}

function addDeployment(replicas: number): void {
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "main", image: "main" }] } };
  create(resources.deployments, "external-secrets", { replicas, selector: { matchLabels: { a: "b" } }, template });
}

describe("a controller", () => {
  it.each([
    ["team=payments", "pending"],
    ["team=search", "critical"],
  ])("whose objects have team=payments, with a later threshold for %s, is %s", async (selector, status) => {
    const thresholds = [{ check: "no-answer", labels: parseLabelSelector(selector), ages: { warningMs: 9 * MINUTE } }];
    await using sidecar = await withReconciles({}, { thresholds });
    await changeAndWait(["a", "b"], { metadata: { labels: { team: "payments", tier: "gold" } } });
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status });
  });

  it("is idle without work, and ok with a response time after a reconcile", async () => {
    await using sidecar = await withReconciles();
    expect(await rowOf(sidecar, "deployment")).toMatchObject({ status: "idle", response: null });
    const row = await rowOf(sidecar, "external-secrets");
    expect(row).toMatchObject({ status: "ok", waiting: 0, response: { count: 3 } });
    expect(row?.response?.percentiles.p50.lowerBoundSeconds).toBeLessThanOrEqual(3);
    expect(row?.response?.percentiles.p50.upperBoundSeconds).toBeGreaterThanOrEqual(3);
  });

  it.each([
    [["a"], "warning"],
    [["a", "b"], "critical"],
  ])("that does not acknowledge %j is %s until it does", async (names, status) => {
    await using sidecar = await withReconciles();
    for (const name of names) patch(secrets, name, { spec: { key: "new" } });
    await advance(2 * MINUTE - 1_000);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status: "pending", finding: null });
    await advance(11_000);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({
      status,
      finding: { reason: "ChangeNotAcknowledged" },
    });
    expect(await rowOf(sidecar, "external-secrets", "?namespace=bank")).toMatchObject({ finding: null, waiting: 0 });
    // The sidecar keeps no labels for these objects, so a selector would hide every problem.
    expect(await rowOf(sidecar, "external-secrets", "?selector=team%3Dshop")).toMatchObject({ status });
    expect((await sidecar.get("metrics", "/metrics")).body).toMatch(
      new RegExp(
        `^stalewatch_controller_finding_since_timestamp_seconds{controller="external-secrets".*severity="${status}"`,
        "m",
      ),
    );
    for (const name of names) refresh(name);
    await advance(1_000);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status: "ok" });
    expect((await sidecar.get("metrics", "/metrics")).body).not.toMatch(/^stalewatch_controller_finding/m);
  });

  it("that reconciles a newer change has only forgotten the others", async () => {
    await using sidecar = await withReconciles();
    await changeAndWait(["a", "b"]);
    patch(secrets, "c", { spec: { key: "new" } });
    await advance(1_000);
    refresh("c");
    await advance(10 * MINUTE);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({
      status: "warning",
      why: expect.stringContaining("has reconciled others"),
    });
  });

  it.each([
    ["failing", { status: { conditions: [{ type: "Ready", status: "False" }] } }],
    ["paused", { spec: { refreshInterval: "0s" } }],
  ])("is not silent about %s objects", async (state, body) => {
    await using sidecar = await withReconciles();
    await changeAndWait(["a", "b"], body);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({
      finding: null,
      waiting: 0,
      objects: { [state]: 2 },
    });
  });

  it("whose refreshes stop is critical without any change", async () => {
    await using sidecar = await withReconciles({ refreshInterval: "1m" });
    await advance(4 * MINUTE);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({
      status: "critical",
      why: expect.stringMatching(/^No refresh since/),
    });
  });

  it.each([
    [1, "critical", null],
    [0, "info", "scaled-to-zero"],
  ])("with %i replicas is %s", async (replicas, status, cause) => {
    addDeployment(replicas);
    await using sidecar = await withReconciles();
    await changeAndWait(["a", "b"]);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status, finding: { cause } });
  });

  it("whose Deployment was deleted is uninstalled", async () => {
    addDeployment(1);
    await using sidecar = await withReconciles();
    cluster.objects.delete(resources.deployments, "shop/external-secrets");
    await changeAndWait(["a", "b"]);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({
      status: "info",
      finding: { cause: "not-installed" },
    });
  });

  it("is silenced by annotations on the objects that wait", async () => {
    await using sidecar = await withReconciles();
    await changeAndWait(["a", "b"], {
      metadata: { annotations: { "stalewatch.dev/silence": "no-answer=2999-01-01" } },
    });
    expect((await rowOf(sidecar, "external-secrets"))?.finding?.silencedUntil).toBe("2999-01-01T00:00:00Z");
    expect((await sidecar.get("metrics", "/metrics")).body).not.toMatch(/^stalewatch_controller_finding/m);
  });

  it("is not blamed for reconciles that Stalewatch's own watch has missed", async () => {
    await using sidecar = await withReconciles();
    for (const name of ["a", "b"]) patch(secrets, name, { spec: { key: "new" } });
    await advance(1_000);
    cluster.faults.delay(secrets, 60 * MINUTE);
    for (const name of ["a", "b"]) refresh(name);
    for (let step = 0; step < 30; step += 1) {
      await advance(5_000);
      expect((await rowOf(sidecar, "external-secrets"))?.finding).toBeNull();
    }
  });

  it.each([
    ["built-in", undefined, "critical"],
    ["own", false, "warning"],
    ["own", true, "critical"],
  ])("that is silent, with a %s profile and tested: %s, is %s", async (_, tested, status) => {
    install(kustomizations);
    const own = { ...kustomizations, controller: "kustomize-controller", acknowledges: ["status.observedGeneration"] };
    const profiles = tested === undefined ? [] : [{ ...own, tested }];
    await using sidecar = await startSidecar(cluster, { profiles });
    create(kustomizations, "a");
    await advance(1_000);
    patch(kustomizations, "a", { status: { observedGeneration: 1 } });
    await advance(1_000);
    for (const name of ["b", "c"]) create(kustomizations, name);
    await advance(3 * MINUTE);
    expect(await rowOf(sidecar, "kustomize-controller")).toMatchObject({
      status,
      tested: tested ?? true,
      waiting: 2,
    });
  });
});

const handle = (name: string, spec: object): void => {
  const annotations = { "kopf.zalando.org/last-handled-configuration": JSON.stringify({ spec }) };
  patch(widgets, name, { metadata: { annotations, finalizers: ["kopf.zalando.org/KopfFinalizerMarker"] } });
};

describe("a kopf operator", () => {
  beforeEach(() => install(widgets));

  it("is critical for changes and deletions, although its timers write", async () => {
    await using sidecar = await startSidecar(cluster, { profiles: kopf });
    for (const name of ["a", "b"]) create(widgets, name, { size: 1, color: "red" });
    await advance(1_000);
    for (const name of ["a", "b"]) handle(name, { color: "red", size: 1 });
    await advance(1_000);
    patch(widgets, "a", { spec: { size: 2 } });
    cluster.objects.delete(widgets, "shop/b");
    for (let tick = 0; tick < 14; tick += 1) {
      patch(widgets, "a", { status: { poll: tick } });
      await advance(10_000);
    }
    const row = await rowOf(sidecar, "widget");
    expect(row).toMatchObject({ status: "critical", loops: [] });
    expect(row?.waitingObjects.map(({ reason }) => reason)).toEqual(["ChangeNotAcknowledged", "DeletionWaiting"]);
  });

  it("that never touches an object, but reconciles a newer one, is info", async () => {
    await using sidecar = await startSidecar(cluster, { profiles: kopf });
    create(widgets, "excluded");
    await advance(1_000);
    create(widgets, "a");
    await advance(1_000);
    handle("a", {});
    await advance(3 * MINUTE);
    expect(await rowOf(sidecar, "widget")).toMatchObject({ status: "info", finding: { reason: "NeverReconciled" } });
  });

  it.each([
    [250, "write-loop"],
    [2_500, undefined],
  ])("that writes every %i ms has the finding %s", async (everyMs, check) => {
    await using sidecar = await startSidecar(cluster, { profiles: kopf });
    create(widgets, "a");
    handle("a", {});
    for (let ms = 0; ms < 45_000; ms += everyMs) {
      patch(widgets, "a", { status: { poll: ms } });
      await advance(everyMs);
    }
    expect((await rowOf(sidecar, "widget"))?.finding?.check).toBe(check);
  });
});

describe("a type", () => {
  it("is watched once it is installed, with one watch", async () => {
    await using sidecar = await startSidecar(cluster);
    expect(await rowOf(sidecar, "external-secrets")).toBeUndefined();
    const watches = cluster.openWatches();
    install(secrets);
    await advance(MINUTE + 5_000);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status: "idle" });
    expect(cluster.openWatches()).toBe(watches + 1);
  });

  it("that is not served, or has an invalid interval, is named, and the others work", async () => {
    await using sidecar = await withReconciles({ refreshInterval: "daily" }, { profiles: kopf });
    const { notes, unread } = await reportOf(sidecar);
    expect(notes).toEqual([
      expect.stringContaining("ExternalSecret shop/a and 2 others: spec.refreshInterval is not a duration"),
    ]);
    expect(unread).toMatchObject([{ what: "widgets.example.com", required: true }]);
    expect(await rowOf(sidecar, "external-secrets")).toMatchObject({ status: "ok" });
  });

  it.each([
    [[], "idle"],
    [["shop"], undefined],
  ])("that is cluster-scoped has, for the namespaces %j, the status %s", async (namespaces, status) => {
    install({ ...custom("pkg.crossplane.io", "Provider"), namespaced: false });
    await using sidecar = await startSidecar(cluster, { namespaces });
    expect((await rowOf(sidecar, "crossplane"))?.status).toBe(status);
  });

  it("beyond the hundredth is named", async () => {
    for (let index = 0; index < 120; index += 1) install(custom("aws.example.com", `Bucket${index}`));
    await using sidecar = await startSidecar(cluster, {
      profiles: [{ ...frameworks.crossplane, group: "*.example.com", resource: "*" }],
    });
    expect((await reportOf(sidecar)).unread).toMatchObject([
      { message: expect.stringContaining("124 types have a profile, but only 100") },
    ]);
    expect(await rowOf(sidecar, "deployment")).toMatchObject({ status: "idle" });
  });
});
