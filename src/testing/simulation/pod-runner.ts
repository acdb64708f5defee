import type { Timer } from "../../runtime/base/index.ts";
import { type Condition, keyOf, type Pod, type PodStatus, resources } from "../../runtime/kube/index.ts";
import type { EmbeddedCluster } from "../embedded-cluster.ts";
import { timestamp } from "../storage/values.ts";
import type { PodOutcome } from "./pod-outcome.ts";
import { recordEvent } from "./record-event.ts";

const NODE = "node-1";
/** Delays from creation to scheduling, from there to running, and from deletion to termination. */
const SCHEDULE_MS = 100;
const START_MS = 400;
const STOP_MS = 200;
/** Delays from a failed pull to backoff, and from there to the next pull. */
const PULL_FAILED_MS = 1_000;
const PULL_RETRY_MS = 9_000;

type ConditionRow = readonly [type: string, status: string, reason?: string, message?: string];

const INITIALIZED: readonly ConditionRow[] = [
  ["PodScheduled", "True"],
  ["Initialized", "True"],
];

/** Simulates the scheduler and the kubelet: moves each pod through its phases and writes the status and Events that they would write. */
export class PodRunner {
  readonly #cluster: EmbeddedCluster;
  readonly #outcomeOf: (pod: Pod) => PodOutcome;
  readonly #timers: Map<string, Timer> = new Map();

  constructor(cluster: EmbeddedCluster, outcomeOf: (pod: Pod) => PodOutcome) {
    this.#cluster = cluster;
    this.#outcomeOf = outcomeOf;
  }

  notice(type: "ADDED" | "MODIFIED" | "DELETED", pod: Pod): void {
    const { uid, deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
    if (type === "DELETED") this.#cancel(uid);
    else if (type === "ADDED") this.#later(pod, SCHEDULE_MS, (current) => this.#schedule(current));
    else if (deletionTimestamp && deletionGracePeriodSeconds !== 0) {
      this.#later(pod, STOP_MS, (current) => this.#stop(current));
    }
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #schedule(pod: Pod): void {
    if (this.#outcomeOf(pod).end === "not-scheduled") return;
    if (this.#outcomeOf(pod).end === "unschedulable") {
      const message = "0/1 nodes are available: 1 Insufficient cpu.";
      this.#setStatus(pod, { conditions: this.#conditions([["PodScheduled", "False", "Unschedulable", message]]) });
      this.#event("default-scheduler", pod, "Warning", "FailedScheduling", message);
      return;
    }
    this.#cluster.objects.patch(resources.pods, pod.metadata, { spec: { nodeName: NODE } });
    this.#setStatus(pod, {
      startTime: this.#now(),
      conditions: this.#conditions([...INITIALIZED, ["Ready", "False", "ContainersNotReady"]]),
      containerStatuses: this.#containers(pod, { waiting: { reason: "ContainerCreating" } }, false),
    });
    const message = `Successfully assigned ${keyOf(pod.metadata)} to ${NODE}`;
    this.#event("default-scheduler", pod, "Normal", "Scheduled", message);
    this.#later(pod, START_MS, (current) => this.#start(current));
  }

  #start(pod: Pod): void {
    const outcome = this.#outcomeOf(pod);
    if (outcome.end === "image-pull-fails") return this.#failToPull(pod, "ErrImagePull");
    this.#setStatus(pod, {
      phase: "Running",
      conditions: this.#conditions([...INITIALIZED, ["Ready", "True"]]),
      containerStatuses: this.#containers(pod, { running: { startedAt: this.#now() } }, true),
    });
    this.#event("kubelet", pod, "Normal", "Started", "Container started");
    if (outcome.end === "succeeds" || outcome.end === "fails") {
      this.#later(pod, outcome.afterMs, (current) => this.#finish(current, outcome.end === "succeeds" ? 0 : 1));
    }
  }

  /** The kubelet alternates between a pull and backoff. */
  #failToPull(pod: Pod, reason: "ErrImagePull" | "ImagePullBackOff"): void {
    const image = pod.spec.containers?.[0]?.image ?? "";
    const error = `image "${image}" not found`;
    const message = reason === "ErrImagePull" ? error : `Back-off pulling image "${image}": ErrImagePull: ${error}`;
    this.#setStatus(pod, { containerStatuses: this.#containers(pod, { waiting: { reason, message } }, false) });
    if (reason === "ErrImagePull") {
      this.#event("kubelet", pod, "Warning", "Failed", `Failed to pull image "${image}"`);
      this.#later(pod, PULL_FAILED_MS, (current) => this.#failToPull(current, "ImagePullBackOff"));
    } else {
      this.#event("kubelet", pod, "Normal", "BackOff", message);
      this.#later(pod, PULL_RETRY_MS, (current) => this.#start(current)); // the outcome may have changed
    }
  }

  #finish(pod: Pod, exitCode: number): void {
    const reason = exitCode === 0 ? "Completed" : "Error";
    const startedAt = pod.status.containerStatuses?.[0]?.state?.running?.startedAt;
    const terminated = { exitCode, reason, finishedAt: this.#now(), ...(startedAt && { startedAt }) };
    this.#setStatus(pod, {
      phase: exitCode === 0 ? "Succeeded" : "Failed",
      conditions: this.#conditions([...INITIALIZED, ["Ready", "False", exitCode === 0 ? "PodCompleted" : "PodFailed"]]),
      containerStatuses: this.#containers(pod, { terminated }, false),
    });
  }

  /** Terminates the containers. Then the kubelet confirms the deletion. */
  #stop(pod: Pod): void {
    if (pod.status.phase === "Running" || pod.status.phase === "Pending") this.#finish(pod, 143);
    this.#cluster.objects.delete(resources.pods, pod.metadata, { gracePeriodSeconds: 0 });
  }

  #containers(pod: Pod, state: object, ready: boolean): NonNullable<PodStatus["containerStatuses"]> {
    return (pod.spec.containers ?? []).map(({ name }) => ({ name, state, ready, restartCount: 0, lastState: {} }));
  }

  #conditions(rows: readonly ConditionRow[]): Condition[] {
    const lastTransitionTime = this.#now();
    return rows.map(([type, status, reason, message]) => {
      return { type, status, lastTransitionTime, ...(reason && { reason }), ...(message && { message }) };
    });
  }

  #setStatus(pod: Pod, status: PodStatus): void {
    this.#cluster.objects.patch(resources.pods, pod.metadata, { status });
  }

  #event(component: string, pod: Pod, type: "Normal" | "Warning", reason: string, message: string): void {
    recordEvent(this.#cluster, component, "Pod", pod, { type, reason, message });
  }

  #now(): string {
    return timestamp(this.#cluster.clock.now());
  }

  /** Schedules the next step of a pod. Skips it if the pod has been deleted by then. */
  #later(pod: Pod, delayMs: number, step: (current: Pod) => void): void {
    const { uid } = pod.metadata;
    this.#cancel(uid);
    const run = (): void => {
      this.#timers.delete(uid);
      const current = this.#cluster.objects.get(resources.pods, pod.metadata);
      if (current?.metadata.uid === uid) step(current);
    };
    this.#timers.set(uid, this.#cluster.clock.setTimer(run, delayMs, { unref: true }));
  }

  #cancel(uid: string): void {
    this.#timers.get(uid)?.cancel();
    this.#timers.delete(uid);
  }
}
