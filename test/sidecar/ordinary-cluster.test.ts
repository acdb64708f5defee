// Several API servers, old versions and proxies, with the default settings.
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ExchangeRequest, seededRandom, type Transport } from "../../src/library/base/index.ts";
import { type Resource, resources } from "../../src/library/kube/index.ts";
import type { CachesReport, CacheView } from "../../src/library/status/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import type { SidecarOptions } from "../../src/sidecar/index.ts";
import { connectionReset } from "../../src/testing/errors.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { FakeTarget } from "./fake-target.ts";
import { type Rig, startSidecar } from "./rig.ts";

const UNKNOWN = "The state of the cluster is unknown";

let cluster: EmbeddedCluster;
let requests: ExchangeRequest[];
let created = 0;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ replicas: 3, progressNotifyMs: 600_000 });
  requests = [];
});
afterEach(() => cluster[Symbol.asyncDispose]());

const isWatch = ({ path }: ExchangeRequest) => path.includes("watch=true");
const isProbe = (request: ExchangeRequest) => request.connection !== undefined && !isWatch(request);

function balanced(): Transport {
  const random = seededRandom(7);
  return cluster.transport({ replica: () => Math.floor(random() * 3) });
}

function routed(route: (request: ExchangeRequest) => ReturnType<Transport["exchange"]>): Transport {
  return { exchange: route, close: () => Promise.resolve() };
}

const ROUTES = {
  "a TCP load balancer": balanced,
  "an HTTP proxy": () => {
    const transport = balanced();
    return routed((request) => transport.exchange({ ...request, connection: `${(created += 1)}` }));
  },
  // Before 1.31, a consistent read does not move the cache from which watches are served.
  "an old API server": () => {
    const [reads, watches] = [cluster.transport({ replica: 0 }), cluster.transport({ replica: 1 })];
    return routed((request) => (isWatch(request) ? watches : reads).exchange(request));
  },
};

function start(through: Transport, more: Partial<SidecarOptions> = {}): Promise<Rig> {
  const transport = routed((request) => {
    requests.push(request);
    return through.exchange(request);
  });
  return startSidecar(cluster, { cluster: { server: "embedded", transport }, ...more });
}

function create(resource: Resource): string {
  const metadata = { name: `o${(created += 1)}`, namespace: "shop" };
  cluster.objects.create(resource, { metadata, spec: { suspend: true } });
  return cluster.currentVersion();
}

/** Changes a type that the sidecar does not watch, as every cluster does all the time. */
async function pass(seconds: number, each?: () => unknown): Promise<void> {
  for (let passed = 0; passed < seconds; passed += 10) {
    create(resources.configMaps);
    await cluster.settle({ advance: 10_000 });
    await each?.();
  }
}

async function cachesOf(sidecar: Rig): Promise<readonly CacheView[]> {
  return (await sidecar.json<CachesReport>("/api/v1/caches")).caches;
}

async function jobsCache(sidecar: Rig, target = "self"): Promise<CacheView | undefined> {
  return (await cachesOf(sidecar)).find((cache) => cache.target === target && cache.resource === "jobs");
}

async function statesDuring(sidecar: Rig, seconds: number): Promise<readonly string[]> {
  const states = new Set<string>();
  await pass(seconds, async () => {
    for (const { state } of await cachesOf(sidecar)) states.add(state);
    const { unread } = await sidecar.json<JobsReport>("/api/v1/jobs");
    for (const { message } of unread) states.add(message);
  });
  return [...states].toSorted();
}

const pageOf = async (sidecar: Rig) => (await sidecar.get("status", "/")).body;

