// Works out why the API server rejects a Job's pods.
//
// When a namespace is over its quota, a new Job simply has no pods, and its status doesn't say why. The only trace is
// the Job controller's `FailedCreate` events, so we classify their messages. Nothing is remembered here: a rejection
// ends when a pod is created, or when its events are gone.
import { type DeepReadonly, type Event, isFinishedPod, type Job } from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import {
  bySince,
  firstSeen,
  lastSeen,
  latestOf,
  type NextStep,
  quoted,
  type RawFinding,
  rfc3339,
  shell,
  type Since,
  pickSince,
} from "../../findings/index.ts";
import { wantedPods } from "./indexes.ts";
import { startedSince } from "./job.ts";
import { endOf, hasUnfinishedPods, podCreated } from "../pod/pod.ts";

/** What in the API server rejects a pod. */
type RejectedBy =
  | "quota"
  | "webhookFailed"
  | "webhookDenied"
  | "policy"
  | "podSecurity"
  | "limitRange"
  | "serviceAccount"
  | "forbidden"
  /** No rule rejected the pod. The request failed for another reason, such as a timeout. */
  | "other";

/** Why the API server rejects the pods of a Job, according to the Job's `FailedCreate` events. */
export interface PodRejection extends Since {
  readonly by: RejectedBy;
  /** Name of the quota, webhook, policy, level or ServiceAccount. Empty if the event has none. Not safe to print. */
  readonly name: string;
  /** Message of the latest event. Not safe to print. */
  readonly text: string;
  /** What the rule or the API server said, without the pod's name and the rule's own. Not safe to print. */
  readonly words: string;
  readonly times: number;
  readonly last: Since;
  /** When the next event is overdue, wall time in milliseconds. Undefined if it already is. */
  readonly untilMs: number | undefined;
}

/** The fields that all findings about a rejection share. */
export function rejectionFacts(rejection: PodRejection): Pick<RawFinding, keyof Since | "untilMs" | "evidence"> {
  const { untilMs, last } = rejection;
  const line = rejectionLine(rejection);
  if (untilMs !== undefined) return { ...pickSince(rejection), untilMs, evidence: [line] };
  return { ...pickSince(rejection), evidence: [line, `No event shows an attempt after ${rfc3339(last.sinceMs)}`] };
}

export function rejectionLine({ text, times }: PodRejection): string {
  return `Event FailedCreate (${times} times): ${quoted(text)}`;
}

/**
 * Returns why the Job's pods are being rejected now. A denial, as by a quota, holds until a pod is created. An error,
 * such as a webhook timeout, may be transient, so it only holds while new events keep repeating it.
 */
export function rejectionOf(job: DeepReadonly<Job>, cluster: ClusterView, now: number): PodRejection | undefined {
  const rejection = lastRejectionOf(job, cluster, now);
  if (!rejection || rejection.untilMs !== undefined) return rejection;
  const isFailure = rejection.by === "webhookFailed" || rejection.by === "other";
  return isFailure || job.spec.parallelism === 0 ? undefined : rejection;
}

/**
 * Returns why the last attempt to create a pod failed, however long ago. Its age counts from its first event after the last pod was
 * created. Returns undefined if the Job has all its pods.
 */
export function lastRejectionOf(job: DeepReadonly<Job>, cluster: ClusterView, now: number): PodRejection | undefined {
  const attempts = createAttempts(job, cluster, now) ?? [];
  const created = latestOf(
    startedSince(job),
    ...attempts.filter(({ reason }) => reason === "SuccessfulCreate").map(lastSeen),
    ...cluster.podsOf(job.metadata.uid).map(podCreated),
  );
  const rejections = attempts.flatMap((event) => {
    const last = lastSeen(event) ?? created;
    const first = latestOf(firstSeen(event), created);
    if (event.reason !== "FailedCreate" || !last || !first || last.sinceMs < (created?.sinceMs ?? 0)) return [];
    const text = event.message ?? "";
    return { ...rejectedBy(text), text, first, last, times: event.series?.count ?? event.count ?? 1 };
  });
  const [latest] = rejections.toSorted((a, b) => bySince(b.last, a.last) || (a.text < b.text ? -1 : 1));
  if (!latest) return undefined;
  const { by, name, text, words, first, last } = latest;
  const same = rejections.filter((other) => other.by === by && other.name === name);
  const [oldest = first] = same.map((other) => other.first).toSorted(bySince);
  const overdueMs = last.sinceMs + MAX_EVENT_GAP_MS + 1;
  const times = same.reduce((sum, other) => sum + other.times, 0);
  return { by, name, text, words, times, last, untilMs: now < overdueMs ? overdueMs : undefined, ...oldest };
}

/**
 * After this long without an event, we no longer assume that attempts are still failing. The Job controller retries at
 * least once a minute, but after 25 events about an object, client-go only records one every five minutes.
 */
const MAX_EVENT_GAP_MS = 15 * 60_000;

