// Keeps the Job counts up to date from informer events, so that a report doesn't have to visit every Job.
//
// With 50,000 Jobs and three findings, we classify only the Jobs that those findings name, and take the rest from the
// tallies. A Job's UID is forgotten when the Job succeeds or is deleted.
import type { Informer, InformerEvent, InformerHandler } from "../library/cache/index.ts";
import { type Job, type Resource, resources } from "../library/kube/index.ts";
import { countJobs, type Finding, type JobCounts, jobsNamedBy, jobResult } from "../cluster/findings/index.ts";

interface JobCaches {
  of(type: Resource<Job>): readonly Informer<Job>[];
  follow(type: Resource<Job>, handler: InformerHandler<Job>): void;
  readonly haveDelivered: boolean;
}

/** Counts the running and failed Jobs. All other cached Jobs have succeeded. */
export class CachedCounts {
  readonly #caches: JobCaches;
  /** UIDs. Most Jobs have succeeded, and an entry for each would only cost memory. */
  readonly #running: Set<string> = new Set();
  readonly #failed: Set<string> = new Set();

  constructor(caches: JobCaches) {
    this.#caches = caches;
    caches.follow(resources.jobs, (event) => this.#onEvent(event));
  }

  /**
   * Returns the same as `countJobs` over all Jobs, provided that none is unread. Returns undefined while an informer is
   * still delivering a list, because the tallies are behind the cache until it's done.
   */
  count(findings: readonly Finding[]): JobCounts | undefined {
    const caches = this.#caches.of(resources.jobs);
    if (!this.#caches.haveDelivered || caches.some((cache) => cache.isDelivering())) return undefined;
    const refs = findings.flatMap(jobsNamedBy);
    const named = [...new Set(caches.flatMap(({ lister }) => refs.flatMap((ref) => lister.get(ref) ?? [])))];
    const total = caches.reduce((sum, cache) => sum + cache.status().objects, 0);
    const running = this.#running.size;
    const failed = this.#failed.size;
    const others = { running, failed, succeeded: total - running - failed };
    for (const job of named) others[jobResult(job)] -= 1;
    const { healthy, counts } = countJobs(named, findings, () => false);
    return {
      healthy: healthy + others.running + others.succeeded,
      counts: {
        ...counts,
        running: counts.running + others.running,
        succeeded: counts.succeeded + others.succeeded,
        failed: counts.failed + others.failed,
      },
    };
  }

  #onEvent(event: InformerEvent<Job>): void {
    const { uid } = (event.type === "update" ? event.old : event.object).metadata;
    this.#running.delete(uid);
    this.#failed.delete(uid);
    const result = jobResult(event.object);
    if (event.type === "delete" || result === "succeeded") return;
    (result === "running" ? this.#running : this.#failed).add(event.object.metadata.uid);
  }
}
