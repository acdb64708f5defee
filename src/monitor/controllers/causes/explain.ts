// Adds to the problem of a controller its cause, from the best evidence: its pod, a refusal, its log, its metrics, and last what remains.
import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { WHY_NO_LOG } from "../../findings/index.ts";
import type { ProgramLog } from "../../logs/index.ts";
import type { ControllerView } from "../answer.ts";
import { refusalProblem } from "../problems/hampered.ts";
import type { Problem } from "../problems/problem.ts";
import { guessRemark } from "../process/diagnosis.ts";
import type { Process } from "../process/processes.ts";
import type { QueryContext } from "../row.ts";
import type { Explanation } from "./explanation.ts";
import { frozenWatch, looksUnseen } from "./frozen-watch.ts";
import { causeInLog, type LoggedCause, type Trouble } from "./log.ts";
import { causeInMetrics, failingReconciles } from "./metrics.ts";
import { logStep } from "./pods.ts";
import { missingMetrics } from "./program-metrics.ts";
import type { Program } from "./program.ts";
import { explainReports } from "./refusal-text.ts";

interface Explained extends Pick<ControllerView, "log" | "noLog"> {
  readonly problem: Problem | undefined;
}

/** `isNamed`: the user has asked for this controller, so its log is read even without a problem. */
export function explain(
  problem: Problem | undefined,
  program: Program,
  isNamed: boolean,
  context: QueryContext,
): Explained {
  if (!problem || !needsCause(problem))
    return { problem, ...(isNamed && examineLog(program, { since: 0 }, context).shown) };
  const { shown, logged, whyUnread } = examineLog(program, troubleOf(problem, program), context);
  if (problem.reason === "RequestRefused" && logged && !program.pods.failure)
    return { problem: refusalProblem(program, context, logged.reports), ...shown };
  const explanation = explanationOf(problem, program, logged, whyUnread === undefined);
  if (!explanation) return { problem: withLogStep(problem, program), ...shown };
  const checks = explanation.isWhatRemains ? checksBehind(problem, program, whyUnread, context) : {};
  return { problem: { ...withExplanation(problem, explanation, program.process), ...checks }, ...shown };
}

function troubleOf({ since, waiting }: Problem, { refusals }: Program): Trouble {
  const oldest = waiting?.assessment.due[0] ?? refusals[0];
  return { since: Date.parse(since ?? "") || 0, namespace: oldest?.object.metadata.namespace };
}

interface ExaminedLog {
  readonly shown: Omit<Explained, "problem">;
  readonly logged?: LoggedCause | undefined;
  /** Why it rules nothing out. */
  readonly whyUnread?: string;
}

function examineLog({ process, pods }: Program, trouble: Trouble, { logs, now }: QueryContext): ExaminedLog {
  const namespace = process.workload?.object.metadata.namespace ?? "";
  const read =
    pods.log && logs?.logOf({ namespace, log: pods.log, startedAt: pods.startedAt, changes: [], isTroubled: true });
  if (read === undefined)
    return { shown: {}, whyUnread: "stalewatch controllers --logs reads it from a cluster or a bundle" };
  if (typeof read === "string") return { shown: { noLog: read }, whyUnread: WHY_NO_LOG[read] };
  const logged = causeInLog(read, process, pods, trouble, now);
  const isUndated = read.endsAt === 0 && read.log.lines?.length !== 0;
  return { shown: { log: shownLog(read, logged) }, logged, ...(isUndated && { whyUnread: "its lines have no times" }) };
}

function needsCause({ check, severity, cause, dependsOnOther, reason }: Problem): boolean {
  if (check !== noAnswer.id || dependsOnOther || cause === "scaled-to-zero" || cause === "not-installed") return false;
  return severity !== "info" || reason === "TypeNotServed";
}

/** The last line of a program that runs says nothing. */
function shownLog({ log: { line, ...log } }: ProgramLog, logged: LoggedCause | undefined): ProgramLog["log"] {
  return { ...log, ...omitUndefined({ line: logged?.line ?? (log.isUnfinished ? undefined : line) }) };
}

