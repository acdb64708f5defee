// Decides which alerts the findings raise, and tells the table of problems. The Prometheus rules only select the result,
// and wait.
//
// Suppose that a CronJob's run can't pull its image, and so blocks the following runs. That gives two findings, but the
// second is a symptom of the first, so only the first raises an alert. When someone fixes the image, the symptom may
// outlast its cause by a moment. We therefore remember for ten minutes that it had a cause, and keep it quiet.
//
// This file also ends a workload's record (see evaluation/workloads.ts): once it has no finding, no alert and no
// running replacement, and it's too late for a replacement to appear.
import { resources } from "../../library/kube/index.ts";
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
import { pluralOf } from "../../cluster/sources/index.ts";
import { atOnce, Coverage, isOpen, type ProblemEntry, type Problems } from "../../problems/index.ts";
import {
  exists,
  hasHitDeadline,
  type JobFinder,
  REPLACED_WITHIN_MS,
  type WorkloadRecord,
  type WorkloadRecords,
} from "../evaluation/workloads.ts";
import { alertNameOf, decideRunAlerts, type RaisedAlert, withStandIns } from "./run-alerts.ts";
import { markSharedProblems } from "./shared-problems.ts";
import { alertId, type WorkloadAlert } from "./workload-alert.ts";

/** When a root cause ends, its symptoms stay quiet for this long, so that those that outlast it by a moment send no notification. */
const AFTER_CAUSE_MS = 10 * 60_000;

const JOBS = pluralOf(resources.jobs);

export interface AlertDeciderOptions {
  readonly problems: Problems<WorkloadAlert>;
  readonly workloads: WorkloadRecords;
  /** Returns the resource type of a finding's object. Defaults to Jobs. */
  readonly typeOf?: (finding: Finding) => string;
  /** Returns the labels of `--owner-labels` that have been read, by workload. Undefined if there are none to read. */
  readonly ownerLabels?: (() => ReadonlyMap<string, WorkloadAlert["ownerLabels"]>) | undefined;
  readonly findJob: JobFinder;
  /** Returns when a finding began, wall time in milliseconds. */
  readonly sinceMsOf: (finding: Finding) => number;
  /** When this sidecar first started, wall time in milliseconds. */
  readonly installedAt: () => number;
}

type ProblemsByWorkload = ReadonlyMap<string, readonly ProblemEntry<WorkloadAlert>[]>;

interface RunsOfWorkload {
  /** Its problems in the table. */
  readonly known: readonly ProblemEntry<WorkloadAlert>[];
  /** All findings about its runs, and those that raise an alert. */
  readonly findings: readonly Finding[];
  readonly raising: readonly Finding[];
}

/**
 * Turns findings into alerts. Warnings about a workload's runs share one alert (see run-alerts.ts). Every
 * other finding, such as a critical one or one with a shared cause, has its own alert for as long as it lasts.
 */
export class AlertDecider {
  readonly #options: AlertDeciderOptions;
  /** When each symptom (see `symptomKey`) last had a root cause. Entries expire after `AFTER_CAUSE_MS`. */
  readonly #lastCaused: Map<string, number> = new Map();

  constructor(options: AlertDeciderOptions) {
    this.#options = options;
  }

