// Turns a controller's row (its objects and its process) into the status, reason and finding that users see.
//
// Suppose that someone edits a Widget, and its operator doesn't react. The row is `pending` at first, and says when the
// wait will become a finding. Past the threshold, investigate() looks for the cause, and the worst problem becomes the
// row's only finding. If the Widgets can't be read, the row is `unknown` instead of looking healthy.
import { oneLine } from "../library/base/index.ts";
import { isOfKubernetes } from "../library/kube/index.ts";
import { writeLoop } from "../checks/index.ts";
import { rfc3339 } from "../cluster/findings/index.ts";
import { type Digest, domainOf, type ProfiledType, type Wait } from "../cluster/profiles/index.ts";
import { pluralOf } from "../cluster/sources/index.ts";
import type { ControllerView, StatusAndWhy } from "./report.ts";
import { PENDING_AFTER_MS } from "./causes/gather.ts";
import type { KeptCauses } from "./causes/kept-causes.ts";
import { type ExaminedType, investigate, withStartOfLoop } from "./investigate.ts";
import { assess, findingAt, rateLoop, rateWait } from "./followed/assess.ts";
import { conventionOf, followsConvention, isUndated } from "./coverage.ts";
import type { ReadyTimes } from "./delays/ready-times.ts";
import type { ResponseTimes } from "./delays/response-times.ts";
import { controllerFinding, silencedUntil, timeText, worstOf } from "./diagnoses/problem.ts";
import { evidenceAmong, type WaitsInQuestion } from "./diagnoses/blame.ts";
import { failuresInEvents } from "./causes/object-failures.ts";
import { type OverdueObject, overdueObjects } from "./failing/overdue.ts";
import { conversionProblem } from "./diagnoses/unreadable-type.ts";
import { noAnswerProblem } from "./diagnoses/no-answer.ts";
import { loopProblem } from "./diagnoses/write-loop.ts";
import { describeStop, processFacts, objectsOf } from "./process/diagnosis.ts";
import { distinctWords } from "./process/names.ts";
import { isTested, isUninstalled, missingAcknowledgement } from "./diagnoses/severity.ts";
import type { QueryContext, ControllerRow, ControllerObjects } from "./row.ts";
import { aliasesOf } from "./rows.ts";
import { baseStatus, loopView, responseView, timeOrNull, waitingObject, workloadView } from "./views.ts";
import { withObservations } from "./observations.ts";

interface ViewContext extends QueryContext {
  readonly times: ResponseTimes;
  readonly readyTimes: ReadyTimes;
  readonly keptCauses: KeptCauses;
  /** Receives the waits of each row, for the judge of objects. */
  readonly overdue: OverdueObject[];
  /** Returns the stopped controller on which an object depends. */
  readonly stoppedDependencyOf: (type: ProfiledType, object: Digest) => ControllerRow | undefined;
}

/**
 * Builds the JSON for each row, with its status and worst finding. Two kinds of rows are left out:
 * - A row that only has a process (`isWithoutObjects`), unless it has a finding.
 * - A row that we know nothing about: it has no requested profile, status convention, named status writer or known
 *   process, and it's neither pending nor has a finding. A row with an unreadable type always stays.
 */
export function controllerViews(
  rows: readonly ControllerRow[],
  query: QueryContext,
  history: Omit<ViewContext, keyof QueryContext | "stoppedDependencyOf">,
): readonly ControllerView[] {
  const stopped = rows.filter(({ process }) => process.stoppedAt !== undefined);
  const stoppedDependencyOf = ({ group }: ProfiledType, { refersTo }: Digest): ControllerRow | undefined =>
    stopped.find(({ byType }) =>
      byType.some(({ waits: { type } }) => type.kind === refersTo && domainOf(type.group) === domainOf(group)),
    );
  const context = { ...query, ...history, stoppedDependencyOf };
  return rows.flatMap((row) => {
    const view = controllerView(row, context);
    if (row.isWithoutObjects) return view.finding ? view : [];
    if (row.unreadable) return view;
    const isKnown = row.byType.some(
      (objects) => objects.waits.type.policy.isRequested || followsConvention(objects) || hasNamedWriter(objects),
    );
    return isKnown || row.process.state !== "unknown" || view.finding !== null || view.status === "pending" ? view : [];
  });
}

