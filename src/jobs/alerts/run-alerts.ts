// Decides the alerts about the runs of one workload. A backup can't pull its image and then hits its deadline: those are two phases of one
// problem, so StalewatchJobStuck covers StalewatchJobFailed. Someone fixes the image, and the next run crashes: that's a new cause, so
// StalewatchJobFailed fires on its own, and StalewatchJobStuck ends.
//
// An alert is exported while a finding shows its cause, or while a replacement retries the failed Job. It's forgotten when a run
// succeeds, when it's silenced, or when nothing has shown its cause for longer than it takes to replace a Job.
import { alertedCheckOf, alertStateOf, jobFailed } from "../../checks/index.ts";
import { byAge, causeFirst, type CheckId, type Finding, JOB_ALERTS } from "../../cluster/findings/index.ts";
import {
  createdAtOf,
  hasHitDeadline,
  isOutcome,
  MIN_CAUSE_MS,
  type RaisedAlert,
  REPLACED_WITHIN_MS,
  type WorkloadRecord,
} from "../evaluation/workloads.ts";
import type { WorkloadAlert } from "./workload-alert.ts";

const RETRIED = "is being retried";

/** What is known about a workload's runs right now. Times are wall time in milliseconds. */
export interface FactsAboutRuns {
  /** All findings about its runs, including pending ones. */
  readonly findings: readonly Finding[];
  /** Those that raise an alert. */
  readonly raising: readonly Finding[];
  /** Whether the Job that has replaced a failed one is running. */
  readonly isReplacementActive: boolean;
  readonly sinceMsOf: (finding: Finding) => number;
  readonly installedMs: number;
  readonly now: number;
}

/** Updates the alerts in the record, and returns those that hold now. */
export function decideRunAlerts(record: WorkloadRecord, all: FactsAboutRuns): readonly WorkloadAlert[] {
  const { now, isReplacementActive } = all;
  const isRepaired = isReplacementActive && now >= (record.inherited?.repairedMs ?? Number.POSITIVE_INFINITY);
  // A CronJob's next run doesn't mean that anyone has repaired anything.
  const counts = ({ deleted, owner }: Finding): boolean => !(isRepaired && deleted && owner.kind !== "CronJob");
  const facts = { ...all, raising: all.raising.filter(counts) };
  const current = all.findings.filter((finding) => counts(finding) && showsTrouble(finding, now));
  const byCause = Map.groupBy(current, (finding) => findCause(finding, record));
  record.alerts = record.alerts.filter((alert) => lasts(alert, record, facts));
  raiseAlerts(record, facts);
  const holding = record.alerts.filter(({ cause }) => {
    return byCause.has(cause) || (cause === jobFailed.id && isReplacementActive && !isRepaired);
  });
  for (const alert of holding) alert.seenMs = now;
  record.alerts = record.alerts.filter(({ seenMs }) => now - seenMs <= REPLACED_WITHIN_MS);
  return holding.flatMap((alert) => {
    const finding = chooseQuotedFinding(byCause.get(alert.cause) ?? [], facts.raising);
    const isRetried =
      isReplacementActive && alert.cause === jobFailed.id && finding?.object.uid !== record.inherited?.uid;
    if (finding && alertedCheckOf(finding) === alert.check) alert.message = causeFirst(finding);
    const coveredBy = findCover(alert, holding, all.installedMs);
    const { name, check, sinceMs } = alert;
    const retriedBy = isRetried ? record.inherited?.job : undefined;
    const common = { workload: record.key, sinceMs, severity: "warning", cause: "", finding } as const;
    const main = { ...common, ...describe(alert, finding, isRetried), name, check, coveredBy, retriedBy };
    const standIns = alert.standIns.map((one) => ({
      ...main,
      name: one.name,
      check: one.check,
      coveredBy: coveredBy || name,
    }));
    return [main, ...standIns];
  });
}

export function alertNameOf(check: CheckId, { object }: Finding): string {
  if (check === jobFailed.id) return JOB_ALERTS.failed;
  const isJobOrPod =
    object.apiVersion === "batch/v1" ? object.kind === "Job" : object.apiVersion === "v1" && object.kind === "Pod";
  return isJobOrPod ? JOB_ALERTS.stuck : JOB_ALERTS.ownerStuck;
}

/** A pending finding raises no alert, but shows that the trouble is not over. */
function showsTrouble({ state, severity, silencedUntil, since, laterSuccess }: Finding, now: number): boolean {
  if (state === "queued" || severity === "info" || silencedUntil !== undefined || laterSuccess !== undefined)
    return false;
  return state !== "pending" || now - Date.parse(since ?? "") >= MIN_CAUSE_MS;
}

