import { beforeAll, describe, expect, it } from "vitest";
import { alerts, ruleFile, type RuleSettings } from "../../../src/alerting/index.ts";
import { stuck, withMessage } from "../cases/jobs.ts";
import { withDecisions } from "../decided.ts";
import { datedAlerts, firedAlerts, type Labels, renderedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { withLostScrapes, withRulerLabels } from "../rulers.ts";
import { OPERATOR, type RuleCase, series as seriesNamed, sidecar } from "../rule-case.ts";
import {
  timedVariantsOf,
  alertsIn,
  cases,
  disruptionsOf,
  nameOf,
  type Scenario,
  seriesOf,
  variantsOf,
  withLabels,
} from "../scenarios.ts";

const inClusters = (label: string): Series[] =>
  cases.flatMap((one) => withLabels(seriesOf(one), { [label]: one.alert }));
const allAt = (minute: number) => Object.fromEntries(alerts.map(({ name }) => [name, minute]));

// Routes and silences depend on the names, so a case must never follow a renamed alert.
it("has a case for each alert, and keeps its name", () => {
  expect(cases.map(({ alert }) => alert).toSorted()).toEqual(alerts.map(({ name }) => name).toSorted());
});

// Each minute costs time for every case, and few cases need more than 80.
const byLength = Map.groupBy(cases, ({ minutes }) => Math.ceil((minutes[2] + 5) / 80) * 80);

/** What changes if one scrape in five fails. Each of these scenarios is at the edge of a threshold, unless it says otherwise. */
const WITH_LOST_SCRAPES: Readonly<Record<string, readonly string[]>> = {
  "StalewatchCacheLagging does not fire if the lag returns every 7 minutes": ["StalewatchCacheLagging"],
  "StalewatchWatchFailing fires if 6 watches fail in 10 minutes": [],
  "StalewatchWatchFailing fires if 6 lists fail in 10 minutes": [],
  "StalewatchStaleSkips fires if one wait ends in 3 minutes": [],
  "StalewatchDown does not fire if a restart takes 8 minutes": ["StalewatchDown"],
};

function withLosses(ruleCase: RuleCase): Scenario[] {
  const plain = {
    name: `${ruleCase.alert} fires`,
    series: seriesOf(ruleCase),
    expected: [ruleCase.alert],
    describe: nameOf,
  };
  return [plain, ...variantsOf(ruleCase).slice(1)].map((scenario) => ({
    ...scenario,
    series: withLostScrapes(scenario.series),
    expected: WITH_LOST_SCRAPES[scenario.name] ?? scenario.expected,
  }));
}

function allOf(ruleCase: RuleCase): Scenario[] {
  return [...variantsOf(ruleCase), ...timedVariantsOf(ruleCase), ...disruptionsOf(ruleCase)];
}

const CONDITIONS = [
  { name: "in Prometheus", file: ruleFile(), scenariosOf: allOf },
  { name: "with a ruler that adds a label", file: withRulerLabels(ruleFile(), { env: "prod" }), scenariosOf: allOf },
  { name: "with one scrape in five lost", file: ruleFile(), scenariosOf: withLosses },
];

describe.skipIf(promtoolMissing).each(CONDITIONS)("all rules together $name", ({ file, scenariosOf }) => {
  describe.each([...byLength])("for %i minutes", (minutes, group) => {
    const scenarios = group.flatMap(scenariosOf);
    let notified: string[][];

    beforeAll(() => {
      notified = alertsIn(scenarios, file, minutes);
    }, 900_000);

    it.each(scenarios.map(({ name, expected }, index) => [name, expected, index] as const))(
      "%s",
      (_, expected, index) => {
        expect(notified[index]).toEqual(expected);
      },
    );
  });
});

describe.skipIf(promtoolMissing)("notifications", () => {
  const minutes = Object.fromEntries(cases.map(({ alert, minutes: [fires] }) => [alert, fires]));

  function expectAll(settings: RuleSettings, series: readonly Series[], overrides: Labels = {}): void {
    const rendered = renderedAlerts(ruleFile(settings), series, minutes);
    for (const { alert, labels, summary, description } of cases) {
      const cluster = { [settings.clusterLabel ?? "cluster"]: alert };
      expect
        .soft(rendered.filter(({ alertname }) => alertname === alert))
        .toEqual([
          { alertname: alert, ...cluster, ...labels, summary: `[${alert}] ${summary}`, description, ...overrides },
        ]);
    }
  }

  it("name the cache although the problem ends between the expression and the template", () => {
    const aboutCaches = cases.filter(({ summary }) => / (?:cache|watch) of /.test(summary));
    expect(aboutCaches.length).toBeGreaterThanOrEqual(6);
    for (const one of aboutCaches) {
      const groups = ruleFile().groups.map(({ name, rules }) => ({
        name,
        rules: rules.flatMap((rule) => {
          if (!("alert" in rule)) return [rule];
          // The expression still sees the scrape before.
          return rule.alert === one.alert ? [{ ...rule, expr: `last_over_time((${rule.expr})[90s:1m])` }] : [];
        }),
      }));
      const rendered = renderedAlerts({ groups }, seriesOf(one), { [one.alert]: one.minutes[1] });
      expect.soft(rendered.map(({ summary }) => summary)).toEqual([one.summary]);
    }
  });

  it("name a cache whose lag is above the threshold, but within its budget", () => {
    const alert = "StalewatchCacheStalled";
    const stalled = cases.find((one) => one.alert === alert) ?? expect.unreachable();
    const all = seriesOf(stalled, { state: { labels: { state: "fresh" } }, lag: { value: 400 } });
    expect(renderedAlerts(ruleFile(), all, { [alert]: 10 })).toMatchObject([{ summary: stalled.summary }]);
  });

  it("name the client's rate limiter if the workers of the same program wait for it", () => {
    const alert = "StalewatchQueueNotDraining";
    const deep = cases.find((one) => one.alert === alert) ?? expect.unreachable();
    const variants = { a: [270, "operator"], b: [57, "operator"], c: [270, "other"] } as const;
    const all = Object.entries(variants).flatMap(([cluster, [seconds, job]]) => {
      const waits = seriesNamed(
        "rest_client_rate_limiter_duration_seconds_sum",
        { ...OPERATOR, job },
        seconds,
        seconds,
      );
      const work = seriesNamed("workqueue_work_duration_seconds_sum", OPERATOR, 300, 300);
      return withLabels(seriesOf(deep, { waits, work }), { cluster });
    });
    const rendered = renderedAlerts(ruleFile(), all, { [alert]: deep.minutes[0] });
    const throttled = rendered.filter(({ summary = "" }) => summary.endsWith("rate limit is too low"));
    expect([rendered.length, throttled.map(({ cluster }) => cluster)]).toEqual([3, ["a"]]);
  });

  it("have the labels and texts of their cases", () => {
    expectAll({}, inClusters("cluster"));
  });

  it("stay the same with other labels, selectors and severities", () => {
    const selected = inClusters("site").map((series): Series => {
      const { job, namespace = "" } = series.labels;
      const renamed = job === "stalewatch" ? { namespace: "monitoring", exported_namespace: namespace } : {};
      return { ...series, labels: { ...series.labels, ...renamed } };
    });
    const others = selected.flatMap((one) => withLabels([one], { job: "other", site: `other ${one.labels["site"]}` }));
    const settings: RuleSettings = {
      clusterLabel: "site",
      namespaceLabel: "exported_namespace",
      selector: 'job="stalewatch"',
      controllerSelector: 'job="operator"',
      labels: [["team", "platform"]],
      severities: alerts.map(({ name }) => [name, "info"]),
    };
    expectAll(settings, [...selected, ...others], { severity: "info", team: "platform" });
  });

  it("date the message that they quote, and keep that time while they linger after the repair", () => {
    const found = Object.values(withMessage(stuck({ check: "job-failed" }), "exited with code 1"));
    const series = withDecisions([sidecar, ...found.map((one) => ({ ...one, until: 12 }))]);
    expect(datedAlerts(ruleFile(), series, { StalewatchJobFailed: 16 })).toMatchObject([
      { summary: "CronJob shop/report has failed: exited with code 1 (as of 1970-01-01 00:11 UTC)" },
    ]);
  });

  it("end with their links", () => {
    const file = ruleFile({ statusUrl: "https://status.test", runbookUrl: "https://wiki.test" });
    const outage = seriesNamed("stalewatch_api_server_unreachable_seconds", {}, 310, 0);
    const [{ description = "" } = {}] = datedAlerts(file, [outage], { StalewatchApiServerUnreachable: 16 });
    expect(description.slice(description.indexOf("Next")).split("\n")).toEqual([
      "Next: kubectl get --raw '/readyz?verbose'",
      "Status: https://status.test/?show=caches",
      "Runbook: https://wiki.test/StalewatchApiServerUnreachable.md",
    ]);
  });

  it("link to the runbook, and to the dashboard with their cluster and namespace or controller", () => {
    const file = ruleFile({ grafanaUrl: "https://grafana.test", runbookUrl: "https://wiki.test" });
    const at = { StalewatchJobStuck: 7, StalewatchControllerStopped: 24 };
    const series = cases
      .filter(({ alert }) => alert in at)
      .flatMap((one) => withLabels(seriesOf(one), { cluster: "eu&1", instance: one.alert }));
    expect(renderedAlerts(file, series, at)).toMatchObject([
      {
        runbook_url: "https://wiki.test/StalewatchJobStuck.md",
        dashboard_url:
          "https://grafana.test/d/stalewatch-jobs?from=now-3h&to=now&var-cluster=eu%261&var-namespace=shop",
      },
      {
        dashboard_url:
          "https://grafana.test/d/stalewatch-controllers?from=now-3h&to=now&var-cluster=eu%261&var-controller=runner&var-namespace=ops",
      },
    ]);
  });
});

describe.skipIf(promtoolMissing)("a Prometheus without a cluster label or upstream metrics", () => {
  const WEBHOOK = { check: "admission-denied", cause: "webhook policy", severity: "critical" };

  it("raises one warning for 200 old stuck Jobs", () => {
    const old = Array.from({ length: 200 }, (_, at) => ({
      ...stuck({ owner_name: `job-${at}`, ...(at < 50 && WEBHOOK) }, -86_400),
      from: 0,
    }));
    expect(renderedAlerts(ruleFile(), withDecisions([sidecar, ...old]), allAt(10))).toEqual([
      {
        alertname: "StalewatchOldFindings",
        severity: "warning",
        summary: expect.stringMatching(/ was installed: 200 \(shop\/job-0, shop\/job-1, .* and more\)$/),
        description:
          "They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command. Next: stalewatch jobs",
      },
    ]);
  });

  it("raises one alert for a webhook that blocks ten namespaces", () => {
    const blocked = "abcdefghij".split("").flatMap((name) => {
      return Object.values(
        withMessage(stuck({ ...WEBHOOK, namespace: name, owner_kind: "Job", owner_name: name }), "timeout"),
      );
    });
    expect(renderedAlerts(ruleFile(), withDecisions([sidecar, ...blocked]), allAt(10))).toMatchObject([
      {
        severity: "critical",
        summary: expect.stringMatching(/^Jobs are blocked by webhook policy, among them Job [a-j]\/[\w-]+: timeout$/),
        description: "Affected Jobs and CronJobs: 10. They won't alert individually. Next: stalewatch jobs",
      },
    ]);
  });

  it("explains a stalled cache without a lag, and an API server that only its own metrics accuse", () => {
    const target = { target: "capi", resource: "machines" };
    const stalled = [
      seriesNamed("stalewatch_cache_state", { ...target, state: "stalled" }, 1),
      seriesNamed("stalewatch_cache_lag_lower_bound_seconds", target, 0),
      seriesNamed("apiserver_storage_consistency_checks_total", { resource: "jobs", status: "failure" }, 1, 0),
    ];
    const at = { StalewatchApiServerStale: 8, StalewatchCacheStalled: 8 };
    expect(
      renderedAlerts(ruleFile(), stalled, at).map(({ summary, description }) => `${summary}. ${description}`),
    ).toEqual([
      expect.stringMatching(/^The API server has a stale cache of jobs \(differs from etcd\)\. All controllers /),
      expect.stringMatching(/^capi has a stalled cache of machines\. It has stopped moving\. Controllers /),
    ]);
  });

  it("explains a cache from before a restore, and names a flapping cache while it is fresh", () => {
    const cache = { target: "capi", resource: "machines" };
    const lagging = (instance: string, value: number): Series =>
      seriesNamed("stalewatch_cache_state", { ...cache, instance, state: "lagging" }, value, 0);
    const series = [
      seriesNamed("stalewatch_cache_state", { target: "kueue", resource: "jobs", state: "rewind" }, 1),
      { ...lagging("a", 1), isBreak: (minute: number) => minute % 4 !== 1 },
      lagging("b", 0),
      { ...seriesNamed("stalewatch_cache_lag_lower_bound_seconds", { ...cache, instance: "a" }, 40, 0), until: 22 },
    ];
    const at = { StalewatchCacheStalled: 6, StalewatchCacheLagging: 22 };
    expect(renderedAlerts(ruleFile(), series, at)).toMatchObject([
      {
        summary: "kueue has a stalled cache of jobs",
        description: expect.stringMatching(/^It predates an etcd restore\. /) as string,
      },
      {
        summary: "capi has a stale cache of machines",
        description: expect.stringMatching(/^Changes arrive at least 40s late/) as string,
      },
    ]);
  });

  it.each([
    ["source-controller", " source-controller"],
    ["example.com/operator", " example.com/operator"],
    ["Java Client", ""],
    ["a;b", ""],
    ["a\nb", ""],
    ["--watch", ""],
  ])("names the program %j in the next step only if it is one word, also if nothing waits", (program, argument) => {
    const labels = { controller: "a", program, check: "no-answer" };
    const series = [
      sidecar,
      seriesNamed("stalewatch_controller_finding_since_timestamp_seconds", { ...labels, severity: "warning" }, 180),
      seriesNamed("stalewatch_controller_waiting_objects", { controller: "a" }, 0, 0),
    ];
    expect(renderedAlerts(ruleFile(), series, { StalewatchControllerNotAnswering: 6 })).toMatchObject([
      { description: expect.stringMatching(new RegExp(`Next: stalewatch controllers${argument}$`)) as string },
    ]);
  });

  it("asks the sidecar that has found a controller's problem, with the same alert after its pod is replaced", () => {
    const labels = { controller: "a", program: "orders", check: "no-answer", severity: "warning" };
    const since = seriesNamed("stalewatch_controller_finding_since_timestamp_seconds", labels, 180);
    const location = { sidecar_namespace: "ops", sidecar_name: "watch", sidecar_address: "http://127.0.0.1:8083" };
    const info = seriesNamed("stalewatch_check_sidecar_info", location, 1, 1);
    const series = [
      ...withLabels([sidecar, since, info], { instance: "a" }).map((one) => ({
        ...one,
        isScraped: (at: number) => at < 8,
      })),
      ...withLabels([sidecar, since], { instance: "b" }).map((one) => ({ ...one, isScraped: (at: number) => at >= 8 })),
    ];
    expect(renderedAlerts(ruleFile(), series, { StalewatchControllerNotAnswering: 14 })).toMatchObject([
      {
        sidecar: "ops/watch:8083",
        description: expect.stringContaining(
          "kubectl -n ops exec deploy/watch -c stalewatch -- stalewatch controllers orders --sidecar http://127.0.0.1:8083",
        ) as string,
      },
    ]);
  });

  it("quotes a Job's new message as soon as it changes", () => {
    const { finding, message } = withMessage(stuck({}), "an old message");
    const changed = { ...message, labels: { ...message.labels, message: "the new one" }, from: 9 };
    const series = withDecisions([sidecar, finding, { ...message, until: 9 }, changed]);
    expect(renderedAlerts(ruleFile(), series, { StalewatchJobStuck: 9 })).toMatchObject([
      { summary: "CronJob shop/report is stuck: the new one" },
    ]);
  });

  it.each([
    ["Lease ops/orders has no leader", ""],
    ["No response: Lease ops/orders has no leader", ""],
    ["No response: it ran out of memory", ": it ran out of memory. No response"],
  ])("doesn't say twice that there's no leader, with the message %j", (message, cause) => {
    const lease = { check: "stale-lock", reason: "LeaseNotRenewed", resource: "leases", owner_kind: "Lease" };
    const finding = stuck({ ...lease, namespace: "kube-system", owner_name: "kube-scheduler", severity: "critical" });
    const labels = { check: "no-answer", program_id: "kube-scheduler", message };
    const series = withDecisions([sidecar, finding, seriesNamed("stalewatch_controller_finding_info", labels, 1)]);
    expect(renderedAlerts(ruleFile(), series, { StalewatchLeaderMissing: 9 })).toMatchObject([
      { summary: `kube-system/kube-scheduler has no leader${cause}` },
    ]);
  });

  it("tells a controller without a leader from one that is down", () => {
    const series = [
      seriesNamed("up", { job: "operator" }, 1, 1),
      seriesNamed("controller_runtime_max_concurrent_reconciles", { job: "operator", controller: "runner" }, 1, 1),
      seriesNamed("leader_election_master_status", { job: "operator", name: "lock" }, 0, 1),
    ];
    expect(renderedAlerts(ruleFile({ controllerOnly: true }), series, { StalewatchControllerDown: 15 })).toMatchObject([
      {
        summary: "operator has no leader",
        description: expect.stringMatching(/^No replica .* holds the lease\. .* kubectl get pods -A$/) as string,
      },
    ]);
  });

  it("names the controller whose library reports a write loop", () => {
    const labels = { job: "operator", controller: "runner" };
    const series = [
      seriesNamed("controller_runtime_max_concurrent_reconciles", labels, 1, 1),
      seriesNamed("stalewatch_write_loop_objects", labels, 3, 0),
    ];
    expect(renderedAlerts(ruleFile({ controllerOnly: true }), series, { StalewatchWriteLoop: 8 })).toMatchObject([
      {
        description: expect.stringMatching(/^Controller runner keeps triggering itself\..* "write loop"\.$/) as string,
      },
    ]);
  });

  it("lists the first eight stalled caches of a target", () => {
    const stalled = "abcdefghi"
      .split("")
      .flatMap((resource) => [
        seriesNamed("stalewatch_cache_state", { target: "self", resource, state: "stalled" }, 1),
        seriesNamed("stalewatch_cache_lag_lower_bound_seconds", { target: "self", resource }, 90),
      ]);
    expect(renderedAlerts(ruleFile(), stalled, { StalewatchCacheStalled: 6 })).toMatchObject([
      { summary: "Stalewatch has a stalled cache of a, b, c, d, e, f, g, h and more" },
    ]);
  });

  it("takes the reason of a warning about blocked Jobs from its own namespace", () => {
    const blocked = ["a", "b"].flatMap((namespace) => {
      return Object.values(
        withMessage(stuck({ ...WEBHOOK, severity: "warning", namespace }), `denied in ${namespace}`),
      );
    });
    const rendered = renderedAlerts(ruleFile(), withDecisions([sidecar, ...blocked]), { StalewatchJobsBlocked: 7 });
    expect(rendered.map(({ namespace, summary }) => `${namespace}: ${summary}`).toSorted()).toEqual([
      "a: Jobs are blocked by webhook policy: denied in a",
      "b: Jobs are blocked by webhook policy: denied in b",
    ]);
  });

  it.each([
    [{}, ["StalewatchJobFailed"]],
    [{ StalewatchJobFailed: "info" }, ["StalewatchJobFailed", "StalewatchJobStuck"]],
    [{ StalewatchJobFailed: "off" }, ["StalewatchJobStuck"]],
    [{ StalewatchJobStuck: "critical" }, ["StalewatchJobFailed", "StalewatchJobStuck"]],
    [{ StalewatchJobStuck: "info" }, ["StalewatchJobFailed"]],
  ] as const)("lets one alert of a workload cover another only if it is as severe: %j", (severities, expected) => {
    const findings = [
      stuck({ check: "job-failed" }),
      stuck({ check: "crash-loop", covered_by: "StalewatchJobFailed" }),
    ];
    const fired = firedAlerts(
      ruleFile({ severities: Object.entries(severities) }),
      withDecisions([sidecar, ...findings]),
      8,
    );
    expect(fired.map(({ labels }) => labels["alertname"] ?? "").toSorted()).toEqual(expected);
  });

  it.each([
    ["1h", "StalewatchJobFailed"],
    ["1m", "StalewatchJobStuck"],
  ])("doesn't hold back a failure behind a slower alert: for %s", (duration, expected) => {
    const findings = [stuck({}), stuck({ check: "job-failed", covered_by: "StalewatchJobStuck" })];
    const file = ruleFile({ durations: [["StalewatchJobStuck", duration]] });
    const fired = firedAlerts(file, withDecisions([sidecar, ...findings]), 8);
    expect(fired.map(({ labels }) => labels["alertname"])).toEqual([expected]);
  });

  it("quotes the log line, the first cause and what has changed", () => {
    const texts = { log_line: "FATAL: no table", first_message: "cannot pull", change: "Changed: the image" };
    const { finding, message } = withMessage(stuck({ check: "job-failed" }), "exited with code 1");
    const series = withDecisions([sidecar, finding, ...withLabels([message], texts)]);
    expect(renderedAlerts(ruleFile(), series, { StalewatchJobFailed: 7 })).toMatchObject([
      {
        summary:
          "CronJob shop/report has failed: exited with code 1. Its log says: FATAL: no table. First cause: cannot pull. Changed: the image",
      },
    ]);
  });

  it("names the failed Job of a CronJob", () => {
    const summary = "CronJob shop/report has failed: exited with code 1. Job: report-x7k2p";
    const failed = stuck({ check: "job-failed" });
    const { finding, message } = withMessage(failed, "exited with code 1");
    const series = withDecisions([sidecar, finding, ...withLabels([message], { job_name: "report-x7k2p" })]);
    expect(renderedAlerts(ruleFile(), series, { StalewatchJobFailed: 7 })).toMatchObject([{ summary }]);
  });

  it("keeps the cause in a notification that is sent during a lost scrape", () => {
    const { finding, message } = withMessage(stuck({ check: "job-failed" }), "exited with code 1");
    const series = withDecisions([sidecar, finding, message]).map((one) => ({
      ...one,
      isLost: (minute: number) => minute === 8,
    }));
    expect(renderedAlerts(ruleFile(), series, { StalewatchJobFailed: 8 })).toMatchObject([
      { summary: "CronJob shop/report has failed: exited with code 1" },
    ]);
  });

  it("merges findings of two severities if the user overrides the severity", () => {
    const series = withDecisions([sidecar, stuck({}), stuck({ name: "report-2", severity: "critical" })]);
    const file = ruleFile({ severities: [["StalewatchJobStuck", "info"]] });
    expect(firedAlerts(file, series, 8)).toMatchObject([{ labels: { severity: "info" } }]);
  });

  it("reports a sidecar that it has never scraped", () => {
    expect(firedAlerts(ruleFile(), [], 8)).toMatchObject([{ labels: { alertname: "StalewatchDown" }, from: 5 }]);
  });
});
