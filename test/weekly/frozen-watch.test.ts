// A controller of the Go package and one of the library, whose watches of Jobs freeze. Only Prometheus watches them, with the shipped
// rules and in real time. Their twins have a healthy cluster.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { createMachine, createObjects } from "../long/delays/one-verdict/workload.ts";
import { answersOf, type Dashboard } from "../long/faults/alerts/panels.ts";
import { panelsOf } from "../monitor/mixin/dashboard-panels.ts";
import { scrapeJobs } from "../real/alerts/monitoring.ts";
import {
  Daemon,
  DelayingProxy,
  describeReal,
  eventually,
  freePort,
  packedProduct,
  pause,
  Prometheus,
  RealCluster,
  requireTool,
  WITH_PACKED_LIBRARY,
} from "../real/harness/index.ts";

const ALERT = "StalewatchWatchStalled";
const MINUTE_MS = 60_000;
const DAY_SECONDS = 86_400;

// Times are minutes since the freeze.
const START = -2;
const THAW = 25;
const END = THAW + 13;
/** Each controller gets a new Machine, and creates its Job. In the long pause, only silent watches show the library's stall. */
const NEW_MACHINES = [-1.5, 0, 15, 18, 21, 24, 26, 30, 34];

/** What the dashboard and the alerts have said at one time. */
interface Reading {
  readonly minute: number;
  readonly staleCount: number;
  /** Each has the scrape job as its key. */
  readonly rows: Readonly<Record<string, string>>;
  readonly lagSeconds: Readonly<Record<string, number>>;
  readonly alerts: readonly Readonly<Record<string, string>>[];
}

function installed(path: string): string {
  return readFileSync(join(packedProduct().project, "node_modules/stalewatch", path), "utf8");
}

/** Starts both controllers, and returns the addresses of their metrics by scrape job. */
async function startControllers(
  stack: AsyncDisposableStack,
  cluster: RealCluster,
  server: string,
  suffix: string,
): Promise<Record<string, string>> {
  await createObjects(cluster);
  const { directory } = cluster;
  const kubeconfig = cluster.kubeconfig({ server });
  const go = `127.0.0.1:${await freePort()}`;
  const typescript = `127.0.0.1:${await freePort()}`;
  const flags = [`--kubeconfig=${kubeconfig}`, `--metrics-bind-address=${go}`];
  stack.use(new Daemon({ name: "go", directory, command: requireTool("fleet-operator"), args: flags }));
  const args = [WITH_PACKED_LIBRARY, join(import.meta.dirname, "../long/delays/one-verdict/machines.ts")];
  const env = { KUBECONFIG: kubeconfig, METRICS: typescript, SCOPE: JSON.stringify({ namespace: "machines" }) };
  stack.use(new Daemon({ name: "typescript", directory, command: process.execPath, args, env }));
  return { [`go${suffix}`]: go, [`typescript${suffix}`]: typescript };
}

/** Asks for a time in the past, so that a busy machine leaves no gaps. */
async function read(prometheus: Prometheus, frozenAt: number, minute: number): Promise<Reading> {
  const ask = answersOf(prometheus, frozenAt + minute * MINUTE_MS);
  const panels = panelsOf(JSON.parse(installed("dashboards/stalewatch-controllers.json")) as Dashboard);
  const shown = async (title: string): ReturnType<typeof ask> => {
    const targets = panels.find((panel) => panel.title === title)?.targets;
    if (targets === undefined) throw new Error(`the dashboard has no panel ${title}`);
    return (await Promise.all(targets.map(({ expr }) => ask(expr, false)))).flat();
  };
  const [count] = await shown("Stale caches");
  const rows = (await shown("Problems")).filter(({ metric }) => metric["resource"] === "jobs");
  const lags = await shown("Lag");
  const alerts = await ask('ALERTS{alertstate="firing"}', false);
  return {
    minute,
    staleCount: Number(count?.values[0]?.[1]),
    rows: Object.fromEntries(rows.map(({ metric }) => [metric["target"], `${metric["resource"]} ${metric["state"]}`])),
    lagSeconds: Object.fromEntries(lags.map(({ metric, values }) => [metric["target"], Number(values[0]?.[1])])),
    alerts: alerts.map(({ metric }) => metric),
  };
}

