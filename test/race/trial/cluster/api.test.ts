// The trial's own client, and its mirror of the cluster, against scripted responses.
import { PassThrough, Readable } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import { Api, isObject, isSuccess, jsonIn } from "../../../../src/race/trial/cluster/api.ts";
import { withLeaseNamespaces } from "../../../../src/race/trial/play/lease-namespaces.ts";
import { Mirror } from "../../../../src/race/trial/cluster/mirror.ts";
import { VirtualClock, whenAborted } from "../../../../src/library/base/index.ts";

const PODS = { group: "", version: "v1", resource: "pods" };
const NODES = { ...PODS, resource: "nodes" };
const JOBS = { group: "batch", version: "v1", resource: "jobs" };
const DISCOVERY = {
  resources: [
    { name: "pods/status", kind: "Pod", namespaced: true },
    { kind: "Pod" },
    { name: "pods", kind: "Pod", namespaced: true },
    { name: "jobs", kind: "Job", namespaced: true },
    { name: "nodes", kind: "Node", namespaced: false },
  ],
};

function reply(status, body = {}) {
  return { status, headers: {}, body: Readable.from([Buffer.from(JSON.stringify(body))]) };
}

/** `respond` gets each request and its index. */
function clientOf(respond) {
  const clock = new VirtualClock();
  const requests = [];
  const exchange = async (request) => await respond(request, requests.push(request) - 1);
  const paths = () => requests.map(({ path }) => path);
  return { api: new Api({ exchange }, clock), clock, requests, paths };
}

/** A clock on which each pause of the client ends immediately, for hundreds of attempts. */
function hurriedClientOf(respond) {
  const pauses = [];
  const setTimer = (run, ms) => {
    if (pauses.length > 1_000) throw new Error("the client does not give up");
    if (ms < 60_000) queueMicrotask(() => run(pauses.push(ms)));
    return { cancel() {} };
  };
  return { api: new Api({ exchange: async () => await respond() }, { setTimer }), pauses };
}

const abortable = ({ signal }) => signal.throwIfAborted();
const required = (status, body) => clientOf(() => reply(status, body)).api.require("GET", "/a", undefined, 404);

const ADMISSION = 'Internal error occurred: failed calling webhook "a.example.com": failed to call webhook';
const CONVERSION = "conversion webhook for example.com/v1, Kind=Task failed";
const LOST_CALL = 'Post "https://hooks.tasks-system.svc:443/a": use of closed network connection';

