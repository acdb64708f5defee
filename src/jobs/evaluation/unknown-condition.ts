// Quotes a Job condition that no check knows. A newer Kubernetes may say there why a Job gets no pods, as 1.38 does with
// `SchedulingBlocked`. The Job controller has then done its part, so it isn't blamed.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import { quoted, type RawFinding, readEvents, warningAfter } from "../../cluster/findings/index.ts";
import { conditionText, unknownConditionOf } from "../../cluster/objects/index.ts";

const LACKS_PODS: ReadonlySet<string> = new Set(["NoCreateAttempt", "PodNotCreated"]);

/** As for a Job whose pods may be rejected. */
const BLOCKED_MS = 10 * 60_000;

export function withUnknownCondition(raw: RawFinding, job: DeepReadonly<Job>): RawFinding {
  const condition = unknownConditionOf(job);
  if (!condition) return raw;
  const quote = `condition ${quoted(condition.type)} says ${conditionText(condition)}`;
  if (!LACKS_PODS.has(raw.reason)) return { ...raw, message: `${raw.message.replace(/\.$/, "")}. The Job's ${quote}` };
  const { cause: _, ...unblamed } = raw;
  return {
    ...unblamed,
    message: `The Job has no pods, and its ${quote}`,
    problem: "it has no pods",
    next: [readEvents("Job", job)],
    thresholds: raw.thresholds ?? warningAfter(BLOCKED_MS),
  };
}
