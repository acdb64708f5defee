// Prints the recommendation for one controller. It answers two separate questions: whether the controller keeps up
// (`state`, `verdict` and `limit`), and what to change (`decision`). library/tuning/recommendation.ts sets those
// fields.
//
// There are three layouts:
// - No `state` and no `verdict`: Prometheus isn't scraping the controller, as when all inputs are flags. Only the
//   details are printed, and they include the setting.
// - A `verdict` but no `state`: a controller that measures itself has too much work, and `limit` is `period` or
//   `workers`. The verdict comes first, then the details.
// - A `state`, which always comes with a `verdict`: the verdict and the fix come first, and the details need --details.
//
// `not-enough-data` is the only decision that fills `missing`, and it doesn't rule out a verdict. A controller can keep
// up while its sync period can't be rated yet. It can have a `limit` that no setting removes, such as `cpu`. Or it can
// be `overloaded` with no known `limit`, and then `missing` says what tune needs to suggest a fix.
import { exactDuration, oneLine, pluralize, roundedDuration } from "../../library/base/index.ts";
import {
  asChange,
  DROPPED_RESYNCS,
  type Inputs,
  type Recommendation,
  type SettingChange,
  shownPeriods,
} from "../../library/tuning/index.ts";
import { type FlagTable, nameOf } from "../flags/definition.ts";
import { inputFlags } from "../flags/tune.ts";
import { renderTable, titled } from "../output.ts";
import { describeChange, describeComparison, renderSides } from "./comparison.ts";
import { describeLoad, describeWorkerTime, LIMITS } from "./load.ts";
import { describeOutcomes } from "./outcomes.ts";
import { describeIntervals, describeWait, renderLedger } from "./work.ts";

const WIDTH = 80;

/** Renders the verdict, the wait and the calls, the table of causes and the setting to paste, in 80 columns. */
export function renderRecommendation(advice: Recommendation, showsDetails = false): string {
  const { verdict, starvedKeys } = advice;
  if (verdict === null) return renderDetails(advice);
  if (advice.state === null) return [wrapped(verdict), renderLedger(advice), renderDetails(advice)].join("\n");
  if (advice.state === "not-working" && !showsDetails)
    return [wrapped(verdict), bullets(describeOutcomes(advice))].join("\n");
  const wait = starvedKeys ? describeWait(advice) : "";
  const period = describePeriod(advice);
  const lacksRemedy = advice.state === "overloaded" && advice.limit === null && advice.missing.length > 0;
  return [
    wrapped(`${verdict} ${wait}`.trim()),
    bullets(describeOutcomes(advice)),
    ...renderComparison(advice),
    renderLedger(advice),
    bulleted("Check first", advice.checkFirst),
    renderSettings(advice),
    renderGuesses(advice),
    // Any of these would make more workers useless.
    (showsDetails || advice.limit === "workers") && bulleted("Not ruled out", advice.notRuledOut),
    bulleted("Note", advice.notes),
    lacksRemedy ? bulleted("To suggest a fix, tune still needs", advice.missing) : period && wrapped(period),
    showsDetails ? renderDetails(advice) : wrapped("Add --details to see the reasoning and the inputs."),
  ]
    .filter(Boolean)
    .join("\n");
}

function renderComparison({ comparison }: Recommendation): readonly string[] {
  return comparison ? [wrapped(describeComparison(comparison)), renderSides(comparison)] : [];
}

/** The second conclusion, which must not read as a verdict about the load. */
function describePeriod(advice: Recommendation): string {
  const { syncPeriodSeconds: today, recommendedSeconds } = advice;
  const periods = shownPeriods(advice);
  if (advice.isPeriodFixed) return "This program has no sync period to set.";
  if (advice.dropsResyncs) return advice.notes.includes(DROPPED_RESYNCS) ? "" : DROPPED_RESYNCS;
  if (!periods || recommendedSeconds === null) return describeUnratedPeriod(advice);
  const range = `${advice.isEstimate ? "Based on an estimate, any" : "Any"} period from ${periods.range} would do.`;
  if (today === null) return `The current sync period isn't known. ${range}`;
  if (advice.guesses.some(({ flag }) => flag !== "--requeue-after")) return range;
  if (advice.decision !== "keep") return `${describePeriodChange(advice, today, recommendedSeconds)} ${range}`;
  const isInferred = advice.inputs.syncPeriodSeconds?.origin === "inferred";
  const subject = isInferred
    ? `The sync period, which seems to be ${exactDuration(today)},`
    : `The sync period of ${exactDuration(today)}`;
  const isInside = today >= periods.fromSeconds && today <= periods.toSeconds;
  return `${subject} is fine. ${isInside ? range : `It's close enough to the ideal range of ${periods.range}.`}`;
}