describe("the client", () => {
  it.each([
    ["PATCH", { a: 1 }, "application/merge-patch+json", '{"a":1}'],
    ["GET", undefined, "application/json", undefined],
  ])("sends a %s of %j as %s", async (method, body, type, text) => {
    const { api, requests } = clientOf(() => reply(404, { b: 2 }));
    expect(await api.send(method, "/a", body)).toEqual({ status: 404, body: { b: 2 }, warnings: [] });
    expect(requests.map((request) => [request.headers["content-type"], request.body])).toEqual([[type, text]]);
  });

  it("reads a response of a megabyte in several chunks", async () => {
    const chunks = ['{"a":"', "x".repeat(2 ** 20), '"}'].map((text) => Buffer.from(text));
    const { api } = clientOf(() => ({ ...reply(200), body: Readable.from(chunks) }));
    expect((await api.send("GET", "/a")).body.a).toHaveLength(2 ** 20);
  });

  it("retries a 429 after a pause", async () => {
    const { api, clock, requests } = clientOf((_, index) => reply(index === 0 ? 429 : 200));
    const sent = api.send("GET", "/a");
    await clock.advance(199);
    expect(requests).toHaveLength(1);
    await clock.advance(1);
    expect(requests).toHaveLength(2);
    expect((await sent).status).toBe(200);
  });

  it("returns a 429 after a minute of retries", async () => {
    const { api, pauses } = hurriedClientOf(() => reply(429));
    expect((await api.send("GET", "/a")).status).toBe(429);
    expect(pauses.reduce((sum, ms) => sum + ms)).toBe(60_000);
  });

  it.each([
    ["DELETE", 500, `${CONVERSION}: ${LOST_CALL}`, 2],
    ["PATCH", 500, `${CONVERSION}: ${LOST_CALL}`, 2],
    ["POST", 500, `${CONVERSION}: ${LOST_CALL}`, 1],
    ["POST", 500, `${ADMISSION}: ${LOST_CALL}`, 2],
    ["POST", 403, `${ADMISSION}: ${LOST_CALL}`, 1],
    ["DELETE", 500, `${CONVERSION}: unknown version`, 1],
    ["DELETE", 500, LOST_CALL, 1],
  ])("sends a %s that gets %i with %j %i times", async (method, status, message, times) => {
    const { api, requests } = clientOf((_, index) => reply(status, { message, index }));
    expect((await api.send(method, "/a")).body.index).toBe(times - 1);
    expect(requests).toHaveLength(times);
  });

  it("waits a minute for a response", async () => {
    const { api, clock } = clientOf(({ signal }) => whenAborted(signal).then(() => signal.throwIfAborted()));
    const errors = [];
    api.send("GET", "/a").catch(({ message }) => errors.push(message));
    await clock.advance(59_999);
    expect(errors).toEqual([]);
    await clock.advance(1);
    expect(errors).toEqual([expect.stringMatching(/^GET \/a has failed: no answer/)]);
  });

  it("aborts a request with its signal", async () => {
    const api = new Api({ exchange: abortable }, new VirtualClock(), AbortSignal.abort(new Error("stopped")));
    await expect(api.send("GET", "/a")).rejects.toThrow("stopped");
  });

  it("requires a success or a tolerated status", async () => {
    expect([await required(200, { a: 1 }), await required(404, { b: 2 })]).toEqual([{ a: 1 }, { b: 2 }]);
    await expect(required(403, { message: "no" })).rejects.toThrow("GET /a has failed: no:");
    await expect(required(500, {})).rejects.toThrow("GET /a has failed: status 500:");
  });

  it("discovers the types of a version once, without subresources", async () => {
    const { api, paths } = clientOf(() => reply(200, DISCOVERY));
    const pods = { ...PODS, kind: "Pod", namespaced: true };
    expect([await api.findType("", "v1", () => true), await api.findType("", "v1", () => true)]).toEqual([pods, pods]);
    expect(await api.served(NODES)).toEqual({ ...NODES, kind: "Node", namespaced: false });
    expect(paths()).toEqual(["/api/v1"]);
  });

  it("waits until a new type is served, and then lists it", async () => {
    const { api, clock, paths } = clientOf((_, index) => reply(200, index === 0 ? {} : DISCOVERY));
    const served = api.whenServed(PODS);
    await clock.advance(200);
    expect(paths()).toEqual(["/api/v1", "/api/v1", "/api/v1/pods"]);
    await served;
  });

  it("gives up on a type after a minute", async () => {
    const { api, pauses } = hurriedClientOf(() => reply(404));
    await expect(api.whenServed(JOBS)).rejects.toThrow("discover jobs.batch has failed: not served");
    expect(pauses.reduce((sum, ms) => sum + ms)).toBe(60_000);
  });

  it("takes only 2xx as a success", () => {
    expect([199, 200, 299, 300].filter((status) => isSuccess({ status }))).toEqual([200, 299]);
  });

  it("reads anything but a JSON object as empty", () => {
    expect(['{"a":1}', "[1]", "<html>"].map(jsonIn)).toEqual([{ a: 1 }, {}, {}]);
    expect(jsonIn(new TextEncoder().encode('{"a":1}'))).toEqual({ a: 1 });
  });

  it("takes only a value with a UID as an object", () => {
    const values = [null, {}, { metadata: {} }, { metadata: { uid: "a" } }];
    expect(values.map(isObject)).toEqual([false, false, false, true]);
  });
});

