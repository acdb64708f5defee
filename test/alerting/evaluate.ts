import type { RuleFile } from "../../src/alerting/index.ts";
import { promtoolOn } from "./promtool.ts";

export type Labels = Readonly<Record<string, string>>;

/** The minute at which each problem begins. */
export const START = 5;

/** A series that is scraped once per minute. The values of a counter are its increase per minute. */
export interface Series {
  readonly metric: string;
  readonly labels: Labels;
  /** The value during the problem. Undefined means that the series is absent. */
  readonly value: number | undefined;
  /** Replaces `value` with one that changes. */
  readonly valueAt?: ((minute: number) => number) | undefined;
  /** The value before and after the problem. */
  readonly healthy?: number | undefined;
  /** Overrides the first minute of the problem, and the first minute after it. */
  readonly from?: number;
  readonly until?: number;
  /** The minutes in which the problem pauses. */
  readonly isBreak?: (minute: number) => boolean;
  readonly isScraped?: (minute: number) => boolean;
  /** The minutes in which the scrape fails, although the target exists. */
  readonly isLost?: (minute: number) => boolean;
  /** The minute at which a counter starts from 0 again. */
  readonly resetAt?: number;
  /** What a real program has exported in each minute, in the notation of promtool. Replaces all other values. */
  readonly samples?: string;
}

export interface FiredAlert {
  readonly labels: Labels;
  /** The first minute in which the alert fired, and the minute after the last one. */
  readonly from: number;
  readonly until: number;
  readonly wasInterrupted: boolean;
}

