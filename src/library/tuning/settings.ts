// Turns a plan into settings to paste. A period or interval is only offered as a setting if its current value was
// exported or given.
//
// Suppose that pushes arrive every two minutes, and tune mistakes them for resyncs. "Lengthening" the period to 15m
// would then shorten the real one of 10h, so such advice is only shown as a guess.
import { exactDuration, roundedDuration } from "../base/index.ts";
import type { Guess, IntervalAdvice, SettingChange } from "./report.ts";
import type { Periodic } from "./demand.ts";
import { requeueSetting } from "./known-controllers.ts";
import { withMargin } from "./model.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { findUnclearWait, sizeForWait } from "./wait.ts";

export interface Advice {
  readonly changes: readonly SettingChange[];
  readonly intervals: readonly IntervalAdvice[];
  readonly guesses: readonly Guess[];
  readonly apply: string | null;
}

export function adviseSettings(situation: Situation, plan: Plan): Advice {
  const intervals = (plan.intervals?.changes ?? []).map(({ today, seconds }) =>
    adviseInterval(situation, today, seconds),
  );
  const period = choosePeriod(situation, plan);
  const isPeriodKnown = !isPeriodGuessed(situation);
  const changes = [
    ...(plan.remedy === "lengthen-interval" ? intervals.filter(({ isGuess }) => !isGuess).map(asChange) : []),
    ...capacityChanges(situation, plan),
    ...(period !== undefined && isPeriodKnown ? [periodChange(situation, period)] : []),
  ];
  const guesses = [
    ...intervals.filter(({ isGuess }) => isGuess).map(guessInterval),
    ...(period !== undefined && !isPeriodKnown ? [guessPeriod(situation.values.syncPeriodSeconds, period)] : []),
    ...guessBurst(situation, plan),
  ];
  const lines = codeChanges(situation, plan) ?? changes.map(({ apply }) => apply);
  return { changes, intervals, guesses, apply: lines.join("\n") || null };
}

/**
 * Whether the current period was assumed, or inferred from a workqueue metric. Without a measured load, the user is
 * planning a controller, so there's no current period to get wrong.
 */
export function isPeriodGuessed({ measurement, inputs }: Situation): boolean {
  const source = inputs.syncPeriodSeconds?.source ?? "assumed";
  return measurement.load !== undefined && (source === "assumed" || source.startsWith("workqueue_"));
}

function isIntervalGuessed(situation: Situation, { cause, name, isDerived }: Periodic): boolean {
  if (cause === "resyncs") return isPeriodGuessed(situation);
  const isInferred = situation.inputs.requeueAfterSeconds?.source.startsWith("controller_runtime_") === true;
  return isDerived === true || (name === null && isInferred);
}

function adviseInterval(situation: Situation, today: Periodic, recommendedSeconds: number): IntervalAdvice {
  const { cause, name, seconds, isDerived } = today;
  const isGuess = isIntervalGuessed(situation, today);
  const apply = isGuess
    ? `# The current value is a guess. Confirm it with ${flagFor(cause)} to get the setting.`
    : intervalSetting(situation, today, exactDuration(recommendedSeconds));
  return { cause, name, seconds: isDerived ? null : seconds, recommendedSeconds, apply, isGuess };
}

function intervalSetting({ settings }: Situation, { cause, name, isOverridden }: Periodic, duration: string): string {
  if (cause === "resyncs") return settings.period(duration);
  return isOverridden
    ? `// Raise the ${name} interval to at least ${duration} where its delay is set, such as in each object. Its declared duration isn't used.`
    : requeueSetting(duration, name, settings);
}

function flagFor(cause: Periodic["cause"]): Guess["flag"] {
  return cause === "resyncs" ? "--sync-period" : "--requeue-after";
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
  const isNew = remedy !== "lengthen-interval" && period && periodSeconds !== period.today && !period.mayShorten;
  return isNew ? periodSeconds : undefined;
}

function periodChange({ settings, values }: Situation, to: number): SettingChange {
  const from = values.syncPeriodSeconds ?? null;
  return { setting: "sync-period", name: null, from, to, apply: settings.period(exactDuration(to)) };
}

function capacityChanges({ settings, workers, inputs }: Situation, plan: Plan): readonly SettingChange[] {
  const { qps, obstacle, waste } = plan;
  const changes: SettingChange[] = [];
  const to = plan.fewerWorkers ?? plan.sizing?.workers ?? workers;
  if (to !== workers && !waste)
    changes.push({ setting: "workers", name: null, from: workers, to, apply: settings.workers(to) });
  if (qps) {
    const from =
      inputs.kubeApiQps?.source === "flag" ? inputs.kubeApiQps.value * (settings.clientFactors?.qps ?? 1) : null;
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

/** Undefined unless the remedy is a change to the code rather than to a number. */
function codeChanges({ settings, measurement }: Situation, { remedy, waste }: Plan): readonly string[] | undefined {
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

function guessInterval({ cause, seconds, recommendedSeconds }: IntervalAdvice): Guess {
  if (cause === "resyncs") return guessPeriod(seconds ?? undefined, recommendedSeconds);
  const to = exactDuration(recommendedSeconds);
  const text =
    seconds === null
      ? `The requeue interval isn't exported. If requeues cause this load and their interval is below ${to}, lengthening it to ${to} would help.`
      : `Objects seem to be requeued every ${roundedDuration(seconds)}. If so, lengthening that to ${to} would help.`;
  return {
    flag: "--requeue-after",
    seconds,
    text: `${text} Set --requeue-after to the current interval to get the setting.`,
  };
}

function guessPeriod(seconds: number | undefined, recommended: number): Guess {
  const to = exactDuration(recommended);
  const text =
    seconds === undefined
      ? `The sync period isn't exported. It should be about ${to}.`
      : `The sync period seems to be ${roundedDuration(seconds)}, but other regular bursts can look like resyncs. If it is, change it to ${to}.`;
  return {
    flag: "--sync-period",
    seconds: seconds ?? null,
    text: `${text} Set --sync-period to the current period to get the setting.`,
  };
}

/** If a long wait may have been a harmless resync, says how many workers it would take had it been real changes. */
function guessBurst(situation: Situation, { limit }: Plan): readonly Guess[] {
  const burst = limit === null ? findUnclearWait(situation) : undefined;
  if (!burst) return [];
  const workers = withMargin(sizeForWait(situation, burst).busyWorkers);
  const text = `The burst ${roundedDuration(burst.secondsAgo)} ago looks like a resync, which needs no change. If it was a batch of real changes, they would need about ${workers} workers instead of ${situation.workers}. Set --sync-period to the current period to tell them apart.`;
  return [{ flag: "--sync-period", seconds: situation.values.syncPeriodSeconds ?? null, text }];
}
