import { describe, expect, it } from "vitest";
import { WORKERS } from "../../../src/monitor/mixin/definitions.ts";
import { dashboardFiles } from "../../../src/monitor/mixin/index.ts";
import { OWN_CACHE_STATES, requeueDelaySeconds } from "../../../src/runtime/controller/metrics.ts";
import { panelsOf } from "./dashboard-panels.ts";
import { type Labels, labelledResults, type Series } from "./evaluate.ts";
import { filledIn } from "./promql.ts";
import { promtoolMissing } from "./promtool.ts";
import { panelNamed, rowsOf } from "./table-rows.ts";

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets: readonly { expr: string; legendFormat?: string }[];
}

const panels = panelsOf(JSON.parse(dashboardFiles()["stalewatch-controllers.json"] ?? "") as { panels: Panel[] });

/** Gives each process that exports metrics a work queue, by which the dashboards know a controller. */
function withQueues(series: readonly Series[]): Series[] {
  const processes = series
    .filter(({ metric }) => metric !== "up")
    .map(({ labels: { namespace, job, instance } }) => JSON.stringify({ namespace, job, instance }));
  const queues = Array.from(new Set(processes), (labels) =>
    steady("workqueue_adds_total", JSON.parse(labels) as Labels, 0),
  );
  return [...series, ...queues];
}

/** Returns the lines that a graph or a stat shows in minute 20, as "LEGEND: VALUE". */
function shown(title: string, series: readonly Series[], controller = ".*"): string[] {
  const { targets } = panels.find((panel) => panel.title === title) as Panel;
  const queries = targets.map(({ expr }) => filledIn(expr.replaceAll("$controller", controller)));
  return labelledResults(queries, withQueues(series), 20).flatMap((results, index) =>
    results.map(({ labels, value }) => {
      const { legendFormat = "" } = targets[index] ?? {};
      const legend = legendFormat.replaceAll(/\{\{(\w+)\}\}/g, (_, name: string) => labels[name] ?? "");
      const words = legend.replaceAll(/ +/g, " ").trim();
      return words ? `${words}: ${value}` : String(value);
    }),
  );
}

function table(title: string, series: readonly Series[]): ReturnType<typeof rowsOf> {
  return rowsOf(panelNamed("controllers", title), series);
}

/** Returns the rows of the table of problems, as "PROBLEM | PROGRAM | PART | SECONDS". */
function problems(series: readonly Series[]): string[] {
  return table("Problems", series).map((row) => {
    const cells = ["Problem", "Program", "Namespace", "Cache or controller", "For at least"].map(
      (heading) => row[heading],
    );
    return cells.filter((cell) => cell !== undefined).join(" | ");
  });
}

function withoutLastCell(rows: readonly string[]): string[] {
  return rows.map((row) => row.slice(0, row.lastIndexOf(" | "))).toSorted();
}

/** The value of a counter is per minute. */
function steady(metric: string, labels: Labels, value: number): Series {
  return { metric, labels, value, healthy: value };
}

/** A classic histogram that observes these values each minute. */
function histogram(
  name: string,
  labels: Labels,
  bounds: readonly (number | string)[],
  values: readonly number[],
): Series[] {
  const sum = values.reduce((total, value) => total + value, 0);
  return [
    steady(`${name}_sum`, labels, sum),
    steady(`${name}_count`, labels, values.length),
    ...[...bounds, "+Inf"].map((le) => {
      const count = values.filter((value) => le === "+Inf" || value <= Number(le)).length;
      return steady(`${name}_bucket`, { ...labels, le: String(le) }, count);
    }),
  ];
}

const MANAGER = { job: "kcm", instance: "a:10257" };
const RUNNER = { job: "runner", instance: "b:8080", controller: "machine", group: "batch", resource: "jobs" };
const OWN = { job: "stalewatch", instance: "c:8080" };
const sidecar = steady("stalewatch_check_threshold_seconds", { ...OWN, check: "job-failed" }, 0);

function measured(target: string, state: string, seconds?: number): Series[] {
  const labels = { ...OWN, target, group: "batch", resource: "jobs" };
  return [
    sidecar,
    steady("stalewatch_cache_state", { ...labels, state }, 1),
    ...(seconds === undefined ? [] : [steady("stalewatch_cache_lag_lower_bound_seconds", labels, seconds)]),
  ];
}

