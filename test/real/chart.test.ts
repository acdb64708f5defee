// The usual values of the chart. chart-values.test.ts renders the others.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { MIXIN_CONFIGS, ONLY_OF_RULES } from "./chart/mixin-configs.ts";
import { ShopCluster } from "./chart/shop-cluster.ts";
import { addPrometheus, installArguments, scrape, stackSpec, tokenIn } from "./chart/stack.ts";
import { fileWith, ofKind, template } from "./chart/templates.ts";
import { CHART, dashboardsOf, helm, kubectl, MONITORING, objectsOf, RBAC, valuesOf } from "./chart/tools.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  type Json,
  type RealCluster,
  Sidecar,
  stalewatch,
} from "./harness/index.ts";

const MODES = ["cluster", "namespace", "sidecar"];
const RELEASED_CHART = "test/real/chart/released";
const jsonFile = (value: object): string => fileWith(JSON.stringify(value));

/** Returns the last line of the comment above each rule. */
const commentsIn = (yaml: string): string[] => yaml.match(/# .*(?=\n *- (?:alert|record|expr):)/g) ?? [];

describeReal("the templates of the chart", ["helm"], () => {
  test.each(MODES)("pass the linter and match the snapshot in mode %s", async (mode) => {
    await helm("lint", "--strict", CHART, "-f", valuesOf(mode));
    const text = await template("-f", valuesOf(mode), "--set=monitoring.rules=false,monitoring.dashboards=false");
    // Versions of Helm differ in the empty lines after an object.
    await expect(text.replaceAll(/\n+(?=\n---\n|\n$)/g, "")).toMatchFileSnapshot(`chart/${mode}.snap`);
  });

  test.each<[string, readonly string[], boolean]>([
    ["the rules but no receiver", [], true],
    ["monitoring.inhibitions=false", ["--set=monitoring.inhibitions=false"], false],
    ["no rules", ["--set=monitoring.rules=false"], false],
    ["mode namespace", ["--set=mode=namespace,prometheus.namespace=monitoring"], false],
  ])("yield the inhibitions as an object of their own, or don't, with %s", async (_, flags, isExpected) => {
    const served = "--api-versions=monitoring.coreos.com/v1alpha1/AlertmanagerConfig";
    const objects = objectsOf(await template("--set=monitoring.enabled=true", served, ...flags));
    const { inhibitRules } = parse((await stalewatch("rules", "--alertmanager", "--operator")).stdout).spec;
    expect(ofKind(objects, "AlertmanagerConfig")?.["spec"]).toEqual(isExpected ? { inhibitRules } : undefined);
  });

  test("yield no AlertmanagerConfig if the cluster doesn't serve that type, and nobody asked for a route", async () => {
    expect(ofKind(objectsOf(await template("--set=monitoring.enabled=true")), "AlertmanagerConfig")).toBeUndefined();
  });

  test.each(Object.entries(MIXIN_CONFIGS))("yield what the commands print with %s", async (_, config) => {
    const { "owner-labels": owners, ...others } = config;
    const values = { config: { "owner-labels": owners }, monitoring: { enabled: true, config: others } };
    const text = await template("-f", jsonFile(values));
    const objects = objectsOf(text);
    expect(parse(objects.find(({ data }) => data?.["config.yaml"])?.["data"]["config.yaml"])["owner-labels"]).toEqual(
      owners,
    );
    const rules = await stalewatch("rules", `--config=${jsonFile(config)}`);
    expect(rules.stderr).toBe("");
    expect(ofKind(objects, "PrometheusRule")?.["spec"]).toEqual(parse(rules.stdout));
    expect(commentsIn(text)).toEqual(commentsIn(rules.stdout));

    const shared = Object.fromEntries(Object.entries(config).filter(([flag]) => !ONLY_OF_RULES.has(flag)));
    const dashboards = await stalewatch("dashboards", `--config=${jsonFile(shared)}`);
    expect(dashboardsOf(objects)).toEqual(dashboardsOf(objectsOf(dashboards.stdout)));
  });
});

describeReal(
  "the chart on a cluster with the CRDs of Prometheus Operator",
  [...clusterTools, "helm", "kubectl"],
  () => {
    let cluster: RealCluster;
    let shop: ShopCluster;

    beforeAll(async () => {
      shop = await ShopCluster.start();
      ({ cluster } = shop);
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
      await shop.install(RELEASED_CHART, "-f", file);
      await shop.helm("upgrade", "stalewatch", CHART, "--reset-then-reuse-values");
      expect(JSON.parse(await shop.helm("get", "values", "stalewatch", "-o", "json"))).toEqual(values);
      // The notes say what the chart has looked up, which `helm template` can't do.
      const wanted = (await template("-f", file)).replace(
        /^ {2}annotations:\n {4}stalewatch\.dev\/notes:.*\n(?: {6}.*\n)*/m,
        "",
      );
      const { items } = JSON.parse(await kubectl(cluster, "get", "-f", fileWith(wanted), "-o", "json")) as Json;
      expect(items).toMatchObject(objectsOf(wanted));
      const { data } = await cluster.raw.get("/api/v1/namespaces/shop/configmaps/stalewatch");
      expect(parse(data["config.yaml"] as string)).toMatchObject(values["config"] as object);
    });

    test("installs the inhibitions without a receiver, and removes them from there once the route has them", async () => {
      const path = `${MONITORING}alpha1/namespaces/shop/alertmanagerconfigs`;
      const names = async (): Promise<string[]> => {
        const { items = [] } = await cluster.raw.get(path);
        return items.map(({ metadata }) => metadata.name);
      };
      await shop.install(CHART, "--set=monitoring.enabled=true");
      expect(await shop.helm("get", "notes", "stalewatch")).toContain("It put the inhibitions into namespace shop.");
      expect(await names()).toEqual(["stalewatch-inhibitions"]);
      const receiver = { webhookConfigs: [{ urlSecret: { name: "webhook", key: "url" } }] };
      await shop.helm(
        "upgrade",
        "stalewatch",
        CHART,
        "--reuse-values",
        `--set-json=monitoring.receiver=${JSON.stringify(receiver)}`,
      );
      expect(await names()).toEqual(["stalewatch"]);
    });

    test("is selected and scraped by a default kube-prometheus-stack after the command in the install guide", async () => {
      await addPrometheus(cluster, "main", stackSpec("stack"));
      const where = ["-n", "stalewatch", `--kubeconfig=${cluster.kubeconfig()}`];
      const alertmanagers = `${MONITORING}/namespaces/monitoring/alertmanagers`;
      const alertmanagerConfigMatcherStrategy = { type: "OnNamespaceExceptForAlertmanagerNamespace" };
      const spec = {
        alertmanagerConfigSelector: { matchLabels: { routes: "main" } },
        alertmanagerConfigMatcherStrategy,
      };
      await cluster.raw.post(alertmanagers, {
        apiVersion: "monitoring.coreos.com/v1",
        kind: "Alertmanager",
        metadata: { name: "main" },
        spec,
      });
      onTestFinished(async () => void (await cluster.raw.delete(`${alertmanagers}/main`)));
      const notes = await helm(...installArguments(), `--kubeconfig=${cluster.kubeconfig()}`);
      onTestFinished(async () => void (await helm("uninstall", "stalewatch", ...where)));
      expect(notes).toMatch(/Prometheus monitoring\/main selects the ServiceMonitor.*It selects the rules/s);
      expect(notes).not.toContain("Left to do");
      const route = await cluster.raw.get(`${MONITORING}alpha1/namespaces/monitoring/alertmanagerconfigs/stalewatch`);
      expect(route.metadata.labels).toMatchObject({ routes: "main" });
      expect(notes).toContain("The role covers the installed custom types of: monitoring.coreos.com.");
      const selected = async (resource: string): Promise<Json[]> =>
        (await cluster.raw.get(`${MONITORING}/${resource}?labelSelector=release%3Dstack`))["items"] as Json[];
      expect(await selected("prometheusrules")).toHaveLength(1);
      const [monitor] = await selected("servicemonitors");
      const [endpoint] = (monitor as Json)["spec"].endpoints as [Json];
      const { name } = endpoint["authorization"].credentials;
      const token = await tokenIn(cluster, await cluster.raw.get(`/api/v1/namespaces/stalewatch/secrets/${name}`));

      const { data } = await cluster.raw.get("/api/v1/namespaces/stalewatch/configmaps/stalewatch");
      const own = await cluster.serviceAccountToken("stalewatch", "stalewatch", 3_600);
      await using sidecar = await Sidecar.start({
        kubeconfig: cluster.kubeconfig({ credentials: { token: own } }),
        args: [`--config=${fileWith(data["config.yaml"] as string)}`],
      });
      expect(await scrape(endpoint, sidecar.metricsAddress, token)).toBe(200);
      const ofPrometheus = await cluster.serviceAccountToken("monitoring", "stack-prometheus", 3_600);
      expect(await scrape(endpoint, sidecar.metricsAddress, ofPrometheus)).toBe(403);
      const role = await cluster.raw.get(`${RBAC}/clusterroles/stalewatch-metrics-reader`);
      expect(role["rules"]).toEqual([{ nonResourceURLs: ["/metrics"], verbs: ["get"] }]);
    });

    test("gets the labels of each Prometheus that they can satisfy, and says what the others need", async () => {
      const expressions = [
        { key: "team", operator: "In", values: ["a", "b"] },
        { key: "scraped", operator: "Exists" },
        { key: "tier", operator: "NotIn", values: ["test"] },
      ];
      const any = { serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {} };
      await addPrometheus(cluster, "a", { ...stackSpec("a"), ruleSelector: { matchLabels: { role: "alerts" } } });
      await addPrometheus(cluster, "b", stackSpec("b"));
      await addPrometheus(cluster, "c", {
        ...any,
        ruleSelector: {},
        ruleNamespaceSelector: {},
        arbitraryFSAccessThroughSMs: { deny: true },
      });
      await addPrometheus(cluster, "d", { ...any, serviceMonitorNamespaceSelector: { matchLabels: { a: "b" } } });
      await addPrometheus(cluster, "e", {});
      const agent = { ...any, serviceAccountName: "agent", serviceMonitorSelector: { matchExpressions: expressions } };
      await addPrometheus(cluster, "f", agent, "PrometheusAgent");
      const { notes, objects } = await shop.dryRun("image.tag=test");
      const own = { "app.kubernetes.io/name": "stalewatch", "app.kubernetes.io/instance": "stalewatch" };
      expect(ofKind(objects, "ServiceMonitor")?.metadata.labels).toEqual({
        ...own,
        release: "a",
        team: "a",
        scraped: "true",
      });
      expect(ofKind(objects, "PrometheusRule")?.metadata.labels).toEqual({ ...own, role: "alerts" });
      expect(notes).toMatch(/monitoring\/b does not select .* set monitoring.labels to match release=b/);
      expect(notes).toMatch(/monitoring\/c selects the ServiceMonitor/);
      expect(notes).toMatch(/monitoring\/d does not select .* label namespace shop to match a=b/);
      expect(notes).toMatch(
        /monitoring\/e does not select .* set its serviceMonitorNamespaceSelector and set its serviceMonitorSelector/,
      );
      expect(notes).toMatch(/Left to do.*\n.*monitoring\/f evaluates no rules/);

      const explicit = await shop.dryRun("monitoring.labels.release=b");
      expect(ofKind(explicit.objects, "ServiceMonitor")?.metadata.labels).toEqual({ ...own, release: "b" });
    });

    const NEEDED = '{apiGroups: ["example.com"], resources: ["backups"], verbs: [list, watch]}';
    test.each([
      ["example.com", "backups", "others", "list,watch", NEEDED],
      ["example.com", "backups", "backups", "list", NEEDED],
      ["example.com", "backups", "backups", "list,watch", undefined],
      ["example.com", "backups", "*", "*", undefined],
      ["cert-manager.io", "certificates", "others", "list,watch", undefined],
      ["*.org", "*", "backups", "list,watch", "the rules that `stalewatch doctor` prints"],
      ["*.com", "*", "backups", "list,watch", undefined],
    ])(
      "with a profile of %s %s and a rule for %s to %s, asks for %s",
      async (group, resource, granted, verbs, rule) => {
        const profile = `controllers[0].group=${group},controllers[0].resource=${resource}`;
        const extra = `rbac.extraRules[0].apiGroups={example.com},rbac.extraRules[0].resources={${granted}},rbac.extraRules[0].verbs={${verbs}}`;
        const { notes } = await shop.dryRun(`monitoring.enabled=false,${profile},${extra}`);
        expect(/needs a permission\. Add to rbac.extraRules: (.*)/.exec(notes)?.[1]).toBe(rule);
      },
    );

    test("needs no type of Prometheus Operator with the guide's command for a cluster without it", async () => {
      const [, ...args] = installArguments("## Without Prometheus Operator");
      const manifests = await helm("template", ...args);
      expect(manifests).toContain("pods/log");
      expect(manifests).not.toContain("monitoring.coreos.com");
    });

    test("stores the labels of `stalewatch rules --operator` as they were typed", async () => {
      const labels = { page: "yes", version: "1.10", team: '{{ $labels.namespace | reReplaceAll "-.*" "" }}' };
      const flags = Object.entries(labels).map(([name, value]) => `--label=${name}=${value}`);
      const file = fileWith((await stalewatch("rules", "--operator", ...flags)).stdout);
      const stored = await kubectl(cluster, "apply", "--server-side", "--dry-run=server", "-f", file, "-o", "json");
      const rules = ((JSON.parse(stored) as Json)["spec"].groups as Json[]).flatMap(
        (group) => group["rules"] as Json[],
      );
      const alerts = rules.filter(({ alert }) => alert);
      expect(alerts).not.toEqual([]);
      for (const alert of alerts) expect(alert["labels"]).toMatchObject(labels);
    });

    test("without the role, the sidecar stays alive and names the missing rule", async () => {
      await using sidecar = await Sidecar.start({ kubeconfig: await shop.kubeconfigOf("unbound") });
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
