import { describe, expect, it, vi } from "vitest";
import { ExpositionParser, type Target } from "../../../src/lag/targets/index.ts";
import { noopLog, seededRandom } from "../../../src/library/base/index.ts";
import { Controller } from "../../../src/library/controller/index.ts";
import { resources, type Scope } from "../../../src/library/kube/index.ts";
import { Manager } from "../../../src/library/manager/index.ts";
import { type CachesReport, ownCacheView } from "../../../src/library/status/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { UnreliableTransport } from "../../library/cache/unreliable-transport.ts";
import { delayCacheWatches } from "../delayed-watches.ts";
import { startScraper } from "./scraper.ts";

const STEP_SECONDS = 2;
const GOLD = { tier: "gold" };

/** The Manager itself, and a sidecar that reads all of its metrics, only its writes, or only its scope. */
const PLACES = ["own", "all", "writes", "scope"] as const;
type Place = (typeof PLACES)[number];
const HIDDEN: Readonly<Record<string, RegExp>> = { writes: /scope_info/, scope: /_write_seconds/ };

interface Sample {
  readonly place: Place;
  readonly state: string;
  readonly lowerBoundMs: number;
  readonly upperBoundMs: number;
  readonly trueLagMs: number;
}

interface SceneOptions {
  readonly seed?: number;
  readonly scope?: Scope;
  /** Of the written ConfigMaps. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly statusBindAddress?: string;
  /** With WatchList, a list is as late as a watch. */
  readonly hasWatchList?: boolean;
}

/** A controller that creates a ConfigMap on request. It is reconciled for new keys only, so none of its reconciles is skipped. */
async function startScene({
  seed = 1,
  scope = {},
  labels = GOLD,
  statusBindAddress = "0",
  hasWatchList = true,
}: SceneOptions) {
  const cluster = await EmbeddedCluster.start();
  const { clock } = cluster;
  const meter = new PrometheusMeter({ processMetrics: false, clock });
  const commits: { at: number; version: number }[] = [];
  const done = new Set<string>();
  const scene = { delayMs: 0, canList: true };
  const controller = new Controller("runner", {
    for: resources.leases,
    watches: [{ on: { resource: resources.configMaps, scope }, map: () => [] }],
    async reconcile({ object, write }) {
      const { name } = object.metadata;
      if (done.has(name)) return;
      done.add(name);
      const { metadata } = await write.create(resources.configMaps, { metadata: { name, labels } });
      commits.push({ at: clock.monotonic(), version: Number(metadata.resourceVersion) });
    },
  });
  const direct = new UnreliableTransport(cluster.transport());
  direct.rejectsWatchList = !hasWatchList;
  const delayed = delayCacheWatches(direct, clock, () => scene.delayMs);
  const transport = {
    ...delayed,
    exchange: (request: Parameters<typeof direct.exchange>[0]) => {
      if (!scene.canList && request.path.includes("limit=")) return Promise.reject(new Error("connection refused"));
      return (request.path.includes("configmaps") ? delayed : direct).exchange(request);
    },
  };
  const env = { clock, meter, log: noopLog, random: seededRandom(seed) };
  const connection = { ...cluster.connect(), transport };
  const attach = vi.spyOn(controller, "attach");
  const manager = new Manager({ controllers: [controller], cluster: connection, statusBindAddress, env });
  const running = manager.run({ signal: new AbortController().signal });
  const urls = await manager.whenListening();
  await cluster.settle({ advance: 1_000 });
  const targetOf = (name: string): Target => ({
    name,
    address: name,
    source: {
      async read({ wanted }) {
        const parser = new ExpositionParser((metric) => wanted(metric) && !HIDDEN[name]?.test(metric));
        parser.push(Buffer.from((await meter.scrape()).body));
        return parser.end();
      },
      close: () => Promise.resolve(),
    },
  });
  const scraper = startScraper(cluster, PLACES.slice(1).map(targetOf), { random: seededRandom(seed) });
  await cluster.settle({ advance: 20_000 + Math.floor(seededRandom(seed)() * 15_000) });

  const trueLagMs = (version: string, at: number): number =>
    Math.max(0, at - (commits.find((commit) => commit.version > Number(version))?.at ?? at));
  const informer = attach.mock.lastCall![0].cacheOf(resources.configMaps, scope);
  const sample = (): readonly Sample[] => {
    const own = ownCacheView(informer, clock.now());
    const scraped = scraper.targets.caches().filter(({ resource }) => resource === "configmaps");
    return [
      {
        place: "own",
        state: own.state,
        lowerBoundMs: (own.lagLowerBoundSeconds ?? 0) * 1_000,
        upperBoundMs: Infinity,
        trueLagMs: trueLagMs(own.storeResourceVersion, clock.monotonic()),
      },
      ...scraped.map(({ target, storeVersion, lag }) => ({
        place: target as Place,
        state: lag.state,
        lowerBoundMs: lag.lowerBoundMs ?? 0,
        upperBoundMs: lag.upperBoundMs ?? Infinity,
        trueLagMs: trueLagMs(storeVersion, lag.observedAt - clock.now() + clock.monotonic()),
      })),
    ];
  };
  let elapsed = 0;
  return Object.assign(scene, {
    urls,
    /** Gives the next bookmark a new version. */
    changeOtherType: () => cluster.objects.create(resources.namespaces, { metadata: { name: "other" } }),
    /** Does what the gate does with a cache that blocks a key for 90 s. */
    async relist(): Promise<void> {
      const { lists } = informer;
      informer.relist("verification");
      await cluster.settle();
      expect(informer.lists).toBe(lists + 1);
    },
    /** Returns the samples of this time. */
    async run(seconds: number, writeEverySeconds: number = Infinity): Promise<readonly Sample[]> {
      const samples: Sample[] = [];
      for (const end = elapsed + seconds; elapsed < end; elapsed += STEP_SECONDS) {
        if (Number.isFinite(writeEverySeconds) && elapsed % writeEverySeconds === 0) {
          cluster.objects.create(resources.leases, { metadata: { name: `at-${elapsed}`, namespace: "shop" } });
        }
        await cluster.settle({ advance: STEP_SECONDS * 1_000 });
        samples.push(...sample());
      }
      expect(samples.filter(({ lowerBoundMs, trueLagMs: truth }) => lowerBoundMs > truth + 1)).toEqual([]);
      expect(
        samples.filter(({ upperBoundMs, trueLagMs: truth }) => labels === GOLD && upperBoundMs < truth - 1),
      ).toEqual([]);
      return samples;
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await scraper[Symbol.asyncDispose]();
      await Promise.all([manager[Symbol.asyncDispose](), cluster.settle({ advance: 1_000 }), running]);
      await cluster[Symbol.asyncDispose]();
    },
  });
}

