import { keyOf } from "../../runtime/kube/index.ts";
import type { Finding } from "../findings/index.ts";
import { type CronJobSummary, cronJobStates } from "./cronjob-summary.ts";

/** Adds `stuckRuns` to CronJobs with stuck Jobs, and lists them first within their state. `findings` must have the worst first. */
export function withStuckRuns(
  cronJobs: readonly CronJobSummary[],
  findings: readonly Finding[],
): readonly CronJobSummary[] {
  const byCronJob = Map.groupBy(findings.filter(isOfStuckRun), ({ object, owner }) => {
    return keyOf({ namespace: object.namespace, name: owner.name });
  });
  if (byCronJob.size === 0) return cronJobs;
  const described = cronJobs.map((cronJob): CronJobSummary => {
    const own = byCronJob.get(keyOf(cronJob)) ?? [];
    const [worst] = own;
    if (!worst) return cronJob;
    const { object, check, reason, message } = worst;
    return { ...cronJob, stuckRuns: { count: own.length, job: object.name, check, reason, message } };
  });
  return described.toSorted(
    (a, b) =>
      cronJobStates.indexOf(a.state) - cronJobStates.indexOf(b.state) ||
      Number(b.stuckRuns !== undefined) - Number(a.stuckRuns !== undefined),
  );
}

function isOfStuckRun({ object, owner, state, silencedUntil }: Finding): boolean {
  return object.kind === "Job" && owner.kind === "CronJob" && state === "stuck" && silencedUntil === undefined;
}
