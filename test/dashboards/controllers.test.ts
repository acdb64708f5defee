import { describe, expect, it } from "vitest";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { OWN_CACHE_STATES, requeueDelaySeconds } from "../../src/library/controller/metrics.ts";
import { panelsOf, tidied } from "./dashboard-panels.ts";
import { type Labels, labelledResults, type Series } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { NAMING_RULES, panelNamed, rowsOf } from "./table-rows.ts";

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
  const graph = panels.find((panel) => panel.title === title) as Panel;
  const { targets } = graph;
  const queries = targets.map(({ expr }) => filledIn(expr.replaceAll("$controller", controller)));
  return labelledResults(queries, withQueues(series), 20, NAMING_RULES).flatMap((results, index) =>
    results.map(({ labels, value }) => {
      const { legendFormat = "" } = targets[index] ?? {};
      const legend = legendFormat.replaceAll(/\{\{(\w+)\}\}/g, (_, name: string) => labels[name] ?? "");
      const words = tidied(graph, legend);
      return words ? `${words}: ${value}` : String(value);
    }),
  );
}

function table(title: string, series: readonly Series[]): ReturnType<typeof rowsOf> {
  return rowsOf(panelNamed("controllers", title), series);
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
    expect(shown("Queued objects", depths, "machine")).toEqual(["runner: machine queue: 6"]);
    expect(shown("Queued objects", depths)).toEqual([
      "kcm: deployment queue: 889",
      "kcm: job queue: 0",
      "runner: machine queue: 6",
    ]);
  });

  it("name a line after its workload, or without the rules after its scrape job", () => {
    const target = { namespace: "shop", job: "kubernetes-pods", instance: "a", pod: "orders-0", name: "order" };
    const series = ["workqueue_depth", "workqueue_adds_total"].map((metric) => steady(metric, target, 6));
    const queries = panelNamed("controllers", "Queued objects").targets.map(({ expr }) => filledIn(expr));
    const names = [NAMING_RULES, { groups: [] }].map(
      (rules) => labelledResults(queries, series, 20, rules)[0]?.[0]?.labels["program"],
    );
    expect(names).toEqual(["orders", "kubernetes-pods"]);
  });

  it("show the time in such a queue, and omit an idle one", () => {
    const series = [
      ...histogram("workqueue_queue_duration_seconds", deployments, [10, 100], [50]),
      ...histogram("workqueue_queue_duration_seconds", { ...MANAGER, name: "job" }, [10, 100], []),
    ];
    expect(shown("Time in the queue", series)).toEqual(["kcm: deployment queue, mean: 50"]);
  });

  it("keep the sidecar's queues apart, also from a program in the same scrape job", () => {
    const series = [
      sidecar,
      steady("workqueue_depth", { ...OWN, name: "jobs", controller: "jobs" }, 500),
      steady("workqueue_depth", { ...OWN, instance: "e:8080", name: "orders", controller: "orders" }, 3),
    ];
    expect(shown("Queued objects", series)).toEqual(["stalewatch: orders queue: 3"]);
    expect(table("Queues (sidecar)", series)).toEqual([{ Queue: "jobs", Queued: 500 }]);
    const work = series.slice(1).map(({ labels }) => steady("workqueue_work_duration_seconds_count", labels, 6));
    const rows = rowsOf(panelNamed("sync-period", "Controllers"), withQueues([...series, ...work]));
    expect(rows).toMatchObject([{ Controller: "orders" }]);
  });
});