function scraped(name: string, perMinute: number): Series {
  return steady(`${name}_controller_stale_sync_skips_total`, { ...MANAGER, resource: "pods" }, perMinute);
}

function relayed(controller: string, perMinute: number): Series {
  const labels = { ...OWN, target: "manager", controller, resource: "pods" };
  return steady("stalewatch_target_stale_sync_skips_total", labels, perMinute);
}

function queue(job: string): Series {
  return steady("workqueue_adds_total", { job, instance: "b:8080", name: "machine" }, 1);
}

function waiting(seconds: number): Series {
  return steady("stalewatch_longest_stale_sync_wait_seconds", RUNNER, seconds);
}

const WRITTEN = {
  job: "runner",
  instance: "b:8080",
  name: "stalewatch",
  group: "batch",
  version: "v1",
  resource: "jobs",
};

/** The state that a program exports for its cache. */
function own(current: string): Series[] {
  return OWN_CACHE_STATES.map((state) => {
    return steady("stalewatch_own_cache_state", { ...WRITTEN, state }, state === current ? 1 : 0);
  });
}

/** What the writes of a program show about its cache, while a key has waited for 55 s. */
function writes(missing: number, late: number): Series[] {
  return [
    waiting(55),
    steady("stalewatch_cache_missing_write_seconds", WRITTEN, missing),
    steady("stalewatch_cache_late_write_seconds", WRITTEN, late),
  ];
}

function reads(seconds: number, bounds: readonly (number | string)[] = [0.005, 1, 10]): Series[] {
  const name = "controller_runtime_client_consistency_wait_duration_seconds";
  const labels = { job: "operator", instance: "d:8080", operation: "list", result: "success" };
  return histogram(name, labels, bounds, [seconds, seconds, ...Array.from({ length: 8 }, () => 0)]);
}

describe.skipIf(promtoolMissing)("the panels of queues", () => {
  const deployments = { ...MANAGER, name: "deployment" };
  const depths = [
    steady("workqueue_depth", deployments, 889),
    steady("workqueue_depth", { ...MANAGER, name: "job" }, 0),
    steady("workqueue_depth", { job: "runner", name: "machine", controller: "machine" }, 6),
  ];

  it("show the depth of a queue without the label controller", () => {
    expect(shown("Deepest queue", depths)).toEqual(["889"]);
    expect(shown("Deepest queue", depths, "machine")).toEqual(["6"]);
    expect(shown("Queued objects", depths)).toEqual(["deployment kcm: 889", "job kcm: 0", "machine runner: 6"]);
  });

  it("show the time in such a queue, and omit an idle one", () => {
    const series = [
      ...histogram("workqueue_queue_duration_seconds", deployments, [10, 100], [50]),
      ...histogram("workqueue_queue_duration_seconds", { ...MANAGER, name: "job" }, [10, 100], []),
    ];
    expect(shown("Time in the queue", series)).toEqual(["deployment mean kcm: 50"]);
    expect(shown("Lag, at least", series)).toEqual([]);
    expect(shown("Lag, at least", [...series, waiting(0)])).toEqual(["runner: 0"]);
  });

  it("keep the sidecar's queues apart, also from a program in the same scrape job", () => {
    const series = [
      sidecar,
      steady("workqueue_depth", { ...OWN, name: "jobs", controller: "jobs" }, 500),
      steady("workqueue_depth", { ...OWN, instance: "e:8080", name: "orders", controller: "orders" }, 3),
    ];
    expect(shown("Deepest queue", series)).toEqual(["3"]);
    expect(table("Queues (sidecar)", series)).toEqual([{ Queue: "jobs", Queued: 500 }]);
    expect(rowsOf(panelNamed("sync-period", "Controllers"), withQueues(series))).toMatchObject([{ Queued: 3 }]);
  });
});

