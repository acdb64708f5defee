import { exactDuration, oneLine, pluralize, roundedDuration } from "../../runtime/base/index.ts";
import {
  type Inputs,
  isNearTarget,
  type Recommendation,
  ROUND_OF_REQUEUES,
  shownPeriods,
} from "../../runtime/tuning/index.ts";
import { type FlagTable, nameOf } from "../flags/definition.ts";
import { inputFlags } from "../flags/tune.ts";
import { renderTable, titled } from "../output.ts";
import { describeLoad, describeWorkerTime, LIMITS } from "./load.ts";
import { describeIntervals, describeWait, renderWork } from "./work.ts";

const WIDTH = 80;

/** Renders today's wait, the answer, its reasons, the setting to paste and the inputs, for a terminal of 80 columns. */
export function renderRecommendation(answer: Recommendation): string {
  const wait = describeWait(answer);
  return `${wait && `${wrapped(wait)}\n`}${renderAnswer(answer)}`;
}

function renderAnswer(answer: Recommendation): string {
  const measured = `${answer.notes.length > 0 ? `\nNote:\n${bullets(answer.notes)}` : ""}${renderLoad(answer)}${renderWork(answer)}`;
  if (answer.reasons.length === 0) return `${renderCalm(answer)}${renderMissing(answer.missing)}${measured}`;
  // The model has had no part in this advice.
  const isMeasured = answer.workersNeeded === null || answer.work.some(({ interval }) => interval !== null);
  if (answer.rangeSeconds === null && isMeasured && answer.workerTime !== null)
    return `${renderAdvice(answer)}${measured}`;
  return `${renderAdvice(answer)}${renderCapacity(answer)}${measured}${renderGaps(answer)}\n${renderInputs(answer.inputs)}`;
}

/** With less, a controller needs attention even without a recommendation. */
export const MIN_HEADROOM = 0.3;

/** Says what the ranking says too. */
function renderCalm(answer: Recommendation): string {
  const { load, limit } = answer;
  if (limit !== null || load?.endedSecondsAgo !== null || load.hangingWorkers > 0) return "";
  const keepsUp = (load.headroom >= MIN_HEADROOM || isNearTarget(answer)) && load.reconcilesPerSecond > 0;
  return keepsUp
    ? `The controller has kept up for ${roundedDuration(load.seconds)}, so no change is needed for that load.\n\n`
    : "";
}

export function renderMissing(missing: readonly string[]): string {
  return `No recommendation. This is missing:\n${bullets(missing)}`;
}

function renderLoad({ load, workerTime }: Recommendation): string {
  return load
    ? `\nLoad in ${load.endedSecondsAgo === null ? "the" : "its"} last ${roundedDuration(load.seconds)}:\n${bullets([...describeLoad(load), ...describeWorkerTime(workerTime)])}`
    : "";
}

export function renderAdvice(answer: Recommendation): string {
  const advice = `${headline(answer)}\n${bullets(answer.reasons)}`;
  const setting = titled("Set", answer.apply?.split("\n") ?? []);
  const instead = answer.decision === "add-workers" ? answer.intervals.map(({ apply }) => apply) : [];
  return [advice, setting, titled(setting ? "Or set" : "Set", instead), bulleted("Not ruled out", answer.notRuledOut)]
    .filter(Boolean)
    .join("\n");
}

function capacityHeadline({ decision, limit, workers, inputs, shortestSafeSeconds, load }: Recommendation): string {
  if (decision === "not-enough-data" && limit) return `Limit: ${LIMITS[limit]}    (more workers do not help)`;
  const before = inputs.workers?.value;
  const why =
    shortestSafeSeconds === null && load?.isBacklogged ? "the queue does not drain" : "no sync period alone helps";
  if (workers !== before) return `Workers: ${before} -> ${workers}    (${why})`;
  return `${limit === "workers" ? `Workers: ${before}, and no more can be set` : "Raise the client's rate limit"}    (${why})`;
}

function intervalHeadline(answer: Recommendation): string {
  const workers = answer.workers === null ? "more workers do not help" : `with ${answer.workers} workers`;
  return `${describeIntervals(answer)}    (${workers})`;
}

