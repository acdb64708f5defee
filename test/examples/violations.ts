import { controllerOf, type Job, resources } from "stalewatch";
import { isFinishedJob, isFinishedPod } from "stalewatch/patterns";
import type { EmbeddedCluster } from "stalewatch/testing";
import {
  BLOCK_MOVE,
  FINALIZER,
  OP,
  RUN,
  type TerraformRun,
  terraformRuns,
} from "../../examples/job-runner/terraform-run.ts";

/** What the rules read of the infrastructure. Names are those of runs. */
interface Infrastructure {
  readonly cluster: EmbeddedCluster;
  run(name: string): TerraformRun | undefined;
  jobs(name?: string): Job[];
  active(name: string): Job[];
  hasState(name: string): boolean;
}

const { jobs, pods } = resources;

/** Returns a list that receives a sentence for everything that must never happen. */
export function recordViolations(infra: Infrastructure): readonly string[] {
  const violations: string[] = [];
  const { objects } = infra.cluster;
  const before = new Map<string, TerraformRun>();
  objects.onChange(terraformRuns, ({ type, object: run }) => {
    const old = before.get(run.metadata.uid);
    before.set(run.metadata.uid, run);
    if (old) violations.push(...violationsOfChange(infra, old, type === "DELETED" ? undefined : run));
  });
  objects.onChange(jobs, ({ type, object: job }) => {
    if (type !== "ADDED") return;
    const conflicting = conflictingJobs(infra, job).filter((other) => isRunning(infra, other));
    violations.push(
      ...conflicting.map(({ metadata }) => `Jobs ${job.metadata.name} and ${metadata.name} run at the same time`),
    );
  });
  return violations;
}

/** Marks of a running Job that were removed too early. */
function violationsOfChange(infra: Infrastructure, old: TerraformRun, now: TerraformRun | undefined): string[] {
  const { name } = old.metadata;
  const running = infra.active(name).map(({ metadata }) => metadata.name);
  const wasRemoved = (had: (run: TerraformRun) => unknown): boolean => Boolean(had(old)) && !(now && had(now));
  const lostFinalizer = wasRemoved(({ metadata }) => metadata.finalizers?.includes(FINALIZER));
  const violations: string[] = [];
  if (lostFinalizer && infra.jobs(name).some((job) => isRunning(infra, job)))
    violations.push(`the finalizer of ${name} was removed while a Job was running`);
  if (lostFinalizer && infra.hasState(name)) violations.push(`the finalizer of ${name} was removed before its state`);
  const unmarked = wasRemoved(({ metadata }) => metadata.annotations?.[BLOCK_MOVE] !== undefined);
  if (unmarked && running.length > 0) violations.push(`block-move was removed from ${name} while a Job was running`);
  const active = old.status?.activeJob?.name ?? "";
  if (wasRemoved(({ status }) => status?.activeJob) && running.includes(active))
    violations.push(`activeJob was removed from ${name} while the Job was running`);
  return violations;
}

/** Jobs that must not run at the same time: those of the same run, and those that change the same cluster. */
function conflictingJobs(infra: Infrastructure, job: Job): Job[] {
  const cluster = clusterOf(infra, job);
  return infra.jobs().filter((other) => {
    if (other.metadata.name === job.metadata.name) return false;
    if (other.metadata.labels?.[RUN] === job.metadata.labels?.[RUN]) return true;
    return cluster !== undefined && cluster === clusterOf(infra, other) && isChange(job) && isChange(other);
  });
}

function clusterOf(infra: Infrastructure, { metadata }: Job): string | undefined {
  return infra.run(metadata.labels?.[RUN] ?? "")?.spec.cluster;
}

function isChange({ metadata }: Job): boolean {
  return /apply|destroy/.test(metadata.labels?.[OP] ?? "");
}

/** Whether the Job or one of its pods is running. */
function isRunning({ cluster }: Infrastructure, job: Job): boolean {
  if (!isFinishedJob(job)) return true;
  const own = cluster.objects.where(pods, (pod) => controllerOf(pod)?.uid === job.metadata.uid);
  return own.some((pod) => !isFinishedPod(pod));
}
