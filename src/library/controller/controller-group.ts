// The lifecycle behind a Manager: start the caches, wait for the lease, run the controllers, and shut down in order.
//
// With leader election, a replica goes from `syncing` to `standby`. When the leader dies, it takes the lease and is
// `catching-up` until its caches have the old leader's writes, because otherwise it might create a Job a second time.
// It is then `running` until the stop signal, `draining` while reconciles finish, and finally `stopped`. A group runs
// only once, so it never returns to an earlier state.
import { requireFieldManager } from "./field-manager.ts";
import {
  type Env,
  formatDuration,
  omitUndefined,
  parseDuration,
  resolveEnv,
  StalewatchError,
  Supervisor,
  whenAborted,
  withTimeout,
} from "../base/index.ts";
import {
  AUDIT_EVERY_MS,
  type Informer,
  InformerSet,
  type InformerSetOptions,
  type InformerStatus,
} from "../cache/index.ts";
import { KubeClient, type LiveReader, type Resource, resourceName, type Writer } from "../kube/index.ts";
import type { SweepContext } from "./api.ts";
import { CachedReads } from "./consistency/cached-reads.ts";
import { type CatchUp, createCatchUp } from "./consistency/catch-up.ts";
import { OwnCacheState } from "./consistency/own-cache-state.ts";
import { NO_CONTROLLER, ProcessWrites } from "./consistency/process-writes.ts";
import { ReadWait } from "./consistency/read-wait.ts";
import type { ManagedController } from "./controller.ts";
import { type LeaderElectionOptions, Leadership } from "./election/leadership.ts";
import { consistencyGate, parseFeatureGates } from "./feature-gates.ts";
import { WriteSpans } from "./reconcile/tracing.ts";
import { uniqueIntervals } from "./requeue/intervals.ts";
import { requireRunnable, type Runnable, Runnables } from "./runnables.ts";
import type { ControllerHost, ControllerStatus, RunningController } from "./running-controller.ts";
import { drainControllers } from "./shutdown.ts";

/** The options of a `Manager` that concern its controllers. */
export interface BaseManagerOptions {
  controllers: readonly ManagedController[];
  /**
   * Reconciles only while this process holds a lease, so that you can run several replicas. The others are on standby with synced caches.
   * By default, the controllers run without a lease.
   */
  leaderElection?: LeaderElectionOptions;
  /** How often every object is reconciled without an event, and how often controllers sweep. 0 disables both. Defaults to "10m". */
  syncPeriod?: string | number;
  /**
   * How often each cache is compared with the API server, to find events that its watch has lost. Caches with over 5,000 objects are
   * audited less often. 0 turns audits off. Defaults to "10m".
   */
  auditEvery?: string | number;
  /**
   * Whether to wait for the few writes that `cached` can't show at once. A change of scale, an eviction or `deleteCollection` returns once
   * reads show it, a reconcile waits for such writes by other controllers, and `caughtUp` for all. Each takes at most two seconds. Defaults to true.
   */
  readWait?: boolean;
  /** In the format of Kubernetes, such as "StaleControllerConsistencyJob=false". */
  featureGates?: string;
  /** The field manager of all writes. By default, each controller writes under its own name. */
  fieldManager?: string;
  /** Defaults to 2 minutes. */
  cacheSyncTimeoutMs?: number;
  /** How long reconciles in progress may continue after the stop signal, before their own signals abort. Defaults to 30 s. */
  shutdownTimeoutMs?: number;
}

