// The dashboards give one answer, however Prometheus scrapes the programs.
import { describe, expect, it } from "vitest";
import { LEADER, PROGRAM_INFO, RECONCILES, WORKERS } from "../../../src/monitor/mixin/definitions.ts";
import { ruleFile } from "../../../src/monitor/mixin/index.ts";
import { type Labels, queryResults, type Series, valuesOf } from "./evaluate.ts";
import { filledIn } from "./promql.ts";
import { promtoolMissing } from "./promtool.ts";
import { NOW, panelNamed, rowsOf } from "./table-rows.ts";

const PROBLEMS = panelNamed("controllers", "Problems");
const VERDICTS = panelNamed("sync-period", "Controllers");
const PROD = { namespace: "prod", job: "pods", instance: "a" };
const ORDER = { controller: "order" };
const QUEUE = { ...ORDER, name: "order" };

function steady(metric: string, labels: Labels, value: number): Series {
  return { metric, labels, value, healthy: value };
}

/** A healthy process, whose metrics take the values of `faults` in minute 10. Counters are per minute. */
function replica(faults: Readonly<Record<string, number>> = {}, target: Labels = PROD, program = "orders"): Series[] {
  return [
    steady("up", {}, 1),
    steady(PROGRAM_INFO, { program }, 1),
    steady(LEADER, { name: program }, 1),
    steady(WORKERS, ORDER, 1),
    steady(RECONCILES, { ...ORDER, result: "error" }, 0),
    steady("stalewatch_reconcile_conflicts_total", ORDER, 0),
    steady("stale_sync_skips_total", { ...ORDER, resource: "jobs" }, 6),
    steady("stalewatch_own_cache_state", { resource: "jobs", state: "stalled" }, 0),
    steady("workqueue_adds_total", QUEUE, 20),
    steady("workqueue_depth", QUEUE, 1),
    steady("workqueue_work_duration_seconds_count", QUEUE, 20),
    steady("workqueue_work_duration_seconds_sum", QUEUE, 30),
    steady("workqueue_longest_running_processor_seconds", QUEUE, 0),
  ].map((one) => ({ ...one, labels: { ...one.labels, ...target }, from: 10, value: faults[one.metric] ?? one.value }));
}

function upWhile(isUp: (minute: number) => boolean): Series[] {
  const samples = Array.from({ length: NOW + 1 }, (_, minute) => Number(isUp(minute))).join(" ");
  return replica().map((one) => (one.metric === "up" ? { ...one, samples } : { ...one, isScraped: isUp }));
}

function scrapedEvery120s(series: Series, firstMinute: number): Series {
  const values = valuesOf(series, NOW).split(" ");
  return { ...series, samples: values.map((value, minute) => (minute % 2 === firstMinute ? value : "_")).join(" ") };
}

function copies(series: readonly Series[], labels: Labels): Series[] {
  return series.map((one) => ({ ...one, labels: { ...one.labels, ...labels } }));
}

function problems(series: readonly Series[], namespace?: string): string[] {
  return rowsOf(PROBLEMS, series, namespace).map((row) => `${row.Problem}: ${row.Namespace}/${row.Program}`);
}

function valuesIn(title: string, series: readonly Series[]): number[] {
  const queries = panelNamed("controllers", title).targets.map(({ expr }) => filledIn(expr));
  return queryResults(queries, series, NOW).flat();
}

function alert(alertname: string, labels: Labels): Series[] {
  return [
    steady("ALERTS", { ...labels, alertname, alertstate: "firing" }, 1),
    steady("ALERTS_FOR_STATE", { ...labels, alertname }, 300),
  ];
}

/** Adds a twin in another namespace, another program in the same scrape job, and two more scrapes of all. */
function crowded(series: readonly Series[]): Series[] {
  const all = [
    ...series,
    ...replica({}, { ...PROD, namespace: "staging", instance: "b" }),
    ...replica({}, { ...PROD, instance: "c" }, "billing"),
  ];
  return [...all, ...copies(all, { job: "services" }), ...copies(all, { prometheus_replica: "1" })];
}

