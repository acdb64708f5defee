import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { alertmanagerFile, type RuleFile, ruleFile } from "../../../src/alerting/index.ts";
import { dashboardFiles } from "../../../src/dashboards/index.ts";
import { promtoolMissing, promtoolOn } from "../../alerting/promtool.ts";
import { stalewatch } from "../run-command.ts";
import { fileOf } from "../../cluster/sources/files.ts";

const CONFIG = `
selector: '{job="stalewatch", env=~"a|b"}'
controller-selector: job="operator"
cluster-label: site
namespace-label: exported_namespace
grafana-url: https://grafana.test/
runbook-url: https://wiki.test/runbooks
label: [team=platform]
severity: [StalewatchCacheStalled=warning, StalewatchJobFailed=off]
threshold: [StalewatchCacheStalled=10m]
for: [StalewatchCacheStalled=90s]
`;

const containing = (text: string): unknown => expect.stringContaining(text);
const usageError = (text: string) => ({ code: 2, out: "", err: containing(text) });

describe("stalewatch rules", () => {
  it("prints the rules without placeholder addresses", async () => {
    const { code, out, err } = await stalewatch("rules");
    expect([code, parse(out), err]).toEqual([0, ruleFile(), ""]);
    // A next step that runs in the sidecar's pod has a loopback address.
    expect(out).not.toMatch(/_url|https?:(?!\/\/127\.0\.0\.1:)|example/);
  });

  it("prints only the rules that need no sidecar", async () => {
    const { out } = await stalewatch("rules", "--controller-only");
    expect(parse(out)).toEqual(ruleFile({ controllerOnly: true }));
    expect(out).not.toContain("StalewatchDown");
  });

  it("prints a PrometheusRule", async () => {
    const { out } = await stalewatch("rules", "--operator", "--cluster-label", "site");
    expect(parse(out)).toMatchObject({ kind: "PrometheusRule", spec: ruleFile({ clusterLabel: "site" }) });
  });

  it("prints the configuration of Alertmanager with the label of the cluster in every group and inhibition", async () => {
    const file = await stalewatch("rules", "--alertmanager", "--config", fileOf(CONFIG));
    expect(parse(file.out)).toEqual(alertmanagerFile({ clusterLabel: "site" }));
    const object = await stalewatch("rules", "--alertmanager", "--operator", "--config", fileOf(CONFIG));
    expect(parse(object.out)).toMatchObject({ kind: "AlertmanagerConfig" });
    expect(object.out).toMatch(/^# .*OnNamespaceExceptForAlertmanagerNamespace/m);
    for (const { out } of [file, object]) {
      expect(new Set(out.match(/(?<=(?:equal|group_by|groupBy): \[ )\w+/g))).toEqual(new Set(["site"]));
    }
  });

  it("lists a label once for Alertmanager, and quotes one that YAML 1.1 takes for a boolean", async () => {
    expect((await stalewatch("rules", "--alertmanager", "--cluster-label", "job")).out).not.toMatch(/\[ job,.* job\b/);
    expect((await stalewatch("rules", "--alertmanager", "--cluster-label", "no")).out).toContain('equal: [ "no" ]');
  });

  it("applies the settings of a file", async () => {
    const { out } = await stalewatch("rules", "--config", fileOf(CONFIG));
    const rules = (parse(out) as RuleFile).groups.flatMap((group) => group.rules);
    expect(rules.find(({ record }) => record === "target:stalewatch_high_lag_seconds:max")).toMatchObject({
      expr: containing('{job="stalewatch", env=~"a|b"}\n) > 600'),
    });
    expect(rules.find(({ alert }) => alert === "StalewatchCacheStalled")).toMatchObject({
      expr: containing("target:stalewatch_high_lag_seconds:max"),
      for: "90s",
      labels: { severity: "warning", team: "platform" },
      annotations: {
        runbook_url: "https://wiki.test/runbooks/StalewatchCacheStalled.md",
        dashboard_url: containing("https://grafana.test/d/stalewatch-controllers?"),
      },
    });
    expect(out).not.toContain("alert: StalewatchJobFailed");
  });

  it("keeps the spelling of labels", async () => {
    const config = fileOf("label:\n  page: yes\n  version: 1.10\n  a: True\n  b:\n  teams: a,b=c\n");
    const { out } = await stalewatch("rules", "--operator", "--config", config);
    expect(out.replaceAll(/\n +/g, "; ")).toContain('page: "yes"; version: "1.10"; a: "True"; b: ""; teams: a,b=c;');
  });

  it("prints no PrometheusRule that is too large for Kubernetes", async () => {
    const label = `--label=a=${"b".repeat(100_000)}`;
    expect(await stalewatch("rules", "--operator", label)).toEqual(usageError("larger than 1 MiB"));
  });

  const RANGE = "{{ range $i, $x := $labels }}{{ $x }},{{ end }}";
  const PRINT = '{{ printf "}},b=%s" $value }}';
  const NEWER = "{{ with now }}a{{ else with toDuration 1 }}b{{ end }}";
  it.each([
    ["a=1,b=2,", { a: "1", b: "2" }],
    ["a=1,2, b=", { a: "1,2", b: "" }],
    [`a=${RANGE},c=${PRINT}`, { a: RANGE, c: PRINT }],
    [`a=${NEWER}`, { a: NEWER }],
    ["a={{ $value | functionOfTomorrow }}", { a: "{{ $value | functionOfTomorrow }}" }],
    ["a={{- /* it's {{ */ -}} }} {", { a: "{{- /* it's {{ */ -}} }} {" }],
  ])("reads --label %s", async (label, labels) => {
    const { groups } = parse((await stalewatch("rules", "--label", label)).out) as RuleFile;
    const { severity: _, ...own } = groups.flatMap(({ rules }) => rules).find(({ alert }) => alert)?.labels ?? {};
    expect(own).toEqual(labels);
  });

  it.skipIf(promtoolMissing)("prints rules that promtool accepts", async () => {
    const { out } = await stalewatch("rules", "--config", fileOf(CONFIG));
    expect(promtoolOn(out, ["check", "rules", "--lint-fatal"])).toBe("");
  });

  it.skipIf(promtoolMissing)("turns any key of --owner-labels into a label that promtool accepts", async () => {
    const { out } = await stalewatch("rules", "--owner-labels", "team,app.kubernetes.io/name,3scale,group,on,team");
    for (const name of ["team", "app_kubernetes_io_name", "_3scale"])
      expect(out).toContain(`"${name}", "$1", "label_${name}"`);
    expect(promtoolOn(out, ["check", "rules", "--lint-fatal"])).toBe("");
  });

  it("groups by the names that the keys of --owner-labels have in alerts", async () => {
    const { out } = await stalewatch("rules", "--alertmanager", "--owner-labels", "example.com/team");
    expect(out).toContain("program_id, example_com_team ]");
    expect(out).not.toContain("example.com/team");
  });

  it.each([
    ["severity: [StalewatchJobStuk=info]", "StalewatchJobStuck"],
    ["threshold: [image-pull=5m]", "unknown alert"],
    ["selectr: a", "selectr"],
    ["severity: [StalewatchDown=page]", "critical"],
    ["severity: [StalewatchDown]", "NAME=VALUE"],
    ["threshold: [StalewatchCacheStalled=5parsecs]", "5parsecs"],
    ["threshold: [StalewatchStaleSkips=20]", "StalewatchStaleSkips"],
    ["threshold: [StalewatchDown=1]", "has no threshold"],
    ["for: [StalewatchDown=5parsecs]", "5parsecs"],
    ["label: [severity=page]", "use --severity"],
    ["label: {a: {b: c}}", "use a single value for each name"],
    ["label: {team: '{{ oops'}", "Go template: {{ has no }}"],
    ["label: {team: '{{ $value }} {{ $value }'}", "Go template: {{ has no }}"],
    ["label: {team: '{{ $value {{ $value }}'}", "Go template: {{ has no }}"],
    [`label: {team: '{{ print "}}"'}`, "Go template: {{ has no }}"],
    ["label: {team: '{{/* }} */'}", "Go template: {{ has no }}"],
    ["label: {__name__: a}", "Prometheus reserves"],
    ["for: {StalewatchDown: 3000000h}", "below 292 years"],
    ["owner-labels: [team, severity]", "alerts already have the label severity"],
    ["owner-labels: [namespace]", "alerts already have the label namespace"],
    ["owner-labels: [owner-name]", "alerts already have the label owner_name"],
    ["owner-labels: [team=a]", "use Kubernetes label keys"],
    ["owner-labels: [inf]", "inf is a PromQL keyword"],
    ["owner-labels: [a.b, a-b]", "a.b and a-b both become the label a_b"],
    ["owner-labels: a,b,c,d,e,f,g,h,i,j,k", "use at most 10 labels"],
    ["{owner-labels: team, label: {team: a}}", "--owner-labels and --label both use the label team"],
    ["{owner-labels: site, cluster-label: site}", "--owner-labels and --cluster-label both use the label site"],
    ["cluster-label: k8s.cluster", "use a label name"],
    ["grafana-url: grafana.test", "use an http or https address"],
    ["grafana-url: https://user@grafana.test", "without a user"],
  ])("rejects %s", async (config, message) => {
    expect(await stalewatch("rules", "--config", fileOf(config))).toEqual(usageError(message));
  });
});

const configMap = (name: string, file: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name,
    labels: { grafana_dashboard: "1" },
    annotations: { "kustomize.toolkit.fluxcd.io/substitute": "disabled" },
  },
  data: { [file]: dashboardFiles()[file] },
});

describe("stalewatch dashboards", () => {
  it.each(["jobs", "controllers", "sync-period"])("prints the dashboard %s", async (name) => {
    expect(await stalewatch("dashboards", name)).toEqual({
      code: 0,
      out: dashboardFiles()[`stalewatch-${name}.json`],
      err: "",
    });
  });

  it("prints a ConfigMap for each dashboard", async () => {
    const { out } = await stalewatch("dashboards");
    expect(out.split(/^---\n/m).map((document) => parse(document))).toEqual([
      configMap("stalewatch-dashboards", "stalewatch-jobs.json"),
      configMap("stalewatch-dashboards-controllers", "stalewatch-controllers.json"),
      configMap("stalewatch-dashboards-sync-period", "stalewatch-sync-period.json"),
    ]);
    expect(out).not.toMatch(/https?:/);
  });

  it("reads the same file as stalewatch rules", async () => {
    const { out } = await stalewatch("dashboards", "jobs", "--config", fileOf(CONFIG));
    expect(out.replaceAll("\\", "")).toContain('{site=~"$cluster", exported_namespace=~"$namespace", ${sidecars:raw}}');
    expect(JSON.parse(out).templating.list.slice(-2)).toMatchObject([
      { type: "constant", name: "sidecars", query: 'job="stalewatch", env=~"a|b"' },
      { type: "constant", name: "programs", query: 'job="operator"' },
    ]);
    expect(out).not.toMatch(/object_namespace|[({]cluster\b(?!:queryparam)/);
  });

  it("rejects an unknown dashboard", async () => {
    expect(await stalewatch("dashboards", "nodes")).toEqual(usageError("unknown dashboard"));
  });
});

describe.each(["rules", "dashboards"])("stalewatch %s --selector", (command) => {
  it.each([
    "job",
    "job=a",
    'job="a',
    "{}",
    'a="b"} or x{c="d"',
    'a="b"} #',
    'a="b" c="d"',
    'job=~"*"',
    'job=~"(?!test).*"',
    "job=~'('",
    '"up"',
    'job!~"(a"',
    '__name__="up"',
  ])("rejects %s", async (selector) => {
    expect(await stalewatch(command, "--selector", selector)).toEqual(usageError("use PromQL label matchers"));
  });

  it.each(['job="(*"', 'job=~"(?i)a.*"', String.raw`job=~"a\\(",`, '"k8s.pod"=~"(?<a>b)"'])(
    "accepts %s",
    async (selector) => {
      expect(await stalewatch(command, "--selector", selector)).toMatchObject({ code: 0, err: "" });
    },
  );
});
