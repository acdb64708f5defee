import type { MetricDefinition } from "../../runtime/base/index.ts";
import { type Resource, resources } from "../../runtime/kube/index.ts";
import type { Routes, Undated } from "../../runtime/status/index.ts";
import { cronJobMetrics, CronJobs, selectCronJobs } from "../cronjobs/index.ts";
import { asCacheOf, unreadOfCronJobs } from "../jobs/index.ts";
import {
  type CronJobsAnswer,
  cronJobsSections,
  cronJobsState,
  type CronJobsState,
  type RankedSection,
} from "../status/index.ts";
import type { Monitor, MonitorPart, Task } from "./definition.ts";
import { JobsPart } from "../jobs/evaluation/live.ts";
import { scopeOf } from "../sidecar/options.ts";
import { listProblem } from "../sources/watched/cache-health.ts";

/** Types that tell about runs of CronJobs. */
const CRONJOB_TYPES: ReadonlySet<Resource> = new Set<Resource>([resources.cronJobs, resources.jobs]);

/** Follows the runs of each CronJob. */
export class CronJobsPart implements MonitorPart {
  static readonly metrics: readonly MetricDefinition[] = cronJobMetrics;
  static readonly sections: readonly RankedSection[] = cronJobsSections;

  readonly routes: Routes = { cronjobs: ({ selector }) => this.answer(selector) };
  readonly tasks: readonly Task[];
  readonly #monitor: Monitor;
  readonly #cronJobs: CronJobs;

  constructor(monitor: Monitor) {
    const { options, env } = monitor;
    const jobs = monitor.part(JobsPart);
    this.#monitor = monitor;
    this.#cronJobs = new CronJobs({ informers: () => jobs.informers(), cronTimeZone: options.cronTimeZone, env });
    this.tasks = [this.#cronJobs];
  }

  /** Whether each cache has its first list or has failed, and the history has the listed objects. */
  settle(): boolean {
    return this.#monitor.part(JobsPart).isSettled && this.#cronJobs.catchUp();
  }

  pageState(): CronJobsState {
    return cronJobsState(this.#cronJobs.list().cronJobs);
  }

  answer(selector?: string): Undated<CronJobsAnswer> {
    const jobs = this.#monitor.part(JobsPart);
    const notes = jobs
      .informers()
      .filter(({ resource }) => CRONJOB_TYPES.has(resource))
      .flatMap((informer) => listProblem(informer) ?? []);
    const unread = unreadOfCronJobs(jobs.unread().list());
    const objects = jobs
      .informers()
      .flatMap((informer) => asCacheOf(informer, resources.cronJobs)?.lister.list() ?? []);
    return {
      ...selectCronJobs(this.#cronJobs.list(), objects, selector),
      notes,
      unread,
      outage: this.#monitor.outage(),
      ...scopeOf(this.#monitor.options),
    };
  }
}
