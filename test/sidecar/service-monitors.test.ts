import { afterEach, beforeEach, expect, it } from "vitest";
import { defineResource, type KubeObject } from "../../src/library/kube/index.ts";
import { type DoctorResult, examine } from "../../src/cli/doctor/index.ts";
import { ruleFile } from "../../src/alerting/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../src/testing/index.ts";
import { startSidecar } from "./rig.ts";

type WithSpec = KubeObject & { spec: object };
const api = { group: "monitoring.coreos.com", version: "v1" };
const monitors = defineResource<WithSpec>({ ...api, kind: "ServiceMonitor", resource: "servicemonitors" });
const prometheuses = defineResource<WithSpec>({ ...api, kind: "Prometheus", resource: "prometheuses" });
const podMonitors = defineResource<WithSpec>({ ...api, kind: "PodMonitor", resource: "podmonitors" });
const rules = defineResource<WithSpec>({ ...api, kind: "PrometheusRule", resource: "prometheusrules" });
const rulers = defineResource<WithSpec>({ ...api, kind: "ThanosRuler", resource: "thanosrulers" });
const OWN = { name: "stalewatch", namespace: "shop", labels: { "app.kubernetes.io/name": "stalewatch", team: "a" } };
const ALL = { serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {} };
const requiring = (key: string, operator: string, ...values: string[]): object => ({
  ...ALL,
  serviceMonitorSelector: { matchExpressions: [{ key, operator, values }] },
});

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ clock: new VirtualClock() });
  for (const type of [monitors, podMonitors, rules, prometheuses, rulers]) cluster.register(type);
  cluster.objects.create(monitors, {
    metadata: OWN,
    spec: { endpoints: [{ bearerTokenFile: "token" }] },
  });
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addPrometheus(spec: object, namespace = "monitoring"): void {
  cluster.objects.create(prometheuses, { metadata: { name: "main", namespace }, spec });
}

async function diagnosis(check = "scrape"): Promise<DoctorResult | undefined> {
  return (await diagnoses(check))[0];
}

