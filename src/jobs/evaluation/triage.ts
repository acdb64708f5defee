import { noopMeter } from "../../library/base/index.ts";
import {
  type DeepReadonly,
  isFinishedJob,
  type Job,
  keyOf,
  type ObjectRef,
  type Pod,
  resources,
} from "../../library/kube/index.ts";
import { jobOrder, longRunning } from "../../checks/index.ts";
import { aged, type Finding, type ThresholdRules } from "../../cluster/findings/index.ts";
import { listKeyOf, type ObjectReader } from "../../cluster/objects/index.ts";
import { Evaluator } from "./evaluator.ts";
import type { ObservedStates } from "./observed-states.ts";
import { Findings } from "./open-findings.ts";
import type { RunMemory } from "./run-memory.ts";

/**
 * Runs the checks on Jobs of which only the pods are known, to find out whether the rest of the cluster is worth reading.
 *
 * Suppose that `stalewatch wait` follows one Job among thousands. While that Job is healthy, the checks read nothing but
 * its pods. Once a pod has been starting for 30 seconds, a check asks for its Events, and `needsCluster` becomes true.
 * The caller then passes this object to a `LiveEvaluation`, which takes over its memory, because a failed pod or Job may
 * be deleted before that evaluation has listed it.
 */
export class Triage {
  readonly #findings: Findings = new Findings({ meter: noopMeter });
  readonly #evaluator: Evaluator;
  /** When each Job needs its next evaluation, by UID. A change to the Job or its pods removes the entry. */
  readonly #dueAt: Map<string, number> = new Map();
  /** By UID. */
  readonly #failed: Map<string, ObjectRef> = new Map();
  readonly #handedOver: Set<string> = new Set();
  #onFailure: ((job: ObjectRef) => void) | undefined;
  #needsCluster = false;

  constructor(podsOf: ObjectReader["podsOf"], thresholds: ThresholdRules) {
    const unknown = (): undefined => void (this.#needsCluster = true);
    const objects: ObjectReader = {
      podsOf,
      // The checks read these for healthy Jobs too. `assess` knows when they matter.
      jobsOf: () => [],
      hasUndecodableJobs: () => false,
      ownerOf: () => undefined,
      uncachedPods: unknown,
      find: unknown,
      byLabel: unknown,
      nodes: unknown,
      eventsAbout: unknown,
      eventsOfRun: unknown,
    };
    this.#evaluator = new Evaluator(
      { resource: resources.jobs, order: jobOrder, reads: [] },
      { objects, thresholds, findings: this.#findings, keepsDeletedFailures: true, hasUnreadPods: () => false },
    );
  }

  /** Whether a check needs more than a Job and its pods. It never becomes false again. */
  get needsCluster(): boolean {
    return this.#needsCluster;
  }

  get runs(): RunMemory {
    return this.#evaluator.runs;
  }

  /** Call this for each state of a Job, including its last. */
  observeJob(job: DeepReadonly<Job>, now: number): void {
    this.#dueAt.delete(job.metadata.uid);
    this.runs.observeJob(job, now);
    if (!this.runs.keptJob(keyOf(job.metadata))) return;
    this.#failed.set(job.metadata.uid, job.metadata);
    this.#onFailure?.(job.metadata);
  }

  /** Call this for each state of a pod. */
  observePod(pod: DeepReadonly<Pod>): void {
    this.runs.observePod(pod);
    for (const { uid } of pod.metadata.ownerReferences ?? []) {
      this.#dueAt.delete(uid);
      // The pod watch may be behind the Job watch, and the live evaluation never sees a pod that's already deleted.
      const failed = this.#failed.get(uid);
      if (failed) this.#onFailure?.(failed);
    }
  }

  /** Returns a provisional finding for an unfinished Job. It only shows that something is wrong, and isn't meant to be printed. */
  assess(job: DeepReadonly<Job>, now: number): Finding | undefined {
    const { uid } = job.metadata;
    if (isFinishedJob(job)) return undefined;
    if (now >= (this.#dueAt.get(uid) ?? now))
      this.#dueAt.set(uid, this.#evaluator.evaluate(job, now) ?? Number.POSITIVE_INFINITY);
    // Only the Job's earlier runs can tell whether it's taking unusually long.
    const mayRunLong = now - Date.parse(job.status.startTime ?? "") >= longRunning.thresholds.warningMs;
    if ((mayRunLong && listKeyOf(job) !== undefined) || this.runs.lastFailureOf(uid)) this.#needsCluster = true;
    const finding = this.#findings.of(resources.jobs).get(keyOf(job.metadata));
    return finding && aged(finding, now);
  }

  /** Returns a Job's observed states once: after that, the live evaluation knows better. */
  takeStates(uid: string): ObservedStates | undefined {
    const states = [...this.#evaluator.observed()].find((one) => one.uid === uid && !this.#handedOver.has(uid));
    if (states) this.#handedOver.add(uid);
    return states;
  }

  /** Calls `listener` for each Job that has failed so far, and for each later state of a failed Job or its pods. */
  followFailures(listener: (job: ObjectRef) => void): void {
    this.#onFailure = listener;
    for (const job of this.#failed.values()) listener(job);
  }
}
