// The values that most charts have, and those that place the dashboards.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse, parseDocument } from "yaml";
import { fileWith, ofKind, template, temporaryFolder } from "./chart/templates.ts";
import { CHART, helm, objectsOf } from "./chart/tools.ts";
import { describeReal, type Json } from "./harness/index.ts";

/** With these, the chart also renders the test pod and the inhibitions. */
const SERVED = "--api-versions=batch/v1/Job,monitoring.coreos.com/v1alpha1/AlertmanagerConfig";

async function render(values: string): Promise<Json[]> {
  return objectsOf(await template("-f", fileWith(values), SERVED));
}

async function dashboardMetadata(values: string): Promise<Json[]> {
  const objects = await render(values);
  return objects.filter(({ metadata }) => metadata.name.includes("-dashboards")).map(({ metadata }) => metadata);
}

/** The Deployment's pod template, and the test pod. */
function podsIn(objects: Json[]): Json[] {
  return [ofKind(objects, "Deployment")?.["spec"].template, ofKind(objects, "Pod")];
}

function selectorsIn(objects: Json[]): unknown[] {
  return objects.map(({ spec }) => spec?.selector ?? spec?.podSelector);
}

describeReal("the chart's common values", ["helm"], () => {
  test.each(["monitoring: {enabled: true}\ndashboards: {", "dashboards: {enabled: true, "])(
    "place the dashboards with %j",
    async (start) => {
      const placement =
        "namespace: 123, labels: {grafana_dashboard: ops, tier: 1}, annotations: {grafana_folder: 2027}";
      const placed = {
        namespace: "123",
        labels: { grafana_dashboard: "ops", tier: "1", "app.kubernetes.io/name": "stalewatch" },
        annotations: { grafana_folder: "2027", "kustomize.toolkit.fluxcd.io/substitute": "disabled" },
      };
      expect(await dashboardMetadata(`${start}${placement}}`)).toMatchObject([placed, placed, placed]);
    },
  );

  test.each([
    ["dashboards: {labels: {tier: a}}", 0],
    ["monitoring: {enabled: true, dashboards: false}", 0],
    ["dashboards: {enabled: true, labels: {tier: a}}", 3],
  ])("with %s, create %i dashboards for Grafana's sidecar", async (values, count) => {
    const usual = { namespace: "shop", labels: { grafana_dashboard: "1" } };
    expect(await dashboardMetadata(values)).toMatchObject(Array.from({ length: count }, () => usual));
  });

  test("need nothing from Prometheus Operator for the dashboards", async () => {
    const objects = await render("dashboards: {enabled: true}");
    expect(objects.filter(({ apiVersion }) => apiVersion.startsWith("monitoring."))).toEqual([]);
  });

  test("put commonLabels on every object and pod, but in no selector", async () => {
    const values = `
      monitoring: {enabled: true}
      persistence: {enabled: true}
      rbac: {view: true}
      logs: {controllers: {enabled: true, namespaces: [ops]}}`;
    const objects = await render(`${values}\n      commonLabels: {cost-center: 42}`);
    const labeled = [...objects, ...podsIn(objects)];
    expect(labeled.filter(({ metadata }) => metadata.labels["cost-center"] !== "42")).toEqual([]);
    expect(selectorsIn(objects)).toEqual(selectorsIn(await render(values)));
  });

  test("prefer the more specific labels to commonLabels", async () => {
    const objects = await render(`
      commonLabels: {team: common}
      podLabels: {team: pod}
      dashboards: {labels: {team: grafana}}
      monitoring: {enabled: true, labels: {team: prometheus}}`);
    const teams = ["Service", "ServiceMonitor", "PrometheusRule", "AlertmanagerConfig"].map(
      (kind) => ofKind(objects, kind)?.metadata.labels["team"],
    );
    expect(teams).toEqual(["common", "prometheus", "prometheus", "prometheus"]);
    expect(objects.find(({ metadata }) => metadata.labels?.["grafana_dashboard"])?.metadata.labels["team"]).toBe(
      "grafana",
    );
    expect(podsIn(objects)[0]?.metadata.labels["team"]).toBe("pod");
  });

  test("keep commonLabels off the controller's pod in mode sidecar", async () => {
    const objects = await render("{mode: sidecar, serviceAccount: {existing: a}, commonLabels: {app: monitoring}}");
    const configMap = objects.find(({ data }) => data?.patch) as Json;
    expect(configMap.metadata.labels["app"]).toBe("monitoring");
    expect(parse(configMap["data"].patch).spec.template.metadata.labels).toEqual({ stalewatch: "stalewatch" });
  });

  test("give both pods the pull policy and the pod security context", async () => {
    const objects = await render(
      "{image: {pullPolicy: Never}, podSecurityContext: {supplementalGroups: [1000680000]}}",
    );
    const spec = { securityContext: { supplementalGroups: [1000680000] }, containers: [{ imagePullPolicy: "Never" }] };
    expect(podsIn(objects)).toMatchObject([{ spec }, { spec }]);
  });

  test.each([
    ["{runAsNonRoot: true}", { runAsNonRoot: true, fsGroup: 65532 }],
    ["{fsGroup: 2000}", { fsGroup: 2000 }],
    ["{fsGroup: 0}", { fsGroup: 0 }],
  ])("keep the claim writable with the pod security context %s", async (context, expected) => {
    const [pod] = podsIn(await render(`{persistence: {enabled: true}, podSecurityContext: ${context}}`));
    expect(pod?.["spec"].securityContext).toEqual({ ...expected, fsGroupChangePolicy: "OnRootMismatch" });
  });

  test.each([
    ["ServiceMonitor", "endpoints"],
    ["PodMonitor", "podMetricsEndpoints"],
  ])("set the scrape interval of a %s", async (kind, field) => {
    const monitoring = { enabled: true, interval: "1m30s", podMonitor: kind === "PodMonitor", tokenSecret: "token" };
    const objects = await render(JSON.stringify({ monitoring }));
    expect(ofKind(objects, kind)?.["spec"][field]).toMatchObject([{ interval: "1m30s" }]);
  });

  test("can be missing, as they are after an upgrade with --reuse-values", async () => {
    const chart = temporaryFolder();
    cpSync(CHART, chart, { recursive: true });
    const values = parseDocument(readFileSync(join(chart, "values.yaml"), "utf8"));
    for (const path of ["commonLabels", "podSecurityContext", "dashboards", "image.pullPolicy", "monitoring.interval"])
      values.deleteIn(path.split("."));
    writeFileSync(join(chart, "values.yaml"), values.toString());
    const args = ["--set=monitoring.enabled=true", SERVED];
    expect(await helm("template", "stalewatch", chart, "-n", "shop", ...args)).toBe(await template(...args));
  });
});
