// Leader election. This file has the timing, and LeaseLock reads and writes the Lease.
//
// With the defaults, the leader renews every 2 s. If it loses its connection, it stops writing 10 s after it sent the
// last successful renewal, and a standby takes over no sooner than 15 s after it saw that renewal. The 5 s in between
// let the old leader's last requests land before the new leader starts.
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { type Env, type Gauge, messageOf, pause, resolveEnv, StalewatchError, withTimeout } from "../../base/index.ts";
import type { DeepReadonly, Lease } from "../../kube/index.ts";
import { masterStatus, slowpathTotal } from "../metrics.ts";
import { type LeaseClient, LeaseLock, startStopwatch } from "./lease-lock.ts";

/** The lease was lost or could not be renewed in time. Stop everything that only the leader may do. */
export class LeadershipLostError extends StalewatchError {
  override readonly name: string = "LeadershipLostError";

  constructor(lease: string, why: string, options?: { cause?: unknown }) {
    super("LEADERSHIP_LOST", `lost lease ${lease}: ${why}`, "restart the process", options);
  }
}

export interface LeaderElectorOptions {
  /**
   * Requires permission to get, create and patch the lease. Use a client with its own connections (`pool: "election"`), so that other
   * requests cannot delay a renewal.
   */
  client: LeaseClient;
  lease: { namespace: string; name: string };
  /** Must be unique among all candidates, past and present. Defaults to the host name and a random part. */
  identity?: string;
  /** Time after which other candidates take an expired lease. Must exceed `renewDeadlineMs`. Defaults to 15 s. */
  leaseDurationMs?: number;
  /** Time after which a holder that cannot renew its lease gives up. Must exceed 1.2 times `retryPeriodMs`. Defaults to 10 s. */
  renewDeadlineMs?: number;
  /** Defaults to 2 s. */
  retryPeriodMs?: number;
  env?: Partial<Env>;
}

/**
 * The work of a leader. `signal` aborts on a requested stop and on a lost lease. `lost` aborts only on a lost lease, with the
 * `LeadershipLostError`: write nothing after that.
 */
export type Lead = (signal: AbortSignal, lost: AbortSignal) => Promise<void>;

type ElectionPeriods = Required<Pick<LeaderElectorOptions, "leaseDurationMs" | "renewDeadlineMs" | "retryPeriodMs">>;

/** client-go's factor. It keeps candidates that started together from retrying together. */
const JITTER = 1.2;
/** controller-runtime's minimum timeout of one request. A shorter one would fail whenever the API server is slow. */
const MIN_TIMEOUT_MS = 1_000;

/**
 * Competes for a Lease. Compatible with client-go's leader election.
 *
 * - `mayWrite()` is true only until the renew deadline after the last successful renewal was *sent*. It uses the wall clock or the
 *   monotonic clock, whichever has advanced further, so that a process that was paused or suspended notices this immediately.
 * - A candidate takes another's lease only after it has seen no renewal for the whole lease duration, on its own monotonic clock. It
 *   never compares its clock with timestamps in the lease, so wrong clocks cannot lead to two leaders.
 * - After a leader has crashed, another candidate takes over within the lease duration and two retries (24 s with the defaults).
 *
 * A request that was sent just before the renew deadline may arrive after another process has taken over, if it takes longer than
 * `leaseDurationMs - renewDeadlineMs`. Do not delete a lease while it has candidates: one would
 * take it immediately, even if another still writes.
 */
export class LeaderElector {
  readonly identity: string;
  readonly #leaseName: string;
  readonly #periods: ElectionPeriods;
  readonly #env: Env;
  readonly #status: Gauge;
  readonly #lock: LeaseLock;
  /** Returns the time since the last successful renewal was sent. Undefined while we don't hold the lease. */
  #sinceRenewal: (() => number) | undefined;
  #started = false;

