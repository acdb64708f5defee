// What the commands say about objects in a dump whose status was cut off.
import { expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { JobsAnswer } from "../../src/monitor/jobs/index.ts";
import { memoryTerminal } from "./memory-terminal.ts";

const CREATED = "2026-01-02T03:00:00Z";
const TRACKING = "batch.kubernetes.io/job-tracking";
const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };

async function ask(items: readonly object[], ...argv: string[]): Promise<{ code: number; out: string }> {
  const terminal = memoryTerminal({}, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const code = await main([...argv, "-f", "-", "--at", "2026-01-02T05:00:00Z"], { terminal });
  return { code, out: terminal.stdout() };
}

function metadata(name: string, more: object): object {
  return { name, namespace: "ml", uid: `uid-of-${name}`, resourceVersion: "1", creationTimestamp: CREATED, ...more };
}

function deleted(...finalizers: string[]): object {
  return { deletionTimestamp: CREATED, finalizers };
}

function job(more: object = {}): object {
  return { apiVersion: "batch/v1", kind: "Job", metadata: metadata("load", more), spec: { template: { spec } } };
}

function pod(more: object = {}): object {
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "load", uid: "uid-of-load", controller: true }];
  return { apiVersion: "v1", kind: "Pod", metadata: metadata("load-x", { ownerReferences, ...more }), spec };
}

const cronJob = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: metadata("often", {}),
  spec: { schedule: "* * * * *" },
};
const conditions = [{ type: "Complete", status: "True", lastTransitionTime: CREATED }];
const finished = { ...job(), status: { conditions } };
const running = { ...job(), status: { active: 1, startTime: CREATED } };

it.each([
  ["a pod that its Job finalizer keeps", [pod(deleted(TRACKING))], ["tracking-finalizer"]],
  ["such a pod of a finished Job", [finished, pod(deleted(TRACKING))], ["tracking-finalizer"]],
  ["such a pod of a running Job", [running, pod(deleted(TRACKING))], []],
  ["a pod that is not deleted", [pod({ finalizers: [TRACKING] })], []],
  ["a pod that outlasts its grace period", [pod(deleted())], ["pod-not-terminating"]],
  ["a pod that may have ended", [pod(deleted("example.com/keep"))], []],
  ["a Job that a finalizer keeps", [job(deleted("example.com/keep"))], ["job-deletion-blocked"]],
  ["a Job that the garbage collector keeps", [job(deleted("orphan"))], ["orphan-finalizer"]],
  ["a Job that is not deleted", [job({ finalizers: ["example.com/keep"] })], []],
  ["a CronJob", [cronJob], []],
])("%s has the findings that its metadata proves, and no all-clear", async (_, items, checks) => {
  const { code, out } = await ask(items, "jobs", "-o", "json", "--exit-code");
  const { findings, unread, healthy } = JSON.parse(out) as JobsAnswer;
  expect(findings.map(({ check }) => check)).toEqual(checks);
  expect(unread.filter(({ required }) => required)).toMatchObject([{ message: expect.stringContaining("no status") }]);
  expect([code, healthy]).toEqual([checks.length > 0 ? 10 : 1, 0]);
});

it.each(["load", "pod/load-x", "cronjob/often"])("jobs %s finds the object, and cannot tell", async (name) => {
  const items = [job(), pod(), cronJob];
  expect(await ask(items, "jobs", name)).toEqual({ code: 0, out: expect.stringContaining("Cannot determine") });
  expect((await ask(items, "jobs", name, "--exit-code")).code).toBe(1);
});

it.each(["cronjobs", "controllers"])("%s answers for such objects", async (command) => {
  expect((await ask([job(), pod(), cronJob], command)).code).toBe(0);
});

it.each([
  ["before", [job(), finished]],
  ["after", [finished, job()]],
])("a cut copy %s a whole one does not replace it", async (_, items) => {
  const { jobs } = JSON.parse((await ask(items, "jobs", "load", "-o", "json")).out) as JobsAnswer;
  expect(jobs).toMatchObject([{ pods: { active: 0 } }]);
});
