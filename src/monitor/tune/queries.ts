import { oneLine, roundedDuration } from "../../runtime/base/index.ts";
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  resyncObjects,
  resyncReconcileSeconds,
  syncPeriod,
  valuesOf,
} from "../../runtime/tuning/index.ts";
import type { Series } from "../targets/index.ts";
import { measureHistory } from "./history.ts";
import type { Scrape } from "./steps.ts";

/** Evaluates PromQL at a Unix time, which defaults to now. */
export type Query = (promql: string, atSeconds?: number) => Promise<readonly Series[]>;

export interface QueryOptions {
  readonly query: Query;
  /** Label matchers without braces, or "". */
  readonly selector: string;
  readonly historySeconds: number;
}

/** Labels that distinguish controllers. Replicas of one controller differ only in `instance`. */
const IDENTITY = ["cluster", "namespace", "job"];
/** A week at 15 s. */
const MAX_SCRAPES = 40_320;

export interface Queue {
  readonly name: string;
  /** What distinguishes it from other controllers of this name. */
  readonly labels: Readonly<Record<string, string>>;
  /** Matches no other controller of this name. */
  readonly selector: string;
}

/** The queues that Prometheus has scraped within the history. */
export async function findQueues({ query, selector, historySeconds }: QueryOptions): Promise<readonly Queue[]> {
  const seen = `last_over_time(workqueue_adds_total{${selector}}[${Math.ceil(historySeconds)}s])`;
  const series = await query(`count by (${IDENTITY.join(", ")}, name) (${seen})`);
  return series.flatMap(({ labels: { name, ...labels } }) => {
    const matchers = matchersOf(IDENTITY, labels);
    return name === undefined ? [] : { name, labels, selector: [matchers, selector].filter(Boolean).join(",") };
  });
}

/** Names of the controllers whose queues Prometheus scrapes. If `wanted` is not among them, also of those in the history. */
export async function controllerNames(wanted: string, options: QueryOptions): Promise<readonly string[]> {
  const series = await options.query(`count by (name) (workqueue_adds_total{${options.selector}})`);
  const names = series.flatMap(({ labels }) => labels["name"] ?? []);
  const earlier = names.includes(wanted) ? [] : await findQueues(options);
  return [...new Set([...names, ...earlier.map(({ name }) => name)])].toSorted();
}

/** What is missing if Prometheus has no queue at all. */
export function missingQueues({ selector, historySeconds }: QueryOptions): string {
  const within = `in the last ${roundedDuration(historySeconds)}`;
  return selector === ""
    ? `workqueue_adds_total. Let Prometheus scrape /metrics of a controller with a work queue: it has seen none ${within}.`
    : `workqueue_adds_total{${oneLine(selector)}}: nothing matches ${within}. Check --prometheus-selector.`;
}

/** Measures a controller by its metrics. `given` inputs replace measured ones. Every window is a multiple of the scrape interval. */
export async function measureWithPrometheus(
  controller: string,
  given: Inputs,
  options: QueryOptions,
): Promise<Measurement> {
  const { query, historySeconds } = options;
  const { ofQueue } = selectorsOf(controller, options);
  const refusal = (text: string): Measurement => ({ inputs: given, missing: [text] });

  const timestamps = `timestamp(${ofQueue("workqueue_adds_total")})`;
  const current = await query(timestamps);
  const ended = current.length > 0 ? undefined : await lastScrape(timestamps, options);
  const latest = ended ? await query(timestamps, ended.atSeconds + 0.001) : current;
  if (latest.length === 0) return refusal(await whyNoScrapes(controller, options));
  const identities = new Set(latest.map(identityOf));
  if (identities.size > 1) {
    // A selector without a label also matches the controllers that have it.
    const names = IDENTITY.filter((name) => latest.some(({ labels }) => name in labels));
    const choices = [...new Set(latest.map(({ labels }) => matchersOf(names, labels)))]
      .slice(0, 5)
      .map((identity) => `'${oneLine(identity)}'`)
      .join(" or ");
    return refusal(`One controller: ${identities.size} have this name. Set --prometheus-selector to ${choices}.`);
  }
  const interval = await scrapeInterval(latest[0], (at) => query(timestamps, at));
  if (interval === undefined)
    return refusal("A second scrape of workqueue_adds_total in a row. Try again after the next one.");

  const now = latest[0]?.samples[0]?.[0];
  const window = `[${Math.max(1, Math.min(Math.ceil(historySeconds / interval), MAX_SCRAPES)) * interval}s:${interval}s]`;
  const history = async (promql: string): Promise<readonly Series[]> => {
    const series = await query(`sum by (${IDENTITY.join(", ")}, instance) (${promql})${window}`, now);
    return series.filter((one) => identities.has(identityOf(one)));
  };
  const exported = await readGauges(controller, { ...options, query: (promql) => query(promql, now) });
  const known = { ...exported, ...given };
  const series = await readSeries(history, selectorsOf(controller, options), exported.resync !== undefined);
  const absent = absentMetric(series);
  if (absent)
    return refusal(
      `${absent}. Check that the controller has reconciled something, and that no metric_relabel_configs drop the metric.`,
    );

  const measured = measureHistory(
    series.adds.map((adds) => scrapesOf(adds, series)),
    valuesOf(known),
  );
  // A counter that does not exist has measured nothing.
  const unmeasured = { errorShare: series.errors, recoveredTriggers: series.recoveredTriggers } as Readonly<
    Record<string, readonly Series[]>
  >;
  const inputs = Object.entries(measured.inputs).filter(([name]) => unmeasured[name]?.length !== 0);
  return {
    ...measured,
    inputs: { ...Object.fromEntries(inputs), ...known },
    load: measured.load && {
      ...measured.load,
      // --workers can be a plan.
      ...(exported.workers && { workers: exported.workers.value }),
      endedSecondsAgo: ended ? Math.round(ended.agoSeconds) : null,
      ...(series.errors.length === 0 && { errorShare: null }),
    },
    notes: [...notesOn(ended?.agoSeconds, exported, given), ...(measured.notes ?? [])],
  };
}

