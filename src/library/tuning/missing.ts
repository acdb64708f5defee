// Names what keeps us from rating the sync period, the flags that would supply it, and how we say so.
import { roundedDuration as duration } from "../base/index.ts";
import { percent } from "./limit.ts";

export type Missing =
  | { readonly reason: "leader" | "more-scrapes" | "second-scrape" | "one-process" | "first-list" | "long-process" }
  | { readonly reason: "objects" | "any-objects" | "reconcile-time" | "workers" | "drift-limit" | "normal-work" }
  | { readonly reason: "resyncs-off" | "full-queue" | "unclear-bursts" | "first-resync" | "dropped-resyncs" }
  | { readonly reason: "active-replica" | "regular-resyncs"; readonly seconds: number }
  | { readonly reason: "two-periods" | "faster-reconciles" | "budget"; readonly seconds: number; readonly of: number }
  | { readonly reason: "reconciles" | "scrapes"; count: number; of: number; seconds: number; isCutOff?: boolean }
  | { readonly reason: "several-jumps" | "fewer-errors"; readonly value: number }
  | { readonly reason: "metric" | "cluster-label"; readonly name: string }
  | { readonly reason: "queues"; readonly selector: string; readonly seconds: number }
  | { readonly reason: "selector"; readonly count: number; readonly choices: readonly string[] };

const FLAGS: Readonly<Partial<Record<Missing["reason"], readonly string[]>>> = {
  ...Object.fromEntries(
    ["objects", "any-objects", "resyncs-off", "first-resync", "long-process", "metric"].map((of) => [
      of,
      ["--objects"],
    ]),
  ),
  workers: ["--workers"],
  "drift-limit": ["--repair-within"],
  "faster-reconciles": ["--repair-within"],
  budget: ["--repair-within"],
  "several-jumps": ["--objects", "--requeue-after"],
  "full-queue": ["--objects", "--sync-period", "--requeue-after"],
  "unclear-bursts": ["--sync-period", "--objects", "--requeue-after"],
  "regular-resyncs": ["--sync-period", "--objects"],
};

/** Returns the flags with which the period could be rated without waiting. */
export function flagsFor({ reason }: Missing): readonly string[] {
  return FLAGS[reason] ?? [];
}

export const CHECK_TARGET = "Check that the controller is running, and that its target is up.";
export const DROPPED_RESYNCS =
  "More than two sync periods have passed without a resync. A predicate such as GenerationChangedPredicate probably drops them, in which case the period has no effect on this controller. It then has to return RequeueAfter to recover from lost events or drift.";

type Texts = { readonly [M in Missing as M["reason"]]: string | ((missing: M) => string) };

