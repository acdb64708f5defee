import { omitUndefined, StalewatchError, systemClock } from "../runtime/base/index.ts";
import { CREATE_DUMP, describeNote, type Dump, dumpName, type DumpProgress, readDump } from "../monitor/files/index.ts";
import type { OwnerOptions } from "../monitor/objects/index.ts";
import type { JobsAnswer } from "../monitor/status/index.ts";
import { type Resource, resources } from "../runtime/kube/index.ts";
import type { Context } from "./commands/definition.ts";
import type { FileSettings } from "./flags/files.ts";
import { showProgress, warn } from "./terminal.ts";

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
