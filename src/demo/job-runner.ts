// A controller that is written with the library, and its objects.
import { rfc3339 } from "../cluster/findings/index.ts";
import type { Profile } from "../cluster/profiles/index.ts";
import { Controller, defineInterval, type ManagedController } from "../library/controller/index.ts";
import {
  controllerOf,
  defineResource,
  isFinishedJob,
  type Job,
  type KubeObject,
  type Resource,
  resources,
} from "../library/kube/index.ts";
import type { EmbeddedCluster } from "../testing/index.ts";
import { NAMESPACE } from "./jobs.ts";

/** Name of the controller of TerraformRuns, as a target. */
export const RUNNER = "job-runner";

interface TerraformRun extends KubeObject {
  spec?: { repeats?: boolean };
  status?: { phase?: string; observedGeneration?: number | undefined; nextRunTime?: string };
}

export const terraformRuns: Resource<TerraformRun> = defineResource<TerraformRun>({
  group: "example.com",
  version: "v1",
  kind: "TerraformRun",
  resource: "terraformruns",
});

const NextRun = defineInterval({ name: "NextRun", type: "schedule", duration: "30s" });
const JobRunning = defineInterval({ name: "JobRunning", type: "wait", duration: "10m" });

export const runnerProfile: Profile = {
  controller: RUNNER,
  group: terraformRuns.group,
  resource: terraformRuns.resource,
  acknowledges: ["status.observedGeneration"],
  schedule: { name: NextRun.name, due: "status.nextRunTime" },
  queue: RUNNER,
  tested: true,
};

/** Creates one Job per run, and replaces it at each interval if the run repeats. Only its cache shows that the Job exists. */
export function jobRunner(): ManagedController {
  const containers = [{ name: "main", image: "registry.example.com/terraform:v1" }];
  const spec = { template: { spec: { restartPolicy: "Never", containers } } };
  return new Controller(RUNNER, {
    for: terraformRuns,
    owns: [resources.jobs],
    intervals: [NextRun, JobRunning],
    concurrency: 3,
    async reconcile({ object: run, cached, write, now, requeue }) {
      const [job] = cached(resources.jobs).ownedBy(run);
      const plannedMs = Date.parse(run.status?.nextRunTime ?? "");
      const isDue = !job || plannedMs <= now();
      const dueMs = isDue ? now() + NextRun.ms : plannedMs;
      const repeats = run.spec?.repeats === true;
      const status = { phase: "Applying", observedGeneration: run.metadata.generation };
      // This comes first so that its event triggers the next reconcile right after the create, however slow the machine is.
      await write.patchStatus(
        run,
        { ...status, ...(repeats && { nextRunTime: rfc3339(dueMs) }) },
        { fieldManager: RUNNER },
      );
      if (isDue) await write.create(resources.jobs, { metadata: { generateName: `${run.metadata.name}-` }, spec });
      if (isDue && job) await write.delete(resources.jobs, job.metadata);
      if (repeats) return requeue.after(NextRun, Math.max(0, dueMs - now()));
      return job && isFinishedJob(job) ? undefined : requeue.after(JobRunning);
    },
  });
}

export function createTerraformRuns({ objects }: EmbeddedCluster, names: readonly string[]): void {
  for (const name of names) objects.create(terraformRuns, { metadata: { name, namespace: NAMESPACE } });
}

export function changeTerraformRuns({ objects }: EmbeddedCluster, names: readonly string[]): void {
  for (const name of names) objects.patch(terraformRuns, { namespace: NAMESPACE, name }, { spec: { revision: "v2" } });
}

export function jobsOfRuns({ objects }: EmbeddedCluster): readonly Job[] {
  return objects.list(resources.jobs).filter((job) => controllerOf(job)?.kind === terraformRuns.kind);
}
