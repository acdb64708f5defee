import { compareText, omitUndefined, oneLine } from "../../library/base/index.ts";
import {
  apiVersionOf,
  controllerOf,
  type DeepReadonly,
  type Job,
  type KubeObject,
  type Resource,
  resources,
} from "../../library/kube/index.ts";
import {
  alertedCheckOf,
  type Check,
  type CheckInfo,
  type Silence,
  silenceOf,
  silenceOfJob,
  type CheckStage,
} from "../../checks/index.ts";
import {
  ageSeconds,
  type AgeThresholds,
  type CheckId,
  type Finding,
  type FindingState,
  nextAfter,
  nextThresholdAt,
  pendingSeverity,
  type RawFinding,
  rfc3339,
  severityAt,
  type ThresholdRules,
  thresholdsFor,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  annotatedWorkload,
  type ClusterView,
  conditionOf,
  findChange,
  findLaterSuccess,
} from "../../cluster/objects/index.ts";
import { isSecondProblem, type JobProblem, joinProblems, withPodFailures } from "./two-problems.ts";
import { withUnknownCondition } from "./unknown-condition.ts";
import { MIN_CAUSE_MS, type JobTrouble } from "./workloads.ts";

/**
 * Retries that should end soon raise no alert for at most this long. After that, they're no longer brief, whatever
 * their limit.
 */
const BRIEF_MS = 30 * 60_000;

/** An object, and the checks for its type. */
export interface CheckedObject<T extends KubeObject> {
  readonly resource: Pick<Resource, "group" | "version" | "kind">;
  readonly object: DeepReadonly<T>;
  readonly order: readonly CheckStage<T>[];
  /** What the Job has taken over from the one that it replaces. */
  readonly inherited?: JobTrouble | undefined;
}

export interface ObjectResult {
  /** Undefined if the object is healthy. */
  readonly finding: Finding | undefined;
  /** When the result may change although no object changes, wall time in milliseconds. */
  readonly dueAt: number | undefined;
  /** Whether all checks that may observe a state have run. False if a finding made some unnecessary. */
  readonly isWhole: boolean;
}

/**
 * Runs the checks on an object, and returns at most one finding: the first that has passed its threshold, or else the
 * first pending one.
 *
 * The checks are grouped into stages, and within a stage, the first check that finds something ends that stage. Suppose
 * that a Job's status has been out of date for two seconds, while one of its pods has been unschedulable for hours. The
 * first finding is pending and will probably disappear, so it must not hide the second. That's why a pending finding
 * doesn't end the evaluation. Neither does a lost node, because the Job may have had a problem before it.
 *
 * This is pure, except that `cluster` remembers when it first saw states that have no API timestamp.
 */
export function evaluateObject<T extends KubeObject>(
  subject: CheckedObject<T>,
  cluster: ClusterView,
  now: number,
  rules: ThresholdRules = [],
): ObjectResult {
  const { object, order } = subject;
  const times: (number | undefined)[] = [];
  const earlier: RawFinding[] = [];
  let pending: Finding | undefined;
  let lostNode: CheckMatch | undefined;
  let isWhole = true;
  const context = { subject, cluster, now, rules, earlier, times };
  for (const stage of selectStages(order, object, cluster)) {
    const match = findFirstMatch(stage, context);
    if (!match) continue;
    const { finding, raw, check } = match;
    if (isFinal(match, lostNode)) {
      const whole = addSecondProblem(match, stage, context);
      return { finding: whole, dueAt: nextAfter(now, times), isWhole: isWhole && isLastToObserve(check, stage, order) };
    }
    if (finding.state !== "pending" && raw.isNodeLost) lostNode ??= match;
    pending = choosePending(pending, match, stage, context);
    if (!raw.isNodeLost) earlier.push(raw);
    isWhole &&= check === stage.checks.at(-1);
  }
  return { finding: lostNode?.finding ?? pending, dueAt: nextAfter(now, times), isWhole };
}

