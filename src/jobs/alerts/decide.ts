// Decides which alerts the findings raise. The Prometheus rules only select the result, and wait.
//
// Suppose that a CronJob's run can't pull its image, and so blocks the following runs. That gives two findings, but the
// second is a symptom of the first, so only the first raises an alert. When someone fixes the image, the symptom may
// outlast its cause by a moment. We therefore remember for ten minutes that it had a cause, and keep it quiet.
//
// This file also ends a workload's record (see evaluation/workloads.ts): once it has no finding, no alert and no
// running replacement, and it's too late for a replacement to appear.
import { alertedCheckOf, alertStateOf, isAboutRun, jobFailed } from "../../checks/index.ts";
import {
  alertedCause,
  causeFirst,
  type Finding,
  JOB_ALERTS,
  needsAttention,
  parseWorkloadKey,
  raisesAlert,
  workloadKeyOf,
} from "../../cluster/findings/index.ts";
import {
  exists,
  hasHitDeadline,
  type JobFinder,
  REPLACED_WITHIN_MS,
  type WorkloadRecord,
  type WorkloadRecords,
} from "../evaluation/workloads.ts";
import { alertNameOf, decideRunAlerts } from "./run-alerts.ts";
import { markSharedProblems } from "./shared-problems.ts";
import type { WorkloadAlert } from "./workload-alert.ts";

/** When a root cause ends, its symptoms stay quiet for this long, so that those that outlast it by a moment send no notification. */
const AFTER_CAUSE_MS = 10 * 60_000;

export interface AlertDeciderOptions {
  readonly workloads: WorkloadRecords;
  readonly findJob: JobFinder;
  /** Returns when a finding began, wall time in milliseconds. */
  readonly sinceMsOf: (finding: Finding) => number;
  /** When this sidecar first started, wall time in milliseconds. */
  readonly installedAt: () => number;
}

/**
 * Turns findings into alerts. Warnings about a workload's runs share one alert per cause (see run-alerts.ts). Every
 * other finding, such as a critical one or one with a shared cause, has its own alert for as long as it lasts.
 */
export class AlertDecider {
  readonly #options: AlertDeciderOptions;
  /** When each symptom (see `symptomKey`) last had a root cause. Entries expire after `AFTER_CAUSE_MS`. */
  readonly #lastCaused: Map<string, number> = new Map();

  constructor(options: AlertDeciderOptions) {
    this.#options = options;
  }

  /** `findings` include the pending ones. */
  decide(findings: readonly Finding[], now: number): readonly WorkloadAlert[] {
    const { workloads } = this.#options;
    for (const [key, ms] of this.#lastCaused) if (now - ms >= AFTER_CAUSE_MS) this.#lastCaused.delete(key);
    const byWorkload = Map.groupBy(findings, workloadKeyOf);
    for (const { key } of workloads.all()) byWorkload.getOrInsertComputed(key, () => []);
    const alerts = [...byWorkload].flatMap(([key, own]) => {
      const raising = own.filter((finding) => this.#raises(finding, own, now));
      const single = raising.filter((finding) => !sharesAlert(finding)).map((finding) => this.#alertOf(finding));
      return [...single, ...this.#alertsOfRuns(key, own.filter(isAboutRun), raising.filter(sharesAlert), now)];
    });
    return markSharedProblems(alerts, workloads, this.#options.installedAt());
  }

  /**
   * Whether a finding raises an alert. If it's a symptom of another finding, this also records that in `#lastCaused`.
   */
  #raises(finding: Finding, siblings: readonly Finding[], now: number): boolean {
    // A missing leader has its own alert rule, which doesn't depend on the finding's age.
    if (!needsAttention(finding) || finding.reason === "LeaseNotRenewed" || isExcused(finding, now)) return false;
    if (raisesAlert(finding)) return !this.#lastCaused.has(symptomKey(finding));
    const { causedBy, ...alone } = finding;
    if (!causedBy) return false;
    if (causedBy.check === alertedCheckOf(finding)) return raisesAlert(alone) && addsToFailure(finding, siblings, now);
    this.#lastCaused.set(symptomKey(finding), now);
    return false;
  }

  #alertOf(finding: Finding): WorkloadAlert {
    const cause = alertedCause(finding);
    const check = alertedCheckOf(finding);
    return {
      workload: workloadKeyOf(finding),
      name: cause === "" ? alertNameOf(check, finding) : JOB_ALERTS.blocked,
      check,
      sinceMs: this.#options.sinceMsOf(finding),
      severity: finding.severity === "critical" ? "critical" : "warning",
      cause,
      coveredBy: "",
      state: alertStateOf(finding),
      message: causeFirst(finding),
      firstMessage: "",
      finding,
    };
  }

  #alertsOfRuns(
    key: string,
    findings: readonly Finding[],
    raising: readonly Finding[],
    now: number,
  ): readonly WorkloadAlert[] {
    const { workloads, sinceMsOf, installedAt } = this.#options;
    const installedMs = installedAt();
    const record = workloads.get(key) ?? (raising.length > 0 ? workloads.set({ key, alerts: [] }) : undefined);
    if (!record) return [];
    const isReplacementActive = this.#isReplacementActive(record);
    const alerts = decideRunAlerts(record, { findings, raising, isReplacementActive, sinceMsOf, installedMs, now });
    const hasFinding = findings.some(({ severity, laterSuccess }) => severity !== "info" && laterSuccess === undefined);
    const mayBeReplaced = record.alerts.length > 0 || now - (record.latest?.seenMs ?? 0) <= REPLACED_WITHIN_MS;
    if (!hasFinding && !isReplacementActive && !mayBeReplaced) workloads.delete(key);
    return alerts;
  }

  #isReplacementActive({ key, inherited }: WorkloadRecord): boolean {
    if (inherited?.check !== jobFailed.id) return false;
    const job = this.#options.findJob({ namespace: parseWorkloadKey(key).namespace, name: inherited.job });
    return exists(inherited, job) && Boolean(job?.status.active);
  }
}

/**
 * Whether the work has succeeded since, or runs so often that its next run may still succeed before anyone needs to
 * know.
 */
function isExcused({ laterSuccess, alertsFrom, severity }: Finding, now: number): boolean {
  return laterSuccess !== undefined || (severity !== "critical" && now < Date.parse(alertsFrom ?? ""));
}

/**
 * Identifies a symptom. Deadlines are kept apart from other failures: both are `job-failed`, but a stuck run only
 * explains a deadline, and not a crash.
 */
function symptomKey(finding: Finding): string {
  return `${workloadKeyOf(finding)} ${finding.check} ${hasHitDeadline(finding)}`;
}

/** Whether run-alerts.ts handles this finding, together with the other warnings about the workload's runs. */
function sharesAlert(finding: Finding): boolean {
  return isAboutRun(finding) && finding.severity === "warning" && alertedCause(finding) === "";
}

/**
 * Whether a finding that follows from a failed run still concerns a user who has muted failed Jobs. Lasting retries do, and so do runs
 * whose Jobs a history limit deletes. Runs that a TTL deletes are just failed Jobs.
 */
function addsToFailure({ object }: Finding, siblings: readonly Finding[], now: number): boolean {
  const isDeletedFailure = (finding: Finding): boolean =>
    finding.deletedBy === "program" && raisesAlert(finding) && !isExcused(finding, now);
  return object.kind === "Job" || siblings.some(isDeletedFailure);
}
