import { type Clock, type Env, omitUndefined, whenAborted } from "../../runtime/base/index.ts";
import { type Informer, WatchLog } from "../../runtime/cache/index.ts";
import type { ControllerStatus } from "../../runtime/controller/index.ts";
import {
  type CacheView,
  cacheView,
  type ClusterSources,
  type ControllerSources,
  type CronJobsAnswer,
  type DelayView,
  delayView,
  type JobsAnswer,
  type LateRequeuesView,
  lateRequeuesViews,
  queueSource,
  type QueueSource,
  type RequeuesSource,
  requeuesSource,
  targetCacheView,
  targetView,
  type TargetView,
} from "../../runtime/status/index.ts";
import {
  asCacheOf,
  FindingLog,
  Findings,
  LookupReader,
  type OwnerDiscovery,
  requiredTypes,
  SavedStates,
  unreadOfCronJobs,
  UnreadParts,
} from "../evaluation/index.ts";
import { countJobs, groupsOf, ObjectCounts, withoutTerminationMessage } from "../findings/index.ts";
import { CronJobs } from "../cronjobs/index.ts";
import { Delays } from "../controllers/index.ts";
import type { OwnerRules } from "../objects/index.ts";
import { KubeClient, type Resource, resourceName, resources } from "../../runtime/kube/index.ts";
import { HeadSet, LocalCaches } from "../lag/index.ts";
import { Targets } from "../targets/index.ts";
import { publishSyncPeriods, type Recommendation, recommendLive } from "../../runtime/tuning/index.ts";
import { informersOf, type JobsEvaluator, jobsEvaluators, readOnlyMeter } from "./evaluators.ts";
import type { CacheHealth } from "./health.ts";
import { LagHistory } from "./lag-history.ts";
import { defaults, type MonitorOptions } from "./options.ts";
import { addUnread, listProblem } from "./unread-caches.ts";
import { WatchedResources } from "./watched-resources.ts";

/** Waking up costs more than reading an event. Findings appear up to this much later. */
const WATCH_INTERVAL_MS = 250;

/** Types that tell about runs of CronJobs. */
const CRONJOB_TYPES: ReadonlySet<Resource> = new Set<Resource>([resources.cronJobs, resources.jobs]);

/** Everything in the process that runs until it is stopped. */
interface Part {
  run(options: RunOptions): Promise<void>;
}

interface RunOptions {
  readonly signal: AbortSignal;
}

/**
 * Watches a cluster: finds stuck Jobs, and measures the lag of caches. The sidecar runs it permanently, `stalewatch lag` for a while.
 *
 * Never writes to the cluster.
 */
export class ClusterMonitor implements ControllerSources, ClusterSources {
  readonly #clock: Clock;
  readonly #terminationMessages: boolean;
  readonly #ownerRules: readonly OwnerRules[];
  readonly #lagBudgetMs: number;
  readonly #scope: Pick<JobsAnswer, "namespaces">;
  readonly #watchLog: WatchLog;
  readonly #findings: Findings;
  readonly #findingLog: FindingLog;
  readonly #lookups: LookupReader;
  /** One per namespace, or one for all. */
  readonly #evaluators: readonly JobsEvaluator[];
  readonly #watchedResources: WatchedResources;
  readonly #localCaches: LocalCaches;
  readonly #targets: Targets;
  readonly #lagHistory: LagHistory;
  readonly #delays: Delays;
  readonly #cronJobs: CronJobs;
  readonly #parts: readonly Part[];