describe.skipIf(promtoolMissing)("the panel Skipped reconciles", () => {
  const direct = [scraped("replicaset", 120), scraped("horizontal_pod_autoscaler", 30)];
  const ofSidecar = [sidecar, relayed("replicaset", 120), relayed("horizontal_pod_autoscaler", 30)];
  const lines = ["horizontalpodautoscaler pods kcm: 30", "replicaset pods kcm: 120"];

  it("shows the counters of Kubernetes without a sidecar", () => {
    expect(shown("Skipped reconciles", direct)).toEqual(lines);
  });

  it("shows them once with a sidecar", () => {
    expect(shown("Skipped reconciles", [...direct, ...ofSidecar])).toEqual(lines);
  });

  it("shows them once after a failed scrape", () => {
    const name = steady("stalewatch_program_info", { job: "runner", instance: "b:8080", program: "runner" }, 1);
    const missed = [name, steady("stale_sync_skips_total", RUNNER, 60)].map((series) => {
      return { ...series, isScraped: (minute: number) => minute < 20 };
    });
    expect(shown("Skipped reconciles", [...missed, sidecar, relayed("machine", 60)])).toEqual([
      expect.stringMatching(/^machine jobs runner: /),
    ]);
  });

  it("shows those that only the sidecar scrapes", () => {
    expect(shown("Skipped reconciles", ofSidecar)).toEqual([
      "horizontal_pod_autoscaler pods manager: 30",
      "replicaset pods manager: 120",
    ]);
  });

  it("shows the controller that the link of an alert selects", () => {
    const queues = ["replicaset", "horizontalpodautoscaler"].map((name) =>
      steady("workqueue_adds_total", { ...MANAGER, name }, 1),
    );
    expect(shown("Skipped reconciles", [...direct, ...queues], "replicaset")).toEqual(["replicaset pods kcm: 120"]);
  });

  it("shows the library and Cluster API", () => {
    const series = [
      steady("stale_sync_skips_total", RUNNER, 60),
      steady("capi_reconcile_stale_cache_skips_total", { job: "capi", controller: "set", cached_kind: "Machine" }, 6),
    ];
    expect(shown("Skipped reconciles", series)).toEqual(["machine jobs runner: 60", "set Machine capi: 6"]);
  });
});

it.skipIf(promtoolMissing)("the panel Intervals shows a fixed delay as it is", () => {
  const series = Object.entries({ ActiveJobRequeue: 60, LagRequeue: 5 }).flatMap(([interval, seconds]) => {
    const labels = { job: "runner", controller: "machine", interval };
    return histogram("requeue_delay_seconds", labels, requeueDelaySeconds.buckets ?? [], [seconds, seconds]);
  });
  expect(table("Intervals", withQueues(series))).toMatchObject([
    { Controller: "machine", Interval: "ActiveJobRequeue", "Mean requested": 60 },
    { Controller: "machine", Interval: "LagRequeue", "Mean requested": 5 },
  ]);
});

describe.skipIf(promtoolMissing)("the waits of controller-runtime's reads", () => {
  it.each([[[0.005, 1, 10]], [["0.005", "1.0", "10.0"]]])("show beyond the last of the buckets %j", (bounds) => {
    expect(shown("Wait for a stale cache", reads(45, bounds))).toEqual([
      "mean of all reads operator: 9",
      "slow reads operator: 44.98",
    ]);
  });

  it("show only as a mean while they are short", () => {
    expect(shown("Wait for a stale cache", reads(2))).toEqual(["mean of all reads operator: 0.4"]);
  });

  it("are not an all-clear for its caches", () => {
    expect(shown("Stale caches", reads(45))).toEqual([]);
  });
});

