import { describe, expect, it } from "vitest";
import { dashboardFiles } from "../../../src/monitor/mixin/index.ts";
import { OWN_CACHE_STATES, requeueDelaySeconds } from "../../../src/runtime/controller/metrics.ts";
import { panelsOf } from "./dashboard-panels.ts";
import { type Labels, labelledResults, type Series } from "./evaluate.ts";
import { filledIn } from "./promql.ts";
import { promtoolMissing } from "./promtool.ts";

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets: readonly { expr: string; legendFormat?: string }[];
}

const panels = Object.values(dashboardFiles()).flatMap((json) => panelsOf(JSON.parse(json) as { panels: Panel[] }));

/** Returns the lines that a panel shows in minute 20, as "LEGEND: VALUE". A table has its labels in place of a legend. */
function shown(title: string, series: readonly Series[], controller = ".*"): string[] {
  const { targets } = panels.find((panel) => panel.title === title) as Panel;
  const queries = targets.map(({ expr }) => filledIn(expr.replaceAll("$controller", controller)));
  return labelledResults(queries, series, 20).flatMap((results, index) =>
    results.map(({ labels, value }) => {
      const legend = targets[index]?.legendFormat?.replaceAll(
        /\{\{(\w+)\}\}/g,
        (_, name: string) => labels[name] ?? "",
      );
      const name = legend ?? ["target", "resource", "state"].map((label) => labels[label] ?? "").join(" ");
      const words = name.replaceAll(/ +/g, " ").trim();
      return words ? `${words}: ${value}` : String(value);
    }),
  );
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
    expect(shown("Deepest queue", depths)).toEqual(["889"]);
    expect(shown("Deepest queue", depths, "machine")).toEqual(["6"]);
    expect(shown("Queued objects", depths)).toEqual(["kcm deployment: 889", "runner machine: 6"]);
  });

  it("show the time in such a queue, and omit an idle one", () => {
    const series = [
      ...histogram("workqueue_queue_duration_seconds", deployments, [10, 100], [50]),
      ...histogram("workqueue_queue_duration_seconds", { ...MANAGER, name: "job" }, [10, 100], []),
    ];
    expect(shown("Time in the queue", series)).toEqual(["kcm deployment p99: 99.1", "kcm deployment p50: 55"]);
  });

  it("keep the sidecar's queues apart, also from a program in the same scrape job", () => {
    const series = [
      sidecar,
      steady("workqueue_depth", { ...OWN, name: "jobs", controller: "jobs" }, 500),
      steady("workqueue_depth", { ...OWN, instance: "e:8080", name: "orders", controller: "orders" }, 3),
    ];
    expect(shown("Deepest queue", series)).toEqual(["3"]);
    expect(shown("Queued objects (sidecar)", series)).toEqual(["stalewatch jobs: 500"]);
    expect(shown("Controllers", series)).toEqual(["3"]);
    expect(shown("Controllers (sidecar)", series)).toEqual(["500"]);
  });
});

describe.skipIf(promtoolMissing)("the panel Skipped reconciles", () => {
  const direct = [scraped("replicaset", 120), scraped("horizontal_pod_autoscaler", 30)];
  const ofSidecar = [sidecar, relayed("replicaset", 120), relayed("horizontal_pod_autoscaler", 30)];
  const lines = ["kcm horizontalpodautoscaler pods: 0.5", "kcm replicaset pods: 2"];

  it("shows the counters of Kubernetes without a sidecar", () => {
    expect(shown("Skipped reconciles", direct)).toEqual(lines);
  });

  it("shows them once with a sidecar", () => {
    expect(shown("Skipped reconciles", [...direct, ...ofSidecar])).toEqual(lines);
  });

  it("shows those that only the sidecar scrapes", () => {
    expect(shown("Skipped reconciles", ofSidecar)).toEqual(lines.map((line) => line.replace("kcm", "manager")));
  });

  it("shows the controller that the link of an alert selects", () => {
    const queues = ["replicaset", "horizontalpodautoscaler"].map((name) =>
      steady("workqueue_adds_total", { ...MANAGER, name }, 1),
    );
    expect(shown("Skipped reconciles", [...direct, ...queues], "replicaset")).toEqual(["kcm replicaset pods: 2"]);
  });

  it("shows the library and Cluster API", () => {
    const series = [
      steady("stale_sync_skips_total", RUNNER, 60),
      steady("capi_reconcile_stale_cache_skips_total", { job: "capi", controller: "set", cached_kind: "Machine" }, 6),
    ];
    expect(shown("Skipped reconciles", series)).toEqual(["runner machine jobs: 1", "capi set Machine: 0.1"]);
  });
});