  /** Throws `BAD_FEATURE_GATE`. */
  constructor(given: MonitorOptions, env: Env) {
    const options = { ...defaults, ...given };
    const { cluster, version, qps, burst, targets = [], targetIntervalMs: intervalMs, delayHistoryMs = 0 } = options;
    const client = new KubeClient({
      transport: cluster.transport,
      env,
      userAgent: `stalewatch/${version}`,
      watchIntervalMs: WATCH_INTERVAL_MS,
      ...omitUndefined({ qps, burst }),
    });
    this.#clock = env.clock;
    this.#terminationMessages = options.terminationMessages ?? true;
    const { ownerRules = [], namespaces = [] } = options;
    this.#ownerRules = ownerRules;
    this.#lagBudgetMs = options.lagBudgetMs;
    this.#scope = namespaces.length > 0 ? { namespaces } : {};
    this.#watchLog = WatchLog.of(client, env);
    this.#findings = new Findings(env, options.thresholds);
    this.#findingLog = new FindingLog(env);
    this.#lookups = new LookupReader({ client, env, namespaces });
    const { stateDir: dir } = options;
    const savedStates = dir === undefined ? undefined : new SavedStates({ dir, env });
    const [findings, findingLog, lookups] = [this.#findings, this.#findingLog, this.#lookups];
    this.#evaluators = jobsEvaluators(options, { client, findings, findingLog, lookups, savedStates, env });
    this.#watchedResources = new WatchedResources({ ...options, client, env });

    const heads = new HeadSet({ client, probeIntervalMs: options.probeIntervalMs, env });
    this.#localCaches = new LocalCaches({ ...options, heads, informers: () => this.#informers(), env });
    this.#targets = new Targets({ ...options, heads, client, targets, intervalMs, env });
    this.#lagHistory = new LagHistory(() => this.#currentCaches(), env.clock);
    this.#delays = new Delays({
      heads,
      informers: () => this.#measured(),
      since: env.clock.now() - delayHistoryMs,
      env,
    });
    this.#cronJobs = new CronJobs({ informers: () => this.#evaluated(), cronTimeZone: options.cronTimeZone, env });
    const readOnly = { ...env, meter: readOnlyMeter(env.meter) };
    this.#parts = [
      ...this.#evaluators.map(({ group }) => ({
        run: (stop: RunOptions) => group.run({ ...stop, client, env: readOnly }),
      })),
      ...this.#discoveries(),
      this.#lookups,
      ...(savedStates ? [savedStates] : []),
      this.#watchedResources,
      heads,
      this.#localCaches,
      this.#targets,
      this.#lagHistory,
      this.#delays,
      this.#cronJobs,
      { run: ({ signal }) => whenAborted(signal).then(publishSyncPeriods(env.meter, () => this.#controllers())) },
    ];
  }

  /** Runs until the signal aborts. If one part fails, stops the others and rejects. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const failed = new AbortController();
    const stop = AbortSignal.any([signal, failed.signal]);
    const running = this.#parts.map(async (part) => {
      try {
        await part.run({ signal: stop });
      } catch (error) {
        failed.abort(error);
        throw error;
      }
    });
    await Promise.allSettled(running);
    this.#findingLog.end();
    await Promise.all(running);
  }

  /** Runs until `task` has finished, and returns its result. */
  async runDuring<T>(task: () => Promise<T>): Promise<T> {
    const stop = new AbortController();
    const running = this.run({ signal: stop.signal });
    try {
      return await Promise.race([task(), running.then(() => Promise.reject(new Error("the monitor has stopped")))]);
    } finally {
      stop.abort();
      await running.catch(() => {}); // thrown by the race
    }
  }

  /** Findings, as /api/v1/jobs returns them. With `all`, also those below their thresholds. */
  jobs({ all }: { all: boolean }): Omit<JobsAnswer, "at"> {
    const jobs = this.#evaluated().map((informer) => asCacheOf(informer, resources.jobs)?.lister.list() ?? []);
    const findings = this.#redacted(this.#findings.list(this.#clock.now(), { all }));
    const { objects, notes } = this.#coverage();
    const unread = this.#unread();
    if (this.#isStarting() && unread.list().every(({ required }) => !required))
      unread.addType(resources.jobs, undefined, "the sidecar has not evaluated all objects yet");
    const counts = countJobs(jobs, findings, (job) => unread.hides(job));
    return { objects, ...counts, findings, groups: groupsOf(findings), notes, unread: unread.list(), ...this.#scope };
  }

  findings(): ReturnType<ClusterSources["findings"]> {
    const findings = this.#redacted(this.#findings.list(undefined));
    return { ...this.#coverage(), findings, isStarting: this.#isStarting(), unread: this.#unread().list() };
  }

  #isStarting(): boolean {
    return this.#controllers().some(({ queue, reconciles, load }) => {
      return queue.depth > 0 && Object.values(reconciles).reduce((sum, count) => sum + count) < load.objects;
    });
  }

  #unread(): UnreadParts {
    const unread = new UnreadParts(this.#ownerRules);
    const informers = this.#evaluators.flatMap(({ group }) => [...group.informers()]);
    if (informers.length === 0) unread.addType(resources.jobs, undefined, "the caches have not started yet");
    for (const informer of informers) {
      // The cache of an optional type starts when the API server serves it.
      const isExpected = requiredTypes.includes(informer.resource) || informer.status().state !== "starting";
      if (isExpected) addUnread(unread, informer, this.#healthOf(informer), this.#lagBudgetMs);
    }
    this.#lookups.addUnread(unread);
    for (const note of this.#discoveries().flatMap((discovery) => discovery.notes())) unread.addOwners(note);
    return unread;
  }

  #redacted(findings: JobsAnswer["findings"]): JobsAnswer["findings"] {
    return this.#terminationMessages ? findings : findings.map(withoutTerminationMessage);
  }

  /** Returns what the checks can and cannot read. */
  #coverage(): Pick<JobsAnswer, "objects" | "notes"> {
    const informers = this.#evaluated();
    const counts = new ObjectCounts();
    for (const informer of informers) counts.add(informer.resource, informer.status().objects);
    return {
      objects: counts.byPlural(),
      notes: [
        ...informers.flatMap((informer) => listProblem(informer) ?? []),
        ...this.#lookups.notes(),
        ...this.#discoveries().flatMap((discovery) => discovery.notes()),
      ],
    };
  }

  /** CronJobs, as /api/v1/cronjobs returns them. */
  cronJobs(): Omit<CronJobsAnswer, "at"> {
    const notes = this.#evaluated()
      .filter(({ resource }) => CRONJOB_TYPES.has(resource))
      .flatMap((informer) => listProblem(informer) ?? []);
    return { ...this.#cronJobs.list(), notes, unread: unreadOfCronJobs(this.#unread().list()), ...this.#scope };
  }

  caches(): readonly CacheView[] {
    return this.#lagHistory.caches();
  }

  #currentCaches(): readonly CacheView[] {
    const own = this.#informers().map((informer) => cacheView(informer.status(), this.#localCaches.status(informer)));
    return [...own, ...this.#targets.caches().map(targetCacheView)];
  }

  delays(): readonly DelayView[] {
    return this.#delays.answers().map(delayView);
  }

  targets(): readonly TargetView[] {
    return this.#targets.status().map(targetView);
  }

  queues(): readonly QueueSource[] {
    return this.#controllers().map(queueSource);
  }

  requeues(): readonly RequeuesSource[] {
    return this.#controllers().map(requeuesSource);
  }

  lateRequeues(): readonly LateRequeuesView[] {
    return lateRequeuesViews(this.#controllers(), this.#clock.monotonic());
  }

  syncPeriods(): readonly Recommendation[] {
    return this.#controllers().map(recommendLive);
  }

  /** Caches of one resource type, for health checks. */
  cachesOf(name: string): readonly CacheHealth[] {
    const informers = this.#informers().filter(({ resource }) => resourceName(resource) === name);
    return informers.map((informer) => this.#healthOf(informer));
  }

  #healthOf(informer: Informer): CacheHealth {
    return {
      synced: informer.hasSynced(),
      failure: this.#watchLog.failureOf(informer.resource),
      lag: this.#localCaches.status(informer),
    };
  }

  /** Types of `watchResources` that have no cache, and why. */
  problems(): ReadonlyMap<string, string> {
    return this.#watchedResources.problems();
  }

  #informers(): readonly Informer[] {
    return [...this.#evaluated(), ...this.#watchedResources.informers()];
  }

  /** Caches that the checks read. */
  #evaluated(): readonly Informer[] {
    return this.#evaluators.flatMap(({ group }) => informersOf(group));
  }

  /** Caches that delays are measured by: one per object, although `--watch-resource` may cache it again. */
  #measured(): readonly Informer[] {
    const evaluated = this.#evaluated().filter(({ resource }) => !this.#watchedResources.measures(resource));
    return [...evaluated, ...this.#watchedResources.informers()];
  }

  #discoveries(): readonly OwnerDiscovery[] {
    return this.#evaluators.flatMap(({ owners }) => owners ?? []);
  }

  #controllers(): readonly ControllerStatus[] {
    return this.#evaluators.flatMap(({ group }) => group.status().controllers);
  }
}
