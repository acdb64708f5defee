// The sentences that a person reads first: what is wrong, what helps, and what to check before changing anything.
import { pluralize, roundedDuration } from "../base/index.ts";
import type { State } from "./answer.ts";
import { isOf, type LedgerEntry, sumOf } from "./ledger.ts";
import { amount, percent, type Present } from "./limit.ts";
import { type Plan, RESTFUL_SECONDS } from "./plan.ts";
import type { Situation } from "./situation.ts";

export function verdictOf(situation: Situation, plan: Plan, state: State): string {
  const sentences = [describeState(situation, state), ...describeRemedy(situation, plan)];
  const seconds = askAgainSecondsOf(situation, plan, state);
  if (seconds !== undefined) sentences.push(`Ask again in ${roundedDuration(seconds)}.`);
  return sentences.filter(Boolean).join(" ");
}

export function askAgainSecondsOf(
  { measurement }: Situation,
  { limit }: Plan,
  state: State | null,
): number | undefined {
  const { pressure, waitSeconds } = measurement;
  if (!pressure?.now || limit !== null) return undefined;
  const { drainSeconds, verdictSeconds, isBehind, missingSeconds } = pressure.now;
  if (state === "starting" && !isBehind) return missingSeconds;
  if (state === "overloaded") return pressure.awaitsResyncs ? waitSeconds : undefined;
  return state === "starting" || state === "catching-up" ? (drainSeconds ?? verdictSeconds) : undefined;
}

function describeState({ controller, measurement: { load, pressure } }: Situation, state: State): string {
  const now = pressure?.now;
  const backlog = now
    ? `${pluralize(now.depth, "object")} ${now.depth === 1 ? "is" : "are"} waiting`
    : "work is waiting";
  const observed = roundedDuration(load?.seconds ?? 0);
  const busy = load?.workers ? `: ${describeUse(load.workers, load.busyWorkers, now)}` : "";
  const trend = now?.drainSeconds ? "the queue is shrinking" : "it's too early to call that an overload";
  return {
    overloaded: `${controller} can't keep up: ${backlog}, and the queue isn't draining.`,
    impaired: `${controller} needs attention.`,
    starting: now?.isBehind
      ? `${controller} is starting: ${backlog} while it works through its first list.`
      : `${controller} has no backlog so far, but it's too early for a verdict.`,
    "catching-up": `${controller} has a backlog: ${backlog}, and ${trend}.`,
    busy: `${controller} has had little spare capacity in the last ${observed}${busy}.`,
    "keeps-up": `${controller} has kept up for ${observed}${busy}.`,
    idle: `${controller} has had nothing to do for ${observed}.`,
  }[state];
}

function describeUse(workers: number, busyWorkers: number, now: Present | undefined): string {
  const shareOf = (busy: number): string => percent(Math.min(1, busy / workers));
  const differs = now && Math.abs(now.busyWorkers - busyWorkers) > 0.2 * workers;
  const lately = differs ? `, and ${shareOf(now.busyWorkers)} in the last ${roundedDuration(now.seconds)}` : "";
  return `${workers === 1 ? "its worker was" : "its workers were"} busy ${shareOf(busyWorkers)} of the time${lately}`;
}

/** Returns the cause and its remedy. */
export function describeRemedy(situation: Situation, plan: Plan): readonly string[] {
  const { measurement, largest } = situation;
  const { remedy, limit, obstacle, waste } = plan;
  if (obstacle) return [obstacle.evidence, obstacle.remedy];
  const cause = describeCause(situation, waste ?? largest);
  const looping = measurement.loopingObjects;
  switch (remedy) {
    case "skip-own-writes":
      return [
        looping
          ? `It's in a write loop: its own writes keep triggering ${pluralize(looping, "object")}, which its log names.`
          : cause,
        "Skip writes that only update a timestamp or undo an earlier write, or filter on generation. More workers would only write more.",
      ];
    case "filter-watch":
      return [cause, "Filter that watch. More workers would only do more of the same work."];
    case "use-priority-queue":
      return ["Changes wait behind that list on every startup. A priority queue lets them go first."];
    case "set-timeout":
      return [
        `A reconcile has been stuck for ${roundedDuration(measurement.slowestSeconds ?? 0)}. Restart the controller, and give its calls a timeout. Both Stalewatch libraries log which object it is.`,
      ];
    case "fix-errors":
      return ["Many reconciles fail. Fix the errors in its log."];
    default:
      return limit === null ? [] : describeCapacity(situation, plan, cause);
  }
}

function describeCapacity(situation: Situation, plan: Plan, cause: string): readonly string[] {
  const { limit, sizing, intervals } = plan;
  const longer = intervals ? "Reconcile less often." : "Raise that limit, or make fewer calls.";
  if (limit === "requeues") return [cause, "An interval that short is a busy loop, so lengthen it."];
  if (limit === "period") return [cause, "The sync period is too short for these workers, so lengthen it."];
  if (limit === "external") return [cause, "More workers haven't helped, so the limit is elsewhere.", longer];
  if (limit === "call-budget") return ["It makes more calls than --call-budget allows.", longer];
  if (limit === "rate-limiter") return [cause, "Its client's rate limit is too low for that work, so raise it."];
  const slow = `A few slow reconciles, which take ${roundedDuration(situation.measurement.slowestSeconds ?? 0)} or more, hold up the others.`;
  return [sizing?.basis === "slow" ? slow : cause, describeWorkers(situation, plan)];
}

