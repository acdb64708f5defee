// The first table of the Controllers dashboard, with the alerts that the shipped rules raise.
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/monitor/mixin/index.ts";
import { NAMES } from "../../../src/monitor/mixin/rules/identity.ts";
import { INSTALLED } from "../../../src/monitor/mixin/rules/jobs.ts";
import { OWN_CACHE_STATES } from "../../../src/runtime/controller/metrics.ts";
import type { Labels, Series } from "./evaluate.ts";
import { promtoolMissing } from "./promtool.ts";
import { cases, seriesOf } from "./scenarios.ts";
import { NOW, panelNamed, rowsOf, type TableView } from "./table-rows.ts";

const TABLE = panelNamed("controllers", "Problems");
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

function stalledTarget(target: string): Series[] {
  return sidecar(
    fromMinute(12, "stalewatch_cache_state", { ...CACHE, target, state: "stalled" }, 1, 0),
    ageSince(10, "stalewatch_cache_lag_lower_bound_seconds", { ...CACHE, target }),
  );
}

function until(end: number, series: readonly Series[]): Series[] {
  return series.map((one) => ({ ...one, isScraped: (minute) => minute < end }));
}

function problems(series: readonly Series[], view: TableView = { rules }): string[] {
  return rowsOf(TABLE, series, view).map((cells) => {
    return ["Problem", "Alert", "Program", "Affects", "For"].flatMap((heading) => cells[heading] ?? []).join(" | ");
  });
}

function whyOf(series: readonly Series[]) {
  return rowsOf(TABLE, series, { rules }).map(({ Why }) => Why);
}

