// Writes the part of a verdict that names the cause and says what helps, such as "Events from configmaps take 80% of
// its workers' time, at 40ms each. Filter that watch."
//
// An obstacle brings its own text. Otherwise the plan's remedy picks the sentences, or its limit does if several limits
// share that remedy. A sentence may be empty, as the cause is when no library has counted the work.
import { pluralize, roundedDuration } from "../base/index.ts";
import { findCallRate, findOverspending, requeuesInStep } from "./calls.ts";
import { findHiddenCause, mayFeedLoop } from "./checks.ts";
import { periodicWork } from "./demand.ts";
import { isOf, type LedgerEntry } from "./ledger.ts";
import { amount, percent } from "./limit.ts";
import type { Plan } from "./remedy.ts";
import { isPeriodGuessed } from "./settings.ts";
import type { Situation } from "./situation.ts";
import { findMissedWait } from "./wait.ts";
import type { Throughput, WorkerIncrease } from "./work.ts";

/** Returns the cause and its remedy. */
export function describeRemedy(situation: Situation, plan: Plan): readonly string[] {
  if (plan.mayLoop)
    return [
      "It writes all the time while its queue is empty, as in a hot loop, so more workers would only write more.",
    ];
  return chooseSentences(situation, plan).filter(Boolean);
}

function chooseSentences(situation: Situation, plan: Plan): readonly string[] {
  const { measurement, largest } = situation;
  const { remedy, limit, obstacle, waste } = plan;
  if (obstacle)
    return [obstacle.evidence, mayFeedLoop(situation, plan) ? "First check for a hot loop." : "", obstacle.remedy];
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
      return [
        limit === "resyncs" ? "They wait behind resyncs." : "Changes wait behind that list on every startup.",
        "A priority queue lets them go first.",
      ];
    case "set-timeout":
      return [
        `A reconcile has been stuck for ${roundedDuration(measurement.slowestSeconds ?? 0)}.`,
        "Restart the controller, and give its calls a timeout. Both Stalewatch libraries log which object it is.",
      ];
    case "go-back":
      return ["The last rollout made things worse, so go back."];
    case "limit-calls":
      return requeuesInStep(situation)
        ? ["Its objects requeue in step, so add jitter to the interval. A longer one wouldn't make the bursts smaller."]
        : ["Its calls come in bursts, so spread them out."];
    case "fix-errors":
      return ["Many reconciles fail. Fix the errors in its log."];
    default:
      return describeLimit(situation, plan, cause);
  }
}

export function describeIncrease({ before, after }: WorkerIncrease): string {
  return `${describeThroughput(before)}, and ${describeThroughput(after)}`;
}

function describeThroughput({ busyWorkers, reconcilesPerSecond }: Throughput): string {
  return `${pluralize(Math.round(busyWorkers), "worker")} finished ${amount(reconcilesPerSecond)} reconciles per second, at ${roundedDuration(busyWorkers / reconcilesPerSecond)} each`;
}

function describeBudget(situation: Situation, { intervals }: Plan): readonly string[] {
  const { values } = situation;
  const isOver = findOverspending(situation) === "average";
  const excess = isOver
    ? "It makes more calls than --call-budget allows."
    : "Doing all of its work sooner would exceed --call-budget.";
  const bursts = describeBursts(situation);
  if (intervals) return [excess, "Reconcile less often.", bursts];
  const factor = Math.ceil((findCallRate(situation)?.perSecond ?? 0) / (values.callBudgetPerSecond ?? Infinity));
  const longer = isOver && periodicWork(situation, undefined).length === 0 && describeLonger(situation, factor);
  return longer ? [excess, longer, bursts] : [excess, "Raise that limit, or make fewer calls."];
}

/** Names the interval to lengthen, if we can tell which one causes the calls but not how long it should be. */
function describeLonger({ measurement, values, largest, settings }: Situation, factor: number): string | false {
  if ((measurement.pressure?.requeueShare ?? 0) >= 0.5) {
    const ask = values.requeueAfterSeconds ? "" : " Set --requeue-after to the current interval to get the setting.";
    return `Most reconciles requeue, so make that interval at least ${factor} times as long.${ask}`;
  }
  return (
    isOf(largest, "resyncs") &&
    settings.period !== undefined &&
    values.objects === undefined &&
    `Most reconciles look like resyncs, so make the sync period at least ${factor} times as long. Set --sync-period and --objects to get the setting.`
  );
}

/** A longer interval lowers the average, but not the size of a burst. */
function describeBursts(situation: Situation): string {
  if (requeuesInStep(situation))
    return "Its objects requeue in step, so add jitter too, or the bursts stay as large as they are.";
  const { values, largest } = situation;
  const { callBudgetPerSecond: budget = Infinity, callBudgetWindowSeconds: window = 1 } = values;
  const burst = (values.objects ?? 0) * (values.callsPerReconcile ?? 0);
  return isOf(largest, "resyncs") && values.resync === "batch" && burst > budget * window
    ? `Each resync still makes about ${amount(burst)} calls in one burst, so put a rate limiter in front of them too.`
    : "";
}

function describeLimit(situation: Situation, plan: Plan, cause: string): readonly string[] {
  const { remedy, limit, intervals } = plan;
  const longer = intervals ? "Reconcile less often." : "Raise that limit, or make fewer calls.";
  switch (limit) {
    case null:
      return remedy === "change-period" && findOverspending(situation) === "average"
        ? ["Resyncs make many of those calls, so lengthen the sync period."]
        : [];
    case "requeues":
      return [cause, "An interval that short is a busy loop, so lengthen it."];
    case "period":
      return isPeriodGuessed(situation)
        ? ["Regular bursts that look like resyncs come too often for these workers."]
        : [cause, "The sync period is too short for these workers, so lengthen it."];
    case "external":
      return [cause, "More workers haven't helped, so the limit is elsewhere.", longer];
    case "call-budget":
      return describeBudget(situation, plan);
    case "rate-limiter":
      return [cause, "Its client's rate limit is too low for that work, so raise it."];
    case "slow-reconciles":
      return [
        "Workers were free, but each change had to wait for the running reconcile of its own object.",
        "Make reconciles shorter, for example by returning RequeueAfter instead of waiting in one, or raise --max-wait.",
      ];
    default:
      return describeShortage(situation, plan, cause);
  }
}

function describeShortage(situation: Situation, plan: Plan, cause: string): readonly string[] {
  const { sizing } = plan;
  if (sizing?.basis === "rate")
    return [
      "It reconciles as often as --max-reconcile-rate allows, so new objects wait although the queue is empty.",
      `Raise that rate from ${situation.workers} to ${sizing.workers} if the external API can take the calls, or lengthen --poll.`,
    ];
  const longest = findMissedWait(situation)?.longestReconcileSeconds ?? situation.measurement.slowestSeconds ?? 0;
  const slow = `A few slow reconciles, which take ${roundedDuration(longest)} or more, hold up the others.`;
  if (sizing?.basis === "wait") return ["Its work arrives in bursts.", describeWorkers(situation, plan)];
  return [sizing?.basis === "slow" ? slow : cause, describeWorkers(situation, plan)];
}

function describeWorkers(situation: Situation, plan: Plan): string {
  const { workers, settings } = situation;
  const { sizing, intervals } = plan;
  const hidden = findHiddenCause(situation, plan);
  const go = {
    loop: "First check for a hot loop. Only if there is none, go",
    noise: "If the work turns out to be real, go",
    none: "Go",
  }[hidden ?? "none"];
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
