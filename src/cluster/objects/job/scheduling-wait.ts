// Tells a pod that is waiting its turn from one that will never be scheduled.
//
// An operator starts 50 Jobs on a cluster with room for five. Most of their pods are unschedulable for a long time, but
// the queue is moving. If earlier Jobs also waited and then got a node, we keep the finding pending until the queue has
// stood still for twice the usual wait.
import type { Condition, DeepReadonly, Job, Pod } from "../../../library/kube/index.ts";
import type { RawFinding } from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { byOldest, createdMs, hasStarted } from "./job.ts";
import { ListMemo } from "./list-memo.ts";
import { durationsOf, historyOfSiblings, siblingsOf } from "./run-history.ts";

/** Scheduler messages that mean a lack of room. Only then will another pod's end free up a place. */
const LACKS_ROOM = /Insufficient |Too many pods/;

/** How many earlier Jobs we take the usual wait from. It's small because the finding then depends on all their pods. */
const MAX_AHEAD = 10;

/** A pod that was scheduled sooner has not waited for room. */
const MIN_WAIT_MS = 60_000;

/** A pod may wait this many times as long as usual. */
const FACTOR = 2;

/** The longest wait that is excused, unless runs take longer. A long wait during an outage must not excuse the next one. */
const MAX_STANDSTILL_MS = 60 * 60_000;

/**
 * Extends how long an unschedulable pod's finding stays pending, if its earlier siblings also waited and got a node.
 * Later Jobs don't count, because they could keep overtaking a pod that fits on no node. `other` has the finding's
 * times so far.
 */
export function allowForQueue(
  job: DeepReadonly<Job>,
  { condition, sinceMs }: { readonly condition: DeepReadonly<Condition>; readonly sinceMs: number },
  cluster: ClusterView,
  other: Pick<RawFinding, "pendingUntilMs" | "untilMs">,
): Pick<RawFinding, "pendingUntilMs" | "untilMs"> {
  if (!LACKS_ROOM.test(condition.message ?? "")) return other;
  const waits = startedBefore(job, cluster)
    .flatMap(({ metadata }) => cluster.podsOf(metadata.uid))
    .filter(hasWaitedForRoom)
    .map(schedulingWait);
  const usual = durationsOf(waits.map(({ ms }) => ms));
  if (!usual) return other;
  const movedMs = waits.reduce((latest, { endMs }) => Math.max(latest, endMs), sinceMs);
  const limitMs = Math.max(MAX_STANDSTILL_MS, historyOfSiblings(job, cluster).durations?.p95Ms ?? 0);
  const turnMs = movedMs + Math.min(FACTOR * usual.usualMs, limitMs);
  return { ...other, pendingUntilMs: Math.max(turnMs, other.pendingUntilMs ?? turnMs) };
}

/** The siblings that have started, oldest first. Memoized because every waiting sibling needs the same list. */
const started: ListMemo<DeepReadonly<Job>, readonly DeepReadonly<Job>[]> = new ListMemo();

function startedBefore(job: DeepReadonly<Job>, cluster: ClusterView): readonly DeepReadonly<Job>[] {
  const siblings = siblingsOf(job, cluster);
  const sorted = started.get(siblings, () => siblings.filter(hasStarted).sort(byOldest));
  const own = createdMs(job);
  const end = sorted.findLastIndex((other) => createdMs(other) <= own) + 1;
  return sorted.slice(Math.max(0, end - MAX_AHEAD), end).filter(({ metadata }) => metadata.uid !== job.metadata.uid);
}

export function hasWaitedForRoom(pod: DeepReadonly<Pod>): boolean {
  return schedulingWait(pod).ms >= MIN_WAIT_MS;
}

/** How long the pod waited for a node, and until when. NaN unless it has one. */
function schedulingWait({ metadata, status }: DeepReadonly<Pod>): { readonly ms: number; readonly endMs: number } {
  const scheduled = status.conditions?.find((one) => one.type === "PodScheduled" && one.status === "True");
  const endMs = Date.parse(scheduled?.lastTransitionTime ?? "");
  return { ms: endMs - Date.parse(metadata.creationTimestamp ?? ""), endMs };
}
