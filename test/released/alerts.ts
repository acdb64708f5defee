// Routes, silences and inhibitions of a user match the labels of alerts.
import { parse } from "yaml";
import type { RuleFile } from "../../src/alerting/index.ts";
import { stuck } from "../alerting/cases/jobs.ts";
import { firedAlerts } from "../alerting/evaluate.ts";
import { sidecar } from "../alerting/rule-case.ts";
import { cases, seriesOf, withLabels } from "../alerting/scenarios.ts";
import type { Workspace } from "./workspace.ts";

/** The labels of StalewatchJobsBlocked depend on the cause. */
const CAUSES: readonly string[] = [
  "Job controller",
  "CronJob controller",
  "TTL controller",
  "scheduler volcano",
  "manager Kueue",
  "manager example.com/runner",
  "clusterqueue batch",
  "quota shop/compute",
  "webhook policy.example.com",
  "image registry.example.com/report",
  "serviceaccount shop/report",
  "finalizer example.com/backup",
];

/** Returns for example `StalewatchJobsBlocked (warning, manager Kueue) has the label namespace`. */
export async function alertLabels(workspace: Workspace): Promise<readonly string[]> {
  const rules = parse(await workspace.stalewatchOutput("rules")) as RuleFile;
  // Each problem is in a cluster of its own, whose name starts with its alert.
  const ofAlerts = cases.flatMap((one) => withLabels(seriesOf(one), { cluster: one.alert }));
  const ofCauses = CAUSES.flatMap((cause) =>
    ["warning", "critical"].flatMap((severity) =>
      withLabels([sidecar, stuck({ cause, severity })], { cluster: `StalewatchJobsBlocked (${severity}, ${cause})` }),
    ),
  );
  const lastMinute = Math.max(...cases.map(({ minutes: [fires] }) => fires));
  return firedAlerts(rules, [...ofAlerts, ...ofCauses], lastMinute).flatMap(({ labels }) => {
    const { alertname = "", cluster = "" } = labels;
    return cluster.startsWith(alertname) ? Object.keys(labels).map((label) => `${cluster} has the label ${label}`) : [];
  });
}
