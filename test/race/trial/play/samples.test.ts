import { describe, expect, it, onTestFinished } from "vitest";
import { Api, bodyOf, type SampleFile } from "../../../../src/race/trial/index.ts";
import { Samples } from "../../../../src/race/trial/play/samples.ts";
import { type Transport, VirtualClock } from "../../../../src/library/base/index.ts";
import { openEmbedded } from "../../../../src/testing/trial-cluster.ts";
import { TASK, TASKS } from "../../controllers.ts";

const SETTINGS = { apiVersion: "settings.example.com/v1", kind: "Settings" };

/** `change` stands in for what only a real API server does. */
async function open(
  change: (inner: Transport) => Transport["exchange"] = (inner) => (request) => inner.exchange(request),
  { isShared = false, type = TASKS, installed = [] } = {},
) {
  const clock = new VirtualClock();
  const cluster = await openEmbedded([type], clock);
  onTestFinished(async () => await cluster[Symbol.asyncDispose]());
  const api = new Api({ exchange: change(cluster.transport), close: () => Promise.resolve() }, clock);
  const notes: string[] = [];
  return { api, notes, samples: new Samples(api, { ...cluster, isShared }, (note) => notes.push(note), installed) };
}

describe("a sample", () => {
  it.each([
    [SETTINGS, "does not serve the Settings of settings.example.com/v1 in old.yaml"],
    [{ ...TASK, metadata: {} }, "rejected the Task in old.yaml"],
  ])("with %j is an error, unless its kustomization does not list it", async (object, problem) => {
    const { samples, notes } = await open();
    const sample: SampleFile = { name: "old.yaml", objects: [object, TASK] };
    await expect(samples.apply(sample)).rejects.toThrow(problem);
    await samples.apply({ ...sample, isUnlisted: true });
    const skipping = "skipping an object that the kustomization does not list: the API server";
    expect(notes).toEqual([expect.stringContaining(`${skipping} ${problem}`)]);
    expect(samples.applied).toMatchObject([{ draft: TASK }]);
  });

  it.each([
    ["example.com", 1],
    ["gateway.networking.k8s.io", 1],
    ["networking.k8s.io", 0],
  ])("of the group %s counts as %i custom ones", async (group, count) => {
    const { samples } = await open(undefined, { type: { ...TASKS, group } });
    await samples.apply({ name: "a.yaml", objects: [{ ...TASK, apiVersion: `${group}/v1` }] });
    expect(samples.custom).toHaveLength(count);
  });

  it("changes an installed object as kubectl apply does, and leaves one of a built-in type in place", async () => {
    const settings = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "a" },
      data: { color: "red", size: "1" },
    };
    const path = "/api/v1/namespaces/default/configmaps";
    const { api, samples } = await open(undefined, { installed: [settings] });
    await api.require("POST", path, { ...settings, data: { ...settings.data, ofProgram: "1" } });
    await api.require("POST", "/apis/example.com/v1/namespaces/default/tasks", TASK);
    await samples.apply({ name: "a.yaml", objects: [{ ...settings, data: { color: "blue" } }, TASK] });
    expect((await api.require("GET", `${path}/a`))["data"]).toEqual({ color: "blue", ofProgram: "1" });
    expect(samples.applied).toMatchObject([{ type: { kind: "Task" } }]);
  });

  it("changes no object that a shared cluster has", async () => {
    const { api, samples } = await open(undefined, { isShared: true });
    await api.require("POST", "/apis/example.com/v1/namespaces/default/tasks", TASK);
    await expect(samples.apply({ name: "a.yaml", objects: [TASK] })).rejects.toThrow("already exists");
  });

  it("replaces a large integer as a whole", async () => {
    const { api, samples } = await open();
    for (const id of ["9007199254740993", "9007199254750001"])
      await samples.apply({ name: "a.yaml", objects: [{ ...TASK, spec: { id: JSON.rawJSON(id) } }] });
    const { spec } = await api.require("GET", "/apis/example.com/v1/namespaces/default/tasks/a");
    expect(spec.id).toBeGreaterThan(9_007_199_254_749_000);
  });

  it("that is not listed does not hide a fault of the cluster", async () => {
    const { samples } = await open(() => () => Promise.reject(new Error("connection lost")));
    await expect(samples.apply({ name: "old.yaml", objects: [TASK], isUnlisted: true })).rejects.toThrow("lost");
  });

  it("of another version changes the object", async () => {
    const writes: string[] = [];
    const { api, samples } = await open((inner) => (request) => {
      if (request.method !== "GET") writes.push(`${request.method} ${request.path}`);
      const body = typeof request.body === "string" ? { body: request.body.replace("/v2", "/v1") } : {};
      return inner.exchange({ ...request, ...body, path: request.path.replace("/v2", "/v1") });
    });
    await samples.apply({ name: "v1.yaml", objects: [{ ...TASK, spec: { old: 1 } }] });
    await samples.apply({ name: "v2.yaml", objects: [{ ...TASK, apiVersion: "example.com/v2", spec: { size: 2 } }] });
    const path = "/apis/example.com/v2/namespaces/default/tasks/a";
    expect(writes).toEqual(["POST /apis/example.com/v1/namespaces/default/tasks", `PATCH ${path}`]);
    expect((await api.require("GET", path))["spec"]).toEqual({ size: 2 });
    expect(samples.applied).toMatchObject([{ path }]);
  });

  it("gets a note for an unknown field, and none for other warnings", async () => {
    const warning = String.raw`299 - "example.com/v1 Task is deprecated", 299 - "unknown field \"spec.replcas\""`;
    const { samples, notes } = await open((inner) => async (request) => ({
      ...(await inner.exchange(request)),
      headers: { warning },
    }));
    await samples.apply({ name: "a.yaml", objects: [TASK] });
    expect(notes).toEqual(['the API server dropped the unknown field "spec.replcas" of the Task in a.yaml']);
  });
});

