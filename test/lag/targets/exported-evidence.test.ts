import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CacheScope } from "../../../src/lag/index.ts";
import { prometheusTargets, type PromSeries } from "../../../src/lag/targets/prometheus-targets.ts";
import { longestReadWaitMs, type ReadWaits } from "../../../src/lag/targets/read-waits.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";
import { type Scraper, startScraper } from "./scraper.ts";

let cluster: EmbeddedCluster;
let target: FakeTarget;
let count: number;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  target = new FakeTarget(cluster.clock);
  count = 0;
});
afterEach(() => cluster[Symbol.asyncDispose]());

function add(type: "pods" | "configMaps", namespace: string = "shop", labels: Record<string, string> = {}): string {
  count += 1;
  const metadata = { name: `object-${count}`, namespace, labels };
  return cluster.objects.create(resources[type] as typeof resources.pods, { metadata }).metadata.resourceVersion;
}

function series(metric: string, value: number | string, labels: Record<string, string> = {}): string {
  const all = { name: "orders", group: "", version: "v1", resource: "pods", ...labels };
  const text = Object.entries(all).map(([label, content]) => `${label}=${JSON.stringify(content)}`);
  return `${metric}{${text.join(",")}} ${value}\n`;
}

function scopeInfo(labels: Record<string, string>): string {
  return series("stalewatch_cache_scope_info", 1, labels);
}

async function start(scope?: CacheScope): Promise<Scraper> {
  const scraper = startScraper(cluster, [target.as("orders", scope)]);
  await cluster.settle({ advance: 20_000 });
  return scraper;
}

function statesOf({ targets }: Scraper): readonly string[] {
  return targets.caches().map(({ lag }) => lag.state);
}

/** Returns the state of a cache of pods that has not received a new pod of the namespace "shop" for a minute. */
async function afterMissedPod(scraper: Scraper): Promise<string | undefined> {
  add("pods", "shop", { tier: "gold" });
  await cluster.settle({ advance: 60_000 });
  return statesOf(scraper)[0];
}

describe("an exported scope", () => {
  beforeEach(() => void target.store({ name: "orders", resource: "pods", value: add("pods") }));
  const HEALTHY = /^(fresh|following)$/;

  it.each([
    [{}, /lagging/],
    [{ cache_namespace: "shop", label_selector: "", field_selector: "" }, /lagging/],
    [{ cache_namespace: "other" }, HEALTHY],
    [{ label_selector: "tier in (gold)" }, /lagging/],
    [{ label_selector: "tier in (iron)" }, HEALTHY],
    [{ field_selector: "metadata.namespace=shop" }, /lagging/],
    [{ field_selector: "metadata.namespace!=shop" }, HEALTHY],
  ])("decides which changes a cache must receive: %j", async (labels, state) => {
    target.more = scopeInfo(labels);
    await using scraper = await start();
    expect(await afterMissedPod(scraper)).toMatch(state);
  });

  it.each([
    ["all", { cache_namespace: "other" }, "lagging"],
    ["unknown", {}, "unknown"],
  ] as const)("does not replace the configured scope %s", async (scope, labels, state) => {
    target.more = scopeInfo(labels);
    await using scraper = await start(scope);
    expect(await afterMissedPod(scraper)).toBe(state);
  });

  it("is used if it appears later", async () => {
    await using scraper = await start();
    target.more = scopeInfo({});
    expect(await afterMissedPod(scraper)).toBe("lagging");
  });

  it.each([
    ["a path as its namespace", scopeInfo({ cache_namespace: "shop/secrets/../../shop" })],
    ["an invalid label selector", scopeInfo({ label_selector: "tier in (" })],
    ["an invalid field selector", scopeInfo({ field_selector: "phase" })],
    ["a huge selector", scopeInfo({ label_selector: `${"tier=gold,".repeat(110)}tier=gold` })],
    ["two series", scopeInfo({}) + scopeInfo({ cache_namespace: "shop" })],
  ])("is ignored with a note if it has %s", async (_, lines) => {
    target.more = lines;
    await using scraper = await start();
    expect(await afterMissedPod(scraper)).toBe("unknown");
    expect(scraper.targets.status()[0]?.notes).toEqual([expect.stringContaining("invalid or ambiguous")]);
  });

  it("causes at most 50 filtered watches, even if all scopes change", async () => {
    const names = Array.from({ length: 52 }, (_, index) => `orders-${index}`);
    for (const name of names) target.store({ name, resource: "pods", value: cluster.currentVersion() });
    const exportScopes = (prefix: string): string =>
      names.map((name) => scopeInfo({ name, cache_namespace: prefix + name })).join("");
    target.more = exportScopes("a-");
    await using scraper = await start();
    expect(scraper.targets.status()[0]?.notes).toEqual(["ignored the scope of 2 caches: at most 50 are watched"]);
    target.more = exportScopes("b-");
    await cluster.settle({ advance: 15_000 });
    expect(scraper.targets.status()[0]?.notes).toEqual(["ignored the scope of 52 caches: at most 50 are watched"]);
  });
});

