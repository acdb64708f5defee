// Explains how a container ended.
//
// An exit code alone is ambiguous. 137 can mean that the container ran out of memory, that the kubelet killed it after
// a failed liveness probe, or that the kubelet lost track of it. `classifyExit` uses the reason and the pod's events to
// pick a row of `ENDS`, which has the sentence, the next steps and whether the log is worth reading.
import type { ContainerStatus, DeepReadonly, Pod, PodContainer } from "../../../library/kube/index.ts";
import { CONTAINERS } from "../causes/containers.ts";
import { atOrigin, type PodOrJob, stepsByRules } from "../causes/rule.ts";
import type { ClusterView, ContainerExit } from "../cluster/cluster-view.ts";
import {
  kubectl,
  type NextStep,
  type NoLog,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  shell,
  showEvents,
} from "../../findings/index.ts";
import { gistOf } from "./events.ts";
import { containerOf } from "./pod.ts";
import { fatalCheckIn, podTimeline, whyKilled, whyNotStarted } from "./timeline.ts";

/**
 * What exit codes conventionally mean. A process that is killed by a signal exits with 128 plus the signal's number.
 */
const EXIT_CODES: Readonly<Record<number, string>> = {
  126: "command is not executable",
  127: "command not found",
  130: "interrupted by SIGINT",
  132: "illegal instruction",
  134: "aborted by SIGABRT",
  135: "bus error",
  137: "killed by SIGKILL",
  139: "segmentation fault",
  141: "broken pipe",
  143: "stopped by SIGTERM",
};

type ExitKind = keyof typeof ENDS;

/** How to report one kind of exit. `words` is the message of an event about the exit, or empty. */
interface ExitHandling {
  /** Completes "Container main …". */
  readonly describe: (exit: ContainerExit, words: string) => string;
  readonly steps: (run: FailedRun, words: string) => readonly NextStep[];
  /** Whether the log says why, only shows how far the container got, or does not exist. */
  readonly log: "explains" | "unfinished" | NoLog;
}

/**
 * The kinds of exit. The kubelet makes up the exit code of the first three, and containerd that of `lost-by-runtime`.
 */
const ENDS = {
  "not-started": {
    describe({ exitCode = 0, startError = "" }, words) {
      const error = words || startError;
      return error ? `could not start: ${startProblem(error)}` : `exited with code ${exitCode} (it could not start)`;
    },
    steps: stepsWithoutProcess,
    log: "NotStarted",
  },
  "removed-by-rule": {
    describe: () => "was removed because a rule restarts all containers of its pod",
    steps: ({ pod }) => [printObject("pod", pod, FIND_RESTART_RULE), readEvents("Pod", pod)],
    log: "Deleted",
  },
  "lost-by-kubelet": {
    describe: ({ exitCode = 0 }) => `exited with code ${exitCode} (the kubelet lost track of it)`,
    steps: stepsWithoutProcess,
    log: "Deleted",
  },
  "lost-by-runtime": {
    describe: ({ exitCode }) => `was lost, for example in a node restart (exit code ${exitCode})`,
    steps: ({ pod }) => [checkRestartOfNode(pod), readEvents("Pod", pod)],
    log: "unfinished",
  },
  "out-of-memory": {
    describe: (exit) => `ran out of memory${limitClause(exit)} (exit code ${exit.exitCode ?? 0})`,
    steps: ({ pod }) => [
      { ...readEvents("Pod", pod), text: `Check the container's memory limit, and raise it ${atOrigin({ pod })}.` },
    ],
    log: "unfinished",
  },
  "failed-check": {
    describe: (_, words) => `was killed because it failed its ${fatalCheckIn(words)}`,
    steps: (run, words): NextStep[] =>
      [stepAfterKill({ pod: run.pod }, run.pod.metadata.name, words) ?? [], readLogOf(run)].flat(),
    log: "unfinished",
  },
  signaled: { describe: describeCode, steps: stepsAfterProcess, log: "unfinished" },
  exited: { describe: describeCode, steps: stepsAfterProcess, log: "explains" },
} satisfies Record<string, ExitHandling>;

const FIND_RESTART_RULE =
  "Find the container whose restartPolicyRules have the action RestartAllContainers: its exit is the cause.";

