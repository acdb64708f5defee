import { type ClusterView, Snapshot } from "../../src/jobs/index.ts";
import type { DeepReadonly, KubeObject } from "../../src/kube/index.ts";

/** A snapshot as checks see it. Remembers observed states between evaluations, as an evaluator does. */
export class TestCluster extends Snapshot implements ClusterView {
  readonly #states: Map<string, { readonly token: string; readonly sinceMs: number }> = new Map();

  lastFailureOf(): undefined {
    return undefined;
  }

  unchangedSince({ metadata }: DeepReadonly<KubeObject>, what: string, token: string, now: number): number {
    const key = `${metadata.uid} ${what}`;
    const before = this.#states.get(key);
    if (before && before.token === token) return before.sinceMs;
    this.#states.set(key, { token, sinceMs: now });
    return now;
  }

  seenSince(object: DeepReadonly<KubeObject>, what: string, token: string, now: number): number {
    return this.unchangedSince(object, what, token, now);
  }
}
