import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";

const workloads = { group: "kueue.x-k8s.io", version: "v1beta1", kind: "Workload", resource: "workloads" };

function addLock(cluster: EmbeddedCluster, holderIdentity: string): void {
  const metadata = { name: "run", labels: { "captf.io/lease": "run" } };
  const acquireTime = new Date(cluster.clock.now()).toISOString();
  cluster.objects.create(resources.leases, { metadata, spec: { holderIdentity, acquireTime } });
}

describe("the evaluator", () => {
  let cluster: EmbeddedCluster;
  let live: LiveEvaluation;

  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    live = await LiveEvaluation.start(cluster);
  });
  afterEach(async () => {
    await live[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });

  describe("a pod", () => {
    const tracked = { finalizers: ["batch.kubernetes.io/job-tracking"] };

    it("is stuck if its Job is gone and a finalizer blocks its deletion", async () => {
      const { uid } = addJob(cluster, "a", { status: { startTime: "2026-01-01T00:00:00Z", active: 1, ready: 1 } });
      addPod(cluster, "a", uid, { metadata: tracked });
      await cluster.settle();
      cluster.objects.delete(resources.pods, "a-x");
      await cluster.settle({ advance: 40_000 });
      cluster.objects.delete(resources.jobs, "a", { propagationPolicy: "Orphan" });
      await cluster.settle({ advance: 600_000 });
      expect(live.list().map(({ check: kind, object, state }) => [kind, object.kind, state])).toEqual([
        ["tracking-finalizer", "Pod", "stuck"],
      ]);
      cluster.objects.patch(resources.pods, "a-x", { metadata: { finalizers: null } });
      await cluster.settle();
      expect(live.list()).toEqual([]);
    });

    it("is not evaluated until it is deleted", async () => {
      const count = live.countEvaluations(resources.pods);
      for (let index = 0; index < 100; index += 1) {
        const { uid } = addJob(cluster, `a-${index}`, { status: { startTime: "2026-01-01T00:00:00Z", active: 1 } });
        addPod(cluster, `a-${index}`, uid, { metadata: tracked });
      }
      await cluster.settle();
      expect(count()).toBe(0);
      cluster.objects.delete(resources.pods, "a-7-x");
      await cluster.settle();
      expect(count()).toBe(1);
    });
  });

  describe("a Job with a manual selector", () => {
    const labels = { app: "a" };
    const requirement = { key: "app", operator: "Exists" };

    function addManualJob(selector: object): void {
      const startTime = new Date(cluster.clock.now()).toISOString();
      const spec = { manualSelector: true, selector };
      const { uid } = addJob(cluster, "a", { spec, status: { startTime, active: 1, ready: 1 } });
      addPod(cluster, "a", uid, { metadata: { labels } });
    }

    it("costs no lookup while it is ready, and has the finding of its pod otherwise", async () => {
      addManualJob({ matchLabels: labels });
      await cluster.settle({ advance: 3_600_000 });
      expect([live.states(), live.lookupPaths]).toEqual([[], []]);
      cluster.objects.patch(resources.jobs, "a", { status: { ready: 0 } });
      await cluster.settle({ advance: 600_000 });
      expect(live.states()).toEqual([]);
      const containerStatuses = [{ name: "main", state: { waiting: { reason: "ImagePullBackOff" } } }];
      cluster.objects.patch(resources.pods, "a-x", { status: { phase: "Pending", containerStatuses } });
      await cluster.settle({ advance: 120_000 });
      expect(live.states()).toEqual(["a image-pull stuck warning"]);
    });

    it("says so if its pods are not ready and cannot be found", async () => {
      addManualJob({ matchExpressions: [requirement] });
      cluster.objects.patch(resources.jobs, "a", { status: { ready: 0 } });
      await cluster.settle({ advance: 3_600_000 });
      expect(live.list()).toMatchObject([{ reason: "PodsNotKnown", state: "stuck", severity: "warning" }]);
    });
  });

  it("reports a CronJob that never starts a run", async () => {
    const spec = { schedule: "*/5 * * * *", jobTemplate: { spec: {} } };
    cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec });
    await cluster.settle();
    expect(live.list()).toEqual([]);
    await cluster.settle({ advance: 1_800_000 });
    expect(live.states()).toEqual(["export run-overdue stuck critical"]);
  });

  describe("a Lease", () => {
    it("is stuck from the end of its holder until it is released", async () => {
      const { uid } = addJob(cluster, "plan", { status: { startTime: "2026-01-01T00:00:00Z", active: 1, ready: 1 } });
      addPod(cluster, "plan", uid);
      addLock(cluster, "plan");
      await cluster.settle({ advance: 3_600_000 });
      expect(live.list()).toEqual([]);
      const lastTransitionTime = new Date(cluster.clock.now()).toISOString();
      cluster.objects.patch(resources.pods, "plan-x", { status: { phase: "Succeeded" } });
      cluster.objects.patch(resources.jobs, "plan", {
        status: { conditions: [{ type: "Complete", status: "True", lastTransitionTime }] },
      });
      await cluster.settle();
      expect(live.states()).toEqual(["run stale-lock pending warning"]);
      await cluster.settle({ advance: 600_000 });
      expect(live.states()).toEqual(["run stale-lock stuck warning"]);
      cluster.objects.patch(resources.leases, "run", { spec: { holderIdentity: null } });
      await cluster.settle();
      expect(live.list()).toEqual([]);
    });

    it("is stuck if its holder does not exist", async () => {
      addLock(cluster, "nobody");
      await cluster.settle({ advance: 600_000 });
      expect(live.states()).toEqual(["run stale-lock stuck warning"]);
    });
  });

  it("evaluates Jobs even if another type is forbidden", async () => {
    cluster.forbid({ resource: "cronjobs" });
    await using apart = await LiveEvaluation.start(cluster);
    addJob(cluster, "a");
    await cluster.settle({ advance: 300_000 });
    expect(apart.states()).toEqual(["a job-ignored stuck critical"]);
  });

  it("does not list Workloads if they are forbidden and Kueue is not installed", async () => {
    await using forbidden = await EmbeddedCluster.start();
    forbidden.forbid({ resource: "workloads" });
    await using apart = await LiveEvaluation.start(forbidden);
    await forbidden.settle({ advance: 120_000 });
    expect(apart.logged).toEqual([]);
    forbidden.register(workloads);
    await forbidden.settle({ advance: 65_000 });
    expect(apart.logged[0]).toMatch(/^warn Cannot watch resource types/);
  });

  it.each(["v1beta1", "v1beta2"])("evaluates Workloads as soon as Kueue is installed with %s", async (version) => {
    const served = { ...workloads, version };
    await cluster.settle({ advance: 120_000 });
    expect(live.logged).toEqual([]);
    cluster.register(served);
    const lastTransitionTime = new Date(cluster.clock.now()).toISOString();
    const { uid } = addJob(cluster, "done", {
      status: { conditions: [{ type: "Complete", status: "True", lastTransitionTime }] },
    });
    const done = { apiVersion: "batch/v1", kind: "Job", name: "done", uid, controller: true };
    const reserved = { type: "QuotaReserved", status: "True", lastTransitionTime };
    cluster.objects.create(served, {
      metadata: { name: "w", ownerReferences: [done] },
      status: { conditions: [reserved] },
    });
    await cluster.settle({ advance: 60_000 });
    expect(live.states()).toEqual(["w kueue-quota-leak pending warning"]);
    await cluster.settle({ advance: 840_000 });
    expect(live.states()).toEqual(["w kueue-quota-leak stuck warning"]);
    expect(live.list()[0]?.object.apiVersion).toBe(`kueue.x-k8s.io/${version}`);
    cluster.objects.delete(served, "w");
    await cluster.settle();
    expect([live.states(), live.logged.filter((line) => line.includes("Cannot"))]).toEqual([[], []]);
  });

  it.each(["v1beta1", "v1beta2"])("looks up the queues of a Workload without a status in %s", async (version) => {
    const served = { ...workloads, version };
    const localQueues = { ...served, kind: "LocalQueue", resource: "localqueues" };
    const clusterQueues = { ...served, kind: "ClusterQueue", resource: "clusterqueues", namespaced: false };
    for (const type of [served, localQueues, clusterQueues]) cluster.register(type);
    const queue = { metadata: { name: "q" }, status: { pendingWorkloads: 1 } };
    cluster.objects.create(localQueues, { ...queue, spec: { clusterQueue: "q" } });
    cluster.objects.create(clusterQueues, { ...queue, status: { pendingWorkloads: 2 } });
    const { uid } = addJob(cluster, "a", {
      metadata: { labels: { "kueue.x-k8s.io/queue-name": "q" } },
      spec: { suspend: true },
    });
    cluster.objects.create(served, {
      metadata: { name: "w", labels: { "kueue.x-k8s.io/job-uid": uid } },
      spec: { queueName: "q" },
    });
    await cluster.settle({ advance: 180_000 });
    expect(live.states()).toEqual(["a queued queued info"]);
    cluster.objects.patch(clusterQueues, "q", { status: { pendingWorkloads: 1 } });
    await cluster.settle({ advance: 65_000 });
    expect(live.states()).toEqual(["a kueue-inadmissible stuck warning"]);
  });
});

