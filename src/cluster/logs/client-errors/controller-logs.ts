// The interface through which controllers/ gets the errors in a log. CommandLogs implements it for commands, FollowedLogs for the sidecar.
import type { ContainerLog, NoLog } from "../../findings/index.ts";
import type { ClientError } from "./client-errors.ts";
import type { ScopeLine } from "./scope-lines.ts";

export interface ControllerLogs {
  /** Returns what was read of the log, or why it is missing. Undefined if it has not been read yet. */
  logOf(wanted: WantedLog): ProgramLog | NoLog | undefined;
}

export interface WantedLog {
  readonly namespace: string;
  readonly log: ContainerLog;
  /** When the running container has started, which tells its runs apart. Undefined for a run that has ended. */
  readonly startedAt: number | undefined;
  /** The changes that wait for the program: the name of each object, and the wall time of its change. */
  readonly changes: readonly WaitingChange[];
  /** The log of a troubled program is read first, and more often. */
  readonly isTroubled: boolean;
}

export interface WaitingChange {
  readonly name: string;
  readonly at: number;
}

/** What the log of one run of a container says. Times are wall time in milliseconds. */
export interface ProgramLog {
  readonly log: ContainerLog;
  /** Oldest first. Their text is masked and shortened. */
  readonly errors: readonly ClientError[];
  /** What it has said at its start about the namespaces that it watches. Empty if the start was not read. */
  readonly scope: readonly ScopeLine[];
  /** The time of the last line. 0 if the lines have no times. */
  readonly endsAt: number;
  /** The log is known up to this time. */
  readonly readAt: number;
  /** No line was skipped since then. 0 if the whole log was read, and undefined if the lines have no times. */
  readonly coveredFrom: number | undefined;
  /** Names of the `changes` that a line has as a whole word in the ten seconds after the change, but not in the 2 minutes before. */
  readonly mentioned: readonly string[];
}

/** How far back a log is needed. A reconcile that fails is retried within this time. */
export const LOOK_BACK_MS: number = 20 * 60_000;

export function keyOfRun({ namespace, log, startedAt }: WantedLog): string {
  return JSON.stringify([namespace, log.pod, log.container, log.previous, startedAt]);
}

/** Merges the entries with the same `keyOfRun`, because one program may run several controllers. */
export function wantedByRun(wantedLogs: readonly WantedLog[]): ReadonlyMap<string, WantedLog> {
  const byRun = new Map<string, WantedLog>();
  for (const wanted of wantedLogs) {
    const key = keyOfRun(wanted);
    const { changes = [], isTroubled = false } = byRun.get(key) ?? {};
    byRun.set(key, {
      ...wanted,
      changes: [...changes, ...wanted.changes],
      isTroubled: isTroubled || wanted.isTroubled,
    });
  }
  return byRun;
}