describe.skipIf(promtoolMissing)("the state of a cache", () => {
  const lagging = [...own("lagging"), ...writes(40, 40)];

  it.each<[string, Series[], string[]]>([
    ["the sidecar says lagging", measured("kcm", "lagging", 12), ["Cache lagging | kcm | jobs | 12"]],
    ["the sidecar says fresh", measured("kcm", "fresh", 12), []],
    ["the sidecar says rewind, which has no lag", measured("kcm", "rewind"), ["Cache rewound | kcm | jobs | –"]],
    ["the program says lagging", [...own("lagging"), ...writes(5, 45)], ["Cache lagging | runner | jobs | 45"]],
    ["the program says stalled", [...own("stalled"), ...writes(900, 900)], ["Cache stalled | runner | jobs | 900"]],
    ["the program says stalled, and has never written", own("stalled"), ["Cache stalled | runner | jobs | –"]],
    ["the program says never_synced", own("never_synced"), ["Cache not synced | runner | jobs | –"]],
    ["the program says ok", own("ok"), []],
    ["the program says ok, and a key waits for a bookmark", [...own("ok"), ...writes(0, 0)], []],
    ["the library 0.5.0 has a late write", writes(31, 31), ["Cache lagging | runner | jobs | 31"]],
    ["the library 0.5.0 has no late write", writes(30, 0), []],
    [
      "the sidecar reports the same type under another name",
      [...lagging, ...measured("other-name", "stalled", 44)],
      ["Cache stalled | other-name | jobs | 44", "Cache lagging | runner | jobs | 40"],
    ],
    [
      "a list has made a cache fresh whose watches are dead",
      [...own("stalled"), ...measured("runner", "fresh", 0)],
      ["Cache stalled | runner | jobs | –"],
    ],
    [
      "the sidecar cannot measure it",
      [...lagging, ...measured("runner", "unknown")],
      ["Cache lagging | runner | jobs | 40"],
    ],
    [
      "the sidecar measures another program",
      [...lagging, ...measured("kcm", "fresh", 0)],
      ["Cache lagging | runner | jobs | 40"],
    ],
  ])("when %s", (_name, series, rows) => {
    const lags = table("All stale caches", series).map((row) =>
      [row.State, row.Program, row.Cache, row.Lag].join(" | "),
    );
    expect(lags).toEqual(rows);
    expect(withoutLastCell(problems([queue("runner"), ...series]))).toEqual(withoutLastCell(rows));
    expect(shown("Stale caches", series)).toEqual([String(rows.length)]);
  });

  it("has the missing write as its lag, and the wait only if nothing better is exported", () => {
    expect(shown("Lag, at least", writes(3, 0))).toEqual(["runner: 3"]);
    expect(shown("Lag, at least", [waiting(55)])).toEqual(["runner: 55"]);
  });

  it("is not an all-clear without a sidecar or waits", () => {
    expect(shown("Stale caches", [steady("workqueue_depth", { ...MANAGER, name: "job" }, 0)])).toEqual([]);
  });
});

describe.skipIf(promtoolMissing)("the panel Targets down", () => {
  const labels = { ...OWN, target: "kcm" };
  const up = (value: number): Series => steady("stalewatch_target_up", labels, value);
  const isMeasured = (value: number): Series => steady("stalewatch_target_measurement_status", labels, value);

  it.each<[string, string, Series[]]>([
    ["0", "is measured", [up(1), isMeasured(1)]],
    ["1", "is up, but not measured", [up(1), isMeasured(0)]],
    ["1", "is down", [up(0), isMeasured(0)]],
    ["0", "of an older sidecar is up", [up(1)]],
    ["1", "of an older sidecar is down", [up(0)]],
  ])("shows %s if a target %s", (count, _name, series) => {
    expect(shown("Targets down", [sidecar, ...series])).toEqual([count]);
  });
});

/** Has the value `healthy` until minute 10. */
function since10(metric: string, labels: Labels, healthy: number, value: number | undefined): Series {
  return { metric, labels, healthy, value, from: 10 };
}

