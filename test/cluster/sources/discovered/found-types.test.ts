import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Digest, ProfiledType } from "../../../../src/cluster/profiles/index.ts";
import { ClusterMonitor } from "../../../../src/sidecar/index.ts";
import { type DigestObserver, ListedSource, WatchedSource } from "../../../../src/cluster/sources/index.ts";
import { parseDigestLine } from "../../../../src/cluster/sources/recording/digest-lines.ts";
import { migrateLine } from "../../../../src/cluster/sources/recording/migrations.ts";
import { RecordedDigests } from "../../../../src/cluster/sources/recording/recorded-digests.ts";
import type { DigestSource } from "../../../../src/cluster/sources/source.ts";
import { type Json, resolveEnv, seededRandom, type Transport } from "../../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { startSidecar } from "../../../sidecar/rig.ts";
import { linesIn, startRecorder } from "../recording/recorder.ts";

const MINUTE = 60_000;
const group = "example.com";

let cluster: EmbeddedCluster;
let stack: AsyncDisposableStack;
/** Paths of all requests. */
let requests: string[];
/** Changes the text of responses about widgets. */
let rewrite: ((text: string) => string) | undefined;
let maxObjects: number | undefined;
beforeEach(async () => {
  [stack, requests, rewrite, maxObjects] = [new AsyncDisposableStack(), [], undefined, undefined];
  cluster = stack.use(await EmbeddedCluster.start());
  for (const name of ["widget", "gadget"]) install(name, 2);
});
afterEach(() => stack.disposeAsync());

const widgets = { group, resource: "widgets" };

function install(name: string, objects: number, more: object = {}): void {
  const type = { group, version: "v1", kind: name.toUpperCase(), resource: `${name}s` };
  cluster.register({ ...type, subresources: ["status"], ...more });
  for (let index = 0; index < objects; index += 1) create(type.resource, `${name}-${index}`);
}

function create(resource: string, name: string, namespace = "default"): void {
  cluster.objects.create({ group, resource }, { metadata: { name, namespace }, spec: { password: "hunter2" } });
}

function transport(): Transport {
  const inner = cluster.transport();
  return {
    close: () => inner.close(),
    async exchange(request) {
      const { path, headers } = request;
      requests.push(path);
      if (!path.includes("/widgets")) return await inner.exchange(request);
      const accept = headers["accept"]?.split(", ").find((form) => form.startsWith("application/json")) ?? "";
      const response = await inner.exchange({ ...request, headers: { ...headers, accept } });
      async function* body(): AsyncIterable<Uint8Array> {
        for await (const part of path.includes("watch=true") ? response.body : [await buffer(response.body)])
          yield rewrite ? Buffer.from(rewrite(Buffer.from(part).toString())) : part;
      }
      return { ...response, body: body() };
    },
  };
}

function requestsFor(resource: string): readonly string[] {
  return requests.filter((path) => path.includes(`/${resource}?`));
}

/** Keeps what a source delivers, and fails on an object of a type that it does not have. */
class Observer implements DigestObserver {
  readonly types: Map<ProfiledType, Map<string, Digest>> = new Map();
  readonly strays: string[] = [];
  suspect: string | undefined;
  addType(type: ProfiledType): void {
    this.types.set(type, new Map());
  }
  removeType(type: ProfiledType): void {
    this.types.delete(type);
  }
  set(type: ProfiledType, object: Digest): void {
    if (!this.types.get(type)?.set(object.metadata.name, object)) this.strays.push(object.metadata.name);
  }
  remove(type: ProfiledType, object: Digest): void {
    if (!this.types.get(type)?.delete(object.metadata.name)) this.strays.push(object.metadata.name);
  }
  suspects(type: ProfiledType): ReturnType<DigestObserver["suspects"]> {
    const object = this.types.get(type)?.get(this.suspect ?? "");
    return object ? [{ object, isNew: true }] : [];
  }
}

interface Seen {
  readonly digests: DigestSource;
  readonly observer: Observer;
}

