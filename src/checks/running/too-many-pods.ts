// Reports a Job that creates pods without end.
//
// With `parallelism: 1` and `backoffLimit: 6`, the spec accounts for about seven unsuccessful pods. If there are more
// than 70, their failures evidently aren't counting toward the limit. The finding's age counts from the creation of the
// first pod over that number.
import type { DeepReadonly, Job, Pod } from "../../library/kube/index.ts";
import { changes, identifier, kubectl, nameOf, sinceOf, warningAfter } from "../../cluster/findings/index.ts";
import { podSelectorOf } from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** A Job may have this many times the number of pods that its spec explains. */
const FACTOR = 10;

/** The API server's defaults. Jobs in dumps may lack them. */
const DEFAULTS = { parallelism: 1, backoffLimit: 6 };

export const tooManyPods: Check<Job> = {
  id: "too-many-pods",
  title: "Job creates too many pods",
  description: "The Job has created far more pods than its spec allows.",
  detects: "The number of pods that have not succeeded is over ten times what `parallelism` and `backoffLimit` allow.",
  healthyCase: "The Job has a high `parallelism` or allows many failures. Pods that have succeeded are not counted.",
  explanation:
    "The Job controller loses track of its pods before it has counted them. It replaces each one with a new pod, until the cluster's own limits stop it.",
  remedy: [
    "Suspend the Job immediately, so that it stops creating pods.",
    "Check whether something is deleting or relabeling its pods, or whether a node is rejecting them.",
    "Delete the Job, and then its pods in batches.",
  ],
  thresholds: warningAfter(60_000),
  sources: ["https://github.com/kubernetes/kubernetes/issues/27997"],
  reasons: { TooManyPods: "it creates far more pods than its spec allows" },
  kubectlReasons: ["Evicted", "OutOfcpu", "OutOfmemory", "NodeAffinity", "UnexpectedAdmissionError"],
  evaluate(job, cluster) {
    const pods = cluster.podsOf(job.metadata.uid);
    const max = maxPods(job);
    if (pods.length <= max) return undefined;
    const unsuccessful = pods.filter(({ status }) => status.phase !== "Succeeded");
    const since = sinceOf(
      creationTimes(unsuccessful)[max],
      "creationTimestamp of the first pod that exceeds the limit",
    );
    if (!since) return undefined;
    const { parallelism = DEFAULTS.parallelism, backoffLimit = DEFAULTS.backoffLimit } = job.spec;
    const { active = 0, failed = 0 } = job.status;
    return {
      reason: "TooManyPods",
      ...since,
      message: `The Job has ${unsuccessful.length} pods that have not succeeded, with parallelism ${parallelism} and backoffLimit ${backoffLimit}`,
      sharedText: `parallelism ${parallelism} and backoffLimit ${backoffLimit}`,
      evidence: [`${nameOf("Job", job)}: ${unsuccessful.length} pods, active ${active}, failed ${failed}`],
      next: [
        {
          text: "Check what happens to its pods.",
          command: kubectl(job)`get pods -l ${identifier(podSelectorOf(job))} --sort-by=.metadata.creationTimestamp`,
        },
        changes.suspendJob(job),
      ],
    };
  },
};

function maxPods({ spec }: DeepReadonly<Job>): number {
  const { parallelism = DEFAULTS.parallelism, backoffLimit = DEFAULTS.backoffLimit } = spec;
  const perIndex = spec.backoffLimitPerIndex;
  const failures = perIndex === undefined ? backoffLimit : (perIndex + 1) * (spec.completions ?? 1);
  return FACTOR * (parallelism + failures);
}

function creationTimes(pods: readonly DeepReadonly<Pod>[]): readonly string[] {
  return pods.map(({ metadata }) => metadata.creationTimestamp ?? "").sort();
}
