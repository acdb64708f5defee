import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { fileReports } from "../../../src/reports/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { jobsInCluster } from "../../reports/reports.ts";
import { iso } from "./scene.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const BLAMED = "critical CronJob controller";

function alertsIn({ findings }: JobsReport): string[] {
  return findings
    .filter(({ state }) => state === "stuck")
    .map(({ severity, cause = "" }) => `${severity} ${cause}`.trim());
}

// The embedded cluster has no CronJob controller, so it starts no run.
describe("in a cluster", () => {
  let cluster: EmbeddedCluster;
  let midnight: number;
  let client: KubeClient;

  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
    midnight = Math.ceil(cluster.clock.now() / DAY) * DAY;
    await advanceTo(2 * HOUR);
    await addCronJob("report", "0 2 * * *");
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  function advanceTo(ms: number): Promise<unknown> {
    return cluster.settle({ advance: midnight + ms - cluster.clock.now() });
  }

  async function addCronJob(name: string, schedule: string): Promise<void> {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } };
    const spec = { schedule, timeZone: "UTC", jobTemplate: { spec: { template } } };
    await client.create(resources.cronJobs, { metadata: { namespace: "default", name }, spec });
    const now = iso(cluster.clock.now());
    cluster.objects.patch(resources.cronJobs, name, { status: { lastScheduleTime: now, lastSuccessfulTime: now } });
  }

  async function edit(spec: object): Promise<void> {
    await client.patch(resources.cronJobs, { namespace: "default", name: "report" }, { type: "merge", body: { spec } });
  }

  async function alertsAt(ms: number, sidecar: Rig): Promise<string[]> {
    await advanceTo(ms);
    return alertsIn(await sidecar.json<JobsReport>("/api/v1/jobs"));
  }

  describe.each([
    ["another hour", { schedule: "0 3 * * *" }, DAY + 3 * HOUR],
    ["a time zone", { timeZone: "America/Bogota" }, DAY + 7 * HOUR],
    ["more runs", { schedule: "0 2,8,14 * * *" }, 14 * HOUR],
  ])("a CronJob that gets %s at 09:00", (_, spec, dueMs) => {
    it.each(["watched", "started later", "restarted with its state"])(
      "is overdue only after its next run, for a sidecar that has %s",
      async (how) => {
        const options = how === "restarted with its state" ? { stateDir: folderOf({}) } : {};
        await advanceTo(9 * HOUR - 2 * MINUTE);
        await using first = await startSidecar(cluster, options);
        if (how !== "watched") await first.stop();
        await advanceTo(9 * HOUR);
        await edit(spec);
        await using second = how === "watched" ? undefined : await startSidecar(cluster, options);
        expect(await alertsAt(9 * HOUR + 3 * MINUTE, second ?? first)).toEqual([]);
        await (second ?? first).stop();
        await advanceTo(dueMs + MINUTE);
        await using third = await startSidecar(cluster, options);
        expect(await alertsAt(dueMs + MINUTE + 50_000, third)).toEqual([]);
        expect(await alertsAt(dueMs + 2 * MINUTE + 30_000, third)).toEqual([BLAMED]);
      },
    );

    it("is not overdue in a list", async () => {
      await advanceTo(9 * HOUR);
      await edit(spec);
      const options = {
        cluster: { server: "embedded", transport: cluster.transport() },
        env: { clock: cluster.clock },
      };
      const report = jobsInCluster({ ...options, namespaces: [], timeoutMs: MINUTE, all: true });
      await cluster.settle();
      expect(alertsIn(await report)).toEqual([]);
    });
  });

  it("keeps reporting a missed run when another field is edited", async () => {
    await advanceTo(DAY + 3 * HOUR);
    await using sidecar = await startSidecar(cluster);
    expect(await alertsAt(DAY + 3 * HOUR + MINUTE, sidecar)).toEqual([BLAMED]);
    await edit({ schedule: "0 2 * * *", failedJobsHistoryLimit: 5 });
    expect(await alertsAt(DAY + 3 * HOUR + 2 * MINUTE, sidecar)).toEqual([BLAMED]);
  });

  it("stops blaming the controller once it starts a later run of another CronJob", async () => {
    await advanceTo(DAY + 3 * HOUR);
    await using sidecar = await startSidecar(cluster);
    expect(await alertsAt(DAY + 3 * HOUR + MINUTE, sidecar)).toEqual([BLAMED]);
    await addCronJob("other", "1 3 * * *");
    expect(await alertsAt(DAY + 3 * HOUR + MINUTE + 1_000, sidecar)).toEqual(["warning"]);
    await using restarted = await startSidecar(cluster);
    expect(await alertsAt(DAY + 3 * HOUR + MINUTE + 2_000, restarted)).toEqual(["warning"]);
  });
});

