import { defineIndex, type Index, type Informer } from "../../runtime/cache/index.ts";
import type { Job } from "../../runtime/kube/index.ts";
import { countJobs, type Finding, type JobCounts, jobsNamedBy, resultOf } from "../findings/index.ts";

/** Most Jobs have succeeded, and an entry for each would only cost memory. */
const BY_RESULT: Index<Job> = defineIndex<Job>("result", (job) => {
  const result = resultOf(job);
  return result === "succeeded" ? undefined : result;
});

/** Like `countJobs` for all Jobs of these caches, if none is unread. Reads only the Jobs that the findings name. */
export function countCachedJobs(caches: readonly Informer<Job>[], findings: readonly Finding[]): JobCounts {
  const refs = findings.flatMap(jobsNamedBy);
  const named = [...new Set(caches.flatMap(({ lister }) => refs.flatMap((ref) => lister.get(ref) ?? [])))];
  const othersWith = (result: "running" | "failed"): number =>
    caches.reduce((sum, { lister }) => sum + lister.byIndex(BY_RESULT, result).length, 0) -
    named.filter((job) => resultOf(job) === result).length;
  const running = othersWith("running");
  const failed = othersWith("failed");
  const succeeded = caches.reduce((sum, cache) => sum + cache.status().objects, 0) - named.length - running - failed;
  const { healthy, counts } = countJobs(named, findings, () => false);
  return {
    healthy: healthy + running + succeeded,
    counts: {
      ...counts,
      running: counts.running + running,
      succeeded: counts.succeeded + succeeded,
      failed: counts.failed + failed,
    },
  };
}
