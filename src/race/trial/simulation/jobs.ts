// Simulates the Job controller.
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
 * Whether a Job controller has written the object. Any status would be no evidence: queues and tests write that too.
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
    // A timer may fire early, which must not cost a further tick.
    const isDue = tickAt > dueAt - START_MS / 2 && !isStopped(object) && simulation.mayEndTask("job");
    await (managedTypes.has(JOBS) ? pods.keep(0) : advancePods(pods, object, isDue));
    if (job.endedAt !== undefined) break;
    const isHeld = isStopped(object) || pods.areAllGated();
    if (isDue && !isHeld)
      return await simulation.writeStatus(job.type, job.object, completeStatus(job.object, simulation.now()));
    dueAt = isHeld ? Infinity : Math.min(dueAt, tickAt + TASK_MS);
    const counts = countsOf(object, pods);
    const state = JSON.stringify([counts, isSuspended(object)]);
    if (state !== reported) await report(simulation, job, counts);
    reported = state;
  }
  if (signal.aborted) return;
  if (job.deletedAt === undefined) return await pods.keep(0);
  // Its pods are orphans, or the Job waits for a finalizer, unless the garbage collector has taken them by then.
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

/** After its first pods, a Job gets all others at once, so that it takes no longer than one of them. */
async function advancePods(pods: PodsOfJob, job: WholeObject, isDue: boolean): Promise<void> {
  if (isDue) await pods.end();
  const limit = isDue || pods.count("Succeeded") > 0 ? MAX_PODS : Math.min(parallelismOf(job), MAX_PODS);
  await pods.keep(isStopped(job) ? 0 : Math.min(completionsOf(job), limit));
  if (isDue) await pods.end();
}

/** Without gates, it also counts the pods that were refused or are beyond the limit. */
function countsOf(job: WholeObject, pods: PodsOfJob): Json {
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
