import { omitUndefined, StalewatchError, systemClock, version } from "../../runtime/base/index.ts";
import type { JobsAnswer } from "../../monitor/status/index.ts";
import {
  CREATE_DUMP,
  describeNote,
  type Dump,
  dumpName,
  type DumpProgress,
  evaluateDump,
  readDump,
} from "../../monitor/files/index.ts";
import { evaluateCluster } from "../../monitor/evaluation/index.ts";
import { groupsOf, needsAttention, withoutTerminationMessage } from "../../monitor/findings/index.ts";
import type { OwnerOptions } from "../../monitor/objects/index.ts";
import { type Resource, resources } from "../../runtime/kube/index.ts";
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
import { flag, type Flags, list, text, time, toggle } from "../flags/definition.ts";
import { splitPaths } from "../flags/lists.ts";
import { renderJobs } from "../tables/jobs.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { showProgress, warn } from "../terminal.ts";
import { countsBySidecar, mayHideFindings, printRemarks, type SidecarAnswer, unreadBySidecar } from "../unread.ts";

/** Selects a dump instead of a cluster. */
export interface FileSettings {
  readonly files: readonly string[];
  readonly at?: number;
}

export const fileFlags: Flags<FileSettings> = {
  files: list(
    "-f, --filename FILE",
    "files, directories or archives to read instead of a cluster; - is standard input",
    text,
    { split: splitPaths },
  ),
  at: flag("--at TIME", "evaluate files as of this time", time, { defaultHelp: "when they were made" }),
};

type JobsSettings = ClusterSettings &
  ScopeSettings &
  CheckSettings &
  SidecarSettings &
  OutputSettings &
  FileSettings & {
    readonly all: boolean;
    readonly logs: boolean;
    readonly terminationMessages: boolean;
    readonly exitCode: boolean;
  };

const flags: Flags<JobsSettings> = {
  ...scopeFlags,
  ...fileFlags,
  all: toggle("--all", "also list findings that are younger than their warning threshold"),
  logs: toggle("--logs", "also print the last log lines of failed containers", { only: "flag" }),
  terminationMessages: terminationMessagesFlag,
  ...outputFlags,
  exitCode: toggle(
    "--exit-code",
    "exit with 10 if something is stuck or has failed, or else with 1 if what could not be read may hide it",
  ),
  ...checkFlags,
  ...clusterFlags,
  ...sidecarFlags(["filename", "at", "thresholds", "owners", "cron-time-zone", "kubeconfig", "context"]),
};

export const command: Command<JobsSettings> = {
  flags,
  examples: [
    "stalewatch jobs -n shop",
    "kubectl get jobs,pods,cronjobs,events,leases -A -o yaml | stalewatch jobs -f -",
    "stalewatch jobs -f must-gather.tar.gz --at 2026-01-02T03:04:05Z -o json",
  ],
  async run(settings, context) {
    const found = await findJobs(settings, context);
    const answer = settings.terminationMessages
      ? found
      : { ...found, findings: found.findings.map(withoutTerminationMessage) };
    printRemarks(context.terminal, answer);
    await print(context.terminal, settings, answer, () => {
      return renderJobs(answer, namespacesOf(settings), context.terminal) + renderTime(answer);
    });
    if (!settings.exitCode) return EXIT.success;
    if (answer.findings.some(needsAttention)) return EXIT.found;
    return mayHideFindings(answer.unread) ? EXIT.failure : EXIT.success;
  },
};

async function findJobs(settings: JobsSettings, context: Context): Promise<JobsAnswer> {
  if (settings.logs && (settings.sidecar !== undefined || settings.files.length > 0)) {
    throw new UsageError("--logs reads from the cluster: use it without --filename and --sidecar");
  }
  if (settings.sidecar !== undefined) return await fromSidecar(settings, context);
  if (settings.files.length > 0) return await fromFiles(settings, context);
  if (settings.at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: JobsSettings, { terminal, signal }: Context): Promise<JobsAnswer> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const evaluation = await evaluateCluster({
    ...settings.owners,
    cluster,
    namespaces: namespacesOf(settings),
    thresholds: settings.thresholds,
    cronTimeZone: settings.cronTimeZone,
    all: settings.all,
    timeoutMs,
    userAgent: `stalewatch/${version}`,
    ...omitUndefined({ signal }),
  });
  const answer = { at: new Date(systemClock.now()).toISOString(), ...evaluation };
  return settings.logs ? await withLogs(answer, { transport: cluster.transport, timeoutMs, signal }) : answer;
}

