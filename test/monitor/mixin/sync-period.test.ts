import { describe, expect, it } from "vitest";
import { inputsFrom, recommend } from "../../../src/runtime/tuning/index.ts";
import { type Labels, queryResults, type Series } from "./evaluate.ts";
import { filledIn } from "./promql.ts";
import { promtoolMissing } from "./promtool.ts";
import { NOW, panelNamed, rowsOf } from "./table-rows.ts";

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
      { job, name: "orders" },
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

function neighbor(job: string, period: number, recommended: number): Series[] {
  return steady(
    { job, controller: "mail" },
    { stalewatch_sync_period_seconds: period, stalewatch_sync_period_recommended_seconds: recommended },
  );
}

function measured(job: string, period: number, reconciles: number, active: number, seconds: number): Series[] {
  return [
    ...queue(job, 0),
    ...resyncs(job, period, 180, "stalewatch_sync_period_estimated"),
    ...steady({ job, controller: "orders", result: "success" }, { controller_runtime_reconcile_total: reconciles }),
    ...steady(
      { job, controller: "orders" },
      { controller_runtime_active_workers: active, controller_runtime_reconcile_time_seconds_sum: seconds },
    ),
  ];
}

function verdicts(series: readonly Series[]): Readonly<Record<string, unknown>> {
  return Object.fromEntries(rowsOf(table, series).map((row) => [row.Program, row.Verdict]));
}

function graph(title: string, series: readonly Series[]): number[][] {
  const queries = panelNamed("sync-period", title).targets.map(({ expr }) => filledIn(expr));
  return queryResults(queries, series, NOW).map((values) => values.toSorted((a, b) => a - b));
}

const loaded = (job: string, share: number, waitSeconds: number, period: number = 180): Series[] => [
  ...measured(job, period, 800, 4, 240 * share),
  ...steady({ job, name: "orders" }, { workqueue_queue_duration_seconds_sum: waitSeconds }),
];

