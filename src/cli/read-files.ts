import { omitUndefined, StalewatchError, systemClock } from "../runtime/base/index.ts";
import {
  CREATE_DUMP,
  describeNote,
  type Dump,
  dumpName,
  type DumpProgress,
  cronJobsInDump,
  cronJobsInRecording,
  evaluateDump,
  jobsInRecording,
  readDumpOrRecording,
} from "../monitor/sources/index.ts";
import type { CheckOptions, Selection } from "../monitor/jobs/index.ts";
import type { OwnerOptions } from "../monitor/objects/index.ts";
import type { CronJobsAnswer, JobsAnswer } from "../monitor/status/index.ts";
import { type Resource, resources } from "../runtime/kube/index.ts";
import type { Context } from "./commands/definition.ts";
import type { FileSettings } from "./flags/files.ts";
import { showProgress, warn } from "./terminal.ts";

function timesOf({ times }: Dump): Pick<JobsAnswer, "at" | "oldestAt" | "atSource"> {
  const [oldestAt, at] = times.range().map((ms) => new Date(ms).toISOString()) as [string, string];
  return { at, ...omitUndefined({ oldestAt, atSource: times.source }) };
}

type Query = CheckOptions & Selection & { readonly namespaces: readonly string[] };

/** The answers of a dump or a recording. Each of their notes is one problem. */
interface Files {
  /** `omitted` counts the pending findings that only `all` lists. */
  jobs(query: Query & { readonly all: boolean }): JobsAnswer & { readonly omitted: number };
  cronJobs(query: Query): CronJobsAnswer;
}

/** Reads the files of a command. Rejects with `NO_OBJECTS` if they contain nothing to evaluate. */
export async function readFiles(
  { files: paths, at, ...checks }: FileSettings & Partial<OwnerOptions> & CheckOptions,
  { terminal, signal }: Context,
): Promise<Files> {
  const { dump, recording } = await readDumpOrRecording({
    paths,
    stdin: terminal.stdin,
    ...checks,
    now: systemClock.now(),
    onProgress: progressOf(terminal),
    ...omitUndefined({ signal, at }),
  });
  showProgress(terminal, "");
  if (recording) {
    const rest = {
      ...(at === undefined && { atSource: "end of the recording" }),
      notes: dump.notes().map(describeNote),
    };
    return {
      jobs: ({ all, namespaces, selector, name }) => ({
        ...jobsInRecording(recording, { all, namespaces, selector, name }),
        ...rest,
      }),
      cronJobs: (query) => ({ ...cronJobsInRecording(recording, query), ...rest }),
    };
  }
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
  return {
    jobs: (query) => ({ ...timesOf(dump), ...evaluateDump(dump, query), notes }),
    cronJobs: (query) => ({ ...timesOf(dump), ...cronJobsInDump(dump, query), notes }),
  };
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
