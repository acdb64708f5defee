import { writeLoop } from "../checks/index.ts";
import { type Digest, domainOf, type ProfiledType } from "../profiles/index.ts";
import { pluralOf } from "../sources/index.ts";
import type { ControllerView } from "./answer.ts";
import { assess, severityOfLoop } from "./assess.ts";
import { conventionOf, followsConvention, isUndated } from "./coverage.ts";
import type { ResponseTimes } from "./delays/response-times.ts";
import {
  findingOf,
  loopProblem,
  type Problem,
  silencedUntil,
  silenceProblem,
  stopProblem,
  worstOf,
} from "./problems.ts";
import { describeStop, evidenceOf, objectsOf } from "./process/diagnosis.ts";
import { isTested, missingAcknowledgement } from "./severity.ts";
import type { QueryContext, Row, Share } from "./share.ts";
import { calmStatus, durationsView, loopView, responseView, timeOrNull, waitingObject } from "./views.ts";
import type { Wait } from "./waits/deadlines.ts";
import type { Loop } from "./waits/write-loops.ts";

interface ViewContext extends QueryContext {
  readonly times: ResponseTimes;
  /** Returns the stopped controller on which an object depends. */
  readonly stoppedDependencyOf: (type: ProfiledType, object: Digest) => Row | undefined;
}

/** Younger waits are the normal time of an answer. */
const PENDING_AFTER_MS = 10_000;

interface Examined {
  readonly share: Share;
  readonly waits: readonly Wait[];
  readonly loops: readonly Loop[];
  readonly problems: readonly Problem[];
}

/** Leaves out the rows that say nothing: those without a profile, a convention, a process and a finding. */
export function controllerViews(
  rows: readonly Row[],
  query: QueryContext,
  times: ResponseTimes,
): readonly ControllerView[] {
  const stopped = rows.filter(({ process }) => process.stoppedAt !== undefined);
  const stoppedDependencyOf = ({ group }: ProfiledType, { refersTo }: Digest): Row | undefined =>
    stopped.find(({ shares }) =>
      shares.some(({ waits: { type } }) => type.kind === refersTo && domainOf(type.group) === domainOf(group)),
    );
  const context = { ...query, times, stoppedDependencyOf };
  return rows.flatMap((row) => {
    const view = controllerView(row, context);
    const isKnown = row.shares.some((share) => share.waits.type.origin !== "found" || followsConvention(share));
    return isKnown || row.process.state !== "unknown" || view.finding !== null || view.status === "pending" ? view : [];
  });
}

/** Each type is assessed alone, because the watch of one can be dead while the controller answers the others. */
function controllerView(row: Row, context: ViewContext): ControllerView {
  const { now, limit, isOnce, times } = context;
  const { name, program, shares, process } = row;
  const examined = shares.map((share) => examine(share, row, context));
  const worst = worstOf([...examined.flatMap(({ problems }) => problems), stopProblem(process, context)]);
  const waiting = examined
    .flatMap(({ share, waits }) => waits.map((wait) => ({ kind: share.waits.type.kind, wait })))
    .toSorted((a, b) => Number(a.wait.isRemark) - Number(b.wait.isRemark) || a.wait.sinceMs - b.wait.sinceMs);
  const lastAnswerAt = Math.max(...shares.map(({ waits }) => waits.lastTraceAt));
  const calm = statusWithoutFinding(row, examined, lastAnswerAt, context);
  // An unknown status matters more than a remark.
  const isShown = worst && (worst.severity !== "info" || calm.status !== "unknown");
  const profiled = shares.filter(({ waits }) => waits.type.origin !== "found");
  return {
    name,
    program,
    ...(isShown ? { status: worst.severity, why: worst.message } : calm),
    tested: profiled.length > 0 && profiled.every(isTested),
    resources: shares.map(({ waits }) => pluralOf(waits.type)),
    objects: countObjects(shares, context),
    waiting: waiting.length,
    waitingObjects: waiting.slice(0, limit).map(({ kind, wait }) => waitingObject(kind, wait, now, isOnce)),
    loops: examined
      .flatMap(({ share, loops }) => loops.map((loop) => loopView(share.waits.type.kind, loop, now)))
      .slice(0, limit),
    lastAnswerAt: timeOrNull(lastAnswerAt),
    response: responseView(times.responsesOf(name)),
    lateness: [...times.latenessOf(name)].flatMap(([interval, account]) => {
      const durations = durationsView(account);
      return durations ? { interval, ...durations } : [];
    }),
    finding: isShown ? findingOf(name, program, worst) : null,
    evidence: [...evidenceOf(process), ...shares.map(conventionOf)],
  };
}

