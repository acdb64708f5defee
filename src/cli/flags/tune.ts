import { roundedDuration } from "../../runtime/base/index.ts";
import type { Values } from "../../runtime/tuning/index.ts";
import {
  duration,
  durationOrZero,
  flag,
  type Flag,
  type Flags,
  integer,
  number,
  oneOf,
  toggle,
  type ValueType,
} from "./definition.ts";

function inSeconds(milliseconds: ValueType<number>): ValueType<number> {
  return {
    parse(text) {
      if (Number(text) > 0) throw new Error(`add a unit, such as ${text}ms, ${text}s or ${text}m`);
      return milliseconds.parse(text) / 1_000;
    },
    format: (value) => (value >= 172_800 ? `${Number((value / 86_400).toFixed(1))}d` : roundedDuration(value)),
  };
}

const seconds = inSeconds(duration);
const amount = (min: number, max: number): ValueType<number> => ({
  ...number(min, max),
  format: (value) => `${Number(value.toPrecision(3))}`,
});

/** Not from variables: STALEWATCH_SYNC_PERIOD is the sidecar's own. */
function input<T>(usage: string, help: string, type: ValueType<T>): Flag<T> {
  return flag(usage, help, type, { only: "flag" });
}

/** The inputs of `stalewatch tune`, in the order in which it prints them. */
export const inputFlags: Flags<Partial<Values>> = {
  syncPeriodSeconds: input(
    "--sync-period DURATION",
    "today's sync period; 0 if resyncs are off",
    inSeconds(durationOrZero),
  ),
  objects: input("--objects NUMBER", "objects that one resync enqueues", integer(0, 1e9)),
  workers: input("--workers NUMBER", "concurrent reconciles", integer(1, 1e6)),
  reconcileSeconds: input(
    "--reconcile-time DURATION",
    "mean duration of a reconcile that finds nothing to do",
    seconds,
  ),
  changeSeconds: input("--change-time DURATION", "mean duration of a reconcile after a change", seconds),
  changesPerSecond: input("--changes RATE", "changes per second", amount(0, 1e6)),
  errorShare: input("--errors SHARE", "share of reconciles that fail, such as 0.05", amount(0, 1)),
  requeueAfterSeconds: input("--requeue-after DURATION", "delay that every successful reconcile requests", seconds),
  resync: input("--resync MODE", "batch (Go controllers) or spread (the Stalewatch library)", oneOf("batch", "spread")),
  priorityQueue: toggle("--priority-queue", "changes go before resyncs", {
    only: "flag",
    defaultHelp: "true, as since controller-runtime 0.23",
  }),
  callsPerReconcile: input("--calls NUMBER", "API calls per reconcile", amount(0, 1e6)),
  callBudgetPerSecond: input("--call-budget RATE", "calls per second that resyncs may use", amount(0.000_001, 1e6)),
  kubeApiQps: input("--kube-api-qps RATE", "rate limit of the controller's client", amount(0.001, 1e6)),
  kubeApiBurst: input("--kube-api-burst NUMBER", "burst of that rate limit", integer(1, 1e6)),
  workersLimitRate: toggle(
    "--workers-limit-rate",
    "--workers is also the most reconciles per second, as --max-reconcile-rate is in Crossplane before 2.1",
    { only: "flag", defaultHelp: "true for Crossplane providers" },
  ),
  recoveredTriggers: input(
    "--recovered-triggers NUMBER",
    "changes that only a resync found within --history",
    integer(0, 1e9),
  ),
  historySeconds: { ...input("--history DURATION", "time to look back", seconds), defaultHelp: "7d" },
  repairWithinSeconds: input(
    "--repair-within DURATION",
    "how long a missed change or drift may stay unrepaired",
    seconds,
  ),
  externalDrift: toggle(
    "--external-drift",
    "resyncs find drift in an external system: advise no longer period without --repair-within",
    { only: "flag", defaultHelp: "true for well-known controllers of this kind" },
  ),
};