/**
 * Maps the kubelet's reason to a kind of exit. With `RestartingAllContainers`, the restart rule may have matched a
 * different container.
 */
const KINDS: ReadonlyMap<string, ExitKind> = new Map([
  ["StartError", "not-started"],
  ["ContainerCannotRun", "not-started"],
  ["RestartingAllContainers", "removed-by-rule"],
  ["ContainerStatusUnknown", "lost-by-kubelet"],
  ["OOMKilled", "out-of-memory"],
]);

function classifyExit(exit: ContainerExit, words: string = ""): ExitKind {
  const { exitCode, reason = "", isProbed } = exit;
  const known = KINDS.get(reason);
  if (known) return known;
  if (reason === "Unknown" && exitCode === 255) return "lost-by-runtime";
  // A process that handles SIGTERM picks its own exit code, so with a probe, any code may be the result of a kill.
  if ((isSignaled(exit) || isProbed) && fatalCheckIn(words) !== undefined) return "failed-check";
  return isSignaled(exit) ? "signaled" : "exited";
}

type Terminated = NonNullable<NonNullable<DeepReadonly<ContainerStatus>["state"]>["terminated"]>;

export function exitOf(pod: DeepReadonly<Pod>, container: string, ended: Terminated): ContainerExit {
  const { exitCode = 0, reason = "", startedAt = "", message } = ended;
  const spec = containerOf(pod, container);
  const memory = memoryLimitOf(pod, container);
  const startedMs = Date.parse(startedAt);
  return {
    exitCode,
    reason: quoted(reason),
    ...(startedMs > 0 && { startedMs }),
    ...(memory !== undefined && { memoryLimit: quoted(memory) }),
    ...(spec && hasFatalCheck(spec) && { isProbed: true }),
    ...(hasNeverRun({ reason }) && { startError: gistOf(message) }),
  };
}

/** Prefers the limit in the status: after an in-place resize, the spec only shows what was requested. */
function memoryLimitOf(pod: DeepReadonly<Pod>, container: string): string | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const status = [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === container);
  return (status?.resources ?? containerOf(pod, container)?.resources)?.limits?.["memory"];
}

/** Whether the container has a probe or a hook that makes the kubelet kill it on failure. */
function hasFatalCheck({ livenessProbe, startupProbe, lifecycle }: DeepReadonly<PodContainer>): boolean {
  return (livenessProbe ?? startupProbe ?? lifecycle?.postStart) !== undefined;
}

/** Completes "Container main …", for a run that has failed. `words` is what an event says about its end. */
export function describeExit(exit: ContainerExit, words = ""): string {
  return ENDS[classifyExit(exit, words)].describe(exit, words);
}

function describeCode({ exitCode = 0 }: ContainerExit): string {
  const meaning = EXIT_CODES[exitCode];
  return `exited with code ${exitCode}${meaning === undefined ? "" : ` (${meaning})`}`;
}

function limitClause({ memoryLimit }: ContainerExit): string {
  return memoryLimit === undefined ? "" : ` with a limit of ${memoryLimit}`;
}

/** Matches the errors of runc and crun for a missing executable. */
const MISSING_FILE = /exec: "([^"]+)": .*(?:no such file|not found)|executable file `([^`]+)` not found/;

/** Returns the command that an image lacks, if the error of the container runtime is about that. */
export function missingExecutableIn(error: string): string | undefined {
  const [, runcFile, crunFile] = MISSING_FILE.exec(error) ?? [];
  return runcFile ?? crunFile;
}

/** Matches the "failed to …" prefixes that each layer of the container runtime puts before the actual cause. */
const LAYERS = /^.*(?:unable to start container process|starting container process caused|OCI runtime \w+ failed):? /;

function startProblem(error: string): string {
  const file = missingExecutableIn(error);
  if (file) return `its image has no executable ${quoted(file)}`;
  return gistOf(error.replace(LAYERS, "").replace(/: unknown$/, ""));
}

/** Whether only an event can say why the container ended: it never ran, or the kubelet may have stopped it. */
export function needsExitEvent(exit: ContainerExit): boolean {
  const kind = classifyExit(exit);
  return kind === "not-started" || kind === "signaled" || (kind === "exited" && exit.isProbed === true);
}

