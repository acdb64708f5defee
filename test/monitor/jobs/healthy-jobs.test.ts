import { expect, it, vi } from "vitest";
import { resources } from "../../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod, type JobDraft, LiveEvaluation } from "./rig.ts";
import { trials } from "../../trials.ts";

const JOBS = trials({ quick: 1_000, full: 5_000 });
const MINUTES = 10;
const started = { startTime: "2026-01-01T00:00:00Z" };
const fates = [
  { job: { ...started, active: 1, ready: 1 }, pod: "Running" },
  { job: { ...started, succeeded: 1, conditions: [{ type: "Complete", status: "True" }] }, pod: "Succeeded" },
  { job: { ...started, failed: 1, succeeded: 1, conditions: [{ type: "Complete", status: "True" }] }, pod: "Failed" },
];

interface Cost {
  /** API requests, without the parameters that differ between runs. */
  readonly calls: readonly string[];
  /** Keys with a timer. */
  readonly waiting: readonly string[];
  readonly reconciles: number;
}

/** Costs of healthy Jobs with one pod each during ten minutes in which some of them change. */
async function costOf(jobs: number, deadline?: number): Promise<Cost> {
  await using cluster = await EmbeddedCluster.start();
  for (let index = 0; index < jobs; index += 1) {
    const fate = fates[index % fates.length] as (typeof fates)[number];
    const spec = index === 0 && deadline !== undefined ? { activeDeadlineSeconds: deadline } : {};
    const { uid } = addJob(cluster, `job-${index}`, { status: fate.job, spec });
    addPod(cluster, `job-${index}`, uid, { status: { phase: fate.pod } });
  }
  const calls: string[] = [];
  const open = cluster.transport.bind(cluster);
  vi.spyOn(cluster, "transport").mockImplementation(() => {
    const inner = open();
    return {
      exchange: (request) => {
        calls.push(`${request.method} ${request.path.replaceAll(/(?:resourceVersion|timeoutSeconds)=\d+/g, "")}`);
        return inner.exchange(request);
      },
      close: () => inner.close(),
    };
  });
  await using live = await LiveEvaluation.start(cluster);
  const ofFirstList = live.reconciles("jobs");
  for (let minute = 0; minute < MINUTES; minute += 1) {
    for (let index = 0; index < jobs / 100; index += 1) touch(cluster, `job-${index * fates.length}`, minute);
    await cluster.settle({ advance: 60_000 });
  }
  expect(live.states()).toEqual([]);
  return { calls: calls.toSorted(), waiting: live.waiting(), reconciles: live.reconciles("jobs") - ofFirstList };
}

/** Updates a running Job and its pod, which stay healthy. */
function touch(cluster: EmbeddedCluster, job: string, minute: number): void {
  cluster.objects.patch(resources.jobs, job, { status: { ready: minute % 2 } });
  cluster.objects.patch(resources.pods, `${job}-x`, { status: { message: `minute ${minute}` } });
}

