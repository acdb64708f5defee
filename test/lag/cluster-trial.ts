// Runs a random history on an embedded cluster with a real cache and head watch, and compares the lag with the cluster's log of changes.
import { type Clock, type Env, type Random, resolveEnv, type Transport } from "../../src/library/base/index.ts";
import { Informer } from "../../src/library/cache/index.ts";
import {
  compareVersions,
  KubeClient,
  type ListerWatcher,
  type Resource,
  resources,
} from "../../src/library/kube/index.ts";
import { CacheLag, HeadWatch, type LagStatus } from "../../src/lag/index.ts";
import type { Commit, EmbeddedCluster } from "../../src/testing/index.ts";
import { delayCacheWatches } from "./delayed-watches.ts";

export interface TrialOptions {
  readonly cluster: EmbeddedCluster;
  /** Returns a transport to one of its API servers. */
  readonly transport: (replica: number) => Transport;
  readonly random: Random;
  /** Number of observations. */
  readonly observations: number;
  readonly probeIntervalMs: number;
  readonly wait: (ms: number) => Promise<void>;
  /** Whether the type is often busy, and a second cache with its own delays feeds the head table. */
  readonly isFed?: boolean;
}

export interface Outcome {
  readonly violations: readonly string[];
  readonly observations: number;
  /** Observations with a lag. */
  readonly evaluated: number;
  /** Those that probes can bound, and those that also have an upper bound. */
  readonly withReads: number;
  readonly bounded: number;
  /** Those whose lower bound and whose width could be checked. */
  readonly lowerChecked: number;
  readonly widthChecked: number;
  /** Observations while a cache fed the head table. */
  readonly fed: number;
}

/** Time from a probe until the closing bookmark that confirms it, with a margin (docs/reference/lag.md). */
const CONFIRMATION_MS = 3_000;
const ROUNDING_MS = 0.01;

interface Observation {
  readonly version: string;
  readonly sentAt: number;
  readonly missed: Commit | undefined;
}

const LABELS = [{ tier: "a" }, { tier: "b" }];

export async function clusterTrial(seed: number, options: TrialOptions): Promise<Outcome> {
  const trial = new ClusterTrial(options);
  const outcome = await trial.run();
  return { ...outcome, violations: outcome.violations.map((violation) => `${seed}: ${violation}`) };
}

class ClusterTrial {
  readonly #options: TrialOptions;
  readonly #random: Random;
  readonly #reads: boolean;
  readonly #filtered: boolean;
  /** Only the cache is delayed. */
  readonly #healthy: boolean;
  readonly #client: KubeClient;
  readonly #head: HeadWatch;
  readonly #informer: Informer;
  readonly #feeder: Informer | undefined;
  readonly #lag: CacheLag;
  readonly #stop = new AbortController();
  readonly #selected: Set<string> = new Set();
  readonly #violations: string[] = [];
  /** When the head watch received each version. After a rollback, a version can arrive again. */
  readonly #arrivals: Map<string, number[]> = new Map();
  /** All changes, including compacted ones. */
  #commits: Commit[] = [];
  /** Changes of Stalewatch's wall clock. */
  #clockOffsetMs = 0;
  #cacheDelayMs = 0;
  #feederDelayMs = 0;
  #created = 0;
  #observations = 0;
  #rollbacks = 0;
  #counts = { evaluated: 0, withReads: 0, bounded: 0, lowerChecked: 0, widthChecked: 0, fed: 0 };

