// Finds the events about a Job and its pods, and reads from them why the Job failed.
//
// When a Job hits its deadline while its pod can't mount a volume, the Job controller deletes the pod, and only the
// pod's events still say what went wrong. They don't refer to the Job, so we match them by name: the pods of `backup`
// are called `backup-x7k2p`, or `backup-3-x7k2p` if the Job is indexed.
import type { DeepReadonly, Event, Job } from "../../../library/kube/index.ts";
import { quoted } from "../../findings/index.ts";
import { NO_VICTIMS } from "../causes/scheduling.ts";
import type { FailureEvent } from "../cluster/cluster-view.ts";
import { isEviction } from "../pod/timeline-entries.ts";
import { podTimeline, whyKilled } from "../pod/timeline.ts";
import { createdMs, finishedSince } from "./job.ts";
import { type EventList, firstMs, gistOf, lastMs, latestFirst } from "../pod/events.ts";

/** All events about a Job and its pods arrive within this time after it has finished. */
export const EVENTS_SETTLE_MS: number = 2 * 60_000;

/** Most events have one of these reasons, which explain no failure. */
export const ROUTINE_REASONS: readonly string[] = ["Scheduled", "Pulling", "Pulled", "Created"];

/** The API server ends a generated name with five characters, and shortens the rest to 58. */
const SUFFIX_LENGTH = 5;
const MAX_PREFIX_LENGTH = 58;

/** Every pod's name starts with at least this many characters of its Job's name, even after truncation. */
const STEM_LENGTH = 48;

/** Returns the stem: the prefix that a Job's name shares with those of its pods. Other Jobs may have the same stem. */
export function stemOf(name: string): string {
  return name.slice(0, STEM_LENGTH).replace(/[-\d]+$/, "");
}

/** Returns the stem of the Job that a pod with this name would have. */
export function stemOfPod(name: string): string {
  return stemOf(name.slice(0, -SUFFIX_LENGTH));
}

/** Returns the stem of the Job that an event may be about. Undefined for routine events and other kinds. */
export function stemOfEvent({ involvedObject, reason = "" }: DeepReadonly<Event>): string | undefined {
  const { kind, name = "" } = involvedObject ?? {};
  if (ROUTINE_REASONS.includes(reason)) return undefined;
  if (kind === "Pod") return stemOfPod(name);
  return kind === "Job" ? stemOf(name) : undefined;
}

/** Returns the index of the pod with this name, "" if its Job has no indexes, or undefined if the name does not fit the Job. */
function indexOf({ metadata: { name }, spec }: DeepReadonly<Job>, pod: string): string | undefined {
  const prefix = pod.slice(0, -SUFFIX_LENGTH);
  if (spec.completionMode !== "Indexed") return prefix === `${name}-`.slice(0, MAX_PREFIX_LENGTH) ? "" : undefined;
  const [ending = "", index] = /-(\d+)-$/.exec(prefix) ?? [];
  return prefix === name.slice(0, MAX_PREFIX_LENGTH - ending.length) + ending ? index : undefined;
}

/** Thousands of Jobs may have the same stem, and so read the same list. An entry lives only as long as its list. */
const groupedEvents: WeakMap<EventList, ReadonlyMap<string, EventList>> = new WeakMap();

/** The possible lengths of the `-INDEX-` part of a pod's name: one to ten digits, plus two dashes. */
const INDEX_LENGTHS: readonly number[] = Array.from({ length: 10 }, (_, digits) => digits + 3);

function groupEvents(events: EventList): ReadonlyMap<string, EventList> {
  return groupedEvents.getOrInsertComputed(events, () => {
    const groupsOfList = new Map<string, DeepReadonly<Event>[]>();
    for (const event of events)
      for (const key of groupKeys(event)) groupsOfList.getOrInsertComputed(key, () => []).push(event);
    return groupsOfList;
  });
}

/** Returns those of the events that may be about the Job or its pods. */
function findCandidates({ metadata: { name, uid }, spec }: DeepReadonly<Job>, events: EventList): EventList {
  const groups = groupEvents(events);
  const prefixes =
    spec.completionMode === "Indexed"
      ? new Set(INDEX_LENGTHS.map((length) => `${name.slice(0, MAX_PREFIX_LENGTH - length)}-*-`))
      : [`${name}-`.slice(0, MAX_PREFIX_LENGTH)];
  return [uid, ...prefixes].flatMap((key) => groups.get(key) ?? []);
}

/** Returns the keys to index an event by: the prefix of a pod's name, also with `*` for what may be an index, or a Job's UID and name. */
function groupKeys({ involvedObject: about }: DeepReadonly<Event>): Iterable<string> {
  if (about?.kind !== "Pod") return [about?.uid ?? "", `Job ${about?.name}`];
  const prefix = (about.name ?? "").slice(0, -SUFFIX_LENGTH);
  return new Set([prefix, prefix.replace(/-\d+-$/, "-*-")]);
}

