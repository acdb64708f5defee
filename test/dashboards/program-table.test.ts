// The counts and the tables of problems and programs on the Controllers dashboard.
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../src/alerting/index.ts";
import { OWN_CACHE_STATES } from "../../src/library/controller/metrics.ts";
import { labelledResults, type Labels, type Series } from "../alerting/evaluate.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { filledIn } from "../alerting/promql.ts";
import { cases, seriesOf } from "../alerting/scenarios.ts";
import { NOW, panelNamed, rowsOf, rowsOfAll, type TableView } from "./table-rows.ts";

const PROBLEMS = panelNamed("controllers", "Problems, worst first");
const PROGRAMS = panelNamed("controllers", "Programs");
const COUNTS = ["Programs with a problem", "Critical", "Objects failing", "Programs seen"];
const allRules = ruleFile();
/** Without StalewatchDown, which fires where there is no sidecar. */
const rules = ruleFile({ severities: [["StalewatchDown", "off"]] });

const ORDERS = { namespace: "prod", job: "pods", instance: "a" };
const QUEUE = { controller: "order", name: "order" };
const CACHE = { name: "orders", group: "batch", resource: "jobs" };
const SIDECAR = { job: "stalewatch", instance: "s" };

function steady(metric: string, labels: Labels, value: number): Series {
  return { metric, labels, value, healthy: value };
}

function fromMinute(from: number, metric: string, labels: Labels, value: number, healthy?: number): Series {
  return { metric, labels, value, healthy, from };
}

/** Counts the seconds since a minute. */
function ageSince(from: number, metric: string, labels: Labels): Series {
  const samples = Array.from({ length: NOW + 1 }, (_, minute) => 60 * Math.max(0, minute - from)).join(" ");
  return { metric, labels, value: 0, samples };
}

function on(target: Labels, series: readonly Series[]): Series[] {
  return series.map((one) => ({ ...one, labels: { ...one.labels, ...target } }));
}

/** A program whose cache has this state from minute 12 on. */
function program(state: string = "ok", name: string = "orders", target: Labels = ORDERS): Series[] {
  return on(target, [
    steady("up", {}, 1),
    steady("stalewatch_program_info", { program: name }, 1),
    steady("controller_runtime_max_concurrent_reconciles", { controller: "order" }, 1),
    steady("workqueue_adds_total", QUEUE, 20),
    ...OWN_CACHE_STATES.map((one) =>
      fromMinute(
        12,
        "stalewatch_own_cache_state",
        { ...CACHE, state: one },
        Number(one === state),
        Number(one === "ok"),
      ),
    ),
  ]);
}

function staleBecause(state: string, reason: string): Series[] {
  return [
    ...program(state),
    ...on(ORDERS, [fromMinute(12, "stalewatch_own_cache_stale_info", { ...CACHE, state, reason }, 1)]),
  ];
}

function sidecar(...more: readonly Series[]): Series[] {
  return on(SIDECAR, [steady("stalewatch_check_threshold_seconds", { check: "job-failed" }, 0), ...more]);
}

function stalledTarget(target: string, program_id?: string): Series[] {
  return sidecar(
    fromMinute(12, "stalewatch_cache_state", { ...CACHE, target, state: "stalled" }, 1, 0),
    ageSince(10, "stalewatch_cache_lag_lower_bound_seconds", { ...CACHE, target }),
    ...(program_id ? [steady("stalewatch_target_program_info", { target, program_id }, 1)] : []),
  );
}

function until(end: number, series: readonly Series[]): Series[] {
  return series.map((one) => ({ ...one, isScraped: (minute) => minute < end }));
}

