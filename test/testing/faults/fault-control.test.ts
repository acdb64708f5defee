import { beforeEach, describe, expect, test } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { call, type OpenWatch, startWatch } from "../client.ts";

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const LEASES = "/apis/coordination.k8s.io/v1/leases";
const { configMaps, leases } = resources;

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  return () => cluster[Symbol.asyncDispose]();
});

const add = (name: string): void => {
  cluster.objects.create(configMaps, { metadata: { name } });
};

async function watching(query = ""): Promise<OpenWatch> {
  const from = cluster.currentVersion();
  return startWatch(cluster.transport(), `${CONFIG_MAPS}?watch=1&resourceVersion=${from}${query}`);
}

const story = ({ frames }: OpenWatch): string[] =>
  frames.map(({ type, object }) => (type === "BOOKMARK" ? type : `${type} ${object.metadata.name as string}`));

describe("delay", () => {
  test("delays the events of a resource type, but not its lists", async () => {
    cluster.faults.delay(configMaps, 500);
    const watch = await watching();
    add("a");
    await cluster.settle({ advance: 499 });
    expect(story(watch)).toEqual([]);
    expect((await call(cluster.transport(), "GET", CONFIG_MAPS)).body.items).toHaveLength(1);
    await cluster.settle({ advance: 1 });
    expect(story(watch)).toEqual(["ADDED a"]);
  });

  test("does not affect other resource types", async () => {
    cluster.faults.delay(configMaps, 500);
    const watch = await startWatch(cluster.transport(), `${LEASES}?watch=1`);
    cluster.objects.create(leases, { metadata: { name: "l" } });
    await cluster.settle();
    expect(story(watch)).toEqual(["ADDED l"]);
  });

  test("delivers waiting events in order when it ends", async () => {
    cluster.faults.delay(configMaps, 60_000);
    const watch = await watching();
    add("a");
    await cluster.settle({ advance: 1_000 });
    add("b");
    cluster.faults.delay(configMaps, 0);
    add("c");
    await cluster.settle();
    expect(story(watch)).toEqual(["ADDED a", "ADDED b", "ADDED c"]);
  });

  test("delays the end of a watch like its events", async () => {
    cluster.faults.delay(configMaps, 5_000);
    const watch = await watching("&timeoutSeconds=10");
    await cluster.settle({ advance: 14_999 });
    expect(watch.state()).toBe("open");
    await cluster.settle({ advance: 1 });
    expect(watch.state()).toBe("ended");
  });
});