function explanationOf(
  problem: Problem,
  program: Program,
  logged: LoggedCause | undefined,
  hasLog: boolean,
): Explanation | undefined {
  const { process, pods, refusals } = program;
  const { failure } = pods;
  if (failure)
    return logged
      ? { ...logged, text: `${failure.text}, and ${logged.text}` }
      : { ...failure, cause: problem.cause ?? "not-running" };
  if (problem.reason === "RequestRefused" || problem.reason === "WorkerHangs") return undefined;
  const [oldest, ...others] = refusals;
  if (oldest && process.stoppedAt === undefined)
    return explainReports([oldest, ...others, ...(logged?.reports ?? [])], process);
  // A target's own metrics have named a cause, or it does not run.
  return logged ?? (problem.cause === null ? explanationOfSilence(problem, program, hasLog) : undefined);
}

function explanationOfSilence(
  { waiting }: Problem,
  { process, pods, metrics }: Program,
  hasLog: boolean,
): Explanation | undefined {
  const { workload, state } = process;
  if (!waiting || !workload || (state !== "running" && state !== "leading")) return undefined;
  const queue = waiting.type.profile.queue ?? waiting.type.kind.toLowerCase();
  const measured = metrics && { metrics, workload, pods };
  const known = measured && causeInMetrics(measured, queue);
  if (known) return known;
  const read = { log: hasLog, metrics: (metrics?.longestSeconds.length ?? 0) > 0 };
  const failing = measured && failingReconciles(measured, queue);
  if (!looksUnseen(waiting)) return failing;
  // The reconciles of the waiting objects may fail before they write. Or a single bad object fails, and the watch has stopped.
  if (failing) return { text: `${failing.text}, but its watch may also have stopped`, next: failing.next };
  return workload.object.downSince === undefined ? frozenWatch(waiting, workload, pods, read) : undefined;
}

function withExplanation(problem: Problem, { cause, text, next }: Explanation, process: Process): Problem {
  // The log confirms what the roles have only suggested.
  if (problem.reason === "TypeNotServed")
    return cause === "type-not-served" || cause === "watch-failed" ? { ...problem, severity: "warning" } : problem;
  const guess = guessRemark(process.link);
  const message = oneLine(`${problem.message.replace(guess, "")}: ${text}${guess}`);
  return { ...problem, message, cause: cause ?? problem.cause, next };
}

/** Without a cause, a step reads the log. */
function withLogStep(problem: Problem, { process: { workload, stoppedAt }, pods }: Program): Problem {
  if (!workload || !pods.log) return problem;
  const read = logStep(workload, pods, "Read its log.");
  if (stoppedAt !== undefined)
    return { ...problem, next: [read, ...problem.next.filter(({ command }) => !command?.includes(" logs "))] };
  return problem.next.length === 0 ? { ...problem, next: [read] } : problem;
}

function checksBehind(
  { waiting }: Problem,
  { pods, metrics }: Program,
  whyLogUnread: string | undefined,
  { details, inspection }: QueryContext,
): Pick<Problem, "ruledOut" | "notChecked"> {
  const missing = metrics && missingMetrics(metrics);
  const whyNoMetrics = typeof inspection?.metrics === "string" ? "Prometheus was not read" : "add --prometheus";
  const checks: readonly (readonly [ruledOut: string, source: string, whyNot: string | undefined])[] = [
    ["a crash of its pod", "its pods", pods.problem],
    ["a refusal in a condition or an Event", "Events", waiting && details.events(waiting.type).problem],
    ["a failing watch or request in its log", "its log", whyLogUnread],
    ["a hung worker, a deep queue and failing requests", "its metrics", missing ? missingText(missing) : whyNoMetrics],
  ];
  return {
    ruledOut: checks.flatMap(([what, , whyNot]) => (whyNot === undefined ? what : [])),
    notChecked: checks.flatMap(([, source, whyNot]) => (whyNot === undefined ? [] : oneLine(`${source} (${whyNot})`))),
  };
}

function missingText(missing: readonly string[]): string | undefined {
  return missing.length > 0 ? `Prometheus has no ${missing.join(", ")}` : undefined;
}
