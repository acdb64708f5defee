import type { V1Job } from "@kubernetes/client-node";
import * as fc from "fast-check";
import { Registry } from "prom-client";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ClientNodeInformer, type ListFunction, makeInformer } from "../../../src/client-node.ts";
import { resources } from "../../../src/index.ts";
import { type LogFields, noopLog, sleep } from "../../../src/library/base/index.ts";
import { HealingInformer } from "../../../src/library/client-node/healing-informer.ts";
import { targetOfPath } from "../../../src/library/client-node/make-informer.ts";
import { parseWatchPath } from "../../../src/library/client-node/watch-path.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { batchOf, connectTo, informerOf, plainInformerOf } from "./application.ts";

const JOBS = "/apis/batch/v1/jobs";
const spec = { suspend: true, template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } } };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (seconds: number): Promise<void> => cluster.settle({ advance: seconds * 1_000 });
const listJobs = () => batchOf(cluster, false).listJobForAllNamespaces();
const create = (name: string, namespace = "shop"): unknown =>
  cluster.objects.create(resources.jobs, { metadata: { name, namespace }, spec });
const remove = (name: string, namespace = "shop"): unknown =>
  cluster.objects.delete(resources.jobs, { name, namespace }, { propagationPolicy: "Background" });
const change = (name: string, namespace = "shop"): unknown =>
  cluster.objects.patch(
    resources.jobs,
    { name, namespace },
    { metadata: { labels: { at: cluster.currentVersion() } } },
  );

function program(list: ListFunction<V1Job> = listJobs, path = JOBS) {
  const state = { lists: 0, events: [] as string[], errors: [] as unknown[], logged: [] as string[] };
  const note = (message: string, fields?: LogFields): void =>
    void state.logged.push(`${message} ${JSON.stringify(fields)}`);
  const registry = new Registry();
  const env = { clock: cluster.clock, random: () => 0.5, log: { ...noopLog, warn: note, error: note } };
  const myList: ListFunction<V1Job> = () => ((state.lists += 1), list());
  const informer: ClientNodeInformer<V1Job> = informerOf(cluster, path, myList, { registry, env, program: "shop" });
  for (const verb of ["add", "update", "delete"] as const)
    informer.on(verb, ({ metadata }) => state.events.push(`${verb} ${metadata?.name}`));
  informer.on("error", (error) => state.errors.push(error));
  return Object.assign(state, {
    informer,
    registry,
    start: () => Promise.all([informer.start(), advance(1)]),
    [Symbol.asyncDispose]: () => informer.stop().then(() => advance(1)),
  });
}

/** Notes every event with its object, and what the cache has under that name at that moment. */
function recorded(informer: ClientNodeInformer<V1Job>): unknown[] {
  const calls: unknown[] = [];
  for (const verb of ["add", "update", "delete", "change"] as const) {
    informer.on(verb, (object) => {
      const cached = informer.get(object.metadata?.name ?? "", object.metadata?.namespace);
      calls.push({ verb, object, isCached: cached === object });
    });
  }
  for (const verb of ["connect", "error"] as const) informer.on(verb, (error) => calls.push({ verb, error }));
  return calls;
}

const play = async (steps: readonly [[string, string], boolean, number][]): Promise<void> => {
  for (const [[name, namespace], deletes, seconds] of steps) {
    const exists = cluster.objects.get(resources.jobs, { name, namespace });
    (exists ? (deletes ? remove : change) : create)(name, namespace);
    if (seconds > 0) await advance(seconds);
  }
};

it("with a healthy watch, handlers see the same events and objects as with client-node's informer", async () => {
  const key = fc.tuple(fc.constantFrom("a", "b", "c"), fc.constantFrom("shop", "bank"));
  const step = fc.tuple(key, fc.boolean(), fc.nat(2));
  const stories = fc.record({ before: fc.array(step, { maxLength: 6 }), after: fc.array(step, { maxLength: 20 }) });
  const property = fc.property(stories, async ({ before, after }) => {
    await play(before);
    await using ours = program();
    const theirs = plainInformerOf(cluster, JOBS, listJobs);
    const [ourCalls, theirCalls] = [recorded(ours.informer), recorded(theirs)];
    await Promise.all([theirs.start(), ours.start()]);
    await play(after);
    await advance(1);
    // This also compares classes: listed objects are models with Dates, and watched ones plain JSON.
    expect(ourCalls).toStrictEqual(theirCalls);
    for (const namespace of [undefined, "", "shop", "none"])
      expect(ours.informer.list(namespace)).toStrictEqual(theirs.list(namespace));
    await theirs.stop();
  });
  await fc.assert(property, { seed: 1, numRuns: trials({ quick: 25, full: 300 }), endOnFailure: true });
});

