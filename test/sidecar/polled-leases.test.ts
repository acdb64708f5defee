import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { samplesOf } from "../real/harness/sidecar.ts";
import { addJob } from "../jobs/rig.ts";
import { type Rig, startSidecar } from "./rig.ts";

const MINUTE = 60_000;
const MANAGER = { namespace: "kube-system", name: "kube-controller-manager" };
const OPERATOR = { namespace: "ops", name: "86f835c3.example.com" };
const LISTS = { verb: "list", resource: "leases" } as const;

type Ref = typeof MANAGER;

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const time = (agoMs = 0): string => new Date(cluster.clock.now() - agoMs).toISOString();

function addLease(metadata: Ref, holderIdentity = "node-1_a"): void {
  const spec = { holderIdentity, acquireTime: time(MINUTE), renewTime: time(), leaseDurationSeconds: 15 };
  cluster.objects.create(resources.leases, { metadata, spec });
}

function addOperator(): void {
  cluster.objects.create(
    { group: "apps", resource: "deployments" },
    {
      metadata: { namespace: "ops", name: "widget-operator" },
      spec: { replicas: 1 },
      status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 },
    },
  );
  addLease(OPERATOR, "widget-operator-6f8d9c7b5-x2x4z_0b6c1f0e-52f1-4c3a-9d57-3e1f6a7b8c9d");
}

async function renewFor(ms: number, ...leases: readonly Ref[]): Promise<void> {
  for (let passed = 0; passed < ms; passed += 2_000) {
    for (const ref of leases) cluster.objects.patch(resources.leases, ref, { spec: { renewTime: time() } });
    await cluster.settle({ advance: 2_000 });
  }
}

async function findingsOf(sidecar: Rig): Promise<readonly string[]> {
  const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
  return findings.map(({ reason, state }) => `${reason} ${state}`);
}

/** Returns the status of each controller whose Lease seems to have no leader. */
async function leaderless(sidecar: Rig): Promise<readonly string[]> {
  const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
  return controllers.filter(({ why }) => /leader|lease/i.test(why)).map(({ status }) => status);
}

/** Returns the sum of the samples of a metric about Leases. */
async function metricOf(sidecar: Rig, name: string, labels: Record<string, string> = {}): Promise<number> {
  const samples = samplesOf((await sidecar.get("metrics", "/metrics")).body, name, { resource: "leases", ...labels });
  expect(samples, name).not.toEqual([]);
  return samples.reduce((sum, value) => sum + value);
}

/** Returns by how many seconds a sidecar that polls is later than one that watches. */
async function delayOf(polling: Rig, watching: Rig, isReported: (sidecar: Rig) => Promise<boolean>): Promise<number> {
  let delay = 0;
  for (let second = 0; second < 120; second += 1) {
    const [byList, byWatch] = await Promise.all([isReported(polling), isReported(watching)]);
    expect(byList && !byWatch).toBe(false);
    if (byList) return delay;
    if (byWatch) delay += 1;
    await cluster.settle({ advance: 1_000 });
  }
  return Number.POSITIVE_INFINITY;
}

describe("a missing leader", () => {
  it.each([0, 3, 5, 6, 9])("is reported at most 15 s later than with a watch, %i s after a list", async (offset) => {
    await using polling = await startSidecar(cluster);
    await using watching = await startSidecar(cluster, { holdsRoutine: false });
    await cluster.settle({ advance: offset * 1_000 });
    addLease(MANAGER);
    await cluster.settle({ advance: 40_000 });
    const isStuck = async (sidecar: Rig): Promise<boolean> =>
      (await findingsOf(sidecar)).includes("LeaseNotRenewed stuck");
    expect(await delayOf(polling, watching, isStuck)).toBeLessThanOrEqual(15);
    await renewFor(10_000, MANAGER);
    expect(await findingsOf(polling)).toEqual([]);
  });

  it("of an operator is reported at most 15 s later than with a watch", async () => {
    addOperator();
    await using polling = await startSidecar(cluster);
    await using watching = await startSidecar(cluster, { holdsRoutine: false });
    await renewFor(4_000, OPERATOR);
    const isPending = async (sidecar: Rig): Promise<boolean> => (await leaderless(sidecar)).length > 0;
    expect(await delayOf(polling, watching, isPending)).toBeLessThanOrEqual(15);
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await leaderless(polling)).toEqual(["warning"]);
  });

  it.each([500, 403])("stays missing while lists keep failing with %i", async (status) => {
    addLease(MANAGER);
    addOperator();
    await using sidecar = await startSidecar(cluster);
    const reportAfter = async (ms: number) => {
      await cluster.settle({ advance: ms });
      return [await findingsOf(sidecar), [...new Set(await leaderless(sidecar))]];
    };
    const missing = await reportAfter(10 * MINUTE);
    expect(missing).toEqual([["LeaseNotRenewed stuck"], ["critical", "warning"]]);
    const fault = cluster.faults.failRequests({ match: LISTS, status });
    expect(await reportAfter(25_000)).toEqual(missing);
    expect(await reportAfter(2 * MINUTE)).toEqual(missing);
    fault.stop();
    expect(await reportAfter(3 * MINUTE)).toEqual(missing);
  });

  it("is reported for a role that may list Leases but not watch them", async () => {
    cluster.faults.failRequests({ match: { verb: "watch", resource: "leases" }, status: 403 });
    await using sidecar = await startSidecar(cluster);
    addLease(MANAGER);
    await cluster.settle({ advance: MINUTE });
    expect(await findingsOf(sidecar)).toEqual(["LeaseNotRenewed stuck"]);
    cluster.objects.delete(resources.leases, MANAGER);
    await cluster.settle({ advance: 10_000 });
    expect(await findingsOf(sidecar)).toEqual([]);
  });
});

