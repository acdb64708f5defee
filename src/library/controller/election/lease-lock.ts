import { type Clock, type Counter, StalewatchError } from "../../base/index.ts";
import {
  type DeepReadonly,
  isAlreadyExists,
  isConflict,
  isNotFound,
  keyOf,
  type Lease,
  type LeaseSpec,
  type LiveReader,
  type ObjectRef,
  resources,
  type Writer,
} from "../../kube/index.ts";

/** The part of a client that leader election uses. */
export type LeaseClient = Pick<LiveReader & Writer, "get" | "create" | "patch">;

export interface LeaseLockOptions {
  readonly client: LeaseClient;
  readonly lease: ObjectRef;
  readonly identity: string;
  readonly leaseDurationMs: number;
  readonly clock: Clock;
  readonly slowPath: Counter;
}

/**
 * Acquires, renews and releases one Lease. Deadlines and retries are the job of leader-elector.ts.
 *
 * Suppose that the leader crashes. Two standbys keep reading the Lease, and each notes on its own monotonic clock when
 * the spec last changed. Once that's longer ago than the lease duration, both try to take it. Every write requires the
 * resourceVersion that was last read, so only one of them succeeds.
 */
export class LeaseLock {
  readonly #options: LeaseLockOptions;
  #lease: DeepReadonly<Lease> | undefined;
  /** The spec as it was last seen, in JSON. Any change to it restarts the wait for the lease to expire. */
  #spec = "";
  /** Monotonic time at which this process last saw `#spec` change. */
  #changedAt = 0;
  #writes = 0;
  /** Version of the lease when `observe` found it without a holder; "" if there was no lease. Undefined once it has changed. */
  #freeVersion: string | undefined;

  constructor(options: LeaseLockOptions) {
    this.#options = options;
  }

  /** The lease as it was last read. */
  get lease(): DeepReadonly<Lease> | undefined {
    return this.#lease;
  }

  /** The holder as it was last read; empty if there is none. */
  get holder(): string {
    return this.#lease?.spec?.holderIdentity ?? "";
  }

  /** After the first successful `take`: whether the lease had no holder between `observe` and this `take`. */
  get isFirstSinceObserved(): boolean {
    return this.#freeVersion !== undefined;
  }

  /** Reads the lease without trying to acquire it. */
  async observe(signal: AbortSignal): Promise<void> {
    const lease = await this.#read(signal);
    if (this.holder === "") this.#freeVersion = versionOf(lease);
  }

