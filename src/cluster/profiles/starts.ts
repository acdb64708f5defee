import type { Digest } from "./digest.ts";

/** When and how this process received an object. */
export interface ObjectArrival {
  readonly at: number;
  /** Whether a watch delivered it, so it was written just before. An object of a list can have any age. */
  readonly isLive: boolean;
}

/** When a wait began: after `earliestMs` if that is known, and by `sinceMs`. Wall time in milliseconds. */
export interface WaitStart {
  readonly sinceMs: number;
  readonly earliestMs: number | undefined;
  /** The field that `sinceMs` comes from, `watch`, or `FIRST_SEEN`. */
  readonly source: string;
}

/** The `source` of a wait that had begun before the object was listed, and that no field dates. */
export const FIRST_SEEN = "first seen";

/** The `source` of a wait that is dated by a write of a workload that the object owns. */
export const OF_WORKLOAD = "its workload";

/** API timestamps have whole seconds. */
export const PRECISION_MS = 1_000;

export type AwaitedReconcile = "NeverReconciled" | "ChangeNotAcknowledged" | "DeletionWaiting";

/** Returns what the object waits for, apart from its next run. */
export function awaitedReconcile({
  state,
  deletedAt,
  hasFinalizer,
  isReconciled,
  wanted,
  handled,
}: Digest): AwaitedReconcile | undefined {
  if (state !== "active") return undefined;
  const isHandled = wanted === undefined || isAcknowledged(handled, wanted);
  // A deletion raises the generation. A controller that has acknowledged it is at work.
  if (deletedAt !== undefined)
    return hasFinalizer && !(typeof wanted === "number" && isHandled) ? "DeletionWaiting" : undefined;
  if (!isReconciled) return "NeverReconciled";
  return isHandled ? undefined : "ChangeNotAcknowledged";
}

export function isAcknowledged(handled: Digest["handled"], wanted: Digest["wanted"]): boolean {
  return typeof handled === "number" && typeof wanted === "number" ? handled >= wanted : handled === wanted;
}

interface PriorKnowledge {
  /** The object was seen before. */
  readonly isKnown: boolean;
  /** The controller may write the status without acknowledging a change. */
  readonly mayWriteFirst: boolean;
}

/** Dates the start of a wait: by the arrival of its watch event, which holds even if clocks differ, or else by a timestamp. */
export function waitStartOf(
  object: Digest,
  need: AwaitedReconcile,
  { at, isLive }: ObjectArrival,
  known: PriorKnowledge,
): WaitStart {
  const [stampMs, source] = stampOf(object, need, known, isLive);
  if (isLive)
    return { sinceMs: at, earliestMs: stampMs === undefined ? undefined : Math.min(stampMs, at), source: "watch" };
  if (stampMs === undefined) return { sinceMs: at, earliestMs: undefined, source: FIRST_SEEN };
  // Earlier changes may wait too, and a manager has one time for all its fields.
  const earliestMs = need === "ChangeNotAcknowledged" ? undefined : Math.min(stampMs, at);
  return { sinceMs: Math.min(stampMs + PRECISION_MS, at), earliestMs, source };
}

function stampOf(
  object: Digest,
  need: AwaitedReconcile,
  { isKnown, mayWriteFirst }: PriorKnowledge,
  isLive: boolean,
): readonly [number | undefined, string] {
  const { createdAt, deletedAt, specWrite, otherWrite, wanted } = object;
  if (need === "DeletionWaiting") return [deletedAt, "metadata.deletionTimestamp"];
  if (need === "NeverReconciled" && !isKnown && !object.mayBeResumed) return [createdAt, "metadata.creationTimestamp"];
  // Removing a field leaves no time. Then the spec looks older than the status that acknowledged its previous generation.
  const isOutdated =
    !isLive && !mayWriteFirst && typeof wanted === "number" && (specWrite?.at ?? 0) < (otherWrite?.at ?? 0);
  return [isOutdated ? undefined : specWrite?.at, "metadata.managedFields"];
}

/** Dates a change without a time, as after `kubectl scale`: it came before the last write of a workload with a higher resourceVersion. */
export function datedByWorkloads(start: WaitStart, object: Digest, workloads: readonly Digest[]): WaitStart {
  if (start.source !== FIRST_SEEN) return start;
  const writtenAt = object.statusWrite?.at ?? Number.POSITIVE_INFINITY;
  const times = workloads
    .filter(({ metadata }) => Number(metadata.resourceVersion) > Number(object.metadata.resourceVersion))
    // The write with that resourceVersion may have left no time either.
    .map(({ specWrite, otherWrite }) => Math.max(specWrite?.at ?? Number.NaN, otherWrite?.at ?? Number.NaN))
    .filter((at) => at > writtenAt);
  const sinceMs = Math.min(...times) + PRECISION_MS;
  return sinceMs < start.sinceMs ? { sinceMs, earliestMs: undefined, source: OF_WORKLOAD } : start;
}

/** For an object that waits for nothing: returns a time at or before its last reconciled change. */
export function reconciledChangeAt(object: Digest, isKnownProgram: boolean): number | undefined {
  const { createdAt, specWrite, otherWrite, statusWrite, isReconciled } = object;
  if (!isReconciled) return undefined;
  // A controller that fills in defaults makes no change that it must reconcile. A known program may have one controller for each side.
  if (!isKnownProgram && specWrite !== undefined && specWrite.managers === statusWrite?.managers) return createdAt;
  const hasReacted = specWrite?.at !== undefined && specWrite.at <= (otherWrite?.at ?? 0);
  return hasReacted ? specWrite.at : createdAt;
}

/** Whether the controller has added its finalizer to a new object, and so has seen it. A finalizer from the author does not count. */
export function isSeen({ hasFinalizer, isReconciled, specWrite, otherWrite }: Digest): boolean {
  return hasFinalizer && !isReconciled && (otherWrite !== undefined || specWrite === undefined);
}

/** The time of a change that has no acknowledgement, but a finalizer or a failure in response. */
export function seenChangeAt(object: Digest): number | undefined {
  const { state, createdAt, specWrite, statusWrite } = object;
  if (isSeen(object)) return createdAt;
  return state === "failing" && (specWrite?.at ?? 0) <= (statusWrite?.at ?? 0) ? specWrite?.at : undefined;
}
