// Keeps a controller from concluding that no Job is running, only because its cache doesn't have the Job yet.
//
// Suppose that a reconcile creates a Job, and the user deletes the object a moment later. The next reconcile sees no
// Job in the cache, and would remove the finalizer while the Job runs. So we first ask the API server about the Job
// that the status names, and then about the holder of the run lease, which covers a Job that the status doesn't name
// yet. Nothing is remembered between reconciles.
import { type Counter, type Meter, recordOf, type Span, StalewatchError } from "../base/index.ts";
import type { Lister } from "../cache/index.ts";
import { ActiveJobRequeue, LagRequeue, Requeue } from "../controller/index.ts";
import {
  type DeepReadonly,
  ignoreNotFound,
  isFinishedJob,
  type Job,
  keyOf,
  type KubeObject,
  type LiveReader,
  type ObjectRef,
  type Resource,
  resourceName,
  resources,
  type Writer,
} from "../kube/index.ts";
import { GuardedCleanup, patchIfUnchanged } from "./guarded-cleanup.ts";
import { lagChecksTotal, type LagLookupResult, lagLookupResults, type LagSource, lagSources } from "./metrics.ts";
import { confirmRunLease, readJob, type RunLeaseRules } from "./run-lease.ts";

/** How a controller marks its objects and Jobs. Jobs and leases are in the object's namespace. */
export interface LagConventions<T extends KubeObject> {
  /** Name of the running Job according to the object's status. */
  activeJob(object: DeepReadonly<T>): string | undefined;
  /** Whether the object has another mark of a running Job, such as an annotation that is set before the Job is created. */
  isMarked(object: DeepReadonly<T>): boolean;
  /**
   * Name of the Lease that is acquired before a Job is created, with the name of the Job as its holder. Without leases, the guard cannot
   * find a Job that the status does not name yet.
   */
  runLease?(object: DeepReadonly<T>): string;
  /** Labels that all Jobs of this object have, and no others. */
  ownerLabels(object: DeepReadonly<T>): Readonly<Record<string, string>>;
  readonly leaseRules?: RunLeaseRules;
}

/** The part of a `ReconcileContext` that the guard uses. */
export interface LagGuardContext<T extends KubeObject> {
  readonly object: DeepReadonly<T>;
  readonly cached: <O extends KubeObject>(resource: Resource<O>) => Lister<O>;
  readonly live: Pick<LiveReader, "get" | "list">;
  readonly write: Pick<Writer, "patch">;
  readonly now: () => number;
  readonly span: Span;
  readonly meter: Meter;
}

/**
 * Result of a check. `running`: the cache contains a running Job. `stale_cache`: the API server has a Job that the cache does not
 * contain. In both cases, return `requeue`. Otherwise no Job is running, and `cleanup` can remove its marks.
 */
export type LagCheckResult<T extends KubeObject> =
  | { readonly result: "running"; readonly job: string; readonly requeue: Requeue; readonly cleanup?: undefined }
  | {
      readonly result: "stale_cache";
      readonly source: LagSource;
      readonly job: string;
      readonly requeue: Requeue;
      readonly cleanup?: undefined;
    }
  | {
      readonly result: "not_found" | "no_reference";
      readonly cleanup: GuardedCleanup<T>;
      readonly requeue?: undefined;
    };

export interface LagGuardOptions<T extends KubeObject> {
  /** Label of the metrics. */
  controller: string;
  resource: Resource<T>;
  conventions: LagConventions<T>;
}

type LagCounters = Readonly<Record<LagSource, Readonly<Record<LagLookupResult, Counter>>>>;

/** Result of one lookup. `leaseIsHeld`: some Job holds the run lease. */
type JobLookup =
  | { readonly result: "stale_cache"; readonly job: string }
  | { readonly result: "not_found" | "no_reference"; readonly leaseIsHeld: boolean };

const NO_REFERENCE: JobLookup = { result: "no_reference", leaseIsHeld: false };

/**
 * Protects a controller that runs Jobs from a stale cache. If the cache shows no running Job, ask the guard before you remove what marks a
 * running Job: an annotation, the active Job in the status, or the finalizer of a deleted object.
 * ```ts
 * const lag = await guard.check(context);
 * if (lag.requeue) return lag.requeue;
 * return (await lag.cleanup.patchStatus({ activeJob: null })) ?? (await lag.cleanup.removeAnnotations(BLOCK_MOVE));
 * ```
 * The guard reads the Job in the status and the holder of the run lease from the API server. An object without any marks needs no API
 * calls. If a read fails, the reconcile fails and nothing is removed.
 *
 * Requires unique Job names. Does not protect from a second process that starts Jobs for the same objects: use leader election for that.
 */
export class LagGuard<T extends KubeObject> {
  readonly #options: LagGuardOptions<T>;
  /** Created with the meter of the first reconcile. */
  #counters: LagCounters | undefined;

  constructor(options: LagGuardOptions<T>) {
    this.#options = options;
  }

  /** Rejects if a live read fails, and with `BAD_CONVENTIONS` if `ownerLabels` returns no labels. */
  async check(context: LagGuardContext<T>): Promise<LagCheckResult<T>> {
    const { object, write } = context;
    const { resource, conventions } = this.#options;
    const cached = this.#cachedJobs(object, context.cached(resources.jobs));
    const running = cached.find(({ isRunning }) => isRunning);
    if (running) {
      return { result: "running", job: running.job.metadata.name, requeue: Requeue.after(ActiveJobRequeue) };
    }
    const jobs = cached.map(({ job }) => job);

    const activeJob = conventions.activeJob(object);
    const missing = jobs.some(({ metadata }) => metadata.name === activeJob) ? undefined : activeJob;
    const active = await this.#lookup(
      "active_job",
      context,
      missing ? () => this.#findJob(context, missing) : undefined,
    );
    if (active.result === "stale_cache") return staleCache("active_job", active.job);

