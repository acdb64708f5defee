import { beforeEach, expect, test } from "vitest";
import { type Job, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox:1" }] } };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  simulateJobs(cluster);
  return () => cluster[Symbol.asyncDispose]();
});

interface JobOptions {
  outcome?: string;
  spec?: object;
}

function addJob(name: string, { outcome, spec }: JobOptions = {}): void {
  const annotations = outcome === undefined ? {} : { [OUTCOME_ANNOTATION]: outcome };
  cluster.objects.create(resources.jobs, { metadata: { name, annotations }, spec: { template, ...spec } });
}

function job(name: string): Job {
  const found = cluster.objects.get(resources.jobs, name);
  if (!found) throw new Error(`no Job ${name}`);
  return found;
}

const conditionsOf = ({ status }: Job): string[] =>
  (status.conditions ?? []).map(({ type, status: value, reason }) => `${type}=${value} ${reason}`);
const reasonsOf = (name: string): string[] =>
  cluster.objects
    .list(resources.events)
    .filter((event) => event.involvedObject?.name === name)
    .map((event) => event.reason ?? "");

test("pods of a Job run, succeed and are counted before the Job is Complete", async () => {
  addJob("a", { outcome: "succeeds 3s", spec: { parallelism: 2, completions: 3 } });
  await cluster.settle({ advance: 2_000 });
  expect(job("a").status).toMatchObject({ active: 2, ready: 2, startTime: "2026-01-01T00:00:00Z" });
  await cluster.settle({ advance: 60_000 });
  const done = job("a");
  expect(conditionsOf(done)).toEqual([
    "SuccessCriteriaMet=True CompletionsReached",
    "Complete=True CompletionsReached",
  ]);
  expect(done.status).toMatchObject({ succeeded: 3, terminating: 0, ready: 0, uncountedTerminatedPods: {} });
  expect(done.status.active).toBeUndefined();
  expect(done.status.completionTime).toBeDefined();
  expect(cluster.objects.list(resources.pods).map(({ metadata }) => metadata.finalizers)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(reasonsOf("a").sort()).toEqual(["Completed", "SuccessfulCreate", "SuccessfulCreate", "SuccessfulCreate"]);
});

test("a Job with failing pods backs off and ends as Failed", async () => {
  addJob("a", { outcome: "fails 1s", spec: { backoffLimit: 2 } });
  await cluster.settle({ advance: 15_000 });
  expect(job("a").status.failed).toBe(2);
  await cluster.settle({ advance: 9_000 });
  expect(conditionsOf(job("a"))).toEqual([]);
  await cluster.settle({ advance: 60_000 });
  expect(conditionsOf(job("a"))).toEqual([
    "FailureTarget=True BackoffLimitExceeded",
    "Failed=True BackoffLimitExceeded",
  ]);
  expect(job("a").status.failed).toBe(3);
});

test("a deadline stops the pods before the Job is Failed", async () => {
  addJob("a", { outcome: "runs-on", spec: { activeDeadlineSeconds: 30 } });
  await cluster.settle({ advance: 29_000 });
  expect(job("a").status.active).toBe(1);
  await cluster.settle({ advance: 1_000 });
  expect(conditionsOf(job("a"))).toEqual(["FailureTarget=True DeadlineExceeded"]);
  await cluster.settle({ advance: 5_000 });
  expect(conditionsOf(job("a"))).toEqual(["FailureTarget=True DeadlineExceeded", "Failed=True DeadlineExceeded"]);
});

test.each([
  ["image-pull-fails", "ImagePullBackOff"],
  ["unschedulable", "Unschedulable"],
])("%s: the pod stays Pending with reason %s", async (outcome, reason) => {
  addJob("a", { outcome });
  await cluster.settle({ advance: 15_000 });
  const [pod] = cluster.objects.list(resources.pods);
  expect(pod?.status.phase).toBe("Pending");
  expect(JSON.stringify(pod?.status)).toContain(reason);
  expect(job("a").status.active).toBe(1);
});

test("a pod starts at the next pull after its image was pushed", async () => {
  addJob("a", { outcome: "image-pull-fails" });
  await cluster.settle({ advance: 5_000 });
  cluster.objects.patch(resources.jobs, "a", { metadata: { annotations: { [OUTCOME_ANNOTATION]: "runs-on" } } });
  await cluster.settle({ advance: 5_000 });
  expect(cluster.objects.list(resources.pods)[0]?.status.phase).toBe("Pending");
  await cluster.settle({ advance: 2_000 });
  expect(cluster.objects.list(resources.pods)[0]?.status.phase).toBe("Running");
});

test("a full quota prevents pods and increases the count of a FailedCreate event", async () => {
  addJob("a", { outcome: "over-quota" });
  await cluster.settle({ advance: 200_000 });
  expect(cluster.objects.list(resources.pods)).toEqual([]);
  const event = cluster.objects.list(resources.events).find(({ reason }) => reason === "FailedCreate");
  expect(event?.count).toBeGreaterThan(2);
});

test("suspending stops the pods, and resuming sets a new start time", async () => {
  addJob("a", { outcome: "runs-on" });
  await cluster.settle({ advance: 5_000 });
  cluster.objects.patch(resources.jobs, "a", { spec: { suspend: true } });
  await cluster.settle({ advance: 5_000 });
  expect(cluster.objects.list(resources.pods)).toEqual([]);
  expect(conditionsOf(job("a"))).toEqual(["Suspended=True JobSuspended"]);
  expect(job("a").status.startTime).toBeUndefined();
  cluster.objects.patch(resources.jobs, "a", { spec: { suspend: false } });
  await cluster.settle({ advance: 5_000 });
  expect(conditionsOf(job("a"))).toEqual(["Suspended=False JobResumed"]);
  expect(job("a").status).toMatchObject({ active: 1, startTime: "2026-01-01T00:00:10Z" });
});

test("deleting a Job deletes its pods, including their tracking finalizers", async () => {
  addJob("a", { outcome: "runs-on", spec: { parallelism: 3 } });
  await cluster.settle({ advance: 5_000 });
  expect(cluster.objects.list(resources.pods)).toHaveLength(3);
  cluster.objects.delete(resources.jobs, "a");
  await cluster.settle({ advance: 5_000 });
  expect(cluster.objects.list(resources.pods)).toEqual([]);
});

test.each([
  ["suspended", { suspend: true }],
  ["managed by another controller", { managedBy: "kueue.x-k8s.io/multikueue" }],
])("a Job that is %s gets no pods", async (_, spec) => {
  addJob("a", { spec });
  await cluster.settle({ advance: 5_000 });
  expect(cluster.objects.list(resources.pods)).toEqual([]);
});