describe("an informer", () => {
  it("exports its version, size and state under the program's name, until it stops", async () => {
    create("a");
    await using app = program();
    await app.start();
    const labels = 'name="shop",group="batch",version="v1",resource="jobs"';
    const page = await app.registry.metrics();
    expect(page).toContain(`\nstore_resource_version{${labels}} ${app.informer.latestResourceVersion()}\n`);
    expect(page).toContain(`\nstalewatch_cache_objects{${labels}} 1\n`);
    expect(page).toContain(`\nstalewatch_own_cache_state{${labels},state="ok"} 1\n`);
    expect(page).toContain('\nstalewatch_program_info{program="shop"} 1\n');
    expect(page).not.toContain("workqueue");
    await app[Symbol.asyncDispose]();
    expect(await app.registry.metrics()).not.toContain(labels);
  });

  it("reports an object that was recreated during a gap as a delete and an add", async () => {
    create("a");
    await using app = program();
    await app.start();
    cluster.faults.dropNext(resources.jobs, 2);
    remove("a");
    create("a");
    cluster.faults.expire(resources.jobs);
    await advance(5);
    expect([app.events, app.errors]).toEqual([["add a", "delete a", "add a"], []]);
  });

  it.each([0, 20, 50, 100])(
    "gets a change within client-node's 30 s if its watch froze %i s before",
    async (seconds) => {
      await using app = program();
      await app.start();
      cluster.faults.withholdBookmarks(resources.jobs);
      cluster.faults.halfOpen();
      await advance(seconds);
      create("a");
      await advance(29);
      expect([app.events, app.errors, app.lists]).toEqual([["add a"], [], 1]);
    },
  );

  it.each([30, 42])("gets a change within 30 s if its trial freezes too, after %i s", async (seconds) => {
    await using app = program();
    await app.start();
    cluster.faults.withholdBookmarks(resources.jobs);
    await advance(seconds - 1);
    cluster.faults.halfOpen();
    create("a");
    await advance(30);
    expect([app.events, app.errors, app.lists]).toEqual([["add a"], [], 1]);
  });

  it("delivers a deletion that its watch has lost", async () => {
    for (const name of "ab") create(name);
    await using app = program();
    await app.start();
    cluster.faults.dropNext(resources.jobs, 1);
    remove("a");
    change("b");
    await advance(780);
    expect(app.events.slice(2)).toEqual(["update b", "delete a"]);
  });

  it("isn't confused by a handler that changes its objects", async () => {
    create("a");
    await using app = program();
    app.informer.on("add", ({ metadata }) => Object.assign(metadata ?? {}, { namespace: "b", resourceVersion: "" }));
    await app.start();
    await advance(900);
    cluster.faults.expire(resources.jobs);
    await advance(5);
    expect([app.events, app.logged]).toEqual([["add a"], []]);
  });

  it("logs a handler that throws, and calls the others", async () => {
    await using app = program();
    app.informer.on("change", () => JSON.parse("{"));
    // oxlint-disable-next-line typescript/no-misused-promises -- Applications do this.
    app.informer.on("add", () => Promise.reject(new Error("later")));
    const calls = recorded(app.informer);
    await app.start();
    create("a");
    await advance(1);
    expect([calls.length, app.logged.length]).toEqual([3, 2]);
  });

  it("continues after stop and start with what has changed, and without a list", async () => {
    for (const name of "abc") create(name);
    await using app = program();
    await app.start();
    await app.informer.stop();
    await advance(1);
    remove("a");
    change("b");
    await advance(60);
    expect([app.events.length, app.informer.list().length]).toEqual([3, 3]);
    await app.start();
    expect([app.events.slice(3), app.lists]).toEqual([["delete a", "update b"], 1]);
  });

  it("opens a new watch if it's started right after a stop, but not if it's running", async () => {
    await using app = program();
    await app.start();
    cluster.faults.halfOpen();
    create("a");
    await app.start();
    expect(app.events).toEqual([]);
    await app.informer.stop();
    await app.start();
    expect([app.events, app.errors, app.lists]).toEqual([["add a"], [], 1]);
  });

  it.each([
    ["is healthy, as often as its path asks", `${JOBS}?timeoutSeconds=60`, false, 61],
    ["is replaced for lack of bookmarks", JOBS, true, 300],
  ])("reports `connect` for a quiet watch that %s", async (_, path, withholds, seconds) => {
    await using app = program(listJobs, path);
    if (withholds) cluster.faults.withholdBookmarks(resources.jobs);
    const times: number[] = [];
    app.informer.on("connect", () => times.push(cluster.clock.now() / 1_000));
    await app.start();
    await advance(1_200);
    const gaps = [...times.slice(1), cluster.clock.now() / 1_000].map((at, index) => at - (times[index] ?? 0));
    expect(Math.max(...gaps)).toBeLessThanOrEqual(seconds);
  });

  it("gives handlers the list function's own error, and a watch's statusCode", async () => {
    await using app = program();
    const fault = cluster.faults.failRequests({ match: { verb: "list" }, status: 403 });
    await app.start();
    await advance(100);
    expect(app.errors[0]).toMatchObject({ code: 403, body: expect.any(String) });
    expect(await app.registry.metrics()).toContain('state="never_synced",reason="forbidden"} 1');
    fault.stop();
    cluster.faults.failRequests({ match: { verb: "watch" }, status: 500, times: 1 });
    create("a");
    await advance(60);
    expect([app.errors.at(-1), app.events]).toMatchObject([
      { statusCode: 500, message: "Internal Server Error" },
      ["add a"],
    ]);
    expect(app.errors.at(-1)).not.toHaveProperty("code");
  });

  it.each<[string, (informer: ClientNodeInformer<V1Job>) => unknown]>([
    ["does nothing", () => {}],
    ["starts it at once", (informer) => informer.start()],
    ["starts it later", (informer) => cluster.clock.setTimer(() => void informer.start(), 5_000)],
    ["stops and starts it", (informer) => informer.stop().then(() => informer.start())],
    [
      "stops it, and starts it later",
      (informer) => informer.stop().then(() => cluster.clock.setTimer(() => void informer.start(), 5_000)),
    ],
  ])("delivers each change once after an outage, if its error handler %s", async (_, restart) => {
    create("a");
    await using app = program();
    app.informer.on("error", () => void restart(app.informer));
    await app.start();
    cluster.faults.unreachable(true);
    create("b");
    await advance(60);
    cluster.faults.unreachable(false);
    await advance(30);
    change("a");
    await advance(1);
    expect([app.events, app.lists]).toEqual([["add a", "add b", "update a"], 1]);
    expect(app.errors.length).toSatisfy((count: number) => count > 0 && count < 15);
  });
});

