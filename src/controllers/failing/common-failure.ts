// Finds a failure that most of an operator's objects share. If a token expires and 15 of 20 objects say so, their teams
// can do nothing about it, so it's one problem of the operator.
import { isOfKubernetes } from "../../library/kube/index.ts";
import { type Digest, failAlike } from "../../cluster/profiles/index.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { isSuperseded, type TrackedFailure } from "./object-failures.ts";
import { finishedTestOf } from "./finished.ts";

/** Fewer objects can share a message by chance. */
export const MIN_OBJECTS = 3;

export interface CommonFailure {
  /** The oldest failure first. */
  readonly members: readonly (TrackedFailure & {
    readonly objects: ControllerObjects;
    readonly sinceMs: number | undefined;
  })[];
  /** How many objects could have failed. */
  readonly total: number;
}

export function findCommonFailure(
  byType: readonly ControllerObjects[],
  { isSelected, recentFrom }: Pick<QueryContext, "isSelected" | "recentFrom">,
): CommonFailure | undefined {
  const errors = byType.flatMap((objects) => {
    const own = objects.failures
      .all()
      .filter((one) => one.failed.failedAt !== undefined && isSelected(one.failed) && !isSuperseded(one));
    const isFinished = finishedTestOf(objects);
    // What may be a run that failed long ago says nothing about its controller today.
    const isOver = (object: Digest): boolean =>
      isFinished(object) || (object.mayHaveEnded === true && (object.failedAt ?? 0) < recentFrom);
    return own.flatMap((one) =>
      isOver(one.failed) ? [] : { ...one, objects, sinceMs: objects.failures.sinceOf(one.object) },
    );
  });
  if (errors.length < MIN_OBJECTS) return undefined;
  const total = byType.reduce((sum, objects) => sum + countLive(objects, isSelected), 0);
  const candidate = errors.length > total / 2 ? findMajority(errors) : undefined;
  const members = candidate ? errors.filter((one) => areAlike(one, candidate)) : [];
  if (members.length < MIN_OBJECTS || members.length <= total / 2) return undefined;
  return { members: members.sort((a, b) => (a.sinceMs ?? 0) - (b.sinceMs ?? 0)), total };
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
    lead += candidate && areAlike(failure, candidate) ? 1 : -1;
  }
  return candidate;
}

function areAlike({ failed: a }: TrackedFailure, { failed: b }: TrackedFailure): boolean {
  return failAlike(
    { object: a, text: a.failure ?? "", hashes: a.failureHashes },
    { object: b, text: b.failure ?? "", hashes: b.failureHashes },
  );
}
