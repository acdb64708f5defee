import { describe, expect, it } from "vitest";
import type { CronJobsReport } from "../../../src/jobs/cronjobs/index.ts";
import { jsonList, type WireObject } from "../../cluster/sources/files.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { runCommand } from "../run-command.ts";
import { serve } from "../serve.ts";

const AT = "2026-01-09T10:30:00Z";

function wireCronJob(name: string, spec: object = {}, status: object = {}): WireObject {
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name, namespace: "shop", uid: `uid-of-${name}`, creationTimestamp: "2026-01-01T00:00:00Z" },
    spec: { schedule: "0 * * * *", concurrencyPolicy: "Allow", suspend: false, ...spec },
    status: { lastScheduleTime: "2026-01-09T10:00:00Z", ...status },
  };
}

/** A run that started at this time, and ran for these minutes. */
function wireRun(cronJob: string, startTime: string, type: "Complete" | "Failed", minutes = 5): WireObject {
  const end = `${new Date(Date.parse(startTime) + minutes * 60_000).toISOString().slice(0, 19)}Z`;
  const reason = type === "Failed" ? { reason: "DeadlineExceeded" } : {};
  const name = `${cronJob}-${Date.parse(startTime) / 60_000}`;
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: cronJob, uid: `uid-of-${cronJob}`, controller: true };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name,
      namespace: "shop",
      uid: `uid-of-${name}`,
      creationTimestamp: startTime,
      ownerReferences: [owner],
    },
    spec: {},
    status: {
      startTime,
      conditions: [{ type, status: "True", lastTransitionTime: end, ...reason }],
      ...(type === "Complete" ? { completionTime: end } : {}),
    },
  };
}

function run(argv: readonly string[], stdin: string) {
  return runCommand([...argv, "-f", "-", "--at", AT], memoryTerminal({}, stdin));
}

async function cronJobsOf(...objects: readonly WireObject[]): Promise<CronJobsReport["cronJobs"]> {
  const { out } = await run(["cronjobs", "-o", "json"], jsonList(objects));
  return (JSON.parse(out) as CronJobsReport).cronJobs;
}

