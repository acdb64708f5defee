import { expect, it } from "vitest";
import { causeInTarget } from "../../src/controllers/process/target-metrics.ts";

const PROGRAM = "kube-controller-manager";
const JOB_CONTROLLER = {
  program: PROGRAM,
  queue: "job",
  cacheName: PROGRAM,
  group: "batch",
  resource: "jobs",
  children: { group: "", resource: "pods" },
};

it.each([
  ["jobs", ": its jobs cache is lagging"],
  ["pods", ": its pods cache is lagging"],
  ["services", ": its work queue is empty, so it is not receiving events"],
])("explains the Job controller's empty queue while its %s cache is lagging", (lagging, remark) => {
  const caches = Object.entries({ jobs: "batch", pods: "", services: "" }).map(([resource, group]) => ({
    name: PROGRAM,
    group,
    resource,
    state: resource === lagging ? "lagging" : "fresh",
  }));
  const queues = [{ name: "job", depth: 0, longestRunningSeconds: 0 }];
  expect(causeInTarget(JOB_CONTROLLER, [{ name: PROGRAM, queues, caches, isThrottled: false }])?.remark).toBe(remark);
});

it.each([
  ["hung-worker", { depth: 0, longestRunningSeconds: 600 }],
  ["deep-queue", { depth: 5_000, longestRunningSeconds: 1 }],
])("reports %s even if the pods cache is lagging too", (cause, queue) => {
  const caches = [{ name: PROGRAM, group: "", resource: "pods", state: "lagging" }];
  const queues = [{ name: "job", ...queue }];
  expect(causeInTarget(JOB_CONTROLLER, [{ name: PROGRAM, queues, caches, isThrottled: true }])?.cause).toBe(cause);
});

it.each([
  [PROGRAM, "stale-cache"],
  ["orders", undefined],
])("uses the cache name (%s) to tell the Job controller from an operator with a job queue", (name, cause) => {
  const caches = [{ name, group: "", resource: "pods", state: "stalled" }];
  const queues = [{ name: "job", depth: 0, longestRunningSeconds: 0 }];
  expect(causeInTarget(JOB_CONTROLLER, [{ name: "target", queues, caches, isThrottled: false }])?.cause).toBe(cause);
});
