// Reports a Job whose pods keep being evicted without that counting as a failure.
//
// Suppose that an autoscaler drains a node every 15 minutes, and the Job's `podFailurePolicy` ignores disruptions. An
// hour-long task then never finishes, and the status shows nothing. So we count eviction events within the last hour,
// and the finding ends when too few remain in that window.
import { type DeepReadonly, type Event, isFinishedPod, type Job } from "../../library/kube/index.ts";
import {
  changes,
  firstLines,
  identifier,
  kubectl,
  type NextStep,
  OBSERVED,
  quoted,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  eventLine,
  evictionsOf,
  gistOf,
  lastMs,
  remedyForEviction,
  startedSince,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** How far back we count evictions. It's how long the API server keeps events by default. */
const WINDOW_MS = 60 * 60_000;

/** Evictions per index or parallel pod that make a loop. One or two are normal. */
const MIN_EVICTIONS = 3;

/** A pod created later than this after the Job's start is taken for a replacement. */
const FIRST_PODS_MS = 2 * 60_000;

export const evictionLoop: Check<Job> = {
  id: "eviction-loop",
  title: "Pods keep being evicted",
  description: "A Job's pods keep being evicted, and its `podFailurePolicy` lets it start over each time.",
  detects:
    "The Job has a `podFailurePolicy`, and events show repeated evictions within an hour: three for one index, or three times the number of parallel pods.",
  healthyCase: "A pod was evicted once or twice, and its replacement is running.",
  explanation:
    "An ignored eviction does not count toward `backoffLimit`, so the Job does not fail, and its status does not show the eviction. Work without checkpoints never finishes if it takes longer than the time between two evictions. Stalewatch can't see checkpoints, so it only warns once the evictions have gone on for two hours.",
  remedy: [
    "Read the events to see what is evicting the pods.",
    'Protect the pods with the annotation `karpenter.sh/do-not-disrupt: "true"` or `cluster-autoscaler.kubernetes.io/safe-to-evict: "false"`, or with a higher priority.',
    "Save checkpoints, so that a new pod can resume the work.",
  ],
  thresholds: { ...warningAfter(2 * WINDOW_MS), infoMs: 0 },
  sources: ["https://kubernetes.io/docs/tasks/job/pod-failure-policy/"],
  reasons: { EvictedRepeatedly: "its pods keep being evicted" },
  evaluate(job, cluster, now) {
    if (now >= findLastReplacement(job, cluster) + WINDOW_MS) return undefined;
    const recent = evictionsOf(job, cluster.eventsOfRun(job) ?? [], now - WINDOW_MS);
    const [[index, evictions] = ["", []]] = [...recent].toSorted((a, b) => b[1].length - a[1].length);
    const [latest, oldest] = [evictions[0], evictions.at(-1)];
    const needed = MIN_EVICTIONS * (index ? 1 : (job.spec.parallelism ?? 1));
    // Events expire, so only our own memory shows that the loop is older than the window. One eviction less is just its edge.
    const seenMs = evictions.length >= needed - 1 ? cluster.seenSince(job, "eviction loop", "", now) : now;
    if (!latest || !oldest || evictions.length < needed) return undefined;
    return {
      reason: "EvictedRepeatedly",
      ...(seenMs < lastMs(oldest)
        ? { sinceMs: seenMs, sinceSource: OBSERVED }
        : { sinceMs: lastMs(oldest), sinceSource: `event ${quoted(oldest.reason)}` }),
      untilMs: lastMs(oldest) + WINDOW_MS,
      message: `${index ? `The pod for index ${index} was` : "Pods were"} evicted ${evictions.length} times within an hour, and the work restarts each time: ${gistOf(latest.message)}`,
      sharedText: gistOf(latest.message),
      evidence: firstLines(evictions.map((event) => `Pod ${quoted(event.involvedObject?.name)}: ${eventLine(event)}`)),
      next: [
        {
          text: "Find out what is evicting the pods.",
          command: kubectl(job)`get events --field-selector reason=${identifier(latest.reason ?? "")}`,
        },
        chooseProtection(job, latest),
        { text: "Save checkpoints, so that a new pod can resume the work." },
      ],
    };
  },
};

/**
 * Returns the step that prevents more evictions. Karpenter and Cluster Autoscaler spare a running pod as soon as it has
 * their annotation.
 */
function chooseProtection(job: DeepReadonly<Job>, { reason, message = "" }: DeepReadonly<Event>): NextStep {
  const annotation =
    reason === "ScaleDown"
      ? "cluster-autoscaler.kubernetes.io/safe-to-evict=false"
      : /^Evicted pod\b/.test(message) && "karpenter.sh/do-not-disrupt=true";
  return annotation ? changes.protectPods(job, annotation) : { text: remedyForEviction({ message }, { job }) };
}

/** Returns when a pod was last stopped or replaced, or -Infinity. Without a recent one, the events are not worth a lookup. */
function findLastReplacement(job: DeepReadonly<Job>, cluster: ClusterView): number {
  const { podFailurePolicy, parallelism = 1, completions = parallelism } = job.spec;
  if (!podFailurePolicy) return Number.NEGATIVE_INFINITY;
  const failure = cluster.lastFailureOf(job.metadata.uid);
  const lateMs = (startedSince(job)?.sinceMs ?? 0) + FIRST_PODS_MS;
  // With more completions than parallel pods, late pods are normal.
  const late = (completions > parallelism ? [] : cluster.podsOf(job.metadata.uid))
    .filter((pod) => !isFinishedPod(pod))
    .map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? ""))
    .filter((ms) => ms > lateMs);
  return late.reduce((a, b) => Math.max(a, b), failure?.stopped ? failure.atMs : Number.NEGATIVE_INFINITY);
}