describe("in a dump of a CronJob that last ran on Monday at 02:00", () => {
  const monday = Date.parse("2026-01-05T00:00:00Z");

  function dumped(name: string, schedule: string, more: { generation: number; writtenMs?: number; lastMs?: number }) {
    const { generation, writtenMs, lastMs = 2 * HOUR } = more;
    const write = {
      manager: "kubectl",
      time: iso(monday + (writtenMs ?? 0)),
      fieldsV1: { "f:spec": { "f:schedule": {} } },
    };
    const identity = { name, namespace: "shop", uid: name, resourceVersion: "1", creationTimestamp: iso(monday) };
    return {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { ...identity, generation, ...(writtenMs !== undefined && { managedFields: [write] }) },
      spec: { schedule, timeZone: "UTC", jobTemplate: { spec: {} } },
      status: { lastScheduleTime: iso(monday + lastMs), lastSuccessfulTime: iso(monday + lastMs) },
    };
  }

  async function causesAt(ms: number, ...items: object[]): Promise<(string | undefined)[]> {
    const folder = folderOf({ "dump.json": JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
    const reports = await fileReports("jobs", { paths: [join(folder, "dump.json")], at: monday + ms });
    return reports.jobs({}).findings.map(({ cause }) => cause);
  }

  it.each([
    ["managedFields date the edit", "0 3 * * *", { generation: 2, writtenMs: 9 * HOUR }, DAY + 3 * HOUR],
    ["managedFields date added runs", "0 * * * *", { generation: 2, writtenMs: 9.5 * HOUR }, 10 * HOUR],
    ["the edit was before the run", "0 3 * * *", { generation: 2, writtenMs: 2.5 * HOUR }, 3 * HOUR],
    ["only the last run shows the edit", "0 3 * * *", { generation: 2 }, 2 * DAY + 3 * HOUR],
    ["the last run fits the schedule", "0 2 * * *", { generation: 2 }, DAY + 2 * HOUR],
    ["it was never edited", "0 3 * * *", { generation: 1 }, 3 * HOUR],
  ])("finds the first run that was certainly due if %s", async (_, schedule, more, dueMs) => {
    const cronJob = dumped("report", schedule, more);
    expect(await causesAt(dueMs + 2 * MINUTE - 1_000, cronJob)).toEqual([]);
    expect(await causesAt(dueMs + 2 * MINUTE, cronJob)).toEqual(["CronJob controller"]);
  });

  it.each([
    ["fits", "0 2 * * *", ["CronJob controller"]],
    ["doesn't fit", "0 3 * * *", []],
  ])("weighs a deployment ten days later if the last run %s the schedule", async (_, schedule, causes) => {
    const cronJob = dumped("report", schedule, { generation: 9, writtenMs: 10 * DAY + 9 * HOUR });
    expect(await causesAt(10 * DAY + 12 * HOUR, cronJob)).toEqual(causes);
  });

  it.each([
    ["the same time of day as the last run", "0 2 * * *", [], ["CronJob controller"]],
    ["a time of day that the edit may have added", "0 2,8 * * *", [], []],
    ["a day that the edit may have added to a weekly schedule", "0 2 * * *", [-7 * DAY], []],
    ["the same time of day as both earlier runs", "0 2 * * *", [-DAY], ["CronJob controller"]],
  ])("weighs a deployment just after a missed run at %s", async (_, schedule, earlier, causes) => {
    const writtenMs = (schedule.includes(",") ? 0 : DAY) + 8.5 * HOUR;
    const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "report", uid: "report", controller: true };
    const jobs = [0, ...earlier].map((offsetMs) => {
      const at = iso(monday + 2 * HOUR + offsetMs);
      const name = `report-${Date.parse(at) / MINUTE}`;
      return {
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: { name, namespace: "shop", uid: name, creationTimestamp: at, ownerReferences: [owner] },
        spec: {},
        status: { startTime: at, completionTime: at, conditions: [{ type: "Complete", status: "True" }] },
      };
    });
    const cronJob = dumped("report", schedule, { generation: 9, writtenMs });
    cronJob.metadata.creationTimestamp = iso(monday - 30 * DAY);
    expect(await causesAt(writtenMs + 2 * HOUR, cronJob, ...jobs)).toEqual(causes);
  });

  it.each([
    ["later", 3, undefined],
    ["earlier", 1, "CronJob controller"],
  ])("weighs the %s run of another CronJob", async (_, hour, cause) => {
    const other = dumped("weekly", `0 ${hour} * * 2`, { generation: 1, lastMs: DAY + hour * HOUR });
    expect(await causesAt(DAY + 4 * HOUR, dumped("report", "0 2 * * *", { generation: 1 }), other)).toEqual([cause]);
  });
});
