import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { connectPrometheus } from "../../../src/cli/clients/prometheus.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { prometheusTargets } from "../../../src/lag/targets/index.ts";
import { measureWithPrometheus } from "../../../src/tune/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { PORTABLE, shippedQueries } from "../../alerting/shipped-queries.ts";
import { filledIn } from "../../alerting/promql.ts";
import { NAMING_RULES, panelNamed, rowsFrom } from "../../dashboards/table-rows.ts";
import {
  Alertmanager,
  describeReal,
  eventually,
  Prometheus,
  stalewatch,
  VictoriaMetrics,
} from "../../real/harness/index.ts";
import { type ModelledProgram, seriesOfProgram } from "../packages/dashboards/modelled-programs.ts";

/** Metrics of one process. They differ only in their names. */
const METRICS = ["informer_store_resource_version", "job_controller_stale_sync_skips_total", "workqueue_adds_total"];

/** Returns the names in the last scrape of each process, as `lag --prometheus` reads them. */
async function scrapedNames(address: string): Promise<string[][]> {
  const { signal } = new AbortController();
  const group = prometheusTargets({ address, selector: "", connect: () => connectPrometheus({ prometheus: address }) });
  const targets = await group.discover(systemClock, signal);
  const scrapes = await Promise.all(targets.map(({ source }) => source.read({ wanted: () => true, signal })));
  return scrapes.map(({ samples }) => samples.map(({ name }) => name).toSorted());
}

const isJoin = ({ record = "" }): boolean => /stalewatch_internal_(?:alert_since|blocked_owners)/.test(record);

const owner = (name: string) => ({ namespace: "shop", owner_kind: "Job", owner_name: name, check: "no-pods" });

const decided = (name: string, labels: Record<string, string> = {}) => ({
  __name__: "stalewatch_finding_alert_since_timestamp_seconds",
  ...owner(name),
  alert: labels["cause"] ? "StalewatchJobsBlocked" : "StalewatchJobStuck",
  severity: "warning",
  instance: "a",
  ...labels,
});

