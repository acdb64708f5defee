// Prints the result of `tune --prometheus` without a controller name.
//
// Only the controllers that need a change get a row. Of the rest, those that keep up are just counted, those that are
// scraped but have no clear verdict are listed under "No verdict yet", and the others under "Not evaluated".
import type { RankedController, Ranking } from "../../tune/index.ts";
import { exactDuration, pluralize, roundedDuration } from "../../library/base/index.ts";
import { type Inputs, type Limit, type Load, shownPeriods } from "../../library/tuning/index.ts";
import { renderTable, titled } from "../output.ts";
import { headroomOf, LIMITS, percent } from "./load.ts";
import { needsChange } from "../tune-evidence.ts";
import { bulleted, describeConditional, renderMissing, wrapped } from "./tune.ts";
import { causeName, describeIntervals, waitText } from "./work.ts";

/** Renders a summary, a row for each controller that needs a change, their settings, and the rest in a few words. */
export function renderRanking({ controllers: all, missing, leftOut }: Ranking): string {
  if (missing.length > 0) return renderMissing(missing);
  const controllers = all.filter(needsChange);
  const rest = all.filter((one) => !needsChange(one));
  // The program names an operator, as in the alerts. The scrape job only matters if two of them scrape the same one.
  const withoutJob = all.map(({ controller, labels }) => JSON.stringify([controller, { ...labels, job: "" }]));
  const needsJob = new Set(withoutJob).size < all.length;
  const names = [...new Set(all.flatMap((one) => Object.keys(one.labels)))].filter(
    (name) => needsJob || name !== "job",
  );
  // A label that all have in common distinguishes nothing.
  const labels = names.filter((name) => new Set(all.map((one) => one.labels[name])).size > 1);
  const rows = controllers.map((one) => {
    const { controller, inputs } = one;
    const load = one.load?.endedSecondsAgo === null ? one.load : undefined;
    return [
      controller,
      ...labels.map((name) => one.labels[name] ?? "-"),
      one.limit ? LIMITS[one.limit] : "-",
      load ? worstWaitOf(one) : "-",
      load && one.state !== "not-working" ? headroomOf(load) : "-",
      typeof load?.errorShare === "number" ? percent(load.errorShare) : "-",
      callsOf(one),
      largestOf(one),
      durationOf(inputs.syncPeriodSeconds),
      durationOf(inputs.requeueAfterSeconds),
      chooseAdvice(one),
    ];
  });
  const header = [
    "CONTROLLER",
    ...labels.map((name) => name.toUpperCase()),
    "LIMIT",
    "WAIT",
    "HEADROOM",
    "ERRORS",
    "CALLS",
    "LOAD",
    "PERIOD",
    "REQUEUE",
    "ADVICE",
  ];
  const nameOf = (one: RankedController): string =>
    all.some((other) => other !== one && other.controller === one.controller)
      ? `${one.controller} (${labels.map((name) => one.labels[name] ?? "-").join(", ")})`
      : one.controller;
  const notes = all.filter(isScraped).flatMap((one) => one.notes.map((note) => `${nameOf(one)}: ${note}`));
  const next = wrapped(
    "Before you change anything, add the name of a controller to see its verdict and where its time goes.",
  );
  const settings = controllers.flatMap((one) =>
    (one.limit ?? one.decision === "go-back") && one.apply
      ? [`${nameOf(one)}:`, ...one.apply.split("\n").map((line) => `  ${line}`)]
      : [],
  );
  const caveats = controllers.flatMap((one) => one.notRuledOut.map((text) => `${nameOf(one)}: ${text}`));
  const checks = all.flatMap((one) =>
    [one.state === "not-working" && one.reasons.slice(-2).join(" "), ...one.checkFirst, describeConditional(one)]
      .filter(Boolean)
      .map((text) => `${nameOf(one)}: ${text}`),
  );
  const guesses = all.filter(isScraped).flatMap((one) => one.guesses.map(({ text }) => `${nameOf(one)}: ${text}`));
  const undecided = rest
    .filter((one) => isScraped(one) && !keepsUp(one))
    .map((one) => one.verdict?.replace(one.controller, nameOf(one)) ?? "");
  const unseen = rest.filter((one) => !isScraped(one)).map((one) => `${nameOf(one)}: ${chooseAdvice(one)}`);
  return [
    summaryOf(controllers.length, all.length, unseen.length),
    rows.length > 0 && renderTable(header, rows),
    bulleted("Check first", checks),
    titled("Set", settings),
    bulleted("Only a guess", guesses),
    bulleted("No verdict yet", undecided),
    bulleted("Not ruled out", caveats),
    bulleted("Not evaluated", unseen),
    bulleted("Note", notes),
    describeRest(rest.filter(keepsUp), leftOut.length) + describeHog(rest, nameOf) + next,
  ]
    .filter(Boolean)
    .join("\n");
}