/** Whether a custom type's status is written by a field manager whose name is specific enough to identify a program. */
function hasNamedWriter({ waits: { type, stats } }: ControllerObjects): boolean {
  return !isOfKubernetes(type.group) && distinctWords(stats.manager ?? "").length > 0;
}

/**
 * Builds one row's JSON. Each type is assessed separately, because the watch of one can be dead while the controller
 * reconciles the others. The status and reason are then decided in this order:
 *
 * 1. `investigate` picks the worst problem among the objects, the process and the evidence.
 * 2. `worstOf` compares that with the conversion failures of unreadable types. Problems that aren't silenced come
 *    first, then the more severe ones, and a tie goes to step 1. The winner becomes the finding and decides the status,
 *    unless it's only `info` and the row would otherwise be `unknown`.
 * 3. Without a finding, `chooseStatusWithoutFinding` picks `unknown`, `pending`, `ok` or `idle`.
 * 4. `withEarlyError` replaces any of those except `unknown` with `pending`, if the log has a recent error.
 * 5. `withDeadline` keeps the status, and appends to the reason when a finding is due.
 * 6. `withObservations` replaces the reason of an `ok` or `idle` row with its first observation, if it has any.
 */
function controllerView(given: ControllerRow, context: ViewContext): ControllerView {
  const { now, limit, isOnce, times } = context;
  const row = withStartOfLoop(given, context);
  const { name, program, byType, process, unreadable = [], unchecked } = row;
  const inQuestion = byType.map((objects) => findWaits(objects, row, context));
  const evidence = evidenceAmong(inQuestion, context.thresholds);
  const examined = inQuestion.map((one) => examine(one, evidence, row, context));
  const { problem, why, pending, facts, observations, ...log } = investigate(
    row,
    examined,
    context,
    context.keptCauses,
  );
  const worst = worstOf([problem, ...unreadable.map((one) => conversionProblem(one, row, context))]);
  for (const one of overdueObjects(row, examined, problem, context)) context.overdue.push(one);
  const waiting = examined
    .flatMap(({ objects, waits }) => waits.map((wait) => ({ kind: objects.waits.type.kind, wait })))
    .toSorted((a, b) => Number(a.wait.isRemark) - Number(b.wait.isRemark) || a.wait.sinceMs - b.wait.sinceMs);
  const lastReconcileAt = Math.max(...byType.map(({ waits }) => waits.lastTraceAt));
  const calm = withEarlyError(chooseStatusWithoutFinding(row, examined, lastReconcileAt, context), pending);
  // Don't let an info finding hide the fact that the controller can't be checked.
  const isShown = worst && (worst.severity !== "info" || calm.status !== "unknown");
  const profiled = byType.filter(({ waits }) => waits.type.policy.isRequested);
  const readiness = byType.flatMap(
    ({ controller, waits: { type } }) => (controller === type.controller && context.readyTimes.view(type)) || [],
  );
  return {
    name,
    program,
    aliases: aliasesOf(row),
    workload: workloadView(process),
    ...(observations.length > 0 && { observations }),
    ...(isShown
      ? { status: worst.severity, why: (worst === problem && why) || worst.message }
      : withObservations(withDeadline(calm, row, examined, context), observations, byType, context)),
    tested: profiled.length > 0 && profiled.every(isTested),
    resources: [...new Set([...byType.map(({ waits }) => waits), ...unreadable].map(({ type }) => pluralOf(type)))],
    ...(unchecked && { uncheckedTypes: unchecked.map(({ type }) => type) }),
    objects: countObjects(byType, context),
    waiting: waiting.length,
    waitingObjects: waiting.slice(0, limit).map(({ kind, wait }) => waitingObject(kind, wait, now, isOnce)),
    loops: examined
      .flatMap(({ objects, loops }) => loops.map((loop) => loopView(objects.waits.type.kind, loop, now)))
      .slice(0, limit),
    lastAnswerAt: timeOrNull(lastReconcileAt),
    response: responseView(times.responsesOf(name)),
    lateness: [...times.latenessOf(name)].flatMap(([interval, account]) => {
      const durations = account.view();
      return durations ? { interval, ...durations } : [];
    }),
    ...(readiness.length > 0 && { readiness: readiness.sort((a, b) => b.usuallySeconds - a.usuallySeconds) }),
    finding: isShown ? controllerFinding(name, program, worst) : null,
    ...log,
    evidence: [
      ...processFacts(process),
      ...facts,
      ...guessedTypes(row),
      ...missingRoles(row, context),
      ...byType.map(conventionOf),
    ],
  };
}