/** Why each found type of the group is unchecked, or else the number of its objects. */
function stateOf({ digests, observer }: Seen): Record<string, number | string> {
  const found = [...observer.types].filter(([type]) => type.origin === "discovered" && type.group === group);
  const unchecked = digests.unchecked().filter(({ type }) => type.endsWith(group));
  const entries = [
    ...found.map(([{ resource }, { size }]) => [resource, size] as const),
    ...unchecked.map(({ type, reason }) => [type.replace(`.${group}`, ""), reason] as const),
  ];
  expect({ unread: digests.unread(), notes: digests.notes(), strays: observer.strays }).toEqual({
    unread: [],
    notes: [],
    strays: [],
  });
  return Object.fromEntries(entries);
}

function messageOf({ digests }: Seen, type = "widgets.example.com"): string | undefined {
  return digests.unchecked().find((one) => one.type === type)?.message;
}

function typeOf({ observer }: Seen, resource = "widgets"): ProfiledType {
  return [...observer.types.keys()].find((type) => type.resource === resource) as ProfiledType;
}

function optionsOf(namespaces: readonly string[]) {
  const env = resolveEnv({ clock: cluster.clock, random: seededRandom(1) });
  const connection = { server: "embedded", transport: transport() };
  return { cluster: connection, namespaces, maxObjects, version: "1", userAgent: "test", env };
}

function runUntilEnd(run: (signal: AbortSignal) => Promise<unknown>): void {
  const stop = new AbortController();
  const running = run(stop.signal);
  stack.defer(async () => {
    stop.abort();
    await cluster.settle();
    await running;
  });
}

/** Returns a function that tells what the source has at that time. */
type Open = (namespaces?: readonly string[]) => Promise<() => Promise<Seen>>;

async function list(more: object = {}, namespaces: readonly string[] = []): Promise<Seen> {
  const source = stack.use(new ListedSource({ ...optionsOf(namespaces), timeoutMs: 30_000, ...more }));
  const observer = new Observer();
  source.digests.follow(observer);
  const state = { isDone: false };
  const reading = source
    .watchDigests()
    .then(() => source.readDiscoveredTypes())
    .finally(() => (state.isDone = true));
  while (!state.isDone) await cluster.settle({ advance: 100 });
  await reading;
  return { digests: source.digests, observer };
}

const listed: Open = async (namespaces) => {
  const seen = await list({}, namespaces);
  return () => Promise.resolve(seen);
};

const watched: Open = async (namespaces = []) => {
  const options = optionsOf(namespaces);
  const source = new WatchedSource({ ...options, lagBudgetMs: 1_000, targetIntervalMs: 1_000 }, options.env);
  const observer = new Observer();
  source.digests.follow(observer);
  runUntilEnd((signal) => Promise.all(source.tasks().map((task) => task.run({ signal }))));
  await cluster.settle({ advance: 3_000 });
  return () => Promise.resolve({ digests: source.digests, observer });
};

function replayOf(lines: readonly Json[]): Seen {
  const [digests, observer] = [new RecordedDigests(() => cluster.clock.now()), new Observer()];
  digests.follow(observer);
  for (const json of lines) {
    const line = parseDigestLine(json);
    if (line) digests.apply(line, Date.parse(String(json["at"])));
  }
  return { digests, observer };
}

/** Its function ends the recording. */
const recorded: Open = async (namespaces = []) => {
  const { env } = optionsOf(namespaces);
  const problems: string[] = [];
  const onProblem = (problem: string): void => void problems.push(problem);
  const options = { namespaces, maxObjects, onProblem, onNote: onProblem, env };
  const { path, end } = await startRecorder(cluster, options, transport);
  stack.defer(end);
  await cluster.settle({ advance: 3_000 });
  return async () => {
    await end();
    expect(readFileSync(path, "utf8")).not.toContain("hunter2");
    expect(problems.filter((problem) => problem.includes(group))).toEqual([]);
    return replayOf(linesIn(path));
  };
};

