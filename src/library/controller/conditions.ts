import { formatTime, isRecord, StalewatchError, withoutQuotedSecret } from "../base/index.ts";
import type { Condition, DeepReadonly, KubeObject } from "../kube/index.ts";
import type { ReconcileContext, StatusPatch } from "./api.ts";

/** A condition in the status of a custom resource, like metav1.Condition. */
export interface StatusCondition extends Condition {
  /** The generation of the object that this condition describes. */
  observedGeneration?: number;
}

/** What a reconcile knows about a condition. */
export interface ConditionUpdate {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  /** In CamelCase, such as `JobFailed`. */
  readonly reason: string;
  /** Defaults to "". */
  readonly message?: string;
}

/** An object with conditions. Its cache must keep them with all their fields. */
export interface ObjectWithConditions extends KubeObject {
  status?: { conditions?: StatusCondition[] };
}

/**
 * Sets conditions of the reconciled object in one write, and keeps those of other types. Sets `observedGeneration`, and
 * `lastTransitionTime` if the status of a condition changes. If nothing changes, it writes nothing and returns false.
 *
 * Rejects with `isConflict` if someone else has changed the object, and with `BAD_ARGUMENTS` for an invalid condition.
 */
export async function setConditions<T extends ObjectWithConditions>(
  { object, write, now }: Pick<ReconcileContext<T>, "object" | "write" | "now">,
  ...updates: readonly ConditionUpdate[]
): Promise<boolean> {
  const reconciled = object as DeepReadonly<ObjectWithConditions>;
  // The cached object lacks the earlier writes of this reconcile.
  const { metadata, status } = (write as { latest?: typeof reconciled }).latest ?? reconciled;
  const before = status?.conditions ?? [];
  const time = formatTime(now());
  let conditions = before;
  for (const update of updates) {
    requireCondition(update);
    const { type, status: value, reason, message: given = "" } = update;
    const message = (write as { redact?(text: string): string }).redact?.(given) ?? withoutQuotedSecret(given);
    conditions = withCondition(
      conditions,
      { type, status: value, reason, message },
      reconciled.metadata.generation,
      time,
    );
  }
  if (conditions === before) return false;
  // A patch replaces the whole list, so without the version it could undo the change of another controller.
  const { resourceVersion } = metadata;
  await write.patchStatus(object, { conditions } as StatusPatch<T>, { resourceVersion });
  return true;
}

/** Returns the same list if nothing changes. */
function withCondition(
  conditions: readonly StatusCondition[],
  update: ConditionUpdate,
  observedGeneration: number | undefined,
  time: string,
): readonly StatusCondition[] {
  const { type, status, reason, message = "" } = update;
  const old = conditions.find((condition) => condition.type === type);
  const since = old?.status === status ? old.lastTransitionTime : undefined;
  const isSame = old?.reason === reason && (old.message ?? "") === message;
  if (since && isSame && old.observedGeneration === observedGeneration) return conditions;
  const generation = observedGeneration !== undefined && { observedGeneration };
  const next = { ...old, type, status, reason, message, ...generation, lastTransitionTime: since ?? time };
  return old ? conditions.map((condition) => (condition === old ? next : condition)) : [...conditions, next];
}

/** For users without a type checker. */
function requireCondition(update: unknown): void {
  const { type, status, reason } = isRecord(update) ? update : {};
  const hasNames = [type, reason].every((name) => typeof name === "string" && name !== "");
  if (hasNames && (status === "True" || status === "False" || status === "Unknown")) return;
  throw new StalewatchError(
    "BAD_ARGUMENTS",
    "invalid arguments to setConditions",
    'call setConditions(context, { type: "Ready", status: "True", reason: "Done" })',
  );
}
