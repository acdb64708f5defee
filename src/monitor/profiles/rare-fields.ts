import { type Json, omitUndefined } from "../../runtime/base/index.ts";
import { hasInactivePauseSwitch, isOfKubernetes } from "./conventions.ts";
import type { Digest } from "./digest.ts";
import type { Profile } from "./profile.ts";
import { refusalOfConditions } from "./refusal.ts";
import { copiesIn } from "./rules/outdated-copy.ts";
import { lastRunIn } from "./rules/stale-time.ts";
import { isUnfinishedIn } from "./rules/unfinished-reconcile.ts";

type RareFields = Pick<Digest, "refusal" | "lastRun" | "copies" | "isUnfinished" | "mayBeResumed">;

/** The fields of a digest that most objects lack, and that take no memory then. `isAssumed`: the conventions describe the type. */
export function rareFieldsIn(json: Json, digest: Digest, { group }: Profile, isAssumed: boolean): RareFields {
  const { state, handled, run, isReconciled, wanted } = digest;
  const isActive = state === "active";
  const copies = isActive && isAssumed && handled === undefined ? copiesIn(json) : undefined;
  if (isOfKubernetes(group)) return omitUndefined({ copies });
  return omitUndefined({
    copies,
    refusal: isActive || state === "failing" ? refusalOfConditions(json) : undefined,
    lastRun: isActive && isAssumed && run === undefined ? lastRunIn(json) : undefined,
    isUnfinished: (isActive && isUnfinishedIn(json, handled)) || undefined,
    mayBeResumed: (!isReconciled && wanted !== 1 && hasInactivePauseSwitch(json)) || undefined,
  });
}
