import {
  type ClusterView,
  ClusterSnapshot,
  jobsOfWorkload,
  RecordOfRuns,
  workloadOf,
} from "../../src/cluster/objects/index.ts";
import type { FailureEvent } from "../../src/cluster/objects/cluster/cluster-view.ts";
import { findFailureEvent } from "../../src/cluster/objects/job/run-events.ts";
import type { DeepReadonly, Job, KubeObject } from "../../src/library/kube/index.ts";
import { observedAt, type Since } from "../../src/cluster/findings/index.ts";

/** A snapshot as checks see it. Remembers observed states between evaluations, as an evaluator does. */
export class TestCluster extends ClusterSnapshot implements ClusterView {
  readonly #states: Map<string, { readonly token: string; readonly sinceMs: number }> = new Map();

  knowsJobsOf(uid: string): boolean {
    return !this.hasUndecodableJobs(uid);
  }

  knowsPodsOf(): boolean {
    return true;
  }

  mayBeRecreated(): boolean {
    return true;
  }

  lastFailureOf(): undefined {
    return undefined;
  }

  failureEventOf(job: DeepReadonly<Job>): FailureEvent | undefined {
    return findFailureEvent(job, this.eventsOfRun(job) ?? []);
  }

  hasScheduledAfter(): boolean {
    return false;
  }

  workloadOf = workloadOf;

  recordOf(job: DeepReadonly<Job>, key: string): RecordOfRuns {
    const record = new RecordOfRuns(key);
    for (const other of [job, ...jobsOfWorkload(job, this)]) {
      const workload = workloadOf(other);
      if (workload.key === key || workload.provenKey === key) record.add(other);
    }
    return record;
  }

  unchangedSince({ metadata }: DeepReadonly<KubeObject>, what: string, token: string, now: number): Since {
    const key = `${metadata.uid} ${what}`;
    const before = this.#states.get(key);
    if (before && before.token === token) return observedAt(before.sinceMs);
    this.#states.set(key, { token, sinceMs: now });
    return observedAt(now);
  }

  seenSince(object: DeepReadonly<KubeObject>, what: string, token: string, now: number): number {
    return this.unchangedSince(object, what, token, now).sinceMs;
  }
}
