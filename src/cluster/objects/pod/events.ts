import { compareText } from "../../../library/base/index.ts";
import type { DeepReadonly, Event } from "../../../library/kube/index.ts";
import { firstSeen, lastSeen, quoted, type RawFinding } from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";

export type EventList = readonly DeepReadonly<Event>[];

/** Events expire after an hour by default, and after three in some distributions. Older ones are not worth a lookup. */
export const MAX_EVENTS_AGE_MS: number = 3 * 60 * 60_000;

/** Most pods take a step within this time, so their events are not worth a lookup before. */
const WATCHED_LOOKUP_MS = 30_000;
/** The delay for a single evaluation is shorter: a user is waiting for the cause, and the lookup is not repeated. */
const SINGLE_LOOKUP_MS = 10_000;

/** When to read the events of a pod that has waited since this wall time. */
export function lookupFrom(sinceMs: number, { isOnce }: Pick<ClusterView, "isOnce">): number {
  return sinceMs + (isOnce ? SINGLE_LOOKUP_MS : WATCHED_LOOKUP_MS);
}

/** Adding a node with GPUs, or pulling an image of many gigabytes, can take this long. */
export const SLOW_WORK_MS: number = 45 * 60_000;

/** Time to start a container after its image is pulled. */
const AFTER_PULL_MS = 5 * 60_000;

/** The clock of a node may be ahead by this much. An event from further in the future proves no progress. */
const MAX_SKEW_MS = 5 * 60_000;

/** Reasons with which Cluster Autoscaler and Karpenter announce a node. */
const NODE_ANNOUNCED: ReadonlySet<string | undefined> = new Set(["TriggeredScaleUp", "Nominated"]);

/** Sorts events, with those without a time last. */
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

/** Returns a message without what changes with every attempt or says nothing. Safe to print. */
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
  return starts.length > 0 ? slowWork(Math.min(...starts), SLOW_WORK_MS, now) : {};
}

/** Allows time for an image that the kubelet pulls, or has just pulled. `pull` is the event of a pull that has not ended. */
export function imagePullWork(pull: DeepReadonly<Event> | undefined, events: EventList, now: number): SlowWork {
  const pulled = events.filter(({ reason }) => reason === "Pulled");
  const starts = (pull ? [pull] : pulled).flatMap((event) => firstSeen(event)?.sinceMs ?? []);
  return starts.length > 0 ? slowWork(Math.max(...starts), pull ? SLOW_WORK_MS : AFTER_PULL_MS, now) : {};
}

function slowWork(startMs: number, ms: number, now: number): SlowWork {
  return startMs - MAX_SKEW_MS > now ? { untilMs: startMs - MAX_SKEW_MS } : { pendingUntilMs: startMs + ms };
}
