import type { CheckId, Finding } from "../cluster/findings/index.ts";
import type { CheckInfo } from "./definition.ts";
import { checks } from "./order.ts";

const byId: ReadonlyMap<CheckId, CheckInfo> = new Map(checks.map((check) => [check.id, check]));

/** Returns the `check` label of the alert that a finding raises. */
export function alertedCheckOf({ check }: Pick<Finding, "check">): CheckId {
  return byId.get(check)?.alertsAs ?? check;
}

/** Whether a finding says that a run of its workload doesn't get its work done. */
export function isAboutRun({ check, object }: Pick<Finding, "check" | "object">): boolean {
  const info = byId.get(check);
  if (info?.alertsAs || info?.isAboutRun) return true;
  return object.kind === "Job" && object.apiVersion === "batch/v1" && !info?.isAboutCleanup;
}

/** Completes "CronJob shop/backup …" in the summary of an alert. */
export function alertStateOf({ check }: Pick<Finding, "check">): string {
  return byId.get(check)?.alertState ?? "is stuck";
}
