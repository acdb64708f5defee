import { keyOf } from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import { type CronJobSummary, cronJobStates } from "./cronjob-summary.ts";

export interface KeyedSummary {
  /** NAMESPACE/NAME */
  readonly key: string;
  readonly status: CronJobSummary;
}

/** Marks the CronJobs with stuck Jobs, and groups all by urgency. `findings` must have the worst first. */
export function withStuckRuns(
  cronJobs: readonly KeyedSummary[],
  findings: readonly Finding[],
): readonly KeyedSummary[] {
  const byCronJob = Map.groupBy(findings.filter(isOfStuckRun), ({ object, owner }) => {
    return keyOf({ namespace: object.namespace, name: owner.name });
  });
  const byUrgency: KeyedSummary[][] = [];
  for (const cronJob of cronJobs) {
    const own = byCronJob.get(cronJob.key);
    const described = own ? { key: cronJob.key, status: marked(cronJob.status, own) } : cronJob;
    (byUrgency[2 * cronJobStates.indexOf(described.status.state) + Number(!own)] ??= []).push(described);
  }
  return byUrgency.flat();
}

function marked(cronJob: CronJobSummary, own: readonly Finding[]): CronJobSummary {
  const [{ object, check, reason, message }] = own as [Finding];
  const state = cronJob.state === "running" && own.some((one) => blocks(cronJob, one)) ? "stuck" : cronJob.state;
  return { ...cronJob, state, stuckRuns: { count: own.length, job: object.name, check, reason, message } };
}

/** A run that has finished blocks nothing, and neither does one whose work a later run has done. */
function blocks({ runs }: CronJobSummary, { object, severity }: Finding): boolean {
  return severity !== "info" && runs.some(({ job, result }) => job === object.name && result === "running");
}

function isOfStuckRun({ object, owner, state, mayBeHealthy, silencedUntil }: Finding): boolean {
  if (mayBeHealthy) return false;
  return object.kind === "Job" && owner.kind === "CronJob" && state === "stuck" && silencedUntil === undefined;
}
