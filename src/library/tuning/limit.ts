// Names what's holding a controller back.
//
// Suppose that all ten workers are busy and the queue is growing, but they spend most of their time waiting for the
// client's rate limiter. They look just as busy as workers that do real work, and more of them would only wait too. So
// before we recommend workers, we check the API server, the rate limiter, the CPU and conflicts, and list whatever the
// metrics can't rule out.
import { pluralize, roundedDuration } from "../base/index.ts";

export type Limit =
  | "rate-limiter"
  | "api-server"
  | "cpu"
  | "cache"
  | "errors"
  | "workers"
  | "period"
  | "external"
  | "call-budget"
  | "own-writes"
  | "events"
  | "requeues"
  | "first-list"
  | "resyncs"
  | "slow-reconciles"
  | "not-started"
  | "stuck-workers"
  | "restarts";

/** What a whole process uses, on average. The metrics of the client name no controller. Undefined if it is not exported. */
export interface ProcessUse {
  /** Of all its queues. */
  readonly busyWorkers?: number | undefined;
  /** Calls that wait for the client's rate limiter. */
  readonly inLimiter?: number | undefined;
  /** Calls in progress. As in client-go, this includes `inLimiter`. */
  readonly inRequests?: number | undefined;
  /** Reads of controller-runtime that wait until the cache contains the program's writes. */
  readonly inCacheWaits?: number | undefined;
  readonly requestsPerSecond?: number | undefined;
  readonly writesPerSecond?: number | undefined;
  /** Responses with status 429. */
  readonly rejectionsPerSecond?: number | undefined;
  /** Responses with status 409. */
  readonly conflictsPerSecond?: number | undefined;
  readonly usedCores?: number | undefined;
  /** The most that it can use. */
  readonly cores?: number | undefined;
  /** Share of the scheduler's periods in which its container reached the CPU limit. */
  readonly throttledShare?: number | undefined;
}

/** The last three minutes, or the time since the first list has ended. */
export interface Present {
  readonly seconds: number;
  readonly busyWorkers: number;
  /** Keys wait, or the workers have less time to spare than advice aims at. */
  readonly isBusy: boolean;
  /** A backlog has built up, which may or may not drain. */
  readonly isBehind: boolean;
  readonly isListing: boolean;
  /** Until three minutes have been seen since the first list. */
  readonly missingSeconds: number;
  readonly depth: number;
  /** Undefined if there were too few reconciles to tell. */
  readonly errorShare: number | undefined;
  /** Until the queue is empty. Undefined unless it is shrinking. */
  readonly drainSeconds: number | undefined;
  /** Until the backlog has lasted long enough to count as an overload. */
  readonly verdictSeconds: number;
}

/** The latest work of a controller. */
export interface Pressure {
  /** Keys have waited all the time, and the queue is not on its way to empty. */
  readonly isOverloaded: boolean;
  /** Keys come in bursts, and more history will show whether those are resyncs. */
  readonly awaitsResyncs: boolean;
  /** The process has been scraped often enough for its averages to count. */
  readonly isSettled: boolean;
  readonly seconds: number;
  /** Since a scrape has last seen an empty queue. */
  readonly backlogSeconds: number;
  /** The share of the reconciles that request a requeue. */
  readonly requeueShare: number;
  readonly depth: number;
  readonly leastDepth: number;
  /** The keys that the process added at its start. */
  readonly firstList: number | undefined;
  /** An upper limit for the objects, which is only known for a while after a restart. */
  readonly mostObjects?: number | undefined;
  readonly busyWorkers: number;
  readonly addsPerSecond: number;
  readonly reconcilesPerSecond: number;
  readonly process: ProcessUse;
  /** Undefined if only totals are known. */
  readonly now: Present | undefined;
}

/** Shares of the time in reconciles. Null if the metric is missing. The rest is other waiting, such as for an external system. */
export interface WorkerTime {
  readonly rateLimiter: number | null;
  readonly apiServer: number | null;
  readonly cpu: number | null;
  /** Absent unless reads wait for the cache, as with read-your-writes in controller-runtime. */
  readonly cache?: number;
}

