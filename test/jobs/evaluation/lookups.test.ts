import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";

const QUOTA = 'pods "a-x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=4, limited: pods=4';

describe("lookups", () => {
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

  /** Adds a Job that has started but has no pod. */
  function addWithoutPods(name: string): { uid: string } {
    return addJob(cluster, name, { status: { startTime: "2026-01-01T00:00:00Z" } });
  }

  function rejectPod(job: string, uid: string): void {
    const at = new Date(cluster.clock.now()).toISOString();
    cluster.objects.create(resources.events, {
      metadata: { name: `${job}.rejected` },
      involvedObject: { kind: "Job", namespace: "default", name: job, uid },
      type: "Warning",
      reason: "FailedCreate",
      message: QUOTA,
      firstTimestamp: at,
      lastTimestamp: at,
      count: 3,
    });
  }

  const readsOf = (resource: string): readonly string[] =>
    live.lookupPaths.filter((path) => path.includes(`/${resource}?`));

  it("keep a warning that has expired, until the pod makes progress", async () => {
    const startTime = "2026-01-01T00:00:00Z";
    addPod(cluster, "a", addJob(cluster, "a", { status: { startTime, active: 1 } }).uid, {
      spec: { nodeName: "worker-1" },
      status: { phase: "Pending", startTime },
    });
    cluster.objects.create(resources.events, {
      metadata: { name: "attach" },
      involvedObject: { uid: cluster.objects.get(resources.pods, "a-x")?.metadata.uid ?? "" },
      type: "Warning",
      reason: "FailedAttachVolume",
      message: 'Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) db-0',
      firstTimestamp: startTime,
    });
    await cluster.settle({ advance: 20 * 60_000 });
    expect(live.states()).toEqual(["a volume-mount stuck warning"]);
    cluster.objects.delete(resources.events, "attach");
    await cluster.settle({ advance: 5 * 60_000 });
    expect(live.states()).toEqual(["a volume-mount stuck warning"]);
    cluster.objects.update(resources.pods, "a-x", (pod) => void (pod.status.phase = "Running"));
    await cluster.settle({ advance: 1_000 });
    expect(live.states()).toEqual([]);
  });

  it("read the events about a Job only once it looks wrong", async () => {
    const { uid } = addWithoutPods("a");
    rejectPod("a", uid);
    await cluster.settle({ advance: 29_000 });
    expect(live.lookupPaths).toEqual([]);
    await cluster.settle({ advance: 1_000 });
    expect(readsOf("events")).toHaveLength(1);
    expect(readsOf("events")[0]).toContain(`fieldSelector=involvedObject.uid=${uid}`);
    expect(live.states()).toEqual(["a quota-exceeded pending warning"]);
  });

  it("delay a finding until the result arrives", async () => {
    const { uid } = addWithoutPods("a");
    rejectPod("a", uid);
    await cluster.settle({ advance: 600_000 });
    expect(live.logged).toEqual(["warn Object is stuck Job quota-exceeded warning"]);
  });

  it("are repeated while the finding lasts", async () => {
    const { uid } = addWithoutPods("a");
    await cluster.settle({ advance: 90_000 });
    rejectPod("a", uid);
    await cluster.settle({ advance: 60_000 });
    expect(live.states()).toEqual(["a quota-exceeded pending warning"]);
  });

  it("about many Jobs of a namespace share one list", async () => {
    for (let index = 0; index < 200; index += 1) {
      const { uid } = addWithoutPods(`a-${index}`);
      rejectPod(`a-${index}`, uid);
    }
    await cluster.settle({ advance: 40_000 });
    expect(readsOf("events").length).toBeLessThan(5);
    expect(new Set(live.states().map((line) => line.split(" ")[1]))).toEqual(new Set(["quota-exceeded"]));
  });

  it("that are forbidden name the missing rule and are rarely repeated", async () => {
    cluster.forbid({ resource: "events" });
    addWithoutPods("a");
    await cluster.settle({ advance: 550_000 });
    expect(readsOf("events")).toHaveLength(1);
    const note =
      'may not list events in default: add to a Role in default: {apiGroups: [""], resources: ["events"], verbs: ["list"]}';
    expect(live.lookups.notes()).toEqual([note]);
    expect(live.list().map(({ evidence }) => evidence.at(-1))).toEqual([note]);
    await cluster.settle({ advance: 300_000 });
    expect(readsOf("events")).toHaveLength(2);
  });

  it("delay a finding by ten seconds at most", async () => {
    cluster.faults.slowRequests({ match: { resource: "events" }, ms: 60_000, times: 1 });
    addJob(cluster, "a");
    await cluster.settle({ advance: 60_000 });
    expect(live.states()).toEqual(["a job-ignored stuck critical"]);
  });

  it("do not reset the age of a state that another finding hides for a while", async () => {
    const { uid } = addJob(cluster, "a", {
      spec: { completionMode: "Indexed", completions: 2 },
      status: { startTime: "2026-01-01T00:00:00Z", failedIndexes: "1" },
    });
    await cluster.settle({ advance: 3_600_000 });
    const [before] = live.list();
    expect(before).toMatchObject({ check: "indexes-blocked", state: "stuck", since: "2026-01-01T00:00:00Z" });
    rejectPod("a", uid);
    await cluster.settle({ advance: 600_000 });
    expect(live.states()).toEqual(["a quota-exceeded stuck warning"]);
    const lastTimestamp = new Date(cluster.clock.now()).toISOString();
    cluster.objects.patch(resources.events, "a.rejected", {
      type: "Normal",
      reason: "SuccessfulCreate",
      lastTimestamp,
    });
    await cluster.settle({ advance: 60_000 });
    expect(live.list()[0]).toMatchObject({
      check: "indexes-blocked",
      state: "stuck",
      since: "2026-01-01T00:00:00Z",
    });
  });

  it("are not needed for healthy Jobs", async () => {
    addJob(cluster, "done", { status: { conditions: [{ type: "Complete", status: "True" }] } });
    addJob(cluster, "asleep", { spec: { suspend: true } });
    await cluster.settle({ advance: 10_000 });
    expect(live.lookupPaths).toEqual([]);
  });
});
