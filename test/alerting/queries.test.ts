import type { Dashboard, Panel, RowPanel } from "@grafana/grafana-foundation-sdk/dashboard";
import { beforeAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { MetricDefinition } from "../../src/library/base/index.ts";
import { LISTED, NAMES, ruleFile, SKIPS, WATCHED } from "../../src/alerting/index.ts";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { panelsOf } from "../dashboards/dashboard-panels.ts";
import { exportedFamilies, filledIn, foreignFamilies, parseQuery, unknownIn, variableQuery } from "./promql.ts";
import { promtoolMissing, promtoolOn } from "./promtool.ts";

interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly legendFormat?: string;
  readonly exemplar?: boolean;
  readonly range?: boolean;
  readonly interval?: string;
  readonly datasource?: { uid: string };
}

let families: ReadonlyMap<string, MetricDefinition["labels"]>;

beforeAll(async () => {
  families = await exportedFamilies();
});

function targetsOf(panel: Panel): Target[] {
  return (panel.targets ?? []) as unknown as Target[];
}

describe("unknownIn", () => {
  it.each([
    ["sum(nothing_total)", ["metric nothing_total"]],
    ['stalewatch_reconciles_total{result="skiped"}', ['value result="skiped" of stalewatch_reconciles_total']],
    ['stalewatch_reconciles_total{result=~"error|fatal"}', ['value result="fatal" of stalewatch_reconciles_total']],
    ['stalewatch_reconciles_total{outcome="x"}', ["label outcome of stalewatch_reconciles_total"]],
    ["sum by (verdict) (stalewatch_reconciles_total)", ["label verdict"]],
    ['sum by (verdict) (label_replace(stalewatch_reconciles_total, "verdict", "$1", "result", "(.+)"))', []],
    ["sum by (controller) (rate(stalewatch_reconciles_total[5m]))", []],
    [
      'workqueue_queue_duration_seconds_bucket{le="101"}',
      ['value le="101" of workqueue_queue_duration_seconds_bucket'],
    ],
  ])("checks %s", (query, unknown) => {
    expect(unknownIn(query, families)).toEqual(unknown);
  });

  it("reports a syntax error", () => {
    expect(parseQuery('rate(stalewatch_reconciles_total{result="x"[5m])').errors).not.toEqual([]);
  });
});

