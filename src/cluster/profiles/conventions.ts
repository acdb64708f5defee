import { isRecord, type Json, omitUndefined, recordsIn } from "../../library/base/index.ts";
import { shortened } from "../findings/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";
import type { Digest, ReportedError } from "./digest.ts";
import { failureMessage, quotable } from "./failure-message.ts";
import { isErrorType, isPauseKey, isReconcileKey, mentionsError, saysDone, saysPaused } from "./meanings.ts";

// Reads an object of an unknown type by the conventions that most operators follow: is it reconciled, paused, failing
// or in progress?
//
// Suppose that a Widget has generation 5, `status.observedGeneration: 4` and `spec.suspend: true`. We know nothing
// about Widgets, but can still tell that the change is unhandled, and that this is intended. These are guesses from
// field names, so a profile can override them. Each function looks at one object, and remembers nothing.

const GENERATION = /^(?:last)?(?:observed|reconciled|handled|synced|applied|processed)Generation$/i;
/** How many levels below `status` are searched, as for `parents[].conditions[].observedGeneration`. */
const MAX_GENERATION_DEPTH = 5;

/** The latest generation that the controller has seen. Undefined if the status has none, or has a hash or a text in its place. */
export function observedGenerationIn(json: Json): number | undefined {
  const { generation } = mapIn(json, "metadata");
  if (typeof generation !== "number") return undefined;
  const isGeneration = (value: number): boolean => value > 0 && value <= generation;
  const status = mapIn(json, "status");
  const own = [status, ...recordsIn(status["conditions"])].flatMap((part) => generationsIn(part, 1));
  // Search deeper only as a fallback, because a nested generation may belong to another object.
  const seen = (own.length > 0 ? own : generationsIn(status, MAX_GENERATION_DEPTH)).filter(isGeneration);
  return seen.length > 0 ? seen.reduce((a, b) => Math.max(a, b)) : undefined;
}

function generationsIn(value: unknown, depth: number): readonly number[] {
  if (depth === 0 || typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    GENERATION.test(key) ? [Number(scalarText(part))] : generationsIn(part, depth - 1),
  );
}

/** Values that a CustomResourceDefinition typically sets as defaults, so they don't prove that a controller has run. */
const DEFAULT_TEXT = /^(?:|0|-1|false|new|pending|unknown)$/i;

/** Whether the status has more than the defaults that a CustomResourceDefinition can set. */
export function hasWrittenStatus(json: Json): boolean {
  return isWritten(json["status"], MAX_GENERATION_DEPTH);
}

function isWritten(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return !DEFAULT_TEXT.test(scalarText(value) ?? "");
  // A default condition has no real time.
  if (isRecord(value) && timestampMs(value["lastTransitionTime"]) === 0) return false;
  return depth === 0 || Object.values(value).some((part) => isWritten(part, depth - 1));
}

export function isPaused(json: Json, group: string): boolean {
  const spec = mapIn(json, "spec");
  return (
    [spec, ...Object.values(spec).filter(isRecord)].some(hasPauseSwitch) ||
    /^(?:Unmanaged|Removed)$/.test(scalarText(spec["managementState"]) ?? "") ||
    hasPauseMark(json, domainOf(group)) ||
    conditionsIn(json).some(isPauseCondition)
  );
}

export function hasInactivePauseSwitch(json: Json): boolean {
  return Object.entries(mapIn(json, "spec")).some(([key, value]) => value === false && isPauseKey(key));
}

function hasPauseSwitch(map: Json): boolean {
  return Object.keys(map).some((key) => map[key] === true && isPauseKey(key));
}

/** Whether a label or an annotation pauses the object. One from another domain is meant for another controller. */
function hasPauseMark(json: Json, domain: string): boolean {
  const metadata = mapIn(json, "metadata");
  const marks = Object.entries({ ...mapIn(metadata, "labels"), ...mapIn(metadata, "annotations") });
  return marks.some(([key, value]) => {
    const [prefix = "", name] = key.split("/");
    if (name === undefined || domainOf(prefix) !== domain) return false;
    return /^(?:false|disabled)$/i.test(String(value)) ? isReconcileKey(name) : isPauseKey(name);
  });
}

/** Crossplane, for example, sets `Synced=False` with the reason `ReconcilePaused`. */
function isPauseCondition(condition: ParsedCondition): boolean {
  return isUnhealthy(condition)
    ? saysPaused(condition.reason)
    : condition.status === "True" && saysPaused(condition.type);
}

/** Condition types for which False means that something is wrong. */
const HEALTH = /^(?:Ready|Synced|Available|Reconciled|Healthy|Accepted|Succeeded)$/;
/** Condition types, reasons and phases that mean work in progress. */
const AT_WORK =
  /^(?:in.?progress|pending|(?:apply|creat|delet|deploy|initiali[sz]|install|issu|process|progress|provision|reconcil|restor|start|sync|terminat|updat|upgrad)ing)$/i;