/** Assumes that all queues of the process divide their time alike. */
export function workerTimeOf({ busyWorkers, process }: Pressure): WorkerTime {
  const { inLimiter, inRequests, inCacheWaits, usedCores } = process;
  let left = 1;
  const take = (used: number | undefined): number | null => {
    if (used === undefined) return null;
    const share = Math.max(0, Math.min(left, used / Math.max(busyWorkers, process.busyWorkers ?? 0)));
    left -= share;
    return Number(share.toFixed(3));
  };
  const cache = take(inCacheWaits);
  return {
    ...(cache !== null && { cache }),
    rateLimiter: take(inLimiter),
    apiServer: take(inRequests === undefined ? undefined : inRequests - (inLimiter ?? 0)),
    cpu: take(usedCores),
  };
}

/** A limit that more workers do not remove. */
export interface Obstacle {
  readonly limit: Limit;
  readonly evidence: string;
  readonly remedy: string;
  /** The calls per second to allow. */
  readonly qps?: number;
}

/**
 * The rate limiter counts as the limit once workers spend this share of their time in it. Calls only wait while it's
 * out of tokens, so it sets the pace long before they wait most of the time.
 */
export const THROTTLED_SHARE = 0.2;
const REJECTED_SHARE = 0.05;
const CONFLICT_SHARE = 0.2;
const FULL_CPU_SHARE = 0.85;
/** A healthy API server responds to a write within tens of milliseconds. */
const SLOW_CALL_SECONDS = 0.1;

/** What is known about the rate limit of a program's client. */
export interface ClientLimit {
  /** As the user has set it. The client may make `qpsFactor` times as many calls per second. */
  readonly kubeApiQps: number | undefined;
  readonly qpsFactor: number;
  readonly isUnlimited: boolean;
  readonly isSettable: boolean;
  /** It's a known program, rather than the user's own code. */
  readonly hasFlag: boolean;
}

/**
 * Returns the first limit that more workers wouldn't remove.
 *
 * The order matters. Rejections come before the rate limiter, because raising that limit would cause more of them. The
 * CPU comes before slow calls, because a starved process measures every call as slow.
 */
export function findObstacle(pressure: Pressure, client: ClientLimit): Obstacle | undefined {
  return (
    findRejected(pressure) ??
    findThrottling(pressure, client) ??
    findCpuLimit(pressure) ??
    findSlowCalls(pressure) ??
    findConflicts(pressure)
  );
}

function findRejected({ process: { rejectionsPerSecond = 0, requestsPerSecond = 0 } }: Pressure): Obstacle | undefined {
  const share = rejectionsPerSecond / requestsPerSecond;
  if (!(share >= REJECTED_SHARE)) return undefined;
  return {
    limit: "api-server",
    evidence: `The API server rejects ${percent(share)} of the calls with 429.`,
    remedy:
      "Find the controller's priority level in apiserver_flowcontrol_rejected_requests_total, and give that level more shares. More workers or a higher rate limit would only cause more rejections.",
  };
}

/** The defaults of client-go and of older controller-runtime. If a backlog comes with exactly such a rate, that is hardly a coincidence. */
const LIBRARY_LIMITS: readonly number[] = [5, 20];
/** Programs with a flag for the limit also ship with higher ones. */
const PROGRAM_LIMITS: readonly number[] = [...LIBRARY_LIMITS, 50, 100];

/** Returns the given or usual limit that the measured calls match. */
function findReachedLimit(
  pressure: Pressure,
  { kubeApiQps, qpsFactor, isUnlimited, hasFlag }: ClientLimit,
): number | undefined {
  const { requestsPerSecond: calls = 0, busyWorkers = 0 } = pressure.process;
  const limits = hasFlag ? PROGRAM_LIMITS : LIBRARY_LIMITS;
  // The calls of several busy controllers can add up to a usual limit by chance.
  const usual = pressure.busyWorkers >= busyWorkers / 2 && !isUnlimited ? limits : [];
  // Leader election has a client of its own.
  return (kubeApiQps === undefined ? usual : [kubeApiQps])
    .map((qps) => qps * qpsFactor)
    .find((qps) => calls >= 0.98 * qps && calls <= 1.02 * qps + 0.5);
}

