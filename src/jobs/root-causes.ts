import { compareText } from "../base/index.ts";
import { byAge, type Finding } from "./finding.ts";
import { controllerCause } from "./text.ts";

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
const CONTROLLERS: ReadonlySet<string | undefined> = new Set(Object.values(controllerCause));

/**
 * Finds out which findings follow from others: a CronJob is blocked or accumulates Jobs because a run is stuck, and a controller does
 * nothing because kube-controller-manager has no leader.
 *
 * A cause may still be pending, so that its effects raise no alert before it does. A finding of severity `info` is never a cause, because
 * nothing would raise an alert.
 */
export class RootCauses {
  /** The oldest finding for each problem that others can follow from. */
  readonly #causes: Map<string, Finding> = new Map();

  constructor(findings: Iterable<Finding>) {
    for (const finding of findings) {
      const problem = problemShownBy(finding);
      if (problem === undefined) continue;
      const other = this.#causes.get(problem);
      const isOlder = !other || (byAge(finding, other) || compareText(finding.object.name, other.object.name)) < 0;
      if (isOlder) this.#causes.set(problem, finding);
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

function problemShownBy({ check, severity, state, cause, object, owner }: Finding): string | undefined {
  if (severity === "info" || state === "queued") return undefined;
  if (cause === CONTROLLER_MANAGER) return cause;
  const isStuckRun = object.kind === "Job" && owner.kind === "CronJob" && !OF_FINISHED_JOBS.has(check);
  return isStuckRun ? `run of ${object.namespace}/${owner.name}` : undefined;
}

function problemThatExplains({ reason, cause, object }: Finding): string | undefined {
  if (CONTROLLERS.has(cause)) return CONTROLLER_MANAGER;
  return FOLLOWS_FROM_RUN.has(reason) ? `run of ${object.namespace}/${object.name}` : undefined;
}
