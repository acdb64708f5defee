import type { ObjectDraft } from "../../src/testing/index.ts";
import { type CronJobRef, typicalJob, podOf, type PodState } from "./objects.ts";

export interface ClusterSize {
  readonly cronJobs: number;
  /** Number of running Jobs that are stuck. */
  readonly stuck: number;
  /** Defaults to 2. */
  readonly podsPerJob?: number;
  /** Defaults to one namespace, and to pods on nodes that have no Node object. */
  readonly spread?: { readonly namespaces: number; readonly nodes: number };
}

/** Each CronJob has one running Job and four finished ones. */
export const RUNS = 5;
export const PODS_PER_JOB = 2;
/** 50,050 Jobs and 100,000 pods. */
export const LARGE: ClusterSize = { cronJobs: 10_010, stuck: 200 };

const HOUR_MS = 3_600_000;
/** Exceeds the threshold of every check. */
const STUCK_MS = 40 * 24 * HOUR_MS;

export interface Run {
  readonly job: ObjectDraft;
  /** Takes the UID that the API server assigned to the Job. */
  pods(uid: string): readonly ObjectDraft[];
}

/**
 * Returns a function that creates the Jobs of a cluster at one point in time (wall time in milliseconds). The first Job of each CronJob is
 * running. `index` selects the state, and `number`, which defaults to it, is part of the name.
 */
export function runsAt(now: number, size: ClusterSize): (index: number, owner: CronJobRef, number?: number) => Run {
  const { podsPerJob = PODS_PER_JOB, spread } = size;
  const time = (ms: number): string => `${new Date(now - ms).toISOString().slice(0, 19)}Z`;
  const { running } = runStatesAt({ began: time(HOUR_MS), ended: time(HOUR_MS) }, podsPerJob);
  const { finished } = runStatesAt({ began: time(3 * HOUR_MS), ended: time(2 * HOUR_MS) }, podsPerJob);
  const { stuck } = runStatesAt({ began: time(STUCK_MS), ended: time(STUCK_MS - HOUR_MS) }, podsPerJob);
  const stuckStates = Object.values(stuck);
  const stateOf = (index: number): RunState => {
    if (index < size.stuck) return stuckStates[index % stuckStates.length] as RunState;
    return index < size.cronJobs ? running : finished;
  };
  return (index, owner, number = index) => {
    const { spec, status, pods } = stateOf(index);
    const counts = { parallelism: podsPerJob, completions: podsPerJob, suspend: false };
    const job = typicalJob(number, owner, { spec: { ...counts, ...spec }, status });
    const { name = "" } = job.metadata;
    const namespace = namespaceOf(index, size);
    const placed = (draft: ObjectDraft): ObjectDraft => ({ ...draft, metadata: { ...draft.metadata, namespace } });
    const node = spread && { nodeName: `node-${index % spread.nodes}` };
    const state = pods && { ...pods, spec: { ...node, ...pods.spec } };
    return {
      job: placed(job),
      pods: (uid) =>
        state ? Array.from({ length: podsPerJob }, (_, pod) => placed(podOf(name, pod, uid, state))) : [],
    };
  };
}

/** Returns the namespace of the CronJob or Job with this index. */
export function namespaceOf(index: number, { cronJobs, spread }: ClusterSize): string {
  return spread ? `team-${(index % cronJobs) % spread.namespaces}` : "bench";
}

/** Returns the checks that the stuck Jobs fail in turn. */
export function stuckChecks(): readonly string[] {
  return Object.keys(runStatesAt({ began: "", ended: "" }, 0).stuck);
}

/** Throws unless the findings are exactly those of the stuck Jobs. */
export function checkFindings(
  findings: readonly { readonly check: string; readonly state: string }[],
  { stuck }: ClusterSize,
): void {
  const found = Map.groupBy(findings, ({ check, state }) => `${check} ${state}`);
  const checks = stuckChecks();
  const wrong = checks.some((check) => (found.get(`${check} stuck`)?.length ?? 0) !== stuck / checks.length);
  if (!wrong && findings.length === stuck) return;
  const counts = [...found].map(([name, { length }]) => `${length} ${name}`);
  throw new Error(`expected ${stuck} findings of ${checks.join(", ")}, got ${counts.join(", ")}`);
}

/** Throws if a healthy run has a finding. Unlike `checkFindings`, it also holds while stuck Jobs are being replaced. */
export function checkHealthyRuns(
  findings: readonly { readonly check: string; readonly object: { readonly name: string } }[],
): void {
  const wrong = findings.find(({ object }) => !object.name.startsWith("job-"));
  if (wrong) throw new Error(`${wrong.object.name} is healthy, but has a finding of ${wrong.check}`);
}

