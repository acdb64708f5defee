import { describe, expect, it } from "vitest";
import { seededRandom } from "../../src/library/base/index.ts";
import { Informer } from "../../src/library/cache/index.ts";
import { KubeClient, type ListerWatcher, type Resource, resources } from "../../src/library/kube/index.ts";
import { CacheLag, HeadSet, type HeadWatch, type LagStatus, LocalCaches } from "../../src/lag/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Recorded, recordingEnv } from "../library/kube/recording-env.ts";
import { delayCacheWatches } from "./delayed-watches.ts";

const resource: Resource = resources.jobs;
const PROBE_INTERVAL_MS = 15_000;

/** A cache of Jobs and its head. Unless `isFed`, the head always has a watch of its own. */
class Stage implements AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly informer: Informer;
  readonly head: HeadWatch;
  /** Delays the watch of the cache. */
  delayMs = 0;
  events = 0;
  /** Events that second watches have received. */
  repeated = 0;
  readonly #recorded: Recorded;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[];

  private constructor(cluster: EmbeddedCluster, recorded: Recorded, isFed: boolean) {
    const { env, clock } = recorded;
    this.cluster = cluster;
    this.#recorded = recorded;
    const transport = delayCacheWatches(cluster.transport(), clock, () => this.delayMs);
    this.informer = new Informer({ client: new KubeClient({ transport, env }), resource, env });
    if (!isFed) this.informer.observeWatches = (): void => {};
    const client = counting(new KubeClient({ transport: cluster.transport(), env }), () => (this.repeated += 1));
    const heads = new HeadSet({ client, probeIntervalMs: PROBE_INTERVAL_MS, env });
    this.head = heads.get(resource);
    const caches = new LocalCaches({ heads, informers: () => [this.informer], env });
    this.#running = [this.informer, heads, caches].map((task) => task.run({ signal: this.#stop.signal }));
  }

  static async start(isFed = true): Promise<Stage> {
    const recorded = recordingEnv();
    const stage = new Stage(await EmbeddedCluster.start({ clock: recorded.clock }), recorded, isFed);
    await stage.cluster.settle({ advance: 1_000 });
    return stage;
  }

  get now(): number {
    return this.cluster.clock.monotonic();
  }

  /** Creates a Job, changes another type, and waits. Returns the version of the Job. */
  async write(waitMs: number): Promise<string> {
    this.events += 1;
    const metadata = { name: `o${this.events}`, namespace: "shop" };
    this.cluster.objects.create(resources.jobs, { metadata });
    const version = this.cluster.currentVersion();
    this.cluster.objects.create(resources.configMaps, { metadata });
    await this.cluster.settle({ advance: waitMs });
    return version;
  }

  async beBusy(ms: number): Promise<void> {
    for (const end = this.now + ms; this.now < end;) await this.write(500);
  }

  /** Returns the lag of a target's cache that is at this version now. */
  lagAt(version: string): LagStatus {
    const lag = new CacheLag({ head: this.head, scope: "all", clock: this.cluster.clock });
    lag.observe({ version, sentAt: this.now, receivedAt: this.now });
    return lag.status();
  }

  /** Returns how long it takes from the first missed change until the cache is relisted. */
  async relistMs(staysBusy: boolean): Promise<number> {
    const startedAt = this.now;
    await this.write(500);
    while (!this.#recorded.warnings.some((warning) => JSON.stringify(warning).includes("Relisting stale cache"))) {
      if (this.now - startedAt > 200_000) throw new Error("the cache was not relisted");
      await (staysBusy ? this.write(500) : this.cluster.settle({ advance: 500 }));
    }
    return this.now - startedAt;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
    await this.cluster[Symbol.asyncDispose]();
  }
}

function counting(client: ListerWatcher, onEvent: () => void): ListerWatcher {
  return {
    list: (type, options) => client.list(type, options),
    async *watch(type, options) {
      for await (const chunk of client.watch(type, options)) {
        for (const event of chunk) if (event.type !== "BOOKMARK") onEvent();
        yield chunk;
      }
    },
  };
}

