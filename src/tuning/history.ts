// Derives the inputs of the model from what a controller's metrics were at each scrape. PromQL cannot do this well: increase() stretches the
// jump of a resync, and offsets break at every restart.
import { type Inputs, inputsFrom, type Measurement, missingHistory, type Values } from "./inputs.ts";

/** Counters of one process. Those that it does not export are 0. */
const counters = ["adds", "reconciles", "workSeconds", "errors", "changes", "recoveredTriggers"] as const;
type Counters = Readonly<Record<(typeof counters)[number], number>>;

export interface Scrape extends Counters {
  readonly atSeconds: number;
  readonly depth: number;
}

/** What happened between two scrapes. */
interface Step extends Scrape {
  readonly seconds: number;
  readonly depthBefore: number;
}

const MIN_SCRAPES = 120;
const ADDS = "workqueue_adds_total";
const WORK = "workqueue_work_duration_seconds";

/** `instances` has the scrapes of each replica, oldest first. `known` are values from flags and gauges. */
export function measureHistory(instances: readonly (readonly Scrape[])[], known: Partial<Values>): Measurement {
  const lives = instances
    .flatMap(livesOf)
    .map(stepsOf)
    .filter(({ length }) => length > 0);
  const steps = lives.flat();
  const times = instances.flat().map(({ atSeconds }) => atSeconds);
  const scrapes = new Set(times).size;
  const historySeconds = scrapes * (steps[0]?.seconds ?? 0);
  const reconciles = total(steps, "reconciles");
  const working = steps.filter((step) => step.reconciles > 0);
  if (new Set(working.map(({ atSeconds }) => atSeconds)).size < 0.8 * working.length) {
    return {
      inputs: {},
      missing: [
        `One controller: several processes work under this name. Select one with --prometheus-selector 'instance="ADDRESS"'.`,
      ],
    };
  }
  const tooShort =
    scrapes < MIN_SCRAPES
      ? [`${MIN_SCRAPES} scrapes of ${ADDS}; there are ${scrapes}. Try again later, or increase --history.`]
      : missingHistory(historySeconds, reconciles, reconciles > 0 ? known.syncPeriodSeconds : 0);
  if (tooShort.length > 0) return { inputs: {}, missing: tooShort };

  const errorShare = total(steps, "errors") / reconciles;
  const { inputs, missing, drainSeconds } =
    known.resync === "spread" ? spreadResyncs(steps, known) : batchResyncs(lives, { errorShare, ...known });
  // While keys wait, all workers are busy.
  const busy = steps.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > MIN_BATCH);
  const workers = Math.round(total(busy, "workSeconds") / total(busy, "seconds")) || undefined;
  return {
    inputs: {
      ...inputs,
      ...inputsFrom(WORK, { workers }),
      ...inputsFrom("controller_runtime_reconcile_errors_total", { errorShare }),
      ...inputsFrom(ADDS, { historySeconds }),
    },
    missing:
      (known.workers ?? workers)
        ? missing
        : [...missing, "controller_runtime_max_concurrent_reconciles. Set --workers."],
    drainSeconds,
  };
}

/** Splits the scrapes at each restart, and where scrapes are missing. */
function livesOf(scrapes: readonly Scrape[]): readonly (readonly Scrape[])[] {
  const interval = quantile(gapsOf(scrapes), 0);
  const lives: Scrape[][] = [];
  for (const [at, scrape] of scrapes.entries()) {
    const before = scrapes[at - 1];
    const continues =
      before &&
      scrape.atSeconds - before.atSeconds < 1.5 * interval &&
      counters.every((name) => scrape[name] >= before[name]);
    if (continues) lives.at(-1)?.push(scrape);
    else lives.push([scrape]);
  }
  return lives;
}

/** Omits the first list, whose reconciles often do more than later ones, and the time as a standby. */
function stepsOf(life: readonly Scrape[]): readonly Step[] {
  const firstList = life.find(({ adds }) => adds > 0)?.adds ?? Infinity;
  return life.flatMap((scrape, at) => {
    const before = life[at - 1];
    if (!before || before.reconciles < firstList) return [];
    const increases = Object.fromEntries(counters.map((name) => [name, scrape[name] - before[name]]));
    return { ...scrape, ...increases, seconds: scrape.atSeconds - before.atSeconds, depthBefore: before.depth };
  });
}