/** Returns the check that explains a finding: its own, or for a mere outcome, whatever was wrong with the runs before. */
function findCause(finding: Finding, { deadlines, latest, alerts }: WorkloadRecord): CheckId {
  const check = alertedCheckOf(finding);
  if (!isOutcome(finding)) return check;
  const before = hasHitDeadline(finding) ? deadlines?.find(({ uid }) => uid === finding.object.uid) : latest;
  return before?.check ?? alerts.find((alert) => alert.check === check)?.cause ?? check;
}

/**
 * Whether an alert continues, because neither a success nor a silence has ended it. A run that stays stuck despite a
 * later success keeps its alert.
 */
function lasts(alert: RaisedAlert, record: WorkloadRecord, { findings, raising, sinceMsOf }: FactsAboutRuns): boolean {
  const isOwn = (finding: Finding): boolean => alertedCheckOf(finding) === alert.check;
  if (findings.some((one) => isOwn(one) && one.silencedUntil !== undefined) && !raising.some(isOwn)) return false;
  const successMs = record.lastSuccessMs ?? Number.NEGATIVE_INFINITY;
  if (alert.sinceMs >= successMs) return true;
  const lasting = raising.filter((finding) => findCause(finding, record) === alert.cause);
  // Trouble after a success is new, even if an earlier Job still has the same.
  return lasting.length > 0 && lasting.every((finding) => sinceMsOf(finding) < successMs);
}

/** Makes sure that the record has one alert for each check that raises one. A new cause replaces that check's alert. */
function raiseAlerts(record: WorkloadRecord, facts: FactsAboutRuns): void {
  const byCheck = Map.groupBy(facts.raising.toSorted(byAge), alertedCheckOf);
  for (const [check, findings] of byCheck) {
    const causes = findings.map((finding) => findCause(finding, record));
    // A crash beside a stuck run's deadline is a problem of its own.
    const cause = causes.includes(check) ? check : (causes.at(-1) ?? check);
    const own = findings.filter((_, index) => causes[index] === cause);
    const known = record.alerts.find((alert) => alert.check === check);
    const alert = known?.cause === cause ? known : newAlert({ check, cause }, own, record, facts);
    if (alert !== known) record.alerts = [...record.alerts.filter((other) => other !== known), alert];
    for (const finding of findings) {
      if (finding.check === check || alert.standIns.some((other) => other.check === finding.check)) continue;
      alert.standIns = [...alert.standIns, { name: alertNameOf(finding.check, finding), check: finding.check }];
    }
  }
}

/** Creates an alert. `findings` must not be empty, and has the oldest first. */
function newAlert(
  { check, cause }: Pick<RaisedAlert, "check" | "cause">,
  findings: readonly Finding[],
  { lastSuccessMs = Number.NEGATIVE_INFINITY }: WorkloadRecord,
  { sinceMsOf, installedMs, now }: FactsAboutRuns,
): RaisedAlert {
  const oldest = findings[0] as Finding;
  const first = findings.find((finding) => sinceMsOf(finding) >= lastSuccessMs) ?? oldest;
  // A streak may reach back before the installation. If it had no alert then, a Job that fails afterwards is news.
  const isNews = sinceMsOf(first) < installedMs && first.state === "failed" && createdAtOf(first) >= installedMs;
  const sinceMs = isNews ? createdAtOf(first) : sinceMsOf(first);
  return {
    name: alertNameOf(check, first),
    check,
    cause,
    sinceMs,
    message: causeFirst(first),
    seenMs: now,
    standIns: [],
  };
}

/**
 * Returns the name of the earlier alert that covers this one, or "". The first alert for a cause covers its later
 * phases. One from before the installation doesn't cover newer ones, because it only appears in StalewatchOldFindings.
 */
function findCover(alert: RaisedAlert, all: readonly RaisedAlert[], installedMs: number): string {
  const isOld = ({ sinceMs }: RaisedAlert): boolean => sinceMs < installedMs;
  const first = all.find((other) => other.cause === alert.cause && isOld(other) === isOld(alert)) ?? alert;
  return first === alert ? "" : first.name;
}

/**
 * Chooses the finding that an alert quotes. It prefers one that raises an alert, then a root cause over its symptoms,
 * and then the newest.
 */
function chooseQuotedFinding(findings: readonly Finding[], raising: readonly Finding[]): Finding | undefined {
  const isRaising = new Set(raising);
  const rank = (finding: Finding): number => 2 * Number(isRaising.has(finding)) + Number(!finding.causedBy);
  return findings.toSorted((a, b) => rank(a) - rank(b) || byAge(a, b)).at(-1);
}

function describe(
  alert: RaisedAlert,
  finding: Finding | undefined,
  isRetried: boolean,
): Pick<WorkloadAlert, "state" | "message" | "firstMessage"> {
  if (!finding || isRetried)
    return { state: RETRIED, message: `${alert.message}. A new Job is running`, firstMessage: "" };
  const firstMessage = alertedCheckOf(finding) === alert.check ? "" : alert.message;
  return { state: alertStateOf(finding), message: causeFirst(finding), firstMessage };
}
