// Raises one finding for an operator whose objects mostly fail alike. For example, every Certificate says "connection
// refused", so the operator or a service that it needs is probably broken. But the objects might also share a user's
// mistake, so we only quote their text, and never derive a cause or a permission to grant from it.
import { oneLine } from "../../library/base/index.ts";
import { keyOf } from "../../library/kube/index.ts";
import { findCommonFailure, MIN_OBJECTS } from "../failing/common-failure.ts";
import { objectText, stepFor } from "../followed/object-text.ts";
import type { QueryContext } from "../row.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

export function sharedFailures({ byType, process }: ProgramFacts, context: QueryContext): readonly CauseEvidence[] {
  const { members = [], total = 0, byType: compared = byType } = findCommonFailure(byType, context) ?? {};
  // The object that makes them the majority dates the finding.
  const deciding = members[Math.max(MIN_OBJECTS - 1, Math.floor(total / 2))];
  if (!deciding) return [];
  const { failed: object, objects, sinceMs: since } = deciding;
  const { type, lastStatusAt } = objects.waits;
  // They may be the leftovers of an uninstalled program.
  if (since === undefined || (lastStatusAt < context.recentFrom && process.state === "unknown")) return [];
  const counted = compared.length < byType.length ? `${type.kind} objects` : "objects";
  const explanation = {
    text: "the cause may be in the operator, in a service that it needs, or in the objects",
    quote: oneLine(
      `${members.length} of its ${total} ${counted} fail the same way. ${objectText(type.kind, object)} says: ${object.failure}`,
    ),
    next: [stepFor(type, object, "Read the full error.", "describe")],
  };
  return [
    {
      ...stateEvidence("shared-failure", explanation, context.now),
      about: members.map(({ failed }) => keyOf(failed.metadata)),
      alone: { reason: "ObjectsFail", message: `Most of its ${counted} fail with the same message`, since, object },
    },
  ];
}
