import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../src/jobs/index.ts";
import { apiVersionOf, type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf, jsonList } from "../cluster/sources/files.ts";
import { addJob, addPod } from "../jobs/rig.ts";
import { type Rig, startSidecar } from "../sidecar/rig.ts";
import { stalewatch } from "../cli/run-command.ts";

const MINUTE = 60_000;

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const time = (agoMs = 0): string => `${new Date(cluster.clock.now() - agoMs).toISOString().slice(0, 19)}Z`;

interface Run {
  readonly name: string;
  readonly uid: string;
}

/** Adds a CronJob with active runs that have no pods. By default, its one run blocks the next one after a minute. */
function addCronJob({ spec = {}, runs = 1, suspend = false } = {}): readonly Run[] {
  const { uid } = cluster.objects.create(resources.cronJobs, {
    metadata: { name: "export" },
    spec: { schedule: "@every 1m", concurrencyPolicy: "Forbid", ...spec },
  }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "export", uid, controller: true }];
  const conditions = [{ type: "Suspended", status: "True", lastTransitionTime: time() }];
  const draft = {
    metadata: { ownerReferences },
    spec: { suspend },
    status: suspend ? { conditions } : { startTime: time() },
  };
  const active = Array.from({ length: runs }, (_, index) => {
    const name = `run-${index}`;
    return { kind: "Job", namespace: "default", name, ...addJob(cluster, name, draft) };
  });
  cluster.objects.patch(resources.cronJobs, "export", { status: { lastScheduleTime: time(), active } });
  return active;
}

function exceedQuota(runs: readonly Run[]): void {
  for (const run of runs) {
    cluster.objects.create(resources.events, {
      metadata: { name: `${run.name}.1` },
      involvedObject: run,
      type: "Warning",
      reason: "FailedCreate",
      message:
        'Error creating: pods "x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=2, limited: pods=2',
      count: 5,
      firstTimestamp: time(),
      lastTimestamp: time(),
    });
  }
}

async function listed(sidecar: Rig): Promise<readonly string[]> {
  const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
  return findings
    .map(({ check, causedBy }) => (causedBy ? `${check} by ${causedBy.check} of ${causedBy.name}` : check))
    .toSorted();
}

/** Returns the check of each stuck object with its `caused_by` label, and the checks that have a message for alerts. */
async function scraped(sidecar: Rig): Promise<{ stuck: readonly string[]; messages: readonly string[] }> {
  const { body } = await sidecar.get("metrics", "/metrics");
  const all = (pattern: RegExp): string[] =>
    [...body.matchAll(pattern)].map((match) => match.slice(1).filter(Boolean).join(" by ")).toSorted();
  return {
    stuck: all(/^stalewatch_stuck_since\w+\{check="([^"]+)"(?:.*caused_by="([^"]*)")?/gm),
    messages: all(/^stalewatch_finding_info\{check="([^"]+)"/gm),
  };
}

describe("a blocked CronJob", () => {
  it("follows from a run that a quota rejects, until that run starts", async () => {
    const runs = addCronJob();
    exceedQuota(runs);
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    expect(await scraped(sidecar)).toEqual({
      stuck: ["quota-exceeded", "run-blocked by quota-exceeded"],
      messages: ["quota-exceeded"],
    });
    expect(await listed(sidecar)).toEqual(["quota-exceeded", "run-blocked by quota-exceeded of run-0"]);
    for (const { name, uid } of runs) {
      addPod(cluster, name, uid);
      cluster.objects.patch(resources.jobs, name, { status: { active: 1, ready: 1 } });
    }
    await cluster.settle({ advance: 5_000 });
    // The Job is listed too, but only the CronJob raises an alert.
    const both = ["run-blocked", "run-blocked"];
    expect(await listed(sidecar)).toEqual(both);
    expect(await scraped(sidecar)).toEqual({ stuck: both, messages: ["run-blocked"] });
  });

  it("raises no alert while its cause is pending", async () => {
    exceedQuota(addCronJob());
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 3 * MINUTE });
    expect(await scraped(sidecar)).toEqual({ stuck: ["run-blocked by quota-exceeded"], messages: [] });
    expect(await listed(sidecar)).toEqual(["run-blocked by quota-exceeded of run-0"]);
  });

  it("raises an alert if the check of its run is set to never", async () => {
    exceedQuota(addCronJob());
    const thresholds = [{ check: "quota-exceeded", ages: { warningMs: Number.POSITIVE_INFINITY } }];
    await using sidecar = await startSidecar(cluster, { thresholds });
    await cluster.settle({ advance: 3 * MINUTE });
    expect(await scraped(sidecar)).toEqual({ stuck: ["run-blocked"], messages: ["run-blocked"] });
  });

  it("does not follow from a suspended run", async () => {
    addCronJob({ suspend: true });
    await using sidecar = await startSidecar(cluster, {
      thresholds: [{ check: "suspended", ages: { infoMs: 3 * MINUTE } }],
    });
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await listed(sidecar)).toEqual(["run-blocked"]);
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await scraped(sidecar)).toEqual({ stuck: ["run-blocked", "suspended"], messages: ["run-blocked"] });
  });

  it("has its cause in a dump, too", async () => {
    exceedQuota(addCronJob());
    const types: readonly Resource[] = [resources.cronJobs, resources.jobs, resources.events];
    const items = types.flatMap((type) =>
      cluster.objects.list(type).map((object) => ({ ...object, apiVersion: apiVersionOf(type), kind: type.kind })),
    );
    const pods = JSON.stringify({ apiVersion: "v1", kind: "PodList", items: [] });
    const folder = folderOf({ "all.json": jsonList(items), "pods.json": pods });
    await cluster.settle({ advance: 5 * MINUTE });
    const { out, err } = await stalewatch("jobs", "-f", folder, `--at=${time()}`);
    expect(out + err).toMatch(
      /Job\/run-0 .* quota-exceeded .* Also CronJob\/export \(run-blocked\): Job run-0 is still active/,
    );
  });
});

