import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ClusterMonitor } from "../../../src/sidecar/index.ts";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { jobsInCluster } from "../../reports/reports.ts";
import { addJob } from "../../jobs/rig.ts";

const MINUTE = 60_000;
const MANAGER = "kube-controller-manager";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  const renewTime = new Date(cluster.clock.now()).toISOString().replace("Z", "000Z");
  cluster.objects.create(resources.leases, {
    metadata: { namespace: "kube-system", name: MANAGER },
    spec: { holderIdentity: "node-1_a", acquireTime: renewTime, renewTime, leaseDurationSeconds: 15 },
  });
});
afterEach(() => cluster[Symbol.asyncDispose]());

describe("the lease of another namespace under --watch", () => {
  it.each([
    { state: "can be reached", isUnreachable: false, reason: "NoLeader" },
    { state: "cannot be reached", isUnreachable: true, reason: undefined },
  ])("gives the reason $reason without a renewal if the API server $state", async ({ isUnreachable, reason }) => {
    const options = { cluster: cluster.connect(), namespaces: ["default"], version: "test" };
    const monitor = new ClusterMonitor(options, resolveEnv({ clock: cluster.clock }), "controllers");
    const { controllers } = await monitor.runDuring(async () => {
      await cluster.settle({ advance: 5_000 });
      cluster.faults.unreachable(isUnreachable);
      await cluster.settle({ advance: 10 * MINUTE });
      return monitor.features.controllers({ limit: 0 });
    });
    expect(controllers.find(({ name }) => name === "deployment")).toMatchObject({
      finding: reason ? { reason } : null,
    });
  });
});

describe("the search for the cause of an ignored Job", () => {
  it.each([
    { resource: "configmaps", seconds: 1, cause: MANAGER },
    { resource: "deployments", seconds: 8, cause: undefined },
  ])("ends after $seconds of 10 s if requests for $resource hang", async ({ resource, seconds, cause }) => {
    addJob(cluster, "untouched");
    await cluster.settle({ advance: 10 * MINUTE });
    cluster.faults.slowRequests({ match: { resource }, ms: 60 * MINUTE });
    const { clock } = cluster;
    const startedAt = clock.now();
    const options = { namespaces: ["default"], all: false, timeoutMs: 10_000, userAgent: "test", env: { clock } };
    const state = { isDone: false };
    const asking = jobsInCluster({ ...options, cluster: cluster.connect() }).finally(() => (state.isDone = true));
    while (!state.isDone) await cluster.settle({ advance: 1_000 });
    const { findings } = await asking;
    expect(clock.now() - startedAt).toBe(seconds * 1_000);
    expect(findings.map(({ check, causedBy }) => [check, causedBy?.name])).toEqual([["job-ignored", cause]]);
    expect(cluster.openWatches()).toBe(0);
  });
});
