// Picks one controller's worst problem, and explains it. A problem is either something that we've seen directly, such
// as waiting objects or a stopped process, or evidence that's strong enough to raise a finding by itself.
//
// For example, Widgets are waiting, and the operator's log says that it may not list them. Both are problems, but a
// controller has only one finding. So the waits become the finding, with the refusal as its cause. An unrelated second
// fault is only mentioned in the evidence.
import { omitUndefined, oneLine } from "../library/base/index.ts";
import { type QuotedLogLine, withLogLine } from "../cluster/findings/index.ts";
import type { ControllerView } from "./report.ts";
import { explainCause, isSameRefusal } from "./causes/cause.ts";
import { whyLogIsUnread } from "./causes/ruled-out.ts";
import { selectCauses, type CauseEvidence, type EvidenceKind, rankEvidence, problemScope } from "./causes/evidence.ts";
import { gatherEvidence } from "./causes/gather.ts";
import type { KeptCauses } from "./causes/kept-causes.ts";
import { factsInMetrics } from "./causes/metrics.ts";
import { otherNamespace } from "./causes/other-namespace.ts";
import { podsOf } from "./causes/pods.ts";
import type { ProgramFacts } from "./causes/program.ts";
import { sharedFailures } from "./causes/shared-failure.ts";
import { explainNoAnswer } from "./causes/unreconciled.ts";
import type { WriteLoop } from "./followed/write-loops.ts";
import type { WaitsInQuestion } from "./diagnoses/blame.ts";
import { lostTypeProblem, problemsOfEvidence } from "./diagnoses/failing-program.ts";
import { type ControllerProblem, worstOf } from "./diagnoses/problem.ts";
import { stopProblem, withSeverityOfCause } from "./diagnoses/stopped-process.ts";
import { type ExplainedProblem, needsCause, withCause } from "./diagnoses/with-cause.ts";
import type { QueryContext, ControllerRow } from "./row.ts";
import { writeLoop } from "../checks/index.ts";
import { explainLoop } from "./diagnoses/write-loop.ts";

/** An error that is not yet a finding keeps its row pending for this long. */
const EARLY_MS = 90_000;

/** Kinds of errors that healthy programs log too, so they do not make a row pending. */
const COMMON: ReadonlySet<EvidenceKind> = new Set(["failed-reconcile", "unclear-401", "repeated-error"]);

/** Kinds of evidence that say how a program has ended, but not why. */
const ONLY_LOG_EXPLAINS: ReadonlySet<EvidenceKind> = new Set(["pod-down", "fatal-panic"]);

/** The state of one type of a row, with its problems. */
export interface ExaminedType extends WaitsInQuestion {
  readonly loops: readonly WriteLoop[];
  readonly problems: readonly ControllerProblem[];
}

interface Investigation extends Pick<ControllerView, "log" | "noLog"> {
  readonly problem: ControllerProblem | undefined;
  /** The message of `problem`. A quote may follow it: an object's failure, or the log of a crash that nothing else explains. */
  readonly why: string | undefined;
  /** Without a problem: an error that its log has not repeated for long enough. A sentence without a full stop. */
  readonly pending: string | undefined;
  readonly observations: readonly string[];
  /** Lines for the `evidence` of the JSON. */
  readonly facts: readonly string[];
}

export function investigate(
  row: ControllerRow,
  examined: readonly ExaminedType[],
  context: QueryContext,
  keptCauses: KeptCauses,
): Investigation {
  const { process } = row;
  const { now } = context;
  const { program, evidence } = gatherEvidence(row, examined, context);
  const seen = worstOf([...examined.flatMap(({ problems }) => problems), stopProblem(process, context)]);
  // A failure shows that the controller reacted, so it doesn't explain a wait.
  const shared = sharedFailures(program, context);
  const raised = problemsOfEvidence([...evidence, ...shared], process, context);
  const loops = examined.flatMap((one) => one.loops);
  const ownFaults = [lostTypeProblem(row, evidence, context), ...raised].filter((one) => one !== undefined);
  const candidates = seen
    ? withSeen(seen, ownFaults, { evidence: keptCauses.add(row.name, evidence, program, now), loops, program }, context)
    : ownFaults;
  const chosen = worstOf(candidates.map((one) => one.problem));
  const worst = candidates.find((one) => one.problem === chosen);
  const problem = worst && withSeverityOfCause(worst, program, context);
  keptCauses.keep(row.name, worst?.cause, loops.length > 0);
  const { pending, line, facts } = worst
    ? { pending: undefined, line: worst.line, facts: describeOther(raised, worst) }
    : beforeFinding(evidence, program, now);
  const whyUnread = whyLogIsUnread(program) ?? whyNoContainer(program, context);
  const shown = shownLog(program, line);
  return {
    problem,
    why: worst && oneLine(withQuote(worst, shown.log?.line)),
    observations: shared.flatMap(({ explanation }) => explanation?.quote ?? []),
    pending,
    ...shown,
    facts: [
      ...facts,
      ...(program.metrics ? factsInMetrics(program.metrics) : []),
      ...(whyUnread === undefined || problem?.notChecked ? [] : [`Its log was not checked: ${whyUnread}`]),
    ],
  };
}

