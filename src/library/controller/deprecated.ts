// Translates the deprecated options and members of Controller and PriorityQueue.
import { requireOneName, StalewatchError, withAliases } from "../base/index.ts";
import type { KubeObject } from "../kube/index.ts";
import type { ControllerOptions } from "./api.ts";
import type { DelayedAdd, Trigger, TriggerType } from "./queue/triggers.ts";

/** The keys of `ControllerStatus.passes`. */
export type PassOutcome = "changed" | "noop" | "skipped" | "error" | "terminal";

/** A trigger with `kind` instead of `type`. */
export interface TriggerWithKind extends Omit<Trigger, "type"> {
  readonly kind: TriggerType;
}

/** Returns the options with `onDeleted` for `gone`, and `onOwnedChange` for `onOwned`. Throws `BAD_CONTROLLER`. */
export function withCurrentOptions<T extends KubeObject, N extends string, O extends readonly KubeObject[]>(
  controller: string,
  options: ControllerOptions<T, N, O>,
): ControllerOptions<T, N, O> {
  if (!("gone" in options || "onOwned" in options)) return options;
  const problem = { code: "BAD_CONTROLLER", owner: `controller ${controller}` } as const;
  requireOneName(options, ["gone", "onDeleted"], problem);
  requireOneName(options, ["onOwned", "onOwnedChange"], problem);
  const { gone, onOwned, ...current } = options;
  // The prototype keeps the methods of a class instance.
  return Object.assign(
    Object.create(options) as ControllerOptions<T, N, O>,
    current,
    gone && { onDeleted: gone.bind(options) },
    onOwned && { onOwnedChange: onOwned.bind(options) },
  );
}

export function withKind(trigger: Trigger): Trigger {
  // Runs for each reconcile, and is faster than `withAliases`.
  return Object.defineProperty({ ...trigger }, "kind", { value: trigger.type });
}

export function withType(trigger: Trigger | TriggerWithKind): Trigger {
  return "type" in trigger ? trigger : withAliases({ ...trigger }, { type: trigger.kind });
}

/** Only callers that use `kind` expect `askedAt`, so the others do not pay for it. */
export function withAskedAt<D extends DelayedAdd>(delayed: D): D {
  return delayed.trigger.kind === undefined ? delayed : withAliases(delayed, { askedAt: delayed.addedAt });
}

/** Throws `BAD_ARGUMENTS` for the option `limiter`, whose classes no longer exist. */
export function rejectLimiter(options: { readonly name: string; readonly limiter?: unknown }): void {
  if (options.limiter === undefined) return;
  const remedy = "pass rateLimiter: { next: (failures, now) => delayMs }";
  throw new StalewatchError(
    "BAD_ARGUMENTS",
    `queue ${options.name} uses the limiter option, which was removed`,
    remedy,
  );
}
