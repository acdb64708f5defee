import type { RecentWaits } from "./cache-limit.ts";
import type { Rollout } from "./comparison.ts";
import type { Faults } from "./faults.ts";
import type { Pressure } from "./limit.ts";
import type { MeasuredLoad } from "./load.ts";
import type { Missing } from "./missing.ts";
import type { Workload } from "./model.ts";
import type { CallCounter, MeasuredCalls, MeasuredWait } from "./outcomes.ts";
import type { CountedWork, WorkerIncrease } from "./work.ts";

/** Everything that a recommendation depends on. */
export interface Values extends Workload {
  /** Today's period. 0 means that resyncs are off. */
  readonly syncPeriodSeconds?: number;
  /** How long the controller was observed. */
  readonly historySeconds: number;
  /** Changes that only a resync found during that time. Only this library counts them. */
  readonly recoveredTriggers?: number;
  /** How long a missed change may stay unrepaired. */
  readonly repairWithinSeconds?: number;
  /** What resyncs and requeues may use of a paid or throttled API. */
  readonly callBudgetPerSecond?: number;
  /** The time in which that quota is stated, such as an hour. A shorter peak may exceed it. Defaults to a second. */
  readonly callBudgetWindowSeconds?: number;
  /** How long a change may wait for a worker. */
  readonly maxWaitSeconds?: number;
  /** Resyncs find changes outside of Kubernetes, which have no events. */
  readonly externalDrift: boolean;
}

/**
 * `exported`: the controller states or counts it. `inferred`: we derived it from other metrics, so it may be a wrong
 * guess. `requeue-round`: objects that no resync has shown, inferred from one round of requeues.
 */
export type Origin = "flag" | "assumed" | "exported" | "inferred" | "requeue-round";

/** Values with their origin. `source` says the same for people, usually as the name of a metric. */
export type Inputs = {
  readonly [K in keyof Values]?: { value: NonNullable<Values[K]>; origin: Origin; source: string };
};

/** The programs that are recognized by their metrics, because their queues are named after ordinary kinds such as `bucket`. */
export type Program = "ack" | "azure-service-operator";

/** The known facts about a controller. */
export interface Measurement {
  readonly inputs: Inputs;
  /** Why the inputs cannot be trusted. With any entry, the sync period isn't rated. */
  readonly missing: readonly Missing[];
  /** If several controllers have the name: label matchers that select one each. */
  readonly selectors?: readonly string[];
  /** The objects and the duration of their reconciles do not come from a resync. */
  readonly isEstimate?: boolean;
  /** How long recent resyncs took. Infinity if they did not end. */
  readonly drainSeconds?: number | undefined;
  /** Until there is enough history, if that can be foreseen. */
  readonly waitSeconds?: number | undefined;
  readonly faults?: Faults | undefined;
  readonly load?: MeasuredLoad | undefined;
  readonly pressure?: Pressure | undefined;
  readonly wait?: MeasuredWait | undefined;
  readonly calls?: MeasuredCalls | undefined;
  /** Whole periods have passed without a resync. */
  readonly dropsResyncs?: boolean | undefined;
  /** Set if the process's metrics show which program it is. */
  readonly program?: Program | undefined;
  /** Over the same time as `pressure`, and over the last minutes. */
  readonly counted?: CountedWork | undefined;
  readonly latest?: CountedWork | undefined;
  /** Undefined unless a library looks for write loops. */
  readonly loopingObjects?: number | undefined;
  /** The longest reconcile that recent scrapes have seen running. */
  readonly slowestSeconds?: number | undefined;
  /** Whether a reconcile was running at the last scrape. */
  readonly isReconciling?: boolean | undefined;
  /** The objects that `counted` is about. The inputs may plan for more. */
  readonly exportedObjects?: number | undefined;
  readonly workerIncrease?: WorkerIncrease | undefined;
  readonly cacheWaits?: RecentWaits | undefined;
  /** Such as 31, if the process is a program of Kubernetes 1.31. */
  readonly kubernetesMinor?: number | undefined;
  readonly rollout?: Rollout | undefined;
  /** What the user must know about the inputs, such as a flag that the history contradicts. */
  readonly notes?: readonly string[];
}

type SomeValues = { readonly [K in keyof Values]?: Values[K] | undefined };

/** Leaves out values that are undefined, or the result of a division by zero. */
export function inputsFrom(origin: Origin, values: SomeValues, source: string = origin): Inputs {
  const known = Object.entries(values).filter(([, value]) =>
    typeof value === "number" ? Number.isFinite(value) : value !== undefined,
  );
  return Object.fromEntries(known.map(([name, value]) => [name, { value, origin, source }]));
}

export function valuesOf(inputs: Inputs): Partial<Values> {
  return Object.fromEntries(Object.entries(inputs).map(([name, { value }]) => [name, value]));
}

/**
 * Returns the counter that a budget is about. For a program that manages an external system, that's never the API
 * server's, however many calls it makes there.
 */
export function budgetedCalls({ calls, program }: Measurement, values: Partial<Values>): CallCounter | undefined {
  return calls?.cloud ?? (program || values.externalDrift ? undefined : calls?.apiServer);
}

const MIN_RECONCILES = 100;

/** Returns what an observation lacks to be representative. */
export function missingHistory(
  seconds: number,
  count: number,
  periodSeconds = 0,
): Pick<Measurement, "missing" | "waitSeconds"> {
  const of = 2 * periodSeconds;
  if (seconds < of) return { missing: [{ reason: "two-periods", seconds, of }], waitSeconds: of - seconds };
  if (count >= MIN_RECONCILES) return { missing: [] };
  const waitSeconds = count > 0 ? (seconds * (MIN_RECONCILES - count)) / count : undefined;
  return { missing: [{ reason: "reconciles", count, of: MIN_RECONCILES, seconds: waitSeconds ?? 0 }], waitSeconds };
}