    const hasMarks =
      Boolean(activeJob) || object.metadata.deletionTimestamp !== undefined || conventions.isMarked(object);
    const leaseName = hasMarks ? conventions.runLease?.(object) : undefined;
    const cleanupOptions = { resource, object, write };
    if (!leaseName) {
      return { result: active.result, cleanup: new GuardedCleanup({ ...cleanupOptions, leaseIsHeld: false }) };
    }
    const lease = await this.#lookup("run_lease", context, () => this.#findHolder(context, leaseName, jobs));
    if (lease.result === "stale_cache") return staleCache("run_lease", lease.job);
    return {
      result: active.result === "not_found" ? "not_found" : lease.result,
      cleanup: new GuardedCleanup({ ...cleanupOptions, leaseIsHeld: lease.leaseIsHeld }),
    };
  }

  /**
   * Removes annotations that do not mark a running Job, such as a completed request. Returns undefined if done, and `LagRequeue` if the
   * object has changed: the annotation may contain a new request.
   */
  async removeAnnotations(
    { object, write }: LagGuardContext<T>,
    ...names: readonly string[]
  ): Promise<Requeue | undefined> {
    const { metadata } = object;
    if (!names.some((name) => metadata.annotations?.[name] !== undefined)) return undefined;
    const body = { metadata: { annotations: Object.fromEntries(names.map((name) => [name, null])) } };
    const response = await patchIfUnchanged(write, { resource: this.#options.resource, metadata, body });
    return response instanceof Requeue ? response : undefined;
  }

  /** Returns the object's cached Jobs. One that we couldn't decode counts as running, to be safe. */
  #cachedJobs(object: DeepReadonly<T>, jobs: Lister<Job>): { job: DeepReadonly<Job>; isRunning: boolean }[] {
    const labels = this.#options.conventions.ownerLabels(object);
    const [first] = Object.entries(labels);
    if (!first) {
      const name = `${resourceName(this.#options.resource)} ${keyOf(object.metadata)}`;
      throw new StalewatchError("BAD_CONVENTIONS", `the Jobs of ${name} have no labels`, "return them in ownerLabels");
    }
    return jobs
      .byLabel(...first)
      .filter((job) => job.metadata.namespace === object.metadata.namespace && hasLabels(job, labels))
      .map((job) => ({ job, isRunning: jobs.undecodable(job.metadata) !== undefined || !isFinishedJob(job) }));
  }

  /** Looks up the Job that the status names. If it exists, the cache is stale. */
  async #findJob({ object, live }: LagGuardContext<T>, name: string): Promise<JobLookup> {
    const job = await readJob(live, refIn(object, name));
    return job ? { result: "stale_cache", job: name } : { result: "not_found", leaseIsHeld: false };
  }

  /** Looks up the Job that holds the run lease. If it is a Job of this object and not in the cache, the cache is stale. */
  async #findHolder(
    { object, live, now }: LagGuardContext<T>,
    leaseName: string,
    cachedJobs: readonly DeepReadonly<Job>[],
  ): Promise<JobLookup> {
    const lease = await ignoreNotFound(() => live.get(resources.leases, refIn(object, leaseName)));
    if (!lease) return NO_REFERENCE;
    const { leaseRules } = this.#options.conventions;
    const { state, job } = await confirmRunLease(live, lease, { now: now(), rules: leaseRules });
    if (!state.held) return { result: state.why === "no holder" ? "no_reference" : "not_found", leaseIsHeld: false };
    if (!job) return { result: "not_found", leaseIsHeld: true };
    if (!hasLabels(job, this.#options.conventions.ownerLabels(object)))
      return { result: "no_reference", leaseIsHeld: true };
    const isCached = cachedJobs.some(({ metadata }) => metadata.uid === job.metadata.uid);
    return isCached ? { result: "not_found", leaseIsHeld: true } : { result: "stale_cache", job: state.holder };
  }

  /** Runs a lookup and counts its result. `find` is undefined if there's nothing to look up. */
  async #lookup(
    source: LagSource,
    { meter, span }: LagGuardContext<T>,
    find: (() => Promise<JobLookup>) | undefined,
  ): Promise<JobLookup> {
    this.#counters ??= createCounters(this.#options.controller, meter);
    const lookup = find ? await find() : NO_REFERENCE;
    this.#counters[source][lookup.result].inc();
    if (lookup.result === "stale_cache") {
      span.set({ "stalewatch.lag.source": source, "stalewatch.lag.job": lookup.job });
    }
    return lookup;
  }
}

/** Creates every series up front, so that each starts at 0. */
function createCounters(controller: string, meter: Meter): LagCounters {
  const checks = meter.counter(lagChecksTotal);
  return recordOf(lagSources, (source) =>
    recordOf(lagLookupResults, (result) => checks.labels({ controller, source, result })),
  );
}

function staleCache(source: LagSource, job: string): LagCheckResult<never> {
  return { result: "stale_cache", source, job, requeue: Requeue.after(LagRequeue) };
}

function refIn({ metadata: { namespace } }: DeepReadonly<KubeObject>, name: string): ObjectRef {
  return namespace ? { namespace, name } : { name };
}

function hasLabels(object: DeepReadonly<KubeObject>, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(labels).every(([label, value]) => object.metadata.labels?.[label] === value);
}
