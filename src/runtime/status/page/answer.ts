import { pluralize } from "../../base/index.ts";
import type { Finding } from "../../../monitor/findings/index.ts";
import { lagText, processOf, type StaleCache, staleCaches, targetProblem } from "./caches.ts";
import { headlineOf, toneOf } from "./findings.ts";
import type { Tone } from "./html.ts";
import { lateText } from "./queues.ts";
import type { PageState, Problem } from "./state.ts";

/** The top of the page: the worst problem, why it happens, and what to type. */
export interface Answer {
  readonly tone: Tone;
  readonly headline: string;
  readonly why: string;
  readonly next?: Finding["next"][number] | undefined;
  readonly problem?: Problem;
}

/** Never returns "all clear" while this process cannot see the cluster. */
export function answerOf(state: PageState): Answer {
  const first = (list: string): readonly Answer[] => {
    return (state.findings?.problems ?? [])
      .filter((problem) => problem.list === list)
      .slice(0, 1)
      .map(problemAnswer);
  };
  const candidates: readonly Answer[] = [
    ...first("stuck"),
    ...staleCaches(state).map(cacheAnswer),
    ...first("failed"),
    ...(state.targets ?? [])
      .filter(({ up }) => up === false)
      .map((target): Answer => {
        return {
          tone: "warning",
          headline: `Target ${target.name} is down`,
          why: targetProblem(target),
          next: runbook("StalewatchTargetDown"),
        };
      }),
    ...state.lateRequeues.map((late): Answer => {
      return {
        tone: "warning",
        headline: `Requeues of controller ${late.controller} are late`,
        why: lateText(late),
        next: runbook("StalewatchQueueNotDraining"),
      };
    }),
  ];
  return candidates.find(({ tone }) => tone === "critical") ?? candidates[0] ?? withoutProblems(state);
}

function problemAnswer(problem: Problem): Answer {
  const { message, terminationMessage, next } = problem.finding;
  const why = terminationMessage ? `${message}: ${terminationMessage}` : message;
  return { tone: toneOf(problem), headline: headlineOf(problem), why, next: next[0], problem };
}

function cacheAnswer(cache: StaleCache): Answer {
  const { tone, resource, verb, why, message, alert } = cache;
  const headline = `The cache of ${resource} in ${processOf(cache)} ${verb}`;
  return { tone, headline, why: `${why} ${message ?? `The lag is ${lagText(cache)}.`}`, next: runbook(alert) };
}

function runbook(alert: string): Answer["next"] {
  return { text: "Read how to confirm and fix it.", command: `stalewatch explain ${alert}` };
}

function withoutProblems(state: PageState): Answer {
  if (ownProblem(state) !== undefined) {
    const next = { text: "Check the connection and the permissions.", command: "stalewatch doctor" };
    return {
      tone: "warning",
      headline: "The state of the cluster is unknown",
      why: "This process knows no problem, but it is not up to date.",
      next,
    };
  }
  if (!state.jobs) {
    const queued = state.queues.reduce((sum, { depth }) => sum + depth, 0);
    return {
      tone: "ok",
      headline: "No requeue is late",
      why: `${pluralize(state.queues.length, "controller")} with ${pluralize(queued, "queued object")}.`,
    };
  }
  const { jobs = 0, pods = 0, cronjobs = 0 } = state.jobs.objects;
  const fresh = state.caches.filter((cache) => cache.state === "fresh").length;
  const checked = `${pluralize(jobs, "Job")}, ${pluralize(pods, "pod")} and ${pluralize(cronjobs, "CronJob")}`;
  return {
    tone: "ok",
    headline: jobs + cronjobs === 0 ? "There are no Jobs" : "Nothing is stuck",
    why: `Stalewatch has checked ${checked}. ${fresh} of ${state.caches.length} caches are known to be fresh.`,
  };
}

/** Returns why this process may not show the cluster as it is now. */
export function ownProblem({ caches, jobs, process }: PageState): string | undefined {
  const needed = caches.filter(
    ({ own, resource }) => own && (!jobs || resource === "jobs.batch" || resource === "pods"),
  );
  if (needed.length === 0) return "Its caches have not started yet.";
  for (const cache of needed) {
    const { resource, own, upper, lower } = cache;
    if (own?.lastError) return `It cannot update its cache of ${resource}: ${own.lastError}`;
    if (!own?.synced) return `Its cache of ${resource} has not synced yet.`;
    if ((upper ?? lower ?? 0) > (process.lagBudgetSeconds ?? 0))
      return `The lag of its cache of ${resource} is ${lagText(cache)}.`;
  }
  if (jobs?.isStarting) return "It has not evaluated all objects yet.";
  const unread = jobs?.unread.find(({ required }) => required);
  return unread && `It has not read all ${unread.what}: ${unread.message}`;
}
