// The `jobs` command. It describes its question to ../run-question.ts, which answers it from the cluster, from files or
// from a sidecar.
//
// A bare name is ambiguous: `stalewatch jobs backup` may mean a Job or its owner, such as a CronJob. So there can be
// two lookups, and the second only runs if the first finds nothing.
import { omitUndefined, systemClock } from "../../library/base/index.ts";
import type { JobsReport, JobsQuery } from "../../jobs/index.ts";
import { type Finding, withAllowedOutput } from "../../cluster/findings/index.ts";
import { resources } from "../../library/kube/index.ts";
import { jobsEvidence } from "../../reports/index.ts";
import type { Command, Context } from "./definition.ts";
import { UsageError } from "../errors.ts";
import { askUntilEvaluated } from "../evaluated-jobs.ts";
import {
  checkFlags,
  type CheckSettings,
  clusterFlags,
  DEFAULT_REQUEST_TIMEOUT_MS,
  namespacesOf,
  scopeFlags,
  sidecarFlags,
  terminationMessagesFlag,
} from "../flags/common.ts";
import { type Flags, toggle } from "../flags/definition.ts";
import { fileFlags } from "../flags/files.ts";
import { selectorFlags, watchFlags } from "../flags/selection.ts";
import { listingFlags } from "../listing.ts";
import {
  type LogSettings,
  logsFlags,
  logsTimeoutOf,
  MAX_PRINTED_LOGS,
  NO_LOGS_IN_FILES,
  noteMissingLogs,
  readLogs,
  wantsLogs,
  withLinesOf,
} from "../logs.ts";
import { isFound, lookupsOf, requireJob } from "../named-job.ts";
import { jobListing } from "../tables/job.ts";
import { jobsListing } from "../tables/jobs.ts";
import { ownerListing } from "../tables/owner.ts";
import { podListing } from "../tables/pod.ts";
import { note } from "../terminal.ts";
import { unreadBySidecar } from "../unread.ts";
import type { Question, QuestionSettings } from "../question.ts";
import { runQuestion } from "../run-question.ts";

type JobsSettings = QuestionSettings &
  CheckSettings &
  LogSettings & {
    readonly all: boolean;
    readonly terminationMessages: boolean;
  };

/** The settings, and what the user has named. */
type Request = JobsSettings & Pick<JobsQuery, "name" | "owner">;

/** An alert suggests `jobs --logs`, even for a Job that Helm has deleted. */
const DELETED_JOBS =
  "only the sidecar remembers Jobs that were deleted: to see them, add --sidecar with the URL of its status page";

const flags: Flags<JobsSettings> = {
  ...scopeFlags,
  ...selectorFlags,
  ...fileFlags,
  all: toggle("--all", "also list problems that are too recent to count as a warning"),
  ...logsFlags,
  terminationMessages: terminationMessagesFlag,
  ...listingFlags,
  ...watchFlags,
  exitCode: toggle(
    "--exit-code",
    "exit with 10 if something is stuck or has failed. Otherwise exit with 1 if the result is incomplete, for " +
      "example because pods could not be read",
  ),
  ...checkFlags,
  ...clusterFlags,
  ...sidecarFlags(["filename", "at", "thresholds", "owners", "cron-time-zone", "kubeconfig", "context"]),
};

export const command: Command<JobsSettings> = {
  flags,
  argument: [
    "[NAME]",
    "show details for this Job, CronJob or other object that owns Jobs, with evidence and next steps. You can also " +
      "write KIND/NAME, such as cronjob/backup. pod/NAME works for any pod, even one that doesn't belong to a Job",
  ],
  examples: [
    "stalewatch jobs -n shop",
    "stalewatch jobs -n shop nightly-export-29957760",
    "stalewatch jobs -n shop cronjob/nightly-export",
    "stalewatch jobs -n airflow pod/load-orders-x7k2p",
    "stalewatch jobs -l team=billing --watch",
    "kubectl get jobs,pods,cronjobs,events,leases -A -o yaml | stalewatch jobs -f -",
    "stalewatch jobs -f must-gather.tar.gz --at 2026-01-02T03:04:05Z -o json",
  ],
  async run(settings, context) {
    const { argument } = context;
    const request = argument === undefined ? settings : withName(settings);
    return await runQuestion(questionOf(request, context), request, context);
  },
};

/** Someone who asks about one Job also wants to know about a pending problem. */
function withName(settings: JobsSettings): JobsSettings {
  if (settings.selector !== undefined) throw new UsageError("--selector cannot be used with a name", "remove one");
  return { ...settings, all: true };
}

