import { type MetricDefinition, whenAborted } from "../../runtime/base/index.ts";
import type { Informer } from "../../runtime/cache/index.ts";
import { type Resource, resourceName, resources } from "../../runtime/kube/index.ts";
import type { DelayView, Routes, Undated } from "../../runtime/status/index.ts";
import {
  controllerMetrics,
  type ControllersAnswer,
  Delays,
  explainedCauses,
  JobPods,
  type JobSources,
  publishControllers,
  type Surroundings,
  WatchedControllers,
} from "../controllers/index.ts";
import { asCacheOf, pluralOf, unreadIn } from "../jobs/index.ts";
import type { HeadWatch } from "../lag/index.ts";
import { isBuiltIn } from "../objects/index.ts";
import {
  controllersSections,
  controllersState,
  type ControllersState,
  delayView,
  MAX_CONTROLLER_OBJECTS,
  type RankedSection,
} from "../status/index.ts";
import type { Monitor, MonitorPart, Task } from "./definition.ts";
import { JobsPart } from "../jobs/evaluation/live.ts";
import { scopeOf } from "../sidecar/options.ts";
import { serverLagOf } from "../sources/watched/server-lag.ts";
import { TargetsPart } from "./targets.ts";
import { WatchedResources } from "../sources/watched/watched-resources.ts";

/** Finds the controllers that have stopped answering, and measures how long the others take. */
export class ControllersPart implements MonitorPart {
  static readonly metrics: readonly MetricDefinition[] = controllerMetrics;
  static readonly sections: readonly RankedSection[] = controllersSections;

  readonly routes: Routes = { controllers: ({ limit, namespaces }) => this.answer(limit, namespaces) };
  readonly tasks: readonly Task[];
  readonly #monitor: Monitor;
  readonly #delays: Delays;
  readonly #watched: WatchedControllers;
  readonly #heads: WeakMap<Informer, HeadWatch> = new WeakMap();

  constructor(monitor: Monitor) {
    const { options, client, discovery, env } = monitor;
    const { namespaces = [], profiles = [], thresholds, delayHistoryMs = 0, watchResources = [] } = options;
    const jobs = monitor.part(JobsPart);
    this.#monitor = monitor;
    this.#delays = new Delays({ informers: () => jobs.informers(), since: env.clock.now() - delayHistoryMs, env });
    this.#watched = new WatchedControllers({
      client,
      discovery,
      namespaces,
      profiles,
      thresholds,
      selector: options.selector,
      jobPods: new JobPods(client, () => jobs.informers()),
      others: () =>
        [...watchResources, ...this.#owners().map(({ resource }) => resource)].filter(({ group }) => group !== "batch"),
      headOf: (type, { metadata }) => this.#headOf(type, metadata.namespace),
      onGeneration: (type, object, measured) => this.#delays.addGeneration(type, object, measured),
      env,
    });
    jobs.explainBy(() => explainedCauses(this.answer(0).controllers));
    const publish: Task["run"] = ({ signal }) =>
      whenAborted(signal).then(publishControllers(env.meter, () => this.answer(1).controllers));
    this.tasks = [this.#delays, this.#watched, { run: publish }];
  }

  /** Whether each cache has its first list or has failed. If so, it confirms their findings now, instead of seconds later. */
  async settle(signal: AbortSignal): Promise<boolean> {
    const isSettled = this.#monitor.part(JobsPart).isSettled && this.#watched.hasStarted && this.#watched.isSettled;
    if (isSettled) await this.#watched.confirm(signal);
    return isSettled;
  }

  pageState(): ControllersState {
    return controllersState(this.answer(MAX_CONTROLLER_OBJECTS));
  }

  delays(): readonly DelayView[] {
    return this.#delays.answers().map(delayView);
  }

  answer(limit: number, namespaces: readonly string[] = []): Undated<ControllersAnswer> {
    const { env, options, heads } = this.#monitor;
    const now = env.clock.now();
    const query = { now, limit, namespaces, around: this.#surroundings(now), jobs: this.#jobSources(namespaces) };
    const server = { ...serverLagOf(heads.watchCaches(), now), outage: this.#monitor.outage() };
    return { ...this.#watched.answer(query, server), ...scopeOf(options) };
  }

  /** The caches of custom resources that control Jobs. */
  #owners(): readonly Informer[] {
    return this.#monitor
      .part(JobsPart)
      .informers()
      .filter(({ resource: { group } }) => !isBuiltIn(group) && group !== KUEUE);
  }

  /** Only a head that measures another cache already, so that a profile adds no second watch. Probes on demand are too far apart. */
  #headOf(
    type: Pick<Resource, "group" | "version" | "resource">,
    namespace: string | undefined,
  ): HeadWatch | undefined {
    if (this.#monitor.heads.probeIntervalMs === undefined) return undefined;
    const informer = [...this.#monitor.part(WatchedResources).informers(), ...this.#owners()].find(
      ({ resource, scope }) => {
        return resourceName(resource) === resourceName(type) && (scope.namespace ?? namespace) === namespace;
      },
    );
    if (informer && !this.#heads.has(informer))
      this.#heads.set(informer, this.#monitor.heads.get(informer.resource, informer.scope));
    return informer && this.#heads.get(informer);
  }

  #surroundings(now: number): Surroundings {
    const [jobs, targets] = [this.#monitor.part(JobsPart), this.#monitor.part(TargetsPart)];
    const caches = targets.caches();
    return {
      leases: jobs.informers().flatMap((informer) => {
        const lister = asCacheOf(informer, resources.leases)?.lister;
        return lister?.list().filter(({ metadata }) => lister.undecodable(metadata) === undefined) ?? [];
      }),
      findings: jobs.findingsOfControllers(now),
      processes: targets
        .targets()
        .filter(({ up, leader }) => up === true && leader !== false)
        .map(({ name, queues }) => ({ name, queues, caches: caches.filter(({ target }) => target === name) })),
    };
  }

  #jobSources(namespaces: readonly string[]): JobSources {
    const jobs = this.#monitor.part(JobsPart);
    const unread = unreadIn(jobs.unread().list(), namespaces);
    const count = (type: Resource): number | string => {
      const caches = jobs.informers().filter(({ resource }) => resource === type);
      const counts = caches.flatMap((cache) =>
        namespaces.length > 0 ? namespaces.map((name) => cache.lister.list(name).length) : cache.status().objects,
      );
      return unread.find(({ what }) => what === pluralOf(type))?.message ?? counts.reduce((sum, one) => sum + one, 0);
    };
    const { activity, accounts: delays } = this.#delays;
    return { activity, delays, objects: { job: count(resources.jobs), cronjob: count(resources.cronJobs) } };
  }
}

/** Its Workloads are cached for the checks, and own no Jobs. */
const KUEUE = "kueue.x-k8s.io";