describeReal(
  "a frozen watch without a sidecar",
  ["openssl", "etcd", "kube-apiserver", "prometheus", "fleet-operator"],
  () => {
    const stack = new AsyncDisposableStack();
    const readings: Reading[] = [];
    const between = (from: number, until: number): Reading[] =>
      readings.filter(({ minute }) => minute >= from && minute <= until);
    let prometheus: Prometheus;

    beforeAll(
      async () => {
        const frozen = stack.use(await RealCluster.start({ controllerManager: false }));
        const healthy = stack.use(await RealCluster.start({ controllerManager: false }));
        const proxy = stack.use(await DelayingProxy.start(frozen, { resource: "jobs", delayMs: 0 }));
        const addresses = {
          ...(await startControllers(stack, frozen, proxy.server, "")),
          ...(await startControllers(stack, healthy, healthy.server, "-twin")),
        };
        const global = { scrape_interval: "15s", scrape_timeout: "15s", evaluation_interval: "15s" };
        const rules = parse(installed("alerts/controller.rules.yaml")) as object;
        prometheus = stack.use(await Prometheus.start({ rules, config: { global, ...scrapeJobs(addresses) } }));
        console.log(`Prometheus: ${prometheus.url}`);
        const synced = 'group by (job) (store_resource_version{resource="jobs"} > 0)';
        const haveSynced = async (): Promise<boolean> => (await prometheus.query(synced)).length === 4;
        await eventually("all controllers have synced", haveSynced, { timeoutMs: 5 * MINUTE_MS, everyMs: 2_000 });

        const frozenAt = Date.now() - START * MINUTE_MS;
        console.log(`The watches freeze at ${new Date(frozenAt).toISOString()}`);
        for (let minute = START; minute <= END; minute += 0.5) {
          await pause(Math.max(0, frozenAt + minute * MINUTE_MS - Date.now()));
          if (minute === 0) proxy.delayMs = 60 * MINUTE_MS;
          if (minute === THAW) {
            proxy.delayMs = 0;
            proxy.cut();
          }
          if (!NEW_MACHINES.includes(minute)) continue;
          for (const cluster of [frozen, healthy])
            for (const namespace of ["fleet", "machines"])
              await createMachine(cluster, namespace, { generateName: "new-" }, DAY_SECONDS);
        }
        for (let minute = START; minute <= END; minute += 0.25) readings.push(await read(prometheus, frozenAt, minute));
        printChanges(readings);
      },
      (END + 20) * MINUTE_MS,
    );
    afterAll(() => stack.disposeAsync());

    test("nothing is reported before the freeze", () => {
      for (const reading of between(START, 0)) expect(reading).toMatchObject({ staleCount: 0, alerts: [] });
    });

    test("nothing is ever reported for the twins, which write too", async () => {
      const named = readings.flatMap(({ rows, alerts }) => [...Object.keys(rows), ...alerts.map(({ job }) => job)]);
      expect(new Set(named)).toEqual(new Set(["go", "typescript"]));
      const writes = 'sum by (job) (stalewatch_reconciles_total{job=~".+-twin", result="changed"})';
      expect(await prometheus.query(`${writes} >= ${NEW_MACHINES.length}`)).toHaveLength(2);
    });

    test("the dashboard reports both caches from the first missing write until the thaw", () => {
      for (const reading of between(1.5, THAW)) expect(reading).toMatchObject({ staleCount: 2 });
      const rows = { go: "jobs stalled", typescript: "jobs stalled" };
      for (const reading of between(3, THAW)) expect(reading).toMatchObject({ rows });
      for (const reading of between(THAW + 3.5, END)) expect(reading).toMatchObject({ staleCount: 0 });
    });

    // The library lists again, which brings its writes into the cache.
    test("the lag of the Go controller keeps growing after its gate has given up", async () => {
      for (const { minute, lagSeconds } of between(1, THAW)) {
        expect(lagSeconds["go"]).toBeGreaterThan((minute - 1) * 60);
        expect(lagSeconds["go"]).toBeLessThanOrEqual(minute * 60);
      }
      expect(await prometheus.query('stalewatch_stale_sync_timeouts_total{job="go"} > 0')).not.toEqual([]);
    });

    describe.each(["go", "typescript"])("the controller in %s", (job) => {
      const pages = ({ alerts }: Reading): (string | undefined)[] =>
        alerts.filter((alert) => alert["job"] === job && alert["severity"] === "critical").map((it) => it["alertname"]);

      test("pages once: from about 10 minutes after the freeze until 10 minutes after the thaw", () => {
        for (const reading of between(START, 9.75)) expect(pages(reading), `minute ${reading.minute}`).toEqual([]);
        for (const reading of between(13, THAW + 9.5))
          expect(pages(reading), `minute ${reading.minute}`).toEqual([ALERT]);
        for (const reading of between(THAW + 12.5, END)) expect(pages(reading), `minute ${reading.minute}`).toEqual([]);
      });
    });
  },
);

function printChanges(readings: readonly Reading[]): void {
  const texts = readings.map(({ rows, alerts }) => {
    return JSON.stringify({ rows, alerts: alerts.map(({ job, alertname }) => `${job} ${alertname}`) });
  });
  const lines = readings.map(({ minute }, index) => `minute ${minute}: ${texts[index]}`);
  console.log(lines.filter((_, index) => texts[index] !== texts[index - 1]).join("\n"));
}
