import { omitUndefined, systemClock, version } from "../../runtime/base/index.ts";
import type { CronJobsAnswer } from "../../monitor/status/index.ts";
import { cronJobsIn, selectCronJobs } from "../../monitor/cronjobs/index.ts";
import { listCluster, UnreadParts } from "../../monitor/jobs/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { cronJobsListing } from "../tables/cronjobs.ts";
import { EXIT, UsageError } from "../errors.ts";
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
import {
  checkWatch,
  selectorFlags,
  type SelectorSettings,
  watchFlags,
  type WatchSettings,
} from "../flags/selection.ts";
import { ListProgress } from "../list-progress.ts";
import { listingFlags, type ListingSettings, printListing } from "../listing.ts";
import { openCluster } from "../open-cluster.ts";
import { inAllowedNamespaces } from "../own-namespace.ts";
import { querySidecar, requireApplied } from "../clients/sidecar.ts";
import { printRemarks, type SidecarAnswer, unreadBySidecar } from "../unread.ts";
import { fileFlags, type FileSettings } from "../flags/files.ts";
import { readFiles, renderTime } from "../read-files.ts";

/** The types that the command lists. */
const types = [resources.cronJobs, resources.jobs] as const;

type CronJobsSettings = ClusterSettings &
  ScopeSettings &
  FileSettings &
  CronSettings &
  SidecarSettings &
  SelectorSettings &
  ListingSettings &
  WatchSettings;

export const command: Command<CronJobsSettings> = {
  flags: {
    ...scopeFlags,
    ...selectorFlags,
    ...fileFlags,
    ...listingFlags,
    ...watchFlags,
    ...cronFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "cron-time-zone", "kubeconfig", "context"]),
  },
  examples: [
    "stalewatch cronjobs -n shop",
    "stalewatch cronjobs -l team=billing -o wide --watch",
    "stalewatch cronjobs --sidecar http://127.0.0.1:8083 -o json",
  ],
  async run(settings, context) {
    if (settings.watch) return await watchCronJobs(settings, context);
    const { terminal } = context;
    const answer = await findCronJobs(settings, context);
    const chosen = namespacesOf(settings);
    const namespaces = chosen.length > 0 ? chosen : (answer.namespaces ?? []);
    const selected = answer.cronJobs.filter(
      ({ namespace }) => namespaces.length === 0 || namespaces.includes(namespace),
    );
    const result = { ...answer, cronJobs: selected };
    printRemarks(terminal, result);
    const listing = cronJobsListing(result, { namespaces, isWide: settings.output === "wide" }, terminal);
    await printListing(terminal, settings, { answer: result, listing, footer: renderTime(result) });
    return EXIT.success;
  },
};

async function watchCronJobs(settings: CronJobsSettings, context: Context): Promise<number> {
  checkWatch(settings);
  const { watchCluster, CronJobsPart, JobsPart } = await import("../watch.ts");
  const { cronTimeZone, selector, output } = settings;
  return await watchCluster<CronJobsAnswer>(
    {
      types,
      parts: [JobsPart, CronJobsPart],
      options: omitUndefined({ cronTimeZone }),
      isSettled: (monitor) => monitor.part(CronJobsPart).settle(),
      answer: (monitor) => monitor.part(CronJobsPart).answer(selector),
      listing: (answer, namespaces) =>
        cronJobsListing(answer, { namespaces, isWide: output === "wide" }, context.terminal),
    },
    settings,
    context,
  );
}

async function findCronJobs(settings: CronJobsSettings, context: Context): Promise<CronJobsAnswer> {
  const { sidecar, files, at, selector } = settings;
  if (sidecar !== undefined) {
    const path = selector === undefined ? "cronjobs" : `cronjobs?selector=${encodeURIComponent(selector)}`;
    const sent = await querySidecar<SidecarAnswer<CronJobsAnswer>>(path, "cronJobs", settings, context.signal);
    if (selector !== undefined) requireApplied(sent.selector, "by labels");
    return { ...sent, unread: unreadBySidecar(sent, namespacesOf(settings)) };
  }
  if (files.length > 0) {
    const read = await readFiles(settings, context);
    return read.cronJobs({
      cronTimeZone: settings.cronTimeZone,
      selector,
      namespaces: namespacesOf(settings),
    });
  }
  if (at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: CronJobsSettings, { terminal, signal }: Context): Promise<CronJobsAnswer> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const options = { cluster, timeoutMs, userAgent: `stalewatch/${version}`, ...omitUndefined({ signal }) };
  return await inAllowedNamespaces({ cluster, settings, types, timeoutMs, terminal, signal }, async (namespaces) => {
    using progress = new ListProgress(terminal);
    const unread = new UnreadParts();
    const listed = await listCluster(types, { ...options, namespaces, onPage: progress.onPage }, unread);
    const now = systemClock.now();
    const list = cronJobsIn(listed, now, settings.cronTimeZone);
    return {
      at: new Date(now).toISOString(),
      ...selectCronJobs(list, listed.listDecodable(resources.cronJobs), settings.selector),
      notes: [],
      unread: unread.list(),
    };
  });
}
