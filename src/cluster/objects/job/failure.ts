import { formatDuration, pluralize } from "../../../library/base/index.ts";
import { type TerminationFields, terminationFields } from "../pod/termination-message.ts";
import type { Condition, DeepReadonly, Job, Pod } from "../../../library/kube/index.ts";
import {
  KEEP_NEXT_LOG,
  kubectl,
  nameOf,
  type NextStep,
  quoted,
  type RawFinding,
  readEvents,
  showEvents,
} from "../../findings/index.ts";
import { withHookOrder } from "../causes/hooks.ts";
import { atOrigin, type PodOrJob, unitOf } from "../causes/rule.ts";
import { stepsForCause } from "../causes/steps.ts";
import type { ClusterView, ContainerFailure, FailureEvent, PodFailure } from "../cluster/cluster-view.ts";
import {
  describeExit,
  type ExitExplanation,
  explainExit,
  type FailedRun,
  hasNeverRun,
  hasProcess,
  needsExitEvent,
  stepAfterKill,
  exitEventMessage,
} from "../pod/container-exit.ts";
import { isDeleting, isRemovedByTtl } from "./job.ts";
import { unfinishedLog } from "../pod/logs.ts";
import { failureOf, lastFailureIn } from "../pod/failure.ts";

/** What is known about a failed Job. */
export interface JobFailure {
  readonly job: DeepReadonly<Job>;
  readonly condition: DeepReadonly<Condition>;
  readonly failure: PodFailure | undefined;
  /** The pod of `failure`, if it still exists. */
  readonly pod: DeepReadonly<Pod> | undefined;
  readonly words: FailureEvent | undefined;
  /** The pods of later runs, which may fail in the same way. */
  readonly laterPods: () => readonly DeepReadonly<Pod>[];
}

type FailureSummary = Pick<RawFinding, "reason" | "message">;
type FailureText = FailureSummary & Pick<RawFinding, "next" | "log" | "noLog">;

/** Whether events must be looked up, because the status of the pods does not show why the Job failed. */
export function needsEvents({ condition, failure }: Pick<JobFailure, "condition" | "failure">): boolean {
  if (!failure || condition.reason === "DeadlineExceeded") return true;
  return !failure.stopped && needsExitEvent(failure.container ?? {});
}

/** Returns the finding of a failed Job. Its deadline explains it first, then the status of its failed pod, and then events. */
export function describeFailure(known: JobFailure): FailureText & Pick<RawFinding, "evidence"> & TerminationFields {
  const { job, condition, failure, pod, words } = known;
  const isLate = condition.reason === "DeadlineExceeded";
  const explanation = explainFailure(known);
  const { failedIndexes } = job.status;
  return {
    ...(explanation.log ? explanation : withoutLog(explanation, known)),
    ...(failedIndexes && { message: `${explanation.message}; failed indexes: ${quoted(failedIndexes)}` }),
    evidence: [
      `${nameOf("Job", job)}${removalOf(job)}: ${conditionText(condition)}`,
      ...(failure ? [`Pod ${failure.pod}${pod ? "" : " (deleted)"}: ${whyPodFailed(failure).message}`] : []),
      ...(words && !(isLate && words.fate === "deleted")
        ? [
            `${words.fate === "stuck" ? "Last finding" : "Event"} ${words.reason} about ${words.about}: ${words.message}`,
          ]
        : []),
    ],
    // An earlier attempt does not explain a deadline.
    ...terminationFields(isLate ? undefined : failure?.container),
  };
}

function withoutLog(explanation: FailureText, known: JobFailure): FailureText {
  const noLog = explanation.noLog ?? (hasNeverStarted(known) ? "NotStarted" : "Deleted");
  return { ...explanation, noLog, ...(noLog === "Deleted" && { next: [...explanation.next, KEEP_NEXT_LOG] }) };
}

function hasNeverStarted({ failure, words }: JobFailure): boolean {
  if (failure?.container) return hasNeverRun(failure.container);
  return words?.fate === "notStarted" || words?.fate === "notCreated" || isRefused(failure?.stopped);
}

/** Whether the kubelet has rejected the pod. */
function isRefused(stopped: PodFailure["stopped"]): boolean {
  return stopped?.message.startsWith("Pod was rejected") === true;
}

