// Runs each step that changes something as it is printed, and checks what it promises.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { changes, type NextStep } from "../../../src/cluster/findings/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import type { KubeObject } from "../../../src/library/kube/index.ts";
import { eventually, type Json, stalewatch } from "../harness/index.ts";
import { useNode } from "../harness/node/index.ts";
import { endOf } from "../jobs.ts";
import { runAsPrinted } from "./faults/printed.ts";
import { container, type JobDraft, jobSpecOf, NodeNamespace, PATIENCE, WORKS } from "./node-namespace.ts";

type Scenario = (namespace: NodeNamespace) => Promise<void>;

const KUEUE = "/apis/kueue.x-k8s.io/v1beta2";

/** installation.test.ts runs these in the faults that they fix. */
const CONTROLLER_FIXES = ["grantPermission", "raiseMemoryLimit", "restartWorkload", "undoRollout"];

/** The long suite wait-faults runs these after Helm has failed. */
const RELEASE_FIXES = ["rollBackWithoutHooks", "uninstallWithoutHooks"];

const node = useNode();

async function run<A extends unknown[]>(
  change: (object: KubeObject, ...more: A) => NextStep,
  object: Json,
  ...more: A
): Promise<void> {
  const { command = "" } = change(object, ...more);
  expect(await runAsPrinted(node(), command)).toMatchObject({ code: 0 });
}

function createCronJob({ batch }: NodeNamespace, spec: object = {}): Promise<Json> {
  const usual = { schedule: "0 0 1 1 *", jobTemplate: { spec: jobSpecOf({}) } };
  return node().raw.post(`${batch}/cronjobs`, { metadata: { name: "work" }, spec: { ...usual, ...spec } });
}

/** Makes the last yearly run due, which the CronJob controller then starts if it may. */
async function makeDue({ batch }: NodeNamespace): Promise<void> {
  const lastScheduleTime = "2020-01-01T00:00:00Z";
  await node().raw.patch(`${batch}/cronjobs/work/status`, { status: { lastScheduleTime } });
}

async function expectEvent(namespace: NodeNamespace, reason: string): Promise<void> {
  const isThere = async (): Promise<boolean> => (await namespace.events()).some((event) => event["reason"] === reason);
  await eventually(`there is an event ${reason}`, isThere, PATIENCE);
}

async function expectJobs(namespace: NodeNamespace, ends: string): Promise<void> {
  await eventually(`the Jobs are ${ends}`, async () => (await namespace.jobs()).map(endOf).join() === ends, PATIENCE);
}

/** A Job that the CronJob counts as one of its runs. */
function createRun(namespace: NodeNamespace, cronJob: Json, name: string, draft: JobDraft): Promise<Json> {
  const { uid } = cronJob.metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "work", uid, controller: true }];
  return namespace.createJob(name, { ...draft, metadata: { ownerReferences } });
}

/** Kueue does not run here, so only the object shows the result. */
async function createWorkload({ name }: NodeNamespace): Promise<{ workload: Json; path: string }> {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1beta2", served: true, storage: true, schema }];
  const spec = {
    group: "kueue.x-k8s.io",
    scope: "Namespaced",
    names: { kind: "Workload", plural: "workloads" },
    versions,
  };
  // The other test may have been first.
  await node().raw.exchange("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "workloads.kueue.x-k8s.io" },
    spec,
  });
  const path = `${KUEUE}/namespaces/${name}/workloads`;
  const body = {
    apiVersion: "kueue.x-k8s.io/v1beta2",
    kind: "Workload",
    metadata: { name: "work" },
    spec: { active: false },
  };
  const workload = await eventually("Workloads are served", () => node().raw.post(path, body), PATIENCE);
  await eventually(
    "kubectl knows them",
    async () => (await runAsPrinted(node(), `kubectl -n ${name} get workloads.kueue.x-k8s.io`)).code === 0,
    PATIENCE,
  );
  return { workload, path };
}

async function running(namespace: NodeNamespace, draft: object = {}): Promise<{ job: Json; pod: Json }> {
  const job = await namespace.createJob("work", { script: WORKS, ...draft });
  return { job, pod: await namespace.podIn("Running") };
}

