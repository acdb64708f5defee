// What the sidecar exports for the alert rules. workload-stories.test.ts plays whole stories through those rules.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { lookupResources } from "../../../src/cluster/objects/index.ts";
import type { SidecarOptions } from "../../../src/sidecar/index.ts";
import { type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";
import { type Labels, parseLabels } from "../../alerting/evaluate.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { createJob, type Limits, MINUTE } from "../../sidecar/stories/workloads.ts";

const FAST_PULL = [{ check: "image-pull", ages: { warningMs: 2 * MINUTE } }];
const EVERY_FAILURE = { thresholds: [...FAST_PULL, { check: "job-failed", ages: { warningMs: 0 } }] };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  simulateJobs(cluster);
});
afterEach(() => cluster[Symbol.asyncDispose]());

function start(options: Partial<SidecarOptions> = {}): Promise<Rig> {
  return startSidecar(cluster, { probeIntervalMs: 0, thresholds: FAST_PULL, ...options });
}

async function run(
  outcome: string,
  seconds: number,
  limits: Limits = {},
  metadata: Partial<ObjectMeta> = {},
): Promise<void> {
  const annotations = { [OUTCOME_ANNOTATION]: outcome, ...metadata.annotations };
  createJob(cluster, { name: "migrate", ...metadata, annotations }, { backoffLimit: 0, ...limits });
  await wait(seconds);
}

function runAs(suffix: string, outcome: string, seconds: number): Promise<void> {
  return run(outcome, seconds, {}, { name: `task-${suffix}`, generateName: "task-" });
}

async function remove(namespace = "default"): Promise<void> {
  cluster.objects.delete(resources.jobs, { namespace, name: "migrate" });
  await wait(1);
}

async function rerun(name: string, outcome: string, seconds = 30): Promise<void> {
  if (cluster.objects.list(resources.jobs).some(({ metadata }) => metadata.name === name))
    cluster.objects.delete(resources.jobs, name, { propagationPolicy: "Background" });
  await wait(1);
  await run(outcome, seconds, {}, { name });
}

async function wait(seconds: number): Promise<void> {
  await cluster.settle({ advance: seconds * 1_000 });
}

async function seriesOf(sidecar: Rig, name: string): Promise<Labels[]> {
  const lines = (await sidecar.get("metrics", "/metrics")).body.split("\n");
  return lines
    .filter((line) => line.startsWith(`stalewatch_finding_alert_${name}`))
    .toSorted()
    .map(parseLabels);
}

/** Returns the alerts that no other covers. */
async function alertsOf(sidecar: Rig): Promise<string[]> {
  const series = await seriesOf(sidecar, "since");
  return series.filter(({ covered_by }) => !covered_by).map(({ alert, check }) => `${alert} ${check}`);
}

/** Returns for each alert that no other covers whether the rules count it as old. */
async function areOld(sidecar: Rig): Promise<boolean[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  const installed = Number(/^stalewatch_installed_timestamp_seconds (.+)/m.exec(body)?.[1]);
  const times = body.matchAll(/^stalewatch_finding_alert_since.*covered_by="".* (\d+)$/gm);
  return Array.from(times, ([, since]) => Number(since) < installed);
}

const FAILED = "StalewatchJobFailed job-failed";
const STUCK = "StalewatchJobStuck image-pull";

