// How busy a controller is, and why. Two scrapes are enough for this, unlike for a recommendation.

export type Cause = "resyncs" | "requeues" | "retries" | "changes";

/** Above this share of failures, the reconciles are not the ones to plan for. */
export const MAX_ERROR_SHARE = 0.2;

export interface MeasuredLoad {
  /** The length of the recent history that this describes. */
  readonly seconds: number;
  /** Null if the controller is still scraped. */
  readonly endedSecondsAgo: number | null;
  readonly reconcilesPerSecond: number;
  /** On average. */
  readonly busyWorkers: number;
  /** Workers in a reconcile that has run far longer than usual. `busyWorkers` does not count them. */
  readonly hangingWorkers: number;
  /** Null if the controller does not export the number, and its queue does not show it. */
  readonly workers: number | null;
  readonly errorShare: number | null;
  /** Keys waited at nine of ten scrapes, or have long waited while no reconcile ended. */
  readonly isBacklogged: boolean;
  /** Shares of the reconciles, the largest first. A part has several causes if the metrics cannot tell them apart. */
  readonly parts: readonly { readonly causes: readonly Cause[]; readonly share: number }[];
}

export interface Load extends MeasuredLoad {
  /** Null without `workers`. */
  readonly utilization: number | null;
  /** The share of the workers' time, or of their limit on reconciles, that is free; without `workers`, the least that it can be. Negative if more work comes than they can do. */
  readonly headroom: number;
  /** Null without reconciles, and if it depends on what cannot be told apart. */
  readonly largest: Cause | null;
}

const SATURATED = 0.9;

/** `demand` is the share of the workers' time that the model needs. Metrics end at 100%, because a key waits only once. */
export function withHeadroom(load: MeasuredLoad | undefined, workersLimitRate = false, demand = 0): Load | null {
  if (!load) return null;
  const { workers, isBacklogged } = load;
  const busyWorkers = load.busyWorkers + load.hangingWorkers;
  const busy = Math.min(1, busyWorkers / (workers ?? Math.max(1, Math.ceil(busyWorkers))));
  const used = Math.max(busy, workersLimitRate && workers ? Math.min(1, load.reconcilesPerSecond / workers) : 0);
  const needed = isBacklogged || used > SATURATED ? Math.max(isBacklogged ? 1 : used, demand) : used;
  return {
    ...load,
    utilization: workers === null ? null : Number(busy.toFixed(3)),
    headroom: Number((1 - needed).toFixed(3)),
    largest: findLargestCause(load),
  };
}

/** Returns the largest cause, but only if it would stay the largest however the unclear parts were divided. */
function findLargestCause({ parts }: MeasuredLoad): Cause | null {
  const sure = parts.find(({ causes }) => causes.length === 1);
  const [cause] = sure?.causes ?? [];
  if (!sure || !cause) return null;
  const most = (other: Cause): number =>
    parts.filter(({ causes }) => causes.includes(other)).reduce((sum, { share }) => sum + share, 0);
  return parts.flatMap(({ causes }) => causes).every((other) => other === cause || most(other) <= sure.share)
    ? cause
    : null;
}
