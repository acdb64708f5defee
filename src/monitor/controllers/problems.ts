import { omitUndefined, oneLine } from "../../runtime/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../runtime/kube/index.ts";
import { noAnswer, silenceOf, writeLoop } from "../checks/index.ts";
import { bySeverity, type NextStep, referenceTo, rfc3339, type Severity, shell } from "../findings/index.ts";
import type { Digest, ProfiledType } from "../profiles/index.ts";
import { pluralOf } from "../sources/index.ts";
import type { ControllerFinding } from "./answer.ts";
import type { Assessment } from "./assess.ts";
import { describeStop, diagnose, objectsOf } from "./process/diagnosis.ts";
import type { Process } from "./process/processes.ts";
import { type Case, judge, severityOfStop } from "./severity.ts";
import type { QueryContext } from "./share.ts";
import type { Wait } from "./waits/deadlines.ts";
import type { Loop } from "./waits/write-loops.ts";

/** A finding, before it is known whose it is. */
export type Problem = Omit<ControllerFinding, "object" | "owner">;

export function findingOf(controller: string, program: string, problem: Problem): ControllerFinding {
  const object = { kind: "Controller", namespace: "", name: controller };
  return { ...problem, object, owner: { kind: "Program", name: program } };
}

/** Of equally severe ones, the first. */
export function worstOf(problems: readonly (Problem | undefined)[]): Problem | undefined {
  const isSilenced = ({ silencedUntil: until }: Problem): number => Number(until !== undefined);
  return problems
    .filter((problem) => problem !== undefined)
    .toSorted((a, b) => isSilenced(a) - isSilenced(b) || bySeverity(a.severity, b.severity))[0];
}

/** A process that has stopped answers nothing, even if nothing waits for it yet. */
export function stopProblem(process: Process, context: QueryContext): Problem | undefined {
  const severity = severityOfStop(process, context);
  const { stoppedAt, leaseFinding, state } = process;
  if (severity === undefined || stoppedAt === undefined) return undefined;
  const { cause, next } = diagnose(process, undefined);
  const untilMs = silencedUntil(objectsOf(process), noAnswer.id, context.now);
  return {
    check: noAnswer.id,
    reason: state === "not-running" ? "NotRunning" : "NoLeader",
    severity,
    since: rfc3339(stoppedAt),
    message: oneLine(describeStop(process)),
    cause,
    next,
    ...(leaseFinding && { causedBy: referenceTo(leaseFinding) }),
    ...omitUndefined({ silencedUntil: untilMs === undefined ? leaseFinding?.silencedUntil : rfc3339(untilMs) }),
  };
}

export function silenceProblem(given: Case, context: QueryContext): Problem | undefined {
  const { share, row, assessment, dependency } = given;
  const [{ type }, [oldest], { now }] = [share.waits, assessment.due, context];
  if (!oldest) return undefined;
  const { severity, cause, remark, next, isOwnFault } = judge(given, context);
  if (severity === undefined) return undefined;
  const { leaseFinding, stoppedAt } = row.process;
  const ofDependency = stoppedAt === undefined ? dependency : undefined;
  const causedBy = ofDependency
    ? { check: noAnswer.id, kind: "Controller", namespace: "", name: ofDependency.name }
    : isOwnFault && leaseFinding && referenceTo(leaseFinding);
  const silencedUntilMs = assessment.silencedUntilMs ?? silencedUntil(objectsOf(row.process), noAnswer.id, now);
  return {
    check: noAnswer.id,
    reason: oldest.reason,
    severity,
    since: rfc3339(oldest.sinceMs),
    message: oneLine(`${describeWaits(type, assessment, oldest, now)}${remark}`),
    cause,
    next: [
      ...(isOwnFault || ofDependency ? next : []),
      stepFor(type, oldest.object, "Read the state of the oldest object.", "describe"),
    ],
    ...(causedBy && { causedBy }),
    ...omitUndefined({ silencedUntil: silencedUntilMs === undefined ? undefined : rfc3339(silencedUntilMs) }),
  };
}

