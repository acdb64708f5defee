// Finds evidence that a controller can no longer write a status, without needing its log.
//
// Suppose that an upgrade drops `widgets/status` from the operator's role, or the status subresource from the CRD. The
// objects show that the controller used to write their status, and the role or the CRD shows that it no longer can.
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
    if (!refusal) return findLostSubresource(objects, context);
    // A role doesn't record when it lost a rule, but that must have been after the last successful status write.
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

function findLostSubresource({ waits }: ControllerObjects, { links, now }: QueryContext): readonly CauseEvidence[] {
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
