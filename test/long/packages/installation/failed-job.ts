import { eventually, Kubelet, type RealCluster } from "../../../real/harness/index.ts";
import { createJob, endOf } from "../../../real/jobs.ts";

/** The row of that Job in `stalewatch jobs --all`. */
export const FAILED_JOB_ROW = /Job\/migrate .* job-failed/;

/** Returns a new namespace in which the Job `migrate` has failed. */
export async function namespaceWithFailedJob(cluster: RealCluster): Promise<string> {
  const namespace = await cluster.namespace("release");
  await using _kubelet = new Kubelet(cluster, { namespace, plan: () => ["running", "failed"] });
  await createJob(cluster, namespace, "migrate");
  const path = `/apis/batch/v1/namespaces/${namespace}/jobs/migrate`;
  await eventually("the Job fails", async () => endOf(await cluster.raw.get(path)) === "Failed", {
    timeoutMs: 180_000,
  });
  return namespace;
}