export interface ControllerGroupOptions extends BaseManagerOptions {
  /**
   * Label `name` of the metrics of the caches. Set this if two groups in one process cache the same resource type. Defaults to
   * "stalewatch".
   */
  cacheName?: string;
  /** @internal Returns a cache that the caller runs and supervises. The group then has none of its own. */
  sharedCacheOf?: (resource: Resource) => Informer;
  /**
   * Starts each controller as soon as its own caches have synced, without a timeout. So a resource type that cannot be read blocks only
   * its own controllers. Cannot be combined with `leaderElection`.
   */
  independent?: boolean;
  /** For optional resource types: starts the cache of a type when this promise resolves, or immediately if there is none. */
  startWhen?: (resource: Resource, signal: AbortSignal) => Promise<void> | undefined;
  /** Returns the `transform` for the caches of a type, or undefined. */
  transformOf?: InformerSetOptions["transformOf"];
  /** False if the caller measures the caches itself. They then have no own state, and renew no quiet watch. Defaults to true. */
  supervisesCaches?: boolean;
  /** Called whenever a controller asks for a cache, before that cache has objects if it is new. */
  onCache?: (informer: Informer) => void;
}

/** Options of `ControllerGroup.run`. */
export interface ControllerGroupRun {
  readonly signal: AbortSignal;
  readonly client: LiveReader & Writer;
  /** For the lease, so that other requests cannot delay its renewal. Defaults to `client`. */
  readonly electionClient?: LiveReader & Writer;
  /** For a lease without a namespace. Defaults to "default". */
  readonly namespace?: string;
  readonly env?: Partial<Env>;
}

/**
 * `standby`: another process holds the lease. `catching-up`: a new leader waits until its caches contain the writes of the previous one.
 */
export type ControllerGroupState = "idle" | "syncing" | "standby" | "catching-up" | "running" | "draining" | "stopped";

export interface ControllerGroupStatus {
  readonly state: ControllerGroupState;
  readonly caches: readonly InformerStatus[];
  readonly controllers: readonly ControllerStatus[];
}

/** What code outside a reconcile can use. */
type SharedAccess = Pick<SweepContext, "cached" | "caughtUp" | "write">;

/** What the controllers that start and stop together share, such as those that run while we hold the lease. */
interface Term {
  readonly env: Env;
  readonly tasks: Supervisor;
  readonly lost?: AbortSignal;
  readonly catchUp?: CatchUp | undefined;
}

const SYNC_PERIOD = "10m";
const CACHE_SYNC_TIMEOUT_MS = 120_000;
const SHUTDOWN_TIMEOUT_MS = 30_000;

/**
 * Runs controllers with shared caches. Reconciles start after all caches have synced. On shutdown, reconciles in progress finish first,
 * then the caches stop. Opens no ports and never exits the process: a `Manager` adds listeners and telemetry.
 *
 * The start waits neither for the `namespaces` of a controller nor for a rejected selector, provided that something else can run.
 *
 * With `leaderElection`, writes are sent only while the lease is held. If the lease is lost, `run` rejects: end the process then.
 *
 * A new leader reconciles only when its caches contain everything that earlier leaders wrote. There are two cases:
 *
 * - The lease has had no holder since before the caches were listed: start immediately. Proof: the lease is read before the first list is
 *   sent, and has no holder. Every holder changes its resourceVersion, and this process acquires it at the same resourceVersion. So the
 *   last write of an earlier leader came before the read, and each list is a consistent read that was sent later.
 * - Otherwise: wait for the caches (`createCatchUp`).
 *
 * This does not cover a write that got no response and that the API server executes only later. Nor does it cover a lease that was created
 * and deleted while this process listed its caches.
 */
export class ControllerGroup {
  readonly #auditEveryMs: number;
  readonly #options: ControllerGroupOptions;
  readonly #syncPeriodMs: number;
  readonly #gates: ReadonlyMap<string, boolean>;
  readonly #controllers: ManagedController[] = [];
  readonly #running: RunningController[] = [];
  readonly #runnables: Runnables = new Runnables();
  /** The background tasks that run without the lease. Empty if there is no election. */
  readonly #unelectedRunnables: Runnables = new Runnables();
  /** Starts a controller that is added after `run`. Undefined before then. */
  #runAdded: ((controller: ManagedController) => void) | undefined;
  #informers: InformerSet | undefined;
  #access: SharedAccess | undefined;
  #state: ControllerGroupState = "idle";

