// Works out what an object is waiting for from its controller, and since when.
//
// Suppose that an object has generation 5 and `observedGeneration` 4. If our watch delivered that change, the wait
// began when the event arrived. If we found the object like that in a list, we fall back on the timestamps in
// `managedFields`. Some changes leave none, such as `kubectl scale`, and then all we know is when we first saw it. So a
// `WaitStart` is a range, and `sinceMs` is its late end, which avoids overstating the wait.
import type { Digest } from "./digest.ts";

/** When and how this process received an object. */
export interface ObjectArrival {
  readonly at: number;
  /** Whether a watch delivered it, which means that it was just written. A listed object can be of any age. */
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
  const [stampMs, source] = chooseTimestamp(object, need, known, isLive);
  if (isLive)
    return { sinceMs: at, earliestMs: stampMs === undefined ? undefined : Math.min(stampMs, at), source: "watch" };
  if (stampMs === undefined) return { sinceMs: at, earliestMs: undefined, source: FIRST_SEEN };
  // This is only the latest change. `managedFields` has one time per manager, so earlier ones may be waiting too.
  const earliestMs = need === "ChangeNotAcknowledged" ? undefined : Math.min(stampMs, at);
  return { sinceMs: Math.min(stampMs + PRECISION_MS, at), earliestMs, source };
}

function chooseTimestamp(
  object: Digest,
  need: AwaitedReconcile,
  { isKnown, mayWriteFirst }: PriorKnowledge,
  isLive: boolean,
): readonly [number | undefined, string] {
  const { createdAt, deletedAt, specWrite, otherWrite, wanted } = object;
  if (need === "DeletionWaiting") return [deletedAt, "metadata.deletionTimestamp"];
  if (need === "NeverReconciled" && !isKnown && !object.mayBeResumed) return [createdAt, "metadata.creationTimestamp"];
  // Removing a field doesn't update any timestamp. The spec then looks older than the status that acknowledged the
  // previous generation, and its time is of no use.
  const isOutdated =
    !isLive && !mayWriteFirst && typeof wanted === "number" && (specWrite?.at ?? 0) < (otherWrite?.at ?? 0);
  return [isOutdated ? undefined : specWrite?.at, "metadata.managedFields"];
}

/**
 * Narrows down when an undated change, such as `kubectl scale`, happened. If one of the object's workloads has a higher
 * resourceVersion, the change came before that workload's last write.
 */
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
  // If the same manager wrote the spec and the status, it's probably the controller filling in defaults, which needs no
  // reconcile. A known operator is exempt, because it may run one controller for each.
  if (!isKnownProgram && specWrite !== undefined && specWrite.managers === statusWrite?.managers) return createdAt;
  const hasReacted = specWrite?.at !== undefined && specWrite.at <= (otherWrite?.at ?? 0);
  return hasReacted ? specWrite.at : createdAt;
}

/**
 * Whether the controller has added its finalizer to a new object, which shows that it has seen it. A finalizer that the
 * object was created with doesn't count.
 */
export function isSeen({ hasFinalizer, isReconciled, specWrite, otherWrite }: Digest): boolean {
  return hasFinalizer && !isReconciled && (otherWrite !== undefined || specWrite === undefined);
}

/** Returns the time of a change that the controller hasn't acknowledged, but met with a finalizer or a failure. */
export function seenChangeAt(object: Digest): number | undefined {
  const { state, createdAt, specWrite, statusWrite } = object;
  if (isSeen(object)) return createdAt;
  return state === "failing" && (specWrite?.at ?? 0) <= (statusWrite?.at ?? 0) ? specWrite?.at : undefined;
}