  /** Throws `BAD_ELECTION_PERIODS` or `BAD_IDENTITY`. */
  constructor(options: LeaderElectorOptions) {
    const {
      client,
      lease,
      identity,
      leaseDurationMs = 15_000,
      renewDeadlineMs = 10_000,
      retryPeriodMs = 2_000,
    } = options;
    // Not `env.random`: two processes with the same seed must have different identities.
    this.identity = identity ?? `${hostname()}_${randomUUID()}`;
    this.#leaseName = `${lease.namespace}/${lease.name}`;
    this.#periods = { leaseDurationMs, renewDeadlineMs, retryPeriodMs };
    checkPeriods(this.#periods);
    if (this.identity === "") {
      const message = `empty identity for lease ${this.#leaseName}`;
      throw new StalewatchError("BAD_IDENTITY", message, "omit it, or use a unique one");
    }
    this.#env = resolveEnv(options.env);
    const { clock, meter } = this.#env;
    const slowPath = meter.counter(slowpathTotal).labels({ name: lease.name });
    this.#lock = new LeaseLock({ client, lease, identity: this.identity, leaseDurationMs, clock, slowPath });
    this.#status = meter.gauge(masterStatus).labels({ name: lease.name });
    this.#status.set(0);
  }

  /** Whether this process may write now. Check this immediately before each request, for example in `WriteOptions.beforeSend`. */
  mayWrite(): boolean {
    return this.#remainingMs() > 0;
  }

  /** Throws `NOT_LEADER` if `mayWrite()` is false. */
  requireLeadership(): void {
    if (this.mayWrite()) return;
    const message = `this process does not hold lease ${this.#leaseName}`;
    throw new StalewatchError("NOT_LEADER", message, "stop writing when the signal aborts");
  }

  /** The lease as it was last read. */
  get lease(): DeepReadonly<Lease> | undefined {
    return this.#lock.lease;
  }

  /** Whether the lease had no holder between `observe` and the moment when this process acquired it. */
  get isFirstSinceObserved(): boolean {
    return this.#lock.isFirstSinceObserved;
  }

  /** Reads the lease before `run`. Errors are logged, and then `isFirstSinceObserved` remains false. */
  async observe(signal: AbortSignal): Promise<void> {
    const read = async (limited: AbortSignal): Promise<boolean> => {
      await this.#lock.observe(limited);
      return false; // A read does not renew the lease.
    };
    await this.#try(read, signal);
  }

  /**
   * Runs for election until `signal` aborts, and calls `lead` once this process holds the lease. Renews the lease until `lead` has ended,
   * then releases it.
   *
   * Rejects with `LeadershipLostError` as soon as the lease is lost, even if `lead` is still running, and with any error of `lead`.
   */
  async run({ signal, lead }: { signal: AbortSignal; lead: Lead }): Promise<void> {
    if (this.#started) {
      // The first `lead` may still be running after a lost lease.
      const message = `cannot run elector ${this.identity} twice`;
      throw new StalewatchError("ELECTION_STARTED", message, "create a new one with another identity");
    }
    this.#started = true;
    if (!(await this.#acquire(signal))) return;
    const lost = new AbortController();
    const ended = new AbortController();
    const leading = this.#lead(lead, AbortSignal.any([signal, lost.signal]), lost.signal);
    const end = (): void => ended.abort();
    leading.then(end, end);
    try {
      await this.#renewUntil(ended.signal);
    } catch (error) {
      lost.abort(error);
      leading.catch((late: unknown) => this.#env.log.warn("Former leader failed", { error: messageOf(late) }));
      throw error;
    }
    await this.#release();
    await leading;
  }

  async #lead(lead: Lead, signal: AbortSignal, lost: AbortSignal): Promise<void> {
    this.#status.set(1);
    this.#env.log.info("Became leader", { lease: this.#leaseName, identity: this.identity });
    await lead(signal, lost);
  }

  /** Returns false if stopped before it holds the lease. */
  async #acquire(signal: AbortSignal): Promise<boolean> {
    const { clock, random, log } = this.#env;
    let logged = "";
    while (!signal.aborted) {
      if (await this.#try((limited) => this.#lock.take(limited), signal)) return true;
      const { holder } = this.#lock;
      if (holder !== logged && holder !== "") log.info("Waiting for lease", { lease: this.#leaseName, holder });
      logged = holder;
      await pause(clock, this.#periods.retryPeriodMs * (1 + JITTER * random()), signal);
    }
    return false;
  }

  async #renewUntil(ended: AbortSignal): Promise<void> {
    const { clock } = this.#env;
    while (!ended.aborted) {
      await pause(clock, Math.min(this.#periods.retryPeriodMs, this.#remainingMs()), ended);
      if (!ended.aborted && this.mayWrite()) await this.#try((limited) => this.#lock.renew(limited), ended);
      if (ended.aborted) return;
      if (!this.mayWrite()) throw this.#lost("not renewed within the renew deadline");
      const { holder } = this.#lock;
      if (holder !== "" && holder !== this.identity) throw this.#lost(`"${holder}" holds it now`);
    }
  }

  #lost(why: string): LeadershipLostError {
    this.#sinceRenewal = undefined;
    this.#status.set(0);
    this.#env.log.error("Lost lease", { lease: this.#leaseName, identity: this.identity, why });
    return new LeadershipLostError(this.#leaseName, why);
  }

  /**
   * Makes one request, and restarts the renew deadline if it succeeds. Logs an error and returns false, so that the
   * caller can retry until its time is up.
   */
  async #try(call: (signal: AbortSignal) => Promise<boolean>, signal: AbortSignal): Promise<boolean> {
    const sinceSent = startStopwatch(this.#env.clock);
    try {
      const succeeded = await this.#withTimeout(call, signal);
      if (succeeded) this.#sinceRenewal = sinceSent;
      return succeeded;
    } catch (error) {
      if (!signal.aborted) {
        this.#env.log.warn("Cannot read or write lease", { lease: this.#leaseName, error: messageOf(error) });
      }
      return false;
    }
  }

  /** Limits a request to half of the renew deadline, so that there is time for another one if the connection is dead. */
  async #withTimeout<R>(call: (signal: AbortSignal) => Promise<R>, signal?: AbortSignal): Promise<R> {
    const half = Math.max(MIN_TIMEOUT_MS, this.#periods.renewDeadlineMs / 2);
    const ms = this.#sinceRenewal ? Math.min(half, this.#remainingMs()) : half;
    return withTimeout({ clock: this.#env.clock, ms, signal, timeoutError: noResponse }, call);
  }

  async #release(): Promise<void> {
    this.#sinceRenewal = undefined;
    this.#status.set(0);
    const { log } = this.#env;
    const fields = { lease: this.#leaseName };
    try {
      const released = await this.#withTimeout((limited) => this.#lock.release(limited));
      log.info(released ? "Released lease" : "Lease already has another holder", fields);
    } catch (error) {
      log.warn("Cannot release lease, it will expire", { ...fields, error: messageOf(error) });
    }
  }

  /** Time until this process must stop writing. */
  #remainingMs(): number {
    return this.#sinceRenewal ? this.#periods.renewDeadlineMs - this.#sinceRenewal() : 0;
  }
}

/**
 * Applies client-go's rules (tools/leaderelection). Other periods could allow two leaders, or a long time without one.
 */
function checkPeriods({ leaseDurationMs, renewDeadlineMs, retryPeriodMs }: ElectionPeriods): void {
  const finite = [leaseDurationMs, renewDeadlineMs, retryPeriodMs].every(Number.isFinite);
  if (finite && leaseDurationMs > renewDeadlineMs && renewDeadlineMs > 1.2 * retryPeriodMs && retryPeriodMs > 0) return;
  throw new StalewatchError(
    "BAD_ELECTION_PERIODS",
    `invalid leader election periods: lease duration ${leaseDurationMs} ms, renew deadline ${renewDeadlineMs} ms, retry period ${retryPeriodMs} ms`,
    "the lease duration must exceed the renew deadline, which must exceed 1.2 times the retry period",
  );
}

function noResponse(): Error {
  return new Error("no response in time");
}
