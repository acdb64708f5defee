import type { Job } from "../../runtime/kube/index.ts";
import type { Check } from "./definition.ts";
import { conditionOf, suspendedSince } from "../objects/index.ts";
import { infoAfter, kubectl, mergePatch, nameOf, quoted } from "../findings/index.ts";

export const suspended: Check<Job> = {
  id: "suspended",
  title: "Job is still suspended",
  description: "The Job has been suspended for a day or longer.",
  detects: "`spec.suspend` has been true for a day, and neither the Job nor its owner waits in Kueue.",
  healthyCase: "The Job waits in Kueue. It is then listed as queued.",
  explanation:
    "A user or a program suspended the Job, or created it suspended, and has not resumed it. That may be intended, so the severity is never higher than `info`.",
  remedy: [
    "Ask the Job's owner whether it is still needed.",
    "Set `spec.suspend` to false to resume it, or delete it.",
  ],
  thresholds: infoAfter(24 * 60 * 60_000),
  sources: [
    "https://github.com/kubernetes/kube-state-metrics/issues/2511",
    "https://github.com/giantswarm/prometheus-rules",
  ],
  reasons: { Suspended: "it is suspended" },
  kubectlReasons: ["JobSuspended"],
  evaluate(job) {
    const since = suspendedSince(job);
    if (!since) return undefined;
    const { name } = job.metadata;
    const condition = conditionOf(job, "Suspended");
    return {
      reason: "Suspended",
      ...since,
      message: "The Job is suspended, and no queue will resume it",
      evidence: [
        `${nameOf("Job", job)}: spec.suspend true, ${condition ? `Suspended=True: ${quoted(condition.message)}` : "no condition Suspended"}`,
      ],
      next: [
        { text: "Find out who suspended it.", command: kubectl(job)`get job ${name} -o yaml --show-managed-fields` },
        mergePatch("job", job, "Resume it.", { spec: { suspend: false } }),
      ],
    };
  },
};
