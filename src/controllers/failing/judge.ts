// Rates each failing object: has it failed for long enough, is it silenced, and is it its team's problem or the operator's?
import { compareText, omitUndefined } from "../../library/base/index.ts";
import { objectFailing } from "../../checks/index.ts";
import { rfc3339, severityAt } from "../../cluster/findings/index.ts";
import type { Digest, ProfiledType } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { stepFor } from "../followed/object-text.ts";
import { silencedUntil } from "../problems/problem.ts";
import { type ControllerView, type FailingObjectView, hasProblem } from "../report.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { findCommonFailure } from "./common-failure.ts";
import { finishedTestOf } from "./finished.ts";
import type { TrackedFailure } from "./object-failures.ts";

export interface JudgedObject extends Pick<
  FailingObjectView,
  "controller" | "reason" | "state" | "silencedUntil" | "isOperatorProblem"
> {
  readonly type: ProfiledType;
  readonly object: Digest;
  readonly message: string;
  /** Wall time in milliseconds. */
  readonly sinceMs: number | undefined;
}

type JudgeContext = Pick<QueryContext, "now" | "recentFrom" | "isSelected" | "thresholds" | "coverageOf">;

/** Those that need attention come first, and finished runs last. */
const STATES: readonly JudgedObject["state"][] = ["critical", "warning", "info", "unknown", "pending", "finished"];

/** Returns the failing objects, the most urgent and then the oldest first. */
export function judgeFailingObjects(
  all: readonly ControllerObjects[],
  views: readonly ControllerView[],
  context: JudgeContext,
): readonly JudgedObject[] {
  const judged = Array.from(
    Map.groupBy(all, ({ row }) => row),
    ([row, byType]) => {
      // The operator's alert must be one that a person has really been sent.
      const isReported = views.some((view) => view.name === row && hasProblem(view) && isAlertedFinding(view));
      const common = isReported ? findCommonFailure(byType, context) : undefined;
      const covered = new Set(common?.members.map(({ object }) => object));
      return byType.flatMap((objects) => judgeType(objects, covered, context));
    },
  );
  const rank = (one: JudgedObject): number => 2 * STATES.indexOf(one.state) + Number(one.silencedUntil !== undefined);
  return judged
    .flat()
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        (a.sinceMs ?? 0) - (b.sinceMs ?? 0) ||
        compareText(a.object.metadata.name, b.object.metadata.name),
    );
}

function isAlertedFinding({ finding }: ControllerView): boolean {
  return finding?.check === "no-answer" && finding.causedBy === undefined;
}

function judgeType(
  objects: ControllerObjects,
  covered: ReadonlySet<Digest>,
  context: JudgeContext,
): readonly JudgedObject[] {
  const { waits, failures, row: controller } = objects;
  const own = failures.at(context.now).filter(({ object }) => context.isSelected(object) && !waits.isPaused(object));
  if (own.length === 0) return [];
  const { type } = waits;
  const isFinished = finishedTestOf(objects);
  // A stale cache may have missed the repair, so time only counts while it's current.
  const coverage = context.coverageOf(type);
  const knownUntil = coverage.problem === undefined ? context.now : Math.min(context.now, coverage.knownUntil);
  const stateOf = ({ object, failed, sinceMs }: TrackedFailure): JudgedObject["state"] => {
    if (isFinished(failed) && !failed.isStatusUnreadable) return "finished";
    if (sinceMs === undefined) return "unknown";
    return severityAt(knownUntil - sinceMs, thresholdsOf(object, objectFailing, context.thresholds)) ?? "pending";
  };
  return own.map((failure) => {
    const { object, failed, sinceMs } = failure;
    const unreadable = failed.isStatusUnreadable && !failed.fault;
    return {
      type,
      object,
      controller,
      reason: unreadable ? "UnreadableStatus" : (failed.fault?.reason ?? "Failing"),
      message: unreadable ? "status.conditions is not a list of conditions" : (failed.failure ?? ""),
      sinceMs,
      state: stateOf(failure),
      ...omitUndefined({ silencedUntil: silencedUntil([object], objectFailing.id, context.now) }),
      ...(covered.has(object) && { isOperatorProblem: true }),
    };
  });
}

export function failingObjectView({ type, object, sinceMs, ...others }: JudgedObject, now: number): FailingObjectView {
  const { namespace = "", name } = object.metadata;
  return {
    kind: type.kind,
    namespace,
    name,
    resource: pluralOf(type),
    ...others,
    since: sinceMs === undefined ? null : rfc3339(sinceMs),
    ageSeconds: sinceMs === undefined ? null : Math.max(0, Math.floor((now - sinceMs) / 1_000)),
    next: [stepFor(type, object, "Read its conditions and Events.", "describe")],
  };
}
