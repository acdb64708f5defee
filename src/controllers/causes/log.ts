// Decides which errors in a controller's log may explain its problem, and which are "strong" enough to raise a finding
// by themselves.
//
// Healthy controllers log errors all the time. One failed watch during an API server restart means nothing, and is
// ignored. If it has been retried, it may explain why objects are waiting. Once it has repeated for two minutes and is
// still going on, it's a finding even if nothing waits. If the pod is down, we only look for the error that ended it.
import { keyOf } from "../../library/kube/index.ts";
import {
  type ClientError,
  isOfOneObject,
  longestRetryOf,
  nextRetryWithin,
  type ProgramLog,
} from "../../cluster/logs/index.ts";
import { countedFrom } from "../../cluster/profiles/index.ts";
import type { AppsWorkload } from "../process/workloads.ts";
import type { QueryContext } from "../row.ts";
import { type StandaloneFinding, type CauseEvidence, type EvidenceKind, SLACK_MS, stateEvidence } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { isOfCache, isOfElection } from "./grant.ts";
import { describeError } from "./log-text.ts";
import { logStep } from "./pods.ts";
import type { ProgramFacts } from "./program.ts";
import { isOwnRefusal } from "./refusals.ts";
import type { RefusalReport } from "./report.ts";

/** A program that exits because of an error does so within this time. */
const FATAL_MS = 60_000;
/** An error is a finding by itself once it has repeated this many times, over at least this long. */
const STRONG = { attempts: 3, spanMs: 2 * 60_000 };
/** This many waiting objects count as a backlog. */
const BACKLOG = 5;
/** Clients notice within this time that the API server is back. */
const RECONNECT_MS = 60_000;
/** A program asks for these to protect its own metrics, and reconciles without them. */
const REVIEWS: ReadonlySet<string> = new Set(["tokenreviews", "subjectaccessreviews"]);
/** The words of the API server for a denial by a policy, a quota or a webhook. */
const DENIAL = /" is forbidden: |" denied the request: /;

interface LoggedProgram extends ProgramFacts {
  readonly log: ProgramLog;
  readonly workload: AppsWorkload;
}

/** Returns errors with a specific reason first, and then the latest. If the pod is down, only those that may have ended it count. */
export function evidenceInLog(program: ProgramFacts, context: QueryContext): readonly CauseEvidence[] {
  const { log, process, pods } = program;
  const { workload } = process;
  if (typeof log !== "object" || !workload) return [];
  const logged = { ...program, log, workload };
  const latestFirst = log.errors.filter((error) => isAboutProgram(error, program)).toReversed();
  const errors = [...latestFirst.filter((error) => !isVague(error)), ...latestFirst.filter(isVague)];
  const { failure } = pods;
  if (failure)
    return errors.filter((error) => isFatal(error, log)).map((one) => fatalEvidence(one, failure, logged, context));
  return errors
    .filter((error) => mayExplain(error, logged, context))
    .map((error) => runEvidence(error, logged, context));
}

/** Returns a refusal whose retries may block all workers: the log still repeats it, and no change has succeeded since it began. */
export function lastingRefusal(program: ProgramFacts, context: QueryContext): CauseEvidence | undefined {
  const { log, process, pods, waits, byType } = program;
  const { workload } = process;
  if (typeof log !== "object" || !workload) return undefined;
  const waiting = new Set(waits.map(({ object }) => object));
  const succeededAt = byType
    .flatMap((one) => [...one.waits.objects()])
    .filter((one) => one.state === "active" && one.isReconciled && one.handled === one.wanted && !waiting.has(one))
    .reduce((last, { specWrite }) => Math.max(last, specWrite?.at ?? 0), 0);
  const error = log.errors
    .filter((one) => isAboutProgram(one, program) && (one.refusal !== undefined || DENIAL.test(one.text)))
    .findLast((one) => repeats(one, log) && succeededAt <= one.firstAt + SLACK_MS);
  if (!error) return undefined;
  const logged = runEvidence(error, { ...program, log, workload }, context);
  if (logged.alone) return { ...logged, about: "program", firstAt: undefined };
  const text = "its log says that the API server keeps rejecting a request, and the retries may block its workers";
  const next = [logStep(workload, pods, "Read the error, and fix the object or the policy that it names.")];
  return { ...stateEvidence("repeated-error", { text, next }, context.now), line: { text: error.text, isCause: true } };
}

