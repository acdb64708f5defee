import { describe, expect, it } from "vitest";
import { findFacts } from "../../../../src/race/trial/play/facts/kinds.ts";
import { findOwnersThatWentFirst } from "../../../../src/race/trial/play/facts/facts.ts";
import {
  APPS,
  conditionsOf,
  containers,
  CORE,
  JOB,
  JOBS,
  labels,
  MAPS,
  NEW_IMAGE,
  NOW,
  ownedBy,
  pod,
  PODS,
  start,
  workload,
} from "./simulated-cluster.ts";

async function addresses(order) {
  const { send, get } = await start();
  for (const name of order) await send("POST", PODS, pod(name), 1_000);
  return (await get(PODS)).items.map(({ status }) => status.podIP);
}

describe("a workload", () => {
  it.each([
    ["statefulsets", { replicas: 2 }, ["web-0", "web-1"]],
    ["statefulsets", { ordinals: { start: 3 } }, ["web-3"]],
    ["deployments", { replicas: 2 }, ["web-deployment-0", "web-deployment-1"]],
    ["replicasets", {}, ["web-replicaset-0"]],
    ["daemonsets", {}, ["web-daemonset-0"]],
  ])("of the type %s with %j gets %j, which go with it", async (type, spec, expected) => {
    const { send, get, names } = await start();
    await send("POST", `${APPS}/${type}`, workload(spec));
    expect(await names(PODS)).toEqual(expected);
    expect(await get(`${PODS}/${expected[0]}`)).toMatchObject({ metadata: { labels }, status: { phase: "Running" } });
    await send("DELETE", `${APPS}/${type}/web`);
    expect(await names(PODS)).toEqual([]);
  });

  it("follows its replicas", async () => {
    const { send, names } = await start();
    await send("POST", `${APPS}/statefulsets`, workload({ replicas: 3 }));
    await send("PATCH", `${APPS}/statefulsets/web`, { spec: { replicas: 1 } });
    expect(await names(PODS)).toEqual(["web-0"]);
    await send("PATCH", `${APPS}/statefulsets/web`, { spec: { replicas: 5_000 } }, 250);
    expect(await names(PODS)).toHaveLength(100);
  });

  it("is ready only once its pods run", async () => {
    const { send, life } = await start();
    await send("POST", `${APPS}/statefulsets`, workload());
    const version = (path) => Number(life(path).object.metadata.resourceVersion);
    expect(life(`${APPS}/statefulsets/web`).object.status.readyReplicas).toBe(1);
    expect(version(`${APPS}/statefulsets/web`)).toBeGreaterThan(version(`${PODS}/web-0`));
  });

  it("is ready if an orphan has the name of its pod", async () => {
    const { send, get } = await start();
    await send("POST", PODS, pod("web-0"));
    await send("POST", `${APPS}/statefulsets`, workload());
    expect((await get(`${APPS}/statefulsets/web`)).status.readyReplicas).toBe(1);
  });

  it("is ready without pods that are refused", async () => {
    const { send, get, names } = await start();
    await send("POST", `${APPS}/deployments`, { ...workload(), metadata: { name: "a".repeat(250) } });
    expect(await names(PODS)).toEqual([]);
    expect((await get(`${APPS}/deployments`)).items[0].status.readyReplicas).toBe(1);
  });

  it.each([
    ["statefulsets", "web-0", "web-0"],
    ["deployments", "web-deployment-0", "web-deployment-1"],
  ])("of the type %s replaces a deleted %s with %s", async (type, deleted, created) => {
    const { send, names } = await start();
    await send("POST", `${APPS}/${type}`, workload());
    await send("DELETE", `${PODS}/${deleted}`);
    expect(await names(PODS)).toEqual([created]);
  });

  it.each([
    ["statefulsets", {}, "b"],
    ["statefulsets", { updateStrategy: { type: "OnDelete" } }, "a"],
    ["deployments", {}, "b"],
    ["replicasets", {}, "a"],
  ])("of the type %s with %j runs the image %s after a change to b", async (type, spec, image) => {
    const { send, get } = await start();
    await send("POST", `${APPS}/${type}`, workload(spec));
    await send("PATCH", `${APPS}/${type}/web`, NEW_IMAGE);
    expect((await get(PODS)).items).toMatchObject([{ spec: { containers: [{ image }] } }]);
  });

  it("gives the pods of a StatefulSet their revision, and a volume for each claim", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/statefulsets`, workload({ volumeClaimTemplates: [{ metadata: { name: "data" } }] }));
    const { updateRevision } = (await get(`${APPS}/statefulsets/web`)).status;
    expect(await get(`${PODS}/web-0`)).toMatchObject({
      metadata: { labels: { "controller-revision-hash": updateRevision } },
      spec: { volumes: [{ name: "data" }] },
    });
  });

  it("gets no pods, also in a later run, once the program has created one for its type", async () => {
    const managedTypes = new Set();
    const first = await start({ managedTypes });
    const owner = await first.send("POST", `${APPS}/replicasets`, workload());
    await first.send("POST", PODS, pod("own", {}, ownedBy(owner)));
    expect((await first.get(PODS)).items.map(({ metadata, spec }) => [metadata.name, spec.nodeName])).toEqual([
      ["own", undefined],
    ]);
    const second = await start({ managedTypes });
    await second.send("POST", `${APPS}/replicasets`, workload());
    await second.send("POST", `${APPS}/statefulsets`, workload());
    expect(await second.names(PODS)).toEqual(["web-0"]);
  });

  it("leaves a second to a program that may be its controller, and then its children too", async () => {
    const { send, life } = await start();
    const owner = await send("POST", `${APPS}/deployments`, workload(), 900);
    await send("POST", `${APPS}/replicasets`, { ...workload(), metadata: { name: "web", ...ownedBy(owner) } });
    expect([life(`${PODS}/web-deployment-0`), life(`${PODS}/web-replicaset-0`)]).toEqual([undefined, undefined]);
  });

  it.each([
    ["/status?fieldManager=other", []],
    ["?fieldManager=other", ["web-0"]],
  ])("after a write to web%s has the pods %j", async (ending, pods) => {
    const { send, names } = await start();
    await send("POST", `${APPS}/statefulsets`, workload());
    await send("PATCH", `${APPS}/statefulsets/web${ending}`, { spec: { minReadySeconds: 1 }, status: { replicas: 2 } });
    expect(await names(PODS)).toEqual(pods);
  });

  it("keeps its pods if the program gives it another child", async () => {
    const { send, names } = await start();
    const owner = await send("POST", `${APPS}/statefulsets`, workload());
    await send("POST", MAPS, { metadata: { name: "a", ...ownedBy(owner) } });
    expect(await names(PODS)).toEqual(["web-0"]);
  });

  it("has pods of which only the deletion is a fact", async () => {
    const { send, history } = await start();
    const metadata = { name: "web", finalizers: ["example.com/a"] };
    await send("POST", `${APPS}/statefulsets`, { ...workload({ replicas: 2 }), metadata });
    await send("PATCH", `${PODS}/web-0`, { metadata: { labels: { role: "leader" } } });
    await send("DELETE", `${PODS}/web-1`);
    const facts = [...findFacts(history, { position: 0, name: "a" }), ...findFacts(history)];
    expect(facts.filter(({ resource }) => resource === "pods")).toMatchObject([{ kind: "deleted", name: "web-1" }]);
    await send("DELETE", `${APPS}/statefulsets/web`);
    await send("PATCH", `${APPS}/statefulsets/web`, { metadata: { finalizers: null } });
    expect(findOwnersThatWentFirst(history)).toEqual([]);
  });
});

describe("a pod", () => {
  it.each([
    [{}, "stalewatch-race", ["stalewatch-race"]],
    [{ nodeName: "other" }, "other", []],
  ])("with %j runs on %s", async (spec, nodeName, nodes) => {
    const { send, get, names } = await start();
    await send("POST", PODS, pod("a", spec));
    expect(await get(`${PODS}/a`)).toMatchObject({ spec: { nodeName }, status: { phase: "Running" } });
    expect(await names("/api/v1/nodes")).toEqual(nodes);
  });

  it("gets an address for documentation, whatever the order", async () => {
    const first = await addresses(["a", "b"]);
    for (const address of first) expect(address).toMatch(/^198\.51\.100\.\d+$/);
    expect(await addresses(["b", "a"])).toEqual(first);
  });

  it("shares its address with no other of its workload", async () => {
    expect(new Set(await addresses(Array.from({ length: 30 }, (_, index) => `a-${index}`))).size).toBe(30);
  });

  it.each(["Never", "Always"])("with restartPolicy %s keeps running", async (restartPolicy) => {
    const { send, get } = await start();
    await send("POST", PODS, pod("a", { restartPolicy }));
    expect((await get(`${PODS}/a`)).status.phase).toBe("Running");
  });
});

it.each([
  [undefined, 1],
  ["kubernetes.io/job-controller", 1],
  ["example.com/dispatcher", undefined],
])("a Job that is managed by %s has %s successes", async (managedBy, succeeded) => {
  const { send, get } = await start();
  const template = { spec: { containers, restartPolicy: "Never" } };
  await send("POST", JOBS, { metadata: { name: "a" }, spec: { managedBy, template } });
  expect((await get(`${JOBS}/a`)).status?.succeeded).toBe(succeeded);
});

describe("a deletion in the foreground", () => {
  const FOREGROUND = { propagationPolicy: "Foreground" };

  it.each([
    [true, ["child", "grandchild", "owner"]],
    [false, ["child", "grandchild"]],
  ])("with blockOwnerDeletion %s leaves %j while a finalizer holds the last", async (blocks, remaining) => {
    const { send, names } = await start();
    const owner = await send("POST", MAPS, { metadata: { name: "owner" } });
    const child = await send("POST", MAPS, { metadata: { name: "child", ...ownedBy(owner, blocks) } });
    await send("POST", MAPS, { metadata: { name: "grandchild", finalizers: ["example.com/a"], ...ownedBy(child) } });
    await send("DELETE", `${MAPS}/owner`, FOREGROUND);
    expect(await names(MAPS)).toEqual(remaining);
    await send("PATCH", `${MAPS}/grandchild`, { metadata: { finalizers: null } });
    expect(await names(MAPS)).toEqual([]);
  });

  it("removes the pods of a workload first", async () => {
    const { send, life } = await start();
    await send("POST", `${APPS}/statefulsets`, workload());
    await send("DELETE", `${APPS}/statefulsets/web`, FOREGROUND);
    expect(life(`${PODS}/web-0`).removedAt).toBeLessThan(life(`${APPS}/statefulsets/web`).removedAt);
  });

  it("does not begin with the finalizer alone", async () => {
    const { send, get, names } = await start();
    const owner = await send("POST", MAPS, { metadata: { name: "owner", finalizers: ["foregroundDeletion"] } });
    await send("POST", MAPS, { metadata: { name: "child", ...ownedBy(owner) } });
    expect(await names(MAPS)).toEqual(["child", "owner"]);
    expect((await get(`${MAPS}/owner`)).metadata.finalizers).toEqual(["foregroundDeletion"]);
  });

  it.each([
    [true, ["child", "grandchild", "owner"]],
    [false, ["child", "grandchild"]],
  ])("with blockOwnerDeletion %s leaves %j, whatever an owner that is gone has set", async (blocks, remaining) => {
    const { send, names } = await start();
    const gone = await send("POST", MAPS, { metadata: { name: "gone" } });
    const owner = await send("POST", MAPS, { metadata: { name: "owner" } });
    const ownerReferences = [...ownedBy(gone).ownerReferences, ...ownedBy(owner, blocks).ownerReferences];
    const child = await send("POST", MAPS, { metadata: { name: "child", ownerReferences } });
    await send("POST", MAPS, { metadata: { name: "grandchild", finalizers: ["example.com/a"], ...ownedBy(child) } });
    await send("DELETE", `${MAPS}/gone`);
    await send("DELETE", `${MAPS}/owner`, FOREGROUND);
    expect(await names(MAPS)).toEqual(remaining);
  });

  it("does not wait for a dependent that another owner keeps", async () => {
    const { send, names } = await start();
    const owners = [
      await send("POST", MAPS, { metadata: { name: "a" } }),
      await send("POST", MAPS, { metadata: { name: "b" } }),
    ];
    const ownerReferences = owners.flatMap((owner) => ownedBy(owner).ownerReferences);
    await send("POST", MAPS, { metadata: { name: "child", ownerReferences } });
    await send("DELETE", `${MAPS}/a`, FOREGROUND);
    expect(await names(MAPS)).toEqual(["b", "child"]);
  });
});

describe("the status", () => {
  const READY = { replicas: 2, readyReplicas: 2, availableReplicas: 2, observedGeneration: 1 };
  const AVAILABLE = ["Available", "Progressing"].map((type) => ({ type, status: "True" }));

  it.each([
    ["deployments", { ...READY, updatedReplicas: 2, conditions: AVAILABLE }],
    ["statefulsets", { ...READY, updatedReplicas: 2, currentReplicas: 2 }],
    ["replicasets", READY],
    ["daemonsets", { desiredNumberScheduled: 1, numberReady: 1, numberAvailable: 1, observedGeneration: 1 }],
  ])("of %s is ready", async (type, status) => {
    const { send, get } = await start();
    await send("POST", `${APPS}/${type}`, workload({ replicas: 2 }));
    expect(await get(`${APPS}/${type}/web`)).toMatchObject({ status });
  });

  it("of a claim is bound, without a node", async () => {
    const { send, get, names } = await start();
    await send("POST", `${CORE}/persistentvolumeclaims`, { metadata: { name: "a" } });
    expect(await get(`${CORE}/persistentvolumeclaims/a`)).toMatchObject({ status: { phase: "Bound" } });
    expect(await names("/api/v1/nodes")).toEqual([]);
  });

  it("of a Job's pod is running after 200 ms, and has succeeded a second later", async () => {
    const { send, get } = await start();
    await send("POST", JOBS, JOB, 200);
    const [{ status: running }] = (await send("GET", PODS, undefined, 1_000)).items;
    const [{ status: ended }] = (await get(PODS)).items;
    expect(conditionsOf(running)).toContain("Ready=True");
    expect(running.containerStatuses).toMatchObject([
      { name: "main", ready: true, started: true, state: { running: { startedAt: NOW } } },
    ]);
    expect(conditionsOf(ended)).toEqual([
      "PodReadyToStartContainers=False",
      "Initialized=True",
      "Ready=False",
      "ContainersReady=False",
      "PodScheduled=True",
    ]);
    expect(ended.containerStatuses).toMatchObject([
      { name: "main", ready: false, started: false, state: { terminated: { exitCode: 0 } } },
    ]);
  });

  it("of a Job is active after 200 ms, and complete a second later", async () => {
    const { send, get } = await start();
    await send("POST", JOBS, { ...JOB, spec: { ...JOB.spec, completions: 3 } }, 200);
    expect(await send("GET", `${JOBS}/a`, undefined, 1_000)).toMatchObject({ status: { active: 1, startTime: NOW } });
    const { status } = await get(`${JOBS}/a`);
    expect([status.succeeded, conditionsOf(status)]).toEqual([3, ["SuccessCriteriaMet=True", "Complete=True"]]);
  });

  it("of a Job stops while it is suspended, and keeps its start time", async () => {
    const { send, get } = await start();
    await send("POST", JOBS, JOB, 500);
    await send("PATCH", `${JOBS}/a`, { spec: { suspend: true } });
    expect((await get(`${JOBS}/a`)).status.succeeded).toBeUndefined();
    await send("PATCH", `${JOBS}/a`, { spec: { suspend: false } });
    expect(await get(`${JOBS}/a`)).toMatchObject({ status: { succeeded: 1, startTime: NOW } });
  });

  it("of a pod that has ended stays", async () => {
    const { send, get } = await start();
    await send("POST", PODS, pod("a"), 100);
    await send("PATCH", `${PODS}/a/status`, { status: { phase: "Failed" } });
    expect((await get(`${PODS}/a`)).status.phase).toBe("Failed");
  });
});

describe("the pods of a workload", () => {
  it.each([
    ["statefulsets", "web-0", "web-0"],
    ["deployments", "web-deployment-0", undefined],
  ])("of the type %s are controlled by it, and %s has the label of a pod name %s", async (type, name, label) => {
    const { send, get } = await start();
    const { metadata: owner } = await send("POST", `${APPS}/${type}`, workload());
    const { metadata } = await get(`${PODS}/${name}`);
    expect(metadata.ownerReferences).toMatchObject([{ uid: owner.uid, controller: true, blockOwnerDeletion: true }]);
    expect(metadata.labels["statefulset.kubernetes.io/pod-name"]).toBe(label);
  });

  it("come after a second, or after 200 ms if it has an owner", async () => {
    const { send, names } = await start();
    const owner = await send("POST", MAPS, { metadata: { name: "owner" } });
    await send("POST", `${APPS}/statefulsets`, workload(), 0);
    await send("POST", `${APPS}/statefulsets`, { ...workload(), metadata: { name: "own", ...ownedBy(owner) } }, 200);
    expect((await send("GET", PODS, undefined, 800)).items).toMatchObject([{ metadata: { name: "own-0" } }]);
    expect(await names(PODS)).toEqual(["own-0", "web-0"]);
  });

  it("are not replaced once its deletion has begun", async () => {
    const { send, names } = await start();
    await send("POST", `${APPS}/statefulsets`, { ...workload(), metadata: { name: "web", finalizers: ["a.io/b"] } });
    await send("DELETE", `${APPS}/statefulsets/web`);
    expect(await names(PODS)).toEqual(["web-0"]);
    await send("DELETE", `${PODS}/web-0`);
    expect(await names(PODS)).toEqual([]);
  });

  it("must be gone before it reports fewer replicas", async () => {
    const { send, get } = await start();
    const ready = async () => (await get(`${APPS}/statefulsets/web`)).status.readyReplicas;
    await send("POST", `${APPS}/statefulsets`, workload({ replicas: 3 }));
    await send("PATCH", `${PODS}/web-1`, { metadata: { finalizers: ["example.com/a"] } });
    await send("PATCH", `${APPS}/statefulsets/web`, { spec: { replicas: 1 } });
    expect(await ready()).toBe(3);
    await send("PATCH", `${PODS}/web-1`, { metadata: { finalizers: null } });
    expect(await ready()).toBe(1);
  });

  it("must not be pending when it reports more replicas", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/statefulsets`, workload());
    await send("PATCH", `${PODS}/web-0/status`, { status: { phase: "Pending" } });
    await send("PATCH", `${APPS}/statefulsets/web`, { spec: { replicas: 2 } });
    expect((await get(`${APPS}/statefulsets/web`)).status.readyReplicas).toBe(1);
  });

  it("keep their names when a Deployment that has lost one shrinks", async () => {
    const { send, names } = await start();
    await send("POST", `${APPS}/deployments`, workload({ replicas: 3 }));
    await send("DELETE", `${PODS}/web-deployment-2`);
    await send("PATCH", `${APPS}/deployments/web`, { spec: { replicas: 1 } });
    expect(await names(PODS)).toEqual(["web-deployment-0"]);
  });

  it("have consecutive addresses that wrap from 254 to 1", async () => {
    const ends = (await addresses(["a-0", "a-1", "a-254"])).map((address) => Number(address.split(".")[3]));
    expect(ends).toEqual([ends[0], (ends[0] % 254) + 1, ends[0]]);
  });
});

