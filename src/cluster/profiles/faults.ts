// Decides whether an object of an unknown type is failing. The list of failing objects and the controller checks both use
// this definition, unless a profile has its own.
//
// An object fails if its status reports an error, or if it isn't ready and has no excuse, such as work in progress or
// being switched off. `Ready=True` is the operator's own summary, so next to it, a condition only counts if it names an error.
import { isRecord, type Json } from "../../library/base/index.ts";
import { scalarText } from "../expressions/index.ts";
import {
  AT_WORK,
  conditionsIn,
  conditionsOf,
  HEALTH,
  isError,
  isUnhealthy,
  mapIn,
  nameOfCondition,
  type ParsedCondition,
  phaseIn,
  wholePhaseIn,
} from "./conditions.ts";
import { workIn } from "./conventions.ts";
import {
  describesHealth,
  isBadIfTrue,
  isErrorType,
  mentionsError,
  proseOf,
  saysAbsent,
  saysDone,
  saysOff,
} from "./meanings.ts";

/** What an object's status says is wrong. */
export interface Fault extends Pick<ParsedCondition, "at" | "generation"> {
  /** The condition's reason, or else its type or the phase. */
  readonly reason: string;
  /** Not masked. May be empty. */
  readonly message: string;
  /** Such as `Ready=False (NotFound)`. */
  readonly name: string;
  /** False if the object is merely not ready. */
  readonly isError: boolean;
  /** Only a part fails, while the object is still being worked on. */
  readonly mayPass?: boolean;
}

export function faultIn(json: Json): Fault | undefined {
  const status = mapIn(json, "status");
  const own = withoutRepaired(currentOf(conditionsIn(json)));
  const ready = own.findLast((one) => one.status === "True" && /^ready$/i.test(one.type));
  const isReady = ready !== undefined || status["ready"] === true;
  const all = isReady ? own : [...own, ...nestedConditionsOf(status)];
  // Some controllers only ever append conditions, so an error from before the latest success is over.
  const success = ready ?? own.findLast((one) => one.status === "" && saysDone(one.type));
  const isOver = (one: ParsedCondition): boolean => one.status !== "False" && (one.at ?? Infinity) < (success?.at ?? 0);
  const error =
    all.find((one) => isError(one) && !isOver(one)) ?? all.find((one) => hasErrorReason(one, isReady) && !isOver(one));
  if (error) return { ...faultOf(error, true), mayPass: isPartInProgress(error, json) };
  const unhealthy = all.find(isUnhealthy);
  const field = errorFieldIn(json, isReady);
  if (field) return { ...field, ...(unhealthy && { message: unhealthy.message, at: unhealthy.at }) };
  if (workIn(json) || isOffInSpec(json)) return undefined;
  const explained = own.find((one) => isUnhealthy(one) && hasErrorMessage(one));
  if (explained) return faultOf(explained, false);
  if (isOffInStatus(json, own)) return undefined;
  const hasSummary = isReady || own.some((one) => one.status === "True" && /^(?:Available|Healthy)$/.test(one.type));
  const unready = all.find((one) => (isUnhealthy(one) || (!hasSummary && isUnready(one))) && !isExcused(one));
  return unready ? faultOf(unready, false) : badHealthIn(status);
}

/** While Cluster API provisions a cluster, its probe fails as a matter of course, which says nothing about the operator. */
function isPartInProgress(condition: ParsedCondition, json: Json): boolean {
  return !isError(condition) && !HEALTH.test(condition.type) && workIn(json) !== undefined;
}

/**
 * Whether the object fails as a whole, so that its controller may have nothing new to write. A fault in one part, such as
 * `LastBackupSucceeded=False`, doesn't excuse an ignored change or a missed run.
 */
export function failsAsWhole(json: Json): boolean {
  const conditions = conditionsIn(json);
  const hasError = mentionsError(phaseIn(json)) || conditions.some(isError);
  return (hasError || (conditions.some(isUnhealthy) && !workIn(json))) && faultIn(json) !== undefined;
}

/** For an object that a profile calls failing, although the conventions have an excuse for it. */
export function unreadinessIn(json: Json): Fault | undefined {
  const condition = conditionsIn(json).find(isUnhealthy);
  return condition && faultOf(condition, false);
}

