// Adds the findings about CronJobs and their Jobs to the summaries. They alone decide whether a CronJob needs attention.
//
// By its history alone, a CronJob whose run can't pull its image is just `running`. The Job's finding turns that into
// `stuck`. Any other state, such as `failed`, stays as it is and only gains `stuckRuns`.
import { keyOf } from "../../library/kube/index.ts";
import { changesExitCode, type Finding } from "../../cluster/findings/index.ts";
import { type CronJobSummary, cronJobStates } from "./cronjob-summary.ts";

export interface KeyedSummary {
  /** NAMESPACE/NAME */
  readonly key: string;
  readonly status: CronJobSummary;
}

export interface SummaryWithRuns extends KeyedSummary {
  /** By UID of the Job. */
  readonly runs: ReadonlyMap<string, unknown>;
}

/**
 * Marks the CronJobs that have a problem or stuck Jobs, and sorts all of them by state. Within a state, those with stuck Jobs come
 * first. `findings` must be sorted worst first.
 */
export function withFindings(
  cronJobs: readonly SummaryWithRuns[],
  findings: readonly Finding[],
): readonly KeyedSummary[] {
  const keys = new Set(cronJobs.map(({ key }) => key));
  const byCronJob = Map.groupBy(findings.filter(changesExitCode), (finding) => {
    const key = cronJobOf(finding);
    // In an edited dump, a CronJob's name may differ from the one that its Jobs have for it.
    return key === undefined || keys.has(key) ? key : cronJobs.find(({ runs }) => runs.has(finding.object.uid))?.key;
  });
  const byUrgency: KeyedSummary[][] = [];
  for (const cronJob of cronJobs) {
    const own = byCronJob.get(cronJob.key);
    const described = own ? { key: cronJob.key, status: withProblem(cronJob.status, own) } : cronJob;
    (byUrgency[2 * cronJobStates.indexOf(described.status.state) + Number(!described.status.stuckRuns)] ??= []).push(
      described,
    );
  }
  return byUrgency.flat();
}

function cronJobOf({ object, owner }: Finding): string | undefined {
  const cronJob = [object, owner].find(({ kind }) => kind === "CronJob");
  return cronJob && keyOf({ namespace: object.namespace, name: cronJob.name });
}

function withProblem(cronJob: CronJobSummary, own: readonly Finding[]): CronJobSummary {
  const stuck = own.filter(isOfStuckRun);
  return { ...(stuck.length > 0 ? markStuck(cronJob, stuck) : cronJob), problem: (own[0] as Finding).check };
}

function markStuck(cronJob: CronJobSummary, own: readonly Finding[]): CronJobSummary {
  const [{ object, check, reason, message }] = own as [Finding];
  const state = cronJob.state === "running" && own.some((one) => blocks(cronJob, one)) ? "stuck" : cronJob.state;
  return { ...cronJob, state, stuckRuns: { count: own.length, job: object.name, check, reason, message } };
}

/** Whether the finding is about a run that still matters: it hasn't finished, and no later run has done its work. */
function blocks({ runs }: CronJobSummary, { object, severity }: Finding): boolean {
  return severity !== "info" && runs.some(({ job, result }) => job === object.name && result === "running");
}

function isOfStuckRun({ object, state }: Finding): boolean {
  return object.kind === "Job" && state === "stuck";
}