async function diagnoses(check: string, namespaces: string[] = []): Promise<DoctorResult[]> {
  const options = {
    cluster: cluster.connect(),
    variables: {},
    namespaces,
    clock: cluster.clock,
    signal: new AbortController().signal,
  };
  const all: DoctorResult[] = [];
  for await (const found of examine(options)) if (found.check === check) all.push(found);
  return all;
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

it("doctor skips what it cannot know", async () => {
  expect(await diagnosis()).toMatchObject({
    ok: false,
    skipped: true,
    message: expect.stringContaining("another collector") as string,
  });
  cluster.forbid({ resource: "prometheuses" });
  expect(await diagnosis()).toMatchObject({
    ok: false,
    skipped: true,
    message: expect.stringContaining("cannot check") as string,
  });
});

it.each([
  [{ ruleSelector: { matchLabels: { team: "a" } }, ruleNamespaceSelector: {} }, undefined],
  [
    { ruleSelector: { matchLabels: { team: "b" } }, ruleNamespaceSelector: {} },
    "label the PrometheusRule to match team=b (monitoring.labels in the chart)",
  ],
  [{ ruleNamespaceSelector: {} }, "set its ruleSelector"],
  [{ ruleSelector: {} }, "set its ruleNamespaceSelector"],
])("doctor compares the rules with %j", async (spec, change) => {
  cluster.objects.create(rules, { metadata: OWN, spec: {} });
  addPrometheus({ ...ALL, ...spec });
  const found = await diagnosis("rules");
  expect([found?.ok, found?.remedy]).toEqual([!change, change && `for Prometheus monitoring/main, ${change}`]);
});

it("doctor says that there are no rules, and accepts those that a ThanosRuler selects", async () => {
  addPrometheus(ALL);
  expect((await diagnosis("rules"))?.message).toContain("no PrometheusRule has the label");
  cluster.objects.create(rules, { metadata: OWN, spec: {} });
  cluster.objects.create(rulers, { metadata: { name: "main", namespace: "shop" }, spec: { ruleSelector: {} } });
  expect((await diagnosis("rules"))?.message).toBe("ThanosRuler shop/main selects PrometheusRule shop/stalewatch");
});

it("doctor compares a PodMonitor with its own selectors, and keeps the other result if it may not list it", async () => {
  cluster.objects.create(podMonitors, { metadata: OWN, spec: {} });
  addPrometheus({ ...ALL, podMonitorNamespaceSelector: {} });
  expect(await diagnoses("scrape")).toMatchObject([
    { ok: true },
    { ok: false, skipped: true },
    { ok: false, remedy: "for Prometheus monitoring/main, set its podMonitorSelector" },
  ]);
  cluster.forbid({ resource: "podmonitors" });
  expect((await diagnoses("scrape")).map(({ message }) => message)).toEqual([
    expect.stringContaining("selects ServiceMonitor"),
    expect.stringContaining("scrapes the sidecar: none of its pods is running"),
    expect.stringContaining("cannot check whether a Prometheus selects a PodMonitor"),
  ]);
});

const SETTING = "monitoring.config.namespace-label=exported_namespace";
const OVERRIDES = { overrideHonorLabels: true };
const ENFORCES = { enforcedNamespaceLabel: "namespace" };
const HONORS = { honorLabels: true };
const excluding = (...resources: string[]): object => ({
  ...ENFORCES,
  excludedFromEnforcement: resources.map((resource) => ({ resource, namespace: "shop" })),
});

function addMonitoring(spec: object, endpoint: object, namespaceLabel: string | undefined): void {
  cluster.objects.create(podMonitors, { metadata: OWN, spec: { podMetricsEndpoints: [endpoint] } });
  if (namespaceLabel) cluster.objects.create(rules, { metadata: OWN, spec: ruleFile({ namespaceLabel }) });
  addPrometheus({ podMonitorSelector: {}, ruleSelector: {}, ...spec }, "shop");
}

it.each([
  [{}, HONORS, "namespace", []],
  [{}, {}, "namespace", [SETTING]],
  [{}, { metricRelabelings: [{ targetLabel: "namespace" }] }, "namespace", []],
  [OVERRIDES, HONORS, "namespace", [SETTING]],
  [OVERRIDES, HONORS, "exported_namespace", []],
  [{ enforcedNamespaceLabel: "tenant" }, HONORS, "namespace", []],
  [ENFORCES, HONORS, "namespace", [SETTING, "excludedFromEnforcement"]],
  [ENFORCES, {}, "exported_namespace", ["excludedFromEnforcement"]],
  [excluding("prometheusrules"), {}, "exported_namespace", []],
  [excluding("prometheusrules"), HONORS, "exported_namespace", ["remove honorLabels"]],
  [excluding("prometheusrules", "podmonitors"), HONORS, "namespace", []],
])(
  "for a Prometheus with %j, an endpoint with %j and rules for %s, doctor says %j",
  async (spec, endpoint, label, remedies) => {
    addMonitoring(spec, endpoint, label);
    const failed = (await diagnoses("labels")).filter(({ ok }) => !ok);
    expect(failed.map(({ remedy }) => remedy)).toEqual(remedies.map((text) => expect.stringContaining(text) as string));
  },
);

it("doctor names the flag for an overwritten namespace if it finds no rules", async () => {
  addMonitoring(OVERRIDES, HONORS, undefined);
  const message = expect.stringContaining("--namespace-label=exported_namespace") as string;
  expect(await diagnoses("labels")).toEqual([{ check: "labels", ok: true, message }]);
});

it("doctor accepts an overwritten namespace if the sidecar watches only its own", async () => {
  addMonitoring({ ...OVERRIDES, ...ENFORCES }, HONORS, "namespace");
  expect(await diagnoses("labels", ["shop"])).toEqual([]);
  expect(await diagnoses("labels", ["data"])).toMatchObject([{ ok: false }, { ok: false }]);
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