/** A controller-runtime process without a library, in a pod of this Deployment. */
function plain(workload: string, target: Labels = {}, ...more: readonly Series[]): Series[] {
  const own = [
    steady("up", {}, 1),
    steady("leader_election_master_status", { name: workload }, 1),
    steady("controller_runtime_max_concurrent_reconciles", { controller: "order" }, 1),
    steady("controller_runtime_reconcile_total", { controller: "order", result: "success" }, 20),
    steady("controller_runtime_reconcile_total", { controller: "order", result: "error" }, 0),
    steady("workqueue_adds_total", QUEUE, 20),
    steady("workqueue_depth", QUEUE, 0),
    steady("workqueue_work_duration_seconds_count", QUEUE, 20),
    steady("workqueue_queue_duration_seconds_count", QUEUE, 20),
    steady("workqueue_queue_duration_seconds_sum", QUEUE, 10),
  ];
  const isReplaced = ({ metric, labels }: Series): boolean =>
    more.some((other) => other.metric === metric && other.labels["result"] === labels["result"]);
  const pod = `${workload}-6d8f7c9b5d-x2k4q`;
  return on({ namespace: "prod", job: "pods", pod, instance: workload, ...target }, [
    ...own.filter((one) => !isReplaced(one)),
    ...more,
  ]);
}

/** Its scrapes fail from this minute on. */
function dead(from: number, series: readonly Series[]): Series[] {
  return series.map((one) => ({ ...one, isLost: (minute) => minute >= from }));
}

function errors(perMinute: number): Series {
  return steady("controller_runtime_reconcile_total", { controller: "order", result: "error" }, perMinute);
}

function alert(alertname: string, labels: Labels): Series {
  return steady("ALERTS", { alertname, alertstate: "firing", severity: "warning", ...labels }, 1);
}

/** Joins both tables: each problem with its program's numbers, and then the other programs. */
function rows(series: readonly Series[], view: TableView = {}): ReturnType<typeof rowsOf> {
  const [problems = [], programs = []] = rowsOfAll([PROBLEMS, PROGRAMS], series, { rules, ...view });
  const named = problems
    .filter(({ Name }) => Name !== "All programs seen")
    .map(({ Name = "", ...cells }) => ({ ...cells, Program: Name }));
  const keyOf = (row: (typeof programs)[number]): string => `${row["Cluster"]} ${row["Program"]}`;
  return Array.from(Map.groupBy([...named, ...programs], keyOf).values(), (both) =>
    Object.assign({}, ...both.toReversed()),
  );
}

function counts(series: readonly Series[], namespace: string = ".*"): (number | undefined)[] {
  const queries = COUNTS.map((title) => panelNamed("controllers", title).targets[0]?.expr ?? "");
  const filtered = queries.map((expr) => filledIn(expr.replaceAll("$namespace", namespace)));
  return labelledResults(filtered, series, NOW, rules).map(([sample]) => sample?.value);
}

function statuses(series: readonly Series[], view: TableView = {}): string[] {
  return rows(series, { ...view, colored: "Status" }).map((cells) => {
    return ["Cluster", "Program", "Status"].flatMap((heading) => cells[heading] ?? []).join(" | ");
  });
}

/** What the sidecar exports about a program that it finds not responding. */
function finding(workload: string, severity: string, message: string, cause = ""): Series[] {
  const names = { program: workload, program_id: `prod/${workload}`, controller: "backup" };
  const labels = { ...names, check: "no-answer" };
  return sidecar(
    steady("stalewatch_controller_status", { ...names, status: "ok" }, 0),
    fromMinute(15, "stalewatch_controller_finding_since_timestamp_seconds", { ...labels, severity, cause }, 300),
    fromMinute(15, "stalewatch_controller_finding_info", { ...labels, message }, 1),
  );
}

const status = (series: readonly Series[]): unknown[] =>
  rowsOf(PROBLEMS, series, { rules }).map(({ Status }) => Status);

const exported = (name: string): Series => steady("stalewatch_program_info", { program: name }, 1);

