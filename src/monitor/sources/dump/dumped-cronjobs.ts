import { type CronJob, type DeepReadonly, keyOf, resources } from "../../../runtime/kube/index.ts";
import { type CronJobList, cronJobsIn, selectCronJobs } from "../../cronjobs/index.ts";
import { type CheckOptions, type Unread, unreadOfCronJobs } from "../../jobs/index.ts";
import type { Dump } from "./dump.ts";
import type { Bound } from "./dump-times.ts";

interface CronJobsInDumpOptions extends Pick<CheckOptions, "cronTimeZone"> {
  /** Only problems in these namespaces are reported as unread. Empty means all. */
  readonly namespaces: readonly string[];
  /** A label selector. */
  readonly selector?: string | undefined;
}

/** Lists each CronJob as of the time at which `evaluateDump` evaluates it. */
export function cronJobsInDump(
  dump: Dump,
  { cronTimeZone, namespaces, selector }: CronJobsInDumpOptions,
): CronJobList & { readonly unread: readonly Unread[] } {
  const { snapshot, times } = dump;
  const selected = (bound: Bound): CronJobList =>
    selectCronJobs(listAsOf(bound, dump, cronTimeZone), snapshot.listDecodable(resources.cronJobs), selector);
  const list = selected("earliest");
  const states = new Map(list.cronJobs.map((cronJob) => [keyOf(cronJob), cronJob.state]));
  const doubtful = (times.isCertain ? [] : selected("latest").cronJobs)
    .filter(({ namespace }) => namespaces.length === 0 || namespaces.includes(namespace))
    .filter((cronJob) => cronJob.state !== states.get(keyOf(cronJob)))
    .map((cronJob) => `CronJob ${keyOf(cronJob)}`);
  const doubt = times.doubtAbout(doubtful, "may have missed runs");
  return { ...list, unread: [...unreadOfCronJobs(dump.unread.list(namespaces)), ...doubt] };
}

function listAsOf(bound: Bound, { snapshot, times }: Dump, cronTimeZone: string | undefined): CronJobList {
  // Runs that began after the CronJob was read would look missed, and the other way around.
  const timeOf = (cronJob: DeepReadonly<CronJob>): number =>
    Math.min(times.ofObject(cronJob, bound), times.ofType(resources.jobs, cronJob.metadata.namespace, bound));
  return cronJobsIn(snapshot, times.range(bound)[1], cronTimeZone, timeOf);
}