  /** Returns the open alerts. `findings` include the pending ones. */
  decide(findings: readonly Finding[], now: number, coverage: Coverage = new Coverage([])): readonly WorkloadAlert[] {
    const { problems, workloads, installedAt } = this.#options;
    problems.review(coverage, now);
    for (const [key, ms] of this.#lastCaused) if (now - ms >= AFTER_CAUSE_MS) this.#lastCaused.delete(key);
    const earlier = Map.groupBy(problems.all(), ({ detail }) => detail?.workload ?? "");
    const byWorkload = Map.groupBy(findings, workloadKeyOf);
    for (const key of [...workloads.all().map((record) => record.key), ...earlier.keys()])
      byWorkload.getOrInsertComputed(key, () => []);
    const alerts = [...byWorkload].flatMap(([key, own]) => {
      const raising = own.filter((finding) => this.#raises(finding, own, now));
      const single = raising.filter((finding) => !sharesAlert(finding)).map((finding) => this.#alertOf(finding));
      const known = earlier.get(key) ?? [];
      const runs = { known, findings: own.filter(isAboutRun), raising: raising.filter(sharesAlert) };
      return [...single, ...this.#alertsOfRuns(key, runs, now)];
    });
    const holding = this.#report(markSharedProblems(alerts, installedAt()), earlier, now);
    this.#endOthers(holding, now);
    return problems
      .all()
      .filter(isOpen)
      .flatMap((problem) => {
        const { detail, sinceMs, seenMs } = problem;
        return withStandIns({ ...detail, sinceMs, ...(seenMs < now && { lastSeenMs: seenMs }) });
      });
  }

  /** Tells the table that these alerts hold, and returns their IDs. */
  #report(alerts: readonly WorkloadAlert[], earlier: ProblemsByWorkload, now: number): ReadonlySet<string> {
    const { problems, typeOf = () => JOBS, ownerLabels: readLabels } = this.#options;
    const labels = alerts.length > 0 ? readLabels?.() : undefined;
    const holding = new Set<string>();
    for (const alert of alerts) {
      const { workload, finding, severity, sinceMs } = alert;
      const id = alertId(alert);
      // While a Job is being replaced, there's briefly no object to read the labels from.
      const ownerLabels = labels?.get(workload) ?? earlier.get(workload)?.at(-1)?.detail?.ownerLabels;
      const subject = {
        id,
        namespace: parseWorkloadKey(workload).namespace,
        parts: [finding ? typeOf(finding) : JOBS],
      };
      problems.failing(subject, sinceMs, now, { thresholds: atOnce(severity), detail: { ...alert, ownerLabels } });
      holding.add(id);
    }
    return holding;
  }

  #endOthers(holding: ReadonlySet<string>, now: number): void {
    const { problems } = this.#options;
    for (const problem of problems.all()) {
      if (holding.has(problem.id) || this.#isUnseen(problem)) continue;
      if (problem.detail?.phase) problems.fine(problem.id, now);
      else problems.gone(problem.id);
    }
  }

  /**
   * A finding stays until an evaluation removes it, so its absence is evidence. That doesn't hold after a restart, until
   * the workload's objects have been read and evaluated.
   */
  #isUnseen(problem: ProblemEntry<WorkloadAlert>): boolean {
    return problem.isRestored && !this.#options.problems.canSee(problem);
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

  #alertsOfRuns(key: string, { known, findings, raising }: RunsOfWorkload, now: number): readonly WorkloadAlert[] {
    const { problems, workloads, sinceMsOf, installedAt } = this.#options;
    const earlier = known.flatMap(raisedAlertOf);
    const record = workloads.get(key) ?? (raising.length + earlier.length > 0 ? workloads.set({ key }) : undefined);
    const subject = { id: key, namespace: parseWorkloadKey(key).namespace, parts: [JOBS] };
    if (!record || (findings.length === 0 && known.some((problem) => this.#isUnseen(problem)))) return [];
    const isReplacementActive = this.#isReplacementActive(record);
    const facts = { earlier, findings, raising, isReplacementActive, sinceMsOf, installedMs: installedAt(), now };
    const { holding, ended } = decideRunAlerts(record, facts);
    for (const { id, detail } of known)
      if (detail?.phase && ended.some(({ check }) => check === detail.check)) problems.gone(id);
    const isNeeded = isReplacementActive || earlier.length > ended.length || mayFailAgain(record, findings, now);
    if (!isNeeded && problems.canSee(subject)) workloads.delete(key);
    return holding;
  }

  #isReplacementActive({ key, inherited }: WorkloadRecord): boolean {
    if (inherited?.check !== jobFailed.id) return false;
    const job = this.#options.findJob({ namespace: parseWorkloadKey(key).namespace, name: inherited.job });
    return exists(inherited, job) && Boolean(job?.status.active);
  }
}

/** Whether a run has a problem, or was seen so recently that its replacement may still come. */
function mayFailAgain({ latest }: WorkloadRecord, findings: readonly Finding[], now: number): boolean {
  const hasFinding = findings.some(({ severity, laterSuccess }) => severity !== "info" && laterSuccess === undefined);
  return hasFinding || now - (latest?.seenMs ?? 0) <= REPLACED_WITHIN_MS;
}

function raisedAlertOf({ sinceMs, detail }: ProblemEntry<WorkloadAlert>): RaisedAlert | [] {
  if (!detail?.phase) return [];
  const { name, check, isShared, phase } = detail;
  return { ...phase, name, check, sinceMs, isShared };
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
