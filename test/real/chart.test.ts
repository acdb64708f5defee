import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { builtInProfiles } from "../../src/monitor/profiles/index.ts";
import { MIXIN_CONFIGS, ONLY_OF_RULES } from "./chart/mixin-configs.ts";
import { ShopCluster } from "./chart/shop-cluster.ts";
import { addPrometheus, installArguments, scrape, stackSpec } from "./chart/stack.ts";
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
const OPENSHIFT = "--api-versions=security.openshift.io/v1";
const RELEASED_CHART = "test/real/chart/released";
const template = (...args: string[]): Promise<string> => helm("template", "stalewatch", CHART, "-n", "shop", ...args);

const objectsOfRelease = async (name: string): Promise<Json[]> =>
  objectsOf(await helm("template", name, CHART, "--set=monitoring.enabled=true"));

const ofKind = (objects: readonly Json[], kind: string): Json | undefined =>
  objects.findLast((each) => each["kind"] === kind);

const podOf = async (...args: string[]): Promise<unknown> =>
  ofKind(objectsOf(await template(...args)), "Deployment")?.["spec"].template;

/** Values with a number and a Boolean in each place where text is meant. */
const textValues = (n: string, b: string): string => `
  image: { repository: ${n}, tag: ${n} }
  imagePullSecrets: [{ name: ${n} }]
  files: { count: ${n} }
  env: [{ name: A, value: ${n} }, { name: B, value: ${b} }]
  monitoring: { enabled: true, dashboards: false, labels: { a: ${n}, b: ${b} }, tokenSecret: ${n} }
  prometheus: { namespace: ${n}, serviceAccount: ${n} }
  serviceAccount: { existing: ${n} }
  podLabels: { a: ${n}, b: ${b} }
  podAnnotations: { a: ${n}, b: ${b} }
  nodeSelector: { a: ${n}, b: ${b} }
  tolerations: [{ key: ${n}, value: ${b}, tolerationSeconds: 5 }]
  priorityClassName: ${n}`;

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

  test.each([
    ["namespaces={ops}", [], {}],
    ["enabled=true", ["ClusterRole"], { "controller-logs": true }],
    [
      "enabled=true,logs.controllers.namespaces={ops,123}",
      ["Role ops", "Role 123"],
      { "controller-logs": true, "controller-logs-namespace": ["ops", "123"] },
    ],
  ])("grant the logs of pods with logs.controllers.%s in %j", async (values, roles, settings) => {
    const objects = objectsOf(await template(`--set=logs.controllers.${values}`));
    const granting = objects.filter(({ rules }) => JSON.stringify(rules ?? []).includes("pods/log"));
    expect(granting.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ""}`.trim())).toEqual(roles);
    for (const { kind, metadata } of granting)
      expect(objects).toContainEqual(
        expect.objectContaining({ metadata, roleRef: expect.objectContaining({ kind, name: metadata.name }) }),
      );
    const config = objects.find(({ data }) => data?.["config.yaml"])?.["data"]["config.yaml"];
    expect(parse(config)).toEqual({ "metrics-secure": true, ...settings });
  });

  test("omit an alert whose severity is off without quotes", async () => {
    const values = "monitoring: {enabled: true, config: {severity: {StalewatchEventsLost: off}}}";
    const text = await template("-f", fileWith(values));
    expect(text).toContain("alert: StalewatchDown");
    expect(text).not.toContain("alert: StalewatchEventsLost");
  });

  test.each([
    ["namespace", true],
    ["exported_namespace", false],
  ])("put the namespace of a Job in the label %s", async (label, honorLabels) => {
    const text = await template(`--set=monitoring.enabled=true,monitoring.config.namespace-label=${label}`);
    expect(ofKind(objectsOf(text), "ServiceMonitor")?.["spec"].endpoints).toMatchObject([{ honorLabels }]);
  });

  test("have no symbolic link, which Flux would leave out", () => {
    const entries = readdirSync(CHART, { recursive: true, withFileTypes: true });
    expect(entries.filter((entry) => entry.isSymbolicLink())).toEqual([]);
  });

  test.each([
    [[], [65532, 65532]],
    [[OPENSHIFT], [undefined, undefined]],
    [
      [OPENSHIFT, "--set=securityContext.runAsUser=1000680000"],
      [1000680000, undefined],
    ],
  ])("with %j, set the user and the group to %j", async (args, expected) => {
    const { spec } = ofKind(objectsOf(await template(...args)), "Deployment") as Json;
    const { runAsUser, runAsGroup, runAsNonRoot } = spec.template.spec.containers[0].securityContext as Json;
    expect([runAsUser, runAsGroup, runAsNonRoot]).toEqual([...expected, true]);
  });

  test("select only the Service of their release after Argo CD has set its tracking label", async () => {
    const labelsOf = (objects: Json[]): object => ({
      ...ofKind(objects, "Service")?.metadata.labels,
      "app.kubernetes.io/instance": "application",
    });
    const own = await objectsOfRelease("own");
    const selector = ofKind(own, "ServiceMonitor")?.["spec"].selector.matchLabels as object;
    expect(labelsOf(own)).toMatchObject(selector);
    expect(labelsOf(await objectsOfRelease("other"))).not.toMatchObject(selector);
  });

  test.each([
    ["{mode: namespace}", ["cert-manager.io"]],
    ["{mode: namespace, rbac: {apiGroups: []}}", []],
    ["{mode: namespace, rbac: {apiGroups: [argoproj.io]}}", ["argoproj.io"]],
    ["{mode: cluster, rbac: {apiGroups: [argoproj.io]}}", ["argoproj.io"]],
  ])("with %s and cert-manager, grant the operators %j", async (values, groups) => {
    const objects = objectsOf(await template("-f", fileWith(values), "--api-versions=batch/v1/Job,cert-manager.io/v1"));
    const rules = objects.flatMap((object) => (object["rules"] ?? []) as Json[]);
    const granted = rules.flatMap((rule) => (rule["apiGroups"] ?? []) as string[]);
    expect(granted.filter((group) => group.includes(".") && !group.endsWith(".k8s.io"))).toEqual(groups);
  });

  test("create nothing outside the namespace in mode namespace", async () => {
    const objects = objectsOf(await template("-f", valuesOf("namespace")));
    expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set(["shop"]));
  });

  test.each([
    ["without a cluster", []],
    ["with one more API version", ["monitoring.coreos.com/v1"]],
    ["with all operators", ["batch/v1/Job", ...builtInProfiles.map(({ group }) => `${group}/v1`)]],
  ])("grant every built-in profile in mode namespace %s, except those of cluster-scoped types", async (_, versions) => {
    const served = versions.map((version) => `--api-versions=${version}`);
    const role = objectsOf(await template("-f", valuesOf("namespace"), ...served)).find(({ kind }) => kind === "Role");
    const rules = role?.["rules"] as { apiGroups: string[]; resources: string[] }[];
    const missing = builtInProfiles.filter(
      ({ group, resource }) =>
        !rules.some((rule) => rule.apiGroups.includes(group) && rule.resources.includes(resource)),
    );
    expect(missing).toEqual(
      builtInProfiles.filter(({ group, resource }) => group === "pkg.crossplane.io" || resource === "clusterqueues"),
    );
  });

  test.each([
    ["cluster", "ClusterRoleBinding"],
    ["namespace", "RoleBinding"],
  ])("bind the role view in mode %s only with rbac.view", async (mode, kind) => {
    const bindings = async (...args: string[]): Promise<Json[]> =>
      objectsOf(await template(`--set=mode=${mode}`, ...args)).filter(({ roleRef }) => roleRef?.name === "view");
    expect(await bindings()).toEqual([]);
    expect(await bindings("--set=rbac.view=true")).toMatchObject([
      { kind, metadata: { name: "stalewatch-view" }, subjects: [{ name: "stalewatch", namespace: "shop" }] },
    ]);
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
    ["image: {tag: 1.10}", "/image/tag': got number"],
    ["podLabels: {version: 1.10}", "/podLabels/version': got number"],
    ["monitoring: {enabled: true, podMonitor: true}", "set monitoring.tokenSecret"],
    ["monitoring: {config: {cluster-lable: a}}", "'cluster-lable' not allowed"],
    ["monitoring: {config: {cluster-label: a-b}}", "/monitoring/config/cluster-label"],
    ["monitoring: {config: {status-url: example.com}}", "/monitoring/config/status-url"],
    ["monitoring: {config: {severity: {StalewatchDwon: info}}}", "StalewatchDwon"],
    ["{config: {owner-labels: a}, monitoring: {enabled: true, config: {label: {a: b}}}}", "both use the label a"],
    ["rbac: {apiGroups: [keda.sh]}", "/rbac/apiGroups"],
    ["mode: sidecar", "set serviceAccount.existing"],
    ["{mode: sidecar, serviceAccount: {existing: a}, persistence: {enabled: true}}", "would tie the pods"],
    ["monitoring: {testAlert: 1}", "set monitoring.enabled"],
    ["monitoring: {receiver: {slackConfigs: []}}", "set monitoring.enabled"],
    ["monitoring: {enabled: true, receiver: {webhookConfigs: [{url: 'https://example.com'}]}}", "put it into a Secret"],
    ["{config: {metrics-secure: false}, monitoring: {enabled: true}}", "set prometheus.namespace"],
  ])("reject %s", async (values, message) => {
    await expect(template("-f", fileWith(values))).rejects.toThrow(message);
  });

  test("change the pod with each permission, which the sidecar would notice only after an hour", async () => {
    const rules = "rbac: {extraRules: [{apiGroups: [keda.sh], resources: [scaledjobs], verbs: [list, watch]}]}";
    expect(await podOf("-f", fileWith(rules))).not.toEqual(await podOf());
    expect(await podOf("--set=networkPolicy.enabled=false")).toEqual(await podOf());
  });

  test.each([
    [[], 65532],
    [[OPENSHIFT], undefined],
  ])("with %j, mount an existing claim for the group %s", async (args, fsGroup) => {
    const objects = objectsOf(await template("--set=persistence.existingClaim=own", ...args));
    const { spec } = (ofKind(objects, "Deployment") as Json)["spec"].template;
    expect(spec.securityContext?.fsGroup).toBe(fsGroup);
    expect(spec.volumes).toContainEqual({ name: "stalewatch-state", persistentVolumeClaim: { claimName: "own" } });
    expect(ofKind(objects, "PersistentVolumeClaim")).toBeUndefined();
  });

  test("render a number or a Boolean like the same text", async () => {
    const text = await template("-f", fileWith(textValues("20261225", "false")));
    expect(text).toBe(await template("-f", fileWith(textValues('"20261225"', '"false"'))));
    expect(text).not.toMatch(/: (20261225|2\.0261225e.*)$/m);
  });

  test("say in an annotation what is left to do if they cannot look anything up", async () => {
    const [monitor] = objectsOf(await template("--set=monitoring.enabled=true", "-s", "templates/monitor.yaml"));
    expect(monitor?.metadata.annotations?.["stalewatch.dev/notes"]).toMatch(
      /found no Prometheus.*set monitoring.labels.*prometheus.serviceAccount.*set monitoring.tokenSecret/s,
    );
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
      const wanted = await template("-f", file);
      const { items } = JSON.parse(await kubectl(cluster, "get", "-f", fileWith(wanted), "-o", "json")) as Json;
      expect(items).toMatchObject(objectsOf(wanted));
      const { data } = await cluster.raw.get("/api/v1/namespaces/shop/configmaps/stalewatch");
      expect(parse(data["config.yaml"] as string)).toMatchObject(values["config"] as object);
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
      expect(endpoint["bearerTokenFile"]).toBe("/var/run/secrets/kubernetes.io/serviceaccount/token");

      const { data } = await cluster.raw.get("/api/v1/namespaces/stalewatch/configmaps/stalewatch");
      const own = await cluster.serviceAccountToken("stalewatch", "stalewatch", 3_600);
      await using sidecar = await Sidecar.start({
        kubeconfig: cluster.kubeconfig({ credentials: { token: own } }),
        args: [`--config=${fileWith(data["config.yaml"] as string)}`],
      });
      const statusAs = async (account: string): Promise<number> =>
        scrape(endpoint, sidecar.metricsAddress, await cluster.serviceAccountToken("monitoring", account, 3_600));
      expect(await statusAs("stack-prometheus")).toBe(200);
      expect(await statusAs("stack-grafana")).toBe(403);
      const role = await cluster.raw.get(`${RBAC}/clusterroles/stalewatch-metrics-reader`);
      expect(role["rules"]).toEqual([{ nonResourceURLs: ["/metrics"], verbs: ["get"] }]);
    });

    test("grants /metrics to each Prometheus that its labels can satisfy, and says what the others need", async () => {
      const expressions = [
        { key: "team", operator: "In", values: ["a", "b"] },
        { key: "scraped", operator: "Exists" },
        { key: "tier", operator: "NotIn", values: ["test"] },
      ];
      const any = { serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {} };
      await addPrometheus(cluster, "a", { ...stackSpec("a"), ruleSelector: { matchLabels: { role: "alerts" } } });
      await addPrometheus(cluster, "b", stackSpec("b"));
      await addPrometheus(cluster, "c", { ...any, arbitraryFSAccessThroughSMs: { deny: true } });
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
      expect(ofKind(objects, "ClusterRoleBinding")).toMatchObject({
        metadata: { name: "stalewatch-metrics-reader-prometheus" },
        subjects: [{ name: "a-prometheus" }, { name: "agent" }],
      });
      expect(notes).toMatch(/monitoring\/b does not select .* set monitoring.labels to match release=b/);
      expect(notes).toMatch(/monitoring\/c does not select .* set monitoring.tokenSecret/);
      expect(notes).toMatch(/monitoring\/d does not select .* label namespace shop to match a=b/);
      expect(notes).toMatch(
        /monitoring\/e does not select .* set its serviceMonitorNamespaceSelector and set its serviceMonitorSelector/,
      );
      expect(notes).toMatch(/Left to do.*\n.*monitoring\/f evaluates no rules/);

      const explicit = await shop.dryRun("monitoring.labels.release=b");
      expect(ofKind(explicit.objects, "ServiceMonitor")?.metadata.labels).toEqual({ ...own, release: "b" });
      expect(ofKind(explicit.objects, "ClusterRoleBinding")?.["subjects"]).toMatchObject([{ name: "b-prometheus" }]);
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