function headline(answer: Recommendation): string {
  const { decision, syncPeriodSeconds: today, recommendedSeconds } = answer;
  if (decision === "lengthen-interval") return intervalHeadline(answer);
  const periods = shownPeriods(answer);
  if (recommendedSeconds === null || !periods) return capacityHeadline(answer);
  if (today === null && answer.apply === null)
    return `--sync-period: any from ${periods.range}    (minimum: ${roundedDuration(periods.minimumSeconds)})`;
  const before = today === null ? "unknown" : today === 0 ? "off" : exactDuration(today);
  const advice = decision === "keep" ? `keep ${before}` : `${before} -> ${exactDuration(recommendedSeconds)}`;
  return `--sync-period: ${advice}    (${answer.isEstimate ? "estimate" : "recommended"}: ${periods.range}; minimum: ${roundedDuration(periods.minimumSeconds)})`;
}

function renderCapacity({ mostObjects, workersNeeded, recommendedSeconds, inputs }: Recommendation): string {
  if (recommendedSeconds === null || mostObjects === null) return "";
  const requeue = inputs.requeueAfterSeconds?.value;
  const polled = requeue === undefined ? "" : `, if each requeues after ${roundedDuration(requeue)}`;
  const objects = `${pluralize(inputs.workers?.value ?? 1, "worker")} can handle up to ${pluralize(mostObjects, "object")} at ${exactDuration(recommendedSeconds)}${polled}.`;
  const workers = workersNeeded === null ? "" : ` Today's period needs ${pluralize(workersNeeded, "worker")}.`;
  return `\n${wrapped(objects + workers)}`;
}

/** What could change the answer, and is not known. */
function renderGaps({ inputs, isEstimate, recommendedSeconds, syncPeriodSeconds }: Recommendation): string {
  const isLonger = (recommendedSeconds ?? 0) > (syncPeriodSeconds ?? 0);
  const isMeasured = Object.values(inputs).some(({ source }) => source !== "flag" && source !== "assumed");
  const gaps = [
    !isMeasured &&
      !inputs.requeueAfterSeconds &&
      "Whether the controller polls with RequeueAfter. If so, this answer leaves out that load: set --requeue-after.",
    isLonger &&
      !inputs.repairWithinSeconds &&
      inputs.externalDrift?.source === "assumed" &&
      "Whether resyncs find drift in an external system. If so, do not apply this: set --repair-within or --external-drift.",
    isEstimate &&
      "The number of objects that a real resync enqueues (--objects). Each type in Owns or Watches enqueues the objects once more, and a predicate such as GenerationChangedPredicate drops resyncs.",
    ...estimatesOf(inputs),
    !inputs.recoveredTriggers && "How often events are lost (--recovered-triggers).",
    !inputs.kubeApiQps && inputs.resync?.value === "batch" && "Whether the client has a rate limit (--kube-api-qps).",
  ].filter((gap) => gap !== false);
  return gaps.length === 0 ? "" : `\nNot known:\n${bullets(gaps)}`;
}

/** What the history shows only roughly. */
function estimatesOf({ syncPeriodSeconds, objects }: Inputs): readonly (string | false)[] {
  return [
    syncPeriodSeconds?.source === "workqueue_adds_total" &&
      "The configured period (--sync-period). Informers deviate from it by up to 10%, and other regular bursts look like resyncs. If yours is longer than the advice, keep it.",
    objects?.source === ROUND_OF_REQUEUES &&
      "The number of objects (--objects). One counts twice here if its reconcile writes to it, and so causes another.",
  ];
}

/** Names each input by the flag that replaces it. */
function renderInputs(inputs: Inputs): string {
  const rows = Object.entries(inputFlags as FlagTable).flatMap(([name, flag]) => {
    const input = inputs[name as keyof Inputs];
    return input ? [[`--${nameOf(flag)}`, flag.format(input.value), input.source]] : [];
  });
  return renderTable(["INPUT", "VALUE", "SOURCE"], rows);
}

/** A title above wrapped items. Empty without items. */
export function bulleted(title: string, texts: readonly string[]): string {
  return texts.length > 0 ? `${title}:\n${bullets(texts)}` : "";
}

function bullets(texts: readonly string[]): string {
  return texts.map((text) => wrapped(text, "  - ")).join("");
}

export function wrapped(text: string, start = ""): string {
  const lines = oneLine(text).match(new RegExp(`\\S.{0,${WIDTH - start.length - 1}}(?= |$)|\\S+`, "g")) ?? [];
  return `${start}${lines.join(`\n${" ".repeat(start.length)}`)}\n`;
}
