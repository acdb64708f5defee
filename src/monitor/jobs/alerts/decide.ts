// Decides which alerts the findings raise. The rules only select the result and wait.
import { getOrCreate } from "../../../runtime/base/index.ts";
import { alertedCheckOf, alertStateOf, crashLoop, isAboutRun, jobFailed } from "../../checks/index.ts";
import {
  alertedCause,
  byAge,
  type CheckId,
  type Finding,
  JOB_ALERTS,
  needsAttention,
  raisesAlert,
} from "../../findings/index.ts";
import {
  exists,
  type JobFinder,
  MIN_CAUSE_MS,
  type RaisedAlert,
  REPLACED_WITHIN_MS,
  workloadKeyOf,
  type WorkloadRecord,
  type WorkloadRecords,
} from "../evaluation/workloads.ts";

/** When a root cause ends, its symptoms stay quiet for this long, so that those that outlast it by a moment send no notification. */
const AFTER_CAUSE_MS = 10 * 60_000;

/** One alert of one workload. */
export interface WorkloadAlert extends Pick<RaisedAlert, "name" | "check" | "sinceMs"> {
  /** `NAMESPACE/KIND/NAME`. */
  readonly workload: string;
  readonly severity: "warning" | "critical";
  /** A cause that several workloads share, or "". */
  readonly cause: string;
  /** The name of the earlier alert that reports this trouble already, or "". */
  readonly coveredBy: string;
  /** Such as "is failing". */
  readonly state: string;
  readonly message: string;
  /** The message with which the alert began, if the symptom has changed since. Otherwise "". */
  readonly firstMessage: string;
  /** The latest cause. Undefined while a replacement Job has no finding yet. */
  readonly finding: Finding | undefined;
}

export interface AlertDeciderOptions {
  readonly workloads: WorkloadRecords;
  readonly findJob: JobFinder;
  /** Returns when a finding began, wall time in milliseconds. */
  readonly sinceMsOf: (finding: Finding) => number;
  /** When this sidecar first started, wall time in milliseconds. */
  readonly installedMs: number;
}

/**
 * Turns findings into alerts. The warnings about the runs of a workload share one alert, which keeps the labels of the first of them until
 * a run succeeds. Every other finding, such as a critical one or one with a shared cause, has its alert for as long as it lasts.
 */
export class AlertDecider {
  readonly #options: AlertDeciderOptions;
  /** When each workload and check last had a root cause. */
  readonly #lastCaused: Map<string, number> = new Map();

  constructor(options: AlertDeciderOptions) {
    this.#options = options;
  }

  /** `findings` include the pending ones. */
  decide(findings: readonly Finding[], now: number): readonly WorkloadAlert[] {
    const { workloads } = this.#options;
    for (const [key, ms] of this.#lastCaused) if (now - ms >= AFTER_CAUSE_MS) this.#lastCaused.delete(key);
    const byWorkload = Map.groupBy(findings, workloadKeyOf);
    for (const { key } of workloads.all()) getOrCreate(byWorkload, key, () => []);
    return [...byWorkload].flatMap(([key, own]) => {
      const raising = own.filter((finding) => this.#raises(finding, own, now));
      const single = raising.filter((finding) => !sharesAlert(finding)).map((finding) => this.#alertOf(finding));
      const runs = { key, findings: own.filter(isAboutRun), raising: raising.filter(sharesAlert) };
      return [...single, ...this.#alertsOfRuns(runs, now)];
    });
  }

  #raises(finding: Finding, ofWorkload: readonly Finding[], now: number): boolean {
    // A missing leader has a rule of its own, whatever its age.
    if (!needsAttention(finding) || finding.reason === "LeaseNotRenewed") return false;
    if (raisesAlert(finding)) return !this.#lastCaused.has(symptomKey(finding));
    const { causedBy, ...alone } = finding;
    if (!causedBy) return false;
    if (causedBy.check === alertedCheckOf(finding)) return raisesAlert(alone) && addsToFailure(finding, ofWorkload);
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
      message: finding.message,
      firstMessage: "",
      finding,
    };
  }

  #alertsOfRuns(runs: WorkloadRuns, now: number): readonly WorkloadAlert[] {
    const { workloads, sinceMsOf, installedMs } = this.#options;
    const { key, findings, raising } = runs;
    const record = workloads.get(key) ?? (raising.length > 0 ? workloads.set({ key, alerts: [] }) : undefined);
    if (!record) return [];
    record.alerts = remainingAlerts(record, runs, sinceMsOf);
    record.alerts = withNewAlerts(record, raising, sinceMsOf);
    const finding = latestCause(raising) ?? latestCause(findings.filter((one) => keepsAlertGoing(one, now)));
    if (!finding && !this.#isTriedAgain(record)) {
      record.idleSinceMs ??= now;
      if (now - record.idleSinceMs > REPLACED_WITHIN_MS) workloads.delete(key);
      return [];
    }
    record.idleSinceMs = undefined;
    return record.alerts.map((alert) => ({
      ...alert,
      ...textsOf(alert, finding),
      workload: key,
      severity: "warning",
      cause: "",
      coveredBy: coverOf(alert, record.alerts, installedMs),
      finding,
    }));
  }

  /** Whether the replacement of a failing Job is running. It may take long to fail again, and only its success ends the trouble. */
  #isTriedAgain({ key, inherited }: WorkloadRecord): boolean {
    if (inherited?.check !== jobFailed.id) return false;
    const job = this.#options.findJob({ namespace: key.slice(0, key.indexOf("/")), name: inherited.job });
    return exists(inherited, job) && Boolean(job?.status.active);
  }
}

