import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ThresholdRules } from "../../src/cluster/findings/index.ts";
import { defineResource, KubeClient, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { controllersInCluster } from "./reports.ts";

const STEP_MS = 400;
const web = { namespace: "default", name: "web" };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  const template = { metadata: { labels: web }, spec: { containers: [{ name: "main", image: "web" }] } };
  const spec = { selector: { matchLabels: web }, template };
  cluster.objects.create(resources.deployments, { metadata: web, spec, status: { observedGeneration: 1_000 } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function write(): Promise<void> {
  const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  const live = await client.get(resources.deployments, web);
  live.metadata.annotations = { at: String(cluster.clock.now()) };
  await client.update(resources.deployments, live, { fieldManager: "busy" });
}

/** Runs a check while `busy` writes for `writeMs`. */
async function check(writeMs: number, thresholds: ThresholdRules = [], supplementsSidecar = false, writeOnce = write) {
  const { clock } = cluster;
  const startedAt = clock.now();
  const options = { namespaces: [], profiles: [], limit: 5, timeoutMs: 5_000, userAgent: "test", env: { clock } };
  const state = { isDone: false };
  const notes: string[] = [];
  const onWait = (note: string) => notes.push(note);
  const settings = { ...options, thresholds, supplementsSidecar, onWait };
  const checking = controllersInCluster({ ...settings, cluster: cluster.connect() }).finally(() => {
    state.isDone = true;
  });
  while (!state.isDone) {
    await cluster.settle({ advance: STEP_MS });
    if (clock.now() - startedAt < writeMs) await writeOnce();
  }
  const { at, controllers, unread } = await checking;
  const row = controllers.find(({ name }) => name === "deployment");
  const looping = controllers.filter(({ loops }) => loops.length > 0);
  return { seconds: Math.round((Date.parse(at) - startedAt) / 1_000), row, controllers, looping, unread, notes };
}

describe("a single check of a cluster", () => {
  it.each([
    { agoMs: 4_000, seconds: 0 },
    { agoMs: 1_000, seconds: 11 },
  ])("takes $seconds s if the last write was $agoMs ms ago", async ({ agoMs, seconds }) => {
    await write();
    await cluster.settle({ advance: agoMs });
    expect(await check(0)).toMatchObject({ seconds, row: { finding: null, loops: [] }, unread: [] });
    expect(cluster.openWatches()).toBe(0);
  });

  it("watches a loop until its threshold, and names its manager", async () => {
    await write();
    const row = { status: "warning", finding: { check: "write-loop" }, loops: [{ name: "web", managers: ["busy"] }] };
    expect(await check(60_000)).toMatchObject({ seconds: 31, row });
  });

  it("reports no loop that stops before its threshold", async () => {
    await write();
    expect(await check(9_000)).toMatchObject({ seconds: 21, row: { finding: null, loops: [] } });
  });

  it("does not wait for a distant threshold", async () => {
    await write();
    const row = { status: "pending", loops: [{ managers: ["busy"] }] };
    const thresholds = [{ check: "write-loop", ages: { warningMs: 3_600_000 } }];
    expect(await check(60_000, thresholds)).toMatchObject({ seconds: 11, row });
  });

  describe("with a type that has no profile", () => {
    const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
    const writeWidget = async (): Promise<void> => {
      const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
      const body = { status: { observedGeneration: 1, triedAt: String(cluster.clock.now()) } };
      await client.patch(widgets, web, { type: "merge", body }, { subresource: "status", fieldManager: "busy" });
    };

    beforeEach(async () => {
      cluster.register({ ...widgets, subresources: ["status"] });
      cluster.objects.create(widgets, { metadata: web, spec: {} });
      await cluster.settle({ advance: 60_000 });
      await writeWidget();
    });

    it.each([
      { agoMs: 4_000, seconds: 0 },
      { agoMs: 1_000, seconds: 11 },
    ])("takes $seconds s if the last write was $agoMs ms ago", async ({ agoMs, seconds }) => {
      await cluster.settle({ advance: agoMs });
      expect(await check(0)).toMatchObject({ seconds, looping: [], unread: [] });
      expect(cluster.openWatches()).toBe(0);
    });

    it("finds a write loop", async () => {
      const looping = [{ finding: { check: "write-loop" }, loops: [{ kind: "Widget", managers: ["busy"] }] }];
      expect(await check(60_000, [], false, writeWidget)).toMatchObject({ seconds: 31, looping });
    });

    it("counts an object that is created while it watches", async () => {
      const create = (): void => {
        cluster.objects.create(widgets, { metadata: { ...web, name: "late" }, status: { observedGeneration: 1 } });
      };
      cluster.clock.setTimer(create, 5_000);
      const { controllers } = await check(0);
      expect(controllers.map(({ objects }) => objects.total)).toContain(2);
    });

    it("leaves that to a sidecar if it only adds logs", async () => {
      expect(await check(60_000, [], true, writeWidget)).toMatchObject({ seconds: 0, notes: [] });
    });

    it("says so if it may not watch the type", async () => {
      cluster.faults.failRequests({ match: { resource: "widgets", verb: "watch" }, status: 403 });
      const { looping, notes } = await check(60_000, [], false, writeWidget);
      expect(looping).toEqual([]);
      expect(notes).toContainEqual(expect.stringContaining("cannot check widgets.example.com for write loops"));
    });
  });

  it("answers for the other types if one is too slow", async () => {
    cluster.faults.slowRequests({ match: { resource: "daemonsets" }, ms: 60_000 });
    const { row, unread } = await check(0);
    expect(row).toMatchObject({ objects: { total: 1 } });
    expect(unread).toMatchObject([{ what: "daemonsets.apps", required: true }]);
  });
});
