import { dumpReports } from "../../src/reports/dump.ts";
import { fileReports, askCluster, type AskClusterOptions, type FilesOptions } from "../../src/reports/index.ts";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { CronJobsReport } from "../../src/jobs/cronjobs/cronjobs.ts";
import type { JobsQuery } from "../../src/jobs/report.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import type { ObjectFilter } from "../../src/cluster/sources/report.ts";
import type { Dump } from "../../src/cluster/sources/dump/dump.ts";
import { DumpedDigests } from "../../src/cluster/sources/dump/dumped-digests.ts";

// One question to one source.

export function jobsInDump(dump: Dump, query: JobsQuery = {}): JobsReport {
  return dumpReports(dump, new DumpedDigests([]), {}).jobs(query);
}

export function cronJobsInDump(dump: Dump, query: ObjectFilter): CronJobsReport {
  return dumpReports(dump, new DumpedDigests([]), {}).cronJobs(query);
}

export async function controllersInFiles(options: FilesOptions & { limit: number }): Promise<ControllersReport> {
  return (await fileReports("controllers", options)).controllers(options);
}

export function jobsInCluster(options: AskClusterOptions & { all: boolean }): Promise<JobsReport> {
  return askCluster("jobs", options, (reports) => reports.jobs({ all: options.all }));
}

export function controllersInCluster(options: AskClusterOptions & { limit: number }): Promise<ControllersReport> {
  const { selector, limit } = options;
  return askCluster("controllers", options, (reports) => reports.controllers({ selector, limit }));
}