/** Returns the events about a Job's pods, newest first. Timestamps rule out those of another Job with the same name. */
function podEventsOf(job: DeepReadonly<Job>, events: EventList): EventList {
  const untilMs = (finishedSince(job)?.sinceMs ?? Number.POSITIVE_INFINITY) + EVENTS_SETTLE_MS;
  return findCandidates(job, events)
    .filter(({ involvedObject: about }) => about?.kind === "Pod" && indexOf(job, about.name ?? "") !== undefined)
    .filter((event) => firstMs(event) >= createdMs(job) && firstMs(event) <= untilMs)
    .toSorted(latestFirst);
}

function podOf({ involvedObject }: DeepReadonly<Event>): string {
  return involvedObject?.name ?? "";
}

/** Returns the events about Jobs with the name of this one, also earlier Jobs. */
export function eventsOfName({ metadata: { name } }: DeepReadonly<Job>, events: EventList): EventList {
  return groupEvents(events).get(`Job ${name}`) ?? [];
}

/** Returns the last eviction of each pod after `fromMs`, the latest first, by the index of the pod. */
export function evictionsOf(
  job: DeepReadonly<Job>,
  events: EventList,
  fromMs: number,
): ReadonlyMap<string | undefined, EventList> {
  const byPod = Map.groupBy(
    podEventsOf(job, events).filter((event) => isEviction(event) && lastMs(event) > fromMs),
    podOf,
  );
  const evictions = [...byPod.values()].flatMap((onePodEvents) => onePodEvents.slice(0, 1));
  return Map.groupBy(evictions, (event) => indexOf(job, podOf(event)));
}

/** Returns the event that explains the end of a failed Job's last pod or, if no event is about a pod, why none was created. */
export function findFailureEvent(job: DeepReadonly<Job>, events: EventList): FailureEvent | undefined {
  const podEvents = podEventsOf(job, events);
  const [latest] = podEvents;
  if (!latest) {
    const rejections = findCandidates(job, events).filter(({ involvedObject, reason }) => {
      return involvedObject?.uid === job.metadata.uid && reason === "FailedCreate";
    });
    return toFailureEvent("notCreated", rejections.toSorted(latestFirst)[0]);
  }
  const onePodEvents = podEvents.filter((event) => podOf(event) === podOf(latest));
  const timeline = podTimeline(undefined, onePodEvents);
  const kill = onePodEvents.find(({ reason }) => reason === "Killing");
  // The kubelet reports `Killing` only for a container that runs.
  const obstacle = kill
    ? undefined
    : timeline.open.find(({ step, reason }) => step !== undefined && reason !== "BackOff");
  return (
    toFailureEvent("evicted", onePodEvents.find(isEviction)) ??
    toFailureEvent("notStarted", obstacle?.event) ??
    toFailureEvent("killed", whyKilled(timeline, "")?.event) ??
    findUnfinishedInit(onePodEvents) ??
    toFailureEvent(
      "deleted",
      onePodEvents.find((event) => isDeletionByOthers(event, job, events)),
    )
  );
}

/** Whether the kubelet has stopped a main container, although the Job controller has not deleted the pod. */
function isDeletionByOthers(event: DeepReadonly<Event>, job: DeepReadonly<Job>, events: EventList): boolean {
  if (event.reason !== "Killing" || !event.involvedObject?.fieldPath?.startsWith("spec.containers")) return false;
  return !eventsOfName(job, events).some(
    ({ reason, message }) => reason === "SuccessfulDelete" && message?.includes(podOf(event)),
  );
}

/**
 * Detects a pod that was killed during initialization. The kubelet only reports `Killing` for running containers, so if
 * the only one is an init container, the real work never began.
 */
function findUnfinishedInit(events: EventList): FailureEvent | undefined {
  const stopped = events.filter(({ reason }) => reason === "Killing");
  const paths = events.map(({ involvedObject }) => involvedObject?.fieldPath ?? "");
  const [, name] = /^spec\.initContainers\{(.+)\}$/.exec(stopped[0]?.involvedObject?.fieldPath ?? "") ?? [];
  if (name === undefined || stopped.length > 1 || paths.some((path) => path.startsWith("spec.containers")))
    return undefined;
  return toFailureEvent("notStarted", {
    ...(stopped[0] as DeepReadonly<Event>),
    message: `init container ${name} had not finished`,
  });
}

function toFailureEvent(fate: FailureEvent["fate"], event: DeepReadonly<Event> | undefined): FailureEvent | undefined {
  return (
    event && {
      fate,
      about: quoted(podOf(event)),
      reason: quoted(event.reason),
      message: gistOf(event.message?.replace(NO_VICTIMS, "")),
    }
  );
}
