// Points out oddities about the objects of a controller that has no finding.
//
// For example, all of a workflow's pods finished ten minutes ago, but its status hasn't been written since. The
// controller may have missed the events. A user's mistake can look the same, so we mention it and raise no alert.
import { controllerOf, type DeepReadonly, isFinishedPod, type Pod } from "../library/kube/index.ts";
import { endOf } from "../cluster/objects/index.ts";
import type { Digest } from "../cluster/profiles/index.ts";
import type { ControllerView, StatusAndWhy } from "./report.ts";
import { objectText } from "./followed/object-text.ts";
import type { ControllerObjects, QueryContext } from "./row.ts";

/** A working controller records that a pod finished within seconds, so five minutes of silence stands out. */
const UNFINISHED_MS = 5 * 60_000;
/** An object whose status is older than this is probably a leftover, and isn't worth listing pods for. */
const RECENT_MS = 3 * 3_600_000;
const MAX_NAMESPACES = 3;
const SHOWN_OWNERS = 3;

/**
 * Adds observations to an `ok` or `idle` row, starting with those in `known`. The first one becomes the row's `why`.
 */
export function withObservations<S extends StatusAndWhy>(
  calm: S,
  known: readonly string[],
  byType: readonly ControllerObjects[],
  context: QueryContext,
): S & Pick<ControllerView, "observations"> {
  if (calm.status !== "ok" && calm.status !== "idle") return calm;
  const ownerNotes = byType.flatMap(({ waits }) => {
    const { kind } = waits.type;
    const objects = [...waits.objects()].filter((object) => object.isReconciled && context.isSelected(object));
    return describeUnfinishedOwners(kind, objects, context) ?? [];
  });
  const observations = [...known, ...ownerNotes];
  const [why] = observations;
  return why === undefined ? calm : { ...calm, why, observations };
}

/**
 * Names the objects that are still unfinished although all their pods have ended. Applies only if some object of this
 * type has finished, because many types never do.
 */
function describeUnfinishedOwners(
  kind: string,
  objects: readonly Digest[],
  { details, now }: QueryContext,
): string | undefined {
  if (!objects.some(({ isFinished }) => isFinished)) return undefined;
  const silent = objects.filter(({ isFinished, state, deletedAt, statusWrite }) => {
    const silentMs = now - (statusWrite?.at ?? 0);
    const isOpen = !isFinished && state === "active" && deletedAt === undefined;
    return isOpen && silentMs >= UNFINISHED_MS && silentMs < RECENT_MS;
  });
  const namespaces = new Set(silent.flatMap(({ metadata }) => metadata.namespace ?? []));
  const pods = [...namespaces].slice(0, MAX_NAMESPACES).flatMap((namespace) => details.pods(namespace, "", true).items);
  const byOwner = Map.groupBy(pods, (pod) => controllerOf(pod)?.uid);
  const owners = silent.filter((object) => haveEndedUnseen(byOwner.get(object.metadata.uid) ?? [], object, now));
  if (owners.length === 0) return undefined;
  const names = owners.slice(0, SHOWN_OWNERS).map((object) => objectText(kind, object));
  const more = owners.length > SHOWN_OWNERS ? ` and ${owners.length - SHOWN_OWNERS} more` : "";
  return `The pods of ${names.join(", ")}${more} have finished, but no status reflects that. The controller may have missed the events`;
}

function haveEndedUnseen(pods: readonly DeepReadonly<Pod>[], { statusWrite }: Digest, now: number): boolean {
  if (pods.length === 0 || !pods.every(isFinishedPod)) return false;
  const endMs = Math.max(...pods.map((pod) => endOf(pod)?.sinceMs ?? now));
  return (statusWrite?.at ?? 0) <= endMs && now - endMs >= UNFINISHED_MS;
}
