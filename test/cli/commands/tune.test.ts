import { readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/library/base/index.ts";
import { Controller, defineInterval, Manager, resources } from "../../../src/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import type { Recommendation } from "../../../src/library/tuning/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { certificate, LoopbackServer } from "../../library/kube/loopback-server.ts";
import { stalewatch } from "../run-command.ts";

async function tune(args: string): Promise<{ code: number; text: string }> {
  const { code, out, err } = await stalewatch("tune", ...args.trim().split(/ +/));
  return { code, text: out + err };
}

const tuneJson = async (args: string): Promise<Recommendation> =>
  JSON.parse((await tune(`${args} -o json`)).text) as Recommendation;
const load = (objects: number, time: string, workers: number, period: string, more = ""): string =>
  `--objects=${objects} --reconcile-time=${time} --workers=${workers} --sync-period=${period} ${more}`;
const FIFO = "--priority-queue=false";
const NO_DRIFT = "--external-drift=false";
const HOUR = 3_600;
const keep = { decision: "keep", drains: true, apply: null };
const change = (recommendedSeconds: number, from: number, to = 24 * HOUR): object => ({
  decision: "change",
  recommendedSeconds,
  rangeSeconds: [from, to],
});
const add = (workers: number, requeueAfterSeconds: number): object => ({
  decision: "add-workers",
  drains: false,
  workers,
  requeueAfterSeconds,
});

describe("stalewatch tune with flags", () => {
  it("finds an overload by polling with the command of the runbook", async () => {
    const runbook = readFileSync(
      new URL("../../../docs/runbooks/StalewatchQueueNotDraining.md", import.meta.url),
      "utf8",
    );
    const values: Record<string, string> = {
      COUNT: "350",
      WORKERS: "2",
      DURATION: "600ms",
      PERIOD: "10h",
      INTERVAL: "30s",
    };
    const flags = /^stalewatch tune (--objects .*)$/m.exec(runbook)?.[1] ?? "";
    const { text } = await tune(flags.replaceAll(/[A-Z]+/g, (name) => values[name] ?? name));
    expect(text).toMatch(/^Workers: 2 -> 10 /);
  });

  it.each([
    ["", true],
    ["--requeue-after=1h", false],
  ])("with '%s', says that it leaves out polling: %s", async (flag, isLeftOut) => {
    const { text } = await tune(load(350, "600ms", 1, "10h", flag));
    expect(text).toContain("keep 10h");
    expect(text.includes("Not known:\n  - Whether the controller polls")).toBe(isLeftOut);
  });

  // Flags, utilization, drain time, shortest safe period, and the recommendation.
  it.each<[string, number, number | null, number | null, object]>([
    [
      load(12_500, "4.348ms", 1, "1m", NO_DRIFT),
      0.91,
      54,
      121,
      { ...change(300, 272), drains: false, workersNeeded: 3, apply: expect.stringContaining("(5 * time.Minute)") },
    ],
    [load(12_500, "4.348ms", 1, "5m"), 0.18, 54, 121, keep],
    [
      load(2_000, "40ms", 1, "30s", FIFO),
      1,
      null,
      178,
      { ...change(600, 400), drains: false, workersNeeded: 6, mostObjects: 6_750 },
    ],
    [load(10_000, "24ms", 1, "18h", FIFO), 0.004, 240, 533, keep],
    [
      load(1_000, "35s", 1, "10h", FIFO),
      0.97,
      9.7 * HOUR,
      77_778,
      { ...change(24 * HOUR, 24 * HOUR), workersNeeded: 3 },
    ],
    [load(1_000, "35s", 10, "10h", FIFO), 0.1, 58 * 60, 7_778, { ...keep, rangeSeconds: [17_500, 24 * HOUR] }],
    [load(1_065, "1.06s", 1, "10h", "--requeue-after=10m"), 1, null, null, add(3, 1_612)],
    [load(1_065, "1.06s", 10, "10h", "--requeue-after=10m"), 0.19, 112, 309, keep],
    [load(20, "10s", 1, "1h", "--requeue-after=1m"), 1, null, null, add(5, 276)],
    [load(6_000, "400ms", 1, "10h", "--requeue-after=1m"), 1, null, null, add(57, 3_428)],
    [load(5_000, "100ms", 4, "10m", "--changes=20"), 0.64, 174, 694, change(900, 694)],
    [load(20_000, "50ms", 4, "10m", "--changes=16 --resync=spread"), 0.62, null, 556, change(1_800, 1_250)],
    [load(5_000, "10ms", 5, "30m", `--calls=1 --kube-api-qps=20 --kube-api-burst=30 ${FIFO}`), 0.14, 248, 556, keep],
    [
      load(3_000, "50ms", 2, "10h", "--changes=5 --recovered-triggers=168"),
      0.13,
      80,
      190,
      change(2 * HOUR, 190, 2 * HOUR),
    ],
    [load(5_000, "100ms", 2, "20m", "--recovered-triggers=0 --history=30d"), 0.21, 250, 556, change(8 * HOUR, 25_000)],
  ])("%s", async (flags, utilization, drain, shortestSafeSeconds, expected) => {
    const advice = await tuneJson(flags);
    expect(advice).toMatchObject({ shortestSafeSeconds, ...expected });
    expect(Math.abs((advice.utilization ?? 0) - utilization)).toBeLessThan(0.011);
    if (drain !== null) expect(Math.abs((advice.drainSeconds ?? 0) / drain - 1)).toBeLessThan(0.02);
    expect(advice.reasons).toHaveLength(advice.decision === "add-workers" ? 5 : 3);
    expect((await tune(flags)).text).not.toMatch(/.{81}|NaN|undefined|Infinity/);
  });

  it.each([
    ["one-worker-polls", load(100, "1s", 1, "1m"), "--sync-period=10m"],
    [
      "client-rate-limit",
      load(300, "100ms", 10, "1h", "--requeue-after=1m --calls=3 --kube-api-qps=10"),
      "--kube-api-qps=22",
    ],
    ["resync-never-finishes", load(3_000, "30ms", 1, "1m"), "--sync-period=10m"],
    ["resync-constant-load", load(600, "100ms", 10, "10m", "--call-budget=0.2"), "--sync-period=1h"],
    ["slow-reconciles-poll", load(20, "10s", 1, "1m"), "--sync-period=20m"],
  ])("has advice for a load like that of field case %s, and keeps it once it is applied", async (_, flags, apply) => {
    // Cluster API has the same flags as this command.
    expect(await tuneJson(`machine ${flags} ${NO_DRIFT}`)).toMatchObject({ apply: `${apply}  # Cluster API` });
    expect(await tuneJson(`machine ${flags} ${apply}`)).toMatchObject(keep);
  });

  const overloaded = load(12_500, "4.348ms", 1, "1m");
  it.each([
    [overloaded, 0, /^--sync-period: 1m -> 5m {4}\(recommended: 5m to 24h; minimum: 3m\)\n/],
    [overloaded, 0, /^(?![^]*SyncPeriod)[^]*Only a guess:[^]*--repair-within/],
    [`${overloaded} --repair-within=1d`, 0, /SyncPeriod: /],
    [`${overloaded} --external-drift`, 0, /^Workers: 1 -> 3 [^]*--repair-within/],
    [`${overloaded} --external-drift --repair-within=1h`, 0, /^--sync-period: 1m -> 3m/],
    [`app_reconciliation_queue ${overloaded}`, 0, /--status-processors=3/],
    [`app_reconciliation_queue ${overloaded} --repair-within=1h`, 0, /ARGOCD_RECONCILIATION_TIMEOUT=3m/],
    [`job ${overloaded}`, 0, /--min-resync-period=5m/],
    [`${overloaded} --sync-period=0`, 0, /^--sync-period: off -> 10h[^]*never picked up/],
    [`${overloaded} --objects=0`, 1, /any period works/],
    [`${overloaded} --errors=0.21`, 1, /Fix the errors first/],
    [`${overloaded} --reconcile-time=120`, 2, /add a unit, such as 120ms/],
    [`${overloaded} --repair-within=1h --call-budget=1`, 1, /A larger --call-budget/],
    [`${overloaded} --sync-period=59m --repair-within=1h`, 0, /^--sync-period: 59m -> 30m/],
    [`${overloaded} --sync-period=59m --repair-within=1h --requeue-after=10m`, 0, /^--sync-period: keep 59m/],
    [load(3, "10m", 50, "5m", "--repair-within=5m"), 1, /Faster reconciles/],
    ["--objects=5", 1, /Set --reconcile-time/],
  ])("%s exits with %i and prints %s", async (flags, code, text) => {
    expect(await tune(flags)).toEqual({ code, text: expect.stringMatching(text) });
  });
});

const vector =
  (...metrics: object[]): RequestListener =>
  (_, response) => {
    response.end(JSON.stringify({ data: { result: metrics.map((metric) => ({ metric, value: [1, "1"] })) } }));
  };

describe("stalewatch tune --prometheus", () => {
  it.each<[string, RequestListener, RegExp]>([
    ["has no data", vector(), /workqueue_adds_total\. Have Prometheus scrape/],
    ["needs a token", (_, response) => response.writeHead(401).end(), /set --prometheus-token-file/],
    ["answers with HTML", (_, response) => response.end("<html>"), /a web page .* address of Prometheus itself/],
    ["has a similar name", vector({ name: "order" }), /unknown controller orders: did you mean order\?/],
    [
      "has the name twice",
      vector({ name: "orders", job: "a" }, { name: "orders", job: "b" }),
      /'job="a"'\s+or\s+'job="b"'/,
    ],
    [
      "has the name with and without a cluster",
      vector({ name: "orders", job: "a" }, { name: "orders", job: "a", cluster: "east" }),
      /'cluster="",job="a"'\s+or\s+'cluster="east",job="a"'/,
    ],
  ])("says what to do if Prometheus %s", async (_, response, expected) => {
    await using server = await LoopbackServer.start(response);
    const { code, text } = await tune(`orders --prometheus=${server.url}`);
    expect(text).toMatch(expected);
    expect(code).not.toBe(0);
  });

  it("uses the token and the CA, and prints no token", async () => {
    await using server = await LoopbackServer.start(vector(), { tls: true });
    const folder = folderOf({ token: "hunter2\n", ca: certificate });
    const flags = `orders --explain --prometheus=${server.url} --prometheus-token-file=${join(folder, "token")}`;
    expect((await tune(flags)).text).toContain("--prometheus-ca-file");
    expect((await tune(`${flags} --prometheus-ca-file=${join(folder, "ca")}`)).text).not.toContain("hunter2");
    expect(server.requests[0]?.headers.authorization).toBe("Bearer hunter2");
  });

  it("explains every query, whose windows are multiples of the scrape interval", async () => {
    await using server = await LoopbackServer.start(({ url = "" }, response) => {
      const at = Number(new URL(url, "http://a").searchParams.get("time") ?? 1e6);
      const last = at - (at % 45);
      const values = url.includes("%5B1200s")
        ? [
            [last - 45, "1"],
            [last, "1"],
          ]
        : [[at, `${last}`]];
      response.end(JSON.stringify({ data: { result: [{ metric: { name: "orders" }, values }] } }));
    });
    const { text } = await tune(`orders --prometheus=${server.url} --history=100m --explain`);
    const queries = server.requests.map(({ path }) => new URL(path, server.url).searchParams.get("query"));
    for (const query of queries) expect(text).toContain(`  ${query}\n    {name="orders"} `);
    expect(new Set(queries.join().match(/\[.*?\]/g))).toEqual(new Set(["[1200s]", "[6030s:45s]", "[5400s:45s]"]));
  });
});

it("a Manager recommends a period for its own controllers after two periods", async () => {
  await using cluster = await EmbeddedCluster.start();
  const { clock, objects } = cluster;
  for (let at = 0; at < 200; at += 1)
    objects.create(resources.configMaps, { metadata: { name: `${at}-${at % 2 ? "other" : "order"}` } });
  const orders = new Controller("orders", {
    for: resources.configMaps,
    select: ({ metadata }) => metadata.name.endsWith("order"),
    reconcile: () => sleep(clock, 1_000),
  });
  const address = "127.0.0.1:0";
  const manager = new Manager({
    controllers: [orders],
    cluster: cluster.connect(),
    syncPeriod: "1m",
    metricsBindAddress: address,
    statusBindAddress: address,
    env: { clock, random: () => 0.5 },
  });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  const { status, metrics } = await manager.whenListening();
  await cluster.settle({ advance: 110_000 });
  expect((await tuneJson(`orders --sidecar=${status}`)).missing).toEqual([expect.stringContaining("Two sync periods")]);
  await cluster.settle({ advance: 20_000 });
  expect(await tuneJson(`orders --sidecar=${status}`)).toMatchObject({
    apply: null,
    guesses: [{ flag: "--repair-within" }],
  });
  expect(await tuneJson(`orders --sidecar=${status} ${NO_DRIFT}`)).toMatchObject({
    recommendedSeconds: 600,
    drains: false,
    apply: expect.stringMatching(/^syncPeriod: "10m"/),
    inputs: {
      objects: { value: expect.closeTo(100, -1) },
      reconcileSeconds: { value: 1 },
      changesPerSecond: { value: 0 },
    },
  });
  expect(await tuneJson(`orders --sidecar=${status} --workers=10`)).toMatchObject(keep);
  const page = await (await fetch(`${metrics}/metrics`)).text();
  expect(page).toContain('stalewatch_sync_period_seconds{controller="orders"} 60\n');
  expect(page).toContain('stalewatch_sync_period_recommended_seconds{controller="orders"} 600\n');
  expect(page).toMatch(/^stalewatch_sync_period_drain_seconds\{controller="orders"\} (99|100)$/m);
  stop.abort();
  await cluster.settle({ advance: 2_000 });
  await running;
});

/** Returns what the command and the page say about 8 objects, each of which gets a Job every 10 s. */
async function adviceFor(jobsLateMs: number, flags = ""): Promise<{ code: number; text: string; page: string }> {
  await using cluster = await EmbeddedCluster.start();
  const { clock, objects } = cluster;
  for (let at = 0; at < 8; at += 1) objects.create(resources.configMaps, { metadata: { name: `machine-${at}` } });
  const Poll = defineInterval({ name: "Poll", type: "schedule", duration: "10s" });
  const machines = new Controller("machine", {
    for: resources.configMaps,
    owns: [resources.jobs],
    intervals: [Poll],
    waitForCache: true,
    async reconcile({ object, cached, write, requeue, now }) {
      await sleep(clock, 20);
      const name = `${object.metadata.name}-${Math.floor(now() / 10_000)}`;
      const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } } };
      const hasJob = cached(resources.jobs)
        .ownedBy(object)
        .some(({ metadata }) => metadata.name === name);
      if (!hasJob) await write.create(resources.jobs, { metadata: { name }, spec });
      return requeue.after(Poll);
    },
  });
  const manager = new Manager({
    controllers: [machines],
    cluster: cluster.connect(),
    syncPeriod: "1m",
    statusBindAddress: "127.0.0.1:0",
    env: { clock, random: () => 0.5 },
  });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  const { status } = await manager.whenListening();
  cluster.faults.delay(resources.jobs, jobsLateMs);
  await cluster.settle({ advance: 125_000 });
  const advice = await tune(`machine --sidecar=${status} ${flags}`);
  const page = await (await fetch(`${status}/`)).text();
  stop.abort();
  await cluster.settle({ advance: 2_000 });
  await running;
  return { ...advice, page };
}

function rangeIn(text: string): string | undefined {
  return /recommended: (\w+ to \w+)/i.exec(text)?.[1];
}

describe("the page of a controller and stalewatch tune --sidecar", () => {
  it("recommend the same periods", async () => {
    const { text, page } = await adviceFor(0);
    expect([rangeIn(text), rangeIn(page)]).toEqual(["10s to 24h", "10s to 24h"]);
  });

  it("differ only by the flags of the command", async () => {
    const { text, page } = await adviceFor(0, "--objects=2000");
    expect([rangeIn(text), rangeIn(page)]).toEqual(["5m to 24h", "10s to 24h"]);
  });

  it("both point to a cache that is 45 s late, and recommend no period", async () => {
    const { code, text, page } = await adviceFor(45_000);
    expect(text).toMatch(/^Limit: cache {4}\(more workers do not help\)\n {2}- \d\d% of the reconciles are skipped/);
    expect(page).toContain("It is waiting for the cache of jobs.batch.");
    expect([code, rangeIn(text), rangeIn(page)]).toEqual([0, undefined, undefined]);
  });
});
