// The problems of a program that runs, whether or not anything waits for it.
import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { atMost, rfc3339, type Severity, severityAt } from "../../findings/index.ts";
import type { Explanation } from "../causes/explanation.ts";
import { highest, hungWorker } from "../causes/metrics.ts";
import type { Program } from "../causes/program.ts";
import { explainMissingType, explainReports } from "../causes/refusal-text.ts";
import type { Report } from "../causes/report.ts";
import { objectsOf } from "../process/diagnosis.ts";
import type { QueryContext, Row } from "../row.ts";
import { thresholdsOf } from "./assess.ts";
import { nameOf, type Problem, silencedUntil, stepFor } from "./problem.ts";

/** Nothing waits for this worker, and some reconciles take many minutes. */
const HUNG_WITHOUT_WAITS_SECONDS = 3_600;

/** It answers, but the API server refuses what it writes. Its log may confirm that. */
export function refusalProblem(
  { refusals, process }: Program,
  context: QueryContext,
  logged: readonly Report[] = [],
): Problem | undefined {
  const [oldest, ...later] = refusals;
  if (!oldest || (process.state !== "leading" && process.state !== "running" && process.state !== "unknown"))
    return undefined;
  const { type, object, since } = oldest;
  const severity = atMost(
    "warning",
    severityAt(context.now - since, thresholdsOf(object, noAnswer, context.thresholds)),
  );
  if (severity === undefined) return undefined;
  const explanation = explainReports([oldest, ...later, ...logged], process);
  const others = refusals.some((other) => other.object !== object) ? " and others" : "";
  const problem = problemOf(
    explanation,
    `It cannot reconcile ${nameOf(type.kind, object)}${others}`,
    { severity, since, objects: [object, ...objectsOf(process)] },
    context,
  );
  return {
    ...problem,
    reason: "RequestRefused",
    next: [...problem.next, stepFor(type, object, "Read the whole error.", "describe")],
  };
}

export function hungProblem({ metrics, process, pods }: Program, context: QueryContext): Problem | undefined {
  const { workload } = process;
  const longest = metrics && highest(metrics.longestSeconds);
  if (!metrics || !workload || !longest || longest.value < HUNG_WITHOUT_WAITS_SECONDS) return undefined;
  const facts = {
    severity: "warning",
    since: context.now - longest.value * 1_000,
    objects: objectsOf(process),
  } as const;
  const explanation = hungWorker(longest, { metrics, workload, pods });
  return { ...problemOf(explanation, "One reconcile has run for over an hour", facts, context), reason: "WorkerHangs" };
}

/** Its role is all that is left of its types. Only its log shows whether it needs them. */
export function lostTypeProblem({ lostType, process }: Row, context: QueryContext): Problem | undefined {
  if (lostType === undefined) return undefined;
  const [name = "", ...group] = lostType.split(".");
  const explanation = explainMissingType({ cause: "type-not-served", name, group: group.join(".") }, process);
  const facts = { severity: "info", since: undefined, objects: objectsOf(process) } as const;
  const problem = problemOf(
    { ...explanation, text: `the API server does not serve ${lostType}, whose status it may write` },
    "It has nothing to reconcile",
    facts,
    context,
  );
  return { ...problem, reason: "TypeNotServed" };
}

interface Facts {
  readonly severity: Severity;
  readonly since: number | undefined;
  /** Annotations on these can silence it. */
  readonly objects: readonly DeepReadonly<KubeObject>[];
}

function problemOf(
  { cause, text, next }: Explanation,
  start: string,
  { severity, since, objects }: Facts,
  { now }: QueryContext,
): Omit<Problem, "reason"> {
  const untilMs = silencedUntil(objects, noAnswer.id, now);
  return {
    check: noAnswer.id,
    severity,
    since: since === undefined ? null : rfc3339(since),
    message: oneLine(`${start}: ${text}`),
    cause: cause ?? null,
    next,
    ...omitUndefined({ silencedUntil: untilMs === undefined ? undefined : rfc3339(untilMs) }),
  };
}
