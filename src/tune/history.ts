// Derives the tuning model's inputs (objects, reconcile time, changes per second) from a controller's raw scrapes.
//
// Suppose that workqueue_adds_total jumps by 5,000 every ten minutes, and grows by 2 per second in between. The jumps
// are resyncs, so there are 5,000 objects, and the rest are changes. PromQL can't do this well, because increase()
// extrapolates the jump, and offsets break at every restart.
//
// Where we can, we ignore scrapes from before the worker count changed, or before a restart ended an overload. If
// what's left isn't enough, the result says what's missing instead of guessing. steps.ts defines "life" and "step".
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  type Missing,
  missingHistory,
  SHORTEST_SHARE,
  type Values,
  valuesOf,
} from "../library/tuning/index.ts";
import { lacksResyncs, PERIODS_UNTIL_RESYNC } from "./dropped-resyncs.ts";
import { measureLoad } from "./load.ts";
import { busiestLife, measureCacheWaits, measurePressure, sinceRelief } from "./pressure.ts";
import type { KeyBatch } from "./resyncs.ts";
import { contradictions, findRhythm, type Rhythm } from "./rhythm.ts";
import {
  allStepsOf,
  endOf,
  intervalOf,
  isAlwaysDeep,
  type LifeSteps,
  splitIntoLives,
  MIN_BATCH,
  MIN_SCRAPES,
  OVERLOAD_SCRAPES,
  quantile,
  type QueueScrape,
  type QueueStep,
  sinceWorkerChange,
  stepsOf,
  total,
  workersOf,
} from "./steps.ts";
import { measureWait } from "./waits.ts";
import { lastWorkerIncrease } from "./worker-increase.ts";

const ADDS = "workqueue_adds_total";
const WORK = "workqueue_work_duration_seconds";
/** How long we allow for a standby to take over, before we report that no replica is active. */
const FAILOVER_SECONDS = 300;

/**
 * Returns the inputs and the load, or explains in `missing` why they're unknown. `instances` has each replica's
 * scrapes, oldest first. `estimate` has the Go package's figures for the objects and their reconcile time, which we use
 * until resyncs can be measured. A scrape at or before `fromSeconds` is at the edge of the queried range, so older ones
 * may exist.
 */
export function measureHistory(
  instances: readonly (readonly QueueScrape[])[],
  known: Partial<Values>,
  estimate?: Inputs,
  fromSeconds: number = -Infinity,
): Measurement {
  const scrapes = instances.flat();
  const idleSeconds = endOf(scrapes) - endOf(scrapes.filter(({ adds }) => adds > 0));
  if (Number.isFinite(idleSeconds) && idleSeconds > FAILOVER_SECONDS)
    return lacking({ reason: "active-replica", seconds: idleSeconds });
  const all = instances.flatMap((one) => splitIntoLives(one));
  const pressure = measurePressure(all, known);
  const isOverloaded = pressure?.isOverloaded ?? false;
  const least = isOverloaded ? OVERLOAD_SCRAPES : MIN_SCRAPES;
  const measure = (some: History["processes"]): MeasuredHistory => {
    const history = buildHistory(sinceRelief(some, pressure), known, estimate, fromSeconds);
    return { ...history, measurement: measureInputs(history, known, least, estimate) };
  };
  const sinceChange = sinceWorkerChange(all);
  const current = measure(sinceChange);
  const { processes, lives, pattern } = current;
  const needsEarlier = !estimate && sinceChange.length < all.length && !hasResyncs(current);
  const { rhythm, measurement } = needsEarlier ? withEarlierResyncs(current, measure(all)) : current;
  const { resyncs, requeues } = rhythm;
  const life = busiestLife(all);
  return {
    ...measurement,
    inputs: {
      ...inferred(ADDS, { syncPeriodSeconds: resyncs.syncPeriodSeconds }),
      ...inferred("controller_runtime_reconcile_total", {
        requeueAfterSeconds: requeues?.coversAll ? requeues.seconds : undefined,
      }),
      ...measurement.inputs,
      // Use the current process's workers, because earlier processes may have had a different number.
      ...(pressure?.isOverloaded && inferred(WORK, { workers: Math.max(1, Math.round(pressure.busyWorkers)) })),
    },
    load: measureLoad(lives, processes, { ...pattern, resyncs }, known, isOverloaded),
    pressure,
    wait: measureWait(life, known, resyncs),
    dropsResyncs: lacksResyncs(life, { ...valuesOf(estimate ?? {}), ...known }, resyncs),
    workerIncrease: lastWorkerIncrease(all),
    cacheWaits: measureCacheWaits(processes),
    notes: contradictions(rhythm, known, intervalOf(lives.flat())),
  };
}