describe("Jobs that accumulate", () => {
  it("follow from the first stuck run", async () => {
    const spec = { schedule: "@every 1h", concurrencyPolicy: "Allow", successfulJobsHistoryLimit: 0 };
    exceedQuota(addCronJob({ spec, runs: 4 }));
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    const runs = Array.from({ length: 4 }, () => "quota-exceeded");
    expect(await listed(sidecar)).toEqual([...runs, "too-many-jobs by quota-exceeded of run-0"]);
    expect(await scraped(sidecar)).toEqual({ stuck: [...runs, "too-many-jobs by quota-exceeded"], messages: runs });
  });
});

describe("a Job that has not started", () => {
  it.each([
    ["follows", "kube-controller-manager", "job-ignored by stale-lock of kube-controller-manager", ["stale-lock"]],
    ["does not follow", "kube-scheduler", "job-ignored", ["job-ignored", "stale-lock"]],
  ])("%s from a missing leader of %s", async (_, name, finding, messages) => {
    cluster.objects.create(resources.leases, {
      metadata: { namespace: "kube-system", name },
      spec: {
        holderIdentity: "node-1_a",
        acquireTime: time(MINUTE),
        renewTime: time(),
        leaseDurationSeconds: 15,
        leaseTransitions: 1,
      },
    });
    addJob(cluster, "untouched");
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await listed(sidecar)).toEqual([finding, "stale-lock"]);
    expect((await scraped(sidecar)).messages).toEqual(messages);
  });
});

function activeAt(observedGeneration: number): object {
  return { conditions: [{ type: "Active", status: "True", observedGeneration, lastTransitionTime: time() }] };
}

describe("a queued Job", () => {
  const version = { group: "kueue.x-k8s.io", version: "v1beta2" };
  const localQueues = { ...version, kind: "LocalQueue", resource: "localqueues" };

  it.each([
    ["follows from a Kueue that does not reconcile a change of its queue", 1, "queued by no-answer of kueue"],
    ["has no cause while Kueue reconciles", 2, "queued"],
  ])("%s", async (_, observedGeneration, finding) => {
    const workloads = { ...version, kind: "Workload", resource: "workloads" };
    for (const type of [workloads, localQueues]) cluster.register(type);
    cluster.objects.create(localQueues, { metadata: { name: "q" }, spec: { clusterQueue: "q" }, status: activeAt(1) });
    const { uid } = addJob(cluster, "a", {
      metadata: { labels: { "kueue.x-k8s.io/queue-name": "q" } },
      spec: { suspend: true },
    });
    cluster.objects.create(workloads, {
      metadata: { name: "w", labels: { "kueue.x-k8s.io/job-uid": uid } },
      status: { conditions: [{ type: "QuotaReserved", status: "False", reason: "Pending" }] },
    });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    cluster.objects.patch(localQueues, "q", { spec: { stopPolicy: "None" } });
    cluster.objects.patch(localQueues, "q", { status: activeAt(observedGeneration) });
    await cluster.settle({ advance: 5 * MINUTE });
    expect(await listed(sidecar)).toEqual([finding]);
  });
});
