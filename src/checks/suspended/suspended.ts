import { controllerOf, type DeepReadonly, type Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  type ClusterView,
  conditionOf,
  eventLine,
  kueueWaitOf,
  lastMs,
  suspendedSince,
  workloadFrom,
} from "../../cluster/objects/index.ts";
import {
  changes,
  infoAfter,
  kubectl,
  nameOf,
  quoted,
  type RawFinding,
  warningAfter,
} from "../../cluster/findings/index.ts";

export const suspended: Check<Job> = {
  id: "suspended",
  title: "Job is still suspended",
  description: "The Job has been suspended for a day or longer, or Kueue has suspended it without a queue.",
  detects:
    "`spec.suspend` has been true for a day, and neither the Job nor its owner is waiting in Kueue. Or an event shows that Kueue suspended a Job that has an owner, and Stalewatch can't find a queue or Workload for it.",
  healthyCase: "The Job is waiting in Kueue, in which case it is listed as queued.",
  explanation:
    "A user or a tool suspended the Job, or created it suspended, and has not resumed it. That may be intentional, so the finding is only `info`. Kueue also suspends Jobs whose owner it assumes it manages. If that owner has no Workload, Kueue never resumes the Job.",
  remedy: [
    "Ask the Job's owner whether it is still needed.",
    "Set `spec.suspend` to false to resume it, or delete it.",
    "If Kueue suspended it, give its owner a queue label, or correct `manageJobsWithoutQueueName` and `managedJobsNamespaceSelector`.",
  ],
  thresholds: infoAfter(24 * 60 * 60_000),
  severity: "info after 1d. `SuspendedByKueue` is a warning after 10m",
  sources: [
    "https://github.com/kubernetes/kube-state-metrics/issues/2511",
    "https://github.com/giantswarm/prometheus-rules",
  ],
  reasons: { Suspended: "it is suspended", SuspendedByKueue: "Kueue suspended it, and no queue will resume it" },
  kubectlReasons: ["JobSuspended"],
  evaluate(job, cluster, now) {
    const byKueue = suspendedByKueue(job, cluster, now);
    if (byKueue) return byKueue;
    const lookupMs = workloadFrom(job, cluster) ?? now;
    const since = suspendedSince(job);
    if (!since) return undefined;
    const { name } = job.metadata;
    const condition = conditionOf(job, "Suspended");
    return {
      reason: "Suspended",
      ...since,
      ...(now < lookupMs && { untilMs: lookupMs }),
      message: "The Job is suspended, and no queue will resume it",
      evidence: [
        `${nameOf("Job", job)}: spec.suspend true, ${condition ? `Suspended=True: ${quoted(condition.message)}` : "no condition Suspended"}`,
      ],
      next: [
        { text: "Find out who suspended it.", command: kubectl(job)`get job ${name} -o yaml --show-managed-fields` },
        changes.resumeJob(job),
      ],
    };
  },
};

function suspendedByKueue(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const owner = controllerOf(job);
  const wait = owner && kueueWaitOf(job, cluster, now);
  if (!wait || wait.workload || wait.queue !== undefined) return undefined;
  const lookupMs = workloadFrom(job, cluster) ?? now;
  const { sinceMs, sinceSource } = wait;
  // An event from long before is about an earlier suspension.
  const event = (now < lookupMs ? undefined : cluster.eventsAbout(job))?.find(
    (one) => one.message === "Kueue managed child job suspended" && lastMs(one) >= sinceMs - 60_000,
  );
  if (!event) return undefined;
  const parent = `${quoted(owner.kind)} ${quoted(owner.name)}`;
  return {
    reason: "SuspendedByKueue",
    sinceMs,
    sinceSource,
    thresholds: warningAfter(10 * 60_000),
    message: `Kueue suspended the Job, and ${parent} has no known queue or Workload to resume it`,
    evidence: [`${nameOf("Job", job)}: spec.suspend true, no queue`, eventLine(event)],
    next: [
      {
        text: `Give ${parent} the label kueue.x-k8s.io/queue-name, or keep Kueue from managing Jobs without it.`,
        command: "kubectl -n kueue-system get configmap kueue-manager-config -o yaml",
      },
    ],
  };
}
