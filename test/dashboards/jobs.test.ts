import { describe, expect, it } from "vitest";
import { dashboardFiles } from "../../src/dashboards/index.ts";
import { type Labels, queryResults, type Series } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { NOW, panelNamed, rowsOf } from "./table-rows.ts";

function steady(name: string, labels: Labels, value: number): Series {
  return {
    metric: `stalewatch_${name}`,
    labels: { job: "stalewatch", instance: "a", ...labels },
    value,
    healthy: value,
  };
}

const SIDECAR = steady("check_threshold_seconds", { check: "job-failed" }, 0);

function ago(seconds: number): number {
  return NOW * 60 - seconds;
}

/** Returns the series about one Job. Only a root cause gets an alert. */
function finding(state: "stuck" | "failed", name: string, age: number, message: string, more: Labels = {}): Series[] {
  const check = state === "failed" ? "job-failed" : "image-pull";
  const { severity = "warning", caused_by = "", ...own } = more;
  const labels = { check, namespace: "shop", owner_kind: "Job", owner_name: name, resource: "jobs", name, ...own };
  const since = steady(`${state}_since_timestamp_seconds`, { ...labels, severity, caused_by }, ago(age));
  if (caused_by !== "") return [since];
  const alert = { ...labels, alert: state === "failed" ? "StalewatchJobFailed" : "StalewatchJobStuck" };
  const texts = message === "" ? [] : [steady("finding_alert_info", { ...alert, message }, 1)];
  return [since, steady("finding_alert_since_timestamp_seconds", { ...alert, severity }, ago(age)), ...texts];
}

function cronJob(name: string, state: string, failures: number): Series[] {
  const labels = { namespace: "shop", name };
  return [
    steady("cronjob_state_info", { ...labels, state }, 1),
    steady("cronjob_consecutive_failed_runs", labels, failures),
    steady("cronjob_missed_runs", labels, 0),
    steady("cronjob_last_success_timestamp_seconds", labels, ago(600)),
    steady("cronjob_next_run_timestamp_seconds", labels, ago(-45)),
  ];
}

describe.skipIf(promtoolMissing)('the table "Stuck or failed"', () => {
  const table = panelNamed("jobs", "Stuck or failed");
  const job = { Namespace: "shop", Kind: "Job" };

  it("has the worst first, each with its reason and age, and no effects", () => {
    const series = [
      SIDECAR,
      ...finding("failed", "migrate", 900, "OOMKilled"),
      ...finding("stuck", "export", 300, "no image"),
      ...finding("stuck", "import", 60, "no webhook", { severity: "critical" }),
      ...finding("stuck", "report", 600, "", { caused_by: "image-pull" }),
      ...finding("stuck", "terse", 100, ""),
    ];
    expect(rowsOf(table, series)).toEqual([
      { Severity: "Critical", State: "Stuck", ...job, Name: "import", For: 60, Reason: "no webhook" },
      { Severity: "Warning", State: "Stuck", ...job, Name: "export", For: 300, Reason: "no image" },
      { Severity: "Warning", State: "Stuck", ...job, Name: "terse", For: 100 },
      { Severity: "Warning", State: "Failed", ...job, Name: "migrate", For: 900, Reason: "OOMKilled" },
    ]);
  });

  it("shows another fault next to 200 Jobs with one reason, and lists all in the folded row", () => {
    const many = Array.from({ length: 200 }, (_, at) =>
      finding("stuck", `export-${at}`, 300 + at, "no image", { namespace: `team-${at % 5}` }),
    );
    const series = [SIDECAR, ...many.flat(), ...finding("failed", "migrate", 60, "OOMKilled")];
    expect(rowsOf(table, series).map((row) => [row.Name, row["Same reason"]])).toEqual([
      ["export-199", 200],
      ["migrate", undefined],
    ]);
    expect(rowsOf(panelNamed("jobs", "Everything that is stuck or failed"), series)).toHaveLength(201);
  });

  it.each([
    [3, 3],
    [4, 1],
  ])("shows %i Jobs with one reason in %i rows", (jobs, rows) => {
    const series = Array.from({ length: jobs }, (_, at) => finding("failed", `export-${at}`, 300, "OOMKilled"));
    expect(rowsOf(table, series.flat()).map((row) => row["Same reason"])).toEqual(Array(rows).fill(jobs));
  });

  it.each([
    ["a sidecar that sees nothing wrong", [SIDECAR], ["Healthy"]],
    ["no sidecar", [], []],
    ["a sidecar without an API server", [SIDECAR, steady("api_server_unreachable_seconds", {}, 90)], ["Not known"]],
    [
      "a sidecar with a stalled cache",
      [SIDECAR, steady("cache_state", { target: "self", resource: "jobs", state: "stalled" }, 1)],
      ["Not known"],
    ],
    [
      "another program with a stalled cache",
      [SIDECAR, steady("cache_state", { target: "billing", resource: "jobs", state: "stalled" }, 1)],
      ["Healthy"],
    ],
  ])("with %s", (_, series, severities) => {
    expect(rowsOf(table, series).map((row) => row.Severity)).toEqual(severities);
  });

  it("has a row for each workload with an alert, and none for a failure that raises none", () => {
    const alert = (work_name: string, check: string, alertName: string, covered_by = ""): Series[] => {
      const labels = {
        alert: alertName,
        check,
        namespace: "shop",
        owner_kind: "Job",
        owner_name: "maintain-*",
        work_name,
      };
      return [
        steady("finding_alert_since_timestamp_seconds", { ...labels, severity: "warning", covered_by }, ago(300)),
        steady("finding_alert_info", { ...labels, message: `about ${work_name}` }, 1),
      ];
    };
    const quiet = [
      SIDECAR,
      steady("installed_timestamp_seconds", {}, 0),
      ...finding("failed", "sync", 60, "Error").slice(0, 1),
    ];
    const alerts = [
      ...alert("wiki", "job-failed", "StalewatchJobFailed"),
      ...alert("mail", "image-pull", "StalewatchJobStuck"),
      ...alert("mail", "job-failed", "StalewatchJobFailed", "StalewatchJobStuck"),
    ];
    expect(rowsOf(table, quiet).map((row) => row.Severity)).toEqual(["Healthy"]);
    expect(rowsOf(table, [...quiet, ...alerts]).map((row) => [row.State, row.Work, row.Reason])).toEqual([
      ["Stuck", "mail", "about mail"],
      ["Failed", "wiki", "about wiki"],
    ]);
  });

  it("does not call a namespace healthy whose Jobs are stuck because of another one", () => {
    const series = [
      SIDECAR,
      ...finding("stuck", "scheduler", 600, "not renewed", { namespace: "kube-system", check: "stale-lock" }),
      ...finding("stuck", "export", 300, "", { caused_by: "stale-lock" }),
    ];
    expect(rowsOf(table, series, { namespace: "shop" })).toEqual([
      { Severity: "Warning", For: "–", Reason: expect.stringContaining("Select all namespaces") },
    ]);
  });

  it.each([
    ["is pending", finding("stuck", "run", 90, "", { severity: "info" }).slice(0, 1)],
    ["is pending in another one", finding("stuck", "run", 90, "", { namespace: "ops", severity: "info" }).slice(0, 1)],
    ["differs from the problem there", finding("stuck", "run", 900, "", { namespace: "ops", check: "unschedulable" })],
    ["has no alert yet", finding("stuck", "run", 900, "").slice(0, 1)],
  ])("does not blame another namespace if the cause %s", (_, cause) => {
    const series = [SIDECAR, ...cause, ...finding("stuck", "backup", 60, "", { caused_by: "image-pull" })];
    expect(rowsOf(table, series, { namespace: "shop" })).toEqual([
      { Severity: "Warning", For: "–", Reason: expect.stringContaining("stalewatch jobs --all") },
    ]);
  });
});

