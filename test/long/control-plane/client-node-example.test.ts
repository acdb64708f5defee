import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isInhibited } from "../../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile, type PrometheusRule, ruleFile } from "../../../src/alerting/index.ts";
import type { CachesReport } from "../../../src/library/status/index.ts";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { scrapeJobs } from "../../real/alerts/monitoring.ts";
import { queriesOf, resultsOf } from "../faults/alerts/panels.ts";
import {
  clusterTools,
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
  sampleOf,
  stalewatch,
} from "../../real/harness/index.ts";
import { root, run } from "../../real/installed-package.ts";
import { forEach, jobNames } from "../../real/jobs.ts";

const WAIT = { timeoutMs: 100_000, everyMs: 500 };
const JOBS_LATE_MS = 5_000;

const reportsIn = (namespace: string): string => `/apis/example.com/v1/namespaces/${namespace}/reports`;
const total = (name: string, range: string): string => `sum(increase(controller_runtime_${name}_total[${range}]))`;
const fewErrors = (range: string): string =>
  `${total("reconcile_errors", range)} / ${total("reconcile", range)} < 0.17`;

/**
 * Of the shipped rules, only the time for which a condition must hold is shortened. That of the queue's alert still has to outlast one
 * batch of new Reports, which keeps the worker busy for many seconds on a slow machine.
 */
function withShortWait(rule: PrometheusRule): PrometheusRule {
  return rule.for ? { ...rule, for: rule.alert === "StalewatchQueueNotDraining" ? "30s" : "5s" } : rule;
}