  /** Throws `BAD_MANAGER`, `BAD_INTERVAL`, `BAD_FEATURE_GATE` or `BAD_DURATION` for invalid options. */
  constructor(options: ControllerGroupOptions) {
    const { controllers, syncPeriod = SYNC_PERIOD, featureGates = "" } = options;
    this.#options = options;
    for (const controller of controllers) this.#addController(controller);
    if (options.independent && options.leaderElection) {
      throw badManager("independent controllers cannot share a lease", "use one Manager per controller");
    }
    this.#syncPeriodMs = typeof syncPeriod === "number" ? syncPeriod : parseDuration(syncPeriod);
    if (!(this.#syncPeriodMs >= 0)) {
      throw badManager(`invalid sync period ${syncPeriod}`, 'use "10m", or 0 to disable it');
    }
    this.#auditEveryMs = auditEveryMsOf(options.auditEvery, "BAD_MANAGER");
    requireFieldManager(options.fieldManager);
    const gates = new Set(controllers.map(({ resource }) => consistencyGate(resource.kind)));
    this.#gates = parseFeatureGates(featureGates, [...gates]);
  }

  /**
   * Runs the controllers until the signal aborts, and resolves after shutdown. Rejects with `CACHE_SYNC_TIMEOUT`, `DRAIN_TIMEOUT` or
   * `LEADERSHIP_LOST`.
   */
  async run(options: ControllerGroupRun): Promise<void> {
    if (this.#state !== "idle") throw badManager("cannot run Manager twice", "create a new one");
    this.#state = "syncing";
    try {
      await this.#run(options);
    } finally {
      this.#state = "stopped";
    }
  }

  /** Adds a controller to a running group. Requires `independent`. Throws `BAD_MANAGER` or `BAD_INTERVAL`. */
  add(controller: ManagedController): void {
    if (this.#options.independent !== true) {
      throw badManager("cannot add a controller later", "set the independent option");
    }
    this.#requireNotStopping("a controller");
    this.#addController(controller);
    this.#runAdded?.(controller);
  }

  /** Adds a background task, also to a running group. Throws `BAD_MANAGER`. */
  addRunnable(runnable: Runnable): void {
    requireRunnable(runnable);
    this.#requireNotStopping(runnable.name);
    (runnable.everyReplica && this.#options.leaderElection ? this.#unelectedRunnables : this.#runnables).add(runnable);
  }

  #requireNotStopping(what: string): void {
    if (this.#state === "draining" || this.#state === "stopped") {
      throw badManager(`cannot add ${what} to a Manager that is stopping`, "create a new one");
    }
  }

  /** Throws `BAD_MANAGER` before `run` has created the caches. */
  get access(): SharedAccess {
    if (this.#access) return this.#access;
    throw badManager("the Manager has no caches or client yet", "use them from a background task that you pass to add");
  }

  /** The shared caches. Empty before `run`. */
  informers(): Iterable<Informer> {
    return this.#informers ?? [];
  }

  /** Whether every controller has synced caches, in at least one of its `namespaces`. */
  get hasSynced(): boolean {
    return this.#running.every(({ hasSynced }) => hasSynced);
  }

  status(): ControllerGroupStatus {
    return {
      state: this.#state,
      caches: [...this.informers()].map((informer) => informer.status()),
      controllers: this.#running.map((controller) => controller.status()),
    };
  }

  #addController(controller: ManagedController): void {
    const { name } = controller;
    if (this.#controllers.some((other) => other.name === name)) {
      throw badManager(`two controllers have the name ${name}`, "rename one of them");
    }
    uniqueIntervals([...this.#controllers, controller].flatMap(({ intervals }) => intervals));
    this.#controllers.push(controller);
  }

  async #run(options: ControllerGroupRun): Promise<void> {
    const { signal: stop, client, electionClient = client, namespace = "default" } = options;
    const env = resolveEnv(options.env);
    const { leaderElection, cacheName, sharedCacheOf, startWhen, transformOf, independent } = this.#options;
    const processWrites = new ProcessWrites(env, this.#options.readWait !== false);
    const lease = leaderElection && { namespace, ...leaderElection.lease };
    const leadership = lease && new Leadership({ client: electionClient, ...leaderElection, lease }, client, env);
    const informers = new InformerSet({
      client,
      resyncPeriodMs: this.#syncPeriodMs,
      env,
      ...omitUndefined({ name: cacheName, startWhen, transformOf }),
    });
    this.#informers = informers;
    const host: ControllerHost = {
      client: leadership?.client ?? client,
      clientUsage: () => (client instanceof KubeClient ? client.usage() : undefined),
      env,
      syncPeriodMs: this.#syncPeriodMs,
      fieldManager: this.#options.fieldManager,
      writeSpans: new WriteSpans(),
      processWrites,
      sharesCaches: sharedCacheOf !== undefined,
      cacheOf: (resource, scope) => {
        if (sharedCacheOf) return sharedCacheOf(resource);
        const informer = informers.get(resource, scope);
        if (this.#options.supervisesCaches !== false) OwnCacheState.follow(informer, env, this.#auditEveryMs);
        this.#options.onCache?.(informer);
        return informer;
      },
      waitsForOwnWrites: (kind) => this.#gates.get(consistencyGate(kind)) ?? true,
    };
    const attach = (controller: ManagedController): RunningController => {
      const running = controller.attach(controller.everyReplica ? { ...host, client } : host);
      this.#running.push(running);
      return running;
    };
    for (const controller of this.#controllers) attach(controller);
    this.#access = sharedAccess(host, stop);
    const tasks = new Supervisor(stop);
    this.#runAdded = (controller) => {
      const running = attach(controller);
      tasks.start((signal) => running.run(signal));
    };
    // Read the lease before the first list. The class comment explains why that can spare a new leader the catch-up.
    if (leadership) await leadership.elector.observe(stop);
    const stopCaches = new AbortController();
    const caches = informers.run({ signal: stopCaches.signal });
    try {
      if (!independent && !(await this.#syncCaches(informers, stop, env))) return;
      if (leadership) await this.#runWithLease(leadership, env, stop);
      else await this.#runControllers(this.#running, { env, tasks });
    } finally {
      stopCaches.abort(new DOMException("the controllers have stopped", "AbortError"));
      await caches;
    }
  }

  /** Returns false if `stop` aborts first. */
  async #syncCaches(informers: InformerSet, stop: AbortSignal, { clock }: Env): Promise<boolean> {
    const ms = this.#options.cacheSyncTimeoutMs ?? CACHE_SYNC_TIMEOUT_MS;
    const timeoutError = (): Error => notSynced(informers, ms);
    try {
      await withTimeout({ clock, ms, signal: stop, timeoutError }, (signal) => this.#whenStartable(signal));
    } catch (error) {
      if (!stop.aborted) throw error;
    }
    return !stop.aborted;
  }

  async #whenStartable(signal: AbortSignal): Promise<void> {
    if (this.#running.length === 0) return;
    const required = this.#running.flatMap(({ requiredCaches }) => requiredCaches);
    await Promise.all(
      required.map(({ cache }) => Promise.race([cache.whenSynced(signal), cache.whenSelectorRejected()])),
    );
    await Promise.race(this.#running.map((controller) => controller.whenSynced(signal)));
  }

  async #runWithLease(leadership: Leadership, env: Env, stop: AbortSignal): Promise<void> {
    this.#state = "standby";
    // If one part fails, the process has to end, so the other part stops too.
    const parts = new Supervisor(stop);
    const unelected = this.#running.filter(({ everyReplica }) => everyReplica);
    parts.start((ending) =>
      leadership.run(ending, (signal, lost) => this.#lead(leadership, { env, tasks: new Supervisor(signal), lost })),
    );
    // Leaves the state alone, because it describes the controllers that need the lease.
    parts.start((signal) =>
      this.#runTerm(unelected, this.#unelectedRunnables, { env, tasks: new Supervisor(signal), lost: parts.failed }),
    );
    await parts.ended();
  }

  async #lead({ elector }: Leadership, term: Term): Promise<void> {
    this.#state = "catching-up";
    const elected = this.#running.filter(({ everyReplica }) => !everyReplica);
    const { signal } = term.tasks;
    const catchUp = elector.isFirstSinceObserved ? undefined : createCatchUp(term.env, signal);
    try {
      await catchUp?.(elected.flatMap(({ gatedCaches }) => gatedCaches));
    } catch (error) {
      if (signal.aborted) return;
      throw error;
    }
    await this.#runControllers(elected, { ...term, catchUp });
  }

  #runControllers(controllers: readonly RunningController[], term: Term): Promise<void> {
    this.#state = "running";
    return this.#runTerm(controllers, this.#runnables, term, () => (this.#state = "draining"));
  }

  /**
   * Runs the controllers until the stop signal or a failure, and then drains them. Keeps running even if there are
   * none, because some may be added later.
   */
  async #runTerm(
    controllers: readonly RunningController[],
    runnables: Runnables,
    { env, tasks, lost, catchUp }: Term,
    onStop?: () => void,
  ): Promise<void> {
    for (const controller of controllers) tasks.start((signal) => controller.run(signal, catchUp));
    runnables.start(tasks);
    await whenAborted(tasks.signal);
    onStop?.();
    const ended = tasks.ended();
    const timeoutMs = this.#options.shutdownTimeoutMs ?? SHUTDOWN_TIMEOUT_MS;
    await drainControllers({ controllers, runnables, ended, timeoutMs, lost, env });
    await ended;
  }
}

/** Parses the `auditEvery` option. Throws an error with this code, or `BAD_DURATION`. */
export function auditEveryMsOf(auditEvery: string | number | undefined, code: string): number {
  const ms = typeof auditEvery === "string" ? parseDuration(auditEvery) : (auditEvery ?? AUDIT_EVERY_MS);
  if (ms >= 0 && Number.isFinite(ms)) return ms;
  throw new StalewatchError(code, `invalid auditEvery ${auditEvery}`, 'use "10m", or 0 to turn audits off');
}

function sharedAccess({ client, processWrites, env }: ControllerHost, stop: AbortSignal): SharedAccess {
  const { waitsBeforeReads } = processWrites;
  const options = { controller: NO_CONTROLLER, isEnabled: waitsBeforeReads, seesPendingWrites: true, env };
  const reads = new CachedReads({ ...options, meter: env.meter });
  return {
    cached: (resource) => reads.lister(processWrites.toRead(resource)),
    caughtUp: () => new ReadWait({ ...options, caches: processWrites.caches }).caughtUp(stop),
    write: processWrites.writer(client),
  };
}

function notSynced(informers: InformerSet, timeoutMs: number): StalewatchError {
  const missing = [...informers].map((informer) => informer.status()).filter(({ synced }) => !synced);
  const causes = missing.map(({ resource, lastError }) => `${resourceName(resource)} (${lastError ?? "no response"})`);
  return new StalewatchError(
    "CACHE_SYNC_TIMEOUT",
    `caches did not sync within ${formatDuration(timeoutMs)}: ${causes.join(", ")}`,
    "grant list and watch on these types in the role, install any missing CustomResourceDefinitions, or raise the Manager's cacheSyncTimeoutMs if the lists are slow",
  );
}

function badManager(message: string, remedy: string): StalewatchError {
  return new StalewatchError("BAD_MANAGER", message, remedy);
}
