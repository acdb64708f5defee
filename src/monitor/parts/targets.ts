import type { MetricDefinition } from "../../runtime/base/index.ts";
import type { CacheView, Routes, Undated } from "../../runtime/status/index.ts";
import {
  type RankedSection,
  targetCacheView,
  type TargetsAnswer,
  targetsSections,
  targetsState,
  type TargetsState,
  targetView,
  type TargetView,
} from "../status/index.ts";
import { targetMetrics, Targets } from "../targets/index.ts";
import type { Monitor, MonitorPart, Task } from "./definition.ts";

/** Scrapes other processes, and measures the lag of their caches. */
export class TargetsPart implements MonitorPart {
  static readonly metrics: readonly MetricDefinition[] = targetMetrics;
  static readonly sections: readonly RankedSection[] = targetsSections;

  readonly routes: Routes = { targets: (): Undated<TargetsAnswer> => ({ targets: this.targets() }) };
  readonly tasks: readonly Task[];
  readonly #targets: Targets;

  constructor({ options, heads, discovery, env }: Monitor) {
    const { targets = [], targetIntervalMs: intervalMs } = options;
    this.#targets = new Targets({ ...options, heads, discovery, targets, intervalMs, env });
    this.tasks = [this.#targets];
  }

  targets(): readonly TargetView[] {
    return this.#targets.status().map(targetView);
  }

  caches(): readonly CacheView[] {
    return this.#targets.caches().map(targetCacheView);
  }

  pageState(): TargetsState {
    return targetsState(this.targets());
  }
}
