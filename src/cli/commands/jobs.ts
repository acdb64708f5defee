import { omitUndefined, pluralize, systemClock, version } from "../../runtime/base/index.ts";
import type { JobsAnswer } from "../../monitor/status/index.ts";
import { evaluateCluster, isNarrow, type Selection } from "../../monitor/jobs/index.ts";
import { groupsOf, needsAttention, withoutTerminationMessage } from "../../monitor/findings/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { withLogs } from "../container-logs.ts";
import { EXIT, UsageError } from "../errors.ts";
import {
  checkFlags,
  type CheckSettings,
  clusterFlags,
  type ClusterSettings,
  namespacesOf,
  scopeFlags,
  type ScopeSettings,
  sidecarFlags,
  type SidecarSettings,
  terminationMessagesFlag,
} from "../flags/common.ts";
import { type Flags, toggle } from "../flags/definition.ts";
import { fileFlags, type FileSettings } from "../flags/files.ts";
import {
  checkWatch,
  selectorFlags,
  type SelectorSettings,
  watchFlags,
  type WatchSettings,
} from "../flags/selection.ts";
import { ListProgress } from "../list-progress.ts";
import { type Listing, listingFlags, type ListingSettings, printListing } from "../listing.ts";
import { jobNameOf, requireJob } from "../named-job.ts";
import { inAllowedNamespaces, isOnlyOwnNamespace } from "../own-namespace.ts";
import { jobListing } from "../tables/job.ts";
import { jobsListing } from "../tables/jobs.ts";
import { openCluster } from "../open-cluster.ts";
import { querySidecar, requireApplied } from "../clients/sidecar.ts";
import { readFiles, renderTime } from "../read-files.ts";
import { note } from "../terminal.ts";
import { countsBySidecar, mayHideFindings, printRemarks, type SidecarAnswer, unreadBySidecar } from "../unread.ts";

type JobsSettings = ClusterSettings &
  ScopeSettings &
  CheckSettings &
  SidecarSettings &
  ListingSettings &
  SelectorSettings &
  WatchSettings &
  FileSettings & {
    readonly all: boolean;
    readonly logs: boolean;
    readonly terminationMessages: boolean;
    readonly exitCode: boolean;
  };

/** The settings, and the name of the Job if the user has given one. */
type Request = JobsSettings & Pick<Selection, "name">;

const flags: Flags<JobsSettings> = {
  ...scopeFlags,
  ...selectorFlags,
  ...fileFlags,
  all: toggle("--all", "also list findings that are younger than their warning threshold"),
  logs: toggle("--logs", "also print the last 20 log lines of failed containers, for up to 10 Jobs", { only: "flag" }),
  terminationMessages: terminationMessagesFlag,
  ...listingFlags,
  ...watchFlags,
  exitCode: toggle(
    "--exit-code",
    "exit with 10 if something is stuck or has failed, and with 1 if that cannot be determined",
  ),
  ...checkFlags,
  ...clusterFlags,
  ...sidecarFlags(["filename", "at", "thresholds", "owners", "cron-time-zone", "kubeconfig", "context"]),
};

export const command: Command<JobsSettings> = {
  flags,
  argument: ["[NAME]", "show this Job with its timeline, evidence and next steps; job/NAME works too"],
  examples: [
    "stalewatch jobs -n shop",
    "stalewatch jobs -n shop nightly-export-29957760",
    "stalewatch jobs -l team=billing --watch",
    "kubectl get jobs,pods,cronjobs,events,leases -A -o yaml | stalewatch jobs -f -",
    "stalewatch jobs -f must-gather.tar.gz --at 2026-01-02T03:04:05Z -o json",
  ],
  async run(settings, context) {
    const { terminal, argument } = context;
    const request = argument === undefined ? settings : withName(settings, jobNameOf(argument));
    if (settings.watch) return await watchJobs(request, context);
    const found = await findJobs(request, context);
    const answer = settings.terminationMessages
      ? found
      : { ...found, findings: found.findings.map(withoutTerminationMessage) };
    const selected = namespacesOf(settings);
    const namespaces = selected.length > 0 ? selected : (answer.namespaces ?? []);
    printRemarks(terminal, answer);
    checkFound(answer, request, namespaces);
    const listing = listingOf(answer, request, namespaces, context);
    await printListing(terminal, settings, { answer, listing, footer: renderTime(answer) });
    return settings.exitCode ? exitCodeOf(answer, request) : EXIT.success;
  },
};

/** Someone who asks about one Job also wants to know about a young problem. */
function withName(settings: JobsSettings, name: string): Request {
  if (settings.selector !== undefined) throw new UsageError("--selector cannot be used with a name", "remove one");
  return { ...settings, name, all: true };
}

function checkFound(answer: JobsAnswer, { name }: Request, namespaces: readonly string[]): void {
  if (name !== undefined) requireJob(answer, name, namespaces);
}

function listingOf(
  answer: JobsAnswer,
  { name, output }: Request,
  namespaces: readonly string[],
  { terminal }: Context,
): Listing {
  const view = { namespaces, isWide: output === "wide" };
  return name === undefined ? jobsListing(answer, view, terminal) : jobListing(answer, name, view, terminal);
}

