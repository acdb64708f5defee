// Tells the table of problems how each controller is doing, and adds the problems that can't be seen now to the rows.
//
// Suppose that an operator has lost its leader, and then the sidecar restarts during an outage. No row has a finding,
// but nothing shows a repair either. So the row gets the finding that the table has, and says when it was last seen.
import { hasFields, isRecord } from "../library/base/index.ts";
import { messageLabel, rfc3339 } from "../cluster/findings/index.ts";
import { atOnce, isOpen, type ProblemEntry, type Problems, type SavedDetail } from "../problems/index.ts";
import { controllerFinding, timeText } from "./diagnoses/problem.ts";
import { type ControllerFinding, type ControllerView, hasProblem } from "./report.ts";

/** Once we can see again, it takes this long to confirm waits, notice write loops, and read pods and logs. */
const FIRST_LOOK_MS = 60_000;
/** After a restart, a wait or an error may be young only because we've just met it. The default thresholds are below this. */
const SECOND_LOOK_MS = 15 * 60_000;

export interface FailingController extends Pick<ControllerView, "name" | "program" | "workload" | "resources"> {
  readonly finding: ControllerFinding;
  /** Objects tie it to their namespaces. */
  readonly hasObjects?: boolean;
}

export interface ControllerJudgment {
  readonly problems: Problems<FailingController>;
  /** Whether the rows cover all objects. Otherwise, a row without a finding says nothing about its controller. */
  readonly isWhole: boolean;
  /** The namespaces that the question names. */
  readonly namespaces: readonly string[];
  /** Returns the resource types that show a row's finding. */
  readonly partsOf: (view: ControllerView) => readonly string[];
  readonly now: number;
}

/** Returns the rows as the table has them. */
export function judgeControllers(
  views: readonly ControllerView[],
  judgment: ControllerJudgment,
): readonly ControllerView[] {
  const { problems, isWhole, now } = judgment;
  const rows = new Map(views.map((view) => [view.name, isWhole && hasProblem(view) ? failing(view, judgment) : view]));
  for (const problem of problems.all().filter(isOpen)) {
    const row = rows.get(problem.id);
    if (row && hasProblem(row)) continue;
    if (row?.finding || isOver(problem, row, judgment)) {
      if (isWhole) problems.fine(problem.id, now);
    } else if (isWhole || isAskedAbout(problem, row, judgment))
      rows.set(problem.id, unseen(row ?? emptyRow(problem.detail), problem.detail.finding, problem, now));
  }
  return [...rows.values()];
}

function failing(view: ControllerView, { problems, partsOf, now }: ControllerJudgment): ControllerView {
  const { name, program, workload, resources } = view;
  const finding = view.finding as ControllerFinding;
  // Another kind of fault has its own age.
  if (problems.get(name)?.detail?.finding.reason !== finding.reason) problems.gone(name);
  const subject = { id: name, namespace: namespaceOf(view), parts: partsOf(view) };
  const detail = { name, program, workload, resources, finding, hasObjects: countObjects(view) > 0 };
  const rating = { thresholds: atOnce(finding.severity), detail };
  const problem = problems.failing(subject, Date.parse(finding.since ?? "") || now, now, rating);
  if (problem.state === "expired") return { ...view, status: "unknown", finding: null };
  const dated = { ...finding, since: finding.since && rfc3339(problem.sinceMs) };
  return problem.seenMs < now ? unseen(view, dated, problem, now) : { ...view, finding: dated };
}

/** Returns the namespace that shows a row's finding. What can't be read in any other doesn't hide it. */
function namespaceOf({ waitingObjects, loops, finding, workload }: ControllerView): string {
  return (waitingObjects[0] ?? loops[0] ?? finding?.causedBy ?? workload)?.namespace ?? "";
}

function isAskedAbout(
  { detail, namespace }: ProblemEntry<FailingController>,
  row: ControllerView | undefined,
  { namespaces }: ControllerJudgment,
): boolean {
  return !detail?.hasObjects || namespaces.includes(namespace) || (row !== undefined && countObjects(row) > 0);
}

function countObjects({ waiting, loops }: ControllerView): number {
  return waiting + loops.length;
}

function isOver(
  problem: ProblemEntry<FailingController>,
  row: ControllerView | undefined,
  { problems, now }: ControllerJudgment,
): boolean {
  const lookedMs = now - (problem.unseenMs ?? Number.NEGATIVE_INFINITY);
  const isUndecided = row?.findingAt !== undefined || row?.status === "pending" || row?.status === "unknown";
  return problems.canSee(problem) && lookedMs >= (problem.isRestored && isUndecided ? SECOND_LOOK_MS : FIRST_LOOK_MS);
}

function unseen(
  row: ControllerView,
  finding: ControllerFinding,
  { sinceMs, seenMs }: ProblemEntry<FailingController>,
  now: number,
): ControllerView {
  const { findingAt: _, ...rest } = row;
  return {
    ...rest,
    status: finding.severity,
    why: `${finding.message} (last seen at ${timeText(seenMs, now)})`,
    finding: { ...finding, since: rfc3339(sinceMs), lastSeenAt: rfc3339(seenMs) },
  };
}

function emptyRow({ name, program, workload, resources }: FailingController): ControllerView {
  const objects = { objects: { total: 0, failing: 0, paused: 0 }, waiting: 0, waitingObjects: [], loops: [] };
  const measured = { lastAnswerAt: null, response: null, lateness: [], evidence: [], tested: false };
  return {
    name,
    program,
    aliases: [],
    workload,
    status: "unknown",
    why: "",
    resources,
    ...objects,
    ...measured,
    finding: null,
  };
}

const FINDING = { check: "string", reason: "string", severity: "string", message: "string" } as const;

/** Metrics have a shortened message without any text from a log, and no next steps. */
export const savedController: SavedDetail<FailingController> = {
  save({ name, program, workload, resources, finding, hasObjects }) {
    const { check, reason, severity, cause, causedBy, message, messageWithoutLog = message } = finding;
    const shown = { check, reason, severity, cause, causedBy, message: messageLabel(messageWithoutLog) };
    return { name, program, workload: workload?.isGuess ? null : workload, resources, hasObjects, finding: shown };
  },
  restore(saved) {
    if (!hasFields(saved, { name: "string", program: "string" }) || !hasFields(saved["finding"], FINDING))
      return undefined;
    if (!Array.isArray(saved["resources"]) || !(saved["workload"] === null || isRecord(saved["workload"])))
      return undefined;
    const { name, program, workload, resources, finding, hasObjects } = saved as unknown as FailingController;
    const restored = controllerFinding(name, program, { ...finding, since: null, next: [] });
    return { name, program, workload, resources, hasObjects: hasObjects === true, finding: restored };
  },
};