describe.skipIf(promtoolMissing)("the table of programs", { timeout: 60_000 }, () => {
  it.each(cases.filter(({ alert: name }) => !/Job|OldFindings|SeriesDropped/.test(name)))("shows $alert", (one) => {
    const [first] = rows(seriesOf(one), { rules: allRules, minute: one.minutes[0], colored: "Status" });
    expect(first).toMatchObject({
      Program: expect.any(String),
      Cause: expect.not.stringMatching(/^Stalewatch|\$| {2}/),
      Status: expect.stringMatching(/^[^:]+ \((red|orange)\)$/),
    });
  });

  it("shows the numbers of a program without an alert, and claims nothing about it", () => {
    const restarted = { ...steady("process_start_time_seconds", {}, 0), samples: "0x10 660x9" };
    const [row = {}] = rows(plain("shop", {}, restarted, errors(1)));
    expect(row).toMatchObject({ Program: "shop", Namespace: "prod", Queued: 0, Wait: 0.5, Errors: 0.048, Restarts: 1 });
    expect(Object.keys(row).filter((heading) => /Status|Cause|Lag|Skips/.test(heading))).toEqual([]);
  });

  it("doesn't count the conflicts that a library reports as errors", () => {
    const { labels, ...failed } = errors(5);
    const conflicts = { ...failed, metric: "stalewatch_reconcile_conflicts_total", labels: { ...labels, result: "" } };
    expect(rows(plain("shop", {}, errors(5)))).toMatchObject([{ Errors: 0.2 }]);
    expect(rows(plain("shop", {}, errors(5), conflicts))).toMatchObject([{ Errors: 0 }]);
  });

  it("has no rows for the API server, a kubelet, or a dead target that was never an operator", () => {
    const queues = ["autoregister", "DynamicCABundle-client-ca"].map((name) => {
      return steady("workqueue_adds_total", { ...ORDERS, instance: name, name }, 1);
    });
    expect(statuses([...queues, steady("up", { ...ORDERS, job: "db-operator" }, 0)])).toEqual([]);
  });

  it("says that the recording rule is missing, and still shows the sidecar's findings", () => {
    const series = [...plain("shop"), ...finding("backups", "critical", "It has no ready pod")];
    expect(statuses(series, { rules: { groups: [] } })).toEqual([
      "backups | Not working (red)",
      "Stalewatch | No rules (blue)",
    ]);
  });

  it("follows the user's thresholds and severities", () => {
    const series = plain("shop", {}, steady("workqueue_longest_running_processor_seconds", QUEUE, 120));
    const own = ruleFile({
      controllerOnly: true,
      thresholds: [["StalewatchWorkerHung", 60]],
      severities: [["StalewatchWorkerHung", "critical"]],
    });
    expect(statuses(series)).toEqual(["shop"]);
    expect(rows(series, { rules: own, colored: "Status" })).toMatchObject([
      { Status: "Worker stuck (red)", Cause: "Controller order has a reconcile that doesn't end" },
    ]);
  });

  it("names programs as the alerts do", () => {
    const series = [
      ...plain("source", {}, errors(20)),
      ...plain("alone", { job: "metrics" }, errors(20)),
      ...plain("named", { job: "other" }, errors(20), exported("exported")),
    ];
    const [alerts = []] = labelledResults(['ALERTS{alertname="StalewatchReconcileErrors"}'], series, NOW, rules);
    const names = rows(series).map(({ Program }) => String(Program));
    expect(names.toSorted()).toEqual(["alone", "exported", "source"]);
    expect(new Set(alerts.map(({ labels }) => labels["program"]))).toEqual(new Set(names));
  });

  it("has one row per program and cluster, however it is scraped, and doubles no number", () => {
    const all = plain("shop", {}, steady("workqueue_depth", QUEUE, 7));
    const twice = [...all, ...on({ job: "services" }, all), ...on({ prometheus_replica: "1" }, all)];
    const series = [...on({ cluster: "a" }, twice), ...on({ cluster: "b" }, dead(5, all))];
    expect(rows(series)).toMatchObject([
      { Cluster: "b", Program: "shop", Status: "Down" },
      { Cluster: "a", Queued: 7 },
    ]);
  });

  it("says that all is well only if it has seen a program, and nothing is pending", () => {
    expect([status(plain("a")), status([]), status(plain("a", {}, errors(20)))]).toEqual([
      ["No problems"],
      [],
      ["Failing"],
    ]);
  });

  it("counts the problems that the filters select, and counts 0 only with data", () => {
    const none = undefined;
    const checked = sidecar(steady("stalewatch_object_failing_omitted_objects", {}, 0));
    const broken = [...plain("a"), ...dead(5, plain("c", { namespace: "other" })), ...until(5, plain("d")), ...checked];
    expect(counts([])).toEqual([none, none, none, none]);
    expect(counts(plain("a"))).toEqual([0, 0, none, 1]);
    expect(counts(broken)).toEqual([2, 1, 0, 3]);
    expect(counts(broken, "prod")).toEqual([1, 0, 0, 2]);
  });

  it("sorts the worst first", () => {
    const series = [...plain("a"), ...plain("b", {}, errors(20)), ...dead(5, plain("c")), ...until(5, plain("d"))];
    expect(statuses(series)).toEqual(["c | Down (red)", "d | Gone (orange)", "b | Failing (yellow)", "a"]);
  });

  it("keeps the exported name of a program that died hours ago", () => {
    expect(statuses(dead(10, plain("shop", {}, exported("orders"))), { minute: 200 })).toEqual(["orders | Down (red)"]);
  });

  it("gives the cache, the reason and the lag that a library reports", () => {
    const more = on(ORDERS, [
      ageSince(10, "stalewatch_cache_missing_write_seconds", CACHE),
      steady("stalewatch_cache_late_write_seconds", CACHE, 0),
      steady("stale_sync_skips_total", { controller: "order", resource: "jobs" }, 6),
    ]);
    expect(rows([...staleBecause("stalled", "forbidden"), ...more])).toMatchObject([
      { Program: "orders", Status: "Cache stalled", Cause: "jobs cache: forbidden", Lag: 600, Skips: 6 },
    ]);
  });

  it("has a row for a program that only has informers", () => {
    const informers = staleBecause("stalled", "silent").filter(({ metric }) => /^up$|own_cache/.test(metric));
    expect(rows(informers)).toMatchObject([{ Program: "pods", Status: "Cache stalled", Cause: "jobs cache: silent" }]);
  });

  describe("with the sidecar", () => {
    it("adds a measurement to the row of its program, or else to a row of its own", () => {
      expect(rows([...program(), ...stalledTarget("orders/a", "prod/orders")])).toMatchObject([
        { Program: "orders", Namespace: "prod", Status: "Cache stalled", Cause: "jobs cache: stalled", Lag: 600 },
      ]);
      expect(rows([...program(), ...stalledTarget("kcm")])).toMatchObject([
        { Program: "kcm", Status: "Cache stalled", Lag: 600 },
        { Program: "orders" },
      ]);
    });

    it.each([
      ["warning", "Down (red)"],
      ["critical", "Not working (red)"],
    ])("shows the cause from a %s finding as it is, in the one row of a dead program", (severity, Status) => {
      const message = "<b>$1</b> ran out of memory";
      const series = [...dead(5, plain("shop", {}, exported("orders"))), ...finding("shop", severity, message)];
      expect(rows(series, { colored: "Status" })).toMatchObject([{ Status, Cause: message }]);
    });

    it.each([
      ["empty-queue", "Cache stalled", "jobs cache: stalled"],
      ["not-running", "Not working", "Objects are waiting"],
    ])("with a stalled cache and a finding whose cause is %s shows %s", (cause, Status, Cause) => {
      const all = [...stalledTarget("shop", "prod/shop"), ...finding("shop", "critical", "Objects are waiting", cause)];
      const series = [...new Map(all.map((one) => [JSON.stringify([one.metric, one.labels]), one])).values()];
      expect(rows(series)).toMatchObject([{ Status, Cause }]);
    });

    it("names a stale cache instead of its symptom while the cache's alert is pending", () => {
      const target = { target: "shop", program_id: "prod/shop" };
      const series = [
        ...finding("shop", "critical", "Objects are waiting", "stale-cache"),
        steady("stalewatch_cache_state", { ...CACHE, ...target, state: "lagging" }, 1),
        alert("StalewatchCacheLagging", { ...target, alertstate: "pending" }),
      ];
      expect(rows(series, { rules: { groups: [] }, colored: "Status" })).toMatchObject([
        { Status: "Cache lagging (yellow)", Cause: "jobs cache: lagging" },
      ]);
    });

    it("shows only the cause from a message that has one", () => {
      const series = finding("shop", "critical", "Deployment prod/shop has no ready pod: it ran out of memory: 128Mi");
      expect(rows(series)).toMatchObject([{ Cause: "it ran out of memory: 128Mi" }]);
    });

    it("has one row for a program whose exported name the sidecar doesn't know", () => {
      const series = [...plain("shop", {}, exported("orders")), ...finding("shop", "warning", "Objects are waiting")];
      expect(statuses(series)).toEqual(["orders | Not working (orange)"]);
    });

    it("doesn't count the queues of a sidecar in an operator's pod", () => {
      const inPod = on(
        { namespace: "prod", pod: "shop-6d8f7c9b5d-x2k4q" },
        sidecar(...["workqueue_adds_total", "workqueue_depth"].map((metric) => steady(metric, { name: "jobs" }, 9))),
      );
      expect(rows([...plain("shop"), ...inPod])).toMatchObject([{ Program: "shop", Queued: 0 }]);
    });

    it("has one row for Stalewatch itself, and one for the API server", () => {
      const own = steady("stalewatch_cache_state", { ...CACHE, target: "self", state: "stalled" }, 1);
      const lag = steady("stalewatch_cache_lag_lower_bound_seconds", { ...CACHE, target: "self" }, 400);
      const down = steady("stalewatch_target_up", { target: "kcm" }, 0);
      expect(statuses(sidecar(own, lag, down))).toEqual(["Stalewatch | Cache stalled (red)"]);
      const labels = { ...CACHE, target: "apiserver", name: "watch-cache", state: "lagging" };
      expect(statuses(sidecar(steady("stalewatch_cache_state", labels, 1)))).toEqual([
        "API server | Stale cache (red)",
      ]);
    });
  });

  it.each([
    [{ severity: "critical" }, "red"],
    [{ severity: "warning" }, "orange"],
    [{ severity: "info" }, "blue"],
    [{ severity: "critical", alertstate: "pending" }, "yellow"],
  ])("colors an alert with %j %s", (labels, color) => {
    const ids = { namespace: "prod", program: "orders", program_id: "prod/orders" };
    const lost = alert("StalewatchEventsLost", { ...ids, ...labels });
    expect(statuses([...program(), lost])).toEqual([`orders | Events lost (${color})`]);
  });

  describe("the filters", () => {
    it("hide every row except those about the whole cluster", () => {
      const series = [
        ...program(),
        ...plain("failing", { namespace: "staging" }, errors(20)),
        alert("StalewatchLeaderMissing", { program_id: "kube-system/kube-scheduler" }),
        alert("StalewatchLeaderMissing", { program_id: "backup/backup" }),
        alert("StalewatchApiServerUnreachable", { severity: "critical" }),
      ];
      expect(statuses(series, { namespace: "prod" })).toEqual([
        "API server | Unreachable (red)",
        "kube-scheduler | No leader (orange)",
        "orders",
      ]);
    });

    it("select one program of a shared job by the values of its link", () => {
      const series = [...plain("source"), ...plain("helm", {}, errors(20))];
      expect(rows(series)[1]).toMatchObject({ scope: "prod", job: "pods", pods: "source-.*" });
      expect(statuses(series, { pod: "source-.*" })).toEqual(["source"]);
    });

    it("select the programs with a controller, as the link of an alert does", () => {
      const other = on({ name: "invoice", controller: "invoice" }, plain("billing", {}, errors(20)));
      expect(statuses([...program(), ...other], { controller: "order" })).toEqual(["orders"]);
    });
  });
});
