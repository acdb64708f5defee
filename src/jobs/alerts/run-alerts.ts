// Decides the alerts about the runs of one workload. A backup can't pull its image, so it blocks the next run, and then it hits its
// deadline. Those are phases of one problem, so the first alert goes on under its name, and the latest finding supplies its text.
// A later phase has an alert too, which the first one covers: the rules only select it if the user has lowered or delayed that one.
//
// The first alert holds while any finding shows trouble, or while a replacement retries the failed Job. A success or a silence ends it
// for good. Otherwise, the table of problems remembers it for as long as it takes to replace a Job.
import { alertedCheckOf, alertStateOf, jobFailed } from "../../checks/index.ts";
import { byAge, causeFirst, type CheckId, type Finding, JOB_ALERTS } from "../../cluster/findings/index.ts";
import { createdAtOf, MIN_CAUSE_MS, type WorkloadRecord } from "../evaluation/workloads.ts";
import type { RunPhase, WorkloadAlert } from "./workload-alert.ts";

const RETRIED = "is being retried";

/** An alert about a workload's runs, before it gets its texts. */
export interface RaisedAlert extends RunPhase, Pick<WorkloadAlert, "name" | "check" | "sinceMs" | "isShared"> {}

export interface RunAlerts {
  readonly holding: readonly WorkloadAlert[];
  /** The earlier alerts that have ended for good. */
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
  const lasting = all.earlier.filter((alert) => lasts(alert, record, facts));
  const raised = raiseAlerts(lasting, record, facts);
  const isRetrying = isReplacementActive && !isRepaired;
  const described = raised.flatMap((alert): WorkloadAlert | [] => {
    const first = findFirstPhase(alert, raised, record, all.installedMs);
    const phases = { isFirst: first === alert, current, raising: facts.raising, isRetrying };
    const { finding, isRetried } = findLatestPhase(alert, record, phases);
    if (!finding && !isRetried) return [];
    if (finding && alertedCheckOf(finding) === alert.check) alert.message = causeFirst(finding);
    const { name, check, sinceMs, isShared, ...phase } = alert;
    return {
      workload: record.key,
      name,
      check,
      sinceMs,
      severity: "warning",
      cause: "",
      coveredBy: first === alert ? "" : first.name,
      ...describe(alert, finding, isRetried),
      finding,
      retriedBy: isRetried ? record.inherited?.job : undefined,
      isShared,
      phase,
    };
  });
  return { holding: described, ended: all.earlier.filter((alert) => !raised.includes(alert)) };
}

interface Phases extends Pick<FactsAboutRuns, "raising"> {
  readonly isFirst: boolean;
  /** The findings that show trouble. */
  readonly current: readonly Finding[];
  readonly isRetrying: boolean;
}

/** Returns what keeps an alert going. The first one follows every phase, unless it's about a stuck run that a success has overtaken. */
function findLatestPhase(
  { check, sinceMs }: RaisedAlert,
  { lastSuccessMs = Number.NEGATIVE_INFINITY, inherited }: WorkloadRecord,
  { isFirst, current, raising, isRetrying }: Phases,
): { readonly finding: Finding | undefined; readonly isRetried: boolean } {
  const follows = (other: CheckId): boolean => other === check || (isFirst && sinceMs >= lastSuccessMs);
  const followed = current.filter((finding) => follows(alertedCheckOf(finding)));
  const finding = chooseQuotedFinding(followed, raising);
  const isOfPredecessor = !finding || (finding.state === "failed" && finding.object.uid !== inherited?.uid);
  return { finding, isRetried: isRetrying && follows(jobFailed.id) && isOfPredecessor };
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

/**
 * Whether an alert continues, because neither a success nor a silence has ended it. A run that stays stuck despite a
 * later success keeps its alert.
 */
function lasts(alert: RaisedAlert, record: WorkloadRecord, facts: FactsAboutRuns): boolean {
  const { findings, raising, sinceMsOf } = facts;
  const isOwn = (finding: Finding): boolean => alertedCheckOf(finding) === alert.check;
  if (findings.some((one) => isOwn(one) && one.silencedUntil !== undefined) && !raising.some(isOwn)) return false;
  const successMs = record.lastSuccessMs ?? Number.NEGATIVE_INFINITY;
  if (alert.sinceMs >= successMs) return true;
  const lasting = raising.filter(isOwn);
  // Trouble after a success is new, even if an earlier Job still has the same.
  return lasting.length > 0 && lasting.every((finding) => sinceMsOf(finding) < successMs);
}

/** Adds an alert for each check that raises one. */
function raiseAlerts(
  lasting: readonly RaisedAlert[],
  record: WorkloadRecord,
  facts: FactsAboutRuns,
): readonly RaisedAlert[] {
  const alerts = [...lasting];
  for (const [check, findings] of Map.groupBy(facts.raising.toSorted(byAge), alertedCheckOf)) {
    const alert = alerts.find((other) => other.check === check) ?? newAlert(check, findings, record, facts);
    if (!alerts.includes(alert)) alerts.push(alert);
    for (const finding of findings) {
      if (finding.check === check || alert.standIns.some((other) => other.check === finding.check)) continue;
      alert.standIns = [...alert.standIns, { name: alertNameOf(finding.check, finding), check: finding.check }];
    }
  }
  return alerts;
}

/** Creates an alert. `findings` must not be empty, and has the oldest first. */
function newAlert(
  check: CheckId,
  findings: readonly Finding[],
  { lastSuccessMs = Number.NEGATIVE_INFINITY }: WorkloadRecord,
  { sinceMsOf, installedMs }: FactsAboutRuns,
): RaisedAlert {
  const oldest = findings[0] as Finding;
  const first = findings.find((finding) => sinceMsOf(finding) >= lastSuccessMs) ?? oldest;
  // A streak may reach back before the installation. If it had no alert then, a Job that fails afterwards is news.
  const isNews = sinceMsOf(first) < installedMs && first.state === "failed" && createdAtOf(first) >= installedMs;
  const sinceMs = isNews ? createdAtOf(first) : sinceMsOf(first);
  return { name: alertNameOf(check, first), check, sinceMs, message: causeFirst(first), standIns: [] };
}

/**
 * Returns the alert with which this one's problem began. A success in between starts a new problem. So does the installation, because
 * an alert from before it only appears in StalewatchOldFindings.
 */
function findFirstPhase(
  alert: RaisedAlert,
  all: readonly RaisedAlert[],
  { lastSuccessMs = Number.NEGATIVE_INFINITY }: WorkloadRecord,
  installedMs: number,
): RaisedAlert {
  const isSameProblem = ({ sinceMs }: RaisedAlert): boolean =>
    [lastSuccessMs, installedMs].every((ms) => sinceMs < ms === alert.sinceMs < ms);
  return all.find(isSameProblem) ?? alert;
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