describe.skipIf(promtoolMissing)("the dashboard Sync period", () => {
  it.each([
    ["the library", "stalewatch_sync_period"],
    ["go/stalewatch", "stalewatch_sync_period_estimated"],
  ])("puts a period of %s that is too short on top, with what to set", (_, prefix) => {
    const series = [
      ...queue("calm", 0),
      ...resyncs("calm", 600, 600, prefix),
      ...queue("hasty", 70),
      ...resyncs("hasty", 30, 180, prefix),
    ];
    const both = { Controller: "orders", "Work per resync": 25, Objects: 400, Workers: 4, Busy: 5 };
    const change = "Period too short: set as recommended";
    expect(rowsOf(table, series)).toEqual([
      { ...both, Program: "hasty", Verdict: change, Period: 30, Recommended: 180, Queued: 70 },
      { ...both, Program: "calm", Verdict: "Fine: keep the period", Period: 600, Recommended: 600, Queued: 0 },
    ]);
  });

  it("says about a period what tune says", () => {
    const answers = [0, 30, 39, 41, 600, 200_000].map((syncPeriodSeconds) => {
      const values = { objects: 400, reconcileSeconds: 0.25, workers: 4, resync: "spread", syncPeriodSeconds } as const;
      return recommend("orders", { inputs: inputsFrom("controller", values), missing: [] });
    });
    const series = answers.flatMap(({ syncPeriodSeconds: period, recommendedSeconds }) => {
      return [...queue(`${period}`, 0), ...resyncs(`${period}`, period ?? 0, recommendedSeconds ?? undefined)];
    });
    const shown = verdicts(series);
    expect(
      answers.map(({ syncPeriodSeconds, decision, limit }) => [decision, limit, shown[`${syncPeriodSeconds}`]]),
    ).toEqual([
      ["change", null, "Resyncs too rare: set as recommended"],
      ["change", "period", "Period too short: set as recommended"],
      ["change", "period", "Period too short: set as recommended"],
      ["change", null, "Wasteful period: set as recommended"],
      ["keep", null, "Fine: keep the period"],
      ["change", null, "Resyncs too rare: set as recommended"],
    ]);
  });

  it("names what limits a queue, also without Stalewatch's libraries", () => {
    const limiter = (job: string, seconds: number): Series[] =>
      steady({ job }, { rest_client_rate_limiter_duration_seconds_sum: seconds });
    const results = (job: string, errors: number): Series[] => [
      ...steady({ job, controller: "orders", result: "error" }, { controller_runtime_reconcile_total: errors }),
      ...steady({ job, controller: "orders", result: "success" }, { controller_runtime_reconcile_total: 100 - errors }),
    ];
    const skips = (job: string, state: string): Series[] => [
      ...steady({ job, controller: "orders" }, { stale_sync_skips_total: 5 }),
      ...steady({ job, state }, { stalewatch_own_cache_state: 1 }),
    ];
    const KEEPS_UP = "Keeps up. The period is not rated";
    expect(
      verdicts([
        ...[queue("idle", 0), limiter("idle", 270), results("idle", 19), skips("idle", "ok")].flat(),
        ...[queue("full", 270), limiter("full", 57)].flat(),
        ...[queue("limited", 270), limiter("limited", 63)].flat(),
        ...[
          queue("rejected", 270),
          steady({ job: "rejected", code: "429" }, { rest_client_requests_total: 90 }),
        ].flat(),
        ...[queue("failing", 0), results("failing", 21)].flat(),
        ...[queue("stale", 0), skips("stale", "lagging")].flat(),
        ...[queue("unrated", 270), resyncs("unrated", 30)].flat(),
        ...queue("draining", 270, { workqueue_adds_total: 0 }),
        ...queue("young", 270).map((series) => ({ ...series, isScraped: (minute: number) => minute > NOW - 8 })),
        ...queue("hung", 0, { workqueue_longest_running_processor_seconds: 301 }),
      ]),
    ).toEqual({
      idle: KEEPS_UP,
      full: "Overloaded: tune says what to set",
      limited: "Rate-limited: raise QPS and burst",
      rejected: "Gets 429: check its priority level",
      failing: "Reconciles fail: fix the errors first",
      stale: "Stale cache: check its lag first",
      unrated: "Period too short, or too few workers",
      draining: "Works off a backlog",
      young: "Works off a backlog",
      hung: "A reconcile takes over 5 minutes",
    });
  });

  it("gives the controllers of a process one period, unless they have different ones", () => {
    const series = [
      ...["longer", "limited", "own"].flatMap((job) => [...queue(job, 0), ...resyncs(job, 600, 600)]),
      ...neighbor("longer", 600, 900),
      ...neighbor("limited", 600, 300),
      ...neighbor("own", 60, 900),
    ];
    const rows = rowsOf(table, series).filter((row) => row.Controller === "orders");
    expect(Object.fromEntries(rows.map((row) => [row.Program, [row.Recommended, row.Verdict]]))).toEqual({
      longer: [900, "Shared period: set as recommended"],
      limited: [300, "Shared period: set as recommended"],
      own: [600, "Fine: keep the period"],
    });
  });

  it("withdraws advice that measurements contradict", () => {
    const rows = rowsOf(table, [
      ...measured("dropped", 30, 5, 0, 1),
      ...measured("arriving", 30, 800, 0, 1),
      ...measured("occupied", 30, 5, 4, 1),
      ...measured("busy", 60, 800, 4, 230),
      ...measured("polling", 180, 800, 4, 170),
      ...measured("safe", 180, 800, 4, 165),
    ]);
    expect(Object.fromEntries(rows.map((row) => [row.Program, [row.Recommended, row.Verdict]]))).toEqual({
      dropped: [undefined, "Keeps up. A predicate drops resyncs"],
      arriving: [180, "Period too short: set as recommended"],
      occupied: [180, "Period too short: set as recommended"],
      busy: [undefined, "Too busy: tune says what to set"],
      polling: [undefined, "Too busy: tune says what to set"],
      safe: [180, "Fine: keep the period"],
    });
  });

  it("tolerates the same load as tune", () => {
    expect(
      verdicts([
        ...loaded("near", 0.72, 10),
        ...loaded("waiting", 0.72, 400),
        ...loaded("over", 0.76, 10),
        ...loaded("hasty", 0.72, 10, 60),
      ]),
    ).toEqual({
      near: "Fine: keep the period",
      waiting: "Too busy: tune says what to set",
      over: "Too busy: tune says what to set",
      hasty: "Too busy: tune says what to set",
    });
  });

  it("names a crash loop and a stalled cache before their effects, and counts a worker that hangs", () => {
    const rows = rowsOf(table, [
      ...queue("crashing", 270),
      { metric: "process_start_time_seconds", labels: { job: "crashing" }, value: 0, samples: "0+60x20" },
      ...queue("stalled", 0),
      ...steady({ job: "stalled", controller: "orders", result: "error" }, { controller_runtime_reconcile_total: 50 }),
      ...steady({ job: "stalled", state: "stalled" }, { stalewatch_own_cache_state: 1 }),
      ...queue("hung", 0, {
        workqueue_work_duration_seconds_sum: 1,
        workqueue_longest_running_processor_seconds: 400,
        workqueue_unfinished_work_seconds: 400,
      }),
    ]);
    expect(rows).toMatchObject([
      { Program: "crashing", Verdict: "Keeps restarting: read its last log" },
      { Program: "hung", Busy: 1 },
      { Program: "stalled", Verdict: "Stale cache: check its lag first" },
    ]);
  });

  it("divides the work by cause only where a program exports that", () => {
    const waits = { workqueue_queue_duration_seconds_sum: 4_200, workqueue_queue_duration_seconds_count: 600 };
    const poll = { controller: "orders", interval: "Poll" };
    const work = { stalewatch_work_reconciles_total: 60, stalewatch_work_wait_seconds_total: 120 };
    const series = [
      ...queue("plain", 0, waits),
      ...steady(
        { job: "plain", controller: "orders", result: "requeue_after" },
        { controller_runtime_reconcile_total: 540 },
      ),
      ...queue("program", 0, waits),
      ...steady({ controller: "orders", cause: "change" }, { ...work, stalewatch_work_seconds_total: 60 }),
      ...steady({ ...poll, cause: "requeue" }, { ...work, stalewatch_work_seconds_total: 240 }),
      ...steady(poll, { requeue_delay_seconds_sum: 600, requeue_delay_seconds_count: 60 }),
      ...steady(poll, { requeue_lateness_seconds_sum: 180, requeue_lateness_seconds_count: 60 }),
    ];
    expect(rowsOf(panelNamed("sync-period", "Work by cause"), series)).toMatchObject([
      { Program: "plain", Cause: "all causes", Busy: 5, Reconciles: 600, "Late by": 7 },
      { Program: "program", Cause: "requeue Poll", Busy: 4, Reconciles: 60, Interval: 10, "Late by": 3 },
      { Program: "program", Cause: "change", Busy: 1, "Late by": 2 },
      { Program: "plain", Cause: "asked to requeue", Reconciles: 540 },
    ]);
    expect(graph("Wait of a change", series)).toEqual([[2, 7]]);
  });

  it("draws each controller against its own period", () => {
    const series = [...queue("hasty", 100), ...resyncs("hasty", 20), ...queue("calm", 0), ...resyncs("calm", 500)];
    expect(graph("Share of its own period", series)).toEqual([[1.25], [0.05], [0.5]]);
  });

  it("draws quiet controllers as one line, so that a healthy graph is not empty", () => {
    const series = ["a", "b"].flatMap((job) => queue(job, 0, { workqueue_work_duration_seconds_sum: 3 }));
    expect(graph("Queued objects", series)).toEqual([[], [0]]);
    expect(graph("Busy workers", series)).toEqual([[], [0.05]]);
  });

  it("keeps the line of a queue that has drained", () => {
    const labels = { job: "a", name: "orders" };
    const series = [
      { metric: "workqueue_depth", labels, value: 0, healthy: 90, from: NOW - 2 },
      ...steady(labels, { workqueue_adds_total: 1 }),
    ];
    expect(graph("Queued objects", series)).toEqual([[0], [0]]);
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
      "Queued objects": [[270], []],
      "Busy workers": [[5], []],
      "Time of the workers": [[0.1, 4.5, 4.8, 5]],
      "Failed requests": [[180]],
      "Errors and retries": [[60], []],
      "Triggers of reconciles": [[600], [], []],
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
    expect(graph("Time of the workers", series).flat()).toEqual([]);
  });
});