function describePeriodChange(advice: Recommendation, today: number, recommended: number): string {
  const why = recommended > today && today > 0 ? "cost more than they need to" : "are too infrequent";
  const shared = "periodDecidedBy" in advice ? `${String(advice.periodDecidedBy)} shares the period` : `resyncs ${why}`;
  const change = `sync period from ${today === 0 ? "off" : exactDuration(today)} to ${exactDuration(recommended)}`;
  return `${advice.limit === null ? `Separately, ${shared}, so change` : "Change"} the ${change}.`;
}

/** Says why there is no range of good periods, and what it would take to get one. */
function describeUnratedPeriod({ changes, decision, limit, waitSeconds, missingInputs }: Recommendation): string {
  if (changes.some(({ setting }) => setting === "sync-period") && decision === "lengthen-interval")
    return "That is the shortest period that helps. Once the controller is keeping up, tune can work out the best one.";
  if (limit !== null || decision === "go-back") return "The sync period can be evaluated once this is fixed.";
  const separate = "Whether the sync period is right is a separate question.";
  if (waitSeconds !== null) return `${separate} It can be evaluated in ${roundedDuration(waitSeconds)}.`;
  const flags = new Set(missingInputs.flatMap((one) => one.flags));
  if (flags.size === 0) return `${separate} The details say what it takes to evaluate it.`;
  return `${separate} To have it evaluated, set ${new Intl.ListFormat("en-US").format(flags)}.`;
}

/**
 * Renders the reasons, the load and the inputs. Without a `state`, it also includes the warnings and the setting, which
 * would otherwise appear under the verdict.
 */