function describeWaits(
  { kind, origin }: ProfiledType,
  { pattern, due }: Assessment,
  oldest: Wait,
  now: number,
): string {
  const { reason, detail, object } = oldest;
  const since = timeText(oldest.sinceMs, now);
  const which = `${nameOf(kind, object)}${due.length > 1 ? " and others" : ""}`;
  const others = pattern === "forgotten" ? ", although it has answered others" : "";
  if (reason === "WorkOverdue") return `No progress of ${which} since ${since}, in ${detail}${others}`;
  if (reason === "DeletionWaiting" && detail)
    return `The deletion of ${which} has waited since ${since} for the ${detail}`;
  if (pattern === "ignored") return `It has never touched ${which}, but has answered newer objects`;
  if (pattern === "slow") return `It answers, but ${which} still wait${due.length > 1 ? "" : "s"} since ${since}`;
  if (pattern !== "silent" || due.length === 1 || origin === "found")
    return `No ${missingOf(oldest)} ${which} since ${since}${others}`;
  return describeSilence(due, oldest, now);
}

function missingOf({ reason, detail, object }: Wait): string {
  if (reason === "RunOverdue") return `${object.run?.name} of`;
  if (reason === "RequestNotHandled") return "answer to the request for";
  const what = { NeverReconciled: "creation", DeletionWaiting: "deletion" }[reason as string] ?? "change";
  return `answer to the ${what} of${detail ? ` the ${detail}` : ""}`;
}

function describeSilence(due: readonly Wait[], { reason, object, sinceMs }: Wait, now: number): string {
  if (reason !== "RunOverdue") return `No answer since ${timeText(sinceMs, now)}`;
  const lastMs = due.reduce((last, wait) => Math.max(last, wait.object.run?.lastAt ?? 0), 0);
  return `No ${object.run?.name} since ${timeText(lastMs || sinceMs, now)}`;
}

export function loopProblem(
  type: ProfiledType,
  loop: Loop,
  severity: Severity,
  silencedUntilMs: number | undefined,
): Problem {
  const { object, managers, isFight, sinceMs } = loop;
  const names = oneLine(managers.join(" and "));
  const which = nameOf(type.kind, object);
  const message = isFight
    ? `${names} fight over ${which}`
    : `${which} is rewritten in a loop${names && ` by ${names}`}`;
  return {
    check: writeLoop.id,
    reason: isFight ? "WriterFight" : "WriteLoop",
    severity,
    since: rfc3339(sinceMs),
    message,
    cause: null,
    next: [stepFor(type, object, "Find the field that changes.", "get")],
    ...omitUndefined({ silencedUntil: silencedUntilMs === undefined ? undefined : rfc3339(silencedUntilMs) }),
  };
}

export function silencedUntil(
  objects: readonly DeepReadonly<KubeObject>[],
  check: string,
  now: number,
): number | undefined {
  return objects.map((object) => silenceOf(object, check, now).untilMs).find((ms) => ms !== undefined);
}

function stepFor(
  type: ProfiledType,
  { metadata: { namespace, name } }: Digest,
  text: string,
  verb: "describe" | "get",
): NextStep {
  const where = namespace === undefined ? "" : shell` -n ${namespace}`;
  const watch = verb === "get" ? " --watch -o yaml --show-managed-fields" : "";
  return { text, command: `kubectl${where} ${shell`${verb} ${pluralOf(type)} ${name}`}${watch}` };
}

export function nameOf(kind: string, { metadata: { namespace, name } }: Digest): string {
  return oneLine(`${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`);
}

/** With the date only if it is another day. */
function timeText(ms: number, now: number): string {
  const time = rfc3339(ms);
  return time.startsWith(rfc3339(now).slice(0, 10)) ? `${time.slice(11, 19)} UTC` : time;
}
