import type { RuleCase } from "../rule-case.ts";

const queue = 'job="stalewatch", instance="a:8444", name="runner", controller="runner"';
const labels = { job: "stalewatch", instance: "a:8444", name: "runner", controller: "runner" };
const depth = (priority: string): string => `workqueue_depth{${queue}, priority="${priority}"}`;
const finished = `workqueue_work_duration_seconds_count{${queue}}`;
const waited = (le: string): string => `workqueue_queue_duration_seconds_bucket{${queue}, le="${le}"}`;
const waitedCount = `workqueue_queue_duration_seconds_count{${queue}}`;
const lateness = (le: string): string =>
  `requeue_lateness_seconds_bucket{job="stalewatch", instance="a:8444", controller="runner", interval="LagRequeue", le="${le}"}`;

export const queueCases: readonly RuleCase[] = [
  {
    alert: "StalewatchQueueNotDraining",
    name: "keys are waiting and no reconcile finishes",
    series: { [depth("0")]: "0x5 4x60", [depth("-100")]: "0x5 3x60", [finished]: "0+5x5 25x60" },
    at: "30m",
    fires: [{ severity: "critical", labels, value: "7" }],
    silent: [{ name: "reconciles finish", series: finished, values: "0+5x60" }],
  },
  {
    alert: "StalewatchQueueNotDraining",
    name: "no reconcile has ever finished",
    series: { [depth("0")]: "4x60", [finished]: "_x60" },
    at: "30m",
    fires: [{ severity: "critical", labels, value: "4" }],
    silent: [
      { name: "no key is waiting", series: depth("0"), values: "0x60" },
      {
        name: "the queue belongs to no controller",
        series: depth("0"),
        renamed: 'workqueue_depth{job="kcm", name="job"}',
      },
    ],
  },
  ...["100", "100.0"].map((le): RuleCase => ({
    alert: "StalewatchQueueWaitLong",
    name: `half of the keys wait longer than 100 s (le="${le}")`,
    series: { [waited(le)]: "0+5x60", [waitedCount]: "0+10x60" },
    at: "45m",
    fires: [{ severity: "warning", labels, value: "50%" }],
    silent: [
      { name: "one in twenty does", series: waited(le), values: "0+9.5x60" },
      { name: "there were no keys", series: waitedCount, values: "0x60" },
    ],
  })),
  {
    alert: "StalewatchQueueOftenDeep",
    name: "the queue is deep for two of three minutes",
    series: { [depth("-100")]: "21 21 0 ".repeat(130).trim() },
    at: "380m",
    fires: [{ severity: "warning", labels }],
    silent: [
      { name: "for one of three", series: depth("-100"), values: "21 0 0 ".repeat(130).trim() },
      { name: "20 keys are waiting", series: depth("-100"), values: "20 20 0 ".repeat(130).trim() },
      { name: "the process started an hour ago", series: depth("-100"), values: "_x320 21x70" },
    ],
  },
  {
    alert: "StalewatchLowPriorityStarved",
    name: "keys of a resync are waiting while others are processed",
    series: { [depth("-100")]: "40x90", [depth("0")]: "2x90", [finished]: "0+5x90" },
    at: "50m",
    fires: [{ severity: "warning", labels: { ...labels, priority: "-100" }, value: "40" }],
    silent: [
      { name: "their number decreases", series: depth("-100"), values: "100-1x90" },
      { name: "all were processed once", series: depth("-100"), values: "40x35 0 40x60" },
      { name: "no key is processed", series: finished, values: "5x90" },
    ],
  },
  {
    alert: "StalewatchRequeuesLate",
    name: "one requeue in five is minutes late",
    series: {
      [lateness("30")]: "0+8x60",
      [lateness("60")]: "0+8x60",
      [lateness("300")]: "0+10x60",
      [lateness("+Inf")]: "0+10x60",
    },
    at: "45m",
    fires: [
      {
        severity: "warning",
        labels: { job: "stalewatch", instance: "a:8444", controller: "runner", interval: "LagRequeue" },
        value: "3m 0s",
      },
    ],
    silent: [{ name: "nearly all are on time", series: lateness("30"), values: "0+9.5x60" }],
  },
];