describe.skipIf(promtoolMissing)("the Problems table", { timeout: 60_000 }, () => {
  it.each(cases.filter(({ alert }) => !/Job|OldFindings|SeriesDropped/.test(alert)))("explains $alert", (one) => {
    const rows = rowsOf(TABLE, seriesOf(one), { rules: allRules, minute: one.minutes[0] });
    const firing = rows.filter((row) => row.Alert === "Firing");
    const inWords = expect.not.stringMatching(/^Stalewatch/);
    expect(firing).toMatchObject([{ Problem: inWords, Why: expect.stringContaining(" ") }]);
    expect(firing[0]?.For).toBeGreaterThanOrEqual(60);
  });

  it.each([
    ["keeps failing", 100, ["Gone | – | kube-system/manager | –"]],
    ["was removed", 5, []],
  ])("shows a client-go operator after over an hour only if its scrape %s", (_, scrapedUntil, expected) => {
    const dead = on({ namespace: "kube-system", job: "manager", instance: "m" }, [
      ...until(5, [steady("workqueue_adds_total", { name: "job" }, 20)]),
      ...until(scrapedUntil, [fromMinute(5, "up", {}, 0, 1)]),
    ]);
    expect(problems([...program(), ...dead], { rules, minute: 80 })).toEqual(expected);
  });

  it("is empty for a healthy program, unless the rules aren't loaded", () => {
    expect(problems(program())).toEqual([]);
    expect(problems(program(), {})).toEqual(["Rules not loaded | – | –"]);
    expect(problems([...program(), ...sidecar()])).toEqual([]);
    expect(problems([...program(), ...sidecar()], { rules: ruleFile({ controllerOnly: true }) })).toEqual([
      "Rules not loaded | – | –",
    ]);
  });

  it("names what it can't see", () => {
    expect(problems([])).toEqual(["No metrics | – | –"]);
    const plain = program().filter(({ metric }) => metric !== "stalewatch_own_cache_state");
    expect(problems(plain)).toEqual(["Lag unknown | – | prod/orders | –"]);
    const unmeasured = sidecar(
      steady("stalewatch_target_up", { target: "kcm" }, 1),
      steady("stalewatch_target_measurement_status", { target: "kcm" }, 0),
    );
    expect(problems([...plain, ...unmeasured])).toEqual(["Not measured | – | kcm | –"]);
  });

  it("shows an alert while it is pending", () => {
    expect(problems(staleBecause("lagging", "late"), { rules, minute: 14 })).toEqual([
      "Cache lagging | Pending | prod/orders | jobs | 120",
    ]);
  });

  it("gives a library's reason, and the age that the lag graph shows", () => {
    const series = staleBecause("stalled", "forbidden");
    const lag = on(ORDERS, [ageSince(10, "stalewatch_cache_missing_write_seconds", CACHE)]);
    expect(problems(series)).toEqual(["Cache stalled | Firing | prod/orders | jobs | 480"]);
    expect(rowsOf(TABLE, [...series, ...lag], { rules })).toMatchObject([
      { Why: expect.stringMatching(/^forbidden: .* list and watch/), For: 600 },
    ]);
  });

  it.each<[string, Series[]]>([
    ["a library", staleBecause("stalled", "silent")],
    [
      "the sidecar",
      [...program(), ...stalledTarget("kcm"), ...on(SIDECAR, [steady("stalewatch_target_up", { target: "kcm" }, 1)])],
    ],
  ])("says when %s no longer reports the cache of a firing alert", (_, series) => {
    const healed = series.map((one) => (one.from === 12 ? { ...one, until: 18 } : one));
    expect(whyOf(healed)).toEqual([expect.stringContaining("no longer being reported")]);
    expect(whyOf(series)).toEqual([expect.not.stringContaining("no longer being reported")]);
  });

  it("doesn't call a cache recovered if its library is too old to export a reason", () => {
    const old = program("stalled").filter(({ metric }) => metric !== "stalewatch_program_info");
    expect(rowsOf(TABLE, old, { rules })).toMatchObject([
      { Problem: "Cache stalled", Why: expect.not.stringContaining("no longer being reported") },
    ]);
  });

  it("has one row for a cache that both the sidecar and its program report", () => {
    const row = "Cache stalled | Firing | prod/orders | jobs";
    expect(problems([...program(), ...stalledTarget("orders")])).toEqual([`${row} | 600`]);
    expect(problems([...staleBecause("stalled", "silent"), ...stalledTarget("orders")])).toEqual([`${row} | 480`]);
    expect(problems([...staleBecause("stalled", "silent"), ...stalledTarget("billing")])).toHaveLength(2);
  });

  it("shows the message of a finding as it is", () => {
    const finding = { program: "backups", controller: "backup", check: "no-answer" };
    const message = "<b>$1</b> has no ready pod";
    const series = sidecar(
      fromMinute(15, "stalewatch_controller_finding_since_timestamp_seconds", { ...finding, severity: "warning" }, 300),
      fromMinute(15, "stalewatch_controller_finding_info", { ...finding, message }, 1),
    );
    expect(rowsOf(TABLE, [...program(), ...series], { rules })).toEqual([
      { Problem: "Not responding", Alert: "Firing", Program: "backups", Affects: "backup", Why: message, For: 900 },
    ]);
  });

  it("has one row per program, however it is scraped, and follows the selected namespace", () => {
    const staging = program("ok", "orders", { ...ORDERS, namespace: "staging", instance: "b" });
    const all = [
      ...staleBecause("stalled", "silent"),
      ...staging,
      ...program("ok", "billing", { ...ORDERS, instance: "c" }),
    ];
    const series = [...all, ...on({ job: "services" }, all), ...on({ prometheus_replica: "1" }, all)];
    expect(problems(series)).toEqual(["Cache stalled | Firing | prod/orders | jobs | 480"]);
    expect(problems(series, { rules, namespace: "staging" })).toEqual([]);
  });

  it("has one row if each Prometheus of a pair records the names of programs", () => {
    const name = steady(NAMES, { ...ORDERS, program: "orders", prometheus_replica: "1" }, 1);
    const alert = {
      alertname: "StalewatchWatchStalled",
      namespace: "prod",
      program: "orders",
      program_id: "prod/orders",
    };
    const recorded = [name, steady("ALERTS", { ...alert, alertstate: "firing" }, 1)];
    const series = [...staleBecause("stalled", "silent"), ...recorded, ...on({ prometheus_replica: "2" }, recorded)];
    expect(problems(series, {})).toEqual(["Cache stalled | Firing | prod/orders | jobs | 0"]);
  });

  it("shows a missing leader whichever namespace is selected", () => {
    const lease = { namespace: "kube-system", owner_name: "kube-scheduler", reason: "LeaseNotRenewed" };
    const expired = fromMinute(10, "stalewatch_stuck_since_timestamp_seconds", { ...lease, severity: "critical" }, 600);
    expect(problems([...program(), ...sidecar(expired)], { rules, namespace: "prod" })).toEqual([
      "No leader | Firing | kube-scheduler | 600",
    ]);
  });

  it("asks for the rules if those that are loaded are too old to name the programs", () => {
    const series = [...program(), ...sidecar(), steady(INSTALLED, {}, 1)];
    expect(problems(series, {})).toEqual(["Rules not loaded | – | –"]);
  });

  describe("a program that has vanished", () => {
    const other = program("ok", "billing", { ...ORDERS, job: "billing", instance: "b" });

    it.each([
      [19, NOW, []],
      [10, NOW, ["Gone | – | prod/orders | 660"]],
      [10, 68, ["Gone | – | prod/orders | 3540"]],
      [10, 75, []],
    ])("in minute %i, as of minute %i", (end, minute, expected) => {
      expect(problems([...until(end, program()), ...other], { rules, minute })).toEqual(expected);
    });

    it("is named after its scrape job if it exports no name", () => {
      const unnamed = program().filter(({ metric }) => metric !== "stalewatch_program_info");
      expect(problems([...until(10, unnamed), ...other])).toEqual(["Gone | – | prod/pods | 660"]);
    });

    it("isn't one that has a new pod or a new name", () => {
      expect(problems([...until(10, program()), ...program("ok", "orders", { ...ORDERS, instance: "b" })])).toEqual([]);
      const former = until(10, on(ORDERS, [steady("stalewatch_program_info", { program: "former" }, 1)]));
      expect(problems([...former, ...program()])).toEqual([]);
    });

    it("has only the row of its alert while its target is down", () => {
      const metrics = until(10, program().slice(1));
      const series = [fromMinute(10, "up", ORDERS, 0, 1), ...metrics, ...other];
      expect(problems(series)).toEqual([expect.stringMatching(/^Program down \| Pending \| prod\/orders/)]);
    });
  });
});
