import { isOfKubernetes } from "../../library/kube/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { atMost, type Severity, severityAt } from "../../cluster/findings/index.ts";
import { MIN_GRACE_MS, type ProfiledType } from "../../cluster/profiles/index.ts";
import { podsOf } from "../causes/pods.ts";
import { type WaitAssessment, thresholdsOf } from "../followed/assess.ts";
import { diagnose, type ProcessDiagnosis } from "../process/diagnosis.ts";
import { causeInTarget } from "../process/target-metrics.ts";
import type { ControllerProcess } from "../process/processes.ts";
import type { QueryContext, ControllerRow, ControllerObjects } from "../row.ts";
import { withShownName } from "../shown-name.ts";
import { workloadView } from "../views.ts";

// Decides how severe it is that objects are waiting for a controller. Suppose that three Widgets have been waiting for
// an hour. If their operator's Deployment has no ready pod, that's critical. If someone scaled it to zero, it's only
// information. If nothing shows that the operator was ever installed, they may just be leftovers. So we look at the
// process first, and at the objects only if that doesn't decide.

/** The waits of one type, with the controller that should reconcile them. */
export interface WaitsOfType {
  readonly objects: ControllerObjects;
  readonly row: ControllerRow;
  readonly assessment: WaitAssessment;
  /** Whether the waits themselves are evidence against the controller (see blame.ts). */
  readonly isBlamed: boolean;
  /** A stopped controller whose objects the waiting ones need. */
  readonly dependency: ControllerRow | undefined;
}

/** What the evidence against a controller supports. */
interface WaitRating extends ProcessDiagnosis {
  readonly severity: Severity | undefined;
  /** The evidence is about the controller, and not only about these objects. */
  readonly isOwnFault: boolean;
  readonly isUnproven?: true;
}

export function isTested({ controller, waits: { type } }: ControllerObjects): boolean {
  return type.profile.tested === true && controller === type.controller;
}

/** Whether the workload was deleted, or only a long-expired Lease is left. The latter does not apply to the control plane. */
export function isUninstalled(
  { state, workload, lease }: ControllerProcess,
  { group }: ProfiledType,
  now: number,
): boolean {
  if (state !== "no-leader" || workload || isOfKubernetes(group)) return state === "uninstalled";
  return now - Date.parse(lease?.spec.renewTime ?? "") > MIN_GRACE_MS;
}

const ABOUT_OBJECTS = { cause: null, remark: "", isOwnFault: false } as const;

/**
 * Rates overdue waits. They're only critical if a process that has work to do is down, or if several objects are
 * waiting and we know how their type shows a reconcile.
 */
export function rateWaits(given: WaitsOfType, context: QueryContext): WaitRating {
  const { objects, row, assessment } = given;
  const { type } = objects.waits;
  const names = { ...type, program: row.program, queue: type.profile.queue ?? type.kind.toLowerCase() };
  const diagnosis = diagnose(row.process, causeInTarget(names, context.targets));
  const { limit, ...rest } = rateByProcess(given, context) ?? rateByObjects(given, diagnosis, context);
  return { ...diagnosis, severity: atMost(limit, assessment.severity), isOwnFault: true, ...rest };
}

/** A rating with `limit` as the highest severity that the evidence supports. */
type CappedRating = Partial<WaitRating> & { readonly limit: Severity };

/** Rates by the state of the controller's process, or of one that it depends on. Undefined if neither decides. */
function rateByProcess(
  { row: { process }, assessment, dependency }: WaitsOfType,
  context: QueryContext,
): CappedRating | undefined {
  if (process.state === "scaled-to-zero" || process.state === "uninstalled") return { limit: "info" };
  if (dependency && process.stoppedAt === undefined) {
    const { name } = withShownName({ ...dependency, workload: workloadView(dependency.process) });
    const remark = `: it depends on ${name}, which has stopped`;
    return { ...ABOUT_OBJECTS, limit: "warning", remark, next: diagnose(dependency.process, undefined).next };
  }
  const hasWork = assessment.due.some(({ isHeld, isRemark }) => !isHeld && !isRemark);
  if (!hasWork) return undefined;
  // A program in a crash loop is down, even while its pod is ready between two crashes.
  const stoppedAt = process.stoppedAt ?? podsOf(process, context.details, context.now).loopsSince;
  const pages = rateStop(process, context, stoppedAt) !== undefined;
  return pages ? { limit: "critical", severity: "critical" } : undefined;
}

const UNPROVEN = { ...ABOUT_OBJECTS, limit: "info", isUnproven: true } as const;