interface CheckMatch extends JobProblem {
  readonly check: Pick<CheckInfo, "id" | "reasons" | "isAboutCleanup">;
  readonly thresholds: AgeThresholds;
}

interface CheckContext<T extends KubeObject> {
  readonly subject: CheckedObject<T>;
  readonly cluster: ClusterView;
  readonly now: number;
  readonly rules: ThresholdRules;
  /** The pending findings of earlier stages. */
  readonly earlier: readonly RawFinding[];
  /** Receives the times at which the result may change. */
  readonly times: (number | undefined)[];
}

/** Returns the first finding in a stage, with its thresholds and silence applied. */
function findFirstMatch<T extends KubeObject>(stage: CheckStage<T>, context: CheckContext<T>): CheckMatch | undefined {
  const { subject, cluster, now, rules, earlier, times } = context;
  const { object } = subject;
  const job = jobOf(subject);
  for (const check of stage.checks) {
    const found = lacksThreshold(check, object, rules) ? undefined : check.evaluate(object, cluster, now, earlier);
    const told = found && job ? withUnknownCondition(found, job) : found;
    const dated = told && withInheritedAge(withEarlyWarning(told, check, rules), check, context);
    const raw = dated && withAlertThreshold(dated, check, context);
    // Only objects in dumps have invalid times.
    if (!raw || Number.isNaN(raw.sinceMs)) {
      times.push(check.startsAt?.(object, cluster, now));
      continue;
    }
    const defaults = { id: check.id, thresholds: raw.thresholds ?? check.thresholds };
    const thresholds = raw.annotatedThresholds ?? thresholdsFor(object, defaults, cluster, rules);
    times.push(nextThresholdAt(raw.sinceMs, now, thresholds));
    if (raw.isNormalAtFirst && severityAt(now - raw.sinceMs, thresholds) === undefined) continue;
    const silence = job ? silenceOfJob(job, check.id, cluster, now) : silenceOf(object, check.id, now);
    times.push(silence.untilMs, raw.untilMs, raw.infoFromMs, raw.pendingUntilMs, briefUntil(raw, thresholds));
    const finding = toFinding({ check, raw, thresholds }, silence, context);
    return { check, raw, thresholds, finding, finalHeadline: writeHeadline({ check, raw }, finding.object, "stuck") };
  }
  return undefined;
}

/**
 * Returns the finding to fall back on if no later stage has one that counts. That's the first, so a later match can
 * only add evidence.
 */
function choosePending<T extends KubeObject>(
  earlier: Finding | undefined,
  match: CheckMatch,
  stage: CheckStage<T>,
  context: CheckContext<T>,
): Finding {
  if (earlier) return withPodFailures(earlier, match.finding);
  return match.raw.mayFollowFromPods ? addSecondProblem(match, stage, context) : match.finding;
}

/**
 * If a finding concerns only some of a Job's pods, looks in the later stages for a problem with the others, and joins
 * the two.
 */
function addSecondProblem<T extends KubeObject>(
  first: CheckMatch,
  after: CheckStage<T>,
  context: CheckContext<T>,
): Finding {
  const { object, order } = context.subject;
  for (const stage of after.partial ? order.slice(order.indexOf(after) + 1) : []) {
    const other = stage.partial && stage.applies(object, context.cluster) ? findFirstMatch(stage, context) : undefined;
    if (other && isSecondProblem(first, other)) return joinProblems(first, other);
  }
  return first.finding;
}

/**
 * Applies a check's early warning, which counts immediately, unless the user has asked for that check to go by age
 * alone.
 */
function withEarlyWarning(raw: RawFinding, { id }: CheckMatch["check"], rules: ThresholdRules): RawFinding {
  if (!raw.earlyWarning || rules.some(({ check, isAgeOnly }) => isAgeOnly && check === id)) return raw;
  const { pendingUntilMs: _, ...rest } = raw;
  return { ...rest, ...raw.earlyWarning, thresholds: warningAfter(0) };
}