/** The share of samples that say "lagging" or "stalled", for each place. */
function staleShares(samples: readonly Sample[]): readonly number[] {
  return PLACES.map((place) => {
    const ofPlace = samples.filter((sample) => sample.place === place);
    return ofPlace.filter(({ state }) => state === "lagging" || state === "stalled").length / ofPlace.length;
  });
}

const NEVER = [0, 0, 0, 0];
const ALWAYS = [1, 1, 1, 1];
const SELECTED: Scope = { namespace: "shop", labelSelector: "tier=gold" };

describe("the state of a cache in a Manager and in the sidecar", () => {
  it.each([
    { seed: 1, every: 2, scope: {} },
    { seed: 2, every: 30, scope: {} },
    { seed: 3, every: 30, scope: SELECTED },
    { seed: 4, every: 50, scope: SELECTED },
  ])("holds under a lag of 45 s, and ends after it: %j", async ({ every, ...options }) => {
    await using scene = await startScene(options);
    scene.delayMs = 45_000;
    await scene.run(120, every);
    expect(Math.min(...staleShares(await scene.run(200, every)))).toBeGreaterThanOrEqual(0.95);
    scene.delayMs = 0;
    // What is under way takes 45 s. Then a change must happen, and be scraped.
    await scene.run(46 + every + 16, every);
    expect(staleShares(await scene.run(60, every))).toEqual(NEVER);
  });

  it("is lagging and then stalled if the watch is frozen, and no list helps", async () => {
    await using scene = await startScene({ scope: SELECTED });
    scene.canList = false;
    scene.delayMs = 3_600_000;
    await scene.run(46, 30);
    expect(staleShares(await scene.run(74, 30))).toEqual(ALWAYS);
    expect(new Set((await scene.run(10, 30)).map(({ state }) => state))).toEqual(new Set(["stalled"]));
  });

  describe.each([2, 20])("after a relist of a frozen cache, with a write every %d s", (every) => {
    async function startFrozen(): ReturnType<typeof startScene> {
      const scene = await startScene({ hasWatchList: false });
      scene.delayMs = 3_600_000;
      await scene.run(90, every);
      return scene;
    }

    it("holds if the new watches are frozen too", async () => {
      await using scene = await startFrozen();
      for (let relists = 0; relists < 3; relists += 1) {
        await scene.relist();
        expect(staleShares(await scene.run(90, every))).toEqual(ALWAYS);
      }
    });

    it("ends if the new watch is healthy", async () => {
      await using scene = await startFrozen();
      scene.delayMs = 0;
      await scene.relist();
      // One scrape shows the list. Then a change must happen, and be scraped.
      await scene.run(16 + every + 16, every);
      expect(staleShares(await scene.run(60, every))).toEqual(NEVER);
    });
  });

  it.each([
    [0, NEVER],
    [3_600_000, ALWAYS],
  ])("follows the first bookmark after a relist, if that is %d ms late", async (delayMs, shares) => {
    await using scene = await startScene({ hasWatchList: false });
    scene.delayMs = 3_600_000;
    await scene.run(90, 20);
    scene.delayMs = delayMs;
    await scene.relist();
    await scene.run(16);
    scene.changeOtherType();
    await scene.run(64);
    expect(staleShares(await scene.run(16))).toEqual(shares);
  });

  it("ends at its deadline if nothing changes any more", async () => {
    await using scene = await startScene({});
    scene.delayMs = 45_000;
    await scene.run(120, 50);
    scene.delayMs = 0;
    await scene.run(26 + 120 + 16);
    expect(staleShares(await scene.run(20))).toEqual(NEVER);
  });

  it("ends as soon as a single late write has arrived", async () => {
    await using scene = await startScene({});
    scene.delayMs = 50_000;
    await scene.run(2, 2);
    // New watches stay late too, or a trial would bring the write in time.
    const meanwhile = await scene.run(40);
    scene.delayMs = 0;
    expect(Math.min(...staleShares([...meanwhile, ...(await scene.run(24))]))).toBeGreaterThan(0);
    expect(staleShares(await scene.run(20))).toEqual(NEVER);
  });

  it.each([
    ["without changes", {}, Infinity, 0],
    ["with a delay within the budget", {}, 30, 25_000],
    ["with writes inside its selector", { scope: SELECTED }, 30, 0],
    ["with writes outside its selector", { scope: SELECTED, labels: {} }, 30, 0],
    ["with writes outside its namespace", { scope: { namespace: "other" }, labels: {} }, 30, 0],
    [
      "with writes outside its field selector",
      { scope: { fieldSelector: "metadata.namespace!=shop" }, labels: {} },
      30,
      0,
    ],
  ])("never appears for a healthy cache %s", async (_, options, every, delayMs) => {
    await using scene = await startScene(options);
    scene.delayMs = delayMs;
    expect(staleShares(await scene.run(200, every))).toEqual(NEVER);
  });

  it("is in the API and on the page of the Manager", async () => {
    await using scene = await startScene({ statusBindAddress: "127.0.0.1:0" });
    const get = (path: string): Promise<Response> => fetch(`${scene.urls.status}${path}`);
    expect(await (await get("/")).text()).not.toContain("is stale");
    scene.delayMs = 45_000;
    await scene.run(36, 100);
    const { caches } = (await (await get("/api/v1/caches")).json()) as CachesReport;
    expect(caches.filter(({ state }) => state !== "unknown")).toMatchObject([
      {
        resource: "configmaps",
        state: "lagging",
        lagLowerBoundSeconds: expect.closeTo(36, 0),
        message: expect.stringMatching(/^it has been missing one of this program's writes for 3[56]s$/),
      },
    ]);
    expect(await (await get("/")).text()).toContain("is stale");
  });
});
