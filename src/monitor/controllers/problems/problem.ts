import { oneLine } from "../../../runtime/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import { silenceOf } from "../../checks/index.ts";
import { bySeverity, type NextStep, rfc3339 } from "../../findings/index.ts";
import type { ErrorReport } from "../../profiles/index.ts";
import type { ControllerFinding } from "../answer.ts";
import type { Waiting } from "../followed/assess.ts";
import { nameOf, stepFor } from "../followed/object-text.ts";

/** A finding, before it is known whose it is. */
export interface Problem extends Omit<ControllerFinding, "object" | "owner"> {
  readonly waiting?: Waiting;
  /** Another controller has stopped, which explains it. */
  readonly dependsOnOther?: boolean;
}

export function findingOf(controller: string, program: string, problem: Problem): ControllerFinding {
  const { waiting, dependsOnOther: _, ...finding } = problem;
  const oldest = waiting?.assessment.due[0];
  const read = oldest ? [stepFor(waiting.type, oldest.object, "Read the state of the oldest object.", "describe")] : [];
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
  return [stepFor(type, object, oneLine(`Read ${nameOf(type.kind, object)}${claim}`), "describe")];
}

/** Of equally severe ones, the first. */
export function worstOf(problems: readonly (Problem | undefined)[]): Problem | undefined {
  const isSilenced = ({ silencedUntil: until }: Problem): number => Number(until !== undefined);
  return problems
    .filter((problem) => problem !== undefined)
    .toSorted((a, b) => isSilenced(a) - isSilenced(b) || bySeverity(a.severity, b.severity))[0];
}

export function silencedUntil(
  objects: readonly DeepReadonly<KubeObject>[],
  check: string,
  now: number,
): number | undefined {
  return objects.map((object) => silenceOf(object, check, now).untilMs).find((ms) => ms !== undefined);
}

/** With the date only if it is another day. */
export function timeText(ms: number, now: number): string {
  const time = rfc3339(ms);
  return time.startsWith(rfc3339(now).slice(0, 10)) ? `${time.slice(11, 19)} UTC` : time;
}
