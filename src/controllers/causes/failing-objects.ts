// Raises a finding for a controller that marks every new object as failed.
//
// Suppose that an operator loses a permission, and sets each new Backup to Failed. Nothing waits, so the controller
// looks responsive. Users' mistakes cause failures too, so we also require an earlier success, and a log that blames a
// missing permission for those very objects.
import { keyOf } from "../../library/kube/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";
import type { ControllerObjects } from "../row.ts";
import type { StandaloneFinding, CauseEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";
import { MIN_OBJECTS } from "../failing/common-failure.ts";

/** Lets a missing permission in the log raise a finding if it names at least three objects that have all failed since the last success. */
export function withFailingObjects(all: readonly CauseEvidence[], { byType }: ProgramFacts): readonly CauseEvidence[] {
  return all.map((evidence) => {
    const { about, alone, line, report } = evidence;
    // Only a missing permission counts, because webhooks fail briefly even in a healthy cluster.
    if (alone || !line || report?.refusal.cause !== "forbidden" || typeof about === "string") return evidence;
    return { ...evidence, alone: byType.map((objects) => checkNewestObjects(objects, about)).find(Boolean) };
  });
}

function checkNewestObjects({ waits }: ControllerObjects, named: readonly string[]): StandaloneFinding | undefined {
  const newestFirst = [...waits.objects()]
    .filter(({ isReconciled, state }) => isReconciled && (state === "active" || state === "failing"))
    .toSorted((a, b) => createdAt(b) - createdAt(a));
  const lastSuccess = newestFirst.findIndex(({ state }) => state === "active");
  const failing = newestFirst.slice(0, Math.max(0, lastSuccess));
  const confirmed = failing.filter(({ metadata }) => named.includes(keyOf(metadata)));
  const oldest = confirmed.at(-1);
  if (!oldest || confirmed.length < MIN_OBJECTS) return undefined;
  const message = `Every new ${waits.type.kind} fails, although earlier ones succeeded`;
  return { reason: "RequestRefused", message, since: createdAt(oldest) };
}

function createdAt(object: Digest): number {
  return object.createdAt ?? 0;
}
