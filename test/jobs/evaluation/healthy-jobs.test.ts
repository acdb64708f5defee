import { expect, it, vi } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";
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

/** Returns the requests that only `more` has made. */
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