describe("rules", () => {
  const rules = ruleFile().groups.flatMap((group) => group.rules);

  it("only use exported metrics and labels, also in their templates", () => {
    const known = new Map([...families, ...foreignFamilies]);
    known.set("ALERTS", {
      alertname: "open",
      alertstate: ["pending", "firing"],
      severity: "open",
      program: "open",
      controller: "open",
      target: "open",
      cause: "open",
      store: "open",
      program_id: "open",
    });
    // The rules about the API server, about skips and about queues add these labels.
    known.set("stalewatch_cache_state", { ...known.get("stalewatch_cache_state"), problem: "open", program: "open" });
    known.set("workqueue_depth", { ...known.get("workqueue_depth"), severity: "open" });
    for (const { record, expr } of rules) {
      // A recorded series has at most the labels of its sources, and those that it sets.
      const labels = parseQuery(expr).selectors.flatMap(({ metric }) => Object.entries(known.get(metric) ?? {}));
      const added = Array.from(
        expr.matchAll(/"(target|alias|program|program_id|owner_name|namespace|workload|exported|sidecar)", "/g),
        ([, name = ""]) => [name, "open"] as const,
      );
      if (record) known.set(record, Object.fromEntries([...added, ...labels.toReversed()]));
    }
    for (const { record, alert, expr, annotations = {} } of rules) {
      const lookups = Object.values(annotations)
        .join("")
        .matchAll(/`(.*?)`/g);
      const queries = [expr, ...Array.from(lookups, ([, query = ""]) => query.replaceAll("%q", '""'))];
      expect
        .soft(
          queries.flatMap((query) => unknownIn(query, known)),
          record ?? alert,
        )
        .toEqual([]);
    }
  });
});

describe.each(Object.entries(dashboardFiles()))("%s", (file, json) => {
  const dashboard = JSON.parse(json) as Dashboard;
  const panels = panelsOf(dashboard) as Panel[];
  const rows = (dashboard.panels ?? []).filter((panel): panel is RowPanel => panel.type === "row");
  const queries = panels.flatMap((panel) =>
    targetsOf(panel).map(({ expr, refId }) => [`${panel.title} ${refId}`, expr] as const),
  );

  it.each(queries)("%s only uses exported metrics and labels", (name, expr) => {
    const ofAlerts = ["alertname", "program", "program_id", "controller", "target", "severity"].map((name) => [
      name,
      "open",
    ]);
    const alerts = { ...Object.fromEntries(ofAlerts), alertstate: ["pending", "firing"] };
    const known = new Map([...families, ...foreignFamilies]).set("ALERTS", alerts);
    for (const record of [NAMES, LISTED]) known.set(record, { program: "open", program_id: "open" });
    known.set(WATCHED, {});
    known.set(SKIPS, { ...known.get("stale_sync_skips_total"), cached_kind: "open" });
    // A series without the label only matches while all controllers are selected, which is how that filter hides it.
    const withoutFilter = /^Pro(grams|blems)/.test(name) ? expr.replaceAll(', controller=~"$controller"', "") : expr;
    expect(unknownIn(filledIn(withoutFilter), known)).toEqual([]);
  });

  it.skipIf(promtoolMissing)("has queries that are valid for promtool", () => {
    const rules = queries.map(([, expr], at) => ({ record: `panel:query_${at}`, expr: filledIn(expr) }));
    expect(promtoolOn(stringify({ groups: [{ name: "panels", rules }] }), ["check", "rules", "--lint=none"])).toBe("");
  });

  it("uses the selected data source for all queries", () => {
    for (const panel of panels) {
      expect(panel.datasource?.uid).toBe("${datasource}");
      expect(targetsOf(panel).filter(({ datasource }) => datasource)).toEqual([]);
    }
    expect(dashboard.templating?.list?.[0]).toMatchObject({
      name: "datasource",
      type: "datasource",
      query: "prometheus",
      current: { text: "default", value: "default" },
    });
  });

  it("has a fixed uid, is editable, and links to the other dashboards", () => {
    expect(dashboard).toMatchObject({
      uid: file.replace(".json", ""),
      tags: ["stalewatch", "kubernetes"],
      editable: true,
    });
    const others = ["jobs", "controllers", "sync-period"].filter((name) => !file.includes(name));
    // The namespace of a Job would hide the programs of other namespaces.
    const links = others.map((name) => {
      const includeVars = name !== "jobs" && !file.includes("jobs");
      const query = includeVars ? "" : `?\${datasource:queryparam}&\${cluster:queryparam}`;
      return { url: `/d/stalewatch-${name}${query}`, includeVars, keepTime: true };
    });
    expect(dashboard.links).toMatchObject(links);
  });

  it("shows its links and annotations outside of the overflow menu", () => {
    const withStatusPage = dashboardFiles({ statusUrl: "https://status.test" })[file] ?? "";
    const { links = [], annotations } = JSON.parse(withStatusPage) as Dashboard;
    const controls = [...links, ...(annotations?.list ?? [])];
    expect(new Set(controls.map(({ placement }) => placement))).toEqual(new Set([undefined]));
  });

  it("uses only a label that every result has in the text of annotations, and others as tags", () => {
    for (const { name, titleFormat, textFormat, tagKeys } of dashboard.annotations?.list ?? []) {
      const [label, tags] =
        name === "Rollouts" ? ["program", "cluster,namespace"] : ["alertname", "cluster,namespace,program,target"];
      expect(new Set(`${titleFormat} ${textFormat}`.match(/\{\{.*?\}\}/g))).toEqual(new Set([`{{${label}}}`]));
      expect(tagKeys).toBe(tags);
    }
  });

  it("paints only the graph of the lag red during an alert", () => {
    const lag = panels.filter(({ title }) => title === "Lag, at least").map(({ id }) => [id]);
    expect(
      (dashboard.annotations?.list ?? [])
        .filter(({ iconColor }) => iconColor === "red")
        .map(({ filter }) => filter?.ids),
    ).toEqual(lag);
  });

  it("has a step of at least a minute in graphs, and nothing else that depends on the zoom", () => {
    for (const panel of panels) {
      for (const { expr, interval, range } of targetsOf(panel)) {
        if (range) expect(interval).toBe("1m");
        else expect(expr).not.toContain("$__");
        // A shorter range may hold only one scrape.
        expect(expr).not.toMatch(/\[(\d+s|[1-4]m)\]/);
      }
    }
  });

  it("asks for exemplars only in the first query of a panel, because Grafana ignores those of a repeated histogram", () => {
    expect(panels.flatMap((panel) => targetsOf(panel).slice(1)).filter(({ exemplar }) => exemplar)).toEqual([]);
  });

  it("defines the variables that it uses, from exported metrics and labels", () => {
    const variables = dashboard.templating?.list ?? [];
    expect(new Set(json.match(/(?<=\$\{?)[a-z]+/g))).toEqual(new Set(variables.map(({ name }) => name)));
    for (const variable of variables.slice(1).filter(({ name }) => name !== "pod")) {
      expect(variable).toMatchObject({ refresh: 2, allValue: ".*", includeAll: true });
      expect(unknownIn(variableQuery(variable.definition), families)).toEqual([]);
    }
  });

  it.each(panels.map((panel) => [panel.title ?? "", panel] as const))(
    "panel %s has a description, a unit, valid legends and the selected cluster",
    (title, panel) => {
      expect(title).not.toBe("");
      expect(panel.description?.length ?? 0).toBeGreaterThan(20);
      const targets = targetsOf(panel);
      const { defaults } = panel.fieldConfig ?? {};
      // The default unit of a table would also format its labels.
      if (panel.type === "table") expect(defaults?.unit).toBeUndefined();
      else expect(defaults?.unit).toBeTruthy();
      expect(new Set(targets.map(({ refId }) => refId)).size).toBe(targets.length);
      for (const { expr, legendFormat = "" } of targets) {
        if (panel.type === "timeseries")
          expect(expr).not.toMatch(/(rate|irate)\([^[]+\[(?!\$__rate_interval\]|\$__range\] @ end)/);
        const { grouping, selectors } = parseQuery(filledIn(expr));
        expect(expr.match(/cluster=~"\$cluster"/g)).toHaveLength(selectors.length);
        if (panel.type === "timeseries") expect(legendFormat).toContain("{{cluster}}");
        for (const [, label] of legendFormat.matchAll(/\{\{(\w+)\}\}/g)) expect(grouping).toContain(label);
      }
    },
  );

  it("has panels with unique ids that do not overlap", () => {
    const cells = [...rows, ...panels].flatMap(({ gridPos: { x, y, w, h } = { x: 0, y: 0, w: 0, h: 0 } }) => {
      expect(x + w).toBeLessThanOrEqual(24);
      return Array.from({ length: w * h }, (_, at) => `${x + (at % w)},${y + Math.floor(at / w)}`);
    });
    expect(new Set(cells).size).toBe(cells.length);
    const ids = [...rows, ...panels].map(({ id }) => id);
    expect(ids).not.toContain(undefined);
    expect(new Set(ids).size).toBe(ids.length);
  });
});

it("fits each dashboard into the annotation of kubectl apply, also with long settings", () => {
  const selector = `namespace=~"${"a".repeat(80)}"`;
  const labels = { clusterLabel: "k8s_cluster_name", namespaceLabel: "exported_namespace" };
  const files = dashboardFiles({ ...labels, selector, controllerSelector: selector, statusUrl: "https://status.test" });
  for (const text of Object.values(files)) {
    // kubectl writes each of these characters as an escape of six bytes.
    const annotation = JSON.stringify(text).replaceAll(/[<>&]/g, String.raw`\u0000`);
    expect(Buffer.byteLength(annotation)).toBeLessThan(255 * 1_024);
  }
});