/** Leaves out conditions that the controller didn't touch when it handled a newer generation. */
function currentOf(conditions: readonly ParsedCondition[]): readonly ParsedCondition[] {
  const newest = conditions.reduce((max, { generation = 0 }) => Math.max(max, generation), 0);
  return conditions.filter(({ generation = newest }) => generation === newest);
}

/** Leaves out a False condition if the controller has since appended a True one of the same type. */
function withoutRepaired(conditions: readonly ParsedCondition[]): readonly ParsedCondition[] {
  const trueAt = new Map(conditions.filter(({ status }) => status === "True").map(({ type, at = 0 }) => [type, at]));
  return conditions.filter(({ type, status, at = Infinity }) => status !== "False" || at >= (trueAt.get(type) ?? 0));
}

/** Fields about an earlier or a wanted state. */
const NOT_NOW = /^(?:last|previous|desired|target)|history/i;
/** Only what has happened has conditions, so those of `targetClusters` count. */
const PAST = /^(?:last|previous|deprecated)|history/i;

/** Returns the conditions of parts at any depth, such as a Gateway's listeners. A status may be too deep for recursion. */
function nestedConditionsOf(status: Json): readonly ParsedCondition[] {
  const parts = [status];
  for (const part of parts)
    for (const [key, value] of Object.entries(part))
      if (typeof value === "object" && value !== null && key !== "conditions" && !PAST.test(key))
        parts.push(value as Json);
  return currentOf(parts.slice(1).flatMap(conditionsOf));
}

function faultOf(condition: ParsedCondition, hasError: boolean): Fault {
  const { type, status, reason, message, at, generation } = condition;
  const name = nameOfCondition(condition);
  const byType = status === "True" || status === "" ? shortTypeOf(type) : `Not${shortTypeOf(type)}`;
  return { reason: isName(reason) ? reason : byType, message, name, at, generation, isError: hasError };
}

/** Removes a vendor's prefix, as in `secrets.example.com/ReadyToSync`. */
function shortTypeOf(type: string): string {
  return type.slice(type.lastIndexOf("/") + 1);
}

/** Whether a text is a name such as `NotFound`. Some operators put a whole message into a reason or a phase. */
export function isName(text: string): boolean {
  return /^[a-z][\w-]{0,62}$/i.test(text);
}

/** Whether a condition of any type reports an error, as `RemoteSynced=False (CreationFailed)` does. */
function hasErrorReason(condition: ParsedCondition, isReady: boolean): boolean {
  const { type, status, reason, severity } = condition;
  if (severity === "Info" || isErrorType(type) || saysOff(reason)) return false;
  if (status === "True") return (isBadIfTrue(type) || /^(?:Completed?|Finished)$/.test(type)) && mentionsError(reason);
  // An entry without a status is a step in a history.
  if (isBadIfTrue(type) || status === "") return false;
  // An optional feature is False because something is absent, too.
  const isWeak = saysAbsent(reason) && (isReady || !describesHealth(type));
  return (status === "False" && severity === "Error") || (mentionsError(reason) && !isWeak);
}

/** A long message has its error near the start or the end. */
const MAX_SEARCHED_LENGTH = 500;

/** Whether the message names an error, which outweighs a harmless reason such as `Pending`. What is switched off is often absent too. */
function hasErrorMessage({ message }: ParsedCondition): boolean {
  const prose = proseOf(`${message.slice(0, MAX_SEARCHED_LENGTH)} ${message.slice(-MAX_SEARCHED_LENGTH)}`);
  return mentionsError(prose) && !saysAbsent(prose);
}

function isUnready({ type, status }: ParsedCondition): boolean {
  return status === "True" ? isBadIfTrue(type) : /^(?:False|Degraded)$/.test(status) && describesHealth(type);
}

function isExcused(condition: ParsedCondition): boolean {
  const { reason, severity } = condition;
  const isStep = !isUnhealthy(condition) && /(?:InProgress|Pending)$/.test(reason);
  return severity === "Info" || AT_WORK.test(reason) || isStep || saysOff(reason);
}

