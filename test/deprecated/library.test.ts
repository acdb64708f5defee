import { once } from "node:events";
import {
  ApiError,
  type Cluster,
  confirmRunLease,
  ConsistencyError,
  ConsistencyStore,
  Controller,
  defineInterval,
  DriftCheck,
  EventRecorder,
  GateRequeue,
  Informer,
  type Job,
  KubeClient,
  LagGuard,
  type LagVerdict,
  type ConfigMap,
  LeadershipLostError,
  type Lease,
  Manager,
  nextLook,
  PriorityQueue,
  Requeue,
  resources,
  RetryMax,
  runLeaseState,
  StalewatchError,
} from "stalewatch";
import * as patterns from "stalewatch/patterns";
import { EmbeddedCluster, FATE_ANNOTATION, simulateJobs, VirtualClock } from "stalewatch/testing";
import { describe, expect, onTestFinished, test } from "vitest";

const { configMaps, jobs } = resources;
const metadata = { namespace: "default", name: "a" };
const jobSpec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } } };

async function start() {
  const env = { clock: new VirtualClock() };
  const cluster = await EmbeddedCluster.start(env);
  const stop = new AbortController();
  const running: Promise<void>[] = [];
  onTestFinished(async () => {
    stop.abort();
    await cluster.settle({ advance: 60_000 });
    await Promise.all(running);
    await cluster[Symbol.asyncDispose]();
  });
  const run = (part: Pick<Manager, "run">): Promise<void> => {
    running.push(part.run(stop));
    return cluster.settle();
  };
  return { cluster, env, run, client: new KubeClient({ transport: cluster.transport(), env }) };
}

function idle(name: string): Controller<ConfigMap> {
  return new Controller(name, { for: configMaps, reconcile: () => {} });
}

function errorWith(code: string, text: string): Error {
  return expect.objectContaining({ code, message: expect.stringContaining(text) });
}

describe("run leases", () => {
  const spec = { holderIdentity: "job", acquireTime: new Date(0).toISOString() };
  const lease: Lease = { metadata: { ...metadata, uid: "1", resourceVersion: "1" }, spec };
  const running: Job = { metadata: lease.metadata, spec: {}, status: {} };
  const finished: Job = { ...running, status: { conditions: [{ type: "Complete", status: "True" }] } };

  test.each([
    [{}, 0, { live: "unknown", holder: "job", needs: "job" }],
    [{ job: running }, 0, { live: true, holder: "job", why: "holder runs" }],
    [{ job: null }, 0, { live: true, holder: "job", why: "holder may come" }],
    [{ job: finished }, 0, { live: "unknown", holder: "job", needs: "pods" }],
    [{ job: finished, podRuns: true }, 0, { live: true, holder: "job", why: "pod runs" }],
    [{ job: finished, podRuns: false }, 0, { live: false, why: "holder finished" }],
    [{ job: null, podRuns: false }, 61_000, { live: false, why: "holder missing" }],
    [{ job: running }, 76 * 60_000, { live: false, why: "backstop passed" }],
  ])("runLeaseState returns `live` and its reason, case %#", (evidence, now, state) => {
    expect(runLeaseState(lease, evidence, now)).toEqual(state);
  });

  test.each([
    ["stalewatch", runLeaseState],
    ["stalewatch/patterns", patterns.runLeaseState],
  ])("a held lease is both `live` and `held` in %s, until `backstopMs`", (_entry, evaluate) => {
    const after = (minutes: number): unknown[] => {
      const state = evaluate(lease, { job: running }, minutes * 60_000, { backstopMs: 120 * 60_000 });
      return [Reflect.get(state, "live"), Reflect.get(state, "held")];
    };
    expect(after(119)).toEqual([true, true]);
    expect(after(121)).toEqual([false, false]);
  });

  test("confirmRunLease reads the holder, and applies `backstopMs`", async () => {
    const { cluster, client } = await start();
    cluster.objects.create(jobs, { metadata: { ...metadata, name: "job" }, spec: jobSpec });
    const now = 100 * 60_000;
    const held = await confirmRunLease(client, lease, { now, rules: { backstopMs: now + 1 } });
    expect([held.state, held.job?.metadata.name]).toEqual([{ live: true, holder: "job", why: "holder runs" }, "job"]);
    const free = await confirmRunLease(client, lease, { now, rules: { backstopMs: now - 1 } });
    expect(free.state).toEqual({ live: false, why: "backstop passed" });
  });

  test.each([
    [[{ object: undefined, why: "bad" }], true],
    [[], false],
  ])("confirmRunLease counts a pod in `opaque` as running, case %#", async (opaque, isHeld) => {
    const live = {
      get: async () => finished as never,
      async *list() {
        yield { items: [], opaque, resourceVersion: "1", last: true };
      },
    };
    expect((await confirmRunLease(live, lease, { now: 0 })).state.live).toBe(isHeld);
  });

  test("rejects `backstopMs` together with `maxAgeMs`", () => {
    const rules = { backstopMs: 1, maxAgeMs: 2 };
    expect(() => runLeaseState(lease, {}, 0, rules)).toThrow(
      errorWith("BAD_ARGUMENTS", "both backstopMs and maxAgeMs"),
    );
  });
});

