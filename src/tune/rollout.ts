// Measures a controller on both sides of its last rollout. library/tuning/comparison.ts judges the result.
//
// Suppose that the sync period went from two minutes to fifteen. Ten minutes later the controller looks idle, but only
// because it hasn't resynced yet. So each side leaves out the first list and covers whole periods, and until the new
// process has been through one, we only say how much longer that will take.
import { oneLine } from "../library/base/index.ts";
import {
  type ChangedSetting,
  inputsFrom,
  type Rollout,
  type Side,
  type Values,
  valuesOf,
} from "../library/tuning/index.ts";
import { firstListOf } from "./pressure.ts";
import type { SeriesReader } from "./reader.ts";
import { findResyncs, type KeyBatch } from "./resyncs.ts";
import { findRhythm, isCloseTo } from "./rhythm.ts";
import { type ExportedSettings, readSettings } from "./series.ts";
import {
  endOf,
  firstAdds,
  gapsOf,
  HOUR,
  intervalOf,
  type LifeSteps,
  OVERLOAD_SCRAPES,
  presentSteps,
  quantile,
  type QueueScrape,
  type QueueStep,
  splitIntoLives,
  stepsOf,
  total,
  workersOf,
} from "./steps.ts";
import { usualWait } from "./waits.ts";

type Scrapes = readonly QueueScrape[];

/** An old process may outlive the start of the new one by this long. */
const OVERLAP_SECONDS = 600;
/** How much of a process we look at: enough for a whole period of an hour, which is the longest that we wait for. */
const SPAN_SECONDS = 3.5 * HOUR;

/** Undefined unless the process with the scrape `last` has replaced another. `replicas` has each instance's scrapes. */
export async function measureRollout(
  reader: SeriesReader,
  replicas: ReadonlyMap<string | undefined, Scrapes>,
  last: QueueScrape | undefined,
  known: Partial<Values>,
): Promise<Rollout | undefined> {
  const processes = [...replicas].flatMap(([instance, all]) =>
    splitIntoLives(all, Infinity).map((scrapes) => ({ instance, scrapes })),
  );
  const current = processes.find(({ scrapes }) => scrapes.at(-1) === last);
  if (!current || !last) return undefined;
  // A standby only starts when it takes over.
  const start = (current.scrapes.find(({ reconciles }) => reconciles > 0) ?? last).atSeconds;
  const old = processes
    .filter(({ scrapes }) => endOf(scrapes) < Math.min(last.atSeconds, start + OVERLAP_SECONDS))
    .map((one) => ({ ...one, scrapes: one.scrapes.filter((at) => at.reconciles > 0 && at.atSeconds < start) }))
    .toSorted((a, b) => endOf(b.scrapes) - endOf(a.scrapes))[0];
  if (!old?.scrapes.length) return undefined;

  const exported = await readSettings(reader, current.instance);
  const now = { ...exported, period: exported.period ?? known.syncPeriodSeconds };
  const before = measureSide(lastOf(old.scrapes), await readSettings(reader, old.instance, endOf(old.scrapes)), known);
  const first = current.scrapes.filter(({ atSeconds }) => atSeconds >= start && atSeconds < start + SPAN_SECONDS);
  const after = measureSide(first, now, known, before.period);
  const isRecent = first.at(-1) === last;
  return {
    secondsAgo: last.atSeconds - start,
    settings: changedSettings(before, after, reader.interval),
    before: before.side,
    after: after.secondsLeft > 0 ? null : after.side,
    latest: (isRecent ? after : measureSide(lastOf(current.scrapes), now, known, before.period)).side,
    secondsLeft: isRecent ? after.secondsLeft : 0,
  };
}

function lastOf(scrapes: Scrapes): Scrapes {
  const from = endOf(scrapes) - SPAN_SECONDS;
  return scrapes.filter(({ atSeconds }) => atSeconds > from);
}

interface MeasuredSide extends ExportedSettings {
  readonly side: Side | null;
  /** Until the side covers enough to be judged. */
  readonly secondsLeft: number;
  readonly workers: number | undefined;
  readonly areWorkersExported: boolean;
  readonly inferredInterval: number | undefined;
}

/** Fewer reconciles say little about the wait. */
const MIN_RECONCILES = 30;
/** controller-runtime skips the first resync, so a window that starts sooner would miss part of a resync's work. */
const UNTIL_REGULAR = 2;

/** Unless the period is known or shows in the scrapes, it's taken to be the `earlier` one. */
function measureSide(life: Scrapes, settings: ExportedSettings, known: Partial<Values>, earlier = 0): MeasuredSide {
  const interval = quantile(gapsOf(life), 0) || 30;
  const listed = stepsOf(life).filter(({ seconds }) => seconds < 1.5 * interval);
  const given = valuesOf(inputsFrom("exported", { resync: known.resync, syncPeriodSeconds: settings.period }));
  const { resyncs, requeues } = findRhythm([listed], [life], given);
  const period = resyncs.syncPeriodSeconds ?? earlier;
  const found = (resyncs.syncPeriodSeconds === undefined ? findResyncs([listed], period) : resyncs).batches;
  // A period that is too long to cover has one resync at most, which we leave out. Several bursts are changes.
  const batches = period > HOUR && found.length > 1 ? [] : found;
  const rare = new Set(batches.flatMap(({ steps }) => (period > HOUR ? steps : [])));
  const inferredInterval = requeues?.seconds;
  const cycles = [interval, period, inferredInterval ?? 0, ...settings.intervals.values()];
  const { since, secondsLeft } = chooseWindow(life, listed, Math.max(...cycles.filter((one) => one <= HOUR)), period);
  const steps = listed.filter((step) => step.atSeconds > since && !rare.has(step));
  const areWorkersExported = life.some((scrape) => scrape.workers);
  const workers = areWorkersExported ? life.at(-1)?.workers : workersOf(steps);
  const counts = { workers: workers ?? null, objects: settings.objects ?? countObjects(life, batches) };
  const side = steps.length < presentSteps(interval) ? null : { ...summarize(steps, batches, known), ...counts };
  const values = { workers, areWorkersExported, period: resyncs.syncPeriodSeconds };
  return { ...settings, ...values, inferredInterval, side, secondsLeft };
}

