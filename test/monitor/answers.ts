import { answersOfDump } from "../../src/monitor/answers/dump.ts";
import {
  answersOfFiles,
  askCluster,
  type AskClusterOptions,
  type FilesOptions,
} from "../../src/monitor/answers/index.ts";
import type { ControllersAnswer } from "../../src/monitor/controllers/index.ts";
import type { CronJobsAnswer } from "../../src/monitor/cronjobs/cronjobs.ts";
import type { JobsQuery } from "../../src/monitor/jobs/answer.ts";
import type { JobsAnswer } from "../../src/monitor/jobs/index.ts";
import type { ObjectFilter } from "../../src/monitor/sources/answer.ts";
import type { Dump } from "../../src/monitor/sources/dump/dump.ts";
import { DumpedDigests } from "../../src/monitor/sources/dump/dumped-digests.ts";

// One question to one source.

export function jobsInDump(dump: Dump, query: JobsQuery = {}): JobsAnswer {
  return answersOfDump(dump, new DumpedDigests([]), {}).jobs(query);
}

export function cronJobsInDump(dump: Dump, query: ObjectFilter): CronJobsAnswer {
  return answersOfDump(dump, new DumpedDigests([]), {}).cronJobs(query);
}

export async function controllersInFiles(options: FilesOptions & { limit: number }): Promise<ControllersAnswer> {
  return (await answersOfFiles("controllers", options)).controllers(options);
}

export function jobsInCluster(options: AskClusterOptions & { all: boolean }): Promise<JobsAnswer> {
  return askCluster("jobs", options, (answers) => answers.jobs({ all: options.all }));
}

export function controllersInCluster(options: AskClusterOptions & { limit: number }): Promise<ControllersAnswer> {
  const { selector, limit } = options;
  return askCluster("controllers", options, (answers) => answers.controllers({ selector, limit }));
}
