import type { Attributes } from "../base/index.ts";

const LATE_MS = 1_000;
const SAMPLE_EVERY_MS = 60_000;

/**
 * Decides whether a reconcile that changed nothing is still worth a trace because it waited for `LATE_MS` or more.
 *
 * A change that waited always is. But a resync of 10,000 objects can make nearly all of them wait, and their traces
 * would all say the same. So for first lists, resyncs and loops of `enqueue`, we keep one per controller every
 * `SAMPLE_EVERY_MS`.
 */
export class LateReconciles {
  readonly #sampledAt: Map<unknown, number> = new Map();

  /** `attributes` are those of the reconcile's span. */
  keeps(attributes: Attributes, waitedMs: number, now: number): boolean {
    if (waitedMs < LATE_MS) return false;
    if (!comesInBulk(attributes)) return true;
    const controller = attributes["stalewatch.controller"];
    if (now - (this.#sampledAt.get(controller) ?? Number.NEGATIVE_INFINITY) < SAMPLE_EVERY_MS) return false;
    this.#sampledAt.set(controller, now);
    return true;
  }
}

/**
 * Whether all triggers are of a kind that covers many objects at once. An `add` is from a first list if it has a low
 * priority, or if it comes with `manual`: the sidecar enqueues listed objects by hand, which raises their priority.
 */
function comesInBulk(attributes: Attributes): boolean {
  const triggers = [attributes["stalewatch.triggers"]].flat();
  const mayBeListed = Number(attributes["stalewatch.queue.priority"]) < 0 || triggers.includes("manual");
  return triggers.every((type) => type === "resync" || type === "manual" || (type === "add" && mayBeListed));
}
