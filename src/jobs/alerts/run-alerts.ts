// Decides the alerts about the runs of one workload. A backup can't pull its image and then hits its deadline: those are two phases of one
// problem, so StalewatchJobStuck covers StalewatchJobFailed. Someone fixes the image, and the next run crashes: that's a new cause, so
// StalewatchJobFailed fires on its own, and StalewatchJobStuck ends.
//
// An alert holds while a finding shows its cause, or while a replacement retries the failed Job. A success or a silence ends it for good.
// Otherwise, the table of problems remembers it for as long as it takes to replace a Job.
import { alertedCheckOf, alertStateOf, jobFailed } from "../../checks/index.ts";
import { byAge, causeFirst, type CheckId, type Finding, JOB_ALERTS } from "../../cluster/findings/index.ts";
import { createdAtOf, hasHitDeadline, isOutcome, MIN_CAUSE_MS, type WorkloadRecord } from "../evaluation/workloads.ts";
import type { RunPhase, WorkloadAlert } from "./workload-alert.ts";

const RETRIED = "is being retried";

/** An alert about a workload's runs, before it gets its texts. */
export interface RaisedAlert extends RunPhase, Pick<WorkloadAlert, "name" | "check" | "sinceMs" | "isShared"> {}

export interface RunAlerts {
  readonly holding: readonly WorkloadAlert[];
  /** The earlier alerts that have ended for good, or were replaced by one with a new cause. */
  readonly ended: readonly RaisedAlert[];
}

/** What is known about a workload's runs right now. Times are wall time in milliseconds. */
export interface FactsAboutRuns {
  /** Its alerts in the table of problems, in the order in which they were raised. */
  readonly earlier: readonly RaisedAlert[];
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

export function decideRunAlerts(record: WorkloadRecord, all: FactsAboutRuns): RunAlerts {
  const { now, isReplacementActive } = all;
  const isRepaired = isReplacementActive && now >= (record.inherited?.repairedMs ?? Number.POSITIVE_INFINITY);
  // A CronJob's next run doesn't mean that anyone has repaired anything.
  const counts = ({ deleted, owner }: Finding): boolean => !(isRepaired && deleted && owner.kind !== "CronJob");
  const facts = { ...all, raising: all.raising.filter(counts) };
  const current = all.findings.filter((finding) => counts(finding) && showsTrouble(finding, now));
  const byCause = Map.groupBy(current, (finding) => findCause(finding, record, all.earlier));
  const lasting = all.earlier.filter((alert) => lasts(alert, record, facts));
  const raised = raiseAlerts(lasting, record, facts);
  const holding = raised.filter(({ cause }) => {
    return byCause.has(cause) || (cause === jobFailed.id && isReplacementActive && !isRepaired);
  });
  const described = holding.map((alert): WorkloadAlert => {
    const finding = chooseQuotedFinding(byCause.get(alert.cause) ?? [], facts.raising);
    const isRetried =
      isReplacementActive && alert.cause === jobFailed.id && finding?.object.uid !== record.inherited?.uid;
    if (finding && alertedCheckOf(finding) === alert.check) alert.message = causeFirst(finding);
    const { name, check, sinceMs, isShared, ...phase } = alert;
    return {
      workload: record.key,
      name,
      check,
      sinceMs,
      severity: "warning",
      cause: "",
      coveredBy: findCover(alert, holding, all.installedMs),
      ...describe(alert, finding, isRetried),
      finding,
      retriedBy: isRetried ? record.inherited?.job : undefined,
      isShared,
      phase,
    };
  });
  return { holding: described, ended: all.earlier.filter((alert) => !raised.includes(alert)) };
}

/** Returns the alert, and those of its stand-ins, which it covers. */
export function withStandIns(alert: WorkloadAlert): readonly WorkloadAlert[] {
  const coveredBy = alert.coveredBy || alert.name;
  return [alert, ...(alert.phase?.standIns ?? []).map(({ name, check }) => ({ ...alert, name, check, coveredBy }))];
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
function findCause(finding: Finding, { deadlines, latest }: WorkloadRecord, alerts: readonly RaisedAlert[]): CheckId {
  const check = alertedCheckOf(finding);
  if (!isOutcome(finding)) return check;
  const before = hasHitDeadline(finding) ? deadlines?.find(({ uid }) => uid === finding.object.uid) : latest;
  return before?.check ?? alerts.find((alert) => alert.check === check)?.cause ?? check;
}

/**
 * Whether an alert continues, because neither a success nor a silence has ended it. A run that stays stuck despite a
 * later success keeps its alert.
 */
function lasts(alert: RaisedAlert, record: WorkloadRecord, facts: FactsAboutRuns): boolean {
  const { earlier, findings, raising, sinceMsOf } = facts;
  const isOwn = (finding: Finding): boolean => alertedCheckOf(finding) === alert.check;
  if (findings.some((one) => isOwn(one) && one.silencedUntil !== undefined) && !raising.some(isOwn)) return false;
  const successMs = record.lastSuccessMs ?? Number.NEGATIVE_INFINITY;
  if (alert.sinceMs >= successMs) return true;
  const lasting = raising.filter((finding) => findCause(finding, record, earlier) === alert.cause);
  // Trouble after a success is new, even if an earlier Job still has the same.
  return lasting.length > 0 && lasting.every((finding) => sinceMsOf(finding) < successMs);
}

/** Adds an alert for each check that raises one. A new cause replaces that check's alert. */
function raiseAlerts(
  lasting: readonly RaisedAlert[],
  record: WorkloadRecord,
  facts: FactsAboutRuns,
): readonly RaisedAlert[] {
  let alerts = lasting;
  const byCheck = Map.groupBy(facts.raising.toSorted(byAge), alertedCheckOf);
  for (const [check, findings] of byCheck) {
    const causes = findings.map((finding) => findCause(finding, record, alerts));
    // A crash beside a stuck run's deadline is a problem of its own.
    const cause = causes.includes(check) ? check : (causes.at(-1) ?? check);
    const own = findings.filter((_, index) => causes[index] === cause);
    const known = alerts.find((alert) => alert.check === check);
    const alert = known?.cause === cause ? known : newAlert({ check, cause }, own, record, facts);
    if (alert !== known) alerts = [...alerts.filter((other) => other !== known), alert];
    for (const finding of findings) {
      if (finding.check === check || alert.standIns.some((other) => other.check === finding.check)) continue;
      alert.standIns = [...alert.standIns, { name: alertNameOf(finding.check, finding), check: finding.check }];
    }
  }
  return alerts;
}

/** Creates an alert. `findings` must not be empty, and has the oldest first. */
function newAlert(
  { check, cause }: Pick<RaisedAlert, "check" | "cause">,
  findings: readonly Finding[],
  { lastSuccessMs = Number.NEGATIVE_INFINITY }: WorkloadRecord,
  { sinceMsOf, installedMs }: FactsAboutRuns,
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
