import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Controller, ControllerGroup, type ControllerGroupOptions } from "../../../../src/library/controller/index.ts";
import { KubeClient, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../../src/testing/index.ts";
import { jobFor, type Run, runs } from "../objects.ts";
import { RecordingMeter } from "../recording.ts";

const { jobs, leases } = resources;
const LEASE = { namespace: "default", name: "runner" };
const OFF = "StaleControllerConsistencyRun=false";

let clock: VirtualClock;
let cluster: EmbeddedCluster;
let candidates: Candidate[];
beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await EmbeddedCluster.start({ clock });
  cluster.register({ ...runs, subresources: ["status"] });
  candidates = [];
});
afterEach(async () => {
  for (const candidate of candidates) candidate.stop.abort();
  await advance(60_000);
  await Promise.all(candidates.map(({ ended }) => ended));
  await cluster[Symbol.asyncDispose]();
});

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });

/** One of several Managers with the same lease. Its controller creates one Job for each Run, and sweeps. */
class Candidate {
  readonly stop = new AbortController();
  readonly meter = new RecordingMeter();
  readonly manager: ControllerGroup;
  readonly ended: Promise<void>;
  sweeps = 0;

  constructor(identity: string, more: Partial<ControllerGroupOptions> = {}) {
    const env = { clock, random: () => 0.5, meter: this.meter };
    const controller = new Controller<Run>("runner", {
      for: runs,
      owns: [jobs],
      async reconcile({ object: run, cached, write }) {
        if (cached(jobs).ownedBy(run).length === 0) await write.create(jobs, jobFor(run));
      },
      sweep: () => void (this.sweeps += 1),
    });
    this.manager = new ControllerGroup({
      controllers: [controller],
      leaderElection: { lease: LEASE, identity },
      syncPeriod: "10m",
      ...more,
    });
    this.ended = this.manager.run({
      signal: this.stop.signal,
      client: new KubeClient({ transport: cluster.transport(), env }),
      env,
    });
    candidates.push(this);
  }

  relists(): number {
    return this.meter.total("stalewatch_relists_total", { reason: "verification" });
  }

  get state(): string {
    return this.manager.status().state;
  }
}

async function startTwo(more: Partial<ControllerGroupOptions> = {}): Promise<[Candidate, Candidate]> {
  const first = new Candidate("a", more);
  await advance(0);
  const second = new Candidate("b", more);
  await advance(30_000);
  expect([first.state, second.state]).toEqual(["running", "standby"]);
  return [first, second];
}

/** The first leader creates a Job and stops, while the second one's cache of Jobs is stale. */
async function takeover(featureGates: string): Promise<void> {
  const [first, second] = await startTwo({ featureGates });
  cluster.faults.delay(jobs, 8_000);
  cluster.objects.create(runs, { metadata: { name: "export", namespace: "shop" }, spec: { approved: true } });
  await advance(0);
  expect(cluster.objects.list(jobs)).toHaveLength(1);
  first.stop.abort();
  await advance(60_000);
  expect(second.state).toBe("running");
}

describe("a new leader", () => {
  test("does not repeat the writes of the previous leader", async () => {
    await takeover("");
    expect(cluster.objects.list(jobs)).toHaveLength(1);
  });

  test("repeats them if the feature gate is off", async () => {
    await takeover(OFF);
    expect(cluster.objects.list(jobs).length).toBeGreaterThan(1);
  });

  test("relists caches without events after 0.5 s", async () => {
    const [first, second] = await startTwo();
    for (const resource of [runs, jobs]) cluster.faults.withholdBookmarks(resource);
    first.stop.abort();
    while (second.state === "standby") await advance(100);
    await advance(500);
    expect(second.state).toBe("running");
    expect(second.relists()).toBe(2);
  });

  test("starts immediately if there was none before", async () => {
    const only = new Candidate("a");
    await advance(0);
    expect([only.state, only.relists()]).toEqual(["running", 0]);
  });

  test.each([
    ["starts immediately if the previous one had released the lease before the caches were listed", undefined, 0],
    ["waits for its caches if there was another leader after they were listed", "other", 2],
  ])("%s", async (_what, other, relists) => {
    const first = new Candidate("a");
    await advance(0);
    first.stop.abort();
    await advance(0);
    // The cache of Jobs is listed now, and the one of Runs later.
    const allow = cluster.forbid({ resource: "runs" });
    const second = new Candidate("b");
    await advance(0);
    for (const holderIdentity of other === undefined ? [] : [other, ""]) {
      cluster.objects.patch(leases, LEASE, { spec: { holderIdentity } });
    }
    allow();
    while (second.state === "syncing") await advance(100);
    expect(second.state).toBe(relists === 0 ? "running" : "catching-up");
    await advance(500);
    expect(second.state).toBe("running");
    expect(second.relists()).toBe(relists);
  });

  test("waits for its caches if the lease of the previous one was deleted", async () => {
    const allow = cluster.forbid({ resource: "runs" });
    const only = new Candidate("a"); // reads that there is no lease
    await advance(0);
    cluster.objects.create(leases, { metadata: LEASE, spec: { holderIdentity: "other", leaseDurationSeconds: 15 } });
    allow();
    while (only.state === "syncing") await advance(100);
    expect(only.state).toBe("standby");
    cluster.objects.delete(leases, LEASE);
    while (only.state === "standby") await advance(100);
    expect(only.state).toBe("catching-up");
  });

  test("does not reconcile until the API server responds", async () => {
    const [first, second] = await startTwo();
    const fault = cluster.faults.failRequests({ match: { verb: "list", resource: "jobs" }, status: 500 });
    first.stop.abort();
    await advance(30_000);
    expect(second.manager.status().controllers[0]?.reconciles).toMatchObject({ unchanged: 0, changed: 0 });
    expect(fault.hits).toBeGreaterThan(3);
    expect(fault.hits).toBeLessThan(8);
    fault.stop();
    await advance(10_000);
    expect(second.state).toBe("running");
  });

  test("can be stopped while it waits for the API server", async () => {
    const [first, second] = await startTwo();
    cluster.faults.failRequests({ match: { verb: "list", resource: "jobs" }, status: 500 });
    first.stop.abort();
    await advance(30_000);
    second.stop.abort();
    await advance(1_000);
    await second.ended;
    expect(second.state).toBe("stopped");
  });

  test("is the only one that sweeps", async () => {
    const [first, second] = await startTwo();
    await advance(3 * 600_000);
    expect([first.sweeps, second.sweeps]).toEqual([3, 0]);
    first.stop.abort();
    await advance(3 * 600_000);
    expect(first.sweeps).toBe(3);
    expect(second.sweeps).toBeGreaterThanOrEqual(2);
  });
});
