// Builds the rows for Kubernetes' own Job and CronJob controllers in the controllers report.
//
// The Job checks already notice when these two stop. If new Jobs never start, for example, each gets a finding that
// blames the Job controller, and this file sums those up. The row is only critical if several objects are waiting and
// the controller has done nothing since, because one stuck Job doesn't prove that it's down.
import { compareText } from "../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Job, keyOf } from "../library/kube/index.ts";
import { noAnswer } from "../checks/index.ts";
import { causeOfController, controllerCause, type Finding, needsAttention } from "../cluster/findings/index.ts";
import { CONTROLLER_MANAGER } from "../cluster/profiles/index.ts";
import type { ControllerView, WaitingObjectView } from "./report.ts";
import type { DelayAccount } from "./delays/delay-account.ts";
import { controllerFinding, type ControllerProblem, worstOf } from "./diagnoses/problem.ts";
import { stopProblem } from "./diagnoses/stopped-process.ts";
import { describeStop, diagnose, processFacts } from "./process/diagnosis.ts";
import { type CachedType, causeInTarget } from "./process/target-metrics.ts";
import type { ControllerProcess } from "./process/processes.ts";
import type { QueryContext } from "./row.ts";
import { baseStatus, responseView, timeOrNull, workloadView } from "./views.ts";

/** When the Job controller last started a Job, and when the CronJob controller last created one. */
export class JobActivity {
  /** API timestamps, which sort as text. */
  #started = "";
  #created = "";

  observe(job: DeepReadonly<Job>): void {
    const [{ startTime = "" }, { creationTimestamp = "" }] = [job.status, job.metadata];
    if (startTime > this.#started) this.#started = startTime;
    if (creationTimestamp > this.#created && controllerOf(job)?.kind === "CronJob") this.#created = creationTimestamp;
  }

  /** Wall time in milliseconds, or NaN. */
  lastReconcileAt(controller: JobController): number {
    return Date.parse(controller === "job" ? this.#started : this.#created);
  }
}

type JobController = "job" | "cronjob";

interface JobSources {
  readonly activity: JobActivity;
  /** The number of objects, or why they cannot be read. Undefined leaves the controller out. */
  readonly objects: Readonly<Record<JobController, number | string | undefined>>;
  /** From the creation of a Job to its start, and from the due time of a run to its Job. */
  readonly delays: Readonly<Record<"job_start" | "cronjob_schedule", DelayAccount>>;
}

const CAUSES: Readonly<Record<JobController, string>> = { job: controllerCause.job, cronjob: controllerCause.cronJob };

const CHILDREN: Readonly<Record<JobController, CachedType>> = {
  job: { group: "", resource: "pods" },
  cronjob: { group: "batch", resource: "jobs" },
};

/** Builds the rows of the Job and CronJob controllers from the findings of Jobs and CronJobs that blame them. Those raise the alert. */
export function jobControllerViews(sources: JobSources, options: QueryContext): readonly ControllerView[] {
  const process = options.processes.find({ lease: CONTROLLER_MANAGER.lease, lastSeenAt: Number.NEGATIVE_INFINITY });
  return (["job", "cronjob"] as const).flatMap((name) => {
    const objects = sources.objects[name];
    if (objects === undefined) return [];
    const waiting = options.findings
      .filter(({ cause }) => cause === CAUSES[name])
      .toSorted((a, b) => (b.ageSeconds ?? 0) - (a.ageSeconds ?? 0) || compareText(keyOf(a.object), keyOf(b.object)));
    const lastReconcileAt = sources.activity.lastReconcileAt(name);
    const lateness = name === "cronjob" ? sources.delays.cronjob_schedule.view() : null;
    const view: ControllerView = {
      name,
      program: CONTROLLER_MANAGER.program,
      aliases: [],
      workload: workloadView(process),
      ...baseStatus({
        problem: typeof objects === "string" ? objects : undefined,
        isPending: waiting.length > 0,
        lastReconcileAt,
        now: options.now,
      }),
      tested: true,
      resources: [`${name}s.batch`],
      objects: { total: typeof objects === "number" ? objects : 0, failing: 0, paused: 0 },
      waiting: waiting.length,
      waitingObjects: waiting.slice(0, options.limit).map(waitingObject),
      loops: [],
      lastAnswerAt: timeOrNull(lastReconcileAt),
      response: name === "job" ? responseView(sources.delays.job_start) : null,
      lateness: lateness ? [{ interval: "schedule", ...lateness }] : [],
      finding: null,
      evidence: [...processFacts(process), `stalewatch jobs checks ${name}s.batch`],
    };
    const problem = worstOf([
      waitingJobsProblem({ name, process, waiting, lastReconcileAt }, options),
      stopProblem(process, options),
    ]);
    if (!problem)
      return process.stoppedAt === undefined ? view : { ...view, status: "pending", why: describeStop(process) };
    return {
      ...view,
      status: problem.severity,
      why: problem.message,
      finding: controllerFinding(name, view.program, problem),
    };
  });
}

interface JobCase {
  readonly name: JobController;
  readonly process: ControllerProcess;
  readonly waiting: readonly Finding[];
  readonly lastReconcileAt: number;
}

function waitingJobsProblem(
  { name, process, waiting, lastReconcileAt }: JobCase,
  { targets }: QueryContext,
): ControllerProblem | undefined {
  const stuck = waiting.filter(({ state, severity }) => state === "stuck" && severity !== "info");
  const first = stuck.find(needsAttention) ?? stuck[0];
  if (!first) return undefined;
  const unreconciled = waiting.filter(({ since }) => !(lastReconcileAt > Date.parse(since ?? "")));
  const severity = first.severity === "critical" && unreconciled.length > 1 ? "critical" : "warning";
  const types = { group: "batch", resource: `${name}s`, children: CHILDREN[name] };
  const names = { ...CONTROLLER_MANAGER, ...types, queue: name, cacheName: CONTROLLER_MANAGER.program };
  const program = diagnose(process, causeInTarget(names, targets));
  const { since, silencedUntil } = first;
  return {
    check: noAnswer.id,
    reason: waitReason(first),
    severity,
    since,
    message: `${first.message}${program.remark}`,
    cause: program.cause,
    ...causeOfController({ lease: process.leaseFinding, object: first }),
    next: [...program.next, { text: "List the waiting objects.", command: "stalewatch jobs" }],
    ...(silencedUntil && { silencedUntil }),
  };
}

function waitReason({ check }: Finding): WaitingObjectView["reason"] {
  if (check === "job-ignored") return "NeverReconciled";
  return check === "run-overdue" ? "RunOverdue" : "ChangeNotAcknowledged";
}

function waitingObject(finding: Finding): WaitingObjectView {
  const {
    object: { kind, namespace, name },
    since,
    sinceSource,
    ageSeconds,
  } = finding;
  // An API timestamp has whole seconds, and the age is rounded down.
  const isStamped = ageSeconds !== null && sinceSource !== "observed";
  const bounds = isStamped
    ? { ageSeconds: Math.max(0, ageSeconds - 1), ageUpperBoundSeconds: ageSeconds + 1 }
    : { ageSeconds, ageUpperBoundSeconds: null };
  return { kind, namespace, name, reason: waitReason(finding), since, sinceSource, ...bounds };
}
