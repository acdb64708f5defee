import { type Env, whenAborted } from "../library/base/index.ts";
import type { ControllerStatus } from "../library/controller/index.ts";
import type { Outage } from "../library/kube/index.ts";
import { cacheView, type CacheView, type ControllerSources, type DelayView } from "../library/status/index.ts";
import { publishSyncPeriods } from "../library/tuning/index.ts";
import type { Features } from "../reports/index.ts";
import type { LiveEvaluation } from "../jobs/index.ts";
import type { SourceTask, WatchedSource } from "../cluster/sources/index.ts";
import { lagView, targetCacheView } from "../lag/targets/index.ts";
import { LagHistory } from "./lag-history.ts";
import { publishOutage } from "./outage-metric.ts";

/** Supplies the status API with the lag of all caches (own, API server, targets), own work queues, controller delays and outages. */
export class CacheReport implements ControllerSources {
  readonly tasks: readonly SourceTask[];
  readonly #source: WatchedSource;
  readonly #evaluation: LiveEvaluation;
  readonly #features: Features;
  readonly #history: LagHistory;

  constructor(source: WatchedSource, evaluation: LiveEvaluation, features: Features, env: Env) {
    const { clock, meter } = env;
    this.#source = source;
    this.#evaluation = evaluation;
    this.#features = features;
    this.#history = new LagHistory(() => currentCaches(source), clock);
    const publish: SourceTask["run"] = ({ signal }) =>
      whenAborted(signal).then(publishSyncPeriods(meter, () => this.controllers()));
    const reportOutage: SourceTask["run"] = ({ signal }) =>
      whenAborted(signal).then(publishOutage(env, () => this.outage()));
    this.tasks = [this.#history, { run: publish }, { run: reportOutage }];
  }

  caches(): readonly CacheView[] {
    return this.#history.caches();
  }

  delays(): readonly DelayView[] {
    return this.#features.useControllers().delays.views();
  }

  controllers(): readonly ControllerStatus[] {
    return this.#evaluation.controllers();
  }

  outage(): Outage | undefined {
    return this.#source.outage();
  }
}

function currentCaches(source: WatchedSource): readonly CacheView[] {
  const own = source
    .informers()
    .map((informer) => cacheView(informer.status(), lagView(source.healthOf(informer).lag)));
  return [...own, ...[...source.heads.watchCaches(), ...source.targets.caches()].map(targetCacheView)];
}
