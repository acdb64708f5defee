import { LOW_PRIORITY } from "./priority-queue.ts";
import type { QueueEntry, Trigger } from "./triggers.ts";

/** Why a reconcile runs. Of several causes, the first in this list counts. */
export const causeTypes = ["change", "first_list", "retry", "requeue", "resync"] as const;
export type CauseType = (typeof causeTypes)[number];

export interface Cause {
  readonly type: CauseType;
  /** Set for a requeue. */
  readonly interval: string | undefined;
  /** Monotonic time at which this cause made the key due. */
  readonly dueAt: number;
}

/**
 * Chooses the one cause that a reconcile is counted under. For example, if a change and a resync both enqueued the key,
 * it's the change, because the resync then added no work. `listedAt` is the time of the last event from a first list.
 * `skipped` is the cause of the key's previous reconcile, if that was skipped.
 */
export function causeOf(entry: QueueEntry, listedAt: number, skipped: Cause | undefined): Cause {
  let found = skipped;
  for (const trigger of entry.triggers) {
    if (skipped && trigger.type === "caught_up") continue;
    const type = classifyTrigger(trigger, entry, listedAt);
    if (found && causeTypes.indexOf(found.type) <= causeTypes.indexOf(type)) continue;
    const dueAt = trigger === entry.requeue?.trigger ? entry.requeue.dueAt : trigger.at;
    found = { type, interval: trigger.interval, dueAt };
  }
  return found ?? { type: "change", interval: undefined, dueAt: entry.readyAt };
}

function classifyTrigger({ type, at }: Trigger, { priority, triggers }: QueueEntry, listedAt: number): CauseType {
  if (type === "retry" || type === "requeue" || type === "resync") return type;
  // A later change raises the priority of a listed key.
  const isListed = priority === LOW_PRIORITY || (triggers.length > 1 && at <= listedAt);
  return type === "add" && isListed ? "first_list" : "change";
}
