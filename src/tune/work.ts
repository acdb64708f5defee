// Reads where the workers' time goes, from the per-cause and per-interval counters that both libraries export.
//
// Suppose that the `poll` interval's work counter grew by 1,800 s in ten minutes. Polling then keeps three workers
// busy, which we can read off instead of inferring it. Users may drop any of these metrics, so we check that each
// exists before we take its absence for zero.
import { oneLine } from "../library/base/index.ts";
import {
  cacheName,
  type ChangeWork,
  type CountedWork,
  type Inputs,
  inputsFrom,
  type Values,
  type Work,
} from "../library/tuning/index.ts";
import type { PromSeries } from "../lag/targets/index.ts";
import { around, type SeriesReader } from "./reader.ts";
import { MIN_SCRAPES } from "./steps.ts";

const RECONCILES = "stalewatch_work_reconciles_total";
const SECONDS = "stalewatch_work_seconds_total";
const WAIT = "stalewatch_work_wait_seconds_total";
const CHANGES = "stalewatch_change_reconciles_total";
const CHANGE_SECONDS = "stalewatch_change_seconds_total";
const REQUEUES = "requeues_total";
const LENGTH = "requeue_interval_seconds";
const DELAY = "requeue_delay_seconds";
const LATENESS = "requeue_lateness_seconds";
const QUEUE_WAIT = "workqueue_queue_duration_seconds";

function parts(histogram: string): readonly string[] {
  return [`${histogram}_sum`, `${histogram}_count`];
}

const CAUSES: Readonly<Record<string, Work["cause"]>> = {
  change: "changes",
  retry: "retries",
  resync: "resyncs",
  first_list: "first list",
};

/** Returns the value of the series with these labels, or 0. */
type CounterReading = (metric: string, labels?: PromSeries["labels"]) => number;

interface WorkCounters {
  readonly exists: (metric: string) => boolean;
  readonly total: CounterReading;
  readonly increase: CounterReading;
  readonly seconds: number;
}

/**
 * Subtracts one process's counters at `atSeconds - seconds` from those at `atSeconds`. It must not have restarted in
 * between.
 */
export async function readWork(
  reader: SeriesReader,
  instance: string | undefined,
  atSeconds: number,
  seconds: number,
): Promise<CountedWork> {
  const names = [
    RECONCILES,
    SECONDS,
    WAIT,
    CHANGES,
    CHANGE_SECONDS,
    REQUEUES,
    LENGTH,
    ...parts(DELAY),
    ...parts(LATENESS),
  ];
  // Use one window that covers any time that we may be asked for, so that all controllers can share the query.
  const recent = (promql: string): string => `${promql}${reader.window(MIN_SCRAPES + 3)}`;
  const histories: PromSeries[] = [];
  // Google's managed Prometheus only accepts exact metric names, so each needs its own query.
  for (const name of [...names, ...parts(QUEUE_WAIT)]) {
    const selection = names.includes(name) ? reader.controllerMetric(name) : reader.queueMetric(name);
    for (const { labels, samples } of await reader.instant(around(selection, recent)))
      if (labels["instance"] === instance) histories.push({ labels: { ...labels, __name__: name }, samples });
  }
  const seriesAt = (time: number): readonly PromSeries[] =>
    histories
      .map(({ labels, samples }) => ({ labels, samples: samples.filter(([at]) => Math.abs(at - time) < 0.5) }))
      .filter(({ samples }) => samples.length > 0);
  const series = seriesAt(atSeconds);
  const total = readingOf(series);
  const before = readingOf(seriesAt(atSeconds - seconds));
  const increase: CounterReading = (metric, labels) => Math.max(0, total(metric, labels) - before(metric, labels));
  const exists = (metric: string): boolean => series.some(({ labels }) => labels["__name__"] === metric);
  const counters = { exists, total, increase, seconds };
  const intervals = new Set(series.flatMap(({ labels }) => labels["interval"] || []));
  const work = [
    ...Object.entries(CAUSES).flatMap(([label, cause]) => workOfCause(counters, label, cause)),
    ...[...intervals].flatMap((name) => workOfInterval(counters, name)),
  ];
  return {
    seconds,
    changes: changesOf(series, counters),
    work: work.toSorted((a, b) => (b.busyWorkers ?? 0) - (a.busyWorkers ?? 0)),
    queueWaitSeconds: meanOf(increase, QUEUE_WAIT) ?? undefined,
  };
}

/** Takes the maximum if several series match, because they're duplicates, as from two Prometheus replicas. */
function readingOf(series: readonly PromSeries[]): CounterReading {
  return (metric, wanted) => {
    const matchers = Object.entries({ __name__: metric, ...wanted });
    const copies = series.filter(({ labels }) => matchers.every(([name, value]) => (labels[name] ?? "") === value));
    return Math.max(0, ...copies.map(({ samples }) => samples[0]?.[1] ?? 0));
  };
}

function ratio(sum: number, count: number): number | null {
  return count > 0 ? Number((sum / count).toPrecision(3)) : null;
}

function meanOf(reading: CounterReading, histogram: string, labels?: PromSeries["labels"]): number | null {
  return ratio(reading(`${histogram}_sum`, labels), reading(`${histogram}_count`, labels));
}

