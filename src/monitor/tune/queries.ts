import { exactDuration, oneLine, roundedDuration } from "../../runtime/base/index.ts";
import { type CountedWork, type Inputs, type Measurement, valuesOf } from "../../runtime/tuning/index.ts";
import type { PromSeries } from "../targets/index.ts";
import { measureHistory } from "./history.ts";
import { hangingWorkersOf, partsOfWork } from "./load.ts";
import { presentOf } from "./pressure.ts";
import {
  absentMetric,
  type GaugeQuery,
  type HistoryQuery,
  IDENTITY,
  identityMatchers,
  matchersOf,
  MAX_POINTS,
  MAX_SCRAPES,
  type PromQuery,
  readCpu,
  readEstimate,
  readGauges,
  readHistory,
  readKubernetesMinor,
  readProcess,
  readSeries,
  readSkips,
  sameInstance,
  scrapesOf,
  selectorsOf,
} from "./series.ts";
import { withStaleCaches } from "./stale-caches.ts";
import { MIN_SCRAPES, OVERLOAD_SCRAPES, presentSteps, type QueueScrape, splitIntoLives } from "./steps.ts";
import { inputsOfWork, readWork } from "./work.ts";

export interface QueryOptions {
  readonly query: PromQuery;
  /** Label matchers without braces, or "". */
  readonly selector: string;
  readonly historySeconds: number;
}

export interface ScrapedQueue {
  readonly name: string;
  /** The labels that distinguish it from other controllers of this name. */
  readonly labels: Readonly<Record<string, string>>;
  /** Label matchers that select no other controller of this name. */
  readonly selector: string;
}

