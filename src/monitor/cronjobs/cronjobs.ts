import { setImmediate } from "node:timers/promises";
import { type Env, noopMeter, omitUndefined, pause } from "../../runtime/base/index.ts";
import type { HandlerRegistration, Informer } from "../../runtime/cache/index.ts";
import { type CronJob, type DeepReadonly, keyOf, parseLabelSelector, resources } from "../../runtime/kube/index.ts";
import { affectsOthers, asCacheOf, CachedObjects, handleEvents, skipUndecodable } from "../jobs/index.ts";
import { rfc3339 } from "../findings/index.ts";
import type { Snapshot } from "../objects/index.ts";
import { CronJobHistory } from "./cronjob-history.ts";
import type { CronJobStatus } from "./cronjob-status.ts";

/** Result in the shape of `/api/v1/cronjobs`. */
export interface CronJobList {
  /** All later runs are known. Earlier ones are known only if their Job still existed then. */
  readonly observedSince: string;
  /** The most urgent state first. */
  readonly cronJobs: readonly CronJobStatus[];
}

/**
 * Lists the CronJobs of a dump or of a cluster that was listed once. Times are wall time in milliseconds. `timeOf` says when a CronJob was
 * read, if that may have been before `now`.
 */
export function cronJobsIn(
  snapshot: Snapshot,
  now: number,
  cronTimeZone?: string,
  timeOf: (cronJob: DeepReadonly<CronJob>) => number = () => now,
): CronJobList {
  const history = new CronJobHistory(now, { meter: noopMeter }, cronTimeZone);
  for (const object of snapshot.listDecodable(resources.jobs))
    history.onJob({ type: "add", object, cause: "list" }, now);
  const earlier = new Map<string, string>();
  for (const object of snapshot.listDecodable(resources.cronJobs)) {
    const readMs = timeOf(object);
    if (readMs < now) earlier.set(keyOf(object.metadata), new Date(readMs).toISOString());
    history.onCronJob({ type: "add", object, cause: "list" }, readMs);
  }
  const cronJobs = history
    .list(now)
    .map((status) => ({ ...status, ...omitUndefined({ at: earlier.get(keyOf(status)) }) }));
  return { observedSince: rfc3339(now), cronJobs };
}

/** Keeps the CronJobs whose labels match, and names the selector. `objects` are those of the list. Throws `BAD_SELECTOR`. */
export function selectCronJobs(
  list: CronJobList,
  objects: readonly DeepReadonly<CronJob>[],
  selector: string | undefined,
): CronJobList & { readonly selector?: string } {
  if (selector === undefined) return list;
  const matches = parseLabelSelector(selector);
  const keys = new Set(objects.flatMap(({ metadata }) => (matches(metadata.labels) ? keyOf(metadata) : [])));
  return { ...list, cronJobs: list.cronJobs.filter((cronJob) => keys.has(keyOf(cronJob))), selector };
}

export interface CronJobsOptions {
  /** No object may be in two of them. More may appear later. */
  readonly informers: () => Iterable<Informer>;
  /** The zone of CronJobs without `timeZone`. Defaults to what their runs show. */
  readonly cronTimeZone?: string | undefined;
  readonly env: Env;
}

/** Interval at which missed runs are counted. */
const UPDATE_INTERVAL_MS = 5_000;

/** Follows the CronJobs of a live cluster, and remembers their runs. */
export class CronJobs {
  readonly #options: CronJobsOptions;
  readonly #history: CronJobHistory;
  readonly #startedAt: number;
  /** While a cache is stale, runs must not look as if they had been missed. */
  readonly #now: () => number;
  readonly #registrations: WeakMap<Informer, HandlerRegistration | undefined> = new WeakMap();

  constructor(options: CronJobsOptions) {
    const { informers, env } = options;
    this.#options = options;
    this.#startedAt = env.clock.now();
    this.#history = new CronJobHistory(this.#startedAt, env, options.cronTimeZone);
    this.#now = new CachedObjects(informers).seenUntil([resources.cronJobs, resources.jobs], env.clock);
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { informers, env } = this.#options;
    const { clock } = env;
    await Promise.all([
      handleEvents({ informers, register: (informer) => this.#register(informer), clock, signal }),
      this.#advance(signal),
    ]);
  }

  /** Follows new caches now, instead of seconds later. Returns whether the history has the objects of each cache that has synced. */
  catchUp(): boolean {
    const synced = [...this.#options.informers()].filter((informer) => informer.hasSynced());
    return synced.map((informer) => this.#register(informer)).every((handler) => handler?.hasSynced() ?? true);
  }

  list(): CronJobList {
    this.#history.advance(this.#now());
    return { observedSince: rfc3339(this.#startedAt), cronJobs: this.#history.list(this.#now()) };
  }

  async #advance(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      while (!this.#history.advance(this.#now())) await setImmediate();
      await pause(this.#options.env.clock, UPDATE_INTERVAL_MS, signal);
    }
  }

  #register(informer: Informer): HandlerRegistration | undefined {
    if (!this.#registrations.has(informer)) this.#registrations.set(informer, this.#addHandler(informer));
    return this.#registrations.get(informer);
  }

  #addHandler(informer: Informer): HandlerRegistration | undefined {
    const jobs = asCacheOf(informer, resources.jobs);
    if (jobs) {
      return jobs.addHandler(
        skipUndecodable((event) => {
          if (event.type === "update" && !affectsOthers(resources.jobs, event.object, event.old)) return;
          this.#history.onJob(event, this.#now());
        }),
      );
    }
    const cronJobs = asCacheOf(informer, resources.cronJobs);
    return cronJobs?.addHandler(skipUndecodable((event) => this.#history.onCronJob(event, this.#now())));
  }
}
