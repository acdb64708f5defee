// The two outcomes that tune always reports, the wait and the calls, and whether each goal is met.
import { exactDuration, roundedDuration } from "../../library/base/index.ts";
import type { CallCost, Calls, Goal, Recommendation, ReportedWait } from "../../library/tuning/index.ts";
import { formatQuota } from "../flags/tune.ts";
import { waitText } from "./work.ts";

/** One paragraph each for the wait, the calls, and the costs of each interval. A goal follows the outcome that it's about. */
export function describeOutcomes(report: Recommendation): readonly string[] {
  const { wait, calls, goals, load } = report;
  const about = (name: Goal["name"]): readonly string[] =>
    goals.filter((goal) => goal.name === name).map((goal) => describeGoal(goal, report));
  const unmeasured = load ? "Wait: not measured." : "Wait: not measured without --prometheus.";
  const advice = `Calls: not measured. Set ${load ? "--calls-query or --calls" : "--calls"}.`;
  const uncounted = report.state === "starting" || report.state === "not-working" ? "Calls: not measured yet." : advice;
  return [
    [wait ? describeWait(wait) : unmeasured, ...about("max-wait")].join(" "),
    [calls ? describeCalls(calls, about("call-budget").length > 0) : uncounted, ...about("call-budget")].join(" "),
    ...(calls?.costs ?? []).map(describeCost),
    ...about("repair-within"),
  ];
}

function describeWait({ basis, isHidden, seconds, nowSeconds, worstSeconds, worstSecondsAgo }: ReportedWait): string {
  const now = nowSeconds === null ? "no changes in the last 3m" : `${waitText(nowSeconds)} now`;
  const ago = worstSecondsAgo && (worstSeconds ?? 0) >= 1 ? ` (${roundedDuration(worstSecondsAgo)} ago)` : "";
  const worst =
    worstSeconds === null
      ? ""
      : `, and ${waitText(worstSeconds)} at the worst point of the last ${roundedDuration(seconds)}${ago}`;
  const hidden = isHidden ? " Its rate limiter delays objects outside the queue, which hides their real wait." : "";
  return `Wait ${basis === "changes" ? "for changes" : "in the queue, apart from resyncs"}: ${now}${worst}.${hidden}`;
}

function count(calls: number): string {
  return calls.toLocaleString("en-US", { maximumFractionDigits: 6 });
}

function describeCalls(calls: Calls, hasBudget: boolean): string {
  const { basis, source, seconds, perSecond, peakPerSecond, perHour, perReconcile, apiServerPerSecond } = calls;
  const subject = {
    measured: `Calls in ${source}`,
    given: `Calls, at ${perReconcile} per reconcile`,
    planned: "Calls of resyncs and requeues",
    "api-server": "Calls to the API server",
  }[basis];
  const span = seconds === null ? "on average" : `over the last ${roundedDuration(seconds)}`;
  const rates = `${count(perSecond)} per second (${count(perHour)} per hour) ${span}, and ${count(peakPerSecond)} per second at the peak`;
  if (basis === "api-server")
    return `${subject}: ${rates}.${hasBudget ? "" : " Other calls aren't measured without --calls-query."}`;
  const others =
    apiServerPerSecond === null ? "" : ` Its process makes ${count(apiServerPerSecond)} per second to the API server.`;
  return `${subject}: ${rates}.${others}`;
}

function describeCost({ cause, name, seconds, perHour, alternatives }: CallCost): string {
  const subject = cause === "resyncs" ? "Resyncs" : name === null ? "Requeues" : `Requeues for the ${name} interval`;
  const others = alternatives.map((one) => `${count(one.perHour)} at ${roundedDuration(one.seconds)}`);
  return `${subject} cost ${count(perHour)} calls per hour at ${roundedDuration(seconds)}. They would cost ${new Intl.ListFormat("en-US").format(others)}.`;
}

function describeGoal({ name, target, result, reason }: Goal, { inputs }: Recommendation): string {
  const seconds = inputs.callBudgetWindowSeconds?.value ?? 1;
  const value = name === "call-budget" ? formatQuota({ calls: target * seconds, seconds }) : exactDuration(target);
  return `--${name} ${value} ${result === "not-checked" ? "wasn't checked" : `is ${result}`}. ${reason}`.trim();
}
