// Simulates the garbage collector.
import { type Clock, pause } from "../../../runtime/base/index.ts";
import type { Api } from "../api.ts";
import { isOfGarbageCollector, type Mirror, type MirrorEntry } from "../mirror.ts";
import { pathOf, typeName } from "../paths.ts";
import { START_MS } from "./controller.ts";

export function garbageCollector(
  api: Api,
  mirror: Mirror,
  once: (key: string, work: () => Promise<unknown>) => void,
  clock: Clock,
  signal: AbortSignal,
): () => void {
  const remove = (entry: MirrorEntry): void => {
    const { namespace, name, uid } = entry.object.metadata;
    const isAwaited = mirror.ownersOf(entry).some((owner) => isLeaving(owner) && owner.removedAt === undefined);
    const propagationPolicy = isAwaited ? "Foreground" : "Background";
    const options = { gracePeriodSeconds: 0, propagationPolicy, preconditions: { uid } };
    const path = pathOf(entry.type, namespace, name);
    // Without the pause, a program that restores the object would do so hundreds of times.
    once(
      `${uid} removal`,
      async () => (await pause(clock, START_MS, signal)) && api.require("DELETE", path, options, 404, 409),
    );
  };
  /** The UIDs of the owners that were deleted without their children. */
  const orphaning = new Set<string>();
  const release = (entry: MirrorEntry): void => {
    const { namespace, name, uid, resourceVersion, finalizers: all = [] } = entry.object.metadata;
    const finalizers = all.filter((each) => !isOfGarbageCollector(each));
    if (all.includes("orphan")) orphaning.add(uid);
    if (finalizers.length === all.length) return;
    const blocks = ({ object }: MirrorEntry): boolean =>
      (object.metadata.ownerReferences ?? []).some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true);
    if (mirror.dependentsOf(entry).some((each) => each.removedAt === undefined && isOrphan(each) && blocks(each)))
      return;
    const path = pathOf(entry.type, namespace, name);
    once(`${uid} ${resourceVersion} release`, () =>
      api.require("PATCH", path, { metadata: { resourceVersion, finalizers } }, 404, 409),
    );
  };
  const isOrphan = (entry: MirrorEntry): boolean => {
    const owners = entry.object.metadata.ownerReferences ?? [];
    return owners.length > 0 && owners.every(({ uid }) => isLeaving(mirror.entries.get(uid)) && !orphaning.has(uid));
  };
  return () => {
    for (const each of mirror.entries.values()) {
      if (each.removedAt !== undefined) continue;
      if (each.deletedAt !== undefined) release(each);
      if (each.deletedAt === undefined ? isOrphan(each) : typeName(each.type) === "pods") remove(each);
    }
  };
}

/** Whether an owner is gone, or waits in foreground deletion for its dependents to go. */
function isLeaving(entry: MirrorEntry | undefined): boolean {
  const isInForeground = entry?.object.metadata.finalizers?.includes("foregroundDeletion") === true;
  return entry?.removedAt !== undefined || (entry?.deletedAt !== undefined && isInForeground);
}
