import { getOrCreate } from "../../../runtime/base/index.ts";
import type { DeepReadonly, Event, Job } from "../../../runtime/kube/index.ts";
import { firstSeen, quoted } from "../../findings/index.ts";
import type { LastWords } from "../cluster/cluster-view.ts";
import { explainsExit } from "../pod/container-exit.ts";
import { createdMs, finishedSince } from "./job.ts";
import { gistOf, lastMs, latestFirst } from "../pod/events.ts";

type Events = readonly DeepReadonly<Event>[];

/** Events about a finished Job and its pods have arrived by then. */
export const EVENTS_SETTLE_MS: number = 2 * 60_000;

/** Most events have one of these reasons, which explain no failure. */
export const ROUTINE_REASONS: readonly string[] = ["Scheduled", "Pulling", "Pulled", "Created", "SuccessfulCreate"];

/** The API server ends a generated name with five characters, and shortens the rest to 58. */
const SUFFIX_LENGTH = 5;
const MAX_PREFIX_LENGTH = 58;

/** The name of each pod begins with at least this much of its Job's name. */
const STEM_LENGTH = 48;

/** Returns what the name of a Job shares with those of its pods. Other Jobs may have the same stem. */
export function stemOf(name: string): string {
  return name.slice(0, STEM_LENGTH).replace(/[-\d]+$/, "");
}

