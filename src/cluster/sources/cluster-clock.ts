// Tells the time in the cluster, so that ages don't depend on the local clock.
//
// Suppose that a laptop's clock is ten minutes ahead. Compared with it, every Lease in the cluster has expired. So we
// read the `Date` header of the API server's responses, and advance that time with the monotonic clock.
//
// The header has whole seconds, so we use the local clock as long as the two roughly agree. The header can be wrong too,
// so if they're over a minute apart, we ask for a third opinion (see clock-witness.ts).
import { type Clock, Deadline, type Log, noopLog, type Timer } from "../../library/base/index.ts";
import { type Cluster, intercepted } from "../../library/kube/index.ts";
import { rightClock, type WitnessedCluster } from "./clock-witness.ts";

/** A smaller difference is noise: it's far below every threshold. */
const TOLERANCE_MS = 5_000;
const HEADER_RESOLUTION_MS = 1_000;
/**
 * How long a response vouches for its time. If one of three API servers has a wrong clock, this keeps the time from
 * jumping with each response.
 */
const CONFIRMED_FOR_MS = 60_000;
/** A larger difference could hide a problem or invent one, so it's worth a request. */
const DISPUTED_MS = 60_000;
/** How soon to look for a Lease again if there was none, since that request may just have failed. */
const ASK_AGAIN_MS = 10 * 60_000;
/** How long `readTime` may delay a start. */
const READ_TIMEOUT_MS = 2_000;

export interface ClusterWithClock extends Cluster {
  /** Has the local time until the first response arrives. */
  readonly clock: Clock;
}

/** Returns a cluster whose responses set its clock. Both clusters share their connections. */
export function withClock<C extends WitnessedCluster>(
  cluster: C,
  local: Clock,
  log: Log = noopLog,
): C & Pick<ClusterWithClock, "clock"> {
  const clock = new ClusterClock(local, cluster, log);
  const observed = intercepted(cluster, async (request) => {
    const sentAt = local.monotonic();
    const response = await cluster.transport.exchange(request);
    // An error may come from a load balancer, which has a clock of its own.
    if (response.status < 300) await clock.observe(Date.parse(response.headers["date"] ?? ""), sentAt);
    return response;
  });
  return { ...observed, clock };
}

/**
 * Sends one request, for a caller that needs the time before it reads anything. Returns false if the API server didn't
 * tell its time promptly. A later response still sets the clock.
 */
export async function readTime(
  { transport, clock }: Pick<ClusterWithClock, "transport" | "clock">,
  signal: AbortSignal,
): Promise<boolean> {
  using deadline = new Deadline(clock, signal).set(READ_TIMEOUT_MS);
  try {
    const { status, headers, body } = await transport.exchange({
      method: "GET",
      path: "/version",
      headers: { accept: "application/json" },
      pool: "requests",
      signal: deadline.signal,
    });
    for await (const _ of body); // frees the connection
    return status < 300 && headers["date"] !== undefined;
  } catch {
    return false; // The caller's own requests report the problem.
  }
}

class ClusterClock implements Clock {
  readonly #local: Clock;
  readonly #cluster: WitnessedCluster;
  readonly #log: Log;
  /** The API server's time minus the monotonic time. */
  #offsetMs: number | undefined;
  /** When a response last agreed with the offset, on the monotonic clock. */
  #confirmedAt: number = Number.NEGATIVE_INFINITY;
  /** The offset of a header that has proved wrong. We ignore the responses that have it. */
  #refutedOffsetMs: number = Number.NaN;
  /** When to check the header that we're using without proof, on the monotonic clock. */
  #askAgainAt: number = Number.POSITIVE_INFINITY;
  /** Responses that arrive during a dispute wait for its outcome, so that no caller uses the wrong time. */
  #dispute: Promise<void> | undefined;

  constructor(local: Clock, cluster: WitnessedCluster, log: Log) {
    this.#local = local;
    this.#cluster = cluster;
    this.#log = log;
  }

  now(): number {
    const local = this.#local.now();
    if (this.#offsetMs === undefined) return local;
    const remote = Math.round(this.monotonic() + this.#offsetMs);
    return Math.abs(remote - local) <= TOLERANCE_MS ? local : remote;
  }

  monotonic(): number {
    return this.#local.monotonic();
  }

  setTimer(run: () => void, delayMs: number, options?: { unref?: boolean }): Timer {
    return this.#local.setTimer(run, delayMs, options);
  }

  /** Takes the `Date` of a response that has just arrived. The API server wrote it at some point after `sentAt`. */
  async observe(dateMs: number, sentAt: number): Promise<void> {
    if (this.#dispute) return await this.#dispute;
    if (Number.isNaN(dateMs)) return;
    const at = this.monotonic();
    const latestMs = dateMs + HEADER_RESOLUTION_MS + at - sentAt;
    const fits = (ms: number): boolean => ms >= dateMs - TOLERANCE_MS / 2 && ms <= latestMs + TOLERANCE_MS / 2;
    const local = this.#local.now();
    // Two clocks that agree outvote the earlier time, as after a laptop's sleep, which stops the monotonic clock.
    if (fits(local)) return this.#use(local - at);
    if (fits(at + this.#refutedOffsetMs)) return;
    const isKnown = fits(at + (this.#offsetMs ?? Number.NaN));
    if (isKnown) this.#confirmedAt = at;
    if (isKnown ? at < this.#askAgainAt : at - this.#confirmedAt < CONFIRMED_FOR_MS) return;
    // The header is written last, so even a slow response's time is close to the present.
    const offsetMs = dateMs + HEADER_RESOLUTION_MS / 2 - at;
    const aheadMs = at + offsetMs - local;
    if (Math.abs(aheadMs) <= DISPUTED_MS) return this.#use(offsetMs);
    this.#dispute = this.#settle(offsetMs, aheadMs, isKnown).finally(() => (this.#dispute = undefined));
    await this.#dispute;
  }

  async #settle(offsetMs: number, aheadMs: number, hasWarned: boolean): Promise<void> {
    const right = await rightClock(this.#cluster, this.#local, aheadMs);
    if (right === "local") this.#refutedOffsetMs = offsetMs;
    this.#use(right === "local" ? offsetMs - aheadMs : offsetMs);
    if (right) return;
    this.#askAgainAt = this.monotonic() + ASK_AGAIN_MS;
    if (hasWarned) return;
    const localClock = `${Math.round(Math.abs(aheadMs) / 1_000)}s ${aheadMs > 0 ? "behind" : "ahead"}`;
    this.#log.warn("Using the API server's Date header, which no fresh Lease confirms", { localClock });
  }

  #use(offsetMs: number): void {
    this.#offsetMs = offsetMs;
    this.#confirmedAt = this.monotonic();
    this.#askAgainAt = Number.POSITIVE_INFINITY;
  }
}
