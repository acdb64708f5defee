// Makes sure that each open alert has a finding, so that reports and the status page agree with the alerts.
//
// Suppose that a failed Job has been replaced, and the new one is still running. No check reports anything, but the work
// hasn't succeeded yet. The same goes for an alert that a restarted sidecar has restored, but can't see.
import { alertedCheckOf } from "../../checks/index.ts";
import {
  ageSeconds,
  changesExitCode,
  type Finding,
  JOB_ALERTS,
  kubectl,
  parseWorkloadKey,
  raisesAlert,
  rfc3339,
  workloadKeyOf,
} from "../../cluster/findings/index.ts";
import type { WorkloadAlert } from "./workload-alert.ts";

export type AlertsByWorkload = ReadonlyMap<string, readonly WorkloadAlert[]>;

/** Returns the findings, and a stand-in for each alert that has none to show. A stand-in replaces a pending finding. */
export function withOpenAlerts(
  findings: readonly Finding[],
  alerts: readonly WorkloadAlert[],
  now: number,
): readonly Finding[] {
  const lacking = alerts.filter(
    ({ coveredBy, finding }) => coveredBy === "" && (finding?.state ?? "pending") === "pending",
  );
  if (lacking.length === 0) return findings;
  const byWorkload = Map.groupBy(alerts, ({ workload }) => workload);
  const shown = new Set(
    findings
      .filter((finding) => changesExitCode(finding) || raisesAlert(finding))
      .map((finding) => problemKey(workloadKeyOf(finding), alertedCheckOf(finding), byWorkload)),
  );
  const standIns = lacking
    .filter(({ workload, check }) => !shown.has(`${workload}/${check}`))
    .map((alert): Finding => {
      const { finding, severity } = alert;
      return finding ? { ...finding, state: "stuck", severity } : findingOf(alert, now);
    });
  const replaced = new Set(standIns.map(({ object }) => object.uid));
  return [...findings.filter(({ object }) => !replaced.has(object.uid)), ...standIns];
}

/**
 * Identifies a problem of a workload. A later phase is the same problem: its alert is covered by the first phase's, or
 * that one quotes it.
 */
export function problemKey(workload: string, check: string, alerts: AlertsByWorkload): string {
  const own = alerts.get(workload) ?? [];
  const alert =
    own.find((one) => one.check === check) ?? own.find(({ finding }) => finding && alertedCheckOf(finding) === check);
  const first = own.find(({ name, coveredBy }) => name === alert?.coveredBy && coveredBy === "") ?? alert;
  return `${workload}/${first?.check ?? check}`;
}

function findingOf(alert: WorkloadAlert, now: number): Finding {
  const { workload, check, severity, message, sinceMs, retriedBy, restored, lastSeenMs } = alert;
  const { namespace, kind, name } = parseWorkloadKey(workload);
  const subject = retriedBy === undefined ? restored?.object : { kind: "Job", name: retriedBy };
  const object = { apiVersion: "batch/v1", kind, name, ...subject, namespace, uid: "" };
  const followLog = {
    text: "Follow the new Job's log.",
    command: kubectl({ metadata: object })`logs job/${object.name} --all-containers --tail=50`,
  };
  return {
    check,
    reason: restored?.reason ?? "Failed",
    severity,
    state: retriedBy !== undefined || alert.name === JOB_ALERTS.failed ? "failed" : "stuck",
    headline: `${object.kind} ${object.name} ${alert.state}`,
    object,
    owner: restored?.owner ?? { kind, name },
    workloadKey: workload,
    since: rfc3339(sinceMs),
    sinceSource: retriedBy === undefined ? "the sidecar's saved state" : "an earlier Job that this one replaces",
    ageSeconds: ageSeconds(sinceMs, now),
    timeline: [],
    message,
    ...(lastSeenMs !== undefined && { lastSeenAt: rfc3339(lastSeenMs) }),
    evidence: lastSeenMs === undefined ? [] : [`It was last seen at ${rfc3339(lastSeenMs)}, and can't be checked now.`],
    next:
      retriedBy === undefined
        ? [{ text: "Find out why it can't be checked.", command: "stalewatch doctor" }]
        : [followLog],
  };
}
