import { dirname } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CachesAnswer, QueuesAnswer } from "../../src/runtime/status/index.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  type Json,
  packedProduct,
  pause,
  RealCluster,
  Sidecar,
  stalewatch,
} from "./harness/index.ts";
import { deployedPermissions } from "./stuck-jobs/findings.ts";
import { podStatus, running, TestNamespace, timestamp, transitionOf } from "./stuck-jobs/test-namespace.ts";

const ended = (exitCode: number, more: object = {}): object => ({
  terminated: { exitCode, reason: "Error", finishedAt: timestamp(), ...more },
});

async function jobs({ name }: TestNamespace, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await stalewatch("jobs", "-n", name, ...args);
  return stdout + stderr;
}

async function startPod(namespace: TestNamespace, number = 1): Promise<Json> {
  const pod = (await namespace.waitForPods(number)).find(({ spec }) => spec.nodeName === undefined) as Json;
  await namespace.start(pod);
  return pod;
}

/** Acts as the kubelet after the Job controller has deleted the pod. */
async function kill(namespace: TestNamespace, pod: Json, container: object = {}): Promise<void> {
  await eventually(
    "the pod is deleted",
    async () => (await namespace.waitForPod()).metadata.deletionTimestamp !== undefined,
  );
  await namespace.report(pod, podStatus("Failed", { main: { ...container, state: ended(1) } }));
  await namespace.cluster.raw.delete(`${namespace.core}/pods/${pod.metadata.name}`, { gracePeriodSeconds: 0 });
  await eventually("the pod is gone", async () => (await namespace.pods()).length === 0);
}

