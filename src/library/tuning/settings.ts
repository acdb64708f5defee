// Turns a plan into settings to paste. A period or interval is only offered as a setting if its current value was
// exported or given.
//
// Suppose that pushes arrive every two minutes, and tune mistakes them for resyncs. "Lengthening" the period to 15m
// would then shorten the real one of 10h, so such advice is only shown as a guess. So is a longer period while we don't
// know whether resyncs repair drift. And while a hot loop isn't ruled out, more capacity is only a suggestion.
import { exactDuration, roundedDuration } from "../base/index.ts";
import type { Guess, IntervalAdvice, SettingChange } from "./report.ts";
import { requeuesInStep } from "./calls.ts";
import { mayFeedLoop } from "./checks.ts";
import type { ChangedSetting } from "./comparison.ts";
import type { Periodic } from "./demand.ts";
import { requeueSetting } from "./known-controllers.ts";
import { withMargin } from "./model.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { findUnclearWait, sizeForWait } from "./wait.ts";

export interface Advice {
  readonly changes: readonly SettingChange[];
  readonly conditionalChanges: readonly SettingChange[];
  readonly intervals: readonly IntervalAdvice[];
  readonly guesses: readonly Guess[];
  readonly apply: string | null;
}

export function adviseSettings(situation: Situation, plan: Plan): Advice {
  const intervals = (plan.intervals?.changes ?? []).map(({ today, seconds }) =>
    adviseInterval(situation, today, seconds),
  );
  const period = choosePeriod(situation, plan);
  const periodGuesses = period === undefined ? [] : guessPeriod(situation, period);
  const changes = [
    ...(plan.undo ?? []).flatMap((change) => takeBack(situation, change)),
    ...(plan.remedy === "lengthen-interval" ? intervals.filter(({ isGuess }) => !isGuess).map(asChange) : []),
    ...capacityChanges(situation, plan),
    ...(period !== undefined && periodGuesses.length === 0 ? periodChange(situation, period) : []),
  ];
  const guesses = [
    ...(plan.intervals?.changes ?? []).flatMap(({ today, seconds }) => guessInterval(situation, today, seconds)),
    ...periodGuesses,
    ...guessBurst(situation, plan),
  ];
  if (mayFeedLoop(situation, plan))
    return { changes: [], conditionalChanges: changes, intervals, guesses, apply: null };
  const lines = codeChanges(situation, plan) ?? changes.map(({ apply }) => apply);
  return { changes, conditionalChanges: [], intervals, guesses, apply: lines.join("\n") || null };
}

/**
 * Whether the current period was assumed, or inferred from a workqueue metric. Without a measured load, the user is
 * planning a controller, so there's no current period to get wrong.
 */
export function isPeriodGuessed({ measurement, inputs }: Situation): boolean {
  const origin = inputs.syncPeriodSeconds?.origin ?? "assumed";
  return measurement.load !== undefined && (origin === "assumed" || origin === "inferred");
}

function adviseInterval(situation: Situation, today: Periodic, recommendedSeconds: number): IntervalAdvice {
  const { cause, name, seconds, isDerived } = today;
  const [guess] = guessInterval(situation, today, recommendedSeconds);
  const apply = guess
    ? `# This is only a guess. Set ${guess.flag} to get the setting.`
    : intervalSetting(situation, today, exactDuration(recommendedSeconds));
  return { cause, name, seconds: isDerived ? null : seconds, recommendedSeconds, apply, isGuess: guess !== undefined };
}

function intervalSetting({ settings }: Situation, { cause, name, isOverridden }: Periodic, duration: string): string {
  if (cause === "resyncs" && settings.period) return settings.period(duration);
  return isOverridden
    ? `// Raise the ${name} interval to at least ${duration} where its delay is set, such as in each object. Its declared duration isn't used.`
    : requeueSetting(duration, name, settings);
}

/** The same advice in the form of the other settings. */
export function asChange({ cause, name, seconds, recommendedSeconds, apply }: IntervalAdvice): SettingChange {
  return {
    setting: cause === "resyncs" ? "sync-period" : "requeue-interval",
    name,
    from: seconds,
    to: recommendedSeconds,
    apply,
  };
}

function choosePeriod({ period }: Situation, { remedy, periodSeconds }: Plan): number | undefined {
  const isNew = remedy !== "lengthen-interval" && period && periodSeconds !== period.today && !period.isLeftAlone;
  return isNew ? periodSeconds : undefined;
}

function periodChange({ settings, values }: Situation, to: number): readonly SettingChange[] {
  const from = values.syncPeriodSeconds ?? null;
  const apply = settings.period?.(exactDuration(to));
  return apply ? [{ setting: "sync-period", name: null, from, to, apply }] : [];
}

function takeBack(
  situation: Situation,
  { setting, name, from: to, to: from }: ChangedSetting,
): readonly SettingChange[] {
  const { settings } = situation;
  if (setting === "sync-period") return periodChange(situation, to);
  const apply = setting === "workers" ? settings.workers(to) : requeueSetting(exactDuration(to), name, settings);
  return [{ setting, name, from, to, apply }];
}

