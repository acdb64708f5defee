// What the table of problems knows about a failing object, and how much of that is saved.
import { hasFields, isRecord } from "../../library/base/index.ts";
import type { SavedDetail } from "../../problems/index.ts";
import type { FailingObjectView } from "../report.ts";

export interface FailingObject extends Pick<
  FailingObjectView,
  "kind" | "resource" | "controller" | "reason" | "message" | "silencedUntil" | "isOperatorProblem"
> {
  readonly metadata: {
    readonly namespace?: string | undefined;
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>> | undefined;
  };
  /** The labels of `--owner-labels`, with the names and values that metrics have. */
  readonly teams: Readonly<Record<string, string>>;
  /** `finished`: it's a run that has ended. `waived`: it's paused, edited or being deleted, and isn't listed. */
  readonly excuse?: "finished" | "waived";
}

const TEXTS = { kind: "string", resource: "string", controller: "string", reason: "string" } as const;

/** An object's message stays out of metrics, and so out of the saved state. */
export const savedObject: SavedDetail<FailingObject> = {
  save({ kind, resource, controller, reason, metadata: { namespace, name }, teams, silencedUntil, isOperatorProblem }) {
    if (silencedUntil !== undefined) return undefined;
    return { kind, resource, controller, reason, metadata: { namespace, name }, teams, isOperatorProblem };
  },
  restore(saved) {
    if (!hasFields(saved, TEXTS) || !hasFields(saved["metadata"], { name: "string" }) || !isRecord(saved["teams"]))
      return undefined;
    return { ...(saved as unknown as FailingObject), message: "" };
  },
};