/** Returns the stem of the Job that an event may be about. A deleted pod leaves only its name. */
export function stemOfEvent({ involvedObject, reason = "" }: DeepReadonly<Event>): string | undefined {
  const { kind, name = "" } = involvedObject ?? {};
  if (ROUTINE_REASONS.includes(reason)) return undefined;
  if (kind === "Pod") return stemOf(name.slice(0, -SUFFIX_LENGTH));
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
const groupedEvents: WeakMap<Events, ReadonlyMap<string, Events>> = new WeakMap();

/** The longest index has ten digits, and a dash on each side. */
const INDEX_LENGTHS: readonly number[] = Array.from({ length: 10 }, (_, digits) => digits + 3);

/** Returns those of the events that may be about the Job or its pods. */
function candidatesOf({ metadata: { name, uid }, spec }: DeepReadonly<Job>, events: Events): Events {
  const groups = getOrCreate(groupedEvents, events, () => {
    const groupsOfList = new Map<string, DeepReadonly<Event>[]>();
    for (const event of events) for (const key of groupsOf(event)) getOrCreate(groupsOfList, key, () => []).push(event);
    return groupsOfList;
  });
  const prefixes =
    spec.completionMode === "Indexed"
      ? new Set(INDEX_LENGTHS.map((length) => `${name.slice(0, MAX_PREFIX_LENGTH - length)}-*-`))
      : [`${name}-`.slice(0, MAX_PREFIX_LENGTH)];
  return [uid, ...prefixes].flatMap((key) => groups.get(key) ?? []);
}

/** For a pod, the prefix of its name, also with `*` for what may be an index. For other objects, their UID. */
function groupsOf({ involvedObject: about }: DeepReadonly<Event>): Iterable<string> {
  if (about?.kind !== "Pod") return [about?.uid ?? ""];
  const prefix = (about.name ?? "").slice(0, -SUFFIX_LENGTH);
  return new Set([prefix, prefix.replace(/-\d+-$/, "-*-")]);
}

/** Returns the events about the pods of a Job, the latest first. Times tell them from those of another Job with the same name. */
function podEventsOf(job: DeepReadonly<Job>, events: Events): Events {
  const untilMs = (finishedSince(job)?.sinceMs ?? Number.POSITIVE_INFINITY) + EVENTS_SETTLE_MS;
  return candidatesOf(job, events)
    .filter(({ involvedObject: about }) => about?.kind === "Pod" && indexOf(job, about.name ?? "") !== undefined)
    .filter((event) => firstMs(event) >= createdMs(job) && firstMs(event) <= untilMs)
    .toSorted(latestFirst);
}

function firstMs(event: DeepReadonly<Event>): number {
  return firstSeen(event)?.sinceMs ?? lastMs(event);
}

function podOf({ involvedObject }: DeepReadonly<Event>): string {
  return involvedObject?.name ?? "";
}

/** Of the kubelet and Karpenter, Cluster Autoscaler, the scheduler, the taint manager, and the vertical autoscaler. */
const EVICTED = /^(?:Evicted|ScaleDown|Preempted|Preempting|TaintManagerEviction|EvictedByVPA)$/;

function isEviction({ reason = "", message = "" }: DeepReadonly<Event>): boolean {
  return EVICTED.test(reason) && !message.startsWith("Cancelling");
}

/** Returns the last eviction of each pod after `fromMs`, the latest first, by the index of the pod. */
export function evictionsOf(
  job: DeepReadonly<Job>,
  events: Events,
  fromMs: number,
): ReadonlyMap<string | undefined, Events> {
  const byPod = Map.groupBy(
    podEventsOf(job, events).filter((event) => isEviction(event) && lastMs(event) > fromMs),
    podOf,
  );
  const evictions = [...byPod.values()].flatMap((ofPod) => ofPod.slice(0, 1));
  return Map.groupBy(evictions, (event) => indexOf(job, podOf(event)));
}

/** Returns what the events say about the last pod of a failed Job. */
export function lastWordsIn(job: DeepReadonly<Job>, events: Events): LastWords | undefined {
  const ofPods = podEventsOf(job, events);
  const [latest] = ofPods;
  if (!latest) {
    const rejections = candidatesOf(job, events).filter(({ involvedObject, reason }) => {
      return involvedObject?.uid === job.metadata.uid && reason === "FailedCreate";
    });
    return wordsOf("notCreated", rejections.toSorted(latestFirst)[0]);
  }
  const ofPod = ofPods.filter((event) => podOf(event) === podOf(latest));
  return (
    wordsOf("evicted", ofPod.find(isEviction)) ??
    wordsOf("notStarted", startProblemIn(ofPod)) ??
    wordsOf(
      "killed",
      ofPod.find((event) => event.reason === "Killing" && explainsExit(event)),
    ) ??
    unfinishedInit(ofPod)
  );
}

/** The kubelet stops what runs. If that is only one init container, the work has never begun. */
function unfinishedInit(events: Events): LastWords | undefined {
  const stopped = events.filter(({ reason }) => reason === "Killing");
  const paths = events.map(({ involvedObject }) => involvedObject?.fieldPath ?? "");
  const [, name] = /^spec\.initContainers\{(.+)\}$/.exec(stopped[0]?.involvedObject?.fieldPath ?? "") ?? [];
  if (name === undefined || stopped.length > 1 || paths.some((path) => path.startsWith("spec.containers")))
    return undefined;
  return wordsOf("notStarted", {
    ...(stopped[0] as DeepReadonly<Event>),
    message: `init container ${name} had not finished`,
  });
}

/** Such as `FailedScheduling`, `FailedMount`, and `Failed` for an image. */
const START_PROBLEM = /^Failed(?!KillPod|PreStopHook)|^(?:NetworkNotReady|InspectFailed|ErrImageNeverPull)$/;

/** The kubelet repeats these after the event that gives the reason. */
const FOLLOW_UP = /^Error: (?:ErrImagePull|ImagePullBackOff)$|^Unable to attach or mount volumes/;

/** Expects the events of one pod, the latest first. The kubelet reports `Killing` only for a container that runs. */
function startProblemIn(events: Events): DeepReadonly<Event> | undefined {
  if (events.some(({ reason }) => reason === "Killing")) return undefined;
  const started = events.find(({ reason }) => reason === "Started");
  const problems = events.filter((event) => {
    const isProblem = START_PROBLEM.test(event.reason ?? "");
    return isProblem && (!started || (event.reason === "Failed" && lastMs(event) > lastMs(started)));
  });
  return problems.find(({ message = "" }) => !FOLLOW_UP.test(message)) ?? problems[0];
}

function wordsOf(fate: LastWords["fate"], event: DeepReadonly<Event> | undefined): LastWords | undefined {
  return event && { fate, about: quoted(podOf(event)), reason: quoted(event.reason), message: gistOf(event.message) };
}
