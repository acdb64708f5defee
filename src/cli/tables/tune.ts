import { exactDuration, oneLine, pluralize, roundedDuration } from "../../runtime/base/index.ts";
import { type Inputs, type Recommendation, shownPeriods } from "../../runtime/tuning/index.ts";
import { type FlagTable, nameOf } from "../flags/definition.ts";
import { inputFlags } from "../flags/tune.ts";
import { renderTable, titled } from "../output.ts";
import { describeLoad, describeWorkerTime, LIMITS } from "./load.ts";
import { describeIntervals, describeWait, renderLedger } from "./work.ts";

const WIDTH = 80;

/**
 * Renders one verdict, the table of causes and the setting to paste, for a terminal of 80 columns. Without a measured load, there is no
 * verdict, and the details are the answer.
 */
export function renderRecommendation(answer: Recommendation, showsDetails = false): string {
  if (answer.verdict === null) return renderDetails(answer);
  const { verdict, starvedKeys, ledger } = answer;
  // The table of a library has the wait of each cause.
  const wait = starvedKeys || (!ledger.isCounted && answer.state !== "keeps-up") ? describeWait(answer) : "";
  const lacksRemedy = answer.state === "overloaded" && answer.limit === null && answer.missing.length > 0;
  return [
    wrapped(`${verdict} ${wait}`.trim()),
    renderLedger(answer),
    bulleted("Check first", answer.checkFirst),
    renderSettings(answer),
    // Any of these would make more workers useless.
    (showsDetails || answer.limit === "workers") && bulleted("Not ruled out", answer.notRuledOut),
    bulleted("Note", answer.notes),
    lacksRemedy ? bulleted("To suggest a fix, tune still needs", answer.missing) : wrapped(describePeriod(answer)),
    showsDetails ? renderDetails(answer) : wrapped("Add --details to see the reasoning and the inputs."),
  ]
    .filter(Boolean)
    .join("\n");
}

/** The second answer, which must not read as a verdict about the load. */
function describePeriod(answer: Recommendation): string {
  const { syncPeriodSeconds: today, recommendedSeconds, limit, waitSeconds } = answer;
  const periods = shownPeriods(answer);
  if (!periods || recommendedSeconds === null) {
    if (answer.intervals.some(({ cause }) => cause === "resyncs") && answer.decision === "lengthen-interval")
      return "That is the shortest period that helps. Once the controller is keeping up, tune can work out the best one.";
    if (limit !== null) return "The sync period can be evaluated once this is fixed.";
    const when =
      waitSeconds === null
        ? "can't be evaluated from these metrics yet"
        : `can be evaluated in ${roundedDuration(waitSeconds)}`;
    return `Whether the sync period is right is a separate question. It ${when}.`;
  }
  const range = `${answer.isEstimate ? "Based on an estimate, any" : "Any"} period from ${periods.range} would do.`;
  if (today === null) return `The current sync period isn't known. ${range}`;
  if (answer.decision === "keep") return `The sync period of ${exactDuration(today)} is fine. ${range}`;
  const why = recommendedSeconds > today && today > 0 ? "cost more than they need to" : "are too infrequent";
  const shared = "periodDecidedBy" in answer ? `${String(answer.periodDecidedBy)} shares the period` : `resyncs ${why}`;
  const change = `sync period from ${today === 0 ? "off" : exactDuration(today)} to ${exactDuration(recommendedSeconds)}`;
  return `${limit === null ? `Separately, ${shared}, so change` : "Change"} the ${change}. ${range}`;
}

/** Renders the reasons, the load and the inputs. Without a verdict, it includes the warnings and the setting. */
export function renderDetails(answer: Recommendation): string {
  const { verdict, reasons, missing, rangeSeconds, notKnown } = answer;
  const wait = describeWait(answer);
  const alone = (text: string): string => (verdict === null ? text : "");
  const lacking =
    verdict === null ? renderMissing(missing) : bulleted("To evaluate the sync period, tune still needs", missing);
  return [
    reasons.length > 0 ? `${headline(answer)}\n${bullets(reasons)}` : lacking,
    alone(bulleted("Check first", answer.checkFirst)),
    alone(renderSettings(answer)),
    alone(bulleted("Not ruled out", answer.notRuledOut)),
    renderCapacity(answer),
    alone(bulleted("Note", answer.notes)),
    renderLoad(answer, wait),
    bulleted("Not known", notKnown),
    (rangeSeconds !== null || notKnown.length > 0 || (reasons.length > 0 && !answer.workerTime)) &&
      renderInputs(answer.inputs),
  ]
    .filter(Boolean)
    .join("\n");
}

export function renderMissing(missing: readonly string[]): string {
  return `No recommendation. To make one, tune needs:\n${bullets(missing)}`;
}

function renderLoad({ load, workerTime }: Recommendation, wait: string): string {
  if (!load) return "";
  const title = `Load in ${load.endedSecondsAgo === null ? "the" : "its"} last ${roundedDuration(load.seconds)}`;
  return bulleted(title, [...describeLoad(load), wait, ...describeWorkerTime(workerTime)].filter(Boolean));
}

/** The headline, its reasons and the setting. */
export function renderAdvice(answer: Recommendation): string {
  return [`${headline(answer)}\n${bullets(answer.reasons)}`, renderSettings(answer)].filter(Boolean).join("\n");
}

function renderSettings({ apply, decision, intervals, checkFirst, ledger }: Recommendation): string {
  const isInDoubt = checkFirst.length > 0 && decision === "add-workers" && ledger.entries.length > 0;
  const setting = titled(isInDoubt ? "Only if the work is real, set" : "Set", apply?.split("\n") ?? []);
  const instead = decision === "add-workers" ? intervals.map((one) => one.apply) : [];
  return [setting, titled(setting ? "Or set" : "Set", instead)].filter(Boolean).join("\n");
}

function capacityHeadline({ decision, limit, workers, inputs, shortestSafeSeconds, load }: Recommendation): string {
  if (decision !== "add-workers" && limit) return `Limit: ${LIMITS[limit]}    (more workers do not help)`;
  const before = inputs.workers?.value;
  const why =
    shortestSafeSeconds === null && load?.isBacklogged
      ? "the queue does not drain"
      : "changing the sync period alone won't help";
  if (workers !== before) return `Workers: ${before} -> ${workers}    (${why})`;
  return `${limit === "workers" ? `Workers: ${before}, which is the maximum` : "Raise the client's rate limit"}    (${why})`;
}

function intervalHeadline(answer: Recommendation): string {
  const alone = answer.limit === "period" ? "the queue does not drain" : "more workers do not help";
  const workers = answer.workers === null ? alone : `with ${answer.workers} workers`;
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
  return wrapped(objects + workers);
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
