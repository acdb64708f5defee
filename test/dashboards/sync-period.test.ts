import { describe, expect, it } from "vitest";
import { ROLLOUTS } from "../../src/dashboards/processes.ts";
import { type Labels, labelledResults, type Series } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { NAMING_RULES, NOW, panelNamed, rowsOf } from "./table-rows.ts";

const table = panelNamed("sync-period", "Controllers");

/** The values of counters are per minute. */
function steady(labels: Labels, values: Readonly<Record<string, number>>): Series[] {
  return Object.entries(values).map(([metric, value]) => {
    return { metric, labels: { job: "program", ...labels }, value, healthy: value };
  });
}

/** A queue with five busy workers. Each test case is a program with this name. */
function queue(job: string, depth: number, more: Readonly<Record<string, number>> = {}): Series[] {
  return [
    ...steady(
      { job, name: "orders", ...(job === "program" && { controller: "orders" }) },
      {
        workqueue_depth: depth,
        workqueue_adds_total: 600,
        workqueue_work_duration_seconds_count: 600,
        workqueue_work_duration_seconds_sum: 300,
        ...more,
      },
    ),
    ...steady({ job, code: "200" }, { rest_client_requests_total: 1_200 }),
  ];
}

/** The gauges of a controller whose resync takes 25 s. */
function resyncs(
  job: string,
  period: number,
  recommended?: number,
  prefix: string = "stalewatch_sync_period",
): Series[] {
  return steady(
    { job, controller: "orders" },
    {
      controller_runtime_max_concurrent_reconciles: 4,
      stalewatch_sync_period_seconds: period,
      ...(recommended && { stalewatch_sync_period_recommended_seconds: recommended }),
      [`${prefix}_objects`]: 400,
      [`${prefix}_reconcile_seconds`]: 0.25,
    },
  );
}

const start = (name: string, value: number, isScraped: (minute: number) => boolean): Series[] => {
  const values = { process_start_time_seconds: value, workqueue_adds_total: 1 };
  return steady({ pod: name, run: String(value), name: "orders" }, values).map((one) => ({ ...one, isScraped }));
};

function graph(title: string, series: readonly Series[]): number[][] {
  const queries = panelNamed("sync-period", title).targets.map(({ expr }) => filledIn(expr));
  return labelledResults(queries, series, NOW, NAMING_RULES).map((samples) =>
    samples.map(({ value }) => value).toSorted((a, b) => a - b),
  );
}

