import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { parse } from "yaml";
import type { RuleFile } from "../src/alerting/index.ts";
import { missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, median, NO_GOAL } from "./benchmark.ts";
import { type FleetQuery, LoadedFleet, type QueryCost } from "./fleet/loaded-fleet.ts";
import { FLEET, type FleetSize } from "./fleet/series.ts";

const CHECKOUT = join(import.meta.dirname, "..");
const TEN_TIMES: FleetSize = { clusters: 10 * FLEET.clusters, operators: 10 * FLEET.operators, jobs: 10 * FLEET.jobs };
/** Small enough to load a whole day, which shows the cost of long ranges. */
const ONE_CLUSTER: FleetSize = { clusters: 1, operators: 20, jobs: 1_000 };
const DAY_MINUTES = 25 * 60;
const RUNS = 3;
const STEP_SECONDS = 60;

/** The most CPU time next to the last release. At ten times the size, each may cost twelve times as much. */
const GOALS: Readonly<Record<string, number>> = { rules: 1, controllers: 0.5, "sync-period": 0.1, jobs: NO_GOAL };
const SCALING_GOAL = 12;

const PART_NAMES: Readonly<Record<string, string>> = {
  rules: "one evaluation of the rules",
  "day rules": "one evaluation of the rules, one cluster with 25 hours",
  "day templates": "the templates of its alerts",
  "day table": "the counts and the table of problems, one cluster with 25 hours",
};

type Workloads = Readonly<Record<string, readonly FleetQuery[]>>;
type Costs = ReadonlyMap<string, QueryCost>;

interface DashboardJson {
  readonly time: { readonly from: string };
  readonly panels: readonly { readonly targets?: readonly { readonly expr?: string; readonly range?: boolean }[] }[];
}

interface Mixin {
  readonly rules: RuleFile;
  readonly workloads: Workloads;
}

/** Reads the rules as the guides install them, and the queries with which each dashboard opens. */
function mixinOf(checkout: string): Mixin {
  const print = (...args: readonly string[]): string =>
    execFileSync(process.execPath, [join(checkout, "bin/stalewatch.js"), ...args], { encoding: "utf8" });
  // The last release has recording rules that nothing reads, unless they are turned off.
  const flags = print("rules", "--help").includes("--unused-rules") ? ["--unused-rules=false"] : [];
  const rules = parse(print("rules", ...flags)) as RuleFile;
  const names = Object.keys(GOALS).filter((name) => name !== "rules");
  const screens = names.map(
    (name) => [name, firstScreenOf(JSON.parse(print("dashboards", name)) as DashboardJson)] as const,
  );
  return {
    rules,
    workloads: { rules: rules.groups.flatMap((group) => group.rules), ...Object.fromEntries(screens) },
  };
}

function hoursOf({ time }: DashboardJson): number {
  return Number(/^now-(\d+)h$/.exec(time.from)?.[1]);
}

/** Selects all clusters. The panels of collapsed rows are inside those rows, so they are left out. */
function firstScreenOf(dashboard: DashboardJson): readonly FleetQuery[] {
  const range = { seconds: hoursOf(dashboard) * 3_600, step: STEP_SECONDS };
  const values: Readonly<Record<string, string>> = {
    $__range: `${range.seconds}s`,
    $__interval: `${range.step}s`,
    $__rate_interval: `${4 * range.step}s`,
  };
  const targets = dashboard.panels.flatMap((panel) => panel.targets ?? []);
  // A panel that reuses the results of another has no query.
  return targets.flatMap(({ expr, range: isRange }) => {
    if (expr === undefined) return [];
    return { expr: expr.replaceAll(/\$[a-z_]+/g, (variable) => values[variable] ?? ".*"), ...(isRange && { range }) };
  });
}

/** Replaces each query with a sum of each metric that it reads, and for a counter of its rate. That is the least that reading them costs. */
function plainSums(queries: readonly FleetQuery[]): readonly FleetQuery[] {
  const sums = queries.flatMap(({ expr, range }) => {
    const withoutLabels = expr.replaceAll(
      /"[^"]*"|'[^']*'|\b(?:by|on|without|ignoring|group_left) ?\([^)]*\)|group_right/g,
      "",
    );
    const metrics = withoutLabels.replaceAll(/\{[^}]*\}/g, " ").match(/\b[a-z]+[_:][\w:]+\b(?! ?\()/g) ?? [];
    return metrics.map((metric) => {
      const read = /_(?:total|count|sum)$/.test(metric) ? `rate(${metric}[4m])` : metric;
      return { expr: `sum(${read})`, ...(range && { range }) };
    });
  });
  return [...new Map(sums.map((query) => [JSON.stringify(query), query])).values()];
}

