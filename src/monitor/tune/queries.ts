import { oneLine, roundedDuration } from "../../runtime/base/index.ts";
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  type ProcessUse,
  resyncObjects,
  resyncReconcileSeconds,
  syncPeriod,
  valuesOf,
} from "../../runtime/tuning/index.ts";
import type { Series } from "../targets/index.ts";
import { measureHistory } from "./history.ts";
import { hangingWorkersOf } from "./load.ts";
import { MIN_SCRAPES, type ProcessCounter, type Scrape } from "./steps.ts";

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
/** Per series and query. VictoriaMetrics refuses more than 30,000. */
const MAX_POINTS = MAX_SCRAPES / 2;
/** The labels of the metrics themselves. Series that differ only in others are copies, as from two replicas of Prometheus. */
const OWN_LABELS = "name, priority, result, trigger, code, method, verb, host";

export interface Queue {
  readonly name: string;
  /** What distinguishes it from other controllers of this name. */
  readonly labels: Readonly<Record<string, string>>;
  /** Matches no other controller of this name. */
  readonly selector: string;
}

/** The queues that Prometheus has scraped within the history. With `marker`, only those of processes that export this metric. */
export async function findQueues(
  { query, selector, historySeconds }: QueryOptions,
  marker?: string,
): Promise<readonly Queue[]> {
  const ever = (metric: string): string => `last_over_time(${metric}{${selector}}[${Math.ceil(historySeconds)}s])`;
  const seen = `${ever("workqueue_adds_total")}${marker ? ` and on (${IDENTITY.join(", ")}, instance) ${ever(marker)}` : ""}`;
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
  const { query } = options;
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

  return await measureTarget({ controller, latest, interval, endedSecondsAgo: ended?.agoSeconds }, given, options);
}

/** The only controller of its name. */
interface Target {
  readonly controller: string;
  /** One series per replica, from the time of the last scrape. */
  readonly latest: readonly Series[];
  readonly interval: number;
  readonly endedSecondsAgo: number | undefined;
}

async function measureTarget(
  { controller, latest, interval, endedSecondsAgo }: Target,
  given: Inputs,
  options: QueryOptions,
): Promise<Measurement> {
  const { query, historySeconds } = options;
  const { ofQueue } = selectorsOf(controller, options);
  const refusal = (text: string): Measurement => ({ inputs: given, missing: [text] });
  const identities = new Set(latest.map(identityOf));
  const now = latest[0]?.samples[0]?.[0];
  const points = Math.max(1, Math.min(Math.ceil(historySeconds / interval), MAX_SCRAPES));
  const last =
    (count: number): History =>
    async (promql) =>
      (await readHistory(query, promql, count, interval, now)).filter((one) => identities.has(identityOf(one)));
  const history = last(points);
  const gauge: Gauge = async (promql) => (await query(`max(${promql})`, now))[0]?.samples[0]?.[1];
  const { ofProcess } = selectorsOf(controller, {
    ...options,
    selector: [...identities, options.selector].filter(Boolean).join(","),
  });
  const exported = await readGauges(gauge, selectorsOf(controller, options));
  const known = { ...exported, ...given };
  const series = await readSeries(history, selectorsOf(controller, options), exported.resync !== undefined);
  const hasWorked = series.reconciles.some(
    ({ samples }) => new Set(samples.slice(-MIN_SCRAPES).map(([, count]) => count)).size > 1,
  );
  if (!hasWorked && (await gauge(ofProcess("leader_election_master_status"))) === 0)
    return refusal("The leader: only a standby is scraped. Check that a leader runs, and that its target is up.");
  const absent = absentMetric(series);
  if (absent)
    return refusal(
      `${absent}. Check that the controller has reconciled something, and that no metric_relabel_configs drop the metric.`,
    );

  const shared = hasWorked ? await readProcess(last(Math.min(points, MIN_SCRAPES)), ofProcess) : {};
  const measured = measureHistory(
    series.adds.map((adds) => scrapesOf(adds, series, shared)),
    valuesOf(known),
  );
  const { pressure } = measured;
  const cpu = pressure && (await readCpu(gauge, ofProcess, latest, pressure.seconds, exported.resync !== undefined));
  // A counter that does not exist has measured nothing.
  const unmeasured = { errorShare: series.errors, recoveredTriggers: series.recoveredTriggers } as Readonly<
    Record<string, readonly Series[]>
  >;
  const inputs = Object.entries(measured.inputs).filter(([name]) => unmeasured[name]?.length !== 0);
  return {
    ...measured,
    inputs: { ...Object.fromEntries(inputs), ...known },
    pressure: pressure && { ...pressure, process: { ...pressure.process, ...cpu } },
    load: measured.load && {
      ...measured.load,
      hangingWorkers: hangingWorkersOf(
        measured.load,
        await gauge(ofQueue("workqueue_longest_running_processor_seconds")),
        await gauge(ofQueue("workqueue_unfinished_work_seconds")),
      ),
      // --workers can be a plan.
      ...(exported.workers && { workers: exported.workers.value }),
      endedSecondsAgo: endedSecondsAgo === undefined ? null : Math.round(endedSecondsAgo),
      ...(series.errors.length === 0 && { errorShare: null }),
    },
    notes: [...notesOn(endedSecondsAgo, exported, given), ...(measured.notes ?? [])],
  };
}

type History = (promql: string) => Promise<readonly Series[]>;
type Gauge = (promql: string) => Promise<number | undefined>;

