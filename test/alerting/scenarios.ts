import type { RuleFile } from "../../src/alerting/index.ts";
import { controllerFindingCases } from "./cases/controller-findings.ts";
import { apiServerCases } from "./cases/api-server.ts";
import { downCase, goneCase, restartingCase } from "./cases/availability.ts";
import { cacheCases } from "./cases/caches.ts";
import { controllerCases } from "./cases/controllers.ts";
import { jobCases } from "./cases/jobs.ts";
import { laggingWatchCase } from "./cases/own-caches.ts";
import { selfCases } from "./cases/self.ts";
import { stalledWatchCase } from "./cases/stalled-watch.ts";
import { withDecisions } from "./decided.ts";
import { type FiredAlert, firedAlerts, type Labels, type Series } from "./evaluate.ts";
import { type NotifiedAlert, notifiedAlerts } from "./notifications.ts";
import { type Changes, type RuleCase, sidecar } from "./rule-case.ts";

export const cases: readonly RuleCase[] = [
  ...jobCases,
  ...apiServerCases,
  ...cacheCases,
  ...controllerFindingCases,
  downCase,
  restartingCase,
  goneCase,
  ...controllerCases,
  stalledWatchCase,
  laggingWatchCase,
  ...selfCases,
];

export interface Scenario {
  readonly name: string;
  readonly series: readonly Series[];
  /** All alerts that notify at any time, as `describe` returns them. Each starts with the name of the alert. */
  readonly expected: readonly string[];
  readonly describe: (alert: NotifiedAlert) => string;
}

/** promtool loads at most 10,000 samples per query, and a scenario can have three alerts in each minute. */
const MINUTES_PER_BATCH = 3_200;

/**
 * Evaluates the scenarios as clusters of one Prometheus, and returns the alerts of each. This is fast, and fails if a rule confuses two
 * clusters, because their objects have the same names.
 */
export function firedIn(
  scenarios: readonly Pick<Scenario, "series">[],
  file: RuleFile,
  minutes: number,
  clusterLabel: string = "cluster",
): FiredAlert[][] {
  const batches = Map.groupBy(scenarios, (_, index) => Math.floor((index * minutes) / MINUTES_PER_BATCH));
  return [...batches.values()].flatMap((batch) => {
    const all = batch.flatMap(({ series }, index) => withLabels(series, { [clusterLabel]: `${index}` }));
    const fired = firedAlerts(file, all, minutes);
    return batch.map((_, index) => fired.filter(({ labels }) => (labels[clusterLabel] ?? `${index}`) === `${index}`));
  });
}

/** Returns the alerts of each scenario that notify despite the shipped inhibitions, as `describe` words them. */
export function alertsIn(scenarios: readonly Scenario[], file: RuleFile, minutes: number): string[][] {
  const fired = firedIn(scenarios, file, minutes);
  return scenarios.map(({ describe }, index) =>
    notifiedAlerts(fired[index] ?? [])
      .map(describe)
      .toSorted(),
  );
}

export function seriesOf({ series, minutes: [, until] }: RuleCase, changes: Changes = {}): Series[] {
  const base: Changes = { sidecar, ...series };
  const all = Object.keys({ ...base, ...changes }).map((name) => {
    const { metric, value, ...rest } = { until, ...base[name], ...changes[name] };
    if (metric === undefined) throw new Error(`unknown series ${name}`);
    const labels = { job: "stalewatch", instance: "a", ...base[name]?.labels, ...changes[name]?.labels };
    return { ...rest, metric, value, labels };
  });
  return withDecisions([...all, ...upOf(all)]);
}

/** Gives each program's target the `up` series that Prometheus adds, unless the case has its own. */
function upOf(all: readonly Series[]): Series[] {
  if (all.some(({ metric }) => metric === "up")) return [];
  const targets = all
    .filter(({ labels }) => labels["job"] !== "stalewatch")
    .map(({ labels: { namespace = "", job = "", instance = "", pod = "" } }) => ({ namespace, job, instance, pod }));
  const distinct = new Map(targets.map((labels) => [JSON.stringify(labels), labels]));
  return Array.from(distinct.values(), (labels) => ({ metric: "up", labels, value: 1, healthy: 1 }));
}

