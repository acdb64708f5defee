import { isRecord, type Json, recordsIn } from "../../library/base/index.ts";
import { scalarText, timestampMs } from "../expressions/index.ts";
import {
  AT_WORK,
  conditionsIn,
  isError,
  isUnhealthy,
  mapIn,
  MAX_NAME_LENGTH,
  nameOfCondition,
  type ParsedCondition,
  phaseIn,
} from "./conditions.ts";
import type { Digest, ReportedError } from "./digest.ts";
import { quotable } from "./failure-message.ts";
import { isErrorType, isPauseKey, isReconcileKey, mentionsError, saysDone, saysPaused } from "./meanings.ts";
import { isAcknowledged } from "./starts.ts";

// Reads an object of an unknown type by the conventions that most operators follow: is it reconciled, paused or in
// progress? faults.ts decides whether it's failing.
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

/** In the order in which they decide. Most types that have another of these next to `Ready` describe a part with it. */
const SUMMARIES = ["Ready", "Available", "Healthy"];

/** Whether the status says that the object is ready for its current spec, as far as it tells generations apart. */
export function isReadyIn(json: Json, { wanted, handled, work }: Digest): boolean {
  if (work || (wanted !== undefined && !isAcknowledged(handled, wanted))) return false;
  const conditions = conditionsIn(json);
  const summary = SUMMARIES.map((name) => conditions.findLast(({ type }) => type === name)).find(Boolean);
  if (!summary) return mapIn(json, "status")["ready"] === true || /^(?:ready|available|healthy)$/i.test(phaseIn(json));
  return (
    summary.status === "True" &&
    conditions.every(({ generation = 0 }) => generation <= (summary.generation ?? Infinity))
  );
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

/** The first condition with an error and a time. Its type may have any name, such as `poolsValid`. */
export function reportedErrorIn(json: Json): ReportedError | undefined {
  const found = conditionsIn(json).find((one) => one.at && (isError(one) || hasErrorReason(one)));
  if (!found?.at) return undefined;
  return structuredClone({ condition: nameOfCondition(found), message: quotable(found.message), at: found.at });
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