function withQuote({ problem: { message }, cause }: ExplainedProblem, line: QuotedLogLine | undefined): string {
  if (cause?.explanation?.quote) return `${message}. ${cause.explanation.quote}`;
  return cause && ONLY_LOG_EXPLAINS.has(cause.kind) ? withLogLine(message, line) : message;
}

interface KnownFacts {
  readonly evidence: readonly CauseEvidence[];
  readonly loops: readonly WriteLoop[];
  readonly program: ProgramFacts;
}

/**
 * Explains `seen`, and adds it to `others`. Among equally severe problems the first one wins, so a write loop goes
 * last, because it's often just an effect.
 */
function withSeen(
  seen: ControllerProblem,
  others: readonly ExplainedProblem[],
  { evidence, loops, program }: KnownFacts,
  context: QueryContext,
): readonly ExplainedProblem[] {
  if (seen.check === writeLoop.id) return [...others, explainLoop(seen, loops, evidence, program.process, context.now)];
  return [explainProblem(seen, evidence, program, context), ...others];
}

/** What is known about a row that has no finding yet: a recent error, and what would explain its waits. */
function beforeFinding(
  evidence: readonly CauseEvidence[],
  program: ProgramFacts,
  now: number,
): Pick<Investigation, "pending" | "facts"> & { readonly line: QuotedLogLine | undefined } {
  const { waits, byType, process } = program;
  const early = findEarlyError(evidence, now);
  const all = [...evidence, ...otherNamespace(waits, program, now)];
  const [known] = waits.length > 0 ? selectCauses(problemScope(now, waits, byType), all) : [];
  return {
    pending: early && `Not yet a finding, but ${explainCause(early, [], process).text}`,
    line: early?.line ?? known?.line,
    facts: known && known !== early ? [oneLine(`What is known so far: ${explainCause(known, [], process).text}`)] : [],
  };
}

function explainProblem(
  problem: ControllerProblem,
  evidence: readonly CauseEvidence[],
  program: ProgramFacts,
  context: QueryContext,
): ExplainedProblem {
  if (!needsCause(problem)) return { problem };
  const { waiting, cause } = problem;
  if (program.pods.failure) return withCause({ ...problem, cause: cause ?? "not-running" }, evidence, program);
  // The metrics of a target may have named a cause.
  const noAnswerEvidence = waiting && cause === null ? explainNoAnswer(waiting, program, context) : [];
  return withCause(problem, [...evidence, ...noAnswerEvidence], program);
}

function whyNoContainer({ process, pods }: ProgramFacts, { logs }: QueryContext): string | undefined {
  return logs && process.workload && pods.problem ? `its pods are not known (${pods.problem})` : undefined;
}

function findEarlyError(evidence: readonly CauseEvidence[], now: number): CauseEvidence | undefined {
  return rankEvidence(evidence).find(
    ({ line, lastAt, kind, explanation }) =>
      line && !COMMON.has(kind) && explanation?.cause !== "write-rejected" && now - lastAt <= EARLY_MS,
  );
}

/** Returns a line about a second fault, which the row's one finding must not hide. */
function describeOther(raised: readonly ExplainedProblem[], { cause: shown }: ExplainedProblem): readonly string[] {
  const isShown = ({ cause }: ExplainedProblem): boolean =>
    cause !== undefined && shown !== undefined && (cause.kind === shown.kind || isSameRefusal(cause, shown));
  const other = raised.find((one) => !isShown(one) && !(shown?.report && one.problem.reason === "ObjectsFail"));
  return other ? [`Another problem: ${other.problem.message}`] : [];
}

/** Returns the log for the JSON, quoting the cause. Without one, it quotes a last line only if the container has ended. */
function shownLog(
  { log: read }: ProgramFacts,
  cause: QuotedLogLine | undefined,
): Pick<ControllerView, "log" | "noLog"> {
  if (read === undefined) return {};
  if (typeof read === "string") return { noLog: read };
  const { line, ...log } = read.log;
  return { log: { ...log, ...omitUndefined({ line: cause ?? (log.isUnfinished ? undefined : line) }) } };
}

/** Dates the stop of a program in a crash loop from its first crash, and not from when it was last ready. */
export function withStartOfLoop(row: ControllerRow, { details, now }: QueryContext): ControllerRow {
  const { process } = row;
  if (process.stoppedAt === undefined) return row;
  const { loopsSince = process.stoppedAt } = podsOf(process, details, now);
  return { ...row, process: { ...process, stoppedAt: Math.min(process.stoppedAt, loopsSince) } };
}