function workOfCause(
  { exists, increase, seconds }: WorkCounters,
  label: string,
  cause: Work["cause"],
): readonly Work[] {
  const labels = { cause: label };
  const reconciles = increase(RECONCILES, labels);
  if (reconciles === 0 || !exists(SECONDS)) return [];
  return [
    {
      cause,
      interval: null,
      reconcilesPerSecond: ratio(reconciles, seconds) ?? 0,
      busyWorkers: ratio(increase(SECONDS, labels), seconds),
      reconcileSeconds: ratio(increase(SECONDS, labels), reconciles),
      waitSeconds: exists(WAIT) ? ratio(increase(WAIT, labels), reconciles) : null,
    },
  ];
}

function changesOf(series: readonly PromSeries[], { increase, exists, seconds }: WorkCounters): readonly ChangeWork[] {
  const found = new Map<string, ChangeWork>();
  for (const { labels } of exists(CHANGE_SECONDS) ? series : []) {
    const { origin, group = "", resource } = labels;
    if (!resource || (origin !== "own_write" && origin !== "spec" && origin !== "event")) continue;
    const wanted = { origin, group, resource };
    const reconcilesPerSecond = ratio(increase(CHANGES, wanted), seconds) ?? 0;
    const busyWorkers = ratio(increase(CHANGE_SECONDS, wanted), seconds) ?? 0;
    const type = oneLine(cacheName(wanted));
    if (reconcilesPerSecond > 0) found.set(`${origin} ${type}`, { origin, type, reconcilesPerSecond, busyWorkers });
  }
  return [...found.values()];
}

/**
 * A requeue delay includes up to 10% jitter. If the mean is further from the declared interval, objects are overriding
 * it.
 */
const JITTER = 0.11;

function workOfInterval({ exists, total, increase, seconds }: WorkCounters, name: string): readonly Work[] {
  const labels = { interval: name };
  const ended = (reading: CounterReading, ...outcomes: string[]): number =>
    outcomes.reduce((sum, outcome) => sum + reading(REQUEUES, { ...labels, outcome }), 0);
  const objects = Math.max(0, total(`${DELAY}_count`, labels) - ended(total, "fired", "superseded", "dropped"));
  const fired = ended(increase, "fired");
  // Objects differ, so use the totals since startup unless the window covers a whole round of them.
  const round = fired >= objects ? increase : total;
  const delay = meanOf(increase, DELAY, labels) ?? meanOf(total, DELAY, labels);
  const firedShare = ratio(ended(round, "fired"), ended(round, "fired", "superseded"));
  // Without requeues_total, every requeue that was ever requested would seem to be still pending.
  if (!delay || objects + fired === 0 || !exists(REQUEUES)) return [];
  const length = total(LENGTH, labels);
  const isDeclared = Math.abs(delay - length) <= JITTER * length;
  const isTimed = exists(SECONDS) && exists(RECONCILES);
  return [
    {
      cause: "requeues",
      interval: {
        name: oneLine(name),
        seconds: isDeclared ? length : delay,
        isOverridden: length > 0 && !isDeclared,
        objects,
        firedShare: firedShare ?? 1,
      },
      reconcilesPerSecond: ratio(fired, seconds) ?? 0,
      busyWorkers: isTimed ? ratio(increase(SECONDS, labels), seconds) : null,
      reconcileSeconds: isTimed ? chooseDuration(round, increase, labels) : null,
      waitSeconds: meanOf(increase, LATENESS, labels),
    },
  ];
}

/** Returns the mean over a whole round, unless at least 30 recent reconciles took more than twice as long. */
function chooseDuration(round: CounterReading, increase: CounterReading, labels: PromSeries["labels"]): number | null {
  const usual = ratio(round(SECONDS, labels), round(RECONCILES, labels));
  const recent = ratio(increase(SECONDS, labels), increase(RECONCILES, labels));
  return increase(RECONCILES, labels) >= 30 && (recent ?? 0) > 2 * (usual ?? 0) ? recent : usual;
}

/**
 * Maps the busiest requeue interval onto the model, which knows only one. It must cover nearly all objects, fire often
 * enough, and have reconciles that take about as long as a resync's. Other intervals count as changes.
 */
export function inputsOfWork(work: readonly Work[], { objects = Infinity, ...values }: Partial<Values>): Inputs {
  const requeues = work.filter(({ interval }) => interval !== null);
  const [main] = requeues.toSorted((a, b) => b.reconcilesPerSecond - a.reconcilesPerSecond);
  if (!main?.interval) return {};
  const { interval, reconcileSeconds } = main;
  const isOfAll = interval.objects + (main.busyWorkers ?? values.workers ?? 0) >= 0.9 * objects;
  const likeness = reconcileSeconds && values.reconcileSeconds ? reconcileSeconds / values.reconcileSeconds : 1;
  if (!isOfAll || interval.firedShare < 0.4 || likeness < 0.5 || likeness > 2) return {};
  const length = inputsFrom("exported", { requeueAfterSeconds: interval.seconds }, DELAY);
  if (main.busyWorkers === null) return length;
  const others = work.filter((one) => one !== main && (one.cause === "changes" || one.cause === "requeues"));
  const changesPerSecond = others.reduce((sum, one) => sum + one.reconcilesPerSecond, 0);
  const busyWorkers = others.reduce((sum, one) => sum + (one.busyWorkers ?? 0), 0);
  return {
    ...length,
    ...inputsFrom("exported", { changesPerSecond }, RECONCILES),
    ...inputsFrom("exported", { changeSeconds: busyWorkers / changesPerSecond }, SECONDS),
  };
}