function isVague({ refusal, obstacle }: ClientError): boolean {
  return !refusal && (obstacle === undefined || obstacle === "unsynced");
}

function isAboutProgram({ refusal, trust }: ClientError, { process }: ProgramFacts): boolean {
  if (trust === "recovery" || (refusal?.cause === "forbidden" && REVIEWS.has(refusal.resource))) return false;
  return !refusal || isOwnRefusal(refusal, process);
}

/** Whether the error may have ended the container. A program survives a refused request, unless that is the last thing that it logs. */
function isFatal(error: ClientError, { endsAt, log }: ProgramLog): boolean {
  const { activity, obstacle, at, trust, text } = error;
  if (activity === "throttled" || trust === "unrelated" || (isOfOneObject(error) && error.subjects.length > 0))
    return false;
  if (trust === "final" || text === log.line?.text) return true;
  if (activity === "watch" || activity === "lease" || obstacle === "unauthorized") return at >= endsAt - FATAL_MS;
  return !log.isUnfinished && endsAt > 0 && at >= endsAt - SLACK_MS;
}

function fatalEvidence(
  error: ClientError,
  failure: CauseText,
  logged: LoggedProgram,
  { now }: QueryContext,
): CauseEvidence {
  const line = { text: error.text, isCause: true };
  const common = { about: "program", firstAt: undefined, lastAt: now, line } as const;
  // A program that ends at a refusal has usually not begun to reconcile.
  const report = reportOf(error, logged.workload.object.metadata.namespace);
  if (report) return { ...common, kind: "fatal-refusal", report: { ...report, after: failure.text } };
  if (error.activity === "panic")
    return { ...common, kind: "fatal-panic", explanation: { ...failure, text: `${failure.text}, after a panic` } };
  const described = describeError(error, logged.workload, logged.pods);
  const explanation = { ...described, text: `${failure.text}, and ${described.text}` };
  return { ...common, kind: "fatal-error", explanation };
}

function mayExplain(error: ClientError, logged: LoggedProgram, context: QueryContext): boolean {
  const { activity, refusal, at, trust } = error;
  const { log, waits } = logged;
  if (trust === "final") return true;
  if (at < context.now - longestRetryOf(error) || (findScope(error) === "unknown" && error.attempts < 2)) return false;
  // An object may name a type that does not exist.
  if (refusal) return activity !== "request" || refusal.cause !== "type-not-served";
  if (activity === "throttled") return (hasBacklog(logged) && isCurrent(error, log)) || repeats(error, log);
  if (isOfOneObject(error)) return error.subjects.length === 0 || hasBegunWithWait(error, waits);
  return isPersistent(error, logged, context);
}

/** Whether the error is more than a blip. One failure is normal when an API server restarts, and an unrecognized error may be old. */
function isPersistent(
  error: ClientError,
  { log, process }: LoggedProgram,
  { now, lastOutageAt }: QueryContext,
): boolean {
  const { activity, obstacle, attempts, at } = error;
  if (activity === "panic" || obstacle === "unauthorized" || obstacle === "invalid-status") return true;
  if (activity === "other" && !isStartKnown(error, log, now)) return false;
  return (attempts > 1 || process.stoppedAt !== undefined) && at > lastOutageAt + RECONNECT_MS;
}

/**
 * Whether the error began after its object changed. If the object already failed before, the error doesn't show that
 * the controller saw the change.
 */
function hasBegunWithWait({ subjects, firstAt }: ClientError, waits: ProgramFacts["waits"]): boolean {
  return waits.some(
    (wait) => subjects.includes(keyOf(wait.object.metadata)) && firstAt >= countedFrom(wait) - SLACK_MS,
  );
}

function findScope(error: ClientError): CauseEvidence["about"] {
  if (error.subjects.length > 0) return error.subjects;
  return error.trust === "unrelated" || isOfOneObject(error) ? "unknown" : "program";
}

function runEvidence(error: ClientError, logged: LoggedProgram, { now }: QueryContext): CauseEvidence {
  const { log, workload, pods, waits } = logged;
  const report = reportOf(error, waits[0]?.object.metadata.namespace);
  return {
    kind: classifyError(error),
    // No request gets through, whichever object it was for.
    about: error.obstacle === "unreachable" ? "program" : findScope(error),
    firstAt: error.firstAt,
    mayBeOlder: !isStartKnown(error, log, now),
    lastAt: error.trust === "final" ? now : error.at,
    alone: isStrong(error, logged) ? raisedFinding(error, logged) : undefined,
    ...(report ? { report } : { explanation: describeError(error, workload, pods) }),
    line: { text: error.text, isCause: true },
  };
}