/** No digest can be made of an object without a name. */
const withoutName = (name: string) => (text: string) => text.replaceAll(`"name":"${name}"`, '"name":""');
const claiming = (remaining: number) => (text: string) =>
  text
    .replace(/("kind":"\w*List".*?"metadata":\{)/, `$1"remainingItemCount":${remaining},`)
    .replace(/,"remainingItemCount":1\b/, "");

describe.each([
  ["a list", listed],
  ["watches", watched],
  ["a recording", recorded],
])("the types without a profile in %s", (_, open) => {
  const once = async (namespaces?: readonly string[]): Promise<Seen> => (await open(namespaces))();

  it("are delivered without their spec if they have a status, and are otherwise named", async () => {
    install("setting", 1, { subresources: [] });
    const seen = await once();
    expect(stateOf(seen)).toEqual({ widgets: 2, gadgets: 2, settings: "no-status" });
    expect(JSON.stringify([...(seen.observer.types.get(typeOf(seen))?.values() ?? [])])).not.toContain("hunter2");
    expect(seen.digests.coverageOf(typeOf(seen), []).problem).toBeUndefined();
    expect(typeOf(seen, "deployments").origin).toBe("built-in");
    expect(messageOf(seen, "secrets")).toBe("it has no status");
    expect(messageOf(seen, "nodes")).toBe("kubelets write the status of nodes");
    expect([messageOf(seen, "jobs.batch"), typeOf(seen, "jobs")]).toEqual([undefined, undefined]);
    expect([...requestsFor("secrets"), ...requestsFor("settings")]).toEqual([]);
  });

  it("are read only in the given namespaces", async () => {
    install("planet", 0, { namespaced: false });
    create("widgets", "public", "kube-public");
    create("widgets", "system", "kube-system");
    const seen = await once(["default", "kube-public"]);
    expect(stateOf(seen)).toEqual({ widgets: 3, gadgets: 2, planets: "skipped" });
    expect(messageOf(seen, "planets.example.com")).toBe("it is cluster-scoped, and only some namespaces are selected");
  });

  it("are not delivered in part if one namespace is forbidden", async () => {
    cluster.forbid({ resource: "widgets", namespace: "kube-public" });
    const seen = await once(["default", "kube-public"]);
    expect(stateOf(seen)).toEqual({ widgets: "forbidden", gadgets: 2 });
    expect(messageOf(seen)).toBe(
      "Stalewatch is not allowed to list it in namespace kube-public: grant list and watch to check it",
    );
  });

  it("continue if the conversion webhook of one is down", async () => {
    cluster.faults.failRequests({ match: widgets, status: 500, message: "conversion webhook failed" });
    const seen = await once();
    expect(stateOf(seen)).toEqual({ widgets: "unreadable", gadgets: 2 });
    expect(messageOf(seen)).toBe("its list fails: conversion webhook failed (500 InternalError): fix that webhook");
  });

  it("continue if one does not respond", async () => {
    cluster.faults.slowRequests({ match: widgets, ms: 20_000 });
    const look = await open();
    await cluster.settle({ advance: 20_000 });
    const seen = await look();
    expect(stateOf(seen)).toEqual({ widgets: "unreadable", gadgets: 2 });
    expect(messageOf(seen)).toBe("its list fails: no response within 10s");
  });

  it("continue if an object of one cannot be decoded", async () => {
    rewrite = withoutName("widget-1");
    const seen = await once();
    expect(stateOf(seen)).toEqual({ widgets: "unreadable", gadgets: 2 });
    expect(messageOf(seen)).toContain("cannot be decoded");
  });

  it("leave out one with a million objects after one request", async () => {
    rewrite = claiming(1_000_000);
    const seen = await once();
    expect(stateOf(seen)).toEqual({ widgets: "too-many-objects", gadgets: 2 });
    expect(messageOf(seen)).toContain("more than 50000 objects");
    expect(requestsFor("widgets")).toHaveLength(1);
  });

  it("include one with 50,000 objects", async () => {
    rewrite = claiming(49_998);
    expect(stateOf(await once())).toEqual({ widgets: 2, gadgets: 2 });
  });
});

describe("a list of the types without a profile", () => {
  it("sends one request per page, has no limit of types, and reports its progress", async () => {
    for (let index = 0; index < 210; index += 1) install(`kind${index}x`, 0);
    for (let index = 0; index < 500; index += 1) create("widgets", `more-${index}`);
    const reports: { done: number; all: number }[] = [];
    const seen = await list({ onTypes: (report: (typeof reports)[number]) => reports.push(report) });
    expect(Object.values(stateOf(seen)).filter((state) => typeof state === "number")).toHaveLength(212);
    expect([requestsFor("widgets").length, requestsFor("gadgets").length, cluster.openWatches(widgets)]).toEqual([
      2, 1, 0,
    ]);
    const all = [...seen.observer.types.keys()].filter(({ origin }) => origin === "discovered").length;
    expect(reports.at(-1)).toMatchObject({ done: all, all });
  });

  it("knows each type until its request was sent", async () => {
    cluster.faults.slowRequests({ match: widgets, ms: 5_000 });
    const startedAt = cluster.clock.now();
    const seen = await list();
    expect(seen.digests.coverageOf(typeOf(seen), []).knownUntil - startedAt).toBeLessThan(1_000);
  });

  it("lists the others while many types hang", async () => {
    for (let index = 0; index < 20; index += 1) {
      install(`slow${index}x`, 0);
      cluster.faults.slowRequests({ match: { resource: `slow${index}xs` }, ms: 10 * MINUTE });
    }
    install("zebra", 1);
    const startedAt = cluster.clock.now();
    const seen = await list();
    expect(seen.digests.coverageOf(typeOf(seen, "zebras"), []).knownUntil - startedAt).toBeLessThan(3_000);
    expect(cluster.clock.now() - startedAt).toBeLessThan(13_000);
  });

  it("counts the pages of an API that does not report how many objects remain", async () => {
    maxObjects = 50;
    const items = Array.from({ length: 10 }, (_, index) => ({ metadata: { name: `w${index}`, uid: `${index}` } }));
    for (let index = 0; index < 500; index += 1) create("widgets", `more-${index}`);
    let token: unknown;
    rewrite = (text) => {
      token ??= (JSON.parse(text) as { metadata: Json }).metadata["continue"];
      return JSON.stringify({ metadata: { resourceVersion: "1", continue: token }, items });
    };
    expect(messageOf(await list())).toBe("it has more than 50 objects: name it in --controllers to check it anyway");
    expect(requestsFor("widgets")).toHaveLength(6);
  });

  it("reads none for Jobs", async () => {
    expect(stateOf(await list({ isOnlyControlPlane: true }))).toEqual({});
    expect(requestsFor("widgets")).toEqual([]);
  });
});

describe.each([
  ["watches", watched],
  ["a recording", recorded],
])("the types without a profile over time, in %s", (_, open) => {
  it("have one watch each, which delivers their changes", async () => {
    const look = await open();
    create("widgets", "new");
    cluster.objects.delete({ group, resource: "gadgets" }, { namespace: "default", name: "gadget-0" });
    install("late", 1);
    await cluster.settle({ advance: 2 * MINUTE });
    expect(cluster.openWatches(widgets)).toBe(1);
    expect(stateOf(await look())).toEqual({ widgets: 3, gadgets: 1, lates: 1 });
  });

  it("are at most 200, those with objects first", async () => {
    for (let index = 0; index < 205; index += 1) install(`empty${index}x`, 0);
    install("zebra", 1);
    const seen = await (await open())();
    expect(stateOf(seen)).toMatchObject({ widgets: 2, gadgets: 2, zebras: 1, empty204xs: "limit" });
    expect([...seen.observer.types.keys()].filter(({ origin }) => origin === "discovered")).toHaveLength(200);
  });

  it("ask about a forbidden one rarely, but soon after the permission is granted", async () => {
    const allow = cluster.forbid(widgets);
    const look = await open();
    await cluster.settle({ advance: 20 * MINUTE });
    expect(requestsFor("widgets")).toHaveLength(1);
    allow();
    await cluster.settle({ advance: 3 * MINUTE });
    expect(stateOf(await look())).toEqual({ widgets: 2, gadgets: 2 });
  });

  it("give up one that may be listed, but not watched", async () => {
    cluster.forbid({ ...widgets, verb: "watch" });
    const look = await open();
    const sent = requestsFor("widgets").length;
    await cluster.settle({ advance: 5 * MINUTE });
    expect(requestsFor("widgets")).toHaveLength(sent);
    expect(stateOf(await look())).toEqual({ widgets: "forbidden", gadgets: 2 });
  });

  it.each([30, 100])("keep the objects of one that has failed for %i s", async (seconds) => {
    const look = await open();
    cluster.faults.failRequests({ match: widgets, status: 500 });
    cluster.faults.breakWatches(widgets);
    await cluster.settle({ advance: seconds * 1_000 });
    const seen = await look();
    expect(stateOf(seen)).toEqual({ widgets: "unreadable", gadgets: 2 });
    expect(seen.observer.types.get(typeOf(seen))?.size).toBe(2);
  });

  it.each([30, 100])("catch up with one that has failed for %i s", async (seconds) => {
    const look = await open();
    const fault = cluster.faults.failRequests({ match: widgets, status: 500 });
    cluster.faults.breakWatches(widgets);
    await cluster.settle({ advance: seconds * 1_000 });
    cluster.objects.delete(widgets, { namespace: "default", name: "widget-0" });
    fault.stop();
    await cluster.settle({ advance: 2 * MINUTE });
    expect(stateOf(await look())).toEqual({ widgets: 1, gadgets: 2 });
  });

  it("try an unreadable one again after about a minute", async () => {
    const fault = cluster.faults.failRequests({ match: widgets, status: 500 });
    const look = await open();
    fault.stop();
    await cluster.settle({ advance: 100_000 });
    expect(stateOf(await look())).toEqual({ widgets: 2, gadgets: 2 });
  });

  it("give up one that gets an undecodable object", async () => {
    const look = await open();
    rewrite = withoutName("new");
    create("widgets", "new");
    await cluster.settle({ advance: 1_000 });
    expect(cluster.openWatches(widgets)).toBe(0);
    expect(stateOf(await look())).toEqual({ widgets: "unreadable", gadgets: 2 });
  });

  it("give up one that grows beyond the limit", async () => {
    maxObjects = 50;
    const look = await open();
    for (let index = 0; index < 48; index += 1) create("widgets", `more-${index}`);
    await cluster.settle({ advance: 1_000 });
    expect(cluster.openWatches(widgets)).toBe(1);
    create("widgets", "new");
    await cluster.settle({ advance: 1_000 });
    expect(cluster.openWatches(widgets)).toBe(0);
    expect(stateOf(await look())).toEqual({ widgets: "too-many-objects", gadgets: 2 });
  });
});

describe("watches of the types without a profile", () => {
  it("give the place of an empty type to one with objects that is installed later", async () => {
    for (let index = 0; index < 205; index += 1) install(`empty${index}x`, 0);
    const seen = await (await watched())();
    install("zebra", 1);
    await cluster.settle({ advance: 70_000 });
    expect(stateOf(seen)).toMatchObject({ widgets: 2, zebras: 1 });
    expect([...seen.observer.types.keys()].filter(({ origin }) => origin === "discovered")).toHaveLength(200);
  });

  it("spread their later questions about forbidden types", async () => {
    for (let index = 0; index < 100; index += 1) install(`kind${index}x`, 0);
    cluster.forbid({ group });
    await watched();
    const perTenMinutes: number[] = [];
    while (perTenMinutes.length < 6) {
      requests.length = 0;
      await cluster.settle({ advance: 10 * MINUTE });
      perTenMinutes.push(requests.filter((path) => path.includes("/kind")).length);
    }
    expect(perTenMinutes.slice(0, 2)).toEqual([0, 0]);
    expect(Math.min(...perTenMinutes.slice(3))).toBeGreaterThan(5);
    expect(Math.max(...perTenMinutes)).toBeLessThan(30);
  });

  it.each([
    { change: "a reconcile", patch: { status: { observedGeneration: 1 } }, isConfirmed: false },
    {
      change: "the start of work",
      patch: { status: { conditions: [{ type: "Reconciling", status: "True" }] } },
      isConfirmed: false,
    },
    { change: "a label", patch: { metadata: { labels: { a: "b" } } }, isConfirmed: true },
  ])("confirm a wait after they have missed $change: $isConfirmed", async ({ patch, isConfirmed }) => {
    const seen = await (await watched())();
    cluster.faults.dropNext(widgets, 1);
    cluster.objects.patch(widgets, { namespace: "default", name: "widget-0" }, patch);
    seen.observer.suspect = "widget-0";
    const knownUntil = (): number => seen.digests.coverageOf(typeOf(seen), []).knownUntil;
    await cluster.settle({ advance: 5_000 });
    expect(Number.isFinite(knownUntil())).toBe(isConfirmed);
    await cluster.settle({ advance: 15_000 });
    expect(Number.isFinite(knownUntil())).toBe(true);
  });

  it("cost a sidecar no warning and no metric per type", async () => {
    for (const name of ["denied", "broken"]) install(name, 1);
    cluster.forbid({ resource: "denieds" });
    cluster.faults.failRequests({ match: { resource: "brokens" }, status: 500 });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 2 * MINUTE });
    expect(cluster.openWatches(widgets)).toBe(1);
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toEqual([]);
    expect((await sidecar.get("metrics", "/metrics")).body).not.toContain(`group="${group}"`);
  });

  it.each([
    { only: "controllers", watches: 1 },
    { only: "jobs", watches: 0 },
    { only: "lag", watches: 0 },
  ] as const)("are $watches per type for the command $only", async ({ only, watches }) => {
    const { env, ...options } = optionsOf([]);
    runUntilEnd((signal) => new ClusterMonitor(options, env, only).run({ signal }));
    await cluster.settle({ advance: 10_000 });
    expect([cluster.openWatches(widgets), Math.min(requestsFor("widgets").length, 1)]).toEqual([watches, watches]);
  });
});

