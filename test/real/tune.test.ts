import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { renderTable } from "../../src/cli/output.ts";
import type { Recommendation } from "../../src/runtime/tuning/index.ts";
import { Daemon, freePort } from "./harness/daemon.ts";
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
} from "./harness/index.ts";
import { forEach } from "./jobs.ts";

/** A resync takes 15 s. The reconciles are long, so that a busy machine hardly changes them. */
const TRUTH = { objects: 300, workers: 10, reconcileSeconds: 0.5 };
const DRAIN_SECONDS = 15;
const TOO_SHORT = "12s";
/** Limits the advice, and so the duration of the test. */
const REPAIR = "--repair-within=70s";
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

type Periods = Readonly<Record<"orders" | "invoices", string>>;

async function tune({ url }: Prometheus, ...args: string[]): Promise<{ out: string; err: string }> {
  const { stdout, stderr } = await stalewatch("tune", ...args, `--prometheus=${url}`);
  return { out: stdout, err: stderr };
}

async function resultOf(prometheus: Prometheus, controller: string, period: string): Promise<Result> {
  // The library exports its period.
  const flags = controller === "orders" ? [`--sync-period=${period}`] : [];
  const answer = await eventually(
    `a recommendation for ${controller}`,
    async () => {
      const { out, err } = await tune(prometheus, controller, ...flags, REPAIR, "--output=json");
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
async function run(
  cluster: RealCluster,
  directory: string,
  periods: Periods,
  restartAfterMs?: number,
): Promise<readonly Result[]> {
  const addresses = { orders: `127.0.0.1:${await freePort()}`, invoices: `127.0.0.1:${await freePort()}` };
  const start = (name: keyof Periods): Daemon =>
    new Daemon({
      name,
      directory,
      env: { KUBECONFIG: cluster.kubeconfig() },
      command: name === "orders" ? requireTool("resync-peer") : process.execPath,
      args: [
        ...(name === "orders" ? [] : [WITH_PACKED_LIBRARY, join(import.meta.dirname, "tune/library-peer.ts")]),
        `--sync-period=${periods[name]}`,
        `--workers=${TRUTH.workers}`,
        `--reconcile-time=${TRUTH.reconcileSeconds}s`,
        `--metrics-bind-address=${addresses[name]}`,
      ],
    });
  const targets = Object.values(addresses);
  await using classic = await Prometheus.start({ targets });
  await using native = await Prometheus.start({ targets, nativeHistograms: true });
  if (restartAfterMs !== undefined) {
    await using _orders = start("orders");
    await using _invoices = start("invoices");
    await pause(restartAfterMs);
  }
  await using _orders = start("orders");
  await using _invoices = start("invoices");
  await pause(135_000 - (restartAfterMs ?? 0));
  expect(await native.query('workqueue_work_duration_seconds_count{name="orders"}')).toEqual([]);
  const results = await Promise.all(
    CASES.map((one) => resultOf(one.native ? native : classic, one.controller, periods[one.controller])),
  );
  console.log((await tune(native, "orders", `--sync-period=${periods.orders}`, REPAIR)).out);
  expect((await tune(classic, "orders", "--prometheus-selector=job")).err).toContain("check --prometheus-selector");
  return results;
}

describeReal("stalewatch tune --prometheus", [...clusterTools, "prometheus", "prometheus-3", "resync-peer"], () => {
  let before: readonly Result[];
  let after: readonly Result[];

  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), "stalewatch-tune-"));
    await using cluster = await RealCluster.start({ controllerManager: false });
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "orders" } });
    await forEach(Array.from({ length: TRUTH.objects }).keys(), (at) =>
      cluster.raw.post("/api/v1/namespaces/orders/configmaps", { metadata: { name: `order-${at}` } }),
    );
    before = await run(cluster, directory, { orders: TOO_SHORT, invoices: TOO_SHORT }, 50_000);
    const [orders = "", , invoices = ""] = before.map(({ answer }) => `${answer.recommendedSeconds}s`);
    after = await run(cluster, directory, { orders, invoices });
    rmSync(directory, { recursive: true });
    const rows = CASES.flatMap(({ name }, at) =>
      [before[at], after[at]].map((result) => {
        const { answer, emptyShare } = result as Result;
        const { inputs, syncPeriodSeconds, drainSeconds, measuredDrainSeconds, decision } = answer;
        const measured = [inputs.objects?.value, inputs.workers?.value, inputs.reconcileSeconds?.value.toFixed(3)];
        return [
          name,
          syncPeriodSeconds,
          ...measured,
          drainSeconds,
          measuredDrainSeconds ?? "-",
          `${Math.round(emptyShare * 100)}%`,
          decision,
        ].map(String);
      }),
    );
    console.log(
      renderTable(
        ["CONTROLLER", "PERIOD", "OBJECTS", "WORKERS", "RECONCILE", "PREDICTED DRAIN", "MEASURED", "EMPTY", "DECISION"],
        rows,
      ),
    );
  }, 720_000);

  test.each(CASES)("recovers the inputs within 15 %, also across a restart: $name", (one) => {
    for (const results of [before, after]) {
      const { inputs } = (results[CASES.indexOf(one)] as Result).answer;
      for (const name of ["objects", "workers", "reconcileSeconds"] as const) {
        expect(Math.abs((inputs[name]?.value ?? 0) / TRUTH[name] - 1), name).toBeLessThan(0.15);
      }
    }
  });

  test.each(CASES)("gives advice that makes the queue drain: $name", (one) => {
    const [first, second] = [before, after].map((results) => results[CASES.indexOf(one)]) as [Result, Result];
    expect(first).toMatchObject({ answer: { decision: "change", drains: false }, emptyShare: 0 });
    expect(second.answer).toMatchObject({ decision: "keep", drains: true });
    expect(second.emptyShare).toBeGreaterThan(0.5);
    if (one.controller === "orders")
      expect(Math.abs((second.answer.measuredDrainSeconds ?? 0) / DRAIN_SECONDS - 1)).toBeLessThan(0.15);
  });
});