function findThrottling(pressure: Pressure, client: ClientLimit): Obstacle | undefined {
  const { kubeApiQps = 0, qpsFactor } = client;
  const { requestsPerSecond: calls } = pressure.process;
  const share = workerTimeOf(pressure).rateLimiter;
  const reached = findReachedLimit(pressure, client);
  // A backlog can get more workers before it counts as an overload, so the limit must be recognized just as early.
  const isBehind = pressure.isOverloaded || pressure.now?.isBehind;
  if (share === null ? reached === undefined || !isBehind : share < THROTTLED_SHARE) return undefined;
  // A key waits only once, so the queue does not show how many calls are wanted.
  const wanted =
    (calls === undefined ? kubeApiQps : calls / qpsFactor) * Math.min(5, Math.max(2, 1 / (1 - (share ?? 1))));
  // The setting can apply to other controllers too, so it must not fall.
  const qps = qpsFactor * Math.max(100, Math.ceil(2 * kubeApiQps), 50 * Math.round(wanted / 50));
  return {
    limit: "rate-limiter",
    evidence:
      share === null
        ? `The process makes ${reached} calls per second, which is probably its client's rate limit.`
        : `Workers spend ${percent(share)} of their time waiting for the client's rate limiter${calls === undefined ? "" : `, at ${amount(calls)} calls per second`}.`,
    ...(client.isSettable
      ? {
          remedy: `Raise the limit to ${qps} calls per second, if the API server can handle that. More workers would just wait too.`,
          qps,
        }
      : {
          remedy:
            "The program has no setting for that limit, so reconcile less often. More workers would just wait too.",
        }),
  };
}

function findCpuLimit({
  process: { usedCores = 0, cores = Infinity, throttledShare = 0 },
}: Pressure): Obstacle | undefined {
  if (throttledShare >= 0.5) {
    return {
      limit: "cpu",
      evidence: `Its container hits the CPU limit ${percent(throttledShare)} of the time.`,
      remedy: "Raise resources.limits.cpu, or remove it. More workers would share the same CPU.",
    };
  }
  if (usedCores < FULL_CPU_SHARE * cores) return undefined;
  return {
    limit: "cpu",
    evidence: `The process uses ${amount(usedCores)} of the ${pluralize(cores, "core")} that it can use.`,
    remedy:
      "Make reconciles cheaper or less frequent, or give a Go program more cores. More workers would share the same CPU.",
  };
}

function findSlowCalls(pressure: Pressure): Obstacle | undefined {
  const { inRequests = 0, inLimiter = 0, requestsPerSecond = 0 } = pressure.process;
  const share = workerTimeOf(pressure).apiServer ?? 0;
  const seconds = (inRequests - inLimiter) / requestsPerSecond;
  if (share < 0.5 || !Number.isFinite(seconds) || seconds < SLOW_CALL_SECONDS) return undefined;
  return {
    limit: "api-server",
    evidence: `Workers spend ${percent(share)} of their time waiting for the API server, and a call takes ${roundedDuration(seconds)}.`,
    remedy:
      "Check its admission webhooks, etcd and priority levels, or make fewer calls. More workers would add to its load.",
  };
}

function findConflicts({
  process: { conflictsPerSecond = 0, requestsPerSecond = 0 },
  reconcilesPerSecond,
}: Pressure): Obstacle | undefined {
  const share = conflictsPerSecond / Math.max(requestsPerSecond, reconcilesPerSecond);
  if (share < CONFLICT_SHARE) return undefined;
  return {
    limit: "errors",
    evidence: `${percent(conflictsPerSecond / requestsPerSecond)} of the calls end in a conflict (409).`,
    remedy:
      "Look for a stale cache or a second writer, and patch instead of updating. More workers would cause more conflicts.",
  };
}

/** The limits that the metrics neither show nor exclude, as far as the user can find out about them. */
export function notRuledOut(pressure: Pressure, mayHaveRateLimit: boolean): readonly string[] {
  const { inLimiter, requestsPerSecond: calls = 0, usedCores = 0, throttledShare } = pressure.process;
  const isShared =
    (inLimiter ?? 0) >= THROTTLED_SHARE * pressure.busyWorkers &&
    (workerTimeOf(pressure).rateLimiter ?? 0) < THROTTLED_SHARE;
  return [
    mayHaveRateLimit &&
      inLimiter === undefined &&
      calls > Math.min(...LIBRARY_LIMITS) &&
      `A client rate limit of about ${amount(calls)} calls per second. If the program is run with one, set --kube-api-qps.`,
    isShared &&
      "The client's rate limiter: calls are waiting for it, but they may come from other controllers in the process.",
    usedCores >= 0.1 &&
      throttledShare === undefined &&
      `A CPU limit: the process uses ${amount(usedCores)} cores. To check it, scrape the kubelet's container_cpu_cfs_throttled_periods_total.`,
  ].filter((text) => text !== false);
}

export function percent(share: number): string {
  return share > 0 && share < 0.01 ? "less than 1%" : `${Math.round(share * 100)}%`;
}

export function amount(value: number): number {
  return Number(value.toPrecision(value < 10 ? 2 : 3));
}
