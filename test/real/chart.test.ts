import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { builtInProfiles } from "../../src/monitor/controllers/index.ts";
import { dashboardFiles, ruleFile } from "../../src/monitor/mixin/index.ts";
import { CHART, helm, installOperatorCrds, kubectl, MONITORING, objectsOf } from "./chart/tools.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  type Json,
  RealCluster,
  Sidecar,
  stalewatch,
} from "./harness/index.ts";

const MODES = ["cluster", "namespace", "sidecar"];
const RELEASED_CHART = "test/real/chart/released";
const valuesOf = (mode: string): string => `${CHART}/ci/${mode}-values.yaml`;
const template = (...args: string[]): Promise<string> => helm("template", "stalewatch", CHART, "-n", "shop", ...args);

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-chart-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function fileWith(text: string): string {
  const path = join(temporaryFolder(), "file.yaml");
  writeFileSync(path, text);
  return path;
}

describeReal("the templates of the chart", ["helm"], () => {
  test.each(MODES)("pass the linter and match the snapshot in mode %s", async (mode) => {
    await helm("lint", "--strict", CHART, "-f", valuesOf(mode));
    const text = await template("-f", valuesOf(mode), "--set=monitoring.rules=false,monitoring.dashboards=false");
    // Versions of Helm differ in the empty lines after an object.
    await expect(text.replaceAll(/\n+(?=\n---\n|\n$)/g, "")).toMatchFileSnapshot(`chart/${mode}.snap`);
  });

  test("add the ServiceMonitor, the rules and the dashboards with one value", async () => {
    const objects = objectsOf(await template("--set=monitoring.enabled=true"));
    expect(objects.map(({ kind }) => kind as string)).toContain("ServiceMonitor");
    expect(objects.find(({ kind }) => kind === "PrometheusRule")?.["spec"]).toEqual(ruleFile());
    expect(objects.find(({ metadata }) => metadata.labels?.["grafana_dashboard"])?.["data"]).toEqual(dashboardFiles());
  });

  test("create nothing outside the namespace in mode namespace", async () => {
    const objects = objectsOf(await template("-f", valuesOf("namespace")));
    expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set(["shop"]));
  });

  test("grant every built-in profile in mode namespace, except the cluster-scoped packages of Crossplane", async () => {
    const role = objectsOf(await template("-f", valuesOf("namespace"))).find(({ kind }) => kind === "Role");
    const rules = role?.["rules"] as { apiGroups: string[]; resources: string[] }[];
    const missing = builtInProfiles.filter(
      ({ group, resource }) =>
        !rules.some((rule) => rule.apiGroups.includes(group) && rule.resources.includes(resource)),
    );
    expect(missing).toEqual(builtInProfiles.filter(({ group }) => group === "pkg.crossplane.io"));
  });

  test.each(["/own.yaml", "[/own.yaml]"])("add the value controllers to the flag's value %s", async (own) => {
    const values = `{controllers: [{group: example.com, resource: backups}], config: {controllers: ${own}}}`;
    const data = objectsOf(await template("-f", fileWith(values))).find(({ kind }) => kind === "ConfigMap")?.["data"];
    expect(parse(data["config.yaml"] as string).controllers).toEqual(["/own.yaml", "/etc/stalewatch/controllers.yaml"]);
    expect(parse(data["controllers.yaml"] as string)).toEqual([{ group: "example.com", resource: "backups" }]);
  });

  test.each([
    ["monitorng: {}", "'monitorng' not allowed"],
    ["monitoring: {enable: true}", "'enable' not allowed"],
    ["config: {lag-buget: 1m}", "'lag-buget' not allowed"],
    ["mode: namespaced", "one of 'cluster', 'namespace', 'sidecar'"],
    ["{controllers: [{resource: a}], files: {controllers.yaml: b}}", "give your entry of files another name"],
    ["mode: sidecar", "set serviceAccount.existing"],
    ["{config: {metrics-secure: false}, monitoring: {enabled: true}}", "set prometheus.namespace"],
  ])("reject %s", async (values, message) => {
    await expect(template("-f", fileWith(values))).rejects.toThrow(message);
  });

  test("work in an umbrella chart", async () => {
    const folder = temporaryFolder();
    cpSync(CHART, join(folder, CHART), { recursive: true });
    const dependencies = [{ name: "stalewatch", version: "*", condition: "stalewatch.enabled" }];
    writeFileSync(
      join(folder, "Chart.yaml"),
      JSON.stringify({ apiVersion: "v2", name: "platform", version: "1.0.0", dependencies }),
    );
    expect(await helm("template", "platform", folder, "--set=global.region=eu,stalewatch.enabled=true")).toContain(
      "name: platform-stalewatch",
    );
  });
});