describe("a target from Prometheus, which drops empty labels", () => {
  const PROCESS = { job: "orders", instance: "pod:8080" };

  it.each([
    ["stalewatch_cache_scope_info", 1, {}, "lagging"],
    ["stalewatch_cache_scope_info", 1, { cache_namespace: "other" }, "following"],
    ["stalewatch_cache_missing_write_seconds", 45, {}, "lagging"],
    ["stalewatch_cache_missing_write_seconds", 0, {}, "unknown"],
  ])("with %s %d %j is %s", async (metric, value, more, state) => {
    const cache = { ...PROCESS, name: "orders", version: "v1", resource: "pods" };
    const stored = [
      { name: "store_resource_version", labels: cache, value: Number(add("pods")) },
      { name: metric, labels: { ...cache, ...more }, value },
    ];
    const respond = (promql: string): readonly PromSeries[] => {
      const now = cluster.clock.now() / 1_000;
      if (promql.startsWith("up{")) return [{ labels: PROCESS, samples: [[now, 1]] }];
      if (promql === "vector(time())") return [{ labels: {}, samples: [[now, now]] }];
      if (promql.startsWith("scrape_duration_seconds")) return [{ labels: PROCESS, samples: [[now - 0.1, 0.01]] }];
      return stored
        .filter(({ name }) => promql.includes(`(${name}{`))
        .map((one) => ({ labels: { ...one.labels, stalewatch_metric: one.name }, samples: [[now, one.value]] }));
    };
    const connection = {
      query: (promql: string) => Promise.resolve(respond(promql)),
      scrapedTargets: () => Promise.resolve([PROCESS]),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
    const group = prometheusTargets({
      address: "prometheus",
      selector: "",
      connect: () => Promise.resolve(connection),
    });
    await using scraper = startScraper(cluster, [group]);
    await cluster.settle({ advance: 20_000 });
    expect((await afterMissedPod(scraper))?.replace("fresh", "following")).toBe(state);
  });
});

describe("a cache of Secrets", () => {
  it.each([
    [45, { state: "lagging", lowerBoundMs: 45_000 }],
    [5, { state: "unknown", message: "Stalewatch never reads Secrets" }],
    ["+Inf", { state: "unknown", message: "Stalewatch never reads Secrets" }],
  ])("is evaluated only by its own writes, whatever its scope is: one is missing for %s s", async (seconds, lag) => {
    const labels = { resource: "secrets" };
    target.store({ name: "orders", ...labels, value: cluster.currentVersion() });
    target.more = scopeInfo(labels) + series("stalewatch_cache_missing_write_seconds", seconds, labels);
    await using scraper = await start();
    expect(scraper.targets.caches()).toMatchObject([{ lag }]);
    const unmeasured = "none of its caches can be measured: Stalewatch never reads Secrets";
    expect(scraper.targets.status()[0]?.message).toBe(lag.state === "unknown" ? unmeasured : undefined);
  });
});

/** The cumulative counts are those of the buckets 1 s, 10 s and +Inf. */
function histogramOf(seconds: number, ...counts: readonly number[]): ReadWaits {
  return { seconds, buckets: new Map([1, 10, Infinity].map((limit, index) => [limit, counts[index] ?? 0])) };
}

describe("the waits of controller-runtime's reads", () => {
  const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

  /** Each wait comes with nine reads that do not wait. */
  function histogram(waits: number, seconds: number, result: string): string {
    const labels = `operation="list",result="${result}"`;
    return `${WAITS}_bucket{${labels},le="0.005"} ${9 * waits}
${WAITS}_bucket{${labels},le="10.0"} ${9 * waits}
${WAITS}_bucket{${labels},le="+Inf"} ${10 * waits}
${WAITS}_sum{${labels}} ${waits * seconds}
`;
  }

  const LATE = {
    every: 30,
    delay: 45,
    wait: 45,
    result: "success",
    types: ["pods"] as readonly ("pods" | "configMaps")[],
  };

  it.each([
    [1, "a change every 30 s", LATE],
    [1, "a change every 2 s", { ...LATE, every: 2 }],
    [0, "a cache that is in time, as after a write outside its selectors", { ...LATE, delay: 0 }],
    [0, "waits within the budget", { ...LATE, wait: 20 }],
    [0, "reads that fail", { ...LATE, result: "error" }],
    [0, "two caches that may explain them", { ...LATE, types: ["pods", "configMaps"] as const }],
  ])("make a cache of unknown scope lagging in a share of %d with %s", async (share, _, scene) => {
    const { every, delay, wait, result, types } = scene;
    const stores = types.map((type) =>
      target.store({ name: "orders", resource: type.toLowerCase(), value: add(type) }),
    );
    await using scraper = await start();
    const arrivals = new Map<number, readonly string[]>();
    const waitsEnded: number[] = [];
    const states: string[] = [];
    for (let second = 0; second < 240; second += 1) {
      if (second % every === 0)
        arrivals.set(
          second + delay,
          types.map((type) => add(type)),
        );
      for (const [index, store] of stores.entries()) store.value = arrivals.get(second)?.[index] ?? store.value;
      // A wait ends with an event, and one worker waits for one write at a time.
      if (arrivals.has(second) && second - (waitsEnded.at(-1) ?? 0) >= 45) waitsEnded.push(second);
      target.more = histogram(waitsEnded.length, wait, result);
      await cluster.settle({ advance: 1_000 });
      if (second >= 120) states.push(...statesOf(scraper));
    }
    expect(states.filter((state) => state === "lagging").length / states.length).toBe(share);
  });

  it("have a lower bound that counts each shorter wait with the limit of its bucket", () => {
    const before = histogramOf(100, 5, 6, 8);
    expect(longestReadWaitMs(before, histogramOf(100 + 0.5 + 9 + 45, 6, 8, 11))).toBe(43_500);
    expect(longestReadWaitMs(before, histogramOf(100 + 5 * 9, 5, 11, 13))).toBe(0);
    expect(longestReadWaitMs(before, histogramOf(45, 0, 0, 1))).toBe(0);
  });
});
