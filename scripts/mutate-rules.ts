// Breaks each number, comparison and matcher in the expression of every rule, and fails unless a case of test/alerting/cases/ detects it:
// npm run rules:mutate [-- PATTERN]. Requires promtool. If a mutant survives, add a variant or simplify the rule.
import { parser } from "@prometheus-io/lezer-promql";
import { isDeepStrictEqual } from "node:util";
import { renderTable } from "../src/cli/output.ts";
import { type PrometheusRule, ruleFile } from "../src/alerting/index.ts";
import { renderedAlerts } from "../test/alerting/evaluate.ts";
import type { RuleCase } from "../test/alerting/rule-case.ts";
import { alertsIn, cases, seriesOf, timedVariantsOf, variantsOf } from "../test/alerting/scenarios.ts";
import { UNDETECTABLE_MUTANTS } from "../test/alerting/undetectable-mutants.ts";

const COMPARISONS: Readonly<Record<string, readonly string[]>> = {
  Gtr: [">=", "<"],
  Gte: [">", "<"],
  Lss: ["<=", ">"],
  Lte: ["<", ">"],
  Eql: ["!="],
  Neq: ["=="],
};

const rules = ruleFile().groups.flatMap((group) => group.rules);
const nameOf = ({ alert, record }: PrometheusRule): string => alert ?? record ?? "";

/** A limit for a count means the same until it has moved by one. */
const AFTER_COUNT = /\b(?:resets|changes)\([^()]*\) [<>]=? $/;

function replacementsOf(node: string, parent: string | undefined, text: string, before: string): readonly string[] {
  const number = Number(text);
  if (node === "NumberDurationLiteral" && Number.isFinite(number)) {
    const step = number === 0 || AFTER_COUNT.test(before) ? 1 : number * 0.2;
    return [number - step, number + step].map((value) => value.toPrecision(3));
  }
  if (node === "UnquotedLabelMatcher") return brokenMatchers(text);
  return parent === "BinaryExpr" ? (COMPARISONS[node] ?? []) : [];
}

/** Matches every series, or lacks one of its values. A selector without a name must not match every series. */
function brokenMatchers(matcher: string): readonly string[] {
  const [, label, operator, value = ""] = /^(\w+)([=!~]+)"(.*)"$/.exec(matcher) ?? [];
  const values = value.split("|");
  const changed = values.map((_, index) => `${label}${operator}"${values.with(index, "mutant").join("|")}"`);
  return label === "__name__" ? changed : [`${label}=~".*"`, ...changed];
}

function mutantsOf(expr: string): readonly { change: string; expr: string }[] {
  const mutants: { change: string; expr: string }[] = [];
  parser.parse(expr).iterate({
    enter({ name, node, from, to }) {
      const [before, text] = [expr.slice(0, from), expr.slice(from, to)];
      for (const replacement of replacementsOf(name, node.parent?.name, text, before)) {
        const change = `line ${before.split("\n").length}: ${replacement} instead of ${text}`;
        mutants.push({ change, expr: before + replacement + expr.slice(to) });
      }
    },
  });
  return mutants;
}

/** Returns the alert of the case and the rules that it depends on. */
function rulesOf({ alert }: RuleCase): readonly PrometheusRule[] {
  const needed = new Set(rules.filter((rule) => rule.alert === alert));
  for (const { expr } of needed) {
    for (const rule of rules) if (expr.includes(nameOf(rule))) needed.add(rule);
  }
  return rules.filter((rule) => needed.has(rule));
}

/** Throws if the rules are invalid, so that a syntax error does not count as a detected mutant. */
function passes(ruleCase: RuleCase, evaluated: readonly PrometheusRule[]): boolean {
  const scenarios = [...variantsOf(ruleCase), ...timedVariantsOf(ruleCase)];
  const expected = scenarios.map((one) => one.expected);
  // Whether the alert notifies also depends on the alerts that inhibit it.
  const all = rules.map((rule) => evaluated.find((other) => nameOf(other) === nameOf(rule)) ?? rule);
  const file = { groups: [{ name: "mutant", rules: all }] };
  const ends = [ruleCase.minutes, ...Object.values(ruleCase.timed ?? {})].map(([, , resolves]) => resolves);
  return isDeepStrictEqual(alertsIn(scenarios, file, Math.max(...ends) + 5), expected);
}

