import { describe, expect, it } from "vitest";
import { findFacts } from "../../../../src/race/trial/play/facts/kinds.ts";
import { conditionsOf, JOB, JOBS, ownedBy, pod, PODS, start } from "./simulated-cluster.ts";

const A = `${JOBS}/a`;
const GATED = { schedulingGates: [{ name: "example.com/quota" }] };
const UNGATE = { spec: { schedulingGates: null } };

const job = (spec = {}, podSpec = {}) => ({
  ...JOB,
  spec: { template: { spec: { ...JOB.spec.template.spec, ...podSpec } }, ...spec },
});

async function startJobs(options = {}) {
  const cluster = await start(options);
  const phases = async () => (await cluster.get(PODS)).items.map(({ status }) => status.phase).toSorted();
  const wait = (ms) => cluster.send("GET", PODS, undefined, ms);
  return { ...cluster, phases, wait };
}

describe("a Job", () => {
  it.each([
    [{}, 1, 1],
    [{ completions: 3, parallelism: 2 }, 2, 3],
    [{ completions: 2, parallelism: 5 }, 2, 2],
    [{ completions: 0 }, 0, 0],
    [{ parallelism: 2 }, 2, 2],
    [{ completions: 5_000 }, 1, 100],
  ])("with %j runs %i pods, and is complete with %i after 1.2 seconds", async (spec, running, succeeded) => {
    const { send, get, phases, wait } = await startJobs();
    await send("POST", JOBS, job(spec), 1_199);
    expect(await phases()).toEqual(Array(running).fill("Running"));
    await wait(1);
    expect(await phases()).toEqual(Array(succeeded).fill("Succeeded"));
    expect(conditionsOf((await get(A)).status)).toContain("Complete=True");
  });

  it("is complete only after its pod, which has the same name in each run, and goes with it", async () => {
    const [first, second] = [await start(), await start()];
    await second.send("POST", JOBS, { ...JOB, metadata: { name: "b" } });
    for (const { send } of [first, second]) await send("POST", JOBS, JOB);
    const [name] = await first.names(PODS);
    expect(name).toMatch(/^a-[b-z2-9]{5}$/);
    expect(await second.names(PODS)).toContain(name);
    expect(first.life(`${PODS}/${name}`).endedAt).toBeLessThan(first.life(A).endedAt);
    await first.send("DELETE", A, { propagationPolicy: "Background" });
    expect(await first.names(PODS)).toEqual([]);
  });

  it.each([
    [1, "0"],
    [2, "0,1"],
    [3, "0-2"],
  ])("with %i indexes has completed %s", async (completions, completedIndexes) => {
    const { send, get } = await start();
    await send("POST", JOBS, job({ completions, completionMode: "Indexed" }));
    const { items } = await get(PODS);
    expect((await get(A)).status.completedIndexes).toBe(completedIndexes);
    expect(items.at(-1)).toMatchObject({
      metadata: { labels: { "batch.kubernetes.io/job-completion-index": `${completions - 1}` } },
      spec: { hostname: `a-${completions - 1}` },
    });
    expect(new Set(items.map(({ status }) => status.podIP)).size).toBe(completions);
  });

  it("loses its pod while it is suspended, and says so", async () => {
    const { send, get, phases } = await startJobs();
    await send("POST", JOBS, JOB, 500);
    await send("PATCH", A, { spec: { suspend: true } });
    expect(await phases()).toEqual([]);
    expect((await get(A)).status).toMatchObject({ active: 0, conditions: [{ type: "Suspended", status: "True" }] });
    await send("PATCH", A, { spec: { suspend: false } });
    expect(await phases()).toEqual(["Succeeded"]);
    expect(conditionsOf((await get(A)).status)).toContain("Suspended=False");
  });

  it("waits while its parallelism is 0", async () => {
    const { send, get } = await start();
    await send("POST", JOBS, job({ completions: 1, parallelism: 0 }));
    expect((await get(A)).status.succeeded).toBeUndefined();
    await send("PATCH", A, { spec: { parallelism: 1 } });
    expect((await get(A)).status.succeeded).toBe(1);
  });

  it.each([1, 2])("with a parallelism of %i waits for each gate, and not for the next one", async (parallelism) => {
    const { send, get, phases } = await startJobs();
    const ungateOne = async () => {
      const gated = (await get(PODS)).items.find(({ status }) => status.phase === "Pending");
      await send("PATCH", `${PODS}/${gated.metadata.name}`, UNGATE);
    };
    await send("POST", JOBS, job({ completions: 2, parallelism }, GATED));
    expect((await get(A)).status).toMatchObject({ active: parallelism, ready: 0 });
    await ungateOne();
    expect(await phases()).toEqual(["Pending", "Succeeded"]);
    expect((await get(A)).status).toMatchObject({ active: 1, succeeded: 1 });
    await ungateOne();
    expect((await get(A)).status).toMatchObject({ active: 0, succeeded: 2 });
  });

  it("replaces a deleted pod that a finalizer keeps, and takes no longer", async () => {
    const { send, get, names, phases } = await startJobs();
    await send("POST", JOBS, JOB, 200);
    const path = `${PODS}/${(await names(PODS))[0]}`;
    await send("PATCH", path, { metadata: { finalizers: ["example.com/a"] } }, 0);
    await send("DELETE", path, undefined, 1_000);
    expect(await phases()).toEqual(["Running", "Succeeded"]);
    expect((await get(A)).status.succeeded).toBe(1);
  });

  it("leaves an orphan that ends, and that does not keep its successor from a pod", async () => {
    const { send, phases } = await startJobs();
    await send("POST", JOBS, JOB, 200);
    await send("DELETE", A);
    await send("POST", JOBS, JOB);
    expect(await phases()).toEqual(["Succeeded", "Succeeded"]);
  });

  it("loses its running pod if a test makes it fail", async () => {
    const { send, get, phases } = await startJobs();
    await send("POST", JOBS, JOB, 200);
    await send("PATCH", `${A}/status`, { status: { conditions: [{ type: "Failed", status: "True" }] } });
    expect([await phases(), conditionsOf((await get(A)).status)]).toEqual([[], ["Failed=True"]]);
  });

  it("has pods that are not compared", async () => {
    const { send, names, history } = await start();
    await send("POST", JOBS, JOB);
    const path = `${PODS}/${(await names(PODS))[0]}`;
    await send("DELETE", path);
    expect(findFacts(history).map(({ resource }) => resource)).toEqual(["jobs.batch"]);
  });
});

