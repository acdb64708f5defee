import type { MetricDefinition } from "../../runtime/base/index.ts";
import type { Informer } from "../../runtime/cache/index.ts";
import type { DelayView } from "../../runtime/status/index.ts";
import { delayMetrics, Delays } from "../controllers/index.ts";
import { delayView } from "../status/index.ts";
import type { Monitor, MonitorPart, Task } from "./definition.ts";
import { JobsPart } from "./jobs.ts";
import { WatchedResources } from "./watched-resources.ts";

/** Measures how long the controllers of the cluster take. */
export class DelaysPart implements MonitorPart {
  static readonly metrics: readonly MetricDefinition[] = delayMetrics;

  readonly tasks: readonly Task[];
  readonly #delays: Delays;

  constructor(monitor: Monitor) {
    const { options, heads, env } = monitor;
    const [jobs, watched] = [monitor.part(JobsPart), monitor.part(WatchedResources)];
    // One cache per object, although `--watch-resource` may cache it again.
    const informers = (): readonly Informer[] => [
      ...jobs.informers().filter(({ resource }) => !watched.measures(resource)),
      ...watched.informers(),
    ];
    this.#delays = new Delays({ heads, informers, since: env.clock.now() - (options.delayHistoryMs ?? 0), env });
    this.tasks = [this.#delays];
  }

  delays(): readonly DelayView[] {
    return this.#delays.answers().map(delayView);
  }
}
