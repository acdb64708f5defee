import { whenAborted } from "../../runtime/base/index.ts";
import type { ControllerStatus } from "../../runtime/controller/index.ts";
import type { HealthCheck } from "../../runtime/server/index.ts";
import {
  cacheView,
  type CacheView,
  type ControllerSources,
  controllerStatus,
  type Routes,
} from "../../runtime/status/index.ts";
import { publishSyncPeriods } from "../../runtime/tuning/index.ts";
import { lagView, targetCacheView } from "../status/index.ts";
import { cacheChecks } from "./readiness.ts";
import type { Monitor, MonitorPart, Task } from "../parts/definition.ts";
import { ControllersPart } from "../parts/controllers.ts";
import { JobsPart } from "../jobs/evaluation/live.ts";
import { LagHistory } from "./lag-history.ts";
import { TargetsPart } from "../parts/targets.ts";

/** Reports the caches of this process, the API server and the targets, and the queues of this process. */
export class CachesPart implements MonitorPart {
  readonly sources: ControllerSources;
  readonly routes: Routes;
  readonly pageState: () => object;
  readonly readyz: readonly HealthCheck[];
  readonly tasks: readonly Task[];

  constructor(monitor: Monitor) {
    const { clock, meter } = monitor.env;
    const controllers = (): readonly ControllerStatus[] => monitor.part(JobsPart).controllers();
    const history = new LagHistory(() => currentCaches(monitor), clock);
    this.sources = {
      controllers,
      caches: () => history.caches(),
      delays: () => monitor.part(ControllersPart).delays(),
      outage: () => monitor.outage(),
    };
    ({ routes: this.routes, pageState: this.pageState } = controllerStatus(this.sources, clock));
    this.readyz = cacheChecks(monitor);
    this.tasks = [history, { run: ({ signal }) => whenAborted(signal).then(publishSyncPeriods(meter, controllers)) }];
  }
}

function currentCaches(monitor: Monitor): readonly CacheView[] {
  const own = monitor
    .informers()
    .map((informer) => cacheView(informer.status(), lagView(monitor.healthOf(informer).lag)));
  return [...own, ...monitor.heads.watchCaches().map(targetCacheView), ...monitor.part(TargetsPart).caches()];
}
