import { eventually, pause, persistently, type RealCluster } from "../../../real/harness/index.ts";
import { createJob, forEach, jobNames } from "../../../real/jobs.ts";
import { APPS, workload } from "../../faults/silent-controllers/programs.ts";
import { progress } from "./health.ts";
import type { Plan } from "./plans.ts";
import { WAIT } from "./programs.ts";
import { DEPLOYMENT_NAMES, DEPLOYMENTS, type Scene } from "./scene.ts";

const ROLLOUT_EVERY_MS = 30_000;

/** A larger backlog would leave Jobs without a status for a minute on a busy machine, which is a true finding. */
const JOBS_AT_ONCE = 250;

function roundOf(round: number): object {
  return { spec: { template: { metadata: { annotations: { round: String(round) } } } } };
}

/** Replaces the pods of small Deployments again and again, until `until` has settled. */
export async function rollOut({ raw }: RealCluster, until: Promise<unknown>): Promise<void> {
  const over = new AbortController();
  const ended = Promise.allSettled([until]).then(() => over.abort());
  for (let round = 0; !over.signal.aborted; round += 1) {
    for (const name of DEPLOYMENT_NAMES) await persistently(() => raw.patch(`${DEPLOYMENTS}/${name}`, roundOf(round)));
    await Promise.race([pause(ROLLOUT_EVERY_MS), ended]);
  }
}

/** Creates Jobs and ConfigMaps as fast as it can. All controllers restart in their work, and then replace the pods of a large Deployment. */
export async function burst(
  { cluster, programs, health, sidecar }: Scene,
  { jobs, pods }: Plan["burst"],
): Promise<void> {
  const { raw } = cluster;
  const create = (names: readonly string[]): Promise<void> =>
    forEach(names, async (name) => {
      await createJob(cluster, "orders", name);
      await raw.post("/api/v1/namespaces/orders/configmaps", { metadata: { name } });
    });
  const haveSucceeded = async (): Promise<boolean> => {
    const path = "/apis/batch/v1/namespaces/orders/jobs?limit=1&fieldSelector=status.successful%3D0";
    return (await raw.get(path)).items?.length === 0;
  };
  const isRolledOut = async (): Promise<boolean> => {
    const { metadata, status } = await raw.get(`${APPS}/deployments/large`);
    const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
    return (
      status.observedGeneration === (metadata as { generation?: number }).generation &&
      counts.every((count) => count === pods)
    );
  };

  const names = jobNames(jobs);
  const atOnce = Math.min(JOBS_AT_ONCE, jobs / 2);
  await raw.post(`${APPS}/deployments`, workload("large", { replicas: pods }));
  await health.excuse(async () => {
    await create(names.splice(0, atOnce)); // the age of these Jobs counts toward an outage
    await programs.restart(async () => {
      for (const name of ["large", "paused"]) await raw.patch(`${APPS}/deployments/${name}`, roundOf(1));
    });
    await eventually("the first Jobs have succeeded", haveSucceeded, WAIT);
  });
  progress("all controllers have restarted");
  // The lag of a new process is unknown until the sidecar has scraped it.
  await health.excuseUntilSettled();
  while (names.length > 0) {
    await create(names.splice(0, atOnce));
    await eventually("all Jobs have succeeded", haveSucceeded, WAIT);
  }
  await eventually(`all ${pods} pods are replaced and available`, isRolledOut, WAIT);
  await programs.whenReconciled(sidecar);
  progress("the burst is over");
}