interface Selectors {
  readonly ofQueue: (metric: string, more?: string) => string;
  readonly ofController: (metric: string, more?: string) => string;
}

function selectorsOf(controller: string, { selector }: QueryOptions): Selectors {
  const matching =
    (label: string) =>
    (metric: string, more = ""): string =>
      `${metric}{${[`${label}=${JSON.stringify(controller)}`, more, selector].filter(Boolean).join(",")}}`;
  return { ofQueue: matching("name"), ofController: matching("controller") };
}

async function readGauges(controller: string, options: QueryOptions): Promise<Inputs> {
  const { query } = options;
  const { ofQueue, ofController } = selectorsOf(controller, options);
  const gauge = async (promql: string): Promise<number | undefined> =>
    (await query(`max(${promql})`))[0]?.samples[0]?.[1];
  const input = async (name: keyof Inputs, metric: string): Promise<Inputs> =>
    inputsFrom(metric, { [name]: await gauge(ofController(metric)) });

  const period = await input("syncPeriodSeconds", syncPeriod.name);
  const isLibrary = period.syncPeriodSeconds !== undefined;
  return {
    ...period,
    ...(await input("workers", "controller_runtime_max_concurrent_reconciles")),
    ...inputsFrom("workqueue_depth", {
      priorityQueue: (await gauge(ofQueue("workqueue_depth", 'priority!=""'))) !== undefined,
    }),
    ...(isLibrary && {
      ...inputsFrom(syncPeriod.name, { resync: "spread" }),
      ...(await input("objects", resyncObjects.name)),
      ...(await input("reconcileSeconds", resyncReconcileSeconds.name)),
    }),
  };
}

type Columns = Readonly<Record<Exclude<keyof Scrape, "atSeconds">, readonly Series[]>>;

async function readSeries(
  history: (promql: string) => Promise<readonly Series[]>,
  { ofQueue, ofController }: Selectors,
  isLibrary: boolean,
): Promise<Columns> {
  const adds = await history(ofQueue("workqueue_adds_total"));
  const end = lastTimeOf(adds.flatMap(({ samples }) => samples.filter(([, count]) => count > 0)));
  // A metric that was dropped or replaced within the history is absent now, not 0.
  const current = async (promql: string): Promise<readonly Series[]> => {
    const series = await history(promql);
    return series.some(({ samples }) => lastTimeOf(samples) >= end) ? series : [];
  };
  const work = async (part: "sum" | "count"): Promise<readonly Series[]> => {
    const classic = await current(ofQueue(`workqueue_work_duration_seconds_${part}`));
    if (classic.length > 0) return classic;
    const native = ofQueue("workqueue_work_duration_seconds");
    // An engine without native histograms would reject the function.
    const isStored = (await history(`count without () (${native})`)).length > 0;
    return isStored ? await current(`histogram_${part}(${native})`) : [];
  };
  const errors = await current(ofController("controller_runtime_reconcile_errors_total"));
  const triggers = async (matcher: string): Promise<readonly Series[]> =>
    isLibrary ? await history(ofController("stalewatch_reconcile_triggers_total", matcher)) : [];
  return {
    adds,
    depth: await current(ofQueue("workqueue_depth")),
    reconciles: await work("count"),
    workSeconds: await work("sum"),
    errors,
    requestedRequeues:
      errors.length > 0
        ? await history(ofController("controller_runtime_reconcile_total", 'result=~"requeue|requeue_after"'))
        : [],
    delayedAdds: errors.length > 0 ? [] : await history(ofQueue("workqueue_retries_total")),
    resyncs: await triggers('trigger="resync"'),
    requeues: await triggers('trigger="requeue"'),
    changes: await triggers('trigger!~"resync|retry"'),
    recoveredTriggers: isLibrary
      ? await history(ofController("stalewatch_recovered_triggers_total", 'trigger="resync"'))
      : [],
  };
}