describe("a healthy leader", () => {
  it.each([
    ["fail", () => cluster.faults.failRequests({ match: LISTS, status: 500 })],
    ["are forbidden", () => cluster.faults.failRequests({ match: LISTS, status: 403 })],
    ["take 40 s", () => cluster.faults.slowRequests({ match: LISTS, ms: 40_000 })],
  ])("is not reported while our lists %s", async (_, breakLists) => {
    addLease(MANAGER);
    addOperator();
    await using sidecar = await startSidecar(cluster);
    breakLists();
    for (let step = 0; step < 6; step += 1) {
      await renewFor(26_000, MANAGER, OPERATOR);
      expect([await findingsOf(sidecar), await leaderless(sidecar)]).toEqual([[], []]);
    }
  });

  it("is not reported if the wall clock jumps between two lists, as after a suspend", async () => {
    addLease(MANAGER);
    addOperator();
    await using sidecar = await startSidecar(cluster);
    await renewFor(12_000, MANAGER, OPERATOR);
    cluster.clock.shiftWall(5 * MINUTE);
    for (let step = 0; step < 6; step += 1) {
      await renewFor(2_000, MANAGER, OPERATOR);
      expect([await findingsOf(sidecar), await leaderless(sidecar)]).toEqual([[], []]);
    }
  });

  it("is not reported if our last list saw a handover", async () => {
    addOperator();
    cluster.objects.patch(resources.leases, OPERATOR, { spec: { renewTime: time(40_000) } });
    await using sidecar = await startSidecar(cluster);
    cluster.faults.failRequests({ match: LISTS, status: 500 });
    await renewFor(2_000, OPERATOR);
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await leaderless(sidecar)).not.toContain("warning");
  });
});

describe("a lock whose Job is deleted between two lists", () => {
  it.each([
    ["is not reported if the Job released it", true, []],
    ["is reported if it is still held", false, ["HolderNotFound stuck"]],
  ])("%s", async (_, isReleased, expected) => {
    addJob(cluster, "apply");
    const metadata = { name: "run", labels: { "captf.io/lease": "run" } };
    const spec = { holderIdentity: "apply", acquireTime: time(30 * MINUTE) };
    cluster.objects.create(resources.leases, { metadata, spec });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 1_000 });
    if (isReleased) cluster.objects.delete(resources.leases, "run");
    cluster.objects.delete(resources.jobs, "apply");
    await cluster.settle({ advance: 5_000 });
    expect(await findingsOf(sidecar)).toEqual([]);
    await cluster.settle({ advance: 10_000 });
    expect(await findingsOf(sidecar)).toEqual(expected);
  });
});

describe("the Lease cache", () => {
  it("is fresh without a watch, and counts nothing that an alert reads", async () => {
    addLease(MANAGER);
    await using sidecar = await startSidecar(cluster);
    await renewFor(4 * MINUTE, MANAGER);
    const head = Number(cluster.currentVersion());
    // The last list was at a multiple of ten seconds.
    await cluster.settle({ advance: 14_000 - (cluster.clock.monotonic() % 10_000) });
    expect(cluster.openWatches(resources.leases)).toBe(0);
    expect(await metricOf(sidecar, "stalewatch_cache_state", { state: "fresh" })).toBe(1);
    expect(await metricOf(sidecar, "stalewatch_cache_lag_upper_bound_seconds")).toBe(4);
    expect(await metricOf(sidecar, "stalewatch_head_resource_version")).toBe(head);
    expect(await metricOf(sidecar, "store_resource_version")).toBe(head);
    for (const name of ["list_failures", "watch_restarts", "relists", "missed_watch_events"])
      expect(await metricOf(sidecar, `stalewatch_${name}_total`), name).toBe(0);
  });

  it("is following between two lists if the lag budget is shorter", async () => {
    await using sidecar = await startSidecar(cluster, { lagBudgetMs: 5_000 });
    await cluster.settle({ advance: 7_000 });
    expect(await metricOf(sidecar, "stalewatch_cache_state", { state: "following" })).toBe(1);
  });

  it("is unknown and counts failures while its lists fail, and then recovers", async () => {
    await using sidecar = await startSidecar(cluster);
    const fault = cluster.faults.failRequests({ match: LISTS, status: 500 });
    await cluster.settle({ advance: 5 * MINUTE });
    expect(await metricOf(sidecar, "stalewatch_cache_state", { state: "unknown" })).toBe(1);
    expect(await metricOf(sidecar, "stalewatch_cache_lag_upper_bound_seconds")).toBe(300);
    expect(await metricOf(sidecar, "stalewatch_list_failures_total", { purpose: "cache" })).toBeGreaterThan(5);
    const { unread } = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(unread.map(({ what }) => what)).toEqual(["leases.coordination.k8s.io"]);
    fault.stop();
    await cluster.settle({ advance: 30_000 });
    expect(await metricOf(sidecar, "stalewatch_cache_state", { state: "fresh" })).toBe(1);
  });

  it("never contains the Leases of nodes", async () => {
    await using sidecar = await startSidecar(cluster);
    addLease({ namespace: "kube-node-lease", name: "node-1" });
    addLease(MANAGER);
    await cluster.settle({ advance: 10_000 });
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).objects).toMatchObject({ leases: 1 });
  });

  it("keeps its watches for several namespaces, which would each need a list", async () => {
    await using _ = await startSidecar(cluster, { namespaces: ["shop", "ops"] });
    expect(cluster.openWatches(resources.leases)).toBe(4);
  });
});