function buildHistory(
  processes: History["processes"],
  known: Partial<Values>,
  estimate: Inputs | undefined,
  fromSeconds: number,
): History {
  const lives = processes
    .map(stepsOf)
    .filter(({ length }) => length > 0)
    .toSorted(([a], [b]) => (a?.atSeconds ?? 0) - (b?.atSeconds ?? 0));
  const pattern = findRhythm(lives, processes, known);
  // With an estimate, the Go package exports its period, objects and intervals, so we needn't infer them.
  const rhythm = estimate
    ? { ...pattern, requeues: undefined, isUnclear: false, seenPeriodSeconds: undefined }
    : pattern;
  const isCutOff = processes.some(([first]) => first !== undefined && first.atSeconds <= fromSeconds);
  return { processes, lives, pattern, rhythm, isCutOff };
}

interface MeasuredHistory extends History {
  readonly measurement: Measurement;
}

function hasResyncs({ measurement, rhythm }: MeasuredHistory): boolean {
  return measurement.missing.length === 0 && rhythm.resyncs.batches.length > 0;
}

/**
 * Falls back to resyncs from before the worker count changed. They still show the period and the objects, but not how
 * long a resync takes now.
 */
function withEarlierResyncs(current: MeasuredHistory, whole: MeasuredHistory): MeasuredHistory {
  return hasResyncs(whole) ? { ...whole, measurement: { ...whole.measurement, drainSeconds: undefined } } : current;
}

interface History {
  /** The scrapes behind `lives`, including their first lists. */
  readonly processes: readonly (readonly QueueScrape[])[];
  readonly lives: readonly LifeSteps[];
  /** What the scrapes show. `rhythm` leaves out what the program exports itself. */
  readonly pattern: Rhythm;
  readonly rhythm: Rhythm;
  /** Whether a longer --history might add usable scrapes. */
  readonly isCutOff: boolean;
}

function scrapeCount({ processes }: Pick<History, "processes">): {
  readonly scrapes: number;
  readonly interval: number;
} {
  return {
    scrapes: new Set(processes.flat().map(({ atSeconds }) => atSeconds)).size,
    interval: intervalOf(processes.flatMap((life) => allStepsOf(life.slice(0, 2)))),
  };
}

function measureInputs(
  history: History,
  given: Partial<Values>,
  leastScrapes: number,
  estimate: Inputs | undefined,
): Measurement {
  const { requeues } = history.rhythm;
  const known = { ...(requeues?.coversAll && { requeueAfterSeconds: requeues.seconds }), ...given };
  const working = history.lives.flat().filter((step) => step.reconciles > 0);
  if (new Set(working.map(({ atSeconds }) => atSeconds)).size < 0.8 * working.length)
    return lacking({ reason: "one-process" });
  const measured = measureResyncs(history, known, leastScrapes, estimate === undefined);
  if (measured.missing.length === 0 || !estimate) return measured;
  const expected = { ...valuesOf(estimate), ...known };
  return contradictsEstimate(history, expected) ? measured : estimateResyncs(history, expected, estimate);
}

