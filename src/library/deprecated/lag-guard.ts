import { type Env, resolveEnv } from "../base/index.ts";
import type { Requeue } from "../controller/index.ts";
import type { KubeObject } from "../kube/index.ts";
import * as current from "../patterns/lag-guard.ts";
import type { LagSource } from "../patterns/metrics.ts";

/** @deprecated Use `ReconcileContext`. */
export type LagPass<T extends KubeObject> = Omit<current.LagGuardContext<T>, "now" | "meter">;

/** @deprecated Use the options of `LagGuard` of `stalewatch/patterns`, which takes clock and meter from the reconcile. */
export interface LagGuardOptions<T extends KubeObject> extends current.LagGuardOptions<T> {
  env?: Partial<Env>;
}

/** @deprecated Use `GuardedCleanup` of `stalewatch/patterns`. */
export interface Clearance<_T extends KubeObject = KubeObject> {
  /** @deprecated Use `patchStatus`. */
  status(patch: object): Promise<Requeue | undefined>;
  /** @deprecated Use `removeAnnotations`. */
  annotations(...names: readonly string[]): Promise<Requeue | undefined>;
  /** @deprecated Use `removeFinalizer`. */
  finalizer(name: string): Promise<Requeue | undefined>;
  /** @deprecated Use `removeFinalizerWithoutOwner`. */
  finalizerOfOwnerless(name: string, noStateLeft: () => Promise<boolean>): Promise<Requeue | undefined>;
}

/** @deprecated Use `LagCheckResult` of `stalewatch/patterns`, which has `result`, `source` and `cleanup`. */
export type LagVerdict<T extends KubeObject> =
  | { readonly verdict: "running"; readonly job: string; readonly requeue: Requeue; readonly clear?: undefined }
  | {
      readonly verdict: "lag";
      readonly check: LagSource;
      readonly job: string;
      readonly requeue: Requeue;
      readonly clear?: undefined;
    }
  | { readonly verdict: "gone" | "none"; readonly clear: Clearance<T>; readonly requeue?: undefined };

/** @deprecated Import it from `stalewatch/patterns`. Its `check` returns a `LagCheckResult`. */
export class LagGuard<T extends KubeObject> {
  readonly #guard: current.LagGuard<T>;
  readonly #env: Env;

  constructor(options: LagGuardOptions<T>) {
    this.#guard = new current.LagGuard(options);
    this.#env = resolveEnv(options.env);
  }

  async check(pass: LagPass<T>): Promise<LagVerdict<T>> {
    const lag = await this.#guard.check(this.#contextOf(pass));
    if (lag.result === "running") return { verdict: "running", job: lag.job, requeue: lag.requeue };
    if (lag.result === "stale_cache") return { verdict: "lag", check: lag.source, job: lag.job, requeue: lag.requeue };
    const { cleanup } = lag;
    const clear: Clearance<T> = {
      status: (patch) => cleanup.patchStatus(patch),
      annotations: (...names) => cleanup.removeAnnotations(...names),
      finalizer: (name) => cleanup.removeFinalizer(name),
      finalizerOfOwnerless: (name, noStateLeft) => cleanup.removeFinalizerWithoutOwner(name, noStateLeft),
    };
    return { verdict: lag.result === "not_found" ? "gone" : "none", clear };
  }

  /** @deprecated Use `removeAnnotations`. */
  consume(pass: LagPass<T>, ...names: readonly string[]): Promise<Requeue | undefined> {
    return this.#guard.removeAnnotations(this.#contextOf(pass), ...names);
  }

  #contextOf({ object, cached, live, write, span }: LagPass<T>): current.LagGuardContext<T> {
    const { clock, meter } = this.#env;
    return { object, cached, live, write, span, meter, now: () => clock.now() };
  }
}
