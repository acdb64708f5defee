import { parser } from "@prometheus-io/lezer-promql";
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../src/alerting/index.ts";
import { measureWithPrometheus, type PromQuery, rankControllers } from "../../src/tune/index.ts";
import { quietQueues } from "../../src/tune/processes.ts";
import { samplesOf } from "../tune/fake-prometheus.ts";
import { scrapes } from "../tune/scrapes.ts";
import { parseQuery } from "./promql.ts";
import { PORTABLE, shippedQueries } from "./shipped-queries.ts";

/** Functions and aggregations from before Prometheus 2.27. Before you add one, check that the engines in docs/reference/alerts.md have it. */
const SHARED = new Set(
  `abs absent absent_over_time avg avg_over_time bottomk ceil changes clamp_max clamp_min count count_over_time deriv floor group
  histogram_quantile increase label_join label_replace last_over_time max max_over_time min min_over_time rate resets round scalar
  sort_desc sum sum_over_time time timestamp topk vector`.split(/\s+/),
);

/** Returns what another engine may reject. */
function unsharedIn(query: string): string[] {
  const { errors, selectors } = parseQuery(query);
  const found = [...errors, ...selectors.filter(({ metric }) => metric === "").map(() => "a selector without a name")];
  // VictoriaMetrics continues a series on the left that has ended with the values from the right, under the labels of the left.
  found.push(...(query.match(/\bor\s+(?:on|ignoring)\b/g) ?? []));
  parser.parse(query).iterate({
    enter({ name, from, to }) {
      const text = query.slice(from, to);
      if (/^(?:FunctionIdentifier|AggregateOp)$/.test(name) && !SHARED.has(text)) found.push(text);
    },
  });
  return found;
}

describe("unsharedIn", () => {
  it.each([
    ["sum(rate(a[5m]))", []],
    ["sum(histogram_avg(a))", ["histogram_avg"]],
    ["a or on (job) b", ["or on"]],
    ["limitk(1, a)", ["limitk"]],
    ['{__name__=~"a|b"}', ["a selector without a name"]],
  ])("checks %s", (query, found) => {
    expect(unsharedIn(query)).toEqual(found);
  });
});

describe("rules and dashboards", () => {
  it.each([[["team"]], [["team", "app"]]])(
    "use only the PromQL that engines share, with the owner labels %j",
    (ownerLabels) => {
      expect(shippedQueries({ ...PORTABLE, ownerLabels }).flatMap(unsharedIn)).toEqual([]);
    },
  );

  it("use no other PromQL by default", () => {
    expect(shippedQueries({}).flatMap(unsharedIn)).toEqual([]);
    expect(shippedQueries({})).not.toEqual(shippedQueries(PORTABLE));
  });

  it("still read classic histograms if native ones are off", () => {
    const [without, usual] = [PORTABLE, {}].map((settings) => {
      return shippedQueries(settings).flatMap((query) => query.match(/_seconds_(?:sum|count|bucket)/g) ?? []);
    });
    expect(without).toEqual(usual);
  });
});

it("tune uses only the PromQL that engines share", async () => {
  const history = scrapes(200, () => ({ adds: 60, workSeconds: 30, depth: 3_000 }));
  const queries: string[] = [];
  const query: PromQuery = (promql, at = history.at(-1)?.atSeconds ?? 0) => {
    queries.push(promql);
    const samples = samplesOf(promql, at, history);
    return Promise.resolve(samples.length > 0 ? [{ labels: { name: "orders", pod: "orders-0" }, samples }] : []);
  };
  const options = { query, selector: 'job="shop"', historySeconds: 86_400 };
  await rankControllers({}, options);
  await quietQueues(options);
  await measureWithPrometheus("orders", {}, options);
  await measureWithPrometheus("gone", {}, { ...options, query: (promql) => query(promql, -1_000) });
  expect(queries.join()).toMatch(/stalewatch_work_seconds_total.*ALERTS.*container_cpu/);
  expect(queries.flatMap(unsharedIn)).toEqual([]);
});

it("gives a query no label that an alert may lack without a default, because vmalert has nil for a label that an alert lacks", () => {
  const rules = ruleFile().groups.flatMap((group) => group.rules);
  const templates = rules.flatMap(({ annotations = {} }) => Object.values(annotations)).join("");
  const safe = /\(or \$labels\.\w+ "(?:\.\*)?"\)|\$labels\.(?:owner_kind|owner_name|check|cause|target|program)\b/g;
  const values = templates.match(/(?<=printf `[^`]*`).*?(?=\| query)/g) ?? [];
  expect(new Set(values.map((text) => text.replaceAll(safe, "").trim()))).toEqual(new Set([""]));
});

it("compares no recorded series with its last minute, because in vmalert both are the same sample", () => {
  const expressions = ruleFile().groups.flatMap(({ rules }) => rules.map(({ expr }) => expr));
  const shifted = expressions.flatMap((expr) => expr.match(/[\w:]+(?= offset 1m\b)/g) ?? []);
  expect(shifted.filter((metric) => metric.includes(":"))).toEqual([]);
});

it("omits keep_firing_for and nothing else if it is off", () => {
  const without = JSON.stringify(ruleFile(), (key, value: unknown) => (key === "keep_firing_for" ? undefined : value));
  expect(JSON.stringify(ruleFile({ keepFiringFor: false }))).toBe(without);
  expect(JSON.stringify(ruleFile())).not.toBe(without);
});