async function measure(fleet: LoadedFleet, workloads: Workloads): Promise<Costs> {
  const costs = new Map<string, QueryCost>();
  for (const [name, queries] of Object.entries(workloads)) {
    const runs: QueryCost[] = [];
    for (let run = 0; run < RUNS; run++) runs.push(await fleet.costOf(queries));
    const samples = median(runs.map((cost) => cost.samples));
    costs.set(name, { cpuSeconds: median(runs.map((cost) => cost.cpuSeconds)), samples });
  }
  return costs;
}

interface Measurement {
  /** How many series the recording rules write. */
  readonly series: number;
  readonly costs: readonly Costs[];
}

/** Measures each set of workloads in a new Prometheus with the results of these rules. */
async function costsIn(size: FleetSize, { rules }: Mixin, ...sets: readonly Workloads[]): Promise<Measurement> {
  await using fleet = await LoadedFleet.start(size);
  const series = await fleet.addResultsOf(rules);
  const costs: Costs[] = [];
  for (const workloads of sets) costs.push(await measure(fleet, workloads));
  return { series, costs };
}

/** Measures the rules, their templates and the table of problems in one cluster that has more than a day of history. */
async function costsAfterDay({ rules, workloads }: Mixin): Promise<Costs> {
  await using fleet = await LoadedFleet.start(ONE_CLUSTER, DAY_MINUTES);
  await fleet.addResultsOf(rules);
  return await measure(fleet, {
    "day rules": workloads["rules"] ?? [],
    "day templates": fleet.templateQueries,
    "day table": workloads["controllers"]?.filter(({ range }) => !range) ?? [],
  });
}

function figures(ours: Costs, peer: string, others: Costs, goalOf: (name: string) => number): Comparison[] {
  return [...ours].flatMap(([part, { cpuSeconds, samples }]) => {
    const other = others.get(part) ?? { cpuSeconds: Number.NaN, samples: Number.NaN };
    const name = PART_NAMES[part] ?? `first screen of ${part}`;
    return [
      compare({ name, unit: "CPU s", ours: cpuSeconds, peer, peerValue: other.cpuSeconds, goal: goalOf(part) }),
      compare({ name, unit: "samples", ours: samples, peer, peerValue: other.samples, goal: NO_GOAL }),
    ];
  });
}

/**
 * Measures what the rules and each first screen cost Prometheus in a fleet of 30 clusters, 200 operators, 2,000 caches and 5,000 Jobs, and
 * in one that is ten times as large. Each version gets its own Prometheus with three hours of history, and each dashboard opens with its own time range. The queries go
 * by HTTP, and a figure is the median of three runs. One cluster with 25 hours of history is measured too, with the queries
 * of its alerts' templates. Storing the results of rules and rendering texts are not included.
 */
export const prometheusCost: Benchmark = {
  name: "prometheus-cost",
  missing: () => (missingTools(["prometheus"]).length > 0 ? missingLine(["prometheus"]) : undefined),
  async run(versions) {
    const mixin = mixinOf(CHECKOUT);
    const sums = Object.entries(mixin.workloads).map(([name, queries]) => [name, plainSums(queries)] as const);
    const { series, costs } = await costsIn(FLEET, mixin, mixin.workloads, Object.fromEntries(sums));
    const [ours = new Map(), plain = new Map()] = costs;
    const all = figures(ours, "plain sums", plain, () => NO_GOAL);
    const afterDay = await costsAfterDay(mixin);
    if (versions.length === 0) all.push(...figures(afterDay, "nothing", new Map(), () => NO_GOAL));
    for (const { name, checkout } of versions) {
      const other = mixinOf(checkout);
      all.push(...figures(afterDay, name, await costsAfterDay(other), () => NO_GOAL));
      const measured = await costsIn(FLEET, other, other.workloads);
      const [theirs = new Map()] = measured.costs;
      all.push(
        compare({
          name: "recorded series",
          unit: "series",
          ours: series,
          peer: name,
          peerValue: measured.series,
          goal: NO_GOAL,
        }),
      );
      all.push(...figures(ours, name, theirs, (part) => (name === "release" ? (GOALS[part] ?? NO_GOAL) : NO_GOAL)));
    }
    const [large = new Map()] = (await costsIn(TEN_TIMES, mixin, mixin.workloads)).costs;
    return [...all, ...figures(large, "a tenth of the fleet", ours, () => SCALING_GOAL)];
  },
};