function questionOf(request: JobsSettings, context: Context): Question<JobsReport> {
  const { owners, thresholds, cronTimeZone, terminationMessages, all, selector } = request;
  const { terminal, signal, argument } = context;
  const lookups = argument === undefined ? [] : lookupsOf(argument);
  const [first = {}, second] = lookups;
  const logs = wantsLogs(request, terminal);
  const output = { terminationMessages, showsLogs: logs };
  const readsLogs = logs && !request.watch;
  return {
    feature: "jobs",
    types: [first.pod === undefined ? resources.jobs : resources.pods],
    isAboutOneObject: argument !== undefined,
    options: { ...owners, thresholds, ...output, cronTimeZone, pod: first.pod, lookups },
    ask(reports, namespaces) {
      const report = reports.jobs({ all, selector, namespaces, readsLogs, ...first });
      return !second || isFound(report) ? report : preferOwner(reports.jobs({ all, namespaces, ...second }), report);
    },
    async askSidecar() {
      const asked = await fromSidecar({ ...request, ...first, logs }, context);
      const report =
        !second || isFound(asked)
          ? asked
          : preferOwner(await fromSidecar({ ...request, ...second, logs }, context), asked);
      if (request.logs && !report.keepsLogs)
        note(
          terminal,
          "the sidecar is not keeping logs: start it with --keep-logs, or omit --sidecar if the pod still exists",
        );
      const findings = report.findings.map((finding) => withAllowedOutput(finding, output));
      return { ...report, findings: logs && report.keepsLogs ? showingLogs(findings, request, context) : findings };
    },
    async complete(report, transport) {
      if (!transport && request.logs) note(terminal, NO_LOGS_IN_FILES);
      const listsCluster = argument === undefined && request.files.length === 0 && !request.watch;
      if (listsCluster && request.logs && report.findings.length === 0) note(terminal, DELETED_JOBS);
      const { repeating: _, ...withoutLogs } = report;
      if (!logs || !transport) return withoutLogs;
      const read = await readLogs(
        report,
        { transport, timeoutMs: logsTimeoutOf(request), signal },
        request.logs === true,
      );
      return { ...read, findings: showingLogs(read.findings, request, context) };
    },
    check(report, namespaces) {
      if (argument !== undefined) requireJob(report, argument, namespaces);
    },
    listing(report, view) {
      if (report.pods) return podListing(report, view, terminal);
      if (report.owners) return ownerListing(report, view, terminal);
      return first.name === undefined
        ? jobsListing(report, view, terminal)
        : jobListing(report, first.name, view, terminal);
    },
    evidence: jobsEvidence,
  };
}

/** A list has the last lines only on request. The description of one object has room for them, and for why there are none. */
function showingLogs(
  findings: readonly Finding[],
  { logs = false }: JobsSettings,
  context: Context,
): readonly Finding[] {
  const isList = context.argument === undefined;
  if (isList) noteMissingLogs(findings, logs, context.terminal);
  return withLinesOf(findings, isList && !logs ? 0 : MAX_PRINTED_LOGS);
}

/** Uses the lookup by owner if it found an owner, or if only it has last events. */
function preferOwner(byOwner: JobsReport, byName: JobsReport): JobsReport {
  return byOwner.owners?.length || (byOwner.lastEvents && !byName.lastEvents) ? byOwner : byName;
}

function fromSidecar(settings: Request, context: Context): Promise<JobsReport> {
  const ask = (): Promise<JobsReport> => askSidecarOnce(settings, context);
  const timeoutMs = settings.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS;
  return askUntilEvaluated(ask, { clock: systemClock, timeoutMs, signal: context.signal });
}

async function askSidecarOnce(settings: Request, { signal }: Context): Promise<JobsReport> {
  const { querySidecar } = await import("../clients/sidecar.ts"); // a dump needs no HTTP client
  const sent = await querySidecar<JobsReport>(pathOf(settings), "findings", settings, signal);
  return { ...sent, unread: unreadBySidecar(sent, namespacesOf(settings)) };
}

function pathOf(request: Request): string {
  const { all, logs, selector, name, owner } = request;
  const namespaces = namespacesOf(request);
  const selection = new URLSearchParams(omitUndefined({ selector, name, owner }));
  for (const namespace of namespaces) selection.append("namespace", namespace);
  const query = [all ? "all" : "", logs ? "logs" : "", selection.toString()].filter(Boolean).join("&");
  return query === "" ? "jobs" : `jobs?${query}`;
}