describe.each([
  ["client-node's informer", () => plainInformerOf(cluster, JOBS, listJobs)],
  ["our informer", () => program().informer],
])("while its watches are rejected, %s", (_, make) => {
  /** Restarts after each error, and takes a `start` without another error for the end of the outage. */
  async function callsInOutage(): Promise<string> {
    const informer = make();
    const calls: string[] = [];
    await Promise.all([informer.start(), advance(5)]);
    const restart = async (): Promise<void> => {
      await sleep(cluster.clock, 500);
      const before = calls.length;
      await informer.start();
      if (!calls.slice(before).includes("error")) calls.push("recovered");
    };
    informer.on("connect", () => calls.push("connect"));
    informer.on("error", () => (calls.push("error"), void restart()));
    cluster.faults.failRequests({ match: { verb: "watch" }, status: 429, times: 3 });
    cluster.faults.breakWatches();
    await advance(25);
    const result = calls.join(" ");
    await Promise.all([informer.stop(), advance(1)]);
    return result;
  }

  it("reports `connect` for each attempt, and `start` waits for its outcome", async () => {
    expect(await callsInOutage()).toMatch(/^(error )?(connect error ){3}connect recovered$/);
  });
});

it("with client-node 0.x, only a failed first list rejects `start`", async () => {
  const target = { ...targetOfPath(JOBS, listJobs), connect: connectTo(cluster.transport()), rejectsFailedStart: true };
  const informer = new HealingInformer(target, { env: { clock: cluster.clock, log: noopLog } });
  await Promise.all([informer.start(), advance(5)]);
  cluster.faults.unreachable(true);
  await advance(10);
  const [restart] = await Promise.allSettled([informer.start(), advance(30)]);
  await Promise.all([informer.stop(), advance(1)]);
  expect(restart.status).toBe("fulfilled");
});