/** The tests continue each other: one controller meets one fault after another. */
describeReal("examples/client-node", [...clusterTools, "kubectl", "prometheus"], () => {
  const stack = new AsyncDisposableStack();
  const commands = codeBlocks(read("examples/client-node/README.md")).flatMap(({ text }) => text.trim().split("\n"));
  let cluster: RealCluster;
  let proxy: DelayingProxy;
  let prometheus: Prometheus;
  /** Has no rules, and begins after the last restart, because `tune` doesn't advise during a cache alert or a crash loop. */
  let history: Prometheus;
  let controller: Daemon;
  let folder: string;
  let address: string;

  beforeAll(async () => {
    // The example reconciles the Reports of all namespaces, and a Job controller would add reconciles to those that the tests count.
    cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    proxy = stack.use(await DelayingProxy.start(cluster, { resource: "jobs", delayMs: JOBS_LATE_MS }));
    address = `127.0.0.1:${await freePort()}`;
    folder = join(cluster.directory, "example");
    cpSync(join(root, "examples/client-node"), folder, { recursive: true });
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    symlinkSync(join(packedProduct().project, "node_modules"), join(folder, "node_modules"));
    await startPrometheus();
  }, 200_000);
  afterAll(() => stack.disposeAsync());

  async function startPrometheus(): Promise<void> {
    const rules = { groups: ruleFile().groups.map((group) => ({ ...group, rules: group.rules.map(withShortWait) })) };
    prometheus = stack.use(await Prometheus.start({ rules, config: scrapeJobs({ reports: address }) }));
  }

  function variablesFor(namespace: string): Record<string, string> {
    return {
      PATH: [dirname(process.execPath), dirname(requireTool("kubectl")), process.env["PATH"]].join(delimiter),
      HOME: cluster.directory,
      KUBECONFIG: cluster.kubeconfig({ server: proxy.server, namespace }),
      PORT: address.split(":")[1] ?? "",
    };
  }

  function start(command: string, namespace: string): void {
    const [args, env] = [["-c", `exec ${command}`], variablesFor(namespace)];
    controller = stack.use(new Daemon({ name: namespace, command: "sh", args, directory: folder, env }));
  }

  /** Runs the commands of the README with a free port. Returns the output of the last one. */
  async function followReadme(program: string, namespace: string): Promise<string> {
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: namespace } });
    const variables = Object.entries(variablesFor(namespace)).map((pair) => pair.join("="));
    let output = "";
    // The plain program does not have the metric that the last command shows.
    for (const printed of program === "plain.ts" ? commands.slice(0, -1) : commands) {
      const line = printed.replace("with-stalewatch.ts", program).replace("127.0.0.1:8080", address);
      if (line.endsWith("&")) start(line.slice(0, -1), namespace);
      else output = (await run("env", [...variables, "sh", "-c", line], folder)).stdout;
    }
    return output;
  }

  const jobCount = async (namespace: string): Promise<number | undefined> =>
    (await cluster.raw.get(`/apis/batch/v1/namespaces/${namespace}/jobs`)).items?.length;
  const createReports = (namespace: string, count: number): Promise<unknown> =>
    forEach(jobNames(count), (name) =>
      cluster.raw.post(reportsIn(namespace), { apiVersion: "example.com/v1", kind: "Report", metadata: { name } }),
    );
  const metric = async (name: string, labels: Record<string, string> = {}): Promise<number> =>
    sampleOf(await (await fetch(`http://${address}/metrics`)).text(), name, labels);
  const whenAbove = (count: number, name: string, labels: Record<string, string>): Promise<unknown> =>
    eventually(`${name} is above ${count}`, async () => (await metric(name, labels)) > count, WAIT);
  /** Returns the names of the firing alerts that Alertmanager wouldn't inhibit. */
  async function firing(): Promise<unknown[]> {
    const config = { ...alertmanagerFile() };
    const all = (await prometheus.query('ALERTS{alertstate="firing", job="reports"}')).map(({ metric }) => metric);
    const notifying = all.filter((alert) => !all.some((cause) => isInhibited(config, cause, alert)));
    return notifying.map((labels) => labels["alertname"]);
  }
  const whenFiring = (alert: string): Promise<unknown> =>
    eventually(`${alert} fires`, async () => (await firing()).includes(alert), WAIT);

  test("with Jobs 5 s late, the plain program creates two Jobs", async () => {
    await followReadme("plain.ts", "plain");
    await eventually("there are two Jobs", async () => (await jobCount("plain")) === 2, WAIT);
    await controller.kill();
  }, 200_000);

  test("with Jobs 5 s late, the program with Stalewatch creates one", async () => {
    const shown = await followReadme("with-stalewatch.ts", "shop");
    expect(shown).toMatch(/^stale_sync_skips_total\{controller="report",group="batch",resource="jobs"\} \d+$/m);
    // One reconcile is for the Report of the plain program, and the other follows the update of the status.
    await whenAbove(1, "stalewatch_reconciles_total", { result: "unchanged" });
    expect(await jobCount("shop")).toBe(1);
    expect(await firing()).toEqual([]);
    expect(readFileSync(controller.log, "utf8")).not.toMatch(/"level":"(warn|error)"/i);
  }, 200_000);

  test("with Jobs 45 s late, StalewatchStaleSkips fires", async () => {
    proxy.delayMs = 45_000;
    await createReports("shop", 40);
    await whenFiring("StalewatchStaleSkips");
    // The dashboard needs waits that end.
    proxy.delayMs = 15_000;
  }, 200_000);

  // The panels show the last minute, so this must follow the skips.
  test("its metrics fill the Controllers dashboard", async () => {
    // The example asks for no requeue, and a skipped reconcile continues before its own is due.
    const empty = new Set(queriesOf(/Controllers/, true).filter((query) => !query.includes("requeue_lateness")));
    expect(empty.size).toBeGreaterThanOrEqual(20);
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "more" } });
    const report = { apiVersion: "example.com/v1", kind: "Report", metadata: { generateName: "report-" } };
    const check = async (): Promise<boolean> => {
      // A reconcile is only skipped within 250 ms of a write, which a busy machine often misses, and a rate needs two skips.
      await cluster.raw.post(reportsIn("more"), report);
      for (const query of empty) if ((await resultsOf(prometheus, query)).length > 0) empty.delete(query);
      expect([...empty]).toEqual([]);
      return true;
    };
    await eventually("every query has returned data", check, WAIT);
    await whenAbove(0, "stale_sync_wait_seconds_count", { resource: "jobs" });
    await cluster.raw.delete(reportsIn("more"));
  });

  test("stalewatch lag shows the late informer, and no other alert notifies", async () => {
    const config = join(folder, "targets.yaml");
    writeFileSync(config, JSON.stringify({ targets: [{ name: "reports", url: `http://${address}`, scope: "all" }] }));
    // The upper bound of a healthy cache reaches the probe interval plus 3 s, so the budget lies between that and the delay.
    const times = ["--for=18s", "--probe-interval=2s", "--lag-budget=9s", "--target-interval=1s"];
    const flags = [`--kubeconfig=${cluster.kubeconfig()}`, `--config=${config}`, "--output=json"];
    const jobs = "/apis/batch/v1/namespaces/plain/jobs";
    const paths = [`${jobs}/${(await cluster.raw.get(jobs)).items?.[0]?.metadata.name}`, `${reportsIn("plain")}/sales`];
    const look = async (): Promise<boolean> => {
      const looking = stalewatch("lag", ...flags, ...times);
      // Between bookmarks, only a change that the command sees can show how far an informer is.
      do await forEach(paths, (path) => cluster.raw.patch(path, { metadata: { labels: { at: String(Date.now()) } } }));
      while (!(await Promise.race([looking, pause(2_000)])));
      const { stdout, stderr } = await looking;
      expect(stdout, stderr).not.toBe("");
      const caches = (JSON.parse(stdout) as CachesReport).caches.filter(({ target }) => target === "reports");
      expect(Object.fromEntries(caches.map(({ resource, state }) => [resource, state])), stdout).toEqual({
        jobs: "lagging",
        reports: "fresh",
      });
      return true;
    };
    // On a busy machine, these changes can take seconds. The informer is then not yet that far behind.
    await eventually("the command shows that only Jobs are late", look, WAIT);
    expect(await firing()).toEqual(["StalewatchStaleSkips"]);
    proxy.delayMs = 0;
  }, 200_000);

  test("with a sync period of 5 s, it resyncs without an alert", async () => {
    await eventually("each Report has its Job", async () => (await jobCount("shop")) === 41, WAIT);
    await controller.kill();
    const program = read("examples/client-node/with-stalewatch.ts").replace("registry:", 'syncPeriod: "5s", registry:');
    writeFileSync(join(folder, "resyncing.ts"), program);
    start("node resyncing.ts", "shop");
    // StalewatchStaleSkips keeps firing, so the next tests need a Prometheus that has not seen the skips.
    await startPrometheus();
    history = stack.use(await Prometheus.start({ rules: { groups: [] }, config: scrapeJobs({ reports: address }) }));
    await whenAbove(120, "stalewatch_reconciles_total", { result: "unchanged" });
    expect(await firing()).toEqual([]);
  }, 250_000);

  test("if a quota rejects its Jobs, StalewatchReconcileErrors fires", async () => {
    const quotas = "/api/v1/namespaces/default/resourcequotas";
    const hard = { "count/jobs.batch": "0" };
    await cluster.raw.post(quotas, { metadata: { name: "none" }, spec: { hard } });
    await cluster.raw.patch(`${quotas}/none/status`, { status: { hard, used: hard } });
    await createReports("default", 15);
    await whenFiring("StalewatchReconcileErrors");
    expect(readFileSync(controller.log, "utf8")).toContain("exceeded quota");
    expect(await firing()).toEqual(["StalewatchReconcileErrors"]);
    await cluster.raw.delete(reportsIn("default"));
  }, 200_000);

  test("if its informers fail, StalewatchWatchFailing fires, and it continues after their restart", async () => {
    proxy.refuse(503);
    await whenFiring("StalewatchWatchFailing");
    await createReports("plain", 1);
    proxy.accept();
    await eventually("the new Report has its Job", async () => (await jobCount("plain")) === 3, WAIT);
    expect(await jobCount("shop")).toBe(41);
  }, 250_000);

  test("stalewatch tune recommends a period", async () => {
    const scrapes = 'count_over_time(workqueue_adds_total{name="report"}[1h]) > 125';
    // It recommends nothing while the errors from the quota are more than a fifth of the history, or of its last 120 scrapes.
    const enough = `${scrapes} and on () ${fewErrors("1h")} and on () ${fewErrors("1m")}`;
    const wait = { timeoutMs: 180_000, everyMs: 1_000 };
    await eventually("there is enough history", async () => (await history.query(enough)).length > 0, wait);
    const { stdout, stderr } = await stalewatch("tune", "report", `--prometheus=${history.url}`, "--output=json");
    expect(stdout, stderr).not.toBe("");
    expect(JSON.parse(stdout), stdout).toMatchObject({
      missing: [],
      syncPeriodSeconds: 5,
      recommendedSeconds: expect.any(Number),
      inputs: { workers: { value: 1 }, reconcileSeconds: { source: "stalewatch_sync_period_reconcile_seconds" } },
    });
  }, 200_000);
});
