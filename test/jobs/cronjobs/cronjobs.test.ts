import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CronJobsReport } from "../../../src/jobs/cronjobs/index.ts";
import { type CronJob, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { stalewatch } from "../../cli/run-command.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const export1 = { namespace: "shop", name: "export" };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function now(): string {
  return `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
}

function addCronJob(spec: object = {}): CronJob {
  const status = { lastScheduleTime: now() };
  return cluster.objects.create(resources.cronJobs, {
    metadata: { ...export1 },
    spec: { schedule: "@every 1h", concurrencyPolicy: "Allow", suspend: false, ...spec },
    status,
  });
}

/** Starts a run. */
function startRun({ metadata: { name, uid } }: CronJob, job: string): void {
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  const metadata = { name: job, namespace: "shop", ownerReferences };
  cluster.objects.create(resources.jobs, { metadata, spec: {}, status: { startTime: now(), active: 1 } });
  cluster.objects.patch(resources.cronJobs, export1, { status: { lastScheduleTime: now() } });
}

function finishRun(job: string, type: "Complete" | "Failed"): void {
  const conditions = [{ type, status: "True", lastTransitionTime: now() }];
  const status = { active: null, conditions, ...(type === "Complete" ? { completionTime: now() } : {}) };
  cluster.objects.patch(resources.jobs, { namespace: "shop", name: job }, { status });
}

async function metricsOf(sidecar: Rig): Promise<Readonly<Record<string, number>>> {
  const { body } = await sidecar.get("metrics", "/metrics");
  const lines = body.matchAll(
    /^stalewatch_cronjob_(?!schedule)(\w+)\{namespace="shop",name="export"(?:,(?:result|state)="(\w+)")?\} (\S+)$/gm,
  );
  return Object.fromEntries(
    [...lines].map(([, name, label, value]) => [
      name === "state_info" ? `is_${label}` : (label ?? name),
      Number(value),
    ]),
  );
}

describe("CronJobs in a sidecar", () => {
  it("remember runs whose Jobs were deleted", async () => {
    const cronJob = addCronJob();
    await using sidecar = await startSidecar(cluster);
    const observedSince = now();
    startRun(cronJob, "export-1");
    await cluster.settle({ advance: 5 * MINUTE });
    finishRun("export-1", "Complete");
    const lastSuccessAt = now();
    await cluster.settle({ advance: MINUTE });
    startRun(cronJob, "export-2");
    await cluster.settle({ advance: MINUTE });
    finishRun("export-2", "Failed");
    startRun(cronJob, "export-3");
    await cluster.settle();
    for (const name of ["export-1", "export-2", "export-3"]) {
      cluster.objects.delete(resources.jobs, { namespace: "shop", name });
    }
    await cluster.settle();
    const report = await sidecar.json<CronJobsReport>("/api/v1/cronjobs");
    expect(report).toMatchObject({
      observedSince,
      cronJobs: [{ ...export1, state: "failed", lastSuccessAt, usualDurationSeconds: 300, missedRuns: 0 }],
      notes: [],
    });
    expect(report.cronJobs[0]?.runs.map(({ job, result }) => [job, result])).toEqual([
      ["export-3", "deleted"],
      ["export-2", "failed"],
      ["export-1", "succeeded"],
    ]);
    const { out } = await stalewatch("cronjobs", "--sidecar", sidecar.urls.status ?? "", "-o", "json");
    expect(JSON.parse(out)).toEqual(report);
    expect(await metricsOf(sidecar)).toEqual({
      last_success_timestamp_seconds: Date.parse(lastSuccessAt) / 1_000,
      last_duration_seconds: 300,
      missed_runs: 0,
      succeeded: 1,
      failed: 1,
      is_failed: 1,
      consecutive_failed_runs: 1,
      next_run_timestamp_seconds: (cluster.clock.now() + HOUR) / 1_000,
    });
  });

  it("count missed runs, except during a suspension", async () => {
    addCronJob();
    await using sidecar = await startSidecar(cluster, { probeIntervalMs: 0 }); // five hours of probes are slow
    expect(await metricsOf(sidecar)).toMatchObject({ missed_runs: 0, succeeded: 0, failed: 0 });
    await cluster.settle({ advance: 2 * HOUR + MINUTE });
    expect(await metricsOf(sidecar)).toMatchObject({ missed_runs: 2 });
    cluster.objects.patch(resources.cronJobs, export1, { spec: { suspend: true } });
    await cluster.settle({ advance: 2 * HOUR });
    expect(await metricsOf(sidecar)).toMatchObject({ missed_runs: 0 });
    cluster.objects.patch(resources.cronJobs, export1, { spec: { suspend: false } });
    await cluster.settle({ advance: 59 * MINUTE });
    expect(await metricsOf(sidecar)).toMatchObject({ missed_runs: 0 });
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await metricsOf(sidecar)).toMatchObject({ missed_runs: 1 });
  });

  it("count failures in a row until a run succeeds, and have one state", async () => {
    const cronJob = addCronJob();
    await using sidecar = await startSidecar(cluster);
    const seen: unknown[] = [];
    const look = async (): Promise<void> => {
      await cluster.settle({ advance: MINUTE });
      const metrics = await metricsOf(sidecar);
      seen.push([...Object.keys(metrics).filter((key) => key.startsWith("is_")), metrics.consecutive_failed_runs]);
    };
    await look();
    for (const [index, result] of (["Failed", "Failed", "Complete"] as const).entries()) {
      startRun(cronJob, `export-${index}`);
      finishRun(`export-${index}`, result);
      await look();
    }
    expect(seen).toEqual([
      ["is_waiting", undefined],
      ["is_failed", 1],
      ["is_failed", 2],
      ["is_succeeded", 0],
    ]);
  });

  it("have no next run while they are suspended", async () => {
    addCronJob();
    await using sidecar = await startSidecar(cluster);
    cluster.objects.patch(resources.cronJobs, export1, { spec: { suspend: true } });
    await cluster.settle();
    expect(await metricsOf(sidecar)).toEqual({ missed_runs: 0, succeeded: 0, failed: 0, is_suspended: 1 });
  });

  it("lose their series when they are deleted", async () => {
    addCronJob();
    await using sidecar = await startSidecar(cluster);
    cluster.objects.delete(resources.cronJobs, export1);
    await cluster.settle();
    expect(await metricsOf(sidecar)).toEqual({});
    expect(await sidecar.json("/api/v1/cronjobs")).toMatchObject({ cronJobs: [] });
  });

  it("have at most as many series as --max-series allows", async () => {
    addCronJob();
    await using sidecar = await startSidecar(cluster, { maxSeries: 1 });
    expect(await metricsOf(sidecar)).toEqual({
      missed_runs: 0,
      succeeded: 0,
      is_waiting: 1,
      next_run_timestamp_seconds: (cluster.clock.now() + HOUR) / 1_000,
    });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain('stalewatch_series_dropped_total{family="stalewatch_cronjob_runs_total"} 1');
  });
});