test("nextLook applies `wants`, `dues`, `inputChangeWaits` and `waitsFor`", () => {
  const due = { interval: DriftCheck, at: 5, op: "drift", readsInputs: true };
  expect(nextLook({ dues: [due] }, 10)).toEqual({ start: "drift", due });
  expect(nextLook({ dues: [due], wants: ["apply"] }, 10)).toMatchObject({ start: "apply", due: { op: "apply" } });
  expect(nextLook({ dues: [due], inputChangeWaits: true }, 10)).toEqual({ requeue: Requeue.after(RetryMax) });
  expect(nextLook({ dues: [due], waitsFor: GateRequeue }, 10)).toEqual({ requeue: Requeue.after(GateRequeue) });
});

test("LagGuard returns a `verdict`, and `consume` removes annotations", async () => {
  const { cluster, client, env, run } = await start();
  const verdicts: Record<string, LagVerdict<ConfigMap>> = {};
  const guard = new LagGuard<ConfigMap>({
    controller: "a",
    resource: configMaps,
    env,
    conventions: { activeJob: ({ data }) => data?.["job"], isMarked: () => false, ownerLabels: () => ({ of: "a" }) },
  });
  const controller = new Controller("a", {
    for: configMaps,
    owns: [{ resource: jobs, scope: { labelSelector: "of=a" } }],
    async reconcile(pass) {
      verdicts[pass.object.metadata.name] = await guard.check(pass);
      await guard.consume(pass, "request");
    },
  });
  cluster.objects.create(jobs, { metadata: { ...metadata, name: "uncached" }, spec: jobSpec });
  for (const job of ["uncached", "deleted"]) {
    cluster.objects.create(configMaps, { metadata: { ...metadata, name: job }, data: { job } });
  }
  cluster.objects.create(configMaps, { metadata: { ...metadata, annotations: { request: "1" } } });
  await run(new Manager({ controllers: [controller], client, env }));
  expect(verdicts).toMatchObject({
    uncached: { verdict: "lag", check: "active_job", job: "uncached" },
    deleted: { verdict: "gone" },
    a: { verdict: "none" },
  });
  expect(cluster.objects.get(configMaps, metadata)?.metadata.annotations ?? {}).toEqual({});
});

test("defineInterval takes `sort`, and rejects it together with another `type`", () => {
  const options = { name: "Poll", sort: "schedule", duration: 0 } as const;
  const { type, sort } = defineInterval(options);
  expect([type, sort, GateRequeue.sort]).toEqual(["schedule", "schedule", "wait"]);
  const both = { ...options, type: "wait" } as const;
  expect(() => defineInterval(both)).toThrow(errorWith("BAD_INTERVAL", "both sort and type"));
});

test("ConsistencyError and LeadershipLostError are values", () => {
  const store = new ConsistencyStore({ stores: new Map([["/pods", { lastStoreSyncResourceVersion: () => "1" }]]) });
  store.wroteAt("default/a", "uid", "/pods", "2");
  expect(store.ensureReady("default/a")).toBeInstanceOf(ConsistencyError);
  expect(new LeadershipLostError("default/a", "it expired")).toBeInstanceOf(StalewatchError);
});

