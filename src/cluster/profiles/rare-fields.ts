import { type Json, omitUndefined, recordsIn } from "../../library/base/index.ts";
import { isOfKubernetes } from "../../library/kube/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";
import { AT_WORK, conditionsIn, hasUnreadableConditions, HEALTH, mapIn, type ParsedCondition } from "./conditions.ts";
import { hasInactivePauseSwitch, isReadyIn, namedControllerIn, reportedErrorIn } from "./conventions.ts";
import { failureIn, isFinishedIn, showsRunIn, successIn } from "./failures.ts";
import { quotable } from "./failure-message.ts";
import { parentIn } from "./parent.ts";
import { builtInProfiles } from "./built-in.ts";
import { faultIn, messageIn } from "./faults.ts";
import { copiesIn } from "./copies.ts";
import type { ReplicaCounts, Digest } from "./digest.ts";
import { lastRunIn } from "./last-run.ts";
import { isErrorType } from "./meanings.ts";
import type { Profile } from "./profile.ts";
import { type DatedRefusal, refusalIn } from "./refusal.ts";

type RareFields = Partial<Digest>;

/** Reads the fields of a digest that most objects lack, and omits the unset ones to save memory. `isAssumed`: the conventions apply. */
export function rareFieldsIn(json: Json, digest: Digest, profile: Profile, isAssumed: boolean): RareFields {
  const { group } = profile;
  const { state, handled, isReconciled, wanted } = digest;
  const isActive = state === "active";
  const copies = isActive && isAssumed && handled === undefined ? copiesIn(json) : undefined;
  if (isOfKubernetes(group))
    return omitUndefined({
      copies,
      counts: digest.workload?.owner && countsIn(json),
      ...deletionFieldsIn(json, digest),
    });
  const errors = errorsIn(json, digest, profile.failing === undefined || builtInProfiles.includes(profile));
  return omitUndefined({
    copies,
    ...errors,
    ...progressIn(json, digest, parentIn(json, group), errors.fault !== undefined),
    ...deletionFieldsIn(json, digest),
    isUnfinished: (isActive && isUnfinishedIn(json, digest)) || undefined,
    mayBeResumed: (!isReconciled && wanted !== 1 && hasInactivePauseSwitch(json)) || undefined,
    ...(isAssumed && assumedFieldsIn(json, digest)),
  });
}

/** Reads how far a custom object has come. */
function progressIn(json: Json, digest: Digest, parent: Digest["parent"], hasFault: boolean): RareFields {
  const isFine = digest.state === "active" && !hasFault;
  const isReady = digest.state === "active" && isReadyIn(json, digest);
  const isFinished = isFinishedIn(json);
  const isUnderway = digest.work ?? (parent?.uid && !isReady && !isFinished);
  return omitUndefined({
    parent,
    succeededAt: isFinished && parent ? successIn(json, digest, isFine) : undefined,
    message: isFine && isUnderway ? explanationIn(json) : undefined,
    isReady: isReady || undefined,
    isFinished: isFinished || undefined,
    showsRun: showsRunIn(json) || undefined,
  });
}

function deletionFieldsIn(json: Json, { finalizer }: Digest): RareFields {
  if (finalizer === undefined) return {};
  const index = [mapIn(json, "metadata")["finalizers"]].flat().indexOf(finalizer);
  return omitUndefined({ message: explanationIn(json), finalizerIndex: index > 0 ? index : undefined });
}

function explains({ type, status, message }: ParsedCondition): boolean {
  return message !== "" && (status === "True" ? AT_WORK.test(type) || type.endsWith("Remaining") : HEALTH.test(type));
}

/** Returns what an object says about why it isn't done. */
function explanationIn(json: Json): string | undefined {
  const message = conditionsIn(json).find(explains)?.message ?? messageIn(json);
  return message && quotable(message);
}

/**
 * `addsConventions`: the state doesn't show every fault. The conventions and the built-in profiles only put those there
 * that keep a controller from responding.
 */
function errorsIn(json: Json, digest: Digest, addsConventions: boolean): RareFields {
  const { state } = digest;
  if (state !== "active" && state !== "failing") return {};
  const hasFault = state === "failing" || (addsConventions && faultIn(json) !== undefined);
  return omitUndefined({
    refusal: refusalOfConditions(json),
    ...(hasFault && failureIn(json, digest)),
  });
}

/** Reads the fields that are guessed only for a type that follows the conventions. A profile would name its own. */
function assumedFieldsIn(json: Json, { state, run }: Digest): RareFields {
  return omitUndefined({
    lastRun: state === "active" && run === undefined ? lastRunIn(json) : undefined,
    namedController: namedControllerIn(json),
    counts: countsIn(json),
    isStatusUnreadable: (state === "active" && hasUnreadableConditions(json)) || undefined,
    error: Object.keys(mapIn(json, "spec")).length === 0 ? reportedErrorIn(json) : undefined,
  });
}

function countsIn(json: Json): ReplicaCounts | undefined {
  const { replicas: wanted } = mapIn(json, "spec");
  const { replicas: current, readyReplicas } = mapIn(json, "status");
  if (typeof wanted !== "number" || typeof current !== "number") return undefined;
  return { wanted, current, ready: typeof readyReplicas === "number" ? readyReplicas : 0 };
}

/** The refusal that a condition of an object quotes, if that condition is bad. */
function refusalOfConditions(json: Json): DatedRefusal | undefined {
  for (const { type, status, message, lastTransitionTime } of recordsIn(mapIn(json, "status")["conditions"])) {
    if (typeof message !== "string" || (status === "True" && !isErrorType(scalarText(type) ?? ""))) continue;
    const refusal = refusalIn(message);
    // The copy does not keep the message in memory.
    if (refusal) return structuredClone({ ...refusal, at: timestampMs(lastTransitionTime) });
  }
  return undefined;
}

/** Many controllers set `status.observedGeneration` only at the end of a successful reconcile. `handled` is that of the conditions. */
function isUnfinishedIn(json: Json, { handled, statusWrite }: Digest): boolean {
  // Without the subresource, `status.observedGeneration` is always behind.
  if (statusWrite && !statusWrite.isToStatus) return false;
  const { generation } = mapIn(json, "metadata");
  const { observedGeneration } = mapIn(json, "status");
  if (typeof observedGeneration !== "number" || typeof generation !== "number") return false;
  return handled === generation && observedGeneration > 0 && observedGeneration < generation;
}