/** The queues that Prometheus has scraped within the history. With `marker`, only those of processes that export this metric. */
export async function findQueues(
  { query, selector, historySeconds }: QueryOptions,
  marker?: string,
): Promise<readonly ScrapedQueue[]> {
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

/** Returns the text for `missing` if Prometheus has no queue at all. */
export function missingQueues({ selector, historySeconds }: QueryOptions): string {
  const within = `in the last ${roundedDuration(historySeconds)}`;
  return selector === ""
    ? `workqueue_adds_total. Have Prometheus scrape the /metrics endpoint of a controller with a work queue. It hasn't seen one ${within}.`
    : `workqueue_adds_total{${oneLine(selector)}}: nothing matches ${within}. Check --prometheus-selector.`;
}

/**
 * Measures one controller from Prometheus. `given` inputs replace measured ones. If it cannot, for example because several controllers have
 * the name, `missing` says why. Every window is a multiple of the scrape interval.
 */
export async function measureWithPrometheus(
  controller: string,
  given: Inputs,
  options: QueryOptions,
): Promise<Measurement> {
  const { query } = options;
  const { ofQueue } = selectorsOf(controller, options.selector);
  const refusal = (text: string): Measurement => ({ inputs: given, missing: [text] });

  const timestamps = `timestamp(${ofQueue("workqueue_adds_total")})`;
  const current = await query(timestamps);
  const ended = current.length > 0 ? undefined : await lastScrape(timestamps, options);
  const latest = ended ? await query(timestamps, ended.atSeconds + 0.001) : current;
  if (latest.length === 0) return refusal(await whyNoScrapes(controller, options));
  const identities = new Set(latest.map(identityMatchers));
  if (identities.size > 1) {
    // A selector without a label also matches the controllers that have it.
    const names = IDENTITY.filter((name) => latest.some(({ labels }) => name in labels));
    const choices = [...new Set(latest.map(({ labels }) => matchersOf(names, labels)))].slice(0, 5);
    const quoted = choices.map((identity) => `'${oneLine(identity)}'`).join(" or ");
    return {
      ...refusal(
        `A single controller. There are ${identities.size} with this name. Set --prometheus-selector to ${quoted}.`,
      ),
      selectors: choices.map((identity) => [identity, options.selector].filter(Boolean).join(",")),
    };
  }
  const interval = await scrapeInterval(latest[0], (at) => query(timestamps, at));
  if (interval === undefined)
    return refusal("Two consecutive scrapes of workqueue_adds_total. Try again after the next scrape.");

  return await measureTarget({ controller, latest, interval, endedSecondsAgo: ended?.agoSeconds }, given, options);
}

/** The only controller of its name. */
interface ScrapedController {
  readonly controller: string;
  /** One series per replica, from the time of the last scrape. */
  readonly latest: readonly PromSeries[];
  readonly interval: number;
  readonly endedSecondsAgo: number | undefined;
}

async function measureTarget(
  { controller, latest, interval, endedSecondsAgo }: ScrapedController,
  given: Inputs,
  options: QueryOptions,
): Promise<Measurement> {
  const { query, historySeconds } = options;
  const selectors = selectorsOf(controller, options.selector);
  const refusal = (text: string): Measurement => ({ inputs: given, missing: [text] });
  const identities = new Set(latest.map(identityMatchers));
  const now = latest[0]?.samples[0]?.[0];
  const points = Math.max(1, Math.min(Math.ceil(historySeconds / interval), MAX_SCRAPES));
  const last =
    (count: number): HistoryQuery =>
    async (promql) =>
      (await readHistory(query, promql, count, interval, now)).filter((one) => identities.has(identityMatchers(one)));
  const history = last(points);
  const gauge: GaugeQuery = async (promql) => (await query(`max(${promql})`, now))[0]?.samples[0]?.[1];
  const own = selectorsOf(controller, [...identities, options.selector].filter(Boolean).join(","));
  const { ofProcess } = own;
  const gauges = await readGauges(gauge, selectors);
  const series = await readSeries(history, selectors, gauges.resync !== undefined);
  const hasWorked = series.reconciles.some(
    ({ samples }) => new Set(samples.slice(-MIN_SCRAPES).map(([, count]) => count)).size > 1,
  );
  if (!hasWorked && (await gauge(ofProcess("leader_election_master_status"))) === 0)
    return refusal(
      "Metrics from the leader. Only a standby is being scraped. Check that a leader is running, and that its target is up.",
    );
  const absent = absentMetric(series);
  if (absent)
    return refusal(
      `${absent}. Check that the controller has reconciled something, and that no metric_relabel_configs drop the metric.`,
    );

  const recent = last(Math.min(points, MIN_SCRAPES));
  const shared = hasWorked
    ? { ...(await readProcess(recent, ofProcess)), ...(await readSkips(recent, controller, own)) }
    : {};
  const replicas = new Map(series.adds.map((adds) => [adds, scrapesOf(adds, series, shared)]));
  const estimate = await readEstimate(gauge, own);
  const { work, ...recentWork } = await workOfBusiest(controller, replicas, gauges, options);
  const actual = valuesOf({ ...estimate, ...gauges });
  const exported = { ...inputsOfWork(work, actual), ...gauges };
  const known = { ...exported, ...given };
  const fromSeconds = firstPointOf(now, points, interval);
  const measured = measureHistory([...replicas.values()], valuesOf(known), estimate, fromSeconds);
  const parts = partsOfWork(work);
  const { pressure } = measured;
  const longestRunning = own.ofQueue("workqueue_longest_running_processor_seconds");
  const instant: HistoryQuery = (promql) => query(promql, now);
  const cpu = pressure && (await readCpu(gauge, ofProcess, latest, pressure, exported.resync !== undefined));
  // A counter that does not exist has measured nothing.
  const unmeasured = { errorShare: series.errors, recoveredTriggers: series.recoveredTriggers } as Readonly<
    Record<string, readonly PromSeries[]>
  >;
  const inputs = Object.entries(measured.inputs).filter(([name]) => unmeasured[name]?.length !== 0);
  return {
    ...measured,
    ...recentWork,
    loopingObjects: await gauge(own.ofController("stalewatch_write_loop_objects")),
    slowestSeconds: await gauge(`max_over_time(${longestRunning}[${OVERLOAD_SCRAPES * interval}s])`),
    exportedObjects: actual.objects,
    inputs: { ...Object.fromEntries(inputs), ...known },
    cacheWaits: await withStaleCaches(measured.cacheWaits, instant, { controller, selectors: own, interval }),
    pressure: pressure && { ...pressure, process: { ...pressure.process, ...cpu } },
    load: measured.load && {
      ...measured.load,
      ...(parts.length > 0 && { parts }),
      hangingWorkers: hangingWorkersOf(
        measured.load,
        await gauge(longestRunning),
        await gauge(selectors.ofQueue("workqueue_unfinished_work_seconds")),
      ),
      // --workers can be a plan.
      ...(exported.workers && { workers: exported.workers.value }),
      endedSecondsAgo: endedSecondsAgo === undefined ? null : Math.round(endedSecondsAgo),
      ...(series.errors.length === 0 && { errorShare: null }),
    },
    kubernetesMinor: await readKubernetesMinor(query, ofProcess, now),
    notes: [...notesOn(endedSecondsAgo, exported, given), ...shortHistory(points, interval), ...(measured.notes ?? [])],
  };
}

async function workOfBusiest(
  controller: string,
  replicas: ReadonlyMap<PromSeries, readonly QueueScrape[]>,
  gauges: Inputs,
  { query, selector }: QueryOptions,
): Promise<Pick<Measurement, "counted" | "latest"> & Pick<CountedWork, "work">> {
  const present = presentOf([...replicas.values()].flatMap(splitIntoLives), valuesOf(gauges));
  const [replica] = [...replicas].find(([, scrapes]) => present && scrapes.includes(present.last)) ?? [];
  if (!present || !replica) return { work: [] };
  const matchers = [matchersOf([...IDENTITY, "instance"], replica.labels), selector].filter(Boolean).join(",");
  const read = (seconds: number): Promise<CountedWork> =>
    readWork(query, selectorsOf(controller, matchers), { atSeconds: present.last.atSeconds, seconds });
  const counted = await read(present.seconds);
  return {
    work: counted.work,
    counted,
    latest: present.latestSeconds === present.seconds ? counted : await read(present.latestSeconds),
  };
}

/** Waiting doesn't help if --history itself is too short. */
function shortHistory(points: number, interval: number): readonly string[] {
  const needed = presentSteps(interval) + 1;
  return points < needed
    ? [`--history is too short for a verdict. Set it to at least ${exactDuration(needed * interval)}.`]
    : [];
}

const EXPORTED_INPUTS = [
  ["--sync-period", "syncPeriodSeconds", roundedDuration],
  ["--requeue-after", "requeueAfterSeconds", roundedDuration],
  ["--workers", "workers", String],
] as const;

function notesOn(endedSecondsAgo: number | undefined, exported: Inputs, given: Inputs): readonly string[] {
  const notes = EXPORTED_INPUTS.flatMap(([flag, name, format]) => {
    const actual = exported[name]?.value;
    const flagged = given[name]?.value;
    if (actual === undefined || flagged === undefined || actual === flagged) return [];
    return `${flag} is ${format(flagged)}, but the controller exports ${format(actual)}. The advice is based on the flag.`;
  });
  if (endedSecondsAgo === undefined) return notes;
  const ended = `The last scrape was ${roundedDuration(endedSecondsAgo)} ago, so this result only covers the time up to then.`;
  return [`${ended} ${CHECK_TARGET}`, ...notes];
}

async function whyNoScrapes(controller: string, options: QueryOptions): Promise<string> {
  const isKnown = (await findQueues(options)).some(({ name }) => name === controller);
  return isKnown
    ? `More scrapes. Prometheus has only a few, and they have stopped. ${CHECK_TARGET}`
    : missingQueues(options);
}

const CHECK_TARGET = "Check that the controller is running, and that its target is up.";

/** Finds the last scrape of a controller that is not scraped now. Searches the recent past closely, and the rest more coarsely. */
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

/** Returns the scrape interval in whole seconds: the median of up to three gaps before the last scrape. */
async function scrapeInterval(
  latest: PromSeries | undefined,
  timestampsAt: (atSeconds: number) => Promise<readonly PromSeries[]>,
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

/** Returns the time in seconds at which a history begins that ends now. */
function firstPointOf(now: number | undefined, points: number, interval: number): number | undefined {
  return now === undefined ? undefined : now - (points - 1) * interval;
}