describe("Controller", () => {
  test("calls `onOwned` and `gone`, and its triggers have a `kind`", async () => {
    const { cluster, client, env, run } = await start();
    const calls: string[] = [];
    const controller = new Controller("a", {
      for: configMaps,
      owns: [jobs],
      async reconcile({ object, cached, triggers, write }) {
        if (cached(jobs).ownedBy(object).length > 0) return;
        calls.push(`reconcile ${triggers[0]?.kind}`);
        await write.create(jobs, { metadata, spec: jobSpec });
      },
      onOwned: ({ event }) => void calls.push(`owned ${event.type}`),
      gone: ({ name }) => void calls.push(`gone ${name}`),
    });
    cluster.objects.create(configMaps, { metadata });
    await run(new Manager({ controllers: [controller], client, env }));
    cluster.objects.delete(configMaps, metadata);
    await cluster.settle();
    expect(calls.filter((call) => call !== "owned delete")).toEqual(["reconcile add", "owned add", "gone a"]);
  });

  test.each([
    ["gone", "onDeleted"],
    ["onOwned", "onOwnedChange"],
  ])("rejects `%s` together with `%s`", (deprecated, current) => {
    const options = { for: configMaps, reconcile: () => {}, [deprecated]: () => {}, [current]: () => {} };
    expect(() => new Controller("a", options)).toThrow(
      errorWith("BAD_CONTROLLER", `both ${deprecated} and ${current}`),
    );
  });
});

describe("Manager", () => {
  test("with `independent`, `startWhen` and `cacheName` runs a controller that is added later", async () => {
    const { cluster, client, env, run } = await start();
    const installed = Promise.withResolvers<void>();
    const startWhen = (): Promise<void> => installed.promise;
    const manager = new Manager({ controllers: [], client, env, independent: true, cacheName: "own", startWhen });
    cluster.objects.create(configMaps, { metadata });
    manager.add(idle("early"));
    await run(manager);
    manager.add(idle("late"));
    await cluster.settle();
    expect(manager.status().controllers.map(({ passes }) => passes?.noop)).toEqual([0, 0]);
    installed.resolve();
    await cluster.settle();
    expect(manager.status().controllers.map(({ passes }) => passes?.noop)).toEqual([1, 1]);
    expect([...manager.informers()].map(({ name }) => name)).toEqual(["own"]);
    expect(await manager.whenListening()).toEqual({});
  });

  test("has the deprecated members in its status, but not in the JSON of it", async () => {
    const { cluster, client, env, run } = await start();
    const controller = new Controller("a", { for: configMaps, reconcile: ({ requeue }) => requeue.after(GateRequeue) });
    const manager = new Manager({ controllers: [controller], client, env });
    cluster.objects.create(configMaps, { metadata });
    await run(manager);
    const { controllers, caches } = manager.status();
    const [status] = controllers;
    expect(status?.passes).toEqual({ changed: 0, noop: 1, skipped: 0, error: 0, terminal: 0 });
    expect(status?.rescues).toEqual({ resync: 0, requeue: 0 });
    const account = status?.intervals.find(({ interval }) => interval === GateRequeue);
    expect([account?.asked, account?.rescues, account?.late]).toEqual([1, 0, { mean: 0, max: 0 }]);
    const [waiting] = status?.waiting ?? [];
    expect([waiting?.trigger.kind, waiting?.askedAt]).toEqual(["requeue", env.clock.monotonic()]);
    expect(caches[0]?.listings).toBe(1);
    expect(JSON.stringify(manager.status())).not.toMatch(/"(passes|rescues|asked|listings|sort)"/);
  });

  test("opens no ports for a cluster with `inCluster` instead of `source`", async () => {
    const { cluster, env, run } = await start();
    const { source: _source, ...others } = cluster.connect();
    const own = { ...others, inCluster: false } as Cluster;
    const manager = new Manager({ controllers: [idle("a")], cluster: own, env });
    await run(manager);
    expect([manager.status().state, await manager.whenListening()]).toEqual(["running", {}]);
  });

  test("rejects `client` with an option that needs a cluster, and `add` without `independent`", async () => {
    const { cluster, client } = await start();
    const options = { controllers: [idle("a")], client };
    for (const other of [{ cluster: cluster.connect() }, { metricsBindAddress: "127.0.0.1:0" }]) {
      const text = `both client and ${Object.keys(other).join()}`;
      expect(() => new Manager({ ...options, ...other })).toThrow(errorWith("BAD_MANAGER", text));
    }
    expect(() => new Manager(options).add(idle("b"))).toThrow(errorWith("BAD_MANAGER", "independent"));
  });
});

