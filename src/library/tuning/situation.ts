// Collects what is known about a controller, before anything is decided.
import { budgetedCalls, type Inputs, inputsFrom, type Measurement, type Values, valuesOf } from "./inputs.ts";
import { perObject, type Settings, settingsOf, withClientLimit, withoutIgnored } from "./known-controllers.ts";
import { largestOf, type Ledger, type LedgerEntry, buildLedger } from "./ledger.ts";
import { withHeadroom } from "./load.ts";
import type { Missing } from "./missing.ts";
import { MAX_LOAD } from "./model.ts";
import { missingForPeriod, type RatedPeriod, ratePeriod, WEEK_SECONDS } from "./period.ts";

export interface Situation {
  readonly controller: string;
  readonly measurement: Measurement;
  readonly settings: Settings;
  /** The measured and given inputs, and assumptions for the rest. */
  readonly inputs: Inputs;
  readonly values: Partial<Values>;
  readonly workers: number;
  /** The busy share above which today's workers are too few. */
  readonly toleratedLoad: number;
  readonly ledger: Ledger;
  readonly largest: LedgerEntry | undefined;
  /** Undefined if something is `missing` to rate the sync period. */
  readonly period: RatedPeriod | undefined;
  readonly missing: readonly Missing[];
}

export function assess(controller: string, measurement: Measurement): Situation {
  const settings = settingsOf(controller, measurement);
  const known = perObject(withoutIgnored(measurement.inputs, settings), settings);
  const assumed = { ...known, ...assumptions(measurement, known, settings), ...known };
  const inputs = { ...assumed, ...measuredCalls(measurement, valuesOf(assumed)), ...known };
  const values = valuesOf(inputs);
  const lacking = measurement.missing.length > 0 ? measurement.missing : missingForPeriod(values, !settings.period);
  const toleratedLoad = chooseToleratedLoad(measurement, values);
  const ledger = buildLedger(measurement);
  const rated =
    lacking.length > 0
      ? undefined
      : ratePeriod(withClientLimit(values as Values, settings), measurement, toleratedLoad, !settings.period);
  // No period helps a controller that never sees a resync, so only the advice to keep it stands.
  const isMoot = measurement.dropsResyncs && (!rated?.range || rated.seconds !== rated.today);
  const period = isMoot ? undefined : rated;
  const missing = isMoot ? [{ reason: "dropped-resyncs" } as const] : lacking;
  const facts = { inputs, values, workers: values.workers ?? 1, toleratedLoad, ledger, largest: largestOf(ledger) };
  return { controller, measurement, settings, ...facts, period, missing };
}

/** With a budget, the model's calls are the ones that count against it. Otherwise, they're those of the rate-limited client. */
function measuredCalls(measurement: Measurement, values: Partial<Values>): Inputs {
  const { callBudgetPerSecond, kubeApiQps } = values;
  const counter = callBudgetPerSecond ? budgetedCalls(measurement, values) : kubeApiQps && measurement.calls?.apiServer;
  return counter ? inputsFrom("inferred", { callsPerReconcile: counter.perReconcile }, counter.source) : {};
}

/**
 * Advice aims at `MAX_LOAD`, but its inputs are never exact. If a user follows it and ends up this close, another
 * change isn't worth the restart.
 */
const TOLERANCE = 0.05;
const MAX_TOLERATED_LOAD: number = MAX_LOAD + TOLERANCE;

/** The tolerance applies if today's workers are about as busy as advice aims at, and a key waits for less time than a reconcile takes. */
function chooseToleratedLoad({ load, counted }: Measurement, values: Partial<Values>): number {
  const today = withHeadroom(load, values.workersLimitRate);
  if (!today || today.workers !== values.workers || today.hangingWorkers > 0) return MAX_LOAD;
  const keysWait = (counted?.queueWaitSeconds ?? Infinity) > today.busyWorkers / today.reconcilesPerSecond;
  return !keysWait && Math.abs(1 - today.headroom - MAX_LOAD) <= TOLERANCE ? MAX_TOLERATED_LOAD : MAX_LOAD;
}

function assumptions({ load }: Measurement, known: Inputs, { defaults }: Settings): Inputs {
  const { reconcileSeconds, kubeApiQps, callBudgetPerSecond } = known;
  return inputsFrom("assumed", {
    workers: 1,
    changeSeconds: reconcileSeconds?.value,
    changesPerSecond: 0,
    errorShare: 0,
    resync: "batch",
    priorityQueue: true,
    // Only for a plan. The calls of a running controller are either measured or unknown.
    callsPerReconcile: load ? undefined : (kubeApiQps ?? callBudgetPerSecond) && 1,
    historySeconds: WEEK_SECONDS,
    externalDrift: false,
    ...defaults,
    ...(kubeApiQps && { kubeApiBurst: Math.ceil(kubeApiQps.value) }),
  });
}
