import { exactDuration, parseDuration, roundedDuration } from "../../library/base/index.ts";
import { DEFAULT_MAX_WAIT_SECONDS, type Values } from "../../library/tuning/index.ts";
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

/** A budget with a unit, such as 1200/h. */
export interface Quota {
  readonly calls: number;
  readonly seconds: number;
}

const perSecond = amount(0.000_001, 1e6);
const UNITS: Readonly<Record<string, string>> = { sec: "s", second: "s", min: "m", minute: "m", hour: "h", day: "d" };

/** A bare number is per second. */
const budget: ValueType<number | Quota> = {
  parse(text) {
    const [, calls, count, unit = ""] = /^([^/]*)\/\s*([\d.]*)\s*(.*)$/.exec(text) ?? [];
    if (calls === undefined) return perSecond.parse(text);
    const window = `${count || 1}${UNITS[unit.toLowerCase()] ?? unit}`;
    if (!/^[1-9]\d*[smhd]$/.test(window)) throw new Error("use calls per second, or a quota such as 1200/h or 500/5m");
    return { calls: number(0.000_001, 1e12).parse(calls), seconds: parseDuration(window) / 1_000 };
  },
  format: (value) => (typeof value === "number" ? `${Number(value.toPrecision(3))}` : formatQuota(value)),
};

export function formatQuota({ calls, seconds: window }: Quota): string {
  return `${Number(calls.toPrecision(12))}/${exactDuration(window).replace(/^1(?=[a-z]$)/, "")}`;
}

/** The values of the flags. A quota also sets `callBudgetWindowSeconds`. */
export interface InputSettings extends Partial<Omit<Values, "callBudgetPerSecond" | "callBudgetWindowSeconds">> {
  readonly callBudgetPerSecond?: number | Quota;
}

/** Not from variables: STALEWATCH_SYNC_PERIOD is the sidecar's own. */
function input<T>(usage: string, help: string, type: ValueType<T>): Flag<T> {
  return flag(usage, help, type, { only: "flag" });
}

/** The inputs of `stalewatch tune`, in the order in which it prints them. */
export const inputFlags: Flags<InputSettings> = {
  syncPeriodSeconds: input(
    "--sync-period DURATION",
    "the controller's current sync period; 0 if resyncs are off",
    inSeconds(durationOrZero),
  ),
  objects: input("--objects NUMBER", "number of objects that one resync enqueues", integer(0, 1e9)),
  workers: input("--workers NUMBER", "number of workers, such as MaxConcurrentReconciles", integer(1, 1e6)),
  reconcileSeconds: input(
    "--reconcile-time DURATION",
    "mean duration of a reconcile that finds nothing to do",
    seconds,
  ),
  changeSeconds: input("--change-time DURATION", "mean duration of a reconcile after a change", seconds),
  changesPerSecond: input("--changes RATE", "changes per second that trigger a reconcile", amount(0, 1e6)),
  errorShare: input("--errors SHARE", "share of reconciles that fail, such as 0.05", amount(0, 1)),
  requeueAfterSeconds: input(
    "--requeue-after DURATION",
    "the RequeueAfter that every successful reconcile returns",
    seconds,
  ),
  resync: input(
    "--resync MODE",
    "how a resync enqueues objects: 'batch' enqueues all objects together, as Go controllers do, and 'spread' " +
      "distributes them over the period, as Stalewatch's TypeScript library does",
    oneOf("batch", "spread"),
  ),
  priorityQueue: toggle("--priority-queue", "the controller's work queue puts changed objects ahead of resynced ones", {
    only: "flag",
    defaultHelp: "true, as in controller-runtime 0.23 and later",
  }),
  callsPerReconcile: input("--calls NUMBER", "API calls per reconcile", amount(0, 1e6)),
  callBudgetPerSecond: input(
    "--call-budget RATE",
    "how many calls the controller may make to the API server or to an external API: a number per second, or a " +
      "quota such as 1200/h. Without --prometheus, only resyncs and requeues count",
    budget,
  ),
  maxWaitSeconds: {
    ...input("--max-wait DURATION", "longest that a change should wait for a worker", seconds),
    defaultHelp: exactDuration(DEFAULT_MAX_WAIT_SECONDS),
  },
  kubeApiQps: input(
    "--kube-api-qps RATE",
    "rate limit of the controller's Kubernetes client, in requests per second",
    amount(0.001, 1e6),
  ),
  kubeApiBurst: input("--kube-api-burst NUMBER", "burst of the controller's Kubernetes client", integer(1, 1e6)),
  workersLimitRate: toggle(
    "--workers-limit-rate",
    "the value of --workers also limits the reconciles per second, as --max-reconcile-rate does in Crossplane " +
      "before 2.1",
    { only: "flag", defaultHelp: "true for Crossplane providers" },
  ),
  recoveredTriggers: input(
    "--recovered-triggers NUMBER",
    "number of changes within --history that didn't trigger a reconcile and were only caught by a resync",
    integer(0, 1e9),
  ),
  historySeconds: {
    ...input(
      "--history DURATION",
      "how far back to query Prometheus. Without --prometheus, how long you have observed the controller",
      seconds,
    ),
    defaultHelp: "7d",
  },
  repairWithinSeconds: input(
    "--repair-within DURATION",
    "longest that a missed change or external drift may go unrepaired by a resync",
    seconds,
  ),
  externalDrift: toggle(
    "--external-drift",
    "the controller relies on resyncs to find changes outside Kubernetes, such as an edited cloud resource. " +
      "tune then recommends a longer sync period only if you set --repair-within. If it doesn't, set this to false " +
      "to get a longer period as a setting",
    { only: "flag", defaultHelp: "true for well-known controllers that work this way, such as Crossplane providers" },
  ),
};