/** The library exports its objects and the duration of their resyncs, and counts reconciles by trigger. */
function spreadResyncs(steps: readonly Step[], known: Partial<Values>): Measurement {
  const [work, reconciles] = [total(steps, "workSeconds"), total(steps, "reconciles")];
  const changes = Math.min(total(steps, "changes"), reconciles);
  const { reconcileSeconds = work / reconciles } = known;
  const changeSeconds =
    changes > 0.05 * reconciles ? Math.max(0, work - (reconciles - changes) * reconcileSeconds) / changes : undefined;
  const inputs = {
    ...inputsFrom(WORK, { reconcileSeconds, changeSeconds }),
    ...inputsFrom("stalewatch_reconcile_triggers_total", {
      changesPerSecond: withoutRequeues(changes / total(steps, "seconds"), known),
    }),
    ...inputsFrom("stalewatch_recovered_triggers_total", { recoveredTriggers: total(steps, "recoveredTriggers") }),
  };
  return { inputs, missing: [] };
}

/** Fewer keys cannot be told from changes. */
const MIN_BATCH = 10;

/** A jump of the adds, and the steps until the queue is empty or the next jump comes. */
interface Batch {
  readonly atSeconds: number;
  /** Also counts the keys that were still waiting, for which the resync added nothing. */
  readonly keys: number;
  readonly steps: readonly Step[];
  /** Infinity if the next one came first. Undefined if the history ends first. */
  readonly drainSeconds: number | undefined;
}

function batchResyncs(lives: readonly (readonly Step[])[], known: Partial<Values>): Measurement {
  const steps = lives.flat();
  const { syncPeriodSeconds: period, errorShare = 0 } = known;
  const byLife = period === 0 ? [] : batchesOf(lives, period);
  const batches = byLife.flat().toSorted((a, b) => a.atSeconds - b.atSeconds);
  const syncPeriodSeconds = period ?? regularGap(byLife.flatMap(gapsOf), steps[0]?.seconds ?? 0);
  const periods = total(steps, "seconds") / (syncPeriodSeconds ?? Number.NaN);
  // Each watched resource type has a batch of its own.
  const types = Math.max(1, Math.round((batches.length - lives.length) / periods) || 1);
  const hasResyncs = batches.length > 0.4 * periods;
  const objects = hasResyncs
    ? Math.round(
        types *
          quantile(
            batches.map(({ keys }) => keys),
            0.5,
          ),
      )
    : undefined;
  const keys = known.objects ?? objects;
  if (keys === undefined) return { inputs: {}, missing: [whyNoResyncs(steps, period)] };

  const during = new Set(hasResyncs ? batches.flatMap((batch) => batch.steps) : []);
  // The history of a process may begin within its first list or a resync.
  const first = new Set(lives.flatMap((life) => (hasResyncs ? untilEmpty(life) : [])));
  const between = steps.filter((step) => !during.has(step) && !first.has(step));
  // If the queue is never empty, only changes of the objects that are not waiting add a key.
  const calm = between.length > 0 ? between : batches.flatMap((batch) => batch.steps.slice(2));
  const openShare = between.length > 0 ? 1 : Math.max(0.1, 1 - total(calm, "depth") / calm.length / keys);
  const addsPerSecond =
    Math.max(0, total(calm, "adds") - errorShare * total(calm, "reconciles")) / total(calm, "seconds") / openShare;
  const recent = hasResyncs ? batches.flatMap(({ drainSeconds }) => drainSeconds ?? []).slice(-RECENT_BATCHES) : [];
  const drainSeconds = quantile(recent, 0.5);
  const inputs = {
    ...inputsFrom(ADDS, {
      objects,
      syncPeriodSeconds,
      changesPerSecond: withoutRequeues(addsPerSecond, { ...known, objects: keys }),
    }),
    ...durations([...during], between),
  };
  // Scrapes cannot time a shorter resync, nor those of several types that overlap.
  const isTimed = drainSeconds >= 2 * (steps[0]?.seconds ?? 0) && (types === 1 || drainSeconds < Infinity);
  return { inputs, missing: [], drainSeconds: isTimed ? types * drainSeconds : undefined };
}

function untilEmpty(steps: readonly Step[]): readonly Step[] {
  const empty = steps.findIndex(({ depthBefore }) => depthBefore <= MIN_BATCH);
  return empty < 0 ? steps : steps.slice(0, empty);
}

/** Earlier ones may be from before a change of the settings. */
const RECENT_BATCHES = 5;

