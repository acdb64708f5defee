import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile, type RuleSettings } from "../../../src/monitor/mixin/index.ts";
import { stuck } from "./cases/jobs.ts";
import { type FiredAlert, firedAlerts, type Labels, type Series } from "./evaluate.ts";
import { promtoolMissing } from "./promtool.ts";
import { series, sidecar } from "./rule-case.ts";
import { withLabels } from "./scenarios.ts";

const ownerLabels = ["team", "app.kubernetes.io/name"];
const MINUTES = 30;

function info({ labels: of }: Series, labels: Labels, more: Partial<Series> = {}): Series {
  const owner = Object.entries(of).filter(([name]) => /^(?:check|namespace|owner_\w+)$/.test(name));
  return { ...series("stalewatch_finding_labels_info", { ...Object.fromEntries(owner), ...labels }, 1), ...more };
}

const [A, B] = [{ label_team: "a" }, { label_team: "b" }];
const app = (name: string): Labels => ({ label_app_kubernetes_io_name: name });
const job = stuck({});
const other = stuck({ owner_name: "import", name: "import-1" });
const failed = { ...stuck({ check: "job-failed" }), metric: "stalewatch_failed_since_timestamp_seconds" };
const cronJob = stuck({ resource: "cronjobs", check: "missed-runs" });
const QUOTA = { check: "quota-exceeded", cause: "quota shop/compute" };
const WEBHOOK = { check: "admission-denied", cause: "webhook policy", severity: "critical" };
const [first, second] = [stuck(QUOTA), stuck({ ...QUOTA, owner_name: "import" })];
const [here, there] = [stuck(WEBHOOK), stuck({ ...WEBHOOK, namespace: "data" })];

/** The series, and each alert as its name, team, app and the minutes in which it fires. */
const scenarios: Readonly<Record<string, readonly [readonly Series[], ...alerts: string[]]>> = {
  "two teams in one namespace": [[job, info(job, A), other, info(other, B)], "JobStuck a - 7-", "JobStuck b - 7-"],
  "a failed Job": [[failed, info(failed, { ...A, ...app("x") })], "JobFailed a x 7-"],
  "a stuck owner": [[cronJob, info(cronJob, A)], "JobOwnerStuck a - 7-"],
  "no series with labels": [[job], "JobStuck - - 7-"],
  "a series that is dropped later": [[job, info(job, A, { until: 9 })], "JobStuck a - 7-"],
  "a series that comes and goes": [[job, info(job, A, { isScraped: (at) => at % 2 === 1 })], "JobStuck a - 7-"],
  "a label of the scrape target": [[job, info(job, { team: "platform" })], "JobStuck - - 7-"],
  "two replicas": [[job, info(job, A), ...withLabels([job, info(job, A)], { instance: "b" })], "JobStuck a - 7-"],
  "a second replica that disagrees": [
    [job, info(job, B), info(job, { ...A, instance: "b" }, { from: 6 })],
    "JobStuck b - 7-",
  ],
  "a changed label whose old series lingers": [
    [job, info(job, A, { until: 15 }), info(job, B, { from: 10 })],
    "JobStuck a - 7-25",
    "JobStuck b - 17-",
  ],
  "a label that arrives while the alert is pending": [[job, info(job, A, { from: 7 })], "JobStuck a - 9-"],
  "a label that arrives after the alert": [[job, info(job, A, { from: 8 })], "JobStuck - - 7-"],
  "a second label that arrives after the alert": [
    [job, info(job, A, { until: 10 }), info(job, { ...A, ...app("x") }, { from: 10 })],
    "JobStuck a - 7-",
  ],
  "a changed label": [
    [job, info(job, A, { until: 10 }), info(job, B, { from: 10 })],
    "JobStuck a - 7-20",
    "JobStuck b - 12-",
  ],
  "a restart of the sidecar": [
    [job, info(job, A)].map((one) => ({ ...one, isScraped: (at: number) => at < 10 || at > 13 })),
    "JobStuck a - 7-",
  ],
  "blocked owners that agree in one label": [
    [first, info(first, { ...A, ...app("x") }), second, info(second, { ...A, ...app("y") })],
    "JobsBlocked a - 7-",
  ],
  "blocked owners of two teams": [[first, info(first, A), second, info(second, B)], "JobsBlocked - - 7-"],
  "a blocked owner without labels": [[first, info(first, A), second], "JobsBlocked - - 7-"],
  "a second team that is blocked later": [
    [first, info(first, A), { ...second, from: 10 }, info(second, B, { from: 10 })],
    "JobsBlocked - - 12-",
    "JobsBlocked a - 7-25",
  ],
  "a second team that is blocked now and then": [
    [first, info(first, A), { ...second, isScraped: (at) => at % 2 === 1 }, info(second, B)],
    "JobsBlocked - - 7-",
  ],
  "one team that is blocked in two namespaces": [[here, info(here, A), there, info(there, A)], "JobsBlocked a - 7-"],
  "two teams that are blocked in two namespaces": [[here, info(here, A), there, info(there, B)], "JobsBlocked - - 7-"],
};

function lineOf({ labels, from, until, wasInterrupted }: FiredAlert): string {
  const { alertname = "", team = "-", app_kubernetes_io_name: name = "-" } = labels;
  const minutes = `${from}-${until > MINUTES ? "" : until}${wasInterrupted ? " interrupted" : ""}`;
  return `${alertname.replace("Stalewatch", "")} ${team} ${name} ${minutes}`;
}

it("changes only the four alerts about Jobs and their owners", () => {
  const plain = new Set(ruleFile().groups.flatMap(({ rules }) => rules.map((rule) => JSON.stringify(rule))));
  const rules = ruleFile({ ownerLabels }).groups.flatMap((group) => group.rules);
  expect(rules.flatMap((rule) => (plain.has(JSON.stringify(rule)) ? [] : (rule.alert ?? [])))).toEqual([
    "StalewatchJobStuck",
    "StalewatchJobFailed",
    "StalewatchJobOwnerStuck",
    "StalewatchJobsBlocked",
  ]);
  expect(ruleFile({ ownerLabels: [] })).toEqual(ruleFile());
});

describe.skipIf(promtoolMissing)("alerts with the labels of owners", () => {
  let fired: FiredAlert[];

  beforeAll(() => {
    const all = Object.entries(scenarios).flatMap(([cluster, [given]]) => withLabels([sidecar, ...given], { cluster }));
    fired = firedAlerts(ruleFile({ ownerLabels }), all, MINUTES);
  }, 120_000);

  it.each(Object.entries(scenarios))("%s", (name, [, ...expected]) => {
    const own = fired.filter(({ labels }) => labels["cluster"] === name);
    expect(own.map(lineOf).toSorted()).toEqual(expected);
  });

  it("works with other labels, a selector and a fixed severity", () => {
    const settings: RuleSettings = {
      ownerLabels,
      clusterLabel: "site",
      namespaceLabel: "exported_namespace",
      selector: 'job="stalewatch"',
      severities: [["StalewatchJobsBlocked", "info"]],
    };
    const target = { site: "eu", job: "stalewatch", namespace: "monitoring", exported_namespace: "shop" };
    const given = withLabels([sidecar, job, info(job, A), second, info(second, B, { from: 9 })], target);
    const fromHere = firedAlerts(ruleFile(settings), given, 14);
    expect(fromHere.map(lineOf).toSorted()).toEqual(["JobStuck a - 7-15", "JobsBlocked - - 7-15"]);
    expect(fromHere.map(({ labels }) => `${labels["site"]} ${labels["namespace"]}`)).toEqual(["eu shop", "eu shop"]);
  });
});
