import { omitUndefined, systemClock, version } from "../../runtime/base/index.ts";
import type { CronJobsAnswer } from "../../monitor/status/index.ts";
import { cronJobsIn } from "../../monitor/cronjobs/index.ts";
import { listCluster, UnreadParts } from "../../monitor/evaluation/index.ts";
import { cronJobsInDump } from "../../monitor/files/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { renderCronJobs } from "../tables/cronjobs.ts";
import { UsageError } from "../errors.ts";
import {
  clusterFlags,
  type ClusterSettings,
  cronFlags,
  type CronSettings,
  namespacesOf,
  scopeFlags,
  type ScopeSettings,
  sidecarFlags,
  type SidecarSettings,
} from "../flags/common.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { printRemarks, type SidecarAnswer, unreadBySidecar } from "../unread.ts";
import { fileFlags, type FileSettings, readFiles, renderTime, timesOf } from "./jobs.ts";

/** The source of the answer. */
const types = [resources.cronJobs, resources.jobs] as const;

type CronJobsSettings = ClusterSettings &
  ScopeSettings &
  FileSettings &
  CronSettings &
  SidecarSettings &
  OutputSettings;

export const command: Command<CronJobsSettings> = {
  flags: {
    ...scopeFlags,
    ...fileFlags,
    ...outputFlags,
    ...cronFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "cron-time-zone", "kubeconfig", "context"]),
  },
  examples: ["stalewatch cronjobs -n shop", "stalewatch cronjobs --sidecar http://127.0.0.1:8083 -o json"],
  async run(settings, context) {
    const namespaces = namespacesOf(settings);
    const answer = await findCronJobs(settings, context);
    const selected = answer.cronJobs.filter(
      ({ namespace }) => namespaces.length === 0 || namespaces.includes(namespace),
    );
    const result = { ...answer, cronJobs: selected };
    printRemarks(context.terminal, result);
    await print(
      context.terminal,
      settings,
      result,
      () => renderCronJobs(result, namespaces, context.terminal) + renderTime(result),
    );
    return 0;
  },
};

async function findCronJobs(settings: CronJobsSettings, context: Context): Promise<CronJobsAnswer> {
  const { sidecar, files, at } = settings;
  if (sidecar !== undefined) {
    const sent = await querySidecar<SidecarAnswer<CronJobsAnswer>>("cronjobs", "cronJobs", settings, context.signal);
    return { ...sent, unread: unreadBySidecar(sent, namespacesOf(settings)) };
  }
  if (files.length > 0) {
    const { dump, notes } = await readFiles(settings, context);
    const list = cronJobsInDump(dump, { cronTimeZone: settings.cronTimeZone, namespaces: namespacesOf(settings) });
    return { ...timesOf(dump), ...list, notes };
  }
  if (at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: CronJobsSettings, { terminal, signal }: Context): Promise<CronJobsAnswer> {
  await using cluster = await openCluster(settings, terminal);
  const unread = new UnreadParts();
  const listed = await listCluster(
    types,
    {
      cluster,
      namespaces: namespacesOf(settings),
      timeoutMs: settings.requestTimeoutMs ?? 30_000,
      userAgent: `stalewatch/${version}`,
      ...omitUndefined({ signal }),
    },
    unread,
  );
  const now = systemClock.now();
  return {
    at: new Date(now).toISOString(),
    ...cronJobsIn(listed, now, settings.cronTimeZone),
    notes: [],
    unread: unread.list(),
  };
}