function lastTimeOf(samples: Series["samples"]): number {
  return samples.reduce((latest, [atSeconds]) => Math.max(latest, atSeconds), -Infinity);
}

function absentMetric({ workSeconds, depth }: Columns): string | false {
  return workSeconds.length === 0 ? "workqueue_work_duration_seconds" : depth.length === 0 && "workqueue_depth";
}

function notesOn(endedSecondsAgo: number | undefined, exported: Inputs, given: Inputs): readonly string[] {
  const [actual, flagged] = [exported.syncPeriodSeconds?.value, given.syncPeriodSeconds?.value];
  return [
    endedSecondsAgo !== undefined &&
      `The last scrape was ${roundedDuration(endedSecondsAgo)} ago, and this describes the time before it. ${CHECK_TARGET}`,
    actual !== undefined &&
      flagged !== undefined &&
      actual !== flagged &&
      `--sync-period is ${roundedDuration(flagged)}, but the controller exports ${roundedDuration(actual)}. The advice follows the flag.`,
  ].filter((note) => note !== false);
}

async function whyNoScrapes(controller: string, options: QueryOptions): Promise<string> {
  const isKnown = (await findQueues(options)).some(({ name }) => name === controller);
  return isKnown ? `Scrapes: Prometheus had only a few, and they have ended. ${CHECK_TARGET}` : missingQueues(options);
}

const CHECK_TARGET = "Check that the controller runs, and that its target is up.";

/** For a controller that is not scraped now. Looks closely at the recent past, and more coarsely at the rest. */
async function lastScrape(
  timestamps: string,
  { query, historySeconds }: QueryOptions,
): Promise<{ readonly atSeconds: number; readonly agoSeconds: number } | undefined> {
  for (const seconds of new Set([3_600, 86_400, Infinity].map((most) => Math.ceil(Math.min(most, historySeconds))))) {
    const step = Math.min(Math.ceil(seconds / 3_600), 60);
    const [last] = (await query(`max(max_over_time(${timestamps}[${seconds}s:${step}s]))`))[0]?.samples ?? [];
    if (last) return { atSeconds: last[1], agoSeconds: last[0] - last[1] };
  }
  return undefined;
}

function identityOf({ labels }: Series): string {
  return matchersOf(IDENTITY, labels);
}

function matchersOf(names: readonly string[], labels: Series["labels"]): string {
  return names.map((name) => `${name}=${JSON.stringify(labels[name] ?? "")}`).join(",");
}

/** Asks for the times of the scrapes before the last one. Returns whole seconds. */
async function scrapeInterval(
  latest: Series | undefined,
  timestampsAt: (atSeconds: number) => Promise<readonly Series[]>,
): Promise<number | undefined> {
  const gaps: number[] = [];
  let at = latest?.samples[0]?.[1];
  while (at !== undefined && gaps.length < 3) {
    const before = sameInstance(await timestampsAt(at - 0.01), latest)?.samples[0]?.[1];
    if (before !== undefined) gaps.push(Math.max(1, Math.round(at - before)));
    at = before;
  }
  return gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)];
}

function sameInstance(series: readonly Series[], other: Series | undefined): Series | undefined {
  return series.find(({ labels }) => labels["instance"] === other?.labels["instance"]);
}

/** Joins the series of one process by time. Omits scrapes that have not measured the work. */
function scrapesOf(adds: Series, series: Columns): readonly Scrape[] {
  const columns = Object.entries(series).map(
    ([name, all]) => [name, new Map(sameInstance(all, adds)?.samples)] as const,
  );
  const worked = new Map(sameInstance(series.workSeconds, adds)?.samples);
  const measured = adds.samples.filter(([atSeconds]) => worked.has(atSeconds));
  return measured.map(([atSeconds]) => {
    return {
      atSeconds,
      ...Object.fromEntries(columns.map(([name, values]) => [name, values.get(atSeconds) ?? 0])),
    } as Scrape;
  });
}