function removalOf(job: DeepReadonly<Job>): string {
  if (!isDeleting(job)) return "";
  return isRemovedByTtl(job) ? " (removed by its TTL)" : " (deleted)";
}

function explainFailure(known: JobFailure): FailureText {
  const { condition, failure, words } = known;
  if (condition.reason === "DeadlineExceeded") return afterDeadline(known);
  return failure ? afterPodFailure(failure, known, words?.fate === "deleted" ? "" : words?.message) : withoutPod(known);
}

function afterDeadline({ job, failure, words }: JobFailure): FailureText {
  const reason = "DeadlineExceeded";
  const { activeDeadlineSeconds: seconds } = job.spec;
  const exceeded = `The Job exceeded its deadline${seconds ? ` of ${formatDuration(seconds * 1_000)}` : ""}`;
  if (!words || words.fate === "killed" || words.fate === "deleted" || words.fate === "stuck")
    return { reason, ...whileRunning({ job, failure, words }, exceeded) };
  const fate = {
    evicted: "after its pod was evicted",
    notStarted: "while its pod could not start",
    notCreated: "while its pod was being rejected",
  }[words.fate];
  const message = `${exceeded} ${fate}: ${words.message}`;
  if (words.fate === "evicted")
    return {
      reason,
      message,
      next: [{ ...readEventsAbout(job, words.about), text: remedyForEviction(words, { job }) }],
    };
  const futile = words.reason === "Killing" ? "" : " A longer deadline won't help.";
  return {
    reason,
    message,
    next: [...stepsBeforeStart(job, words), { text: `Then run the Job again.${futile}` }],
  };
}

/** Explains a deadline about which events say nothing. */
function whileRunning(
  { job, failure, words }: Pick<JobFailure, "job" | "failure" | "words">,
  exceeded: string,
): Omit<FailureText, "reason"> {
  const raise = { ...readJob(job), text: raiseDeadline({ job }) };
  const container = failure?.container;
  if (container?.reason === "OOMKilled") {
    const message = `${exceeded} after ${kindOfContainer(container)} ${container.name} ${describeExit(container)}`;
    return { message, next: [{ ...raise, text: RAISE_MEMORY }, { text: raise.text }] };
  }
  if (words?.fate !== "stuck") return { message: exceeded, next: [raise] };
  const text = `Fix that before you raise the deadline. "stalewatch explain ${words.reason}" explains how.`;
  return { message: `${exceeded}. Until then: ${words.message}`, next: [{ ...raise, text }] };
}

function stepsBeforeStart(job: DeepReadonly<Job>, words: FailureEvent): readonly NextStep[] {
  return withHookOrder(job, words.message, [
    ...stepsForCause(words, { job }),
    words.fate === "notCreated" ? readJob(job) : readEventsAbout(job, words.about),
  ]);
}

/** Returns the steps for a pod that Kubernetes has stopped or rejected. */
function stepsAfterStop(
  stopped: NonNullable<PodFailure["stopped"]>,
  subject: PodOrJob,
  read: NextStep,
): readonly NextStep[] {
  if (stopped.reason.startsWith("Evict")) return [{ ...read, text: remedyForEviction(stopped, subject) }];
  if (DISRUPTED.test(stopped.reason)) return [{ ...read, text: retryDisrupted(subject) }];
  return [...stepsForCause(stopped, subject), read];
}

function afterPodFailure(
  failure: PodFailure,
  { job, pod }: Pick<JobFailure, "job" | "pod">,
  said: string = "",
): FailureText {
  const { stopped, container } = failure;
  const why = whyPodFailed(failure);
  const subject = pod ? { pod } : { job };
  const read = pod ? readEvents("Pod", pod) : readEventsAbout(job, failure.pod);
  const log = pod && container && hasProcess(container) && { log: unfinishedLog(pod, container.name) };
  if (why.reason === "DeadlineExceeded") return { ...why, ...log, next: [{ ...read, text: raiseDeadline(subject) }] };
  if (stopped) return { ...why, ...log, next: stepsAfterStop(stopped, subject, read) };
  if (!container) return { ...why, next: [read] };
  if (pod) {
    const { what, ...steps } = explainExit(failedRunOf(pod, container), said);
    return { ...why, message: `${nameOfContainer(container)} ${what}`, ...steps };
  }
  const next = stepAfterKill({ job }, failure.pod, said) ?? { ...readJob(job), text: remedyWithoutLog(job, container) };
  return { ...why, message: `${nameOfContainer(container)} ${describeExit(container, said)}`, next: [next] };
}

