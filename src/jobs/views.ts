// Builds the JSON summary (view) of a Job, a CronJob or a pod that the user has named, whether or not it has a finding.
import { compareText } from "../library/base/index.ts";
import {
  controllerOf,
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  type KubeObject,
  type Pod,
  resources,
} from "../library/kube/index.ts";
import { countJobs, type Finding, firstLines, quoted, rfc3339 } from "../cluster/findings/index.ts";
import { masked } from "../formats/mask/index.ts";
import {
  byPodName,
  conditionOf,
  describeExit,
  exitOf,
  failedRunIn,
  failureOf,
  gistOf,
  historyOf,
  isFinishing,
  isSuspended,
  runningLogIn,
  runsOf,
  succeededLogIn,
  type TimelineEntry,
  podTimeline,
  timeOf,
  wantedPods,
  whyPodFailed,
} from "../cluster/objects/index.ts";
import type { ObjectSource } from "../cluster/sources/index.ts";
import type { CronJobView, JobView, PodView } from "./report.ts";
import { timelineOf } from "./evaluation/evaluate-object.ts";

export function jobViewOf(
  job: DeepReadonly<Job>,
  source: ObjectSource,
  findings: readonly Finding[],
  isUnread: (job: DeepReadonly<Job>) => boolean,
): JobView {
  const { counts } = countJobs([job], findings, isUnread);
  const [state] = Object.entries(counts).find(([, count]) => count > 0) as [JobView["state"], number];
  const known = { ...nameAndOwner(job), state };
  if (isUndecodable(job)) return { ...known, failure: null, pods: null, timeline: [] };
  const pods = source.podsOf(job.metadata.uid, known.namespace);
  const failure = conditionOf(job, "Failed") ?? conditionOf(job, "FailureTarget");
  const failures = failuresIn(pods);
  const { active = 0, succeeded = 0, failed = 0, failedIndexes } = job.status;
  const isOpen = !isFinishedJob(job) && !isFinishing(job);
  return {
    ...known,
    failure: [failure?.reason, masked(failure?.message ?? "")].filter(Boolean).join(": ") || null,
    ...(isOpen && openFieldsOf(job)),
    ...(failedIndexes && { failedIndexes }),
    ...(failures.length > 0 && { failures }),
    ...logField(job, pods),
    pods: { active, succeeded, failed },
    timeline: timelineOf(resources.jobs, job, { podsOf: () => pods }),
  };
}

function openFieldsOf(job: DeepReadonly<Job>): Pick<JobView, "suspended" | "wantedPods" | "hasLostLeader"> {
  if (isSuspended(job)) return { suspended: true };
  const { completedIndexes, active = 0 } = job.status;
  const { completions, successPolicy } = job.spec;
  const hasLostLeader = completedIndexes === "0" && active > 0 && active + 1 === completions && !successPolicy;
  return { wantedPods: wantedPods(job), ...(hasLostLeader && { hasLostLeader }) };
}

function logField(job: DeepReadonly<Job>, pods: readonly DeepReadonly<Pod>[]): Pick<JobView, "log"> {
  if (!conditionOf(job, "Failed", "FailureTarget"))
    return isFinishedJob(job) ? succeededLogIn(pods) : runningLogIn(pods);
  const [last] = pods.flatMap((pod) => failedRunIn(pod) ?? []).toSorted((a, b) => b.atMs - a.atMs);
  return last ? { log: last.log } : {};
}

/** `jobs` may include those of other owners. */
export function cronJobViewOf(cronJob: DeepReadonly<CronJob>, jobs: readonly DeepReadonly<Job>[]): CronJobView {
  const { metadata, spec, status } = cronJob;
  const own = jobs.filter((job) => !isUndecodable(job) && controllerOf(job)?.uid === metadata.uid);
  const { lastSuccessMs } = historyOf(runsOf(own), cronJob);
  return {
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    schedule: spec.schedule ?? "",
    timeZone: spec.timeZone ?? null,
    suspended: spec.suspend === true,
    lastScheduleAt: timeOf(status.lastScheduleTime),
    lastSuccessAt: Number.isFinite(lastSuccessMs) ? rfc3339(lastSuccessMs) : null,
  };
}

export function podViewOf(pod: DeepReadonly<Pod>, source: ObjectSource): PodView {
  const hasEvents = source.count(resources.events, []) !== undefined;
  if (isUndecodable(pod)) return { ...nameAndOwner(pod), phase: null, hasEvents, failures: [], story: [] };
  const events = hasEvents
    ? source.list(resources.events).filter(({ involvedObject }) => involvedObject?.uid === pod.metadata.uid)
    : [];
  const { entries } = podTimeline(pod, events);
  const told = new Set(entries.filter(({ event }) => event && event.type !== "Warning").map(keyOfEntry));
  const story = entries
    .filter((entry) => entry.event !== undefined || !told.has(keyOfEntry(entry)))
    // The kubelet reports the sandbox only after the containers, which would look out of order.
    .filter(({ event, step }) => event !== undefined || step !== "sandbox")
    .map((entry) => ({
      at: entry.atMs > 0 ? rfc3339(entry.atMs) : null,
      step: entry.step ?? null,
      text: entryText(entry),
    }));
  return { ...nameAndOwner(pod), phase: pod.status.phase ?? "Pending", hasEvents, failures: failuresIn([pod]), story };
}

function keyOfEntry({ reason, container }: TimelineEntry): string {
  return `${reason} ${container}`;
}

function entryText({ step, outcome, container, reason, message, event }: TimelineEntry): string {
  const count = event?.series?.count ?? event?.count ?? 1;
  const isNamed = container === "" || message.split(/[ ,]/).includes(container);
  const needsReason = outcome === "failed" || (step === "stop" && reason !== "Killing");
  return `${needsReason && reason ? `${quoted(reason)}: ` : ""}${gistOf(message)}${isNamed ? "" : ` (container ${quoted(container)})`}${count > 1 ? `, ${count} times` : ""}`;
}

function nameAndOwner(object: DeepReadonly<KubeObject>): Pick<JobView, "namespace" | "name" | "owner"> {
  const { namespace = "", name } = object.metadata;
  const owner = controllerOf(object);
  return { namespace, name, owner: owner ? { kind: owner.kind, name: owner.name } : null };
}

/** The newest pod first. */
function failuresIn(pods: readonly DeepReadonly<Pod>[]): readonly string[] {
  const newestFirst = pods.toSorted(
    (a, b) => compareText(b.metadata.creationTimestamp ?? "", a.metadata.creationTimestamp ?? "") || byPodName(a, b),
  );
  return firstLines(
    newestFirst.flatMap((pod) => failureLinesOf(pod).map((line) => `${quoted(pod.metadata.name)}: ${line}`)),
  );
}

function failureLinesOf(pod: DeepReadonly<Pod>): readonly string[] {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const failure = pod.status.phase === "Failed" ? failureOf(pod) : undefined;
  const restarts = [...initContainerStatuses, ...containerStatuses].flatMap(({ name, restartCount = 0, lastState }) => {
    const last = lastState?.terminated;
    const why = last ? `, most recently because it ${describeExit(exitOf(pod, name, last))}` : "";
    return restartCount > 0
      ? `Container ${quoted(name)} has restarted ${restartCount === 1 ? "once" : `${restartCount} times`}${why}`
      : [];
  });
  return failure ? [whyPodFailed(failure).message, ...restarts] : restarts;
}
