import { isRecord } from "../../../runtime/base/index.ts";
import { withMaskedMessages } from "../../../formats/mask/index.ts";
import { hasFields } from "./saved-failures.ts";
import type { WorkloadRecord } from "./workloads.ts";

const TROUBLE = { job: "string", uid: "string", check: "string", sinceMs: "number" } as const;
const ALERT = { name: "string", check: "string", sinceMs: "number", message: "string" } as const;

/** Prepares a record for the state file. Leaves out the times that change with every evaluation, so that the file is rarely written. */
export function savedWorkload({ key, alerts, latest, inherited, lastSuccessMs }: WorkloadRecord): object {
  return withMaskedMessages({
    key,
    alerts,
    latest: latest && { ...latest, seenMs: undefined },
    inherited,
    lastSuccessMs,
  });
}

/** Decodes the records of the state file as if their trouble had lasted until `now`, and throws if they are invalid. */
export function workloadsIn(saved: unknown, now: number): readonly WorkloadRecord[] {
  return (Array.isArray(saved) ? saved : [saved]).map((entry: unknown) => {
    if (!isWorkload(entry)) throw new Error("it contains an invalid workload");
    return { ...entry, latest: entry.latest && { ...entry.latest, seenMs: now } };
  });
}

function isWorkload(value: unknown): value is WorkloadRecord {
  if (!isRecord(value) || typeof value["key"] !== "string") return false;
  const { alerts, latest, inherited, lastSuccessMs = 0 } = value;
  return (
    Array.isArray(alerts) &&
    alerts.every((alert) => hasFields(alert, ALERT)) &&
    [latest, inherited].every((trouble) => trouble === undefined || hasFields(trouble, TROUBLE)) &&
    typeof lastSuccessMs === "number"
  );
}