const TASK_PATH = "/apis/example.com/v1/namespaces/default/tasks";
const NAMESPACE = { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } };
const fileOf = (...objects) => ({ name: "a.yaml", objects });
const taskWith = (metadata) => ({ ...TASK, metadata: { name: "a", ...metadata } });
const responding = (method, status, response) => (inner) => (request) =>
  request.method === method
    ? Promise.resolve({ status, headers: {}, body: bodyOf(Buffer.from(JSON.stringify(response))) })
    : inner.exchange(request);

describe("applying", () => {
  it.each([
    [undefined, false, "default"],
    ["", false, "default"],
    ["shop", false, "shop"],
    ["default", false, "default"],
    ["shop", true, "default"],
  ])("a sample with the namespace %j, shared: %s, puts it into %s", async (namespace, isShared, expected) => {
    const { samples } = await open(undefined, { isShared });
    await samples.apply(fileOf(taskWith({ namespace })));
    expect(samples.applied).toMatchObject([{ path: `/apis/example.com/v1/namespaces/${expected}/tasks/a` }]);
  });

  it.each([
    ["shop", false, ["/api/v1/namespaces/shop"]],
    ["shop", true, []],
    ["default", false, []],
  ])("the Namespace %s, shared: %s, creates %j", async (name, isShared, paths) => {
    const { samples } = await open(undefined, { isShared });
    await samples.apply(fileOf({ ...NAMESPACE, metadata: { name } }));
    expect(samples.applied.map(({ path }) => path)).toEqual(paths);
  });

  it.each([
    [TASK, 409, taskWith({ uid: "1" })],
    [TASK, 201, {}],
    [NAMESPACE, 403, {}],
  ])("%j fails if the response is %i with %j", async (object, status, response) => {
    const { samples } = await open(responding("POST", status, response));
    await expect(samples.apply(fileOf(object))).rejects.toMatchObject({ code: "RACE_SAMPLE" });
  });

  it("a file that is not listed fails if its namespace cannot be created", async () => {
    const { samples } = await open(responding("POST", 500, {}));
    const applying = samples.apply({ ...fileOf(taskWith({ namespace: "shop" })), isUnlisted: true });
    await expect(applying).rejects.toMatchObject({ code: "RACE_CLUSTER" });
  });

  it("a generated name twice creates two objects", async () => {
    const { samples } = await open();
    const task = { ...TASK, metadata: { generateName: "a-" } };
    await samples.apply(fileOf(task, task));
    expect(samples.applied).toHaveLength(2);
  });

  it("an object again removes only the fields that the earlier sample has set", async () => {
    const patches = [];
    const { samples } = await open((inner) => (request) => {
      if (request.method === "PATCH") patches.push(JSON.parse(request.body));
      return inner.exchange(request);
    });
    const before = { ...NAMESPACE, metadata: { name: "shop", labels: { a: "1", b: "1" }, annotations: { c: "1" } } };
    const after = { ...NAMESPACE, metadata: { name: "shop", labels: { b: "2", d: "2" } }, spec: {} };
    await samples.apply(fileOf(before, after));
    const metadata = { name: "shop", labels: { a: null, b: "2", d: "2" }, annotations: null };
    expect(patches).toEqual([{ ...after, metadata }]);
  });
});

describe("an applied sample", () => {
  it("is custom unless its group is one of Kubernetes", async () => {
    const { samples } = await open();
    const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "a" } };
    await samples.apply(fileOf(NAMESPACE, lease, TASK));
    expect(samples.custom).toMatchObject([{ draft: TASK }]);
  });

  it("gets a new annotation with each touch, unless it is a Namespace", async () => {
    const { api, samples } = await open();
    await samples.apply(fileOf(NAMESPACE, TASK));
    await samples.touch(7);
    await samples.touch(7);
    const objects = await Promise.all(samples.applied.map(({ path }) => api.require("GET", path)));
    const annotations = objects.map(({ metadata }) => metadata.annotations);
    expect(annotations).toEqual([undefined, { "stalewatch.dev/touched": "7.2" }]);
  });

  it.each([
    [undefined, true, 2],
    [responding("PATCH", 200, TASK), false, 1],
  ])("has its generation raised only if it keeps the added field: %#", async (change, isRaised, generation) => {
    const { api, samples } = await open(change);
    await samples.apply(fileOf(TASK));
    expect(await samples.raiseGeneration(samples.applied[0])).toBe(isRaised);
    expect(await api.require("GET", `${TASK_PATH}/a`)).toMatchObject({ metadata: { generation } });
  });

  it("is created again only once it is gone", async () => {
    const { samples } = await open();
    await samples.apply(fileOf(TASK));
    const [first] = samples.applied;
    expect(await samples.createAgain(first)).toContain("already exists");
    await samples.delete(first);
    expect([await samples.createAgain(first)]).toEqual(samples.applied);
    expect(samples.applied[0].uid).not.toBe(first.uid);
  });

  it.each([
    [200, undefined],
    [404, undefined],
    [400, "no"],
    [403, "no"],
    [409, "no"],
    [422, "no"],
  ])("whose deletion returns %i has the refusal %s", async (code, refusal) => {
    const { samples } = await open(responding("DELETE", code, { code, message: "no" }));
    expect(await samples.delete({ path: `${TASK_PATH}/a` })).toBe(refusal);
  });
});