describe.skipIf(promtoolMissing)("the dashboard Sync period", () => {
  it.each([
    ["the library", "stalewatch_sync_period"],
    ["go/stalewatch", "stalewatch_sync_period_estimated"],
  ])("puts the busiest controller of %s on top, with the period that it recommends", (_, prefix) => {
    const series = [
      ...queue("calm", 0, { workqueue_work_duration_seconds_sum: 2.4 }),
      ...resyncs("calm", 600, 600, prefix),
      ...queue("hasty", 70, { workqueue_work_duration_seconds_sum: 240 }),
      ...resyncs("hasty", 30, 180, prefix),
    ];
    const both = { Controller: "orders", Reconciles: 600, "API calls": 1_200 };
    expect(rowsOf(panelNamed("sync-period", "Resyncs"), series)[0]).toMatchObject({
      "Work per resync": 25,
      Objects: 400,
    });
    expect(rowsOf(table, series)).toEqual([
      { ...both, Program: "hasty", Busy: 1, Period: 30, Recommended: 180 },
      { ...both, Program: "calm", Busy: 0.01, Period: 600, Recommended: 600 },
    ]);
  });

  it("counts a worker that is stuck as busy", () => {
    const stuck = { workqueue_longest_running_processor_seconds: 400, workqueue_unfinished_work_seconds: 400 };
    const idle = { workqueue_work_duration_seconds_sum: 0 };
    const series = [...queue("stuck", 0, { ...idle, ...stuck }), ...resyncs("stuck", 600), ...queue("idle", 0, idle)];
    expect(rowsOf(table, series)).toMatchObject([
      { Program: "stuck", Busy: 0.25 },
      { Program: "idle", Busy: 0 },
    ]);
    expect(Object.keys(rowsOf(table, series)[1] ?? {}).join()).not.toMatch(/Period|Recommended/);
  });

  it("divides the work by cause only where a program exports that", () => {
    const waits = { workqueue_queue_duration_seconds_sum: 4_200, workqueue_queue_duration_seconds_count: 600 };
    const poll = { controller: "orders", interval: "Poll" };
    const work = { stalewatch_work_reconciles_total: 60, stalewatch_work_wait_seconds_total: 120 };
    const series = [
      ...queue("plain", 0, waits),
      ...queue("program", 0, waits),
      ...steady({ controller: "orders", cause: "change" }, { ...work, stalewatch_work_seconds_total: 60 }),
      ...steady({ ...poll, cause: "requeue" }, { ...work, stalewatch_work_seconds_total: 240 }),
      ...resyncs("program", 600),
    ];
    expect(rowsOf(panelNamed("sync-period", "Work by cause"), series)).toMatchObject([
      { Program: "plain", Cause: "all causes", Busy: 5, Reconciles: 600, Wait: 7 },
      { Program: "program", Cause: "requeue Poll", Busy: 1, Reconciles: 60, Wait: 2 },
      { Program: "program", Cause: "change", Busy: 0.25, Wait: 2 },
    ]);
    expect(graph("Wait for a worker", series)).toEqual([[7, 7], [2]]);
    for (const shown of [table, panelNamed("controllers", "Programs")])
      expect(rowsOf(shown, series)).toMatchObject([{ Wait: 7 }, { Wait: 7 }]);
  });

  it.each([
    ["own_write", ["change", "change: own writes"]],
    ["event", ["change"]],
  ])("shows the controller's own writes as a part of the changes: %s", (origin, causes) => {
    const part = { stalewatch_change_reconciles_total: 30, stalewatch_change_seconds_total: 30 };
    const whole = { stalewatch_work_reconciles_total: 120, stalewatch_work_seconds_total: 120 };
    const series = [
      ...queue("program", 0),
      ...steady({ controller: "orders" }, { controller_runtime_max_concurrent_reconciles: 1 }),
      ...steady({ controller: "orders", cause: "change" }, whole),
      ...steady({ controller: "orders", origin, resource: "orders" }, part),
      ...steady({ controller: "orders", origin, resource: "pods" }, part),
    ];
    const rows = [
      { Busy: 2, Reconciles: 120 },
      { Busy: 1, Reconciles: 60 },
    ];
    expect(rowsOf(panelNamed("sync-period", "Work by cause"), series)).toMatchObject(
      causes.map((Cause, at) => ({ Cause, ...rows[at] })),
    );
  });

  it.each([
    ["a new pod", 1, "orders-1"],
    ["a restart in the same pod", 0, "orders-0"],
  ])("marks %s %i times", (_, marks, pod) => {
    const series = [
      ...start("orders-0", 0, (at) => at < NOW - 1),
      ...start(pod, 60 * (NOW - 1), (at) => at >= NOW - 1),
    ];
    expect(labelledResults([filledIn(ROLLOUTS)], series, NOW, NAMING_RULES).flat()).toHaveLength(marks);
  });

  it("draws each controller against its own period", () => {
    const series = [...queue("hasty", 100), ...resyncs("hasty", 20), ...queue("calm", 0), ...resyncs("calm", 500)];
    expect(graph("Share of the sync period", series)).toEqual([[0.05, 1.25], [], [0.5]]);
  });

  it("keeps the line of a queue that has drained", () => {
    const labels = { job: "a", name: "orders" };
    const series = [
      { metric: "workqueue_depth", labels, value: 0, healthy: 90, from: NOW - 8 },
      ...steady(labels, { workqueue_adds_total: 1 }),
    ];
    expect(graph("Queued objects", series)).toEqual([[0]]);
  });

  it("shows where the workers of kube-controller-manager spend their time", () => {
    const client = {
      rest_client_request_duration_seconds_sum: 288,
      rest_client_rate_limiter_duration_seconds_sum: 270,
      process_cpu_seconds_total: 6,
    };
    const series = [
      ...queue("program", 270, { workqueue_retries_total: 60 }),
      ...steady({}, client),
      ...steady({ code: "429" }, { rest_client_requests_total: 180 }),
    ];
    const expected = {
      "Queued objects": [[270]],
      "Busy workers": [[], [5], [], []],
      "Worker time": [[5], [4.8], [4.5], [0.1]],
      "Failed requests": [[180]],
      "Errors and retries": [[60], []],
      "Reconcile triggers": [[600], [], []],
    };
    expect(Object.fromEntries(Object.keys(expected).map((title) => [title, graph(title, series)]))).toEqual(expected);
  });

  it("leaves out the sidecar, and a program that is not a controller", () => {
    const series = [
      ...steady({ job: "other" }, { process_cpu_seconds_total: 6 }),
      ...queue("program", 270),
      ...resyncs("program", 30, 180),
      ...steady({ check: "job-failed" }, { stalewatch_check_threshold_seconds: 0 }),
    ];
    expect(rowsOf(table, series)).toEqual([]);
    expect(graph("Worker time", series).flat()).toEqual([]);
  });
});
