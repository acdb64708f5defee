// Merges a pod's events and status into one timeline, to find out what is blocking it now.
//
// Events are never retracted. If a pod had `FailedScheduling` at 09:00 and `FailedMount` at 09:05, both still exist,
// but the mount failure shows that it was scheduled in the end. So an obstacle stays open only until a later entry ends
// it (see `ends`). Many timestamps have only whole seconds, so ties go by the order of the startup stages.
import { compareText } from "../../../library/base/index.ts";
import type { DeepReadonly, Event, Pod } from "../../../library/kube/index.ts";
import { entriesOfStatus, entryOfEvent, POD_STAGES, type TimelineEntry } from "./timeline-entries.ts";

/** What has happened to a pod, according to its events and its status. */
export interface PodTimeline {
  /** The oldest first. */
  readonly entries: readonly TimelineEntry[];
  /**
   * The obstacles to starting: steps that began or failed, and that nothing has ended. Most specific first, then newest
   * first.
   */
  readonly open: readonly TimelineEntry[];
}

/** Puts the status and the events of one pod in order, to find what blocks it. A deleted pod has only events. */
export function podTimeline(
  pod: DeepReadonly<Pod> | undefined,
  events: readonly DeepReadonly<Event>[] = [],
): PodTimeline {
  const eventEntries = events.flatMap((event) => entryOfEvent(event) ?? []);
  const entries = [...eventEntries, ...(pod ? entriesOfStatus(pod) : [])].sort(inOrder);
  // Of several entries of the same kind, only the latest needs to be compared.
  const progress = [...new Map(entries.filter(isProgress).map((entry) => [entryKey(entry), entry])).values()];
  const open = entries.filter((entry) => isObstacle(entry) && !progress.some((later) => ends(later, entry)));
  return { entries, open: open.toReversed().sort((a, b) => rankVagueness(a) - rankVagueness(b)) };
}

function stage({ step }: Pick<TimelineEntry, "step">): number {
  return step === undefined ? -1 : POD_STAGES.indexOf(step);
}

function inOrder(a: TimelineEntry, b: TimelineEntry): number {
  // Some events have microseconds, and others only seconds.
  const seconds = Math.floor(a.atMs / 1_000) - Math.floor(b.atMs / 1_000);
  const outcomes = Number(a.outcome !== "begun") - Number(b.outcome !== "begun");
  return (
    seconds || stage(a) - stage(b) || outcomes || compareText(b.message, a.message) || compareText(b.reason, a.reason)
  );
}

function entryKey({ step, outcome, container, subject }: TimelineEntry): string {
  return `${step} ${outcome} ${container} ${subject}`;
}

function isBeforeRunning(entry: TimelineEntry): boolean {
  return stage(entry) <= stage({ step: "start" });
}

function isObstacle(entry: TimelineEntry): boolean {
  return entry.outcome !== "done" && isBeforeRunning(entry);
}

/**
 * Whether an entry can end others. Even a failure proves that the earlier stages are done, but a stop proves nothing.
 */
function isProgress(entry: TimelineEntry): boolean {
  return entry.step !== undefined && entry.outcome !== "echo" && isBeforeRunning(entry);
}

/** Whether `later` ends `entry`: a later stage has happened, or the same stage has had another result. */
function ends(later: TimelineEntry, entry: TimelineEntry): boolean {
  const seconds = Math.floor(later.atMs / 1_000) - Math.floor(entry.atMs / 1_000);
  if (seconds < 0 || entry.atMs === 0 || differ(later.container, entry.container)) return false;
  if (entry.step === undefined) return later.outcome === "done" && seconds > 0;
  if (later.step === entry.step) return endsOwnStep(later, entry, seconds);
  // The next container may begin in the second in which another one has started.
  const mayBeOfOther = stage(entry) >= stage({ step: "pull" }) && later.container === "";
  return stage(later) > stage(entry) && (seconds > 0 || !mayBeOfOther);
}

function endsOwnStep(later: TimelineEntry, entry: TimelineEntry, seconds: number): boolean {
  if (entry.outcome === "begun") return later.outcome !== "begun" && !differ(later.subject, entry.subject);
  // A disk that is attached may still fail to mount.
  if (entry.step === "volumes")
    return later.outcome === "done" && later.subject === entry.subject && entry.reason === "FailedAttachVolume";
  return later.outcome === "done" && seconds > 0 && !differ(later.subject, entry.subject);
}

function differ(a: string, b: string): boolean {
  return a !== "" && b !== "" && a !== b;
}

function rankVagueness({ step, outcome }: TimelineEntry): number {
  if (outcome === "echo") return 2;
  return step === undefined ? 1 : 0;
}

const KILLED_FOR_PROBE = /^(?:Init c|C)ontainer \S+ failed (liveness|startup) probe/;
const FAILED_PROBE = /^(Liveness|Startup) probe (?:failed|errored)/;

/** Names the probe or the hook whose failure a message reports. The kubelet kills a container for each of them. */
export function fatalCheckIn(message: string): string | undefined {
  if (/^(?:Failed)?PostStartHook|^(?:Exec|HTTP) lifecycle hook/.test(message)) return "postStart hook";
  const probe = (KILLED_FOR_PROBE.exec(message) ?? FAILED_PROBE.exec(message))?.[1];
  return probe && `${probe.toLowerCase()} probe`;
}

function isFatal({ message }: TimelineEntry): boolean {
  return fatalCheckIn(message) !== undefined;
}

/**
 * A `Killing` event this close to a failed probe is attributed to it, because the kubelet kills the container as soon
 * as the probe has failed often enough.
 */
const KILL_FOLLOWS_MS = 5_000;

/** Returns the failure of a probe or a hook for which the kubelet has killed a container, or any container if `container` is empty. */
export function whyKilled({ entries }: PodTimeline, container: string): TimelineEntry | undefined {
  const own = entries.filter((entry) => !differ(entry.container, container));
  const kills = own.filter(({ reason }) => reason === "Killing");
  // With restartPolicy Never, the event `Killing` gives no reason.
  const led = (failure: TimelineEntry): boolean =>
    kills.some(
      (kill) => !differ(kill.container, failure.container) && Math.abs(kill.atMs - failure.atMs) <= KILL_FOLLOWS_MS,
    );
  const failure = own.findLast((entry) => entry.step === "probes" && isFatal(entry));
  if (failure && (failure.reason === "FailedPostStartHook" || led(failure))) return failure;
  return kills.findLast(isFatal);
}

/** Returns why the container runtime could not start a container. */
export function whyNotStarted({ entries }: PodTimeline, container: string): TimelineEntry | undefined {
  return entries.findLast(
    (entry) => entry.reason === "Failed" && entry.step !== "pull" && !differ(entry.container, container),
  );
}
