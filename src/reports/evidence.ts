// Says what each report shows and what it leaves open. `concluded` turns that into "problem", "fine" or "unknown".
//
// These functions see only the report, so neither the output format nor a terminal can change a conclusion. A caller
// whose question is wider than the report, such as a user who may read only one namespace, adds that gap to `unread`.
import { type Evidence, oneLine, pluralize } from "../library/base/index.ts";
import { resources } from "../library/kube/index.ts";
import { type ControllersReport, hasProblem, needsRepair } from "../controllers/index.ts";
import { changesExitCode } from "../cluster/findings/index.ts";
import { pluralOf, type ReportBase } from "../cluster/sources/index.ts";
import type { CronJobsReport } from "../jobs/cronjobs/index.ts";
import type { JobsReport } from "../jobs/index.ts";

export function jobsEvidence(report: JobsReport): Evidence {
  const { findings, owners, jobs = [], pods, undecided = [], objects, selector } = report;
  const isSilenced = findings.some(({ silencedUntil }) => silencedUntil !== undefined);
  // An earlier run has no finding. It counts only if the user has asked for that run.
  const hasFailed = !owners && jobs.some(({ state }) => state === "failed") && !isSilenced;
  const unknownJobs = countUnknownJobs(report);
  return {
    hasProblem: hasFailed || findings.some(changesExitCode),
    unknowns: [
      // A pod can be judged without Jobs.
      ...gapsIn(report, pods || objects["jobs"] ? undefined : pluralOf(resources.jobs)),
      ...(unknownJobs > 0 ? [`the state of ${pluralize(unknownJobs, "Job")} is unknown`] : []),
      ...(pods ?? []).flatMap(({ name, phase }) => (phase === null ? oneLine(`pod ${name} cannot be decoded`) : [])),
      ...undecided.map(({ object }) => mayHaveMissedRun(object)),
      ...(selector !== undefined && !objects["jobs"] ? ["no Job matches the selector"] : []),
    ],
  };
}

/** Leaves out the Jobs that a sidecar is evaluating right now, because in a busy cluster there always is one. */
function countUnknownJobs({ jobs, counts, evaluating = [] }: JobsReport): number {
  return jobs ? jobs.filter(({ state }) => state === "unknown").length : counts.unknown - evaluating.length;
}

export function cronJobsEvidence(report: CronJobsReport): Evidence {
  const { cronJobs, selector } = report;
  return {
    hasProblem: cronJobs.some(({ problem }) => problem !== undefined),
    unknowns: [
      // Without Jobs, the results of runs are unknown.
      ...gapsIn(report, pluralOf(cronJobs.length > 0 ? resources.jobs : resources.cronJobs)),
      ...cronJobs.filter(({ undecided }) => undecided).map(mayHaveMissedRun),
      ...(selector !== undefined && cronJobs.length === 0 ? ["no CronJob matches the selector"] : []),
    ],
  };
}

export function controllersEvidence(report: ControllersReport): Evidence {
  const { controllers, failingGroups, selector } = report;
  return {
    hasProblem: controllers.some(hasProblem) || failingGroups.some(needsRepair),
    unknowns: [
      ...gapsIn(report),
      ...failingGroups
        .filter(({ state, silencedUntil }) => state === "unknown" && silencedUntil === undefined)
        .map(({ kind, count }) =>
          oneLine(`the status of ${pluralize(count, `${kind} object`)} has no readable conditions or times`),
        ),
      ...(selector !== undefined && controllers.length === 0 ? ["no object matches the selector"] : []),
    ],
  };
}

/** Returns the unread parts that may hide a problem. `needed` is a type without which this report can't answer. */
function gapsIn({ unread, outage }: ReportBase, needed?: string): readonly string[] {
  if (outage) return [outage.message];
  return [...new Set(unread.filter(({ what, required }) => required || what === needed).map(({ message }) => message))];
}

function mayHaveMissedRun({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return oneLine(`CronJob ${namespace}/${name} may have missed a run, unless it was edited or uses another time zone`);
}