/** Whether the controller reports that it cannot bring the object into the desired state. */
export function isFailing(json: Json): boolean {
  const conditions = conditionsIn(json);
  if (mentionsError(phaseIn(json)) || conditions.some(isError)) return true;
  return conditions.some(isUnhealthy) && workIn(json) === undefined;
}

function isError(condition: ParsedCondition): boolean {
  if (isUnhealthy(condition)) return mentionsError(condition.reason);
  return condition.status === "True" && isErrorType(condition.type);
}

function isUnhealthy({ type, status }: ParsedCondition): boolean {
  return status === "False" && HEALTH.test(type);
}

/** Names the work that the controller says it is doing, such as `Reconciling=True`. `at` is when that began, if the object says so. */
export function workIn(json: Json): Omit<NonNullable<Digest["work"]>, "timeoutMs"> | undefined {
  const conditions = conditionsIn(json);
  // Some controllers only ever append conditions, so ignore work that began before the object last became ready.
  const readyAt = conditions.findLast(({ type, status }) => status === "True" && /^ready$/i.test(type))?.at ?? 0;
  const condition = conditions.find(({ type, status, reason, at }) => {
    if (status !== "True") return type === "Ready" && at !== 0 && (status === "Unknown" || AT_WORK.test(reason));
    return AT_WORK.test(type) && !saysDone(reason) && !mentionsError(reason) && !(at !== undefined && at < readyAt);
  });
  if (condition) return { name: `${condition.type}=${condition.status}`, at: condition.at };
  const phase = phaseIn(json);
  const isAtWork = AT_WORK.test(phase) && hasWrittenStatus(json);
  return isAtWork ? { name: `phase ${phase}`, at: undefined, isPhase: true } : undefined;
}

/** The condition that best explains why an object is stuck, such as `Ready=False (NotFound)`. */
export function obstacleIn(json: Json): string | undefined {
  const conditions = conditionsIn(json);
  const found =
    conditions.find(isError) ??
    conditions.find(({ type, status }) => status === "True" && type.endsWith("Remaining")) ??
    conditions.find(isUnhealthy);
  return found && nameOfCondition(found);
}

function nameOfCondition({ type, status, reason }: ParsedCondition): string {
  return shortened(`${type}=${status}${reason && ` (${reason})`}`, MAX_NAME_LENGTH);
}

/** The first condition with an error and a time. Its type may have any name, such as `poolsValid`. */
export function reportedErrorIn(json: Json): ReportedError | undefined {
  const found = conditionsIn(json).find((one) => one.at && (isError(one) || hasErrorReason(one)));
  if (!found?.at) return undefined;
  return structuredClone({ condition: nameOfCondition(found), message: quotable(found.message), at: found.at });
}

/**
 * Matches parts of a message that sound like an error but aren't, such as `error-pages`, `shop/retry`, `0 failed` or
 * `errors: 0`.
 */
const NAME_OR_ZERO = /\b\w+(?:[-/]\w+)+|(?:^|[,;:(] ?)0 \w+|\b\w+[:=] ?0(?=[,;)]|$)/g;

/**
 * Returns the message that explains why an object is failing, and when the failure began. If no condition has a time,
 * we use the last status write.
 */
export function failureIn(
  json: Json,
  digest: Digest,
): Pick<Digest, "failure" | "failureHashes" | "failedAt" | "mayHaveEnded"> {
  const conditions = conditionsIn(json);
  const condition = conditions.find(isError) ?? conditions.find(isUnhealthy);
  const { message, error, reason, phase, state, status } = mapIn(json, "status");
  const texts = [
    condition?.message,
    message,
    error,
    reason,
    condition && nameOfCondition(condition),
    phase,
    state,
    status,
  ];
  const { text: failure, hashes } = failureMessage(texts.map(scalarText).find(Boolean) ?? "", digest);
  if (!failure) return {};
  const hasError =
    conditions.some(isError) || mentionsError(phaseIn(json)) || mentionsError(failure.replaceAll(NAME_OR_ZERO, " "));
  const failedAt = hasError && !isFinishedIn(json) ? condition?.at || digest.statusWrite?.at : undefined;
  const mayHaveEnded = (failedAt !== undefined && mayHaveEndedIn(json)) || undefined;
  return omitUndefined({ failure, failureHashes: hashes, failedAt, mayHaveEnded });
}

const ENDED = /^(?:Succeeded|Completed?|Finished)$/;
const END_TIMES: readonly string[] = ["completionTime", "completionTimestamp", "finishedAt", "stoppedAt", "endTime"];