export function renderDetails(advice: Recommendation): string {
  const { state, reasons, missing, rangeSeconds, notKnown } = advice;
  const wait = describeWait(advice);
  const ifNoState = (text: string): string => (state === null ? text : "");
  const lacking =
    state === null ? renderMissing(missing) : bulleted("To evaluate the sync period, tune still needs", missing);
  return [
    reasons.length > 0 ? `${headline(advice)}\n${bullets(reasons)}` : lacking,
    ifNoState(bulleted("Check first", advice.checkFirst)),
    ifNoState(renderSettings(advice)),
    ifNoState(renderGuesses(advice)),
    ifNoState(
      bulleted("Wait and calls", reasons.length > 0 || advice.goals.length > 0 ? describeOutcomes(advice) : []),
    ),
    ifNoState(bulleted("Not ruled out", advice.notRuledOut)),
    renderCapacity(advice),
    ifNoState(bulleted("Note", advice.notes)),
    renderLoad(advice, wait),
    bulleted("Not known", notKnown),
    (rangeSeconds !== null || notKnown.length > 0 || (reasons.length > 0 && !advice.workerTime)) &&
      renderInputs(advice.inputs),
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

/** The verdict, its causes and the setting. */
export function renderAdvice(advice: Recommendation): string {
  return [
    wrapped(advice.verdict ?? "") + renderLedger(advice),
    `${headline(advice)}\n${renderSettings(advice)}${renderGuesses(advice)}`,
  ].join("\n");
}

/** Names the settings, but leaves their lines out, so that nobody pastes one without the check. */
export function describeConditional({ conditionalChanges }: Recommendation): string {
  const changes = conditionalChanges.map((change) => {
    const name = /^[\w-]+(?=[:=])/.exec(change.apply)?.[0];
    return name ? `${describeChange(change)} (${name})` : describeChange(change);
  });
  return changes.length > 0 ? `Only if there is no hot loop, change ${changes.join(", and ")}.` : "";
}

function renderSettings(advice: Recommendation): string {
  const { apply, decision, intervals, changes, checkFirst, ledger, isCode } = advice;
  if (advice.conditionalChanges.length > 0) return wrapped(describeConditional(advice));
  const isUnsure = checkFirst.length > 0 && decision === "add-workers" && ledger.entries.length > 0;
  const render = (start: string, some: readonly SettingChange[], lines: readonly string[]): string => {
    const how = isCode ? ". Look for a flag in its --help, or set this in Go" : "";
    const title = some.length > 0 ? `${start} ${some.map(describeChange).join(", and ")}${how}` : "Set";
    return lines.length > 0 ? titled(wrapped(title).trimEnd(), lines) : "";
  };
  const setting = render(isUnsure ? "Only if the work is real, change" : "Change", changes, apply?.split("\n") ?? []);
  const instead = decision === "add-workers" ? intervals.filter(({ isGuess }) => !isGuess).map(asChange) : [];
  const alternative = render(
    setting ? "Or change" : "Change",
    instead,
    instead.map((one) => one.apply),
  );
  return [setting, alternative].filter(Boolean).join("\n");
}

function renderGuesses({ guesses }: Recommendation): string {
  return bulleted(
    "Only a guess",
    guesses.map(({ text }) => text),
  );
}

/** The headline when no period is recommended, so the advice is about workers or another limit. */
function capacityHeadline(advice: Recommendation): string {
  const { decision, limit, workers, inputs, shortestSafeSeconds, load } = advice;
  if (decision === "go-back") return "Go back to the earlier settings    (the last rollout made things worse)";
  if (decision !== "add-workers" && limit) return `Limit: ${LIMITS[limit]}    (more workers do not help)`;
  const before = inputs.workers?.value;
  if (load && !load.isBacklogged && shortestSafeSeconds === null && workers !== before)
    return `Workers: ${before} -> ${workers}`;
  const why = explainShortage(advice);
  if (workers !== before) return `Workers: ${before} -> ${workers}    (${why})`;
  return `${limit === "workers" ? `Workers: ${before}, which is the maximum` : "Raise the client's rate limit"}    (${why})`;
}

function explainShortage({ shortestSafeSeconds, load, isPeriodFixed }: Recommendation): string {
  if (shortestSafeSeconds === null && load?.isBacklogged) return "the queue does not drain";
  return isPeriodFixed ? "the work leaves too little headroom" : "changing the sync period alone won't help";
}

function intervalHeadline(advice: Recommendation): string {
  const alone = advice.limit === "period" ? "the queue does not drain" : "more workers do not help";
  const workers = advice.workers === null ? alone : `with ${advice.workers} workers`;
  return `${describeIntervals(advice)}    (${workers})`;
}

function headline(report: Recommendation): string {
  const { decision, syncPeriodSeconds: today, recommendedSeconds } = report;
  if (decision === "lengthen-interval") return intervalHeadline(report);
  if (report.isPeriodFixed && decision === "keep") return "The workers are enough, and there is no sync period to set.";
  const periods = shownPeriods(report);
  if (recommendedSeconds === null || !periods) return capacityHeadline(report);
  if (today === null && report.apply === null && report.guesses.length === 0)
    return `--sync-period: any from ${periods.range}    (minimum: ${roundedDuration(periods.minimumSeconds)})`;
  const before = today === null ? "unknown" : today === 0 ? "off" : exactDuration(today);
  const advice = decision === "keep" ? `keep ${before}` : `${before} -> ${exactDuration(recommendedSeconds)}`;
  return `--sync-period: ${advice}    (${report.isEstimate ? "estimate" : "recommended"}: ${periods.range}; minimum: ${roundedDuration(periods.minimumSeconds)})`;
}

function renderCapacity({ mostObjects, workersNeeded, recommendedSeconds, inputs }: Recommendation): string {
  if (mostObjects === null) return "";
  const period = recommendedSeconds === null ? "" : ` at ${exactDuration(recommendedSeconds)}`;
  const requeue = inputs.requeueAfterSeconds?.value;
  const polled = requeue === undefined ? "" : `, if each requeues after ${roundedDuration(requeue)}`;
  const objects = `${pluralize(inputs.workers?.value ?? 1, "worker")} can handle up to ${pluralize(mostObjects, "object")}${period}${polled}.`;
  const workers =
    workersNeeded === null || !period ? "" : ` Today's period needs ${pluralize(workersNeeded, "worker")}.`;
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

/** Wraps text at `WIDTH` without splitting words. `start` prefixes the first line, and indents the others. */
export function wrapped(text: string, start = ""): string {
  const lines = oneLine(text).match(new RegExp(`\\S.{0,${WIDTH - start.length - 1}}(?= |$)|\\S+`, "g")) ?? [];
  return `${start}${lines.join(`\n${" ".repeat(start.length)}`)}\n`;
}
