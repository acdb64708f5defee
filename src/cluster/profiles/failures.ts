// Describes a failing object for its digest: why it fails, since when, and whether it can still recover.
import { type Json, omitUndefined } from "../../library/base/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";
import { conditionsIn, HEALTH, mapIn, type ParsedCondition, phaseIn, wholePhaseIn } from "./conditions.ts";
import type { Digest } from "./digest.ts";
import { failureMessage } from "./failure-message.ts";
import { type Fault, faultIn, isName, messageIn, unreadinessIn } from "./faults.ts";
import { mentionsError, proseOf } from "./meanings.ts";

type FailureFields = Pick<Digest, "fault" | "failure" | "failureHashes" | "failedAt" | "mayHaveEnded">;

/**
 * Returns the reason and the message of a failing object, and when the failure began. If no condition has a time, we
 * use the last status write. A profile may call an object failing in which the conventions find no fault.
 */
export function failureIn(json: Json, digest: Digest): FailureFields {
  const found = faultIn(json) ?? unreadinessIn(json);
  const message = [found?.message, messageIn(json), found?.name].find(Boolean) ?? wholePhaseIn(json);
  const { text, hashes } = failureMessage(message, digest);
  const fault = { ...storedFault(json, found, digest), ...omitUndefined({ end: endOfFault(json) }) };
  if (!text) return { fault };
  const hasError = found?.isError === true || mentionsError(proseOf(text));
  const failedAt = hasError && !found?.mayPass && !isFinishedIn(json) ? fault.at : undefined;
  const mayHaveEnded = (failedAt !== undefined && mayHaveEndedIn(json)) || undefined;
  return omitUndefined({ fault, failure: text, failureHashes: hashes, failedAt, mayHaveEnded });
}

function storedFault(
  json: Json,
  found: Fault | undefined,
  { wanted, handled, statusWrite }: Digest,
): NonNullable<Digest["fault"]> {
  const isOutdated = found?.generation !== undefined && Number(handled) < Number(wanted);
  return {
    // The copy does not keep the object in memory.
    reason: found && isName(found.reason) ? structuredClone(found.reason) : "Failing",
    ...omitUndefined({ at: found?.at || (endTimeIn(json) ?? statusWrite?.at) }),
    ...(isOutdated && { isOutdated }),
  };
}

const ENDED = /^(?:Succeeded|Completed?|Finished)$/i;
const END_TIME = /^(?:(?:completion|end|finish|termination)Time(?:stamp)?|completed(?:At)?|finishedAt|stoppedAt)$/;

/** Whether an object that runs once says that it has succeeded or failed for good, in its phase, a condition or the time of its end. */
export function isFinishedIn(json: Json): boolean {
  if (endTimeIn(json) || scalarText(mapIn(json, "status")["terminalState"]) || ENDED.test(phaseIn(json))) return true;
  return conditionsIn(json).some((condition) => condition.status === "True" && ENDED.test(condition.type));
}

/** Whether an object shows that its type runs once. The phase `Succeeded` doesn't, because it's also the steady state of some lasting types. */
export function showsRunIn(json: Json): boolean {
  const hasEndCondition = conditionsIn(json).some(({ type }) => ENDED.test(type));
  return endTimeIn(json) !== undefined || hasEndCondition || /^(?:Completed?|Finished)$/i.test(outcomeIn(json));
}

function outcomeIn(json: Json): string {
  return phaseIn(json) || phaseIn({ status: mapIn(mapIn(json, "status"), "state") });
}

/** Returns when a finished run succeeded. If it says so itself, a fault in a part or in an earlier attempt doesn't matter. */
export function successIn(json: Json, { statusWrite, createdAt }: Digest, isFine: boolean): number | undefined {
  const outcomes = [
    outcomeIn(json),
    ...conditionsIn(json).flatMap(({ type, status }) => (status === "True" ? type : [])),
  ];
  if (!isFine && !outcomes.some((name) => /^succeeded$/i.test(name))) return undefined;
  const wasStopped = /cancel|skip|stop|terminat/i.test(outcomeIn(json));
  return wasStopped ? undefined : (endTimeIn(json) ?? statusWrite?.at ?? createdAt);
}

function endTimeIn(json: Json): number | undefined {
  return timeIn(mapIn(json, "status"), END_TIME);
}

function timeIn(part: Json, name: RegExp): number | undefined {
  return Object.entries(part)
    .map(([key, value]) => (name.test(key) && typeof value === "string" ? timestampMs(value) : undefined))
    .find((ms) => ms !== undefined && ms > 0);
}

const FAILURE_TIME = /^(?:end|failure|finish|termination)Time(?:stamp)?$/;

/** An object that reports its health may describe a past operation in a part such as `migrationState`, so only its own time counts. */
function endOfFault(json: Json): NonNullable<Digest["fault"]>["end"] {
  const status = mapIn(json, "status");
  if (timeIn(status, FAILURE_TIME)) return "certain";
  if (!/^(?:failed|error|errored)$/i.test(outcomeIn(json)) || isLongLived(conditionsIn(json))) return undefined;
  const parts = Object.keys(status).filter((key) => /^(?!last|previous)\w+State$/.test(key));
  return parts.some((key) => timeIn(mapIn(status, key), FAILURE_TIME)) ? "certain" : "possible";
}

/**
 * Whether the failure may be final. `Failed` is the end for a backup or a migration, but a database may show it while
 * its controller keeps trying.
 */
function mayHaveEndedIn(json: Json): boolean {
  const conditions = conditionsIn(json);
  const isUnsuccessful = conditions.some(({ type, status }) =>
    /^(?:Succeeded=False|Failed=True)$/.test(`${type}=${status}`),
  );
  return (isUnsuccessful || /^failed/i.test(phaseIn(json))) && !isLongLived(conditions);
}

/** An object that reports its health, as with `Ready`, can recover from a failure. */
function isLongLived(conditions: readonly ParsedCondition[]): boolean {
  return conditions.some(({ type }) => HEALTH.test(type) && !ENDED.test(type));
}
