import { type Env, type LogFields, seededRandom, sleep } from "../../../../src/library/base/index.ts";
import { LeaderElector, type LeaderElectorOptions } from "../../../../src/library/controller/index.ts";
import { type DeepReadonly, KubeClient, type Lease, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../../src/testing/index.ts";
import { SimulatedProcess } from "../simulated-process.ts";

export const LEASE: { namespace: string; name: string } = { namespace: "default", name: "lock" };
/** The object that leaders write to. */
const TARGET = { namespace: "default", name: "target" };

export interface CandidateOptions extends Partial<Pick<LeaderElectorOptions, "identity" | "leaseDurationMs">> {
  meter?: Env["meter"];
  /** Called after the stop signal. The candidate leads until it resolves. */
  drain?: (lost: AbortSignal) => Promise<void>;
  /** Interval of its writes while it leads. It does not write by default. */
  writeEveryMs?: number;
}

/** A LeaderElector in its own simulated process. */
export class Candidate {
  readonly process: SimulatedProcess;
  readonly elector: LeaderElector;
  readonly lines: { message: string; fields: LogFields }[] = [];
  /** Resolves with the error of `LeaderElector.run`, if any. */
  readonly ended: Promise<unknown>;
  /** Whether the lead function is running. */
  leads = false;
  hasEnded = false;
  lost: unknown;
  readonly #stop = new AbortController();
  readonly #options: CandidateOptions;
  readonly #client: KubeClient;

  constructor(election: Election, options: CandidateOptions) {
    this.#options = options;
    const { clock, cluster } = election;
    this.process = new SimulatedProcess(clock, cluster.transport(), ({ method, path }) => {
      if (method === "PATCH" && path.includes("configmaps")) election.noteWrite(this);
      election.checkHolders();
    });
    const note = (message: string, fields: LogFields = {}): void => void this.lines.push({ message, fields });
    const log = { debug: note, info: note, warn: note, error: note };
    const random = seededRandom(election.nextSeed());
    const env = { clock: this.process, random, log, ...(options.meter && { meter: options.meter }) };
    this.#client = new KubeClient({ transport: this.process, env });
    const client = new KubeClient({ transport: this.process, env, pool: "election" });
    this.elector = new LeaderElector({ client, lease: LEASE, env, ...options });
    this.ended = this.elector
      .run({ signal: this.#stop.signal, lead: (signal, lost) => this.#lead(signal, lost) })
      .catch((error: unknown) => error)
      .finally(() => {
        this.hasEnded = true;
      });
  }

  get identity(): string {
    return this.elector.identity;
  }

  stop(): void {
    this.#stop.abort();
  }

  async #lead(signal: AbortSignal, lost: AbortSignal): Promise<void> {
    this.leads = true;
    lost.addEventListener("abort", () => {
      this.lost = lost.reason;
    });
    try {
      await this.#write(signal);
      await this.#options.drain?.(lost);
    } finally {
      this.leads = false;
    }
  }

  /** Ignores errors and writes again. */
  async #write(signal: AbortSignal): Promise<void> {
    const { writeEveryMs } = this.#options;
    if (writeEveryMs === undefined) return new Promise((end) => signal.addEventListener("abort", () => end()));
    const patch = { type: "merge", body: { data: { by: this.identity } } } as const;
    const beforeSend = (): void => this.elector.requireLeadership();
    while (!signal.aborted) {
      await sleep(this.process, writeEveryMs, signal).catch(() => {});
      // Without the signal: only `beforeSend` may prevent this write.
      await this.#client.patch(resources.configMaps, TARGET, patch, { beforeSend }).catch(() => {});
    }
  }
}

/** Several candidates for one lease, in virtual time. Records every violation of the promise that only the holder writes. */
export class Election implements AsyncDisposable {
  readonly clock: VirtualClock;
  readonly cluster: EmbeddedCluster;
  readonly candidates: Candidate[] = [];
  readonly violations: string[] = [];
  writes = 0;
  #seed: number;

  private constructor(clock: VirtualClock, cluster: EmbeddedCluster, seed: number) {
    this.clock = clock;
    this.cluster = cluster;
    this.#seed = seed;
  }

  static async create(seed = 1): Promise<Election> {
    const clock = new VirtualClock();
    const cluster = await EmbeddedCluster.start({ clock });
    cluster.objects.create(resources.configMaps, { metadata: TARGET });
    return new Election(clock, cluster, seed);
  }

  /** Starts a candidate. */
  async start(identity: string, options: CandidateOptions = {}): Promise<Candidate> {
    const candidate = new Candidate(this, { identity, ...options });
    this.candidates.push(candidate);
    await this.advance(0);
    return candidate;
  }

  /** Advances the time in small steps, and checks for violations. */
  async advance(ms: number): Promise<void> {
    const target = this.clock.monotonic() + ms;
    for (let left = ms; left >= 0; left = target - this.clock.monotonic()) {
      await this.clock.advance(Math.min(left, 250));
      this.checkHolders();
      if (left === 0) return;
    }
  }

  get lease(): DeepReadonly<Lease> | undefined {
    return this.cluster.objects.get(resources.leases, LEASE);
  }

  get holder(): string | undefined {
    return this.lease?.spec.holderIdentity;
  }

  leaders(): string[] {
    return this.candidates.filter(({ leads }) => leads).map(({ identity }) => identity);
  }

  checkHolders(): void {
    const writers = this.candidates.filter(({ elector }) => elector.mayWrite()).map(({ identity }) => identity);
    if (writers.length > 1) this.violations.push(`${this.clock.monotonic()}: ${writers.join(" and ")} may write`);
  }

  noteWrite({ identity }: Candidate): void {
    this.writes += 1;
    if (this.holder !== identity) {
      this.violations.push(`${this.clock.monotonic()}: ${identity} writes, "${this.holder}" holds the lease`);
    }
  }

  nextSeed(): number {
    this.#seed += 1;
    return this.#seed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process } of this.candidates) {
      process.network = "ok";
      process.resume();
    }
    for (const candidate of this.candidates) candidate.stop();
    await this.advance(60_000);
    await this.cluster[Symbol.asyncDispose]();
  }
}
