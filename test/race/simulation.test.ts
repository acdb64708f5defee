import { describe, expect, it, onTestFinished } from "vitest";
import { Api } from "../../src/race/trial/api.ts";
import { findFacts } from "../../src/race/trial/comparisons.ts";
import { findOwnersThatWentFirst } from "../../src/race/trial/facts.ts";
import { Mirror } from "../../src/race/trial/mirror.ts";
import { parsePath } from "../../src/race/trial/paths.ts";
import { RunRecorder } from "../../src/race/trial/recorder.ts";
import { simulate } from "../../src/race/trial/simulation.ts";
import { VirtualClock } from "../../src/runtime/base/index.ts";
import { openEmbedded } from "../../src/testing/index.ts";

const CORE = "/api/v1/namespaces/default";
const PODS = `${CORE}/pods`;
const MAPS = `${CORE}/configmaps`;
const APPS = "/apis/apps/v1/namespaces/default";
const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const containers = [{ name: "main", image: "a" }];
const labels = { app: "web" };
const NEW_IMAGE = { spec: { template: { spec: { containers: [{ name: "main", image: "b" }] } } } };

const pod = (name, spec = {}, metadata = {}) => ({ metadata: { name, ...metadata }, spec: { containers, ...spec } });
const workload = (spec = {}) => ({
  metadata: { name: "web" },
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } }, ...spec },
});
const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }, blockOwnerDeletion = true) => ({
  ownerReferences: [{ apiVersion, kind, name, uid, blockOwnerDeletion }],
});

async function start(options = {}) {
  const clock = new VirtualClock();
  const stop = new AbortController();
  const cluster = await openEmbedded([], clock);
  const api = new Api(cluster.transport, clock, stop.signal);
  const mirror = new Mirror(api, undefined, stop.signal);
  const recorder = new RunRecorder(cluster.transport, mirror, undefined, clock, stop.signal);
  const program = new Api(recorder.transportFor("program"), clock, stop.signal);
  simulate(api, mirror, { clock, signal: stop.signal, endsPods: false, managedTypes: new Set(), ...options });
  onTestFinished(async () => {
    const { failure } = mirror;
    stop.abort();
    await cluster[Symbol.asyncDispose]();
    expect(failure).toBeUndefined();
  });
  const send = async (method, path, body?, waitMs = 3_000) => {
    const answer = program.require(method, path, body);
    await clock.advance(waitMs);
    return await answer;
  };
  const get = (path) => send("GET", path, undefined, 0);
  const names = async (path) => (await get(path)).items.map(({ metadata }) => metadata.name);
  const life = (path) => {
    const { resource, name } = parsePath(path);
    return [...mirror.entries.values()].find((it) => it.type.resource === resource && it.object.metadata.name === name);
  };
  const history = { mirror, writes: recorder.writes, shortLives: [], namespace: "default" };
  return { send, get, names, life, history };
}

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

  it.each([
    ["Never", true, "Succeeded"],
    ["Never", false, "Running"],
    ["Always", true, "Running"],
  ])("with restartPolicy %s and endsPods %s is %s", async (restartPolicy, endsPods, phase) => {
    const { send, get } = await start({ endsPods });
    await send("POST", PODS, pod("a", { restartPolicy }));
    expect((await get(`${PODS}/a`)).status.phase).toBe(phase);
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
