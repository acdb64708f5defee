import { afterEach, beforeEach, expect, it } from "vitest";
import { defineResource, type KubeObject } from "../../../src/runtime/kube/index.ts";
import { type Diagnosis, examine } from "../../../src/monitor/doctor/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { startSidecar } from "./rig.ts";

type WithSpec = KubeObject & { spec: object };
const api = { group: "monitoring.coreos.com", version: "v1" };
const monitors = defineResource<WithSpec>({ ...api, kind: "ServiceMonitor", resource: "servicemonitors" });
const prometheuses = defineResource<WithSpec>({ ...api, kind: "Prometheus", resource: "prometheuses" });
const ALL = { serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {} };
const requiring = (key: string, operator: string, ...values: string[]): object => ({
  ...ALL,
  serviceMonitorSelector: { matchExpressions: [{ key, operator, values }] },
});

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ clock: new VirtualClock() });
  for (const type of [monitors, prometheuses]) cluster.register(type);
  const labels = { "app.kubernetes.io/name": "stalewatch", team: "a" };
  cluster.objects.create(monitors, {
    metadata: { name: "stalewatch", namespace: "shop", labels },
    spec: { endpoints: [{ bearerTokenFile: "token" }] },
  });
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addPrometheus(spec: object, namespace = "monitoring"): void {
  cluster.objects.create(prometheuses, { metadata: { name: "main", namespace }, spec });
}

async function diagnosis(): Promise<Diagnosis | undefined> {
  const options = {
    cluster: cluster.connect(),
    variables: {},
    clock: cluster.clock,
    signal: new AbortController().signal,
  };
  for await (const found of examine(options)) if (found.check === "scrape") return found;
  return undefined;
}

it.each([
  [{}, "set its serviceMonitorSelector and set its serviceMonitorNamespaceSelector"],
  [requiring("team", "NotIn", "a", "b"), "to match team notin (a,b)"],
  [requiring("team", "DoesNotExist"), "to match !team"],
  [{ ...ALL, serviceMonitorNamespaceSelector: { matchLabels: { team: "a" } } }, "label namespace shop to match team=a"],
  [{ ...ALL, arbitraryFSAccessThroughSMs: { deny: true } }, "remove the bearerTokenFile"],
])("doctor fails for a Prometheus with %j", async (spec, remedy) => {
  addPrometheus(spec);
  expect(await diagnosis()).toMatchObject({ ok: false, remedy: expect.stringContaining(remedy) as string });
});

it.each([
  ["other", requiring("team", "In", "a")],
  ["other", requiring("team", "Exists")],
  ["shop", { serviceMonitorSelector: {} }],
])("doctor succeeds if a second Prometheus in %s has %j", async (namespace, spec) => {
  addPrometheus({});
  addPrometheus(spec, namespace);
  expect(await diagnosis()).toMatchObject({
    ok: true,
    message: `Prometheus ${namespace}/main selects ServiceMonitor shop/stalewatch`,
  });
});

it("doctor does not fail if it cannot know", async () => {
  expect(await diagnosis()).toMatchObject({
    ok: true,
    message: expect.stringContaining("another collector") as string,
  });
  cluster.forbid({ resource: "prometheuses" });
  expect(await diagnosis()).toMatchObject({ ok: true, message: expect.stringContaining("cannot check") as string });
});

it("the page shows why nothing scrapes the sidecar, until something does", async () => {
  addPrometheus({});
  await using sidecar = await startSidecar(cluster);
  const pageAfter = async (advance: number): Promise<string> => {
    await cluster.settle({ advance });
    await sidecar.get("status", "/");
    await cluster.settle({ advance: 2_000 });
    return (await sidecar.get("status", "/")).body;
  };
  expect(await pageAfter(180_000)).toContain("No Prometheus selects ServiceMonitor shop/stalewatch: for Prometheus");
  addPrometheus(ALL, "other");
  expect(await pageAfter(60_000)).toContain("Prometheus other/main selects");
  await sidecar.get("metrics", "/metrics");
  expect(await pageAfter(0)).not.toContain("ServiceMonitor");
});