/** Whether an object that runs once says that it has succeeded or failed for good, in its phase, a condition or the time of its end. */
export function isFinishedIn(json: Json): boolean {
  const status = mapIn(json, "status");
  if (END_TIMES.some((field) => (timestampMs(status[field]) ?? 0) > 0)) return true;
  if (scalarText(status["terminalState"]) || ENDED.test(phaseIn(json))) return true;
  return conditionsIn(json).some((condition) => condition.status === "True" && ENDED.test(condition.type));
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

function hasErrorReason({ type, status, reason }: ParsedCondition): boolean {
  return status === "False" && !isErrorType(type) && isErrorType(reason);
}

const NEXT_TIME = /^next(?:[A-Z]\w*)?(?:Time|Timestamp|At|Run|Schedule|Scheduled|Sync|Reconcile)$/;

/** The earliest time at which the status promises a run, and its field. */
export function nextTimeIn(json: Json): readonly [field: string, ms: number] | undefined {
  const times = Object.entries(mapIn(json, "status")).flatMap(([key, value]) => {
    const ms = NEXT_TIME.test(key) && /^\d{4}-/.test(String(value)) ? timestampMs(value) : undefined;
    // Go writes an unset time as the year 1.
    return ms !== undefined && ms > 0 ? [[`status.${key}`, ms] as const] : [];
  });
  return times.toSorted(([, a], [, b]) => a - b)[0];
}

/** The value of an annotation that requests a reconcile, unless the status repeats it. */
export function unhandledRequestIn(json: Json): string | undefined {
  const annotations = mapIn(mapIn(json, "metadata"), "annotations");
  const key = Object.keys(annotations).find((name) => /^reconcile\..*\/requestedAt$/.test(name));
  const requested = key === undefined ? undefined : scalarText(annotations[key]);
  return requested === mapIn(json, "status")["lastHandledReconcileAt"] ? undefined : requested;
}

/** The kind of the object that the spec refers to, as in `sourceRef`. */
export function referredKindIn(json: Json): string | undefined {
  const refs = Object.entries(mapIn(json, "spec")).filter(([key]) => key.endsWith("Ref"));
  const kind = refs.map(([, ref]) => (isRecord(ref) ? scalarText(ref["kind"]) : undefined)).find(Boolean);
  return kind?.slice(0, MAX_NAME_LENGTH);
}

/** The controller or the class of controllers that the spec asks for. */
export function namedControllerIn(json: Json): string | undefined {
  const { controller, controllerName, managedBy } = mapIn(json, "spec");
  const name = [controller, controllerName, managedBy].find((value) => typeof value === "string");
  return name?.slice(0, MAX_NAME_LENGTH) || undefined;
}

/** Since when a workload has had no ready pod. Undefined if it has one, or if no controller has counted them. */
export function downSinceIn(json: Json, statusWrittenAt: number | undefined): number | undefined {
  const { readyReplicas, numberReady, observedGeneration } = mapIn(json, "status");
  if (readyReplicas || numberReady || observedGeneration === undefined) return undefined;
  const unavailable = conditionsIn(json).find(({ type, status }) => type === "Available" && status === "False");
  return unavailable?.at ?? statusWrittenAt;
}

/**
 * Returns the project that an API group belongs to, such as `upbound.io` for `s3.aws.upbound.io`. Many Kubernetes
 * projects share `k8s.io` and `x-k8s.io`, so those keep one more label.
 */
export function domainOf(group: string): string {
  const labels = group.split(".");
  return labels.slice(["k8s", "x-k8s"].includes(labels.at(-2) ?? "") ? -3 : -2).join(".");
}

/** Names from an object are cut to this length, because they end up in messages and take memory. */
export const MAX_NAME_LENGTH = 120;

interface ParsedCondition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly at: number | undefined;
}

function conditionsIn(json: Json): readonly ParsedCondition[] {
  return recordsIn(mapIn(json, "status")["conditions"]).map(
    ({ type, status, reason, message, lastTransitionTime }) => ({
      type: scalarText(type)?.slice(0, MAX_NAME_LENGTH) ?? "",
      status: scalarText(status) ?? "",
      reason: scalarText(reason)?.slice(0, MAX_NAME_LENGTH) ?? "",
      message: scalarText(message) ?? "",
      at: timestampMs(lastTransitionTime),
    }),
  );
}

function phaseIn(json: Json): string {
  const { phase, state, status } = mapIn(json, "status");
  return (scalarText(phase) ?? scalarText(state) ?? scalarText(status) ?? "").slice(0, MAX_NAME_LENGTH);
}

export function mapIn(json: Json, key: string): Json {
  const value = json[key];
  return isRecord(value) ? value : {};
}
