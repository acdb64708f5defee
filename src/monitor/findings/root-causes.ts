import { compareText } from "../../runtime/base/index.ts";
import { byAge, type Finding } from "./finding.ts";
import { controllerCause, DEFAULT_SCHEDULER, schedulerCause } from "./text.ts";

/** Reasons of a CronJob that a stuck run explains. */
const FOLLOWS_FROM_RUN: ReadonlySet<string> = new Set(["JobAlreadyActive", "JobsNotStarting"]);

/** Checks of Jobs that may have finished, and then block nothing. */
const OF_FINISHED_JOBS: ReadonlySet<string> = new Set([
  "ttl-ignored",
  "tracking-finalizer",
  "job-deletion-blocked",
  "job-failed",
]);

const CONTROLLER_MANAGER = "leader of Lease kube-system/kube-controller-manager";
const SCHEDULER = "leader of Lease kube-system/kube-scheduler";
const CONTROLLERS: ReadonlySet<string | undefined> = new Set(Object.values(controllerCause));

/**
 * Finds out which findings follow from others: a CronJob is blocked or accumulates Jobs because a run is stuck, a controller or the
 * scheduler does nothing because it has no leader, and a run whose events have expired waits for the same volume as another run.
 *
 * A cause may still be pending, so that its effects raise no alert before it does. A finding of severity `info` is never a cause, because
 * nothing would raise an alert.
 */
export class RootCauses {
  /** The oldest finding for each problem that others can follow from. */
  readonly #causes: Map<string, Finding> = new Map();

  constructor(findings: Iterable<Finding>) {
    for (const finding of findings) {
      for (const problem of problemsShownBy(finding)) {
        const other = this.#causes.get(problem);
        const isOlder = !other || (byAge(finding, other) || compareText(finding.object.name, other.object.name)) < 0;
        if (isOlder) this.#causes.set(problem, finding);
      }
    }
  }

  /** Returns the finding with its current `causedBy`: the same object if that has not changed. */
  link(finding: Finding): Finding {
    const cause = this.#causes.get(problemThatExplains(finding) ?? "");
    if (finding.causedBy?.check === cause?.check && finding.causedBy?.name === cause?.object.name) return finding;
    const { causedBy: _, ...unlinked } = finding;
    if (!cause) return unlinked;
    const { kind, namespace, name } = cause.object;
    return { ...unlinked, causedBy: { check: cause.check, kind, namespace, name } };
  }
}

function problemsShownBy({ check, reason, severity, state, cause, object, owner }: Finding): readonly string[] {
  if (severity === "info" || state === "queued") return [];
  if (cause === CONTROLLER_MANAGER || cause === SCHEDULER) return [cause];
  if (object.kind !== "Job" || owner.kind !== "CronJob") return [];
  const cronJob = `${object.namespace}/${owner.name}`;
  if (OF_FINISHED_JOBS.has(check)) return state === "failed" ? [`failure of ${cronJob}`] : [];
  // Replace may delete each run while its finding is pending, and then nothing would raise an alert.
  if (state === "pending") return [`run of ${cronJob}`];
  const lacksVolume = reason === "FailedAttachVolume" || reason === "FailedMount";
  return [`run of ${cronJob}`, `failure of ${cronJob}`, ...(lacksVolume ? [`volume of ${cronJob}`] : [])];
}

function problemThatExplains({ check, reason, cause, object, owner }: Finding): string | undefined {
  if (CONTROLLERS.has(cause) || reason === "RunSkipped") return CONTROLLER_MANAGER;
  if (check === "no-success") return `failure of ${object.namespace}/${object.name}`;
  if (cause === schedulerCause(DEFAULT_SCHEDULER)) return SCHEDULER;
  if (reason === "SandboxNotReady" && owner.kind === "CronJob") return `volume of ${object.namespace}/${owner.name}`;
  return FOLLOWS_FROM_RUN.has(reason) ? `run of ${object.namespace}/${object.name}` : undefined;
}
