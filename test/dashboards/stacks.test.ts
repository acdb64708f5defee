// The dashboards give one answer, however Prometheus scrapes the programs.
import { describe, expect, it } from "vitest";
import { LEADER, PROGRAM_INFO, WORKERS } from "../../src/alerting/definitions.ts";
import { type Labels, labelledResults, queryResults, type Series, valuesOf } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { NAMING_RULES, NOW, panelNamed, rowsOf } from "./table-rows.ts";

const PROGRAMS = panelNamed("controllers", "Programs");
const LOAD = panelNamed("sync-period", "Controllers");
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
    steady("stale_sync_skips_total", { ...ORDER, resource: "jobs" }, 6),
    steady("stalewatch_own_cache_state", { resource: "jobs", state: "stalled" }, 0),
    steady("workqueue_adds_total", QUEUE, 20),
    steady("workqueue_depth", QUEUE, 1),
    steady("workqueue_work_duration_seconds_count", QUEUE, 20),
    steady("workqueue_work_duration_seconds_sum", QUEUE, 30),
    steady("workqueue_longest_running_processor_seconds", QUEUE, 0),
  ].map((one) => ({ ...one, labels: { ...one.labels, ...target }, from: 10, value: faults[one.metric] ?? one.value }));
}

function scrapedEvery120s(series: Series, firstMinute: number): Series {
  const values = valuesOf(series, NOW).split(" ");
  return { ...series, samples: values.map((value, minute) => (minute % 2 === firstMinute ? value : "_")).join(" ") };
}

function copies(series: readonly Series[], labels: Labels): Series[] {
  return series.map((one) => ({ ...one, labels: { ...one.labels, ...labels } }));
}

function valuesIn(title: string, series: readonly Series[]): number[] {
  const queries = panelNamed("controllers", title).targets.map(({ expr }) => filledIn(expr));
  return labelledResults(queries, series, NOW, NAMING_RULES).flatMap((samples) => samples.map(({ value }) => value));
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

describe.skipIf(promtoolMissing)("the dashboards in an ordinary stack", () => {
  it("double no number", () => {
    const series = crowded(replica({ workqueue_depth: 15, stalewatch_own_cache_state: 1 }));
    expect(rowsOf(panelNamed("controllers", "All stale caches"), series)).toHaveLength(1);
    expect(valuesIn("Skipped reconciles", series)).toEqual([6, 6, 6]);
    const orders = { Program: "orders", Namespace: "prod" };
    expect(rowsOf(LOAD, series)).toContainEqual(expect.objectContaining({ ...orders, Busy: 0.5 }));
    expect(rowsOf(PROGRAMS, series)).toContainEqual(expect.objectContaining({ ...orders, Queued: 15 }));
  });

  it.each<[string, Series[]]>([
    [
      "its instance with the sidecar",
      [steady("stalewatch_check_threshold_seconds", { ...PROD, job: "sidecar", check: "job-failed" }, 1)],
    ],
    [
      "its process with the API server, as in k3s",
      ["autoregister", "deployment"].map((name) => steady("workqueue_adds_total", { ...PROD, name }, 1)),
    ],
  ])("show a controller that shares %s", (_, others) => {
    const unnamed = replica().filter(({ metric }) => metric !== PROGRAM_INFO);
    expect(rowsOf(LOAD, [...unnamed, ...others])[0]).toMatchObject({ Program: "pods", Busy: 0.5 });
    expect(valuesIn("Skipped reconciles", [...unnamed, ...others])).toEqual([6]);
  });

  it.each([0, 1])("fill the first screens with scrapes every 120 s, the last of them %i minutes ago", (age) => {
    const cache = { ...PROD, resource: "jobs" };
    const versions = Array.from({ length: NOW + 1 }, (_, minute) => 1 + 7 * minute).join(" ");
    const series = [
      ...replica({ workqueue_depth: 30 }),
      steady("stalewatch_cache_missing_write_seconds", cache, 30),
      steady("requeues_total", { ...PROD, ...ORDER, interval: "poll" }, 3),
      { ...steady("store_resource_version", cache, 1), samples: versions },
    ].map((one) => scrapedEvery120s(one, age));
    const expected = {
      "Lag, at least": 0.5,
      "Skipped reconciles": 6,
      "Progress of cache versions": 7,
      "Requeues by interval": 3,
    };
    const targets = Object.keys(expected).flatMap((title) => panelNamed("controllers", title).targets);
    // The shortest range that Grafana derives from the minimum step.
    const queries = targets.map(({ expr }) => filledIn(expr, "4m"));
    expect(queryResults(queries, series, NOW).flat()).toEqual(Object.values(expected));
    expect(rowsOf(LOAD, series)).toMatchObject([{ Busy: 0.5 }]);
    expect(rowsOf(PROGRAMS, series)).toMatchObject([{ Queued: 30 }]);
  });

  it("add up two replicas", () => {
    expect(valuesIn("Skipped reconciles", [...replica(), ...replica({}, { ...PROD, instance: "b" })])).toEqual([12]);
  });

  it("leave out the queue of a standby", () => {
    const series = [
      ...replica({ workqueue_depth: 0 }),
      ...replica({ [LEADER]: 0, workqueue_depth: 30 }, { ...PROD, instance: "b" }),
    ];
    expect(rowsOf(PROGRAMS, series)).toMatchObject([{ Queued: 0 }]);
  });

  it.each([
    ["autoregister", 0],
    ["DynamicCABundle-client-ca-bundle", 0],
    ["DynamicRoutes", 1],
  ])("give a process with the queue %s %i rows", (name, rows) => {
    const series = ["workqueue_adds_total", "workqueue_depth"].map((metric) => steady(metric, { ...PROD, name }, 1));
    expect(rowsOf(PROGRAMS, series)).toHaveLength(rows);
  });
});
