import { writeLoop } from "../checks/index.ts";
import type { ThresholdRules } from "../findings/index.ts";
import type { Digest, ProfiledType } from "../profiles/index.ts";
import { type Coverage, pluralOf } from "../sources/index.ts";
import type { ControllerView } from "./answer.ts";
import { assess, isIgnored, severityOfLoop } from "./assess.ts";
import type { ResponseTimes } from "./delays/response-times.ts";
import {
  findingOf,
  loopProblem,
  missingAcknowledgement,
  type Problem,
  silencedUntil,
  silenceProblem,
  withoutLeader,
  worstOf,
} from "./problems.ts";
import { examineProgram, type Program, type Surroundings, type Workload } from "./program.ts";
import { calmStatus, durationsView, loopView, responseView, timeOrNull, waitingObject } from "./views.ts";
import { FIRST_SEEN } from "./waits/starts.ts";
import type { Wait, Waits } from "./waits/waits.ts";
import type { Loop, WriteLoops } from "./waits/write-loops.ts";

/** The objects of one type that one controller is responsible for. */
export interface Share {
  readonly controller: string;
  readonly waits: Waits;
  readonly loops: WriteLoops;
}

/** What a query and its source decide. */
export interface QueryContext {
  /** Wall time in milliseconds. */
  readonly now: number;
  readonly limit: number;
  readonly isOnce: boolean;
  readonly isSelected: (object: Digest) => boolean;
  readonly coverageOf: (type: ProfiledType) => Coverage;
  readonly around: Surroundings;
}

interface ViewContext extends QueryContext {
  readonly recentFrom: number;
  readonly workloads: () => Iterable<Workload>;
  readonly thresholds: ThresholdRules;
  readonly times: ResponseTimes;
}

/** Younger waits are the normal time of an answer. */
const PENDING_AFTER_MS = 10_000;

interface Examined {
  readonly share: Share;
  readonly waits: readonly Wait[];
  readonly loops: readonly Loop[];
  readonly problems: readonly Problem[];
}

/** Each type is assessed alone, because the watch of one can be dead while the controller answers the others. */
export function controllerView(shares: readonly [Share, ...Share[]], context: ViewContext): ControllerView {
  const { now, limit, isOnce, times } = context;
  const [
    {
      controller: name,
      waits: { type },
    },
  ] = shares;
  const examined = shares.map((share) => examine(share, context));
  const worst = worstOf([
    ...examined.flatMap(({ problems }) => problems),
    withoutLeader(leaseOf(shares[0]), context.around),
  ]);
  const program = programOf(type, name);
  const waiting = examined
    .flatMap(({ share, waits }) => waits.map((wait) => ({ kind: share.waits.type.kind, wait })))
    .toSorted((a, b) => Number(isIgnored(a.wait)) - Number(isIgnored(b.wait)) || a.wait.sinceMs - b.wait.sinceMs);
  const lastAnswerAt = Math.max(...shares.map(({ waits }) => waits.lastTraceAt));
  const calm = statusWithoutFinding(examined, lastAnswerAt, context);
  // An unknown status matters more than a remark.
  const isShown = worst && (worst.severity !== "info" || calm.status !== "unknown");
  return {
    name,
    program,
    ...(isShown ? { status: worst.severity, why: worst.message } : calm),
    tested: shares.every(isTested),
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
    evidence: [],
    finding: isShown ? findingOf(name, program, worst) : null,
  };
}

/** Returns nothing for a type that follows no known convention. */
export function waitsOf({ waits }: Share, now: number): readonly Wait[] {
  return waits.type.isAssumed && !waits.hasReconciled ? [] : [...waits.at(now)];
}

function examine(share: Share, context: ViewContext): Examined {
  const { now, recentFrom, isSelected, thresholds } = context;
  const { type } = share.waits;
  const waits = waitsOf(share, now).filter(({ object }) => isSelected(object));
  const loops = share.loops
    .at(now)
    .filter(({ object }) => isSelected(object))
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
  const assessment = assess(waits, thresholds, Math.min(now, context.coverageOf(type).knownUntil));
  if (assessment.severity === undefined && loops.length === 0) return { share, waits, loops, problems: [] };
  const program = programBehind(share, context);
  const problems = [
    silenceProblem(share.waits, assessment, { program, isTested: isTested(share), now, recentFrom }),
    ...loops.map((loop) => {
      const severity = severityOfLoop(loop, thresholds, now);
      return (
        severity &&
        loopProblem(type, loop, severity, silencedUntil([loop.object, ...program.objects], writeLoop.id, now))
      );
    }),
  ];
  return { share, waits, loops, problems: problems.filter((problem) => problem !== undefined) };
}

function programBehind({ controller, waits: { type } }: Share, context: ViewContext): Program {
  const { group, resource, kind, profile } = type;
  // An object can name another controller than that of the profile, such as a second scheduler.
  const own = controller === type.controller ? profile : { lease: controller, workload: controller };
  const names = { queue: kind.toLowerCase(), ...own, group, resource, program: programOf(type, controller) };
  return examineProgram(names, context.around, names.workload === undefined ? [] : context.workloads(), context);
}

function leaseOf({ controller, waits: { type } }: Share): string | undefined {
  return controller === type.controller ? type.profile.lease : controller;
}

function programOf(type: ProfiledType, controller: string): string {
  return (controller === type.controller ? type.profile.program : undefined) ?? controller;
}

function isTested({ controller, waits: { type } }: Share): boolean {
  return type.profile.tested === true && controller === type.controller;
}

function statusWithoutFinding(
  examined: readonly Examined[],
  lastAnswerAt: number,
  context: ViewContext,
): Pick<ControllerView, "status" | "why"> {
  const { now, isOnce, coverageOf } = context;
  const waits = examined.flatMap((one) => one.waits).filter((wait) => !isIgnored(wait));
  const isUndated = isOnce && waits.some(({ source }) => source === FIRST_SEEN);
  const problem =
    examined.map(({ share }) => coverageOf(share.waits.type).problem).find(Boolean) ??
    (isUndated ? "objects wait, but their managedFields do not show since when" : undefined);
  const isPending =
    examined.some(({ loops }) => loops.length > 0) ||
    waits.some(({ sinceMs, graceMs }) => now - sinceMs - graceMs >= PENDING_AFTER_MS);
  const calm = calmStatus({ problem, isPending, lastAnswerAt, now });
  if (calm.status !== "idle") return calm;
  if (waits.length > 0) return calmStatus({ problem, isPending: true, lastAnswerAt, now });
  const unproven = examined.find(
    ({ share: { waits: all } }) => all.type.isAssumed && !all.hasReconciled && all.size > 0,
  );
  return unproven ? { ...calm, why: `Nothing is known: ${missingAcknowledgement(unproven.share.waits.type)}` } : calm;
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