/** A logged error that isn't a finding yet makes the row `pending`, and replaces its reason. `unknown` still wins. */
function withEarlyError(calm: StatusAndWhy, why: string | undefined): StatusAndWhy {
  return why === undefined || calm.status === "unknown" ? calm : { status: "pending", why };
}

function guessedTypes({ guessed = [], process }: ControllerRow): readonly string[] {
  const isShown = guessed.length > 0 && !process.link?.isGuess;
  return isShown ? [`Judging by its name alone, it also reconciles ${guessed.join(", ")}`] : [];
}

function missingRoles({ byType, process }: ControllerRow, { links }: ViewContext): readonly string[] {
  const needsRoles = process.link !== undefined && byType.some(({ waits }) => !isOfKubernetes(waits.type.group));
  return needsRoles && links.problem !== undefined ? [oneLine(`Roles were not read: ${links.problem}`)] : [];
}

/** As a side effect, it updates `objects.waits.isUninstalled`. */
function findWaits(objects: ControllerObjects, { process }: ControllerRow, context: ViewContext): WaitsInQuestion {
  const { now, isSelected, thresholds } = context;
  const { type } = objects.waits;
  // Only the row knows about the process, so we pass this on before `at()` reads it. A deletion that waits for an
  // uninstalled controller gets no grace period, because nothing will remove its finalizer.
  objects.waits.isUninstalled = isUninstalled(process, type, now);
  const waits = objects.waits.at(now).filter(({ object }) => isSelected(object));
  const knownUntil = Math.min(now, context.coverageOf(type).knownUntil);
  // Listing Events is expensive, and a remark may last forever.
  const mayBeRejected =
    !type.policy.hasProfile && waits.some((wait) => rateWait(wait, thresholds, knownUntil) === "warning");
  const rejected = failuresInEvents(mayBeRejected ? waits : [], type, process.workload, context);
  return { objects, waits, rejected, knownUntil };
}

/** Finds one type's write loops and problems. `evidence` has the waits that count against the controller. */
function examine(
  given: WaitsInQuestion,
  evidence: ReadonlySet<Wait>,
  row: ControllerRow,
  context: ViewContext,
): ExaminedType {
  const { objects, waits, knownUntil } = given;
  const { now, isSelected, thresholds } = context;
  const { type } = objects.waits;
  const loops = objects.loops
    .at(now)
    .filter(({ object }) => isSelected(object))
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
  const ofAll = assess(waits, thresholds, knownUntil);
  const ofEvidence = assess(
    waits.filter((wait) => evidence.has(wait)),
    thresholds,
    knownUntil,
  );
  // A silenced object must not hide the others.
  const hidesOthers = ofEvidence.silencedUntilMs !== undefined && ofAll.silencedUntilMs === undefined;
  const isBlamed = ofEvidence.severity !== undefined && !hidesOthers;
  const assessment = isBlamed ? ofEvidence : ofAll;
  const dependency = assessment.due
    .values()
    .map(({ object }) => context.stoppedDependencyOf(type, object))
    .find((other) => other !== undefined && other !== row);
  const problems = [
    noAnswerProblem({ objects, row, assessment, isBlamed, dependency }, context),
    ...loops.map((loop) => {
      const severity = rateLoop(loop, thresholds, now);
      const until = silencedUntil([loop.object, ...objectsOf(row.process)], writeLoop.id, now);
      return severity && loopProblem(type, loop, severity, until);
    }),
  ];
  return { ...given, loops, problems: problems.filter((problem) => problem !== undefined) };
}

/**
 * Returns the first status that applies:
 * 1. `unknown` if something can't be read, or a wait can't be dated.
 * 2. `pending` if the process has stopped, an object is in a write loop, or a wait is `PENDING_AFTER_MS` past its grace
 *    period.
 * 3. `ok` if the controller has reconciled recently.
 * 4. `pending` if anything is waiting at all, because "nothing has needed reconciling" would be untrue.
 * 5. `idle`.
 */