async function fromSidecar(settings: JobsSettings, { signal }: Context): Promise<JobsAnswer> {
  const path = settings.all ? "jobs?all" : "jobs";
  const sent = await querySidecar<SidecarAnswer<JobsAnswer>>(path, "findings", settings, signal);
  const namespaces = namespacesOf(settings);
  const unread = unreadBySidecar(sent, namespaces);
  const answer = { ...sent, ...countsBySidecar(sent, unread), unread };
  if (namespaces.length === 0) return answer;
  const findings = answer.findings.filter(({ object }) => namespaces.includes(object.namespace));
  return { ...answer, findings, groups: groupsOf(findings) };
}

async function fromFiles(settings: JobsSettings, context: Context): Promise<JobsAnswer> {
  const { all, thresholds, cronTimeZone } = settings;
  const { dump, notes } = await readFiles({ ...settings, ...settings.owners }, context);
  const result = evaluateDump(dump, { thresholds, cronTimeZone, all, namespaces: namespacesOf(settings) });
  return { ...timesOf(dump), ...result, notes };
}

export function timesOf({ times }: Dump): Pick<JobsAnswer, "at" | "oldestAt" | "atSource"> {
  const [oldestAt, at] = times.range().map((ms) => new Date(ms).toISOString()) as [string, string];
  return { at, ...omitUndefined({ oldestAt, atSource: times.source }) };
}

/** Reads the files of a command. Each note is one problem. Rejects with `NO_OBJECTS` if they contain nothing to evaluate. */
export async function readFiles(
  { files: paths, at, ...owners }: FileSettings & Partial<OwnerOptions>,
  { terminal, signal }: Context,
): Promise<{ readonly dump: Dump; readonly notes: readonly string[] }> {
  const dump = await readDump({
    paths,
    stdin: terminal.stdin,
    ...owners,
    now: systemClock.now(),
    onProgress: progressOf(terminal),
    ...omitUndefined({ signal, at }),
  });
  showProgress(terminal, "");
  const names = paths.map(dumpName).join(", ");
  noteProblems(dump, names);
  const notes = dump.notes().map(describeNote);
  if (dump.kept === 0) {
    // An empty result would look like a healthy cluster.
    const [only = ""] = notes;
    if (notes.length === 1 && only.endsWith(CREATE_DUMP)) throw new StalewatchError("NO_OBJECTS", only);
    for (const note of notes) warn(terminal, note);
    throw new StalewatchError("NO_OBJECTS", `no Jobs or related objects in ${names}`, CREATE_DUMP);
  }
  return { dump, notes };
}

/** Says as of when a dump was evaluated. Collecting a dump may take hours. */
export function renderTime({ at, oldestAt = at, atSource }: Pick<JobsAnswer, "at" | "oldestAt" | "atSource">): string {
  if (atSource === undefined) return "";
  const [from, to] = [oldestAt, at].map((time) => `${time.slice(0, 19)}Z`);
  return `Evaluated as of ${from === to ? to : `${from} to ${to}`} (${atSource}).\n`;
}

function noteProblems(dump: Dump, files: string): void {
  const [hasJobs, hasPods] = [has(dump, resources.jobs), has(dump, resources.pods)];
  if (hasJobs === hasPods) return;
  const message = hasJobs
    ? "there are no pods, so findings can be wrong or missing"
    : "there are no Jobs, so only problems of pods are reported";
  dump.note(files, undefined, message);
  // Jobs that have finished or wait need not have pods.
  if (hasPods || [...dump.snapshot.list(resources.jobs)].some(({ status }) => status.active)) {
    dump.unread.addAbsent(hasJobs ? resources.pods : resources.jobs, message);
  }
}

function has(dump: Dump, resource: Resource): boolean {
  return [...dump.snapshot.list(resource)].length > 0;
}

/** Smaller files are read before a user notices a delay. */
const LARGE_FILE = 8 << 20;
const PROGRESS_INTERVAL_MS = 200;

export function progressOf(terminal: Context["terminal"]): (progress: DumpProgress) => void {
  let shownAt = Number.NEGATIVE_INFINITY;
  return ({ file, read, size, objects }) => {
    const now = systemClock.monotonic();
    if (read < LARGE_FILE || now - shownAt < PROGRESS_INTERVAL_MS) return;
    shownAt = now;
    const total = size === undefined ? "" : ` of ${megabytes(size)}`;
    showProgress(terminal, `Reading ${file}: ${megabytes(read)}${total}, ${objects} objects`);
  };
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