describe("a failed Job that is deleted", () => {
  it.each([
    ["at once, as by Helm", 5, [FAILED]],
    ["a minute later, as by a person", 60, []],
  ])("%s", async (_, seconds, expected) => {
    await using sidecar = await start();
    await run("fails 1s", seconds);
    await remove();
    expect(await alertsOf(sidecar)).toEqual(expected);
    const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    const kept = { message: "Container main exited with code 1", deletedBy: "program" };
    expect(findings).toMatchObject(expected.map(() => kept));
  });

  it.each([
    ["is deleted too", true, []],
    ["stays", false, [FAILED]],
  ])("in a namespace that %s", async (_, isDeleted, expected) => {
    cluster.objects.create(lookupResources.namespaces, { metadata: { name: "preview" } });
    await using sidecar = await start();
    await run("fails 1s", 5, {}, { namespace: "preview" });
    await remove("preview");
    await wait(70);
    if (isDeleted) cluster.objects.delete(lookupResources.namespaces, "preview");
    await wait(100);
    expect(await alertsOf(sidecar)).toEqual(expected);
  });

  it.each([
    ["job-failed", []],
    ["image-pull", [FAILED]],
  ])("in a namespace that silences %s", async (check, expected) => {
    const annotations = { "stalewatch.dev/silence": `${check}=2030-01-01` };
    cluster.objects.create(lookupResources.namespaces, { metadata: { name: "preview", annotations } });
    await using sidecar = await start();
    await run("fails 1s", 5, {}, { namespace: "preview" });
    await remove("preview");
    await wait(70);
    expect(await alertsOf(sidecar)).toEqual(expected);
  });

  it("keeps its alert across a restart, in a file that has no new value in an old field", async () => {
    const stateDir = folderOf({});
    await using first = await start({ stateDir });
    await run("fails 1s", 5);
    await remove();
    await alertsOf(first);
    await first.stop();
    const saved = JSON.parse(readFileSync(join(stateDir, "observed-states.json"), "utf8")) as { failedJobs: object[] };
    expect(Object.keys(saved).toSorted()).toEqual([
      "failedJobs",
      "installedMs",
      "problems",
      "runs",
      "states",
      "troubles",
      "version",
    ]);
    expect(saved.failedJobs.map(Object.keys)).toEqual([["job", "failure", "sawOwner"]]);
    await using second = await start({ stateDir });
    expect(await alertsOf(second)).toEqual([FAILED]);
  });
});

describe("a Job that replaces a stuck one", () => {
  it.each([
    ["at once", 0, [STUCK]],
    ["after a pause", 6 * 60, []],
  ])("%s", async (_, pause, expected) => {
    await using sidecar = await start();
    await run("image-pull-fails", 90);
    await remove();
    await wait(pause);
    await run("image-pull-fails", 40);
    expect(await alertsOf(sidecar)).toEqual(expected);
  });

  it("ends the alert as soon as its pod runs", async () => {
    await using sidecar = await start();
    await run("image-pull-fails", 130);
    expect(await alertsOf(sidecar)).toEqual([STUCK]);
    await remove();
    await run("runs-on", 30);
    expect(await alertsOf(sidecar)).toEqual([]);
  });
});

it.each([
  ["keeps failing at once", "fails 1s", [FAILED]],
  ["succeeds in between", "succeeds 1s", []],
])("a Job that a program replaces, and that %s, with a job-failed threshold", async (_, second, expected) => {
  await using sidecar = await start({ thresholds: [{ check: "job-failed", ages: { warningMs: 3 * MINUTE } }] });
  for (const outcome of ["fails 1s", second, "fails 1s"]) {
    await run(outcome, 5);
    await remove();
    await wait(60);
    await alertsOf(sidecar);
  }
  expect(await alertsOf(sidecar)).toEqual(expected);
});

it("the replacement of a failing Job keeps the alert until it succeeds", async () => {
  await using sidecar = await start();
  await run("fails 1s", 60);
  expect(await alertsOf(sidecar)).toEqual([FAILED]);
  await remove();
  await run("succeeds 100s", 60);
  expect(await seriesOf(sidecar, "info")).toMatchObject([{ state: "is being retried" }]);
  expect((await sidecar.get("status", "/")).body).toContain("Job migrate is being retried");
  await wait(60);
  expect(await alertsOf(sidecar)).toEqual([]);
});

it.each([
  { failure: "fails 1s", deletedAfter: 60, repairedAfter: 600 },
  { failure: "fails 1s", deletedAfter: 5, repairedAfter: 600 },
  { failure: "fails 400s", deletedAfter: 460, repairedAfter: 800 },
])(
  "a replacement stops inheriting the alert after $repairedAfter s: $failure, deleted after $deletedAfter s",
  async (times) => {
    await using sidecar = await start();
    await run(times.failure, times.deletedAfter);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
    await remove();
    await run("runs-on", times.repairedAfter - 10);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
    await wait(20);
    expect(await alertsOf(sidecar)).toEqual([]);
  },
);

