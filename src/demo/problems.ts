// The problems that the demo leaves to explore. They are backdated, so that the commands find them with their default thresholds.
import { rfc3339 } from "../cluster/findings/index.ts";
import { isFinishedJob, KubeClient, type OwnerReference, resources } from "../library/kube/index.ts";
import { createJob, FAILING_INVOICES, NAMESPACE } from "./jobs.ts";
import type { Narrator } from "./narrator.ts";
import { backups, type Stage } from "./stage.ts";

export const WAITING_JOB = "export";
export const FAILED_CRONJOB = "invoices";
export const OPERATOR = "backup-operator";

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const AGE_MS = 42 * MINUTE_MS;

/** A Job finds no node, the last run of a CronJob has failed, and an operator without a profile has stopped reconciling. */
export async function createProblems(stage: Stage, narrator: Narrator): Promise<void> {
  const { objects, clock } = stage.cluster;
  const dueMinute = Math.floor((clock.now() - AGE_MS) / MINUTE_MS);
  // The checks read the names of the field managers, which only a client has.
  const client = new KubeClient({ transport: stage.cluster.transport(), fieldManager: "kubectl" });
  const owner = await stage.backdate(2 * DAY_MS, async () => {
    const status = { allocatable: { cpu: "4" }, conditions: [{ type: "Ready", status: "True" }] };
    objects.create({ group: "", resource: "nodes" }, { metadata: { name: "node-1" }, status });
    objects.create(resources.deployments, {
      metadata: { namespace: "backups", name: OPERATOR },
      spec: { replicas: 1 },
      status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 },
    });
    await createReconciledBackups(client);
    return createDailyCronJob(stage, dueMinute * MINUTE_MS);
  });
  await stage.backdate(clock.now() - dueMinute * MINUTE_MS, async () => {
    const run = { name: `${FAILED_CRONJOB}-${dueMinute}`, ownerReferences: [owner] };
    createJob(stage.cluster, { name: WAITING_JOB }, { image: "export:v8", outcome: "unschedulable", cpu: "16" });
    createJob(stage.cluster, run, FAILING_INVOICES);
    await client.patch(
      backups,
      { namespace: NAMESPACE, name: "orders" },
      { type: "merge", body: { spec: { keep: 30 } } },
    );
    await narrator.until("the failed run", () =>
      objects.list(resources.jobs).some((job) => job.metadata.name === run.name && isFinishedJob(job)),
    );
  });
}

async function createReconciledBackups(client: KubeClient): Promise<void> {
  const reaction = { type: "merge", body: { status: { observedGeneration: 1 } } } as const;
  for (const name of ["orders", "photos", "users"]) {
    const metadata = { namespace: NAMESPACE, name };
    await client.create(backups, { metadata, spec: { keep: 7 } });
    await client.patch(backups, metadata, reaction, { subresource: "status", fieldManager: OPERATOR });
  }
}

/** The embedded cluster has no controller for it, so its next run must be far ahead. */
function createDailyCronJob({ cluster }: Stage, dueMs: number): OwnerReference {
  const due = new Date(dueMs);
  const schedule = `${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
  const { metadata } = cluster.objects.create(resources.cronJobs, {
    metadata: { namespace: NAMESPACE, name: FAILED_CRONJOB },
    spec: { schedule, timeZone: "Etc/UTC", jobTemplate: { spec: {} } },
    status: { lastScheduleTime: rfc3339(dueMs), lastSuccessfulTime: rfc3339(dueMs - DAY_MS + MINUTE_MS) },
  });
  return { apiVersion: "batch/v1", kind: "CronJob", name: metadata.name, uid: metadata.uid, controller: true };
}