describeReal("failed Jobs on a real cluster", clusterTools, () => {
  let cluster: RealCluster;
  let sidecar: Sidecar;

  beforeAll(async () => {
    cluster = await RealCluster.start();
    // Without it, pods are deleted after 40 s.
    await cluster.raw.post("/api/v1/nodes", { metadata: { name: "worker-1" } });
    const credentials = await cluster.user("stalewatch", deployedPermissions());
    sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig({ credentials }) });
    await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
    await cluster?.stop();
  });

  async function expectOutput(namespace: TestNamespace, expected: RegExp): Promise<void> {
    await expect.poll(() => jobs(namespace, `--sidecar=${sidecar.urls.status}`), { timeout: 30_000 }).toMatch(expected);
  }

  /** A kubelet takes seconds to kill a container. A test is so fast that the sidecar could see only the final state. */
  async function whenEvaluated({ metadata }: Json): Promise<void> {
    await eventually("the sidecar has evaluated the pod", async () => {
      const { caches } = await sidecar.api<CachesAnswer>("caches");
      const version = caches.find(({ resource }) => resource === "pods")?.storeResourceVersion;
      if (Number(version ?? 0) < Number(metadata.resourceVersion)) return false;
      const { controllers } = await sidecar.api<QueuesAnswer>("queues?limit=0");
      return controllers.every(({ totals }) => totals.depth + totals.processing === 0);
    });
  }

  test("an OOM kill is reported until a later run succeeds", async () => {
    const namespace = await TestNamespace.create(cluster, "oom");
    const { name, uid } = (await namespace.createCronJob({ schedule: "@yearly", suspend: true })).metadata;
    const metadata = { ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }] };
    await namespace.createJob({ backoffLimit: 0 }, { metadata });
    await namespace.report(
      await startPod(namespace),
      podStatus("Failed", { main: { state: ended(137, { reason: "OOMKilled" }) } }),
    );
    const line = /Job\/job +warning .* job-failed +Container main ran out of memory \(exit code 137\)\n/;
    await expectOutput(namespace, line);
    await pause(1_000); // creation times have whole seconds
    await namespace.createJob({}, { name: "later", metadata });
    const pod = await startPod(namespace, 2);
    const credentials = await cluster.user("without-logs", deployedPermissions());
    const direct = await jobs(namespace, `--kubeconfig=${cluster.kubeconfig({ credentials })}`, "--logs");
    expect(direct).toMatch(line);
    expect(direct).not.toContain("pods/log");
    await namespace.finish(pod);
    await expectOutput(namespace, /^No stuck Jobs/);
  });

  test("--logs needs the permission to read the log of a container that exited with an error", async () => {
    const namespace = await TestNamespace.create(cluster, "logs");
    await namespace.createJob({ backoffLimit: 0 });
    await namespace.report(await startPod(namespace), podStatus("Failed", { main: { state: ended(3) } }));
    await expectOutput(namespace, /job-failed +Container main exited with code 3/);
    const credentials = await cluster.user("denied-logs", deployedPermissions());
    const direct = await jobs(namespace, `--kubeconfig=${cluster.kubeconfig({ credentials })}`, "--logs");
    expect(direct).toContain("you need permission to get pods/log");
  });

  test("an exit code and message are reported after the Job controller has deleted the pod", async () => {
    const namespace = await TestNamespace.create(cluster, "exit");
    await namespace.createJob({ backoffLimit: 1 }, { template: { spec: { restartPolicy: "OnFailure" } } });
    const pod = await startPod(namespace);
    const crashed = { restartCount: 1, lastState: ended(3, { message: "table orders is missing" }) };
    await namespace.report(pod, podStatus("Running", { main: { ...crashed, ...running() } }));
    await whenEvaluated(await namespace.waitForPod());
    await kill(namespace, pod, crashed);
    await expectOutput(
      namespace,
      /job-failed +Container main exited with code 3 \(application error\): table orders is missing\n/,
    );
    expect((await sidecar.metrics()) + sidecar.log).not.toContain("table orders");
    await namespace.deleteJob("Background");
    await expectOutput(namespace, /^No (stuck )?Jobs/);
  });

  test("a deadline is reported instead of the signal that enforced it", async () => {
    const namespace = await TestNamespace.create(cluster, "deadline");
    await namespace.createJob();
    const pod = await startPod(namespace);
    await cluster.raw.patch(`${namespace.batch}/jobs/job`, { spec: { activeDeadlineSeconds: 2 } });
    await kill(namespace, pod);
    await expectOutput(namespace, /job-failed +The Job exceeded its deadline of 2s\n/);
    await namespace.deleteJob("Background");
    await expectOutput(namespace, /^No (stuck )?Jobs/);
  });

  test("--watch shows a failure to a user who may read only the namespace of the context", async () => {
    const namespace = await TestNamespace.create(cluster, "watch");
    const [name, apiGroup] = ["developer", "rbac.authorization.k8s.io"];
    await cluster.raw.post(`/apis/${apiGroup}/v1/namespaces/${namespace.name}/rolebindings`, {
      metadata: { name },
      roleRef: { apiGroup, kind: "ClusterRole", name: "stalewatch" },
      subjects: [{ apiGroup, kind: "User", name }],
    });
    const kubeconfig = cluster.kubeconfig({ credentials: cluster.authority.issue(name), namespace: namespace.name });
    const note = `note: you may not read all namespaces: showing only ${namespace.name}, the namespace of your context`;
    const args = [`--kubeconfig=${kubeconfig}`, "jobs"];
    // RBAC applies a new binding a moment later.
    await expect.poll(async () => (await stalewatch(...args)).stderr, { timeout: 30_000 }).toContain(note);
    await using watching = new Daemon({
      name: "watch",
      command: process.execPath,
      directory: dirname(kubeconfig),
      args: [packedProduct().bin, ...args, "--watch"],
    });
    const sees = (line: RegExp): Promise<void> => expect.poll(() => watching.tail(), { timeout: 60_000 }).toMatch(line);
    await sees(/Watching for changes/);
    await namespace.createJob({ backoffLimit: 0 });
    await namespace.finish(await startPod(namespace), "Failed");
    await sees(/Job\/job +warning .* job-failed /);
    const described = await stalewatch(...args, "job/job", "--exit-code");
    expect(described.code).toBe(10);
    expect(described.stdout).toMatch(/^Status: +failed\nFailure: +BackoffLimitExceeded[^]* Finished\n[^]* Next:\n/m);
    await namespace.deleteJob("Background");
    await sees(/Job\/job +cleared /);
    await watching.kill("SIGINT");
    expect(watching.exitCode).toBe(0);
    expect(watching.tail()).toContain(note);
  });

  test("a Job whose retry succeeds is not reported", async () => {
    const namespace = await TestNamespace.create(cluster, "retry");
    await namespace.createJob({ backoffLimit: 1 });
    await namespace.finish(await startPod(namespace), "Failed");
    const retry = await startPod(namespace, 2);
    await expectOutput(namespace, /^No stuck Jobs/);
    await namespace.finish(retry);
    await namespace.waitForJob("it is Complete", (job) => transitionOf(job, "Complete"));
    expect(await jobs(namespace, `--kubeconfig=${cluster.kubeconfig()}`)).toBe(
      "No stuck Jobs found: 1 of 1 Job healthy.\n",
    );
  });
});
