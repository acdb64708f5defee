// Finds a failure that most of an operator's objects share. If a token expires and 15 of 20 objects say so, their teams
// can do nothing about it, so it's one problem of the operator.
import { isOfKubernetes } from "../../library/kube/index.ts";
import { type Digest, failAlike } from "../../cluster/profiles/index.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { hasEnded, isSuperseded, type TrackedFailure } from "./object-failures.ts";

/** Fewer objects can share a message by chance. */
export const MIN_OBJECTS = 3;

/** Objects that are unready without an error may just need a while, as after the restart of a service. */
const UNREADY_MS = 15 * 60_000;

export function areMost(count: number, total: number): boolean {
  return count >= MIN_OBJECTS && count > total / 2;
}

export interface CommonFailure {
  /** The oldest failure first. */
  readonly members: readonly (TrackedFailure & {
    readonly objects: ControllerObjects;
    readonly sinceMs: number | undefined;
  })[];
  /** How many objects could have failed. */
  readonly total: number;
  /** The types of those objects. */
  readonly byType: readonly ControllerObjects[];
}

type FailureScope = Pick<QueryContext, "isSelected" | "recentFrom" | "now">;

/** Most objects of one type are enough, because an operator's other types don't need what has broken. */
export function findCommonFailure(
  byType: readonly ControllerObjects[],
  scope: FailureScope,
): CommonFailure | undefined {
  const candidates = [byType, ...(byType.length > 1 ? byType.map((objects) => [objects]) : [])];
  return candidates
    .values()
    .map((some) => findAmong(some, scope))
    .find(Boolean);
}

function findAmong(
  byType: readonly ControllerObjects[],
  { isSelected, recentFrom, now }: FailureScope,
): CommonFailure | undefined {
  const errors = byType.flatMap((objects) =>
    objects.failures.all().flatMap((one) => {
      const { failure, failedAt, mayHaveEnded, work } = one.failed;
      const sinceMs = objects.failures.sinceOf(one.object);
      const counts = failedAt !== undefined || (failure !== undefined && !work && now - (sinceMs ?? now) >= UNREADY_MS);
      // What may be a run that failed long ago says nothing about its controller today.
      const isOver = hasEnded(one.failed, objects.waits) || (mayHaveEnded && (failedAt ?? 0) < recentFrom);
      return counts && !isOver && isSelected(one.failed) && !isSuperseded(one) ? { ...one, objects, sinceMs } : [];
    }),
  );
  if (errors.length < MIN_OBJECTS) return undefined;
  const total = byType.reduce((sum, objects) => sum + countLive(objects, isSelected), 0);
  const candidate = areMost(errors.length, total) ? findMajority(errors) : undefined;
  const members = candidate ? errors.filter((one) => failAlike(one.failed, candidate.failed)) : [];
  if (!areMost(members.length, total)) return undefined;
  return { members: members.sort((a, b) => (a.sinceMs ?? 0) - (b.sinceMs ?? 0)), total, byType };
}

function countLive(objects: ControllerObjects, isSelected: (object: Digest) => boolean): number {
  const { waits } = objects;
  if (isOfKubernetes(waits.type.group)) return 0;
  const isLive = (object: Digest): boolean =>
    object.state !== "foreign" && object.deletedAt === undefined && !waits.isPaused(object) && isSelected(object);
  return [...waits.objects()].filter(isLive).length;
}

/** The Boyer–Moore vote. If more than half of the failures are alike, it returns one of those. */
function findMajority(failures: readonly TrackedFailure[]): TrackedFailure | undefined {
  let candidate: TrackedFailure | undefined;
  let lead = 0;
  for (const failure of failures) {
    if (lead === 0) candidate = failure;
    lead += candidate && failAlike(failure.failed, candidate.failed) ? 1 : -1;
  }
  return candidate;
}
