// Helpers for reading a pod's events: when a lookup is worthwhile, and whether they show slow but normal progress.
//
// Suppose that a pod has been unschedulable for ten minutes, but Cluster Autoscaler has announced a node for it. That
// isn't a problem yet, so the finding stays pending until `SLOW_WORK_MS` after the first announcement.
import { compareText } from "../../../library/base/index.ts";
import type { DeepReadonly, Event } from "../../../library/kube/index.ts";
import { firstSeen, lastSeen, quoted, type RawFinding } from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";

export type EventList = readonly DeepReadonly<Event>[];

/** Events expire after an hour by default, and after three in some distributions. Older ones are not worth a lookup. */
export const MAX_EVENTS_AGE_MS: number = 3 * 60 * 60_000;

/** Most pods make progress within this time, so we don't spend an API call on their events any earlier. */
const WATCHED_LOOKUP_MS = 30_000;
/** The delay for a single evaluation is shorter: a user is waiting for the cause, and the lookup is not repeated. */
const SINGLE_LOOKUP_MS = 10_000;

/** Returns when to read the events of a pod that has been waiting since `sinceMs` (wall time). */
export function lookupFrom(sinceMs: number, { isOnce }: Pick<ClusterView, "isOnce">): number {
  return sinceMs + (isOnce ? SINGLE_LOOKUP_MS : WATCHED_LOOKUP_MS);
}

/** Adding a node with GPUs, or pulling an image of many gigabytes, can take this long. */
export const SLOW_WORK_MS: number = 45 * 60_000;

/** Time to start a container after its image is pulled. */
const AFTER_PULL_MS = 5 * 60_000;

/** How far ahead a node's clock may be. An event that's further in the future doesn't count as progress. */
const MAX_SKEW_MS = 5 * 60_000;

/** Reasons with which Cluster Autoscaler and Karpenter announce a node. */
const NODE_ANNOUNCED: ReadonlySet<string | undefined> = new Set(["TriggeredScaleUp", "Nominated"]);

/** Sorts events from newest to oldest, with undated ones last. */
export function latestFirst(a: DeepReadonly<Event>, b: DeepReadonly<Event>): number {
  return (
    lastMs(b) - lastMs(a) ||
    compareText(a.message ?? "", b.message ?? "") ||
    compareText(a.reason ?? "", b.reason ?? "")
  );
}

export function firstMs(event: DeepReadonly<Event>): number {
  return firstSeen(event)?.sinceMs ?? lastMs(event);
}

export function lastMs(event: DeepReadonly<Event>): number {
  return lastSeen(event)?.sinceMs ?? 0;
}

/** Strips boilerplate from a message, along with the ids and paths that change on every attempt. Safe to print. */
export function gistOf(message = ""): string {
  return quoted(
    message
      .replace("(combined from similar events): ", "")
      .replaceAll(/rpc error: code = Unknown desc = | "[0-9a-f]{64}"/g, "")
      .replaceAll(/\/var\/lib\/kubelet\/pods\/[^\s:"]{1,400}\//g, ".../"),
  );
}

export function eventLine({ reason, message }: DeepReadonly<Event>): string {
  return `Event ${quoted(reason)}: ${quoted(message)}`;
}

/** Keeps a finding pending while events show slow but normal work. Empty if they show none. */
type SlowWork = Pick<RawFinding, "pendingUntilMs" | "untilMs">;

/** Allows time for a node that an autoscaler is adding for the pod. Repeating the announcement does not extend it. */
export function announcedNode(events: EventList, now: number): SlowWork {
  const announcements = events.filter(({ reason }) => NODE_ANNOUNCED.has(reason));
  const starts = announcements.flatMap((event) => firstSeen(event)?.sinceMs ?? []);
  return starts.length > 0 ? allowSlowWork(Math.min(...starts), SLOW_WORK_MS, now) : {};
}

/**
 * Allows time for an image that the kubelet is pulling or has just pulled. `pull` is the event of an unfinished pull.
 */
export function imagePullWork(pull: DeepReadonly<Event> | undefined, events: EventList, now: number): SlowWork {
  const pulled = events.filter(({ reason }) => reason === "Pulled");
  const starts = (pull ? [pull] : pulled).flatMap((event) => firstSeen(event)?.sinceMs ?? []);
  return starts.length > 0 ? allowSlowWork(Math.max(...starts), pull ? SLOW_WORK_MS : AFTER_PULL_MS, now) : {};
}

function allowSlowWork(startMs: number, ms: number, now: number): SlowWork {
  return startMs - MAX_SKEW_MS > now ? { untilMs: startMs - MAX_SKEW_MS } : { pendingUntilMs: startMs + ms };
}
