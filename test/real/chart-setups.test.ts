// Installations of the chart that need other values or have fewer permissions. test/real/chart.test.ts has the usual ones.
// The suite has its own cluster, because the chart looks up all types and each Prometheus.
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { fileOf } from "../cluster/sources/files.ts";
import { addType, TYPES_GROUP } from "./chart/custom-types.ts";
import { namespaceAdmin } from "./chart/namespace-admin.ts";
import { ShopCluster } from "./chart/shop-cluster.ts";
import { addPrometheus, stackSpec } from "./chart/stack.ts";
import { CHART, helm, MONITORING, RBAC, valuesOf } from "./chart/tools.ts";
import { clusterTools, describeReal, eventually, type Json, type RealCluster, stalewatch } from "./harness/index.ts";

describeReal("the chart", [...clusterTools, "helm", "kubectl"], () => {
  let cluster: RealCluster;
  let shop: ShopCluster;

  beforeAll(async () => {
    shop = await ShopCluster.start();
    ({ cluster } = shop);
  }, 240_000);
  afterAll(() => cluster.stop());

  test("can be installed by a user who may not list Prometheus objects", async () => {
    const apiGroup = "rbac.authorization.k8s.io";
    await cluster.raw.post(`${RBAC}/namespaces/shop/rolebindings`, {
      metadata: { name: "owner" },
      roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ apiGroup, kind: "User", name: "owner" }],
    });
    const roles = { apiGroups: [apiGroup], resources: ["clusterroles", "clusterrolebindings"], verbs: ["get"] };
    const kubeconfig = cluster.kubeconfig({ credentials: await cluster.user("owner", [roles]) });
    await expect(shop.dryRun("prometheus.lookup=true", kubeconfig)).rejects.toThrow(/lookup=false skips.*forbidden/s);
    expect((await shop.dryRun("prometheus.lookup=false", kubeconfig)).notes).toContain("did not look");
    const args = ["-f", valuesOf("namespace"), "-n", "shop", `--kubeconfig=${kubeconfig}`];
    const notes = await helm("install", "stalewatch", CHART, ...args);
    onTestFinished(async () => void (await shop.helm("uninstall", "stalewatch")));
    expect(notes).toMatch(/did not look.*set monitoring.labels/s);
  });

  test("can be installed in mode namespace by a user who has only the role admin there", async () => {
    const where = ["-n", "team", `--kubeconfig=${await namespaceAdmin(cluster, "team")}`];
    const args = ["stalewatch", CHART, "--set=mode=namespace", ...where];
    await helm("install", ...args);
    const token = await cluster.serviceAccountToken("team", "stalewatch", 3_600);
    const own = `--kubeconfig=${cluster.kubeconfig({ credentials: { token } })}`;
    const { code, stdout } = await stalewatch("doctor", "--namespace=team", own);
    expect(stdout).toContain("can list and watch jobs.batch in namespace team");
    expect(code).toBe(0);
    await expect(helm("upgrade", ...args, "--set=rbac.apiGroups={argoproj.io}")).rejects.toThrow("not currently held");
    await helm("uninstall", "stalewatch", ...where);
  });

  test("keeps the operators of a Role in an upgrade, also if they are not installed", async () => {
    const args = ["stalewatch", CHART, "--set=mode=namespace"];
    await shop.helm("install", ...args, "--set=rbac.apiGroups={argoproj.io}");
    onTestFinished(async () => void (await shop.helm("uninstall", "stalewatch")));
    await shop.helm("upgrade", ...args);
    const rules = (await cluster.raw.get(`${RBAC}/namespaces/shop/roles/stalewatch`))["rules"] as Json[];
    const groups = rules.flatMap((rule) => rule["apiGroups"] as string[]);
    expect(groups).toContain("argoproj.io");
    expect(groups).not.toContain("cert-manager.io");
  });

  test.each([
    { first: "image.tag=old", later: "image.tag=new", isMonitored: true },
    { first: "image.tag=old", later: "monitoring.enabled=false", isMonitored: false },
    { first: "monitoring.enabled=false", later: "image.tag=new", isMonitored: false },
    { first: "monitoring.enabled=true", later: "image.tag=new", isMonitored: true },
    { first: "mode=namespace", later: "mode=namespace", isMonitored: false },
  ])("uses Prometheus Operator after $first and $later: $isMonitored", async ({ first, later, isMonitored }) => {
    await shop.install(CHART, `--set=${first}`);
    await shop.helm("upgrade", "stalewatch", CHART, `--set=${later}`);
    const { items } = await cluster.raw.get(`${MONITORING}/namespaces/shop/prometheusrules`);
    expect(items).toHaveLength(isMonitored ? 1 : 0);
  });

  test("leaves the choice to the values in Argo CD, which knows the kinds but can't remember it", async () => {
    const kinds = "--api-versions=monitoring.coreos.com/v1/ServiceMonitor,monitoring.coreos.com/v1/PrometheusRule";
    expect(await helm("template", "stalewatch", CHART, kinds)).not.toContain("kind: ServiceMonitor");
  });

  test("names the setting for a Prometheus that overwrites the namespace, as doctor does", async () => {
    await addPrometheus(cluster, "main", { ...stackSpec("stack"), overrideHonorLabels: true });
    const setting = "monitoring.config.namespace-label=exported_namespace";
    expect((await shop.dryRun("image.tag=test")).notes).toContain(setting);
    await shop.install(CHART, "--set=monitoring.enabled=true");
    const args = ["doctor", `--kubeconfig=${await shop.kubeconfigOf("stalewatch")}`];
    expect(await stalewatch(...args)).toMatchObject({ code: 1, stdout: expect.stringContaining(setting) as string });
    const notes = await shop.helm("upgrade", "stalewatch", CHART, "--reuse-values", `--set=${setting}`);
    expect(notes).not.toContain("Left to do");
    expect((await stalewatch(...args)).code).toBe(0);
  });

  test("lets doctor name the labels of a later Prometheus, which an upgrade to a PodMonitor adds", async () => {
    await shop.install(CHART, "--set=monitoring.enabled=true");
    await addPrometheus(cluster, "main", { ...stackSpec("stack"), arbitraryFSAccessThroughSMs: { deny: true } });
    const args = ["doctor", "--metrics-secure", `--kubeconfig=${await shop.kubeconfigOf("stalewatch")}`];
    const before = await stalewatch(...args);
    expect(before.code).toBe(1);
    expect(before.stdout).toMatch(/FAIL +scrape .* to match release=stack \(monitoring.labels/);
    expect(before.stdout).toMatch(/FAIL +rules .* to match release=stack \(monitoring.labels/);
    const values = "--set=monitoring.podMonitor=true,monitoring.tokenSecret=scraper";
    await shop.helm("upgrade", "stalewatch", CHART, "--reuse-values", values);
    const after = await stalewatch(...args);
    expect(after.code).toBe(0);
    expect(after.stdout).toContain("Prometheus monitoring/main selects PodMonitor shop/stalewatch");
    expect(after.stdout).toContain("Prometheus monitoring/main selects PrometheusRule shop/stalewatch");

    const { spec } = await cluster.raw.get(`${MONITORING}/namespaces/shop/podmonitors/stalewatch`);
    const { template: pod } = (await cluster.raw.get("/apis/apps/v1/namespaces/shop/deployments/stalewatch"))["spec"];
    expect(pod.metadata.labels).toMatchObject(spec.selector.matchLabels as object);
    expect(spec.podMetricsEndpoints).toMatchObject([
      {
        port: pod.spec.containers[0].ports[0].name as string,
        authorization: { credentials: { name: "scraper", key: "token" } },
      },
    ]);
    expect(JSON.stringify(pod)).not.toContain("scraper");
    expect(JSON.stringify((await cluster.raw.get(`${RBAC}/clusterroles/stalewatch`))["rules"])).not.toMatch(
      /"secrets"|\*/,
    );
  });

  test.each(["cluster", "namespace"])(
    "reads every type with the values that doctor prints in mode %s",
    async (mode) => {
      await shop.install(CHART, `--set=mode=${mode},monitoring.enabled=false`);
      const scope = mode === "namespace" ? ["--namespace=shop"] : [];
      const args = ["doctor", ...scope, `--kubeconfig=${await shop.kubeconfigOf("stalewatch")}`];
      const { code, stdout } = await stalewatch(...args);
      const [values = ""] = /^rbac:\n(?: .*\n)+/m.exec(stdout) ?? [];
      expect(code).toBe(0);
      expect(values).toMatch(/"monitoring\.coreos\.com".*"prometheuses"/);
      await shop.helm("upgrade", "stalewatch", CHART, "--reuse-values", "-f", fileOf(values));
      await eventually("doctor misses no type", async () =>
        /^ok +coverage +can list/m.test((await stalewatch(...args)).stdout),
      );
    },
  );

  /** Returns the test's types that the role covers, and those that the notes name. */
  async function coverageWith(values: string): Promise<readonly unknown[]> {
    const { notes, objects } = await shop.dryRun(`monitoring.enabled=false,${values}`);
    const rules = objects.flatMap((object) => (object["rules"] ?? []) as Json[]);
    const granted = rules.flatMap((rule) => (rule["apiGroups"]?.[0] === TYPES_GROUP ? rule["resources"] : []));
    return [granted, /subresource: (.*)\. To check .* rbac.typesWithoutSubresource=true/.exec(notes)?.[1]];
  }

  test("covers types without the status subresource only with their value, and otherwise names them", async () => {
    await addType(cluster, "subresources", { subresources: { status: {} } });
    await addType(cluster, "fields", { root: { properties: { status: { type: "object" } } } });
    await addType(cluster, "opens", { root: { "x-kubernetes-preserve-unknown-fields": true } });
    await addType(cluster, "settings", { root: { properties: { spec: { type: "object" } } } });
    await addType(cluster, "retireds", { root: { properties: { status: { type: "object" } } }, served: false });
    const installed = "rbac.installedTypes=true,rbac.typesWithoutSubresource";
    const omitted = [["subresources"], "fields.types.example.com, opens.types.example.com"];
    expect(await coverageWith("rbac.installedTypes=true")).toEqual(omitted);
    // After --reuse-values, the key is missing.
    expect(await coverageWith(`${installed}=null`)).toEqual(omitted);
    expect(await coverageWith(`${installed}=true`)).toEqual([["fields", "opens", "subresources"], undefined]);
    expect(await coverageWith("rbac.typesWithoutSubresource=true")).toEqual([[], undefined]);
    const rule = `rbac.extraRules[0].apiGroups={${TYPES_GROUP}},rbac.extraRules[0].resources={opens},rbac.extraRules[0].verbs={list,watch}`;
    expect((await coverageWith(`${installed}=false,${rule}`))[1]).toBe("fields.types.example.com");
  });
});
