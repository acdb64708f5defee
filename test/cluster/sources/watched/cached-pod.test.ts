import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Features } from "../../../../src/reports/reports.ts";
import { JobDelays } from "../../../../src/controllers/delays/job-delays.ts";
import { evaluateDump } from "../../../../src/jobs/index.ts";
import { cacheTransformOf, DumpedDigests, DumpSource } from "../../../../src/cluster/sources/index.ts";
import { type ContainerStatus, type Job, type Pod, resources } from "../../../../src/library/kube/index.ts";
import { trials } from "../../../trials.ts";
import { job, meta } from "../../builders.ts";
import { casesEnding } from "../../../checks/ending/cases.ts";
import { casesRunning } from "../../../checks/running/cases.ts";
import { casesStarting } from "../../../checks/starting/cases.ts";
import { casesSuspended } from "../../../checks/suspended/cases.ts";
import { casesWithoutPods } from "../../../checks/without-pods/cases.ts";
import { randomScene } from "../../../checks/random-scenes.ts";
import { condition, evaluationAt, podOf, type Scene, time } from "../../../checks/scene.ts";
import { dumpOf, jsonList } from "../files.ts";

const cached = (pod: Pod): Pod => cacheTransformOf(resources.pods)?.(pod) as Pod;

function ended(name: string, second: number, more: object = {}): ContainerStatus {
  const terminated = { exitCode: 0, reason: "Completed", startedAt: time(second - 1), finishedAt: time(second) };
  return { name, state: { terminated: { ...terminated, ...more } }, lastState: {} };
}

/** A pod of this Job as a kubelet leaves it. Times are seconds after `CREATED`. */
function succeededPod(owner: Job, { name = "done", created = 0, wait = 1, end = 90, image = "export:1" } = {}): Pod {
  const { name: jobName, uid } = owner.metadata;
  const completed = { status: "False", reason: "PodCompleted" };
  return podOf({
    metadata: meta(`${jobName}-${name}`, {
      creationTimestamp: time(created),
      generateName: `${jobName}-`,
      labels: { "batch.kubernetes.io/job-name": jobName, team: "a" },
      ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: jobName, uid, controller: true }],
    }),
    spec: { initContainers: [{ name: "proxy", restartPolicy: "Always" }], containers: [{ name: "main", image }] },
    status: {
      phase: "Succeeded",
      conditions: [
        condition("PodReadyToStartContainers", end + 3, { status: "False" }),
        condition("Initialized", created + wait + 1),
        condition("Ready", end, completed),
        condition("PodScheduled", created + wait),
      ],
      initContainerStatuses: [{ ...ended("proxy", end + 2), ready: true }],
      containerStatuses: [ended("main", end)],
    },
  });
}

/** Replaces the pods that have succeeded, and adds one to each Job. */
function withSucceededPods(scene: Scene, times: Parameters<typeof succeededPod>[1]): Scene {
  const { job: own = job(), jobs = [], pods = [] } = scene;
  const { spec, status } = succeededPod(own, times);
  const replaced = pods.map((pod) => (pod.status.phase === "Succeeded" ? { ...pod, spec, status } : pod));
  return { ...scene, pods: [...replaced, ...[own, ...jobs].map((owner) => succeededPod(owner, times))] };
}

function expectSameEvaluation(scene: Scene, second: number): void {
  const pods = scene.pods?.map(cached) ?? [];
  expect(pods).not.toEqual(scene.pods);
  expect(evaluationAt({ ...scene, pods }, 0, second)).toEqual(evaluationAt(scene, 0, second));
}

test("summaries give the same evaluation in the scenes of all checks", () => {
  for (const one of [casesEnding, casesRunning, casesStarting, casesSuspended, casesWithoutPods].flat())
    for (const scene of [one.scene, one.healthy.scene])
      for (const second of [100, 1_000, 100_000]) expectSameEvaluation(withSucceededPods(scene, {}), second);
});

test("summaries give the same evaluation in random scenes", async () => {
  const times = fc.record({ created: fc.nat(9_000), wait: fc.nat(120), end: fc.nat(90_000) });
  const property = fc.property(randomScene, times, fc.nat(200_000), (scene, some, second) =>
    expectSameEvaluation(withSucceededPods(scene, some), second),
  );
  await fc.assert(property, { seed: 1, numRuns: trials({ quick: 200, full: 5_000 }) });
});

function runOf(name: string, created: number, status: Job["status"]): Job {
  const metadata = meta(name, { creationTimestamp: time(created), labels: { app: "e2e" } });
  return { ...job(), metadata, status: { startTime: time(created), ...status } };
}

const complete = (second: number): Job["status"] => ({
  succeeded: 1,
  completionTime: time(second),
  conditions: [condition("Complete", second)],
});

