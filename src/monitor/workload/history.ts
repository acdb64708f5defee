// Derives the inputs of the model from what a controller's metrics were at each scrape. PromQL cannot do this well: increase() stretches the
// jump of a resync, and offsets break at every restart.
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  missingHistory,
  SHORTEST_SHARE,
  type Values,
} from "../../runtime/tuning/index.ts";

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
  const processes = instances.flatMap(livesOf);
  const lives = processes.map(stepsOf).filter(({ length }) => length > 0);
  const steps = lives.flat();
  const times = instances.flat().map(({ atSeconds }) => atSeconds);
  const scrapes = new Set(times).size;
  const historySeconds = scrapes * intervalOf(steps);
  const reconciles = total(steps, "reconciles");
  const working = steps.filter((step) => step.reconciles > 0);
  if (new Set(working.map(({ atSeconds }) => atSeconds)).size < 0.8 * working.length) {
    return lacking(
      `One controller: several processes work under this name. Select one with --prometheus-selector 'instance="ADDRESS"'.`,
    );
  }
  if (restartsBeforeResync(processes, known)) {
    return lacking(
      "A resync: no process was observed for a whole period. Each restart reconciles all objects, so the period may not matter. To check a shorter one, use --objects and --reconcile-time without --prometheus.",
    );
  }
  const tooShort =
    scrapes < MIN_SCRAPES
      ? [`${MIN_SCRAPES} scrapes of ${ADDS}; there are ${scrapes}. Try again later, or increase --history.`]
      : missingHistory(historySeconds, reconciles, reconciles > 0 ? known.syncPeriodSeconds : 0);
  if (tooShort.length > 0) return lacking(...tooShort);

  const errorShare = total(steps, "errors") / reconciles;
  const { inputs, missing, drainSeconds } =
    known.resync === "spread" ? spreadResyncs(steps, known) : batchResyncs(lives, known);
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

function lacking(...missing: readonly string[]): Measurement {
  return { inputs: {}, missing };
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

function restartsBeforeResync(
  lives: readonly (readonly Scrape[])[],
  { syncPeriodSeconds = 0, resync }: Partial<Values>,
): boolean {
  // Missed scrapes also end a life, but the counters continue.
  const restarts = lives.filter(([first], at) => (first?.adds ?? 0) <= (lives[at - 1]?.at(-1)?.adds ?? -1));
  const isShort = (life: readonly Scrape[]): boolean =>
    (life.at(-1)?.atSeconds ?? 0) - (life[0]?.atSeconds ?? 0) < SHORTEST_SHARE * syncPeriodSeconds;
  return resync !== "spread" && restarts.length > lives.length / 2 && lives.every(isShort);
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

/** Fewer keys look like changes. */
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
  const { batches, syncPeriodSeconds, perPeriod } = findResyncs(lives, known.syncPeriodSeconds);
  const recent = perPeriod === 1 ? batches.slice(-RECENT_BATCHES) : [];
  const sizes = recent.map(({ keys }) => keys);
  const { objects = Math.round(quantile(sizes, 0.5)) } = known;
  if (Number.isNaN(objects)) return lacking(whyNoObjects(steps, known.syncPeriodSeconds, perPeriod));

  const during = batches.flatMap((batch) => batch.steps);
  // The history of a process may begin within its first list or a resync.
  const busy = new Set(perPeriod > 0 ? [...during, ...lives.flatMap(untilEmpty)] : []);
  const between = steps.filter((step) => !busy.has(step));
  const unseenResyncs = perPeriod === 0 && syncPeriodSeconds ? objects / syncPeriodSeconds : 0;
  const adds = between.length > 0 ? addsPerSecond(between) - unseenResyncs : addsDuring(batches, objects);
  const changesPerSecond = withoutRequeues(adds, { ...known, objects });
  const drains = recent.flatMap((batch) => batch.drainSeconds ?? []);
  const drainSeconds = quantile(drains, 0.5);
  return {
    inputs: { ...inputsFrom(ADDS, { objects, syncPeriodSeconds, changesPerSecond }), ...durations(during, between) },
    missing: [],
    // Scrapes cannot time a shorter resync.
    drainSeconds: drainSeconds >= 2 * intervalOf(steps) ? drainSeconds : undefined,
  };
}

interface Resyncs {
  /** Oldest first. Empty if they are too rare to be resyncs. */
  readonly batches: readonly Batch[];
  readonly perPeriod: number;
  readonly syncPeriodSeconds: number | undefined;
}

function findResyncs(lives: readonly (readonly Step[])[], period: number | undefined): Resyncs {
  const steps = lives.flat();
  const byLife = period === 0 ? [] : batchesOf(lives, period);
  const batches = byLife.flat().toSorted((a, b) => a.atSeconds - b.atSeconds);
  const syncPeriodSeconds = period ?? regularGap(byLife.flatMap(gapsOf), intervalOf(steps));
  const periods = total(steps, "seconds") / (syncPeriodSeconds ?? 0);
  // kube-controller-manager waits up to twice its period, and controller-runtime skips the first resync after its start.
  if (batches.length <= Math.max(0, 0.4 * (periods - 1))) return { batches: [], perPeriod: 0, syncPeriodSeconds };
  return { batches, perPeriod: Math.max(1, Math.round((batches.length - lives.length) / periods)), syncPeriodSeconds };
}

function addsPerSecond(steps: readonly Step[]): number {
  return (total(steps, "adds") - total(steps, "errors")) / total(steps, "seconds");
}

/** For a queue that is never empty. Only changes of the objects that are not waiting add a key. */
function addsDuring(batches: readonly Batch[], objects: number): number {
  const steps = batches.flatMap((batch) => batch.steps.slice(2));
  return addsPerSecond(steps) / Math.max(0.1, 1 - total(steps, "depth") / steps.length / objects);
}

function intervalOf([first]: readonly Step[]): number {
  return first?.seconds ?? 0;
}

function untilEmpty(steps: readonly Step[]): readonly Step[] {
  const empty = steps.findIndex(({ depthBefore }) => depthBefore <= MIN_BATCH);
  return empty < 0 ? steps : steps.slice(0, empty);
}

/** Earlier ones may be from when there were fewer objects or workers. */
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

function whyNoObjects(steps: readonly Step[], periodSeconds: number | undefined, perPeriod: number): string {
  if (perPeriod > 1) {
    return `The number of objects. ${ADDS} jumps ${perPeriod} times per period. If you changed the period, set --history to the time since then. Otherwise set --objects, counted once for each watched type that enqueues them, and --requeue-after if reconciles requeue.`;
  }
  if (periodSeconds === 0) return "The number of objects, which only a resync shows. Set --objects.";
  const depths = steps.map(({ depth }) => depth);
  if (quantile(depths, 0.1) > MIN_BATCH) {
    return `The number of objects. The queue is always full, so resyncs do not show in ${ADDS}. Set --objects, --sync-period and, if reconciles requeue, --requeue-after.`;
  }
  if (periodSeconds === undefined)
    return `Regular resyncs in ${ADDS}. Set --sync-period to today's value, so that they can be found.`;
  return `Resyncs in ${ADDS}. The first one comes two periods after the start. A predicate such as GenerationChangedPredicate may drop them; then the period has no effect. If there are few objects, or less than three scrapes per period, set --objects.`;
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