const scenarios: Record<string, Scenario> = {
  async deleteJob(namespace) {
    await run(changes.deleteJob, (await running(namespace)).job, "Now");
    await eventually("no pod is left", async () => (await namespace.pods()).length === 0, PATIENCE);
  },
  async suspendJob(namespace) {
    await run(changes.suspendJob, (await running(namespace)).job);
    await eventually("no pod is left", async () => (await namespace.pods()).length === 0, PATIENCE);
  },
  async resumeJob(namespace) {
    await run(changes.resumeJob, await namespace.createJob("work", { spec: { suspend: true } }));
    await expectJobs(namespace, "Complete");
  },
  async protectPods(namespace) {
    const { job, pod } = await running(namespace);
    await run(changes.protectPods, job, "karpenter.sh/do-not-disrupt=true");
    expect(await namespace.pods()).toMatchObject([
      { metadata: { uid: pod.metadata.uid, annotations: { "karpenter.sh/do-not-disrupt": "true" } } },
    ]);
  },
  async forceDeletion(namespace) {
    const { pod } = await running(namespace, { script: "sleep 7200", pod: { terminationGracePeriodSeconds: 3600 } });
    await run(changes.forceDeletion, pod);
    const replacement = await namespace.podIn("Running", { except: pod });
    expect((await namespace.pods()).map(({ metadata }) => metadata.uid)).toEqual([replacement.metadata.uid]);
  },
  async removeFinalizers(namespace) {
    const spec = { schedulerName: "none", containers: [container("main", "true")] };
    const pod = await node().raw.post(`${namespace.core}/pods`, {
      metadata: { name: "left", finalizers: ["example.com/keeps"] },
      spec,
    });
    await node().raw.delete(`${namespace.core}/pods/left`);
    expect(await namespace.pods()).toHaveLength(1);
    await run(changes.removeFinalizers, pod);
    await eventually("no pod is left", async () => (await namespace.pods()).length === 0, PATIENCE);
  },
  async removeFinalizer({ core }) {
    const finalizers = ["example.com/other", "example.com/gone"];
    const object = await node().raw.post(`${core}/configmaps`, { metadata: { name: "left", finalizers } });
    await node().raw.delete(`${core}/configmaps/left`);
    const { command = "" } = changes.removeFinalizer(object, "configmaps", "example.com/gone", 0);
    expect(await runAsPrinted(node(), command)).toMatchObject({ code: 1 });
    await run(changes.removeFinalizer, object, "configmaps", "example.com/gone", 1);
    expect((await node().raw.get(`${core}/configmaps/left`)).metadata).toMatchObject({ finalizers: [finalizers[0]] });
  },
  async deleteLeader(namespace) {
    const { pod } = await running(namespace);
    await run(changes.deleteLeader, pod, pod.metadata.name);
    expect((await namespace.podIn("Running", { except: pod })).metadata.uid).not.toBe(pod.metadata.uid);
  },
  async runByHand(namespace) {
    await run(changes.runByHand, await createCronJob(namespace), "Start a run.");
    await expectJobs(namespace, "Complete");
  },
  async suspendCronJob(namespace) {
    const cronJob = await createCronJob(namespace);
    await run(changes.suspendCronJob, cronJob);
    await makeDue(namespace);
    // The controller has seen the due run by the time it notices this later Job.
    await createRun(namespace, cronJob, "later", { script: WORKS });
    await expectEvent(namespace, "UnexpectedJob");
    expect(await namespace.jobs()).toHaveLength(1);
  },
  async resumeCronJob(namespace) {
    const cronJob = await createCronJob(namespace, { suspend: true });
    await makeDue(namespace);
    await run(changes.resumeCronJob, cronJob);
    await expectJobs(namespace, "Complete");
  },
  async forbidOverlap(namespace) {
    const jobTemplate = { spec: jobSpecOf({ script: WORKS }) };
    const cronJob = await createCronJob(namespace, { concurrencyPolicy: "Replace", jobTemplate });
    await makeDue(namespace);
    const { uid } = (await namespace.podIn("Running")).metadata;
    await run(changes.forbidOverlap, cronJob);
    await node().raw.patch(`${namespace.batch}/cronjobs/work`, { spec: { schedule: "0 0 1 7 *" } });
    await makeDue(namespace);
    await expectEvent(namespace, "JobAlreadyActive");
    expect(await namespace.pods()).toMatchObject([{ metadata: { uid }, status: { phase: "Running" } }]);
  },
  async keepFailedJob(namespace) {
    const cronJob = await createCronJob(namespace, { failedJobsHistoryLimit: 0 });
    await run(changes.keepFailedJob, cronJob);
    const fails = { script: "exit 1", spec: { backoffLimit: 0 } };
    await createRun(namespace, cronJob, "first", fails);
    await expectJobs(namespace, "Failed");
    await createRun(namespace, cronJob, "second", fails);
    await expectEvent(namespace, "SuccessfulDelete");
    expect(await namespace.jobs()).toMatchObject([{ metadata: { name: "second" } }]);
  },
  async setStartingDeadline(namespace) {
    // Its last run was due about half an hour ago, and about 50,000 before it.
    const schedule = `${(new Date().getUTCMinutes() + 30) % 60} * * * *`;
    const cronJob = await createCronJob(namespace, { schedule, timeZone: "UTC" });
    await run(changes.setStartingDeadline, cronJob);
    await makeDue(namespace);
    await createRun(namespace, cronJob, "later", { script: WORKS });
    await expectEvent(namespace, "UnexpectedJob");
    expect(await namespace.jobs()).toHaveLength(1);
    expect((await namespace.events()).map((event) => event["reason"])).not.toContain("TooManyMissedTimes");
  },
  async touchCronJob(namespace) {
    // The controller repeats this event in each reconcile.
    const cronJob = await createCronJob(namespace, { suspend: true });
    await createRun(namespace, cronJob, "foreign", { pod: { schedulerName: "none" } });
    const reconciles = async (): Promise<number> =>
      (await namespace.events()).find((event) => event["reason"] === "UnexpectedJob")?.["count"] ?? 0;
    await namespace.podIn("Pending");
    const before = await eventually("it is reconciled", reconciles, PATIENCE);
    await run(changes.touchCronJob, cronJob);
    await eventually("it is reconciled again", async () => (await reconciles()) > before, PATIENCE);
  },
  async setSucceedWithin(namespace) {
    const cronJob = await createCronJob(namespace, {
      schedule: `0 0 1 ${((new Date().getUTCMonth() + 6) % 12) + 1} *`,
    });
    const dump = join(node().directory, "succeed-within.json");
    const checksAfterTwoDays = async (): Promise<string> => {
      writeFileSync(dump, JSON.stringify(await node().raw.get(`${namespace.batch}/cronjobs`)));
      const at = new Date(Date.now() + 48 * 3_600_000).toISOString();
      return (await stalewatch("jobs", "-f", dump, `--at=${at}`)).stdout;
    };
    expect(await checksAfterTwoDays()).not.toContain("success-overdue");
    await run(changes.setSucceedWithin, cronJob, "stalewatch.dev/succeed-within");
    expect(await checksAfterTwoDays()).toContain("success-overdue");
  },
  async activateWorkload(namespace) {
    const { workload, path } = await createWorkload(namespace);
    await run(changes.activateWorkload, workload);
    expect((await node().raw.get(path)).items).toMatchObject([{ spec: { active: true } }]);
  },
  async deleteWorkload(namespace) {
    const { workload, path } = await createWorkload(namespace);
    await run(changes.deleteWorkload, workload);
    expect((await node().raw.get(path)).items).toEqual([]);
  },
};