describeReal("VictoriaMetrics", ["victoria-metrics", "vmalert", "prometheus", "prometheus-alertmanager"], () => {
  let server: VictoriaMetrics;

  /** Stores scrapes that are old enough for the server to show them. */
  async function store(instance: string, names: readonly string[], secondsAgo: readonly number[]): Promise<void> {
    const now = Math.floor(Date.now() / 1_000);
    const series = names.map((name) => ({ __name__: name, job: "manager", instance, name: instance }));
    await server.write(
      series.flatMap((labels) => secondsAgo.map((ago) => ({ labels, atSeconds: now - ago, value: 1 }))),
    );
  }

  /** Evaluates the rules that name programs, and stores their results. */
  async function nameProgramsAt(atSeconds: number): Promise<void> {
    for (const { record = "", expr } of NAMING_RULES.groups.flatMap(({ rules }) => rules)) {
      const samples = await server.query(expr, atSeconds);
      await server.write(
        samples.map(({ metric }) => ({ labels: { ...metric, __name__: record }, atSeconds, value: 1 })),
      );
    }
  }

  beforeAll(async () => {
    server = await VictoriaMetrics.start();
    await store("a", ["up", "scrape_duration_seconds", ...METRICS], [95, 65, 35]);
    await store("a", ["workqueue_depth"], [95, 65]);
  });
  afterAll(() => server[Symbol.asyncDispose]());

  it("runs every query of the rules and dashboards", async () => {
    const queries = [...new Set([...shippedQueries({}), ...shippedQueries({ ...PORTABLE, ownerLabels: ["team"] })])];
    expect(queries.length).toBeGreaterThan(100);
    for (const query of queries)
      await expect.soft(server.query(query, Date.now() / 1_000), query).resolves.toBeDefined();
  });

  it("gives the line of a process the name that it exports, and counts two scrapes once", async () => {
    const start = Math.floor(Date.now() / 60_000) * 60 - 7_200;
    const minutes = Array.from({ length: 21 }, (_, minute) => minute);
    const samples = ["0", "1"].flatMap((replica) => {
      const target = { namespace: "prod", job: "pods", instance: "b", replica };
      return minutes.flatMap((minute) => {
        const atSeconds = start + 60 * minute;
        return [
          { labels: { ...target, __name__: "workqueue_adds_total" }, atSeconds, value: 1 },
          { labels: { ...target, __name__: "requeues_total" }, atSeconds, value: 6 * minute },
          { labels: { ...target, __name__: "stalewatch_program_info", program: "orders" }, atSeconds, value: 1 },
        ].slice(0, minute < 15 ? -1 : undefined);
      });
    });
    await server.write(samples);
    await nameProgramsAt(start + 1_200);
    const graph = filledIn(panelNamed("controllers", "Requeues by interval").targets[0]?.expr ?? "");
    const lines = await server.query(`round(${graph})`, start + 1_200);
    expect(lines.map(({ metric, value }) => `${metric["program"]} ${value[1]}`).toSorted()).toEqual(["orders 6"]);
  });

  it("fills the table of programs", async () => {
    const end = Math.floor(Date.now() / 60_000) * 60 - 3 * 86_400;
    const flux = { namespace: "flux-system", job: "flux", kind: "controller-runtime", controllers: ["sync"] } as const;
    const programs: ModelledProgram[] = [
      { ...flux, name: "helm-controller" },
      { ...flux, name: "source-controller", fault: "down" },
      { ...flux, name: "backup", namespace: "data", job: "backup-metrics", fault: "failing" },
      { name: "orders", namespace: "shop", kind: "library", controllers: ["order"], fault: "forbidden" },
    ];
    const alerts = [
      { alertname: "StalewatchApiServerStale" },
      { alertname: "StalewatchControllerDown", program_id: "flux-system/source-controller" },
      { alertname: "StalewatchWatchStalled", program_id: "shop/orders" },
      { alertname: "StalewatchReconcileErrors", program_id: "data/backup", controller: "sync", severity: "warning" },
    ];
    const others = alerts.map((labels) => {
      return { labels: { __name__: "ALERTS", alertstate: "firing", severity: "critical", ...labels }, at: () => 1 };
    });
    const offsets = Array.from({ length: 61 }, (_, minute) => 60 * (minute - 60));
    const series = [...programs.flatMap((program) => seriesOfProgram(program, end)), ...others];
    await server.write(
      series.flatMap(({ labels, at }) =>
        offsets.flatMap((offset) => {
          const value = at(offset);
          return value === undefined ? [] : { labels, atSeconds: end + offset, value };
        }),
      ),
    );
    await nameProgramsAt(end);
    const table = panelNamed("controllers", "Problems, worst first");
    const results = await Promise.all(
      table.targets.map(async ({ expr }) => {
        const samples = await server.query(filledIn(expr), end);
        return samples.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
      }),
    );
    expect(rowsFrom(table, results)).toMatchObject([
      { Name: "API server", Status: "Stale cache" },
      { Name: "source-controller", Namespace: "flux-system", Status: "Down" },
      { Name: "orders", Status: "Cache stalled", Cause: "orders cache: forbidden" },
      { Name: "backup", Status: "Failing", Cause: "Controller sync keeps returning errors" },
    ]);
    const lines = await server.query(filledIn(panelNamed("controllers", "Queue wait").targets[0]?.expr ?? ""), end);
    expect(lines.map(({ metric }) => metric["program"] ?? "").toSorted()).toEqual([
      "backup",
      "helm-controller",
      "orders",
    ]);
  });

  it("copies the labels of owners to their alerts", async () => {
    const start = Math.floor(Date.now() / 60_000) * 60 - 600;
    const series = [
      decided("replicas", { label_team: "a" }),
      decided("replicas", { label_team: "a", instance: "b" }),
      { __name__: "cluster:stalewatch_installed:timestamp" },
      decided("missing"),
      ...["one", "two"].map((name) => decided(name, { cause: "same", label_team: "a" })),
      ...["three", "four"].map((name) => decided(name, { cause: "mixed" })),
    ];
    const rules = ruleFile({ ...PORTABLE, ownerLabels: ["team", "app"] }).groups.flatMap((group) => group.rules);
    for (const atSeconds of [start, start + 60]) {
      await server.write(series.map((labels) => ({ labels, atSeconds, value: 1 })));
      for (const { record = "", expr } of rules.filter(isJoin)) {
        const samples = await server.query(expr, atSeconds);
        await server.write(
          samples.map(({ metric, value }) => ({
            labels: { ...metric, __name__: record },
            atSeconds,
            value: Number(value[1]),
          })),
        );
      }
    }
    const teamsOf = async (name: string): Promise<string[]> => {
      const samples = await server.query(rules.find(({ alert }) => alert === name)?.expr ?? "", start + 60);
      return samples
        .map(({ metric }) => `${metric["owner_name"] ?? metric["cause"]} ${metric["team"] || "-"}`)
        .toSorted();
    };
    expect(await teamsOf("StalewatchJobStuck")).toEqual(["missing -", "replicas a"]);
    expect(await teamsOf("StalewatchJobsBlocked")).toEqual(["mixed -", "same a"]);
  });

  it("has a vmalert that loads the rules with the documented flags, and not without them", async () => {
    await using alertmanager = await Alertmanager.start({ route: { receiver: "none" }, receivers: [{ name: "none" }] });
    const load = async (...flags: readonly string[]): Promise<boolean> => {
      const { stdout } = await stalewatch("rules", ...flags);
      await using vmalert = await server.startVmalert(parse(stdout) as object, alertmanager.url);
      return vmalert.running;
    };
    expect(await load("--keep-firing-for=false")).toBe(true);
    await expect(load()).rejects.toThrow("keep_firing_for");
  });

  it("returns the same last scrape as Prometheus, without a series that has ended", async () => {
    expect(await scrapedNames(server.url)).toEqual([METRICS]);

    await using exporter = createServer((_, response) => {
      response.setHeader("content-type", "text/plain").end(METRICS.map((name) => `${name} 1\n`).join(""));
    });
    await once(exporter.listen(0, "127.0.0.1"), "listening");
    await using prometheus = await Prometheus.start({
      targets: [`127.0.0.1:${(exporter.address() as AddressInfo).port}`],
    });
    expect(await eventually("a scrape", () => scrapedNames(prometheus.url))).toEqual([METRICS]);
  });

  it("lets tune name a missing histogram, instead of rejecting its query", async () => {
    await using connection = await connectPrometheus({ prometheus: server.url });
    const query = (promql: string, at?: number) => connection.query(promql, at);
    const { missing } = await measureWithPrometheus("a", {}, { query, selector: "", historySeconds: 600 });
    expect(missing).toEqual([expect.stringContaining("workqueue_work_duration_seconds")]);
  });
});