/** Runs `restart` five seconds after each error, in the handler's context as with `setTimeout`. */
function restartAfterErrors({ informer }: ReturnType<typeof program>, restart: () => unknown): void {
  informer.on("error", () => void sleep(cluster.clock, 5_000).then(restart));
}

/** Returns the indexes of the programs that get a Job that's created after an outage. */
async function receiversAfterOutage(apps: readonly ReturnType<typeof program>[]): Promise<number[]> {
  await advance(1);
  cluster.faults.unreachable(true);
  await advance(25);
  cluster.faults.unreachable(false);
  await advance(60);
  create("a");
  await advance(1);
  await Promise.all([...apps.map(({ informer }) => informer.stop()), advance(1)]);
  return apps.flatMap(({ events }, index) => (events.includes("add a") ? [index] : []));
}

describe("an informer that an error handler creates", () => {
  it("replaces the one that failed, so that they don't multiply", async () => {
    const apps: ReturnType<typeof program>[] = [];
    const watch = (): void => {
      const app = program();
      if (apps.push(app) < 50) restartAfterErrors(app, watch);
      void app.informer.start();
    };
    watch();
    expect(await receiversAfterOutage(apps)).toEqual([apps.length - 1]);
    expect(apps.length).toBeLessThan(20);
  });

  it.each<[string, string[], boolean, number[]]>([
    ["is for other objects", ["/apis/batch/v1/namespaces/shop/jobs"], false, [0, 1]],
    ["is the handler's second", [JOBS, JOBS], false, [1, 2]],
    ["follows a restart of the one that failed", [JOBS], true, [0, 1]],
  ])("replaces none if it %s", async (_, paths, restarts, receivers) => {
    const first = program();
    const apps = [first];
    restartAfterErrors(first, () => {
      if (apps.length > 1) return;
      if (restarts) void first.informer.start();
      apps.push(...paths.map((path) => program(listJobs, path)));
      for (const { informer } of apps.slice(1)) void informer.start();
    });
    await first.start();
    expect(await receiversAfterOutage(apps)).toEqual(receivers);
  });
});

const listShop = () => batchOf(cluster, false).listNamespacedJob({ namespace: "shop" });