function withoutPod({ job, condition, words, laterPods }: JobFailure): FailureText {
  if (words?.fate === "evicted") {
    const next = [{ ...readEventsAbout(job, words.about), text: remedyForEviction(words, { job }) }];
    return { reason: "Evicted", message: `The pod was evicted: ${words.message}`, next };
  }
  const { reason } = condition;
  if (reason !== "BackoffLimitExceeded") {
    return { reason: "Failed", message: `The Job failed with ${conditionText(condition)}`, next: [readJob(job)] };
  }
  if (words?.fate === "notStarted") {
    const message = `The Job reached its backoff limit, and its last pod could not start: ${words.message}`;
    return { reason, message, next: stepsBeforeStart(job, words) };
  }
  if (words?.fate === "killed") {
    const message = `The Job reached its backoff limit, because the kubelet killed its container: ${words.message}`;
    return { reason, message, next: [stepAfterKill({ job }, words.about, words.message) ?? readJob(job)] };
  }
  const later = lastCrashIn(laterPods());
  if (later) {
    const { what, ...steps } = later;
    return { reason, message: `The Job reached its backoff limit. In a later run, ${what}`, ...steps };
  }
  if (hasRestartedInPlace(job)) {
    const message = "A container kept crashing, and the Job controller deleted its pod: restartPolicy is OnFailure";
    return { reason, message, next: [{ ...readJob(job, "get"), text: RUN_WITH_NEVER }] };
  }
  if (words?.fate === "deleted") {
    const message = "The pod was removed while running, by a drain, an eviction or a user, not by the Job controller";
    return { reason, message, next: [showEvents(job, words.about, retryDisrupted({ job }), "Killing")] };
  }
  const pods = pluralize(job.status.failed ?? 0, "failed pod");
  const message = `The Job reached its backoff limit with ${pods}; no pod shows the exit code`;
  const text = "Look in your log store, or run the Job again and keep its failed pods.";
  return { reason, message, next: [{ ...readJob(job), text }] };
}

/** The last failure of a container in one of these pods, and what to do about it. */
export function lastCrashIn(pods: readonly DeepReadonly<Pod>[]): ExitExplanation | undefined {
  const failure = lastFailureIn(pods);
  const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
  const container = failure?.stopped ? undefined : failure?.container;
  if (!pod || !container) return undefined;
  const explanation = explainExit(failedRunOf(pod, container));
  return { ...explanation, what: `${kindOfContainer(container)} ${container.name} ${explanation.what}` };
}

function kindOfContainer({ isInit }: ContainerFailure): string {
  return isInit ? "init container" : "container";
}

/** Begins a sentence. */
function nameOfContainer({ name, isInit }: ContainerFailure): string {
  return `${isInit ? "Init container" : "Container"} ${name}`;
}

function failedRunOf(pod: DeepReadonly<Pod>, failure: ContainerFailure): FailedRun {
  return { pod, container: failure.name, exit: failure, previous: failure.previous };
}

/** Returns why this pod has failed, and what to do about it. Undefined if it has not failed. */
export function describePodFailure(
  pod: DeepReadonly<Pod>,
  job: DeepReadonly<Job>,
  cluster: ClusterView,
): FailureText | undefined {
  const failure = failureOf(pod);
  const container = failure?.stopped ? undefined : failure?.container;
  const said = container && exitEventMessage(failedRunOf(pod, container), cluster);
  return failure && afterPodFailure(failure, { job, pod }, said);
}

const RAISE_MEMORY = "Raise the container's memory limit where the Job is defined.";

function raiseDeadline(subject: PodOrJob): string {
  return `Find out why the work took so long, or raise activeDeadlineSeconds ${atOrigin(subject)}.`;
}

/** Reasons of a pod that lost its node, or had to make room. */
const DISRUPTED = /^(?:Preempt|DeletionBy|Terminat|Shutdown|NodeShutdown|NodeLost)/;