function measureResyncs(
  history: History,
  known: Partial<Values>,
  leastScrapes: number,
  lacksEstimate: boolean,
): Measurement {
  const { processes, lives, rhythm } = history;
  const { requeues } = rhythm;
  const steps = lives.flat();
  const { scrapes, interval } = scrapeCount(history);
  const reconciles = total(steps, "reconciles");
  if (restartsBeforeResync(processes, known)) return lacking({ reason: "long-process" });
  const period = reconciles > 0 && needsResyncs(requeues, known, lacksEstimate) ? known.syncPeriodSeconds : 0;
  // We ignore the first list's reconciles, but shouldn't claim that there were none.
  const isListing = steps.length === 0 && processes.some((life) => life.at(-1)?.reconciles);
  const tooShort = isListing
    ? lacking({ reason: "first-list" })
    : missingHistory(scrapes * interval, reconciles, period);
  if (scrapes < leastScrapes) {
    const mayBeOverloaded = scrapes < OVERLOAD_SCRAPES && isAlwaysDeep(steps);
    return tooFewScrapes(history, mayBeOverloaded ? OVERLOAD_SCRAPES : MIN_SCRAPES, tooShort);
  }
  if (tooShort.missing.length > 0) return { inputs: {}, ...tooShort };

  const resyncs = known.resync === "spread" ? measureSpread(steps, known) : measureJumps(lives, rhythm, known);
  return withTotals(resyncs, history, known);
}

/**
 * Whether we must see a resync before we can advise. Not if every object requeues, because a round of requeues shows
 * the same. --objects usually suffices too, unless the Go package has a better estimate.
 */
function needsResyncs(requeues: Rhythm["requeues"], known: Partial<Values>, lacksEstimate: boolean): boolean {
  if (requeues?.coversAll) return false;
  if (known.objects === undefined) return true;
  return !pollsWithinPeriod(known) && (!lacksEstimate || known.resync === "spread");
}

/** Whether objects requeue at least five times per sync period, so that resyncs hardly matter. */
function pollsWithinPeriod({ requeueAfterSeconds = Infinity, syncPeriodSeconds = 0 }: Partial<Values>): boolean {
  return 5 * requeueAfterSeconds <= syncPeriodSeconds;
}

function isResyncDue({ lives }: History, { syncPeriodSeconds }: Partial<Values>): boolean {
  return lives.some((life) => total(life, "seconds") > PERIODS_UNTIL_RESYNC * (syncPeriodSeconds || Infinity));
}

/**
 * Whether we should have seen one resync per period by now, but haven't. A predicate may drop them, or several watched
 * types may each resync.
 */
function contradictsEstimate(history: History, expected: Partial<Values>): boolean {
  const { objects = 0, syncPeriodSeconds = 0 } = expected;
  if (pollsWithinPeriod(expected)) return false;
  const steps = history.lives.flat();
  const canShow = objects > 2 * MIN_BATCH && syncPeriodSeconds >= 3 * intervalOf(steps) && !isAlwaysDeep(steps);
  return canShow && isResyncDue(history, expected) && history.rhythm.resyncs.perPeriod !== 1;
}

/** Takes the resync from the estimate, and only the changes from the history. */
function estimateResyncs(history: History, expected: Partial<Values>, estimate: Inputs): Measurement {
  const { processes, lives, rhythm } = history;
  if (scrapeCount(history).scrapes < OVERLOAD_SCRAPES) return tooFewScrapes(history, OVERLOAD_SCRAPES, { missing: [] });
  // The estimate only covers objects that the current process has reconciled, so wait for its first list.
  if (endOf(lives.flat()) < endOf(processes.flat().filter(({ adds }) => adds > 0)))
    return lacking({ reason: "first-list" });
  // Until a resync is due, there's none hidden among the changes to subtract.
  const syncPeriodSeconds = isResyncDue(history, expected) ? expected.syncPeriodSeconds : undefined;
  const { inputs } = measureJumps(lives, { ...rhythm, resyncs: { ...rhythm.resyncs, syncPeriodSeconds } }, expected);
  return { ...withTotals({ inputs: { ...inputs, ...estimate }, missing: [] }, history, expected), isEstimate: true };
}

