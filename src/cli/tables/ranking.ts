import type { RankedController, Ranking } from "../../monitor/tune/index.ts";
import { exactDuration, roundedDuration } from "../../runtime/base/index.ts";
import { type Inputs, type Load, MAX_ERROR_SHARE, usualPeriod } from "../../runtime/tuning/index.ts";
import { renderTable } from "../output.ts";
import { either, headroomOf, percent } from "./load.ts";
import { renderMissing, wrapped } from "./tune.ts";

/** Renders one line per controller, and the notes below. */
export function renderRanking({ controllers, missing }: Ranking): string {
  if (missing.length > 0) return renderMissing(missing);
  // A label that all have in common distinguishes nothing.
  const labels = ["cluster", "namespace", "job"].filter(
    (name) => new Set(controllers.map((one) => one.labels[name])).size > 1,
  );
  const rows = controllers.map((one) => {
    const { controller, inputs } = one;
    const load = one.load?.endedSecondsAgo === null ? one.load : undefined;
    return [
      controller,
      ...labels.map((name) => one.labels[name] ?? "-"),
      load ? headroomOf(load) : "-",
      typeof load?.errorShare === "number" ? percent(load.errorShare) : "-",
      load ? largestOf(load) : "-",
      durationOf(inputs.syncPeriodSeconds),
      durationOf(inputs.requeueAfterSeconds),
      adviceOf(one),
    ];
  });
  const header = [
    "CONTROLLER",
    ...labels.map((name) => name.toUpperCase()),
    "HEADROOM",
    "ERRORS",
    "LOAD",
    "PERIOD",
    "REQUEUE",
    "ADVICE",
  ];
  const nameOf = (one: RankedController): string =>
    controllers.some((other) => other !== one && other.controller === one.controller)
      ? `${one.controller} (${labels.map((name) => one.labels[name] ?? "-").join(", ")})`
      : one.controller;
  const notes = controllers.flatMap((one) =>
    one.load?.endedSecondsAgo === null ? one.notes.map((note) => wrapped(`${nameOf(one)}: ${note}`, "  - ")) : [],
  );
  const next = wrapped(
    "Add the name of a controller to see the reasons, the setting and what is not known. Do that before you change a period.",
  );
  return `${renderTable(header, rows)}${notes.length > 0 ? `\nNote:\n${notes.join("")}` : ""}\n${next}`;
}

function durationOf(input: Inputs["syncPeriodSeconds"]): string {
  if (!input) return "-";
  return input.value === 0 ? "off" : `${roundedDuration(input.value)}${input.source === "assumed" ? " (assumed)" : ""}`;
}

function largestOf({ largest, parts }: Load): string {
  const causes = parts[0]?.causes ?? [];
  return largest ?? (causes.length > 1 ? either(causes) : causes.length === 0 ? "-" : "unclear");
}

/** With less, a controller needs attention even without a recommendation. */
const MIN_HEADROOM = 0.3;

function adviceOf(answer: RankedController): string {
  const { load } = answer;
  if (load === null) return `needs: ${firstMissing(answer)}`;
  if (load.endedSecondsAgo !== null) return `not scraped for ${roundedDuration(load.endedSecondsAgo)}`;
  if ((load.errorShare ?? 0) > MAX_ERROR_SHARE) return "fix the errors";
  if (load.isBacklogged && load.busyWorkers < 0.5 * (load.workers ?? 1)) return "keys wait: check for hanging workers";
  const isBusy = load.headroom < MIN_HEADROOM && (load.workers !== null || load.isBacklogged);
  const advice = answer.decision === "not-enough-data" ? nextStep(answer, load) : settingOf(answer, load);
  const isRemedy = answer.apply !== null && (answer.syncPeriodSeconds !== null || answer.recommendedSeconds === null);
  return isBusy && !isRemedy ? `very busy; ${advice}` : advice;
}

function nextStep(answer: RankedController, { reconcilesPerSecond, seconds }: Load): string {
  if (reconcilesPerSecond === 0) return `no reconcile in ${roundedDuration(seconds)}`;
  return answer.waitSeconds === null
    ? `needs: ${firstMissing(answer)}`
    : `ask again in ${roundedDuration(answer.waitSeconds)}`;
}

function settingOf(answer: RankedController, { parts }: Load): string {
  const { decision, syncPeriodSeconds: today, recommendedSeconds, rangeSeconds, workers, inputs } = answer;
  const before = inputs.workers?.value;
  if (recommendedSeconds === null || rangeSeconds === null)
    return workers === before ? "raise the rate limit" : `workers: ${before} -> ${workers}`;
  if (today === null) return `any period from ${roundedDuration(usualPeriod(...rangeSeconds))}`;
  if (decision === "keep") return "keep the period";
  const change = `period: ${today === 0 ? "off" : exactDuration(today)} -> ${exactDuration(recommendedSeconds)}`;
  const areResyncs = parts.every(({ causes }) => !causes.includes("resyncs") || causes.length === 1);
  return areResyncs ? change : `${change}, if those are resyncs`;
}

/** Each entry starts with the name of what is missing. */
function firstMissing({ missing: [first = ""] }: RankedController): string {
  return first.replace(/[.:;] .*/, "").replace(/^./, (letter) => letter.toLowerCase());
}