describe("streams", () => {
  test("drops events for all watches, also later ones, but not from lists", async () => {
    const from = cluster.currentVersion();
    const watch = await watching();
    cluster.faults.dropNext(configMaps, 2);
    for (const name of ["a", "b", "c"]) add(name);
    await cluster.settle();
    expect(story(watch)).toEqual(["ADDED c"]);
    const second = await startWatch(cluster.transport(), `${CONFIG_MAPS}?watch=1&resourceVersion=${from}`);
    await cluster.settle();
    expect(story(second)).toEqual(["ADDED c"]);
    expect(cluster.objects.list(configMaps)).toHaveLength(3);
  });

  test("keeps a half-open watch connected without events or end, while new watches work", async () => {
    const watch = await watching("&allowWatchBookmarks=true&timeoutSeconds=30");
    cluster.faults.halfOpen(configMaps);
    add("a");
    await cluster.settle({ advance: 120_000 });
    expect([watch.state(), story(watch)]).toEqual(["open", []]);
    const second = await watching();
    add("b");
    await cluster.settle();
    expect(story(second)).toEqual(["ADDED b"]);
  });

  test("breaks the connection in the middle of an event", async () => {
    const watch = await watching();
    add("whole");
    cluster.faults.cutMidFrame(configMaps);
    add("cut");
    await cluster.settle();
    expect([watch.state(), story(watch)]).toEqual(["ECONNRESET", ["ADDED whole"]]);
    expect(watch.rest()).toMatch(/^\{"type":"ADDED"/);
    expect(watch.rest()).not.toContain("\n");
  });

  test("ends watches cleanly after pending events", async () => {
    const watch = await watching();
    add("a");
    cluster.faults.endWatches(configMaps);
    add("b");
    await cluster.settle();
    expect([watch.state(), story(watch)]).toEqual(["ended", ["ADDED a"]]);
  });

  test("ends watches with 410 Expired and deletes the history", async () => {
    const from = cluster.currentVersion();
    const watch = await watching();
    add("a");
    cluster.faults.expire(configMaps);
    await cluster.settle();
    expect(watch.frames.at(-1)).toMatchObject({ type: "ERROR", object: { reason: "Expired", code: 410 } });
    expect(watch.state()).toBe("ended");
    const again = await startWatch(cluster.transport(), `${CONFIG_MAPS}?watch=1&resourceVersion=${from}`);
    await cluster.settle();
    expect(again.frames.map(({ type }) => type)).toEqual(["ERROR"]);
  });

  test.each([
    [true, []],
    [false, ["BOOKMARK", "BOOKMARK"]],
  ])("withholds bookmarks: %s", async (withheld, expected) => {
    cluster.faults.withholdBookmarks(configMaps, withheld);
    const watch = await watching("&allowWatchBookmarks=true&timeoutSeconds=300");
    cluster.objects.create(leases, { metadata: { name: "elsewhere" } });
    await cluster.settle({ advance: 125_000 });
    expect(story(watch)).toEqual(expected);
  });

  test.each([
    [true, ["ADDED"]],
    [false, ["ADDED", "BOOKMARK"]],
  ])("omits the end of the initial events: %s", async (omitted, expected) => {
    add("a");
    cluster.faults.omitInitialEventsEnd(configMaps, omitted);
    const options = "allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";
    const watch = await startWatch(cluster.transport(), `${CONFIG_MAPS}?watch=1&${options}`);
    await cluster.settle({ advance: 30_000 });
    expect(watch.frames.map(({ type }) => type)).toEqual(expected);
  });
});

describe("requests", () => {
  test("fail the given number of times with status, reason and Retry-After, and have no effect", async () => {
    const fault = cluster.faults.failRequests({ match: { verb: "create" }, status: 429, retryAfter: 7, times: 1 });
    const body = { metadata: { name: "a" } };
    const refused = await call(cluster.transport(), "POST", CONFIG_MAPS, body);
    expect(refused).toMatchObject({
      status: 429,
      body: { reason: "TooManyRequests", details: { retryAfterSeconds: 7 } },
    });
    expect(refused.headers["retry-after"]).toBe("7");
    expect(cluster.objects.list(configMaps)).toEqual([]);
    expect((await call(cluster.transport(), "POST", CONFIG_MAPS, body)).status).toBe(201);
    expect(fault.hits).toBe(1);
  });

  test("are unaffected if one field does not match", async () => {
    const fault = cluster.faults.failRequests({ match: { verb: "list", resource: "leases" }, status: 500 });
    expect((await call(cluster.transport(), "GET", CONFIG_MAPS)).status).toBe(200);
    expect((await call(cluster.transport(), "GET", LEASES)).status).toBe(500);
    fault.stop();
    expect((await call(cluster.transport(), "GET", LEASES)).status).toBe(200);
  });

  test("are delayed", async () => {
    cluster.faults.slowRequests({ match: { verb: "list" }, ms: 1_500, times: 1 });
    let responded = false;
    void call(cluster.transport(), "GET", CONFIG_MAPS).then(() => (responded = true));
    await cluster.settle({ advance: 1_499 });
    expect(responded).toBe(false);
    await cluster.settle({ advance: 1 });
    expect(responded).toBe(true);
  });

  test("are executed although their response is lost", async () => {
    cluster.faults.loseAnswers({ match: { verb: "create" }, times: 1 });
    const lost = call(cluster.transport(), "POST", CONFIG_MAPS, { metadata: { name: "a" } });
    await expect(lost).rejects.toMatchObject({ code: "ECONNRESET" });
    expect(cluster.objects.list(configMaps)).toHaveLength(1);
  });

  test("fail while the cluster is unreachable, and open watches break", async () => {
    const watch = await watching();
    cluster.faults.unreachable(true);
    await cluster.settle();
    expect(watch.state()).toBe("ECONNRESET");
    await expect(call(cluster.transport(), "GET", CONFIG_MAPS)).rejects.toMatchObject({ code: "ECONNREFUSED" });
    cluster.faults.unreachable(false);
    expect((await call(cluster.transport(), "GET", CONFIG_MAPS)).status).toBe(200);
  });

  test("time out on the client's clock if no data arrives", async () => {
    cluster.faults.slowRequests({ match: { verb: "list" }, ms: 60_000 });
    const transport = cluster.transport();
    const waiting = transport.exchange({
      method: "GET",
      path: CONFIG_MAPS,
      headers: {},
      pool: "requests",
      idleTimeoutMs: 5_000,
    });
    const failed = expect(waiting).rejects.toMatchObject({ code: "ETIMEDOUT" });
    await cluster.settle({ advance: 5_000 });
    await failed;
  });

  test("of one user are forbidden, with the message of RBAC and in access reviews", async () => {
    await using cluster = await EmbeddedCluster.start({ users: { t: "joe" } });
    const allowAgain = cluster.forbid({ user: "joe", verb: "list", resource: "configmaps" });
    const asJoe = { authorization: "Bearer t" };
    const refused = await call(cluster.transport(), "GET", CONFIG_MAPS, undefined, asJoe);
    expect(refused.status).toBe(403);
    expect(refused.body.message).toBe(
      'configmaps is forbidden: User "joe" cannot list resource "configmaps" in API group "" in the namespace "default"',
    );
    expect((await call(cluster.transport(), "GET", CONFIG_MAPS)).status).toBe(200);
    allowAgain();
    expect((await call(cluster.transport(), "GET", CONFIG_MAPS, undefined, asJoe)).status).toBe(200);
  });
});

describe("rollback", () => {
  test("restores objects and versions, assigns versions again, and breaks watches", async () => {
    add("a");
    const version = cluster.currentVersion();
    const before = cluster.objects.list(configMaps);
    add("b");
    cluster.objects.patch(configMaps, "a", { data: { k: "v" } });
    const watch = await watching();
    const lost = cluster.currentVersion();
    cluster.faults.rollback(version);
    await cluster.settle();
    expect(cluster.objects.list(configMaps)).toEqual(before);
    expect(cluster.currentVersion()).toBe(version);
    expect(watch.state()).toBe("ECONNRESET");
    add("c");
    add("d");
    expect(cluster.currentVersion()).toBe(lost);
  });

  test("accepts a watch from a version that no longer exists, and sends it nothing", async () => {
    const version = cluster.currentVersion();
    for (const name of ["a", "b", "c"]) add(name);
    const future = cluster.currentVersion();
    cluster.faults.rollback(version);
    const watch = await startWatch(cluster.transport(), `${CONFIG_MAPS}?watch=1&resourceVersion=${future}`);
    add("d");
    await cluster.settle();
    expect([watch.state(), story(watch)]).toEqual(["open", []]);
  });

  test("rejects a version that is not in the history", () => {
    const version = cluster.currentVersion();
    add("a");
    cluster.compact();
    expect(() => cluster.faults.rollback(version)).toThrow(RangeError);
  });

  test("restores the owners that the garbage collector knows", async () => {
    const owner = cluster.objects.create(configMaps, { metadata: { name: "owner" } });
    const reference = { apiVersion: "v1", kind: "ConfigMap", name: "owner", uid: owner.metadata.uid };
    cluster.objects.create(configMaps, { metadata: { name: "child", ownerReferences: [reference] } });
    await cluster.settle();
    const version = cluster.currentVersion();
    cluster.objects.delete(configMaps, "child");
    cluster.faults.rollback(version);
    cluster.objects.delete(configMaps, "owner");
    await cluster.settle();
    expect(cluster.objects.list(configMaps)).toEqual([]);
  });
});
