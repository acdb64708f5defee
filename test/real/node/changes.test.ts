// Runs each step that changes something as it is printed, and checks what it promises.
import { describe, expect, test } from "vitest";
import { changes, type NextStep } from "../../../src/monitor/findings/index.ts";
import type { KubeObject } from "../../../src/runtime/kube/index.ts";
import { eventually, type Json } from "../harness/index.ts";
import { useNode } from "../harness/node/index.ts";
import { endOf } from "../jobs.ts";
import { runAsPrinted } from "./faults/printed.ts";
import { container, jobSpecOf, NodeNamespace, PATIENCE, WORKS } from "./node-namespace.ts";

type Scenario = (namespace: NodeNamespace) => Promise<void>;

const KUEUE = "/apis/kueue.x-k8s.io/v1beta2";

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

/** For a step whose result is a field of the CronJob. What its controller then does is Kubernetes' own promise. */
function setsInCronJob(change: (cronJob: KubeObject) => NextStep, before: object, after: object): Scenario {
  return async (namespace) => {
    const cronJob = await createCronJob(namespace, before);
    expect(cronJob).not.toMatchObject(after);
    await run(change, cronJob);
    expect(await node().raw.get(`${namespace.batch}/cronjobs/work`)).toMatchObject(after);
  };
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
    await eventually(
      "the Job is complete",
      async () => (await namespace.jobs()).map(endOf).join() === "Complete",
      PATIENCE,
    );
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
  async deleteLeader(namespace) {
    const { pod } = await running(namespace);
    await run(changes.deleteLeader, pod, pod.metadata.name);
    expect((await namespace.podIn("Running", { except: pod })).metadata.uid).not.toBe(pod.metadata.uid);
  },
  async runByHand(namespace) {
    await run(changes.runByHand, await createCronJob(namespace), "Start a run.");
    await eventually(
      "the Job is complete",
      async () => (await namespace.jobs()).map(endOf).join() === "Complete",
      PATIENCE,
    );
  },
  suspendCronJob: setsInCronJob(changes.suspendCronJob, {}, { spec: { suspend: true } }),
  resumeCronJob: setsInCronJob(changes.resumeCronJob, { suspend: true }, { spec: { suspend: false } }),
  forbidOverlap: setsInCronJob(
    changes.forbidOverlap,
    { concurrencyPolicy: "Replace" },
    { spec: { concurrencyPolicy: "Forbid" } },
  ),
  keepFailedJob: setsInCronJob(
    changes.keepFailedJob,
    { failedJobsHistoryLimit: 0 },
    { spec: { failedJobsHistoryLimit: 1 } },
  ),
  setStartingDeadline: setsInCronJob(changes.setStartingDeadline, {}, { spec: { startingDeadlineSeconds: 600 } }),
  touchCronJob: setsInCronJob(changes.touchCronJob, {}, { metadata: { annotations: { reconcile: "now" } } }),
  setSucceedWithin: setsInCronJob(
    (cronJob) => changes.setSucceedWithin(cronJob, "stalewatch.dev/succeed-within"),
    {},
    { metadata: { annotations: { "stalewatch.dev/succeed-within": "26h" } } },
  ),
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
    expect(Object.keys(scenarios).toSorted()).toEqual(Object.keys(changes).toSorted());
  });

  test.concurrent.for(Object.entries(scenarios))("does what it promises: %s", async ([name, scenario]) => {
    await scenario(await NodeNamespace.create(node(), name.toLowerCase()));
  });
});
