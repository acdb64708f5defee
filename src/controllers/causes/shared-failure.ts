// Finds objects that all fail the same way. For example, every Certificate created since noon says "connection
// refused", so the operator or a service that it needs is probably broken. But the objects might also share a user's
// mistake, so we only quote their text, and never derive a cause or a permission to grant from it.
import { isOfKubernetes, keyOf } from "../../library/kube/index.ts";
import { noAnswer, silenceOf } from "../../checks/index.ts";
import { type Digest, failAlike } from "../../cluster/profiles/index.ts";
import { findCommonFailure, MIN_OBJECTS } from "../failing/common-failure.ts";
import { stepFor } from "../followed/object-text.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import { failuresInEvents, type ObjectFailure, quoteFailure } from "./object-failures.ts";
import type { ProgramFacts } from "./program.ts";

const UNKNOWN_CAUSE = "the cause may be in the operator, in a service that it needs, or in the objects";

export function sharedFailures(program: ProgramFacts, context: QueryContext): readonly CauseEvidence[] {
  const ofNewest = failuresOfNewest(program, context);
  return ofNewest.some(({ alone }) => alone) ? ofNewest : [...failureOfMost(program, context), ...ofNewest];
}

/** Returns evidence if most of a program's objects fail with one message, although a newer one may not. */
function failureOfMost({ byType, process }: ProgramFacts, context: QueryContext): readonly CauseEvidence[] {
  const { members = [], total = 0 } = findCommonFailure(byType, context) ?? {};
  // The object that makes them the majority dates the finding.
  const deciding = members[Math.max(MIN_OBJECTS - 1, Math.floor(total / 2))];
  if (!deciding) return [];
  const { failed: object, objects, sinceMs: since } = deciding;
  const { type, lastStatusAt } = objects.waits;
  // They may be the leftovers of an uninstalled program.
  if (since === undefined || (lastStatusAt < context.recentFrom && process.state === "unknown")) return [];
  const explanation = {
    text: UNKNOWN_CAUSE,
    quote: `${members.length} of its ${total} objects fail the same way. ${quoteFailure(type.kind, { object, text: object.failure ?? "", since })}`,
    next: [stepFor(type, object, "Read the full error.", "describe")],
  };
  return [
    {
      ...stateEvidence("shared-failure", explanation, context.now),
      about: members.map(({ failed }) => keyOf(failed.metadata)),
      alone: { reason: "ObjectsFail", message: "Most of its objects fail with the same message", since, object },
    },
  ];
}

/** Returns evidence for each custom type whose newest objects fail with one message. */
function failuresOfNewest(program: ProgramFacts, context: QueryContext): readonly CauseEvidence[] {
  const { now, recentFrom } = context;
  return program.byType.flatMap((objects): CauseEvidence | [] => {
    const { type, lastStatusAt } = objects.waits;
    const failures = isOfKubernetes(type.group) ? [] : newestFailures(objects, program, context);
    const [newest] = failures;
    if (!newest || failures.length < MIN_OBJECTS) return [];
    // Runs that failed long ago say nothing about their controller today.
    if (newest.object.mayHaveEnded && (newest.object.failedAt ?? 0) < recentFrom) return [];
    const isSilenced = ({ object }: ObjectFailure): number =>
      Number(silenceOf(object, noAnswer.id, now).untilMs !== undefined);
    // The object that completes the minimum dates the finding. It is a silenced one only if too few others are left.
    const deciding = failures
      .flatMap(({ since, ...failure }) => (since === undefined ? [] : { ...failure, since }))
      .toSorted((a, b) => isSilenced(a) - isSilenced(b) || a.since - b.since)[MIN_OBJECTS - 1];
    // Old objects may be the leftovers of an uninstalled program, or unready on purpose.
    const isOld = Math.max(lastStatusAt, createdAt(newest.object)) < recentFrom;
    if (isOld && (program.process.state === "unknown" || !deciding)) return [];
    const explanation = {
      text: UNKNOWN_CAUSE,
      quote: `The ${failures.length} newest ${type.kind} objects fail the same way. ${quoteFailure(type.kind, newest)}`,
      next: [stepFor(type, newest.object, "Read the full error.", "describe")],
    };
    const message = `Its newest ${type.kind} objects all fail with the same message`;
    return {
      ...stateEvidence("shared-failure", explanation, now),
      about: failures.map(({ object }) => keyOf(object.metadata)),
      alone: deciding && { reason: "ObjectsFail", message, since: deciding.since, object: deciding.object },
    };
  });
}

/**
 * Returns the latest run of matching failures, newest first. It reaches back to the last object that succeeded, or
 * failed differently.
 */
function newestFailures(
  { waits, failures: tracked }: ControllerObjects,
  program: ProgramFacts,
  context: QueryContext,
): readonly ObjectFailure[] {
  const waiting = program.waits.filter(({ object }) => waits.get(object.metadata.uid));
  const inEvents = failuresInEvents(waiting, waits.type, program.process.workload, context);
  const objects = [...waits.objects()].filter(context.isSelected);
  const failures = objects
    .flatMap((object): ObjectFailure | [] => {
      const { failure: text, failureHashes: hashes, failedAt } = object;
      return text
        ? { object, text, hashes, since: failedAt === undefined ? undefined : tracked.sinceOf(object) }
        : (inEvents.get(object) ?? []);
    })
    .toSorted((a, b) => createdAt(b.object) - createdAt(a.object));
  const [newest] = failures;
  if (!newest) return [];
  const lastOther = objects
    .filter((object) => object.state === "active" && object.isReconciled && !object.work && !inEvents.has(object))
    .filter(({ failure }) => failure === undefined || !waits.type.isAssumed)
    .concat(failures.find((failure) => !failAlike(failure, newest))?.object ?? [])
    .reduce((last, object) => Math.max(last, createdAt(object)), Number.NEGATIVE_INFINITY);
  return failures.filter(({ object }) => createdAt(object) > lastOther);
}

function createdAt(object: Digest): number {
  return object.createdAt ?? 0;
}