describe("a quiet, healthy cluster", () => {
  it.each(Object.entries(ROUTES))("is never unknown behind %s", async (_, route) => {
    await using sidecar = await start(route());
    await pass(40);
    expect(["fresh", "following"]).toEqual(expect.arrayContaining([...(await statesDuring(sidecar, 300))]));
    expect(await pageOf(sidecar)).not.toContain(UNKNOWN);
    expect(await pageOf(sidecar)).not.toMatch(/\d unknown|with an unknown lag/);
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toEqual([]);
  });

  it("costs a read and a watch per type in a minute and a half, and a read lists one name", async () => {
    await using _sidecar = await start(balanced());
    await pass(120);
    requests = [];
    await pass(360);
    const ofJobs = requests.filter(({ path, connection }) => connection && path.startsWith("/apis/batch/v1/jobs"));
    expect(ofJobs.length).toBeLessThanOrEqual(2 * 4);
    const queries = requests.filter(isProbe).map(({ path }) => decodeURIComponent(path));
    expect(queries.length).toBeGreaterThan(0);
    expect(
      queries.filter((query) => !query.endsWith("metadata.name=stalewatch-test,metadata.namespace=default")),
    ).toEqual([]);
  });

  it("probes a type that rejects the selectors in one namespace, and tries them once", async () => {
    cluster.faults.failRequests({ match: { verb: "list", resource: "jobs" }, status: 400, times: 1 });
    await using sidecar = await start(balanced());
    await pass(200);
    expect((await jobsCache(sidecar))?.state).toMatch(/^(fresh|following)$/);
    const paths = requests.filter(isProbe).flatMap(({ path }) => (path.includes("/jobs") ? path : []));
    expect(new Set(paths.slice(1))).toEqual(new Set(["/apis/batch/v1/namespaces/default/jobs?limit=1"]));
  });

  it("has upper bounds behind a TCP load balancer, which a fixed interval keeps within the budget", async () => {
    await using onDemand = await start(balanced());
    await using fixed = await start(balanced(), { probeIntervalMs: 15_000 });
    await pass(40);
    await pass(200, async () => {
      for (const cache of await cachesOf(onDemand)) expect(cache.lagUpperBoundSeconds).toBeLessThanOrEqual(160);
      for (const cache of await cachesOf(fixed)) expect(cache.lagUpperBoundSeconds).toBeLessThanOrEqual(18);
    });
  });

  it.each([
    ["an old API server", /requires Kubernetes 1\.31 or newer/],
    ["a TCP load balancer", /^$/],
  ] as const)("reports what prevents an upper bound behind %s", async (route, message) => {
    await using sidecar = await start(ROUTES[route]());
    await pass(200);
    const watched = (await cachesOf(sidecar)).filter(({ resource }) => resource !== "leases");
    const messages = new Set(watched.map((cache) => cache.message ?? ""));
    expect([...messages]).toEqual([expect.stringMatching(message)]);
  });

  it("stays known if a load balancer closes head watches after 50 s", async () => {
    const transport = balanced();
    const closing = routed((request) => {
      if (request.connection === undefined || !isWatch(request)) return transport.exchange(request);
      const close = new AbortController();
      cluster.clock.setTimer(() => close.abort(connectionReset()), 50_000);
      return transport.exchange({ ...request, signal: AbortSignal.any([close.signal, request.signal as AbortSignal]) });
    });
    await using sidecar = await start(closing);
    await pass(40);
    expect(["fresh", "following"]).toEqual(expect.arrayContaining([...(await statesDuring(sidecar, 300))]));
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toEqual([]);
  });
});

function targetWithJobs() {
  const fake = new FakeTarget(cluster.clock);
  const store = fake.store({ group: "batch", resource: "jobs", value: create(resources.jobs) });
  return { target: fake.as("kcm"), store };
}

describe("a type that changes", () => {
  it.each(Object.entries(ROUTES))("is fresh behind %s, and probed rarely again afterwards", async (_, route) => {
    await using sidecar = await start(route());
    await pass(200);
    await pass(30, () => create(resources.jobs));
    await pass(120, async () => {
      expect((await jobsCache(sidecar))?.state).toBe("fresh");
      create(resources.jobs);
    });
    await pass(60);
    requests = [];
    await pass(180);
    expect(requests.filter((request) => isProbe(request) && request.path.includes("/jobs"))).toHaveLength(2);
  });

  it("reveals within 20 s that the watch cache has stopped", async () => {
    await using sidecar = await start(balanced());
    await pass(200);
    await pass(60, () => create(resources.jobs));
    for (const replica of cluster.replicas) replica.lagMs = 60_000;
    create(resources.jobs);
    await pass(20);
    expect(await jobsCache(sidecar, "apiserver")).toBeDefined();
    // Its lag is still within the budget, which the next probe ends.
    await pass(20);
    expect(await pageOf(sidecar)).not.toContain("Nothing is stuck");
  });
});

function withVersion(gitVersion: string, inner: Transport): Transport {
  return routed((request) => {
    if (request.path !== "/version") return inner.exchange(request);
    const body = Readable.from([Buffer.from(JSON.stringify({ gitVersion }))]);
    return Promise.resolve({ status: 200, headers: { "content-type": "application/json" }, body });
  });
}

const isOfRound = ({ connection }: ExchangeRequest) => connection?.endsWith("probes") === false;