/** Adds the inputs that do not depend on resyncs. */
function withTotals(
  { inputs, missing, drainSeconds }: Measurement,
  history: History,
  known: Partial<Values>,
): Measurement {
  const steps = history.lives.flat();
  const { scrapes, interval } = scrapeCount(history);
  const errorShare = total(steps, "errors") / total(steps, "reconciles");
  const workers = workersOf(steps);
  return {
    inputs: {
      ...inputs,
      ...inferred(WORK, { workers }),
      ...inferred("controller_runtime_reconcile_errors_total", { errorShare }),
      ...inferred(ADDS, { historySeconds: scrapes * interval }),
    },
    missing: (known.workers ?? workers) ? missing : [...missing, { reason: "workers" }],
    drainSeconds,
  };
}

/** Explains that there are too few scrapes, and when to try again. `other` is whatever else is missing. */
function tooFewScrapes(history: History, needed: number, other: Omit<Measurement, "inputs">): Measurement {
  const { scrapes, interval } = scrapeCount(history);
  const seconds = (needed - scrapes) * interval;
  const few = { reason: "scrapes", count: scrapes, of: needed, seconds, isCutOff: history.isCutOff } as const;
  return { ...lacking(few, ...other.missing), waitSeconds: Math.max(seconds, other.waitSeconds ?? 0) || undefined };
}

function lacking(...missing: readonly Missing[]): Measurement {
  return { inputs: {}, missing };
}

function inferred(metric: string, values: Parameters<typeof inputsFrom>[1]): Inputs {
  return inputsFrom("inferred", values, metric);
}

/** Whether the controller keeps restarting before its first resync is due. */
function restartsBeforeResync(
  lives: readonly (readonly QueueScrape[])[],
  { syncPeriodSeconds = 0, resync }: Partial<Values>,
): boolean {
  // Missed scrapes also end a life, but then the counters carry on, so that isn't a restart.
  const restarts = lives.filter(([first], at) => (first?.adds ?? 0) <= (lives[at - 1]?.at(-1)?.adds ?? -1));
  const isShort = (life: readonly QueueScrape[]): boolean =>
    (life.at(-1)?.atSeconds ?? 0) - (life[0]?.atSeconds ?? 0) < SHORTEST_SHARE * syncPeriodSeconds;
  return resync !== "spread" && restarts.length > lives.length / 2 && lives.every(isShort);
}

/**
 * Measures a controller that uses the TypeScript library. That exports its objects and resync duration, and counts
 * reconciles by trigger, so there's nothing to infer.
 */
function measureSpread(steps: readonly QueueStep[], known: Partial<Values>): Measurement {
  const [work, reconciles] = [total(steps, "workSeconds"), total(steps, "reconciles")];
  const changes = Math.min(total(steps, "changes"), reconciles);
  const { reconcileSeconds = work / reconciles } = known;
  const changeSeconds =
    changes > 0.05 * reconciles ? Math.max(0, work - (reconciles - changes) * reconcileSeconds) / changes : undefined;
  const inputs = {
    ...inferred(WORK, { reconcileSeconds, changeSeconds }),
    ...inferred("stalewatch_reconcile_triggers_total", {
      changesPerSecond: withoutRequeues(changes / total(steps, "seconds"), known),
    }),
    ...inferred("stalewatch_recovered_triggers_total", { recoveredTriggers: total(steps, "recoveredTriggers") }),
  };
  return { inputs, missing: [] };
}

/** How many of the latest resyncs we measure. Older ones may date from when there were fewer objects or workers. */
const RECENT_BATCHES = 5;

/**
 * Measures a controller whose resyncs arrive in bursts. Their size gives the objects, and the adds between them give
 * the changes.
 */