function chooseStatusWithoutFinding(
  row: ControllerRow,
  examined: readonly ExaminedType[],
  lastReconcileAt: number,
  context: ViewContext,
): StatusAndWhy {
  const { process } = row;
  const { now } = context;
  const waits = examined.flatMap((one) => one.waits).filter(({ isRemark }) => !isRemark);
  const isUnknown = waits.some((wait) => isUndated(wait, context));
  const problem =
    explainUnread(row, context) ??
    (isUnknown ? "objects are waiting, but their managedFields do not show how long" : undefined);
  if (problem === undefined && process.stoppedAt !== undefined)
    return { status: "pending", why: describeStop(process) };
  const isPending =
    examined.some(({ loops }) => loops.length > 0) ||
    waits.some(({ sinceMs, graceMs }) => now - sinceMs - graceMs >= PENDING_AFTER_MS);
  const calm = baseStatus({ problem, isPending, lastReconcileAt, now });
  if (calm.status !== "idle") return calm;
  if (waits.length > 0) return baseStatus({ problem, isPending: true, lastReconcileAt, now });
  return { ...calm, why: explainIdle(row) ?? calm.why };
}

/** Returns a more specific reason for the `idle` status, or undefined if the usual sentence says enough. */
function explainIdle({ byType, unchecked: [unread] = [] }: ControllerRow): string | undefined {
  if (unread) return `Only its process is checked, not its ${unread.type}: ${unread.message}`;
  const types = byType.map(({ waits }) => waits);
  const unproven = types.find(({ type, hasReconciled, size }) => type.isAssumed && !hasReconciled && size > 0);
  if (unproven?.type.policy.isRequested) return `Nothing is known: ${missingAcknowledgement(unproven.type)}`;
  // The name of a program does not say what was checked.
  const [only, other] = types.map(({ type }) => type);
  /** Such a row is named after its program, so the sentence must name the type. */
  const isUnnamed = only?.policy.isRequested === false && only.profile.controller === undefined && !other;
  return isUnnamed ? `No ${only.kind} has needed reconciling in the last hour` : undefined;
}

function explainUnread(row: ControllerRow, { coverageOf }: ViewContext): string | undefined {
  const { byType, unreadable = [] } = row;
  return [
    ...byType.map(({ waits }) => coverageOf(waits.type).problem),
    ...unreadable.map(({ type, message }) => `cannot read ${pluralOf(type)}: ${message}`),
  ].find(Boolean);
}

/** Adds the time at which a waiting object or a stopped process will become a finding if nothing changes. */
function withDeadline(
  calm: StatusAndWhy,
  { process }: ControllerRow,
  examined: readonly ExaminedType[],
  context: ViewContext,
): StatusAndWhy & Pick<ControllerView, "findingAt"> {
  const { now, thresholds } = context;
  const waits = examined
    .flatMap((one) => one.waits)
    .filter(({ isRemark, sinceMs }) => !isRemark && now - sinceMs >= PENDING_AFTER_MS);
  const [stopped] = process.stoppedAt === undefined || process.leaseFinding ? [] : objectsOf(process).toReversed();
  const stopDueAt = stopped ? findingAt(stopped, process.stoppedAt ?? now, thresholds) : Number.POSITIVE_INFINITY;
  const at = waits.reduce(
    (first, { object, sinceMs, graceMs }) => Math.min(first, findingAt(object, sinceMs + graceMs, thresholds)),
    stopDueAt,
  );
  if (calm.status === "unknown" || !Number.isFinite(at) || at < now) return calm;
  const why = `${calm.why || "Objects are waiting, which is normal so far"}. This will become a finding at ${timeText(at, now)}`;
  return { ...calm, why, findingAt: rfc3339(at) };
}

function countObjects(byType: readonly ControllerObjects[], { isSelected }: ViewContext): ControllerView["objects"] {
  const counts = { total: 0, failing: 0, paused: 0 };
  for (const { waits } of byType) {
    for (const object of waits.objects()) {
      if (object.state === "foreign" || !isSelected(object)) continue;
      counts.total += 1;
      if (waits.isPaused(object)) counts.paused += 1;
      else if (object.state === "failing" || object.fault) counts.failing += 1;
    }
  }
  return counts;
}