describe("a recorded digest", () => {
  const digest = { metadata: { name: "a", uid: "1" }, state: "active", isReconciled: true, hasFinalizer: false };
  const undecodableWith = (fields: object): unknown => {
    const line = parseDigestLine({
      type: "DIGESTS",
      resource: "widgets",
      object: { items: [{ ...digest, ...fields }] },
    });
    return line?.type === "DIGESTS" && line.undecodable;
  };

  it.each([
    ["work", { name: "Ready=Unknown", at: 1 }, { name: "Ready=Unknown", at: "now" }],
    ["work", { name: "Ready=Unknown", timeoutMs: 1 }, { name: "Ready=Unknown", timeoutMs: "1m" }],
    ["request", {}, null],
    ["run", { name: "run", dueAt: 1, field: "a" }, { name: "run", dueAt: 1, field: 1 }],
    ["statusWrite", { managers: "a" }, { managers: ["a"] }],
    ["finalizer", "a", 1],
    ["obstacle", "a", 1],
    ["refersTo", "a", 1],
    ["downSince", 1, 1e300],
  ])("is undecodable if its %s is invalid", (field, valid, invalid) => {
    expect([undecodableWith({ [field]: valid }), undecodableWith({ [field]: invalid })]).toEqual([0, 1]);
  });
});