describe("stalewatch cronjobs -f", () => {
  it.each([
    [29, "1m"],
    [30, "0s"],
  ])("prints the age of a run that ended at minute %i as %s", async (minutes, age) => {
    const dump = jsonList([wireCronJob("export"), wireRun("export", "2026-01-09T10:00:00Z", "Complete", minutes)]);
    const { out } = await run(["cronjobs", "--no-headers"], dump);
    expect(out.split(/ +/).slice(3, 5)).toEqual(["1/1", age]);
  });

  it("prints the age of a Job that has just failed as 0s", async () => {
    const dump = jsonList([
      wireCronJob("export", {}, { lastSuccessfulTime: "2026-01-09T09:05:00Z" }),
      wireRun("export", "2026-01-09T10:00:00Z", "Failed", 30),
    ]);
    const { out } = await run(["jobs", "--no-headers"], dump);
    expect(out).toMatch(/ 0s +job-failed /);
  });

  it.each([
    ["09", ["1/2"], 1],
    ["06", ["1/5", "4 failed"], 4],
  ])("counts the failures since a success at %s:00, although only the last Job is kept", async (hour, cells, count) => {
    const objects = [
      wireCronJob("export", { failedJobsHistoryLimit: 1 }, { lastSuccessfulTime: `2026-01-09T${hour}:05:00Z` }),
      wireRun("export", `2026-01-09T${hour}:00:00Z`, "Complete"),
      wireRun("export", "2026-01-09T10:00:00Z", "Failed"),
    ];
    const { out } = await run(["cronjobs", "--no-headers"], jsonList(objects));
    expect(out.match(/\d+\/\d+|\d+ failed/g)).toEqual(cells);
    expect(await cronJobsOf(...objects)).toMatchObject([{ state: "failed", failedInARow: count }]);
  });

  describe("with a success at 06:00 and a failure at 10:00", () => {
    const succeeded = (hour: number) => wireRun("export", `2026-01-09T0${hour}:00:00Z`, "Complete");
    const failed = wireRun("export", "2026-01-09T10:00:00Z", "Failed", 20);
    const status = { lastSuccessfulTime: "2026-01-09T06:05:00Z" };
    const roomy = { failedJobsHistoryLimit: 2 };
    const withTtl = { ...roomy, jobTemplate: { spec: { ttlSecondsAfterFinished: 3_600 } } };

    it.each<[number, string, object, readonly WireObject[], number?]>([
      [4, "the history is full", {}, []],
      [1, "the history has room", roomy, []],
      [1, "the history has an older failure", roomy, [wireRun("export", "2026-01-09T05:00:00Z", "Failed")]],
      [4, "the history has the failure before", roomy, [wireRun("export", "2026-01-09T09:00:00Z", "Failed")]],
      [4, "a TTL deletes Jobs", withTtl, []],
      [1, "the TTL has spared an older Job", withTtl, [succeeded(6)]],
      [4, "runs replace each other", { ...roomy, concurrencyPolicy: "Replace" }, []],
      [1, "the successes show another schedule", {}, [2, 4, 6].map(succeeded)],
      [4, "two successes fit the schedule", {}, [3, 4, 6].map(succeeded)],
      [4, "the schedule has never changed", {}, [2, 4, 6].map(succeeded), 1],
      [16, "runs may overlap", { schedule: "*/15 * * * *" }, []],
      [2, "a run blocks the next", { schedule: "*/15 * * * *", concurrencyPolicy: "Forbid" }, []],
      [4, "a run ends before the next", { concurrencyPolicy: "Forbid" }, []],
    ])("has a streak of %i if %s", async (failedInARow, _, spec, runs, generation = 2) => {
      const cronJob = wireCronJob("export", spec, status);
      const metadata = { ...cronJob.metadata, generation };
      expect(await cronJobsOf({ ...cronJob, metadata }, ...runs, failed)).toMatchObject([{ failedInARow }]);
    });
  });

  it("prints a table, the most urgent CronJob first", async () => {
    const dump = jsonList([
      wireCronJob("backup", { suspend: true }),
      wireCronJob("export", { schedule: "0 2 * * *" }, { lastScheduleTime: "2026-01-09T02:00:00Z" }),
      wireRun("export", "2026-01-08T02:00:00Z", "Complete", 10),
      wireRun("export", "2026-01-09T02:00:00Z", "Failed"),
      wireCronJob("index"),
      wireRun("index", "2026-01-09T09:00:00Z", "Complete"),
      wireRun("index", "2026-01-09T10:00:00Z", "Complete"),
      wireCronJob("report", {}, { lastScheduleTime: "2026-01-09T07:00:00Z" }),
    ]);
    const { code, out } = await run(["cronjobs"], dump);
    expect(code).toBe(0);
    expect(out).toMatchInlineSnapshot(`
      "NAMESPACE   NAME     STATUS      RUNS   LAST SUCCESS   TAKES    NEXT
      shop        report   missed 3    0/0    <none>         <none>   30m
      shop        export   failed      1/2    1d8h           10m      15h30m
      shop        index    succeeded   2/2    25m            5m       30m
      shop        backup   suspended   0/0    <none>         <none>   <none>

      RUNS: successful/finished, out of the last 10.
      Runs before 2026-01-09T10:30:00Z aren't counted if their Job was deleted, unless they are part of a failure streak.
      2 of 4 CronJobs need attention. To see what is wrong, use stalewatch jobs.
      "
    `);
    expect((await run(["cronjobs", "-n", "other"], dump)).out).toBe("No CronJobs found in namespace other.\n");
  });

  it("prints the runs and times of a CronJob", async () => {
    const [cronJob] = await cronJobsOf(
      wireCronJob(
        "export",
        { timeZone: "Europe/Berlin", schedule: "0 2 * * *" },
        { lastScheduleTime: "2026-01-09T01:00:00Z" },
      ),
      wireRun("export", "2026-01-09T01:00:00Z", "Failed"),
      wireRun("export", "2026-01-08T01:00:00Z", "Complete", 20),
      wireRun("export", "2026-01-07T01:00:00Z", "Complete", 10),
      wireRun("export", "2026-01-06T01:00:00Z", "Complete", 15),
    );
    expect(cronJob).toMatchObject({
      state: "failed",
      timeZone: "Europe/Berlin",
      lastScheduleAt: "2026-01-09T01:00:00Z",
      lastSuccessAt: "2026-01-08T01:20:00Z",
      nextRunAt: "2026-01-10T01:00:00Z",
      missedRuns: 0,
      usualDurationSeconds: 900,
    });
    expect(cronJob?.runs).toHaveLength(4);
    expect(cronJob?.runs[0]).toEqual({
      job: "export-29465340",
      result: "failed",
      reason: "DeadlineExceeded",
      manual: false,
      createdAt: "2026-01-09T01:00:00Z",
      startedAt: "2026-01-09T01:00:00Z",
      finishedAt: "2026-01-09T01:05:00Z",
      durationSeconds: 300,
    });
  });

  const old = { lastScheduleTime: "2026-01-09T07:00:00Z" };
  it.each([
    ["a run has not started", {}, old, { state: "missed", missedRuns: 3, nextRunAt: "2026-01-09T11:00:00Z" }],
    ["the last run has started", {}, {}, { state: "waiting", missedRuns: 0 }],
    ["it is suspended", { suspend: true }, old, { state: "suspended", missedRuns: 0, nextRunAt: null }],
    ["the controller has skipped old runs", { startingDeadlineSeconds: 60 }, old, { state: "waiting", missedRuns: 0 }],
    [
      "the starting deadline has not passed",
      { startingDeadlineSeconds: 3_600 },
      old,
      { state: "missed", missedRuns: 3 },
    ],
    ["the schedule is invalid", { schedule: "61 * * * *" }, old, { state: "invalid", missedRuns: 0, nextRunAt: null }],
    [
      "the time zone is invalid",
      { timeZone: "Mars" },
      {},
      { state: "invalid", message: 'there is no time zone "Mars"' },
    ],
    ["no date matches", { schedule: "0 0 30 2 *" }, {}, { state: "invalid", nextRunAt: null }],
    ["it missed more than 100 runs", { schedule: "* * * * *" }, old, { state: "missed", missedRuns: 100 }],
  ])("considers that %s", async (_, spec, status, expected) => {
    expect(await cronJobsOf(wireCronJob("export", spec, status))).toMatchObject([expected]);
  });

  it("counts the success of a manual run", async () => {
    const failed = [wireCronJob("export"), wireRun("export", "2026-01-09T10:00:00Z", "Failed")];
    const manual = wireRun("export", "2026-01-09T10:10:00Z", "Complete");
    manual.metadata["annotations"] = { "cronjob.kubernetes.io/instantiate": "manual" };
    expect(await cronJobsOf(...failed)).toMatchObject([{ state: "failed", lastSuccessAt: null }]);
    expect(await cronJobsOf(...failed, manual)).toMatchObject([
      { state: "succeeded", lastSuccessAt: "2026-01-09T10:15:00Z", runs: [{ manual: true }, { manual: false }] },
    ]);
  });

  it("escapes control characters", async () => {
    const evil = wireCronJob("evil", { timeZone: "\u001b[31m" });
    evil.metadata["name"] = "\u001b[2Jx";
    for (const output of ["table", "json", "yaml"]) {
      const { out } = await run(["cronjobs", "-o", output], jsonList([evil]));
      expect(out).toContain("[2Jx");
      expect(out).not.toContain("\u001b");
    }
  });
});

