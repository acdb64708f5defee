import type { Labels, Series } from "./evaluate.ts";

const FINDING = /^stalewatch_(?:stuck|failed)_since_timestamp_seconds$/;
const START = "stalewatch_check_start_timestamp_seconds";

function alertOf({ labels: { check, cause, resource } }: Series): string {
  if (cause) return "StalewatchJobsBlocked";
  if (check === "job-failed") return "StalewatchJobFailed";
  return resource === "jobs" || resource === "pods" ? "StalewatchJobStuck" : "StalewatchJobOwnerStuck";
}

function alertLabels(finding: Series): Labels {
  const { resource: _, name: __, reason: ___, ...labels } = finding.labels;
  const { severity, cause, namespace = "" } = labels;
  const isForCluster = cause && (severity === "critical" || cause === "scheduler default-scheduler");
  return { ...labels, alert: alertOf(finding), alert_namespace: isForCluster ? "" : namespace };
}

function raisesAlert({ metric, labels: { severity, caused_by, reason } }: Series): boolean {
  return FINDING.test(metric) && severity !== "info" && !caused_by && reason !== "LeaseNotRenewed";
}

/** Each sidecar says that it was installed when it started, or else that its clock is far ahead, which leaves that time to the rules. */
function installations(all: readonly Series[]): Series[] {
  const starts = all.filter(({ metric, value }) => metric === START && value !== undefined);
  const sidecars = all.filter(({ metric }) => metric === "stalewatch_check_threshold_seconds");
  const others = sidecars.filter((one) => !starts.some(({ labels }) => labels["instance"] === one.labels["instance"]));
  const ahead = others.map((one) => ({ ...one, value: one.value === undefined ? undefined : 1e9 }));
  return [...starts, ...ahead].map((one) => ({ ...one, metric: "stalewatch_installed_timestamp_seconds" }));
}

/**
 * Adds the series with which a sidecar asks for the alerts of these findings.
 * test/jobs/alerts/workload-alerts.test.ts has the real decisions.
 */
export function withDecisions(all: readonly Series[]): Series[] {
  const findings = all.filter(raisesAlert);
  const since = findings.map((finding, index) => ({
    ...finding,
    metric: "stalewatch_finding_alert_since_timestamp_seconds",
    // promtool cannot load two series with the same labels, which two runs of one CronJob would be.
    labels: { ...alertLabels(finding), part: String(index) },
  }));
  const texts = all.flatMap((info) => {
    const { message = "", name, namespace } = info.labels;
    const finding = findings.find(({ labels }) => labels["name"] === name && labels["namespace"] === namespace);
    if (info.metric !== "stalewatch_finding_info" || !finding) return [];
    const state = finding.labels["check"] === "job-failed" ? "has failed" : "is stuck";
    const { owner_kind: kind = "", owner_name: owner = "", object_namespace: inNamespace = namespace } = finding.labels;
    const subject = `${kind} ${inNamespace}/${owner}`;
    return [
      {
        ...info,
        metric: "stalewatch_finding_alert_info",
        labels: { ...info.labels, ...alertLabels(finding), subject, state, message },
      },
    ];
  });
  return [...all, ...since, ...texts, ...installations(all)];
}