describe("the types in a recording of an earlier release", () => {
  it("get their origin from their profile", () => {
    const types = [
      { group: "apps", resource: "deployments", profile: { group: "apps", resource: "deployments" } },
      { ...widgets, profile: widgets },
      { group, resource: "gadgets" },
    ].map((type) => ({ version: "v1", kind: "Kind", namespaced: true, ...type }));
    const { observer, digests } = replayOf([
      migrateLine({ type: "PROFILES", at: "2026-01-01T00:00:00Z", types, namespaces: [], unread: [] }),
    ]);
    expect([...observer.types.keys()].map(({ origin }) => origin)).toEqual(["built-in", "user", "named"]);
    expect(digests.unchecked()).toEqual([]);
  });
});

it("a watched source hasn't settled while a type with a slot is still being listed", async () => {
  cluster.faults.slowRequests({ match: widgets, ms: 4_000 });
  const options = optionsOf([]);
  const source = new WatchedSource({ ...options, lagBudgetMs: 1_000, targetIntervalMs: 1_000 }, options.env);
  source.digests.follow(new Observer());
  runUntilEnd((signal) => Promise.all(source.tasks().map((task) => task.run({ signal }))));
  const hasSettled = async (advance) => {
    await cluster.settle({ advance });
    const [isSettled] = await Promise.all([source.settle(new AbortController().signal), cluster.settle()]);
    return isSettled;
  };
  expect([await hasSettled(6_000), await hasSettled(10_000)]).toEqual([false, true]);
});