describe("--cron-time-zone", () => {
  // The run at 09:00 UTC fits Shanghai, where the next one is tomorrow.
  const dump = jsonList([
    wireCronJob("export", { schedule: "0 9-17 * * *" }, { lastScheduleTime: "2026-01-09T09:00:00Z" }),
  ]);

  it.each([
    ["jobs", "UTC", "run-overdue"],
    ["jobs", "Asia/Shanghai", "Cannot determine whether Jobs are stuck. Not read: jobs.batch."],
    ["cronjobs", "UTC", "missed 1"],
    ["cronjobs", "Asia/Shanghai", "14h30m"],
  ])("sets the zone of %s to %s", async (command, zone, expected) => {
    expect((await run([command, "--cron-time-zone", zone], dump)).out).toContain(expected);
  });

  it("rejects an unknown zone", async () => {
    const { code, err } = await run(["jobs", "--cron-time-zone", "+08:00"], dump);
    expect(code).toBe(2);
    expect(err).toContain("use a name such as Europe/Berlin or UTC");
  });
});

describe("stalewatch jobs -f", () => {
  // With a starting deadline, the controller waits for the next run. Otherwise, it starts one immediately.
  it.each([
    [
      "a CronJob that was just resumed",
      { startingDeadlineSeconds: 60 },
      "Cannot determine whether Jobs are stuck. Not read: jobs.batch.",
    ],
    ["a CronJob that does not start", {}, "run-overdue"],
  ])("recognizes %s", async (_, spec, expected) => {
    const cronJob = wireCronJob("export", spec, { lastScheduleTime: "2026-01-02T10:00:00Z" });
    expect((await run(["jobs"], jsonList([cronJob]))).out).toContain(expected);
  });
});