/** One series per process, with the last `count` points. */
async function readHistory(
  query: Query,
  promql: string,
  count: number,
  interval: number,
  now: number | undefined,
): Promise<readonly Series[]> {
  const process = `${IDENTITY.join(", ")}, instance`;
  const sum = `sum by (${process}) (max by (${process}, ${OWN_LABELS}) (${promql}))`;
  const joined = new Map<string, Series>();
  for (let done = 0; done < count; done += MAX_POINTS) {
    const window = `[${Math.min(MAX_POINTS, count - done) * interval}s:${interval}s]`;
    for (const one of await query(`${sum}${window}`, now && now - done * interval)) {
      const key = matchersOf([...IDENTITY, "instance"], one.labels);
      const later = joined.get(key)?.samples ?? [];
      // Some engines include both ends of a window.
      const earlier = one.samples.filter(([atSeconds]) => atSeconds < (later[0]?.[0] ?? Infinity));
      joined.set(key, { ...one, samples: [...earlier, ...later] });
    }
  }
  return [...joined.values()];
}

interface Selectors {
  readonly ofProcess: (metric: string, more?: string) => string;
  readonly ofQueue: (metric: string, more?: string) => string;
  readonly ofController: (metric: string, more?: string) => string;
}

function selectorsOf(controller: string, { selector }: QueryOptions): Selectors {
  const matching =
    (label: string) =>
    (metric: string, more = ""): string =>
      `${metric}{${[`${label}=${JSON.stringify(controller)}`, more, selector].filter(Boolean).join(",")}}`;
  return {
    ofProcess: (metric, more = "") => `${metric}{${[more, selector].filter(Boolean).join(",")}}`,
    ofQueue: matching("name"),
    ofController: matching("controller"),
  };
}

async function readGauges(gauge: Gauge, { ofQueue, ofController }: Selectors): Promise<Inputs> {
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

type Columns = Readonly<Record<Exclude<keyof Scrape, "atSeconds" | ProcessCounter>, readonly Series[]>>;
type ProcessColumns = Readonly<Partial<Record<ProcessCounter, readonly Series[]>>>;

/** The `part` of a native histogram. An engine without them would reject the function. */
async function nativePart(history: History, part: "sum" | "count", metric: string): Promise<readonly Series[]> {
  const isStored = (await history(`count without () (${metric})`)).length > 0;
  return isStored ? await history(`histogram_${part}(${metric})`) : [];
}

async function readProcess(history: History, ofProcess: Selectors["ofProcess"]): Promise<ProcessColumns> {
  const seconds = async (metric: string): Promise<readonly Series[]> => {
    const classic = await history(ofProcess(`${metric}_sum`));
    return classic.length > 0 ? classic : await nativePart(history, "sum", ofProcess(metric));
  };
  return {
    processWorkSeconds: await seconds("workqueue_work_duration_seconds"),
    limiterSeconds: await seconds("rest_client_rate_limiter_duration_seconds"),
    requestSeconds: await seconds("rest_client_request_duration_seconds"),
    requests: await history(ofProcess("rest_client_requests_total")),
    rejections: await history(ofProcess("rest_client_requests_total", 'code="429"')),
    conflicts: await history(ofProcess("rest_client_requests_total", 'code="409"')),
    cpuSeconds: await history(ofProcess("process_cpu_seconds_total")),
  };
}

/** The kubelet knows the limit of a container. Its series have the pod in common with the controller's. */
async function readCpu(
  gauge: Gauge,
  ofProcess: Selectors["ofProcess"],
  replicas: readonly Series[],
  seconds: number,
  isLibrary: boolean,
): Promise<ProcessUse> {
  const shares: number[] = [];
  const pods = replicas
    .filter(({ labels }) => labels["pod"])
    .map(({ labels }) =>
      matchersOf(
        ["cluster", "namespace", "pod", "container"].filter((name) => name in labels),
        labels,
      ),
    );
  for (const pod of new Set(pods)) {
    const rate = (name: string): string => `rate(container_cpu_cfs_${name}_total{${pod}}[${Math.ceil(seconds)}s])`;
    const share = await gauge(`${rate("throttled_periods")} / (${rate("periods")} > 0)`);
    if (share !== undefined) shares.push(share);
  }
  return {
    // JavaScript runs on one thread.
    cores: isLibrary ? 1 : await gauge(ofProcess("go_sched_gomaxprocs_threads")),
    throttledShare: shares.length > 0 ? Math.max(...shares) : undefined,
  };
}

async function readSeries(
  history: History,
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
    return classic.length > 0 ? classic : await nativePart(current, part, ofQueue("workqueue_work_duration_seconds"));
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
    const step = Math.max(Math.min(Math.ceil(seconds / 3_600), 60), Math.ceil(seconds / MAX_POINTS));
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
function scrapesOf(adds: Series, series: Columns, shared: ProcessColumns): readonly Scrape[] {
  const byTime = (all: Columns | ProcessColumns): (readonly [string, ReadonlyMap<number, number>])[] =>
    Object.entries(all).map(([name, column]) => [name, new Map(sameInstance(column, adds)?.samples)]);
  const [columns, optional] = [byTime(series), byTime(shared)];
  const worked = new Map(sameInstance(series.workSeconds, adds)?.samples);
  const measured = adds.samples.filter(([atSeconds]) => worked.has(atSeconds));
  return measured.map(([atSeconds]) => {
    return {
      atSeconds,
      ...Object.fromEntries(columns.map(([name, values]) => [name, values.get(atSeconds) ?? 0])),
      ...Object.fromEntries(
        optional.filter(([, values]) => values.has(atSeconds)).map(([name, values]) => [name, values.get(atSeconds)]),
      ),
    } as Scrape;
  });
}
