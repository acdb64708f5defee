// The limits that keep the rules short enough to review, and cheap enough for an engine that sends each query by HTTP.
import { parser } from "@prometheus-io/lezer-promql";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { yamlOf } from "../../../src/cli/rules-yaml.ts";
import { type RuleFile, ruleFile, type RuleSettings } from "../../../src/alerting/index.ts";
import { EXPECTED } from "../../../src/alerting/rules/availability.ts";
import { INSTALLED } from "../../../src/alerting/rules/jobs.ts";
import { datedAlerts } from "../evaluate.ts";
import { parseQuery } from "../promql.ts";
import { promtoolMissing } from "../promtool.ts";
import { cases, seriesOf, withLabels } from "../scenarios.ts";

const SETTINGS: readonly RuleSettings[] = [{}, { ownerLabels: ["team"] }, { controllerOnly: true }];

describe.each(SETTINGS)("the rules with the settings %j", (settings) => {
  const file = ruleFile(settings);
  const rules = file.groups.flatMap((group) => group.rules);
  const templates = rules.map(({ alert, annotations = {} }) => ({ alert, text: Object.values(annotations).join("") }));

  it("have at most 1,000 characters of templates in an alert, unless it has a step for each reason or asks its sidecar", () => {
    for (const { alert, text } of templates) {
      const limit = alert === "StalewatchWatchStalled" ? 3_000 : text.includes(" --sidecar ") ? 1_550 : 1_000;
      expect.soft(text.length, alert).toBeLessThanOrEqual(limit);
    }
  });

  it("run at most one query for an alert, and none for the sidecar's messages without a sidecar", () => {
    for (const { alert, text } of templates) {
      expect.soft(text.match(/\bquery\b/g)?.length ?? 0, alert).toBeLessThanOrEqual(1);
      expect.soft(settings.controllerOnly === true && text.includes("finding_info"), alert).toBe(false);
    }
  });

  it("have at most 20 rules in a group, as Mimir requires", () => {
    expect(file.groups.filter((group) => group.rules.length > 20).map(({ name }) => name)).toEqual([]);
  });

  it("empty no label of an alert, because older vmalert keeps its value", () => {
    expect(rules.filter(({ labels = {} }) => Object.values(labels).includes(""))).toEqual([]);
  });

  it("are printed with a comment above each, and with a block as expression", () => {
    const text = yamlOf(file);
    const commented = text.matchAll(/# .*\.\n *- (?:alert|record): (\S+)\n *expr: \|-\n/g);
    expect(Array.from(commented, ([, name]) => name)).toEqual(rules.map(({ alert, record }) => alert ?? record));
    expect(parse(text)).toEqual(file);
  });
});

/** Returns an alert's expression without the clause from kept-alerts.ts, which has the same form in each alert. */
function conditionOf(expr: string): string {
  return /^max by \(.*\) \(\n([^]*)\n {2}or -2 \* ALERTS\{/.exec(expr)?.[1]?.trim() ?? expr;
}

describe("the rules that alerts need", () => {
  const { groups } = ruleFile();
  const rules = groups.flatMap((group) => group.rules);

  const records = new Map(rules.flatMap(({ record, expr }) => (record ? [[record, expr] as const] : [])));
  const expressions = rules.filter(({ alert }) => alert).map(({ expr }) => expr);

  function sizeWithRecords(expr: string): number {
    // A set also visits what is added while it's being iterated.
    const texts = new Set([expr]);
    for (const text of texts)
      for (const { metric } of parseQuery(text).selectors) texts.add(records.get(metric) ?? text);
    return [...texts].reduce((sum, text) => sum + text.replaceAll(/\s+/g, " ").length, 0);
  }

  it("have at most 2,000 characters in the median condition and 4,500 in the longest, with every record that it reads", () => {
    const sizes = expressions.map((expr) => sizeWithRecords(conditionOf(expr))).toSorted((a, b) => a - b);
    expect(sizes[Math.floor(sizes.length / 2)]).toBeLessThanOrEqual(2_000);
    expect(sizes.at(-1)).toBeLessThanOrEqual(4_500);
  });

  it("add at most 1,000 characters to keep an alert firing, which a reviewer only has to read once", () => {
    for (const expr of expressions) {
      expect.soft(sizeWithRecords(expr) - sizeWithRecords(conditionOf(expr)), expr).toBeLessThanOrEqual(1_000);
    }
  });

  it("derive a workload from a pod's name in one place", () => {
    expect(rules.filter(({ expr }) => expr.includes("aeiouy"))).toHaveLength(1);
  });

  it("read neither other alerts nor their own past, except for the time of the installation and the operators that should be running", () => {
    const recorded = rules.map(({ record }) => (record === INSTALLED || record === EXPECTED ? undefined : record));
    for (const { alert, record, expr } of rules) {
      const position = record === undefined ? recorded.length : rules.findIndex((rule) => rule.record === record);
      const forbidden = new Set(["ALERTS", "ALERTS_FOR_STATE", ...recorded.slice(position)]);
      const read = parseQuery(expr)
        .selectors.filter(({ matchers: [first] }) => first?.label !== "alertname" || first.value !== alert)
        .map(({ metric }) => metric);
      expect
        .soft(
          read.filter((metric) => forbidden.has(metric)),
          alert ?? record,
        )
        .toEqual([]);
    }
  });

  it("name the labels of each match between a scraped and a recorded series, to which a ruler may add its own", () => {
    for (const { alert, record, expr } of rules) expect.soft(unnamedMatches(expr), alert ?? record).toEqual([]);
    expect(unnamedMatches("a:b:c / sum(d)")).toHaveLength(1);
    expect(unnamedMatches("a:b:c / on (job) sum by (job) (d) > 1")).toEqual([]);
  });
});

/**
 * Returns the operations between two vectors that lack `on`, and read both scraped and recorded series. Two sums
 * have only the labels that they name. `or` has none, because of VictoriaMetrics.
 */
function unnamedMatches(query: string): string[] {
  const found: string[] = [];
  parser.parse(query).iterate({
    enter({ name, node, from, to }) {
      if (name !== "BinaryExpr" || node.getChild("Or") || node.getChild("MatchingModifierClause")?.getChild("On"))
        return;
      const operands = [node.firstChild, node.lastChild].map((operand) => query.slice(operand.from, operand.to));
      const metrics = operands.map((operand) => parseQuery(operand).selectors.map(({ metric }) => metric));
      const areVectors = metrics.every((names) => names.length > 0);
      const kinds = new Set(metrics.flat().map((metric) => metric.includes(":")));
      const areAggregated = operands.every((operand) => /^\(?sum by/.test(operand));
      if (areVectors && !areAggregated && kinds.size > 1) found.push(query.slice(from, to));
    },
  });
  return found;
}

/** The end of a text that lacks its last part, or a gap where a part is missing. */
const BROKEN = /\b(?:of|by|for)(?:$|[.:])|: ?(?:$|\.)| $|^[ .]| {2}| [.,]|\(\)|<no value>|<error|%!/;

it.each([
  ["a has a stalled cache of ", true],
  ["a has a stalled cache of", true],
  ["By check: . They raise no alerts.", true],
  ["a has a stalled cache", false],
  ["By check: 1 image-pull. They raise no alerts.", false],
])("finds out if %j breaks off", (text, isBroken) => {
  expect(BROKEN.test(text)).toBe(isBroken);
});

/** Lets each query of a template return nothing, as in the rules that Grafana manages. */
function withoutResults(file: RuleFile): RuleFile {
  const json = JSON.stringify(file, (key, value: unknown) => {
    if (typeof value !== "string" || !["summary", "description"].includes(key)) return value;
    return value.replaceAll(/printf `([^`]*)`/g, "printf `($1) > Inf`");
  });
  return JSON.parse(json) as RuleFile;
}

it.skipIf(promtoolMissing)(
  "has whole texts that name the object if no query returns anything",
  { timeout: 180_000 },
  () => {
    const series = cases.flatMap((one) => withLabels(seriesOf(one), { cluster: one.alert }));
    const minutes = Object.fromEntries(cases.map(({ alert, minutes: [fires] }) => [alert, fires]));
    const rendered = datedAlerts(withoutResults(ruleFile({ ownerLabels: ["team"] })), series, minutes);
    expect(rendered).toHaveLength(cases.length);
    for (const { summary = "", description = "", owner_name, check, cause, target, program, job } of rendered) {
      for (const text of [summary, description]) expect.soft(text).not.toMatch(BROKEN);
      for (const name of [owner_name, check, cause, target, program, job]) expect.soft(summary).toContain(name ?? "");
      expect.soft(summary).not.toMatch(/as of|(?:cache|watch) of /);
    }
  },
);