it.skipIf(promtoolMissing)("the panel Requested delay shows a fixed interval as it is", () => {
  const series = Object.entries({ ActiveJobRequeue: 60, LagRequeue: 5 }).flatMap(([interval, seconds]) => {
    const labels = { job: "runner", controller: "machine", interval };
    return histogram("requeue_delay_seconds", labels, requeueDelaySeconds.buckets ?? [], [seconds, seconds]);
  });
  expect(shown("Requested delay", series)).toEqual([
    "runner machine ActiveJobRequeue mean: 60",
    "runner machine LagRequeue mean: 5",
  ]);
});

describe.skipIf(promtoolMissing)("the waits of controller-runtime's reads", () => {
  it.each([[[0.005, 1, 10]], [["0.005", "1.0", "10.0"]]])("show beyond the last of the buckets %j", (bounds) => {
    expect(shown("Wait for a stale cache", reads(45, bounds))).toEqual([
      "operator slow reads: 44.98",
      "operator mean of all reads: 9",
    ]);
  });

  it("show only as a mean while they are short", () => {
    expect(shown("Wait for a stale cache", reads(2))).toEqual(["operator mean of all reads: 0.4"]);
  });

  it("are no all-clear for its caches", () => {
    expect(shown("Stale caches", reads(45))).toEqual([]);
  });
});

describe.skipIf(promtoolMissing)("the state of a cache", () => {
  const lagging = [...own("lagging"), ...writes(40, 40)];

  it.each<[string, Series[], string[]]>([
    ["the sidecar says lagging", measured("kcm", "lagging", 12), ["kcm jobs lagging: 12"]],
    ["the sidecar says fresh", measured("kcm", "fresh", 12), []],
    ["the sidecar says rewind, which has no lag", measured("kcm", "rewind"), ["kcm jobs rewind: 0"]],
    ["the program says lagging", [...own("lagging"), ...writes(5, 45)], ["runner jobs lagging: 5"]],
    ["the program says stalled", [...own("stalled"), ...writes(900, 900)], ["runner jobs stalled: 900"]],
    ["the program says stalled, and has never written", own("stalled"), ["runner jobs stalled: 0"]],
    ["the program says never_synced", own("never_synced"), ["runner jobs never_synced: 0"]],
    ["the program says ok", own("ok"), []],
    ["the program says ok, and a key waits for a bookmark", [...own("ok"), ...writes(0, 0)], []],
    ["the library 0.5.0 has a late write", writes(31, 31), ["runner jobs lagging: 31"]],
    ["the library 0.5.0 has no late write", writes(30, 0), []],
    ["both report it", [...lagging, ...measured("other-name", "stalled", 44)], ["other-name jobs stalled: 44"]],
    [
      "a list has made a cache fresh whose watches are dead",
      [...own("stalled"), ...measured("runner", "fresh", 0)],
      ["runner jobs stalled: 0"],
    ],
    ["the sidecar cannot measure it", [...lagging, ...measured("runner", "unknown")], ["runner jobs lagging: 40"]],
    ["the sidecar measures another program", [...lagging, ...measured("kcm", "fresh", 0)], ["runner jobs lagging: 40"]],
  ])("when %s", (_name, series, rows) => {
    expect(shown("Caches that are stale now", series)).toEqual(rows);
    expect(shown("Stale caches", series)).toEqual([String(rows.length)]);
  });

  it("has the missing write as its lag, and the wait only if nothing better is exported", () => {
    expect(shown("Lag", writes(3, 0))).toEqual(["runner at least: 3"]);
    expect(shown("Lag", [waiting(55)])).toEqual(["runner at least: 55"]);
  });

  it.each(["Stale caches", "Caches that are stale now", "Lag"])("needs only short queries in the panel %s", (title) => {
    const { targets } = panels.find((panel) => panel.title === title) as Panel;
    expect(Math.max(...targets.map(({ expr }) => expr.length))).toBeLessThanOrEqual(1_000);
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
