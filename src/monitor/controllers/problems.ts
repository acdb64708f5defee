import { omitUndefined, oneLine } from "../../runtime/base/index.ts";
import { type DeepReadonly, keyOf, type KubeObject } from "../../runtime/kube/index.ts";
import { noAnswer, silenceOf, writeLoop } from "../checks/index.ts";
import { atMost, bySeverity, type NextStep, referenceTo, rfc3339, type Severity, shell } from "../findings/index.ts";
import type { Digest, ProfiledType } from "../profiles/index.ts";
import { pluralOf } from "../sources/index.ts";
import type { ControllerFinding } from "./answer.ts";
import type { Assessment } from "./assess.ts";
import { latestLease, type Program, type Surroundings } from "./program.ts";
import type { Wait, Waits } from "./waits/waits.ts";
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

/** A controller whose lease has a finding answers nothing, even if nothing waits for it yet. */
export function withoutLeader(pattern: string | undefined, around: Surroundings): Problem | undefined {
  const lease = latestLease(pattern, around);
  const cause = lease && around.causes.ofLease(lease.metadata);
  if (cause?.state !== "stuck") return undefined;
  const { severity, since, next, silencedUntil: until } = cause;
  return {
    check: noAnswer.id,
    reason: "NoLeader",
    severity,
    since,
    message: `Lease ${keyOf(cause.object)} has no leader`,
    cause: "no-leader",
    next,
    causedBy: referenceTo(cause),
    ...omitUndefined({ silencedUntil: until }),
  };
}

interface SilenceOptions {
  readonly program: Program;
  readonly isTested: boolean;
  readonly now: number;
  /** Answers from before this wall time may be those of a controller that was uninstalled. */
  readonly recentFrom: number;
}

/** Limits the severity to what the evidence against the controller supports. */
export function silenceProblem(waits: Waits, assessment: Assessment, options: SilenceOptions): Problem | undefined {
  const { program, now } = options;
  const [oldest] = assessment.due;
  const { limit, remark, cause } = evidenceAgainst(waits, assessment, options);
  const severity = atMost(limit, assessment.severity);
  if (!oldest || severity === undefined) return undefined;
  const isOwnFault = assessment.pattern === "silent" || assessment.pattern === "slow";
  const silencedUntilMs = assessment.silencedUntilMs ?? silencedUntil(program.objects, noAnswer.id, now);
  return {
    check: noAnswer.id,
    reason: oldest.reason,
    severity,
    since: rfc3339(oldest.sinceMs),
    message: `${describeWaits(waits.type, assessment, oldest, now)}${remark}`,
    cause,
    next: [
      ...(isOwnFault ? program.next : []),
      stepFor(waits.type, oldest.object, "Read the state of the oldest object.", "describe"),
    ],
    ...(isOwnFault && program.causedBy && { causedBy: program.causedBy }),
    ...omitUndefined({ silencedUntil: silencedUntilMs === undefined ? undefined : rfc3339(silencedUntilMs) }),
  };
}

function evidenceAgainst(
  { type, hasReconciled, lastAnswerAt, lastRunAt, lastTraceAt, lastListedWriteAt }: Waits,
  { pattern }: Assessment,
  { program, isTested, recentFrom }: SilenceOptions,
): Pick<Program, "cause" | "remark"> & { readonly limit: Severity } {
  const { shouldRun, cause, remark } = program;
  if (shouldRun === false) return { limit: "info", cause, remark };
  if (pattern === "forgotten" || pattern === "ignored") return { limit: "warning", cause: null, remark: "" };
  const wasSeen = Math.max(lastAnswerAt, lastRunAt) >= recentFrom;
  if (shouldRun || wasSeen) return { limit: isTested ? "critical" : "warning", cause, remark };
  // A part of the control plane that has ever answered was not uninstalled.
  const isPermanent = hasReconciled && type.profile.lease?.startsWith("kube-system/") === true;
  if (isPermanent || Math.max(lastTraceAt, lastListedWriteAt) >= recentFrom)
    return { limit: "warning", cause, remark: remark || ", and no lease or Deployment shows whether it should run" };
  const wrongPath =
    hasReconciled || type.profile.tested ? "" : `, or its profile is wrong: ${missingAcknowledgement(type)}`;
  return { limit: "info", cause: "not-installed", remark: `: nothing shows that it is installed${wrongPath}` };
}

export function missingAcknowledgement({
  kind,
  profile: { acknowledges, handledSpec, reconciled = [] },
}: ProfiledType): string {
  return `no ${kind} has ${(acknowledges ?? (handledSpec === undefined ? reconciled : [handledSpec])).join(" or ")}`;
}

function describeWaits({ kind }: ProfiledType, { pattern, due }: Assessment, oldest: Wait, now: number): string {
  const since = timeText(oldest.sinceMs, now);
  const which = `${nameOf(kind, oldest.object)}${due.length > 1 ? " and others" : ""}`;
  if (pattern === "ignored") return `It has never touched ${which}, but has answered newer objects`;
  if (pattern === "slow") return `It answers, but ${which} still wait${due.length > 1 ? "" : "s"} since ${since}`;
  const { run } = oldest.object;
  const missing = {
    ChangeNotAcknowledged: "answer to the change",
    NeverReconciled: "answer to the creation",
    DeletionWaiting: "answer to the deletion",
    RunOverdue: run?.name ?? "run",
  }[oldest.reason];
  if (pattern === "forgotten") return `No ${missing} of ${which} since ${since}, although it has answered others`;
  if (due.length === 1) return `No ${missing} of ${which} since ${since}`;
  if (oldest.reason !== "RunOverdue") return `No answer since ${since}`;
  const lastMs = due.reduce((last, { object }) => Math.max(last, object.run?.lastAt ?? 0), 0);
  return `No ${missing} since ${lastMs > 0 ? timeText(lastMs, now) : since}`;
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
