// Simulates the Job controller, so that an operator that waits for a Job can get on with its work.
//
// When the program creates a Job, we give it pods on the next tick, and complete it about a second later, unless it's
// suspended or gated. We never fail a Job. Each one has its own loop, which ends when it finishes or is deleted. If the
// program turns out to be a Job controller itself, we stop creating pods for the rest of the trial.
import type { Json } from "../../../library/base/index.ts";
import { fieldsAt, type WholeObject } from "../cluster/api.ts";
import type { Mirror, MirrorEntry } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import {
  condition,
  type SimulatedController,
  hasCondition,
  type SimulatedCluster,
  START_MS,
  TASK_MS,
  withOtherConditions,
} from "./controller.ts";
import { isIndexed, PodsOfJob } from "./job-pods.ts";
import { isFromSimulation, MAX_PODS } from "./pods.ts";

const JOBS = "jobs.batch";

/**
 * Gives each Job its pods and completes it. If the program is the controller of Jobs, they complete without pods of the
 * simulation.
 */
export function jobController(simulation: SimulatedCluster): SimulatedController {
  return (entry) => {
    if (showsController(entry, simulation.mirror)) simulation.options.managedTypes.add(JOBS);
    if (isOwnJob(entry)) simulation.once(`${entry.object.metadata.uid} job`, () => runJob(simulation, entry));
  };
}

function isOwnJob({ type, object }: MirrorEntry): boolean {
  const { managedBy = "kubernetes.io/job-controller" } = fieldsAt(object, "spec");
  return typeName(type) === JOBS && managedBy === "kubernetes.io/job-controller";
}

/**
 * Whether another Job controller wrote this object. A Job status alone doesn't show that, because queueing systems and
 * tests write one too.
 */
function showsController(entry: MirrorEntry, mirror: Mirror): boolean {
  if (isOwnJob(entry)) return fieldsAt(entry.object, "status")["uncountedTerminatedPods"] !== undefined;
  if (typeName(entry.type) !== "pods" || isFromSimulation(entry.object)) return false;
  const controller = entry.object.metadata.ownerReferences?.find((owner) => owner.controller === true);
  const owner = mirror.entries.get(controller?.uid ?? "");
  return owner !== undefined && isOwnJob(owner);
}

async function runJob(simulation: SimulatedCluster, job: MirrorEntry): Promise<void> {
  const { clock, managedTypes, signal } = simulation.options;
  const pods = new PodsOfJob(simulation, job);
  let reported = "";
  let dueAt = Infinity;
  while ((await simulation.pause(START_MS)) && job.endedAt === undefined) {
    const tickAt = clock.monotonic();
    const { object } = job;
    // Allow half a tick, so that a timer that fires slightly early doesn't cost a whole one.
    const isDue = tickAt > dueAt - START_MS / 2 && !isStopped(object) && simulation.mayEndJob();
    await (managedTypes.has(JOBS) ? pods.keep(0) : advancePods(pods, object, isDue));
    if (job.endedAt !== undefined) break;
    const isHeld = isStopped(object) || pods.areAllGated();
    if (isDue && !isHeld)
      return await simulation.writeStatus(job.type, job.object, completeStatus(job.object, simulation.now()));
    dueAt = isHeld ? Infinity : Math.min(dueAt, tickAt + TASK_MS);
    const counts = countPods(object, pods);
    const state = JSON.stringify([counts, isSuspended(object)]);
    if (state !== reported) await report(simulation, job, counts);
    reported = state;
  }
  if (signal.aborted) return;
  if (job.deletedAt === undefined) return await pods.keep(0);
  // The Job was deleted. Unless the garbage collector takes its pods meanwhile, let them finish: they're orphans, or
  // the Job is waiting for a finalizer.
  if (await simulation.pause(TASK_MS)) await pods.end();
}

function isSuspended(job: WholeObject): boolean {
  return fieldsAt(job, "spec")["suspend"] === true;
}

function parallelismOf(job: WholeObject): number {
  return Number(fieldsAt(job, "spec")["parallelism"] ?? 1);
}

function completionsOf(job: WholeObject): number {
  return Number(fieldsAt(job, "spec")["completions"] ?? Math.max(1, parallelismOf(job)));
}

function isStopped(job: WholeObject): boolean {
  return isSuspended(job) || (parallelismOf(job) === 0 && completionsOf(job) > 0);
}

/** After its first pods, a Job gets all remaining ones at once, so that many completions take no longer than one. */
async function advancePods(pods: PodsOfJob, job: WholeObject, isDue: boolean): Promise<void> {
  if (isDue) await pods.end();
  const limit = isDue || pods.count("Succeeded") > 0 ? MAX_PODS : Math.min(parallelismOf(job), MAX_PODS);
  await pods.keep(isStopped(job) ? 0 : Math.min(completionsOf(job), limit));
  if (isDue) await pods.end();
}

/**
 * Returns the pod counts for the status. Unless some pods are gated, they include those that were rejected or exceed
 * `MAX_PODS`.
 */
function countPods(job: WholeObject, pods: PodsOfJob): Json {
  const gated = pods.count("Pending");
  const ready = gated > 0 ? pods.count("Running") : Math.min(parallelismOf(job), completionsOf(job));
  return {
    ...(isStopped(job) ? { active: 0, ready: 0 } : { active: gated + ready, ready }),
    succeeded: pods.count("Succeeded") || undefined,
  };
}

async function report(simulation: SimulatedCluster, { type, object: job }: MirrorEntry, counts: Json): Promise<void> {
  const now = simulation.now();
  const { startTime = now } = fieldsAt(job, "status");
  const suspended = isSuspended(job)
    ? condition("Suspended", now, "JobSuspended")
    : condition("Suspended", now, "JobResumed", "False");
  const hasChanged = isSuspended(job) !== hasCondition(job, "Suspended");
  // A program that is the controller of Jobs reports a suspension itself.
  if (isSuspended(job) && simulation.options.managedTypes.has(JOBS)) return;
  await simulation.writeStatus(type, job, {
    ...counts,
    ...(!isSuspended(job) && { startTime }),
    ...(hasChanged && { conditions: withOtherConditions(job, [suspended]) }),
  });
}

function completeStatus(job: WholeObject, now: string): Json {
  const total = completionsOf(job);
  const { startTime = now } = fieldsAt(job, "status");
  const met = ["SuccessCriteriaMet", "Complete"].map((type) => condition(type, now, "CompletionsReached"));
  return {
    startTime,
    completionTime: now,
    active: 0,
    ready: 0,
    succeeded: total,
    ...(isIndexed(job) && total > 0 && { completedIndexes: ["0", "0,1"][total - 1] ?? `0-${total - 1}` }),
    conditions: withOtherConditions(job, met),
  };
}