it.each([
  ["POST", "/apis/coordination.k8s.io/v1/namespaces/system/leases", ['{"metadata":{"name":"system"}}']],
  ["GET", "/apis/coordination.k8s.io/v1/namespaces/system/leases", []],
  ["POST", "/apis/coordination.k8s.io/v1/leases", []],
  ["POST", "/api/v1/namespaces/system/pods", []],
])("%s %s first creates the namespaces %j", async (method, path, bodies) => {
  const { api, requests } = clientOf(() => reply(201));
  await withLeaseNamespaces(api).exchange({ method, path });
  expect(requests).toMatchObject([...bodies.map((body) => ({ path: "/api/v1/namespaces", body })), { path }]);
});

const object = (version, metadata = {}, fields = {}) => ({
  metadata: { uid: "a", resourceVersion: String(version), ...metadata },
  ...fields,
});

/** A mirror of the namespace `shop`. Its lists have the version 1. */
function mirrorOf({ items = [], listStatus = 200, watchStatus = 200, discovery = () => DISCOVERY } = {}) {
  const watches = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const client = clientOf(({ path }, index) => {
    if (path.endsWith("/v1")) return reply(200, discovery(index));
    if (!path.includes("watch")) return reply(listStatus, { metadata: { resourceVersion: "1" }, items });
    watches.push(new PassThrough());
    return { status: watchStatus, body: watches.at(-1) };
  });
  const mirror = new Mirror(client.api, "shop", stop.signal);
  const settle = () => client.clock.advance(0);
  const follow = (type = PODS) => mirror.follow(type).then(settle);
  async function send(type, sent) {
    watches.at(-1).write(`${JSON.stringify({ type, object: sent })}\n`);
    await settle();
    return mirror.entries.get("a");
  }
  return { ...client, mirror, watches, stop, settle, follow, send };
}

const timesOf = ({ deletedAt, endedAt, removedAt }) => [deletedAt, endedAt, removedAt];
const conditions = (type, status = "True") => ({
  conditions: [
    { type: "Other", status: "True" },
    { type, status },
  ],
});
const beat = (version, seen, size = 1) => object(version, { managedFields: [version] }, { seen, size });
const owned = (uid, ...owners) => object(1, { uid, ownerReferences: owners.map((owner) => ({ uid: owner })) });
const uidsOf = (entries) => entries.map((entry) => entry.object.metadata.uid);