describe.skipIf(promtoolMissing)("the dashboard Jobs", () => {
  it("shows the last result, the streak and the next run of each CronJob, the failing one first", () => {
    const both = { Namespace: "shop", Missed: 0, "Succeeded ago": 600, "Next run in": 45 };
    const series = [...cronJob("backup", "succeeded", 0), ...cronJob("report", "failed", 3)];
    expect(rowsOf(panelNamed("jobs", "CronJobs"), series)).toEqual([
      { ...both, Name: "report", State: "Failing", "Last result": "Failed 3 in a row" },
      { ...both, Name: "backup", State: "Scheduled", "Last result": "Succeeded" },
    ]);
  });

  it("shows the share of failed runs of frequent work", () => {
    const labels = { namespace: "shop", owner_kind: "CronJob", owner_name: "sync" };
    const series = ["a", "b"].flatMap((instance) => [
      steady("workload_recent_runs", { ...labels, instance, result: "failed" }, 5),
      steady("workload_recent_runs", { ...labels, instance, result: "succeeded" }, 15),
    ]);
    expect(rowsOf(panelNamed("jobs", "Failed runs of frequent work"), series)).toEqual([
      { Namespace: "shop", Kind: "CronJob", Name: "sync", Share: 0.25, Failed: 5, Runs: 20 },
    ]);
  });

  it("counts the Jobs that run and finish once, although two sidecars see them", () => {
    const series = ["a", "b"].flatMap((instance) => [
      steady("running_jobs", { instance, namespace: "shop" }, 4),
      steady("finished_jobs_total", { instance, namespace: "shop", result: "succeeded" }, 3),
      steady("finished_jobs_total", { instance, namespace: "shop", result: "failed" }, 1),
    ]);
    const targets = ["Unfinished", "Succeeded", "Running and finished Jobs"].flatMap((title) => {
      return panelNamed("jobs", title).targets.map(({ expr }) => filledIn(expr));
    });
    expect(queryResults(targets, series, 70)).toEqual([[4], [180], [3], [1], [4]]);
  });
});

it("selects the counts of Jobs with the selector of the sidecar", () => {
  const json = dashboardFiles({ selector: "own='1'", controllerSelector: "other='1'" })["stalewatch-jobs.json"] ?? "";
  expect(json).toMatch(/"name": "sidecars",\s+"query": "own=/);
  expect(json).toMatch(/stalewatch_running_jobs\{[^}]*\$\{sidecars:raw/);
  expect(json).toMatch(/stalewatch_finished_jobs_total\{[^}]*\$\{sidecars:raw/);
});