/** Whether an eviction, a preemption or a node's shutdown ended the Job, which says nothing about its work. */
export function wasDisrupted({
  condition,
  failure,
  words,
}: Pick<JobFailure, "condition" | "failure" | "words">): boolean {
  if (condition.reason === "DeadlineExceeded") return false;
  const reason = failure?.stopped?.reason ?? "";
  return failure ? reason.startsWith("Evict") || DISRUPTED.test(reason) : words?.fate === "evicted";
}

function retryDisrupted(subject: PodOrJob): string {
  if (unitOf(subject) === "pod") return "Run the pod again on stable nodes.";
  return "Run the Job again, either on stable nodes or with a podFailurePolicy that ignores DisruptionTarget.";
}

const RUN_WITH_NEVER =
  "Run the Job again with restartPolicy Never, which keeps the failed pod and its log. A sidecar with --keep-logs may still have this log: see its status page.";

/** Infers restartPolicy OnFailure, as caches lack the pod template: only restarts exceed the backoff limit with so few failed pods. */
function hasRestartedInPlace({ spec, status }: DeepReadonly<Job>): boolean {
  const isAtLimit = status.conditions?.some(({ reason }) => reason === "BackoffLimitExceeded") === true;
  return isAtLimit && (status.failed ?? 0) <= (spec.backoffLimit ?? -1);
}

function remedyWithoutLog(job: DeepReadonly<Job>, container: ContainerFailure): string {
  if (container.reason === "OOMKilled") return RAISE_MEMORY;
  if (hasNeverRun(container)) return "Check the container's command and its image.";
  if (hasRestartedInPlace(job)) return RUN_WITH_NEVER;
  const keepingLog = isRemovedByTtl(job)
    ? "with a longer ttlSecondsAfterFinished"
    : "while a sidecar with --keep-logs is watching";
  return `The log was deleted with the pod. Look in your log store, or run the Job again ${keepingLog}.`;
}

export function remedyForEviction({ message }: Pick<FailureEvent, "message">, subject: PodOrJob): string {
  const [, resource] = /low on resource: ([\w-]+)/.exec(message) ?? [];
  if (resource) return `Request as much ${resource} as the container uses, or make it use less.`;
  if (/exceed(?:s|ed) .*limit/.test(message)) return "Raise the pod's storage limit, or write to a persistent volume.";
  if (unitOf(subject) === "pod") return "Protect the pod from eviction.";
  return "Protect the pod from eviction, or add a podFailurePolicy that ignores DisruptionTarget.";
}

/** A step that shows the Job. For a deleted Job, as after its TTL, it shows the events, which are all that is left. */
function readJob(job: DeepReadonly<Job>, verb: "describe" | "get" = "describe"): NextStep {
  const { name } = job.metadata;
  if (isDeleting(job)) return readEventsAbout(job, name);
  const step = readEvents("Job", job);
  return verb === "get" ? { ...step, command: kubectl(job)`get job ${name} -o yaml` } : step;
}

/** A step that lists events by the name of their object, which also works after its deletion. */
function readEventsAbout(job: DeepReadonly<Job>, name: string): NextStep {
  return {
    text: `Read the events of ${quoted(name)}, which expire after an hour.`,
    command: kubectl(job)`get events --field-selector involvedObject.name=${name}`,
  };
}

export function conditionText({ reason, message }: DeepReadonly<Condition>): string {
  return `${quoted(reason) || "no reason"}${message ? `: ${quoted(message)}` : ""}`;
}

export function whyPodFailed({ stopped, container }: PodFailure): FailureSummary {
  if (container && !stopped) {
    const reason = container.reason === "OOMKilled" ? container.reason : "Error";
    return { reason, message: `${nameOfContainer(container)} ${describeExit(container)}` };
  }
  const { reason = "", message = "" } = stopped ?? {};
  if (reason === "DeadlineExceeded") return { reason, message: "The pod exceeded its own activeDeadlineSeconds" };
  const details = message && `: ${message.trimEnd()}`;
  if (reason.startsWith("Evict")) return { reason: "Evicted", message: `The pod was evicted${details}` };
  return { reason: "PodFailed", message: `The pod failed with ${reason}${details}` };
}
