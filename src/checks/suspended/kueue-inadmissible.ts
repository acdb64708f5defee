// Tells a Job that Kueue will never admit from one that's just waiting its turn.
//
// Suppose that a Job requests 16 GPUs, and its ClusterQueue's maximum is 8. It looks as pending as any other, but no
// amount of waiting will help. Kueue often only says so in the text of the `QuotaReserved` condition, so we parse that.
// If any flavor might still fit, we leave the Job to the `queued` check.
import { oneLine } from "../../library/base/index.ts";
import type { Condition, DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  conditionOf,
  isUnadmitted,
  kueueWaitOf,
  type KueueWorkload,
  workloadFrom,
} from "../../cluster/objects/index.ts";
import {
  changes,
  describeObject,
  nameOf,
  nextAfter,
  type NextStep,
  quoted,
  type RawFinding,
  shell,
  sinceOf,
  warningAfter,
  WORKLOADS,
} from "../../cluster/findings/index.ts";
import { kueueNoAnswer, kueueNoAnswerAt } from "./kueue-no-answer.ts";

export const kueueInadmissible: Check<Job> = {
  id: "kueue-inadmissible",
  title: "Kueue cannot admit the Job",
  description: "The Job is waiting in Kueue, but its turn will never come.",
  detects:
    "The Workload is deactivated. Or its `QuotaReserved` condition names a missing queue, an inactive queue, or a request that no flavor can ever meet. Or a suspended Job has a queue label but no Workload. Or the Workload has no status, and `status.pendingWorkloads` of its LocalQueue and ClusterQueue shows that no other Workload is waiting. The Workload may belong to the Job, its owner or its gated pod.",
  healthyCase:
    "At least one flavor fits, but other Workloads are using its quota. Or the Workload has no status because it is behind the head of a `StrictFIFO` queue. The Job is then listed as queued.",
  explanation:
    "Kueue cannot admit the Job's Workload, and keeps it pending without a time limit. Freeing up quota won't help: someone must change the queue, the Workload or the Job. A Workload that is missing or has no status means that Kueue is down, isn't receiving events, or is ignoring the Job.",
  remedy: [
    "Create the missing queue, or correct the `kueue.x-k8s.io/queue-name` label. If the queue is inactive, its `Active` condition says why.",
    "If no flavor fits, change the Job's requests, node selector or tolerations, or add the quota to the ClusterQueue.",
    "If the Workload is deactivated, fix the cause shown in its `Evicted` condition and set `spec.active` to true, or delete the Job.",
    "If there is no Workload, check that Kueue is running and manages Jobs in this namespace.",
    "If the Workload has no status, check that Kueue is running, and whether `waitForPodsReady` blocks all admissions.",
  ],
  thresholds: warningAfter(5 * 60_000),
  severity: "warning after 5m, or after 2m for `WorkloadMissing` and `WorkloadIgnored`",
  sources: [
    "https://kueue.sigs.k8s.io/docs/tasks/troubleshooting/troubleshooting_queues/",
    "https://kueue.sigs.k8s.io/docs/concepts/workload/",
  ],
  reasons: {
    QueueNotFound: "its queue does not exist",
    QueueInactive: "its queue is inactive",
    ExceedsMaxQuota: "it requests more than its queue can ever provide",
    NoMatchingFlavor: "none of its queue's flavors fits it",
    Misconfigured: "its queue does not accept it",
    Deactivated: "its Workload is deactivated",
    WorkloadMissing: "Kueue has not created a Workload for it",
    WorkloadIgnored: "Kueue has not tried to admit it",
  },
  kubectlReasons: ["Inadmissible"],
  startsAt: (job, cluster, now) => nextAfter(now, [kueueNoAnswerAt(job, cluster, now), workloadFrom(job, cluster)]),
  evaluate(job, cluster, now) {
    const silence = kueueNoAnswer(job, cluster, now);
    if (silence) return silence;
    const wait = kueueWaitOf(job, cluster, now);
    if (!wait?.workload || !isUnadmitted(wait)) return undefined;
    const { workload, sinceMs, sinceSource } = wait;
    const obstacle = workload.spec.active === false ? deactivation(workload) : findQuotaObstacle(workload);
    if (!obstacle) return undefined;
    const { condition, step, ...text } = obstacle;
    const changed = sinceOf(condition?.lastTransitionTime, `Workload condition ${condition?.type}`);
    const read = describeObject(WORKLOADS, workload, "Check the Workload.");
    return {
      ...text,
      ...(changed && changed.sinceMs > sinceMs ? changed : { sinceMs, sinceSource }),
      evidence: [`${nameOf("Workload", workload)}: ${condition ? conditionText(condition) : "spec.active false"}`],
      next: text.reason === "Deactivated" ? [read, step] : [step, read],
    };
  },
};

function conditionText({ type, status, reason = "" }: DeepReadonly<Condition>): string {
  return quoted(`${type}=${status} ${reason}`.trimEnd());
}

interface AdmissionBlocker extends Pick<RawFinding, "reason" | "message" | "cause"> {
  /** The condition that reports it. */
  readonly condition: DeepReadonly<Condition> | undefined;
  readonly step: NextStep;
}