/**
 * Backdates a finding to when the replaced Job first had the same trouble. It must have lasted `MIN_CAUSE_MS` first,
 * because healthy Jobs pass through such states too.
 */
function withInheritedAge<T extends KubeObject>(
  raw: RawFinding,
  { id }: CheckMatch["check"],
  context: CheckContext<T>,
): RawFinding {
  const { inherited } = context.subject;
  // A streak has its own start.
  if (inherited?.check !== alertedCheckOf({ check: id }) || raw.failedInARow || raw.keepsFailing) return raw;
  if (raw.sinceMs >= (inherited.repairedMs ?? Number.POSITIVE_INFINITY)) return raw;
  const lastsMs = raw.state === "failed" ? raw.sinceMs : raw.sinceMs + MIN_CAUSE_MS;
  context.times.push(lastsMs);
  if (context.now < lastsMs || raw.sinceMs <= inherited.sinceMs) return raw;
  return { ...raw, sinceMs: inherited.sinceMs, sinceSource: "an earlier Job that this one replaces" };
}

/**
 * Some findings alert under another check, as `crash-loop` does under `job-failed`. This keeps them pending until the
 * user's threshold for that check. `never` is the exception, because muting failed Jobs must not mute one that crashes
 * forever.
 */
function withAlertThreshold<T extends KubeObject>(
  raw: RawFinding,
  { id }: CheckMatch["check"],
  context: CheckContext<T>,
): RawFinding {
  const { subject, cluster, rules } = context;
  const alerted = alertedCheckOf({ check: id });
  if (alerted === id) return raw;
  const { warningMs } = thresholdsFor(subject.object, { id: alerted, thresholds: warningAfter(0) }, cluster, rules);
  if (warningMs === 0 || !Number.isFinite(warningMs)) return raw;
  return { ...raw, pendingUntilMs: Math.max(raw.pendingUntilMs ?? 0, raw.sinceMs + warningMs) };
}

/**
 * Returns the time until which an early warning raises no alert. If the user has set a threshold, that has already
 * delayed it.
 */
function briefUntil({ endsSoon, sinceMs }: RawFinding, { warningMs, criticalMs }: AgeThresholds): number {
  return endsSoon && warningMs === 0 ? sinceMs + Math.min(BRIEF_MS, criticalMs) : Number.NEGATIVE_INFINITY;
}

/**
 * Whether this finding ends the evaluation. If a node was lost, that's only true of a problem that had already reached
 * its threshold at the node's last heartbeat.
 */
function isFinal({ raw, thresholds, finding }: CheckMatch, lostNode: CheckMatch | undefined): boolean {
  if (finding.state === "pending" || raw.isNodeLost) return false;
  if (!lostNode) return true;
  return finding.severity !== "info" && severityAt(lostNode.raw.sinceMs - raw.sinceMs, thresholds) !== undefined;
}

function lacksThreshold<T extends KubeObject>(
  check: Check<T>,
  object: DeepReadonly<T>,
  rules: ThresholdRules,
): boolean {
  return check.needsThreshold?.(object) === true && !rules.some((rule) => rule.check === check.id);
}

/**
 * Whether stopping at this check skips no check that observes states. If it does skip some, their states must be kept.
 */
function isLastToObserve<T extends KubeObject>(
  check: CheckMatch["check"],
  stage: CheckStage<T>,
  order: readonly CheckStage<T>[],
): boolean {
  return check === stage.checks.at(-1) && order.slice(order.indexOf(stage) + 1).every(({ stateless }) => stateless);
}

/** Yields the stages that apply to the object. After a `final` stage, only `general` ones still run. */
function* selectStages<T extends KubeObject>(
  order: readonly CheckStage<T>[],
  object: DeepReadonly<T>,
  cluster: ClusterView,
): Generator<CheckStage<T>> {
  let isAfterFinal = false;
  for (const stage of order) {
    if ((isAfterFinal && !stage.general) || !stage.applies(object, cluster)) continue;
    yield stage;
    isAfterFinal ||= stage.final;
  }
}