function batchesOf(
  lives: readonly (readonly Step[])[],
  periodSeconds: number | undefined,
): readonly (readonly Batch[])[] {
  const steps = lives.flat();
  const adds = steps.map(firstAdds).toSorted((a, b) => b - a);
  const usual = quantile(adds, 0.25);
  // The largest jumps may be bursts of changes.
  const rank = periodSeconds === undefined ? 1 : Math.floor(total(steps, "seconds") / periodSeconds / 3);
  const jump = (adds[rank] ?? 0) - usual;
  const least = usual + Math.max(MIN_BATCH, 6 * Math.sqrt(usual), jump / 3);
  const isJump = (step: Step | undefined): boolean => step !== undefined && firstAdds(step) >= least;
  return lives.map((life) => {
    const starts = life.flatMap((step, at) => (isJump(step) && !isJump(life[at - 1]) ? [at] : []));
    return starts.map((start, nth) => {
      const rest = life.slice(start, starts[nth + 1]);
      const [first] = rest as [Step];
      // A scrape may fall into the middle of a jump.
      const added = rest
        .slice(0, 2)
        .filter(isJump)
        .reduce((sum, step) => sum + firstAdds(step) - usual, 0);
      const keys = added + Math.max(0, first.depthBefore - first.reconciles / 2);
      const deep = rest.findIndex(({ depth }) => depth <= keys / 100);
      const unfinished = nth + 1 < starts.length ? Infinity : undefined;
      return {
        atSeconds: first.atSeconds,
        keys,
        steps: deep < 0 ? rest : rest.slice(0, deep + 1),
        drainSeconds: deep < 0 ? unfinished : deep * first.seconds,
      };
    });
  });
}

/** Without retries. */
function firstAdds({ adds, errors }: Step): number {
  return Math.max(0, adds - errors);
}

/** Returns undefined unless most gaps are about the same. */
function regularGap(gaps: readonly number[], intervalSeconds: number): number | undefined {
  const median = quantile(gaps, 0.5);
  const regular = gaps.filter((gap) => Math.abs(gap - median) <= 0.1 * median + intervalSeconds);
  if (regular.length < Math.max(2, 0.7 * gaps.length)) return undefined;
  const mean = regular.reduce((sum, gap) => sum + gap, 0) / regular.length;
  const unit = mean > 600 ? 60 : 1;
  return Math.round(mean / unit) * unit;
}

/** The mean of all reconciles misleads: at a long period, nearly all of them are changes. */
function durations(during: readonly Step[], between: readonly Step[]): Inputs {
  const mean = (steps: readonly Step[]): number => total(steps, "workSeconds") / total(steps, "reconciles");
  // Changes continue during a resync.
  const share = total(during, "seconds") / total(between, "seconds");
  const extra = (name: keyof Step): number => total(during, name) - share * total(between, name);
  const alone =
    Math.min(extra("workSeconds"), extra("reconciles")) > 0 ? extra("workSeconds") / extra("reconciles") : 0;
  return inputsFrom(WORK, { reconcileSeconds: alone || mean(during) || mean(between), changeSeconds: mean(between) });
}

/** The model adds the requeues that the user has declared. */
function withoutRequeues(
  addsPerSecond: number,
  { objects = 0, requeueAfterSeconds = Infinity }: Partial<Values>,
): number {
  return Math.max(0, addsPerSecond - objects / requeueAfterSeconds);
}

function whyNoResyncs(steps: readonly Step[], periodSeconds: number | undefined): string {
  if (periodSeconds === 0) return "The number of objects, which only a resync shows. Set --objects.";
  if (
    quantile(
      steps.map(({ depth }) => depth),
      0.1,
    ) > MIN_BATCH
  ) {
    return `The number of objects. The queue is always full, so resyncs do not show in ${ADDS}. Set --objects, --sync-period and, if reconciles requeue, --requeue-after.`;
  }
  if (periodSeconds === undefined)
    return `Regular resyncs in ${ADDS}. Set --sync-period to today's value, so that they can be found.`;
  return `Resyncs in ${ADDS}. A predicate such as GenerationChangedPredicate may drop them; then the period has no effect. If there are few objects, or less than three scrapes per period, set --objects.`;
}

function gapsOf(events: readonly { readonly atSeconds: number }[]): readonly number[] {
  return events.slice(1).map(({ atSeconds }, at) => atSeconds - (events[at]?.atSeconds ?? 0));
}

function total(steps: readonly Step[], name: keyof Step): number {
  return steps.reduce((sum, step) => sum + step[name], 0);
}

/** NaN without values. */
function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? Number.NaN;
}
