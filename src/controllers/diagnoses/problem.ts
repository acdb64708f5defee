import { oneLine } from "../../library/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { silenceOf } from "../../checks/index.ts";
import { bySeverity, type NextStep, rfc3339 } from "../../cluster/findings/index.ts";
import type { ErrorReport } from "../../cluster/profiles/index.ts";
import type { ControllerFinding } from "../report.ts";
import type { OverdueWaits } from "../followed/assess.ts";
import { objectText, stepFor } from "../followed/object-text.ts";

/** A candidate for a controller's finding. `worstOf` picks one, and `controllerFinding` adds the controller's name and the last steps. */
export interface ControllerProblem extends Omit<ControllerFinding, "object" | "owner"> {
  readonly waiting?: OverdueWaits;
  /** Whether a stopped controller that it depends on explains the problem. */
  readonly dependsOnOther?: boolean;
}

export function controllerFinding(controller: string, program: string, problem: ControllerProblem): ControllerFinding {
  const { waiting, dependsOnOther: _, ...finding } = problem;
  const oldest = waiting?.assessment.due[0];
  const read = oldest ? [stepFor(waiting.type, oldest.object, "Check the oldest waiting object.", "describe")] : [];
  const object = { kind: "Controller", namespace: "", name: controller };
  // A step for the program comes first only if the program is at fault.
  const next =
    finding.cause === null && waiting?.isAboutObjects ? [...read, ...finding.next] : [...finding.next, ...read];
  return {
    ...finding,
    next: [...reportSteps(oldest?.report), ...next],
    object,
    owner: { kind: "Program", name: program },
  };
}

function reportSteps(report: ErrorReport | undefined): readonly NextStep[] {
  if (!report) return [];
  const { type, object, error } = report;
  const claim = error.message && `, which says: ${error.message}`;
  return [stepFor(type, object, oneLine(`Read ${objectText(type.kind, object)}${claim}`), "describe")];
}

/** Returns the most severe problem, preferring those that are not silenced. Of equal ones, it returns the first. */
export function worstOf(problems: readonly (ControllerProblem | undefined)[]): ControllerProblem | undefined {
  const isSilenced = ({ silencedUntil: until }: ControllerProblem): number => Number(until !== undefined);
  return problems
    .filter((problem) => problem !== undefined)
    .toSorted((a, b) => isSilenced(a) - isSilenced(b) || bySeverity(a.severity, b.severity))[0];
}

export function silencedUntil(
  objects: readonly DeepReadonly<KubeObject>[],
  check: string,
  now: number,
): string | undefined {
  const untilMs = objects.map((object) => silenceOf(object, check, now).untilMs).find((ms) => ms !== undefined);
  return untilMs === undefined ? undefined : rfc3339(untilMs);
}

/** Formats a time for a message, with the date only if that is not today. */
export function timeText(ms: number, now: number): string {
  const time = rfc3339(ms);
  return time.startsWith(rfc3339(now).slice(0, 10)) ? `${time.slice(11, 19)} UTC` : time;
}