const HEADLINES: Readonly<Record<FindingState, string>> = {
  stuck: "is stuck",
  pending: "may be stuck",
  queued: "is queued",
  failed: "has failed",
};

function writeHeadline(
  { check, raw }: Pick<CheckMatch, "check" | "raw">,
  { kind, name }: Finding["owner"],
  state: FindingState,
): string {
  const problem = raw.problem ?? check.reasons[raw.reason] ?? raw.reason;
  return raw.headline ?? `${kind} ${oneLine(name)} ${HEADLINES[raw.state ?? state]}: ${problem}`;
}

function toFinding<T extends KubeObject>(
  { check, raw, thresholds }: Pick<CheckMatch, "check" | "raw" | "thresholds">,
  silence: Silence,
  context: CheckContext<T>,
): Finding {
  const { subject, cluster, now } = context;
  const { resource, object } = subject;
  const { namespace = "", name, uid } = object.metadata;
  const { kind } = resource;
  const severity = now < (raw.pendingUntilMs ?? now) ? undefined : severityAt(now - raw.sinceMs, thresholds);
  const state = findingState(raw, severity !== undefined);
  // Comparing a Job with other runs takes time, and pending findings raise no alert.
  const { success, change, lines } = compareWithRuns(severity && jobOf(subject), check, cluster);
  const isOutdated = success !== undefined || now >= (raw.infoFromMs ?? Number.POSITIVE_INFINITY);
  const owner = raw.owner ?? controllerOf(object) ?? { kind, name };
  return {
    check: check.id,
    reason: raw.reason,
    severity: isOutdated ? "info" : (severity ?? pendingSeverity(thresholds)),
    state,
    headline: writeHeadline({ check, raw }, { kind, name }, state),
    object: { apiVersion: versionRead(resource, object), kind, namespace, name, uid },
    owner: { kind: owner.kind, name: owner.name },
    since: rfc3339(raw.sinceMs),
    sinceSource: raw.sinceSource,
    ageSeconds: ageSeconds(raw.sinceMs, now),
    timeline: timelineOf(resource, object, cluster),
    message: raw.message,
    evidence: [...raw.evidence, ...lines, ...silence.remarks, ...silence.mistakes],
    next: raw.next,
    ...omitUndefined({ cause: raw.cause, node: raw.node, suspect: raw.suspect, detail: raw.detail, change }),
    ...omitUndefined({
      sharedText: raw.sharedText || undefined,
      activeJobs: raw.activeJobs,
      failedInARow: raw.failedInARow,
      keepsFailing: raw.keepsFailing,
      mayBeHealthy: raw.mayBeHealthy,
      undecidedFrom: raw.undecidedFrom,
      hitDeadline: raw.hitDeadline,
      laterSuccess: raw.laterSuccess,
    }),
    ...omitUndefined({
      terminationMessage: raw.terminationMessage,
      terminationMessageMayBeLog: raw.terminationMessageMayBeLog,
      log: raw.log,
      noLog: raw.noLog,
    }),
    ...(now < briefUntil(raw, thresholds) && { endsSoon: true }),
    ...silenceFields(silence),
    ...workloadFields(context, owner),
    ...alertsFromField(raw, context, check.id),
  };
}

/** Returns what other runs show about a Job, and the evidence for that. */
function compareWithRuns(
  job: DeepReadonly<Job> | undefined,
  { isAboutCleanup }: CheckMatch["check"],
  cluster: ClusterView,
): { readonly success?: object | undefined; readonly change?: string | undefined; readonly lines: readonly string[] } {
  if (!job) return { lines: [] };
  const success = findLaterSuccess(job, cluster);
  const change = isAboutCleanup ? undefined : findChange(job, cluster);
  const later =
    success && `Job ${oneLine(`${job.metadata.namespace ?? ""}/${success.job}`)}, a later run, has succeeded`;
  return { success, change, lines: [change ?? [], later ?? []].flat() };
}