describe("a list function", () => {
  it.each<[string, ListFunction<V1Job>, string]>([
    [JOBS, () => batchOf(cluster).listCronJobForAllNamespaces() as never, "a CronJobList of batch/v1"],
    ["/apis/batch/v1/job", listJobs, "a JobList of batch/v1"],
    ["/api/v1/jobs", listJobs, "a JobList of batch/v1"],
    [JOBS, () => Promise.resolve(undefined as never), "no items"],
  ])("that doesn't match %s is an error that names both (%#)", async (path, list, returned) => {
    await using app = program(list, path);
    await expect(app.start()).rejects.toThrow(`watches ${path}, but its list function (myList) returns ${returned}`);
    await advance(1);
    expect([app.events, app.lists]).toEqual([[], 1]);
  });

  it.each<[string, ListFunction<V1Job>, RegExp[]]>([
    ["omits a namespace", listShop, [/omits objects.*v1\/jobs.*myList.*bank\/b/]],
    ["returns only a page", () => batchOf(cluster).listJobForAllNamespaces({ limit: 1 }), []],
    ["returns no version", async () => ({ items: (await listJobs()).items }), []],
    ["returns its list as body", async () => ({ body: await listJobs() }), []],
    ["never returns", () => new Promise(() => {}), []],
  ])("that %s still fills the cache", async (_, list, logged) => {
    create("a");
    create("b", "bank");
    await using app = program(list);
    await Promise.all([app.informer.start(), advance(900)]);
    expect(app.events.toSorted()).toEqual(["add a", "add b"]);
    expect(app.logged).toEqual(logged.map((pattern) => expect.stringMatching(pattern)));
  });

  it.each([
    [403, ["add a", "add b"]],
    [500, []],
  ])("that returns no version is used only if our own list is refused (%i)", async (status, events) => {
    create("a");
    const { items } = await listJobs();
    await using app = program(() => Promise.resolve({ items }));
    cluster.faults.failRequests({ match: { verb: "list" }, status });
    await app.start();
    // After a failed watch, the check of the API server's version is refused too.
    cluster.faults.unreachable(true);
    create("b");
    await advance(10);
    cluster.faults.unreachable(false);
    await advance(900);
    expect(app.events).toEqual(events);
  });

  it("that has left out objects is called again once our own list is refused", async () => {
    create("a");
    const { items } = await listJobs();
    await using app = program(() => Promise.resolve({ items }));
    await app.start();
    cluster.faults.failRequests({ match: { verb: "list" }, status: 403 });
    cluster.faults.dropNext(resources.jobs, 1);
    create("b");
    cluster.faults.expire(resources.jobs);
    await advance(60);
    expect([app.events, app.lists]).toEqual([["add a", "add b"], 2]);
  });

  it("that swallows an error during a relist doesn't stop the informer", async () => {
    await using app = program(() => (app.lists > 1 ? Promise.resolve(undefined as never) : listJobs()));
    await app.start();
    cluster.faults.dropNext(resources.jobs, 1);
    create("a");
    cluster.faults.expire(resources.jobs);
    await advance(5);
    expect([app.events, app.lists]).toEqual([["add a"], 2]);
  });

  it("that returns more than the path is logged", async () => {
    create("b", "bank");
    await using app = program(listJobs, "/apis/batch/v1/namespaces/shop/jobs");
    await app.start();
    expect(app.logged).toEqual([expect.stringMatching(/outside the watched path.*shop\/jobs.*myList.*bank\/b/)]);
  });
});

it.each([
  ["/api/v1/namespaces", undefined, { group: "", resource: "namespaces", scope: {} }],
  ["/api/v1/namespaces/shop/pods/", "a=b", { resource: "pods", scope: { namespace: "shop", labelSelector: "a=b" } }],
  ["/apis/a.io/v1beta1/mice?labelSelector=a%3Db", undefined, { group: "a.io", scope: { labelSelector: "a=b" } }],
  ["/api/v1/pods?watch=1&fieldSelector=spec.nodeName=a", "", { scope: { fieldSelector: "spec.nodeName=a" } }],
  [
    "/api/v1/watch/namespaces/shop/pods/a",
    undefined,
    {
      watchPath: "/api/v1/watch/namespaces/shop/pods/a",
      scope: { namespace: "shop", fieldSelector: "metadata.name=a" },
    },
  ],
])("the path %s is understood", (path, labelSelector, parsed) => {
  expect(parseWatchPath(path, labelSelector)).toMatchObject(parsed);
});

it.each([
  [["/api/v1/namespaces/shop/pods/a", listJobs], "not the path of a list"],
  [["/apis/v1/pods", listJobs], "not the path of a list"],
  [[JOBS, Promise.resolve()], "invalid arguments"],
  [[JOBS, listJobs, { registry: {} }], "undefined for no selector"],
  [[JOBS, listJobs, undefined, { register: {} }], "register"],
])("makeInformer rejects bad arguments (%#)", (rest, message) => {
  const kubeConfig = { getCurrentCluster: () => null };
  expect(() => makeInformer(kubeConfig, ...(rest as [string, typeof listJobs]))).toThrow(message);
});