test.each([
  [1_200, "pending"],
  [59, "stuck"],
])("after a wait of %i seconds in a summary, the next Job in the line is %s", (wait, state) => {
  const earlier = runOf("e2e-btf7q", -600, complete(700));
  const own = runOf("e2e-jr95p", 0, { active: 1 });
  const message = "0/3 nodes are available: 3 Insufficient memory.";
  const conditions = [condition("PodScheduled", 0, { status: "False", reason: "Unschedulable", message })];
  const waiting = { ...succeededPod(own), status: { phase: "Pending", conditions } };
  const pods = [waiting, cached(succeededPod(earlier, { created: -600, wait, end: 690 }))];
  expect(evaluationAt({ job: own, jobs: [earlier], pods }, 1_500).finding).toMatchObject({ state });
});

test.each([
  ["export:1", "long-running"],
  ["other:1", undefined],
])("earlier runs whose summaries have the image %s give the finding %s", (image, check) => {
  const jobs = ["b", "c", "d", "f", "g", "h"].map((letter) => runOf(`e2e-${letter}tf7q`, -600, complete(-500)));
  const own = runOf("e2e-jr95p", 0, { active: 1, ready: 1 });
  const containerStatuses = [{ name: "main", ready: true, state: { running: { startedAt: time(1) } } }];
  const running = { ...succeededPod(own), status: { phase: "Running", containerStatuses } };
  const pods = [running, ...jobs.map((one) => cached(succeededPod(one, { created: -600, end: -510, image })))];
  const { finding } = evaluationAt({ job: own, jobs, pods }, 7_200);
  expect(finding?.check).toBe(check);
});

test.each([{}, { name: "e2e-btf7q" }, { owner: "e2e-btf7q" }, { selector: "team=a" }])(
  "summaries give the same report to %j",
  async (query) => {
    const done = runOf("e2e-btf7q", 0, complete(95));
    const pods = [succeededPod(done), succeededPod(runOf("deleted", 0, {}))];
    const reportWith = async (some: readonly Pod[]): Promise<object> => {
      const items = some.map((pod) => ({ apiVersion: "v1", kind: "Pod", ...pod }));
      const dump = await dumpOf(jsonList([{ apiVersion: "batch/v1", kind: "Job", ...done }, ...items]));
      const source = new DumpSource(dump, new DumpedDigests([], true), "earliest");
      const { at: _, atSource: __, ...report } = new Features(source, () => evaluateDump(source, {}), {}).jobs(query);
      return report;
    };
    expect(await reportWith(pods.map(cached))).toEqual(await reportWith(pods));
  },
);

test("the completion of a Job is measured from the end of the last container in a summary", () => {
  const done = runOf("export-1", 0, complete(95));
  const starts: Record<string, number> = {};
  const delays = new JobDelays({
    since: 0,
    podsOf: () => [cached(succeededPod(done))],
    onDelay: (delay, _, { startedAt }) => (starts[delay] = startedAt),
  });
  delays.onJob({ type: "add", object: done, cause: "watch" });
  expect(starts["job_completion"]).toBe(Date.parse(time(92)));
});

test("summaries share their equal parts, and are their own summaries", () => {
  const a = cached(succeededPod(job(), { name: "a" }));
  const b = cached(succeededPod(job(), { name: "b", wait: 5 }));
  expect(a.spec).toBe(b.spec);
  expect(a.status).toBe(b.status);
  expect(cached(a)).toBe(a);
});

const plain = succeededPod(job());
const withStatus = (status: Pod["status"]): Partial<Pod> => ({ status: { ...plain.status, ...status } });

test.each([
  ["has failed", withStatus({ phase: "Failed" })],
  ["runs", withStatus({ phase: "Running" })],
  ["has a finalizer", { metadata: { ...plain.metadata, finalizers: ["batch.kubernetes.io/job-tracking"] } }],
  ["is being deleted", { metadata: { ...plain.metadata, deletionTimestamp: time(99) } }],
  ["has no node", { spec: {} }],
  ["was disrupted", withStatus({ conditions: [condition("PodScheduled", 1), condition("DisruptionTarget", 9)] })],
  ["has no containers in its status", withStatus({ containerStatuses: [], initContainerStatuses: [] })],
  ["has a container without an end", withStatus({ containerStatuses: [ended("main", 9, { finishedAt: undefined })] })],
  ["has a restarted container", withStatus({ containerStatuses: [{ ...ended("main", 9), restartCount: 1 }] })],
  ["has a killed sidecar", withStatus({ initContainerStatuses: [ended("proxy", 9, { exitCode: 137 })] })],
  ["ran out of memory", withStatus({ containerStatuses: [ended("main", 9, { reason: "OOMKilled" })] })],
])("a pod that %s stays whole", (_, parts) => {
  const pod = { ...plain, ...parts };
  expect(cached(pod)).toBe(pod);
});