it.each([
  ["job-failed", []],
  ["image-pull", [FAILED]],
])("the running replacement of a failed Job, with %s silenced", async (check, expected) => {
  await using sidecar = await start();
  await run("fails 1s", 60);
  expect(await alertsOf(sidecar)).toEqual([FAILED]);
  await remove();
  await run("runs-on", 30);
  const annotations = { "stalewatch.dev/silence": `${check}=2030-01-01` };
  cluster.objects.patch(resources.jobs, "migrate", { metadata: { annotations } });
  await wait(15);
  expect(await alertsOf(sidecar)).toEqual(expected);
});

it("a Job that fails after it has only been running long keeps its alert, with a new text", async () => {
  await using sidecar = await start({ thresholds: [{ check: "long-running", ages: { warningMs: MINUTE } }] });
  await run("fails 150s", 100);
  expect(await alertsOf(sidecar)).toEqual(["StalewatchJobStuck long-running"]);
  await wait(60);
  expect(await alertsOf(sidecar)).toEqual(["StalewatchJobStuck long-running"]);
  expect(await seriesOf(sidecar, "info")).toMatchObject([{ state: "has failed" }, { state: "has failed" }]);
});

describe("while an earlier run stays stuck", () => {
  it("a crash only gets an alert that the first one covers", async () => {
    await using sidecar = await start();
    await runAs("a", "image-pull-fails", 130);
    expect(await alertsOf(sidecar)).toEqual([STUCK]);
    await runAs("b", "fails 1s", 15);
    expect(await seriesOf(sidecar, "since")).toMatchObject([
      { alert: "StalewatchJobFailed", covered_by: "StalewatchJobStuck" },
      { alert: "StalewatchJobStuck", covered_by: "" },
    ]);
  });

  it("each failure after a success raises an alert, which the next success ends", async () => {
    await using sidecar = await start(EVERY_FAILURE);
    await runAs("a", "image-pull-fails", 130);
    for (const round of [1, 2]) {
      await runAs(`good${round}`, "succeeds 1s", 15);
      expect(await alertsOf(sidecar)).toEqual([STUCK]);
      await runAs(`bad${round}`, "fails 1s", 15);
      expect(await alertsOf(sidecar)).toEqual([FAILED, STUCK]);
    }
  });

  it("the same problem after a success isn't old", async () => {
    await runAs("a", "image-pull-fails", 130);
    await using sidecar = await start();
    await runAs("b", "succeeds 1s", 15);
    expect(await areOld(sidecar)).toEqual([true]);
    await runAs("c", "image-pull-fails", 130);
    expect(await areOld(sidecar)).toEqual([false]);
  });
});

describe("a Job that is stuck until its deadline", () => {
  it("is dated on the status page from when it got stuck, like its alert", async () => {
    await using sidecar = await start();
    await run("image-pull-fails", 130, { activeDeadlineSeconds: 180 });
    await alertsOf(sidecar);
    await wait(120);
    const { body } = await sidecar.get("status", "/");
    expect(body).toContain("has failed");
    expect(body.replaceAll(/<[^>]*>/g, "")).toContain("since 00:00:00");
  });

  it("keeps its first alert, also across a restart, and only the text changes", async () => {
    const stateDir = folderOf({});
    await using first = await start({ stateDir });
    await run("image-pull-fails", 130, { activeDeadlineSeconds: 180 });
    expect(await seriesOf(first, "info")).toMatchObject([{ state: "is stuck" }]);
    await first.stop();
    await wait(90);
    await using second = await start({ stateDir });
    await wait(2);
    expect(await seriesOf(second, "since")).toMatchObject([
      { alert: "StalewatchJobFailed", covered_by: "StalewatchJobStuck" },
      { alert: "StalewatchJobStuck", covered_by: "" },
    ]);
    const [, texts] = await seriesOf(second, "info");
    expect(texts).toMatchObject({ state: "has failed", first_message: expect.stringContaining("work") as string });
  });

  it("keeps its alert when its replacement crashes, and ends it with a success", async () => {
    await using sidecar = await start();
    await run("image-pull-fails", 130, { activeDeadlineSeconds: 180 });
    await alertsOf(sidecar);
    await wait(120);
    expect(await alertsOf(sidecar)).toEqual([STUCK]);
    await remove();
    await run("fails 1s", 30);
    expect(await alertsOf(sidecar)).toEqual([STUCK]);
    expect((await seriesOf(sidecar, "info")).at(-1)?.["message"]).toContain("exited with code 1");
    await rerun("migrate", "succeeds 1s");
    expect(await seriesOf(sidecar, "since")).toEqual([]);
  });

  it("has no alert while it is silenced", async () => {
    await using sidecar = await start();
    await run("image-pull-fails", 130);
    expect(await alertsOf(sidecar)).toEqual([STUCK]);
    const annotations = { "stalewatch.dev/silence": "image-pull=2030-01-01" };
    cluster.objects.patch(resources.jobs, "migrate", { metadata: { annotations } });
    await wait(1);
    expect(await alertsOf(sidecar)).toEqual([]);
  });
});