/** Top-level fields that hold an error's text while there is one. `lastError` is missing, because it may be long over. */
const ERROR_FIELD = /^(?:error|failure)(?:Message|Reason|Description)?$/;
const STATE_FIELD = /(?:phase|state|status|statuses|health)$/i;
const GOOD_PHASE = /^(?:ready|running|healthy|active|available|succeeded|completed?|success(?:ful)?|ok)$/i;

function errorFieldIn(json: Json, isReady: boolean): Fault | undefined {
  const phase = phaseIn(json);
  if (mentionsError(phase)) return faultOfField(wholePhaseIn(json), true);
  if (isReady || GOOD_PHASE.test(phase)) return undefined;
  const status = mapIn(json, "status");
  const state = statesIn(status).find((value) => isName(value) && mentionsError(value) && !saysAbsent(value));
  if (state !== undefined) return faultOfField(state, true);
  const hasError = Object.entries(status).some(([key, value]) => ERROR_FIELD.test(key) && textOf(value));
  return hasError ? faultOfField(scalarText(status["failureReason"]) ?? "", true) : undefined;
}

/** The fields in which a status explains itself, the most specific first. */
const TEXT_FIELDS = [/^(?:error|failure)(?:Message|Description)?$|[a-z]Errors$/, ERROR_FIELD, /^message$/, /^reason$/];

/** Returns what the status says in words, outside its conditions: in a field of its own, or of a part such as `applicationState`. */
export function messageIn(json: Json): string | undefined {
  const status = mapIn(json, "status");
  const states = Object.keys(status).filter((key) => STATE_FIELD.test(key) && !NOT_NOW.test(key));
  const fields = [status, ...states.map((key) => mapIn(status, key))].flatMap((part) => Object.entries(part));
  return TEXT_FIELDS.flatMap((name) => fields.filter(([key]) => name.test(key) && !NOT_NOW.test(key)))
    .map(([, value]) => textOf(Array.isArray(value) ? value[0] : value))
    .find(Boolean);
}

function textOf(value: unknown): string | undefined {
  const text = isRecord(value) ? value["message"] : value;
  return typeof text === "string" ? text : undefined;
}

/** Returns the values of fields such as `clusterStatus` or `health.status`. */
function statesIn(status: Json, depth: number = 3): readonly string[] {
  return Object.entries(status).flatMap(([key, value]) => {
    if (NOT_NOW.test(key)) return [];
    if (typeof value === "string") return STATE_FIELD.test(key) ? [value] : [];
    if (!isRecord(value) || depth === 1) return [];
    return statesIn(value, STATE_FIELD.test(key) ? depth - 1 : 1);
  });
}

function faultOfField(value: string, hasError: boolean): Fault {
  const reason = isName(value) ? value : "Error";
  return { reason, message: "", name: value || reason, at: undefined, generation: undefined, isError: hasError };
}

function badHealthIn(status: Json): Fault | undefined {
  if (status["healthy"] === false) return faultOfField("Unhealthy", false);
  const value = statesIn(status, 2).find((one) => /^(?:red|unhealthy|unavailable|not.?ready|lost|broken)$/i.test(one));
  return value === undefined ? undefined : faultOfField(value.replace(" ", ""), false);
}

/** Whether the user has switched the object off, as with an application without replicas. */
function isOffInSpec(json: Json): boolean {
  const { replicas, running, stopped, shutdown } = mapIn(json, "spec");
  return replicas === 0 || running === false || stopped === true || shutdown === true;
}

/** The object has ended, or waits until something uses it. */
const IDLE_PHASE = /^(?:Succeeded|Completed?|WaitForFirstConsumer|PendingPopulation)$/;
const OFF_TYPE = /^(?:stopped|halted|hibernat\w+)$/i;

/** Whether nobody expects the object to be ready, as with a stopped virtual machine or a hibernating database. */
function isOffInStatus(json: Json, conditions: readonly ParsedCondition[]): boolean {
  return (
    [phaseIn(json), ...statesIn(mapIn(json, "status"), 1)].some(saysOff) ||
    IDLE_PHASE.test(phaseIn(json)) ||
    conditions.some(({ type, status }) => status === "True" && OFF_TYPE.test(shortTypeOf(type)))
  );
}
