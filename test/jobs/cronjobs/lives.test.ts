import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { cronJobOrder, jobOrder } from "../../../src/checks/index.ts";
import { evaluateObject } from "../../../src/jobs/evaluation/evaluate-object.ts";
import { type Finding, needsAttention } from "../../../src/cluster/findings/index.ts";
import { CronSchedule } from "../../../src/cluster/objects/index.ts";
import { type CronJob, isFinishedJob, type Job, resources } from "../../../src/library/kube/index.ts";
import { trials } from "../../trials.ts";
import { cronJobsInDump } from "../../reports/reports.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";
import { active, cronJob, dueRun, iso, LAST_MS } from "./scene.ts";
import { cronJobTypes } from "../../../src/jobs/cronjobs/index.ts";
import { Dump } from "../../../src/cluster/sources/index.ts";

const RUNS = { numRuns: trials({ quick: 300, full: 5_000 }), seed: 1 };
const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

interface Life {
  readonly spec: CronJob["spec"];
  /** When its runs are due. */
  readonly times: readonly [number, number, number, number];
}

const lives: fc.Arbitrary<Life> = fc
  .record({
    schedule: fc.constantFrom("*/10 * * * *", "0 * * * *", "30 1 * * *", "0 3,9 * * *", "0 9-17 * * 1-5", "0 4 * * 0"),
    zone: fc.constantFrom("UTC", "Asia/Shanghai", "America/New_York", "Asia/Kolkata"),
    isZoneSet: fc.boolean(),
    day: fc.integer({ min: 0, max: 6 }),
    spec: fc.record(
      {
        concurrencyPolicy: fc.constantFrom("Allow", "Forbid", "Replace"),
        startingDeadlineSeconds: fc.constantFrom(10, 200, 100_000, 1_000_000),
        failedJobsHistoryLimit: fc.constantFrom(0, 3),
      },
      { requiredKeys: ["concurrencyPolicy"] },
    ),
  })
  .map(({ schedule, zone, isZoneSet, day, spec }) => {
    const parsed = CronSchedule.parse(schedule, zone);
    if (!("schedule" in parsed)) throw new Error(parsed.why);
    const times: number[] = [];
    while (times.length < 4) times.push(parsed.schedule.next(times.at(-1) ?? LAST_MS + day * DAY) as number);
    return { spec: { ...spec, schedule, ...(isZoneSet && { timeZone: zone }) }, times: times as [0, 0, 0, 0] };
  });

/** Makes the cluster contain the CronJob with these Jobs. Its status lists the runs in `listed`. */
function show(cluster: TestCluster, { spec, times }: Life, jobs: readonly Job[], listed: readonly Job[]): void {
  const success = listed.findLast(({ status }) => status.completionTime)?.status.completionTime;
  const object = cronJob({
    metadata: { generation: 1, creationTimestamp: iso(times[0] - MINUTE) },
    spec,
    status: {
      ...active(...listed.filter((job) => !isFinishedJob(job)).map(({ metadata }) => metadata.name)),
      lastScheduleTime: listed.at(-1)?.metadata.creationTimestamp ?? "",
      ...(success && { lastSuccessfulTime: success }),
    },
  });
  cluster.set(resources.cronJobs, object);
  for (const job of jobs) cluster.set(resources.jobs, job);
}

/** Running Jobs have no pods here, so they are not evaluated. */
function findingsIn(cluster: TestCluster, now: number): readonly Finding[] {
  const { cronJobs, jobs } = resources;
  const finished = [...cluster.list(jobs)].filter(isFinishedJob);
  const evaluations = [
    ...Array.from(cluster.list(cronJobs), (object) => {
      return evaluateObject({ resource: cronJobs, object, order: cronJobOrder }, cluster, now);
    }),
    ...finished.map((object) => evaluateObject({ resource: jobs, object, order: jobOrder }, cluster, now)),
  ];
  return evaluations.flatMap(({ finding }) => finding ?? []).filter(needsAttention);
}

describe("the life of a CronJob", () => {
  it("has a warning a day after it freezes at a step that Kubernetes owes, and none before that step", async () => {
    const steps = fc.constantFrom("create the Job", "list it as active", "see it finish");
    await fc.assert(
      fc.property(lives, steps, fc.boolean(), (life, step, isWatched) => {
        const dueMs = life.times[3];
        const earlier = life.times.slice(0, 3).map((ms) => dueRun(ms, "Complete"));
        const watched = new TestCluster();
        show(watched, life, earlier, earlier);
        expect(findingsIn(watched, life.times[2] + 6 * MINUTE)).toEqual([]);
        expect(findingsIn(watched, dueMs)).toEqual([]);
        const cluster = isWatched ? watched : new TestCluster();
        const running = dueRun(dueMs, "running");
        if (step === "create the Job") show(cluster, life, earlier, earlier);
        if (step === "list it as active") show(cluster, life, [...earlier, running], earlier);
        if (step === "see it finish")
          show(cluster, life, [...earlier, dueRun(dueMs, "Complete")], [...earlier, running]);
        const frozenMs = step === "see it finish" ? dueMs + 5 * MINUTE : dueMs;
        // On a Friday, the runs may fit a zone in which the weekend has begun. That explanation is the harmless one.
        const mayBeWeekend = life.spec.timeZone === undefined && life.spec.schedule?.endsWith("1-5");
        const days = mayBeWeekend && step === "create the Job" && new Date(dueMs).getUTCDay() === 5 ? 4 : 1;
        expect(findingsIn(cluster, frozenMs + days * DAY).map(({ severity }) => severity)).toEqual([
          expect.stringMatching(/warning|critical/),
        ]);
      }),
      RUNS,
    );
  });

  it("is a problem in cronjobs if and only if it is one in jobs", async () => {
    const fates = fc.array(
      fc.record({ result: fc.constantFrom("Complete", "Failed", "running"), isKept: fc.boolean() }),
      { minLength: 1, maxLength: 4 },
    );
    const minutes = fc.oneof(fc.integer({ min: 5, max: 70 }), fc.integer({ min: 5, max: 3_000 }));
    await fc.assert(
      fc.property(lives, fates, minutes, (life, runs, later) => {
        const listed = runs.map(({ result }, index) => dueRun(life.times[index] as number, result));
        const kept = listed.filter((job, index) => !isFinishedJob(job) || runs[index]?.isKept);
        const cluster = new TestCluster();
        show(cluster, life, kept, listed);
        const now = (life.times[runs.length - 1] as number) + later * MINUTE;
        const checks = findingsIn(cluster, now).map(({ check }) => check);
        const dump = new Dump(now, { at: now });
        for (const type of cronJobTypes) for (const object of cluster.list(type)) dump.snapshot.set(type, object);
        const [status] = cronJobsInDump(dump, {}).cronJobs;
        const isMissed = checks.includes("run-overdue") || checks.includes("run-blocked");
        // The dump has no pods, so a run that lasts is stuck, unless the dump has a later success.
        const lastSuccess = runs.findLastIndex(({ result, isKept }) => result === "Complete" && isKept);
        const isStuck = listed.findIndex(({ metadata }) => metadata.name === status?.stuckRuns?.job) > lastSuccess;
        const otherwise = isStuck ? /stuck/ : /running|waiting|succeeded/;
        const expected = isMissed ? /missed/ : checks.length > 0 ? /failed/ : otherwise;
        expect(status?.state).toMatch(expected);
      }),
      RUNS,
    );
  });
});