test("Informer calls `onProgress` until the listener is removed, also after a rewind", async () => {
  const { cluster, client, env, run } = await start();
  const informer = new Informer({ client, resource: configMaps, env, labelIndices: ["team"] });
  const create = async (name: string): Promise<string> => {
    cluster.objects.create(configMaps, { metadata: { ...metadata, name, labels: { team: name } } });
    await cluster.settle();
    return cluster.currentVersion();
  };
  await run(informer);
  const versions: string[] = [];
  const rewinds: string[] = [];
  const remove = informer.onProgress((version) => versions.push(version));
  informer.onRewind((version) => rewinds.push(version));
  const [first, second] = [await create("a"), await create("b")];
  cluster.faults.rollback(first);
  informer.relist("rewind");
  await cluster.settle({ advance: 30_000 });
  const third = await create("c");
  remove();
  await create("d");
  expect([versions, rewinds]).toEqual([[first, second, first, third], [first]]);
  expect(informer.lister.byLabel("team", "c")).toHaveLength(1);
  expect(informer.isTelling()).toBe(false);
});

test("Informer keeps the objects that a client reports as `opaque` or `OPAQUE`", async () => {
  const { env, run } = await start();
  const [listed, watched] = ["listed", "watched"].map((name) => {
    return { object: { metadata: { ...metadata, name, uid: name, resourceVersion: "1" } }, why: `bad ${name}` };
  });
  const client = {
    async *list() {
      yield { items: [], opaque: [listed], resourceVersion: "1", last: true };
    },
    async *watch(
      _resource: unknown,
      { sendInitialEvents, signal }: { sendInitialEvents?: boolean; signal: AbortSignal },
    ) {
      if (sendInitialEvents) throw new ApiError({ status: 422, reason: "Invalid", message: "no streamed lists" });
      yield [{ type: "OPAQUE", change: "ADDED", ...watched }];
      await once(signal, "abort");
    },
  };
  const informer = new Informer({ client: client as never, resource: configMaps, env });
  await run(informer);
  const reasons = ["listed", "watched"].map((name) => informer.lister.unreadable?.({ ...metadata, name }));
  expect(reasons).toEqual(["bad listed", "bad watched"]);
});

describe("PriorityQueue", () => {
  test("keeps triggers of different `kind` apart, and has `askedAt` and `numRequeues`", () => {
    const clock = new VirtualClock();
    using queue = new PriorityQueue({ name: "a", env: { clock } });
    for (const kind of ["add", "update", "add"] as const) queue.add("a", { trigger: { kind, at: 0 } });
    expect(queue.tryGet()?.triggers.map(({ kind }) => kind)).toEqual(["add", "update"]);
    queue.addRateLimited("a", { trigger: { kind: "retry", at: 0 } });
    expect([queue.numRequeues("a"), [...queue.waiting()][0]?.askedAt]).toEqual([1, clock.monotonic()]);
  });

  test("rejects `limiter`", () => {
    const options = { name: "a", limiter: { when: () => 1 } };
    expect(() => new PriorityQueue(options)).toThrow(errorWith("BAD_ARGUMENTS", "limiter option, which was removed"));
  });
});

test("EventRecorder.flush rejects when its signal aborts", async () => {
  const { cluster, client, env } = await start();
  const object = cluster.objects.create(configMaps, { metadata });
  cluster.faults.slowRequests({ ms: 10_000 });
  const recorder = new EventRecorder({ client, component: "a", env });
  recorder.record({ resource: configMaps, object }, "Normal", "Created", "created");
  await expect(recorder.flush(AbortSignal.abort(new Error("too late")))).rejects.toThrow("too late");
});

test("simulateJobs applies `FATE_ANNOTATION` before `fate`, and rejects `fate` together with `outcome`", async () => {
  const { cluster } = await start();
  const options = { fate: () => ({ end: "runs-on" }) as const };
  const stop = simulateJobs(cluster, options);
  const annotations = { [FATE_ANNOTATION]: "succeeds 1s" };
  cluster.objects.create(jobs, { metadata: { ...metadata, annotations }, spec: jobSpec });
  cluster.objects.create(jobs, { metadata: { ...metadata, name: "b" }, spec: jobSpec });
  await cluster.settle({ advance: 30_000 });
  stop();
  expect(FATE_ANNOTATION).toBe("simulation.stalewatch/fate");
  expect(cluster.objects.list(jobs).map(({ status }) => status.succeeded ?? 0)).toEqual([1, 0]);
  const both = (): unknown => simulateJobs(cluster, { ...options, outcome: () => ({ end: "unschedulable" }) });
  expect(both).toThrow(errorWith("BAD_ARGUMENTS", "both fate and outcome"));
});
