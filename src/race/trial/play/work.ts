// Tells a change that is part of a program's work from one that a timer repeats for good, such as a heartbeat.
import { leavesOf, metadataKeysOf } from "./facts/contents.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { stateOf } from "./facts/object-state.ts";

/** Returns a text that changes with each piece of work on the object. Leaves out what is not compared, and the numbers of a status. */
export function workDoneOn({ object, deletedAt, removedAt }: MirrorEntry): string {
  const leaves = leavesOf(object, ["spec", "data", "status"]).filter(
    ({ field, value, isExcused }) => !isExcused && !(field.startsWith("status.") && Number.isFinite(Number(value))),
  );
  const life = [deletedAt !== undefined, removedAt !== undefined, object.metadata.finalizers];
  return JSON.stringify([leaves, stateOf(object).status, metadataKeysOf(object), life]);
}
