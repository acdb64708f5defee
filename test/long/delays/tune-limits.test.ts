// Overloads real controllers, asks `stalewatch tune` for the limit, and restarts them with the settings that it has printed.
import { afterAll, beforeAll, test } from "vitest";
import { computePanel, loadGrafana } from "../faults/alerts/grafana.ts";
import { panelsOf } from "../../dashboards/dashboard-panels.ts";
import { responsesOf, dashboards, emptySyncPeriodPanels, lineOf } from "../faults/alerts/panels.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  freePort,
  pause,
  Prometheus,
  RealCluster,
  requireTool,
  stalewatch,
} from "../../real/harness/index.ts";
import { forEach } from "../../real/jobs.ts";
import {
  CONTROLLER_MANAGER_RATE_LIMIT,
  keepChanging,
  PERIOD,
  proxyFor,
  RATE_LIMIT,
  SLOW_API_SERVER,
  WORKERS,
} from "./tune/overloads.ts";

/** Enough scrapes for advice, and enough resyncs to find a period. */
const OVERLOADED_SECONDS = 60;
const DRAINED_SECONDS = 20;
/** Medians of the queue's depth. */
const DEPTH = { overloaded: 10, drained: 1 };
const TOOLS = [...clusterTools, "prometheus", "resync-peer", "gated-peer", "grafana-data"] as const;
const OVERLOADS = [CONTROLLER_MANAGER_RATE_LIMIT, PERIOD, WORKERS, RATE_LIMIT, SLOW_API_SERVER];
const JOB = "shop";
const PATIENCE = { timeoutMs: 240_000, everyMs: 5_000 };

describeReal("stalewatch tune names the limit", TOOLS, () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    loadGrafana();
    cluster = await RealCluster.start({ controllerManager: false });
  }, 300_000);
  afterAll(() => cluster.stop());

  test.concurrent.for(OVERLOADS)("$name", { timeout: 900_000 }, async (overload, { expect }) => {
    const { program, remedy, drainedSeconds = DRAINED_SECONDS } = overload;
    const namespace = await cluster.namespace("overload");
    const collection = program.collection(namespace);
    const names = Array.from({ length: overload.objects }, (_, at) => `object-${at}`);
    await forEach(names, (name) => cluster.raw.post(collection, program.object(name)), { atOnce: 5 });
    const port = await freePort();
    const job = { job_name: JOB, static_configs: [{ targets: [`127.0.0.1:${port}`] }] };
    await using prometheus = await Prometheus.start({
      config: { scrape_configs: [{ ...job, ...program.scrapeConfig(cluster) }] },
    });
    await using proxy = await proxyFor(cluster, overload);
    const place = { cluster, server: (proxy ?? cluster).server, namespace, port };
    const depth = (seconds: number): Promise<number> => medianDepth(prometheus, program.controller, seconds);

    await using overloaded = await program.start(place, overload.flags);
    await using changes = keepChanging(cluster, collection, names, overload.changesPerSecond);
    await eventually("Prometheus has the queue", async () => (await depth(1)) >= 0, { ...PATIENCE, everyMs: 500 });
    await pause(OVERLOADED_SECONDS * 1_000);
    const { limit, output } = await adviceFor(prometheus, program.controller, overload.given);
    const [before, settings] = [await depth(DRAINED_SECONDS), program.flagsIn(output)];
    console.log(`${overload.name}: ${before} keys wait\n${output}`);
    expect(before).toBeGreaterThan(DEPTH.overloaded);
    expect(limit).toBe(overload.limit);
    expect(await emptySyncPeriodPanels(prometheus, JOB)).toEqual([]);
    if (remedy === undefined) {
      expect(settings).toEqual([]);
      return;
    }
    const changed = new Set(settings.map((flag) => flag.split("=")[0]));
    changed.delete("--kube-api-burst");
    expect([...changed]).toEqual([remedy]);

    await overloaded[Symbol.asyncDispose]();
    await using _tuned = await program.start(place, [...overload.flags, ...settings]);
    await pause(drainedSeconds * 1_000);
    await expect
      .poll(() => depth(drainedSeconds), { timeout: PATIENCE.timeoutMs, interval: 1_000 })
      .toBeLessThanOrEqual(DEPTH.drained);
    console.log(`${overload.name}: ${await depth(drainedSeconds)} keys wait with ${settings.join(" ")}`);
    expect(await emptySyncPeriodPanels(prometheus, JOB)).toEqual([]);
    expect(changes.perSecond()).toBeGreaterThanOrEqual(0.8 * overload.changesPerSecond);
  });

  test.concurrent("and estimates on the first day of go/stalewatch", { timeout: 900_000 }, async ({ expect }) => {
    const namespace = await cluster.namespace("first-day");
    const collection = `/api/v1/namespaces/${namespace}/configmaps`;
    const names = Array.from({ length: 150 }, (_, at) => `object-${at}`);
    // The controller's predicate selects 100 of the cached objects.
    const create = (name: string): Promise<unknown> =>
      cluster.raw.post(collection, { metadata: { name, labels: { order: String(names.indexOf(name) < 100) } } });
    await forEach(names, create, { atOnce: 5 });
    const port = await freePort();
    await using prometheus = await Prometheus.start({
      config: { scrape_configs: [{ job_name: JOB, static_configs: [{ targets: [`127.0.0.1:${port}`] }] }] },
    });
    await using _peer = new Daemon({
      name: `gated-peer-${namespace}`,
      directory: cluster.directory,
      env: { KUBECONFIG: cluster.kubeconfig() },
      command: requireTool("gated-peer"),
      args: [`--namespace=${namespace}`, `--metrics-bind-address=127.0.0.1:${port}`],
    });
    const tune = (...flags: string[]): ReturnType<typeof stalewatch> =>
      stalewatch("tune", "--prometheus", prometheus.url, ...flags);
    await eventually(
      "an estimate",
      async () => (await tune("orders", "--details")).stdout.includes("(estimate: "),
      PATIENCE,
    );
    const [{ stdout }, rows] = [await tune("orders", "--details"), await syncPeriodRows(prometheus)];
    console.log([stdout, (await tune()).stdout, ...rows].join("\n"));
    expect(stdout).toMatch(/^--sync-period: keep 10h +\(estimate: [^]* 100 objects and 2\d\dms per reconcile/m);
    expect(rows).toEqual([
      expect.stringMatching(/Period: 10 hours \| Recommended: 10 hours/),
      expect.stringMatching(/Objects: 100 \| Work per resync: 1[01]\S* s \| Period: 10 hours/),
    ]);

    await forEach(names.slice(0, 40), (name) => cluster.raw.delete(`${collection}/${name}`), { atOnce: 5 });
    await expect
      .poll(async () => JSON.parse((await tune("orders", "--output=json")).stdout) as unknown, { timeout: 60_000 })
      .toMatchObject({ isEstimate: true, inputs: { objects: { value: 60 } } });
  });
});

