// The embedded cluster has no controller for CronJobs or TTLs.
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { isFinishedJob, type Job, type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";

export const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

export interface Limits {
  readonly activeDeadlineSeconds?: number;
  readonly backoffLimit?: number;
  readonly ttlSecondsAfterFinished?: number;
}

export function createJob({ objects }: EmbeddedCluster, metadata: Partial<ObjectMeta>, limits: Limits = {}): Job {
  const containers = [{ name: "main", image: "work" }];
  return objects.create(resources.jobs, {
    metadata,
    spec: { backoffLimit: 6, ...limits, template: { spec: { restartPolicy: "Never", containers } } },
  });
}

/** Starts a run every hour. Keeps the last finished one, unless its TTL deletes it. */
export function startCronJob(cluster: EmbeddedCluster, metadata: Partial<ObjectMeta>, limits: Limits = {}): void {
  const { objects, clock } = cluster;
  const { name, uid } = objects.create(resources.cronJobs, {
    metadata,
    spec: { schedule: "0 * * * *", timeZone: "Etc/UTC", jobTemplate: { spec: limits } },
  }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  let active: string | undefined;
  let finished: string | undefined;
  const deleteFinished = (): void => {
    if (finished) objects.delete(resources.jobs, finished);
    finished = undefined;
  };
  const run = (): void => {
    active = `${name}-${Math.floor(clock.now() / MINUTE)}`;
    const job = createJob(cluster, { name: active, ownerReferences }, limits);
    const status = { active: [{ name: active, uid: job.metadata.uid }], lastScheduleTime: rfc3339(clock.now()) };
    objects.patch(resources.cronJobs, name, { status });
    clock.setTimer(run, HOUR);
  };
  clock.setTimer(run, HOUR);
  objects.onChange(resources.jobs, ({ object: job }) => {
    if (job.metadata.name !== active || !isFinishedJob(job)) return;
    active = undefined;
    deleteFinished();
    finished = job.metadata.name;
    const lastSuccessfulTime = job.status.completionTime;
    objects.patch(resources.cronJobs, name, {
      status: { active: null, ...(lastSuccessfulTime && { lastSuccessfulTime }) },
    });
    if (limits.ttlSecondsAfterFinished) clock.setTimer(deleteFinished, limits.ttlSecondsAfterFinished * 1_000);
  });
}
