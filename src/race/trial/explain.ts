// Turns the deviations of a run into words: what differs, how it came about, and what helps.
import { formatDuration } from "../../runtime/base/index.ts";
import type { Race, RaceDifference } from "./answer.ts";
import type { Deviation } from "./compare.ts";
import { curesFor } from "./cures.ts";
import type { Fact, FactKind } from "./facts.ts";
import type { Judgement } from "./judge.ts";
import { MAX_CREATES } from "./limits.ts";
import { linesOnlyIn } from "./log-evidence.ts";
import type { Delay } from "./recorder.ts";
import type { RunRecord } from "./run-record.ts";
import type { GoLibrary } from "./setup.ts";
import { findBlame, timelineOf } from "./timeline.ts";

/** Causes before their consequences. */
const ORDER: readonly FactKind[] = ["created", "deleted", "owner-first", "crashed", "status", "remains", "endless"];

/** `usual` are the runs without a delay that do not have the race. */
export function raceOf(
  { delay, deviations, run, shownIn }: Extract<Judgement, { state: "race" }>,
  usual: readonly RunRecord[],
  goLibrary: GoLibrary | undefined,
): Race {
  const sorted = deviations.toSorted((a, b) => ORDER.indexOf(a.fact.kind) - ORDER.indexOf(b.fact.kind));
  const blame = findBlame(sorted, run);
  const [racyLogs = [], usualLogs = []] = [shownIn, usual].map((runs) => runs.map(({ output }) => output));
  return {
    delayed: delay.resource,
    differences: sorted.map((deviation) => differenceOf(deviation, run)),
    timeline: blame ? timelineOf(blame, run) : [],
    evidence: linesOnlyIn(racyLogs, usualLogs, blame?.write.sentAt ?? 0),
    cures: curesFor(sorted, run, blame, goLibrary),
    log: run.problem?.kind === "ended" ? run.log : [],
  };
}

export function differenceOf({ fact, expected, actual }: Deviation, run: RunRecord): RaceDifference {
  const { kind, resource = null, name = null } = fact;
  const message = messageOf(fact, expected, actual, run);
  return { kind, title: titleOf(fact), message, resource, name, expected, actual };
}

function messageOf(fact: Fact, expected: number, actual: number, { problem }: RunRecord): string {
  const object = `${fact.resource}/${fact.name}`;
  const counts = `${actual} instead of ${expected}`;
  const after = `after ${fact.step?.name}`;
  switch (fact.kind) {
    case "created":
    case "deleted":
      return `${fact.kind} ${object}: ${counts}`;
    case "owner-first":
      return `let ${fact.resource}/${fact.write?.name} go while one of its children was still there`;
    case "crashed":
    case "endless":
      return endOf(problem);
    case "status":
      if (Math.max(expected, actual) > 1) return `${after}, ${object} with ${fact.status}: ${counts}`;
      return `${after}, ${object} ${actual > expected ? "has" : "lacks"} ${fact.status}`;
    default:
      return `${after}, remaining ${object}: ${counts}`;
  }
}

function endOf(problem: RunRecord["problem"]): string {
  if (problem?.kind === "ended") return `the program ${problem.text}`;
  if (problem?.kind === "scenario") return `the scenario ${problem.text}`;
  return problem?.kind === "prolific" ? `was stopped at the limit of ${MAX_CREATES} created objects` : "never settled";
}

/** Such as `created pods/a-*`. */
export function titleOf({ kind, resource, name, status }: Fact): string {
  return [kind === "remains" ? "remaining" : kind, status, resource && `${resource}/${name}`].filter(Boolean).join(" ");
}

export function describeDelay({ resource, ms }: Delay): string {
  return `${resource} delayed by ${formatDuration(ms)}`;
}