describe("an owner", () => {
  const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs", namespaced: true };
  const rules = {
    resource: runs,
    ready: ["Ready"],
    agreeing: [],
    working: [],
    jobs: { nameLabel: "example.com/run", destroyOps: ["destroy"] },
    waits: {},
    schedules: [],
  };

  it.each(["owns", "names in a label"])("is stuck if it is Ready and a Job that it %s has failed", async (join) => {
    await using cluster = await EmbeddedCluster.start();
    cluster.register(runs);
    const condition = (type: string): object => {
      const lastTransitionTime = new Date(cluster.clock.now()).toISOString();
      return { type, status: "True", lastTransitionTime };
    };
    await using live = await LiveEvaluation.start(cluster, { ownerRules: [rules] });
    const { metadata: ownerObject } = cluster.objects.create(runs, {
      metadata: { name: "export" },
      status: { conditions: [condition("Ready")] },
    });
    const owner = { apiVersion: "example.com/v1", kind: "Run", name: "export", uid: ownerObject.uid, controller: true };
    const metadata = join === "owns" ? { ownerReferences: [owner] } : { labels: { "example.com/run": "export" } };
    await cluster.settle({ advance: 600_000 });
    expect(live.list()).toEqual([]);
    addJob(cluster, "export-1", { metadata, status: { conditions: [condition("Failed")] } });
    await cluster.settle();
    expect(live.states()).toEqual(["export owner-status pending warning", "export-1 job-failed failed warning"]);
    await cluster.settle({ advance: 300_000 });
    expect(live.states()).toEqual(["export owner-status stuck warning", "export-1 job-failed failed warning"]);
    expect(live.list()[0]?.owner).toEqual({ kind: "Run", name: "export" });
  });
});