/** The earliest match in the message wins, because the rest may be arbitrary text from a webhook. */
const PATTERNS: Readonly<Record<Exclude<RejectedBy, "forbidden" | "other">, RegExp>> = {
  quota: /(?:exceeded|failed|status unknown for) quota: ([^\s,:]+)|insufficient quota/,
  webhookFailed: /failed calling webhook "([^"]+)"/,
  webhookDenied: /admission webhook "([^"]+)" denied the request/,
  policy: /[Pp]olicy ['"]([^'"]+)['"] (?:with binding ['"][^'"]*['"] )?denied request/,
  podSecurity: /violates PodSecurity "([^"]+)"/,
  // The API server has accepted the template, so a limit below the request was added to the pod.
  limitRange:
    /(?:(?:maximum|minimum) \S+ usage|max limit to request ratio) per (Pod|Container)|must be less than or equal to \S+ limit/,
  serviceAccount: /error looking up service account [^\s/]+\/([^\s:]+):/,
};

/** What the event recorder, the Job controller and the API server put before every reason. */
const PREFIX =
  /^(?:\(combined from similar events\): )?(?:Error creating: )?(?:[Pp]ods? (?:"[^"]*" )?is (?:forbidden|invalid): )?/;

export function rejectedBy(text: string): Pick<PodRejection, "by" | "name" | "words"> {
  const matches = Object.entries(PATTERNS).flatMap(([by, pattern]) => {
    const match = pattern.exec(text);
    return match ? { by: by as RejectedBy, match } : [];
  });
  const [first] = matches.toSorted((a, b) => a.match.index - b.match.index);
  const whole = text.replace(PREFIX, "");
  if (!first) return { by: / is (?:forbidden|invalid): /.test(text) ? "forbidden" : "other", name: "", words: whole };
  const { by, match } = first;
  const [intro, name = ""] = match;
  // These patterns match a part of the reason.
  const isReason = by === "limitRange" || name === "";
  return { by, name, words: isReason ? whole : text.slice(match.index + intro.length).replace(/^[:,\s]+/, "") };
}

/** A step that describes the quota, or all quotas of the namespace if `quota` is empty. */
export function readQuota(namespace: string, quota: string): NextStep {
  const all = shell`kubectl -n ${namespace} describe resourcequota`;
  return { text: "Compare the quota's limits with its usage.", command: quota ? all + shell` ${quota}` : all };
}

export function quotaCause(namespace: string, quota: string): Pick<RawFinding, "cause"> {
  return quota ? { cause: `quota ${quoted(namespace)}/${quoted(quota)}` } : {};
}

/** Returns the violations in a message of Pod Security, without the explanation that follows each in parentheses. */
export function violations(words: string): string {
  return words.replaceAll(/ \([^()]*\)/g, "");
}

/** Returns the resources in a quota's `must specify limits.cpu for: a,b; requests.cpu for: a`. Older versions name no containers. */
export function requiredResources(words: string): string | undefined {
  return /^must specify (.+)/
    .exec(words)?.[1]
    ?.replaceAll(/ for: [^;]*/g, "")
    .split(/[;,] ?/)
    .join(", ");
}

/** A healthy Job has its pods within a second or two, so we wait this long before looking up its events. */
const LOOKUP_AFTER_MS = 30_000;

/** Whether some pods run or may still start, and the Job wants more. */
export function lacksSomePods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  return missingPods(job) > 0 && (job.status.active ?? 0) > 0 && hasUnfinishedPods(job, cluster);
}

function missingPods(job: DeepReadonly<Job>): number {
  const { active = 0, terminating = 0 } = job.status;
  return wantedPods(job) - active - terminating;
}

/** Returns when to look up the events of a Job that lacks pods, or undefined if it has all. */
export function attemptsFrom(job: DeepReadonly<Job>, cluster: ClusterView): number | undefined {
  if (lacksSomePods(job, cluster)) {
    const times = cluster.podsOf(job.metadata.uid).map((pod) => (isFinishedPod(pod) ? endOf(pod) : podCreated(pod)));
    return times.reduce((ms, since) => Math.max(ms, since?.sinceMs ?? 0), 0) + LOOKUP_AFTER_MS;
  }
  const hasPods = (job.status.active ?? 0) > 0 || hasUnfinishedPods(job, cluster);
  const started = hasPods ? undefined : startedSince(job);
  return started && started.sinceMs + LOOKUP_AFTER_MS;
}

/** Returns a sentence to put before the message of a rejection. Empty if the Job has no active pod. */
export function missingPodsClause(job: DeepReadonly<Job>): string {
  return job.status.active ? `Only ${job.status.active} of ${wantedPods(job)} pods exist. ` : "";
}

/** Returns events about successful and failed attempts to create pods. Undefined if they are not known. */
export function createAttempts(
  job: DeepReadonly<Job>,
  cluster: ClusterView,
  now: number,
): readonly DeepReadonly<Event>[] | undefined {
  const from = attemptsFrom(job, cluster);
  if (from === undefined || now < from) return undefined;
  return cluster.eventsAbout(job)?.filter(({ reason }) => reason === "FailedCreate" || reason === "SuccessfulCreate");
}
