import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { defineResource, KubeClient, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { startSidecar } from "../sidecar/rig.ts";

const gadgets = defineResource({ group: "example.org", version: "v1", kind: "Gadget", resource: "gadgets" });
const thresholds = [{ check: "no-answer", ages: { warningMs: 3 * 60_000 } }];

let cluster;
let sidecar;
let stateDir;

const wait = (minutes) => cluster.settle({ advance: minutes * 60_000 });

function reconcile(namespace, type = gadgets) {
  const ref = { namespace, name: "api" };
  const body = { status: { observedGeneration: cluster.objects.get(type, ref).metadata.generation } };
  const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  return client.patch(type, ref, { type: "merge", body }, { subresource: "status", fieldManager: "gadgetd" });
}

async function start(namespaces = []) {
  sidecar = await startSidecar(cluster, { thresholds, probeIntervalMs: 0, stateDir, namespaces });
}

async function row(query = "", type = "gadgets.example.org") {
  const { controllers } = await sidecar.json(`/api/v1/controllers${query}`);
  return controllers.find((one) => one.resources.includes(type));
}

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  stateDir = folderOf({});
  cluster.register({ ...gadgets, subresources: ["status"] });
  for (const namespace of ["shop", "bank"]) {
    cluster.objects.create(resources.namespaces, { metadata: { name: namespace } });
    cluster.objects.create(gadgets, { metadata: { namespace, name: "api" }, spec: { size: 0 } });
    await reconcile(namespace);
  }
  await start();
  await wait(0.2);
  cluster.objects.patch(gadgets, "shop/api", { spec: { size: 1 } });
  await wait(15);
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

describe("a controller's finding", () => {
  it("ends as soon as the controller is seen to reconcile", async () => {
    expect(await row()).toMatchObject({ status: "warning" });
    expect((await row()).finding.lastSeenAt).toBeUndefined();
    await reconcile("shop");
    await wait(0.1);
    expect(await row()).toMatchObject({ status: "ok", finding: null });
  });

  it("stays while its type can't be read, but only for the namespace of its objects", async () => {
    const { since } = (await row()).finding;
    cluster.faults.failRequests({ match: { resource: "gadgets" }, status: 500 });
    cluster.faults.breakWatches(gadgets);
    await wait(5);
    expect(await row()).toMatchObject({ status: "warning", finding: { since, lastSeenAt: expect.any(String) } });
    expect(await row("?namespace=bank")).toMatchObject({ status: "unknown", finding: null });
    expect((await row("?namespace=shop")).status).toBe("warning");
  });

  it("survives a restart in an outage, although nothing has scraped, and ends once the repair can be seen", async () => {
    await sidecar.stop();
    await reconcile("shop");
    cluster.faults.unreachable(true);
    await start();
    await wait(20);
    expect(await row()).toMatchObject({ status: "warning", why: expect.stringContaining("last seen at") });
    expect((await sidecar.get("metrics", "/metrics")).body).toMatch(/^stalewatch_controller_finding_since/m);
    cluster.faults.unreachable(false);
    await wait(4);
    expect((await row()).finding).toBeNull();
  });

  it("keeps its age after a restart, while the new sidecar's own wait is still young", async () => {
    const { since } = (await row()).finding;
    await sidecar.stop();
    await start();
    for (let minute = 0; minute < 16; minute += 2) {
      expect(await row()).toMatchObject({ status: "warning", finding: { since } });
      await wait(2);
    }
  });

  it("ends a minute after its type is back, even if a newer change is still waiting", async () => {
    const fault = cluster.faults.failRequests({ match: { resource: "gadgets", verb: ["list", "watch"] }, status: 500 });
    cluster.faults.breakWatches(gadgets);
    await wait(0.2);
    expect((await row()).finding.lastSeenAt).toBeDefined();
    await reconcile("shop");
    cluster.objects.patch(gadgets, "bank/api", { spec: { size: 1 } });
    fault.stop();
    await wait(2.5);
    expect(await row()).toMatchObject({ findingAt: expect.any(String), finding: null });
  });

  it("stays after a restart while a young wait may be the same fault", async () => {
    await sidecar.stop();
    await reconcile("shop");
    cluster.objects.patch(gadgets, "bank/api", { spec: { size: 1 } });
    await start();
    await wait(2.5);
    expect((await row()).finding.lastSeenAt).toBeDefined();
    await reconcile("bank");
    await wait(0.1);
    expect((await row()).finding).toBeNull();
  });

  it("is current while a conversion webhook fails, because the failing list shows it", async () => {
    await reconcile("shop");
    cluster.objects.patch(gadgets, "bank/api", { spec: { size: 1 } });
    await wait(1);
    const message =
      'conversion webhook for example.org/v1, Kind=Gadget failed: Post "https://hook.ops.svc:443/convert": service "hook" not found';
    cluster.faults.failRequests({ match: { resource: "gadgets" }, status: 500, message });
    cluster.faults.breakWatches(gadgets);
    await wait(20);
    const { finding } = await row();
    expect([finding.cause, finding.lastSeenAt]).toEqual(["webhook-failed", undefined]);
  });

  it.each([
    ["bank", null],
    ["shop", expect.objectContaining({ lastSeenAt: expect.any(String) })],
  ])("after a restart for only %s, whose type can't be read", async (namespace, finding) => {
    await sidecar.stop();
    cluster.faults.failRequests({ match: { resource: "gadgets" }, status: 500 });
    await start([namespace]);
    await wait(1);
    expect((await row())?.finding ?? null).toEqual(finding);
  });

  it("is only listed for the namespace of its objects after a restart in an outage", async () => {
    cluster.faults.unreachable(true);
    await sidecar.stop();
    await start();
    await wait(1);
    expect([(await row("?namespace=shop"))?.status, await row("?namespace=bank")]).toEqual(["warning", undefined]);
  });

  it("expires a day after its type was forbidden", async () => {
    cluster.forbid({ resource: "gadgets" });
    cluster.faults.breakWatches(gadgets);
    await wait(2);
    await sidecar.stop();
    await wait(23 * 60);
    await start();
    await wait(2);
    expect((await row()).status).toBe("warning");
    await sidecar.stop();
    await wait(61);
    await start();
    await wait(2);
    expect(await row()).toBeUndefined();
  });
});

it("a type that is forbidden in one namespace doesn't hide a finding in another, or its repair", async () => {
  await sidecar.stop();
  const { deployments } = resources;
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "main", image: "main" }] } };
  const spec = { replicas: 0, selector: { matchLabels: { a: "b" } }, template };
  cluster.objects.create(deployments, { metadata: { namespace: "shop", name: "api" }, spec });
  await reconcile("shop", deployments);
  cluster.forbid({ resource: "deployments", namespace: "bank" });
  await start(["shop", "bank"]);
  await wait(0.2);
  cluster.objects.patch(deployments, "shop/api", { spec: { minReadySeconds: 3 } });
  await wait(10);
  expect((await row("", "deployments.apps")).why).toMatch(/^No response(?!.*last seen)/);
  await reconcile("shop", deployments);
  await wait(0.1);
  expect((await row("", "deployments.apps")).finding).toBeNull();
});

it("a sidecar that is still listing a discovered type isn't fine", async () => {
  await sidecar.stop();
  await reconcile("shop");
  stateDir = folderOf({});
  cluster.faults.slowRequests({ match: { resource: "gadgets" }, ms: 8_000 });
  await start();
  await wait(0.2);
  expect((await sidecar.json("/api/v1/controllers")).conclusion).toBe("unknown");
  await wait(1);
  expect((await sidecar.json("/api/v1/controllers")).conclusion).toBe("fine");
});