describe("a Job that keeps crashing", () => {
  const early = { check: "crash-loop", ages: { warningMs: MINUTE } };

  it("is failing, and has an alert of its own for users who have muted failed Jobs", async () => {
    await using sidecar = await start({ thresholds: [early] });
    await run("fails 1s", 240, { backoffLimit: 7 });
    expect(await seriesOf(sidecar, "since")).toMatchObject([
      { alert: "StalewatchJobFailed", check: "job-failed", covered_by: "" },
      { alert: "StalewatchJobStuck", check: "crash-loop", covered_by: "StalewatchJobFailed" },
    ]);
    expect(await seriesOf(sidecar, "info")).toMatchObject([{ state: "is failing" }, { state: "is failing" }]);
  });

  it.each([
    [5 * MINUTE, []],
    [Infinity, [FAILED]],
  ])("waits for a job-failed threshold of %d ms only if that ends", async (warningMs, expected) => {
    await using sidecar = await start({ thresholds: [early, { check: "job-failed", ages: { warningMs } }] });
    await run("fails 1s", 240, { backoffLimit: 7 });
    expect(await alertsOf(sidecar)).toEqual(expected);
    await wait(70);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
  });
});

/** Runs Jobs with these outcomes one after the other. Like a history limit, it then deletes all but the last. */
async function runEvery(
  minutes: number,
  outcomes: readonly string[],
  metadata: Partial<ObjectMeta> = {},
): Promise<void> {
  for (const outcome of outcomes) {
    const earlier = cluster.objects.list(resources.jobs);
    await run(outcome, 30, {}, { name: `task-${cluster.clock.now()}`, ...metadata });
    for (const job of earlier)
      cluster.objects.delete(resources.jobs, job.metadata, { propagationPolicy: "Background" });
    await wait(minutes * 60 - 30);
  }
}

