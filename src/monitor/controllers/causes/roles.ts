// Turns a role that no longer lets a program write a status into evidence.
import { lostStatusRight } from "../process/lost-right.ts";
import type { QueryContext, Row } from "../row.ts";
import { type Evidence, holdsNow } from "./evidence.ts";
import type { Program } from "./program.ts";

export function evidenceInRoles(
  { byType, process }: Row,
  { waits }: Program,
  context: QueryContext,
): readonly Evidence[] {
  return byType.flatMap((objects): Evidence | [] => {
    const refusal = lostStatusRight(process, objects, context.links);
    if (!refusal) return [];
    // A role does not show when it lost a rule, but the last write that it allowed was before that.
    const since = Math.max(objects.waits.lastStatusAt, waits[0]?.sinceMs ?? 0);
    const message = `It cannot write the status of its ${objects.waits.type.kind} objects`;
    const evidence = holdsNow("lost-right", { refusal, source: "roles", namespace: refusal.namespace }, context.now);
    return { ...evidence, alone: { reason: "RequestRefused", message, since } };
  });
}
