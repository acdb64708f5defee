import { formatTime, type Timer } from "../../library/base/index.ts";
import {
  type ContainerState,
  isFinishedPod,
  keyOf,
  type Pod,
  type PodContainer,
  resources,
} from "../../library/kube/index.ts";
import type { EmbeddedCluster } from "../embedded-cluster.ts";
import type { PodOutcome } from "./pod-outcome.ts";
import { type KubeletView, podStatusOf } from "./pod-status.ts";
import { type EventText, recordEvent } from "./record-event.ts";

const NODE = "node-1";
/** Delays from creation to scheduling, from there to running, and from deletion to termination. */
const SCHEDULE_MS = 100;
const START_MS = 400;
const STOP_MS = 200;
/** Delays from a failed pull to backoff, and from there to the next pull. */
const PULL_FAILED_MS = 1_000;
const PULL_RETRY_MS = 9_000;

const NO_NODE_FITS =
  "0/1 nodes are available: 1 Insufficient cpu. no new claims to deallocate, " +
  "preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.";

/** The state of a container whose pod was deleted before it started. */
const NEVER_STARTED: ContainerState = {
  terminated: {
    exitCode: 137,
    reason: "ContainerStatusUnknown",
    message: "The container could not be located when the pod was terminated",
  },
};

/**
 * Simulates the scheduler and the kubelet: it moves each pod through its phases, and writes the statuses and Events
 * that they would. test/long/node/simulated-kubelet.test.ts compares those with a real node's.
 *
 * A pod that's meant to fail after 5 s is scheduled after 100 ms, starts 400 ms later, and then exits with code 1. Each
 * pod has at most one timer, for its next step. A deletion replaces that step with termination, and the timer is
 * canceled once the pod is gone.
 */
export class PodRunner {
  readonly #cluster: EmbeddedCluster;
  readonly #outcomeOf: (pod: Pod) => PodOutcome;
  readonly #logOf: (pod: Pod) => string | undefined;
  readonly #timers: Map<string, Timer> = new Map();

  constructor(cluster: EmbeddedCluster, outcomeOf: (pod: Pod) => PodOutcome, logOf: (pod: Pod) => string | undefined) {
    this.#cluster = cluster;
    this.#outcomeOf = outcomeOf;
    this.#logOf = logOf;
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
    const { end } = this.#outcomeOf(pod);
    if (end === "not-scheduled") return;
    const { objects } = this.#cluster;
    const condition = { type: "PodScheduled", lastTransitionTime: this.#now() };
    if (end === "unschedulable") {
      const conditions = [{ ...condition, status: "False", reason: "Unschedulable", message: NO_NODE_FITS }];
      objects.patch(resources.pods, pod.metadata, { status: { conditions } });
      this.#schedulerEvent(pod, { type: "Warning", reason: "FailedScheduling", message: NO_NODE_FITS });
      return;
    }
    const binding = { spec: { nodeName: NODE }, status: { conditions: [{ ...condition, status: "True" }] } };
    const bound = objects.patch(resources.pods, pod.metadata, binding);
    const message = `Successfully assigned ${keyOf(pod.metadata)} to ${NODE}`;
    this.#schedulerEvent(pod, { type: "Normal", reason: "Scheduled", message });
    this.#report(bound, { phase: "Pending", hasSandbox: false, state: { waiting: { reason: "ContainerCreating" } } });
    this.#later(pod, START_MS, (current) => this.#start(current));
  }

  #start(pod: Pod): void {
    const outcome = this.#outcomeOf(pod);
    if (outcome.end === "image-pull-fails") return this.#failToPull(pod);
    this.#kubeletEvent(pod, "Normal", "Pulled", ({ image }) => `Container image "${image}" already present on machine`);
    this.#kubeletEvent(pod, "Normal", "Created", ({ name }) => `Created container: ${name}`);
    this.#kubeletEvent(pod, "Normal", "Started", ({ name }) => `Started container ${name}`);
    this.#report(pod, { phase: "Running", hasSandbox: true, state: { running: { startedAt: this.#now() } } });
    this.#writeLogs(pod);
    if (outcome.end === "succeeds" || outcome.end === "fails") {
      this.#later(pod, outcome.afterMs, (current) => this.#exit(current, outcome.end === "succeeds" ? 0 : 1));
    }
  }