describe("frequent work", () => {
  const [GOOD, BAD] = ["succeeds 1s", "fails 1s"] as const;

  it("alerts after 25 minutes without a success, and counts the runs that were deleted", async () => {
    await using sidecar = await start();
    await runEvery(6, [GOOD, GOOD, BAD, BAD, BAD, BAD]);
    expect(await alertsOf(sidecar)).toEqual([]);
    const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(findings).toMatchObject([
      { severity: "warning", failedInARow: 4, ageSeconds: expect.closeTo(24 * 60, -1.5) },
    ]);
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body.match(/(?<=^stalewatch_workload_recent_runs.*)result.*/gm)?.toSorted()).toEqual([
      'result="failed"} 4',
      'result="succeeded"} 2',
    ]);
    await wait(80);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
  });

  const HOOK = { annotations: { "helm.sh/hook": "pre-upgrade" } };
  it.each<[string, number, readonly string[], Partial<ObjectMeta>, Partial<SidecarOptions>, readonly string[]]>([
    ["runs every 30 minutes", 30, [GOOD, GOOD], {}, {}, []],
    ["runs every 32 minutes", 32, [GOOD, GOOD], {}, {}, [FAILED]],
    ["has never succeeded", 1, [BAD, BAD], {}, {}, [FAILED]],
    ["is a hook", 1, [GOOD, GOOD], HOOK, {}, [FAILED]],
    ["has a threshold of 0s", 1, [GOOD, GOOD], {}, EVERY_FAILURE, [FAILED]],
  ])("fails once, and %s", async (...[, minutes, before, metadata, options, expected]) => {
    await using sidecar = await start(options);
    await runEvery(minutes, before, metadata);
    await runEvery(1, [BAD], metadata);
    expect(await alertsOf(sidecar)).toEqual(expected);
  });

  it("includes hourly work whose failures are retried soon, also after a restart", async () => {
    const stateDir = folderOf({});
    await using first = await start({ stateDir });
    await runEvery(5, [BAD]);
    await runEvery(40, [GOOD, GOOD]);
    await first.stop();
    await using second = await start({ stateDir });
    await runEvery(1, [BAD]);
    expect(await alertsOf(second)).toEqual([]);
  });
});

/** Creates a five-minute CronJob that has succeeded before, and returns a function that starts a run. */
function createCronJob(): (outcome: string, seconds: number) => Promise<void> {
  const spec = { schedule: "*/5 * * * *", timeZone: "Etc/UTC", concurrencyPolicy: "Forbid", jobTemplate: {} };
  const { name, uid } = cluster.objects.create(resources.cronJobs, { metadata: { name: "sync" }, spec }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  cluster.objects.patch(resources.cronJobs, name, { status: { lastSuccessfulTime: rfc3339(cluster.clock.now()) } });
  return (outcome, seconds) => {
    const now = cluster.clock.now();
    cluster.objects.patch(resources.cronJobs, name, { status: { lastScheduleTime: rfc3339(now) } });
    return run(outcome, seconds, {}, { name: `sync-${now / MINUTE}`, ownerReferences });
  };
}

describe("the wait of frequent work ends in an alert", () => {
  it("if a TTL deletes the Job, the sidecar restarts, and no other run follows", async () => {
    const stateDir = folderOf({});
    await using first = await start({ stateDir });
    await runAs("a", "succeeds 1s", 300);
    await run("fails 1s", 62, { ttlSecondsAfterFinished: 60 }, { name: "task-b", generateName: "task-" });
    cluster.objects.delete(resources.jobs, "task-b");
    await wait(10 * 60);
    expect(await alertsOf(first)).toEqual([]);
    await first.stop();
    await using second = await start({ stateDir });
    await wait(15 * 60);
    expect(await alertsOf(second)).toEqual([FAILED]);
  });

  it("if the sidecar restarts without a state directory while a CronJob's next run is still active", async () => {
    const startRun = createCronJob();
    await wait(300);
    await startRun("fails 1s", 300);
    await startRun("runs-on", 300);
    await using sidecar = await start();
    expect(await alertsOf(sidecar)).not.toContain(FAILED);
    await wait(16 * 60);
    expect(await alertsOf(sidecar)).toContain(FAILED);
  });

  it("as soon as the CronJob is suspended", async () => {
    await using sidecar = await start();
    const startRun = createCronJob();
    await wait(300);
    await startRun("fails 1s", 120);
    expect(await alertsOf(sidecar)).toEqual([]);
    cluster.objects.patch(resources.cronJobs, "sync", { spec: { suspend: true } });
    await wait(15);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
  });
});

describe("a Job without an owner whose fixed name looks generated", () => {
  it("alerts once it fails again after its neighbors' successes, until it succeeds itself", async () => {
    await using sidecar = await start();
    await rerun("sync-1001", "succeeds 1s");
    for (let round = 0; round < 2; round++) {
      await rerun("sync-1000", "fails 1s");
      // There are more neighbors than the record has recent runs.
      for (let number = 1001; number <= 1021; number++) await rerun(`sync-${number}`, "succeeds 1s", 5);
    }
    await wait(21 * 60);
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
    await rerun("sync-1000", "succeeds 1s");
    expect(await alertsOf(sidecar)).toEqual([]);
  });

  it("stops alerting if it was only retried before the next version succeeded", async () => {
    await using sidecar = await start();
    await rerun("migrate-3f9a2c1", "fails 1s");
    await rerun("migrate-3f9a2c1", "fails 1s");
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
    await rerun("migrate-8be41d7", "succeeds 1s");
    expect(await alertsOf(sidecar)).toEqual([]);
  });
});

describe("a later success", () => {
  it("under another random name ends the alert, but not the finding", async () => {
    await using sidecar = await start();
    await run("fails 1s", 30, {}, { name: "migrate-3f9a2c1" });
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
    await run("succeeds 1s", 30, {}, { name: "migrate-8be41d7" });
    expect(await alertsOf(sidecar)).toEqual([]);
    const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(findings).toMatchObject([{ severity: "warning", laterSuccess: "migrate-8be41d7" }]);
  });

  it("of another task leaves the alert, which names its task and team", async () => {
    await using sidecar = await start({ ownerLabels: ["team"] });
    await run("fails 1s", 30, {}, { name: "run-a", generateName: "run-", labels: { team: "a" } });
    await run("succeeds 1s", 30, {}, { name: "run-b", generateName: "run-", labels: { team: "b" } });
    expect(await seriesOf(sidecar, "since")).toMatchObject([
      { owner_name: "run-*", work_name: "team=a", label_team: "a" },
    ]);
  });

  it.each([
    [1, []],
    [2, [FAILED]],
  ])("of an owner's other Job, if a random-looking name has failed %i times", async (times, expected) => {
    const { uid } = cluster.objects.create(resources.configMaps, { metadata: { name: "ceph" } }).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "ceph", uid, controller: true }];
    await using sidecar = await start();
    for (let round = 0; round < times; round++) {
      if (round > 0) cluster.objects.delete(resources.jobs, "prepare-x7k2p");
      await wait(1);
      await run("fails 1s", 30, {}, { name: "prepare-x7k2p", ownerReferences });
    }
    await alertsOf(sidecar);
    await run("succeeds 1s", 30, {}, { name: "prepare-b4n9q", ownerReferences });
    expect(await alertsOf(sidecar)).toEqual(expected);
  });

  it.each([
    ["etl", [], []],
    ["e t l", [FAILED], [expect.stringContaining("default/first"), expect.stringContaining("default/second")]],
  ])("of a Job with the same annotation %j", async (value, expected, notes) => {
    const annotations = { "stalewatch.dev/workload": value };
    await using sidecar = await start();
    await run("fails 1s", 30, {}, { name: "first", annotations });
    await run("succeeds 1s", 30, {}, { name: "second", annotations });
    expect(await alertsOf(sidecar)).toEqual(expected);
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).notes).toEqual(notes);
  });
});