const ownPod = (controller) => (send, owner) => {
  const ownerReferences = [{ ...ownedBy(owner).ownerReferences[0], controller }];
  return send("POST", PODS, pod("own", {}, { ownerReferences }));
};
const ownStatus = (status) => (send) => send("PATCH", `${A}/status?fieldManager=other`, { status });

describe("a program that may be the controller of Jobs", () => {
  it.each([
    ["a pod that the Job controls", 0, ownPod(true)],
    ["a pod that the Job only owns", 1, ownPod(false)],
    ["the bookkeeping of a controller", 0, ownStatus({ uncountedTerminatedPods: {} })],
    ["another status", 1, ownStatus({ startTime: null })],
  ])("after %s, a Job of a later run completes with %i pods", async (_, count, write) => {
    const managedTypes = new Set();
    const first = await start({ managedTypes });
    await write(first.send, await first.send("POST", JOBS, JOB, 0));
    const second = await start({ managedTypes });
    await second.send("POST", JOBS, JOB, 1_200);
    expect(await second.names(PODS)).toHaveLength(count);
    expect((await second.get(A)).status.succeeded).toBe(1);
  });

  it("gets a node for its pods", async () => {
    const { send, get } = await start();
    await ownPod(true)(send, await send("POST", JOBS, JOB, 0));
    expect((await get(PODS)).items).toMatchObject([{ spec: { nodeName: "stalewatch-race" } }]);
  });
});
