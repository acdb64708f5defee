// What the chart renders for other values than those in test/real/chart.test.ts, and which values it rejects.
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { builtInProfiles } from "../../src/cluster/profiles/index.ts";
import { fileWith, ofKind, template, temporaryFolder } from "./chart/templates.ts";
import { CHART, helm, objectsOf, valuesOf } from "./chart/tools.ts";
import { describeReal, type Json } from "./harness/index.ts";

const OPENSHIFT = "--api-versions=security.openshift.io/v1";

const objectsOfRelease = async (name: string): Promise<Json[]> =>
  objectsOf(await helm("template", name, CHART, "--set=monitoring.enabled=true"));

const labelsOf = (objects: Json[]): object => ({
  ...ofKind(objects, "Service")?.metadata.labels,
  "app.kubernetes.io/instance": "application",
});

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

describeReal("the templates of the chart", ["helm"], () => {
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
    ["monitoring: {config: {cluster-lable: a}}", "'cluster-lable' not allowed"],
    ["monitoring: {config: {cluster-label: a-b}}", "/monitoring/config/cluster-label"],
    ["monitoring: {config: {status-url: example.com}}", "/monitoring/config/status-url"],
    ["monitoring: {config: {severity: {StalewatchDwon: info}}}", "StalewatchDwon"],
    ["{config: {owner-labels: a}, monitoring: {enabled: true, config: {label: {a: b}}}}", "both use the label a"],
    ["rbac: {apiGroups: [keda.sh]}", "/rbac/apiGroups"],
    ["commonLabels: {app.kubernetes.io/name: other}", "commonLabels can't set app.kubernetes.io/name"],
    ["image: {pullPolicy: always}", "/image/pullPolicy"],
    ["monitoring: {interval: 30}", "/monitoring/interval"],
    ["monitoring: {interval: 30 seconds}", "/monitoring/interval"],
    ["{mode: sidecar, serviceAccount: {existing: a}, podSecurityContext: {fsGroup: 1}}", "use securityContext"],
    ["mode: sidecar", "set serviceAccount.existing"],
    ["{mode: sidecar, serviceAccount: {existing: a}, persistence: {enabled: true}}", "would tie the pods"],
    ["monitoring: {testAlert: 1}", "set monitoring.enabled"],
    ["monitoring: {enabled: false, receiver: {slackConfigs: []}}", "set monitoring.enabled"],
    ["monitoring: {enabled: true, receiver: {webhookConfigs: [{url: 'https://example.com'}]}}", "put it into a Secret"],
    ["{config: {metrics-secure: false}, monitoring: {enabled: true}}", "set prometheus.namespace"],
  ])("reject %s", async (values, message) => {
    await expect(template("-f", fileWith(values))).rejects.toThrow(message);
  });

  test("give a Slack receiver a text, a preview and resolutions, unless it has its own settings", async () => {
    const own = { channel: "b", text: "own", sendResolved: false };
    const values = { monitoring: { enabled: true, receiver: { slackConfigs: [{ channel: "a" }, own] } } };
    const objects = objectsOf(await template("-f", fileWith(JSON.stringify(values))));
    const [onCall] = objects.find(({ kind }) => kind === "AlertmanagerConfig")?.["spec"].receivers ?? [];
    const summary = expect.stringContaining(".Annotations.summary");
    expect(onCall.slackConfigs).toMatchObject([{ text: summary, fallback: summary, sendResolved: true }, own]);
    expect(onCall.slackConfigs.map((config) => "mrkdwnIn" in config)).toEqual([true, false]);
  });

  test.each([[[]], [["--is-upgrade"]]])("yield the rules for a receiver without a lookup, with %j", async (flags) => {
    const objects = objectsOf(await template("-f", fileWith("monitoring: {receiver: {slackConfigs: [{}]}}"), ...flags));
    expect(objects.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["PrometheusRule", "ServiceMonitor"]));
  });

  test.each([
    ["podMonitor=false", "stalewatch-scraper", ["ClusterRoleBinding", "Secret", "ServiceAccount"]],
    ["podMonitor=true", "stalewatch-scraper", ["ClusterRoleBinding", "Secret", "ServiceAccount"]],
    ["tokenSecret=own", "own", []],
  ])("with %s, send the token in the Secret %s", async (value, name, kinds) => {
    const objects = objectsOf(await template(`--set=monitoring.enabled=true,monitoring.${value}`));
    const { endpoints, podMetricsEndpoints } = objects.find(({ kind }) => kind.endsWith("Monitor"))?.["spec"] ?? {};
    expect(endpoints ?? podMetricsEndpoints).toMatchObject([
      { authorization: { credentials: { name, key: "token" } } },
    ]);
    const created = objects.filter(({ metadata }) => metadata.name === "stalewatch-scraper");
    expect(created.map(({ kind }): string => kind).toSorted()).toEqual(kinds);
  });

  test("still let prometheus.serviceAccount read /metrics", async () => {
    const objects = objectsOf(await template("--set=prometheus.namespace=a,prometheus.serviceAccount=b"));
    expect(objects).toContainEqual(
      expect.objectContaining({
        roleRef: expect.objectContaining({ name: "stalewatch-metrics-reader" }),
        subjects: [{ kind: "ServiceAccount", namespace: "a", name: "b" }],
      }),
    );
  });

  test("give PagerDuty the summary as its title", async () => {
    const values = "monitoring: {enabled: true, receiver: {pagerdutyConfigs: [{routingKey: {name: a, key: b}}]}}";
    const objects = objectsOf(await template("-f", fileWith(values)));
    const [onCall] = objects.find(({ kind }) => kind === "AlertmanagerConfig")?.["spec"].receivers ?? [];
    expect(onCall.pagerdutyConfigs).toMatchObject([{ description: expect.stringContaining(".Annotations.summary") }]);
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
      /found no Prometheus.*set monitoring.labels/s,
    );
  });

  test("say there what Alertmanager needs, even if the values describe Prometheus completely", async () => {
    const values =
      "monitoring.enabled=true,monitoring.labels.release=stack,prometheus.namespace=a,prometheus.serviceAccount=b";
    const type = "--api-versions=monitoring.coreos.com/v1alpha1/AlertmanagerConfig";
    const [monitor] = objectsOf(await template(`--set=${values}`, type, "-s", "templates/monitor.yaml"));
    expect(monitor?.metadata.annotations?.["stalewatch.dev/notes"]).toMatch(
      /monitoring.alertmanagerNamespace.*alertmanagerConfigMatcherStrategy.*program_id/s,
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