it("an alert says that an owner's Job has failed, and what has changed, also after a restart", async () => {
  const { uid } = cluster.objects.create(resources.configMaps, { metadata: { name: "orders" } }).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "orders", uid, controller: true }];
  const deploy = async (image: string, outcome: string): Promise<void> => {
    const metadata = { name: "backup", ownerReferences, annotations: { [OUTCOME_ANNOTATION]: outcome } };
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image }] } };
    cluster.objects.create(resources.jobs, { metadata, spec: { backoffLimit: 0, template } });
    await wait(30);
  };
  const stateDir = folderOf({});
  await using first = await start({ stateDir, ...EVERY_FAILURE });
  await deploy("shop/export:v1", "succeeds 1s");
  cluster.objects.delete(resources.jobs, "backup", { propagationPolicy: "Background" });
  await deploy("shop/export:v2", "fails 1s");
  await first.stop();
  await using second = await start({ stateDir, ...EVERY_FAILURE });
  expect(await seriesOf(second, "info")).toMatchObject([
    {
      subject: "A Job of ConfigMap default/orders",
      change: "Changed since the last success: the image (now shop/export:v2)",
    },
  ]);
});

const runOf = (name: string, outcome: string): Promise<void> =>
  run(outcome, 60, {}, { name, generateName: "task-", labels: { shard: "3fa9c01d" } });

