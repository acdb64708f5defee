import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import type { Ranking } from "../../src/monitor/tune/index.ts";
import type { Recommendation } from "../../src/runtime/tuning/index.ts";
import { CONTROLLER_MANAGER_RATE_LIMIT } from "../long/delays/tune/overloads.ts";
import { Daemon, freePort } from "../real/harness/daemon.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  pause,
  Prometheus,
  RealCluster,
  requireTool,
  stalewatch,
  WITH_PACKED_LIBRARY,
} from "../real/harness/index.ts";
import { forEach } from "../real/jobs.ts";

/** A resync takes 10.5 s, so the advice is 1m. The reconciles are long, so that a busy machine hardly changes them. */
const TRUTH = { objects: 210, workers: 10, reconcileSeconds: 0.5 };
const DRAIN_SECONDS = 10.5;
/** In seconds. Both are too short, that of controller-runtime by far. */
const TOO_SHORT = { orders: 7, invoices: 10 };
const CASES = [
  { name: "controller-runtime", controller: "orders", native: false },
  { name: "controller-runtime, native histograms", controller: "orders", native: true },
  { name: "library", controller: "invoices", native: false },
] as const;

interface Result {
  readonly answer: Recommendation;
  /** Share of the last 45 s in which hardly a key waited. Before that, controller-runtime has skipped its first resync. */
  readonly emptyShare: number;
}

type Periods = Readonly<Record<"orders" | "invoices", number>>;

interface Run {
  readonly results: readonly Result[];
  readonly ranking: Ranking;
  readonly table: string;
}

async function tune({ url }: Prometheus, ...args: string[]): Promise<{ out: string; err: string }> {
  const { stdout, stderr } = await stalewatch("tune", ...args, `--prometheus=${url}`);
  return { out: stdout, err: stderr };
}

async function resultOf(prometheus: Prometheus, controller: string, flags: readonly string[]): Promise<Result> {
  const answer = await eventually(
    `a recommendation for ${controller}`,
    async () => {
      const { out, err } = await tune(prometheus, controller, ...flags, "--output=json");
      expect(err).toBe("");
      const parsed = JSON.parse(out) as Recommendation;
      expect(parsed.missing).toEqual([]);
      if (controller === "orders" && parsed.drains) expect(parsed.measuredDrainSeconds).not.toBeNull();
      return parsed;
    },
    { timeoutMs: 120_000, everyMs: 5_000 },
  );
  const [empty] = await prometheus.query(
    `avg_over_time((sum(workqueue_depth{name="${controller}"}) <= bool 3)[45s:1s])`,
  );
  return { answer, emptyShare: Number(empty?.value[1]) };
}

/** Runs both controllers until there is enough history, and restarts them after `restartAfterMs`. */
async function run(cluster: RealCluster, periods: Periods, restartAfterMs?: number): Promise<Run> {
  const addresses = { orders: `127.0.0.1:${await freePort()}`, invoices: `127.0.0.1:${await freePort()}` };
  const start = (name: keyof Periods): Daemon =>
    new Daemon({
      name,
      directory: cluster.directory,
      env: { KUBECONFIG: cluster.kubeconfig() },
      command: name === "orders" ? requireTool("resync-peer") : process.execPath,
      args: [
        ...(name === "orders" ? [] : [WITH_PACKED_LIBRARY, join(import.meta.dirname, "tune/library-peer.ts")]),
        `--sync-period=${periods[name]}s`,
        `--workers=${TRUTH.workers}`,
        `--reconcile-time=${TRUTH.reconcileSeconds}s`,
        `--metrics-bind-address=${addresses[name]}`,
      ],
    });
  const targets = Object.values(addresses);
  await using classic = await Prometheus.start({
    config: {
      scrape_configs: [
        { job_name: "shop", static_configs: [{ targets }] },
        {
          job_name: "kube-controller-manager",
          // Its page is large.
          scrape_interval: "10s",
          ...CONTROLLER_MANAGER_RATE_LIMIT.program.scrapeConfig(cluster),
          static_configs: [{ targets: [new URL(cluster.controllerManagerUrl).host] }],
        },
      ],
    },
  });
  await using native = await Prometheus.start({ targets, nativeHistograms: true });
  if (restartAfterMs !== undefined) {
    await using _orders = start("orders");
    await using _invoices = start("invoices");
    await pause(restartAfterMs);
  }
  await using _orders = start("orders");
  await using _invoices = start("invoices");
  await pause(130_000 - (restartAfterMs ?? 0));
  expect(await native.query('workqueue_work_duration_seconds_count{name="orders"}')).toEqual([]);
  // The library exports its period. To find a minute in the history of controller-runtime would take four.
  const flags = { orders: periods === TOO_SHORT ? [] : [`--sync-period=${periods.orders}s`], invoices: [] };
  const results = await Promise.all(
    CASES.map((one) => resultOf(one.native ? native : classic, one.controller, flags[one.controller])),
  );
  const [json, table, wrong] = await Promise.all([
    tune(classic, "--output=json"),
    tune(classic),
    tune(classic, "orders", "--prometheus-selector=job"),
  ]);
  expect(wrong.err).toContain("check --prometheus-selector");
  return { results, ranking: JSON.parse(json.out) as Ranking, table: table.out };
}