function rateByObjects(given: WaitsOfType, diagnosis: ProcessDiagnosis, context: QueryContext): CappedRating {
  const { objects, row, assessment } = given;
  const { pattern, due } = assessment;
  const { group, policy } = objects.waits.type;
  // Without a profile, one object may be one that its controller cannot handle.
  const isAboutObjects = (pattern !== "silent" && pattern !== "slow") || (!policy.reactsAtOnce && due.length === 1);
  const presence = judgePresence(objects, row.process, context.recentFrom);
  // People delete an operator's objects along with it, but the control plane stays.
  const mayBeOrphans = !isOfKubernetes(group) && due.every(({ object }) => object.deletedAt && object.hasFinalizer);
  if (presence === "none" && (mayBeOrphans || areLeftovers(given, isAboutObjects, context)))
    return { ...notInstalled(objects), limit: "info" };
  if ((mayBeOrphans && presence === "likely") || !hasEvidence(given, diagnosis)) return UNPROVEN;
  if (isAboutObjects) return { ...ABOUT_OBJECTS, limit: "warning" };
  if (presence === "certain") return { limit: mayBeCritical(given, context) ? "critical" : "warning" };
  return {
    limit: "warning",
    remark: diagnosis.remark || ", and no lease or Deployment shows whether it should be running",
  };
}

/** Users don't change the leftovers of an uninstalled controller, so a recent change means that someone expects it to run. */
function areLeftovers(
  { objects, assessment: { pattern, due } }: WaitsOfType,
  isAboutObjects: boolean,
  { recentFrom }: QueryContext,
): boolean {
  if (due.every(({ reason }) => reason === "DeletionWaiting")) return false;
  if (objects.waits.type.policy.isRequested) return !isAboutObjects || pattern === "held";
  return due.every(({ sinceMs }) => sinceMs < recentFrom);
}

/** A target's metrics count too. An empty queue doesn't, because an object that's meant for someone else never enters it. */
function hasEvidence({ isBlamed, assessment }: WaitsOfType, { cause }: ProcessDiagnosis): boolean {
  return (
    isBlamed ||
    (assessment.pattern !== "held" && (cause === "stale-cache" || cause === "hung-worker" || cause === "deep-queue"))
  );
}

/** Judges how sure we are that the controller is installed. */
function judgePresence(
  { waits }: ControllerObjects,
  { state }: ControllerProcess,
  recentFrom: number,
): "certain" | "likely" | "none" {
  const { type, hasReconciled, lastReconcileAt, lastRunAt, lastTraceAt, lastListedWriteAt } = waits;
  if (state !== "unknown" || Math.max(lastReconcileAt, lastRunAt) >= recentFrom) return "certain";
  // A part of the control plane that has ever reconciled was not uninstalled.
  const isPermanent = hasReconciled && type.profile.lease?.startsWith("kube-system/") === true;
  return isPermanent || Math.max(lastTraceAt, lastListedWriteAt) >= recentFrom ? "likely" : "none";
}

/** Whether missing reactions alone justify a critical finding. */
function mayBeCritical(
  { objects, row: { process }, assessment }: WaitsOfType,
  { now, recentFrom }: QueryContext,
): boolean {
  const { type, stats, lastReconcileAt, lastRunAt } = objects.waits;
  if (
    process.state !== "no-leader" &&
    process.stoppedAt === undefined &&
    stats.mayBeWork(now - (assessment.due[0]?.sinceMs ?? now))
  )
    return false;
  if (type.policy.isBuiltIn) return objects.controller === type.controller;
  return isTested(objects) && (process.isNamed || Math.max(lastReconcileAt, lastRunAt) >= recentFrom);
}

function notInstalled({ waits: { type, hasReconciled } }: ControllerObjects): Partial<WaitRating> {
  const isUncertain = !hasReconciled && !type.profile.tested && type.policy.isRequested && !type.policy.isBuiltIn;
  const wrongPath = isUncertain ? `, or its profile is wrong: ${missingAcknowledgement(type)}` : "";
  return { cause: "not-installed", remark: `: nothing shows that it is installed${wrongPath}` };
}

export function missingAcknowledgement({ kind, profile }: ProfiledType): string {
  const { acknowledges, handledSpec, reconciled = ["a status"] } = profile;
  return `no ${kind} has ${(acknowledges ?? (handledSpec === undefined ? reconciled : [handledSpec])).join(" or ")}`;
}

/** Returns the severity of a stopped process, whether or not anything waits. Undefined until its threshold. */
export function rateStop(
  process: ControllerProcess,
  { now, thresholds }: QueryContext,
  stoppedAt: number | undefined = process.stoppedAt,
): Severity | undefined {
  const { leaseFinding, workload, lease } = process;
  if (leaseFinding) return leaseFinding.state === "stuck" ? leaseFinding.severity : undefined;
  const object = workload?.object ?? lease;
  if (stoppedAt === undefined || !object) return undefined;
  const knownUntil = process.state === "no-leader" ? process.knownUntil : now;
  return atMost("warning", severityAt(knownUntil - stoppedAt, thresholdsOf(object, noAnswer, thresholds)));
}