it("an alert keeps its labels and its age if the saved state has another key for its work", async () => {
  const stateDir = folderOf({});
  await using first = await start({ stateDir });
  await runOf("task-a", "fails 1s");
  const [series] = (await first.get("metrics", "/metrics")).body.match(/^stalewatch_finding_alert_since.*/m) ?? [];
  await first.stop();
  const file = join(stateDir, "observed-states.json");
  writeFileSync(file, readFileSync(file, "utf8").replaceAll("Job/task-*", "Job/task-*/shard=3fa9c01d"));
  await using second = await start({ stateDir });
  await runOf("task-b", "fails 1s");
  expect((await second.get("metrics", "/metrics")).body.match(/^stalewatch_finding_alert_since.*/gm)).toEqual([
    series?.replace('owner_name="task-*"', '$&,work_name="shard=3fa9c01d"'),
  ]);
  await runOf("task-c", "succeeds 1s");
  expect(await alertsOf(second)).toEqual([]);
});

describe("a failure from before the installation", () => {
  it("doesn't make a later one old once it has been cleaned up", async () => {
    await run("fails 1s", 60);
    await using sidecar = await start();
    await remove();
    await wait(360);
    expect(await areOld(sidecar)).toEqual([]);
    await run("fails 1s", 60);
    expect(await areOld(sidecar)).toEqual([false]);
  });

  it("is old until a run succeeds", async () => {
    await run("fails 1s", 60);
    await using sidecar = await start(EVERY_FAILURE);
    expect(await areOld(sidecar)).toEqual([true]);
    for (const [outcome, expected] of [
      ["fails 1s", [true]],
      ["succeeds 1s", []],
      ["fails 1s", [false]],
    ] as const) {
      await remove();
      await run(outcome, 60);
      expect(await areOld(sidecar)).toEqual(expected);
    }
  });

  it("is not one from before a restart with a state directory", async () => {
    const stateDir = folderOf({});
    await (await start({ stateDir })).stop();
    await run("fails 1s", 60);
    await using sidecar = await start({ stateDir });
    expect(await areOld(sidecar)).toEqual([false]);
  });

  it("has one alert, because a restart without a state directory makes every failure look old", async () => {
    await run("fails 1s", 240, { backoffLimit: 7 });
    await using sidecar = await start({ thresholds: [{ check: "crash-loop", ages: { warningMs: MINUTE } }] });
    expect(await alertsOf(sidecar)).toEqual([FAILED]);
  });
});

it.each([
  [{ alertLogLine: true }, "FATAL: cannot connect to postgres://app:***@db/shop"],
  [{ keepLogs: true }, ""],
])("with %j, an alert has the log line %j", async (options, expected) => {
  await using sidecar = await start(options);
  const annotations = {
    "simulation.stalewatch.dev/log": "starting\nFATAL: cannot connect to postgres://app:hunter2@db/shop",
  };
  await run("fails 1s", 5, {}, { annotations });
  await remove();
  expect((await seriesOf(sidecar, "info")).map(({ log_line }) => log_line)).toEqual([expected]);
  expect((await sidecar.get("metrics", "/metrics")).body).not.toContain("hunter2");
});

it("gives an alert its owner labels, unless the workloads with its cause disagree", async () => {
  await using sidecar = await start({ ownerLabels: ["team"] });
  await run("fails 1s", 1, {}, { labels: { team: "a" } });
  await run("over-quota", 7 * 60, {}, { name: "first", labels: { team: "a" } });
  const teams = async (): Promise<string[]> =>
    (await seriesOf(sidecar, "since")).map((labels) => `${labels["owner_name"]} ${labels["label_team"]}`).toSorted();
  expect(await teams()).toEqual(["first a", "migrate a"]);
  await run("over-quota", 7 * 60, {}, { name: "second", labels: { team: "b" } });
  expect(await teams()).toEqual(["first ", "migrate a", "second "]);
});