describeReal("stalewatch tune --prometheus", [...clusterTools, "prometheus", "prometheus-3", "resync-peer"], () => {
  let before: Run;
  let after: Run;

  beforeAll(async () => {
    await using cluster = await RealCluster.start();
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "orders" } });
    await forEach(Array.from({ length: TRUTH.objects }).keys(), (at) =>
      cluster.raw.post("/api/v1/namespaces/orders/configmaps", { metadata: { name: `order-${at}` } }),
    );
    before = await run(cluster, TOO_SHORT, 50_000);
    const advice = (name: string): number =>
      before.ranking.controllers.find(({ controller }) => controller === name)?.recommendedSeconds ?? 0;
    const advised = { orders: advice("orders"), invoices: advice("invoices") };
    expect(advised, before.table).toEqual({ orders: 60, invoices: 60 });
    after = await run(cluster, advised);
  }, 720_000);

  test("ranks the most overloaded controller first, and finds its period within 15 %", () => {
    const [orders, invoices] = before.ranking.controllers;
    expect(orders).toMatchObject({ controller: "orders", load: { largest: "resyncs" }, notes: [] });
    expect(orders?.load?.headroom).toBeLessThan(0);
    expect(Math.abs((orders?.syncPeriodSeconds ?? 0) / TOO_SHORT.orders - 1)).toBeLessThan(0.15);
    expect(invoices).toMatchObject({ controller: "invoices", load: { largest: "resyncs" } });
    expect(before.table).toMatch(
      /^2 of \d+ controllers need a change.*\n\nCONTROLLER .*\norders +shop +period +-\d+% +0% +resyncs .* period: \ds -> 1m\n/,
    );
  });

  test("has the headroom of kube-controller-manager before it has enough history for advice", () => {
    const job = before.ranking.controllers.find(({ controller }) => controller === "job");
    expect(job).toMatchObject({ decision: "not-enough-data", load: { headroom: 1, workers: null, errorShare: null } });
    expect(job?.missing[0]).toMatch(/^120 scrapes .* Try again in \d+m/);
  });

  test("shows headroom for all once the advice is applied", () => {
    for (const { controller, load } of after.ranking.controllers)
      expect(load?.headroom, controller).toBeGreaterThan(0.5);
  });

  test.each(CASES)("recovers the inputs within 15 %, also across a restart: $name", (one) => {
    for (const { results } of [before, after]) {
      const { inputs } = (results[CASES.indexOf(one)] as Result).answer;
      for (const name of ["objects", "workers", "reconcileSeconds"] as const) {
        expect(Math.abs((inputs[name]?.value ?? 0) / TRUTH[name] - 1), name).toBeLessThan(0.15);
      }
    }
  });

  test.each(CASES)("gives advice that makes the queue drain: $name", (one) => {
    const [first, second] = [before, after].map(({ results }) => results[CASES.indexOf(one)]) as [Result, Result];
    expect(first).toMatchObject({ answer: { decision: "change", drains: false }, emptyShare: 0 });
    expect(second.answer).toMatchObject({ decision: "keep", drains: true });
    expect(second.emptyShare).toBeGreaterThan(0.5);
    if (one.controller === "orders")
      expect(Math.abs((second.answer.measuredDrainSeconds ?? 0) / DRAIN_SECONDS - 1)).toBeLessThan(0.15);
  });
});