const TEXTS: Texts = {
  leader:
    "Metrics from the leader. Only a standby is being scraped. Check that a leader is running, and that its target is up.",
  "more-scrapes": `More scrapes. Prometheus has only a few, and they have stopped. ${CHECK_TARGET}`,
  "second-scrape": "Two consecutive scrapes of workqueue_adds_total. Try again after the next scrape.",
  "one-process": `A single controller. Several processes use this name. Select one with --prometheus-selector 'instance="ADDRESS"'.`,
  "first-list": `A full pass over all objects. The controller is still working through its first list, so try again when it has finished.`,
  "long-process": `At least one resync. No process has been observed for a full sync period. Each restart reconciles all objects, so the period may not matter. To check a shorter one, use --objects and --reconcile-time without --prometheus.`,
  objects: "The number of objects. Set --objects, or measure it with --prometheus.",
  "any-objects": `Some objects. With none, any period works. To plan ahead, set --objects to the number that you expect.`,
  "reconcile-time": "The duration of a reconcile. Set --reconcile-time, or measure it with --prometheus.",
  workers: "controller_runtime_max_concurrent_reconciles. Set --workers.",
  "drift-limit": "How long drift in the external system may last. Set --repair-within.",
  "normal-work": "Reconciles that run normally. The controller is still starting, or many reconciles are failing.",
  "resyncs-off": "The number of objects, which can only be measured during a resync. Set --objects.",
  "full-queue": `The number of objects. The queue is always full, so resyncs are not visible in workqueue_adds_total. Set --objects, --sync-period and, if reconciles requeue, --requeue-after.`,
  "unclear-bursts": `The sync period. The bursts in workqueue_adds_total could be either resyncs or requeues. Set --sync-period, --objects and --requeue-after.`,
  "first-resync": `Resyncs in workqueue_adds_total. The first one comes two periods after startup. A predicate such as GenerationChangedPredicate may drop them, in which case the period has no effect. If there are few objects, or fewer than three scrapes per period, set --objects.`,
  "dropped-resyncs": `Resyncs. ${DROPPED_RESYNCS}`,
  "active-replica": ({ seconds }) =>
    `An active replica. The last one was scraped ${duration(seconds)} ago, and the others have never enqueued anything. If there are objects, check that a leader is running, and that its target is up.`,
  "regular-resyncs": ({ seconds }) =>
    `Regular resyncs. There are none in ${duration(seconds)} of workqueue_adds_total. It takes four periods after startup to detect them (40h with controller-runtime's default), or two if you set --sync-period. For an answer now, set --objects.`,
  "two-periods": ({ seconds, of }) =>
    `Two sync periods of history (${duration(of)}). Only ${duration(seconds)} is available. Try again in ${duration(of - seconds)}.`,
  "faster-reconciles": ({ seconds, of }) =>
    `Faster reconciles. One takes ${duration(seconds)}, but the period must not exceed ${duration(of)} (see --repair-within).`,
  budget: ({ seconds, of }) =>
    `A larger --call-budget. The current one requires a period of ${duration(seconds)}, but the period must not exceed ${duration(of)} (see --repair-within).`,
  reconciles: ({ count, of, seconds }) =>
    `${of} reconciles; there are ${count}. ${count > 0 ? `At this rate, try again in ${duration(seconds)}` : "Try again after the controller has done some work"}.`,
  scrapes: ({ count, of, seconds, isCutOff }) =>
    `${of} scrapes of workqueue_adds_total; there are ${count}. Try again ${seconds > 0 ? `in ${duration(seconds)}` : "later"}${isCutOff ? ", or increase --history" : ""}.`,
  "several-jumps": ({ value }) =>
    `The number of objects. workqueue_adds_total jumps ${value} times per period. If you changed the period, set --history to the time since then. Otherwise set --objects, counted once for each watched type that enqueues them, and --requeue-after if reconciles requeue.`,
  "fewer-errors": ({ value }) =>
    `Reconciles that run normally. Overall, ${percent(value)} fail. Fix the errors first. If they are already fixed, set --history to the time since then.`,
  metric: ({ name }) =>
    `${name}. Check that the controller has reconciled something, and that no metric_relabel_configs drop the metric. To size it without that metric, use --objects and --reconcile-time instead of --prometheus.`,
  "cluster-label": ({ name }) =>
    `A single controller. Several series have the same instance, and differ in the ${name} label. Set --cluster-label ${name}, or choose one with --prometheus-selector.`,
  queues: ({ selector, seconds }) =>
    selector === ""
      ? `workqueue_adds_total. Have Prometheus scrape the /metrics endpoint of a controller with a work queue. It hasn't seen one in the last ${duration(seconds)}.`
      : `workqueue_adds_total{${selector}}: nothing matches in the last ${duration(seconds)}. Check --prometheus-selector.`,
  selector: ({ count, choices }) =>
    `A single controller. There are ${count} with this name. Set --prometheus-selector to '${choices.join("' or '")}'.`,
};

export function describeMissing(missing: Missing): string {
  const text = TEXTS[missing.reason] as string | ((missing: Missing) => string);
  return typeof text === "string" ? text : text(missing);
}
