// What other rulers and unreliable scrapes do to the rules and their input.
import type { RuleFile } from "../../src/alerting/index.ts";
import type { Labels, Series } from "./evaluate.ts";

/** Adds labels to the result of every rule, as vmalert does with -external.label. */
export function withRulerLabels(file: RuleFile, labels: Labels): RuleFile {
  const groups = file.groups.map(({ name, rules }) => ({
    name,
    rules: rules.map((rule) => ({ ...rule, labels: { ...rule.labels, ...labels } })),
  }));
  return { groups };
}

function isLost(minute: number): boolean {
  return minute % 5 === 3;
}

/** Lets one scrape in five fail. `up` is then 0, and every other series is stale. */
export function withLostScrapes(all: readonly Series[]): Series[] {
  return all.map((series) => ({ ...series, isLost }));
}