  constructor(options: TrialOptions) {
    const { cluster, transport, random, probeIntervalMs } = options;
    this.#options = options;
    this.#random = random;
    this.#reads = random() < 0.8;
    this.#filtered = random() < 0.2;
    this.#healthy = random() < 0.2;
    const clock: Clock = {
      now: () => cluster.clock.now() + this.#clockOffsetMs,
      monotonic: () => cluster.clock.monotonic(),
      setTimer: (run, delayMs, how) => cluster.clock.setTimer(run, delayMs, how),
    };
    const env: Env = resolveEnv({ clock, random });
    const { length } = cluster.replicas;
    const delayed = delayCacheWatches(transport(this.#between(0, length)), clock, () => this.#cacheDelayMs);
    this.#client = new KubeClient({ transport: transport(this.#between(0, length)), env, qps: 1_000, burst: 1_000 });
    const scope = this.#filtered ? { labelSelector: "tier=a" } : {};
    const resource = resources.jobs as Resource;
    this.#informer = new Informer({ client: new KubeClient({ transport: delayed, env }), resource, scope, env });
    this.#head = new HeadWatch({
      client: this.#recordArrivals(this.#client),
      resource,
      probeIntervalMs: this.#reads ? probeIntervalMs : 0,
      env,
    });
    this.#lag = new CacheLag({ head: this.#head, scope: this.#filtered ? "unknown" : "all", clock });
    if (!options.isFed) return;
    const own = delayCacheWatches(transport(this.#between(0, length)), clock, () => this.#feederDelayMs);
    this.#feeder = new Informer({ client: new KubeClient({ transport: own, env }), resource, name: "own", env });
    this.#feeder.observeWatches(this.#head.feed);
    if (!this.#filtered) this.#informer.observeWatches(this.#head.feed);
  }

  async run(): Promise<Outcome> {
    const { observations, wait } = this.#options;
    const { signal } = this.#stop;
    const running = [this.#head.run({ signal }), this.#informer.run({ signal })];
    if (this.#feeder) running.push(this.#feeder.run({ signal }));
    await this.#until(() => this.#informer.hasSynced() && this.#head.unreliableReason === undefined);
    const faults = this.#faults();
    for (let i = 0; i < observations; i += 1) {
      if (this.#feeder) await this.#burst();
      await faults[this.#between(0, faults.length + 2)]?.();
      if (this.#feeder) await this.#burst();
      for (let writes = this.#between(0, 6); writes > 0; writes -= 1) {
        this.#write();
        await wait(this.#between(0, 10) * this.#between(0, 700));
      }
      await wait(this.#between(0, 40_000));
      this.#observe();
    }
    this.#stop.abort();
    await wait(1_000);
    await Promise.all(running);
    return { ...this.#counts, observations: this.#observations, violations: this.#violations };
  }

  /** Changes the type often enough for a cache to feed the head table, which may become slow or dead meanwhile. */
  async #burst(): Promise<void> {
    const { cluster, wait } = this.#options;
    for (let steps = this.#between(0, 8); steps > 0; steps -= 1) {
      const delays = [0, 0, 0, 300, this.#between(0, 30_000)];
      if (this.#random() < 0.15) this.#feederDelayMs = delays[this.#between(0, delays.length)] ?? 0;
      for (let writes = 0; writes < 4; writes += 1) cluster.objects.create(resources.jobs, this.#draft());
      this.#write();
      await wait(this.#between(0, 2_500));
    }
    this.#observe();
  }

  #faults(): readonly (() => void | Promise<void>)[] {
    const { cluster } = this.#options;
    const { faults } = cluster;
    const { jobs } = resources;
    const harmless = [
      () => void (this.#cacheDelayMs = this.#between(0, 600_000) * this.#random()),
      () => void (this.#cacheDelayMs = 0),
      () => void (this.#clockOffsetMs += this.#between(-3_600_000, 3_600_000)),
    ];
    if (this.#healthy) return harmless;
    return [
      ...harmless,
      () => faults.delay(jobs, this.#between(0, 30_000)),
      () => faults.delay(jobs, 0),
      () => faults.withholdBookmarks(jobs, this.#random() < 0.5),
      () => faults.breakWatches(jobs),
      () => faults.halfOpen(jobs),
      () => {
        this.#recordCommits();
        cluster.compact();
      },
      () => {
        for (const replica of cluster.replicas) replica.lagMs = this.#between(0, 2_000) * this.#between(0, 2);
      },
      () => this.#rollback(),
    ];
  }

  /** Returns a client that records the events of its watches. */
  #recordArrivals(client: ListerWatcher): ListerWatcher {
    const { clock } = this.#options.cluster;
    const arrivals = this.#arrivals;
    return {
      list: (resource, options) => client.list(resource, options),
      async *watch(resource, options) {
        for await (const chunk of client.watch(resource, options)) {
          yield chunk; // recorded after the head watch has processed it
          for (const event of chunk) {
            const version = event.type === "BOOKMARK" ? undefined : event.object?.metadata.resourceVersion;
            if (version !== undefined) arrivals.set(version, [...(arrivals.get(version) ?? []), clock.now()]);
          }
        }
      },
    };
  }

  #write(): void {
    const { objects } = this.#options.cluster;
    if (this.#random() < 0.5) objects.create(resources.jobs, this.#draft());
    else objects.create(resources.configMaps, this.#draft());
  }

  #draft(): { metadata: { name: string; namespace: string; labels: Record<string, string> } } {
    this.#created += 1;
    const name = `o${this.#created}`;
    const labels = LABELS[this.#between(0, LABELS.length)] as (typeof LABELS)[number];
    if (!this.#filtered || labels.tier === "a") this.#selected.add(`default/${name}`);
    return { metadata: { name, namespace: "default", labels } };
  }

  async #rollback(): Promise<void> {
    const { cluster } = this.#options;
    const before = cluster.commits(resources.jobs);
    const to = before[Math.max(0, before.length - this.#between(1, 6))]?.version;
    if (to === undefined) return;
    this.#rollbacks += 1;
    this.#recordCommits();
    cluster.faults.rollback(to);
    this.#commits = this.#commits.filter(({ version }) => compareVersions(version, to) !== 1);
    // There are no writes while the API servers restart.
    await this.#options.wait(40_000);
    await this.#until(() => this.#head.unreliableReason === undefined);
  }

  async #until(isDone: () => boolean): Promise<void> {
    for (let left = 1_000; left > 0 && !isDone(); left -= 1) await this.#options.wait(1_000);
    if (!isDone()) throw new Error("timed out");
  }

  #recordCommits(): void {
    const last = this.#commits.at(-1)?.version;
    const isNew = ({ version }: Commit): boolean => last === undefined || compareVersions(version, last) === 1;
    this.#commits.push(...this.#options.cluster.commits(resources.jobs).filter(isNew));
  }

  #observe(): void {
    const { clock } = this.#options.cluster;
    this.#observations += 1;
    if (this.#head.feed.isFeeding) this.#counts.fed += 1;
    const sentAt = clock.monotonic();
    const version = this.#informer.lastStoreSyncResourceVersion();
    const takenAt = clock.now();
    const lists = this.#feeder && { lists: this.#informer.status().lists };
    this.#lag.observe({ version, ...lists, sentAt, receivedAt: clock.monotonic() });
    const status = this.#lag.status();
    // A busy type soon passes the version of a late cache, which then cannot notice a restore by itself.
    if (this.#feeder && status.state === "rewind") {
      this.#cacheDelayMs = 0;
      this.#informer.relist("rewind");
    }
    if (status.lowerBoundMs === undefined) return; // unreliable, or in state "rewind"
    this.#recordCommits();
    const missed = this.#commits.find(
      (commit) => this.#selected.has(commit.key) && compareVersions(commit.version, version) === 1,
    );
    this.#checkBounds(status, missed ? takenAt - missed.at : 0, version);
    if (!this.#filtered) this.#checkPrecision(status, { version, sentAt, missed });
  }

  #checkBounds({ lowerBoundMs = 0, upperBoundMs, state }: LagStatus, truth: number, version: string): void {
    this.#counts.evaluated += 1;
    // No read can bound a cache that is older than the restored snapshot.
    const isBeforeRestore = this.#rollbacks > 0 && BigInt(version) < (this.#head.table.view()?.start ?? 0n);
    if (this.#reads && !isBeforeRestore) this.#counts.withReads += 1;
    if (upperBoundMs !== undefined) this.#counts.bounded += 1;
    const isWrong = lowerBoundMs > truth || truth > (upperBoundMs ?? Infinity);
    const isUnfounded = !this.#reads && upperBoundMs !== undefined;
    if (isWrong || isUnfounded) this.#violations.push(`${lowerBoundMs} ${truth} ${upperBoundMs} ${state}`);
  }

  /** Checks that the lower bound is only too low by the delay of the head watch, and that the bounds are close to each other. */
  #checkPrecision({ lowerBoundMs = 0, upperBoundMs }: LagStatus, { version, sentAt, missed }: Observation): void {
    const { probeIntervalMs, cluster } = this.#options;
    const view = this.#head.table.view();
    const arrivedAt = missed && this.#arrivals.get(missed.version)?.find((at) => at >= missed.at);
    if (view && arrivedAt !== undefined && BigInt(version) >= view.start && sentAt >= view.beganAt) {
      this.#counts.lowerChecked += 1;
      const ageMs = cluster.clock.now() - arrivedAt - (cluster.clock.monotonic() - sentAt);
      if (lowerBoundMs < ageMs - ROUNDING_MS)
        this.#violations.push(`too low: ${lowerBoundMs}, the change arrived ${ageMs} ago`);
    }
    if (!this.#healthy || upperBoundMs === undefined || !this.#reads) return;
    this.#counts.widthChecked += 1;
    if (upperBoundMs - lowerBoundMs > probeIntervalMs + CONFIRMATION_MS)
      this.#violations.push(`too wide: ${lowerBoundMs} ${upperBoundMs}`);
  }

  #between(low: number, high: number): number {
    return Math.floor(low + this.#random() * (high - low));
  }
}

export function sumOf(outcomes: readonly Outcome[], of: (outcome: Outcome) => number): number {
  return outcomes.reduce((total, outcome) => total + of(outcome), 0);
}