describe.skipIf(promtoolMissing)("the panel Skipped reconciles", () => {
  const direct = [scraped("replicaset", 120), scraped("horizontal_pod_autoscaler", 30)];
  const known = steady(
    "stalewatch_target_program_info",
    { ...OWN, target: "manager", program_id: "kube-system/kube-controller-manager" },
    1,
  );
  const ofSidecar = [sidecar, known, relayed("replicaset", 120), relayed("horizontal_pod_autoscaler", 30)];
  const lines = ["kcm: pods cache of horizontalpodautoscaler: 30", "kcm: pods cache of replicaset: 120"];

  it("shows the counters of Kubernetes without a sidecar", () => {
    expect(shown("Skipped reconciles", direct)).toEqual(lines);
  });

  it("shows them once with a sidecar", () => {
    expect(
      shown("Skipped reconciles", [
        ...direct,
        ...ofSidecar,
        steady("workqueue_adds_total", { ...MANAGER, name: "replicaset" }, 1),
      ]),
    ).toEqual(lines);
  });

  it("shows them once after a failed scrape", () => {
    const name = steady("stalewatch_program_info", { job: "runner", instance: "b:8080", program: "runner" }, 1);
    const missed = [name, steady("stale_sync_skips_total", RUNNER, 60)].map((series) => {
      return { ...series, isScraped: (minute: number) => minute < 20 };
    });
    expect(shown("Skipped reconciles", [...missed, sidecar, relayed("machine", 60)])).toEqual([
      expect.stringMatching(/^runner: jobs cache: /),
    ]);
  });

  it("shows those that only the sidecar scrapes", () => {
    expect(shown("Skipped reconciles", ofSidecar)).toEqual([
      "manager: pods cache of horizontal_pod_autoscaler: 30",
      "manager: pods cache of replicaset: 120",
    ]);
  });

  it("shows the controller that the link of an alert selects", () => {
    const queues = ["replicaset", "horizontalpodautoscaler"].map((name) =>
      steady("workqueue_adds_total", { ...MANAGER, name }, 1),
    );
    expect(shown("Skipped reconciles", [...direct, ...queues], "replicaset")).toEqual([
      "kcm: pods cache of replicaset: 120",
    ]);
  });

  it("shows the library and Cluster API", () => {
    const series = [
      steady("stale_sync_skips_total", RUNNER, 60),
      steady("capi_reconcile_stale_cache_skips_total", { job: "capi", controller: "set", cached_kind: "Machine" }, 6),
    ];
    expect(shown("Skipped reconciles", series)).toEqual(["runner: jobs cache: 60", "capi: Machine cache of set: 6"]);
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
      "operator: slow reads: 45",
      "operator: mean of all reads: 9",
    ]);
  });

  it("show only as a mean while they are short", () => {
    expect(shown("Wait for a stale cache", reads(2))).toEqual(["operator: mean of all reads: 0.4"]);
  });
});

describe.skipIf(promtoolMissing)("the state of a cache", () => {
  const lagging = [...own("lagging"), ...writes(40, 40)];

  it.each<[string, Series[], string[]]>([
    ["the sidecar says lagging", measured("kcm", "lagging", 12), ["Lagging | kcm | jobs | 12"]],
    ["the sidecar says fresh", measured("kcm", "fresh", 12), []],
    ["the sidecar says rewind, which has no lag", measured("kcm", "rewind"), ["Rewound | kcm | jobs | –"]],
    ["the program says lagging", [...own("lagging"), ...writes(5, 45)], ["Lagging | runner | jobs | 45"]],
    ["the program says stalled", [...own("stalled"), ...writes(900, 900)], ["Stalled | runner | jobs | 900"]],
    ["the program says stalled, and has never written", own("stalled"), ["Stalled | runner | jobs | –"]],
    ["the program says never_synced", own("never_synced"), ["Not synced | runner | jobs | –"]],
    ["the program says ok", own("ok"), []],
    ["the program says ok, and a key waits for a bookmark", [...own("ok"), ...writes(0, 0)], []],
    [
      "the sidecar reports the same type under another name",
      [...lagging, ...measured("other-name", "stalled", 44)],
      ["Stalled | other-name | jobs | 44", "Lagging | runner | jobs | 40"],
    ],
    [
      "a list has made a cache fresh whose watches are dead",
      [...own("stalled"), ...measured("runner", "fresh", 0)],
      ["Stalled | runner | jobs | –"],
    ],
    ["the sidecar cannot measure it", [...lagging, ...measured("runner", "unknown")], ["Lagging | runner | jobs | 40"]],
    [
      "the sidecar measures another program",
      [...lagging, ...measured("kcm", "fresh", 0)],
      ["Lagging | runner | jobs | 40"],
    ],
  ])("when %s", (_name, series, rows) => {
    const lags = table("All stale caches", series).map((row) =>
      [row.State, row.Program, row.Cache, row.Lag].join(" | "),
    );
    expect(lags).toEqual(rows);
  });
});

