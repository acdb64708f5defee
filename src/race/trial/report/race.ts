// Turns the deviations of a run into the texts of the report: what differs, how it came about, and how to fix it.
import type { Race, SceneName } from "../result.ts";
import { FACT_KINDS } from "../play/facts/kinds.ts";
import { fixesFor } from "./fixes.ts";
import type { DelayResult } from "../judge/suspects.ts";
import { linesOnlyIn } from "./log-evidence.ts";
import { type AppliedDelay, describeDelay } from "../delays.ts";
import type { RunRecord } from "../play/run-record.ts";
import { SCENE_TITLES } from "../judge/attempts.ts";
import type { GoLibrary } from "../setup.ts";
import { findBlame } from "./blame.ts";
import { byHarm, describeHarm } from "./harm.ts";
import { describeCause, timelineOf } from "./timeline.ts";
import { differenceOf } from "./differences.ts";

/** Builds the report of a confirmed race. `usual` are the runs without a delay that do not have the race. */
export function describeRace(
  { delay, deviations, run, shownIn }: Extract<DelayResult, { state: "race" }>,
  usual: readonly RunRecord[],
  goLibrary: GoLibrary | undefined,
): Race {
  const sorted = deviations.toSorted((a, b) => FACT_KINDS.indexOf(a.fact.kind) - FACT_KINDS.indexOf(b.fact.kind));
  const worstFirst = byHarm(sorted, run);
  const blame = findBlame(worstFirst, run, usual);
  const racyLogs = shownIn.map(({ output }) => output);
  const usualLogs = usual.map(({ output }) => output);
  return {
    delayed: delay.resource,
    lateness: delay.lateness,
    scenario: run.plan.scene.name,
    harm: worstFirst[0] ? describeHarm(worstFirst[0], run) : "",
    cause: blame ? describeCause(blame, run) : "",
    differences: sorted.map(differenceOf),
    timeline: blame ? timelineOf(blame, run) : [],
    ...linesOnlyIn(racyLogs, usualLogs, blame?.write.sentAt ?? 0),
    cures: fixesFor(sorted, run, blame, goLibrary),
    log: run.problem?.kind === "ended" ? run.log : [],
  };
}

/** Describes a delay in a scene, such as `pods delayed by 1s, with a deleted child`. */
export function describeAttempt(delay: AppliedDelay | undefined, scene: SceneName): string {
  const title = SCENE_TITLES[scene];
  return `${delay ? describeDelay(delay) : "without a delay"}${title && `, with ${title}`}`;
}