it("a pod gets a node although the program writes the status of another pod", async () => {
  const { send, get } = await start();
  await send("POST", PODS, pod("a"));
  await send("PATCH", `${PODS}/a/status?fieldManager=other`, { status: { message: "mine" } });
  await send("POST", PODS, pod("b"));
  expect(await get(`${PODS}/b`)).toMatchObject({ spec: { nodeName: "stalewatch-race" } });
});

it.each([
  ["Background", []],
  ["Orphan", ["child"]],
])("a deletion with the policy %s leaves %j", async (propagationPolicy, remaining) => {
  const { send, names } = await start();
  const owner = await send("POST", MAPS, { metadata: { name: "owner" } });
  await send("POST", MAPS, { metadata: { name: "child", ...ownedBy(owner) } });
  await send("DELETE", `${MAPS}/owner`, { propagationPolicy });
  expect(await names(MAPS)).toEqual(remaining);
});

it("a deletion in the background does not make a child wait for the grandchild", async () => {
  const { send, names } = await start();
  const owner = await send("POST", MAPS, { metadata: { name: "owner" } });
  const child = await send("POST", MAPS, { metadata: { name: "child", ...ownedBy(owner) } });
  await send("POST", MAPS, { metadata: { name: "grandchild", finalizers: ["example.com/a"], ...ownedBy(child) } });
  await send("DELETE", `${MAPS}/owner`);
  expect(await names(MAPS)).toEqual(["grandchild"]);
});