/** Returns when the last whole cycles of up to an hour begin, and how long it takes until there are enough of them. */
function chooseWindow(
  life: Scrapes,
  listed: LifeSteps,
  cycle: number,
  period: number,
): { since: number; secondsLeft: number } {
  // Keys pile up behind the first list, so wait until that backlog has stopped shrinking.
  const drained = listed.find(({ depth, depthBefore }) => depth >= depthBefore)?.atSeconds ?? endOf(life);
  const regular = (life[0]?.atSeconds ?? 0) + (period <= HOUR ? UNTIL_REGULAR * period : 0);
  const seconds = endOf(life) - Math.max(drained, regular);
  const least = cycle * Math.ceil((OVERLOAD_SCRAPES * (intervalOf(listed) || 30)) / cycle);
  // The requeues that the first list asked for must have come back, or the controller would look idle.
  const round = 0.9 * ((life.at(-1)?.requestedRequeues ?? 0) - total(listed, "requestedRequeues"));
  const seen = total(listed, "seconds");
  const needed = Math.min(HOUR, (seen * Math.max(MIN_RECONCILES, round)) / total(listed, "reconciles") || 0);
  const since = endOf(life) - cycle * Math.floor(Math.min(HOUR, seconds) / cycle);
  return { since, secondsLeft: Math.max(least - seconds, needed - seen, 0) };
}

/** The size of a resync only counts if no requeues are mixed in. */
function countObjects(life: Scrapes, batches: readonly KeyBatch[]): number | null {
  const sizes = life.at(-1)?.requestedRequeues ? [] : batches.map(({ keys }) => keys);
  return quantile(sizes, 0.5) || (firstListOf(life) ?? null);
}

/** With a larger share of requeues, plain metrics can't tell how many adds are changes. */
const MAX_REQUEUE_SHARE = 0.2;

function summarize(
  steps: LifeSteps,
  batches: readonly KeyBatch[],
  known: Partial<Values>,
): Omit<Side, "workers" | "objects"> {
  const resyncs = new Map(batches.map(({ steps: [first], added }) => [first, added]));
  const [seconds, reconciles] = [total(steps, "seconds"), total(steps, "reconciles")];
  const perSecond = (name: keyof QueueStep): number | null =>
    steps.some((step) => step[name] !== undefined) ? total(steps, name) / seconds : null;
  const adds = steps.map((step) => Math.max(0, firstAdds(step) - (resyncs.get(step) ?? 0)));
  const requeues = total(steps, "requestedRequeues") + total(steps, "delayedAdds");
  const others = adds.reduce((sum, count) => sum + count, -requeues);
  const changes = requeues > MAX_REQUEUE_SHARE * reconciles ? null : Math.max(0, others) / seconds;
  return {
    seconds,
    waitSeconds: usualWait(steps, known) ?? null,
    busyWorkers: total(steps, "workSeconds") / seconds,
    reconcilesPerSecond: reconciles / seconds,
    callsPerSecond: perSecond("requests"),
    errorShare: total(steps, "errors") / Math.max(MIN_RECONCILES, reconciles),
    changesPerSecond: perSecond("changeWaits") ?? changes,
    largestBurst: Math.max(...adds),
  };
}

function changedSettings(before: MeasuredSide, after: MeasuredSide, interval: number): readonly ChangedSetting[] {
  const isGuess = !before.isPeriodExported || !after.isPeriodExported;
  const requeue = { setting: "requeue-interval", name: null, isGuess: after.intervals.size === 0 } as const;
  const all = [
    { setting: "workers", name: null, from: before.workers, to: after.workers, isGuess: false } as const,
    { setting: "sync-period", name: null, from: before.period, to: after.period, isGuess } as const,
    ...[...after.intervals].map(([name, to]) => ({
      ...requeue,
      name: oneLine(name),
      from: before.intervals.get(name),
      to,
    })),
    ...(requeue.isGuess ? [{ ...requeue, from: before.inferredInterval, to: after.inferredInterval }] : []),
  ];
  return all.flatMap(({ from, to, ...one }) => {
    // Inferred values are never exact, and that includes workers that we counted behind a full queue.
    const isExact = one.setting === "workers" ? after.areWorkersExported : !one.isGuess;
    const isSame = isExact ? from === to : isCloseTo(from, to, one.isGuess ? interval : 0);
    return from === undefined || to === undefined || isSame ? [] : { ...one, from, to };
  });
}