  /** Tries once to acquire or renew the lease. Returns false if another candidate holds it. Throws `BAD_LEASE` and the client's errors. */
  async take(signal: AbortSignal): Promise<boolean> {
    const lease = await this.#read(signal);
    // Every holder changes the version, and the write below requires the version of this read.
    if (versionOf(lease) !== this.#freeVersion) this.#freeVersion = undefined;
    if (!this.#isHolder() && !this.#isFree()) return false;
    try {
      if (lease) await this.#write(this.#isHolder() ? this.#renewal() : this.#acquisition(), signal);
      else await this.#create(signal);
      return true;
    } catch (error) {
      if (!isConflict(error) && !isAlreadyExists(error)) throw error;
      this.#freeVersion = undefined; // another candidate was faster
      return false;
    }
  }

  /** Like `take`, but for the holder: writes without a read, and reads only if the lease has changed. */
  async renew(signal: AbortSignal): Promise<boolean> {
    if (!this.#isHolder()) return this.take(signal);
    try {
      await this.#write(this.#renewal(), signal);
      return true;
    } catch (error) {
      if (!isConflict(error) && !isNotFound(error)) throw error;
      this.#options.slowPath.inc();
      return this.take(signal);
    }
  }

  /** Releases the lease, so that no candidate has to wait until it expires. Returns false if another candidate holds it. */
  async release(signal: AbortSignal): Promise<boolean> {
    try {
      await this.#write(this.#released(), signal);
    } catch (error) {
      // A renewal may have succeeded although its response was lost.
      if (!isConflict(error)) throw error;
      await this.#read(signal);
      if (!this.#isHolder()) return false;
      await this.#write(this.#released(), signal);
    }
    return true;
  }

  #isHolder(): boolean {
    return this.holder === this.#options.identity;
  }

  /** Whether there is no holder, or the holder has not renewed the lease for its duration. Uses only the monotonic clock. */
  #isFree(): boolean {
    if (this.holder === "") return true;
    const { clock, leaseDurationMs } = this.#options;
    const { leaseDurationSeconds } = this.#lease?.spec ?? {};
    const durationMs = leaseDurationSeconds === undefined ? leaseDurationMs : leaseDurationSeconds * 1_000;
    return clock.monotonic() - this.#changedAt > durationMs;
  }

  /** As in client-go, only a new spec counts as a renewal. A new label does not. */
  #remember(lease: DeepReadonly<Lease>, spec: string = JSON.stringify(lease.spec ?? {})): void {
    this.#lease = lease;
    if (spec === this.#spec) return;
    this.#spec = spec;
    this.#changedAt = this.#options.clock.monotonic();
  }

  async #read(signal: AbortSignal): Promise<DeepReadonly<Lease> | undefined> {
    try {
      const lease = await this.#options.client.get(resources.leases, this.#options.lease, { signal });
      validateLease(lease);
      this.#remember(lease);
      return lease;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      // Keeps a deleted lease: its holder may not know yet that it was deleted, and continues until its renew deadline.
      if (this.#lease) this.#remember(this.#lease, "not found");
      return undefined;
    }
  }

  async #create(signal: AbortSignal): Promise<void> {
    const { client, lease } = this.#options;
    const { namespace, name } = lease;
    const draft = { metadata: { name, ...(namespace && { namespace }) }, spec: this.#acquisition(0) };
    this.#remember(await client.create(resources.leases, draft, { signal }));
  }

  async #write(spec: LeaseSpec, signal: AbortSignal): Promise<void> {
    const { client, lease } = this.#options;
    const options = { signal, resourceVersion: versionOf(this.#lease) };
    this.#remember(await client.patch(resources.leases, lease, { type: "merge", body: { spec } }, options));
  }

  #renewal(time: string = this.#now()): LeaseSpec {
    const { identity, leaseDurationMs } = this.#options;
    return { holderIdentity: identity, leaseDurationSeconds: Math.ceil(leaseDurationMs / 1_000), renewTime: time };
  }

  #acquisition(leaseTransitions: number = (this.#lease?.spec?.leaseTransitions ?? 0) + 1): LeaseSpec {
    const time = this.#now();
    return { ...this.#renewal(time), acquireTime: time, leaseTransitions };
  }

  /** As client-go writes it. */
  #released(): LeaseSpec {
    const time = this.#now();
    return { holderIdentity: "", leaseDurationSeconds: 1, acquireTime: time, renewTime: time };
  }

  /**
   * A MicroTime. The last three digits count the writes: if the wall clock does not advance, a renewal must still change the lease, or
   * other candidates would consider it expired.
   */
  #now(): string {
    this.#writes += 1;
    const time = new Date(this.#options.clock.now()).toISOString();
    return time.replace("Z", `${String(this.#writes % 1_000).padStart(3, "0")}Z`);
  }
}

function versionOf(lease: DeepReadonly<Lease> | undefined): string {
  return lease?.metadata.resourceVersion ?? "";
}

/** Throws `BAD_LEASE` if the Lease was not written by leader election. */
function validateLease(lease: DeepReadonly<Lease>): void {
  const { holderIdentity = "", leaseDurationSeconds = 1, leaseTransitions = 0 } = lease.spec ?? {};
  const isValid =
    typeof holderIdentity === "string" &&
    Number.isFinite(leaseDurationSeconds) &&
    leaseDurationSeconds > 0 &&
    Number.isSafeInteger(leaseTransitions);
  if (isValid) return;
  throw new StalewatchError(
    "BAD_LEASE",
    `lease ${keyOf(lease.metadata)} was not written by leader election`,
    "delete it, or use another name",
  );
}

/**
 * Returns a function that measures the milliseconds since this call with the wall clock and the monotonic clock, and returns the longer
 * time. The monotonic clock stops while a machine is suspended, and the wall clock can be set back.
 */
export function startStopwatch(clock: Clock): () => number {
  const wall = clock.now();
  const monotonic = clock.monotonic();
  return () => Math.max(clock.now() - wall, clock.monotonic() - monotonic);
}
