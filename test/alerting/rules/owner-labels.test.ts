import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile, type RuleSettings } from "../../../src/alerting/index.ts";
import { stuck } from "../cases/jobs.ts";
import { withDecisions } from "../decided.ts";
import { type FiredAlert, firedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { sidecar } from "../rule-case.ts";
import { withLabels } from "../scenarios.ts";

const ownerLabels = ["team", "app.kubernetes.io/name"];
const MINUTES = 30;

const QUOTA = { check: "quota-exceeded", cause: "quota shop/compute" };
const WEBHOOK = { check: "admission-denied", cause: "webhook policy", severity: "critical" };
const [A, B] = [{ label_team: "a" }, { label_team: "b" }];
const job = stuck(A);

/** The findings, and each alert as its name, team, app and the minutes in which it fires. */
const scenarios: Readonly<Record<string, readonly [readonly Series[], ...alerts: string[]]>> = {
  "two teams in one namespace": [[job, stuck({ ...B, owner_name: "import" })], "JobStuck a - 7-", "JobStuck b - 7-"],
  "a failed Job": [[stuck({ ...A, check: "job-failed", label_app_kubernetes_io_name: "x" })], "JobFailed a x 7-"],
  "a stuck owner": [[stuck({ ...A, resource: "cronjobs", check: "missed-runs" })], "JobOwnerStuck a - 7-"],
  "no labels": [[stuck({})], "JobStuck - - 7-"],
  "a label of the scrape target": [[stuck({ team: "platform" })], "JobStuck - - 7-"],
  "two replicas": [[job, ...withLabels([sidecar, job], { instance: "b" })], "JobStuck a - 7-"],
  "a changed label": [
    [
      { ...job, until: 10 },
      { ...stuck(B), from: 10 },
    ],
    "JobStuck a - 7-20",
    "JobStuck b - 12-",
  ],
  "a restart of the sidecar": [[{ ...job, isScraped: (at) => at < 10 || at > 13 }], "JobStuck a - 7-"],
  "two blocked owners": [
    [stuck({ ...A, ...QUOTA }), stuck({ ...A, ...QUOTA, owner_name: "import" })],
    "JobsBlocked a - 7-",
  ],
  "one team that is blocked in two namespaces": [
    [stuck({ ...A, ...WEBHOOK }), stuck({ ...A, ...WEBHOOK, namespace: "data" })],
    "JobsBlocked a - 7-",
  ],
};

function lineOf({ labels, from, until, wasInterrupted }: FiredAlert): string {
  const { alertname = "", team = "-", app_kubernetes_io_name: name = "-" } = labels;
  const minutes = `${from}-${until > MINUTES ? "" : until}${wasInterrupted ? " interrupted" : ""}`;
  return `${alertname.replace("Stalewatch", "")} ${team} ${name} ${minutes}`;
}

it("changes only the alerts about Jobs and failing objects, and the records that they read", () => {
  const plain = new Set(ruleFile().groups.flatMap(({ rules }) => rules.map((rule) => JSON.stringify(rule))));
  const rules = ruleFile({ ownerLabels }).groups.flatMap((group) => group.rules);
  expect(rules.flatMap((rule) => (plain.has(JSON.stringify(rule)) ? [] : (rule.alert ?? [])))).toEqual([
    "StalewatchJobStuck",
    "StalewatchJobFailed",
    "StalewatchJobOwnerStuck",
    "StalewatchJobsBlocked",
    "StalewatchObjectsFailing",
  ]);
  expect(ruleFile({ ownerLabels: [] })).toEqual(ruleFile());
});

describe.skipIf(promtoolMissing)("alerts with the labels of owners", () => {
  let fired: FiredAlert[];

  beforeAll(() => {
    const all = Object.entries(scenarios).flatMap(([cluster, [given]]) =>
      withLabels(withDecisions([sidecar, ...given]), { cluster }),
    );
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
    const given = withLabels(withDecisions([sidecar, job, stuck({ ...QUOTA, owner_name: "import" })]), target);
    const fromHere = firedAlerts(ruleFile(settings), given, 14);
    expect(fromHere.map(lineOf).toSorted()).toEqual(["JobStuck a - 7-15", "JobsBlocked - - 7-15"]);
    expect(fromHere.map(({ labels }) => `${labels["site"]} ${labels["namespace"]}`)).toEqual(["eu shop", "eu shop"]);
  });
});