const holder = (name: string): Series => steady(LEADER, { ...PROD, instance: "b", name }, 1);

describe.skipIf(promtoolMissing)("the dashboards in an ordinary stack", () => {
  const stalled = replica({ stalewatch_own_cache_state: 1 });
  const dead = upWhile((minute) => minute < 10);
  const hangs = { workqueue_longest_running_processor_seconds: 400 };

  it.each<[string, Series[], number]>([
    ["Program down", dead, 1],
    ["Program down", upWhile((minute) => minute % 7 > 4), 1],
    ["No leader", replica({ [LEADER]: 0 }), 0],
    ["Cache stalled", stalled, 0],
    ["Stopped", replica({ ...hangs, workqueue_work_duration_seconds_count: 0 }), 1],
    ["Reconcile hangs", replica(hangs), 0],
    ["Reconciles fail", replica({ [RECONCILES]: 9 }), 0],
    ["Queue backlog", replica({ workqueue_depth: 30 }), 0],
  ])("say %s once, and only about its program", (problem, series, stopped) => {
    expect(problems(crowded(series))).toEqual([`${problem}: prod/orders`]);
    expect(problems(crowded(series), "staging")).toEqual([]);
    expect(valuesIn("Stopped controllers", crowded(series))).toEqual([stopped]);
  });

  it("double no number", () => {
    const series = crowded(replica({ workqueue_depth: 15, stalewatch_own_cache_state: 1 }));
    expect(valuesIn("Stale caches", series)).toEqual([1]);
    expect(valuesIn("Deepest queue", series)).toEqual([15]);
    expect(valuesIn("Skipped reconciles", series)).toEqual([6, 6, 6]);
    expect(rowsOf(VERDICTS, series)[0]).toMatchObject({ Program: "orders prod", Busy: 0.5, Queued: 15 });
  });

  it("report no outage after a process has taken another name", () => {
    const former = { ...steady(PROGRAM_INFO, { ...PROD, program: "former" }, 1), value: undefined };
    expect(problems([former, ...replica()])).toEqual([]);
  });

  it("take a standby for healthy while a replica with another name holds its lease", () => {
    const standby = replica({ [LEADER]: 0 });
    expect(problems([...standby, holder("orders")])).toEqual([]);
    expect(problems([...standby, holder("billing")])).toEqual(["No leader: prod/orders"]);
  });

  it("report the outage of a program that has only the queues of client-go", () => {
    const own = dead.filter(({ metric }) => /^(?:up|workqueue_.+)$/.test(metric));
    const series = [...own, ...replica({}, { ...PROD, namespace: "staging" })];
    expect(problems(series)).toEqual(["Program down: prod/pods"]);
    expect(valuesIn("Stopped controllers", series)).toEqual([1]);
  });

  it.each<[string, Series[]]>([
    ["its instance with the sidecar", [steady("stalewatch_check_threshold_seconds", { ...PROD, job: "sidecar" }, 1)]],
    [
      "its process with the API server, as in k3s",
      ["autoregister", "deployment"].map((name) => steady("workqueue_adds_total", { ...PROD, name }, 1)),
    ],
  ])("show a controller that shares %s", (_, others) => {
    const unnamed = replica(hangs).filter(({ metric }) => metric !== PROGRAM_INFO);
    expect(problems([...unnamed, ...others])).toEqual(["Reconcile hangs: prod/pods"]);
  });

  it.each([0, 1])("fill the first screen with scrapes every 120 s, the last of them %i minutes ago", (age) => {
    const cache = { ...PROD, resource: "jobs" };
    const versions = Array.from({ length: NOW + 1 }, (_, minute) => 1 + 7 * minute).join(" ");
    const series = [
      ...replica({ ...hangs, stalewatch_own_cache_state: 1, workqueue_depth: 30, [RECONCILES]: 9 }),
      steady("stalewatch_cache_missing_write_seconds", cache, 35),
      steady("requeues_total", { ...PROD, ...ORDER, interval: "poll" }, 3),
      { ...steady("store_resource_version", cache, 1), samples: versions },
    ].map((one) => scrapedEvery120s(one, age));
    const expected = {
      "Stale caches": 1,
      "Stopped controllers": 0,
      "Missing leaders": 0,
      "Deepest queue": 30,
      "Lag, at least": 35,
      "Skipped reconciles": 6,
      "Progress of cache versions": 7,
      "Requeues by interval": 3,
    };
    const targets = Object.keys(expected).flatMap((title) => panelNamed("controllers", title).targets);
    // The shortest range that Grafana derives from the minimum step.
    const queries = targets.map(({ expr }) => filledIn(expr, "4m"));
    expect(queryResults(queries, series, NOW).flat()).toEqual(Object.values(expected));
    expect(new Set(rowsOf(PROBLEMS, series).map((row) => row.Problem))).toEqual(
      new Set(["Cache stalled", "Reconciles fail", "Reconcile hangs", "Queue backlog"]),
    );
  });

  it("add up two replicas", () => {
    expect(valuesIn("Skipped reconciles", [...replica(), ...replica({}, { ...PROD, instance: "b" })])).toEqual([12]);
  });

  it("take neither passing conflicts nor the queue of a standby for a problem", () => {
    const series = [
      ...replica({ [RECONCILES]: 9, stalewatch_reconcile_conflicts_total: 9, workqueue_depth: 0 }),
      ...replica({ [LEADER]: 0, workqueue_depth: 30 }, { ...PROD, instance: "b" }),
    ];
    expect(problems(series)).toEqual([]);
    expect(rowsOf(VERDICTS, series)).toMatchObject([{ Verdict: expect.stringMatching(/^Keeps up/), Queued: 0 }]);
  });

  it.each([
    ["autoregister", 0],
    ["DynamicCABundle-client-ca-bundle", 0],
    ["DynamicRoutes", 1],
  ])("give a process with the queue %s %i rows", (name, rows) => {
    const series = ["workqueue_adds_total", "workqueue_depth"].map((metric) => steady(metric, { ...PROD, name }, 1));
    expect(problems(series)).toHaveLength(rows);
    expect(rowsOf(VERDICTS, series)).toHaveLength(rows);
  });

  it("show for how long a cache has been stale, and not its lag", () => {
    const lag = steady("stalewatch_cache_missing_write_seconds", { ...PROD, resource: "jobs" }, 35);
    expect(rowsOf(PROBLEMS, [...stalled, lag])).toMatchObject([{ "For at least": 615 }]);
  });

  it("have a row with words for each alert that is not about Jobs or the sidecar's limits", () => {
    const names = ruleFile().groups.flatMap(({ rules }) => rules.flatMap((rule) => rule.alert ?? []));
    const rows = rowsOf(PROBLEMS, [...replica(), ...names.flatMap((name) => alert(name, { program: name }))]);
    const explained = new Set(rows.filter((row) => String(row.Why).includes(" ")).map((row) => row.Program));
    expect(explained).toEqual(new Set(names.filter((name) => !/Job|OldFindings|SeriesDropped/.test(name))));
    expect(rows).toHaveLength(explained.size);
  });

  it.each([
    ["StalewatchWatchStalled", stalled],
    ["StalewatchControllerDown", dead],
  ])("hide %s only behind a row of the same program", (name, series) => {
    const same = { namespace: "prod", job: "pods", program: "orders" };
    const all = [...series, ...replica({}, { ...PROD, instance: "c" }, "other")];
    expect(problems([...all, ...alert(name, same)])).toHaveLength(1);
    expect(problems([...all, ...alert(name, { ...same, namespace: "staging" })])).toHaveLength(2);
    expect(problems([...all, ...alert(name, { ...same, program: "billing" })])).toHaveLength(2);
  });
});
