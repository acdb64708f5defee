import { JITTER } from "../../language/index.ts";
import { KOPF_RETRY } from "../built-in.ts";
import type { ScheduledRun } from "../digest.ts";
import type { Profile } from "../profile.ts";
import { PRECISION_MS } from "../starts.ts";
import { timerWait, type WaitRule } from "./rule.ts";

export const overdueRun: WaitRule = {
  name: "overdue-run",
  evidence: "a time such as `status.nextRunTime`, or a run of its profile, has passed",
  healthyCase: "the run is in progress, or the time had passed when the controller wrote it",
  deadline: "after a tenth of the interval, plus the grace period without a profile",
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
