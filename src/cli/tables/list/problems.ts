// Decides which findings share a row in the list. JSON, alerts and the other formats keep each finding separate.
//
// Suppose that a CronJob's run can't pull its image, and blocks the following runs. That's two findings but one
// problem, so the row shows the image as `main`, and the blocked CronJob as `related`. Findings with a shared cause
// also get one row, as do an owner's runs that fail in the same way.
import { omitUndefined } from "../../../library/base/index.ts";
import { byStatus, byTrouble, type Finding, statusOf } from "../../../cluster/findings/index.ts";
import type { PendingProblem } from "../../../jobs/index.ts";
import { problemKeyOf } from "../finding.ts";

/** Findings with the same cause. The first one speaks for all. */
export type Group = readonly [Finding, ...Finding[]];

/** A row of the list. */
export interface Problem {
  /** Gives the row its object, its cause and its step. */
  readonly main: Group;
  /** The other findings of the same CronJob and its runs. */
  readonly related: readonly Group[];
  /** Gives the row its status. */
  readonly worst: Finding;
  /** The root cause, if it's still pending and therefore isn't listed itself. */
  readonly pendingCause?: PendingProblem;
  /** Set if this problem is a symptom of one in another row. */
  readonly isEffect: boolean;
}

/** Returns the worst first. Equally bad problems stay in the order of their findings. */
export function problemsOf(findings: readonly Finding[], pending: readonly PendingProblem[] = []): readonly Problem[] {
  const listed = new Map(findings.map((finding) => [idOf(finding), finding]));
  const pendingById = new Map(pending.map((problem) => [idOf(problem), problem]));
  const rootOf = (finding: Finding): Finding => {
    const parent = parentOf(finding, listed);
    return parent ? rootOf(parent) : finding;
  };
  const sorted = findings.toSorted((a, b) => byStatus(a, b) || byTrouble(a, b));
  const rows = Map.groupBy(sorted, (finding) => groupKeyOf(rootOf(finding)));
  const problems = Array.from(rows.values(), (members): Problem => {
    const [worst] = members as [Finding];
    const main = members.filter((finding) => rootOf(finding) === finding) as [Finding];
    const others = members.filter((finding) => rootOf(finding) !== finding);
    const related = [...Map.groupBy(others, relatedKeyOf).values()] as [Finding][];
    const cause = causeIdOf(main[0]);
    const isEffect = listed.has(cause);
    const pendingCause = isEffect ? undefined : pendingById.get(cause);
    return { main, related, worst, isEffect, ...omitUndefined({ pendingCause }) };
  });
  return problems.sort(
    (a, b) => byStatus(a.worst, b.worst) || Number(a.isEffect) - Number(b.isEffect) || byTrouble(a.main[0], b.main[0]),
  );
}

/** Returns the finding whose row this one joins. */
function parentOf(finding: Finding, listed: ReadonlyMap<string, Finding>): Finding | undefined {
  const parent = listed.get(parentIdOf(finding));
  return parent && isPlain(parent) && isPlain(finding) ? parent : undefined;
}

function parentIdOf(finding: Finding): string {
  const { causedBy, severity, state, object, owner } = finding;
  // If the cause is a Job, this finding is about its CronJob or another run, so it belongs in that Job's row.
  if (causedBy) return causedBy.kind === "Job" ? causeIdOf(finding) : "";
  // An info finding is never marked as a cause, even if its Job blocks the CronJob, so link the two here.
  const mayBlock = severity === "info" && state === "stuck" && owner.kind === "CronJob" && object.kind === "Job";
  return mayBlock ? idOf({ check: "run-blocked", object: { ...owner, namespace: object.namespace } }) : "";
}

function idOf({ check, object }: { check: string; object: Omit<Finding["object"], "apiVersion" | "uid"> }): string {
  return JSON.stringify([check, object.kind, object.namespace, object.name]);
}

function causeIdOf({ causedBy }: Finding): string {
  return causedBy ? idOf({ check: causedBy.check, object: causedBy }) : "";
}

/**
 * Whether the finding may be grouped. A silence, or a mistake in one, applies to one object, which keeps its own row.
 */
function isPlain({ silencedUntil, silenceMistakes }: Finding): boolean {
  return silencedUntil === undefined && !silenceMistakes;
}

/** Without a common cause, the runs of one owner form a group if nothing but their names, ages and counts differs. */
function groupKeyOf(finding: Finding): string | Finding {
  if (finding.state === "pending" || !isPlain(finding)) return finding;
  const { cause, object, owner, terminationMessage, log } = finding;
  const logged = log?.line?.isCause ? log.line.text.replaceAll(/\d+/g, "") : "";
  const said = [terminationMessage, logged];
  return cause ?? JSON.stringify([object.namespace, owner, statusOf(finding), problemKeyOf(finding), said]);
}

function relatedKeyOf({ object, check, reason }: Finding): string {
  return `${object.kind} ${check} ${reason}`;
}