describeReal(
  "the chart on a cluster with the CRDs of Prometheus Operator",
  [...clusterTools, "helm", "kubectl"],
  () => {
    let cluster: RealCluster;
    const helmInShop = (...args: string[]): Promise<string> =>
      helm(...args, "-n", "shop", `--kubeconfig=${cluster.kubeconfig()}`);
    const kubeconfigOf = async (account: string): Promise<string> =>
      cluster.kubeconfig({ credentials: { token: await cluster.serviceAccountToken("shop", account, 3_600) } });

    async function install(chart: string, ...args: string[]): Promise<void> {
      await helmInShop("install", "stalewatch", chart, ...args);
      onTestFinished(async () => void (await helmInShop("uninstall", "stalewatch")));
    }

    beforeAll(async () => {
      cluster = await RealCluster.start({ controllerManager: false });
      await installOperatorCrds(cluster);
      const labels = { "pod-security.kubernetes.io/warn": "restricted" };
      await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "shop", labels } });
    }, 240_000);
    afterAll(() => cluster.stop());

    test.each(MODES)("is accepted in a server-side dry run with restricted pods in mode %s", async (mode) => {
      const text = await template("-f", valuesOf(mode));
      const accepted = await kubectl(cluster, "apply", "--server-side", "--dry-run=server", "-f", fileWith(text));
      expect(accepted.trim().split("\n")).toHaveLength(objectsOf(text).length);
    });

    test("adds a container to a controller, whose pods the Service then selects", async () => {
      const objects = objectsOf(await template("-f", valuesOf("sidecar")));
      const patch = objects.find(({ data }) => data?.patch)?.["data"].patch as string;
      await kubectl(cluster, "create", "deployment", "controller", "--image=controller");
      const { spec } = JSON.parse(
        await kubectl(cluster, "patch", "deploy/controller", "-p", patch, "-o", "json"),
      ) as Json;
      expect(spec.template.spec.containers).toMatchObject([{ name: "stalewatch" }, { name: "controller" }]);
      expect(spec.template.metadata.labels).toEqual({
        app: "controller",
        ...objects.find(({ kind }) => kind === "Service")?.["spec"].selector,
      });
    });

    test("keeps every setting in an upgrade from the released chart", async () => {
      const file = `${RELEASED_CHART}/user-values.yaml`;
      const values = parse(readFileSync(file, "utf8")) as Json;
      await install(RELEASED_CHART, "-f", file);
      await helmInShop("upgrade", "stalewatch", CHART, "--reset-then-reuse-values");
      expect(JSON.parse(await helmInShop("get", "values", "stalewatch", "-o", "json"))).toEqual(values);
      const wanted = await template("-f", file);
      const { items } = JSON.parse(await kubectl(cluster, "get", "-f", fileWith(wanted), "-o", "json")) as Json;
      expect(items).toMatchObject(objectsOf(wanted));
      const { data } = await cluster.raw.get("/api/v1/namespaces/shop/configmaps/stalewatch");
      expect(parse(data["config.yaml"] as string)).toMatchObject(values["config"] as object);
    });

    test("lets doctor name the label that Prometheus requires", async () => {
      await install(CHART, "--set=monitoring.enabled=true");
      await cluster.raw.post(`${MONITORING}/namespaces/default/prometheuses`, {
        apiVersion: "monitoring.coreos.com/v1",
        kind: "Prometheus",
        metadata: { name: "main" },
        spec: { serviceMonitorSelector: { matchLabels: { release: "stack" } }, serviceMonitorNamespaceSelector: {} },
      });
      const args = ["doctor", "--metrics-secure", `--kubeconfig=${await kubeconfigOf("stalewatch")}`];
      const before = await stalewatch(...args);
      expect(before.code).toBe(1);
      expect(before.stdout).toMatch(/FAIL +scrape .* to match release=stack \(monitoring.labels/);
      await helmInShop("upgrade", "stalewatch", CHART, "--reuse-values", "--set=monitoring.labels.release=stack");
      const after = await stalewatch(...args);
      expect(after.code).toBe(0);
      expect(after.stdout).toContain("Prometheus default/main selects ServiceMonitor shop/stalewatch");
    });

    test("without the role, the sidecar stays alive and names the missing rule", async () => {
      await using sidecar = await Sidecar.start({ kubeconfig: await kubeconfigOf("unbound") });
      // One line covers all resource types, with the error of whichever failed first.
      await eventually("the log has a rule", () => sidecar.log.includes("add to a ClusterRole"));
      await eventually("/readyz has the rule", async () =>
        /add to a ClusterRole.*jobs/.test((await sidecar.readyz()).body),
      );
      expect(await sidecar.readyz()).toMatchObject({
        status: 500,
        body: expect.stringContaining("forbidden") as string,
      });
      expect((await sidecar.healthz()).status).toBe(200);
    });
  },
);