function capacityChanges({ settings, workers, inputs }: Situation, plan: Plan): readonly SettingChange[] {
  const { qps, obstacle, waste } = plan;
  const changes: SettingChange[] = [];
  const to = plan.sizing?.workers ?? workers;
  if (to !== workers && !waste)
    changes.push({ setting: "workers", name: null, from: workers, to, apply: settings.workers(to) });
  if (qps && settings.qps) {
    const from =
      inputs.kubeApiQps?.origin === "flag" ? inputs.kubeApiQps.value * (settings.clientFactors?.qps ?? 1) : null;
    changes.push({
      setting: "client-rate-limit",
      name: null,
      from,
      to: qps,
      apply: settings.qps(qps, obstacle && 2 * qps),
    });
  }
  return changes;
}

/** The line that spreads requeues out, if their bursts are what misses the budget. */
export function jitterFor(situation: Situation, { remedy }: Plan): string | undefined {
  return remedy === "limit-calls" && requeuesInStep(situation) ? situation.settings.jitter : undefined;
}

/** Undefined unless the remedy is a change to the code rather than to a number. */
function codeChanges(situation: Situation, plan: Plan): readonly string[] | undefined {
  const { settings, measurement } = situation;
  const { remedy, waste } = plan;
  const jitter = jitterFor(situation, plan);
  if (jitter) return [jitter];
  if (remedy === "use-priority-queue") return [settings.priorityQueue].filter((line) => line !== undefined);
  const type = waste?.name ?? "its objects";
  if (remedy === "filter-watch")
    return [`// Add a predicate to the watch of ${type} that only passes changes to fields that the controller reads.`];
  if (remedy !== "skip-own-writes") return undefined;
  // A core type (no dot in its name) usually has no generation, so the filter would drop nothing or everything. It
  // would also stop a controller that relies on its own writes to advance, so we only offer it for a detected loop.
  const filter = measurement.loopingObjects && type.includes(".") ? settings.generationFilter : undefined;
  return [
    `// Write ${type} only when something other than a timestamp has changed.`,
    ...(filter ? [`${filter}  // or use this on the watch of ${type}, if only the status changes`] : []),
  ];
}

/** Empty if the interval is known, so that its setting can be pasted. */
function guessInterval(situation: Situation, today: Periodic, recommended: number): readonly Guess[] {
  const { cause, name, seconds, isDerived } = today;
  if (cause === "resyncs") return guessPeriod(situation, recommended);
  const isInferred = situation.inputs.requeueAfterSeconds?.origin === "inferred";
  if (!isDerived && !(name === null && isInferred)) return [];
  const to = exactDuration(recommended);
  const guess = isDerived
    ? `The requeue interval isn't exported. If requeues cause this load and their interval is below ${to}, lengthening it to ${to} would help.`
    : `Objects seem to be requeued every ${roundedDuration(seconds)}. If so, lengthening that to ${to} would help.`;
  const text = `${guess} Set --requeue-after to the current interval to get the setting.`;
  return [{ flag: "--requeue-after", seconds: isDerived ? null : seconds, text }];
}

/** Returns what the user has to confirm before the period is a setting to paste. */
function guessPeriod(situation: Situation, recommended: number): readonly Guess[] {
  const { inputs, values, settings } = situation;
  const seconds = values.syncPeriodSeconds ?? null;
  const to = exactDuration(recommended);
  const guesses: Guess[] = [];
  if (isPeriodGuessed(situation)) {
    const guess =
      seconds === null
        ? `The sync period isn't exported. It should be about ${to}.`
        : `The sync period seems to be ${roundedDuration(seconds)}, but other regular bursts can look like resyncs. If it is, change it to ${to}.`;
    const text = `${guess} Set --sync-period to the current period to get the setting.`;
    guesses.push({ flag: "--sync-period", seconds, text });
  }
  const isDriftKnown = inputs.repairWithinSeconds ?? settings.isInCluster ?? inputs.externalDrift?.origin === "flag";
  if (seconds && recommended > seconds && !isDriftKnown) {
    const text = `If resyncs repair drift in an external system, a period of ${to} would let it last that long. To get the setting, run tune with --repair-within and the longest time that you accept, or with --external-drift=false.`;
    guesses.push({ flag: "--repair-within", seconds: null, text });
  }
  return guesses;
}

/** If a long wait may have been a harmless resync, says how many workers it would take had it been real changes. */
function guessBurst(situation: Situation, { limit }: Plan): readonly Guess[] {
  const burst = limit === null ? findUnclearWait(situation) : undefined;
  if (!burst) return [];
  const workers = withMargin(sizeForWait(situation, burst).busyWorkers);
  const text = `The burst ${roundedDuration(burst.secondsAgo)} ago looks like a resync, which needs no change. If it was a batch of real changes, they would need about ${workers} workers instead of ${situation.workers}. Set --sync-period to the current period to tell them apart.`;
  return [{ flag: "--sync-period", seconds: situation.values.syncPeriodSeconds ?? null, text }];
}
