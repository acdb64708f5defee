// Finds evidence that a controller can no longer write a status: RBAC has lost the rule, or the CRD has lost the status subresource.
import { shell } from "../../cluster/findings/index.ts";
import { linkKey, pluralOf } from "../../cluster/sources/index.ts";
import { lostStatusRight } from "../process/lost-permission.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

export function evidenceInRoles(
  { byType, process, waits }: ProgramFacts,
  context: QueryContext,
): readonly CauseEvidence[] {
  return byType.flatMap((objects) => {
    const refusal = lostStatusRight(process, objects, context.links);
    if (!refusal) return lostSubresource(objects, context);
    // A role does not show when it lost a rule, but the last write that it allowed was before that.
    const since = Math.max(objects.waits.lastStatusAt, waits[0]?.sinceMs ?? 0);
    const message = `It cannot write the status of its ${objects.waits.type.kind} objects`;
    return {
      kind: "lost-right",
      about: "program",
      firstAt: undefined,
      lastAt: context.now,
      report: { refusal, source: "roles", namespace: refusal.namespace },
      alone: { reason: "RequestRefused", message, since },
    };
  });
}

function lostSubresource({ waits }: ControllerObjects, { links, now }: QueryContext): readonly CauseEvidence[] {
  if (!links.types[linkKey(waits.type)]?.lacksSubresource) return [];
  const latest = [...waits.objects()].find(({ statusWrite }) => statusWrite?.at === waits.lastStatusAt);
  if (!latest?.statusWrite?.isToStatus) return [];
  const name = pluralOf(waits.type);
  const text = `it writes to the status subresource, which the CRD of ${name} no longer has`;
  const next = [
    { text: "Confirm that the subresources are missing.", command: shell`kubectl get crd ${name} -o yaml` },
    { text: "Apply the CRD from the operator's release." },
  ];
  return [stateEvidence("lost-subresource", { cause: "type-not-served", text, next }, now)];
}