describe("a slow or failed probe", () => {
  it.each([
    ["v1.29.4", false],
    ["v1.31.4", true],
  ])("on %s counts against a watch cache that is behind the read: %s", async (version, isBlamed) => {
    const [reads, cache] = [cluster.transport({ replica: 0 }), cluster.transport({ replica: 1 })];
    const route = routed((request) =>
      (/watch=true|resourceVersion=0/.test(request.path) ? cache : reads).exchange(request),
    );
    await using sidecar = await start(withVersion(version, route));
    await pass(40);
    cluster.faults.slowRequests({ match: { verb: "list", resource: "jobs" }, ms: 3_500 });
    const targets = new Set<string>();
    await pass(120, async () => {
      for (const { target } of await cachesOf(sidecar)) targets.add(target);
    });
    expect(targets.has("apiserver")).toBe(isBlamed);
  });

  it("is repeated after 15 s, and not only in the next round", async () => {
    await using sidecar = await start(balanced());
    await pass(200);
    const fault = cluster.faults.failRequests({ match: { verb: "list", resource: "jobs" }, status: 503 });
    create(resources.jobs);
    await pass(40);
    expect((await jobsCache(sidecar))?.message).toContain("consistent reads fail");
    fault.stop();
    await pass(20);
    expect((await jobsCache(sidecar))?.state).toMatch(/^(fresh|following)$/);
  });

  it("keeps naming one late API server, although another connection reaches a punctual one", async () => {
    const [late, punctual] = [cluster.transport({ replica: 0 }), cluster.transport({ replica: 1 })];
    await using sidecar = await start(routed((request) => (isOfRound(request) ? late : punctual).exchange(request)));
    await pass(40);
    for (const replica of cluster.replicas.slice(0, 1)) replica.lagMs = 20_000;
    await pass(130, () => create(resources.jobs));
    await pass(120, async () => {
      expect(await jobsCache(sidecar, "apiserver")).toBeDefined();
      create(resources.jobs);
    });
  });
});

describe("a restart of one API server", () => {
  it("is not an outage, and leaves nothing unknown", async () => {
    await using sidecar = await start(balanced());
    await pass(40);
    cluster.faults.breakWatches();
    await cluster.settle();
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).outage).toBeUndefined();
    expect(["fresh", "following"]).toEqual(expect.arrayContaining([...(await statesDuring(sidecar, 30))]));
  });
});

describe("a dead watch", () => {
  const times = [0, 40, 70];

  it.each(times)(
    "of the sidecar is found in 150 s and replaced, if the head watch dies too after %s s",
    async (after) => {
      await using sidecar = await start(ROUTES["an old API server"]());
      await pass(120 + after);
      cluster.faults.halfOpen(resources.jobs);
      create(resources.jobs);
      const states = await statesDuring(sidecar, 150);
      expect(states).toContainEqual(expect.stringContaining("the cache of jobs.v1.batch is not up to date"));
      await pass(20);
      expect(await jobsCache(sidecar)).toMatchObject({ informer: { objects: 1 }, lagLowerBoundSeconds: 0 });
    },
  );

  it.each([
    [true, "stalled"],
    [false, "following"],
  ])("of a target is found in 100 s: if it is dead (%s), the cache is %s", async (isDead, state) => {
    const { target, store } = targetWithJobs();
    await using sidecar = await start(balanced(), { targets: [target] });
    await pass(200);
    const version = create(resources.jobs);
    if (!isDead) store.value = version;
    await pass(100);
    expect((await jobsCache(sidecar, "kcm"))?.state.replace("fresh", "following")).toBe(state);
  });
});

describe("a target's cache that does not move", () => {
  it.each([
    { outageMs: 0, state: "following" },
    { outageMs: 60_000, state: "unknown" },
  ])("is $state after the history was lost during an outage of $outageMs ms", async ({ outageMs, state }) => {
    const { target } = targetWithJobs();
    await using sidecar = await start(balanced(), { targets: [target] });
    await pass(200);
    create(resources.configMaps);
    cluster.compact();
    cluster.faults.breakWatches(resources.jobs);
    cluster.faults.unreachable(outageMs > 0);
    await cluster.settle({ advance: outageMs });
    cluster.faults.unreachable(false);
    await pass(90);
    expect((await jobsCache(sidecar, "kcm"))?.state).toBe(state);
    await cluster.settle({ advance: 1_500_000 });
    expect((await jobsCache(sidecar, "kcm"))?.state).toBe("unknown");
  });

  it("is unknown if it lacks a change from before the start", async () => {
    const { target } = targetWithJobs();
    create(resources.jobs);
    await using sidecar = await start(balanced(), { targets: [target] });
    await pass(20, async () => expect((await jobsCache(sidecar, "kcm"))?.state).toBe("unknown"));
  });

  it("is unknown within two scrapes if its version is from another cluster", async () => {
    const { target, store } = targetWithJobs();
    store.value = 900_000;
    await using sidecar = await start(balanced(), { targets: [target] });
    await pass(20);
    expect((await jobsCache(sidecar, "kcm"))?.message).toContain("a different cluster");
  });
});
