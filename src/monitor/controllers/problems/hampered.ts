// The problems of a program that runs, whether or not anything waits for it.
import { omitUndefined } from "../../../runtime/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { atMost, rfc3339, type Severity, severityAt } from "../../findings/index.ts";
import { explanationOf } from "../causes/cause.ts";
import { type Evidence, ranked } from "../causes/evidence.ts";
import type { Explanation } from "../causes/explanation.ts";
import { explainMissingType } from "../causes/refusal-text.ts";
import { objectsOf } from "../process/diagnosis.ts";
import type { Process } from "../process/processes.ts";
import type { QueryContext, Row } from "../row.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { type Problem, silencedUntil } from "./problem.ts";
import { type Explained, messagesOf } from "./with-cause.ts";

const RUNS: ReadonlySet<Process["state"]> = new Set(["leading", "running", "unknown"]);

/** A problem for the best strong evidence of each kind that has reached its threshold, the best first. */
export function problemsOfEvidence(
  all: readonly Evidence[],
  process: Process,
  context: QueryContext,
): readonly Explained[] {
  if (!RUNS.has(process.state)) return [];
  const evidence = ranked(all);
  const due = evidence.flatMap((strong) => {
    const facts = factsOf(strong, process, context);
    return strong.alone && facts ? { strong, alone: strong.alone, facts } : [];
  });
  // A silence on one object does not cover the others.
  const groups = Map.groupBy(due, ({ strong, facts }) => `${strong.kind} ${untilOf(facts, context) === undefined}`);
  return Array.from(groups.values(), (same): Explained => {
    const { strong, alone, facts } = same[0] as (typeof due)[number];
    const { reason, message, next = [] } = alone;
    const cause = mostExact(strong, evidence);
    const { line, ...explanation } = explanationOf(cause, evidence, process);
    const problem = problemOf(explanation, message, facts, context);
    const name = problem.cause ?? (reason === "CrashLoop" ? "not-running" : null);
    return { problem: { ...problem, reason, cause: name, next: [...problem.next, ...next] }, cause, line };
  });
}

/** The log of a run that has failed says more than its exit code, and a quoted refusal has the verb that a role lacks. */
function mostExact(strong: Evidence, evidence: readonly Evidence[]): Evidence {
  if (strong.alone?.reason === "CrashLoop") return evidence[0] ?? strong;
  if (strong.kind !== "lost-right") return strong;
  return evidence.find((other) => resourceOf(other) === resourceOf(strong)) ?? strong;
}

function resourceOf({ report }: Evidence): string | undefined {
  return report?.refusal.cause === "forbidden" ? report.refusal.resource : undefined;
}

function factsOf({ alone }: Evidence, process: Process, { now, thresholds }: QueryContext): Facts | undefined {
  const objects = [alone?.object ?? [], objectsOf(process).toReversed()].flat();
  if (!alone || !objects[0]) return undefined;
  const severity = atMost("warning", severityAt(now - alone.since, thresholdsOf(objects[0], noAnswer, thresholds)));
  return severity && { severity, since: alone.since, objects };
}

/** Its role is all that is left of its types. Only its log shows whether it needs them. */
export function lostTypeProblem(
  { lostType, process }: Row,
  evidence: readonly Evidence[],
  context: QueryContext,
): Explained | undefined {
  if (lostType === undefined) return undefined;
  const [name = "", ...group] = lostType.split(".");
  const explanation = explainMissingType({ cause: "type-not-served", name, group: group.join(".") }, process);
  const confirming = evidence.find(
    (one) => one.report?.refusal.cause === "type-not-served" || one.explanation?.cause === "watch-failed",
  );
  const problem = problemOf(
    { ...explanation, text: `the API server does not serve ${lostType}, whose status it may write` },
    "It has nothing to reconcile",
    { severity: confirming ? "warning" : "info", since: confirming?.alone?.since, objects: objectsOf(process) },
    context,
  );
  return {
    problem: { ...problem, reason: "TypeNotServed" },
    ...(confirming && { cause: confirming, line: confirming.line }),
  };
}

function untilOf({ objects }: Facts, { now }: QueryContext): number | undefined {
  return silencedUntil(objects, noAnswer.id, now);
}

interface Facts {
  readonly severity: Severity;
  readonly since: number | undefined;
  /** Annotations on these can silence it. */
  readonly objects: readonly DeepReadonly<KubeObject>[];
}

function problemOf(
  explanation: Explanation,
  start: string,
  facts: Facts,
  context: QueryContext,
): Omit<Problem, "reason"> {
  const { cause, next } = explanation;
  const { severity, since } = facts;
  const untilMs = untilOf(facts, context);
  return {
    check: noAnswer.id,
    severity,
    since: since === undefined ? null : rfc3339(since),
    ...messagesOf(start, explanation),
    cause: cause ?? null,
    next,
    ...omitUndefined({ silencedUntil: untilMs === undefined ? undefined : rfc3339(untilMs) }),
  };
}