export function withLabels(all: readonly Series[], labels: Labels): Series[] {
  return all.map((series) => ({ ...series, labels: { ...series.labels, ...labels } }));
}

/** Returns the case itself and its variants. */
export function variantsOf(ruleCase: RuleCase): Scenario[] {
  const { alert, minutes, silent, firing = {}, others = {} } = ruleCase;
  const variant = (name: string, changes: Changes, expected: readonly string[]): Scenario => ({
    name: `${alert} ${name}`,
    series: seriesOf(ruleCase, changes),
    expected: expected.toSorted(),
    describe: nameOf,
  });
  return [
    withMinutes(ruleCase, "fires and resolves", [{}, minutes[0], minutes[2]]),
    ...Object.entries(silent).map(([name, changes]) => variant(`does not fire if ${name}`, changes, [])),
    ...Object.entries(firing).map(([name, changes]) => variant(`fires if ${name}`, changes, [alert])),
    ...Object.entries(others).map(([name, [changes, ...all]]) => variant(`differs if ${name}`, changes, all)),
  ];
}

/** Returns the variants whose minutes hold only in Prometheus. */
export function timedVariantsOf(ruleCase: RuleCase): Scenario[] {
  return Object.entries(ruleCase.timed ?? {}).map(([name, one]) => withMinutes(ruleCase, `is on time if ${name}`, one));
}

function withMinutes(ruleCase: RuleCase, name: string, timed: NonNullable<RuleCase["timed"]>[string]): Scenario {
  const [changes, fires, resolves] = timed;
  return {
    name: `${ruleCase.alert} ${name}`,
    series: seriesOf(ruleCase, changes),
    expected: [`${ruleCase.alert} from ${fires} until ${resolves}`],
    describe: (fired) => `${nameOf(fired)} from ${fired.from} until ${fired.until}`,
  };
}

/** Returns disruptions that neither interrupt the alert nor raise a second one. */
export function disruptionsOf(ruleCase: RuleCase): Scenario[] {
  const [fires, ends, resolves] = ruleCase.minutes;
  const { gapMinutes = 8 } = ruleCase;
  const before = (minute: number): boolean => minute <= fires;
  const after = (minute: number): boolean => minute > fires + gapMinutes;
  // The first target is down during the gap, until the second one replaces it.
  const instance = (name: string, isScraped: (minute: number) => boolean): Series[] =>
    withLabels(seriesOf(ruleCase), { instance: name }).map((series) => {
      if (series.metric !== "up" || name !== "a") return { ...series, isScraped };
      return {
        ...series,
        isScraped: (minute) => isScraped(minute) || !after(minute),
        isLost: (minute) => !isScraped(minute),
      };
    });
  const disruptions = {
    [`survives a scrape gap of ${gapMinutes} minutes`]: instance("a", (minute) => before(minute) || after(minute)),
    ...(!ruleCase.endsWithPod && {
      "survives a restart as a new pod": [...instance("a", before), ...instance("b", after)],
    }),
    "survives a restart that resets the counters": instance("a", (minute) => minute !== fires + 1).map((series) => ({
      ...series,
      resetAt: fires + 2,
    })),
    "fires once for two replicas": [...seriesOf(ruleCase), ...instance("b", () => true)],
  };
  return Object.entries(disruptions).map(([name, series]) => ({
    name: `${ruleCase.alert} ${name}`,
    series,
    expected: [ruleCase.alert],
    describe: (fired) =>
      nameOf(fired) + (fired.until > ends && fired.until <= resolves + 5 ? "" : ` until ${fired.until}`),
  }));
}

export function nameOf({ labels, wasInterrupted, isLate }: NotifiedAlert): string {
  return `${labels["alertname"]}${wasInterrupted ? " with an interruption" : ""}${isLate ? " after its cause" : ""}`;
}