/** Returns the first output that names any limit, which is in the second column. */
function adviceFor(
  { url }: Prometheus,
  controller: string,
  given: readonly string[] = [],
): Promise<{ limit: string; output: string }> {
  const ask = async (): Promise<{ limit: string; output: string }> => {
    const { code, stdout, stderr } = await stalewatch("tune", "--prometheus", url, ...given);
    const rows = stdout.split("\n").map((line) => line.split(/ {2,}/));
    const [, limit = "-"] = rows.find(([name]) => name === controller) ?? [];
    if (code !== 0 || limit === "-") throw new Error(stdout + stderr);
    // None of these programs loops, so the settings that depend on that check apply too.
    const json = await stalewatch("tune", controller, "--prometheus", url, "--output=json", ...given);
    const { conditionalChanges } = JSON.parse(json.stdout) as { conditionalChanges: { apply: string }[] };
    return { limit, output: [stdout, ...conditionalChanges.map(({ apply }) => apply)].join("\n") };
  };
  return eventually(`a limit of ${controller}`, ask, PATIENCE);
}

/** Returns the rows of the Controllers table of the Sync period dashboard. */
async function syncPeriodRows(prometheus: Prometheus): Promise<readonly string[]> {
  const tables = dashboards
    .filter(({ title }) => title.endsWith("Sync period"))
    .flatMap(panelsOf)
    .filter(({ title }) => title === "Controllers" || title === "Resyncs");
  const rows = await Promise.all(tables.map((table) => computePanel(table, responsesOf(prometheus))));
  return rows.flat().map(lineOf);
}

/** NaN unless the program has exported its queue for most of this time. */
async function medianDepth(prometheus: Prometheus, controller: string, seconds: number): Promise<number> {
  const depths = `sum(workqueue_depth{name="${controller}"})[${seconds}s:1s]`;
  const [median] = await prometheus.query(
    `quantile_over_time(0.5, ${depths}) and count_over_time(${depths}) >= ${0.9 * seconds}`,
  );
  return Number(median?.value[1]);
}
