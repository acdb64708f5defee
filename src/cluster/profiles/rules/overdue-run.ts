// Reports a scheduled run or a retry that didn't happen.
//
// Suppose that an object should be refreshed hourly, and was last refreshed at 09:00. The run is due at 10:00, but
// controllers add jitter, so we allow another tenth of the interval. If we only guessed the due time from a field name,
// the wait doesn't count as evidence of a stopped controller, unless the type's policy trusts the conventions.
import { JITTER } from "../../expressions/index.ts";
import { KOPF_RETRY } from "../built-in.ts";
import type { ScheduledRun } from "../digest.ts";
import type { Profile } from "../profile.ts";
import { PRECISION_MS } from "../starts.ts";
import { timerWait, type WaitRule } from "./rule.ts";

export const overdueRun: WaitRule = {
  name: "overdue-run",
  evidence:
    "A scheduled run is overdue. The due time comes from a field such as `status.nextRunTime`, or from the " +
    "profile's `schedule` key",
  healthyCase: "The run is in progress. Or the due time was already in the past when the controller wrote it",
  deadline:
    "at the due time. With `schedule.every`, a tenth of the interval later, such as 6 minutes for an hourly run. " +
    "If the type has no profile, the grace period is added",
  mayApply: ({ object }) => object.run !== undefined,
  waitOf({ object, skewMs, activeSinceMs }, context) {
    const { run, work, deletedAt, hasFinalizer, state } = object;
    const { profile, policy } = context.type;
    // Work in progress is the run, and has its own deadline.
    if (!run || (work && state === "active") || (deletedAt !== undefined && !hasFinalizer)) return undefined;
    const sinceMs = Math.max(run.dueAt + skewMs, activeSinceMs) + PRECISION_MS;
    const start = { sinceMs, earliestMs: run.dueAt, source: run.field ?? dueTimeSource(run, profile) };
    const graceMs = context.graceMs + JITTER * (run.dueAt - (run.lastAt ?? run.dueAt));
    const wait = timerWait(object, "RunOverdue", start, graceMs, context);
    const isByConvention = run.field !== undefined;
    return wait && { ...wait, isHeld: wait.isHeld || (isByConvention && !policy.trustsConventions) };
  },
  describe: ({ object }, objects, since) => `No ${object.run?.name} of ${objects} since ${since}`,
};

function dueTimeSource({ name }: ScheduledRun, { schedule, retryAt = KOPF_RETRY }: Profile): string {
  if (name !== schedule?.name) return retryAt;
  return schedule.due ?? `${[schedule.last].flat()[0]} + ${schedule.every}`;
}
