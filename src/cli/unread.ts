// Tells the user what a report couldn't read, so that a partial result doesn't pass for an all-clear. Older sidecars
// don't report their gaps, so for those we infer them from the notes and the counts.
import { oneLine } from "../library/base/index.ts";
import type { JobsReport } from "../jobs/index.ts";
import { type Unread, unreadIn, UnreadParts } from "../cluster/sources/index.ts";
import { type Outage, resources } from "../library/kube/index.ts";
import { note, type Terminal, warn } from "./terminal.ts";

export interface Remarks {
  readonly notes?: readonly string[];
  readonly remarks?: readonly string[];
  readonly unread: readonly Unread[];
  readonly outage?: Outage | undefined;
}

/**
 * Prints a report's notes, and its gaps unless a note already covers them. During an outage, prints only the outage.
 */
export function printRemarks(terminal: Terminal, { notes = [], remarks = [], unread, outage }: Remarks): void {
  if (outage) return warn(terminal, outage.message);
  for (const line of notes) (remarks.includes(line) ? note : warn)(terminal, line);
  for (const [message, { required, firstProblem = message }] of new Map(unread.map((part) => [part.message, part]))) {
    if (!notes.some((line) => line.includes(firstProblem))) (required ? warn : note)(terminal, message);
  }
}

export function mayHideFindings(unread: readonly Unread[]): boolean {
  return unread.some(({ required }) => required);
}

/** The end of a summary line: ` Not read: pods, events.` */
export function notRead(unread: readonly Unread[]): string {
  const parts = new Set(unread.map(({ what }) => what));
  const time = parts.delete("time") ? " The time of the dump is unknown." : "";
  return (parts.size === 0 ? "" : ` Not read: ${oneLine([...parts].join(", "))}.`) + time;
}

/** A report of a sidecar, which may be too old to know `unread`. */
export type SidecarReport<T> = Omit<T, "unread"> & { readonly unread?: readonly Unread[] };

/**
 * Returns what a sidecar hasn't read in these namespaces. An empty list stands for all the namespaces that it watches.
 */
export function unreadBySidecar(
  { notes, unread, namespaces: watched }: SidecarReport<Pick<JobsReport, "notes" | "unread" | "namespaces">>,
  namespaces: readonly string[],
): readonly Unread[] {
  const more = new UnreadParts();
  // A sidecar of release 1b75fa5 has no `unread`. Only the text of its notes names the types that it cannot list.
  for (const line of unread ? [] : notes) {
    const [, resource, group = ""] = /^cannot list ([^.\s]+)\.v[^.:\s]+(?:\.(\S+))?: /.exec(line) ?? [];
    if (resource !== undefined) more.addType({ group, resource }, undefined, line);
  }
  for (const namespace of namespaces.filter((name) => watched?.includes(name) === false)) {
    more.addType(resources.jobs, namespace, `the sidecar does not watch namespace ${namespace}: omit --sidecar`);
  }
  return unreadIn([...(unread ?? []), ...more.list()], namespaces);
}

/** An older sidecar counts Jobs as healthy although it could not evaluate them. */
export function countsBySidecar(
  { healthy, counts }: Pick<JobsReport, "healthy" | "counts">,
  unread: readonly Unread[],
): Pick<JobsReport, "healthy" | "counts"> {
  if (counts.unknown !== undefined) return { healthy, counts };
  if (!unread.some(({ what }) => what === resources.pods.resource))
    return { healthy, counts: { ...counts, unknown: 0 } };
  return { healthy: 0, counts: { ...counts, running: 0, succeeded: 0, unknown: healthy } };
}
