import { pause } from "../library/base/index.ts";
import { isFinishedJob, resources } from "../library/kube/index.ts";
import type { EmbeddedCluster } from "../testing/index.ts";
import { createJob, deleteJob, type Work } from "./jobs.ts";

const FAILING_MIGRATION: Work = {
  image: "shop:v2",
  outcome: "fails 1s",
  log: ["Applying migration 0042_add_coupons", 'ERROR: column "coupon" already exists'],
};

const POLL_MS = 500;

/**
 * Does what `helm upgrade` does with a hook that fails and has the delete policy `hook-failed`: creates its Job, waits for its end, and
 * deletes it. Resolves with Helm's exit code.
 */
export async function upgradeWithFailingHook(cluster: EmbeddedCluster, signal: AbortSignal): Promise<number> {
  const { metadata } = createJob(cluster, { name: "migrate" }, FAILING_MIGRATION);
  const isRunning = (): boolean => {
    const job = cluster.objects.get(resources.jobs, metadata);
    return job !== undefined && !isFinishedJob(job);
  };
  while (isRunning() && !signal.aborted) await pause(cluster.clock, POLL_MS, signal);
  deleteJob(cluster, metadata);
  return 1;
}
