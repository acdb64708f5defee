// Converts the events and the status of a pod into the entries of its timeline (timeline.ts).
import {
  type ContainerStatus,
  type DeepReadonly,
  type Event,
  isFinishedPod,
  type Pod,
} from "../../../library/kube/index.ts";
import { conditionOf } from "../job/job.ts";
import { lastMs } from "./events.ts";
import { endOf } from "./pod.ts";

/** The stages of a pod's life, in order. `probes` includes hooks, and `stop` says who has stopped the pod or a container. */
export const POD_STAGES = [
  "scheduled",
  "volumes",
  "sandbox",
  "pull",
  "create",
  "start",
  "probes",
  "stop",
  "exit",
] as const;

export type PodStage = (typeof POD_STAGES)[number];

/** One thing that has happened to a pod. Its texts are not safe to print. */
export interface TimelineEntry {
  /** Undefined for a warning whose reason is not known. */
  readonly step: PodStage | undefined;
  /** `echo`: only repeats an earlier failure, or says that it has taken too long. */
  readonly outcome: "begun" | "done" | "failed" | "echo";
  /** Empty if it is about the whole pod. */
  readonly container: string;
  /** The volume or the image. Empty for other steps. */
  readonly subject: string;
  readonly reason: string;
  readonly message: string;
  /** When it last happened, wall time in milliseconds. 0 if unknown. */
  readonly atMs: number;
  /** Undefined if it comes from the status. */
  readonly event?: DeepReadonly<Event>;
}

type EventMeaning = readonly [PodStage, TimelineEntry["outcome"]];

const MEANINGS: ReadonlyMap<string, EventMeaning> = new Map<string, EventMeaning>([
  ["FailedScheduling", ["scheduled", "failed"]],
  ["Scheduled", ["scheduled", "done"]],
  ["FailedAttachVolume", ["volumes", "failed"]],
  ["FailedMapVolume", ["volumes", "failed"]],
  ["FailedMount", ["volumes", "failed"]],
  ["SuccessfulAttachVolume", ["volumes", "done"]],
  ["FailedCreatePodSandBox", ["sandbox", "failed"]],
  ["FailedPrepareDynamicResources", ["sandbox", "failed"]],
  ["NetworkNotReady", ["sandbox", "failed"]],
  ["Pulling", ["pull", "begun"]],
  ["ErrImageNeverPull", ["pull", "failed"]],
  ["InspectFailed", ["pull", "failed"]],
  ["Pulled", ["pull", "done"]],
  ["Created", ["create", "done"]],
  ["Started", ["start", "done"]],
  ["BackOff", ["start", "echo"]],
  ["FailedPostStartHook", ["probes", "failed"]],
  ["Unhealthy", ["probes", "failed"]],
  ["Killing", ["stop", "done"]],
]);

/** The kubelet uses `Failed` and `BackOff` for several steps. */
const BY_MESSAGE: readonly (readonly [RegExp, EventMeaning])[] = [
  [/^Unable to attach or mount volumes/, ["volumes", "echo"]],
  [/^Error: (?:ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName)$|^Back-off pulling/, ["pull", "echo"]],
  [/^Failed to pull image/, ["pull", "failed"]],
  [/^Error: .{0,200}(?:containerd task|start(?:ing)? container|OCI runtime)/, ["start", "failed"]],
];

/** Eviction reasons of the kubelet and Karpenter, Cluster Autoscaler, the scheduler, the taint manager, and the vertical autoscaler. */
const EVICTED = /^(?:Evicted|ScaleDown|Preempted|Preempting|TaintManagerEviction|EvictedByVPA)$/;

export function isEviction({ reason = "", message = "" }: Pick<DeepReadonly<Event>, "reason" | "message">): boolean {
  return EVICTED.test(reason) && !message.startsWith("Cancelling");
}

function meaningOf(event: DeepReadonly<Event>): EventMeaning | undefined {
  const { reason = "", message = "" } = event;
  if (isEviction(event)) return ["stop", "done"];
  const byMessage = BY_MESSAGE.find(([pattern]) => pattern.test(message))?.[1];
  return byMessage ?? (reason === "Failed" ? ["create", "failed"] : MEANINGS.get(reason));
}

const SUBJECTS: Readonly<Partial<Record<PodStage, RegExp>>> = { volumes: /volume "([^"]*)"/, pull: /"([^"]*)"/ };

/** Returns undefined for an event that is neither a step nor a warning. */
export function entryOfEvent(event: DeepReadonly<Event>): TimelineEntry | undefined {
  const { reason = "", message = "", type, involvedObject } = event;
  const meaning = meaningOf(event);
  if (!meaning && type === "Normal") return undefined;
  const [step, outcome = "failed"] = meaning ?? [];
  const container = /\{(.+)\}$/.exec(involvedObject?.fieldPath ?? "")?.[1] ?? "";
  const subject = (step && SUBJECTS[step]?.exec(message)?.[1]) ?? "";
  return { step, outcome, container, subject, reason, message, atMs: lastMs(event), event };
}

/** Returns entries only for what is done, because the status has no other times. */
export function entriesOfStatus(pod: DeepReadonly<Pod>): readonly TimelineEntry[] {
  const { reason, message = "", initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const scheduled = conditionOf(pod, "PodScheduled");
  const sandbox = conditionOf(pod, "PodReadyToStartContainers");
  const disruption = conditionOf(pod, "DisruptionTarget");
  const entries = [...initContainerStatuses, ...containerStatuses].flatMap(entriesOfContainer);
  if (scheduled) {
    const text = `Assigned to node ${pod.spec.nodeName ?? "unknown"}`;
    entries.push(done("scheduled", scheduled.lastTransitionTime, "Scheduled", text));
  }
  if (sandbox) entries.push(done("sandbox", sandbox.lastTransitionTime, sandbox.type, "The sandbox is ready"));
  if (disruption) {
    entries.push(done("stop", disruption.lastTransitionTime, disruption.reason ?? "", disruption.message ?? ""));
  } else if (reason && isFinishedPod(pod)) {
    entries.push({ ...done("stop", undefined, reason, message), atMs: endOf(pod)?.sinceMs ?? 0 });
  }
  return entries;
}

function entriesOfContainer({ name, state, lastState }: DeepReadonly<ContainerStatus>): TimelineEntry[] {
  const runs = [lastState?.terminated, state?.terminated, state?.running].filter((run) => run !== undefined);
  // A container that could not start has the year 1970 as its start.
  const starts = runs
    .map(({ startedAt }) => done("start", startedAt, "Started", `Started container ${name}`))
    .filter(({ atMs }) => atMs > 0);
  const exits = [lastState?.terminated, state?.terminated].flatMap((ended): TimelineEntry | [] => {
    if (!ended) return [];
    const { exitCode = 0, reason = "", finishedAt } = ended;
    const entry = done("exit", finishedAt, reason, `Container ${name} exited with code ${exitCode}`);
    return exitCode === 0 ? entry : { ...entry, outcome: "failed" };
  });
  return [...starts, ...exits].map((entry) => ({ ...entry, container: name }));
}

function done(step: PodStage, time: string | undefined, reason: string, message: string): TimelineEntry {
  return { step, outcome: "done", container: "", subject: "", reason, message, atMs: Date.parse(time ?? "") || 0 };
}