/** Whether the log reaches back to before the error began. An error in the first lines that were read may be much older. */
function isStartKnown(error: ClientError, { coveredFrom }: ProgramLog, now: number): boolean {
  return (coveredFrom ?? now) < error.firstAt - nextRetryWithin(error);
}

function classifyError({ activity, refusal, obstacle, trust }: ClientError): EvidenceKind {
  if (obstacle === "unauthorized" && trust === "claim" && activity !== "panic") return "unclear-401";
  if (activity === "watch" || activity === "lease") return refusal ? "refused-client" : "failing-client";
  if (activity === "request") return "refused-request";
  if (activity === "other") return "repeated-error";
  return activity === "reconcile" ? "failed-reconcile" : activity;
}

/** Whether an error can at most explain a finding, however often it repeats. */
function onlyExplains(error: ClientError): boolean {
  const { activity, obstacle, trust } = error;
  // A watch of a type that is gone misses nothing. Many programs watch the types that objects name.
  if (trust === "claim" || isOfOneObject(error) || activity === "other" || obstacle === "not-found") return true;
  // A program may also talk to other clusters.
  return activity === "request" && (obstacle === "unreachable" || obstacle === "untrusted");
}

function isStrong(error: ClientError, logged: LoggedProgram): boolean {
  const { log, lastReconcileAt, process } = logged;
  const { activity, trust, at } = error;
  if (onlyExplains(error)) return false;
  // A program that is reconciling may have replaced the watch.
  if (trust === "final") return at > lastReconcileAt;
  if (activity === "throttled" && !hasBacklog(logged)) return false;
  // Any program can panic, and a guessed one may not be a controller.
  if (activity === "panic" && process.link?.isGuess) return false;
  return repeats(error, log) || (failsAgain(error, logged) && isCurrent(error, log));
}

/** Whether many objects wait. Paused objects that were never reconciled count too, because a worker still has to process them. */
function hasBacklog({ waits, byType }: ProgramFacts): boolean {
  const objects = byType.flatMap((one) => [...one.waits.objects()]);
  const unseen = objects.filter(({ state, isReconciled }) => state === "paused" && !isReconciled);
  return waits.length + unseen.length >= BACKLOG;
}

/**
 * Whether a watch has been failing ever since the container restarted after a crash. A program whose cache never syncs
 * exits after two minutes, which is too soon for `repeats`.
 */
function failsAgain({ activity, attempts, firstAt }: ClientError, { pods }: ProgramFacts): boolean {
  const isFromStart = firstAt - (pods.startedAt ?? 0) <= FATAL_MS;
  return activity === "watch" && pods.failedRunFrom !== undefined && isFromStart && attempts >= STRONG.attempts;
}

/** Whether the error has repeated for minutes, and still does. */
function repeats(error: ClientError, log: ProgramLog): boolean {
  const { attempts, firstAt, at } = error;
  return attempts >= STRONG.attempts && at - firstAt >= STRONG.spanMs && isCurrent(error, log);
}

function isCurrent(error: ClientError, { readAt }: ProgramLog): boolean {
  return readAt - error.at <= nextRetryWithin(error);
}

function raisedFinding(error: ClientError, logged: LoggedProgram): StandaloneFinding {
  const { activity, trust, firstAt } = error;
  const since = failsAgain(error, logged) ? (logged.pods.failedRunFrom ?? firstAt) : firstAt;
  if (activity === "request") return { reason: "RequestRefused", message: "Its requests keep failing", since };
  return { reason: "ErrorInLog", message: trust === "final" ? "It has given up" : "It keeps failing", since };
}

function reportOf({ refusal, activity, trust }: ClientError, namespace: string | undefined): RefusalReport | undefined {
  if (refusal?.cause !== "forbidden") return refusal && { refusal, source: "log", namespace };
  const fitsActivity = (activity === "watch" && isOfCache(refusal)) || (activity === "lease" && isOfElection(refusal));
  return { refusal, source: "log", namespace, isOfClient: fitsActivity && trust !== "claim" };
}