/** Returns all alerts that fire in the first minutes, or only in the last `range` of them. */
export function firedAlerts(
  file: RuleFile,
  series: readonly Series[],
  minutes: number,
  range: number = minutes,
): FiredAlert[] {
  const firing = `(group without (alertstate) (ALERTS{alertstate="firing"}) * time() / 60)[${range}m:1m]`;
  const queries = ["min", "max", "count"].map((name) => ({
    expr: `${name}_over_time(${firing}) or vector(0)`,
    eval_time: `${minutes}m`,
  }));
  const [firsts, lasts, counts] = results(withoutTexts(file), series, minutes, { promql_expr_test: queries }).map(
    (got) => {
      const samples = got.matchAll(/\{(alertname="Stalewatch.*?)\} ([\d.E+]+)/g);
      return new Map(Array.from(samples, ([, labels = "", value]) => [labels, Number(value)]));
    },
  );
  return Array.from(firsts ?? [], ([labels, from]) => {
    const until = (lasts?.get(labels) ?? 0) + 1;
    return { labels: parseLabels(labels), from, until, wasInterrupted: counts?.get(labels) !== until - from };
  });
}

export interface FiringMinutes {
  readonly labels: Labels;
  /** In ascending order. */
  readonly minutes: ReadonlySet<number>;
}

/** Returns each minute in which an alert fires. A query covers half an hour, with one bit of its result for each minute. */
export function firingMinutes(file: RuleFile, series: readonly Series[], minutes: number): FiringMinutes[] {
  const starts = Array.from({ length: Math.floor(minutes / 30) }, (_, index) => index * 30);
  const bits = 'group without (alertstate) (ALERTS{alertstate="firing"}) * 2 ^ (time() / 60 % 30)';
  const queries = starts.map((start) => ({
    expr: `sum_over_time((${bits})[29m30s:1m]) or vector(0)`,
    eval_time: `${start + 29}m`,
  }));
  const byLabels = new Map<string, number[]>();
  for (const [index, got] of results(withoutTexts(file), series, minutes, { promql_expr_test: queries }).entries()) {
    for (const [, labels = "", value] of got.matchAll(/\{(alertname="Stalewatch.*?)\} ([\d.E+]+)/g)) {
      const offsets = Array.from({ length: 30 }, (_, offset) => offset).filter(
        (offset) => Number(value) & (1 << offset),
      );
      byLabels.set(labels, [...(byLabels.get(labels) ?? []), ...offsets.map((offset) => index * 30 + offset)]);
    }
  }
  return Array.from(byLabels, ([labels, all]) => ({ labels: parseLabels(labels), minutes: new Set(all) }));
}

/** Leaves out the annotations, whose rendering would take most of the time. */
function withoutTexts({ groups }: RuleFile): RuleFile {
  return {
    groups: groups.map(({ name, rules }) => ({ name, rules: rules.map((rule) => ({ ...rule, annotations: {} })) })),
  };
}

/** Returns the values of each query at a minute, rounded to three decimals. */
export function queryResults(queries: readonly string[], series: readonly Series[], minute: number): number[][] {
  return labelledResults(queries, series, minute).map((samples) => samples.map(({ value }) => value));
}

/** Like `queryResults`, with the labels of each value. The queries may read the results of `rules`. */
export function labelledResults(
  queries: readonly string[],
  series: readonly Series[],
  minute: number,
  rules: RuleFile = { groups: [] },
): { labels: Labels; value: number }[][] {
  const tests = queries.map((query) => ({
    expr: `label_replace(round(${query}, 0.001), "is", "result", "", "") or vector(0)`,
    eval_time: `${minute}m`,
  }));
  return results(withoutTexts(rules), series, minute, { promql_expr_test: tests }).map((got) => {
    const [line = ""] = got.split("\n");
    return Array.from(line.matchAll(/\{([^{}]*is="result".*?)\} ([^\s,]+)/g), ([, labels = "", value]) => ({
      labels: parseLabels(labels),
      value: Number(value),
    }));
  });
}

/** Removes the time that every summary has. */
export function withoutTimes(text: string): string {
  return text.replaceAll(/ \(as of [-\d :]+ UTC\)/g, "");
}

/** Like `datedAlerts`, without the times. */
export function renderedAlerts(...args: Parameters<typeof datedAlerts>): Labels[] {
  return datedAlerts(...args).map((alert) => {
    return Object.fromEntries(Object.entries(alert).map(([name, text]) => [name, withoutTimes(text)]));
  });
}

/** Returns the labels and annotations of the named alerts, each at its minute. */
export function datedAlerts(
  file: RuleFile,
  series: readonly Series[],
  minuteByAlert: Readonly<Record<string, number>>,
): Labels[] {
  const tests = Object.entries(minuteByAlert).map(([alertname, minute]) => ({ alertname, eval_time: `${minute}m` }));
  const got = results(file, series, Math.max(...Object.values(minuteByAlert)), { alert_rule_test: tests });
  return Array.from(got.join("").matchAll(/Labels:.*\s+Annotations:.*/g), ([text]) => parseLabels(text));
}

/** promtool prints results only if they are unexpected, so the test expects nothing. */
function results(file: RuleFile, series: readonly Series[], minutes: number, test: object): string[] {
  const input = series.map((one) => ({ series: nameOf(one), values: valuesOf(one, minutes) }));
  const tests = {
    rule_files: ["rules.json"],
    group_eval_order: file.groups.map(({ name }) => name),
    tests: [{ interval: "1m", input_series: input, ...test }],
  };
  const output = promtoolOn(JSON.stringify(tests), ["test", "rules"], { "rules.json": JSON.stringify(file) });
  const got = output.split(/^\s+got:/m).slice(1);
  if (got.length === 0) throw new Error(`promtool returned no results: ${output}`);
  const [failure] = /, time: \S+, err: .*/.exec(output) ?? [];
  if (failure) throw new Error(`a query failed${failure}`);
  return got;
}

function nameOf({ metric, labels }: Series): string {
  const present = Object.entries(labels).filter(([, value]) => value !== "");
  return `${metric}{${present.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(",")}}`;
}

/** Returns the value of each minute in the notation of promtool. */
export function valuesOf(series: Series, minutes: number): string {
  const { metric, isLost } = series;
  const values = series.samples ?? scrapedValues(series, minutes);
  if (!isLost) return values;
  const lost = metric === "up" ? "0" : "stale";
  return values
    .split(" ")
    .map((value, minute) => (isLost(minute) && value !== "_" && value !== "stale" ? lost : value))
    .join(" ");
}

function scrapedValues(series: Series, minutes: number): string {
  const { metric, from = START, until = Infinity, isScraped = () => true } = series;
  let total: number | undefined;
  const values = Array.from({ length: minutes + 1 }, (_, minute) => {
    const isDuring = minute >= from && minute < until && !series.isBreak?.(minute);
    const value = isDuring ? (series.valueAt?.(minute) ?? series.value) : series.healthy;
    if (total !== undefined) total += value ?? 0;
    if (value === undefined || !isScraped(minute)) return undefined;
    if (total === undefined || minute === series.resetAt) total = 0;
    return /_(?:total|count|sum|bucket)$/.test(metric) ? Math.floor(total + 1e-9) : value;
  });
  return values.map((value, minute) => value ?? (values[minute - 1] === undefined ? "_" : "stale")).join(" ");
}

export function parseLabels(text: string): Labels {
  const pairs = text.matchAll(/(\w+)=("(?:[^"\\]|\\.)*")/g);
  return Object.fromEntries(Array.from(pairs, ([, name = "", value = ""]) => [name, JSON.parse(value) as string]));
}