function exitCodeOf(answer: JobsAnswer, request: Request): number {
  const { findings, unread, selector, objects, jobs = [] } = answer;
  const isSilenced = findings.some(({ silencedUntil }) => silencedUntil !== undefined);
  // An earlier run has no finding.
  const hasFailed = jobs.some(({ state }) => state === "failed") && !isSilenced;
  if (hasFailed || findings.some(needsAttention)) return EXIT.found;
  const isUnknown = jobs.some(({ state }) => state === "unknown") || (selector !== undefined && !objects["jobs"]);
  const isPartial = request.name === undefined && isOnlyOwnNamespace(answer, request);
  return isUnknown || isPartial || mayHideFindings(unread) ? EXIT.failure : EXIT.success;
}

async function watchJobs(request: Request, context: Context): Promise<number> {
  checkWatch(request);
  const { watchCluster, JobsPart } = await import("../watch.ts");
  const { owners, thresholds, cronTimeZone, terminationMessages, all, selector, name } = request;
  return await watchCluster<JobsAnswer>(
    {
      types: [resources.jobs],
      parts: [JobsPart],
      options: { ...owners, thresholds, terminationMessages, ...omitUndefined({ cronTimeZone }) },
      isSettled: (monitor) => monitor.part(JobsPart).isSettled,
      answer: (monitor) => monitor.part(JobsPart).answer({ all, selector, name }),
      checkFirst: (answer, namespaces) => checkFound(answer, request, namespaces),
      listing: (answer, namespaces) => listingOf(answer, request, namespaces, context),
    },
    request,
    context,
  );
}

async function findJobs(settings: Request, context: Context): Promise<JobsAnswer> {
  if (settings.logs && (settings.sidecar !== undefined || settings.files.length > 0)) {
    throw new UsageError("--logs reads from the cluster: use it without --filename and --sidecar");
  }
  if (settings.sidecar !== undefined) return await fromSidecar(settings, context);
  if (settings.files.length > 0) return await fromFiles(settings, context);
  if (settings.at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: Request, { terminal, signal }: Context): Promise<JobsAnswer> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const scope = { cluster, settings, types: [resources.jobs], timeoutMs, terminal, signal };
  const evaluation = await inAllowedNamespaces(scope, async (namespaces) => {
    using progress = new ListProgress(terminal);
    return await evaluateCluster({
      ...settings.owners,
      cluster,
      namespaces,
      selector: settings.selector,
      name: settings.name,
      thresholds: settings.thresholds,
      cronTimeZone: settings.cronTimeZone,
      all: settings.all,
      timeoutMs,
      userAgent: `stalewatch/${version}`,
      onPage: progress.onPage,
      ...omitUndefined({ signal }),
    });
  });
  const answer = { at: new Date(systemClock.now()).toISOString(), ...evaluation };
  return settings.logs ? await withLogs(answer, { transport: cluster.transport, timeoutMs, signal }) : answer;
}

async function fromSidecar(settings: Request, { terminal, signal }: Context): Promise<JobsAnswer> {
  const sent = await querySidecar<SidecarAnswer<JobsAnswer>>(pathOf(settings), "findings", settings, signal);
  if (settings.name !== undefined) requireApplied(sent.jobs, "a Job by its name");
  if (settings.selector !== undefined) requireApplied(sent.selector, "by labels");
  const namespaces = namespacesOf(settings);
  const unread = unreadBySidecar(sent, namespaces);
  const answer = { ...sent, ...countsBySidecar(sent, unread), unread };
  if (namespaces.length === 0 || isNarrow(settings)) return answer;
  const { selector: applied, ...selected } = answer;
  if (applied !== undefined) return selected;
  if (answer.namespaces?.every((name) => namespaces.includes(name)) !== true) {
    note(terminal, "the sidecar counts the Jobs of all its namespaces: upgrade it, or omit --sidecar");
  }
  const findings = answer.findings.filter(({ object }) => namespaces.includes(object.namespace));
  return { ...answer, findings, groups: groupsOf(findings) };
}

function pathOf(request: Request): string {
  const { all, name } = request;
  const namespaces = namespacesOf(request);
  // The API applies namespaces only together with a name or a selector, and an empty selector matches everything.
  const selector = isNarrow(request) || namespaces.length === 0 ? request.selector : "";
  const selection = new URLSearchParams(omitUndefined({ selector, name }));
  for (const namespace of namespaces) selection.append("namespace", namespace);
  const query = [all ? "all" : "", selection.toString()].filter(Boolean).join("&");
  return query === "" ? "jobs" : `jobs?${query}`;
}

async function fromFiles(settings: Request, context: Context): Promise<JobsAnswer> {
  const { all, thresholds, cronTimeZone, selector, name } = settings;
  const files = await readFiles({ ...settings, ...settings.owners }, context);
  const { omitted, ...result } = files.jobs({
    thresholds,
    cronTimeZone,
    all,
    selector,
    name,
    namespaces: namespacesOf(settings),
  });
  // A dump does not age, so asking again would never show these findings.
  if (omitted > 0 && result.findings.length === 0) {
    note(context.terminal, `add --all to see ${pluralize(omitted, "young problem")}`);
  }
  return result;
}
