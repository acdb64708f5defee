// What the table of problems knows about a failing object, and how much of that is saved.
import { hasFields, isRecord } from "../../library/base/index.ts";
import type { NextStep } from "../../cluster/findings/index.ts";
import type { Parent } from "../../cluster/profiles/index.ts";
import type { SavedDetail } from "../../problems/index.ts";
import type { FailingObjectView } from "../report.ts";

export interface FailingObject extends Pick<
  FailingObjectView,
  "kind" | "resource" | "controller" | "reason" | "message" | "silencedUntil" | "isOperatorProblem"
> {
  readonly metadata: {
    readonly namespace?: string | undefined;
    readonly name: string;
    readonly uid?: string;
    readonly labels?: Readonly<Record<string, string>> | undefined;
  };
  /** The labels of `--owner-labels`, with the names and values that metrics have. */
  readonly teams: Readonly<Record<string, string>>;
  /** `finished`: it's a run that has ended. `waived`: it's paused, edited or being deleted, and isn't listed. */
  readonly excuse?: "finished" | "waived";
  /** It reports no failure, but has waited for too long. */
  readonly isOverdue?: boolean;
  readonly remedy?: readonly NextStep[];
  /** Only for a schedule, which has the type of its runs: its last failed run, when that ended, and when it expires. */
  readonly schedule?: {
    readonly parent: Parent;
    readonly run: string;
    readonly endMs: number;
    readonly untilMs: number;
  };
}

const TEXTS = { kind: "string", resource: "string", controller: "string", reason: "string" } as const;

/** An object's message stays out of metrics, and so out of the saved state. */
export const savedObject: SavedDetail<FailingObject> = {
  save({ kind, resource, controller, reason, metadata: { namespace, name }, teams, silencedUntil, ...rest }) {
    if (silencedUntil !== undefined) return undefined;
    const { isOperatorProblem, isOverdue, schedule } = rest;
    return {
      kind,
      resource,
      controller,
      reason,
      metadata: { namespace, name },
      teams,
      isOperatorProblem,
      isOverdue,
      schedule,
    };
  },
  restore(saved) {
    if (!hasFields(saved, TEXTS) || !hasFields(saved["metadata"], { name: "string" }) || !isRecord(saved["teams"]))
      return undefined;
    const { schedule } = saved;
    const isSchedule =
      hasFields(schedule, { run: "string", endMs: "number", untilMs: "number" }) && isRecord(schedule["parent"]);
    if (schedule !== undefined && !isSchedule) return undefined;
    return { ...(saved as unknown as FailingObject), message: "" };
  },
};
