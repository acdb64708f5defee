// The first table of the Controllers dashboard, with and without the shipped rules.
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../src/alerting/index.ts";
import { adviceFor } from "../../src/alerting/stale-reasons.ts";
import { OWN_CACHE_STATES } from "../../src/library/controller/metrics.ts";
import { labelledResults, type Labels, type Series } from "../alerting/evaluate.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { cases, seriesOf } from "../alerting/scenarios.ts";
import { NOW, panelNamed, rowsOf, type TableView } from "./table-rows.ts";

const TABLE = panelNamed("controllers", "Programs, worst first");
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

/** A healthy program without a scrape target, and so without `up`. */
function pushed(instance: string): Series[] {
  return program("ok", "orders", { ...ORDERS, instance }).slice(1);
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

function stalledTarget(target: string): Series[] {
  return sidecar(
    fromMinute(12, "stalewatch_cache_state", { ...CACHE, target, state: "stalled" }, 1, 0),
    ageSince(10, "stalewatch_cache_lag_lower_bound_seconds", { ...CACHE, target }),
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

function since(start: number, series: readonly Series[]): Series[] {
  return series.map((one) => ({ ...one, isScraped: (minute) => minute >= start }));
}

function withoutLease(series: readonly Series[]): Series[] {
  return series.filter(({ metric }) => metric !== "leader_election_master_status");
}

function standby(workload: string): Series[] {
  const target = { namespace: "prod", job: "pods", pod: `${workload}-6d8f7c9b5d-b9w7z`, instance: "standby" };
  return on(target, [steady("up", {}, 1), steady("leader_election_master_status", { name: workload }, 0)]);
}

function neverScraped(job: string): Series {
  return steady("up", { namespace: "prod", job, instance: job }, 0);
}

function expired(namespace: string, name: string): Series {
  const lease = { namespace, owner_name: name, reason: "LeaseNotRenewed", severity: "critical" };
  return fromMinute(10, "stalewatch_stuck_since_timestamp_seconds", lease, 600);
}

function errors(perMinute: number): Series {
  return steady("controller_runtime_reconcile_total", { controller: "order", result: "error" }, perMinute);
}

function alert(alertname: string, labels: Labels): Series {
  return steady("ALERTS", { alertname, alertstate: "firing", severity: "warning", ...labels }, 1);
}

/** No rules are loaded by default. */
function statuses(series: readonly Series[], view: TableView = {}): string[] {
  return rowsOf(TABLE, series, { ...view, colored: "Status" }).map((cells) => {
    return ["Cluster", "Program", "Status"].flatMap((heading) => cells[heading] ?? []).join(" | ");
  });
}

const OK = "OK (green)";
const WHY = "Cause and next step";

describe.skipIf(promtoolMissing)("the table of programs", { timeout: 60_000 }, () => {
  it.each(cases.filter(({ alert: name }) => !/Job|OldFindings|SeriesDropped/.test(name)))("explains $alert", (one) => {
    const [first] = rowsOf(TABLE, seriesOf(one), { rules: allRules, minute: one.minutes[0], colored: "Status" });
    expect(first).toMatchObject({
      Status: expect.stringMatching(/^[^:]+ \((red|orange)\)$/),
      [WHY]: expect.stringMatching(/^[^|]+ [^|]+$/),
    });
  });

  it("shows what a healthy program exports, and leaves the rest blank", () => {
    const [row] = rowsOf(TABLE, plain("shop"));
    expect(row).toMatchObject({
      Program: "pods",
      Namespace: "prod",
      Status: "OK",
      Up: "leader",
      Queued: 0,
      Wait: 0.5,
      Errors: 0,
    });
    expect(Object.keys(row ?? {}).filter((heading) => /Cause|Cache|Lag|Skips/.test(heading))).toEqual([]);
  });

  it("has no rows if nothing is scraped, or only an API server", () => {
    expect(statuses([])).toEqual([]);
    expect(statuses([steady("workqueue_adds_total", { ...ORDERS, name: "autoregister" }, 1)])).toEqual([]);
  });

  it.each<[string, Series[], string]>([
    ["errors", [errors(5)], "Failing (orange)"],
    ["few errors", [errors(2)], OK],
    ["conflicts", [errors(5), steady("rest_client_requests_total", { code: "409", method: "PUT" }, 5)], OK],
    ["a backlog", [steady("workqueue_depth", QUEUE, 21)], "Queue backlog (orange)"],
    ["a recent burst", [fromMinute(15, "workqueue_depth", QUEUE, 900, 0)], OK],
    ["a stuck worker", [steady("workqueue_longest_running_processor_seconds", QUEUE, 901)], "Reconcile stuck (orange)"],
    ["a slow worker", [steady("workqueue_longest_running_processor_seconds", QUEUE, 900)], OK],
    [
      "no progress",
      [steady("workqueue_depth", QUEUE, 1), fromMinute(5, "workqueue_work_duration_seconds_count", QUEUE, 0, 20)],
      "Stopped (red)",
    ],
    ["nothing to do", [fromMinute(5, "workqueue_work_duration_seconds_count", QUEUE, 0, 20)], OK],
    [
      "a queue without workers",
      [steady("workqueue_depth", QUEUE, 1), steady("workqueue_work_duration_seconds_count", QUEUE, 0)],
      OK,
    ],
    [
      "two restarts",
      [{ ...steady("process_start_time_seconds", {}, 0), samples: "0x10 660x7 1140x1" }],
      "Crash loop (red)",
    ],
    ["one restart", [{ ...steady("process_start_time_seconds", {}, 0), samples: "0x18 1140x1" }], OK],
  ])("judges %s without any rules", (_, more, status) => {
    expect(statuses(plain("shop", {}, ...more))).toEqual([`pods | ${status}`]);
  });

  it("names programs as the alerts do", () => {
    const series = [
      ...plain("source", {}, errors(20)),
      ...plain("helm", {}, errors(20)),
      ...plain("alone", { job: "metrics" }, errors(20)),
      ...plain("named", { job: "other" }, errors(20), steady("stalewatch_program_info", { program: "exported" }, 1)),
    ];
    const [alerts = []] = labelledResults(['ALERTS{alertname="StalewatchReconcileErrors"}'], series, NOW, rules);
    const names = rowsOf(TABLE, series).map(({ Program }) => String(Program));
    expect(names.toSorted()).toEqual(["exported", "helm", "metrics", "source"]);
    expect(new Set(alerts.map(({ labels }) => labels["program"]))).toEqual(new Set(names));
    expect(rowsOf(TABLE, series, { rules })).toHaveLength(4);
  });

  it("has one row per program and cluster, however it is scraped, and doubles no number", () => {
    const all = plain("shop", {}, steady("workqueue_depth", QUEUE, 7));
    const twice = [...all, ...on({ job: "services" }, all), ...on({ prometheus_replica: "1" }, all)];
    const series = [...on({ cluster: "a" }, twice), ...on({ cluster: "b" }, dead(10, all))];
    expect(rowsOf(TABLE, series)).toMatchObject([
      { Cluster: "b", Status: "Down" },
      { Cluster: "a", Queued: 7 },
    ]);
  });

  it("sorts critical problems before warnings, and counts both", () => {
    const series = [...plain("a"), ...plain("b", {}, errors(20)), ...dead(10, plain("c")), ...until(10, plain("d"))];
    expect(statuses(series)).toEqual(["c | Down (red)", "b | Failing (orange)", "d | Gone (blue)", `a | ${OK}`]);
    expect(rowsOf(panelNamed("controllers", "Programs"), series)).toHaveLength(4);
    expect(rowsOf(panelNamed("controllers", "With a problem"), series)).toHaveLength(2);
  });

  it("doesn't take a standby without a lease metric for a backlog", () => {
    const idle = on({ namespace: "prod", job: "pods", pod: "shop-6d8f7c9b5d-b9w7z", instance: "standby" }, [
      steady("workqueue_adds_total", QUEUE, 0),
      steady("workqueue_depth", QUEUE, 300),
      steady("workqueue_work_duration_seconds_count", QUEUE, 0),
    ]);
    expect(statuses([...withoutLease(plain("shop")), ...idle])).toEqual([`pods | ${OK}`]);
  });

  describe("over time", () => {
    const successor = (workload: string): Series[] =>
      plain(workload, { pod: `${workload}-5c7b9d8f6c-m8n2p`, instance: "new" });

    it.each<[string, Series[], number, string[]]>([
      ["a lost scrape", dead(20, plain("shop")), NOW, ["pods | Interrupted (yellow)"]],
      [
        "a program that died hours ago",
        [...dead(10, plain("shop")), ...plain("helm")],
        200,
        ["shop | Down (red)", `helm | ${OK}`],
      ],
      ["a rollout", [...until(18, plain("shop")), ...successor("shop")], NOW, [`pods | ${OK}`]],
      [
        "a rollout to a pod that never starts",
        [
          ...until(10, plain("shop", {}, steady("stalewatch_program_info", { program: "orders" }, 1))),
          ...dead(0, successor("shop")).slice(0, 1),
        ],
        NOW,
        ["orders | Down (red)"],
      ],
      [
        "a new pod with its first list in its queue",
        since(19, plain("shop", {}, steady("workqueue_depth", QUEUE, 900))),
        NOW,
        [`pods | ${OK}`],
      ],
      [
        "a new pod in a slow reconcile",
        since(
          18,
          plain("shop", {}, steady("workqueue_depth", QUEUE, 3), {
            ...steady("workqueue_work_duration_seconds_count", QUEUE, 0),
            samples: "_x18 1x2",
          }),
        ),
        NOW,
        [`pods | ${OK}`],
      ],
      ["a standby", [...plain("shop"), ...standby("shop")], NOW, [`pods | ${OK}`]],
      ["a failover", [...until(18, plain("shop")), ...standby("shop")], NOW, ["pods | Interrupted (yellow)"]],
      [
        "a standby that never takes over",
        [...until(10, plain("shop")), ...standby("shop")],
        NOW,
        ["pods | No leader (red)"],
      ],
      ["scaling to zero", until(10, plain("shop")), 60, ["pods | Gone (blue)"]],
      ["scaling to zero over an hour ago", until(10, plain("shop")), 75, []],
    ])("shows %s", (_, series, minute, expected) => {
      expect(statuses(series, { minute })).toEqual(expected);
    });
  });

  // promtool breaks a tie by the order in which series first appear, so the test tries both orders.
  it.each([true, false])("tells a pod from an earlier one with its address", (appearsFirst) => {
    const isCurrent = (minute: number): boolean => minute > 5 || (appearsFirst && minute === 0);
    const current = [...plain("helm", { instance: "b" }, errors(20)), ...plain("source", { instance: "a" })];
    const earlier = plain("source", { instance: "b" });
    const series = [
      ...current.map((one) => ({ ...one, isScraped: isCurrent })),
      ...earlier.map((one) => ({ ...one, isScraped: (minute: number) => minute > 0 && minute < 5 })),
    ];
    expect(statuses(series)).toEqual(["helm | Failing (orange)", `source | ${OK}`]);
  });

  it("shows a target that has never responded if it sounds like a controller, or if no controller is visible", () => {
    expect(statuses([neverScraped("orders")])).toEqual(["orders | Not scraped (orange)"]);
    expect(statuses([neverScraped("orders"), ...plain("shop")])).toEqual([`pods | ${OK}`]);
    expect(statuses([neverScraped("db-operator"), ...plain("shop")])).toEqual([
      "db-operator | Not scraped (orange)",
      `pods | ${OK}`,
    ]);
  });

  describe("with a library", () => {
    it.each([{}, { rules }])("gives the cache, the reason and the lag", (view) => {
      const lag = on(ORDERS, [
        ageSince(10, "stalewatch_cache_missing_write_seconds", CACHE),
        steady("stalewatch_cache_late_write_seconds", CACHE, 0),
      ]);
      const skips = on(ORDERS, [steady("stale_sync_skips_total", { controller: "order", resource: "jobs" }, 6)]);
      expect(rowsOf(TABLE, [...staleBecause("stalled", "forbidden"), ...lag, ...skips], view)).toMatchObject([
        {
          Program: "orders",
          Status: "Cache stalled",
          [WHY]: `jobs cache: ${adviceFor("forbidden")}`,
          Cache: "stalled",
          Lag: 600,
          Skips: 6,
        },
      ]);
    });

    it("shows a stale cache with a reason that it does not know", () => {
      expect(rowsOf(TABLE, staleBecause("stalled", "novel"))).toMatchObject([{ [WHY]: "jobs cache: novel" }]);
    });

    it.each(["former", "previous"])("shows a process that was called %s under its new name", (name) => {
      const former = until(10, on(ORDERS, [steady("stalewatch_program_info", { program: name }, 1)]));
      expect(statuses([...former, ...staleBecause("stalled", "silent")])).toEqual(["orders | Cache stalled (red)"]);
    });

    it("follows a program that pushes its metrics from one instance to the next", () => {
      expect(statuses([...until(10, pushed("a")), ...since(11, pushed("b"))], { rules })).toEqual([`orders | ${OK}`]);
      expect(statuses(until(5, pushed("a")), { rules })).toEqual(["orders | Unavailable (red)"]);
    });

    it("no longer calls a cache stalled while its alert outlasts the problem", () => {
      const healed = staleBecause("stalled", "silent").map((one) => (one.from === 12 ? { ...one, until: 18 } : one));
      expect(rowsOf(TABLE, healed, { rules })).toMatchObject([{ Status: "Cache alert", Cache: "ok" }]);
    });
  });

  describe("with the sidecar", () => {
    const finding = { program: "backups", controller: "backup", check: "no-answer" };
    const message = "<b>$1</b> has no ready pod";
    const unanswered = (severity: string): Series[] =>
      sidecar(
        fromMinute(15, "stalewatch_controller_finding_since_timestamp_seconds", { ...finding, severity }, 300),
        fromMinute(15, "stalewatch_controller_finding_info", { ...finding, message }, 1),
      );

    it.each([{}, { rules }])("adds a measurement to the row of the program with that name", (view) => {
      expect(rowsOf(TABLE, [...program(), ...stalledTarget("orders")], view)).toMatchObject([
        { Program: "orders", Namespace: "prod", Status: "Cache stalled", Cache: "stalled", Lag: 600 },
      ]);
      expect(statuses([...program(), ...stalledTarget("kcm")], view)).toEqual([
        "kcm | Cache stalled (red)",
        `orders | ${OK}`,
      ]);
    });

    it("doesn't take the sidecar in an operator's pod for a replica of that operator", () => {
      const inPod = on({ namespace: "prod", pod: "shop-6d8f7c9b5d-x2k4q" }, [
        ...sidecar(steady("up", {}, 1), steady("workqueue_adds_total", { name: "jobs" }, 1)),
      ]);
      const operator = withoutLease(plain("shop"));
      expect(statuses([...operator, ...inPod])).toEqual([`pods | ${OK}`]);
      expect(statuses([...dead(10, operator), ...inPod])).toEqual(["pods | Down (red)"]);
      expect(statuses([...until(10, plain("shop")), ...standby("shop"), ...inPod])).toEqual(["pods | No leader (red)"]);
    });

    it.each([
      ["never_synced", []],
      ["rewind", []],
      ["stalled", ["Stalewatch | Cache stalled (red)"]],
    ])("agrees with the alerts about its own cache in the state %s", (state, expected) => {
      const own = sidecar(steady("stalewatch_cache_state", { ...CACHE, target: "self", state }, 1));
      expect(statuses(own, { rules })).toEqual(expected);
    });

    it("has one row for an API server whose watch cache lags", () => {
      const labels = { ...CACHE, target: "apiserver", name: "watch-cache", state: "lagging" };
      const lagging = sidecar(steady("stalewatch_cache_state", labels, 1));
      expect(statuses(lagging, { rules })).toEqual(["API server | Serves old data (red)"]);
    });

    it("doesn't say that a cache has recovered while its lag is critical", () => {
      const series = stalledTarget("kcm").map((one) => {
        return one.labels["state"] ? { ...one, labels: { ...one.labels, state: "lagging" } } : one;
      });
      expect(rowsOf(TABLE, series, { rules })).toMatchObject([
        { [WHY]: expect.stringContaining("is stale"), Cache: "lagging", Lag: 600 },
      ]);
    });

    it("blames neither of two programs with that name", () => {
      const staging = program("ok", "orders", { ...ORDERS, namespace: "staging" });
      const rows = rowsOf(TABLE, [...program(), ...staging, ...stalledTarget("orders")]);
      expect(rows.map(({ Namespace, Status }) => [Namespace, Status])).toEqual([
        [undefined, "Cache stalled"],
        ["prod", "OK"],
        ["staging", "OK"],
      ]);
    });

    it.each([
      ["warning", "orange"],
      ["critical", "red"],
    ])("shows the message of a %s finding as it is", (severity, color) => {
      expect(rowsOf(TABLE, unanswered(severity), { rules, colored: "Status" })).toMatchObject([
        { Program: "backups", Status: `Not responding (${color})`, [WHY]: message },
      ]);
    });

    it("lists what only the sidecar sees, but not the sidecar itself", () => {
      const series = sidecar(
        steady("workqueue_adds_total", { name: "jobs" }, 1),
        steady("stalewatch_cache_state", { ...CACHE, target: "self", state: "fresh" }, 1),
        steady("stalewatch_controller_status", { program: "backups", controller: "backup", status: "idle" }, 1),
        steady("stalewatch_target_measurement_status", { target: "kcm" }, 0),
      );
      expect(statuses(series)).toEqual(["kcm | Not measured (blue)", `backups | ${OK}`]);
    });
  });

  it.each([
    [{ severity: "critical" }, "red"],
    [{ severity: "warning" }, "orange"],
    [{ severity: "critical", alertstate: "pending" }, "yellow"],
  ])("colors an alert with %j %s", (labels, color) => {
    const lost = alert("StalewatchEventsLost", {
      namespace: "prod",
      program: "orders",
      program_id: "prod/orders",
      ...labels,
    });
    expect(statuses([...program(), lost])).toEqual([`orders | Events lost (${color})`]);
  });

  describe("the filters", () => {
    it.each([{}, { rules }])("hide every row except those about the whole cluster", (view) => {
      const series = [
        ...program(),
        ...plain("failing", { namespace: "staging" }, errors(20)),
        ...stalledTarget("kcm"),
        ...on(SIDECAR, [expired("kube-system", "kube-scheduler"), expired("backup", "backup")]),
      ];
      expect(statuses(series, { ...view, namespace: "prod" })).toEqual([
        "kube-scheduler | No leader (red)",
        `orders | ${OK}`,
      ]);
      const outage = sidecar(steady("stalewatch_api_server_unreachable_seconds", {}, 300));
      expect(statuses([...program(), ...outage], { ...view, namespace: "prod" })).toEqual([
        "API server | Unreachable (red)",
        `orders | ${OK}`,
      ]);
    });

    it("select one program of a shared job by the values of its link, and keep its name", () => {
      const series = [...plain("source"), ...plain("helm", {}, errors(20))];
      expect(rowsOf(TABLE, series)[1]).toMatchObject({ scope: "prod", job: "pods", pods: "source-.*" });
      expect(statuses(series, { rules, pod: "source-.*" })).toEqual([`source | ${OK}`]);
    });

    it("select the programs with a controller, as the link of an alert does", () => {
      const other = on(
        { name: "invoice", controller: "invoice" },
        program("ok", "billing", { ...ORDERS, instance: "b" }).slice(2, 4),
      );
      expect(statuses([...program(), ...other], { controller: "order" })).toEqual([`orders | ${OK}`]);
      const billing = { namespace: "prod", program: "billing", program_id: "prod/billing", controller: "invoice" };
      const name = steady("stalewatch_program_info", { ...ORDERS, instance: "b", program: "billing" }, 1);
      const alerting = [...program(), ...other, name, alert("StalewatchWorkerHung", billing)];
      expect(statuses(alerting, { controller: "order" })).toEqual([`orders | ${OK}`]);
    });
  });
});