describe.skipIf(promtoolMissing)("the counts at the top and the table of problems", () => {
  const PROGRAM = { job: "runner", instance: "b:8080" };
  const MACHINE = { ...PROGRAM, name: "machine", controller: "machine" };
  const running = (longest: number, depth: number, finished: number): Series[] => [
    ...own("ok"),
    queue("runner"),
    steady("workqueue_longest_running_processor_seconds", MACHINE, longest),
    since10("workqueue_depth", MACHINE, 0, depth),
    steady("workqueue_work_duration_seconds_count", MACHINE, finished),
  ];
  const withSidecar = [sidecar, steady("stalewatch_build_info", OWN, 1)];
  const healthy = running(1, 1, 60);
  const leader = (value: number): Series =>
    since10("leader_election_master_status", { ...PROGRAM, namespace: "ops", name: "lock" }, 1, value);
  const expired = steady(
    "stalewatch_stuck_since_timestamp_seconds",
    { ...OWN, namespace: "ops", name: "lock", reason: "LeaseNotRenewed" },
    300,
  );
  const finding = (check: string, severity: string): Series => {
    const labels = { ...OWN, program: "backups", controller: "backup", check, severity };
    return steady("stalewatch_controller_finding_since_timestamp_seconds", labels, 300);
  };
  const results = (errors: number): Series[] => [
    since10("controller_runtime_reconcile_total", { ...PROGRAM, controller: "machine", result: "error" }, 0, errors),
    steady("controller_runtime_reconcile_total", { ...PROGRAM, controller: "machine", result: "success" }, 10),
  ];
  const alert = (alertname: string, alertstate: string): Series[] => [
    steady("ALERTS", { job: "runner", program: "runner", alertname, alertstate }, 1),
    steady("ALERTS_FOR_STATE", { job: "runner", program: "runner", alertname }, 300),
  ];
  const target = (metric: string, value: number): Series => since10(metric, { ...OWN, target: "kcm" }, 1, value);

  it.each<[name: string, series: Series[], rows: string[], stopped: number, leaders?: number]>([
    ["all is well", [...healthy, leader(1), steady("up", PROGRAM, 1)], [], 0, 0],
    ["the only worker hangs", running(400, 1, 0), ["Stopped | runner | machine | 400"], 1],
    ["other workers go on", running(400, 1, 60), ["Reconcile hangs | runner | machine | 400"], 0],
    ["a reconcile is long, and nothing waits", running(200, 0, 0), [], 0],
    ["the queue has a backlog", running(1, 21, 60), ["Queue backlog | runner | machine | 615"], 0],
    ["the queue is nearly as long", running(1, 20, 60), [], 0],
    ["most reconciles fail", [...healthy, ...results(11)], ["Reconciles fail | runner | machine | –"], 0],
    ["fewer reconciles fail", [...healthy, ...results(9)], [], 0],
    [
      "the program is down",
      [...healthy, since10("up", PROGRAM, 1, 0), since10(WORKERS, PROGRAM, 1, undefined)],
      ["Program down | runner | –"],
      1,
    ],
    ["another program is down", [...healthy, since10("up", { job: "web" }, 1, 0)], [], 0],
    ["no replica leads", [...healthy, leader(0)], ["No leader | runner | ops | 615"], 0, 1],
    ["the sidecar sees that too", [...healthy, leader(0), sidecar, expired], ["No leader | lock | ops | 900"], 0, 1],
    [
      "a controller does not answer",
      [...withSidecar, finding("no-answer", "warning")],
      ["No answer | backups | backup | 900"],
      1,
      0,
    ],
    ["that is only information", [...withSidecar, finding("no-answer", "info")], [], 0, 0],
    [
      "a controller writes in a loop",
      [...withSidecar, finding("write-loop", "warning")],
      ["Write loop | backups | backup | 900"],
      0,
      0,
    ],
    ["an alert fires", [...healthy, ...alert("StalewatchWatchFailing", "firing")], ["Watch fails | runner | 900"], 0],
    ["an alert is pending", [...healthy, ...alert("StalewatchWatchFailing", "pending")], [], 0],
    [
      "an alert repeats a stalled cache",
      [...healthy.slice(OWN_CACHE_STATES.length), ...own("stalled"), ...alert("StalewatchWatchStalled", "firing")],
      ["Cache stalled | runner | jobs | 1215"],
      0,
    ],
    [
      "the API server does not answer",
      [...withSidecar, steady("stalewatch_api_server_unreachable_seconds", OWN, 70)],
      ["API server down | 70"],
      0,
      0,
    ],
    [
      "a target is down",
      [...withSidecar, target("stalewatch_target_up", 0), target("stalewatch_target_measurement_status", 0)],
      ["Target down | kcm | 615"],
      0,
      0,
    ],
    [
      "a target is not measured",
      [...withSidecar, target("stalewatch_target_up", 1), target("stalewatch_target_measurement_status", 0)],
      ["Not measured | kcm | 615"],
      0,
      0,
    ],
    ["nothing measures the caches", healthy.slice(OWN_CACHE_STATES.length), ["Lag unknown | runner | –"], 0],
  ])("agree when %s", (_name, series, rows, stopped, leaders) => {
    expect(problems(series)).toEqual(rows);
    expect(shown("Stopped controllers", series)).toEqual([String(stopped)]);
    expect(shown("Missing leaders", series)).toEqual(leaders === undefined ? [] : [String(leaders)]);
  });

  it("list one of the caches of a program that have the same problem", () => {
    const pods = measured("kcm", "stalled", 200).slice(1);
    const series = [
      ...measured("kcm", "stalled", 300),
      ...pods.map((one) => ({ ...one, labels: { ...one.labels, group: "", resource: "pods" } })),
      ...measured("runner", "lagging", 40).slice(1),
      queue("runner"),
    ];
    expect(table("Problems", series).map((row) => row.Program)).toEqual(["runner", "kcm"]);
    expect(table("All stale caches", series).map((row) => row.Lag)).toEqual([300, 200, 40]);
  });

  it("give no all-clear without metrics, or after the sidecar has fallen silent", () => {
    const silent = [...healthy, leader(1), { ...sidecar, value: undefined, from: 10 }];
    expect(problems([])).toEqual(["No metrics | –"]);
    expect(problems(silent)).toEqual(["Sidecar silent | 660"]);
    for (const title of ["Stale caches", "Stopped controllers", "Missing leaders"])
      expect(shown(title, silent)).toEqual([]);
  });

  it.each([
    ["stalled", "forbidden", "StalewatchWatchStalled", /^forbidden: .* list and watch/],
    ["never_synced", "unreachable", "StalewatchWatchStalled", /^unreachable: .* NetworkPolicies/],
    ["lagging", "late", "StalewatchWatchLagging", /^late: /],
  ])("have one row for a cache that is %s, with the reason %s", (state, reason, name, why) => {
    const info = steady("stalewatch_own_cache_stale_info", { ...WRITTEN, state, reason }, 1);
    const series = [queue("runner"), ...own(state), ...writes(95, 40), info, ...alert(name, "firing")];
    expect(table("Problems", series)).toMatchObject([{ Why: expect.stringMatching(why) }]);
    expect(problems(series)).toEqual([expect.stringContaining("runner | jobs | 1215")]);
  });

  it("show the message of a finding as it is, and else the words for the problem", () => {
    const labels = { ...OWN, controller: "backup", check: "no-answer", message: "<b>$1</b> has no ready pod" };
    const series = [...withSidecar, finding("no-answer", "critical"), ...own("stalled")];
    expect(table("Problems", [...series, steady("stalewatch_controller_finding_info", labels, 1)])).toMatchObject([
      { Why: expect.stringMatching(/^Its watch is dead/) },
      { Why: labels.message },
    ]);
  });
});

