import { compareText } from "../../../runtime/base/index.ts";
import type { Condition, DeepReadonly, Job, Pod } from "../../../runtime/kube/index.ts";
import type { RawFinding } from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { createdMs, hasStarted } from "./job.ts";
import { ListMemo } from "./list-memo.ts";
import { durationsOf, historyAround, siblingsOf } from "./run-history.ts";

/** Only a pod that lacks room gets its turn when another one ends. */
const LACKS_ROOM = /Insufficient |Too many pods/;

/** Enough for a usual wait. The finding depends on the pods of each. */
const MAX_AHEAD = 10;

/** A pod that was scheduled sooner has not waited for room. */
const MIN_WAIT_MS = 60_000;

/** Multiple of the usual wait. */
const FACTOR = 2;

/** A long wait during an outage must not excuse the next one. Only runs that take longer explain a longer standstill. */
const MAX_STANDSTILL_MS = 60 * 60_000;

/**
 * Adds to the finding of an unschedulable pod until when it is only waiting for its turn: earlier Jobs of its series have waited too, and
 * got a node. Later Jobs do not count, because they may overtake a pod that fits no node forever.
 */
export function movingLine(
  job: DeepReadonly<Job>,
  { condition, sinceMs }: { readonly condition: DeepReadonly<Condition>; readonly sinceMs: number },
  cluster: ClusterView,
  other: Pick<RawFinding, "pendingUntilMs" | "untilMs">,
): Pick<RawFinding, "pendingUntilMs" | "untilMs"> {
  if (!LACKS_ROOM.test(condition.message ?? "")) return other;
  const waits = startedBefore(job, cluster)
    .flatMap(({ metadata }) => cluster.podsOf(metadata.uid))
    .filter(hasWaitedForRoom)
    .map(waitOf);
  const usual = durationsOf(waits.map(({ ms }) => ms));
  if (!usual) return other;
  const movedMs = waits.reduce((latest, { endMs }) => Math.max(latest, endMs), sinceMs);
  const limitMs = Math.max(MAX_STANDSTILL_MS, historyAround(job, cluster).durations?.p95Ms ?? 0);
  const turnMs = movedMs + Math.min(FACTOR * usual.usualMs, limitMs);
  return { ...other, pendingUntilMs: Math.max(turnMs, other.pendingUntilMs ?? turnMs) };
}

/** All waiting Jobs of a series ask about the same list. The oldest first. */
const started: ListMemo<DeepReadonly<Job>, readonly DeepReadonly<Job>[]> = new ListMemo();

function startedBefore(job: DeepReadonly<Job>, cluster: ClusterView): readonly DeepReadonly<Job>[] {
  const siblings = siblingsOf(job, cluster);
  const sorted = started.get(siblings, () => siblings.filter(hasStarted).sort(byCreation));
  const own = createdMs(job);
  const end = sorted.findLastIndex((other) => createdMs(other) <= own) + 1;
  return sorted.slice(Math.max(0, end - MAX_AHEAD), end).filter(({ metadata }) => metadata.uid !== job.metadata.uid);
}

function byCreation({ metadata: a }: DeepReadonly<Job>, { metadata: b }: DeepReadonly<Job>): number {
  return compareText(a.creationTimestamp ?? "", b.creationTimestamp ?? "") || compareText(a.name, b.name);
}

export function hasWaitedForRoom(pod: DeepReadonly<Pod>): boolean {
  return waitOf(pod).ms >= MIN_WAIT_MS;
}

/** NaN unless the pod has a node. */
function waitOf({ metadata, status }: DeepReadonly<Pod>): { readonly ms: number; readonly endMs: number } {
  const scheduled = status.conditions?.find((one) => one.type === "PodScheduled" && one.status === "True");
  const endMs = Date.parse(scheduled?.lastTransitionTime ?? "");
  return { ms: endMs - Date.parse(metadata.creationTimestamp ?? ""), endMs };
}