function describeWorkers(situation: Situation, plan: Plan): string {
  const { workers, settings } = situation;
  const { sizing, intervals } = plan;
  const go = hiddenCause(situation, plan) ? "If the work turns out to be real, go" : "Go";
  if (sizing && sizing.workers > workers)
    return `${go} from ${workers} to ${sizing.workers} workers${intervals ? ", or reconcile less often" : ""}.`;
  const bound = sizing?.bound === "setting" ? settings.mostWorkers?.reason : "There is already one worker per object.";
  return `${bound} Reduce its load, or make its reconciles faster.`;
}

function describeCause({ ledger, workers }: Situation, entry: LedgerEntry | undefined): string {
  const [cause] = entry?.causes ?? [];
  if (!entry || !cause || !ledger.isCounted) return "";
  const subject = {
    "own writes": `Reconciles after its own writes to ${entry.name}`,
    events: `Events from ${entry.name}`,
    changes: entry.name === null ? "Changes" : `Changes to ${entry.name}`,
    requeues: `Requeues for the ${entry.name} interval`,
    retries: "Retries",
    resyncs: "Resyncs",
    "first list": "Objects from its first list",
  }[cause];
  return `${subject} take ${percent(Math.min(1, entry.busyWorkers / workers))} of its workers' time, at ${roundedDuration(entry.busyWorkers / entry.reconcilesPerSecond)} each.`;
}

/** What could make the verdict or the setting wrong. */
export function checksOf(situation: Situation, plan: Plan): readonly string[] {
  const { remedy, limit, waste, sizing } = plan;
  const { loopingObjects } = situation.measurement;
  const instead = sizing
    ? `it needs about ${pluralize(sizing.workers, "worker")} instead`
    : "add workers instead, but only if objects keep waiting";
  return [
    hiddenCause(situation, plan),
    unclearChanges(situation, plan),
    remedy === "filter-watch" && `If every event from ${waste?.name} really needs a reconcile, ${instead}.`,
    remedy === "skip-own-writes" &&
      !loopingObjects &&
      `No write loop has been detected yet. If the controller relies on its writes to move from step to step, don't filter them: ${instead}.`,
    (limit === null || limit === "workers") && needlessWork(situation),
    ...risksOfPeriod(situation, plan),
  ].filter((text) => text !== false);
}

function risksOfPeriod({ inputs }: Situation, { remedy, periodSeconds = 0 }: Plan): readonly (string | false)[] {
  if (remedy === null || periodSeconds <= (inputs.syncPeriodSeconds?.value ?? 0)) return [];
  return [
    !inputs.repairWithinSeconds &&
      inputs.externalDrift?.source === "assumed" &&
      "If resyncs find drift in an external system, don't lengthen the period yet: set --repair-within or --external-drift.",
    inputs.syncPeriodSeconds?.source === "workqueue_adds_total" &&
      "The current period is inferred, and other regular bursts can look like resyncs. If your period is longer than the recommended one, keep it, and set --sync-period.",
  ];
}

function addsCapacity({ remedy, qps }: Plan): boolean {
  return remedy === "add-workers" || qps !== undefined;
}

/** Changes that even a library can't vouch for. */
function unclearChanges({ largest }: Situation, plan: Plan): string | false {
  return (
    isOf(largest, "changes") &&
    addsCapacity(plan) &&
    largest?.name?.includes(".") === false &&
    `Most core types have no generation, so any update of ${largest?.name} counts as a change. If most of them don't matter, filter them instead.`
  );
}

/** Work that the workers can do, but that is often a mistake. */
function needlessWork({ largest, ledger }: Situation): string | false {
  if (!largest || largest.reconcilesPerSecond < 1) return false;
  const { intervalSeconds, reconcilesPerSecond, name } = largest;
  const rate = `${amount(reconcilesPerSecond)} reconciles per second`;
  if (intervalSeconds !== null && intervalSeconds < RESTFUL_SECONDS)
    return `The ${name} interval requeues every ${roundedDuration(intervalSeconds)}, which adds up to ${rate}. If it retries a failure or waits for something, back off instead.`;
  const isMost = reconcilesPerSecond > 0.8 * sumOf(ledger.entries, (entry) => entry.reconcilesPerSecond);
  return (
    isMost &&
    isOf(largest, "events") &&
    `Nearly all of its work is triggered by events from ${name}, at ${rate}. If most of them don't matter, filter that watch.`
  );
}

const WATCH = 'run "kubectl get TYPE -A --watch-only"';

/** Useless work and real changes look alike unless a library tells them apart, and more capacity makes useless work worse. */
function hiddenCause({ measurement, largest }: Situation, plan: Plan): string | false {
  const { pressure, loopingObjects } = measurement;
  if (!pressure || !largest?.causes.includes("changes") || largest.name !== null) return false;
  const { writesPerSecond } = pressure.process;
  const writes = (writesPerSecond ?? Number.NaN) / pressure.reconcilesPerSecond;
  const lacking = loopingObjects === undefined ? "a current Stalewatch library" : "the events behind them";
  const start = `Without ${lacking}, real changes look just like`;
  const loop = `${start} a hot loop, in which the controller's own writes trigger it. To tell them apart, ${WATCH}. If objects keep being updated while nobody edits them, skip unchanged writes`;
  if (!addsCapacity(plan)) {
    // Leader election alone writes every two seconds.
    const isSuspect = plan.remedy === null && writes >= 0.8 && pressure.reconcilesPerSecond >= 0.75;
    return isSuspect && `Nearly every reconcile writes. ${loop}.`;
  }
  return writes < 0.5
    ? `${start} a noisy watch. To tell them apart, ${WATCH} for each watched type. If one changes far more often than it needs reconciling, filter that watch instead.`
    : `${loop} instead, because more capacity would only write more.`;
}