it("counts the runs of a CronJob of batch/v1beta1", async () => {
  const job = wireRun("export", "2026-01-09T10:00:00Z", "Complete");
  const old = JSON.stringify(job).replace('"batch/v1","kind":"CronJob"', '"batch/v1beta1","kind":"CronJob"');
  expect(old).toContain("v1beta1");
  const cronJobs = await cronJobsOf(
    { ...wireCronJob("export"), apiVersion: "batch/v1beta1" },
    JSON.parse(old) as WireObject,
  );
  expect(cronJobs).toMatchObject([{ runs: [{ result: "succeeded" }] }]);
});

it.each([
  ["2026-01-05T02:05:00Z", 10],
  ["2026-01-09T02:05:00Z", 0],
])("jobs and cronjobs agree about a required success, if the last one was at %s", async (lastSuccessfulTime, code) => {
  const cronJob = wireCronJob("backup", { suspend: true }, { lastSuccessfulTime });
  const metadata = { ...cronJob.metadata, annotations: { "stalewatch.dev/succeed-within": "26h" } };
  const dump = jsonList([{ ...cronJob, metadata }, wireRun("other", "2026-01-09T10:00:00Z", "Complete")]);
  for (const command of ["jobs", "cronjobs"]) expect((await run([command, "--exit-code"], dump)).code).toBe(code);
});

it("doesn't call a CronJob stuck for a long run that may be healthy", async () => {
  const startTime = "2026-01-05T00:00:00Z";
  const job = { ...wireRun("train", startTime, "Complete"), status: { startTime, active: 1, ready: 1 } };
  const { name, namespace, uid } = job.metadata;
  const owner = { apiVersion: "batch/v1", kind: "Job", name, uid, controller: true };
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "train-x", namespace, uid: "pod", creationTimestamp: startTime, ownerReferences: [owner] },
    spec: { nodeName: "node-1", containers: [{ name: "main" }] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  };
  const status = { lastScheduleTime: startTime, active: [{ name, namespace, uid }] };
  const objects = [wireCronJob("train", { schedule: "0 0 5 * *" }, status), job, pod];
  const { findings } = JSON.parse((await run(["jobs", "-o", "json"], jsonList(objects))).out);
  expect(findings).toContainEqual(expect.objectContaining({ reason: "RunsLong", state: "stuck" }));
  expect((await cronJobsOf(...objects))[0]?.stuckRuns).toBeUndefined();
});

describe("a sidecar's report", () => {
  it.each([
    { conclusion: "problem", problem: undefined, name: "b", code: 1 },
    { conclusion: "problem", problem: "job-failed", name: "a", code: 10 },
    { conclusion: "problem", problem: "job-failed", name: "b", code: 0 },
    { conclusion: "fine", problem: undefined, name: "a", code: 0 },
  ])("of $conclusion, in which a has $problem, makes $name exit with $code", async (each) => {
    const { conclusion, problem, name, code } = each;
    const cronJobs = [
      { namespace: "shop", name: "a", problem },
      { namespace: "shop", name: "b" },
    ].map((one) => ({ ...one, state: "waiting", schedule: "@daily", missedRuns: 0, failedInARow: null, runs: [] }));
    const url = await serve((_, response) =>
      response.end(JSON.stringify({ at: AT, conclusion, cronJobs, unread: [] })),
    );
    const result = await runCommand(["cronjobs", name, "--sidecar", url, "--exit-code", "-o", "json"]);
    expect(result.code, result.err).toBe(code);
    expect(result.err.includes("upgrade the sidecar")).toBe(code === 1);
  });
});