/** Status of a Job and its pods. */
interface RunState {
  readonly spec?: object;
  readonly status: object;
  /** Undefined if the Job has no pods. */
  readonly pods?: PodState;
}

interface Times {
  readonly began: string;
  readonly ended: string;
}

const TRACKED = ["batch.kubernetes.io/job-tracking"];

/** Returns the states of Jobs that started and finished at these times. Stuck states are listed by check. */
function runStatesAt(
  { began, ended }: Times,
  pods: number,
): {
  finished: RunState;
  running: RunState;
  stuck: Readonly<Record<string, RunState>>;
} {
  const ready = conditions(began, { Ready: "True", ContainersReady: "True" });
  const unready = conditions(began, { Ready: "False", ContainersReady: "False" });
  const runs = { running: { startedAt: began } };
  const over = { terminated: { exitCode: 0, reason: "Completed", startedAt: began, finishedAt: ended } };
  const isRunning: PodState = {
    finalizers: TRACKED,
    status: {
      phase: "Running",
      startTime: began,
      conditions: ready,
      containerStatuses: [container(runs, { ready: true })],
    },
  };
  const hasEnded: PodState = {
    status: { phase: "Succeeded", startTime: began, conditions: unready, containerStatuses: [container(over)] },
  };
  const waits = (reason: string): PodState => {
    const waiting = { waiting: { reason, message: `the kubelet says why it is ${reason}` } };
    return {
      finalizers: TRACKED,
      status: { phase: "Pending", startTime: began, conditions: unready, containerStatuses: [container(waiting)] },
    };
  };
  const active = { startTime: began, active: pods, ready: pods, terminating: 0, uncountedTerminatedPods: {} };
  const complete = { type: "Complete", status: "True", lastTransitionTime: ended, reason: "CompletionsReached" };
  const suspended = { type: "Suspended", status: "True", lastTransitionTime: began, reason: "JobSuspended" };
  const unschedulable = {
    type: "PodScheduled",
    status: "False",
    lastTransitionTime: began,
    reason: "Unschedulable",
    message: "0/500 nodes are available: 500 Insufficient memory.",
  };
  const crashing = container(
    { waiting: { reason: "CrashLoopBackOff", message: "back-off 5m0s restarting failed container" } },
    {
      restartCount: 40,
      lastState: { terminated: { exitCode: 1, reason: "Error", startedAt: began, finishedAt: ended } },
    },
  );
  return {
    finished: {
      status: { ...active, active: 0, ready: 0, succeeded: pods, completionTime: ended, conditions: [complete] },
      pods: hasEnded,
    },
    running: { status: active, pods: isRunning },
    stuck: {
      "job-ignored": { status: {} },
      suspended: { spec: { suspend: true }, status: { conditions: [suspended] } },
      unschedulable: {
        status: { ...active, ready: 0 },
        pods: {
          finalizers: TRACKED,
          spec: { nodeName: "" },
          status: { phase: "Pending", conditions: [unschedulable] },
        },
      },
      "image-pull": { status: { ...active, ready: 0 }, pods: waits("ImagePullBackOff") },
      "container-config": { status: { ...active, ready: 0 }, pods: waits("CreateContainerConfigError") },
      "crash-loop": {
        status: { ...active, ready: 0 },
        pods: {
          finalizers: TRACKED,
          spec: { restartPolicy: "OnFailure" },
          status: { phase: "Running", startTime: began, conditions: unready, containerStatuses: [crashing] },
        },
      },
      "deadline-ignored": { spec: { activeDeadlineSeconds: 600 }, status: active, pods: isRunning },
      "stale-status": { status: active, pods: { ...hasEnded, finalizers: TRACKED } },
    },
  };
}

function container(state: object, more: object = {}): object {
  const image = "registry.example/export:1.2.3";
  const ids = {
    imageID: `${image}@sha256:${"0123456789abcdef".repeat(4)}`,
    containerID: "containerd://0123456789abcdef",
  };
  return { name: "main", image, ...ids, state, lastState: {}, ready: false, started: false, restartCount: 0, ...more };
}

/** Conditions of a pod that was scheduled and initialized long ago. */
function conditions(at: string, more: Readonly<Record<string, string>>): readonly object[] {
  const all = { PodReadyToStartContainers: "True", Initialized: "True", PodScheduled: "True", ...more };
  return Object.entries(all).map(([type, status]) => ({ type, status, lastProbeTime: null, lastTransitionTime: at }));
}
