// Reports a controller that's running but failing, even if no object is waiting for it.
//
// Suppose that an operator crashes every few minutes in a quiet cluster. No object is overdue, but the next change may
// be. Evidence that's strong enough by itself (`alone`), such as a crash loop or a lasting error, therefore raises a
// finding, though never more than a warning.
import { omitUndefined } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { atMost, rfc3339, type Severity, severityAt } from "../../cluster/findings/index.ts";
import { explainCause } from "../causes/cause.ts";
import { type CauseEvidence, rankEvidence } from "../causes/evidence.ts";
import type { CauseText } from "../causes/cause-text.ts";
import { explainMissingType } from "../causes/refusal-text.ts";
import { MIN_OBJECTS } from "../failing/common-failure.ts";
import { objectsOf } from "../process/diagnosis.ts";
import type { ControllerProcess } from "../process/processes.ts";
import type { QueryContext, ControllerRow } from "../row.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { type ControllerProblem, silencedUntil } from "./problem.ts";
import { type ExplainedProblem, causeMessages } from "./with-cause.ts";

const RUNS: ReadonlySet<ControllerProcess["state"]> = new Set(["leading", "running", "unknown"]);

/** Returns a problem for each kind of evidence that raises a finding by itself (`alone`) and has reached its threshold, best first. */
export function problemsOfEvidence(
  all: readonly CauseEvidence[],
  process: ControllerProcess,
  context: QueryContext,
): readonly ExplainedProblem[] {
  if (!RUNS.has(process.state)) return [];
  const evidence = rankEvidence(all);
  const due = evidence.flatMap((strong) => {
    const facts = basisIfDue(strong, process, context);
    return strong.alone && facts ? { strong, alone: strong.alone, facts } : [];
  });
  // Group silenced evidence separately, so that a silence on one object doesn't hide the others.
  const groups = Map.groupBy(due, ({ strong, facts }) => `${strong.kind} ${facts.silencedUntil === undefined}`);
  return Array.from(groups.values(), (same): ExplainedProblem => {
    const { strong, alone, facts } = same[0] as (typeof due)[number];
    const { message, next = [] } = alone;
    const cause = pickBestExplanation(strong, evidence);
    const reason = alone.reason === "ObjectsFail" && cause.report ? "RequestRefused" : alone.reason;
    const { line, ...explanation } = explainCause(cause, evidence, process);
    const problem = buildProblem(explanation, message, facts);
    const name = problem.cause ?? (reason === "CrashLoop" ? "not-running" : null);
    return { problem: { ...problem, reason, cause: name, next: [...problem.next, ...next] }, cause, line };
  });
}

/** Picks what explains `strong` best: a crash's log says more than its exit code, and a quoted refusal has the missing verb. */
function pickBestExplanation(strong: CauseEvidence, evidence: readonly CauseEvidence[]): CauseEvidence {
  if (strong.alone?.reason === "CrashLoop") return evidence[0] ?? strong;
  if (strong.kind === "shared-failure") return evidence.find((other) => isLoggedFor(other, strong)) ?? strong;
  if (strong.kind !== "lost-right") return strong;
  return evidence.find((other) => resourceOf(other) === resourceOf(strong)) ?? strong;
}

/** Whether the log names a missing permission for enough of the objects that fail alike. */
function isLoggedFor({ about, line, report }: CauseEvidence, shared: CauseEvidence): boolean {
  if (!line || report?.refusal.cause !== "forbidden" || typeof about === "string") return false;
  return about.filter((key) => shared.about.includes(key)).length >= MIN_OBJECTS;
}

function resourceOf({ report }: CauseEvidence): string | undefined {
  return report?.refusal.cause === "forbidden" ? report.refusal.resource : undefined;
}

function basisIfDue(
  { alone }: CauseEvidence,
  process: ControllerProcess,
  { now, thresholds }: QueryContext,
): ProblemBasis | undefined {
  const objects = [alone?.object ?? [], objectsOf(process).toReversed()].flat();
  if (!alone || !objects[0]) return undefined;
  const severity = atMost("warning", severityAt(now - alone.since, thresholdsOf(objects[0], noAnswer, thresholds)));
  return severity && { severity, since: alone.since, silencedUntil: silencedUntil(objects, noAnswer.id, now) };
}

/** Reports a program whose role names only types that are not served. It is a remark, unless evidence shows that it needs them. */
export function lostTypeProblem(
  { lostType, process }: ControllerRow,
  evidence: readonly CauseEvidence[],
  context: QueryContext,
): ExplainedProblem | undefined {
  if (lostType === undefined) return undefined;
  const [name = "", ...group] = lostType.split(".");
  const explanation = explainMissingType({ cause: "type-not-served", name, group: group.join(".") }, process);
  const confirming = evidence.find(
    (one) => one.report?.refusal.cause === "type-not-served" || one.explanation?.cause === "watch-failed",
  );
  const until = silencedUntil(objectsOf(process), noAnswer.id, context.now);
  const problem = buildProblem(
    {
      ...explanation,
      text: `it has permission to update the status of ${lostType}, but the API server does not serve that type`,
    },
    "It has nothing to reconcile",
    { severity: confirming ? "warning" : "info", since: confirming?.alone?.since, silencedUntil: until },
  );
  return {
    problem: { ...problem, reason: "TypeNotServed" },
    ...(confirming && { cause: confirming, line: confirming.line }),
  };
}

interface ProblemBasis {
  readonly severity: Severity;
  readonly since: number | undefined;
  readonly silencedUntil: string | undefined;
}

function buildProblem(explanation: CauseText, start: string, facts: ProblemBasis): Omit<ControllerProblem, "reason"> {
  const { cause, next } = explanation;
  const { severity, since } = facts;
  return {
    check: noAnswer.id,
    severity,
    since: since === undefined ? null : rfc3339(since),
    ...causeMessages(start, explanation),
    cause: cause ?? null,
    next,
    ...omitUndefined({ silencedUntil: facts.silencedUntil }),
  };
}