/** The value of an alert shows only in its text. */
function keepsText(rule: PrometheusRule, expr: string): boolean {
  const own = cases.find(({ alert }) => alert === rule.alert);
  if (!own) return true;
  const mutated = rules.with(rules.indexOf(rule), { ...rule, expr });
  const file = { groups: [{ name: "mutant", rules: mutated }] };
  const [rendered] = renderedAlerts(file, seriesOf(own), { [own.alert]: own.minutes[0] });
  return rendered?.["description"] === own.description;
}

/** The case that has detected the last mutant comes first, because it often detects the next one too. */
let ordered: readonly RuleCase[] = cases;

function survives(rule: PrometheusRule, expr: string): boolean {
  const own = ordered.filter(({ alert }) => alert === rule.alert);
  const detecting = [...new Set([...own, ...ordered])].find((ruleCase) => {
    const needed = rulesOf(ruleCase);
    return needed.includes(rule) && !passes(ruleCase, needed.with(needed.indexOf(rule), { ...rule, expr }));
  });
  if (detecting) ordered = [...new Set([detecting, ...ordered])];
  return detecting === undefined && keepsText(rule, expr);
}

// Like the queries of templates, a recording rule that only a text reads decides no alert.
const deciding = new Set(cases.flatMap(rulesOf));
const selected = rules.filter((rule) => deciding.has(rule) && new RegExp(process.argv[2] ?? "").test(nameOf(rule)));
if (selected.length === 0) throw new Error(`unknown rule ${process.argv[2]}`);
const concerned = cases.filter((ruleCase) => rulesOf(ruleCase).some((rule) => selected.includes(rule)));
const failing = concerned.find((ruleCase) => !passes(ruleCase, rulesOf(ruleCase)));
if (failing) throw new Error(`the case of ${failing.alert} fails without a mutation: run npm test -- test/alerting`);

const unused = UNDETECTABLE_MUTANTS.find(({ rule, change }) => {
  const { expr = "" } = rules.find((one) => nameOf(one) === rule) ?? {};
  return !mutantsOf(expr).some((mutant) => change.test(mutant.change));
});
if (unused) throw new Error(`no mutant of ${unused.rule} matches ${unused.change}: correct undetectable-mutants.ts`);

function isUndetectable(rule: PrometheusRule, change: string): boolean {
  return UNDETECTABLE_MUTANTS.some((entry) => entry.rule === nameOf(rule) && entry.change.test(change));
}

const results = selected.map((rule, index) => {
  if (!keepsText(rule, rule.expr)) throw new Error(`the text of ${nameOf(rule)} differs without a mutation`);
  const mutants = mutantsOf(rule.expr);
  const tried = mutants.filter(({ change }) => !isUndetectable(rule, change));
  const survived = tried.filter(({ expr }) => survives(rule, expr));
  const progress = `${index + 1} of ${selected.length}: ${nameOf(rule)}`;
  console.error([progress, ...survived.map(({ change }) => `  survived: ${change}`)].join("\n"));
  return { name: nameOf(rule), mutants, skipped: mutants.length - tried.length, survived };
});
const rows = results.map(({ name, mutants, skipped, survived }) => [
  name,
  `${mutants.length}`,
  `${skipped}`,
  `${survived.length}`,
]);
const survivors = results.flatMap(({ name, survived }) => survived.map(({ change }) => `survived: ${name}, ${change}`));
const total = `${results.flatMap(({ mutants }) => mutants).length} mutants, ${survivors.length} survived`;
console.log([renderTable(["RULE", "MUTANTS", "UNDETECTABLE", "SURVIVED"], rows), ...survivors, total].join("\n"));
process.exitCode = survivors.length > 0 ? 1 : 0;
