import { describe, expect, it } from "vitest";
import { dashboardFiles } from "../../../src/monitor/mixin/index.ts";
import { panelsOf } from "./dashboard-panels.ts";
import { type Labels, queryResults, type Series } from "./evaluate.ts";
import { filledIn } from "./promql.ts";
import { promtoolMissing } from "./promtool.ts";

const dashboard = JSON.parse(dashboardFiles()["stalewatch-sync-period.json"] ?? "") as {
  panels: { type: string; title: string; targets?: { expr: string }[] }[];
};
const panels = panelsOf(dashboard).filter(({ title }) => !title.endsWith("(sidecar)"));

/** The values of counters are per minute. */
function steady(labels: Labels, values: Readonly<Record<string, number>>): Series[] {
  return Object.entries(values).map(([metric, value]) => {
    return { metric, labels: { job: "program", ...labels }, value, healthy: value };
  });
}

/** Returns the values of each query, by the title of its panel. */
function shown(series: readonly Series[]): Record<string, number[][]> {
  const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => filledIn(expr)));
  const results = queryResults(queries, series, 10);
  return Object.fromEntries(
    panels.flatMap(({ title, targets }) => (targets ? [[title, results.splice(0, targets.length)]] : [])),
  );
}

function queue(labels: Labels, depth: number, reconciles: number, seconds: number): Series[] {
  return [
    ...steady(labels, {
      workqueue_depth: depth,
      workqueue_adds_total: reconciles,
      workqueue_retries_total: 0,
      workqueue_work_duration_seconds_count: reconciles,
      workqueue_work_duration_seconds_sum: seconds,
    }),
    ...steady({}, { process_cpu_seconds_total: 6 }),
    ...steady({ code: "200" }, { rest_client_requests_total: 1_200 }),
  ];
}

describe.skipIf(promtoolMissing)("the dashboard Sync period", () => {
  it("shows the rate limiter of kube-controller-manager", () => {
    const client = {
      rest_client_request_duration_seconds_sum: 288,
      rest_client_rate_limiter_duration_seconds_sum: 270,
    };
    expect(shown([...queue({ name: "deployment" }, 270, 600, 300), ...steady({}, client)])).toEqual({
      Controllers: [[], [270], [], [], [], [], [], [5]],
      "Time of the workers": [[5], [4.8], [4.5], [0.1]],
      "Failed requests": [[0], [0], [0]],
      "Errors and retries": [[0], []],
      "Queued objects": [[270]],
      "Active workers": [[5], []],
      "Time to drain the queue": [[27], [], []],
      "Triggers of reconciles": [[10], [], []],
    });
  });

  it("shows errors and 429 of controller-runtime, and no time in requests that it does not export", () => {
    const controller = "orders";
    const workers = {
      controller_runtime_max_concurrent_reconciles: 4,
      controller_runtime_reconcile_time_seconds_sum: 120,
    };
    expect(
      shown([
        ...queue({ name: controller, controller }, 30, 600, 120),
        ...steady({ controller }, workers),
        ...steady({ controller, result: "error" }, { controller_runtime_reconcile_total: 60 }),
        ...steady({ code: "429" }, { rest_client_requests_total: 180 }),
      ]),
    ).toEqual({
      Controllers: [[0.5], [30], [], [], [], [], [4], [2]],
      "Time of the workers": [[2], [], [], [0.1]],
      "Failed requests": [[3], [0], [0]],
      "Errors and retries": [[0], [1]],
      "Queued objects": [[30]],
      "Active workers": [[2], [4]],
      "Time to drain the queue": [[3], [], []],
      "Triggers of reconciles": [[10], [], []],
    });
  });

  it.each([
    ["the library", "stalewatch_sync_period"],
    ["go/stalewatch", "stalewatch_sync_period_estimated"],
  ])("shows the period, the work of a resync, the advice and the objects of %s", (_, prefix) => {
    const gauges = {
      controller_runtime_max_concurrent_reconciles: 4,
      stalewatch_sync_period_seconds: 30,
      stalewatch_sync_period_recommended_seconds: 180,
      [`${prefix}_objects`]: 400,
      [`${prefix}_reconcile_seconds`]: 0.25,
    };
    const table = shown(steady({ controller: "orders" }, gauges))["Controllers"];
    expect(table?.slice(2, 6)).toEqual([[30], [25], [180], [400]]);
  });

  it("has no empty panel for an idle queue of client-go", () => {
    const values = Object.entries(shown(queue({ name: "deployment" }, 0, 0, 0)));
    expect(values.filter(([, results]) => !results.flat().includes(0))).toEqual([]);
  });

  it("shows nothing for a program that is not a controller", () => {
    expect(Object.values(shown(steady({}, { process_cpu_seconds_total: 6 }))).flat(2)).toEqual([]);
  });
});