/** Returns the message of the event that explains the exit, for a pod that still exists. May need a lookup. */
export function exitEventMessage(
  { pod, container, exit }: FailedRun,
  cluster: Pick<ClusterView, "eventsAbout">,
): string | undefined {
  if (!needsExitEvent(exit)) return undefined;
  const timeline = podTimeline(pod, cluster.eventsAbout(pod));
  if (hasNeverRun(exit)) return whyNotStarted(timeline, container)?.message;
  const kill = whyKilled(timeline, container);
  // Without a signal's exit code, the container may have failed by itself, so ignore a kill from an earlier run.
  return kill && (isSignaled(exit) || kill.atMs >= (exit.startedMs ?? 0)) ? kill.message : undefined;
}

/** Whether the exit code is that of SIGKILL or SIGTERM, and no reason explains it. The kubelet also reports one for a lost container. */
export function isSignaled({ exitCode, reason = "" }: ContainerExit): boolean {
  const kind = KINDS.get(reason);
  return (exitCode === 137 || exitCode === 143) && (kind === undefined || kind === "lost-by-kubelet");
}

export function isRemovedByRule(exit: ContainerExit): boolean {
  return classifyExit(exit) === "removed-by-rule";
}

export function hasNeverRun(exit: ContainerExit): boolean {
  return classifyExit(exit) === "not-started";
}

/** Whether the exit code and the message are those of a process, and not made up by the kubelet. */
export function hasProcess(exit: ContainerExit): boolean {
  const { log } = ENDS[classifyExit(exit)];
  return log === "explains" || log === "unfinished";
}

/** A failed run of a container in a pod that still exists. */
export interface FailedRun {
  readonly pod: DeepReadonly<Pod>;
  readonly container: string;
  readonly exit: ContainerExit;
  /** The container has started again since then, or waits for that. */
  readonly previous: boolean;
}

export interface ExitExplanation extends Pick<RawFinding, "next" | "log" | "noLog"> {
  /** Completes "Container main …". */
  readonly what: string;
}

/** Returns why a run of a container has failed, what to do about it, and which log to read. */
export function explainExit(run: FailedRun, words: string = ""): ExitExplanation {
  const end: ExitHandling = ENDS[classifyExit(run.exit, words)];
  return { what: end.describe(run.exit, words), next: end.steps(run, words), ...logOfRun(run, words) };
}

export function logOfRun(run: FailedRun, words: string = ""): Pick<RawFinding, "log" | "noLog"> {
  const { pod, container, exit, previous } = run;
  const { log } = ENDS[classifyExit(exit, words)];
  if (log !== "explains" && log !== "unfinished") return { noLog: log };
  return { log: { pod: pod.metadata.name, container, previous, ...(log === "unfinished" && { isUnfinished: true }) } };
}

/** The step for a container that was killed for a probe or a hook. Undefined if `words` name neither. The pod may be gone. */
export function stepAfterKill(subject: PodOrJob, pod: string, words: string): NextStep | undefined {
  const check = fatalCheckIn(words);
  if (check === undefined) return undefined;
  const text = `Find out why the ${check} fails, and correct or remove it ${atOrigin(subject)}.`;
  return showEvents(subject.pod ?? subject.job, pod, text);
}

function readLogOf({ pod, container, previous }: FailedRun): NextStep {
  const command = kubectl(pod)`logs ${pod.metadata.name} -c ${container} --tail=50`;
  return { text: "Read the failed container's log.", command: previous ? `${command} --previous` : command };
}

function stepsAfterProcess(run: FailedRun): readonly NextStep[] {
  return [readLogOf(run), readEvents("Pod", run.pod)];
}

function stepsWithoutProcess({ pod, exit }: FailedRun, words: string): readonly NextStep[] {
  const known = stepsByRules(CONTAINERS, words || (exit.startError ?? ""), { pod }) ?? [];
  const text = "Read the container's last state, and check its command and its image.";
  return [...known, { ...readEvents("Pod", pod), text }];
}

function checkRestartOfNode({ spec: { nodeName } }: DeepReadonly<Pod>): NextStep {
  const text = "Check whether the node or its container runtime has restarted.";
  return nodeName ? { text, command: shell`kubectl describe node ${nodeName}` } : { text };
}
