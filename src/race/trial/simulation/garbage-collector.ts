// Simulates the garbage collector, and the kubelet's final removal of a deleted pod.
//
// When the scenario deletes a sample, nothing else in a trial's cluster would delete the Jobs that it owns. So after
// each change, we scan the whole mirror for objects whose owners are all gone or in foreground deletion. An owner that
// the mirror has never seen counts as present.
import { isOfGarbageCollector, type MirrorEntry } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import { type SimulatedController, pathTo, type SimulatedCluster, START_MS } from "./controller.ts";

/** Deletes the objects whose owners are gone, and finishes deletions in the foreground and those that leave orphans. */
export function garbageCollector(simulation: SimulatedCluster): SimulatedController {
  const { api, mirror } = simulation;
  /**
   * The UIDs of owners that were deleted with the orphan policy. We keep them for the whole run, because the finalizer
   * that says so goes away.
   */
  const orphaning = new Set<string>();
  const isGarbage = (entry: MirrorEntry): boolean => {
    const owners = entry.object.metadata.ownerReferences ?? [];
    return owners.length > 0 && owners.every(({ uid }) => isLeaving(mirror.entries.get(uid)) && !orphaning.has(uid));
  };
  const remove = (entry: MirrorEntry): void => {
    const { uid } = entry.object.metadata;
    const isAwaited = mirror.ownersOf(entry).some((owner) => isLeaving(owner) && owner.removedAt === undefined);
    const propagationPolicy = isAwaited ? "Foreground" : "Background";
    const options = { gracePeriodSeconds: 0, propagationPolicy, preconditions: { uid } };
    const path = pathTo(entry.type, entry.object);
    // Without the pause, a program that restores the object would do so hundreds of times.
    simulation.once(
      `${uid} removal`,
      async () => (await simulation.pause(START_MS)) && api.require("DELETE", path, options, 404, 409),
    );
  };
  const release = (entry: MirrorEntry): void => {
    const { uid, resourceVersion, finalizers: all = [] } = entry.object.metadata;
    const finalizers = all.filter((each) => !isOfGarbageCollector(each));
    if (all.includes("orphan")) orphaning.add(uid);
    if (finalizers.length === all.length) return;
    const blocks = ({ object }: MirrorEntry): boolean =>
      (object.metadata.ownerReferences ?? []).some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true);
    const dependents = mirror.dependentsOf(entry).filter(({ removedAt }) => removedAt === undefined);
    if (dependents.some((each) => isGarbage(each) && blocks(each))) return;
    simulation.once(`${uid} ${resourceVersion} release`, async () => {
      if (orphaning.has(uid)) await Promise.all(dependents.map((each) => disown(simulation, each, uid)));
      await api.require(
        "PATCH",
        pathTo(entry.type, entry.object),
        { metadata: { resourceVersion, finalizers } },
        404,
        409,
      );
    });
  };
  return () => {
    for (const each of mirror.entries.values()) {
      if (each.removedAt !== undefined) continue;
      if (each.deletedAt !== undefined) release(each);
      if (each.deletedAt === undefined ? isGarbage(each) : typeName(each.type) === "pods") remove(each);
    }
  };
}

/** Whether an owner is gone, or is in foreground deletion and waiting for its dependents. */
function isLeaving(entry: MirrorEntry | undefined): boolean {
  const isInForeground = entry?.object.metadata.finalizers?.includes("foregroundDeletion") === true;
  return entry?.removedAt !== undefined || (entry?.deletedAt !== undefined && isInForeground);
}

/**
 * Removes an owner reference from a dependent, and retries on conflicts. If a webhook rejects that, the dependent is
 * still kept.
 */
async function disown(simulation: SimulatedCluster, dependent: MirrorEntry, owner: string): Promise<void> {
  do {
    const { resourceVersion, ownerReferences = [] } = dependent.object.metadata;
    const metadata = { resourceVersion, ownerReferences: ownerReferences.filter(({ uid }) => uid !== owner) };
    const { status } = await simulation.api.send("PATCH", pathTo(dependent.type, dependent.object), { metadata });
    if (status !== 409) return;
  } while ((await simulation.pause(START_MS)) && dependent.removedAt === undefined);
}
