import type { Attributes } from "../base/index.ts";

const LATE_MS = 1_000;
const SAMPLE_EVERY_MS = 60_000;

/**
 * Decides which reconciles that changed nothing are exported for their wait. A first list, a resync or a loop of `enqueue` can make
 * all objects wait. One per controller and minute represents them.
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

/** The sidecar also calls `enqueue` for the objects of a first list, which raises their priority. */
function comesInBulk(attributes: Attributes): boolean {
  const triggers = [attributes["stalewatch.triggers"]].flat();
  const mayBeListed = Number(attributes["stalewatch.queue.priority"]) < 0 || triggers.includes("manual");
  return triggers.every((type) => type === "resync" || type === "manual" || (type === "add" && mayBeListed));
}