function workloadFields<T extends KubeObject>(
  { subject: { resource, object }, cluster }: CheckContext<T>,
  owner: Finding["owner"],
): Pick<Finding, "workload" | "workloadKey" | "workLabels"> {
  const isCronJob = resource.kind === resources.cronJobs.kind && resource.group === resources.cronJobs.group;
  const job = jobOf({ resource, object });
  const workload = job ? cluster.workloadOf(job) : isCronJob && annotatedWorkload(object);
  if (!workload) return {};
  const { key, name, labels = [] } = workload;
  const isPlain = key === `${object.metadata.namespace ?? ""}/${owner.kind}/${name}`;
  return {
    ...(name !== owner.name && { workload: name }),
    ...(!isPlain && { workloadKey: key }),
    ...(labels.length > 0 && { workLabels: labels }),
  };
}

/** Frequent work waits before it alerts, unless the user has set how long a failure may last. */
function alertsFromField<T extends KubeObject>(
  { alertsFromMs }: RawFinding,
  { subject, cluster, rules }: CheckContext<T>,
  id: CheckId,
): Pick<Finding, "alertsFrom"> {
  if (alertsFromMs === undefined) return {};
  const isSet = [id, alertedCheckOf({ check: id })].some((check) => {
    const unset = { id: check, thresholds: warningAfter(Number.NaN) };
    return !Number.isNaN(thresholdsFor(subject.object, unset, cluster, rules).warningMs);
  });
  return isSet ? {} : { alertsFrom: rfc3339(alertsFromMs) };
}

function silenceFields({ untilMs, mistakes }: Silence): Pick<Finding, "silencedUntil" | "silenceMistakes"> {
  return {
    ...(untilMs !== undefined && { silencedUntil: rfc3339(untilMs) }),
    ...(mistakes.length > 0 && { silenceMistakes: mistakes }),
  };
}

/** Returns the apiVersion that was read. Only objects of a type with a fallback version keep the field. */
function versionRead(resource: Pick<Resource, "group" | "version">, object: DeepReadonly<KubeObject>): string {
  return "apiVersion" in object && typeof object.apiVersion === "string" ? object.apiVersion : apiVersionOf(resource);
}

/** Returns the object if it's a Job. */
function jobOf(subject: {
  readonly resource: Pick<Resource, "group" | "kind">;
  readonly object: DeepReadonly<KubeObject>;
}): DeepReadonly<Job> | undefined {
  const { group, kind } = subject.resource;
  return kind === resources.jobs.kind && group === resources.jobs.group
    ? (subject.object as DeepReadonly<Job>)
    : undefined;
}

export function timelineOf(
  resource: Pick<Resource, "group" | "kind">,
  object: DeepReadonly<KubeObject>,
  cluster: Pick<ClusterView, "podsOf">,
): Finding["timeline"] {
  const job = jobOf({ resource, object });
  const pods = job?.status.startTime === undefined ? [] : cluster.podsOf(job.metadata.uid);
  const steps = [
    ["created", object.metadata.creationTimestamp],
    ["started", job?.status.startTime],
    ["pods", pods.flatMap(({ metadata }) => metadata.creationTimestamp ?? []).sort()[0]],
    ["finished", job && conditionOf(job, "Complete", "Failed")?.lastTransitionTime],
  ] as const;
  return steps
    .flatMap(([step, time = ""]) => (Number.isNaN(Date.parse(time)) ? [] : { step, at: rfc3339(Date.parse(time)) }))
    .sort((a, b) => compareText(a.at, b.at));
}

function findingState({ state }: RawFinding, isOldEnough: boolean): FindingState {
  return isOldEnough || state === "queued" ? (state ?? "stuck") : "pending";
}
