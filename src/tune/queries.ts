// Finds the scrapes of one or many controllers, and hands each controller to measurement.ts.
//
// Suppose that someone runs `tune orders` an hour after the controller crashed. It has no current series, so we search
// backward for its last scrape, and evaluate everything at that time. We also work out the scrape interval first,
// because every query window must be a multiple of it. Responses are only cached for the duration of one call.
import { oneLine } from "../library/base/index.ts";
import type { Inputs, Measurement, Missing } from "../library/tuning/index.ts";
import type { PromSeries } from "../lag/targets/index.ts";
import { controllerMatchers, identityLabels, identityNames, matchersOf } from "./identity.ts";
import { measureController } from "./measurement.ts";
import { findQueues, keyOf, missingQueues, type QueryOptions, type ScrapedQueue } from "./processes.ts";
import { MAX_POINTS, MAX_SCRAPES, memoized, SeriesReader } from "./reader.ts";
import { sameInstance } from "./series.ts";
import { MIN_SCRAPES } from "./steps.ts";

/**
 * Measures one controller from Prometheus, with `given` inputs overriding measured ones. If that isn't possible, for
 * example because several controllers have that name, `missing` says why.
 */
export async function measureWithPrometheus(
  controller: string,
  given: Inputs,
  options: QueryOptions,
): Promise<Measurement> {
  const query = memoized(options.query);
  const adds = `workqueue_adds_total{${joinMatchers(`name=${JSON.stringify(controller)}`, options.selector)}}`;
  const timestamps = `timestamp(${adds})`;
  const current = await query(timestamps);
  const ended = current.length > 0 ? undefined : await findLastScrape(timestamps, options);
  const replicas = ended ? await query(timestamps, ended.atSeconds + 0.001) : current;
  const [first] = replicas;
  if (!first) return { inputs: given, missing: [await explainMissingScrapes(controller, options)] };
  const identity = identityNames(replicas, options.clusterLabel);
  const count = new Set(replicas.map(controllerMatchers(replicas, identity))).size;
  if (count > 1) {
    // A selector without a label also matches the controllers that have it.
    const names = identity.filter((name) => replicas.some(({ labels }) => name in labels));
    const choices = [...new Set(replicas.map(controllerMatchers(replicas, names)))].slice(0, 5);
    return {
      inputs: given,
      missing: [{ reason: "selector", count, choices: choices.map(oneLine) }],
      selectors: choices.map((choice) => joinMatchers(choice, options.selector)),
    };
  }
  const interval = scrapeInterval(sameInstance(await query(`${adds}${LAST_SCRAPES}`, first.samples[0]?.[0]), first));
  if (interval === undefined) return { inputs: given, missing: [{ reason: "second-scrape" }] };
  const selector = joinMatchers(matchersOf(identity, first.labels), options.selector);
  const reader = new SeriesReader({ query, controller, replicas, identity, selector, interval, isShared: false });
  const points = pointsWithin(options.historySeconds, interval);
  return await measureController(reader, given, { ...options, points, endedSecondsAgo: ended?.agoSeconds });
}

/**
 * The most samples that one metric may return for all controllers together, about 10 MB. With more controllers, each
 * gets less history.
 */
const MAX_SHARED_SAMPLES = 500_000;

/**
 * Measures the queues with one set of queries per scrape interval. A controller that is no longer scraped needs its own, because its
 * history ends at another time.
 */
export async function measureTogether(
  queues: readonly ScrapedQueue[],
  given: Inputs,
  options: QueryOptions,
): Promise<ReadonlyMap<ScrapedQueue, Measurement>> {
  const measurements = new Map<ScrapedQueue, Measurement>();
  if (queues.length === 0) return measurements;
  const { selector, clusterLabel, historySeconds } = options;
  const query = memoized(options.query);
  const adds = `workqueue_adds_total{${selector}}`;
  const current = await query(`timestamp(${adds})`);
  const identity = identityNames(current, clusterLabel);
  const byQueue = (series: readonly PromSeries[]): ReadonlyMap<string, readonly PromSeries[]> =>
    Map.groupBy(series, (one) => keyOf({ name: one.labels["name"] ?? "", labels: identityLabels(one, clusterLabel) }));
  const matchersFor = controllerMatchers(current, identity);
  const replicasByQueue = byQueue(current);
  const scrapesByQueue = byQueue(await query(`${adds}${LAST_SCRAPES}`, current[0]?.samples[0]?.[0]));
  const mostPoints = Math.max(2 * MIN_SCRAPES, Math.floor(MAX_SHARED_SAMPLES / current.length));
  const measure = async (queue: ScrapedQueue): Promise<Measurement> => {
    const { name: controller } = queue;
    const replicas = replicasByQueue.get(keyOf(queue));
    // The shared queries can't tell apart two workloads of one scrape job.
    const hasNamesake = replicas?.[0] && matchersFor(replicas[0]) !== matchersOf(identity, replicas[0].labels);
    if (!replicas || hasNamesake)
      return await measureWithPrometheus(controller, given, { ...options, selector: queue.selector });
    const interval = scrapeInterval(sameInstance(scrapesByQueue.get(keyOf(queue)) ?? [], replicas[0]));
    if (interval === undefined) return { inputs: given, missing: [{ reason: "second-scrape" }] };
    const reader = new SeriesReader({ query, controller, replicas, identity, selector, interval, isShared: true });
    return await measureController(reader, given, {
      points: Math.min(mostPoints, pointsWithin(historySeconds, interval)),
    });
  };
  for (const queue of queues) measurements.set(queue, await measure(queue));
  return measurements;
}

function joinMatchers(...matchers: readonly string[]): string {
  return matchers.filter(Boolean).join(",");
}

function pointsWithin(historySeconds: number, interval: number): number {
  return Math.max(1, Math.min(Math.ceil(historySeconds / interval), MAX_SCRAPES));
}

async function explainMissingScrapes(controller: string, options: QueryOptions): Promise<Missing> {
  const isKnown = (await findQueues(options)).some(({ name }) => name === controller);
  return isKnown ? { reason: "more-scrapes" } : missingQueues(options);
}

/**
 * Finds the last scrape of a controller that's no longer scraped. Searches the last hour closely, and older history
 * more coarsely.
 */
async function findLastScrape(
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

/** Long enough for four scrapes at five minutes, the longest interval that works with Prometheus's default lookback. */
const LAST_SCRAPES = "[1200s]";

/** Returns the scrape interval in whole seconds: the median of up to three gaps before the last scrape. */
function scrapeInterval(scrapes: PromSeries | undefined): number | undefined {
  const times = (scrapes?.samples ?? []).slice(-4).map(([atSeconds]) => atSeconds);
  const gaps = times.slice(1).map((atSeconds, at) => Math.max(1, Math.round(atSeconds - (times[at] ?? 0))));
  return gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)];
}