function summaryOf(changes: number, all: number, unseen: number): string {
  const count = `${changes} of ${pluralize(all, "controller")} ${changes === 1 || all === 1 ? "needs" : "need"} a change`;
  return `${count}${unseen > 0 ? `, and ${unseen} could not be evaluated` : ""}.\n`;
}

function describeRest(rest: readonly RankedController[], leftOut: number): string {
  const waiting = rest.filter(({ decision }) => decision === "not-enough-data").length;
  const estimated = rest.filter(({ isEstimate }) => isEstimate).length;
  // This relies on the ranking's order: the first of these controllers must have the least headroom.
  const least = rest[0]?.load;
  const sentences = [
    least &&
      `${pluralize(rest.length, "controller")} ${rest.length === 1 ? "keeps" : "keep"} up, with a headroom of ${rest.length > 1 && least.headroom < 1 ? "at least " : ""}${headroomOf(least).replace("≥", "")}.`,
    waiting > 0 && `The sync period is a separate question, and can't be evaluated yet for ${waiting} of them.`,
    estimated > 0 &&
      `For ${estimated} of them, the period looks fine, but that is an estimate: no resync has been measured.`,
    leftOut > 0 &&
      `${pluralize(leftOut, "queue")} internal to Kubernetes libraries or Stalewatch ${leftOut === 1 ? "is" : "are"} left out.`,
  ].filter(Boolean);
  return sentences.length > 0 ? wrapped(sentences.join(" ")) : "";
}

/** Fewer calls per second than this aren't worth a sentence. */
const MANY_CALLS = 5;

/** A controller that keeps up has no row, however many calls it makes, so this names the one with the most. */
function describeHog(rest: readonly RankedController[], nameOf: (one: RankedController) => string): string {
  // The controllers of a process share its calls, so blame the one that reconciles most.
  const [hog] = rest
    .filter((one) => isScraped(one) && rateOf(one) >= MANY_CALLS)
    .toSorted(
      (a, b) => rateOf(b) - rateOf(a) || (b.load?.reconcilesPerSecond ?? 0) - (a.load?.reconcilesPerSecond ?? 0),
    );
  return hog ? wrapped(`Among the other controllers, ${nameOf(hog)} makes the most calls: ${callsOf(hog)}.`) : "";
}

function rateOf({ calls }: RankedController): number {
  return Math.max(calls?.perSecond ?? 0, calls?.apiServerPerSecond ?? 0);
}

/** The calls of its process, such as "12/s" to the API server, or "12/s + 3/s cloud". */
function callsOf({ calls }: RankedController): string {
  const apiServer = typeof calls?.apiServerPerSecond === "number" && `${calls.apiServerPerSecond}/s`;
  return [apiServer, calls?.basis === "measured" && `${calls.perSecond}/s cloud`].filter(Boolean).join(" + ") || "-";
}

function isScraped({ load }: RankedController): boolean {
  return load?.endedSecondsAgo === null;
}

function keepsUp({ state, guesses }: RankedController): boolean {
  return (state === "keeps-up" || state === "idle") && guesses.length === 0;
}

function worstWaitOf({ wait }: RankedController): string {
  if (wait?.isHidden) return "hidden";
  const seconds = wait?.worstSeconds ?? wait?.nowSeconds ?? null;
  return seconds === null ? "-" : waitText(seconds);
}

function durationOf(input: Inputs["syncPeriodSeconds"]): string {
  if (!input) return "-";
  return input.value === 0 ? "off" : `${roundedDuration(input.value)}${input.origin === "assumed" ? " (assumed)" : ""}`;
}

function largestOf({
  ledger: {
    entries: [largest],
  },
}: RankedController): string {
  if (!largest) return "-";
  return largest.causes.length > 2 ? "unclear" : causeName(largest);
}