/** Additional requests. An empty cache verifies once that it should be empty, so there may also be fewer. */
function callsBeyond(less: Cost, more: Cost): readonly string[] {
  const left = [...less.calls];
  return more.calls.filter((call) => {
    const at = left.indexOf(call);
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}

it(`${JOBS} healthy Jobs need no reconcile after their list, no delayed key and no more API requests than an empty cluster`, async () => {
  const none = await costOf(0);
  const many = await costOf(JOBS);
  expect(many.reconciles).toBe(0);
  expect(many.waiting).toEqual([]);
  expect(callsBeyond(none, many)).toEqual([]);
});

it("the deadline of a healthy Job needs no delayed key and no API request", async () => {
  const none = await costOf(0);
  const limited = await costOf(3, 86_400 * 365 * 5);
  expect(limited.waiting).toEqual([]);
  expect(callsBeyond(none, limited)).toEqual([]);
});

const running = { name: "main", state: { running: { startedAt: started.startTime } } };

it.each<[string, object, number]>([
  ["becomes ready", { status: { containerStatuses: [{ ...running, ready: true }] } }, 0],
  ["has restarted", { status: { containerStatuses: [{ ...running, restartCount: 1 }] } }, 1],
  ["has lost its node", { status: { reason: "NodeLost" } }, 1],
  ["has another finalizer", { metadata: { finalizers: ["example.com/keep"] } }, 1],
  ["has another label", { metadata: { labels: { team: "shop" } } }, 1],
])("evaluates a Job only if it matters that its running pod %s", async (_, patch, evaluations) => {
  await using cluster = await EmbeddedCluster.start();
  const { uid } = addJob(cluster, "a", { status: { ...started, active: 1, ready: 1 } });
  addPod(cluster, "a", uid, { status: { containerStatuses: [running] } });
  await using live = await LiveEvaluation.start(cluster);
  const count = live.countEvaluations(resources.jobs);
  cluster.objects.patch(resources.pods, "a-x", patch);
  await cluster.settle();
  expect(count()).toBe(evaluations);
});

it.each<[string, object, number]>([
  ["has another ready pod", { status: { ready: 2 } }, 0],
  ["has no ready pod", { status: { ready: 0 } }, 1],
  ["is suspended", { spec: { suspend: true } }, 1],
  ["has failed", { status: { conditions: [{ type: "Failed", status: "True" }] } }, 1],
])("evaluates a CronJob only if it matters that its run %s", async (_, patch, evaluations) => {
  await using cluster = await EmbeddedCluster.start();
  const draft = { metadata: { name: "export" }, spec: { schedule: "@yearly" } };
  const { name, uid } = cluster.objects.create(resources.cronJobs, draft).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  addJob(cluster, "a", { metadata: { ownerReferences }, status: { ...started, active: 2, ready: 1 } });
  await using live = await LiveEvaluation.start(cluster);
  const count = live.countEvaluations(resources.cronJobs);
  cluster.objects.patch(resources.jobs, "a", patch);
  await cluster.settle();
  expect(count()).toBe(evaluations);
});

const indexed = { completionMode: "Indexed" };

it.each<[string, JobDraft, object, number]>([
  ["has another ready pod", {}, { ready: 2 }, 0],
  ["has no ready pod", {}, { ready: 0 }, 1],
  ["has its first ready pod", { status: { ready: 0 } }, { ready: 2 }, 1],
  ["has another ready pod and a failed one", {}, { ready: 2, failed: 1 }, 1],
  ["has another ready pod and a completed index", { spec: indexed }, { ready: 2, completedIndexes: "0" }, 1],
  ["has another ready pod and a manual selector", { spec: { manualSelector: true } }, { ready: 2 }, 1],
  ["has another ready pod and a finding", { status: { terminating: 1 } }, { ready: 2 }, 1],
])("evaluates a Job only if it matters that it %s", async (_, draft, status, evaluations) => {
  await using cluster = await EmbeddedCluster.start();
  const { uid } = addJob(cluster, "a", { ...draft, status: { ...started, active: 1, ready: 1, ...draft.status } });
  addPod(cluster, "a", uid, { status: { containerStatuses: [running] } });
  await using live = await LiveEvaluation.start(cluster);
  const count = live.countEvaluations(resources.jobs);
  cluster.objects.patch(resources.jobs, "a", { status });
  await cluster.settle();
  expect(count()).toBe(evaluations);
});

it("reports a deadline on time after an update that needed no evaluation", async () => {
  await using cluster = await EmbeddedCluster.start();
  const status = { startTime: new Date(cluster.clock.now()).toISOString(), active: 2, ready: 1 };
  const { uid } = addJob(cluster, "a", { spec: { parallelism: 2, completions: 2, activeDeadlineSeconds: 60 }, status });
  for (const name of ["a-0", "a-1"])
    addPod(cluster, "a", uid, { metadata: { name }, status: { containerStatuses: [running] } });
  await using live = await LiveEvaluation.start(cluster);
  const count = live.countEvaluations(resources.jobs);
  cluster.objects.patch(resources.jobs, "a", { status: { ready: 2 } });
  await cluster.settle({ advance: 59_000 });
  expect([count(), live.states()]).toEqual([0, []]);
  await cluster.settle({ advance: 2_000 });
  expect(live.list().map(({ check }) => check)).toEqual(["deadline-ignored"]);
});