describe("a step that changes something", { timeout: 300_000 }, () => {
  test("has a test", () => {
    expect([...Object.keys(scenarios), ...CONTROLLER_FIXES, ...RELEASE_FIXES].toSorted()).toEqual(
      Object.keys(changes).toSorted(),
    );
  });

  test.concurrent("lets a corrected CronJob run again", async () => {
    const namespace = await NodeNamespace.create(node(), "corrected");
    const jobTemplate = { spec: jobSpecOf({ main: { image: "absent:1", imagePullPolicy: "Never" } }) };
    await createCronJob(namespace, { concurrencyPolicy: "Forbid", jobTemplate });
    await makeDue(namespace);
    await expectEvent(namespace, "ErrImageNeverPull");
    // Another schedule gives the next run another name.
    const spec = { schedule: "0 0 1 7 *", jobTemplate: { spec: jobSpecOf({}) } };
    await node().raw.patch(`${namespace.batch}/cronjobs/work`, { spec });
    await makeDue(namespace);
    const dump = join(node().directory, "corrected.json");
    const printedDeletion = async (): Promise<NextStep | undefined> => {
      const { output: objects } = await runAsPrinted(node(), "kubectl -n corrected get cronjobs,jobs,pods -o json");
      writeFileSync(dump, objects);
      const { findings } = JSON.parse(
        (await stalewatch("jobs", "-f", dump, "--all", "-o", "json")).stdout,
      ) as JobsReport;
      return findings.flatMap(({ next }) => next).find(({ text }) => text.includes("use the new image"));
    };
    const { command = "" } = await eventually("the deletion is printed", printedDeletion, PATIENCE);
    expect(await runAsPrinted(node(), command)).toMatchObject({ code: 0 });
    await expectJobs(namespace, "Complete");
  });

  test.concurrent.for(Object.entries(scenarios))("does what it promises: %s", async ([name, scenario]) => {
    await scenario(await NodeNamespace.create(node(), name.toLowerCase()));
  });
});