/** Has the value `healthy` until minute 10. */
function since10(metric: string, labels: Labels, healthy: number, value: number | undefined): Series {
  return { metric, labels, healthy, value, from: 10 };
}

it.skipIf(promtoolMissing)("shows only the renewals that have found missed changes", () => {
  const renewals = ["quiet", "missed_changes"].map((result) => {
    return steady("stalewatch_watch_renewals_total", { job: "runner", resource: "jobs", result }, 6);
  });
  expect(shown("Failed watches and requests", renewals)).toEqual(["runner: jobs cache, frozen watches: 6"]);
});

describe.skipIf(promtoolMissing)("the graphs about caches", () => {
  // 60 more in each minute.
  const version = { ...steady("store_resource_version", WRITTEN, 0), samples: "100+60x20" };
  const head = steady("stalewatch_head_resource_version", { ...OWN, group: "batch", resource: "jobs" }, 1_500);
  const retries = steady("workqueue_retries_total", { job: "runner", name: "machine" }, 60);
  const fired = steady(
    "requeues_total",
    { job: "runner", controller: "machine", interval: "Poll", outcome: "fired" },
    30,
  );

  it("show one line for a cache with both metric names, also when a scrape is lost", () => {
    const both = [version, { ...version, metric: "informer_store_resource_version" }];
    const lost = both.map((one) => ({ ...one, samples: "100+60x19 stale" }));
    expect(shown("Progress of cache versions", both)).toEqual(["runner: jobs cache: 60"]);
    expect(shown("Progress of cache versions", lost)).toEqual(["runner: jobs cache: 60"]);
  });

  it("show the increase of a version, and with the sidecar its distance from the head", () => {
    expect(shown("Progress of cache versions", [version])).toEqual(["runner: jobs cache: 60"]);
    expect(shown("Progress of cache versions", [version, head])).toEqual(["runner: jobs cache: 60"]);
    expect(shown("Versions behind the head", [version, head])).toEqual(["runner: jobs cache: 200"]);
  });

  it("show a process of which only the cache versions are kept", () => {
    const labels = { ...version.labels, job: "kcm", instance: "b" };
    const series = [...withQueues([version]), head, { ...version, metric: "informer_store_resource_version", labels }];
    const queries = panelNamed("controllers", "Versions behind the head").targets.map(({ expr }) => filledIn(expr));
    const lines = labelledResults(queries, series, 20, NAMING_RULES).flat();
    expect(lines.map((line) => line.labels["program"])).toEqual(["runner", "kcm"]);
  });

  it("show requeues by interval, and not the retries of queues", () => {
    expect(shown("Requeues by interval", [retries, fired])).toEqual(["runner: Poll interval, machine: 30"]);
    expect(shown("Requeues by interval", [retries])).toEqual([]);
  });

  it("show a steady lag in full, whenever it is scraped, and a stall between two steps", () => {
    expect(shown("Lag, at least", writes(12, 45))).toEqual(["runner: 0.75"]);
    const stall = { ...since10("stalewatch_cache_missing_write_seconds", WRITTEN, 0, 420), until: 18 };
    expect(shown("Lag, at least", [stall])).toEqual(["runner: 7"]);
  });

  it("show a wait that has not ended", () => {
    expect(shown("Wait for a stale cache", [waiting(600)])).toEqual([
      "runner: jobs cache of machine, still waiting: 600",
    ]);
  });

  it("call the sidecar by that name", () => {
    expect(shown("Lag, at least", measured("self", "lagging", 45))).toEqual(["sidecar: measured lag: 0.75"]);
  });
});

const readyTimes = (kind: string, seconds: readonly number[]): Series[] => {
  const labels = { ...OWN, resource: `${kind.toLowerCase()}s.example.com`, object_kind: kind };
  return histogram("stalewatch_object_time_to_ready_seconds", labels, [30, 60], seconds);
};

describe.skipIf(promtoolMissing)("the time until Ready", () => {
  it("has a line for each type with a recent measurement", () => {
    expect(shown("Time until Ready", [...readyTimes("Widget", [40, 50]), ...readyTimes("Gadget", [])])).toEqual([
      "Widget: 45",
    ]);
  });
});