it.skipIf(promtoolMissing)("shows only the renewals that have found missed changes", () => {
  const renewals = ["quiet", "missed_changes"].map((result) => {
    return steady("stalewatch_watch_renewals_total", { job: "runner", resource: "jobs", result }, 6);
  });
  expect(shown("Failed watches and requests", renewals)).toEqual(["jobs frozen, renewed runner: 6"]);
});

describe.skipIf(promtoolMissing)("the graphs of the first screen", () => {
  // 60 more in each minute.
  const version = { ...steady("store_resource_version", WRITTEN, 0), samples: "100+60x20" };
  const head = steady("stalewatch_head_resource_version", { ...OWN, group: "batch", resource: "jobs" }, 1_500);
  const retries = steady("workqueue_retries_total", { job: "runner", name: "machine" }, 60);
  const fired = steady(
    "requeues_total",
    { job: "runner", controller: "machine", interval: "Poll", outcome: "fired" },
    30,
  );

  it("show the increase of a version, and with the sidecar its distance from the head", () => {
    expect(shown("Progress of cache versions", [version])).toEqual(["jobs runner: 60"]);
    expect(shown("Progress of cache versions", [version, head])).toEqual(["jobs runner: 60"]);
    expect(shown("Versions behind the head", [version, head])).toEqual(["jobs runner: 200"]);
  });

  it("show requeues by interval, and not the retries of queues", () => {
    expect(shown("Requeues by interval", [retries, fired])).toEqual(["Poll machine runner: 30"]);
    expect(shown("Requeues by interval", [retries])).toEqual([]);
  });

  it("show a steady lag in full, whenever it is scraped, and a stall between two steps", () => {
    expect(shown("Lag, at least", writes(12, 45))).toEqual(["runner: 45"]);
    const stall = { ...since10("stalewatch_cache_missing_write_seconds", WRITTEN, 0, 400), until: 18 };
    expect(shown("Lag, at least", [stall])).toEqual(["runner: 400"]);
  });

  it("show a wait that has not ended", () => {
    expect(shown("Wait for a stale cache", [waiting(600)])).toEqual(["machine jobs running runner: 600"]);
  });

  it("call the sidecar by that name", () => {
    expect(shown("Lag, at least", measured("self", "lagging", 45))).toEqual(["sidecar: 45"]);
  });
});
