import { type Arbitrary, array, assert, property, constantFrom, integer, oneof, record } from "fast-check";
import { expect, test } from "vitest";
import { hasEvaluatedFirstLists, isEvaluatingFirstLists } from "../../../src/jobs/evaluation/namespace-evaluators.ts";
import { lookupResources } from "../../../src/cluster/objects/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { iso } from "../cronjobs/scene.ts";
import { JobLives, type Move, moves, TICK_MS } from "../job-lives.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";

const running = { name: "main", ready: true, state: { running: { startedAt: "2026-01-01T00:00:00Z" } } };

const now = ({ clock }: EmbeddedCluster): string => iso(clock.now());

function finish(cluster: EmbeddedCluster, name: string, type: string): void {
  const conditions = [{ type, status: "True", lastTransitionTime: now(cluster) }];
  cluster.objects.patch(resources.jobs, name, { status: { active: 0, ready: 0, conditions } });
}

/** What can happen to a run of a CronJob that has started without a problem. */
const changes: Record<string, (cluster: EmbeddedCluster, run: string) => unknown> = {
  "more ready": ({ objects }, run) => objects.patch(resources.jobs, run, { status: { ready: 2 } }),
  "none ready": ({ objects }, run) => objects.patch(resources.jobs, run, { status: { ready: 0 } }),
  "gets a deadline": ({ objects }, run) => objects.patch(resources.jobs, run, { spec: { activeDeadlineSeconds: 400 } }),
  "gets a TTL": ({ objects }, run) => objects.patch(resources.jobs, run, { spec: { ttlSecondsAfterFinished: 200 } }),
  "is suspended": ({ objects }, run) => objects.patch(resources.jobs, run, { spec: { suspend: true } }),
  succeeds: (cluster, run) => finish(cluster, run, "Complete"),
  fails: (cluster, run) => finish(cluster, run, "Failed"),
  "is deleted": ({ objects }, run) => objects.delete(resources.jobs, run),
  "has an unready pod": ({ objects }, run) =>
    objects.patch(resources.pods, `${run}-x`, { status: { containerStatuses: [{ ...running, ready: false }] } }),
  "has a finished pod": ({ objects }, run) =>
    objects.patch(resources.pods, `${run}-x`, { status: { phase: "Succeeded" } }),
  "leaves the status": ({ objects }) => objects.patch(resources.cronJobs, "export", { status: { active: null } }),
};

interface RunChange {
  readonly afterTicks: number;
  readonly run: string;
  readonly change: string;
}

const runChanges: Arbitrary<RunChange> = record({
  afterTicks: oneof(constantFrom(0), integer({ min: 1, max: 4 })),
  run: constantFrom("export-a", "export-b"),
  change: constantFrom(...Object.keys(changes)),
});

/** Starts the run if it does not exist, and changes it otherwise. */
function changeRun(cluster: EmbeddedCluster, { run, change }: RunChange): void {
  const { objects } = cluster;
  if (objects.get(resources.jobs, run) && objects.get(resources.pods, `${run}-x`))
    return void changes[change]?.(cluster, run);
  const { name = "", uid: ownerUid } = objects.get(resources.cronJobs, "export")?.metadata ?? {};
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid: ownerUid, controller: true }];
  const status = { startTime: now(cluster), active: 1, ready: 1 };
  const { uid } = addJob(cluster, run, { metadata: { ownerReferences }, status });
  addPod(cluster, run, uid, { status: { containerStatuses: [running] } });
  const active = [{ kind: "Job", name: run, namespace: "default", uid }];
  objects.patch(resources.cronJobs, name, { status: { lastScheduleTime: now(cluster), active } });
}

/** Returns the checks that have found something. */
async function expectSameFindings(story: readonly (Move | RunChange)[]): Promise<readonly string[]> {
  await using cluster = await EmbeddedCluster.start();
  const spec = { schedule: "*/10 * * * *", concurrencyPolicy: "Forbid" };
  cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec });
  await using live = await LiveEvaluation.start(cluster);
  await using full = await LiveEvaluation.start(cluster);
  const lives = new JobLives(cluster);
  const found: string[] = [];
  const compare = async (): Promise<void> => {
    full.reconcileAll();
    await cluster.settle();
    expect(live.list()).toEqual(full.list());
    found.push(...live.list().map(({ check }) => check));
  };
  for (const step of story) {
    for (let tick = 0; tick < Math.min(4, step.afterTicks); tick += 1) {
      await cluster.settle({ advance: TICK_MS });
      await compare();
    }
    if ("run" in step) changeRun(cluster, step);
    else lives.take(step);
    await cluster.settle();
    await compare();
  }
  return found;
}

test.each([
  ["Jobs on their way", moves],
  ["runs of a CronJob", array(runChanges, { minLength: 20, maxLength: 30 })],
])("the findings about %s are those of a full evaluation after every event", async (_, stories) => {
  const found = new Set<string>();
  await assert(
    property<[readonly (Move | RunChange)[]]>(stories, async (story) => {
      for (const check of await expectSameFindings(story)) found.add(check);
    }),
    { numRuns: trials({ quick: 3, full: 300 }) },
  );
  expect(found.size).toBeGreaterThan(4);
});

test("only an object that looks wrong is reconciled", async () => {
  await using cluster = await EmbeddedCluster.start();
  await using live = await LiveEvaluation.start(cluster);
  const status = { startTime: now(cluster), active: 1, ready: 1 };
  const { uid } = addJob(cluster, "a", { spec: { activeDeadlineSeconds: 60 }, status });
  addPod(cluster, "a", uid, { status: { containerStatuses: [running] } });
  await cluster.settle({ advance: 59_000 });
  expect([live.reconciles("jobs"), live.states()]).toEqual([0, []]);
  await cluster.settle({ advance: 180_000 });
  expect([live.reconciles("jobs"), live.states()]).toEqual([1, ["a deadline-ignored stuck critical"]]);
});

test("healthy Jobs that arrive later do not count as a first list that waits", async () => {
  await using cluster = await EmbeddedCluster.start();
  await using live = await LiveEvaluation.start(cluster);
  const status = { conditions: [{ type: "Complete", status: "True" }] };
  for (const name of ["a", "b", "c", "d"]) addJob(cluster, name, { status });
  await cluster.settle({ advance: 1_000 });
  const evaluator = { group: live.manager, evaluation: live.evaluation };
  expect(hasEvaluatedFirstLists(evaluator)).toBe(true);
  live.reconcileAll();
  expect(isEvaluatingFirstLists(evaluator)).toBe(false);
});

test.each([
  ["can", ["a no-pods"]],
  ["cannot", []],
])("a change of a Workload evaluates its Job only if pods can be listed: they %s", async (can, findings) => {
  await using cluster = await EmbeddedCluster.start();
  cluster.register(lookupResources.workloads);
  if (can === "cannot") cluster.forbid({ resource: "pods" });
  const { uid } = addJob(cluster, "a", { status: { startTime: now(cluster) } });
  await using live = await LiveEvaluation.start(cluster);
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "a", uid, controller: true }];
  cluster.objects.create(lookupResources.workloads, { metadata: { name: "job-a", ownerReferences }, spec: {} });
  await cluster.settle({ advance: 600_000 });
  expect(live.list().map(({ object, check }) => `${object.name} ${check}`)).toEqual(findings);
});