interface WorkloadRuns {
  readonly key: string;
  /** All findings about its runs. */
  readonly findings: readonly Finding[];
  /** Those that raise the alert that they share. */
  readonly raising: readonly Finding[];
}

function symptomKey(finding: Finding): string {
  return `${workloadKeyOf(finding)} ${finding.check}`;
}

function sharesAlert(finding: Finding): boolean {
  return isAboutRun(finding) && finding.severity === "warning" && alertedCause(finding) === "";
}

/**
 * Whether a finding that follows from a failed run still concerns a user who has muted failed Jobs. Lasting retries do, and so do runs
 * whose Jobs a history limit deletes. Runs that a TTL deletes are just failed Jobs.
 */
function addsToFailure({ object }: Finding, ofWorkload: readonly Finding[]): boolean {
  return object.kind === "Job" || ofWorkload.some((finding) => finding.deletedBy === "program" && raisesAlert(finding));
}

function alertNameOf(check: CheckId, { object }: Finding): string {
  if (check === jobFailed.id) return JOB_ALERTS.failed;
  const isJobOrPod =
    object.apiVersion === "batch/v1" ? object.kind === "Job" : object.apiVersion === "v1" && object.kind === "Pod";
  return isJobOrPod ? JOB_ALERTS.stuck : JOB_ALERTS.ownerStuck;
}

/** Returns the alerts that neither a success nor a silence has ended. If a problem outlasts a success, so do the alerts up to its own. */
function remainingAlerts(
  { alerts, lastSuccessMs = Number.NEGATIVE_INFINITY }: WorkloadRecord,
  { findings, raising }: WorkloadRuns,
  sinceMsOf: AlertDeciderOptions["sinceMsOf"],
): readonly RaisedAlert[] {
  const lasting = raising.map((finding) => sinceMsOf(finding)).filter((ms) => ms < lastSuccessMs);
  const goesOn = (sinceMs: number): boolean => sinceMs >= lastSuccessMs || lasting.some((ms) => sinceMs <= ms);
  const silenced = new Set(findings.filter(({ silencedUntil }) => silencedUntil !== undefined).flatMap(checksOf));
  for (const check of raising.flatMap(checksOf)) silenced.delete(check);
  return alerts.filter(({ check, sinceMs }) => goesOn(sinceMs) && !silenced.has(check));
}

/** A finding that alerts as another check has an alert of its own too, for users who have muted the other one. */
function checksOf(finding: Finding): readonly CheckId[] {
  return [...new Set([alertedCheckOf(finding), finding.check])];
}

function withNewAlerts(
  { alerts: known, lastSuccessMs }: WorkloadRecord,
  raising: readonly Finding[],
  sinceMsOf: AlertDeciderOptions["sinceMsOf"],
): readonly RaisedAlert[] {
  const alerts = new Map(known.map((alert) => [alert.check, alert]));
  for (const finding of raising.toSorted(byAge)) {
    const afterSuccessMs =
      lastSuccessMs !== undefined && lastSuccessMs <= sinceMsOf(finding) ? lastSuccessMs : undefined;
    // Trouble after a success is new, even if an earlier Job still has the same.
    for (const check of checksOf(finding)) if (isBeforeSuccess(alerts.get(check), afterSuccessMs)) alerts.delete(check);
    const sinceMs = alerts.get(alertedCheckOf(finding))?.sinceMs ?? sinceMsOf(finding);
    for (const check of checksOf(finding))
      getOrCreate(alerts, check, () => ({
        name: alertNameOf(check, finding),
        check,
        sinceMs,
        message: finding.message,
        afterSuccessMs,
        mayBeHealthy: finding.mayBeHealthy,
      }));
  }
  return [...alerts.values()];
}

function isBeforeSuccess(alert: RaisedAlert | undefined, successMs: number | undefined): boolean {
  return alert !== undefined && successMs !== undefined && alert.sinceMs < successMs;
}

/**
 * The first alert covers the later ones, unless a run has succeeded in between or its Job may be healthy. One from before the installation
 * only joins StalewatchOldFindings, so it covers no new one.
 */
function coverOf(alert: RaisedAlert, all: readonly RaisedAlert[], installedMs: number): string {
  const isOld = ({ sinceMs }: RaisedAlert): boolean => sinceMs < installedMs;
  const covers = (other: RaisedAlert): boolean =>
    isOld(other) === isOld(alert) && !other.mayBeHealthy && !isBeforeSuccess(other, alert.afterSuccessMs);
  const first = all.find((other) => other === alert || covers(other)) ?? alert;
  return first === alert ? "" : first.name;
}

/** A pending finding raises no alert, but shows that the trouble is not over. */
function keepsAlertGoing({ state, severity, silencedUntil, since }: Finding, now: number): boolean {
  if (state === "queued" || severity === "info" || silencedUntil !== undefined) return false;
  return state !== "pending" || now - Date.parse(since ?? "") >= MIN_CAUSE_MS;
}

/** Prefers a root cause to its symptoms, and then the newest finding. */
function latestCause(findings: readonly Finding[]): Finding | undefined {
  return findings.toSorted((a, b) => Number(!a.causedBy) - Number(!b.causedBy) || byAge(a, b)).at(-1);
}

function textsOf(
  alert: RaisedAlert,
  finding: Finding | undefined,
): Pick<WorkloadAlert, "state" | "message" | "firstMessage"> {
  if (!finding) return { state: alertStateOf({ check: crashLoop.id }), message: alert.message, firstMessage: "" };
  const hasChanged = !checksOf(finding).includes(alert.check);
  return { state: alertStateOf(finding), message: finding.message, firstMessage: hasChanged ? alert.message : "" };
}
