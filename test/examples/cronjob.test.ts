import { readFileSync } from "node:fs";
import { Manager, resources } from "stalewatch";
import { EmbeddedCluster, type PodOutcome, simulateJobs, VirtualClock } from "stalewatch/testing";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { cronJobController } from "../../examples/cronjob/controller.ts";
import { type CronJob, cronJobs } from "../../examples/cronjob/cronjob.ts";

const sample = parse(readFileSync("examples/cronjob/sample.yaml", "utf8")) as CronJob;
const KEY = "default/clock";

async function start(spec: Partial<CronJob["spec"]>, outcome: PodOutcome = { end: "runs-on" }) {
  const clock = new VirtualClock();
  const startSeconds = clock.now() / 1_000;
  const cluster = await EmbeddedCluster.start({ clock });
  cluster.register({ ...cronJobs, subresources: ["status"] });
  simulateJobs(cluster, { outcome: () => outcome });
  const errors: string[] = [];
  const error = (_: string, fields?: object) => void errors.push(Object.values(fields ?? {}).join(" "));
  const log = { debug() {}, info() {}, warn() {}, error };
  const manager = new Manager({ controllers: [cronJobController()], cluster: cluster.connect(), env: { clock, log } });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  onTestFinished(async () => {
    stop.abort();
    await cluster.settle();
    await running;
    await cluster[Symbol.asyncDispose]();
  });
  cluster.objects.create(cronJobs, { metadata: { name: "clock" }, spec: { ...sample.spec, ...spec } });
  await cluster.settle();
  /** Returns the minutes for which the existing Jobs were scheduled. */
  const runsAfter = async (seconds: number): Promise<number[]> => {
    await cluster.settle({ advance: seconds * 1_000 });
    return cluster.objects
      .list(resources.jobs)
      .map(({ metadata }) => (Number(metadata.name.split("-")[1]) - startSeconds) / 60);
  };
  return { cluster, errors, runsAfter };
}

test("creates a Job from the template on time, and reports it", async () => {
  const { cluster, runsAfter } = await start({}, { end: "succeeds", afterMs: 10_000 });
  expect([await runsAfter(59), await runsAfter(2)]).toEqual([[], [1]]);
  const [job] = cluster.objects.list(resources.jobs);
  expect(job).toMatchObject(sample.spec.jobTemplate);
  expect(cluster.objects.get(cronJobs, KEY)?.status?.active).toMatchObject([{ uid: job?.metadata.uid }]);
  await runsAfter(30);
  expect(cluster.objects.get(cronJobs, KEY)?.status).toEqual({
    active: [],
    lastScheduleTime: "2026-01-01T00:01:00.000Z",
  });
});

test.each([
  ["Allow", [1, 2, 3]],
  ["Forbid", [1]],
  ["Replace", [3]],
] as const)("%s leaves the runs %j, also with a stale cache", async (concurrencyPolicy, runs) => {
  const { cluster, errors, runsAfter } = await start({ concurrencyPolicy });
  cluster.faults.delay(resources.jobs, 10_000);
  await runsAfter(61);
  cluster.objects.patch(cronJobs, KEY, { metadata: { labels: { touched: "yes" } } });
  expect(await runsAfter(140)).toEqual(runs);
  expect(errors).toEqual([]);
});

test.each([
  ["succeeds", [2, 3]],
  ["fails", []],
] as const)("limits the history if each Job %s", async (end, runs) => {
  const { runsAfter } = await start(
    { successfulJobsHistoryLimit: 2, failedJobsHistoryLimit: 0 },
    { end, afterMs: 1_000 },
  );
  expect(await runsAfter(210)).toEqual(runs);
});

test.each([
  [600, [2]],
  [20, []],
])("resumed with a deadline of %i s, starts the runs %j", async (startingDeadlineSeconds, runs) => {
  const { cluster, runsAfter } = await start({ suspend: true, startingDeadlineSeconds });
  expect(await runsAfter(150)).toEqual([]);
  cluster.objects.patch(cronJobs, KEY, { spec: { suspend: false } });
  expect([await runsAfter(1), await runsAfter(30)]).toEqual([runs, [...runs, 3]]);
});

test.each([
  ["is invalid", { spec: { schedule: "often" } }],
  ["were missed", { spec: { startingDeadlineSeconds: null }, status: { lastScheduleTime: "2025-01-01T00:00:00Z" } }],
])("logs '%s' once, and continues after a fix", async (message, patch) => {
  const { cluster, errors, runsAfter } = await start({});
  await runsAfter(1);
  cluster.objects.patch(cronJobs, KEY, patch);
  expect(await runsAfter(70)).toEqual([]);
  expect(errors).toEqual([expect.stringContaining(message)]);
  cluster.objects.patch(cronJobs, KEY, { spec: sample.spec });
  expect(await runsAfter(1)).toEqual([1]);
});