/** For the limits that no setting removes. */
const REMEDIES: Readonly<Partial<Record<Limit, string>>> = {
  errors: "fix the errors",
  "api-server": "check the API server",
  cpu: "add CPU, or reduce the work",
  external: "reduce the work: adding workers hasn't helped",
  cache: "find the stale cache: stalewatch lag",
  "own-writes": "skip unchanged writes",
  events: "filter that watch",
  "first-list": "use a priority queue",
  resyncs: "use a priority queue",
  "slow-reconciles": "make reconciles shorter",
  "not-started": "find the cache that hasn't synced",
  "stuck-workers": "find what blocks the workers",
  restarts: "find out why it restarts",
};

function describeRemedy(ranked: RankedController): string | undefined {
  const { decision, limit, staleCaches } = ranked;
  if (ranked.conditionalChanges.length > 0) return "check for a hot loop first";
  if (decision === "lengthen-interval") return describeIntervals(ranked);
  if (decision === "go-back") return "go back: the last rollout made things worse";
  if (staleCaches.length > 0) return `check the cache of ${staleCaches.join(", ")}: stalewatch lag`;
  return limit ? REMEDIES[limit] : undefined;
}

/**
 * Fills the ADVICE column with the first that applies: missing data, a remedy, stuck workers or a wait, or a setting.
 */
function chooseAdvice(ranked: RankedController): string {
  const { load } = ranked;
  const remedy = ranked.state === null ? undefined : describeRemedy(ranked);
  if (remedy) return remedy;
  if (load === null) return `needs: ${firstMissing(ranked)}`;
  if (load.endedSecondsAgo !== null) return `not scraped for ${roundedDuration(load.endedSecondsAgo)}`;
  if (load.hangingWorkers > 0) return `${pluralize(load.hangingWorkers, "stuck worker")}: set a timeout`;
  if (ranked.askAgainSeconds !== null && ranked.remedy === null)
    return `ask again in ${roundedDuration(ranked.askAgainSeconds)}`;
  const step = ranked.decision === "not-enough-data" ? nextStep(ranked, load) : describeSetting(ranked, load);
  return ranked.isEstimate ? `${step} (estimate)` : step;
}

function nextStep(ranked: RankedController, { reconcilesPerSecond, seconds }: Load): string {
  if (reconcilesPerSecond === 0) return `no reconcile in ${roundedDuration(seconds)}`;
  return ranked.waitSeconds === null
    ? `needs: ${firstMissing(ranked)}`
    : `ask again in ${roundedDuration(ranked.waitSeconds)}`;
}

function describeSetting(ranked: RankedController, { parts }: Load): string {
  const { decision, syncPeriodSeconds: today, recommendedSeconds, workers, inputs } = ranked;
  const periods = shownPeriods(ranked);
  const before = inputs.workers?.value;
  if (recommendedSeconds === null || !periods) {
    const limited = ranked.periodDecidedBy === undefined ? "" : `; ${ranked.periodDecidedBy} decides the period`;
    if (workers !== before) return `workers: ${before} -> ${workers}${alternativeOf(ranked)}${limited}`;
    return ranked.limit === "workers" ? "reduce the work: workers are at their maximum" : "raise the rate limit";
  }
  if (today === null) return `any period from ${roundedDuration(periods.fromSeconds)}`;
  const decider = ranked.periodDecidedBy === undefined ? "" : `, for ${ranked.periodDecidedBy}`;
  if (decision === "keep") return `keep the period${decider}`;
  const change = `period: ${today === 0 ? "off" : exactDuration(today)} -> ${exactDuration(recommendedSeconds)}`;
  const areResyncs = parts.every(({ causes }) => !causes.includes("resyncs") || causes.length === 1);
  if (ranked.guesses.length > 0) return `${change}${decider} (a guess)`;
  return areResyncs || decider ? change + decider : `${change}, if those are resyncs`;
}

function alternativeOf(ranked: RankedController): string {
  return ranked.intervals.length > 0 ? `, or ${describeIntervals(ranked)}` : "";
}

/** Shortens the first entry to its first sentence, to fit a column. */
function firstMissing({ missing: [first = ""] }: RankedController): string {
  return first.replace(/[.:;] .*/, "").replace(/^./, (letter) => letter.toLowerCase());
}