function measureJumps(lives: readonly LifeSteps[], { resyncs, requeues }: Rhythm, known: Partial<Values>): Measurement {
  const steps = lives.flat();
  const { batches, syncPeriodSeconds, perPeriod } = resyncs;
  const recent = perPeriod === 1 ? batches.slice(-RECENT_BATCHES) : [];
  const sizes = recent.map(({ keys }) => keys);
  const round = sizes.length === 0 && requeues?.coversAll ? Math.round(requeues.keys) : undefined;
  const { objects = round ?? Math.round(quantile(sizes, 0.5)) } = known;
  if (Number.isNaN(objects)) return lacking(whyNoObjects(steps, known.syncPeriodSeconds, perPeriod));

  const during = batches.flatMap((batch) => batch.steps);
  // The history of a process may begin within its first list or a resync.
  const busy = new Set(perPeriod > 0 ? [...during, ...lives.flatMap(untilEmpty)] : []);
  const between = steps.filter((step) => !busy.has(step));
  const unseenResyncs = perPeriod === 0 && syncPeriodSeconds && !requeues ? objects / syncPeriodSeconds : 0;
  const adds = between.length > 0 ? addsPerSecond(between) - unseenResyncs : addsDuring(batches, objects);
  const changesPerSecond = withoutRequeues(adds, { ...known, objects });
  const drains = recent.flatMap((batch) => batch.drainSeconds ?? []);
  const drainSeconds = quantile(drains, 0.5);
  return {
    inputs: {
      ...inferred(ADDS, { objects, changesPerSecond }),
      ...inputsFrom("requeue-round", { objects: round }, "adds per requeue interval"),
      ...durations(during, between),
    },
    missing: [],
    // The scrapes are too far apart to time a resync that's shorter than two intervals.
    drainSeconds: drainSeconds >= 2 * intervalOf(steps) ? drainSeconds : undefined,
  };
}

function addsPerSecond(steps: readonly QueueStep[]): number {
  return (total(steps, "adds") - total(steps, "errors")) / total(steps, "seconds");
}

/**
 * Estimates the changes per second when the queue is never empty. A change to an object that's already queued adds no
 * key, so we scale up by the share that isn't queued.
 */
function addsDuring(batches: readonly KeyBatch[], objects: number): number {
  const steps = batches.flatMap((batch) => batch.steps.slice(2));
  return addsPerSecond(steps) / Math.max(0.1, 1 - total(steps, "depth") / steps.length / objects);
}

function untilEmpty(steps: readonly QueueStep[]): readonly QueueStep[] {
  const empty = steps.findIndex(({ depthBefore }) => depthBefore <= MIN_BATCH);
  return empty < 0 ? steps : steps.slice(0, empty);
}

function mean(steps: readonly QueueStep[]): number {
  return total(steps, "workSeconds") / total(steps, "reconciles");
}

/**
 * Times resync and change reconciles separately. Their overall mean would mislead, because with a long period nearly
 * all reconciles are changes.
 */
function durations(during: readonly QueueStep[], between: readonly QueueStep[]): Inputs {
  // Changes keep arriving during a resync, so subtract their usual share.
  const share = total(during, "seconds") / total(between, "seconds");
  const extra = (name: keyof QueueStep): number => total(during, name) - share * total(between, name);
  const alone =
    Math.min(extra("workSeconds"), extra("reconciles")) > 0 ? extra("workSeconds") / extra("reconciles") : 0;
  return inferred(WORK, { reconcileSeconds: alone || mean(during) || mean(between), changeSeconds: mean(between) });
}

/** Subtracts the requeues whose interval is known, because the model adds them itself. */
function withoutRequeues(
  addsPerSecond: number,
  { objects = 0, requeueAfterSeconds = Infinity }: Partial<Values>,
): number {
  return Math.max(0, addsPerSecond - objects / requeueAfterSeconds);
}

function whyNoObjects(steps: readonly QueueStep[], periodSeconds: number | undefined, perPeriod: number): Missing {
  if (perPeriod > 1) return { reason: "several-jumps", value: perPeriod };
  if (periodSeconds === 0) return { reason: "resyncs-off" };
  if (isAlwaysDeep(steps)) return { reason: "full-queue" };
  if (periodSeconds !== undefined) return { reason: "first-resync" };
  return perPeriod === 1
    ? { reason: "unclear-bursts" }
    : { reason: "regular-resyncs", seconds: total(steps, "seconds") };
}
