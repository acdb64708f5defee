// Tells the user what a report couldn't read, so that a partial result doesn't pass for an all-clear.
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

/**
 * Returns what a sidecar hasn't read in these namespaces. An empty list stands for all the namespaces that it watches.
 */
export function unreadBySidecar(
  { unread, namespaces: watched }: Pick<JobsReport, "unread" | "namespaces">,
  namespaces: readonly string[],
): readonly Unread[] {
  const more = new UnreadParts();
  for (const namespace of namespaces.filter((name) => watched?.includes(name) === false)) {
    more.addType(resources.jobs, namespace, `the sidecar does not watch namespace ${namespace}: omit --sidecar`);
  }
  return unreadIn([...unread, ...more.list()], namespaces);
}