function deactivation(workload: DeepReadonly<KueueWorkload>): AdmissionBlocker {
  const condition = conditionOf(workload, "Evicted");
  const why = quoted(condition?.message).replace(/^The workload is deactivated/, "");
  return {
    reason: "Deactivated",
    message: `The Workload is deactivated${/^\w/.test(why) ? ": " : ""}${why}`,
    condition,
    step: changes.activateWorkload(workload),
  };
}

/** Kueue's message about a missing or inactive queue. The name in it is empty if the Job has no queue label. */
const QUEUE_PROBLEM =
  /^(LocalQueue|ClusterQueue) (\S*) (?:(doesn't exist|not found|is terminating or missing)|is inactive|is stopped)/;

const MISCONFIGURED = /doesn't match ClusterQueue selector|resources validation failed|didn't satisfy LimitRange/;

/**
 * Finds a lasting obstacle in the `QuotaReserved` condition. We look at the message first, because older Kueue versions
 * only have the reasons Pending and Inadmissible.
 */
function findQuotaObstacle(workload: DeepReadonly<KueueWorkload>): AdmissionBlocker | undefined {
  const condition = workload.status.conditions?.find(({ type }) => type === "QuotaReserved");
  if (condition?.status !== "False") return undefined;
  const { reason: reported = "", message: words = "" } = condition;
  const message = `Kueue cannot admit the Job: ${quoted(words || reported)}`;
  const queue = queueObstacle(words, workload);
  if (queue) return { message, condition, ...queue };
  const isMisconfigured = reported === "Misconfigured" || reported === "Inadmissible" || MISCONFIGURED.test(words);
  const reason = isMisconfigured ? "Misconfigured" : findMisfit(reported, words);
  if (reason === undefined) return undefined;
  const step = {
    text: "Compare the Job with what its ClusterQueue offers.",
    command: "kubectl describe clusterqueues",
  };
  return { reason, message, condition, step };
}

function queueObstacle(
  words: string,
  { metadata: { namespace = "" } }: DeepReadonly<KueueWorkload>,
): (Pick<AdmissionBlocker, "reason" | "cause" | "step"> & Partial<AdmissionBlocker>) | undefined {
  const [, kind, queue = "", missing] = QUEUE_PROBLEM.exec(words) ?? [];
  if (kind === undefined) return undefined;
  const isLocal = kind === "LocalQueue";
  return {
    reason: missing ? "QueueNotFound" : "QueueInactive",
    ...(isLocal && queue === "" && { message: "Kueue cannot admit the Job: it does not name an existing LocalQueue" }),
    cause: oneLine(isLocal ? `localqueue ${namespace}/${queue || "(none)"}` : `clusterqueue ${queue}`),
    step: queueStep(isLocal ? namespace : undefined, missing ? undefined : queue),
  };
}

/** A ClusterQueue has no namespace, and a missing queue has no name. */
function queueStep(namespace: string | undefined, name: string | undefined): NextStep {
  const kubectl = namespace === undefined ? "kubectl" : shell`kubectl -n ${namespace}`;
  const resource = namespace === undefined ? "clusterqueue" : "localqueue";
  if (name === undefined) return { text: "Check which queues exist.", command: `${kubectl} get ${resource}s` };
  return { text: "Find out why the queue is inactive.", command: `${kubectl} ${shell`describe ${resource} ${name}`}` };
}

type FlavorMisfit = "ExceedsMaxQuota" | "NoMatchingFlavor";

function findMisfit(reason: string, message: string): FlavorMisfit | undefined {
  if (reason === "ExceedsMaxQuota" || reason === "NoMatchingFlavor") return reason;
  if (reason === "WaitingForQuota") return undefined;
  return message
    .split("couldn't assign flavors to pod set ")
    .map(misfitOfPodSet)
    .find((misfit) => misfit !== undefined);
}

const TOO_LARGE =
  /insufficient quota for \S+ in flavor ([\w.-]+)(?:, [^,]{0,200} > maximum capacity| in ClusterQueue)/g;
const UNFIT = /flavor ([\w.-]+) doesn't match node affinity|untolerated taint \S[^}]{0,400}\} in flavor ([\w.-]+)/g;

/**
 * Returns why none of the flavors can ever fit a pod set. Returns undefined if one is merely in use, and so worth
 * waiting for.
 */
function misfitOfPodSet(message: string): FlavorMisfit | undefined {
  if (/resource \S+ unavailable in ClusterQueue/.test(message)) return "NoMatchingFlavor";
  const flavorsIn = (pattern: RegExp): readonly (string | undefined)[] =>
    [...message.matchAll(pattern)].map(([, first, second]) => first ?? second);
  const tooLarge = flavorsIn(TOO_LARGE);
  const never = new Set([...tooLarge, ...flavorsIn(UNFIT)]);
  // Kueue's messages about topology don't name a flavor, so assume that one may fit.
  const mayFit = message.includes('topology "') || flavorsIn(/\bflavor ([\w.-]+)/g).some((name) => !never.has(name));
  if (never.size === 0 || mayFit) return undefined;
  return tooLarge.length > 0 ? "ExceedsMaxQuota" : "NoMatchingFlavor";
}