  #writeLogs(pod: Pod): void {
    const text = this.#logOf(pod);
    if (text === undefined) return;
    for (const { name } of pod.spec.containers ?? []) this.#cluster.writeLog(pod.metadata, name, text);
  }

  /** The kubelet alternates between a pull and backoff. */
  #failToPull(pod: Pod): void {
    const image = pod.spec.containers?.[0]?.image ?? "";
    const error =
      `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": ` +
      `failed to resolve reference "${image}": ${image}: not found`;
    this.#kubeletEvent(pod, "Normal", "Pulling", () => `Pulling image "${image}"`);
    this.#kubeletEvent(pod, "Warning", "Failed", () => `Failed to pull image "${image}": ${error}`);
    this.#waitForImage(pod, "ErrImagePull", error);
    this.#later(pod, PULL_FAILED_MS, (failed) => {
      const backOff = `Back-off pulling image "${image}"`;
      this.#kubeletEvent(failed, "Normal", "BackOff", () => backOff);
      this.#waitForImage(failed, "ImagePullBackOff", `${backOff}: ErrImagePull: ${error}`);
      this.#later(failed, PULL_RETRY_MS, (current) => this.#start(current)); // the outcome may have changed
    });
  }

  #waitForImage(pod: Pod, reason: string, message: string): void {
    this.#kubeletEvent(pod, "Warning", "Failed", () => `Error: ${reason}`);
    this.#report(pod, { phase: "Pending", hasSandbox: true, state: { waiting: { reason, message } } });
  }

  /**
   * Writes two updates, as the kubelet does: the container exits first, and the phase only changes once the sandbox has
   * stopped.
   */
  #exit(pod: Pod, exitCode: number): void {
    const reason = exitCode === 0 ? "Completed" : "Error";
    const startedAt = pod.status.containerStatuses?.[0]?.state?.running?.startedAt ?? this.#now();
    const state = { terminated: { exitCode, reason, startedAt, finishedAt: this.#now() } };
    const exited = this.#report(pod, { phase: "Running", hasSandbox: true, state });
    this.#report(exited, { phase: exitCode === 0 ? "Succeeded" : "Failed", hasSandbox: false, state });
  }

  /** Terminates the containers. Then the kubelet confirms the deletion. */
  #stop(pod: Pod): void {
    if (pod.status.phase === "Running") {
      this.#kubeletEvent(pod, "Normal", "Killing", ({ name }) => `Stopping container ${name}`);
      this.#exit(pod, 143);
    } else if (!isFinishedPod(pod)) {
      this.#report(pod, { phase: "Failed", hasSandbox: false, state: NEVER_STARTED });
    }
    this.#cluster.objects.delete(resources.pods, pod.metadata, { gracePeriodSeconds: 0 });
  }

  #report(pod: Pod, view: KubeletView): Pod {
    return this.#cluster.objects.patch(resources.pods, pod.metadata, { status: podStatusOf(pod, view, this.#now()) });
  }

  #schedulerEvent(pod: Pod, text: EventText): void {
    recordEvent(this.#cluster, "default-scheduler", "Pod", pod, text);
  }

  /** Records one Event per container. */
  #kubeletEvent(pod: Pod, type: EventText["type"], reason: string, messageOf: (each: PodContainer) => string): void {
    for (const container of pod.spec.containers ?? []) {
      const fieldPath = `spec.containers{${container.name}}`;
      recordEvent(this.#cluster, "kubelet", "Pod", pod, { type, reason, message: messageOf(container), fieldPath });
    }
  }

  #now(): string {
    return formatTime(this.#cluster.clock.now());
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