function examine(share: Share, row: Row, context: ViewContext): Examined {
  const { now, isSelected, thresholds } = context;
  const { type } = share.waits;
  // `unchecked` names a type without a profile whose waits have no age.
  const isCounted = (wait: Wait): boolean => type.origin !== "found" || !isUndated(wait, context);
  const waits = share.waits.at(now).filter((wait) => isSelected(wait.object) && isCounted(wait));
  const loops = share.loops
    .at(now)
    .filter(({ object }) => isSelected(object))
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
  const assessment = assess(waits, thresholds, Math.min(now, context.coverageOf(type).knownUntil));
  const dependency = assessment.due
    .values()
    .map(({ object }) => context.stoppedDependencyOf(type, object))
    .find((other) => other !== undefined && other !== row);
  const problems = [
    silenceProblem({ share, row, assessment, dependency }, context),
    ...loops.map((loop) => {
      const severity = severityOfLoop(loop, thresholds, now);
      const until = silencedUntil([loop.object, ...objectsOf(row.process)], writeLoop.id, now);
      return severity && loopProblem(type, loop, severity, until);
    }),
  ];
  return { share, waits, loops, problems: problems.filter((problem) => problem !== undefined) };
}

function statusWithoutFinding(
  { process, shares }: Row,
  examined: readonly Examined[],
  lastAnswerAt: number,
  context: ViewContext,
): Pick<ControllerView, "status" | "why"> {
  const { now, coverageOf } = context;
  const waits = examined.flatMap((one) => one.waits).filter(({ isRemark }) => !isRemark);
  const isUnknown = waits.some((wait) => isUndated(wait, context));
  const problem =
    shares.map((share) => coverageOf(share.waits.type).problem).find(Boolean) ??
    (isUnknown ? "objects wait, but their managedFields do not show since when" : undefined);
  if (problem === undefined && process.stoppedAt !== undefined)
    return { status: "pending", why: describeStop(process) };
  const isPending =
    examined.some(({ loops }) => loops.length > 0) ||
    waits.some(({ sinceMs, graceMs }) => now - sinceMs - graceMs >= PENDING_AFTER_MS);
  const calm = calmStatus({ problem, isPending, lastAnswerAt, now });
  if (calm.status !== "idle") return calm;
  if (waits.length > 0) return calmStatus({ problem, isPending: true, lastAnswerAt, now });
  const types = shares.map(({ waits: all }) => all);
  const unproven = types.find(({ type, hasReconciled, size }) => type.isAssumed && !hasReconciled && size > 0);
  if (unproven && unproven.type.origin !== "found")
    return { ...calm, why: `Nothing is known: ${missingAcknowledgement(unproven.type)}` };
  // The name of a program does not say what was checked.
  const [only, other] = types.map(({ type }) => type);
  const isUnnamed = only?.origin === "found" && only.profile.controller === undefined && !other;
  return isUnnamed ? { ...calm, why: `No answer was seen in the last hour, and no ${only.kind} waits` } : calm;
}

function countObjects(shares: readonly Share[], { isSelected }: ViewContext): ControllerView["objects"] {
  const counts = { total: 0, failing: 0, paused: 0 };
  for (const { waits } of shares) {
    for (const object of waits.objects()) {
      if (object.state === "foreign" || !isSelected(object)) continue;
      counts.total += 1;
      if (waits.isPaused(object)) counts.paused += 1;
      else if (object.state === "failing") counts.failing += 1;
    }
  }
  return counts;
}
