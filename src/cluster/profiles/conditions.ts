// Reads the conditions and the phase of an object of an unknown type, whatever shape its status has.
import { isRecord, type Json, recordsIn } from "../../library/base/index.ts";
import { shortened } from "../findings/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";
import { isErrorType, mentionsError } from "./meanings.ts";

/** Names from an object are cut to this length, because they end up in messages and take memory. */
export const MAX_NAME_LENGTH = 120;

export interface ParsedCondition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly at: number | undefined;
  readonly generation: number | undefined;
  /** Cluster API's `Error`, `Warning` or `Info`. Otherwise "". */
  readonly severity: string;
}

/** Condition types for which False means that something is wrong. */
export const HEALTH: RegExp = /^(?:Ready|Synced|Available|Reconciled|Healthy|Accepted|Succeeded)$/;

/** Condition types, reasons and phases that mean work in progress. */
export const AT_WORK: RegExp =
  /^(?:in.?progress|pending|(?:apply|creat|delet|deploy|initiali[sz]|install|issu|process|progress|provision|reconcil|restor|start|sync|terminat|updat|upgrad)ing)$/i;

export function conditionsIn(json: Json): readonly ParsedCondition[] {
  return conditionsOf(mapIn(json, "status"));
}

/** Reads the conditions of a status, or of a part of it, such as one of a Gateway's listeners. */
export function conditionsOf({ conditions }: Json): readonly ParsedCondition[] {
  return recordsIn(isRecord(conditions) ? listOf(conditions) : conditions).map((condition) => ({
    type: nameIn(condition["type"]),
    status: nameIn(condition["status"]).replace(/^[tf]/, (letter) => letter.toUpperCase()),
    reason: nameIn(condition["reason"]),
    message: scalarText(condition["message"]) ?? "",
    at: timestampMs(condition["lastTransitionTime"]),
    generation: Number(scalarText(condition["observedGeneration"])) || undefined,
    severity: nameIn(condition["severity"]),
  }));
}

/** A few operators have a single condition instead of a list, or a map by type. */
function listOf(conditions: Json): readonly Json[] {
  if (typeof conditions["type"] === "string") return [conditions];
  return Object.entries(conditions).map(([type, value]) =>
    isRecord(value) ? { type, ...value } : { type, status: value },
  );
}

/** Whether the status is a list, or has something in the place of conditions that can't be read as any. */
export function hasUnreadableConditions(json: Json): boolean {
  const { conditions } = mapIn(json, "status");
  if (Array.isArray(json["status"])) return json["status"].length > 0;
  return Array.isArray(conditions) ? !conditions.every(isRecord) : Boolean(conditions) && !isRecord(conditions);
}

export function isError(condition: ParsedCondition): boolean {
  if (isUnhealthy(condition)) return mentionsError(condition.reason);
  // Some conditions have no status, and only exist while they apply.
  return (condition.status === "True" || condition.status === "") && isErrorType(condition.type);
}

export function isUnhealthy({ type, status }: ParsedCondition): boolean {
  return status === "False" && HEALTH.test(type);
}

export function nameOfCondition({ type, status, reason }: ParsedCondition): string {
  return shortened(`${type}${status && `=${status}`}${reason && ` (${reason})`}`, MAX_NAME_LENGTH);
}

export function phaseIn(json: Json): string {
  return nameIn(wholePhaseIn(json));
}

/** Some operators put a whole message there. */
export function wholePhaseIn(json: Json): string {
  const { phase, state, status } = mapIn(json, "status");
  return scalarText(phase) ?? scalarText(state) ?? scalarText(status) ?? scalarText(json["status"]) ?? "";
}

function nameIn(value: unknown): string {
  return scalarText(value)?.slice(0, MAX_NAME_LENGTH) ?? "";
}

export function mapIn(json: Json, key: string): Json {
  const value = json[key];
  return isRecord(value) ? value : {};
}
