// Joins two problems of one Job into one finding, so that the first doesn't hide the second. For example, a quota
// rejects some of a Job's pods, while those that exist can't be scheduled.
import { omitUndefined } from "../../library/base/index.ts";
import { bySeverity, type Finding, type RawFinding } from "../../cluster/findings/index.ts";

export interface JobProblem {
  readonly raw: RawFinding;
  readonly finding: Finding;
  /** The headline that `finding` has once it is no longer pending. */
  readonly finalHeadline: string;
}

/** Times have whole seconds, and the scheduler needs a moment to respond. */
const SCHEDULER_SLACK_MS = 10_000;

/** Whether `other` is reported too: it concerns other pods, has another `sharedText`, and has reached its threshold or may cause `first`. */
export function isSecondProblem(first: JobProblem, other: JobProblem): boolean {
  const { raw, finding } = other;
  if (finding.silencedUntil !== undefined || raw.pods?.some((pod) => first.raw.pods?.includes(pod))) return false;
  if (raw.sharedText && raw.sharedText === first.raw.sharedText) return false;
  return finding.state === "stuck" || (mayCause(other, first) && raw.pendingUntilMs === undefined);
}

/**
 * Whether a pod was already unschedulable when the other pods of its Job were rejected.
 * A webhook may admit the follower pods only after the leader pod has a node.
 */
function mayCause({ raw, finding }: JobProblem, { raw: effect }: JobProblem): boolean {
  return (
    effect.mayFollowFromPods === true &&
    finding.check === "unschedulable" &&
    raw.sinceMs <= effect.sinceMs + SCHEDULER_SLACK_MS
  );
}

/** The more severe problem gives the finding its check and its age. The cause comes first in the message and the steps. */
export function joinProblems(first: JobProblem, second: JobProblem): Finding {
  const isWorse = second.finding.state === "stuck" && bySeverity(second.finding.severity, first.finding.severity) < 0;
  const isSilenced = first.finding.silencedUntil !== undefined && second.finding.state === "stuck";
  const main = isWorse || isSilenced ? second : first;
  const cause = main === second || mayCause(second, first) ? second : first;
  const leading = cause.finding;
  const following = (cause === first ? second : first).finding;
  const { cause: _, suspect: __, sharedText: ___, ...finding } = main.finding;
  return {
    ...finding,
    ...omitUndefined({
      cause: leading.cause,
      suspect: leading.suspect,
      sharedText: leading.suspect && leading.sharedText,
    }),
    headline: finding.state === "stuck" ? cause.finalHeadline : leading.headline,
    message: `${leading.message.replace(/\.$/, "")}. Also: ${following.message}`,
    evidence: [...leading.evidence, ...following.evidence],
    next: [...leading.next, ...following.next],
  };
}

/**
 * The status of a Job lags behind each pod that ends, and a dump keeps such a moment. So a pending finding about that lag also shows why
 * pods have failed. Its check and its message stay: the Job controller may have stopped, and Jobs are grouped by what they say.
 */
export function withPodFailures(pending: Finding, later: Finding): Finding {
  const isLag = pending.check === "stale-status" || pending.check === "uncounted-pods";
  if (!isLag || later.check !== "crash-loop" || later.silencedUntil !== undefined) return pending;
  return { ...pending, evidence: [...pending.evidence, later.message], next: [...pending.next, ...later.next] };
}