describe("a cache that feeds its head table", () => {
  it.each([
    { perSecond: 2, share: 0.1 },
    { perSecond: 5, share: 0.03 },
  ])("saves the second watch at $perSecond random events per second", async ({ perSecond, share }) => {
    await using stage = await Stage.start();
    const random = seededRandom(1);
    const versions: string[] = [];
    while (versions.length < 800) versions.push(await stage.write((-Math.log(1 - random()) * 1_000) / perSecond));
    expect(stage.repeated / stage.events).toBeLessThan(share);
    expect(stage.head.table.view()?.points.map(({ first }) => String(first))).toEqual(versions);
  });

  it.each([
    { everyMs: 2_900, takesOver: true },
    { everyMs: 3_100, takesOver: false },
  ])("takes over with an event every $everyMs ms: $takesOver", async ({ everyMs, takesOver }) => {
    await using stage = await Stage.start();
    for (let event = 0; event < 20; event += 1) await stage.write(everyMs);
    expect(stage.repeated < stage.events).toBe(takesOver);
  });

  it.each([10_000, 14_000, 15_500, 17_000, 22_000])(
    "keeps the upper bound below the probe interval and 3 s if the type is idle after %s ms",
    async (busyMs) => {
      await using stage = await Stage.start();
      await stage.beBusy(busyMs);
      expect(stage.head.feed.isFeeding).toBe(true);
      const version = await stage.write(0);
      for (let step = 0; step < 80; step += 1) {
        await stage.cluster.settle({ advance: 500 });
        expect(stage.lagAt(version).upperBoundMs).toBeLessThanOrEqual(PROBE_INTERVAL_MS + 3_000);
      }
    },
  );

  describe.each([
    { name: "silent", staysBusy: true, fail: (stage: Stage) => void (stage.delayMs = 3_600_000) },
    { name: "silent", staysBusy: false, fail: (stage: Stage) => void (stage.delayMs = 3_600_000) },
    { name: "half-open", staysBusy: false, fail: (stage: Stage) => stage.cluster.faults.halfOpen(resource) },
  ])("and whose watch is $name (further changes: $staysBusy)", ({ staysBusy, fail }) => {
    it.each([6_000, 8_500, 17_000])("is relisted after %s ms as soon as with a second watch", async (busyMs) => {
      const relistMs = async (isFed: boolean): Promise<number> => {
        await using stage = await Stage.start(isFed);
        await stage.beBusy(busyMs);
        expect(stage.head.feed.isFeeding).toBe(isFed);
        fail(stage);
        return await stage.relistMs(staysBusy);
      };
      expect(await relistMs(true)).toBeLessThanOrEqual(await relistMs(false));
    });
  });

  it.each([2_000, 20_000, 3_600_000])("keeps the bounds of a target if its own watch is %s ms late", async (ms) => {
    await using stage = await Stage.start();
    await stage.beBusy(10_000);
    stage.delayMs = ms;
    const version = await stage.write(500);
    const missedAt = stage.now;
    await stage.beBusy(40_000);
    expect(stage.head.feed.isFeeding).toBe(false);
    const { state, lowerBoundMs, upperBoundMs } = stage.lagAt(version);
    const truth = stage.now - missedAt;
    expect(state).toBe("lagging");
    expect(lowerBoundMs).toBeLessThanOrEqual(truth);
    expect(lowerBoundMs).toBeGreaterThanOrEqual(truth - 3_000);
    expect(upperBoundMs).toBeGreaterThanOrEqual(truth);
    expect(stage.lagAt(await stage.write(0))).toMatchObject({ state: "fresh", lowerBoundMs: 0 });
  });

  it("reveals a restore before the next probe, and feeds the table again", async () => {
    await using stage = await Stage.start();
    const snapshot = await stage.write(500);
    await stage.beBusy(6_000);
    expect(stage.head.feed.isFeeding).toBe(true);
    stage.cluster.faults.rollback(snapshot);
    await stage.cluster.settle({ advance: 100 });
    expect(stage.head.table.rewinds > 0 || stage.head.unreliableReason !== undefined).toBe(true);
    await stage.cluster.settle({ advance: 10_000 });
    expect(stage.head.table.rewinds).toBe(1);
    await stage.beBusy(10_000);
    expect(stage.head.feed.isFeeding).toBe(true);
  });
});