describe("the mirror", () => {
  it.each([
    [PODS, "/api/v1/namespaces/shop/pods"],
    [NODES, "/api/v1/nodes"],
  ])("lists and watches %j once, at %s", async (type, path) => {
    const { mirror, follow, paths } = mirrorOf({ items: [object(1), {}] });
    await follow(type);
    await follow(type);
    expect(paths()).toEqual(["/api/v1", path, `${path}?watch=true&resourceVersion=1`]);
    expect([...mirror.entries.values()]).toEqual([
      {
        type: expect.objectContaining(type),
        object: object(1),
        versions: [object(1)],
        createdAt: 1n,
        hadFinalizer: false,
      },
    ]);
  });

  it("resumes a watch from its last event, until the run ends", async () => {
    const { follow, send, watches, settle, stop, paths } = mirrorOf();
    await follow();
    await send("ADDED", object(7));
    watches[0].end();
    await settle();
    stop.abort();
    watches[1].end();
    await settle();
    expect(paths().slice(3)).toEqual(["/api/v1/namespaces/shop/pods?watch=true&resourceVersion=7"]);
  });

  it("follows a type that is installed later", async () => {
    const { mirror, follow } = mirrorOf({ items: [object(1)], discovery: (index) => (index === 0 ? {} : DISCOVERY) });
    await follow();
    expect(mirror.entries.size).toBe(0);
    await follow();
    expect(mirror.entries.size).toBe(1);
  });

  it("ignores a type that cannot be listed", async () => {
    const { mirror, follow, watches } = mirrorOf({ listStatus: 405 });
    await follow();
    expect([mirror.failure, watches]).toEqual([undefined, []]);
  });

  it("fails if a list is rejected", async () => {
    const { mirror, follow } = mirrorOf({ listStatus: 403 });
    await expect(follow()).rejects.toThrow("list pods has failed: status 403");
    expect(mirror.failure.code).toBe("RACE_CLUSTER");
  });

  it.each([
    [403, "watch pods has failed: status 403"],
    [200, "watch pods has failed: it sent an error"],
  ])("fails if a watch has the status %i and sends an error", async (watchStatus, message) => {
    const { mirror, follow, send } = mirrorOf({ watchStatus });
    await follow();
    await send("ERROR", { kind: "Status", metadata: {} });
    expect(mirror.failure.message).toContain(message);
  });

  it("notes when the deletion of an object begins, and when it is gone", async () => {
    const { follow, send } = mirrorOf({ items: [object(1)] });
    await follow();
    const deleting = { deletionTimestamp: "now" };
    expect(timesOf(await send("MODIFIED", object(2, deleting)))).toEqual([2n, 2n, undefined]);
    expect(timesOf(await send("DELETED", object(3, deleting)))).toEqual([2n, 2n, 3n]);
  });

  it("notes an immediate deletion", async () => {
    const { follow, send } = mirrorOf({ items: [object(1)] });
    await follow();
    expect(await send("DELETED", object(2))).toMatchObject({ deletedAt: 2n, endedAt: 2n, removedAt: 2n });
  });

  it.each([
    [[], false],
    [["orphan", "foregroundDeletion"], false],
    [["orphan", "example.com/a"], true],
  ])("remembers the removed finalizers %j: %s", async (finalizers, expected) => {
    const { follow, send } = mirrorOf({ items: [object(1, { finalizers })] });
    await follow();
    expect((await send("MODIFIED", object(2))).hadFinalizer).toBe(expected);
  });

  it.each([
    ["a pod that has succeeded", PODS, { phase: "Succeeded" }, 1n],
    ["a pod that has failed", PODS, { phase: "Failed" }, 1n],
    ["no running pod", PODS, { phase: "Running" }, undefined],
    ["a complete Job", JOBS, conditions("Complete"), 1n],
    ["a failed Job", JOBS, conditions("Failed"), 1n],
    ["no Job with a false condition", JOBS, conditions("Failed", "False"), undefined],
    ["no other type", NODES, { phase: "Failed", ...conditions("Failed") }, undefined],
  ])("takes as finished %s", async (_, type, status, endedAt) => {
    const { mirror, follow } = mirrorOf({ items: [object(1, {}, { status })] });
    await follow(type);
    expect(mirror.entries.get("a").endedAt).toBe(endedAt);
  });

  it("reports each change and the deletion, but no heartbeat", async () => {
    const { mirror, follow, send } = mirrorOf();
    const reported = [];
    mirror.onChange((entry) => reported.push(entry.object.metadata.resourceVersion));
    await follow();
    await send("ADDED", beat(2, "2026-01-01T00:00:00Z"));
    const entry = await send("MODIFIED", beat(3, "2026-01-01T01:00:01.5+01:00"));
    expect(entry.object.metadata.resourceVersion).toBe("3");
    await send("MODIFIED", beat(4, "", 2));
    await send("DELETED", beat(5, "", 2));
    expect(reported).toEqual(["2", "4", "5"]);
    expect(entry.versions.map(({ metadata }) => metadata.resourceVersion)).toEqual(reported);
  });

  it("knows the dependents and the ancestors of an object, even in a cycle", async () => {
    const { mirror, follow } = mirrorOf({ items: [owned("a", "b", "unknown"), owned("b", "c"), owned("c", "b")] });
    await follow();
    expect(uidsOf(mirror.ancestorsOf(mirror.entries.get("a")))).toEqual(["b", "c"]);
    expect(uidsOf(mirror.dependentsOf(mirror.entries.get("b")))).toEqual(["a", "c"]);
  });
});
